//! Pictures of people and channels.
//!
//! - Everybody chooses the own one, admins anybody's; whoever manages a channel chooses the channel's. Nobody manages direct ones.
//! - A content that is somebody's picture counts as one that is referred to, like a file of a message.
//! - Of two that were chosen on both sides of a fork, the later one stays.

use super::{Context, Reply, Ruled, files, groups, head, slow_mode, users};
use crate::access::channel;
use crate::audit::{self, Act};
use crate::command::SetPicture;
use crate::event::{self, Event};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::refusal::RefusalCode;
use crate::rows::{self, Role};
use crate::view::{View, ViewError, ViewExt};

/// So many bytes of the hash name a picture: it only has to differ from the one before.
const NAME_BYTES: usize = 8;

/// What names the picture of a person or a channel; `None`: there is none.
///
/// # Errors
/// A failing state.
pub fn name(view: &(impl View + ?Sized), of: u64) -> Result<Option<String>, ViewError> {
    Ok(view.row::<rows::Picture>(Key::Picture(of))?.and_then(|row| name_of(&row)))
}

/// What names a picture.
#[must_use]
pub fn name_of(row: &rows::Picture) -> Option<String> {
    row.hash.get(..NAME_BYTES).map(|hash| data_encoding::HEXLOWER.encode(hash))
}

/// A user as clients see it.
///
/// # Errors
/// A failing state.
pub fn user(view: &(impl View + ?Sized), row: &rows::User) -> Result<event::User, ViewError> {
    let app = super::apps::owner_of(view, row.id)?.map(|app| app.settings.name.clone());
    Ok(event::User { app, ..event::User::of(row, name(view, row.id)?) })
}

/// A channel as clients see it.
///
/// # Errors
/// A failing state.
pub fn shown(
    view: &(impl View + ?Sized),
    row: &rows::Channel,
    head: &rows::ChannelHead,
) -> Result<event::Channel, ViewError> {
    let importing = row.archived && super::history::is_importing(view, ChannelId(row.id))?;
    let first_seq = crate::retention::floor::shown_first_seq(view, ChannelId(row.id))?;
    let shown = event::Channel { importing, first_seq, ..event::Channel::of(row, head, name(view, row.id)?) };
    // A client that does not know groups shows it as any private channel.
    if row.is_group() {
        return Ok(event::Channel { name: groups::title(view, row)?, ..shown });
    }
    let desk_id = crate::assistants::cases::get(view, shown.id)?.map(|case| UserId(case.desk));
    let only_managers_add =
        row.kind() != rows::ChannelKind::Direct && super::readers::is_adding_restricted(view, shown.id)?;
    slow_mode::tell(view, row, event::Channel { desk_id, only_managers_add, ..shown })
}

/// Chooses a picture, or takes it away.
pub(crate) fn set(ctx: &mut Context<'_>, command: &SetPicture) -> Ruled<Reply> {
    if let Some(file) = &command.file {
        if file.width == 0 || file.height == 0 {
            return Err(RefusalCode::NotAPicture.into());
        }
        files::check(&ctx.changes, UserId(ctx.actor.user), std::slice::from_ref(file))?;
    }
    if command.is_channel {
        of_channel(ctx, ChannelId(command.of), command.file.as_ref())
    } else {
        of_user(ctx, UserId(command.of), command.file.as_ref())
    }
}

fn of_user(ctx: &mut Context<'_>, id: UserId, file: Option<&rows::File>) -> Ruled<Reply> {
    let acting = ctx.acting_role()?;
    let own = ctx.actor.user == id.0;
    if !own && acting < Role::Admin {
        return Err(RefusalCode::Forbidden.into());
    }
    let row = ctx.changes.row::<rows::User>(Key::User(id))?.ok_or(RefusalCode::UserNotFound)?;
    if !own {
        users::require_owner_for(acting, &[row.role()])?;
    }
    let before = name(&ctx.changes, id.0)?;
    let changed = put(ctx, id.0, file)?;
    let view = user(&ctx.changes, &row)?;
    if changed {
        if !own {
            let [before, after] =
                [before, view.picture.clone()].map(|picture| Some(audit::pictured(audit::user(&row), picture)));
            ctx.audit(Act { action: "user.set_picture", kind: "user", target: id.0, before, after });
        }
        ctx.events.push(Event::UserUpdated { user: view.clone() });
    }
    Ok(Reply::User(view))
}

fn of_channel(ctx: &mut Context<'_>, id: ChannelId, file: Option<&rows::File>) -> Ruled<Reply> {
    let row = channel(&ctx.changes, id)?;
    ctx.acting_seat(&row)?.manage()?;
    let (head, before) = (head(&ctx.changes, id)?, name(&ctx.changes, id.0)?);
    let changed = put(ctx, id.0, file)?;
    let view = shown(&ctx.changes, &row, &head)?;
    if changed {
        let [before, after] =
            [before, view.picture.clone()].map(|picture| Some(audit::pictured(audit::channel(&row, &head), picture)));
        ctx.audit(Act { action: "channel.set_picture", kind: "channel", target: id.0, before, after });
        ctx.events.push(Event::ChannelUpdated { channel: view.clone() });
    }
    Ok(Reply::Channel(view))
}

/// Changes the picture, unless it is so already.
pub(crate) fn put(ctx: &mut Context<'_>, of: u64, file: Option<&rows::File>) -> Ruled<bool> {
    let key = Key::Picture(of);
    let old = ctx.changes.row::<rows::Picture>(key)?.map_or_else(Default::default, |row| (*row).clone());
    let hash = file.map_or_else(Default::default, |file| bytes::Bytes::copy_from_slice(&file.hash));
    let comes_too_late = ctx.late_ms > 0 && old.changed_ms > ctx.now_ms;
    if old.hash == hash || comes_too_late {
        return Ok(false);
    }
    if let Some(file) = file {
        files::refer(ctx, file)?;
    }
    if !old.hash.is_empty() {
        files::let_go(ctx, &rows::File { hash: old.hash.clone(), bytes: old.bytes, ..rows::File::default() })?;
    }
    let new = rows::Picture { hash, bytes: file.map_or(0, |file| file.bytes), changed_ms: ctx.now_ms };
    ctx.changes.put(key, new)?;
    Ok(true)
}

/// Takes away the picture of a user or a channel if it has this content. Returns whether it did.
pub(super) fn remove(ctx: &mut Context<'_>, of: u64, hash: &[u8]) -> Ruled<bool> {
    let is_chosen = ctx.changes.row::<rows::Picture>(Key::Picture(of))?.is_some_and(|row| row.hash == hash);
    if !is_chosen || !put(ctx, of, None)? {
        return Ok(false);
    }
    if let Some(row) = ctx.changes.row::<rows::User>(Key::User(UserId(of)))? {
        ctx.events.push(Event::UserUpdated { user: user(&ctx.changes, &row)? });
    } else if let Some(row) = ctx.changes.row::<rows::Channel>(Key::Channel(ChannelId(of)))? {
        let head = head(&ctx.changes, ChannelId(of))?;
        ctx.events.push(Event::ChannelUpdated { channel: shown(&ctx.changes, &row, &head)? });
    }
    Ok(true)
}
