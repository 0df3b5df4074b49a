//! The WebSocket's JSON: requests in, answers out, and the handshake's proof. Pure.

use std::borrow::Cow;

use bytes::Bytes;
use holdfast_core::chat::{Reply, Sent};
use holdfast_core::ids::{ChannelId, MessageId, UserId};
use holdfast_store::node::{Answer, ProposeError};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::events::{encode, encode_with, position_text};
use super::send_json::write_sent;
use crate::actions::ApiError;
use crate::actions::mentions::ChosenMention;
use crate::actions::messages::{client_id, data};
use crate::limits::WATCHED_PEOPLE_MAX;

/// The value of `Sec-WebSocket-Accept` for a client's key (RFC 6455, 4.2.2). The protocol asks for SHA-1; nothing rests
/// on its strength.
#[must_use]
pub fn handshake_accept(key: &[u8]) -> String {
    const MAGIC: &[u8] = b"258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
    let mut context = ring::digest::Context::new(&ring::digest::SHA1_FOR_LEGACY_USE_ONLY);
    context.update(key);
    context.update(MAGIC);
    data_encoding::BASE64.encode(context.finish().as_ref())
}

/// A request on the WebSocket `/api/v1/ws`. The response is `{"id", "ok"}` or `{"id", "error"}`.
// One flat shape for all operations, so that the common one parses without copying.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(as = SocketRequest)]
pub(super) struct Raw<'a> {
    /// 1 to 64 bytes, which the response echoes.
    #[serde(borrow)]
    id: Cow<'a, str>,
    /// `hello`, `send`, `edit`, `delete`, `read`, `typing`, `watch`, `notifications` or `ping`.
    #[serde(borrow)]
    op: Cow<'a, str>,
    /// For `hello`, unless the upgrade request had it.
    #[serde(borrow, default)]
    token: Cow<'a, str>,
    /// For `hello`, to resume. Optional for `notifications`: up to where the client has them.
    #[serde(borrow, default)]
    pos: Cow<'a, str>,
    /// For `send`, `edit`, `delete`, `read` and `typing`.
    #[serde(borrow, default)]
    channel_id: Cow<'a, str>,
    /// For `send`.
    #[serde(borrow, default)]
    client_id: Cow<'a, str>,
    /// For `send` and `edit`.
    body: Option<String>,
    /// For `edit`, `delete` and `read`.
    seq: Option<u64>,
    /// Optional with `seq`: the ID that this message must have.
    #[schema(value_type = Option<String>)]
    message_id: Option<MessageId>,
    /// For `edit` and `delete`.
    version: Option<u32>,
    /// Optional for `send` and `edit`.
    mentions: Option<Vec<ChosenMention>>,
    /// Optional for `send`.
    quote_seq: Option<u64>,
    /// Optional with `quote_seq`: the ID that this message must have.
    #[schema(value_type = Option<String>)]
    quote_id: Option<MessageId>,
    /// Optional for `send`.
    data: Option<serde_json::Map<String, serde_json::Value>>,
    /// For `watch`.
    user_ids: Option<Vec<String>>,
}

/// What a client asks for.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Op {
    /// Sign in and, with a position, resume.
    Hello { token: Option<String>, pos: Option<u64> },
    /// Send a message.
    Send {
        channel: ChannelId,
        client_id: Bytes,
        body: String,
        mentions: Vec<ChosenMention>,
        quote: u64,
        quote_id: Option<MessageId>,
        data: String,
    },
    /// Edit a message.
    Edit {
        channel: ChannelId,
        seq: u64,
        message: Option<MessageId>,
        version: u32,
        body: String,
        mentions: Vec<ChosenMention>,
    },
    /// Delete a message.
    Delete { channel: ChannelId, seq: u64, message: Option<MessageId>, version: u32 },
    /// Move a read mark.
    Read { channel: ChannelId, seq: u64, message: Option<MessageId> },
    /// Tell that one types.
    Typing { channel: ChannelId },
    /// Hear of the presence and status of these distinct people.
    Watch { people: Vec<UserId> },
    /// List what waits for the user, unless nothing was added after `pos`.
    Notifications { pos: Option<u64> },
    /// Ask whether the server is there.
    Ping,
}

/// A request that makes no sense: what to answer. Without an id there is nobody to answer, and the connection ends.
#[derive(Debug)]
pub(super) struct Malformed {
    pub(super) id: Option<String>,
    pub(super) error: ApiError,
}

