//! What is worth salvaging of a diverged tail: computed on the returning node, whose state stands at the record before the
//! fork. The tail is replayed on top of it to learn what it did; what it did and undid again is folded away.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use bytes::Bytes;

use super::overlay::Overlay;
use super::{Arrived, admit, encoded, inner, password_mark};
use crate::assistants::commands::{Action, AssistantCommand};
use crate::audit;
use crate::chat::parts::MessageContent;
use crate::chat::planned::scheduled;
use crate::chat::{Reply, Sent, copies};
use crate::command::{
    Actor, Command, CreateUsers, DeleteMessage, EditMessage, EndPlan, Envelope, Late, MarkRead, NewUser, ReadMark,
    Salvage, SendMessage, SendTranscript, TailId, UpdateChannel, UpdateSettings, UpdateUser,
};
use crate::entry::{Entry, EntryKind};
use crate::ids::{ChannelId, Hlc, InviteId, SessionId, UserId};
use crate::keys::Key;
use crate::limits;
use crate::machine::{Applied, ApplyError, Machine};
use crate::refusal::RuleError;
use crate::rows;
use crate::sites::{self, row::Site};
use crate::view::{View, ViewError, ViewExt, Write};

/// What is to be done about a tail.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Plan {
    /// Which tail; `None` for an empty one.
    pub tail: Option<TailId>,
    /// What is proposed on the active as `Command::Salvage` by `Actor::system()`, one after the other, from
    /// [`next_ordinal`](super::next_ordinal) on.
    pub items: Vec<Salvage>,
    /// The records that nothing is proposed for; they are only in the quarantine.
    pub dropped: Vec<Dropped>,
}

/// A record that nothing is proposed for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Dropped {
    /// Its index in the tail.
    pub index: u64,
    /// Why, for people.
    pub why: &'static str,
}

/// Where a record of the tail came from.
#[derive(Clone, Copy)]
struct Header {
    index: u64,
    epoch: u64,
    hlc: u64,
    site: u32,
    node: u32,
}

/// What several records of the tail may have changed one after the other.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Slot {
    User(u64),
    Password(u64),
    Channel(u64),
    Settings,
    Text(ChannelId, u64),
}

/// An item before the end of the tail is known.
struct Draft {
    header: Header,
    actor: Actor,
    command: Command,
    /// Where a message that the tail sent was put there.
    place: Option<(ChannelId, u64)>,
    seen: Bytes,
}

/// What to salvage of a tail, whose first record is the one at the fork. `view` is the state at the record before it.
///
/// # Errors
/// [`ApplyError`] when a record of the tail cannot be applied to this state: then it is not the state before the fork.
pub fn salvage(view: &dyn View, tail: &[Entry]) -> Result<Plan, ApplyError> {
    Reading::new(view).read(tail)
}

/// Set in the `node` of a [`TailId`] that names one term of a cluster's tail. The other bits are from the clock of its first record.
const TERM_FLAG: u32 = 1 << 31;

/// A tail being read.
struct Reading<'a> {
    fork: &'a dyn View,
    end: Overlay<'a>,
    drafts: Vec<Option<Draft>>,
    slots: HashMap<Slot, usize>,
    /// Whose read marks moved, with the record that moved one last.
    readers: BTreeMap<UserId, Header>,
    dropped: Vec<Dropped>,
    /// Of a cluster's tail: each term with its first draft. Other nodes may hold a shorter or longer copy of such a tail, so a record
    /// must get the same tail ID and ordinal in all of them.
    terms: Vec<(usize, TailId)>,
    arrived: Arrived,
}

impl<'a> Reading<'a> {
    fn new(fork: &'a dyn View) -> Self {
        let (drafts, dropped) = (Vec::new(), Vec::new());
        let (slots, readers) = (HashMap::new(), BTreeMap::new());
        let (terms, arrived) = (Vec::new(), Arrived::default());
        Self { fork, end: Overlay::new(fork), drafts, slots, readers, dropped, terms, arrived }
    }

