//! The date for each node, site and backup target. Times are Unix milliseconds.

use holdfast_api::App;
use holdfast_backup::service::{BackupService, OlderBackups};
use holdfast_core::keys::Key;
use holdfast_core::rows::Pair;
use holdfast_core::scrub::row::{Scrub, ScrubReason, SiteScrub};
use holdfast_core::view::{View, ViewError, ViewExt as _};
use holdfast_core::{feed, scrub, sites};
use serde::Serialize;
use utoipa::ToSchema;

use super::schedule;
use crate::limits::{SCRUB_DETAILS_MAX, SCRUB_EVERY_MS, SCRUB_GRACE_MS};

/// Whether a place still has data that the latest scrub covers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum ScrubState {
    /// It has none.
    Clean,
    /// It is on schedule.
    Pending,
    /// It is overdue, or needs an admin.
    Late,
    /// A site that was removed or does not report.
    NotConfirmed,
}

/// A node, site or backup target.
#[derive(Debug, Serialize, ToSchema)]
struct ScrubPlace {
    /// Its name.
    name: String,
    /// Whether it is clean.
    state: ScrubState,
    /// Nothing that was removed before this time is left there; null: unknown.
    clean_before_ms: Option<u64>,
    /// When it should be clean; null: it is, or there is no date.
    due_ms: Option<u64>,
    /// Why it is not clean.
    reason: Option<ScrubReason>,
    /// Paths, names of backups, or an error text.
    details: Vec<String>,
}

impl ScrubPlace {
    fn new(name: String, reason: Option<ScrubReason>, due_ms: Option<u64>, now_ms: u64) -> Self {
        let state = match reason {
            None => ScrubState::Clean,
            Some(_) if due_ms.is_some_and(|due_ms| now_ms <= due_ms) => ScrubState::Pending,
            Some(ScrubReason::Removed | ScrubReason::Unreported) => ScrubState::NotConfirmed,
            Some(_) => ScrubState::Late,
        };
        Self { name, state, clean_before_ms: None, due_ms: reason.and(due_ms), reason, details: Vec::new() }
    }
}

/// Where removed text may still be stored, and until when. Times are Unix milliseconds.
#[derive(Debug, Default, Serialize, ToSchema)]
pub struct ScrubStatus {
    /// When the latest scrub started; null: there has been none, and the lists are empty.
    started_ms: Option<u64>,
    /// It erases what was removed before this time.
    covers_ms: Option<u64>,
    /// When the next one starts automatically; null: none is needed.
    next_ms: Option<u64>,
    /// The days for which the change feed keeps removed text; 0: it is off.
    feed_keep_days: u32,
    /// The data nodes of this site.
    nodes: Vec<ScrubPlace>,
    /// The other sites, without their backups.
    sites: Vec<ScrubPlace>,
    /// The backup targets of this site.
    targets: Vec<ScrubPlace>,
}

impl ScrubStatus {
    /// The status at this time.
    ///
    /// # Errors
    /// A failing state.
    pub fn read(app: &App, backups: &BackupService, now_ms: u64) -> Result<Self, ViewError> {
        let view = app.node.projection();
        let base = Self { next_ms: schedule::next_ms(view)?, feed_keep_days: feed_keep_days(view)?, ..Self::default() };
        let Some(scrub) = scrub::latest(view)? else { return Ok(base) };
        let target = |(name, older): (String, Option<OlderBackups>)| match older {
            None => ScrubPlace { clean_before_ms: Some(scrub.covers_ms), ..ScrubPlace::new(name, None, None, now_ms) },
            Some(OlderBackups { reason, until_ms, mut names }) => {
                names.truncate(SCRUB_DETAILS_MAX);
                ScrubPlace {
                    details: names,
                    ..ScrubPlace::new(name, Some(reason), until_ms.map(|at| at.saturating_add(SCRUB_GRACE_MS)), now_ms)
                }
            }
        };
        Ok(Self {
            started_ms: Some(scrub.started_ms),
            covers_ms: Some(scrub.covers_ms),
            nodes: nodes(app, &scrub, now_ms)?,
            sites: other_sites(view, &scrub, now_ms)?,
            targets: backups.older_backups(now_ms)?.into_iter().map(target).collect(),
            ..base
        })
    }

    /// The places that are late, and the sites that have missed their own date.
    #[must_use]
    pub fn late(&self) -> Vec<String> {
        let all = self.nodes.iter().chain(&self.sites).chain(&self.targets);
        let late = all.filter(|place| {
            place.state == ScrubState::Late || place.state == ScrubState::NotConfirmed && place.due_ms.is_some()
        });
        late.map(
            |ScrubPlace { name, details, .. }| {
                if details.is_empty() { name.clone() } else { format!("{name}: {}", details.join(", ")) }
            },
        )
        .collect()
    }
}

