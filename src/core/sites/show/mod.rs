//! Sets rows, indexes and events from cells. Everything here is idempotent, asks for no permission and applies no limit.

mod accounts;
mod assistants;
mod channels;
mod marks;
pub(super) mod messages;
mod names;
mod profiles;

pub(super) use marks::live_message;

use super::ledger::Ledger;
use super::name::{Kind, Name};
use super::{Read, cells, extension, settings, split};
use crate::chat::Ruled;
use crate::ids::UserId;
use crate::keys::Key;
use crate::machine::has_fourth_rules;
use crate::rows::{App, AppKey, Reference, Value};
use crate::view::ViewExt;

/// Whether the rows follow from the cell alone. Read marks also depend on the order in which messages arrived.
pub(super) fn is_exact(kind: Kind) -> bool {
    !matches!(kind, Kind::Read | Kind::Unread)
}

/// Brings the rows of a cell up to date.
pub(super) fn cell(ledger: &mut Ledger<'_, '_>, name: &Name) -> Ruled<()> {
    if let Some(show) = extension::show_of_older_sort(name)
        && has_fourth_rules(ledger.view())?
    {
        return show(ledger, name);
    }
    match name.kind() {
        Kind::SiteRemoved | Kind::SiteLost => marks::adopt_plans(ledger),
        Kind::HomeSite | Kind::SiteProfile | Kind::DrillRequest | Kind::DrillAnswer | Kind::Extension => Ok(()),
        Kind::Site | Kind::Zone | Kind::Placement | Kind::Participants | Kind::ThreadId => Ok(()),
        Kind::Setting => match split::whole_of(name) {
            Some(whole) if has_fourth_rules(ledger.view())? && cells::exists(ledger.view(), &whole)? => {
                cell(ledger, &whole)
            }
            _ => Ok(settings::show(ledger, name)?),
        },
        Kind::Directory => accounts::directory(ledger, name),
        Kind::SlashCommand => accounts::slash_command(ledger, name),
        Kind::Username => accounts::user(ledger, name.user).and_then(|()| names::retry(ledger)),
        Kind::DisplayName | Kind::Locale | Kind::Role | Kind::Disabled | Kind::Account | Kind::Password => {
            accounts::user(ledger, name.user)
        }
        Kind::DirectoryLink => accounts::link(ledger, name),
        Kind::Bot => accounts::bot(ledger, name),
        Kind::App => whole_row::<App>(ledger, name, Key::App(name.id)),
        Kind::AppKey => whole_row::<AppKey>(ledger, name, Key::AppKey(name.id)),
        Kind::AppRecord => accounts::app_record(ledger, name),
        Kind::OpenBot => whole_row::<Reference>(ledger, name, Key::OpenBot(UserId(name.id))),
        Kind::Assistant | Kind::KeywordReplies | Kind::AwayReply => assistants::responder(ledger, name),
        Kind::ClosedToAi => whole_row::<Reference>(ledger, name, Key::ClosedToAi(crate::ids::ChannelId(name.scope))),
        Kind::Case => assistants::case(ledger, name),
        Kind::SignOut => all(ledger, name.user, Kind::Session),
        Kind::FactorStep | Kind::RecoveryCode | Kind::Factor => accounts::factor(ledger, name.user),
        Kind::Session => accounts::session(ledger, name),
        Kind::ChannelName => channels::channel(ledger, name.scope).and_then(|()| names::retry(ledger)),
        Kind::Topic | Kind::Archived | Kind::Channel => channels::channel(ledger, name.scope),
        Kind::SlowMode => channels::slow_mode(ledger, name),
        Kind::Replies => channels::replies(ledger, name),
        Kind::Suspension => channels::suspension(ledger, name),
        Kind::Member | Kind::Notify => channels::member(ledger, name),
        Kind::Webhook => channels::webhook(ledger, name),
        Kind::Profile => profiles::field(ledger, name),
        Kind::Status => profiles::status(ledger, name),
        Kind::Avatar => profiles::picture(ledger, name, name.user),
        Kind::ChannelPicture => profiles::picture(ledger, name, name.scope),
        Kind::Sidebar => profiles::sidebar(ledger, name),
        Kind::Notifications => profiles::notifications(ledger, name),
        Kind::Message => messages::refresh(ledger, name),
        Kind::Copy | Kind::Duplicate => messages::copy(ledger, name),
        Kind::Reaction => marks::reaction(ledger, name),
        Kind::Pin => marks::pin(ledger, name),
        Kind::Saved => marks::saved(ledger, name),
        Kind::Confirmation => marks::confirmation(ledger, name),
        Kind::Following => marks::following(ledger, name),
        Kind::Read => marks::read(ledger, name),
        Kind::Unread => marks::unread(ledger, name),
        Kind::Plan => marks::plan(ledger, name),
        Kind::Report | Kind::ReportClosed => marks::report(ledger, name),
    }
}

/// Sets a row whose cell holds all of it.
fn whole_row<T: prost::Message + Default + Into<Value>>(
    ledger: &mut Ledger<'_, '_>,
    name: &Name,
    key: Key,
) -> Ruled<()> {
    let row: Option<T> = cells::proto(ledger.view(), name)?;
    ledger.set(key, row)?;
    Ok(())
}

/// Brings the rows of all cells of one kind in a scope up to date.
pub(super) fn all(ledger: &mut Ledger<'_, '_>, scope: u64, kind: Kind) -> Ruled<()> {
    cells::of_kind(ledger.view(), scope, kind)?.iter().try_for_each(|row| cell(ledger, &row.name))
}

/// Hides a scope that this site may no longer hold, or shows it again. Only the rows that give access change.
pub(super) fn access(ledger: &mut Ledger<'_, '_>, scope: u64) -> Ruled<()> {
    let mut kinds = [
        Kind::Factor,
        Kind::Password,
        Kind::Session,
        Kind::Channel,
        Kind::Suspension,
        Kind::Member,
        Kind::Report,
        Kind::Plan,
    ];
    if !ledger.holds(scope)? {
        kinds.reverse();
        end_phones(ledger, scope)?;
    }
    kinds.into_iter().try_for_each(|kind| all(ledger, scope, kind))?;
    names::retry(ledger)
}

/// Ends a user's phone subscriptions, which are local sessions.
pub(super) fn end_phones(ledger: &mut Ledger<'_, '_>, user: u64) -> Ruled<()> {
    use crate::chat::sessions;
    use crate::ids::SessionId;
    for phone in sessions::of_user(ledger.view(), UserId(user))?.iter().filter(|row| row.is_phone()) {
        sessions::end(ledger.ctx, UserId(user), SessionId(phone.id))?;
    }
    Ok(())
}

/// The record in a cell, unless this site has to hide it.
fn visible<T: prost::Message + Default>(ledger: &Ledger<'_, '_>, name: &Name) -> Read<Option<T>> {
    if ledger.holds(name.scope)? { cells::proto(ledger.view(), name) } else { Ok(None) }
}

/// Moves the index entry of a record. An entry of another record is left alone.
fn reindex(ledger: &mut Ledger<'_, '_>, id: u64, old: Option<Key>, new: Option<Key>) -> Read<()> {
    if let Some(old) = old.filter(|old| Some(*old) != new)
        && ledger.view().row::<Reference>(old)?.is_some_and(|row| row.id == id)
    {
        ledger.ctx.changes.delete(old)?;
    }
    match new {
        Some(new) if ledger.view().get(&new)?.is_none() => ledger.ctx.changes.put(new, Reference { id }),
        _ => Ok(()),
    }
}
