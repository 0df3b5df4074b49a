//! Syslog messages (RFC 5424) and their framing. Pure.

use std::fmt::Write as _;

use serde_json::Value;

use crate::limits;

/// Facility 13 (log audit), severity 5 (notice).
const PRIORITY: u8 = 13 * 8 + 5;

/// What a message says beside its JSON.
pub(super) struct Header<'a> {
    /// This machine's name.
    pub(super) host: &'a str,
    /// The kind of message: an audit action, for example.
    pub(super) id: &'a str,
    /// When it happened, in Unix milliseconds.
    pub(super) at_ms: u64,
}

/// One message. A record that is too long loses `before` and `after`, and says `"truncated": true`.
pub(super) fn format(header: &Header<'_>, mut body: Value) -> String {
    let at =
        i64::try_from(header.at_ms).ok().and_then(|ms| jiff::Timestamp::from_millisecond(ms).ok()).unwrap_or_default();
    let head = format!("<{PRIORITY}>1 {at:.3} {} holdfast - {} - ", field(header.host, 255), field(header.id, 32));
    let mut text = ascii(&body);
    if head.len() + text.len() > limits::SYSLOG_MESSAGE_BYTES_MAX {
        (body["before"], body["after"], body["truncated"]) = (Value::Null, Value::Null, true.into());
        text = ascii(&body);
    }
    head + &text
}

/// TLS counts the bytes (RFC 5425). Plain TCP ends with a line feed, which more receivers understand (RFC 6587); no message contains one.
pub(super) fn frame(message: &str, is_unencrypted: bool) -> String {
    if is_unencrypted { format!("{message}\n") } else { format!("{} {message}", message.len()) }
}

/// A header field: printable ASCII without spaces, or `-`.
fn field(text: &str, chars_max: usize) -> String {
    let plain: String = text.chars().filter(char::is_ascii_graphic).take(chars_max).collect();
    if plain.is_empty() { "-".to_owned() } else { plain }
}

/// JSON in ASCII. UTF-8 would need a byte order mark, which JSON parsers refuse.
fn ascii(value: &Value) -> String {
    let mut out = String::new();
    for c in value.to_string().chars() {
        if c.is_ascii() {
            out.push(c);
            continue;
        }
        for unit in c.encode_utf16(&mut [0; 2]) {
            // Writing into a string cannot fail.
            let _ = write!(out, "\\u{unit:04x}");
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn framed(host: &str, body: Value) -> String {
        frame(&format(&Header { host, id: "user.create", at_ms: 1_798_243_200_000 }, body), false)
    }

    #[test]
    fn a_message_is_counted_and_ascii() {
        let message =
            r#"<109>1 2026-12-26T00:00:00.000Z chat1 holdfast - user.create - {"name":"\u5f20\n\ud83d\ude00"}"#;
        assert_eq!(framed("chat 1", json!({ "name": "张\n😀" })), format!("{} {message}", message.len()));
        assert!(framed("服务器", json!({})).contains("Z - holdfast"));
    }

    #[test]
    fn a_long_record_stays_one_message_with_its_index() {
        let message = framed("chat", json!({ "index": 7, "after": "x".repeat(9_000) }));
        let body: Value = serde_json::from_str(&message[message.find('{').unwrap()..]).unwrap();
        assert_eq!(body, json!({ "index": 7, "before": null, "after": null, "truncated": true }));
    }
}
