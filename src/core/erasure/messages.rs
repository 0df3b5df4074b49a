//! Removes erased people from one message: their text, the copies of it, and their reactions.

use std::sync::Arc;

use super::progress::ErasureProgress;
use super::{FORMER_USER, deletes_messages, former_user, is_erased};
use crate::assistants::row::Source;
use crate::chat::{
    Context, Ruled, earlier, extras, files, groups, messages, reactions, senders, settings, transcripts,
};
use crate::command::React;
use crate::event::Event;
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::retention::floor::channel_of;
use crate::retention::scan;
use crate::rows::{self, Transcript};
use crate::sites::{self, Read};
use crate::view::{Direction, View, ViewExt as _};

type Place = (ChannelId, u64);

/// What to remove from a message.
#[derive(Default, PartialEq)]
struct Removal {
    is_whole: bool,
    /// What remains of its transcript.
    transcript: Option<Transcript>,
    /// The new names in a notice of an addition.
    added: Option<Vec<String>>,
    /// It is a forward of such a notice from before the fifth rules, with the name of an erased person.
    is_forwarded_notice: bool,
    /// Its edit history, where a site keeps the text that another site has redacted.
    versions: Vec<Key>,
    reactions: Vec<(UserId, String)>,
}

/// A message that is not deleted, in a conversation that this site holds.
fn live(view: &dyn View, (stream, seq): Place) -> Read<Option<Arc<rows::Message>>> {
    let is_held = view.get(&Key::Channel(channel_of(view, stream)?))?.is_some();
    Ok(view.row::<rows::Message>(Key::Message(stream, seq))?.filter(|row| is_held && row.deleted_ms == 0))
}

pub(super) fn needs_clearing(view: &dyn View, place: Place) -> Read<bool> {
    live(view, place)?.map_or(Ok(false), |row| Ok(removal(view, place, &row)? != Removal::default()))
}

fn removal(view: &dyn View, place: Place, row: &rows::Message) -> Read<Removal> {
    let (mut removal, transcript) = (Removal::default(), view.row::<Transcript>(Key::Transcript(place.0, place.1))?);
    let addition = view.row::<rows::Addition>(Key::Addition(place.0, place.1))?;
    let redacted = transcript.as_ref().map(|old| redacted(view, old)).transpose()?.flatten();
    let (mut names, mut erased_names) = (Vec::new(), 0);
    for user in addition.iter().flat_map(|row| &row.people).copied().map(UserId) {
        let is_former = is_erased(view, user)?;
        names.push(if is_former { former_user(view)?.to_owned() } else { senders::name(view, user)? });
        erased_names += usize::from(is_former);
    }
    if redacted.is_some() || erased_names > 0 {
        removal.versions =
            earlier::of_message(view, row.id)?.iter().map(|(version, _)| Key::Earlier(row.id, *version)).collect();
    }
    if !super::may_change_shared(view)? {
        return Ok(removal);
    }
    removal.transcript = redacted.filter(|new| transcript.as_deref() != Some(new));
    let replaced_names: usize = FORMER_USER.iter().map(|name| row.body.matches(name).count()).sum();
    removal.added = (replaced_names < erased_names).then_some(names);
    let extras = extras::of_message(view, place)?.unwrap_or_default();
    removal.is_forwarded_notice = extras.forwarded.is_some() && transcript.is_none() && names_erased(view, &row.body)?;
    let mut authors = Vec::from_iter(extras.forwarded.filter(|_| transcript.is_none()).map(|from| from.sender));
    // A notice of an addition cannot be deleted.
    authors.extend(addition.is_none().then_some(row.sender));
    for source in extras.automatic.iter().flat_map(|answer| &answer.sources) {
        authors.extend(author_of(view, source)?);
    }
    for author in authors {
        removal.is_whole |= deletes_messages(view, UserId(author))?;
    }
    if let Some(all) = view.row::<rows::Reactions>(Key::Reactions(place.0, place.1))? {
        let range = Key::Reactor(row.id, UserId(0))..=Key::Reactor(row.id, UserId(u64::MAX));
        for (key, own) in view.rows::<rows::Reactor>(range, Direction::Up, usize::MAX)? {
            let user = UserId(key.rank() as u64);
            if is_erased(view, user)? {
                removal.reactions.extend(reactions::chosen(&all, &own).into_iter().map(|emoji| (user, emoji)));
            }
        }
    }
    Ok(removal)
}

