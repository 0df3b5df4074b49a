//! What restoring from a backup means for the state: the note that a log begins with after it, and messages that
//! are put back into a living system. Must never let text of a deleted message into the audit trail.

pub(crate) mod commands;

use std::collections::HashSet;

use prost::Message as _;

use super::parts::MessageContent;
use super::{Context, Reply, Ruled, checklist, earlier, extras, files, marks, pins, sessions, transcripts};
use crate::access::stream;
use crate::audit::{self, Act};
use crate::command::{
    NoteRestore, RestoreMessages, RestoredContent, RestoredMessage, RestoredReaction, RestoredReceipt, RestoredVersion,
};
use crate::event::Event;
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits;
use crate::refusal::RefusalCode;
use crate::rows::{self, Value};
use crate::sites::restored;
use crate::view::{View, ViewError, ViewExt};

/// What became of messages that a backup still has.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize, utoipa::ToSchema)]
pub struct PutBack {
    /// They have the old text again, as a new version.
    pub restored: u64,
    /// Somebody wrote a newer text since; it stands.
    pub kept: u64,
    /// They have that text already.
    pub unchanged: u64,
    /// They are not there under that number: the backup is of another history.
    pub missing: u64,
}

impl PutBack {
    /// The sum of both.
    #[must_use]
    pub const fn plus(self, other: Self) -> Self {
        Self {
            restored: self.restored + other.restored,
            kept: self.kept + other.kept,
            unchanged: self.unchanged + other.unchanged,
            missing: self.missing + other.missing,
        }
    }
}

/// Whether a text is a backup's name or empty: it goes into the audit trail.
fn is_name(text: &str) -> bool {
    text.len() <= limits::BACKUP_TITLE_BYTES_MAX
        && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-._".contains(&byte))
}

/// Notes a restore: every session ends (also those that were revoked after the backup are back in it, and clients must not
/// go on from positions of the lost history), and there is no pair any more: one is made anew.
pub(crate) fn note(ctx: &mut Context<'_>, command: &NoteRestore) -> Ruled<Reply> {
    if !ctx.actor.is_system() {
        return Err(RefusalCode::Forbidden.into());
    }
    if !is_name(&command.backup) {
        return Err(RefusalCode::InvalidCommand.into());
    }
    let apps = super::apps::revoke_restored(ctx)?;
    if ctx.has_third_rules()? {
        checklist::begin(ctx, command.new_ca, apps)?;
        super::planned::hold_overdue(ctx, restored::is_known_elsewhere)?;
        ctx.changes.put(Key::LastRestore, rows::Reference { id: ctx.id })?;
    }
    restored::pause(ctx)?;
    let ended = sessions::end_everybodys(ctx)?;
    let pair = ctx.changes.row::<rows::Pair>(Key::Pair)?;
    if pair.is_some() {
        ctx.changes.delete(Key::Pair)?;
    }
    for key in [Key::Cluster, Key::ClusterLayout, Key::Rollout] {
        if crate::view::View::get(&ctx.changes, &key)?.is_some() {
            ctx.changes.delete(key)?;
        }
    }
    let after = serde_json::json!({
        "backup": command.backup, "index": command.index.to_string(), "at_ms": command.at_ms,
        "sessions_ended": ended, "members_removed": pair.map_or(0, |pair| pair.members.len()),
    });
    let by = command.by.as_ref();
    let name = by.filter(|by| !by.name.is_empty()).map(|by| by.name.as_str().into());
    let after = audit::grown(after, "by", name);
    let actor = by.and_then(|by| by.actor.as_ref()).unwrap_or(ctx.actor);
    ctx.audit_of(
        actor,
        Act { action: "server.restore", kind: "settings", target: 0, before: None, after: Some(after) },
    );
    Ok(Reply::Done)
}

/// What is to become of one message.
enum Verdict {
    Restore(std::sync::Arc<rows::Message>),
    Kept,
    Unchanged,
    Missing,
}