    fn read(mut self, tail: &[Entry]) -> Result<Plan, ApplyError> {
        let (Some(first), Some(last)) = (tail.first(), tail.last()) else { return Ok(Plan::default()) };
        let fork = first.index;
        let is_shared =
            self.fork.get(&Key::Cluster)?.is_some() || tail.iter().any(|entry| entry.kind == EntryKind::Members);
        let mut machine = Machine::default();
        for entry in tail {
            if is_shared && self.terms.last().is_none_or(|(_, term)| term.epoch != entry.epoch) {
                let term = TailId { node: TERM_FLAG | entry.hlc.0 as u32, epoch: entry.epoch, fork };
                self.terms.push((self.drafts.len(), term));
            }
            let applied = machine.apply(entry, &self.end)?;
            self.entry(entry, &applied)?;
        }
        Ok(self.finish(TailId { node: last.origin.node.into(), epoch: last.epoch, fork })?)
    }

    /// A command from an earlier tail names its message by that tail's `seq`. Gives it the one in this log.
    fn renumber(&mut self, entry: &Entry, command: &mut Command) -> Result<(), ViewError> {
        if let Some((channel, seq)) = command.message_put_on()
            && let Ok(Envelope { command: Some(Command::Salvage(item)), .. }) = Envelope::read(&entry.payload)
            && *seq > item.seq_at_fork
        {
            match admit::locate(&self.end, &mut self.arrived, (*channel, item.seq_at_fork), &item.seen) {
                Ok(Some((id, number))) => (*channel, *seq) = (id.0, number),
                Err(RuleError::View(error)) => return Err(error),
                Ok(None) | Err(RuleError::Refused(_)) => {}
            }
        }
        Ok(())
    }

    /// Takes over what a record did.
    fn entry(&mut self, entry: &Entry, applied: &Applied) -> Result<(), ViewError> {
        let password_before = self.end_password(applied)?;
        self.end.commit(&applied.writes);
        if entry.kind != EntryKind::Command {
            return Ok(());
        }
        let effective = applied.writes.iter().any(|write| !matches!(write.key, Key::TailMark(_)));
        let Some((header, envelope)) = opened(entry).filter(|_| effective && applied.outcome.is_ok()) else {
            self.drop(entry.index, "it was refused there, or changed nothing");
            return Ok(());
        };
        for write in &applied.writes {
            if let Key::Membership(user, _) | Key::Following(user, _) = write.key {
                self.readers.insert(user, header);
            }
        }
        let Envelope { actor, command: Some(mut command) } = envelope else { return Ok(()) };
        self.renumber(entry, &mut command)?;
        let actor = actor.unwrap_or_default();
        let draft = Draft { header, actor, command, place: None, seen: password_before.unwrap_or_default() };
        let clashed = applied.writes.iter().any(|write| matches!(write.key, Key::Conflict(_)));
        if let (Command::SendPlan(c), Ok(Reply::Sent(sent))) = (&draft.command, &applied.outcome) {
            return self.plan_sent(&draft, c.plan, sent);
        }
        match &applied.outcome {
            Ok(Reply::Sent(sent)) if !sent.duplicate => {
                self.drafts.push(Some(Draft { place: Some((sent.channel, sent.seq)), ..draft }));
            }
            _ if matches!(&draft.command, Command::Assistant(c) if matches!(c.action, Some(Action::Answer(_)))) => {
                let place = applied
                    .writes
                    .iter()
                    .find_map(|write| if let Key::Message(id, seq) = write.key { Some((id, seq)) } else { None });
                self.drafts.push(Some(Draft { place, ..draft }));
            }
            // Part of a tail that was salvaged there: what it clashed with there says nothing about here.
            _ if clashed && !matches!(draft.command, Command::ResolveConflict(_)) => self.drafts.push(Some(draft)),
            Ok(Reply::Sent(sent)) => self.text(draft, (sent.channel, sent.seq))?,
            Ok(Reply::PutBack(_)) => self.put_back(&draft, &applied.writes)?,
            _ => self.draft(draft)?,
        }
        Ok(())
    }

    /// An answer that was deleted in the tail still ends its question, but has no text.
    fn unless_deleted(
        &self,
        mut command: Box<AssistantCommand>,
        place: Option<(ChannelId, u64)>,
    ) -> Result<Command, ViewError> {
        if let (Some(Action::Answer(answer)), Some((id, seq))) = (&mut command.action, place)
            && self.end.row::<rows::Message>(Key::Message(id, seq))?.is_some_and(|row| row.deleted_ms > 0)
        {
            answer.body.clear();
        }
        Ok(Command::Assistant(command))
    }

