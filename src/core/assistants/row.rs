//! The rows of assistants, help desks and automatic replies.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::rows::Secret;

/// An OpenAI-style server.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ModelServer {
    /// The base URL, without a trailing slash.
    #[prost(string, tag = "1")]
    pub url: String,
    /// The API key.
    #[prost(message, required, tag = "2")]
    pub key: Secret,
    /// The model's name.
    #[prost(string, tag = "3")]
    pub model: String,
    /// The model's context size.
    #[prost(uint32, tag = "4")]
    pub context_tokens: u32,
    /// A JSON object that is added to each request.
    #[prost(string, tag = "5")]
    pub extra: String,
    /// How long the first token may take.
    #[prost(uint32, tag = "6")]
    pub timeout_seconds: u32,
}

/// This site's use of models.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct AiSettings {
    /// Rises with each change.
    #[prost(uint64, tag = "1")]
    pub version: u64,
    /// Texts may be sent to the servers.
    #[prost(bool, tag = "2")]
    pub enabled: bool,
    /// Writes answers.
    #[prost(message, optional, tag = "3")]
    pub chat: Option<ModelServer>,
    /// Computes embeddings.
    #[prost(message, optional, tag = "4")]
    pub embeddings: Option<ModelServer>,
    /// Channels that are embedded in addition to knowledge channels.
    #[prost(message, repeated, tag = "5")]
    pub embedded: Vec<NamedChannel>,
    /// Requests that each node runs at once.
    #[prost(uint32, tag = "6")]
    pub concurrency: u32,
    /// Requests per user and UTC day.
    #[prost(uint32, tag = "7")]
    pub daily_quota: u32,
    /// Bots may use the MCP endpoint.
    #[prost(bool, tag = "8")]
    pub mcp_enabled: bool,
    /// The chat model adds search terms to a question before its sources are found.
    #[prost(bool, tag = "9")]
    pub query_expansion: bool,
}

/// A channel that an admin has named for knowledge or embeddings.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct NamedChannel {
    /// The channel.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// The admin. The entry counts only while this admin manages the channel.
    #[prost(fixed64, tag = "2")]
    pub sponsor: u64,
}

/// What a bot user that answers questions needs. A help desk is one too.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Assistant {
    /// The bot user.
    #[prost(fixed64, tag = "1")]
    pub id: u64,
    /// Rises with each change.
    #[prost(uint64, tag = "2")]
    pub version: u64,
    /// Added to the system prompt.
    #[prost(string, tag = "3")]
    pub instructions: String,
    /// Replaces the connection's model unless empty.
    #[prost(string, tag = "4")]
    pub model: String,
    /// Channels that are published to its users.
    #[prost(message, repeated, tag = "5")]
    pub knowledge: Vec<NamedChannel>,
    /// Guests may use it.
    #[prost(bool, tag = "6")]
    pub guests: bool,
    /// If any: only these may use it.
    #[prost(fixed64, repeated, tag = "7")]
    pub users: Vec<u64>,
    /// Present for a help desk.
    #[prost(message, optional, tag = "8")]
    pub desk: Option<Desk>,
}

/// What only a help desk has.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Desk {
    /// The private channel whose members are the staff.
    #[prost(fixed64, tag = "1")]
    pub staff_channel: u64,
    /// The first message of a new case.
    #[prost(string, tag = "2")]
    pub greeting: String,
    /// Service hours; none: always.
    #[prost(message, repeated, tag = "3")]
    pub hours: Vec<Hours>,
    /// Tried before the assistant.
    #[prost(message, repeated, tag = "4")]
    pub rules: Vec<KeywordRule>,
    /// The assistant whose instructions and model it uses; 0: none.
    #[prost(fixed64, tag = "5")]
    pub assistant: u64,
}

/// A weekly period in the organisation's time zone.
#[derive(Clone, PartialEq, Eq, prost::Message, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Hours {
    /// The days on which it starts: 1 is Monday, 7 is Sunday.
    #[prost(uint32, repeated, tag = "1")]
    pub days: Vec<u32>,
    /// Its start, in minutes after midnight.
    #[prost(uint32, tag = "2")]
    pub from_minute: u32,
    /// Its end. One that is not after the start is on the next day.
    #[prost(uint32, tag = "3")]
    pub to_minute: u32,
}

/// A fixed reply to messages that contain a keyword.
#[derive(Clone, PartialEq, Eq, prost::Message, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct KeywordRule {
    /// Any one of them matches.
    #[prost(string, repeated, tag = "1")]
    pub keywords: Vec<String>,
    /// The reply, in Markdown.
    #[prost(string, tag = "2")]
    pub reply: String,
    /// When the rule applies; none: always.
    #[prost(message, repeated, tag = "3")]
    #[serde(default)]
    pub hours: Vec<Hours>,
    /// The least time between two of its replies in one conversation.
    #[prost(uint32, tag = "4")]
    #[serde(default)]
    pub pause_seconds: u32,
}

/// A channel's keyword rules.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct KeywordReplies {
    /// Rises with each change.
    #[prost(uint64, tag = "1")]
    pub version: u64,
    /// The manager who saved them, and in whose name they are sent.
    #[prost(fixed64, tag = "2")]
    pub sender: u64,
    /// The first match wins.
    #[prost(message, repeated, tag = "3")]
    pub rules: Vec<KeywordRule>,
}

/// A user's reply to direct messages while a status lasts.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct AwayReply {
    /// The reply.
    #[prost(string, tag = "1")]
    pub text: String,
    /// Identifies the status by the time when it was set.
    #[prost(uint64, tag = "2")]
    pub status_ms: u64,
}