/// The longest id of a request, in bytes.
const ID_BYTES_MAX: usize = 64;

/// Reads one request: its id and what it asks for.
pub(super) fn parse(text: &[u8]) -> Result<(Box<str>, Op), Malformed> {
    let malformed = |why: String| Malformed { id: None, error: ApiError::invalid_body(why) };
    // Given bytes, the parser would check each string again, and more slowly.
    let text = simdutf8::basic::from_utf8(text).map_err(|e| malformed(e.to_string()))?;
    let raw: Raw<'_> = serde_json::from_str(text)
        .map_err(|e| unreadable_value(text, &e).unwrap_or_else(|| malformed(e.to_string())))?;
    if !is_valid_id(&raw.id) {
        return Err(malformed(format!("id must have 1 to {ID_BYTES_MAX} bytes")));
    }
    let id: Box<str> = raw.id.as_ref().into();
    match raw.op() {
        Ok(op) => Ok((id, op)),
        Err(error) => Err(Malformed { id: Some(id.into()), error }),
    }
}

const fn is_valid_id(id: &str) -> bool {
    !id.is_empty() && id.len() <= ID_BYTES_MAX
}

/// The error for valid JSON with a value of the wrong type, or a text that was cut within an emoji. It has the
/// request's ID: otherwise the client could not tell which of its sends to drop, and would repeat it on every connection.
fn unreadable_value(text: &str, error: &serde_json::Error) -> Option<Malformed> {
    #[derive(Deserialize)]
    struct OnlyId {
        id: String,
    }
    let OnlyId { id } = serde_json::from_str(text).ok().filter(|_| text.trim_start().starts_with('{'))?;
    let detail = match error.to_string() {
        cause if error.is_syntax() => {
            format!("a string has an unpaired surrogate, or a value is out of range: {cause}")
        }
        // Documented to close the connection.
        cause if cause.starts_with("unknown field") => return None,
        cause => cause,
    };
    is_valid_id(&id).then(|| Malformed { id: Some(id), error: ApiError::invalid_body(detail) })
}

impl Raw<'_> {
    fn op(self) -> Result<Op, ApiError> {
        let fields = self.present();
        let allowed: &[&str] = match self.op.as_ref() {
            "hello" => &["token", "pos"],
            "send" => &["channel_id", "client_id", "body", "mentions", "quote_seq", "quote_id", "data"],
            "edit" => &["channel_id", "seq", "message_id", "version", "body", "mentions"],
            "delete" => &["channel_id", "seq", "message_id", "version"],
            "read" => &["channel_id", "seq", "message_id"],
            "typing" => &["channel_id"],
            "watch" => &["user_ids"],
            "notifications" => &["pos"],
            "ping" => &[],
            other => return Err(ApiError::invalid_body(format!("unknown op `{}`", other.escape_debug()))),
        };
        if let Some(field) = fields.into_iter().flatten().find(|field| !allowed.contains(field)) {
            return Err(ApiError::invalid_body(format!("op `{}` has no field `{field}`", self.op)));
        }
        match self.op.as_ref() {
            "hello" => {
                let token = (!self.token.is_empty()).then(|| self.token.into_owned());
                Ok(Op::Hello { token, pos: position(&self.pos)? })
            }
            "send" => Ok(Op::Send {
                channel: channel(&self.channel_id)?,
                client_id: client_id(&self.client_id)?,
                quote: self.quote_seq.unwrap_or(0),
                quote_id: self.quote_id,
                data: data(self.data)?,
                body: self.body.ok_or_else(|| missing("body"))?,
                mentions: self.mentions.unwrap_or_default(),
            }),
            "edit" => Ok(Op::Edit {
                message: self.message_id,
                channel: channel(&self.channel_id)?,
                seq: self.seq.ok_or_else(|| missing("seq"))?,
                version: self.version.ok_or_else(|| missing("version"))?,
                body: self.body.ok_or_else(|| missing("body"))?,
                mentions: self.mentions.unwrap_or_default(),
            }),
            "delete" => Ok(Op::Delete {
                message: self.message_id,
                channel: channel(&self.channel_id)?,
                seq: self.seq.ok_or_else(|| missing("seq"))?,
                version: self.version.ok_or_else(|| missing("version"))?,
            }),
            "read" => Ok(Op::Read {
                message: self.message_id,
                channel: channel(&self.channel_id)?,
                seq: self.seq.ok_or_else(|| missing("seq"))?,
            }),
            "typing" => Ok(Op::Typing { channel: channel(&self.channel_id)? }),
            "watch" => Ok(Op::Watch { people: people(&self.user_ids.ok_or_else(|| missing("user_ids"))?)? }),
            "notifications" => Ok(Op::Notifications { pos: position(&self.pos)? }),
            _ => Ok(Op::Ping),
        }
    }

    /// The names of the optional fields that were given.
    fn present(&self) -> [Option<&'static str>; 13] {
        [
            (!self.token.is_empty()).then_some("token"),
            (!self.pos.is_empty()).then_some("pos"),
            (!self.channel_id.is_empty()).then_some("channel_id"),
            (!self.client_id.is_empty()).then_some("client_id"),
            self.body.is_some().then_some("body"),
            self.seq.is_some().then_some("seq"),
            self.message_id.is_some().then_some("message_id"),
            self.version.is_some().then_some("version"),
            self.mentions.is_some().then_some("mentions"),
            self.quote_seq.is_some().then_some("quote_seq"),
            self.quote_id.is_some().then_some("quote_id"),
            self.data.is_some().then_some("data"),
            self.user_ids.is_some().then_some("user_ids"),
        ]
    }
}