fn feed_keep_days(view: &dyn View) -> Result<u32, ViewError> {
    feed::state(view).map(|feed| if feed.settings.on { feed.settings.keep_days } else { 0 })
}

fn nodes(app: &App, scrub: &Scrub, now_ms: u64) -> Result<Vec<ScrubPlace>, ViewError> {
    let (view, mut numbers) = (app.node.projection(), app.group.peers());
    numbers.push(app.group.member());
    numbers.sort_unstable();
    let pair = view.row::<Pair>(Key::Pair)?.unwrap_or_default();
    let place = |number: u32| {
        let member = pair.members.iter().find(|member| member.number == number);
        let name = member.map_or_else(|| format!("#{number}"), |member| format!("#{number} {}", member.name));
        let report = scrub::report(view, number)?;
        let (reason, details) = if report.scrub == scrub.index {
            (report.reason.map(|_| report.reason()), report.details.clone())
        } else if number == u32::from(app.group.member()) {
            (Some(ScrubReason::Working), Vec::new())
        } else {
            (Some(ScrubReason::Absent), Vec::new())
        };
        let needs_admin = matches!(reason, Some(ScrubReason::NoRoom | ScrubReason::Failed | ScrubReason::Leftovers));
        let due_ms = (!needs_admin).then_some(scrub.ordered_ms(number) + SCRUB_GRACE_MS);
        let clean_before_ms = Some(report.clean_before_ms).filter(|at| *at > 0 && !schedule::is_ahead(*at, now_ms));
        Ok(ScrubPlace { clean_before_ms, details, ..ScrubPlace::new(name, reason, due_ms, now_ms) })
    };
    numbers.into_iter().map(u32::from).map(place).collect()
}

fn other_sites(view: &dyn View, scrub: &Scrub, now_ms: u64) -> Result<Vec<ScrubPlace>, ViewError> {
    let (Some(own), mut places) = (sites::own(view)?, Vec::new()) else { return Ok(Vec::new()) };
    for site in sites::all(view)?.into_iter().filter(|site| site.number != own.number) {
        let report = sites::profile::of(view, site.number)?.scrub.unwrap_or_default();
        let (reason, due_ms) = if sites::numbers(own.removed).any(|removed| removed == site.number) {
            (Some(ScrubReason::Removed), None)
        } else {
            (
                (report.clean_before_ms < scrub.covers_ms || schedule::is_ahead(report.clean_before_ms, now_ms))
                    .then_some(ScrubReason::Unreported),
                site_due_ms(report, scrub.covers_ms, now_ms),
            )
        };
        let clean_before_ms = Some(report.clean_before_ms).filter(|at| *at > 0 && !schedule::is_ahead(*at, now_ms));
        places.push(ScrubPlace { clean_before_ms, ..ScrubPlace::new(site.name, reason, due_ms, now_ms) });
    }
    Ok(places)
}

/// The end of the first of a site's weekly scrubs that reaches `covers_ms`, or the date that the site has missed.
fn site_due_ms(report: SiteScrub, covers_ms: u64, now_ms: u64) -> Option<u64> {
    let due_ms = report.due_ms?;
    let earliest_ms = covers_ms + u64::from(report.feed_keep_days) * 86_400_000 + SCRUB_GRACE_MS;
    Some(if due_ms < now_ms {
        due_ms
    } else {
        due_ms + earliest_ms.saturating_sub(due_ms).next_multiple_of(SCRUB_EVERY_MS)
    })
}

/// What this site publishes in its profile; `None` while it has never needed a scrub.
///
/// # Errors
/// A failing state.
pub fn site_report(app: &App) -> Result<Option<SiteScrub>, ViewError> {
    let view = app.node.projection();
    let Some(scrub) = view.row::<Scrub>(Key::Scrub)? else { return Ok(None) };
    let nodes = nodes(app, &scrub, holdfast_base::clock::now_ms())?;
    let running = nodes.iter().filter(|node| node.reason.is_some());
    let due_ms = running.map(|node| node.due_ms.unwrap_or(scrub.started_ms)).min();
    Ok(Some(SiteScrub {
        clean_before_ms: nodes
            .iter()
            .map(|node| node.clean_before_ms.unwrap_or(0).min(scrub.heard_ms))
            .min()
            .unwrap_or(0),
        due_ms: due_ms.or(schedule::next_ms(view)?.map(|at| at + SCRUB_GRACE_MS)),
        feed_keep_days: feed_keep_days(view)?,
    }))
}
