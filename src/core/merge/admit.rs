//! The check of a tail's item against the current state, just before it is proposed. It is no rule, so released logs replay unchanged.

use bytes::Bytes;

use super::arrived::{Arrived, Sought};
use super::inner;
use super::plan::sealed;
use crate::chat::{Ruled, head};
use crate::command::{Actor, Command, DeleteMessage, EditMessage, Envelope, MarkRead, Salvage};
use crate::ids::{ChannelId, Hlc, InviteId, SessionId, UserId, WebhookId, earlier_id};
use crate::keys::Key;
use crate::refusal::RuleError;
use crate::view::{View, ViewError, ViewExt};
use crate::{rows, sites};

/// An item that only takes up its ordinal.
#[must_use]
pub fn placeholder(item: &Salvage) -> Salvage {
    Salvage { tail: item.tail, ordinal: item.ordinal, envelope: no_change(), ..Salvage::default() }
}

/// Whether an item is a [`placeholder`].
#[must_use]
pub fn is_placeholder(item: &Salvage) -> bool {
    item.envelope == no_change()
}

fn no_change() -> Bytes {
    sealed(Actor::system(), Command::MarkRead(MarkRead::default()))
}

/// Whether [`admit`] must see the effects of all earlier items of the tail to judge this one.
#[must_use]
pub fn depends_on_earlier(item: &Salvage) -> bool {
    let command = || inner(item).and_then(|envelope| envelope.command);
    !item.seen.is_empty() && matches!(command(), Some(Command::EditMessage(_) | Command::DeleteMessage(_)))
}

/// The item as it may be proposed in this state: a [`placeholder`] if the ID that it would create exists, and with the current `seq` and
/// version if it continues a change that another node has merged.
///
/// # Errors
/// A failing state.
pub fn admit(view: &impl View, arrived: &mut Arrived, item: Salvage) -> Result<Salvage, ViewError> {
    let Some(Envelope { actor: Some(actor), command: Some(command) }) = inner(&item) else { return Ok(item) };
    let mut admission = Admission { view, arrived, item: &item };
    let admitted = if depends_on_earlier(&item) {
        admission.continue_change(command).map(|command| command.map(|command| sealed(actor, command)))
    } else {
        admission.is_duplicate(&actor, &command).map(|is_duplicate| (!is_duplicate).then(|| item.envelope.clone()))
    };
    match admitted {
        Ok(Some(envelope)) => Ok(Salvage { envelope, ..item }),
        Ok(None) => Ok(placeholder(&item)),
        Err(RuleError::Refused(_)) => Ok(item),
        Err(RuleError::View(error)) => Err(error),
    }
}

/// The channel and `seq` of the message that a tail sent to `channel`. `origin` is its sender's ID followed by its client ID.
pub(super) fn locate(
    view: &impl View,
    arrived: &mut Arrived,
    (channel, seq_at_fork): (u64, u64),
    origin: &[u8],
) -> Ruled<Option<(ChannelId, u64)>> {
    let Some((sender, client_id)) = origin.split_first_chunk() else { return Ok(None) };
    let alias = view.row::<rows::Reference>(Key::ChannelAlias(ChannelId(channel)))?;
    let channel = ChannelId(alias.map_or(channel, |alias| alias.id));
    let between = (seq_at_fork, head(view, channel)?.last_seq);
    let sought = Sought { channel, sender: UserId(u64::from_be_bytes(*sender)), client_id, between };
    Ok(arrived.find_also_late(view, &sought)?.map(|seq| (channel, seq)))
}

struct Admission<'a, V> {
    view: &'a V,
    arrived: &'a mut Arrived,
    item: &'a Salvage,
}

impl<V: View> Admission<'_, V> {
    fn is_duplicate(&mut self, actor: &Actor, command: &Command) -> Ruled<bool> {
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

    /// An edit or deletion from a cluster's tail. With `seq` 0 its message is of the tail; otherwise `seen` has the times of the tail's
    /// earlier changes of it.
    fn continue_change(&mut self, mut command: Command) -> Ruled<Option<Command>> {
        let is_edit = matches!(command, Command::EditMessage(_));
        let (Command::EditMessage(EditMessage { channel, seq, version, .. })
        | Command::DeleteMessage(DeleteMessage { channel, seq, version })) = &mut command
        else {
            return Ok(Some(command));
        };
        let is_of_tail = *seq == 0;
        if is_of_tail {
            let found = locate(self.view, self.arrived, (*channel, self.item.seq_at_fork), &self.item.seen)?;
            let Some((id, number)) = found else { return Ok(None) };
            (*channel, *seq) = (id.0, number);
        }
        let Some(row) = self.view.row::<rows::Message>(Key::Message(ChannelId(*channel), *seq))? else {
            return Ok(Some(command));
        };
        if is_of_tail && (row.deleted_ms > 0 || is_edit && row.edited_ms > self.item.edited_ms) {
            return Ok(None);
        }
        let changed_ms = row.edited_ms.max(row.deleted_ms).to_be_bytes();
        if is_of_tail || self.item.seen.chunks(changed_ms.len()).any(|time| time == changed_ms) {
            *version = row.edits + 1;
        }
        Ok(Some(command))
    }
}
