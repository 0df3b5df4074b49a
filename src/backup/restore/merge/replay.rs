//! Applies the records of a source to a scratch state.
//!
//! After a gap, and without the state before a tail, a `seq` no longer identifies a message. Records that name one are then *unplaced*: they are
//! counted and not applied.

use std::collections::{HashMap, HashSet};
use std::ops::RangeInclusive;
use std::path::Path;

use holdfast_core::access::{self, Seat};
use holdfast_core::command::{Command, Envelope};
use holdfast_core::entry::{Entry, EntryKind};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::machine::{ApplyError, Machine};
use holdfast_core::merge::Gap;
use holdfast_core::retention::scan;
use holdfast_core::rows::{self, Value};
use holdfast_core::view::{Direction, View, ViewError, ViewExt as _};
use holdfast_store::oplog::{self, LogError, Met};
use holdfast_store::projection::{Applied, Projection};

use super::{Job, Result};
use crate::restore::RestoreError;

/// The readable records of a log from `from` on.
pub(super) fn records(log: &Path, from: u64) -> impl Iterator<Item = Entry> + use<> {
    let readable = oplog::survivors(log, from).into_iter().flatten().map_while(std::result::Result::ok);
    readable.filter_map(|met| if let Met::Record(entry) = met { Some(entry) } else { None })
}

/// The heads of the channels and threads before a gap: up to there, a `seq` means what it meant.
#[derive(Default)]
struct Heads(HashMap<Key, Value>);

impl View for Heads {
    fn get(&self, key: &Key) -> std::result::Result<Option<Value>, ViewError> {
        Ok(self.0.get(key).cloned())
    }

    fn scan(
        &self,
        _: RangeInclusive<Key>,
        _: Direction,
        _: usize,
    ) -> std::result::Result<Vec<(Key, Value)>, ViewError> {
        Err(ViewError("the heads before a gap cannot be scanned".to_owned()))
    }
}

pub(super) struct Replay {
    pub(super) state: Projection,
    machine: Machine,
    /// Present once records are missing.
    heads: Option<Heads>,
    /// The channel of each thread that could not be opened since.
    threads: HashMap<u64, u64>,
    /// The sender and ID of each message since, by the channel or thread that its record names.
    sent: HashMap<ChannelId, Vec<(u64, u64)>>,
    /// The IDs of unplaced records that name something else in the state, and of the records that depend on them.
    taken: HashSet<u64>,
    /// If the state is a copy of the server's: the rows that the records have written.
    pub(super) written: Option<HashSet<Key>>,
    pub(super) maybe_deleted: HashSet<u64>,
    pub(super) unplaced: u64,
    pub(super) unreadable: u64,
}

impl Replay {
    /// The records follow this state.
    pub(super) fn exact(state: Projection) -> Self {
        let (machine, threads, sent, taken, written, maybe_deleted) = Default::default();
        Self { state, machine, heads: None, threads, sent, taken, written, maybe_deleted, unplaced: 0, unreadable: 0 }
    }

    /// The state is a copy of the server's, which is of another history.
    pub(super) fn unplaced(state: Projection) -> Self {
        Self { heads: Some(Heads::default()), written: Some(HashSet::new()), ..Self::exact(state) }
    }

    /// The state after the record `last`; `None` if the records do not lead there.
    pub(super) fn advance(
        mut self,
        job: &Job<'_>,
        records: impl Iterator<Item = Entry>,
        last: u64,
    ) -> Result<Option<Projection>> {
        for entry in records.take_while(|entry| entry.index <= last) {
            if entry.index != self.state.applied().index + 1 {
                return Ok(None);
            }
            self.apply(job, &entry)?;
        }
        Ok((self.state.applied().index == last).then_some(self.state))
    }

    /// Applies all that a log has beyond the state.
    pub(super) fn apply_log(&mut self, job: &Job<'_>, log: &Path) -> Result<()> {
        if !log.is_dir() {
            return Ok(());
        }
        let mut next = if self.heads.is_some() { 0 } else { self.state.applied().index + 1 };
        // Damage at the end of the log is followed by no record that would show it.
        let mut missing = 0;
        let mut survivors = oplog::survivors(log, next)?;
        for met in &mut survivors {
            match met {
                Ok(Met::Record(entry)) => {
                    self.unreadable += if next == 0 { 0 } else { entry.index.saturating_sub(next) };
                    (next, missing) = (entry.index + 1, 0);
                    self.apply(job, &entry)?;
                }
                Ok(Met::Missing(gap)) => missing += gap.records(),
                // The state is ahead of the log.
                Err(LogError::NotInLog { .. }) => break,
                Err(error) => return Err(error.into()),
            }
        }
        self.unreadable += missing + u64::from(survivors.is_torn());
        Ok(())
    }

