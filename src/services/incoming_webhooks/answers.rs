//! What the sender of a post is told, in the words of the service that it was made for. The HTTP status always says the truth as well.
//!
//! Slack: <https://docs.slack.dev/messaging/sending-messages-using-incoming-webhooks>. The codes of WeCom, DingTalk and Feishu are those
//! which their robots give for the same cause.

use serde_json::{Value, json};

/// How a sender wants to be answered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Manners {
    /// By the HTTP status; a word beside it.
    Text,
    /// As by Slack: `ok`, or a word that says what is wrong.
    Slack,
    /// As by the robots of WeCom and DingTalk: `errcode`.
    Robot,
    /// As by the robots of Feishu and Lark: `code`.
    Feishu,
}

/// What became of a post.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// It is a message.
    Sent,
    /// There is no text in it.
    NoText,
    /// It is too long to be looked at.
    TooLarge,
    /// No such address, or not any more.
    NoWebhook,
    /// The channel is archived.
    Archived,
    /// It is addressed to one person, and the whole channel would read it.
    ForAPerson,
    /// Too many at once.
    TooMany,
    /// The server cannot take it now.
    Unavailable,
}

/// The HTTP status, the media type and the body of an answer.
pub fn answer(manners: Manners, outcome: Outcome) -> (u16, &'static str, String) {
    let (status, word, errcode, code, says) = match outcome {
        Outcome::Sent => (200, "ok", 0, 0, "ok"),
        Outcome::NoText => (400, "no_text", 40_035, 9_499, "there is no text in it"),
        Outcome::TooLarge => (413, "invalid_payload", 45_002, 9_499, "it is too large"),
        Outcome::NoWebhook => (404, "no_service", 93_000, 19_001, "invalid webhook url"),
        Outcome::Archived => (410, "channel_is_archived", 93_000, 19_001, "the channel is archived"),
        Outcome::ForAPerson => (403, "action_prohibited", 40_035, 9_499, "a webhook cannot write to one person"),
        Outcome::TooMany => (429, "rate_limited", 45_009, 11_232, "too many messages, try again later"),
        Outcome::Unavailable => (503, "unavailable", -1, 11_233, "the server is busy, try again later"),
    };
    let json = |value: &Value| (status, "application/json", value.to_string());
    match manners {
        Manners::Text | Manners::Slack => (status, "text/plain; charset=utf-8", word.to_owned()),
        Manners::Robot => json(&json!({ "errcode": errcode, "errmsg": says })),
        Manners::Feishu if outcome == Outcome::Sent => {
            // Older clients look at the second pair.
            json(&json!({ "code": 0, "msg": "success", "data": {}, "StatusCode": 0, "StatusMessage": "success" }))
        }
        Manners::Feishu => json(&json!({ "code": code, "msg": says, "data": {} })),
    }
}
