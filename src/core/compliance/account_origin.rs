//! Who created an account. The record of an approval says that of the approver, because one person can create a second account and wait.

use std::sync::Arc;

use serde::Serialize;
use utoipa::ToSchema;

use crate::ids::UserId;
use crate::keys::Key;
use crate::limits::PAGE_CHUNK_ROWS;
use crate::rows::{Audit, User};
use crate::sites::{self, Read, audit_copies};
use crate::view::{Direction, View, ViewExt};

/// How an account was created.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum CreatedThrough {
    /// By an admin, alone or in an import.
    Admin,
    /// On the server's command line.
    Operator,
    /// When the server was set up.
    Setup,
    /// With an invitation link, which anyone may have held.
    Invitation,
    /// By a directory.
    Directory,
    /// The audit log does not show it.
    Unknown,
}

/// The creation of an account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct AccountOrigin {
    /// How it was created.
    pub through: CreatedThrough,
    /// The ID of the admin who created it.
    #[schema(required = true)]
    pub creator_id: Option<String>,
    /// That admin's username.
    #[schema(required = true)]
    pub creator_username: Option<String>,
    /// When, in Unix milliseconds.
    pub created_ms: u64,
}

/// Finds the audit record by the time of the creation.
pub fn of(view: &dyn View, id: UserId) -> Read<AccountOrigin> {
    let user = view.row::<User>(Key::User(id))?.unwrap_or_default();
    let mut records = own_records_from(view, user.created_ms)?;
    let others = Vec::from_iter(sites::numbers(sites::own(view)?.map_or(0, |own| own.known & !sites::bit(own.number))));
    for site in others {
        records.extend(audit_copies::at(view, site, user.created_ms)?);
    }
    let through = |record: &Audit| match record.action.as_str() {
        _ if record.at_ms != user.created_ms => None,
        "user.import" => Some(CreatedThrough::Admin),
        "server.set_up" => Some(CreatedThrough::Setup),
        _ if record.target != user.id => None,
        "user.create" => Some(CreatedThrough::Admin),
        "invite.accept" => Some(CreatedThrough::Invitation),
        "directory.enter" => Some(CreatedThrough::Directory),
        _ => None,
    };
    let (through, creator) = match records.iter().find_map(|record| Some((through(record)?, record.actor))) {
        Some((CreatedThrough::Admin, 0)) => (CreatedThrough::Operator, None),
        Some((CreatedThrough::Admin, actor)) => (CreatedThrough::Admin, view.row::<User>(Key::User(UserId(actor)))?),
        found => (found.map_or(CreatedThrough::Unknown, |(through, _)| through), None),
    };
    Ok(AccountOrigin {
        through,
        creator_id: creator.as_ref().map(|user| user.id.to_string()),
        creator_username: creator.map(|user| user.username.clone()),
        created_ms: user.created_ms,
    })
}

/// One page of this site's audit log from a time on. The records are in the order of their times, unless the clock was set back.
fn own_records_from(view: &dyn View, at_ms: u64) -> Read<Vec<Arc<Audit>>> {
    let page = |first, direction, limit| view.rows::<Audit>(Key::Audit(first)..=Key::Audit(u64::MAX), direction, limit);
    let (mut low, mut high) = (0, page(0, Direction::Down, 1)?.pop().map_or(0, |(key, _)| key.rank() as u64));
    while low < high {
        let middle = low.midpoint(high);
        match page(middle, Direction::Up, 1)?.pop() {
            Some((key, record)) if record.at_ms.max(record.late_ms) < at_ms => low = key.rank() as u64 + 1,
            _ => high = middle,
        }
    }
    Ok(page(low, Direction::Up, PAGE_CHUNK_ROWS)?.into_iter().map(|(_, record)| record).collect())
}
