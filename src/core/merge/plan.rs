//! What is worth salvaging of a diverged tail: computed on the returning node, whose state stands at the record before the
//! fork. The tail is replayed on top of it to learn what it did; what it did and undid again is folded away.

mod items;
mod restored;
mod retention;

use std::collections::{BTreeMap, HashMap, HashSet};

use bytes::Bytes;

use super::gap::{AMBIGUOUS, Gap};
use super::overlay::Overlay;
use super::variant::{Item, Record, Variant, fingerprint, is_placeholder, subject};
use super::{Arrived, Offers, admit, encoded, inner, password_mark};
use crate::assistants::commands::Action;
use crate::chat::planned::scheduled;
use crate::chat::{Reply, Sent, copies, history};
use crate::command::{
    Actor, Command, DeleteMessage, EditMessage, EndPlan, Envelope, Late, PutMember, RevokeSession, Salvage,
    SendMessage, TailId, UpdateChannel, UpdateSettings, UpdateUser,
};
use crate::entry::{Entry, EntryKind};
use crate::ids::{ChannelId, Hlc, UserId};
use crate::keys::Key;
use crate::machine::{Applied, ApplyError, Machine};
use crate::refusal::RuleError;
use crate::view::{View, ViewError, ViewExt, Write};
use crate::{rows, sites};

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

/// The merge of a tail.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Merge {
    /// Its steps. Each is passed through [`admit`](super::admit()), and proposed as `Command::Salvage` by `Actor::system()`.
    pub items: Vec<Item>,
    /// The records that have no command of their own in it.
    pub dropped: Vec<Dropped>,
    /// Further steps, if the tail has placed a hold or lengthened a preservation period.
    pub offers: Offers,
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
#[derive(Clone, Copy, Default)]
struct Header {
    index: u64,
    epoch: u64,
    hlc: u64,
    site: u32,
    node: u32,
    after_gap: Option<Record>,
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

/// Plans the merge of a tail. `view` is the state at the record before `fork`. Records may be missing, also the one at the fork.
///
/// # Errors
/// [`ApplyError`] when a record of the tail cannot be applied to this state: then it is not the state before the fork.
pub fn plan(view: &dyn View, fork: u64, tail: &[Entry]) -> Result<Merge, ApplyError> {
    Reading::new(view).read(fork, tail)
}

/// The part of a [`plan`] that can be proposed without [`admit`](super::admit()), under one tail ID. The tail begins at the fork.
///
/// # Errors
/// As [`plan`].
pub fn salvage(view: &dyn View, tail: &[Entry]) -> Result<Plan, ApplyError> {
    let (Some(first), Some(last)) = (tail.first(), tail.last()) else { return Ok(Plan::default()) };
    let Merge { items, dropped, .. } = plan(view, first.index, tail)?;
    let tail = Some(TailId { node: last.origin.node.into(), epoch: last.epoch, fork: first.index });
    let items = items.into_iter().map(|item| item.salvage).filter(|item| !is_placeholder(item));
    Ok(Plan { tail, items: items.zip(1..).map(|(item, ordinal)| Salvage { tail, ordinal, ..item }).collect(), dropped })
}

/// Set in the `node` of a [`TailId`] that names one epoch of a tail. The other bits are a hash of where that epoch begins.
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
    /// Each epoch with its first draft. Other nodes may hold a shorter or longer copy of the tail, so a record
    /// must get the same tail ID and ordinal in all of them.
    terms: Vec<(usize, TailId)>,
    arrived: Arrived,
    /// By the position of their draft. They stay there when the draft is folded into a later one.
    variants: HashMap<usize, (Header, Variant)>,
    /// When the tail changed each message.
    changed_ms: HashMap<(ChannelId, u64), Vec<u64>>,
    /// The messages that have a thread or a report.
    referenced: HashSet<(ChannelId, u64)>,
    /// The first index after the last gap so far.
    gap_end: Option<u64>,
    /// What undoes the expiry of messages in the tail.
    unexpired: Vec<Write>,
}

impl<'a> Reading<'a> {
    fn new(fork: &'a dyn View) -> Self {
        Self {
            fork,
            end: Overlay::new(fork),
            drafts: Vec::new(),
            slots: HashMap::new(),
            readers: BTreeMap::new(),
            dropped: Vec::new(),
            terms: Vec::new(),
            arrived: Arrived::default(),
            variants: HashMap::new(),
            changed_ms: HashMap::new(),
            referenced: HashSet::new(),
            gap_end: None,
            unexpired: Vec::new(),
        }
    }

