//! The robots of WeCom and DingTalk, which share `msgtype`.
//! <https://developer.work.weixin.qq.com/document/path/91770>, <https://open.dingtalk.com/document/robots/custom-robot-access>

use serde_json::Value;

use super::{Fields, Language, inner, markdown, objects, string};
use crate::limits::CALLS_PER_MESSAGE_MAX;

/// The text of a message.
pub(super) fn text(fields: &Fields, language: Language) -> Option<String> {
    let kind = string(fields, "msgtype")?;
    let part = fields.get(kind).and_then(Value::as_object)?;
    let text = markdown::with_unwrapped_links(&content(kind, part, language)?);
    markdown::joined([mentions(fields, part, &text), text])
}

/// The mentions that stand beside a text: in WeCom's `mentioned_list`, or in DingTalk's `at`.
fn mentions(fields: &Fields, part: &Fields, text: &str) -> String {
    let at = fields.get("at").unwrap_or(&Value::Null);
    let is_all = at["isAtAll"] == true || at["isAtAll"] == "true";
    fn names(list: Option<&Value>) -> impl Iterator<Item = &str> {
        list.and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_str).take(CALLS_PER_MESSAGE_MAX)
    }
    // Phone numbers are not shown: those services show a name in their place.
    let by_number = names(part.get("mentioned_mobile_list")).filter(|name| *name == "@all");
    let listed = names(part.get("mentioned_list")).chain(names(at.get("atUserIds")));
    let all = is_all.then_some("all").into_iter().chain(by_number).chain(listed);
    let mut mentions: Vec<String> = all.map(|name| format!("@{}", name.trim_start_matches('@'))).collect();
    mentions.dedup();
    mentions.retain(|mention| mention == "@all" || !text.contains(mention.as_str()));
    mentions.join(" ")
}

fn content(kind: &str, part: &Fields, language: Language) -> Option<String> {
    match kind {
        "text" => string(part, "content").map(str::to_owned),
        // WeCom has `content`, DingTalk `text` and a title.
        "markdown" | "markdown_v2" => {
            let text = string(part, "content").or_else(|| string(part, "text"))?;
            Some(super::titled(part, &without_tags(text)))
        }
        "link" => markdown::joined([titled(part, "messageUrl"), string(part, "text").unwrap_or_default().to_owned()]),
        "news" => markdown::joined(objects(part, "articles").map(|article| {
            let text = string(article, "description").unwrap_or_default();
            format!("{}\n{text}", titled(article, "url"))
        })),
        "actionCard" | "action_card" => action_card(part, language),
        "feedCard" => markdown::joined(objects(part, "links").map(|link| titled(link, "messageURL"))),
        "template_card" => template_card(part, language),
        _ => None,
    }
}

/// The title, as a link where it has an address.
fn titled(part: &Fields, address: &str) -> String {
    let title = string(part, "title").unwrap_or_default();
    match string(part, address) {
        Some(address) => markdown::link(title, address),
        None => markdown::bold(title),
    }
}

/// A button, by the names of its label and its address.
fn button(fields: &Fields, names: [&str; 2], language: Language) -> String {
    let [label, address] = names.map(|name| string(fields, name).unwrap_or_default());
    markdown::button(label, address, language)
}

fn action_card(part: &Fields, language: Language) -> Option<String> {
    let text = string(part, "text").map(without_tags).unwrap_or_default();
    let title = string(part, "title").filter(|title| !text.contains(*title)).map(markdown::bold).unwrap_or_default();
    let single = string(part, "singleURL").map(|_| button(part, ["singleTitle", "singleURL"], language));
    let buttons = objects(part, "btns").map(|fields| button(fields, ["title", "actionURL"], language));
    let links: Vec<String> = single.into_iter().chain(buttons).collect();
    markdown::joined([title, markdown::with_closed_fence(text), links.join(" · ")])
}

