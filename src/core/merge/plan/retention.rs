//! Retention in a diverged tail: its evidence is kept, and its purges are dropped.

use bytes::Bytes;

use super::{Draft, Header, Reading};
use crate::command::Actor;
use crate::event::Event;
use crate::keys::Key;
use crate::machine::Applied;
use crate::retention::commands::{Action, Evidence};
use crate::retention::row::Removal;
use crate::rows::{File, Value};
use crate::view::Write;

fn is_awaited(applied: &Applied, file: &File) -> bool {
    applied.writes.iter().any(|write| matches!(&write.after, Some(Value::AwaitedFile(row)) if row.hash == file.hash))
}

impl Reading<'_> {
    /// Adds an item for each version that a record preserved, because the other items carry only the last one. Expired messages are merged as
    /// if they had not expired, and the active node decides about them.
    pub(super) fn keep_evidence(&mut self, header: Header, applied: &Applied) {
        let is_purge = applied.events.iter().any(|event| matches!(event, Event::MessagePurged { .. }));
        for Write { key, before, after } in &applied.writes {
            match (*key, before, after) {
                (Key::Preserved(channel, _), None, Some(Value::Preserved(row)))
                    if !is_purge || row.removal() != Removal::Expired =>
                {
                    let mut row = (**row).clone();
                    // The site that has such a file sends this evidence again.
                    let awaited = row.files.extract_if(.., |file| is_awaited(applied, file));
                    row.absent_files.extend(awaited);
                    let command =
                        Action::Preserve(Evidence { channel: channel.0, rows: vec![row], held_members: Vec::new() })
                            .into();
                    self.drafts.push(Some(Draft {
                        header,
                        actor: Actor::system(),
                        command,
                        place: None,
                        seen: Bytes::new(),
                    }));
                }
                (Key::Message(..) | Key::Files(..) | Key::Extras(..) | Key::Transcript(..) | Key::CopiedTo(..), ..)
                    if is_purge =>
                {
                    self.unexpired.push(Write { key: *key, before: None, after: before.clone() });
                }
                _ => {}
            }
        }
    }
}
