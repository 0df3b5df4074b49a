//! The order of a channel's file list: its own messages and the replies of its threads, merged by time.

use std::collections::VecDeque;
use std::fmt;

use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::{Direction, View, ViewError, ViewExt as _};
use holdfast_services::files::{ReplyWithFiles, ThreadFiles};

use crate::{ApiError, limits, page};

/// How far a list was read: what remains are the messages below `seq` and the replies below `reply_id`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Cursor {
    seq: u64,
    reply_id: u64,
}

impl Cursor {
    /// Release 0.1.0 gave only the first number; its lists had no replies, and go on without them.
    pub(super) fn parse(text: Option<&str>) -> Result<Self, ApiError> {
        let Some(text) = text else { return Ok(Self { seq: u64::MAX, reply_id: u64::MAX }) };
        let (seq, reply_id) = text.split_once('-').unwrap_or((text, "0"));
        Ok(Self { seq: page::cursor(Some(seq))?, reply_id: page::cursor(Some(reply_id))? })
    }
}

impl fmt::Display for Cursor {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}-{}", self.seq, self.reply_id)
    }
}

/// The messages and replies with files of a channel, the newest first.
pub(super) struct ChannelFiles<'a, V> {
    view: &'a V,
    threads: &'a ThreadFiles,
    channel: ChannelId,
    pub(super) cursor: Cursor,
    /// What was read ahead. `None`: there are no more.
    messages: Option<VecDeque<u64>>,
    replies: Option<VecDeque<ReplyWithFiles>>,
}

impl<'a, V: View> ChannelFiles<'a, V> {
    pub(super) const fn new(view: &'a V, threads: &'a ThreadFiles, channel: ChannelId, cursor: Cursor) -> Self {
        Self { view, threads, channel, cursor, messages: Some(VecDeque::new()), replies: Some(VecDeque::new()) }
    }

    /// The channel or thread of the next one, and its number there.
    pub(super) fn next_place(&mut self) -> Result<Option<(ChannelId, u64)>, ViewError> {
        let (view, channel, cursor) = (self.view, self.channel, self.cursor);
        let seq = peek(&mut self.messages, || {
            let range = Key::Files(channel, 0)..=Key::Files(channel, cursor.seq.saturating_sub(1));
            let keys = view.scan(range, Direction::Down, limits::FILE_LIST_CHUNK_ROWS)?;
            Ok(keys
                .iter()
                .filter_map(|(key, _)| if let Key::Files(_, seq) = key { Some(*seq) } else { None })
                .collect())
        })?;
        let reply = peek(&mut self.replies, || self.threads.before(view, channel, cursor.reply_id))?;
        let message = seq.map(|seq| view.row::<rows::Message>(Key::Message(channel, seq))).transpose()?.flatten();
        if let Some(reply) = reply.filter(|reply| message.is_none_or(|message| reply.id.0 > message.id)) {
            self.cursor.reply_id = reply.id.0;
            self.replies.as_mut().and_then(VecDeque::pop_front);
            return Ok(Some((reply.thread, reply.seq)));
        }
        let Some(seq) = seq else { return Ok(None) };
        self.cursor.seq = seq;
        self.messages.as_mut().and_then(VecDeque::pop_front);
        Ok(Some((channel, seq)))
    }
}

/// The first of what was read ahead, after reading on if that is used up.
fn peek<T: Copy>(
    ahead: &mut Option<VecDeque<T>>,
    read: impl FnOnce() -> Result<Vec<T>, ViewError>,
) -> Result<Option<T>, ViewError> {
    if ahead.as_ref().is_some_and(VecDeque::is_empty) {
        *ahead = Some(VecDeque::from(read()?)).filter(|chunk| !chunk.is_empty());
    }
    Ok(ahead.as_ref().and_then(|chunk| chunk.front().copied()))
}