/// Whether a text is a notice with a name that an erasure still knows.
fn names_erased(view: &dyn View, text: &str) -> Read<bool> {
    if !groups::additions::is_notice_of(text, "")
        || text == groups::additions::anonymous_notice(view)?
        || !crate::machine::has_fifth_rules(view)?
    {
        return Ok(false);
    }
    for found in scan::by_id::<ErasureProgress>(view, |user| Key::ErasureProgress(UserId(user))) {
        if found?.1.identity.as_ref().is_some_and(|former| groups::additions::is_notice_of(text, &former.display_name))
        {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Who sent a source of an assistant's answer.
fn author_of(view: &dyn View, source: &Source) -> Read<Option<u64>> {
    let stream = ChannelId(source.stream);
    let seq = sites::find_message(view, stream, source.id)?.unwrap_or(source.seq);
    Ok(view.row::<rows::Message>(Key::Message(stream, seq))?.filter(|row| row.id == source.id).map(|row| row.sender))
}

/// `None` if no erased person is in it.
fn redacted(view: &dyn View, old: &Transcript) -> Read<Option<Transcript>> {
    let (mut new, mut has_erased) = (old.clone(), false);
    for entry in &mut new.entries {
        if names_erased(view, &entry.body)? {
            (entry.body, has_erased) = (groups::additions::anonymous_notice(view)?, true);
        }
        let Some(order) = super::of(view, UserId(entry.sender))? else { continue };
        has_erased = true;
        if !FORMER_USER.contains(&entry.sender_name.as_str()) {
            former_user(view)?.clone_into(&mut entry.sender_name);
        }
        if order.messages {
            (entry.body, entry.files) = Default::default();
        }
    }
    Ok(has_erased.then_some(new))
}

pub(super) fn clear(ctx: &mut Context<'_>, place: Place) -> Ruled<()> {
    let Some(row) = live(&ctx.changes, place)? else { return Ok(()) };
    let removal = removal(&ctx.changes, place, &row)?;
    if removal == Removal::default() {
        return Ok(());
    }
    crate::retention::note_removal(ctx)?;
    if removal.is_whole {
        return messages::take_away(ctx, place, &row).map(drop);
    }
    let channel = channel_of(&ctx.changes, place.0)?;
    for (user, emoji) in removal.reactions {
        let command = React { channel: place.0.0, seq: place.1, emoji, back: true };
        reactions::set(ctx, &command, row.id, user, channel, u32::BITS)?;
    }
    removal.versions.into_iter().try_for_each(|key| ctx.changes.delete(key))?;
    if let Some(names) = removal.added {
        let body = groups::additions::notice_text(&names, settings::is_chinese(&ctx.changes)?);
        return replace_text(ctx, place, &row, body);
    }
    if removal.is_forwarded_notice {
        return replace_text(ctx, place, &row, groups::additions::anonymous_notice(&ctx.changes)?);
    }
    removal.transcript.map_or(Ok(()), |transcript| replace_transcript(ctx, place, &row, transcript))
}

fn replace_transcript(ctx: &mut Context<'_>, place: Place, old: &rows::Message, transcript: Transcript) -> Ruled<()> {
    let mut kept = ctx.changes.row::<rows::Files>(Key::Files(place.0, place.1))?.unwrap_or_default().files.clone();
    kept.retain(|file| transcript.entries.iter().any(|entry| entry.files.contains(file)));
    // The extra references keep the rows of contents that have yet to arrive from another site.
    kept.iter().try_for_each(|file| files::refer(ctx, file))?;
    files::detach(ctx, place, old)?;
    files::attach_to(ctx, place, (UserId(old.sender), old.id), &kept)?;
    kept.iter().try_for_each(|file| files::let_go(ctx, file))?;
    let body = transcripts::plain_text(&transcript, settings::is_chinese(&ctx.changes)?);
    transcripts::attach(ctx, place, Some(transcript))?;
    replace_text(ctx, place, old, body)
}

/// Unlike an edit, it keeps no history.
fn replace_text(ctx: &mut Context<'_>, place: Place, old: &rows::Message, body: String) -> Ruled<()> {
    let row = rows::Message { body, edits: old.edits + 1, edited_ms: ctx.now_ms, ..old.clone() };
    ctx.events.push(Event::MessageUpdated { message: files::message(&ctx.changes, place, &row)? });
    Ok(ctx.changes.put(Key::Message(place.0, place.1), row)?)
}