/// Puts texts back: deleted messages get theirs, edited ones only when that was asked for. Doing it twice changes nothing.
pub(crate) fn put_back(ctx: &mut Context<'_>, command: &RestoreMessages) -> Ruled<Reply> {
    ctx.require_admin()?;
    check_form(command)?;
    let id = ChannelId(command.channel);
    stream(&ctx.changes, id)?;
    let mut done = PutBack::default();
    for message in &command.messages {
        match judge(ctx, id, (message, command.overwrite))? {
            Verdict::Restore(row) => {
                restore(ctx, id, (message, row))?;
                done.restored += 1;
            }
            Verdict::Kept => done.kept += 1,
            Verdict::Unchanged => done.unchanged += 1,
            Verdict::Missing => done.missing += 1,
        }
    }
    if done.restored > 0 {
        let after = serde_json::json!({
            "as_of_ms": command.as_of_ms, "backup": command.backup, "overwrite": command.overwrite,
            "restored": done.restored, "kept": done.kept,
        });
        ctx.audit(Act { action: "message.restore", kind: "channel", target: id.0, before: None, after: Some(after) });
    }
    Ok(Reply::PutBack(done))
}

/// What a message counts towards [`limits::RESTORE_MESSAGES_BYTES_MAX`].
#[must_use]
pub fn size_of_message(message: &RestoredMessage) -> usize {
    message.body.len() + message.content.as_ref().map_or(0, RestoredContent::encoded_len)
}

/// Whether the rule accepts this message: it has text or files, within the limits.
#[must_use]
pub fn is_restorable(message: &RestoredMessage) -> bool {
    let files = message.content.as_ref().map_or(&[][..], |content| &content.files);
    let has_something = !message.body.trim().is_empty() || !files.is_empty();
    let fits = message.body.len() <= limits::MESSAGE_BYTES_MAX
        && size_of_message(message) <= limits::RESTORE_MESSAGES_BYTES_MAX;
    has_something && fits && files.len() <= limits::FILES_PER_MESSAGE_MAX && files.iter().all(files::is_whole)
}

/// Everything that a message has beside its text, as a restore brings it back.
///
/// # Errors
/// A failing state.
pub fn content_of(
    view: &(impl View + ?Sized),
    (id, seq): (ChannelId, u64),
    message: u64,
) -> Result<RestoredContent, ViewError> {
    let row = view.row::<rows::Message>(Key::Message(id, seq))?.filter(|row| row.id == message);
    let Some(row) = row else { return Ok(RestoredContent::default()) };
    // A notice of an addition cannot be deleted, so it is never restored.
    let MessageContent { files, extras, transcript, addition: _, emoji, reactions, receipts, pin, versions, votes } =
        MessageContent::read(view, (id, seq), &row)?.without_removed_files();
    let emoji = emoji.unwrap_or_default().emoji;
    Ok(RestoredContent { files, extras, emoji, reactions, receipts, pin, versions, transcript, votes })
}

fn check_form(command: &RestoreMessages) -> Ruled<()> {
    let mut seen = HashSet::new();
    let text = |message: &RestoredMessage| is_restorable(message) && seen.insert(message.seq);
    let bytes: usize = command.messages.iter().map(size_of_message).sum();
    let bounded = (1..=limits::RESTORE_MESSAGES_MAX).contains(&command.messages.len())
        && bytes <= limits::RESTORE_MESSAGES_BYTES_MAX;
    if !bounded || !is_name(&command.backup) || !command.messages.iter().all(text) {
        return Err(RefusalCode::InvalidCommand.into());
    }
    Ok(())
}

/// Whether only an erasure can have changed a text: nobody can edit a forward or a notice.
fn is_redacted(ctx: &Context<'_>, place: (ChannelId, u64)) -> Ruled<bool> {
    let MessageContent { extras, addition, .. } = MessageContent::read_sent(&ctx.changes, place)?;
    Ok((addition.is_some() || extras.is_some_and(|row| row.forwarded.is_some()))
        && ctx.changes.get(&Key::ErasureScan)?.is_some())
}

fn judge(ctx: &Context<'_>, id: ChannelId, (wanted, overwrite): (&RestoredMessage, bool)) -> Ruled<Verdict> {
    let Some(row) = ctx.changes.row::<rows::Message>(Key::Message(id, wanted.seq))? else {
        return Ok(Verdict::Missing);
    };
    Ok(if row.id != wanted.id || row.is_stub() || crate::erasure::deletes_messages(&ctx.changes, UserId(row.sender))? {
        Verdict::Missing
    } else if row.deleted_ms != 0 {
        Verdict::Restore(row)
    } else if row.body == wanted.body {
        Verdict::Unchanged
    } else if overwrite && !is_redacted(ctx, (id, wanted.seq))? {
        Verdict::Restore(row)
    } else {
        Verdict::Kept
    })
}

