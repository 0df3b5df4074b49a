//! What programs post to webhooks, read as the text of a message. Each program keeps its own form, and gets the answer that it expects
//! of the service which it was made for.
//!
//! - Pure: bytes in, text out. Nothing that is posted is fetched, and no address in it is called.
//! - A form that is not known is shown as it came, rather than refused: whoever posts it would not learn why.
//! - Time is linear in the body, and memory a small multiple of it: depth and size are bounded while reading, not at the end.

mod alerts;
mod answers;
mod cards;
mod feishu;
mod forms;
mod gitlab;
pub mod history;
mod json;
mod markdown;
mod robots;
mod senders;
mod shortcodes;
mod slack;

use holdfast_base::input::encodings::any_text_of;
use serde_json::{Map, Value};

pub use answers::{Manners, Outcome, answer};
pub use senders::{Sender, is_alert_group};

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

/// What was posted.
#[derive(Debug, PartialEq, Eq)]
pub struct Posted {
    /// How the sender wants to be answered.
    pub manners: Manners,
    /// The text, in Markdown, never too long for a message; `None`: there is none.
    pub text: Option<String>,
    /// Further messages, for a large group of alerts.
    pub more: Vec<String>,
    /// Slack's and Mattermost's `channel`: where the sender wants the message.
    pub channel: Option<String>,
    /// Whether the answer to a slash command is for everyone: its `response_type` is `in_channel`.
    pub is_in_channel: bool,
}

impl Posted {
    fn new(manners: Manners, text: Option<String>) -> Self {
        Self { manners, text, more: Vec::new(), channel: None, is_in_channel: false }
    }

    /// Takes the fields of Slack that say who is to see the text.
    fn with_audience(self, fields: &Fields) -> Self {
        let channel = string(fields, "channel").filter(|_| self.manners == Manners::Slack).map(str::to_owned);
        Self { channel, is_in_channel: string(fields, "response_type") == Some("in_channel"), ..self }
    }

    /// Whether it is addressed to one person: by `@name`, by Slack's ID of a user or direct message, or by Mattermost's name of one.
    pub fn is_for_a_person(&self) -> bool {
        let channel = self.channel.as_deref().unwrap_or_default();
        let is_slack_id = channel.starts_with(['U', 'W', 'D'])
            && (9..=11).contains(&channel.len())
            && channel.contains(|c: char| c.is_ascii_digit())
            && channel.bytes().all(|byte| byte.is_ascii_uppercase() || byte.is_ascii_digit());
        let is_mattermost_pair = channel.split_once("__").is_some_and(|(a, b)| a.len() == 26 && b.len() == 26);
        channel.starts_with('@') || is_slack_id || is_mattermost_pair
    }

    /// Adds a note to a text that is addressed to another channel than the one with this name.
    pub fn note_other_channel(&mut self, name: &str, language: Language) {
        let (Some(channel), Some(text)) = (&self.channel, &mut self.text) else { return };
        // Mattermost's names have hyphens for spaces.
        let slug = |name: &str| name.trim_start_matches(['#', '~']).to_lowercase().replace(' ', "-");
        if slug(channel) == slug(name) {
            return;
        }
        let channel = markdown::inline_code(&channel[..channel.floor_char_boundary(limits::ALERT_NAME_BYTES_MAX)]);
        let note = match language {
            Language::English => format!("\n\n⚠️ Addressed to {channel}, but this webhook posts only to this channel."),
            Language::Chinese => format!("\n\n⚠️ 此消息原本发往 {channel}，但该 Webhook 只能发送到本频道。"),
        };
        *text = shortened(text, limits::MESSAGE_BYTES_MAX - note.len(), language) + &note;
    }
}

/// Reads what was posted with this `Content-Type`. What is said beside the program's own words is in this language.
pub fn read(content_type: &str, body: &[u8], language: Language) -> Posted {
    let essence = content_type.split(';').next().unwrap_or_default().trim().to_ascii_lowercase();
    let parts = (essence == "multipart/form-data").then(|| forms::multipart(content_type, body));
    let posted = match parts.filter(|fields| !fields.is_empty()) {
        Some(fields) => of_form(&fields, language).unwrap_or_else(|| of_value(&fields.into(), language)),
        None => any_text_of(body).map_or(Posted::new(Manners::Text, None), |text| of_text(&essence, text, language)),
    };
    let text = posted.text.map(|text| shortened(text.trim(), limits::MESSAGE_BYTES_MAX, language));
    Posted { text: text.filter(|text| !text.is_empty()), ..posted }
}

