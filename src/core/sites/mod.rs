//! Several active sites: local changes become cells, and cells from other sites become rows. `DESIGN.md` has the protocol.
//!
//! An installation without a `Site` row runs none of this.

mod admin;
mod audit;
pub mod audit_copies;
mod branch;
pub mod cells;
pub mod commands;
pub mod conflicts;
mod erased;
pub mod eviction;
pub mod evidence;
pub mod expiry;
mod export;
pub mod extension;
mod fields;
pub mod files;
pub(crate) mod groups;
mod ids;
pub(crate) mod index;
pub mod journal;
mod ledger;
pub mod local;
mod messages;
pub mod mutation;
pub mod name;
pub mod one_way;
pub mod pack;
pub mod packet;
pub mod paths;
mod preferences;
pub(crate) mod presses;
pub mod profile;
pub mod receive;
pub mod restored;
pub mod retention;
pub mod row;
pub mod safe;
#[cfg(any(test, feature = "test-support"))]
pub mod samples;
mod security;
pub mod sender;
mod settings;
mod show;
mod split;
pub(crate) mod superseded;
pub mod takeover;
pub mod upgrade;
mod values;
pub mod verify;
mod votes;
pub mod zones;

pub(crate) use admin::run;
pub use admin::{invitation, next_number};
pub(crate) use export::{export, export_to_zone};
pub use holdfast_cells::{Cell, Stamp, Version};
pub use ids::unix_ms;
pub(crate) use ids::{DERIVED, direct_id, entry_id, has_returned, site_bits, thread_id};
pub use index::find as find_message;
pub use takeover::{is_home, is_responsible};

use std::sync::Arc;

use crate::chat::{Context, Ruled};
use crate::ids::{SessionId, UserId};
use crate::keys::Key;
use crate::refusal::RefusalCode;
use crate::rows::{self, Role};
use crate::view::{View, ViewError, ViewExt};
use commands::SiteInfo;
use name::{Kind, ORGANISATION};
use row::{Site, SitePeer};

/// The result of reading the state.
pub type Read<T> = Result<T, ViewError>;

/// The mask of one site.
#[must_use]
pub const fn bit(site: u32) -> u64 {
    if site < u64::BITS { 1 << site } else { 0 }
}

/// The sites in a mask.
pub fn numbers(mask: u64) -> impl Iterator<Item = u32> {
    (0..u64::BITS).filter(move |site| mask & bit(*site) != 0)
}

impl Site {
    fn oldest_trusted(&self, among: u64) -> Option<u32> {
        numbers(among & self.known & !self.removed & !self.branches).next()
    }

    /// The mask of the other sites that have not been removed.
    #[must_use]
    pub const fn peers(&self) -> u64 {
        self.known & !self.removed & !bit(self.number)
    }

    /// Whether a site is a branch.
    #[must_use]
    pub const fn is_branch(&self, site: u32) -> bool {
        self.branches & bit(site) != 0
    }
}

/// This site, if the installation is one.
pub fn own(view: &(impl View + ?Sized)) -> Read<Option<Site>> {
    Ok(view.row::<Site>(Key::Site)?.map(|row| *row))
}

/// All sites by number, including removed ones.
pub fn all(view: &dyn View) -> Read<Vec<SiteInfo>> {
    let stored = cells::of_kind(view, ORGANISATION, Kind::Site)?;
    let mut sites: Vec<SiteInfo> = stored.iter().filter_map(|row| values::decode(&row.cell.latest())).collect();
    sites.sort_by_key(|site| site.number);
    Ok(sites)
}

/// The state of the exchange with a site.
pub fn peer(view: &dyn View, site: u32) -> Read<Arc<SitePeer>> {
    Ok(view.row(Key::SitePeer(site.into()))?.unwrap_or_default())
}

/// Refuses a request for another site. It comes before authentication, because the session may not have arrived here.
pub fn require_meant(view: &dyn View, meant: Option<u32>) -> Ruled<()> {
    let Some(meant) = meant else { return Ok(()) };
    if own(view)?.is_some_and(|site| site.number != meant) { Err(RefusalCode::WrongSite.into()) } else { Ok(()) }
}

/// Refuses a request that this site must not serve. `meant` is the site whose `seq` numbers the client uses: by default, the one
/// where it signed in.
pub fn admit(view: &dyn View, user: &rows::User, session: u64, meant: Option<u32>) -> Ruled<()> {
    let Some(site) = own(view)? else { return Ok(()) };
    if meant.unwrap_or_else(|| site.origin_of(session)) != site.number {
        return Err(RefusalCode::WrongSite.into());
    }
    admit_session(view, user, session)
}

/// Refuses a session that may have been ended elsewhere.
pub fn admit_session(view: &dyn View, user: &rows::User, session: u64) -> Ruled<()> {
    if restored::is_suspended(view, session)? {
        Err(RefusalCode::SiteCatchingUp.into())
    } else {
        admit_user(view, user)
    }
}

/// Refuses all but owners while this site may lack a removal.
pub fn admit_user(view: &dyn View, user: &rows::User) -> Ruled<()> {
    if user.role() != Role::Owner && own(view)?.is_some_and(|site| site.catching_up) {
        return Err(RefusalCode::SiteCatchingUp.into());
    }
    Ok(())
}

/// Also ends the sessions of a user that this site has not heard of.
pub(crate) fn sign_out(ctx: &mut Context<'_>, user: UserId, keep: SessionId) -> Read<()> {
    if own(&ctx.changes)?.is_none_or(|site| site.indexing) {
        return Ok(());
    }
    let spared = ctx.changes.get(&Key::Session(keep))?.map_or(0, |_| keep.0);
    ctx.changes.put(Key::SignOut(user), row::SignOut { id: ctx.id, spared })
}
