//! The guard against a wrong clock. Nothing expires or loses its coverage by a time that has not been verified.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::{state, update_state};
use crate::audit::Act;
use crate::chat::{Context, Ruled};
use crate::limits::{CLOCK_JUMP_DAYS_MAX, DAY_MS};
use crate::machine::has_fifth_rules;
use crate::refusal::RefusalCode;
use crate::sites::mutation::Mutation;
use crate::sites::{self, Read, profile};
use crate::view::View;

/// Why nothing expires.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum ExpiryPause {
    /// The clock has jumped, the server was off for days, or no other site has verified the same date. An admin must confirm the clock.
    Clock,
    /// The data is from a backup. An admin must confirm the policies and holds.
    Restore,
    /// A site runs a version without retention.
    SiteTooOld,
    /// Settings from another site are still arriving, and may include a hold.
    CatchingUp,
    /// A backup target has shown no backups since the server started. Its list may have holds that the data lacks.
    BackupTarget,
}

impl ExpiryPause {
    /// What an admin is told.
    #[must_use]
    pub const fn advice(self) -> &'static str {
        match self {
            Self::Clock => {
                "Expiry is paused because the date could not be verified. If it is right, and the data is not from an older copy, run `holdfast retention run --confirm`."
            }
            Self::Restore => {
                "Expiry is paused after a restore or a forced takeover. Check the policies and holds, then run `holdfast retention run --confirm`."
            }
            Self::SiteTooOld => {
                "Expiry is paused because a site runs a version without retention and holds. Update that site."
            }
            Self::CatchingUp => {
                "Expiry is paused until the settings of all other sites have arrived. Check `holdfast site status`."
            }
            Self::BackupTarget => {
                "Expiry is paused until every backup target has confirmed the legal holds and retention periods. Connect any missing target, and check the alarms. If the data is not from an older copy, `holdfast retention run` resumes expiry."
            }
        }
    }
}

/// The current time, as far as it has been verified.
pub fn trusted_ms(view: &dyn View, now_ms: u64) -> Read<u64> {
    Ok(state(view)?.unwrap_or_default().verified_ms.min(now_ms))
}

/// Whether a reading of the clock continues the verified ones, or another trusted site has verified the same date.
pub fn is_plausible(view: &dyn View, now_ms: u64) -> Read<bool> {
    let verified_ms = state(view)?.unwrap_or_default().verified_ms;
    if verified_ms > 0 && now_ms <= verified_ms + CLOCK_JUMP_DAYS_MAX * DAY_MS || Mutation::TrustClock.is_on() {
        return Ok(true);
    }
    let Some(site) = sites::own(view)? else { return Ok(verified_ms == 0) };
    let is_strict = has_fifth_rules(view)? && !Mutation::AnyWitness.is_on();
    let gone = if is_strict { sites::safe::gone(view, &site)? } else { 0 };
    // Some site has to verify the first date of all: the one that began, if another one agrees.
    let is_first = verified_ms == 0 && site.number == 0;
    let mut is_alone = true;
    for peer in sites::numbers(site.peers() & !site.branches & !gone) {
        let profile = profile::of(view, peer)?;
        is_alone &= profile == profile::Profile::default();
        let witness = profile.retention.filter(|report| report.is_verified || is_first || !is_strict);
        if witness.is_some_and(|report| report.day.abs_diff(now_ms / DAY_MS) < CLOCK_JUMP_DAYS_MAX) {
            return Ok(true);
        }
    }
    Ok(verified_ms == 0 && is_alone && (site.number == 0 || !is_strict))
}

/// The time by which this site judges an expiry that it has not decided. A restore has compared its floors with the clock.
pub fn own_time_ms(view: &dyn View, now_ms: u64) -> Read<u64> {
    let is_restored = state(view)?.is_some_and(|state| state.restored);
    if is_restored || is_plausible(view, now_ms)? { Ok(now_ms) } else { trusted_ms(view, now_ms) }
}

/// Why nothing expires now.
pub fn pause(view: &dyn View, now_ms: u64) -> Read<Option<ExpiryPause>> {
    let Some(state) = state(view)? else { return Ok(None) };
    Ok(if state.restored {
        Some(ExpiryPause::Restore)
    } else if !profile::outdated_sites(view)?.is_empty() {
        Some(ExpiryPause::SiteTooOld)
    } else if sites::restored::is_catching_up(view)? || !sites::expiry::has_all_settings(view)? {
        Some(ExpiryPause::CatchingUp)
    } else {
        (!is_plausible(view, now_ms)?).then_some(ExpiryPause::Clock)
    })
}

/// The verified time, unless expiry is paused.
pub(crate) fn require_running(ctx: &Context<'_>) -> Ruled<u64> {
    match pause(&ctx.changes, ctx.now_ms)? {
        Some(_) => Err(RefusalCode::ExpiryPaused.into()),
        None => Ok(trusted_ms(&ctx.changes, ctx.now_ms)?),
    }
}

/// Evidence that a date in the future had ended is covered again once the clock is set back.
fn follow_correction(ctx: &mut Context<'_>) -> Read<()> {
    let is_back = state(&ctx.changes)?.is_some_and(|state| state.verified_ms > ctx.now_ms + DAY_MS);
    if is_back { sites::extension::fills::ask_again(ctx) } else { Ok(()) }
}

pub(super) fn tick(ctx: &mut Context<'_>, run_ms: u64) -> Read<()> {
    let (now_ms, is_plausible) = (ctx.now_ms, is_plausible(&ctx.changes, ctx.now_ms)?);
    follow_correction(ctx)?;
    update_state(ctx, |state| {
        if is_plausible {
            state.verified_ms = now_ms;
            state.requested_ms = state.requested_ms.min(now_ms);
            // A request during a run gets a run of its own.
            state.run_ms = if run_ms >= state.requested_ms { run_ms } else { state.run_ms };
        }
    })
}

pub(super) fn request_run(ctx: &mut Context<'_>, confirms: bool) -> Ruled<()> {
    ctx.require_admin()?;
    let (now_ms, Some(old)) = (ctx.now_ms, state(&ctx.changes)?) else { return Ok(()) };
    if confirms {
        let before = Some(serde_json::json!({ "verified_ms": old.verified_ms, "restored": old.restored }));
        ctx.audit(Act { action: "retention.resume", kind: "settings", target: 0, before, after: None });
        follow_correction(ctx)?;
        update_state(ctx, |state| (state.verified_ms, state.restored) = (now_ms, false))?;
    } else {
        require_running(ctx)?;
    }
    Ok(update_state(ctx, |state| (state.run_ms, state.requested_ms) = (0, now_ms))?)
}
