//! The MCP tools. They read only conversations that the bot is in and that are open to AI.

use holdfast_api::{ApiError, App};
use holdfast_core::access;
use holdfast_core::assistants::commands::{AiUse, UseKind};
use holdfast_core::assistants::row::AnswerEnd;
use holdfast_core::assistants::settings;
use holdfast_core::chat::{files, head, pictures};
use holdfast_core::ids::{ChannelId, MessageId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::refusal::{Refusal, RefusalCode};
use holdfast_core::rows;
use holdfast_core::view::{Direction, ViewExt as _};
use holdfast_search::SourceQuery;
use holdfast_services::actions::messages::require_id;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::limits::{HITS, MCP_FILE_CHARS, MCP_MESSAGES_MAX};
use crate::retrieval::{self, Place};
use crate::{material, rules};

#[derive(Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
enum Tool {
    SearchMessages {
        query: String,
        limit: Option<usize>,
    },
    ListConversations {},
    ReadMessages {
        conversation_id: ChannelId,
        before_seq: Option<u64>,
        limit: Option<usize>,
    },
    ReadFile {
        conversation_id: ChannelId,
        seq: u64,
        message_id: Option<MessageId>,
        index: Option<usize>,
        offset: Option<usize>,
    },
}

pub(super) fn list() -> [Value; 4] {
    let tool = |name: &str, description: &str, properties: Value, required: &[&str]| {
        let schema =
            json!({"type": "object", "properties": properties, "required": required, "additionalProperties": false});
        json!({"name": name, "description": description, "inputSchema": schema, "annotations": {"readOnlyHint": true}})
    };
    let id = json!({"type": "string", "description": "The ID of a conversation or thread."});
    let (number, limit) = (
        json!({"type": "integer", "minimum": 0}),
        json!({"type": "integer", "minimum": 1, "maximum": MCP_MESSAGES_MAX}),
    );
    [
        tool(
            "search_messages",
            "Finds messages and file passages with any of the query's words, best first. The other tools read the rest of an excerpt.",
            json!({"query": {"type": "string"}, "limit": limit}),
            &["query"],
        ),
        tool("list_conversations", "Lists the conversations that can be read.", json!({}), &[]),
        tool(
            "read_messages",
            "Reads the latest messages of a conversation or thread, or those before a seq, oldest first.",
            json!({"conversation_id": id, "before_seq": number, "limit": limit}),
            &["conversation_id"],
        ),
        tool(
            "read_file",
            "Reads the text of a message's file (index 0 is the first). Pass its seq and message_id. Continue with next_offset. \
            If incomplete is true, part of the file could not be extracted.",
            json!({"conversation_id": id, "seq": number, "message_id": {"type": "string"}, "index": number, "offset": number}),
            &["conversation_id", "seq"],
        ),
    ]
}

pub(super) fn call(app: &App, bot: UserId, params: &Value) -> (Result<Value, ApiError>, AiUse) {
    let name = params["name"].as_str().unwrap_or_default();
    let mut reader = Reader {
        app,
        usage: AiUse { kind: UseKind::Mcp.into(), user: bot.0, model: name.to_owned(), ..AiUse::default() },
    };
    let tool = serde_json::from_value(json!({name: params["arguments"].as_object().cloned().unwrap_or_default()}));
    let result = tool.map_err(|error| ApiError::invalid_body(error.to_string())).and_then(|tool| reader.run(tool));
    if let Err(error) = &result {
        (reader.usage.end, reader.usage.code) = (AnswerEnd::Failed.into(), error.code().to_owned());
    }
    reader.usage.source_streams.dedup();
    (result, reader.usage)
}

struct Reader<'a> {
    app: &'a App,
    usage: AiUse,
}

