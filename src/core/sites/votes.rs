//! Votes as cells: one per user and poll, so a user who votes at two sites counts once.
//!
//! They are reactions with a reserved name. Version 0.2 reads them as withdrawn reactions, so it accepts and relays them and shows nothing.

use super::ledger::Ledger;
use super::name::{Kind, Name};
use super::{Read, cells, show, values};
use crate::chat::{Ruled, polls};
use crate::ids::UserId;
use crate::keys::Key;
use crate::limits::POLL_NOTE_CHARS_MAX;
use crate::rows::Vote;
use crate::view::{View, ViewExt};

const TEXT: &str = "vote";

pub(super) fn is_named(name: &Name) -> bool {
    name.kind() == Kind::Reaction && name.text == TEXT
}

/// The cell of the user and message that a reaction's name refers to.
pub(super) fn field(view: &dyn View, reaction: &Name) -> Read<Option<(Name, bytes::Bytes)>> {
    let row = view.row::<Vote>(Key::Vote(reaction.id, UserId(reaction.user)))?;
    Ok(row.map(|row| (Name { text: TEXT.to_owned(), ..reaction.clone() }, values::encode(&*row))))
}

pub(super) fn show(ledger: &mut Ledger<'_, '_>, name: &Name) -> Ruled<()> {
    let Some(place) = show::live_message(ledger.view(), name)? else { return Ok(()) };
    let vote =
        cells::proto::<Vote>(ledger.view(), name)?.filter(|vote| vote.note.chars().count() <= POLL_NOTE_CHARS_MAX);
    polls::set_votes(ledger.ctx, place, name.id, vote.map(|vote| (UserId(name.user), vote)))
}