fn missing(field: &str) -> ApiError {
    ApiError::invalid_body(format!("missing field `{field}`"))
}

fn channel(text: &str) -> Result<ChannelId, ApiError> {
    text.parse().map_err(|_| ApiError::invalid_body("channel_id must be an id: a string of decimal digits".to_owned()))
}

fn people(ids: &[String]) -> Result<Vec<UserId>, ApiError> {
    let wrong = || ApiError::invalid_body(format!("user_ids must be at most {WATCHED_PEOPLE_MAX} ids"));
    let mut people: Vec<UserId> = ids.iter().map(|id| id.parse()).collect::<Result<_, _>>().map_err(|_| wrong())?;
    people.sort_unstable();
    people.dedup();
    if people.len() > WATCHED_PEOPLE_MAX { Err(wrong()) } else { Ok(people) }
}

fn position(text: &str) -> Result<Option<u64>, ApiError> {
    if text.is_empty() {
        return Ok(None);
    }
    let pos = text.parse().map_err(|_| ApiError::invalid_body("pos must be a string of decimal digits".to_owned()))?;
    Ok(Some(pos))
}

#[derive(Serialize)]
struct Ok_<'a, T> {
    id: &'a str,
    ok: T,
}

#[derive(Serialize)]
struct Err_<'a> {
    id: Option<&'a str>,
    error: ErrorBody<'a>,
}

#[derive(Serialize)]
struct ErrorBody<'a> {
    code: &'a str,
    detail: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    retry_after_seconds: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    current: Option<&'a serde_json::Value>,
    #[serde(skip_serializing_if = "Option::is_none")]
    active: Option<&'a str>,
    #[serde(skip_serializing_if = "<[String]>::is_empty")]
    addresses: &'a [String],
}

/// The answer to `send`.
#[derive(Serialize, ToSchema)]
#[schema(as = SocketSent)]
pub(super) struct SentBody {
    #[schema(value_type = String)]
    pub(super) id: MessageId,
    pub(super) seq: u64,
    pub(super) created_ms: u64,
    #[serde(serialize_with = "position_text")]
    #[schema(value_type = String)]
    pub(super) pos: u64,
    pub(super) duplicate: bool,
}

/// The answer to `hello`.
#[derive(Serialize, ToSchema)]
#[schema(as = SocketHello)]
pub(super) struct HelloBody<'a> {
    #[schema(value_type = String)]
    pub(super) user_id: UserId,
    #[schema(value_type = String)]
    pub(super) session_id: holdfast_core::ids::SessionId,
    #[serde(serialize_with = "position_text")]
    #[schema(value_type = String)]
    pub(super) pos: u64,
    /// The position to store. After a resume, `pos` is ahead of the events that follow.
    #[serde(serialize_with = "position_text")]
    #[schema(value_type = String)]
    pub(super) resume_pos: u64,
    /// Store it at once, and open the next connection with `?history=`.
    #[serde(serialize_with = "position_text")]
    #[schema(value_type = String)]
    pub(super) history: u64,
    pub(super) resumed: bool,
    /// The position may be from a history that was replaced: drop everything that is known by `seq`.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(super) replaced: bool,
    pub(super) addresses: &'a [String],
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(super) selective: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) pause_ms: Option<u64>,
    /// On a selective connection to a pair: where to connect with `takeover=true` when this connection is lost.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) standby: Option<&'a str>,
}

