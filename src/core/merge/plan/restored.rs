//! What an admin has brought back in a diverged tail: deleted messages from a backup, and the messages of a lost history.

use super::{Draft, Reading, sealed};
use crate::chat::history::merge::commands::Step;
use crate::chat::history::merge::step_of;
use crate::command::{Actor, Command, RestoreMessages};
use crate::ids::ChannelId;
use crate::keys::Key;
use crate::merge::variant::{Variant, fingerprint};
use crate::rows::Value;
use crate::view::{ViewError, Write};

impl Reading<'_> {
    /// A restored message becomes an edit, which has only its text. This gives the next draft a variant with all parts, which applies if
    /// the active node has the same deleted message.
    pub(super) fn offer_content(&mut self, draft: &Draft, write: &Write) -> Result<(), ViewError> {
        let (Command::RestoreMessages(all), Key::Message(channel, seq)) = (&draft.command, write.key) else {
            return Ok(());
        };
        let was_deleted = matches!(&write.before, Some(Value::Message(row)) if row.deleted_ms > 0);
        if let Some(message) = all.messages.iter().find(|message| message.seq == seq && message.content.is_some())
            && was_deleted
            && channel.0 == all.channel
            && seq <= self.last_seq_at_fork(channel)?
        {
            let one = RestoreMessages { messages: vec![message.clone()], backup: all.backup.clone(), ..*all };
            let envelope = sealed(draft.actor.clone(), Command::RestoreMessages(one));
            let variant = Variant { envelope, base: fingerprint(write.before.as_ref()), ..Variant::default() };
            self.variants.insert(self.drafts.len(), (draft.header, variant));
        }
        Ok(())
    }

    /// A step of a merge is repeated on the active node, whatever has become of its admin. What it had checked beyond the fork is checked again.
    pub(super) fn merge_step(&mut self, draft: Draft) -> Result<(), ViewError> {
        let Some(mut step) = step_of(&draft.command).cloned() else { return Ok(()) };
        if let Step::Messages(batch) = &mut step {
            let shared = if batch.root.is_some() { 0 } else { self.last_seq_at_fork(ChannelId(batch.channel))? };
            batch.checked_seq = batch.checked_seq.min(shared);
        }
        let actor = if matches!(step, Step::Note(_)) { draft.actor } else { Actor::operator() };
        self.drafts.push(Some(Draft { actor, command: step.into(), ..draft }));
        Ok(())
    }
}