fn restore(
    ctx: &mut Context<'_>,
    id: ChannelId,
    (wanted, row): (&RestoredMessage, std::sync::Arc<rows::Message>),
) -> Ruled<()> {
    let mut new = (*row).clone();
    new.edits += 1;
    earlier::keep(ctx, &row)?;
    new.body.clone_from(&wanted.body);
    new.deleted_ms = 0;
    new.edited_ms = ctx.now_ms;
    let place = (id, wanted.seq);
    let RestoredContent { files, extras, emoji, reactions, receipts, pin, versions, transcript, votes } =
        wanted.content.clone().unwrap_or_default();
    let was_deleted = row.deleted_ms != 0;
    if was_deleted {
        files::attach_to(ctx, place, (UserId(row.sender), row.id), &files)?;
        transcripts::attach(ctx, place, transcript)?;
        restore_history(ctx, row.id, &versions, &receipts)?;
    }
    if let Some(beside) = extras.as_ref().filter(|_| was_deleted) {
        extras::restore(ctx, (place, row.id), beside)?;
    } else if wanted.content.is_some() && !was_deleted {
        // Reactions and receipts that came since stay; only the mentions belong to the text.
        let calls = extras.as_ref().and_then(|beside| beside.calls.clone());
        let now = extras::of_message(&ctx.changes, place)?.unwrap_or_default();
        extras::restore(ctx, (place, row.id), &rows::Extras { calls, ..(*now).clone() })?;
    }
    ctx.events.push(Event::MessageUpdated { message: files::message(&ctx.changes, place, &new)? });
    if was_deleted {
        restore_marks(ctx, (place, row.id), (&emoji, &reactions), pin)?;
        super::polls::set_votes(ctx, place, row.id, votes.into_iter().map(|one| (UserId(one.user), one.vote)))?;
    }
    ctx.changes.replace(Key::Message(id, wanted.seq), Some(Value::Message(row)), new);
    Ok(())
}

/// Brings back a message's earlier texts and who confirmed it.
pub(super) fn restore_history(
    ctx: &mut Context<'_>,
    message: u64,
    versions: &[RestoredVersion],
    receipts: &[RestoredReceipt],
) -> Ruled<()> {
    for old in versions {
        ctx.changes
            .put(Key::Earlier(message, old.version), rows::Earlier { body: old.body.clone(), at_ms: old.at_ms })?;
    }
    for receipt in receipts {
        ctx.changes.put(Key::Confirmed(message, UserId(receipt.user)), rows::Confirmed { at_ms: receipt.at_ms })?;
    }
    Ok(())
}

/// Brings back a message's reactions and its pin. The pin comes back even above the limit of pins.
pub(super) fn restore_marks(
    ctx: &mut Context<'_>,
    ((id, seq), message): ((ChannelId, u64), u64),
    (emoji, reactions): (&[rows::Reaction], &[RestoredReaction]),
    pin: Option<rows::Pin>,
) -> Ruled<()> {
    if emoji.is_empty() && pin.is_none() {
        return Ok(());
    }
    let mut beside = marks::of_channel(&ctx.changes, id)?;
    let heard_in = ChannelId(stream(&ctx.changes, id)?.channel.id);
    if !emoji.is_empty() {
        beside.reacted += 1;
        ctx.changes.put(Key::Reactions(id, seq), rows::Reactions { emoji: emoji.to_vec() })?;
    }
    for reaction in reactions {
        ctx.changes.put(Key::Reactor(message, UserId(reaction.user)), rows::Reactor { slots: reaction.slots })?;
    }
    for one in emoji {
        let first = reactions.iter().find(|reaction| reaction.slots & super::reactions::bit(one) != 0);
        let (user_id, emoji) = (UserId(first.map_or(0, |reaction| reaction.user)), one.emoji.clone());
        ctx.events.push(Event::MessageReacted {
            channel_id: id,
            seq,
            user_id,
            emoji,
            count: one.count,
            added: true,
            heard_in,
        });
    }
    if let Some(pin) = &pin {
        let pin = rows::Pin { seq, ..*pin };
        beside.pins.push(pin);
        pins::update_index(ctx, id, &beside)?;
        pins::publish(ctx, pins::PlacedPin { stream: id, pin }, true)?;
    }
    marks::put_of_channel(ctx, id, beside)
}
