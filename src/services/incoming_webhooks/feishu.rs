//! The robots of Feishu and Lark. <https://open.feishu.cn/document/client-docs/bot-v3/add-custom-bot>

use serde_json::Value;

use super::robots::without_tags;
use super::{Fields, inner, json, markdown, objects, string};

/// The text of a message.
pub(super) fn text(fields: &Fields) -> Option<String> {
    // Some clients write the inner object as a text.
    let parsed = fields.get("content").and_then(Value::as_str).and_then(json::read).map(|(value, _)| value);
    let content = parsed.as_ref().or_else(|| fields.get("content")).and_then(Value::as_object);
    match string(fields, "msg_type")? {
        "text" => string(content?, "text").map(without_tags),
        "post" => post(content?),
        "interactive" => card(fields.get("card").and_then(Value::as_object).or(content)?),
        _ => None,
    }
}

/// Rich text: a title and lines of pieces, in one or several languages. The first one counts.
fn post(content: &Fields) -> Option<String> {
    let post = content.get("post").and_then(Value::as_object).unwrap_or(content);
    let text = post.values().find_map(Value::as_object).unwrap_or(post);
    let lines = text.get("content").and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_array);
    let lines = lines.map(|line| line.iter().filter_map(Value::as_object).map(piece).collect::<String>());
    let title = string(text, "title").map(markdown::bold);
    markdown::joined(title.into_iter().chain(lines))
}

fn piece(fields: &Fields) -> String {
    let text = markdown::clipped(fields.get("text").and_then(Value::as_str).unwrap_or_default());
    match string(fields, "tag").unwrap_or_default() {
        "a" => markdown::link(text, string(fields, "href").unwrap_or_default()),
        "at" => format!("@{}", string(fields, "user_name").or_else(|| string(fields, "user_id")).unwrap_or_default()),
        "md" => without_tags(text),
        "hr" => "---".to_owned(),
        "code_block" => markdown::code(text),
        _ => text.to_owned(),
    }
}

/// A card: of the first form with `elements`, of the second with `body.elements`, or with texts by language.
fn card(card: &Fields) -> Option<String> {
    let title = card.get("header").and_then(Value::as_object).and_then(|header| inner(header, ["title", "content"]));
    let body = card.get("body").and_then(Value::as_object).unwrap_or(card);
    let by_language = card.get("i18n_elements").and_then(Value::as_object).and_then(|all| all.values().next());
    let listed = body.get("elements").or(by_language).and_then(Value::as_array).into_iter().flatten();
    let elements = listed.filter_map(Value::as_object).map(element);
    markdown::joined(title.map(markdown::bold).into_iter().chain(elements))
}

fn element(fields: &Fields) -> String {
    let say = |fields: &Fields| string(fields, "content").map(without_tags).unwrap_or_default();
    let address = || {
        let opens = objects(fields, "behaviors").find_map(|act| string(act, "default_url"));
        string(fields, "url").or_else(|| inner(fields, ["multi_url", "url"])).or(opens).unwrap_or_default()
    };
    let within = |name, separator| {
        markdown::concatenated(objects(fields, name).map(element).filter(|text| !text.is_empty()), separator)
    };
    match string(fields, "tag").unwrap_or_default() {
        "hr" => "---".to_owned(),
        "button" => markdown::link(inner(fields, ["text", "content"]).unwrap_or_default(), address()),
        "action" => within("actions", " · "),
        "note" => within("elements", " "),
        "column_set" => within("columns", "\n"),
        "column" => within("elements", "\n"),
        "div" => {
            let text = fields.get("text").and_then(Value::as_object).map(say);
            let parts = objects(fields, "fields").filter_map(|field| field.get("text")?.as_object()).map(say);
            markdown::joined(text.into_iter().chain(parts)).unwrap_or_default()
        }
        _ => say(fields),
    }
}
