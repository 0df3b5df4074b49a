//! The accounts of an import.

use super::commands::{ImportPeople, ImportedPerson, NewAccount};
use super::row::ImportedAccount;
use crate::chat::users::{self, Creation};
use crate::chat::{Context, Ruled, directories, imports, links, pictures};
use crate::event::Event;
use crate::ids::{UserId, earlier_id};
use crate::keys::Key;
use crate::machine::has_fifth_rules;
use crate::refusal::RefusalCode;
use crate::rows::{self, Role};
use crate::view::{View as _, ViewExt as _};

/// Links each person to an account, which is created if it is new.
pub(super) fn import(ctx: &mut Context<'_>, batch: &ImportPeople) -> Ruled<()> {
    let last_id = ctx.id;
    let providers =
        Vec::from_iter(directories::all(&ctx.changes)?.iter().filter(|one| one.is_provider()).map(|one| one.id));
    for (ImportedPerson { key, link, new, email }, behind) in
        batch.people.iter().zip((0..batch.people.len() as u64).rev())
    {
        ctx.id = earlier_id(last_id, behind);
        let user = if new.is_some() { ctx.id } else { link.user };
        if ctx.changes.get(&Key::User(UserId(user)))?.is_some() == new.is_some() {
            return Err(RefusalCode::UserNotFound.into());
        }
        if let Some(new) = new {
            create(ctx, new, link)?;
        }
        if let Some(email) = email {
            let wishes = Key::NoticeWishes(UserId(user));
            let old = ctx.changes.row::<rows::NoticeWishes>(wishes)?.unwrap_or_default();
            ctx.changes.put(wishes, rows::NoticeWishes { mail_address: email.clone(), ..(*old).clone() })?;
        }
        // An address that has changed hands no longer says whose account is reserved for it.
        let old = ctx.changes.row::<ImportedAccount>(Key::ImportedAccount(*key))?.unwrap_or_default();
        if (old.user, old.email_hash) != (user, link.email_hash) {
            for address in [old.email_hash, link.email_hash] {
                links::end_reservations(ctx, &providers, address)?;
            }
        }
        let revision = if old.user != 0 && has_fifth_rules(&ctx.changes)? { old.revision + 1 } else { 0 };
        let is_reused = old.is_reused || revision > 0 && old.user != user;
        ctx.changes.put(Key::ImportedAccount(*key), ImportedAccount { user, revision, is_reused, ..link.clone() })?;
    }
    ctx.id = last_id;
    Ok(())
}

/// The account has no password and joins no default channel.
fn create(ctx: &mut Context<'_>, account: &NewAccount, link: &ImportedAccount) -> Ruled<()> {
    let NewAccount { user: new, created_ms, details, picture } = account;
    if new.role() > Role::Member || !new.password_hash.is_empty() {
        return Err(RefusalCode::InvalidCommand.into());
    }
    let (id, events) = (UserId(ctx.id), ctx.events.len());
    let mut row = rows::User { disabled: link.disabled, ..users::create(ctx, Creation { new, role: new.role() })? };
    if (1..ctx.now_ms).contains(created_ms) {
        row.created_ms = *created_ms;
    }
    pictures::put(ctx, id.0, picture.as_ref())?;
    ctx.events.truncate(events);
    ctx.events.push(Event::UserCreated { user: pictures::user(&ctx.changes, &row)? });
    ctx.changes.put(Key::User(id), row)?;
    imports::put_details(ctx, id, details)
}