    /// A scheduled message that was sent is a message like any other, followed by the end of its plan.
    fn plan_sent(&mut self, draft: &Draft, plan: u64, sent: &Sent) -> Result<(), ViewError> {
        let part = |command, place| {
            Some(Draft { header: draft.header, actor: draft.actor.clone(), command, place, seen: Bytes::new() })
        };
        if !sent.duplicate {
            let place = (sent.channel, sent.seq);
            // `item` fills in the rest.
            let message =
                SendMessage { channel: sent.channel.0, client_id: scheduled::client_id(plan), ..Default::default() };
            let command = match copies::copy(&self.end, place)? {
                Some(_) => Command::SendAndCopy(message),
                None => Command::SendMessage(message),
            };
            self.drafts.push(part(command, Some(place)));
        }
        self.drafts.push(part(Command::EndPlan(EndPlan { plan, ..EndPlan::default() }), None));
        Ok(())
    }

    /// The hash of the password that a record replaces.
    fn end_password(&self, applied: &Applied) -> Result<Option<Bytes>, ViewError> {
        for write in &applied.writes {
            if let Key::User(_) = write.key {
                let row = self.end.row::<rows::User>(write.key)?;
                return Ok(row.map(|row| password_mark(&row.password_hash)));
            }
        }
        Ok(None)
    }

    fn drop(&mut self, index: u64, why: &'static str) {
        self.dropped.push(Dropped { index, why });
    }

    fn draft(&mut self, draft: Draft) -> Result<(), ViewError> {
        match &draft.command {
            Command::MarkRead(_) => {} // from the end of the tail, in `marks`
            Command::EditMessage(c) => {
                let place = (ChannelId(c.channel), c.seq);
                self.text(draft, place)?;
            }
            Command::DeleteMessage(c) => {
                let place = (ChannelId(c.channel), c.seq);
                self.text(draft, place)?;
            }
            Command::UpdateUser(c) => {
                let user = c.user;
                self.fold(Slot::User(user), draft);
                // The version is the one at the fork: the password, which changes it too, comes after it.
                if let Some(password) = self.slots.get(&Slot::Password(user)).copied() {
                    let moved = self.drafts.get_mut(password).and_then(Option::take);
                    self.slots.insert(Slot::Password(user), self.drafts.len());
                    self.drafts.push(moved);
                }
            }
            Command::SetPassword(c) => {
                let slot = Slot::Password(c.user);
                self.fold(slot, draft);
            }
            Command::UpdateChannel(c) => {
                let slot = Slot::Channel(c.channel);
                self.fold(slot, draft);
            }
            Command::UpdateSettings(_) => self.fold(Slot::Settings, draft),
            other => match other.facts().late {
                Late::Overruled(why) => self.drop(draft.header.index, why),
                Late::Gone | Late::Conflict { .. } => self.drafts.push(Some(draft)),
            },
        }
        Ok(())
    }

    /// A change of a message: of one that the tail sent, it is part of the send.
    fn text(&mut self, draft: Draft, (channel, seq): (ChannelId, u64)) -> Result<(), ViewError> {
        if seq <= self.last_seq_at_fork(channel)? {
            self.fold(Slot::Text(channel, seq), draft);
        } else if !self.terms.is_empty() && matches!(draft.command, Command::EditMessage(_) | Command::DeleteMessage(_))
        {
            // A node with a shorter tail may merge the send without this change.
            self.fold(Slot::Text(channel, seq), Draft { place: Some((channel, seq)), ..draft });
        }
        Ok(())
    }

    /// Texts out of a backup are changes of messages like any other: what both sides changed is not decided by them.
    fn put_back(&mut self, draft: &Draft, writes: &[Write]) -> Result<(), ViewError> {
        for write in writes {
            let Key::Message(channel, seq) = write.key else { continue };
            let edit = EditMessage { channel: channel.0, seq, ..EditMessage::default() };
            let (actor, command) = (draft.actor.clone(), Command::EditMessage(edit));
            let change = Draft { header: draft.header, actor, command, place: None, seen: Bytes::new() };
            self.text(change, (channel, seq))?;
        }
        Ok(())
    }

    fn last_seq_at_fork(&self, channel: ChannelId) -> Result<u64, ViewError> {
        Ok(self.fork.row::<rows::ChannelHead>(Key::ChannelHead(channel))?.map_or(0, |head| head.last_seq))
    }

