//! The status of this site and its links. It is read from the state, so every node of the site shows the same.

use holdfast_api::ApiError;
use holdfast_base::clock::now_ms;
use holdfast_base::ops::metrics as names;
use holdfast_core::keys::Key;
use holdfast_core::sites::commands::SiteInfo;
use holdfast_core::sites::row::{OneWay, Site, SiteIndexing};
use holdfast_core::sites::safe::{self, FileReport};
use holdfast_core::sites::{self, bit, conflicts, journal, profile, takeover};
use holdfast_core::view::{Direction, View, ViewExt as _};
use serde::Serialize;
use utoipa::ToSchema;

use super::loss::SiteLoss;
use super::{SiteCarrier, SiteLink};
use crate::AdminState;
use crate::limits::{SITE_BACKLOG_COUNTED_MAX, SITE_ITEMS_MAX};
use crate::overview::Finding;

/// This site and the others.
#[derive(Default, Serialize, ToSchema)]
pub(crate) struct SitesStatus {
    /// This site; null if the installation has no sites.
    pub(crate) site: Option<OwnSite>,
    /// The other sites, including removed ones.
    pub(crate) peers: Vec<PeerSite>,
    /// What needs attention. The overview shows the same.
    pub(crate) alarms: Vec<Finding>,
}

/// The state of this site.
#[derive(Serialize, ToSchema)]
pub(crate) struct OwnSite {
    /// Its number, as in the `holdfast-site` header.
    number: u32,
    /// Its name.
    pub(crate) name: String,
    /// It may send only what its own users do.
    branch: bool,
    /// While the data from before `site init` is being indexed: the rows so far.
    indexed_rows: Option<u64>,
    /// It was restored from a backup, and its links are closed.
    paused: bool,
    /// Only owners are admitted, because it is new or restored.
    catching_up: bool,
    /// Open conflicts, counted up to 10,000.
    pub(crate) conflicts: usize,
    /// Files whose content has not arrived, counted up to 10,000.
    awaited_files: usize,
    /// Changes and files from before this time are at another trusted site of their zone, in Unix milliseconds. 0: none are known to
    /// be; null: there is no such site.
    safe_before_ms: Option<u64>,
    /// The time of the oldest change that is not; null if there is none, or no such site.
    at_risk_since_ms: Option<u64>,
    /// Its zones that have no other trusted site. The two times leave them out.
    sole_zones: Vec<String>,
    /// How the file names of packets for this site begin.
    file_prefix: String,
    /// The origins at which browsers reach it.
    addresses: Vec<String>,
    /// If it is marked as lost: the site that has taken over.
    pub(crate) lost_to: Option<String>,
}

/// Another site, as seen from this one.
#[derive(Serialize, ToSchema)]
pub(crate) struct PeerSite {
    /// Its number.
    pub(crate) number: u32,
    /// Its name.
    pub(crate) name: String,
    /// It may send only what its own users do.
    pub(crate) branch: bool,
    /// It has been removed.
    pub(crate) removed: bool,
    /// How packets reach it.
    pub(crate) link: SiteLink,
    /// It has confirmed everything that this site has for it, including files other than `skipped_files`.
    in_sync: bool,
    /// The age of the oldest change or file that it has not confirmed.
    pub(crate) lag_seconds: u64,
    /// Files whose messages it has, and which are on their way. Null if it does not report files: version 0.2, or a one-way link.
    pub(crate) pending_files: Option<u64>,
    /// Files that it does not fetch, because of its link's size limit or its virus scanner.
    skipped_files: Option<u64>,
    /// If it is lost or removed: what went with it.
    pub(crate) loss: Option<SiteLoss>,
    /// When it was last heard from, to within a minute, in Unix milliseconds.
    pub(crate) heard_ms: Option<u64>,
    /// When digests were last compared, to within a minute.
    compared_ms: Option<u64>,
    /// Channels and users whose digests differed then.
    differing: usize,
    /// Facts received from it so far.
    received_facts: u64,
    /// The origins at which browsers reach it.
    addresses: Vec<String>,
    /// If it is marked as lost: the site that has taken over.
    pub(crate) lost_to: Option<String>,
    /// Changes that it has not confirmed; an estimate above 1,000. On a send-only link: those that the gateway has not taken.
    backlog: u64,
    /// Its own links.
    links: Vec<PeerLink>,
    /// On a receive-only link: the code that has it send what this site lacks.
    pub(crate) resend_code: Option<String>,
}

/// A link of another site.
#[derive(Serialize, ToSchema)]
pub(crate) struct PeerLink {
    /// The number of the site at its other end.
    site: u32,
    /// Its carrier.
    carrier: String,
}

fn lost_to(view: &dyn View, site: u32) -> Result<Option<String>, ApiError> {
    Ok(takeover::successor(view, site)?.map(|to| takeover::info(view, to)).transpose()?.map(|to| to.name))
}

