//! Transcripts: several messages forwarded as one (合并转发).
//!
//! - The sender names only the sources. Texts, files, authors, times and their order come from the state.
//! - The sources are of one conversation, so that a transcript cannot pair a question with an answer that was given elsewhere.
//! - The result is an ordinary forwarded message with one more row. Its body is the transcript as plain text and its files are those of
//!   all entries, so search, notifications, quotas, replication and backups need no special case.

pub(crate) mod commands;
pub(crate) mod events;
pub(crate) mod row;

use std::collections::BTreeSet;

use prost::Message as _;

use super::messages::{self, Checked, SentRings};
use super::{Context, Reply, Ruled, extras, senders, settings};
use crate::access::{Seat, stream};
use crate::assistants::row::AutomaticKind;
use crate::command::{SendMessage, SendTranscript};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits;
use crate::refusal::RefusalCode;
use crate::rows::{self, Role, Transcript, TranscriptEntry};
use crate::view::{View, ViewError, ViewExt};

/// Forwards several messages as one, or finds the message if it was sent before.
pub(crate) fn send(ctx: &mut Context<'_>, rings: &mut SentRings, command: &SendTranscript) -> Ruled<Reply> {
    let sender = UserId(ctx.actor.user);
    let ring = rings.ring(&ctx.changes, sender)?;
    if let Some(reply) = messages::resent(ctx, ring, &command.message)? {
        return Ok(reply);
    }
    let user = ctx.acting_user()?;
    let SendMessage { channel, client_id, body, files, extras } = &command.message;
    if !body.is_empty() || !files.is_empty() || extras.is_some() || command.salvaged.is_some() {
        return Err(RefusalCode::InvalidCommand.into());
    }
    let sources = ordered_sources(&ctx.changes, (sender, user.role()), &command.sources)?;
    let transcript = copy(&ctx.changes, &sources)?;
    let forwarded = sources.first().zip(transcript.entries.first()).map(|(place, entry)| rows::Forwarded {
        channel: place.channel,
        seq: place.seq,
        sender: entry.sender,
        created_ms: entry.created_ms,
    });
    let message = SendMessage {
        channel: *channel,
        client_id: client_id.clone(),
        body: plain_text(&transcript, settings::is_chinese(&ctx.changes)?),
        files: files_of(&transcript)?,
        extras: Some(rows::Extras { forwarded, ..rows::Extras::default() }),
    };
    let stream = messages::check_filled(&ctx.changes, (sender, Ok(user)), &message)?;
    messages::post(ctx, ring, Checked { stream, command: &message, transcript: Some(transcript) })
}

/// The sources in the order of their conversation, each once, if `reader` may read them and they belong together.
fn ordered_sources(view: &impl View, reader: (UserId, Role), sources: &[rows::Place]) -> Ruled<Vec<rows::Place>> {
    if sources.len() > limits::TRANSCRIPT_MESSAGES_MAX {
        return Err(RefusalCode::TranscriptTooLarge.into());
    }
    let mut places: BTreeSet<(u64, u64)> = sources.iter().map(|place| (place.channel, place.seq)).collect();
    let mut root = None;
    for id in sources.iter().map(|place| place.channel).collect::<BTreeSet<_>>() {
        let found = stream(view, ChannelId(id))?;
        Seat::find(view, &found.channel, reader)?.read()?;
        root = found.thread.map(|thread| (thread.channel, thread.seq)).or(root);
    }
    let root = root.filter(|root| places.remove(root));
    if places.first().zip(places.last()).is_none_or(|(first, last)| first.0 != last.0) {
        return Err(RefusalCode::InvalidCommand.into());
    }
    Ok(root.into_iter().chain(places).map(|(channel, seq)| rows::Place { channel, seq }).collect())
}

fn copy(view: &impl View, sources: &[rows::Place]) -> Ruled<Transcript> {
    let (mut entries, mut bytes) = (Vec::new(), 0);
    for place in sources {
        let more = Transcript { entries: entries_of(view, (ChannelId(place.channel), place.seq))? };
        bytes += more.encoded_len();
        if bytes > limits::TRANSCRIPT_BYTES_MAX {
            return Err(RefusalCode::TranscriptTooLarge.into());
        }
        entries.extend(more.entries);
    }
    Ok(Transcript { entries })
}