fn template_card(part: &Fields, language: Language) -> Option<String> {
    let say = |path| inner(part, path).unwrap_or_default().to_owned();
    let mut parts = vec![
        say(["source", "desc"]),
        markdown::bold(&say(["main_title", "title"])),
        say(["main_title", "desc"]),
        markdown::joined([say(["emphasis_content", "title"]), say(["emphasis_content", "desc"])]).unwrap_or_default(),
        say(["quote_area", "title"]),
        say(["quote_area", "quote_text"]),
        string(part, "sub_title_text").unwrap_or_default().to_owned(),
    ];
    parts.extend(objects(part, "horizontal_content_list").map(|line| {
        let value = string(line, "value").unwrap_or_default();
        let value = string(line, "url").map_or_else(|| value.to_owned(), |url| markdown::link(value, url));
        super::slack::labelled(string(line, "keyname").unwrap_or_default(), &value)
    }));
    for (list, label) in [("jump_list", "title"), ("select_list", "title"), ("button_list", "text")] {
        parts.extend(objects(part, list).map(|fields| button(fields, [label, "url"], language)));
    }
    let choices = ["checkbox", "button_selection"].into_iter().filter_map(|name| part.get(name)?.as_object());
    parts.extend(choices.flat_map(|all| objects(all, "option_list")).map(|one| button(one, ["text", "url"], language)));
    parts.extend(inner(part, ["submit_button", "text"]).map(|label| markdown::button(label, "", language)));
    parts.extend(["quote_area", "image_text_area"].map(|area| markdown::link("", &say([area, "url"]))));
    if let Some(url) = inner(part, ["card_action", "url"]) {
        parts.push(url.to_owned());
    }
    markdown::joined(parts)
}

/// Both colour words by `<font>`, and WeCom calls people by `<@id>`: here only the text stays.
pub(super) fn without_tags(text: &str) -> String {
    let (mut out, mut rest) = (String::with_capacity(text.len()), text);
    while let Some((before, after)) = rest.split_once('<') {
        out.push_str(before);
        if let Some((link, behind)) = anchor(after) {
            out.push_str(&link);
            rest = behind;
            continue;
        }
        // A tag has no other one inside: so no text is looked through twice.
        let end = after.find(['<', '>']).filter(|end| after[*end..].starts_with('>'));
        let tag = end.map(|end| (&after[..end], &after[end + 1..])).filter(|(tag, _)| {
            let name = tag.trim_start_matches('/').split_whitespace().next().unwrap_or_default();
            matches!(name.trim_end_matches('/'), "font" | "br" | "span" | "b" | "at" | "text_tag")
                || name.starts_with('@')
        });
        match tag {
            Some((tag, behind)) if mentions_all(tag) => {
                // The tag has Feishu's own word for everyone inside.
                let label = behind.find('<').unwrap_or(behind.len());
                rest = behind[label..].strip_prefix("</at>").unwrap_or(behind);
                markdown::push_mention(&mut out, "@all", rest);
            }
            Some((tag, behind)) => {
                out.push_str(if tag.starts_with('@') {
                    tag
                } else if tag.starts_with("br") {
                    "\n"
                } else {
                    ""
                });
                rest = behind;
            }
            None => {
                out.push('<');
                rest = after;
            }
        }
    }
    out + rest
}

/// Reads `a href="…">label</a>` as a link, and returns what follows it.
fn anchor(text: &str) -> Option<(String, &str)> {
    let (element, rest) = text.strip_prefix("a href=")?.split_once('<')?;
    let (attributes, label) = element.split_once('>')?;
    Some((markdown::link(label, attributes.split(['"', '\'']).nth(1)?), rest.strip_prefix("/a>")?))
}

/// Whether a tag is Feishu's `at user_id="all"`, or `at id=all` of a card.
fn mentions_all(tag: &str) -> bool {
    let attribute = tag.strip_prefix("at ").and_then(|attribute| attribute.split_once('='));
    attribute.is_some_and(|(_, id)| id.trim_matches(['"', '\'', '/', ' ']) == "all")
}