impl Reader<'_> {
    fn run(&mut self, tool: Tool) -> Result<Value, ApiError> {
        let (view, mut channels, mut items) = (self.app.node.projection(), Vec::new(), Vec::new());
        for id in access::channels_of(view, UserId(self.usage.user))? {
            channels.extend(settings::allows_ai(view, id)?.then_some(id));
        }
        if let Tool::ReadMessages { conversation_id, .. } | Tool::ReadFile { conversation_id, .. } = tool
            && !channels.contains(&ChannelId(access::stream(view, conversation_id)?.channel.id))
        {
            return Err(Refusal::from(RefusalCode::ChannelNotFound).into());
        }
        match tool {
            Tool::ListConversations {} => {
                for id in channels {
                    let shown = pictures::shown(view, &*access::channel(view, id)?, &*head(view, id)?)?;
                    items.push(json!({"id": id, "kind": shown.kind, "name": shown.name, "topic": shown.topic, "last_seq": shown.last_seq}));
                }
            }
            Tool::SearchMessages { query, limit } => {
                let accept = |stream, seq| retrieval::is_written_by_person(view, (stream, seq));
                if query.len() > holdfast_core::limits::MESSAGE_BYTES_MAX {
                    return Err(ApiError::invalid_body("The query is longer than a message may be.".to_owned()));
                }
                let limit = limit.unwrap_or(HITS).clamp(1, MCP_MESSAGES_MAX);
                let query = SourceQuery { text: &query, channels: &channels, vector: None, accept: &accept, limit };
                for hit in self.app.search.find_sources(view, &query).map_err(ApiError::internal)? {
                    let mut item = self.describe((hit.stream, hit.seq), &hit.message, &hit.text)?;
                    item["excerpt"] = json!(hit.file.is_some() || hit.text != hit.message.body);
                    item["file_index"] = json!(hit.file.map(|(index, _)| index));
                    items.push(item);
                }
            }
            Tool::ReadMessages { conversation_id: id, before_seq, limit } => {
                let range =
                    Key::Message(id, 0)..=Key::Message(id, before_seq.map_or(u64::MAX, |seq| seq.saturating_sub(1)));
                let rows = view.rows::<rows::Message>(
                    range,
                    Direction::Down,
                    limit.unwrap_or(MCP_MESSAGES_MAX / 2).clamp(1, MCP_MESSAGES_MAX),
                )?;
                for (key, row) in rows.iter().rev().filter(|(_, row)| row.deleted_ms == 0) {
                    let place = (id, key.rank() as u64);
                    items.push(self.describe(place, row, &retrieval::whole_body(view, place, row)?)?);
                }
                let next = rows.last().map(|(key, _)| key.rank() as u64).filter(|seq| *seq > 1);
                return Ok(json!({"items": items, "next_before_seq": next}));
            }
            Tool::ReadFile { conversation_id, seq, message_id, index, offset } => {
                require_id(view, UserId(self.usage.user), (conversation_id, seq), message_id)?;
                return self.read_file((conversation_id, seq), index.unwrap_or(0), offset.unwrap_or(0));
            }
        }
        Ok(json!({"items": items}))
    }

    fn count(&mut self, stream: ChannelId) {
        self.usage.sources += 1;
        self.usage.source_streams.push(stream.0);
    }

    fn describe(&mut self, place: Place, row: &rows::Message, text: &str) -> Result<Value, ApiError> {
        self.count(place.0);
        let view = self.app.node.projection();
        let shown = files::message(view, place, row)?;
        Ok(json!({
            "conversation_id": place.0, "seq": place.1, "sender": retrieval::author(view, place, row)?, "text": text,
            "message_id": shown.id, "conversation": retrieval::channel_label(view, place.0)?,
            "time": rules::local_time(view, row.created_ms)?.strftime("%Y-%m-%dT%H:%M:%S%:z").to_string(),
            "files": shown.files.iter().map(|file| &file.name).collect::<Vec<_>>(),
            "thread_id": shown.thread.map(|thread| thread.id), "automatic": shown.automatic.map(|mark| mark.kind),
        }))
    }

    fn read_file(&mut self, place: Place, index: usize, offset: usize) -> Result<Value, ApiError> {
        let attached = retrieval::files(self.app.node.projection(), place)?;
        let file = attached
            .files
            .get(index)
            .ok_or_else(|| ApiError::not_found().with_detail("This message has no such file."))?;
        let unreadable =
            || ApiError::not_found().with_detail("This file has no text, or its text is not extracted yet.");
        let whole = material::file_text(self.app, file).ok_or_else(unreadable)?;
        self.count(place.0);
        let mut rest = whole.text.chars().skip(offset);
        let text: String = rest.by_ref().take(MCP_FILE_CHARS).collect();
        let next_offset = rest.next().map(|_| offset + MCP_FILE_CHARS);
        Ok(json!({"name": file.name, "text": text, "next_offset": next_offset, "incomplete": whole.is_partial}))
    }
}
