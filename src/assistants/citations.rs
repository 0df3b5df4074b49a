//! Shows the sources that an answer cites, under the rights of whoever reads it now.

use holdfast_api::{ApiError, App};
use holdfast_core::access::find_stream;
use holdfast_core::assistants::row::Source;
use holdfast_core::assistants::{accounts, cases, scope};
use holdfast_core::chat::senders;
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::view::View as _;
use serde::Serialize;
use utoipa::ToSchema;

use crate::limits::{HITS, SOURCE_CHARS_MAX};
use crate::prompt::shorten;
use crate::sanitise::marks;

/// A message that an answer cites.
#[derive(Clone, Serialize, ToSchema)]
pub(crate) struct Citation {
    /// The number in the answer's text.
    number: u32,
    /// Its place, as in `GET /linked`. Absent for published knowledge in a channel that the reader is not in.
    #[serde(skip_serializing_if = "Option::is_none")]
    at: Option<String>,
    channel_name: String,
    sender_name: String,
    created_ms: u64,
    /// The start of its current text, or the passage of the file that fits the answer best.
    text: String,
    /// The name of the cited file.
    #[serde(skip_serializing_if = "Option::is_none")]
    file: Option<String>,
}

/// `author` is the assistant or desk that answered; 0: none.
pub(crate) fn resolve(
    app: &App,
    answer: &str,
    sources: &[Source],
    reader: UserId,
    author: u64,
) -> Result<Vec<Citation>, ApiError> {
    let view = app.node.projection();
    let assistant = accounts::get(view, author)?.unwrap_or_default();
    let has_knowledge = accounts::may_use(view, &assistant, reader.0)? || cases::is_staff(view, author, reader.0)?;
    let numbers = sources.iter().map(|source| source.number).collect();
    let mut citations = Vec::new();
    for source in sources.iter().filter(|source| source.number > 0) {
        let Some((stream, (seq, row))) = find_stream(view, ChannelId(source.stream))?.zip(source.locate(view)?) else {
            continue;
        };
        let channel = ChannelId(stream.channel.id);
        let is_member = view.get(&Key::Member(channel, reader))?.is_some();
        if is_member || has_knowledge && scope::publishes(view, &assistant, channel)? {
            let root = stream.thread.map_or_else(String::new, |thread| format!("{}-", thread.seq));
            let (file, mut text) = (source.attachment(view, seq)?.map(|file| file.name), row.body.clone());
            if file.is_some() {
                let cites = |line: &&str| {
                    marks::find(line.trim(), &numbers).iter().any(|(_, cited)| cited.contains(&source.number))
                };
                let claim: String = answer.lines().filter(cites).collect();
                let passages = app
                    .search
                    .file_passages(view, (ChannelId(source.stream), seq), &claim, HITS)
                    .map_err(ApiError::internal)?;
                text = passages
                    .into_iter()
                    .find(|hit| hit.file.as_ref().map(|(_, name)| name) == file.as_ref())
                    .map_or(text, |hit| hit.text);
            }
            citations.push(Citation {
                number: source.number,
                at: is_member.then(|| format!("{channel}-{root}{seq}")),
                channel_name: stream.channel.name.clone(),
                sender_name: senders::name(view, UserId(row.sender))?,
                created_ms: row.created_ms,
                text: shorten(&text, SOURCE_CHARS_MAX),
                file,
            });
        }
    }
    Ok(citations)
}