/// A positive answer as a frame.
pub(super) fn ok(id: &str, body: impl Serialize) -> Bytes {
    encode(&Ok_ { id, ok: body })
}

/// The answer to `ping`.
#[derive(Serialize)]
pub(super) struct PosBody {
    #[serde(serialize_with = "position_text")]
    pub(super) pos: u64,
    /// On a connection with notifications: all of them up to this position came before this answer.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) notified_pos: Option<String>,
}

/// An empty body.
#[derive(Serialize)]
pub(super) struct Empty {}

/// A negative answer as a frame.
pub(super) fn error(id: Option<&str>, error: &ApiError) -> Bytes {
    encode(&Err_ {
        id,
        error: ErrorBody {
            code: error.code(),
            detail: error.detail(),
            retry_after_seconds: error.retry_after_seconds(),
            current: error.current(),
            active: error.active(),
            addresses: error.addresses(),
        },
    })
}

/// The answer to a proposal as a frame.
pub(super) fn answer(id: &str, result: Result<&Answer, &ProposeError>) -> Bytes {
    match result {
        Ok(Answer { outcome: Ok(reply), pos }) => match reply {
            Reply::Sent(Sent { id: message, seq, created_ms, duplicate, .. }) => {
                let (id_, seq, created_ms, duplicate) = (*message, *seq, *created_ms, *duplicate);
                encode_with(|out| write_sent(out, id, &SentBody { id: id_, seq, created_ms, pos: *pos, duplicate }))
            }
            Reply::Message(message) => ok(id, message),
            _ => ok(id, Empty {}),
        },
        Ok(Answer { outcome: Err(refusal), .. }) => error(Some(id), &ApiError::from(refusal.clone())),
        Err(failure) => error(Some(id), &ApiError::from(failure)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_handshake_proof_is_the_one_of_the_rfc() {
        assert_eq!(handshake_accept(b"dGhlIHNhbXBsZSBub25jZQ=="), "s3pPLMBiTxaQ9kYGzzhZRbK+xOo=");
    }

    #[test]
    fn requests_are_read_strictly() {
        let (id, op) = parse(br#"{"id":"7","op":"read","channel_id":"12","seq":3}"#).unwrap();
        assert_eq!((&*id, op), ("7", Op::Read { channel: ChannelId(12), seq: 3, message: None }));
        let bad = [
            (r#"{"id":"7","op":"read","channel_id":"12"}"#, Some("7"), "missing field `seq`"),
            (r#"{"id":"7","op":"read","channel_id":"x","seq":3}"#, Some("7"), "channel_id must be an id"),
            (r#"{"id":"7","op":"ping","seq":3}"#, Some("7"), "op `ping` has no field `seq`"),
            (r#"{"id":"7","op":"fly"}"#, Some("7"), "unknown op `fly`"),
            (r#"{"id":"7","op":"ping","extra":1}"#, None, "unknown field `extra`"),
            (r#"{"body":"\ud83d","id":"7","op":"send"}"#, Some("7"), "unpaired surrogate"),
            (r#"{"id":"7","op":"edit","body":"\udc4d!"}"#, Some("7"), "unpaired surrogate"),
            (r#"{"id":"7","op":"send","data":{"n":1e999}}"#, Some("7"), "number out of range"),
            (r#"{"id":"7","op":"read","channel_id":12,"seq":3}"#, Some("7"), "invalid type: integer `12`"),
            (r#"{"id":"7","op":"read","channel_id":"12","seq":-1}"#, Some("7"), "invalid value"),
            (r#"{"id":"7"}"#, Some("7"), "missing field `op`"),
            (r#"{"id":7,"op":"ping"}"#, None, "invalid type"),
            (r#"["7"]"#, None, "invalid length"),
            (r#"{"id":"7","op":ping}"#, None, "expected value"),
            (r#"{"id":"","op":"ping"}"#, None, "id must have"),
            (r#"{"op":"ping"}"#, None, "missing field `id`"),
            ("[]", None, "invalid"),
            ("{", None, "EOF"),
        ];
        for (text, id, detail) in bad {
            let malformed = parse(text.as_bytes()).unwrap_err();
            assert_eq!(malformed.id.as_deref(), id, "{text}");
            assert_eq!(malformed.error.code(), "invalid_body", "{text}");
            assert!(malformed.error.detail().contains(detail), "{text}: {}", malformed.error.detail());
        }
    }
}
