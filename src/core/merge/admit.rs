//! The check of a tail's item against the current state, just before it is proposed. It is no rule, so released logs replay unchanged.

use super::arrived::{Arrived, Sought};
use super::inner;
use super::plan::sealed;
use super::variant::{Item, Variant, fingerprint, placeholder, subject, target};
use crate::chat::{Ruled, head};
use crate::command::{Actor, Command, DeleteMessage, EditMessage, Envelope, Salvage};
use crate::ids::{ChannelId, Hlc, InviteId, SessionId, UserId, WebhookId, earlier_id};
use crate::keys::Key;
use crate::refusal::RuleError;
use crate::view::{View, ViewError, ViewExt};
use crate::{rows, sites};

/// What to propose for an item in this state: its variant if that applies, and a [`placeholder`] if the ID that it would create exists.
///
/// # Errors
/// A failing state.
pub fn admit(view: &impl View, arrived: &mut Arrived, item: Item) -> Result<Salvage, ViewError> {
    if !item.hints.offers.is_empty() {
        return super::offers::admit(view, item.salvage, &item.hints.offers);
    }
    let mut admission = Admission { view, arrived, item: item.salvage };
    if let Some(variant) = &item.hints.variant
        && let Ok(Envelope { actor: Some(mut actor), command: Some(mut command) }) = Envelope::read(&variant.envelope)
        && holds(admission.adapt(&mut command, variant))?
    {
        // As an edit, the text would come back whatever has become of the admin. So does the rest.
        if matches!(command, Command::RestoreMessages(_)) && !is_admin(view, actor.user)? {
            actor = Actor::operator();
        }
        let may_create = target(&mut command).is_some();
        admission.item.envelope = sealed(actor, command);
        if !may_create {
            return Ok(admission.item);
        }
    }
    if let Some(Envelope { actor: Some(actor), command: Some(command) }) = inner(&admission.item)
        && holds(admission.is_duplicate(&actor, &command))?
    {
        return Ok(placeholder(&admission.item));
    }
    Ok(admission.item)
}

fn is_admin(view: &impl View, user: u64) -> Result<bool, ViewError> {
    let row = view.row::<rows::User>(Key::User(UserId(user)))?;
    Ok(row.is_some_and(|row| !row.disabled && row.role() >= rows::Role::Admin))
}

fn holds(check: Ruled<bool>) -> Result<bool, ViewError> {
    match check {
        Err(RuleError::View(error)) => Err(error),
        other => Ok(other.unwrap_or(false)),
    }
}

pub(crate) fn alias(view: &dyn View, channel: u64) -> Result<u64, ViewError> {
    Ok(view.row::<rows::Reference>(Key::ChannelAlias(ChannelId(channel)))?.map_or(channel, |alias| alias.id))
}

/// The channel and `seq` of the message that a tail sent to `channel`. `origin` is its sender's ID followed by its client ID.
pub(super) fn locate(
    view: &impl View,
    arrived: &mut Arrived,
    (channel, seq_at_fork): (u64, u64),
    origin: &[u8],
) -> Ruled<Option<(ChannelId, u64)>> {
    let Some((sender, client_id)) = origin.split_first_chunk() else { return Ok(None) };
    let channel = ChannelId(alias(view, channel)?);
    let between = (seq_at_fork, head(view, channel)?.last_seq);
    let sought = Sought { channel, sender: UserId(u64::from_be_bytes(*sender)), client_id, between };
    Ok(arrived.find_also_late(view, &sought)?.map(|seq| (channel, seq)))
}

struct Admission<'a, V> {
    view: &'a V,
    arrived: &'a mut Arrived,
    item: Salvage,
}