fn peer(app: &AdminState, own: &Site, site: SiteInfo) -> Result<PeerSite, ApiError> {
    let view = app.node.projection();
    let (state, profile) = (sites::peer(view, site.number)?, profile::of(view, site.number)?);
    let (removed, link) = (own.removed & bit(site.number) != 0, SiteLink::of(state.link.as_ref()));
    let only_receives = link.one_way == Some(OneWay::Receive);
    let (oldest_ms, backlog) = match state.acked.unwrap_or(sites::packet::Position::at(state.filled)) {
        _ if removed || only_receives || link.carrier == SiteCarrier::None && state.heard_ms == 0 => (None, 0),
        from => (
            safe::unconfirmed_since_ms(view, own, &state)?,
            journal::backlog(view, own, &from, SITE_BACKLOG_COUNTED_MAX)?,
        ),
    };
    let time = |ms: u64| (ms > 0).then_some(ms);
    let files = FileReport::last_of(&state);
    Ok(PeerSite {
        loss: SiteLoss::of(app, own, &site)?,
        pending_files: files.map(|files| files.pending),
        skipped_files: files.map(|files| files.skipped),
        number: site.number,
        name: site.name,
        branch: site.branch,
        removed,
        link,
        in_sync: oldest_ms.is_none() && state.acked.is_some_and(|acked| acked.covers(own.head.index)),
        lag_seconds: oldest_ms.map_or(0, |ms| now_ms().saturating_sub(ms) / 1_000),
        heard_ms: time(state.heard_ms),
        compared_ms: time(state.compared_ms),
        differing: state.differing.len(),
        received_facts: state.facts,
        addresses: profile.addresses,
        lost_to: lost_to(view, site.number)?,
        backlog,
        links: profile.links.into_iter().map(|(site, carrier)| PeerLink { site, carrier }).collect(),
        resend_code: only_receives.then(|| app.sites.resend_code(site.number)).transpose()?,
    })
}

impl SitesStatus {
    pub(crate) fn of(app: &AdminState) -> Result<Self, ApiError> {
        let (view, mut status) = (app.node.projection(), Self::default());
        let Some(own) = sites::own(view)? else { return Ok(status) };
        for site in sites::all(view)? {
            if site.number != own.number {
                status.peers.push(peer(app, &own, site)?);
                continue;
            }
            let safe = safe::position(view, &own, !own.branches)?;
            let is_sole = |mask: u64| mask & (bit(own.number) | own.peers() & !own.branches) == bit(own.number);
            let sole_zones = sites::zones::all(view)?.into_iter().filter(|zone| is_sole(zone.sites));
            status.site = Some(OwnSite {
                sole_zones: sole_zones.map(|zone| zone.name).collect(),
                safe_before_ms: safe.map(|safe| safe.before_ms),
                at_risk_since_ms: safe.and_then(|safe| safe.at_risk_since_ms),
                number: site.number,
                name: site.name,
                branch: site.branch,
                indexed_rows: view.row::<SiteIndexing>(Key::SiteIndexing)?.map(|row| row.rows),
                addresses: profile::of(view, own.number)?.addresses,
                lost_to: lost_to(view, own.number)?,
                paused: own.paused,
                catching_up: own.catching_up,
                conflicts: conflicts::list(view, &own, SITE_ITEMS_MAX)?.len()
                    + conflicts::name_clashes(view, SITE_ITEMS_MAX)?.len(),
                awaited_files: view
                    .scan(Key::AwaitedFile([0; 16])..=Key::AwaitedFile([0xff; 16]), Direction::Up, SITE_ITEMS_MAX)?
                    .len(),
                file_prefix: app.sites.file_prefix(own.number)?,
            });
        }
        status.alarms = super::findings(view, &own, &status)?;
        Ok(status)
    }

    pub(crate) fn set_gauges(&self) {
        let Some(own) = &self.site else { return };
        metrics::gauge!(names::SITE_CONFLICTS).set(own.conflicts as f64);
        metrics::gauge!(names::SITE_AWAITED_FILES).set(own.awaited_files as f64);
        let at_risk_seconds = own.at_risk_since_ms.map_or(0, |ms| now_ms().saturating_sub(ms) / 1_000);
        metrics::gauge!(names::SITE_AT_RISK_SECONDS).set(own.safe_before_ms.map_or(-1.0, |_| at_risk_seconds as f64));
        for (label, code) in super::CODES {
            metrics::gauge!(names::SITE_ALARMS, "code" => label)
                .set(self.alarms.iter().filter(|alarm| alarm.code == code).count() as f64);
        }
        for peer in &self.peers {
            metrics::gauge!(names::SITE_LAG_SECONDS, "site" => peer.number.to_string()).set(peer.lag_seconds as f64);
        }
    }
}