    /// Puts a change behind the one that it continues, and takes over what that one set.
    fn fold(&mut self, slot: Slot, mut draft: Draft) {
        let place = self.slots.insert(slot, self.drafts.len());
        let earlier = place.and_then(|at| self.drafts.get_mut(at)).and_then(Option::take);
        if let Some(earlier) = earlier {
            let administrative =
                |c: &Command| matches!(c, Command::UpdateUser(c) if c.role.or(c.disabled.map(i32::from)).is_some());
            if administrative(&earlier.command) && !administrative(&draft.command) {
                draft.actor = earlier.actor; // who may do the one may do the other, but not the other way round
            }
            draft.command = continued(earlier.command, draft.command);
            draft.seen = earlier.seen;
            if matches!(slot, Slot::Text(..)) && !self.terms.is_empty() {
                draft.seen = [&draft.seen[..], &Hlc(earlier.header.hlc).unix_ms().to_be_bytes()].concat().into();
            }
        }
        self.drafts.push(Some(draft));
    }

    fn finish(mut self, tail: TailId) -> Result<Plan, ViewError> {
        let mut items = Vec::new();
        let site = sites::own(&self.end)?;
        let actors: BTreeSet<u64> = self.drafts.iter().flatten().map(|draft| draft.actor.user).collect();
        let mut terms = self.terms.clone().into_iter().peekable();
        let mut current = tail;
        for (position, draft) in std::mem::take(&mut self.drafts).into_iter().enumerate() {
            while let Some((_, term)) = terms.next_if(|(first, _)| *first <= position) {
                current = term;
            }
            let parts =
                draft.map_or_else(|| vec![None], |draft| apart(draft, &actors, site).into_iter().map(Some).collect());
            for part in parts {
                let item = part.map(|draft| self.item(draft)).transpose()?.flatten();
                let item = item.or_else(|| (current != tail).then(|| admit::placeholder(&Salvage::default())));
                items.extend(item.map(|item| Salvage { tail: Some(current), ..item }));
            }
        }
        items.extend(self.marks()?.into_iter().map(|item| Salvage { tail: Some(tail), ..item }));
        for list in items.chunk_by_mut(|one, next| one.tail == next.tail) {
            list.iter_mut().zip(1..).for_each(|(item, ordinal)| item.ordinal = ordinal);
        }
        Ok(Plan { tail: Some(tail), items, dropped: self.dropped })
    }

    /// The item of a draft, with what the end of the tail says.
    fn item(&mut self, draft: Draft) -> Result<Option<Salvage>, ViewError> {
        let Draft { header, actor, command, place, seen } = draft;
        let mut item = blank(header);
        item.seen = seen;
        let sending =
            if matches!(command, Command::SendAndCopy(_)) { Command::SendAndCopy } else { Command::SendMessage };
        let command = match command {
            Command::SendTranscript(c) if place.is_some() => Command::SendMessage(c.message),
            other => other,
        };
        let command = match command {
            Command::SendMessage(c) | Command::SendAndCopy(c) => {
                let Some(place) = place else {
                    // A message that could not be put anywhere there either.
                    item.envelope = sealed(actor, sending(c));
                    return Ok(Some(item));
                };
                let row = self.end.row::<rows::Message>(Key::Message(place.0, place.1))?;
                let Some(row) = row.filter(|row| row.deleted_ms == 0) else {
                    self.drop(header.index, "the message was deleted there");
                    return Ok(None);
                };
                (item.edits, item.edited_ms) = (row.edits, row.edited_ms);
                item.seq_at_fork = self.last_seq_at_fork(place.0)?;
                item.other = audit::message(place, &row).to_string();
                match self.with_content(&mut item, place, SendMessage { body: row.body.clone(), ..c })? {
                    Command::SendMessage(message) => sending(message),
                    transcript => transcript,
                }
            }
            Command::EditMessage(EditMessage { channel, seq, .. })
            | Command::DeleteMessage(DeleteMessage { channel, seq, .. })
                if place.is_some() =>
            {
                self.later_change(&mut item, (ChannelId(channel), seq))?
            }
            Command::CreateSession(c) => {
                let user = self.end.row::<rows::User>(Key::User(UserId(c.user)))?;
                let id = created_id(header, sites::own(&self.end)?);
                if self.end.get(&Key::Session(SessionId(id)))?.is_none() {
                    self.drop(header.index, "the session was ended there");
                    return Ok(None);
                }
                item.seen = user.map(|user| password_mark(&user.password_hash)).unwrap_or_default();
                Command::CreateSession(c)
            }
            Command::Assistant(c) => self.unless_deleted(c, place)?,
            other => self.settled(&mut item, other)?,
        };
        item.envelope = sealed(actor, command);
        Ok(Some(item))
    }

