//! Records that follow a gap in a damaged log. The gap may hold messages, so a `seq` beyond the state before it no longer identifies one.
//! Must never change a message by such a `seq`, nor drop a message for quoting or answering one.

use std::collections::HashMap;

use crate::command::target::Target;
use crate::command::{Command, Envelope, SendMessage};
use crate::entry::{Entry, EntryKind};
use crate::ids::ChannelId;
use crate::keys::Key;
use crate::rows;
use crate::view::{View, ViewError, ViewExt};

/// The reason of a [`Dropped`](super::Dropped) record that may depend on a lost one.
pub const AMBIGUOUS: &str = "it may depend on a record in the gap";

/// Adapts the records after a gap.
pub struct Gap<'a> {
    view: &'a dyn View,
    /// The channel of each thread that could not be opened.
    threads: HashMap<u64, u64>,
}

impl<'a> Gap<'a> {
    /// `view` is a state before the gap.
    #[must_use]
    pub fn new(view: &'a dyn View) -> Self {
        Self { view, threads: HashMap::new() }
    }

    /// `None` for a record about a later message. A quote of such a message is removed, and a reply in its thread goes to the channel.
    pub fn usable(&mut self, entry: &Entry) -> Result<Option<Entry>, ViewError> {
        let mut entry = entry.clone();
        if entry.kind == EntryKind::Command
            && let Ok(Envelope { actor, command: Some(mut command) }) = Envelope::read(&entry.payload)
        {
            if self.is_ambiguous(&mut command)? {
                if let Command::OpenThread(open) = &command {
                    self.threads.insert(entry.id(), open.channel);
                }
                return Ok(None);
            }
            if let Some(detached) = self.detach(&command)? {
                entry.payload = super::encoded(&Envelope { actor, command: Some(detached) });
            }
        }
        Ok(Some(entry))
    }

    fn is_later(&self, (channel, seq): (u64, u64)) -> Result<bool, ViewError> {
        Ok(seq
            > self.view.row::<rows::ChannelHead>(Key::ChannelHead(ChannelId(channel)))?.map_or(0, |head| head.last_seq))
    }

    fn is_ambiguous(&self, command: &mut Command) -> Result<bool, ViewError> {
        let places: Vec<(u64, u64)> = match command {
            Command::SendTranscript(c) => c.sources.iter().map(|source| (source.channel, source.seq)).collect(),
            Command::Salvage(item) => {
                let Some(mut inner) = super::inner(item).and_then(|envelope| envelope.command) else {
                    return Ok(false);
                };
                return if matches!(inner.target(), Target::Message(..)) {
                    self.is_ambiguous(&mut inner)
                } else {
                    Ok(false)
                };
            }
            other => match other.target() {
                Target::PutOn(channel, seq) | Target::Message(channel, seq) | Target::Source(channel, seq) => {
                    vec![(*channel, *seq)]
                }
                Target::None | Target::Conversation(_) | Target::Files(_) | Target::Special => Vec::new(),
            },
        };
        places.into_iter().try_fold(false, |found, place| Ok(found || self.is_later(place)?))
    }

    /// A send without its ties to later messages; `None` if it has none.
    fn detach(&self, command: &Command) -> Result<Option<Command>, ViewError> {
        let mut detached = command.clone();
        let (Command::SendMessage(send) | Command::SendAndCopy(send)) = &mut detached else { return Ok(None) };
        if let Some(extras) = &mut send.extras
            && self.is_later((send.channel, extras.quote))?
        {
            extras.quote = 0;
        }
        if let Some(channel) = self.threads.get(&send.channel) {
            detached = Command::SendMessage(SendMessage { channel: *channel, ..send.clone() });
        }
        Ok(Some(detached).filter(|detached| detached != command))
    }
}
