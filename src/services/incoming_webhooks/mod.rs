//! What programs post to webhooks, read as the text of a message. Each program keeps its own form, and gets the answer that it expects
//! of the service which it was made for.
//!
//! - Pure: bytes in, text out. Nothing that is posted is fetched, and no address in it is called.
//! - A form that is not known is shown as it came, rather than refused: whoever posts it would not learn why.
//! - Time is linear in the body, and memory a small multiple of it: depth and size are bounded while reading, not at the end.

mod alerts;
mod answers;
mod feishu;
mod gitlab;
mod json;
mod markdown;
mod robots;
mod slack;

use holdfast_base::input::encodings::any_text_of;
use serde_json::{Map, Value};

pub use answers::{Manners, Outcome, answer};

use crate::limits;

/// The language of an organisation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Language {
    /// `en`.
    English,
    /// `zh-CN`.
    Chinese,
}

impl Language {
    /// The one of a BCP 47 tag.
    pub fn of(tag: &str) -> Self {
        if tag.starts_with("zh") { Self::Chinese } else { Self::English }
    }
}

/// The fields of a posted object.
type Fields = Map<String, Value>;

/// What was posted: how its sender wants to be answered, and the text; `None`: there is none in it.
#[derive(Debug, PartialEq, Eq)]
pub struct Posted {
    /// How the sender wants to be answered.
    pub manners: Manners,
    /// The text, in Markdown, never too long for a message.
    pub text: Option<String>,
}

/// Reads what was posted with this `Content-Type`. What is said beside the program's own words is in this language.
pub fn read(content_type: &str, body: &[u8], language: Language) -> Posted {
    let essence = content_type.split(';').next().unwrap_or_default().trim().to_ascii_lowercase();
    let Some(text) = any_text_of(body) else { return Posted { manners: Manners::Text, text: None } };
    // `curl -d` says that whatever it sends is a form.
    let field = (essence == "application/x-www-form-urlencoded").then(|| form_field(&text)).flatten();
    let posted = match field {
        Some((FormField::Payload, payload)) => {
            of_json(&payload, language).unwrap_or(Posted { manners: Manners::Slack, text: None })
        }
        Some((FormField::Text, text)) => Posted { manners: Manners::Slack, text: Some(text) },
        None => match of_json(&text, language) {
            Some(posted) => posted,
            None if essence == "application/json" => Posted { manners: Manners::Slack, text: None },
            None => Posted { manners: Manners::Text, text: Some(text) },
        },
    };
    let text = posted.text.map(|text| shortened(text.trim(), language)).filter(|text| !text.is_empty());
    Posted { text, ..posted }
}

/// How the sender of a post that is not parsed wants to be answered, from a search for two field names in its start.
pub fn manners_of(start: &[u8]) -> Manners {
    let has = |name: &str| memchr::memmem::find(start, name.as_bytes()).is_some();
    if has("\"msgtype\"") || has("%22msgtype%22") {
        Manners::Robot
    } else if has("\"msg_type\"") || has("%22msg_type%22") {
        Manners::Feishu
    } else {
        // Slack's refusals are the same.
        Manners::Text
    }
}

enum FormField {
    Payload,
    Text,
}

/// What a form has for us: Slack's clients put JSON into `payload`.
fn form_field(body: &str) -> Option<(FormField, String)> {
    url::form_urlencoded::parse(body.as_bytes()).find_map(|(name, value)| match &*name {
        "payload" => Some((FormField::Payload, value.into_owned())),
        "text" => Some((FormField::Text, value.into_owned())),
        _ => None,
    })
}

/// What an object says, by the fields that only one kind of program has. `None`: it is no JSON.
fn of_json(text: &str, language: Language) -> Option<Posted> {
    if !text.trim_start().starts_with(['{', '[', '"']) {
        return None; // a number is a text
    }
    let (value, skipped) = json::read(text)?;
    let mut posted = of_value(&value, language);
    if let Some(text) = posted.text.as_mut().filter(|text| skipped && !text.is_empty()) {
        text.push_str(cut_note(language));
    }
    Some(posted)
}

fn of_value(value: &Value, language: Language) -> Posted {
    let fields = match value {
        Value::String(text) => return Posted { manners: Manners::Text, text: Some(text.clone()) },
        Value::Object(fields) => fields,
        other => return Posted { manners: Manners::Text, text: Some(as_it_came(other)) },
    };
    let has = |name: &str| fields.contains_key(name);
    let (manners, text) = if has("object_kind") || has("event_name") {
        (Manners::Text, gitlab::text(fields).or_else(|| Some(as_it_came(value))))
    } else if has("msgtype") {
        (Manners::Robot, robots::text(fields))
    } else if has("msg_type") {
        (Manners::Feishu, feishu::text(fields))
    } else if fields.get("alerts").is_some_and(Value::is_array) {
        (Manners::Text, alerts::text(fields, language))
    } else if ["text", "blocks", "attachments"].into_iter().any(has) {
        (Manners::Slack, slack::text(fields))
    } else {
        (Manners::Text, plain(fields).or_else(|| (!fields.is_empty()).then(|| as_it_came(value))))
    };
    Posted { manners, text }
}

/// What programs that know no particular chat call their text.
fn plain(fields: &Fields) -> Option<String> {
    let title = ["title", "subject"].into_iter().find_map(|name| string(fields, name));
    let text = ["message", "content", "body", "msg"].into_iter().find_map(|name| string(fields, name))?;
    Some(match title {
        Some(title) if !text.contains(title) => format!("{}\n{text}", markdown::bold(title)),
        _ => text.to_owned(),
    })
}

/// An object that nobody has a form for.
fn as_it_came(value: &Value) -> String {
    markdown::code(&json::pretty(value))
}

/// A field that has some text, as far as a message could show it.
fn string<'a>(fields: &'a Fields, name: &str) -> Option<&'a str> {
    fields.get(name)?.as_str().map(|text| markdown::clipped(text.trim()).trim_end()).filter(|text| !text.is_empty())
}

/// A text of an object within an object.
fn inner<'a>(fields: &'a Fields, path: [&str; 2]) -> Option<&'a str> {
    string(fields.get(path[0])?.as_object()?, path[1])
}

/// The objects of a list.
fn objects<'a>(fields: &'a Fields, name: &str) -> impl Iterator<Item = &'a Fields> {
    fields.get(name).and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_object)
}

const fn cut_note(language: Language) -> &'static str {
    match language {
        Language::English => "\n… (the rest was too long for a message)",
        Language::Chinese => "\n……（后面的内容超出一条消息的长度，已略去）",
    }
}

/// A text that fits into a message; what is left out is said.
fn shortened(text: &str, language: Language) -> String {
    if text.len() <= limits::MESSAGE_BYTES_MAX {
        return text.to_owned();
    }
    let note = cut_note(language);
    const FENCE: &str = "\n```";
    let mut end = limits::MESSAGE_BYTES_MAX - note.len() - FENCE.len();
    while !text.is_char_boundary(end) {
        end -= 1;
    }
    let kept = &text[..end];
    let open = kept.lines().filter(|line| line.starts_with("```")).count() % 2 == 1;
    format!("{kept}{}{note}", if open { FENCE } else { "" })
}

#[cfg(test)]
mod tests;