    /// The command that sends a message of the tail with the content that it has at the end.
    fn with_content(
        &self,
        item: &mut Salvage,
        place: (ChannelId, u64),
        message: SendMessage,
    ) -> Result<Command, ViewError> {
        // Additions, reactions, confirmations and pins are items of their own. Earlier texts stay in quarantine.
        let MessageContent {
            files,
            extras,
            transcript,
            addition: _,
            emoji: _,
            reactions: _,
            receipts: _,
            pin: _,
            versions: _,
        } = MessageContent::read_sent(&self.end, place)?.without_removed_files();
        if let Some(quote) = extras.as_ref().map(|row| row.quote).filter(|quote| *quote > 0) {
            self.aims_at(item, (place.0, quote))?;
        }
        let message = SendMessage { files, extras: extras.map(|row| rows::Extras { confirmed: 0, ..row }), ..message };
        Ok(match transcript {
            None => Command::SendMessage(message),
            salvaged => Command::SendTranscript(SendTranscript { message, sources: Vec::new(), salvaged }),
        })
    }

    /// The last change of a message that a cluster's tail sent. [`admit`](super::admit()) fills in its `seq` and version.
    fn later_change(&self, item: &mut Salvage, (id, seq): (ChannelId, u64)) -> Result<Command, ViewError> {
        self.aims_at(item, (id, seq))?;
        let row = self.end.row::<rows::Message>(Key::Message(id, seq))?.unwrap_or_default();
        (item.edited_ms, item.other) = (row.edited_ms, audit::message((id, seq), &row).to_string());
        Ok(if row.deleted_ms > 0 {
            Command::DeleteMessage(DeleteMessage { channel: id.0, ..DeleteMessage::default() })
        } else {
            let calls = self.end.row::<rows::Extras>(Key::Extras(id, seq))?.and_then(|extras| extras.calls.clone());
            Command::EditMessage(EditMessage { channel: id.0, body: row.body.clone(), calls, ..EditMessage::default() })
        })
    }

    /// A command with the versions of the fork and the values of the end.
    fn settled(&self, item: &mut Salvage, mut command: Command) -> Result<Command, ViewError> {
        if let Some((channel, seq)) = command.message_put_on() {
            self.aims_at(item, (ChannelId(*channel), *seq))?;
            return Ok(command);
        }
        let version = |found: Option<u64>| found.unwrap_or(1);
        Ok(match command {
            Command::UpdateUser(c) => {
                item.other = self.user(c.user)?;
                let row = self.fork.row::<rows::User>(Key::User(UserId(c.user)))?;
                Command::UpdateUser(UpdateUser { version: version(row.map(|row| row.version)), ..c })
            }
            Command::SetPassword(c) => {
                item.other = self.user(c.user)?;
                Command::SetPassword(c)
            }
            Command::UpdateChannel(c) => {
                item.other = self.channel(c.channel)?;
                let row = self.fork.row::<rows::Channel>(Key::Channel(ChannelId(c.channel)))?;
                Command::UpdateChannel(UpdateChannel { version: version(row.map(|row| row.version)), ..c })
            }
            Command::UpdateSettings(c) => {
                let row = self.end.row::<rows::Settings>(Key::Settings)?.unwrap_or_default();
                item.other = audit::settings(&row).to_string();
                let row = self.fork.row::<rows::Settings>(Key::Settings)?;
                Command::UpdateSettings(UpdateSettings { version: version(row.map(|row| row.version)), ..c })
            }
            Command::EditMessage(EditMessage { channel, seq, .. })
            | Command::DeleteMessage(DeleteMessage { channel, seq, .. }) => {
                self.changed_text(item, (ChannelId(channel), seq), command)?
            }
            Command::ScheduleMessage(c) => {
                let quote = c.content.as_ref().and_then(|held| held.extras.as_ref()).map_or(0, |beside| beside.quote);
                self.aims_at(item, (ChannelId(c.channel), quote))?;
                Command::ScheduleMessage(c)
            }
            Command::RevokeInvite(c) => {
                let row = self.end.row::<rows::Invite>(Key::Invite(InviteId(c.invite)))?;
                item.other = row.map(|row| audit::invite(&row).to_string()).unwrap_or_default();
                Command::RevokeInvite(c)
            }
            other => {
                item.other = typed(&other);
                other
            }
        })
    }