    fn read(mut self, fork: u64, tail: &[Entry]) -> Result<Merge, ApplyError> {
        let Some(last) = tail.last() else { return Ok(Merge::default()) };
        let term = |entry: &Entry, salt: u64| {
            let hash = sites::name::hash_numbers([entry.hlc.0, salt]);
            TailId { node: TERM_FLAG | hash as u32, epoch: entry.epoch, fork }
        };
        let (mut machine, mut gap, mut next) = (Machine::default(), Gap::new(self.fork), fork);
        for entry in tail {
            let ends_gap = std::mem::replace(&mut next, entry.index + 1) != entry.index;
            self.gap_end = ends_gap.then_some(entry.index).or(self.gap_end);
            if ends_gap || self.terms.last().is_none_or(|(_, term)| term.epoch != entry.epoch) {
                self.terms.push((self.drafts.len(), term(entry, self.gap_end.unwrap_or(0))));
            }
            let usable = if self.gap_end.is_some() { gap.usable(entry)? } else { Some(entry.clone()) };
            let Some(entry) = usable else {
                self.drop(entry.index, AMBIGUOUS);
                continue;
            };
            let applied = machine.apply(&entry, &self.end)?;
            self.entry(&entry, &applied)?;
        }
        self.end.commit(&self.unexpired);
        // Node 0, so that no record has the same ID.
        let header = Salvage { tail: Some(term(last, u64::MAX - 1)), hlc: last.hlc.0, ..Salvage::default() };
        let offers = Offers::find([self.fork, &self.end], header)?;
        Ok(Merge { offers, ..self.finish(term(last, u64::MAX))? })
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
        let Some((mut header, envelope)) = opened(entry).filter(|_| effective && applied.outcome.is_ok()) else {
            // After a gap the refusal may be for want of a lost record.
            let matters = || opened(entry).is_some_and(|(_, it)| !matches!(it.command, Some(Command::MarkRead(_))));
            let is_ambiguous = self.gap_end.is_some() && applied.outcome.is_err() && matters();
            self.drop(entry.index, if is_ambiguous { AMBIGUOUS } else { "it was refused there, or changed nothing" });
            return Ok(());
        };
        header.after_gap = self.gap_end.map(|_| Record { index: entry.index, epoch: entry.epoch, hlc: entry.hlc.0 });
        for write in &applied.writes {
            if let Key::Membership(user, _) | Key::Following(user, _) = write.key {
                self.readers.insert(user, header);
            }
        }
        let Envelope { actor, command: Some(mut command) } = envelope else { return Ok(()) };
        self.renumber(entry, &mut command)?;
        let actor = actor.unwrap_or_default();
        let mut seen = password_before.unwrap_or_default();
        match &command {
            Command::OpenThread(c) => drop(self.referenced.insert((ChannelId(c.channel), c.seq))),
            Command::ReportMessage(c) => drop(self.referenced.insert((ChannelId(c.channel), c.seq))),
            Command::CreateSession(c) => {
                let user = self.end.row::<rows::User>(Key::User(UserId(c.user)))?;
                seen = user.map(|user| password_mark(&user.password_hash)).unwrap_or_default();
            }
            _ => {}
        }
        let replaced = subject(&command).and_then(|key| applied.writes.iter().find(|write| write.key == key));
        let position = self.drafts.len();
        if let Some(write) = replaced {
            let (envelope, base) = (sealed(actor.clone(), command.clone()), fingerprint(write.before.as_ref()));
            self.variants.insert(position, (header, Variant { envelope, base, ..Variant::default() }));
        }
        // A restore signs out and a purge removes only on its own side, other sites send their changes again, and an import is run again.
        let is_local = matches!(
            command,
            Command::NoteRestore(_) | Command::Site(_) | Command::ImportHistory(_) | Command::Retention(_)
        );
        let adds_users = matches!(command, Command::CreateUser(_) | Command::CreateUsers(_));
        // The active node's erasure job makes its own deletions.
        let is_local = is_local || matches!(command, Command::Erasure(_));
        let named = if let Command::DeleteMessage(c) = &command { Some((ChannelId(c.channel), c.seq)) } else { None };
        self.command(Draft { header, actor: actor.clone(), command, place: None, seen }, applied)?;
        if replaced.is_some() {
            self.drafts.resize_with(self.drafts.len().max(position + 1), || None);
        }
        if adds_users {
            self.default_channels(header, &applied.writes)?;
        } else if !is_local {
            self.ended_sessions(header, &applied.writes);
            self.indirect_deletions((header, &actor), named, &applied.writes)?;
        }
        self.keep_evidence(header, applied);
        Ok(())
    }

