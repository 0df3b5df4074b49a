//! Keeps an erasure in force, whichever rule writes. Local changes of the account are refused. What cannot be refused, such as a packet or a
//! late message, leaves a task for the job.

use super::progress::FormerIdentity;
use super::{account, has_erased_name, is_erased, messages, progress_of};
use crate::chat::{Context, Ruled};
use crate::command::Command;
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::refusal::RefusalCode;
use crate::rows::{Reference, Value};
use crate::sites::Read;
use crate::view::{View as _, Write};

/// The user whose account gains personal data or access by a write.
fn account_of(write: &Write) -> Option<UserId> {
    match (write.key, write.after.as_ref()?) {
        (Key::User(user), Value::User(row)) => (!account::is_anonymous(row)).then_some(user),
        (Key::Picture(of), Value::Picture(row)) => (!row.hash.is_empty()).then_some(UserId(of)),
        (Key::Card(user), Value::Card(row)) => (!row.texts.is_empty()).then_some(user),
        (Key::Sidebar(user), Value::Sidebar(row)) => (!row.sections.is_empty()).then_some(user),
        (Key::NoticeWishes(user), Value::NoticeWishes(row)) => (!row.mail_address.is_empty()).then_some(user),
        (
            Key::Link(user)
            | Key::Status(user)
            | Key::Factor(user)
            | Key::AwayReply(user)
            | Key::Keywords(user)
            | Key::UserSession(user, _)
            | Key::Draft(user, _)
            | Key::Planned(user, _),
            _,
        ) => Some(user),
        _ => None,
    }
}

/// Refuses a command that has changed an erased account.
pub(crate) fn guard(ctx: &Context<'_>, command: &Command) -> Ruled<()> {
    for user in ctx.changes.writes().iter().filter_map(account_of) {
        if !ctx.actor.is_system() && !matches!(command, Command::Site(_)) && is_erased(&ctx.changes, user)? {
            return Err(RefusalCode::UserErased.into());
        }
    }
    Ok(())
}

/// Saves the names that an entry has erased, and queues what it has brought of erased people.
pub(crate) fn watch(ctx: &mut Context<'_>, command: &Command) -> Read<()> {
    if matches!(command, Command::SendMessage(sent) if sent.extras.is_none()) || matches!(command, Command::MarkRead(_))
    {
        return Ok(());
    }
    save_names(ctx)?;
    if matches!(command, Command::Erasure(_)) {
        return Ok(());
    }
    for (of, seq) in tasks(ctx)? {
        ctx.changes.put(Key::ErasureTask(of, seq), Reference { id: of })?;
    }
    Ok(())
}

/// Another site's new name for the account can arrive before its order does.
fn save_names(ctx: &mut Context<'_>) -> Read<()> {
    let renamed = |write: &Write| match (&write.before, &write.after) {
        (Some(Value::User(old)), Some(Value::User(new))) if has_erased_name(new) => {
            (!has_erased_name(old)).then(|| old.clone())
        }
        _ => None,
    };
    let accounts: Vec<_> = ctx.changes.writes().iter().filter_map(renamed).collect();
    for old in accounts {
        let mut progress = progress_of(&ctx.changes, UserId(old.id))?;
        let (username, display_name) = (old.username.clone(), old.display_name.clone());
        progress.identity.get_or_insert(FormerIdentity { username, display_name, channels: Vec::new() });
        ctx.changes.put(Key::ErasureProgress(UserId(old.id)), progress)?;
    }
    Ok(())
}

/// The places of messages, and the IDs of accounts with 0.
fn tasks(ctx: &Context<'_>) -> Read<Vec<(u64, u64)>> {
    let (view, mut tasks) = (&ctx.changes, Vec::new());
    let has_started = view.get(&Key::ErasureScan)?.is_some();
    let (mut reacted, mut has_erased_reactor) = (Vec::new(), false);
    for write in view.writes() {
        let mut users = Vec::new();
        match (write.key, &write.after) {
            (Key::Erased(user), _) => users.push(user.0),
            _ if !has_started => {}
            (Key::Message(stream, seq), Some(Value::Message(row))) if row.deleted_ms == 0 => {
                tasks.extend(is_affected(ctx, (stream, seq), row.sender)?.then_some((stream.0, seq)));
            }
            (Key::Reactions(stream, seq), Some(_)) => reacted.push((stream.0, seq)),
            (Key::Reactor(_, user), Some(_)) => has_erased_reactor |= is_erased(view, user)?,
            (_, Some(Value::Report(row))) if !row.body.is_empty() => users.push(row.author),
            (_, Some(Value::Conflict(row))) => users.extend([row.actor, row.subject]),
            (_, Some(Value::Case(row))) if write.before.is_none() => users.push(row.visitor),
            _ => users.extend(account_of(write).map(|user| user.0)),
        }
        for user in users {
            tasks.extend(is_erased(view, UserId(user))?.then_some((user, 0)));
        }
    }
    tasks.extend(reacted.into_iter().filter(|_| has_erased_reactor));
    Ok(tasks)
}

fn is_affected(ctx: &Context<'_>, (stream, seq): (ChannelId, u64), sender: u64) -> Read<bool> {
    let has_more =
        ctx.changes.get(&Key::Extras(stream, seq))?.or(ctx.changes.get(&Key::Addition(stream, seq))?).is_some();
    Ok(is_erased(&ctx.changes, UserId(sender))? || has_more && messages::needs_clearing(&ctx.changes, (stream, seq))?)
}
