//! Clears the account of an erased person. Memberships stay, so a legal hold keeps covering the same conversations.

use super::{former_user, has_erased_name, progress_of, scan_position, username};
use crate::assistants::{accounts, cases};
use crate::chat::{Context, Ruled, channels, links, pictures, planned, reports, sessions};
use crate::event::Event;
use crate::ids::{ChannelId, SessionId, UserId};
use crate::keys::{Key, name_hash};
use crate::rows::{self, Role};
use crate::view::{Direction, View as _, ViewExt as _};

/// Can be repeated. Also asks for a round of the scan, unless this order has had one.
pub(super) fn clear(ctx: &mut Context<'_>, user: UserId) -> Ruled<()> {
    super::remove_row(ctx, Key::ErasureTask(user.0, 0))?;
    let Some(order) = super::of(&ctx.changes, user)? else { return Ok(()) };
    let mut progress = progress_of(&ctx.changes, user)?;
    let is_first = progress.round == 0;
    if !progress.has_started(&order) {
        let mut scan = scan_position(&ctx.changes)?;
        // A round that is due may have read rows already, even if it has not logged them yet.
        scan.wanted = scan.rounds + 1 + u64::from(scan.rounds < scan.wanted);
        (progress.round, progress.deletes_messages, progress.finished_ms) = (scan.wanted, order.messages, 0);
        ctx.changes.put(Key::ErasureScan, scan)?;
        ctx.changes.put(Key::ErasureProgress(user), progress)?;
    }
    let drafts = Key::Draft(user, ChannelId(0))..=Key::Draft(user, ChannelId(u64::MAX));
    for (key, _) in ctx.changes.scan(drafts, Direction::Up, usize::MAX)? {
        ctx.changes.delete(key)?;
    }
    remove_conflicts(ctx, user, order.messages)?;
    if let Some(row) = ctx.changes.row::<rows::User>(Key::User(user))?
        && super::may_change_shared(&ctx.changes)?
    {
        if is_first || !sessions::of_user(&ctx.changes, user)?.is_empty() {
            sessions::end_all(ctx, user, SessionId(0))?;
        }
        remove_details(ctx, user)?;
        anonymise(ctx, &row)?;
        rename_cases(ctx, user)?;
        if order.messages {
            blank_reports(ctx, user)?;
        }
    }
    Ok(crate::retention::note_removal(ctx)?)
}

/// Whether an account has nothing left that [`clear`] removes.
pub(super) fn is_anonymous(row: &rows::User) -> bool {
    has_erased_name(row)
        && super::FORMER_USER.contains(&row.display_name.as_str())
        && row.disabled
        && row.role() <= Role::Member
        && row.password_hash.is_empty()
}

fn anonymise(ctx: &mut Context<'_>, old: &rows::User) -> Ruled<()> {
    let row = rows::User {
        id: old.id,
        username: username(UserId(old.id)),
        display_name: former_user(&ctx.changes)?.to_owned(),
        role: old.role().min(Role::Member).into(),
        password_hash: String::new(),
        locale: String::new(),
        disabled: true,
        version: old.version + 1,
        created_ms: old.created_ms,
        must_change_password: false,
    };
    ctx.changes.delete(Key::Username(name_hash(&old.username)))?;
    ctx.changes.put(Key::Username(name_hash(&row.username)), rows::Reference { id: row.id })?;
    ctx.events.push(Event::UserUpdated { user: pictures::user(&ctx.changes, &row)? });
    Ok(ctx.changes.put(Key::User(UserId(row.id)), row)?)
}

fn remove_details(ctx: &mut Context<'_>, user: UserId) -> Ruled<()> {
    links::forget(ctx, user)?;
    pictures::put(ctx, user.0, None)?;
    for (id, plan) in planned::of_user(&ctx.changes, user)? {
        planned::remove(ctx, user, id, &plan)?;
    }
    for key in [Key::Card, Key::Status, Key::Sidebar, Key::Factor, Key::NoticeWishes, Key::AwayReply, Key::Keywords] {
        super::remove_row(ctx, key(user))?;
    }
    ctx.events.push(Event::CardUpdated { user, card: rows::Card::default() });
    ctx.events.push(Event::StatusUpdated { user_id: user, status: None });
    Ok(())
}

/// A help desk names each case after its visitor.
fn rename_cases(ctx: &mut Context<'_>, user: UserId) -> Ruled<()> {
    for (desk, _) in accounts::all(&ctx.changes)? {
        let (id, name) = (cases::channel_id(desk.id, user), cases::channel_name(&ctx.changes, desk.id, user)?);
        if let Some(old) = ctx.changes.row::<rows::Channel>(Key::Channel(id))?.filter(|old| old.name != name) {
            ctx.changes.put(Key::Channel(id), rows::Channel { name, version: old.version + 1, ..(*old).clone() })?;
            channels::announce(ctx, id)?;
        }
    }
    Ok(())
}

/// An open report has a copy of the reported text.
fn blank_reports(ctx: &mut Context<'_>, user: UserId) -> Ruled<()> {
    for report in reports::open(&ctx.changes)?.iter().filter(|row| row.author == user.0 && !row.body.is_empty()) {
        ctx.changes.put(Key::Report(report.id), rows::Report { body: String::new(), ..(**report).clone() })?;
    }
    Ok(())
}

/// A conflict has the other side's version of an account or a message.
pub(super) fn remove_conflicts(ctx: &mut Context<'_>, user: UserId, with_messages: bool) -> Ruled<()> {
    let all = Key::Conflict(0)..=Key::Conflict(u64::MAX);
    for (key, row) in ctx.changes.rows::<rows::Conflict>(all, Direction::Up, usize::MAX)? {
        let is_text = row.kind() == rows::ConflictKind::Message && row.actor == user.0;
        // Preservation does not copy conflicts, so a text stays here while it may be evidence.
        if row.subject == user.0
            || is_text
                && with_messages
                && !super::evidence::retained(&ctx.changes, user, &[row.channel], ctx.now_ms)?.is_any()
        {
            ctx.changes.delete(key)?;
            super::remove_row(ctx, Key::OpenConflict(row.id))?;
        }
    }
    Ok(())
}