    /// Sessions stay ended even if the change that ended them is folded away or becomes a conflict.
    fn ended_sessions(&mut self, header: Header, writes: &[Write]) {
        for write in writes.iter().filter(|write| write.after.is_none()) {
            let Some(rows::Value::Session(session)) = &write.before else { continue };
            let revoke = Command::RevokeSession(RevokeSession { user: session.user, session: session.id });
            self.follow_up(header, Actor::operator(), revoke);
        }
    }

    /// The rule for a late account does not join the default channels.
    fn default_channels(&mut self, header: Header, writes: &[Write]) -> Result<(), ViewError> {
        let welcome = self.end.row::<rows::Welcome>(Key::Welcome)?.unwrap_or_default();
        for write in writes {
            if let Key::Member(channel, user) = write.key
                && welcome.channels.contains(&channel.0)
            {
                let join = PutMember { channel: channel.0, user: user.0, role: None };
                self.follow_up(header, Actor::user_only(user), Command::PutMember(join));
            }
        }
        Ok(())
    }

    /// Adds an item for a side effect of a record, which is proposed only if the effect is missing.
    fn follow_up(&mut self, header: Header, actor: Actor, command: Command) {
        let variant = Variant { envelope: sealed(actor, command), ..Variant::default() };
        self.variants.insert(self.drafts.len(), (header, variant));
        self.drafts.push(None);
    }

    /// A record may delete messages that it does not name, as a report's decision does. Their earlier changes are folded in here.
    fn indirect_deletions(
        &mut self,
        (header, actor): (Header, &Actor),
        named: Option<(ChannelId, u64)>,
        writes: &[Write],
    ) -> Result<(), ViewError> {
        for write in writes {
            let (Key::Message(id, seq), Some(rows::Value::Message(row))) = (write.key, &write.after) else { continue };
            if row.deleted_ms > 0
                && named != Some((id, seq))
                && (self.slots.contains_key(&Slot::Text(id, seq)) || seq > self.last_seq_at_fork(id)?)
            {
                let command = Command::DeleteMessage(DeleteMessage { channel: id.0, seq, version: 0 });
                self.text(Draft { header, actor: actor.clone(), command, place: None, seen: Bytes::new() }, (id, seq))?;
            }
        }
        Ok(())
    }

    fn command(&mut self, draft: Draft, applied: &Applied) -> Result<(), ViewError> {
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
            other if history::merge::step_of(other).is_some() => self.merge_step(draft)?,
            other => match other.facts().late {
                Late::Overruled(why) => self.drop(draft.header.index, why),
                Late::Gone | Late::Conflict { .. } => self.drafts.push(Some(draft)),
            },
        }
        Ok(())
    }

    /// A change of a message: of one that the tail sent, it is part of the send.
    fn text(&mut self, draft: Draft, (channel, seq): (ChannelId, u64)) -> Result<(), ViewError> {
        self.changed_ms.entry((channel, seq)).or_default().push(Hlc(draft.header.hlc).unix_ms());
        if seq <= self.last_seq_at_fork(channel)? {
            self.fold(Slot::Text(channel, seq), draft);
        } else if matches!(draft.command, Command::EditMessage(_) | Command::DeleteMessage(_)) {
            // A node with a shorter tail may merge the send without this change.
            self.fold(Slot::Text(channel, seq), Draft { place: Some((channel, seq)), ..draft });
        }
        Ok(())
    }

    /// Texts out of a backup are changes of messages like any other: what both sides changed is not decided by them.
    fn put_back(&mut self, draft: &Draft, writes: &[Write]) -> Result<(), ViewError> {
        for write in writes {
            let Key::Message(channel, seq) = write.key else { continue };
            self.offer_content(draft, write)?;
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
        }
        self.drafts.push(Some(draft));
    }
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
        after_gap: None,
    };
    let envelope = Envelope::read(&entry.payload).ok()?;
    let Some(Command::Salvage(item)) = &envelope.command else { return Some((header, envelope)) };
    let header =
        Header { index: item.index, epoch: item.epoch, hlc: item.hlc, site: item.site, node: item.node, ..header };
    Some((header, inner(item)?))
}

pub(super) fn sealed(actor: Actor, command: Command) -> Bytes {
    encoded(&Envelope { actor: Some(actor), command: Some(command) })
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