fn of_text(essence: &str, text: String, language: Language) -> Posted {
    // JSON first: `curl -d` says that whatever it sends is a form.
    let is_form = essence == "application/x-www-form-urlencoded";
    let form = || is_form.then(|| of_form(&forms::urlencoded(&text), language)).flatten();
    match of_json(&text, language).or_else(form) {
        Some(posted) => posted,
        None if essence == "application/json" => Posted::new(Manners::Slack, None),
        None => Posted::new(Manners::Text, Some(text)),
    }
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

/// What a form says: Slack's clients put JSON into `payload`, Uptime Kuma into `data`. `None`: it has no known field.
fn of_form(fields: &Fields, language: Language) -> Option<Posted> {
    let whole = |name: &str| fields.get(name).and_then(Value::as_str);
    if let Some(payload) = whole("payload") {
        return Some(of_json(payload, language).unwrap_or(Posted::new(Manners::Slack, None)));
    }
    if let Some(text) = whole("text") {
        return Some(Posted::new(Manners::Slack, Some(text.to_owned())).with_audience(fields));
    }
    let data = whole("data").and_then(|data| of_json(data, language));
    data.or_else(|| Some(Posted::new(Manners::Text, Some(plain(fields)?))))
}

/// What an object says, by the fields that only one kind of program has. `None`: it is no JSON.
fn of_json(text: &str, language: Language) -> Option<Posted> {
    if !text.trim_start().starts_with(['{', '[', '"']) {
        return None; // a number is a text
    }
    let text = json::with_escaped_controls(text);
    let (value, skipped) = json::read(&text)?;
    let is_group = |fields: &&Fields| {
        let is_other =
            ["object_kind", "event_name", "msgtype", "msg_type"].iter().any(|name| fields.contains_key(*name));
        !is_other && fields.get("alerts").is_some_and(Value::is_array)
    };
    if let Some(fields) = value.as_object().filter(is_group) {
        let mut messages = alerts::messages(fields, &text, language).into_iter();
        let first = Posted::new(Manners::Text, messages.next());
        return Some(Posted { more: messages.collect(), ..first });
    }
    let mut posted = of_value(&value, language);
    if let Some(text) = posted.text.as_mut().filter(|text| skipped && !text.is_empty()) {
        text.push_str(cut_note(language));
    }
    Some(posted)
}

fn of_value(value: &Value, language: Language) -> Posted {
    let fields = match value {
        Value::String(text) => return Posted::new(Manners::Text, Some(text.clone())),
        Value::Object(fields) => fields,
        other => return Posted::new(Manners::Text, Some(as_it_came(other))),
    };
    let has = |name: &str| fields.contains_key(name);
    let with_links = |text| cards::with_links(fields, text, language);
    let (manners, text) = if has("object_kind") || has("event_name") {
        // Anyone who can comment or commit there writes this text.
        let text = gitlab::text(fields).unwrap_or_else(|| as_it_came(value));
        (Manners::Text, Some(markdown::without_group_mentions(&text)))
    } else if has("msgtype") {
        (Manners::Robot, robots::text(fields, language))
    } else if has("msg_type") {
        (Manners::Feishu, feishu::text(fields, language))
    } else if ["text", "blocks", "attachments", "response_type", "delete_original"].into_iter().any(has) {
        // Apprise has `attachments` beside its `message`.
        (
            Manners::Slack,
            slack::text(fields, language).map(|text| titled(fields, &text)).or_else(|| plain(fields)).map(with_links),
        )
    } else {
        (Manners::Text, plain(fields).map(with_links).or_else(|| (!fields.is_empty()).then(|| as_it_came(value))))
    };
    Posted::new(manners, text).with_audience(fields)
}

/// What programs that know no particular chat call their text. Apprise's `type` becomes a sign.
fn plain(fields: &Fields) -> Option<String> {
    let text = ["message", "content", "body", "msg"].into_iter().find_map(|name| string(fields, name))?;
    let sign = match string(fields, "type").filter(|_| fields.contains_key("version")) {
        Some("failure") => "🔴 ",
        Some("warning") => "🟠 ",
        Some("success") => "✅ ",
        _ => "",
    };
    Some(format!("{sign}{}", titled(fields, text)))
}

/// A text below the title that the fields have for it.
fn titled(fields: &Fields, text: &str) -> String {
    match ["title", "subject"].into_iter().find_map(|name| string(fields, name)) {
        Some(title) if !text.contains(title) => format!("{}\n{text}", markdown::bold(title)),
        _ => text.to_owned(),
    }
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

/// A text of at most `bytes_max` bytes; what is left out is said.
fn shortened(text: &str, bytes_max: usize, language: Language) -> String {
    if text.len() <= bytes_max {
        return text.to_owned();
    }
    let note = format!("{}{}", cut_note(language), last_links(text, bytes_max / 4));
    let kept = &text[..text.floor_char_boundary(bytes_max - note.len() - markdown::FENCE.len())];
    markdown::with_closed_fence(kept.to_owned()) + &note
}

/// The lines at the end of a text that have a link, which is where a card has its buttons.
fn last_links(text: &str, bytes_max: usize) -> &str {
    let starts = text.rmatch_indices('\n').map(|(at, _)| &text[at..]);
    let is_link = |line: &str| line.starts_with("http") || line.contains("](http");
    let fits = |rest: &&str| rest.len() <= bytes_max && rest.lines().nth(1).is_some_and(is_link);
    starts.take_while(fits).last().unwrap_or_default()
}

#[cfg(test)]
mod tests;