    /// Notes which message an item is about. One that the tail sent has another number on the active: its sender and client id say which.
    fn aims_at(&self, item: &mut Salvage, (channel, seq): (ChannelId, u64)) -> Result<(), ViewError> {
        item.seq_at_fork = self.last_seq_at_fork(channel)?;
        if seq > item.seq_at_fork
            && let Some(row) = self.end.row::<rows::Message>(Key::Message(channel, seq))?
        {
            item.seen = [&row.sender.to_be_bytes()[..], &row.client_id].concat().into();
        }
        Ok(())
    }

    /// The change of a message from the fork to the end of the tail.
    fn changed_text(
        &self,
        item: &mut Salvage,
        (id, seq): (ChannelId, u64),
        command: Command,
    ) -> Result<Command, ViewError> {
        let key = Key::Message(id, seq);
        let (fork, end) = (self.fork.row::<rows::Message>(key)?, self.end.row::<rows::Message>(key)?);
        let (Some(fork), Some(end)) = (fork, end) else { return Ok(command) };
        item.other = audit::message((id, seq), &end).to_string();
        let (channel, version) = (id.0, fork.edits + 1);
        if end.deleted_ms > 0 {
            return Ok(Command::DeleteMessage(DeleteMessage { channel, seq, version }));
        }
        let calls = |view: &dyn View| -> Result<Option<rows::Calls>, ViewError> {
            Ok(view.row::<rows::Extras>(Key::Extras(id, seq))?.and_then(|row| row.calls.clone()))
        };
        let (before, after) = (calls(self.fork)?, calls(&self.end)?);
        let calls = (before != after).then(|| after.unwrap_or_default());
        Ok(Command::EditMessage(EditMessage { channel, seq, version, body: end.body.clone(), calls }))
    }

    fn user(&self, id: u64) -> Result<String, ViewError> {
        let row = self.end.row::<rows::User>(Key::User(UserId(id)))?;
        Ok(row.map(|row| audit::user(&row).to_string()).unwrap_or_default())
    }

    fn channel(&self, id: u64) -> Result<String, ViewError> {
        let row = self.end.row::<rows::Channel>(Key::Channel(ChannelId(id)))?;
        let head = self.end.row::<rows::ChannelHead>(Key::ChannelHead(ChannelId(id)))?.unwrap_or_default();
        Ok(row.map(|row| audit::channel(&row, &head).to_string()).unwrap_or_default())
    }

    /// The read marks that moved, no further than the fork: what was sent behind it has other numbers on the active.
    fn marks(&self) -> Result<Vec<Salvage>, ViewError> {
        let mut moved: BTreeMap<UserId, Vec<ReadMark>> = BTreeMap::new();
        for (key, row) in self.end.changed() {
            let (user, channel, read_seq, before) = match (key, row) {
                (Key::Membership(user, channel), Some(rows::Value::Membership(row))) => {
                    let before = self.fork.row::<rows::Membership>(*key)?;
                    (user, channel, row.read_seq, before.map(|row| row.read_seq))
                }
                (Key::Following(user, thread), Some(rows::Value::Following(row))) => {
                    let before = self.fork.row::<rows::Following>(*key)?;
                    (user, thread, row.read_seq, before.map(|row| row.read_seq))
                }
                _ => continue,
            };
            let seq = read_seq.min(self.last_seq_at_fork(*channel)?);
            if before.is_some_and(|before| seq > before) {
                moved.entry(*user).or_default().push(ReadMark { channel: channel.0, seq });
            }
        }
        let mut items = Vec::new();
        for (user, marks) in moved {
            let Some(header) = self.readers.get(&user) else { continue };
            for marks in marks.chunks(limits::SALVAGE_MARKS_MAX) {
                let command = Command::MarkRead(MarkRead { marks: marks.to_vec() });
                items.push(Salvage { envelope: sealed(Actor::user_only(user), command), ..blank(*header) });
            }
        }
        Ok(items)
    }
}

fn created_id(header: Header, site: Option<Site>) -> u64 {
    let id = Hlc(header.hlc).id(header.node as u16);
    site.map_or(id, |site| site.id(id))
}

