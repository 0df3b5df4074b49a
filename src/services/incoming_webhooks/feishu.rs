//! The robots of Feishu and Lark. <https://open.feishu.cn/document/client-docs/bot-v3/add-custom-bot>

use std::borrow::Cow;

use serde_json::Value;

use super::robots::without_tags;
use super::{Fields, Language, inner, json, markdown, objects, string};

/// The most columns that Feishu allows in a table.
const COLUMNS_MAX: usize = 50;

/// The text of a message. Of one in several languages, that in `language` is taken.
pub(super) fn text(fields: &Fields, language: Language) -> Option<String> {
    let content = object(fields, "content");
    match string(fields, "msg_type")? {
        "text" => string(content.as_deref()?, "text").map(without_tags),
        "post" => post(content.as_deref()?, language),
        "interactive" => card(object(fields, "card").or(content).as_deref()?, language),
        _ => None,
    }
}

/// An inner object, which some clients write as a string of JSON.
fn object<'a>(fields: &'a Fields, name: &str) -> Option<Cow<'a, Fields>> {
    match fields.get(name)? {
        Value::Object(fields) => Some(Cow::Borrowed(fields)),
        Value::String(text) => match json::read(text)?.0 {
            Value::Object(fields) => Some(Cow::Owned(fields)),
            _ => None,
        },
        _ => None,
    }
}

/// Of values by locale, that of the language, or else the first one that is not empty.
fn translated(by_locale: &Fields, language: Language) -> Option<&Value> {
    let locale = match language {
        Language::English => "en_us",
        Language::Chinese => "zh_cn",
    };
    let is_filled = |value: &&Value| !value.is_null() && value.as_array().is_none_or(|items| !items.is_empty());
    by_locale.get(locale).into_iter().chain(by_locale.values()).find(is_filled)
}

/// A field, or its translation in `i18n_<name>`.
fn localised<'a>(fields: &'a Fields, name: &str, language: Language) -> Option<&'a Value> {
    let by_locale = fields.get(&format!("i18n_{name}")).and_then(Value::as_object);
    by_locale.and_then(|all| translated(all, language)).or_else(|| fields.get(name))
}

/// Rich text: a title and lines of pieces, in one or several languages.
fn post(content: &Fields, language: Language) -> Option<String> {
    let post = content.get("post").and_then(Value::as_object).unwrap_or(content);
    let text = translated(post, language).and_then(Value::as_object).unwrap_or(post);
    let lines = text.get("content").and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_array);
    let lines = lines.map(|line| line.iter().filter_map(Value::as_object).map(piece).collect::<String>());
    let title = string(text, "title").map(markdown::bold);
    markdown::joined(title.into_iter().chain(lines))
}

fn piece(fields: &Fields) -> String {
    let text = markdown::clipped(fields.get("text").and_then(Value::as_str).unwrap_or_default());
    match string(fields, "tag").unwrap_or_default() {
        "a" => markdown::link(text, string(fields, "href").unwrap_or_default()),
        "at" if string(fields, "user_id") == Some("all") => " @all ".to_owned(),
        "at" => format!("@{}", string(fields, "user_name").or_else(|| string(fields, "user_id")).unwrap_or_default()),
        "md" => without_tags(text),
        "hr" => "---".to_owned(),
        "code_block" => markdown::code(text),
        _ => text.to_owned(),
    }
}

/// A card: of the first form with `elements`, or of the second with `body.elements`.
fn card(card: &Fields, language: Language) -> Option<String> {
    let body = card.get("body").and_then(Value::as_object).unwrap_or(card);
    let listed = localised(body, "elements", language).and_then(Value::as_array).into_iter().flatten();
    let elements = listed.filter_map(Value::as_object).map(|fields| element(fields, language));
    let link = inner(card, ["card_link", "url"]).map(str::to_owned);
    markdown::joined([header(card, language)].into_iter().chain(elements).chain(link))
}