/// Who is to reply to a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, prost::Enumeration)]
#[repr(i32)]
pub enum QuestionKind {
    /// An assistant.
    Assistant = 0,
    /// A help desk.
    Desk = 1,
    /// An away reply.
    Away = 2,
    /// A keyword rule, if one matches.
    Keyword = 3,
}

/// A message that waits for an automatic reply.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Question {
    /// The message's ID.
    #[prost(fixed64, tag = "1")]
    pub id: u64,
    /// Who is to reply.
    #[prost(enumeration = "QuestionKind", tag = "2")]
    pub kind: i32,
    /// Its sender.
    #[prost(fixed64, tag = "3")]
    pub asker: u64,
    /// The sender of the reply.
    #[prost(fixed64, tag = "4")]
    pub responder: u64,
    /// Its conversation.
    #[prost(fixed64, tag = "5")]
    pub channel: u64,
    /// The channel or thread that it is in.
    #[prost(fixed64, tag = "6")]
    pub stream: u64,
    /// Its place there.
    #[prost(uint64, tag = "7")]
    pub seq: u64,
    /// The channel or thread of the reply.
    #[prost(fixed64, tag = "8")]
    pub reply_stream: u64,
    /// When it arrived here.
    #[prost(uint64, tag = "9")]
    pub asked_ms: u64,
}

/// What wrote an automatic message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, prost::Enumeration, Serialize, serde::Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[repr(i32)]
pub enum AutomaticKind {
    /// A language model.
    Ai = 0,
    /// An away reply.
    Away = 1,
    /// A keyword rule.
    Keyword = 2,
    /// A help desk without a model, quoting its knowledge.
    Passages = 3,
    /// A help desk, greeting a visitor, returning a courtesy or offering a hand-over.
    Greeting = 4,
    /// A help desk, telling staff that a case is waiting or was assigned.
    Queue = 5,
}

/// How an answer ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, prost::Enumeration, Serialize, serde::Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[repr(i32)]
pub enum AnswerEnd {
    /// It is complete.
    Done = 0,
    /// The asker stopped it.
    Stopped = 1,
    /// It reached the length limit.
    Cut = 2,
    /// See the code.
    Failed = 3,
}

/// Marks a message as automatic.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Automatic {
    /// What wrote it.
    #[prost(enumeration = "AutomaticKind", tag = "1")]
    pub kind: i32,
    /// The message that it answers; 0: none.
    #[prost(fixed64, tag = "2")]
    pub question: u64,
    /// The model's name.
    #[prost(string, tag = "3")]
    pub model: String,
    /// How it ended.
    #[prost(enumeration = "AnswerEnd", tag = "4")]
    pub end: i32,
    /// Why it failed, or [`OFFER_CODE`](super::cases::OFFER_CODE).
    #[prost(string, tag = "5")]
    pub code: String,
    /// Every message that it may repeat, also through earlier answers.
    #[prost(message, repeated, tag = "6")]
    pub sources: Vec<Source>,
    /// Its URLs that a source has too.
    #[prost(string, repeated, tag = "7")]
    pub links: Vec<String>,
}

/// A message that was in a prompt.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Source {
    /// Its channel or thread.
    #[prost(fixed64, tag = "1")]
    pub stream: u64,
    /// Its ID.
    #[prost(fixed64, tag = "2")]
    pub id: u64,
    /// Its place at the answering site: only a hint elsewhere.
    #[prost(uint64, tag = "3")]
    pub seq: u64,
    /// Identifies the version that was used.
    #[prost(uint64, tag = "4")]
    pub edited_ms: u64,
    /// The number by which the answer cites it; 0: not cited.
    #[prost(uint32, tag = "5")]
    pub number: u32,
    /// The start of the hash of the file that the passage is from.
    #[prost(uint32, optional, tag = "6")]
    pub file: Option<u32>,
}

/// A user's requests on the day of the latest one.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct AiUsage {
    /// Days since the Unix epoch.
    #[prost(uint64, tag = "1")]
    pub day: u64,
    /// How many.
    #[prost(uint32, tag = "2")]
    pub requests: u32,
}

/// Who attends to a case.
#[derive(Clone, Copy, Debug, PartialEq, Eq, prost::Enumeration, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[repr(i32)]
pub enum CaseState {
    /// Rules and the assistant.
    Automatic = 0,
    /// Nobody yet: it is in the queue.
    Waiting = 1,
    /// A member of staff.
    Assigned = 2,
    /// Nobody. The visitor's next message reopens it.
    Closed = 3,
}

/// Makes a private channel the conversation between a help desk and one visitor.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Case {
    /// The desk.
    #[prost(fixed64, tag = "1")]
    pub desk: u64,
    /// The visitor.
    #[prost(fixed64, tag = "2")]
    pub visitor: u64,
    /// Who attends to it.
    #[prost(enumeration = "CaseState", tag = "3")]
    pub state: i32,
    /// The member of staff; 0: none.
    #[prost(fixed64, tag = "4")]
    pub assignee: u64,
    /// When it entered this state. From rules 4 on, a case keeps the time when it was queued until it is closed, and the time when it was
    /// closed until it is queued again. Sites of version 0.2 share this row, so it cannot have more fields.
    #[prost(uint64, tag = "5")]
    pub since_ms: u64,
    /// How often the visitor has said that a reply did not help.
    #[prost(uint32, tag = "6")]
    pub unhelpful: u32,
}