    pub(super) fn apply(&mut self, job: &Job<'_>, entry: &Entry) -> Result<()> {
        job.check_cancelled()?;
        let before = self.state.applied();
        if self.heads.is_none() && entry.index == before.index + 1 {
            let applied = self.machine.apply(entry, &self.state).map_err(not_applied)?;
            return Ok(self.state.commit(Applied { index: entry.index, epoch: entry.epoch }, &applied.writes)?);
        }
        if self.heads.is_none() {
            let heads = scan::values(&self.state, scan::kind_of(Key::ChannelHead(ChannelId(0))));
            self.heads = Some(Heads(heads.collect::<std::result::Result<_, _>>()?));
        }
        let envelope = Envelope::read(&entry.payload).ok().filter(|_| entry.kind == EntryKind::Command);
        let Some(Envelope { actor, command: Some(command) }) = envelope else { return Ok(()) };
        let Some(usable) = self.usable(entry, (actor.unwrap_or_default().user, &command))? else { return Ok(()) };
        let mut applied = self.machine.apply(&usable, &self.state).map_err(not_applied)?;
        let is_send = matches!(command, Command::SendMessage(_) | Command::SendAndCopy(_) | Command::SendTranscript(_));
        self.unplaced += u64::from(applied.outcome.is_err() && (is_send || is_history(&command)));
        if let Some(written) = &mut self.written {
            written.extend(applied.writes.iter().map(|write| write.key));
        }
        for write in applied.writes.iter().filter(|write| write.before.is_none()) {
            if let (Key::Message(stream, _), Some(Value::Message(row))) = (write.key, &write.after) {
                self.sent.entry(command.facts().channel.unwrap_or(stream)).or_default().push((row.sender, row.id));
            }
        }
        // A rule takes a row under its record's index to be new, but this state may have used the index.
        for write in applied.writes.iter_mut().filter(|write| write.before.is_none()) {
            write.before = self.state.get(&write.key)?;
        }
        Ok(self.state.commit(Applied { index: before.index + 1, ..before }, &applied.writes)?)
    }

    /// A record without its ties to unknown messages; `None` if it is not to be applied.
    fn usable(&mut self, entry: &Entry, (user, command): (u64, &Command)) -> Result<Option<Entry>> {
        let id = ChannelId(entry.id());
        let mut named = command.facts().channel.map(|channel| channel.0).into_iter().chain([user]);
        let has_created = self.has_created(entry, command)?;
        if has_created == Some(false) || named.any(|id| self.taken.contains(&id)) {
            self.taken.insert(id.0);
            self.unplaced += 1;
            if let Command::DeleteMessage(delete) = command {
                self.doubt(ChannelId(delete.channel), user)?;
            }
            return Ok(None);
        }
        if has_created.is_some() {
            return Ok(None);
        }
        let Some(heads) = &self.heads else { return Ok(None) };
        let usable = Gap::new(heads).usable(entry)?;
        match command {
            Command::OpenThread(open) if usable.is_none() => drop(self.threads.insert(id.0, open.channel)),
            Command::DeleteMessage(delete) if usable.is_none() => self.doubt(ChannelId(delete.channel), user)?,
            _ => {}
        }
        self.unplaced += u64::from(usable.is_none());
        Ok(usable.map(|entry| self.redirected(entry)))
    }

    /// If the state has a conversation or an account with a record's ID: whether it is from that record, and not from another history's.
    fn has_created(&self, entry: &Entry, command: &Command) -> Result<Option<bool>> {
        let id = ChannelId(entry.id());
        let dated_ms = Envelope::read_dated(&entry.payload).ok().and_then(|(_, dated)| dated.at_ms);
        let is_own = |created_ms| created_ms == entry.unix_ms() || Some(created_ms) == dated_ms || is_history(command);
        for key in [Key::Channel(id), Key::Thread(id), Key::ChannelAlias(id), Key::User(UserId(id.0))] {
            match self.state.get(&key)? {
                Some(Value::Channel(row)) => return Ok(Some(is_own(row.created_ms))),
                Some(Value::User(row)) => return Ok(Some(is_own(row.created_ms))),
                Some(_) => {
                    return Ok(Some(matches!(
                        command,
                        Command::OpenThread(_) | Command::OpenDirect(_) | Command::OpenGroup(_)
                    )));
                }
                None => {}
            }
        }
        Ok(None)
    }

    /// A reply in a thread that could not be opened goes to the channel.
    fn redirected(&self, mut entry: Entry) -> Entry {
        if let Ok(Envelope { actor, command: Some(Command::SendMessage(mut send) | Command::SendAndCopy(mut send)) }) =
            Envelope::read(&entry.payload)
            && let Some(channel) = self.threads.get(&send.channel)
        {
            send.channel = *channel;
            let envelope = Envelope { actor, command: Some(Command::SendMessage(send)) };
            entry.payload = prost::Message::encode_to_vec(&envelope).into();
        }
        entry
    }

    /// An unplaced deletion may mean any earlier message that this user could delete.
    fn doubt(&mut self, stream: ChannelId, user: u64) -> Result<()> {
        let channel = self.threads.get(&stream.0).map_or(stream, |channel| ChannelId(*channel));
        let role = self.state.row::<rows::User>(Key::User(UserId(user)))?.map(|row| row.role());
        let deletes_any = match access::find_stream(&self.state, channel)?.zip(role) {
            Some((found, role)) => Seat::find(&self.state, &found.channel, (UserId(user), role))?.moderate().is_ok(),
            None => true,
        };
        let candidates = self.sent.get(&stream).into_iter().flatten();
        self.maybe_deleted.extend(candidates.filter(|(sender, _)| deletes_any || *sender == user).map(|(_, id)| *id));
        Ok(())
    }
}

/// Whether it brings messages from elsewhere.
const fn is_history(command: &Command) -> bool {
    matches!(command, Command::ImportHistory(_) | Command::Salvage(_) | Command::SendPlan(_))
}

fn not_applied(error: ApplyError) -> RestoreError {
    RestoreError::Refused { code: "merge_unreadable", text: error.to_string() }
}