/// The title and subtitle of a card or a panel.
fn header(fields: &Fields, language: Language) -> String {
    let Some(header) = localised(fields, "header", language).and_then(Value::as_object) else { return String::new() };
    let say = |name| child(header, name, language);
    markdown::joined([markdown::bold(&say("title")), say("subtitle")]).unwrap_or_default()
}

/// The text of an inner element.
fn child(fields: &Fields, name: &str, language: Language) -> String {
    fields.get(name).and_then(Value::as_object).map(|fields| element(fields, language)).unwrap_or_default()
}

/// A text in which each link to `$name` has its address from `href`.
fn with_addresses(text: String, fields: &Fields) -> String {
    let Some(addresses) = fields.get("href").and_then(Value::as_object) else { return text };
    let resolve = |part: &str| {
        let (name, rest) = part.strip_prefix('$')?.split_once(')')?;
        Some(format!("{}){rest}", markdown::link("", inner(addresses, [name, "url"])?)))
    };
    markdown::concatenated(text.split("](").map(|part| resolve(part).unwrap_or_else(|| part.to_owned())), "](")
}

/// The page that an element opens, or nothing.
fn address(fields: &Fields) -> &str {
    let opens = objects(fields, "behaviors").find_map(|act| string(act, "default_url"));
    let by_device = ["url", "pc_url"].into_iter().find_map(|name| inner(fields, ["multi_url", name]));
    string(fields, "url").or(by_device).or(opens).unwrap_or_default()
}

fn element(fields: &Fields, language: Language) -> String {
    let within = |name, separator| {
        let texts = objects(fields, name).map(|fields| element(fields, language));
        markdown::concatenated(texts.filter(|text| !text.is_empty()), separator)
    };
    let say = |name| child(fields, name, language);
    match string(fields, "tag").unwrap_or_default() {
        "hr" => "---".to_owned(),
        "button" => markdown::button(&say("text"), address(fields), language),
        "overflow" => {
            let option = |fields| markdown::button(&child(fields, "text", language), address(fields), language);
            markdown::concatenated(objects(fields, "options").map(option), " · ")
        }
        tag if tag == "input" || tag.contains("select_") || tag.contains("picker") => {
            markdown::button(&say("placeholder"), "", language)
        }
        "action" => within("actions", " · "),
        "note" => within("elements", " "),
        "column_set" => within("columns", "\n"),
        "img" => say("alt"),
        "table" => table(fields),
        // Texts, `div` and its fields, and containers such as `column`, `form` and `collapsible_panel`.
        _ => {
            let title = fields.get("i18n").and_then(Value::as_object).and_then(|all| translated(all, language));
            let content = title.or_else(|| localised(fields, "content", language)).and_then(Value::as_str);
            let content = without_tags(markdown::clipped(content.unwrap_or_default()));
            let parts = [
                header(fields, language),
                markdown::with_closed_fence(with_addresses(content, fields)),
                say("text"),
                within("fields", "\n"),
                within("elements", "\n"),
                say("extra"),
                markdown::link("", address(fields)),
            ];
            markdown::joined(parts).unwrap_or_default()
        }
    }
}

/// A line for each row, with the name of the column before each cell.
fn table(fields: &Fields) -> String {
    let row = |row: &Fields| {
        let cells = objects(fields, "columns").take(COLUMNS_MAX).filter_map(|column| {
            let name = string(column, "name")?;
            let text = markdown::one_line(&cell(row.get(name)?));
            Some(super::slack::labelled(string(column, "display_name").unwrap_or(name), &text))
        });
        format!("- {}", markdown::concatenated(cells, " · "))
    };
    markdown::concatenated(objects(fields, "rows").map(row), "\n")
}

/// A cell is a text, a number, or a list of coloured labels.
fn cell(value: &Value) -> String {
    match value {
        Value::Array(items) => markdown::concatenated(items.iter().map(cell), ", "),
        Value::Object(label) => string(label, "text").unwrap_or_default().to_owned(),
        other => without_tags(&json::scalar(other).unwrap_or_default()),
    }
}
