//! The complexity, age and history of local passwords. Hashes are compared before the log.

use super::row::PasswordHistory;
use super::{remove, rules};
use crate::chat::Context;
use crate::ids::UserId;
use crate::keys::Key;
use crate::limits::DAY_MS;
use crate::rows::{Role, Secret, User};
use crate::sites::Read;
use crate::text;
use crate::view::{View, ViewExt};

/// How many of lower case, upper case, digits and other characters a password has.
#[must_use]
pub fn count_classes(password: &str) -> u32 {
    let class =
        |c: char| [c.is_lowercase(), c.is_uppercase(), c.is_ascii_digit()].iter().take_while(|is| !**is).count();
    text::password(password).chars().fold(0_u8, |seen, c| seen | (1 << class(c))).count_ones()
}

/// Whether a user's current password was too old at a time. A bot's never is: nobody is there to change it.
pub fn is_expired(view: &dyn View, user: &User, at_ms: u64) -> Read<bool> {
    let since_ms = rules::periods(view)?.passwords_ms;
    if since_ms == 0 || user.password_hash.is_empty() || user.role() == Role::Bot {
        return Ok(false);
    }
    let history = view.row::<PasswordHistory>(Key::PasswordHistory(UserId(user.id)))?;
    let changed_ms = history.map_or(user.created_ms, |row| row.changed_ms).max(since_ms);
    let days = u64::from(rules::of(view)?.password_days);
    Ok(days > 0 && at_ms.saturating_sub(changed_ms) >= days * DAY_MS)
}

/// The hashes of the passwords that a user cannot choose.
pub fn recent_hashes(view: &dyn View, user: &User) -> Read<Vec<String>> {
    let rules = rules::of(view)?;
    // A maximum age would mean nothing if the same password could be set again.
    let count = rules.password_history.max(u32::from(rules.password_days > 0)) as usize;
    let history = view.row::<PasswordHistory>(Key::PasswordHistory(UserId(user.id)))?.unwrap_or_default();
    let earlier = history.earlier.iter().map(|hash| Secret::as_text(Some(hash)).to_owned());
    let temporary = usize::from(count > 0 && user.must_change_password);
    Ok(std::iter::once(user.password_hash.clone()).chain(earlier).take(count + temporary).collect())
}

pub(super) fn note_change(ctx: &mut Context<'_>, old: &User, new: &User) -> Read<()> {
    let (key, rules) = (Key::PasswordHistory(UserId(new.id)), rules::of(&ctx.changes)?);
    // The hash is empty once the account is linked to a directory, erased, or no longer held at this site.
    if new.password_hash.is_empty() || rules.password_days == 0 && rules.password_history == 0 {
        return remove(ctx, key);
    }
    let mut earlier = ctx.changes.row::<PasswordHistory>(key)?.map(|row| row.earlier.clone()).unwrap_or_default();
    if !old.must_change_password && !old.password_hash.is_empty() {
        earlier.insert(0, Secret::text(&old.password_hash));
    }
    earlier.truncate(rules.password_history as usize);
    ctx.changes.put(key, PasswordHistory { changed_ms: ctx.now_ms, earlier })
}