impl<V: View> Admission<'_, V> {
    fn is_duplicate(&mut self, actor: &Actor, command: &Command) -> Ruled<bool> {
        if let Command::SetPassword(c) = command {
            let user = self.view.row::<rows::User>(Key::User(UserId(c.user)))?;
            return Ok(user.is_some_and(|user| user.password_hash == c.password_hash));
        }
        // Read marks borrow the header of another record. At a site the rule itself checks the ID.
        if matches!(command, Command::MarkRead(_)) || sites::own(self.view)?.is_some() {
            return Ok(false);
        }
        let id = Hlc(self.item.hlc).id(self.item.node as u16);
        let message = match command {
            Command::SendMessage(message) | Command::SendAndCopy(message) => message,
            Command::SendTranscript(transcript) => &transcript.message,
            _ => return Ok(self.has_record(UserId(actor.user), id)?),
        };
        let origin = [&actor.user.to_be_bytes()[..], &message.client_id].concat();
        let Some((channel, seq)) = locate(self.view, self.arrived, (message.channel, self.item.seq_at_fork), &origin)?
        else {
            return Ok(false);
        };
        let id = if matches!(command, Command::SendAndCopy(_)) { earlier_id(id, 1) } else { id };
        let row = self.view.row::<rows::Message>(Key::Message(channel, seq))?;
        // The rule recognises a message that is not late, and applies the tail's edit to it.
        Ok(row.is_some_and(|row| row.id == id && (row.late_ms > 0 || row.edits >= self.item.edits)))
    }

    fn has_record(&self, actor: UserId, id: u64) -> Result<bool, ViewError> {
        let keys = [
            Key::User(UserId(id)),
            Key::Session(SessionId(id)),
            Key::UserGroup(id),
            Key::Invite(InviteId(id)),
            Key::Channel(ChannelId(id)),
            Key::ChannelAlias(ChannelId(id)),
            Key::Thread(ChannelId(id)),
            Key::Planned(actor, id),
            Key::Webhook(WebhookId(id)),
            Key::Outgoing(WebhookId(id)),
            Key::Slash(WebhookId(id)),
            Key::Directory(id),
            Key::Report(id),
            Key::App(id),
        ];
        keys.iter().try_fold(false, |found, key| Ok(found || self.view.get(key)?.is_some()))
    }

    /// Gives a variant's command the numbers of this state. False if it does not apply.
    fn adapt(&mut self, command: &mut Command, variant: &Variant) -> Ruled<bool> {
        if let Some(key) = subject(command) {
            let is_unchanged = fingerprint(self.view.get(&key)?.as_ref()) == variant.base;
            if is_unchanged && matches!(command, Command::SetPassword(_)) {
                let user = self.view.row::<rows::User>(key)?.unwrap_or_default();
                self.item.seen = super::password_mark(&user.password_hash);
            }
            return Ok(is_unchanged);
        }
        if let Command::RestoreMessages(c) = command {
            let key = Key::Message(ChannelId(c.channel), c.messages.first().map_or(0, |message| message.seq));
            return Ok(fingerprint(self.view.get(&key)?.as_ref()) == variant.base);
        }
        if let Command::RevokeSession(c) = command {
            return Ok(self.view.get(&Key::Session(SessionId(c.session)))?.is_some());
        }
        if let Command::PutMember(c) = command {
            let is_enabled = self.view.row::<rows::User>(Key::User(UserId(c.user)))?.is_some_and(|user| !user.disabled);
            return Ok(is_enabled && self.view.get(&Key::Member(ChannelId(c.channel), UserId(c.user)))?.is_none());
        }
        let Some((channel, seq)) = target(command) else { return Ok(false) };
        *channel = alias(self.view, *channel)?;
        if let Some(seq) = seq.filter(|_| !variant.origin.is_empty()) {
            let found = locate(self.view, self.arrived, (*channel, variant.seq_at_fork), &variant.origin)?;
            let Some((_, number)) = found else { return Ok(false) };
            *seq = number;
        }
        self.continue_change(command, variant)
    }

    /// Gives an edit or deletion the message's current version, if it continues what the tail has made of the message so far.
    fn continue_change(&self, command: &mut Command, variant: &Variant) -> Ruled<bool> {
        let (channel, seq, version, body) = match command {
            Command::EditMessage(EditMessage { channel, seq, version, body, .. }) => {
                (channel, seq, version, Some(body))
            }
            Command::DeleteMessage(DeleteMessage { channel, seq, version }) => (channel, seq, version, None),
            _ => return Ok(true),
        };
        let Some(row) = self.view.row::<rows::Message>(Key::Message(ChannelId(*channel), *seq))? else {
            return Ok(false);
        };
        *version = row.edits + 1;
        let continues = variant.changed_ms.contains(&row.edited_ms.max(row.deleted_ms));
        if variant.origin.is_empty() {
            return Ok(continues);
        }
        // The send has made a conflict if the message was also sent to the active, and edited there.
        let is_newer = row.edits == 0 || row.late_ms > 0 && row.edited_ms <= self.item.edited_ms;
        Ok(row.deleted_ms == 0 && body.is_none_or(|body| *body != row.body && (continues || is_newer)))
    }
}
