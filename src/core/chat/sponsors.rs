//! An integration acts for the user who set it up, its sponsor: the admin who issued a bot's token or chose where an outgoing webhook posts,
//! the manager who got an incoming webhook's address. It works only while its sponsor has access, which is asked at each use. Another user
//! takes it over by issuing a new token or address, or by saving the webhook.

use std::sync::Arc;

use super::{Context, Ruled, channels};
use crate::access::{self, Seat};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::refusal::RefusalCode;
use crate::rows::{self, Role};
use crate::view::{Direction, View, ViewError, ViewExt};

/// The role of a sponsor who may sign in. The operator (0) is an owner.
fn role_of(view: &(impl View + ?Sized), sponsor: u64) -> Result<Option<Role>, ViewError> {
    if sponsor == 0 {
        return Ok(Some(Role::Owner));
    }
    Ok(view.row::<rows::User>(Key::User(UserId(sponsor)))?.filter(|row| !row.disabled).map(|row| row.role()))
}

/// Whether a sponsor is an admin who may sign in.
///
/// # Errors
/// A failing state.
pub fn is_admin(view: &(impl View + ?Sized), sponsor: u64) -> Result<bool, ViewError> {
    Ok(role_of(view, sponsor)?.is_some_and(|role| role >= Role::Admin))
}

/// Whether a sponsor may sign in, and is a member of a channel or manages it.
///
/// # Errors
/// A failing state.
pub fn has_access(view: &(impl View + ?Sized), sponsor: u64, channel: ChannelId) -> Result<bool, ViewError> {
    let Some((role, row)) = role_of(view, sponsor)?.zip(view.row::<rows::Channel>(Key::Channel(channel))?) else {
        return Ok(false);
    };
    let seat = Seat::find(view, &row, (UserId(sponsor), role))?;
    Ok(seat.read().is_ok() || seat.manage().is_ok())
}

/// Whether an outgoing webhook may post the events of a channel now.
///
/// # Errors
/// A failing state.
pub fn may_deliver(
    view: &(impl View + ?Sized),
    webhook: &rows::Outgoing,
    channel: ChannelId,
) -> Result<bool, ViewError> {
    Ok(is_admin(view, webhook.creator)? && has_access(view, webhook.creator, channel)?)
}

/// The channels of an outgoing webhook whose events it may not post now.
///
/// # Errors
/// A failing state.
pub fn paused_channels(view: &(impl View + ?Sized), webhook: &rows::Outgoing) -> Result<Vec<ChannelId>, ViewError> {
    let mut paused = Vec::new();
    for id in webhook.spec.iter().flat_map(|spec| &spec.channels).copied().map(ChannelId) {
        paused.extend((!may_deliver(view, webhook, id)?).then_some(id));
    }
    Ok(paused)
}

/// All bots that have a token or had one.
///
/// # Errors
/// A failing state.
pub fn bots(view: &(impl View + ?Sized)) -> Result<Vec<(UserId, Arc<rows::Bot>)>, ViewError> {
    let all = view.rows::<rows::Bot>(Key::Bot(UserId(0))..=Key::Bot(UserId(u64::MAX)), Direction::Up, usize::MAX)?;
    Ok(all.into_iter().filter_map(|(key, row)| if let Key::Bot(id) = key { Some((id, row)) } else { None }).collect())
}

/// Refuses a token for a bot that is in a private conversation which the actor cannot read.
pub(super) fn may_hold_token(ctx: &Context<'_>, bot: UserId) -> Ruled<()> {
    if ctx.actor.is_operator() {
        return Ok(());
    }
    for id in access::channels_of(&ctx.changes, bot)? {
        if !has_access(&ctx.changes, ctx.actor.user, id)? {
            return Err(RefusalCode::BotInPrivateChannel.into());
        }
    }
    Ok(())
}

/// Takes the bots of a user who has left a private channel out of it: their tokens would still read it.
pub(super) fn remove_bots(ctx: &mut Context<'_>, channel: &rows::Channel, sponsor: UserId) -> Ruled<()> {
    for (bot, _) in bots(&ctx.changes)?.into_iter().filter(|(_, row)| row.creator == sponsor.0) {
        if let Some(member) = ctx.changes.row::<rows::Member>(Key::Member(ChannelId(channel.id), bot))? {
            // Each removal changes the row of a group.
            let current = access::channel(&ctx.changes, ChannelId(channel.id))?;
            channels::take_out(ctx, &current, (bot, &member))?;
        }
    }
    Ok(())
}
