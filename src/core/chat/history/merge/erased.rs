//! Erased people in a merge. An order of the lost history must never reach an account that this history has.

use super::commands::{MergedErasure, MergedMessage};
use crate::chat::{Context, Ruled, groups, senders, settings, transcripts};
use crate::erasure::{self, progress::FormerIdentity, row::Erased};
use crate::ids::UserId;
use crate::keys::Key;
use crate::rows::User;
use crate::sites::Read;
use crate::view::{View, ViewExt as _};

/// The erasure job does the rest, and drops the names once no evidence needs them.
pub(super) fn merge(ctx: &mut Context<'_>, lost: &MergedErasure) -> Ruled<()> {
    let user = UserId(lost.user);
    if !ctx.changes.row::<User>(Key::User(user))?.is_some_and(|row| erasure::has_erased_name(&row)) {
        return Ok(());
    }
    if !erasure::is_erased(&ctx.changes, user)? {
        ctx.changes.put(Key::Erased(user), Erased { at_ms: ctx.now_ms, messages: lost.messages })?;
    }
    let Some(names) = &lost.identity else { return Ok(()) };
    let mut progress = erasure::progress_of(&ctx.changes, user)?;
    let identity = progress.identity.get_or_insert_with(|| FormerIdentity { channels: Vec::new(), ..names.clone() });
    identity.channels.extend(&names.channels);
    identity.channels.sort_unstable();
    identity.channels.dedup();
    Ok(ctx.changes.put(Key::ErasureProgress(user), progress)?)
}

/// Removes erased people from the transcript or notice of a lost message, as the erasure job would. Returns whether it named any.
///
/// `erasure_of` says of an erased person whether their messages were erased too.
pub fn redact(
    message: &mut MergedMessage,
    (source, live): (&dyn View, &dyn View),
    erasure_of: impl Fn(u64) -> Read<Option<bool>>,
) -> Read<bool> {
    let MergedMessage { row, content, addition, .. } = message;
    let mut has_erased = false;
    if let Some(transcript) = &mut content.transcript {
        for entry in &mut transcript.entries {
            let Some(with_messages) = erasure_of(entry.sender)? else { continue };
            has_erased = true;
            erasure::former_user(live)?.clone_into(&mut entry.sender_name);
            if with_messages {
                (entry.body, entry.files) = Default::default();
            }
        }
        if has_erased {
            content.files.retain(|file| transcript.entries.iter().any(|entry| entry.files.contains(file)));
            row.body = transcripts::plain_text(transcript, settings::is_chinese(live)?);
        }
    } else if let Some(addition) = addition {
        let mut names = Vec::new();
        for user in addition.people.iter().copied() {
            let is_erased = erasure_of(user)?.is_some();
            has_erased |= is_erased;
            names.push(if is_erased {
                erasure::former_user(live)?.to_owned()
            } else {
                senders::name(source, UserId(user))?
            });
        }
        if has_erased {
            row.body = groups::additions::notice_text(&names, settings::is_chinese(live)?);
        }
    }
    if has_erased {
        content.versions.clear();
    }
    Ok(has_erased)
}
