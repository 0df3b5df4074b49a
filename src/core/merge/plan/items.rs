//! Turns the drafts of a replayed tail into items, with the values that the tail ends with.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;

use super::{Draft, Header, Merge, Reading, sealed};
use crate::assistants::commands::{Action, AssistantCommand};
use crate::chat::parts::MessageContent;
use crate::chat::{copies, links};
use crate::command::target::Target;
use crate::command::{
    Actor, Command, CreateUsers, DeleteMessage, EditMessage, Envelope, FilePlace, MarkRead, NewUser, ReadMark, Salvage,
    SendMessage, SendTranscript, TailId, UpdateChannel, UpdateSettings, UpdateUser,
};
use crate::ids::{ChannelId, Hlc, InviteId, SessionId, UserId};
use crate::keys::Key;
use crate::merge::described::describe;
use crate::merge::inner;
use crate::merge::variant::{Hints, Item, Variant, no_change, target};
use crate::sites::{self, row::Site};
use crate::view::{View, ViewError, ViewExt};
use crate::{audit, limits, rows};

impl Reading<'_> {
    /// The read marks go under `marks_id`, as they differ between copies of the tail.
    pub(super) fn finish(mut self, marks_id: TailId) -> Result<Merge, ViewError> {
        let mut items = Vec::new();
        let site = sites::own(&self.end)?;
        let actors: BTreeSet<u64> = self.drafts.iter().flatten().map(|draft| draft.actor.user).collect();
        let mut terms = std::mem::take(&mut self.terms).into_iter().peekable();
        let mut tail = None;
        for (position, draft) in std::mem::take(&mut self.drafts).into_iter().enumerate() {
            while let Some((_, term)) = terms.next_if(|(first, _)| *first <= position) {
                tail = Some(term);
            }
            let parts =
                draft.map_or_else(|| vec![None], |draft| apart(draft, &actors, site).into_iter().map(Some).collect());
            for part in parts {
                let (header, variant) = self.variants.remove(&position).unzip();
                let header = part.as_ref().map(|draft| draft.header).or(header).unwrap_or_default();
                let salvage = part.map(|draft| self.item(draft)).transpose()?.flatten();
                let mut salvage = salvage.unwrap_or_else(|| Salvage { envelope: no_change(), ..blank(header) });
                let variant = variant.or(self.translated(&mut salvage)?);
                let hints = Hints { variant, after_gap: header.after_gap, offers: Vec::new() };
                items.push(Item { salvage: Salvage { tail, ..salvage }, hints });
            }
        }
        let marks = self.marks()?.into_iter().map(|item| Salvage { tail: Some(marks_id), ..item });
        items.extend(marks.map(|salvage| Item { salvage, hints: Hints::default() }));
        for list in items.chunk_by_mut(|one, next| one.salvage.tail == next.salvage.tail) {
            list.iter_mut().zip(1..).for_each(|(item, ordinal)| item.salvage.ordinal = ordinal);
        }
        Ok(Merge { items, dropped: self.dropped, ..Merge::default() })
    }

    /// The variant of an item whose [`target`] may have other numbers on the active. The item itself loses any `seq` of the tail.
    fn translated(&self, item: &mut Salvage) -> Result<Option<Variant>, ViewError> {
        let Some(Envelope { actor: Some(actor), command: Some(mut command) }) = inner(item) else { return Ok(None) };
        let is_change = matches!(command, Command::EditMessage(_) | Command::DeleteMessage(_));
        let needs_target = matches!(command.target(), Target::Message(..));
        let Some((channel, seq)) = target(&mut command) else { return Ok(None) };
        let (id, seq) = (ChannelId(std::mem::take(channel)), seq.map_or(0, std::mem::take));
        let mut aim = Salvage::default();
        self.aims_at(&mut aim, (id, seq))?;
        let changed_ms = self.changed_ms.get(&(id, seq)).filter(|_| is_change).cloned().unwrap_or_default();
        let envelope = item.envelope.clone();
        if !aim.seen.is_empty() {
            item.envelope = if needs_target { no_change() } else { sealed(actor, command) };
        } else if changed_ms.len() < 2 && self.fork.get(&Key::ChannelHead(id))?.is_some() {
            return Ok(None);
        }
        Ok(Some(Variant { envelope, base: Bytes::new(), origin: aim.seen, seq_at_fork: aim.seq_at_fork, changed_ms }))
    }

    /// Whether a thread or a report needs this message or its copy.
    fn is_referenced(&self, place: (ChannelId, u64)) -> Result<bool, ViewError> {
        Ok(copies::copy(&self.end, place)?.iter().chain([&place]).any(|place| self.referenced.contains(place)))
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
                item.seq_at_fork = self.last_seq_at_fork(place.0)?;
                let Some(row) = row.filter(|row| row.deleted_ms == 0) else {
                    if self.is_referenced(place)? {
                        // Without its content. A later item deletes it.
                        let empty = SendMessage { channel: c.channel, client_id: c.client_id, ..Default::default() };
                        return Ok(Some(Salvage { envelope: sealed(actor, sending(empty)), ..item }));
                    }
                    self.drop(header.index, "the message was deleted there");
                    return Ok(None);
                };
                (item.edits, item.edited_ms) = (row.edits, row.edited_ms);
                item.other = describe([self.fork, &self.end], place, &row)?;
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
                let id = created_id(header, sites::own(&self.end)?);
                if self.end.get(&Key::Session(SessionId(id)))?.is_none() {
                    self.drop(header.index, "the session was ended there");
                    return Ok(None);
                }
                Command::CreateSession(c)
            }
            Command::SetPassword(c) if links::of(&self.end, UserId(c.user))?.is_some() => {
                self.drop(header.index, "the account was linked to a directory there");
                return Ok(None);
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
        // Additions, reactions, votes, confirmations and pins are items of their own. Earlier texts stay in quarantine.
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
            votes: _,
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

    /// The last change of a message that the tail sent.
    fn later_change(&self, item: &mut Salvage, (id, seq): (ChannelId, u64)) -> Result<Command, ViewError> {
        let row = self.end.row::<rows::Message>(Key::Message(id, seq))?.unwrap_or_default();
        (item.edited_ms, item.other) = (row.edited_ms, describe([self.fork, &self.end], (id, seq), &row)?);
        Ok(if row.deleted_ms > 0 {
            Command::DeleteMessage(DeleteMessage { channel: id.0, seq, version: 0 })
        } else {
            let calls = self.end.row::<rows::Extras>(Key::Extras(id, seq))?.and_then(|extras| extras.calls.clone());
            Command::EditMessage(EditMessage { channel: id.0, seq, version: 0, body: row.body.clone(), calls })
        })
    }

    /// A command with the versions of the fork and the values of the end.
    fn settled(&self, item: &mut Salvage, mut command: Command) -> Result<Command, ViewError> {
        if let Some((channel, seq)) = command.message_put_on() {
            self.aims_at(item, (ChannelId(*channel), *seq))?;
            return Ok(command);
        }
        if let Target::Files(places) = command.target() {
            *places = self.outside_tail(std::mem::take(places))?;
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

    /// The uses of files that are not in messages of the tail.
    fn outside_tail(&self, places: Vec<FilePlace>) -> Result<Vec<FilePlace>, ViewError> {
        let mut kept = Vec::new();
        for place in places {
            let id = ChannelId(place.of);
            if place.seq <= self.last_seq_at_fork(id)? || self.end.get(&Key::Message(id, place.seq))?.is_none() {
                kept.push(place);
            }
        }
        Ok(kept)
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
        item.other = describe([self.fork, &self.end], (id, seq), &end)?;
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

fn blank(header: Header) -> Salvage {
    let Header { index, epoch, hlc, site, node, .. } = header;
    Salvage { index, epoch, hlc, site, node, ..Salvage::default() }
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
