//! Who reads a channel: who may add people, and the lines that tell its members of each change.

pub mod changes;
pub mod commands;
pub mod row;
#[cfg(any(test, feature = "test-support"))]
pub(crate) mod samples;

use serde_json::json;

use super::{Context, Reply, Ruled, channels};
use crate::access::{self, Seat};
use crate::audit::Act;
use crate::event::Event;
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::refusal::RefusalCode;
use crate::rows::{self, Reference};
use crate::sites::extension::fills;
use crate::view::{View, ViewError, ViewExt as _};
use commands::{Action, Disclosure, ReaderCommand};

/// How often the restriction was switched. Sites keep the higher number.
fn switches(view: &(impl View + ?Sized), id: ChannelId) -> Result<u64, ViewError> {
    Ok(view.row::<Reference>(Key::AddingSwitches(id))?.map_or(0, |row| row.id))
}

/// Whether only managers may add people to a channel.
pub fn is_adding_restricted(view: &(impl View + ?Sized), id: ChannelId) -> Result<bool, ViewError> {
    Ok(switches(view, id)? % 2 == 1)
}

/// Whether that restriction applies to a user with this seat.
pub fn is_barred(view: &(impl View + ?Sized), id: ChannelId, seat: &Seat) -> Result<bool, ViewError> {
    Ok(seat.manage().is_err() && is_adding_restricted(view, id)?)
}

/// Checks that a user with this seat may add others.
///
/// # Errors
/// As [`Seat::add`], and `only_managers_add`.
pub fn check_add(view: &(impl View + ?Sized), id: ChannelId, seat: &Seat) -> Ruled<()> {
    seat.add()?;
    if is_barred(view, id, seat)? { Err(RefusalCode::OnlyManagersAdd.into()) } else { Ok(()) }
}

/// The same for the actor.
pub(super) fn require_add(ctx: &Context<'_>, channel: &rows::Channel) -> Ruled<()> {
    check_add(&ctx.changes, ChannelId(channel.id), &ctx.acting_seat(channel)?)
}

pub(crate) fn run(ctx: &mut Context<'_>, command: ReaderCommand) -> Ruled<Reply> {
    let id = ChannelId(command.target);
    match command.action.ok_or(RefusalCode::InvalidCommand)? {
        Action::RestrictAdding(is_restricted) => restrict_adding(ctx, id, is_restricted)?,
        Action::Acknowledge(()) => acknowledge(ctx, id)?,
        Action::Disclose(number) => {
            let (kind, reason) = match Disclosure::try_from(number).map_err(|_| RefusalCode::InvalidCommand)? {
                Disclosure::UnmanagedChannel => ("channel", "unmanaged_channel"),
                Disclosure::Report => ("channel", "report"),
                Disclosure::RetentionCount => ("channel", "retention_count"),
                Disclosure::Approval => ("approval", "approval"),
                Disclosure::HoldRelease => ("hold", "hold_release"),
            };
            let after = Some(json!({ "shown_for": reason }));
            ctx.audit(Act { action: "channel.disclose", kind, target: command.target, before: None, after });
        }
    }
    Ok(Reply::Done)
}

/// Turns the restriction on if it is off, and off if it is on.
pub(super) fn switch_adding(ctx: &mut Context<'_>, id: ChannelId) -> Result<(), ViewError> {
    ctx.changes.put(Key::AddingSwitches(id), Reference { id: switches(&ctx.changes, id)? + 1 })
}

fn restrict_adding(ctx: &mut Context<'_>, id: ChannelId, is_restricted: bool) -> Ruled<()> {
    ctx.acting_user()?;
    ctx.require_fifth_rules()?;
    let seat = ctx.acting_seat(&*access::channel(&ctx.changes, id)?)?;
    seat.manage()?;
    seat.add()?;
    // An older site would go on adding people.
    if is_restricted && !fills::unsupported(&ctx.changes)?.is_empty() {
        return Err(RefusalCode::UpgradePending.into());
    }
    if is_adding_restricted(&ctx.changes, id)? == is_restricted {
        return Ok(());
    }
    switch_adding(ctx, id)?;
    let [before, after] = [!is_restricted, is_restricted].map(|value| Some(json!({ "only_managers_add": value })));
    ctx.audit(Act { action: "channel.restrict_adding", kind: "channel", target: id.0, before, after });
    channels::announce(ctx, id)
}

fn acknowledge(ctx: &mut Context<'_>, id: ChannelId) -> Ruled<()> {
    let user = UserId(ctx.acting_user()?.id);
    let own = ctx.changes.row::<rows::Membership>(Key::Membership(user, id))?.ok_or(RefusalCode::ChannelNotFound)?;
    if ctx.changes.get(&Key::Newcomer(user, id))?.is_some() {
        ctx.changes.delete(Key::Newcomer(user, id))?;
        // The user's other devices drop the notification with this event.
        ctx.events.push(Event::Read { channel_id: id, user_id: user, read_seq: own.read_seq });
    }
    Ok(())
}