/// The entries of one source. What its sender forwarded is nested under the original authors, never shown as the sender's own words.
fn entries_of(view: &impl View, (id, seq): (ChannelId, u64)) -> Ruled<Vec<TranscriptEntry>> {
    let source = view.row::<rows::Message>(Key::Message(id, seq))?.filter(|row| row.deleted_ms == 0);
    let source = source.ok_or(RefusalCode::MessageNotFound)?;
    let heading = |sender: u64, created_ms: u64| -> Result<TranscriptEntry, ViewError> {
        let sender_name = senders::name(view, UserId(sender))?;
        Ok(TranscriptEntry { sender, sender_name, created_ms, ..TranscriptEntry::default() })
    };
    let files = view.row::<rows::Files>(Key::Files(id, seq))?.map_or_else(Vec::new, |row| row.files.clone());
    let own = heading(source.sender, source.created_ms)?;
    let body = super::groups::additions::forwarded_text(view, (id, seq), &source)?;
    let extras = extras::of_message(view, (id, seq))?.unwrap_or_default();
    let ai = extras.automatic.as_ref().is_some_and(|mark| mark.kind() == AutomaticKind::Ai);
    let Some(from) = extras.forwarded else {
        return Ok(vec![TranscriptEntry { body, files, ai, ..own }]);
    };
    let inner = match of_message(view, (id, seq))? {
        Some(transcript) => transcript.entries,
        None => vec![TranscriptEntry { body, files, ai, ..heading(from.sender, from.created_ms)? }],
    };
    let nested = inner.into_iter().map(|entry| TranscriptEntry { depth: entry.depth + 1, ..entry });
    Ok(std::iter::once(TranscriptEntry { forwarded: true, ..own }).chain(nested).collect())
}

/// The files of all entries, each once.
fn files_of(transcript: &Transcript) -> Ruled<Vec<rows::File>> {
    let mut files = Vec::new();
    for file in transcript.entries.iter().flat_map(|entry| &entry.files) {
        if files.contains(file) {
            continue;
        }
        if files.len() == limits::FILES_PER_MESSAGE_MAX {
            return Err(RefusalCode::TranscriptTooLarge.into());
        }
        files.push(file.clone());
    }
    Ok(files)
}

/// The transcript as a message body. Each entry is one line, so that no text can pass for a line of another author.
pub(crate) fn plain_text(transcript: &Transcript, chinese: bool) -> String {
    let (title, forwarded) = if chinese { ("[聊天记录]", "[转发]") } else { ("[Chat history]", "[Forwarded]") };
    let mut text = title.to_owned();
    for entry in &transcript.entries {
        let mut words = vec![format!("{}{}:", if entry.depth > 0 { "» " } else { "" }, entry.sender_name)];
        words.extend(entry.forwarded.then(|| forwarded.to_owned()));
        words.extend(entry.ai.then(|| "[AI]".to_owned()));
        words.extend(entry.body.split_whitespace().map(str::to_owned));
        words.extend(entry.files.iter().map(|file| format!("[{}]", file.name)));
        text.push('\n');
        text.push_str(&words.join(" "));
    }
    if text.len() > limits::MESSAGE_BYTES_MAX {
        let room = limits::MESSAGE_BYTES_MAX - '…'.len_utf8();
        text.truncate((0..=room).rfind(|at| text.is_char_boundary(*at)).unwrap_or_default());
        text.push('…');
    }
    text
}

/// The transcript of a message, if it has one, without the files that were removed from the message since.
///
/// # Errors
/// A failing state.
pub fn of_message(view: &(impl View + ?Sized), (id, seq): (ChannelId, u64)) -> Result<Option<Transcript>, ViewError> {
    let Some(row) = view.row::<Transcript>(Key::Transcript(id, seq))? else { return Ok(None) };
    let kept = view.row::<rows::Files>(Key::Files(id, seq))?.unwrap_or_default();
    Ok(Some(with_only((*row).clone(), &kept.files)))
}

/// The transcript without the files that are not among these.
pub(super) fn with_only(mut transcript: Transcript, files: &[rows::File]) -> Transcript {
    for entry in &mut transcript.entries {
        entry.files.retain(|file| files.contains(file));
    }
    transcript
}

/// Stores the transcript of a message, if it has one.
pub(crate) fn attach(ctx: &mut Context<'_>, (id, seq): (ChannelId, u64), transcript: Option<Transcript>) -> Ruled<()> {
    if let Some(transcript) = transcript {
        ctx.changes.put(Key::Transcript(id, seq), transcript)?;
    }
    Ok(())
}