/// An import as one draft for each person, under the clock reading that the person's id is of: whose name is taken meanwhile, and who
/// is not, has nothing to do with the others. Users among the tail's `actors` keep their own account, so that nothing they wrote is lost.
fn apart(draft: Draft, actors: &BTreeSet<u64>, site: Option<Site>) -> Vec<Draft> {
    let Draft { header, actor, command, place, seen } = draft;
    let all = match command {
        Command::CreateUsers(all) => all,
        command => return vec![Draft { header, actor, command, place, seen }],
    };
    let CreateUsers { people, channels, file, details, repeatable } = all;
    let behind = (0..people.len() as u64).rev();
    let mut details = details.into_iter();
    let one = |(new, behind): (NewUser, u64)| {
        let header = Header { hlc: Hlc(header.hlc).earlier(behind).0, ..header };
        let import = CreateUsers {
            people: vec![new],
            channels: channels.clone(),
            file: file.clone(),
            details: details.next().into_iter().collect(),
            repeatable: repeatable && !actors.contains(&created_id(header, site)),
        };
        let command = Command::CreateUsers(import);
        Draft { header, actor: actor.clone(), command, place: None, seen: Bytes::new() }
    };
    people.into_iter().zip(behind).map(one).collect()
}

/// A record's envelope and where it came from. What was salvaged in this tail comes from an earlier one.
fn opened(entry: &Entry) -> Option<(Header, Envelope)> {
    if entry.erased {
        return None;
    }
    let header = Header {
        index: entry.index,
        epoch: entry.epoch,
        hlc: entry.hlc.0,
        site: entry.origin.site.into(),
        node: entry.origin.node.into(),
    };
    let envelope = Envelope::read(&entry.payload).ok()?;
    let Some(Command::Salvage(item)) = &envelope.command else { return Some((header, envelope)) };
    let header = Header { index: item.index, epoch: item.epoch, hlc: item.hlc, site: item.site, node: item.node };
    Some((header, inner(item)?))
}

fn blank(header: Header) -> Salvage {
    let Header { index, epoch, hlc, site, node } = header;
    Salvage { index, epoch, hlc, site, node, ..Salvage::default() }
}

pub(super) fn sealed(actor: Actor, command: Command) -> Bytes {
    encoded(&Envelope { actor: Some(actor), command: Some(command) })
}

/// What a person typed into a command that has no record to show for it, should it be refused.
fn typed(command: &Command) -> String {
    let value = match command {
        Command::CreateChannel(c) => serde_json::json!({"name": c.name, "topic": c.topic}),
        Command::CreateUser(c) => serde_json::json!({"username": c.username, "display_name": c.display_name}),
        // One of them: see `apart`.
        Command::CreateUsers(c) => serde_json::json!({
            "username": c.people.first().map(|new| &new.username),
            "display_name": c.people.first().map(|new| &new.display_name),
        }),
        Command::SetUp(c) => serde_json::json!({
            "organisation": c.organisation, "username": c.owner.as_ref().map(|owner| owner.username.clone()),
        }),
        Command::PutMember(c) => serde_json::json!({"user_id": c.user.to_string(), "role": c.role}),
        Command::RemoveMember(c) => serde_json::json!({"user_id": c.user.to_string(), "removed": true}),
        Command::CreateInvite(c) => serde_json::json!({"role": c.role, "uses_max": c.uses_max}),
        _ => return String::new(),
    };
    value.to_string()
}

/// What two changes of the same record set together: the later one wins by field.
fn continued(earlier: Command, later: Command) -> Command {
    match (earlier, later) {
        (Command::UpdateUser(a), Command::UpdateUser(b)) => Command::UpdateUser(UpdateUser {
            display_name: b.display_name.or(a.display_name),
            role: b.role.or(a.role),
            locale: b.locale.or(a.locale),
            disabled: b.disabled.or(a.disabled),
            ..b
        }),
        (Command::UpdateChannel(a), Command::UpdateChannel(b)) => Command::UpdateChannel(UpdateChannel {
            name: b.name.or(a.name),
            topic: b.topic.or(a.topic),
            archived: b.archived.or(a.archived),
            ..b
        }),
        (Command::UpdateSettings(a), Command::UpdateSettings(b)) => Command::UpdateSettings(UpdateSettings {
            organisation: b.organisation.or(a.organisation),
            default_locale: b.default_locale.or(a.default_locale),
            time_zone: b.time_zone.or(a.time_zone),
            session_days: b.session_days.or(a.session_days),
            edit_window_seconds: b.edit_window_seconds.or(a.edit_window_seconds),
            ..b
        }),
        (_, later) => later,
    }
}
