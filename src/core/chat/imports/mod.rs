//! Many people at once, out of a file: all of them are made, or none.

pub(crate) mod commands;

use std::sync::Arc;

use super::channels::{self, Joining, is_member};
use super::users::{self, Creation};
use super::{Context, Reply, Ruled, cards, welcome};
use crate::access::channel;
use crate::audit::{self, Act};
use crate::command::{CreateUsers, UserDetails};
use crate::event;
use crate::ids::{ChannelId, UserId, earlier_id};
use crate::keys::Key;
use crate::refusal::RefusalCode;
use crate::rows::{self, MemberRole, Role};
use crate::view::{View as _, ViewExt as _};

/// Makes each of them as an admin makes one. The last one has the entry's id, the others those before it, which the log's clock has
/// left out for them. How many there may be is a matter of the entry's length, not of this rule.
pub(crate) fn create(ctx: &mut Context<'_>, command: &CreateUsers) -> Ruled<Reply> {
    let acting = ctx.require_admin()?;
    if ctx.changes.row::<rows::Settings>(Key::Settings)?.is_none() {
        return Err(RefusalCode::SetupRequired.into());
    }
    if command.people.is_empty() || ![0, command.people.len()].contains(&command.details.len()) {
        return Err(RefusalCode::InvalidCommand.into());
    }
    let channels = open_to_actor(ctx, &command.channels)?;
    let last_id = ctx.id;
    let mut made = Vec::with_capacity(command.people.len());
    for (new, behind) in command.people.iter().zip((0..command.people.len() as u64).rev()) {
        let role = Role::try_from(new.role).map_err(|_| RefusalCode::InvalidCommand)?;
        users::require_owner_for(acting, &[role])?;
        ctx.id = earlier_id(last_id, behind);
        if ctx.changes.get(&Key::User(UserId(ctx.id)))?.is_some() {
            return Err(RefusalCode::InvalidCommand.into()); // nobody's account is ever replaced
        }
        let user = users::create(ctx, Creation { new, role })?;
        users::note_chosen_password(ctx, &user)?;
        if let Some(details) = command.details.get(made.len()) {
            put_details(ctx, UserId(user.id), details)?;
        }
        welcome::join(ctx, &user)?;
        for row in &channels {
            let (id, user) = (ChannelId(row.id), UserId(user.id));
            if !is_member(ctx, id, user)? {
                channels::join(ctx, Joining { channel: row, user, role: MemberRole::Member })?;
            }
        }
        made.push(user);
    }
    ctx.id = last_id;
    let after = Some(audit::imported(&made, command));
    ctx.audit(Act { action: "user.import", kind: "user", target: 0, before: None, after });
    Ok(Reply::People(made.iter().map(|row| event::User::of(row, None)).collect()))
}

/// Stores the profile fields and the email address of a new user.
pub(crate) fn put_details(ctx: &mut Context<'_>, user: UserId, details: &UserDetails) -> Ruled<()> {
    cards::create(ctx, user, &details.card)?;
    if !details.email.is_empty() {
        let wishes = rows::NoticeWishes { mail_address: details.email.clone(), ..Default::default() };
        ctx.changes.put(Key::NoticeWishes(user), wishes)?;
    }
    Ok(())
}

/// The channels, if the actor may add others to each.
fn open_to_actor(ctx: &Context<'_>, ids: &[u64]) -> Ruled<Vec<Arc<rows::Channel>>> {
    let mut channels = Vec::with_capacity(ids.len());
    for id in ids {
        let row = channel(&ctx.changes, ChannelId(*id))?;
        super::readers::require_add(ctx, &row)?;
        channels.push(row);
    }
    Ok(channels)
}
