//! The check of a drill that the target has all covered evidence of the zones that both sites are in.

use std::time::{Duration, Instant};

use holdfast_api::ApiError;
use holdfast_compliance::retention::Interruptible;
use holdfast_core::retention::{self, holds};
use holdfast_core::sites::commands::Action;
use holdfast_core::sites::extension::comparison::{EvidenceSummary, is_settled};
use holdfast_core::sites::extension::fills;
use holdfast_sites::limits::TICK;

use crate::AdminState;
use crate::check::Check;
use crate::check::CheckResult::{Fail, Pass, Warn};
use crate::limits::SITE_DRILL_STEP;

/// This site's evidence for a peer, as covered at the time of a drill's request. `None` if it exchanges none.
pub(super) async fn summary(app: &AdminState, peer: u32, at_ms: u64) -> Result<Option<EvidenceSummary>, ApiError> {
    app.look(move |app| {
        let (view, own) = (&Interruptible(app), app.sites.own()?);
        let is_exchanged = fills::request(view, &own)?.is_some() && !own.is_branch(own.number) && !own.is_branch(peer);
        Ok(is_exchanged.then(|| EvidenceSummary::read(view, &own, peer, at_ms)).transpose()?)
    })
    .await
}

/// What this site had before it asked.
pub(super) struct Baseline {
    at_ms: u64,
    summary: Option<EvidenceSummary>,
    /// Evidence was still being preserved.
    is_collecting: bool,
    /// How long reading it took. The target needs about as long.
    pub(super) took: Duration,
}

impl Baseline {
    pub(super) async fn read(app: &AdminState, target: u32, at_ms: u64) -> Result<Self, ApiError> {
        let (view, started) = (app.node.projection(), Instant::now());
        while !is_settled(view)? && started.elapsed() < SITE_DRILL_STEP {
            tokio::time::sleep(TICK).await;
        }
        let (is_collecting, started) = (!is_settled(view)?, Instant::now());
        Ok(Self { at_ms, summary: summary(app, target, at_ms).await?, is_collecting, took: started.elapsed() })
    }

    /// Compares it with the target's answer, and starts a repair if they differ. `None` if this site has nothing to compare.
    pub(super) async fn check(
        self,
        app: &AdminState,
        target: u32,
        theirs: Option<EvidenceSummary>,
    ) -> Result<Option<Check>, ApiError> {
        let (view, own) = (app.node.projection(), app.sites.own()?);
        if retention::state(view)?.is_none_or(|state| state.preserved == 0)
            && holds::active(view)?.is_empty()
            && !self.is_collecting
        {
            return Ok(None);
        }
        let failure = |code, detail| Ok(Some(Check::new("evidence", Fail, detail).about([code])));
        if own.is_branch(target) {
            return failure("branch", "A branch gets no preserved evidence");
        }
        if own.is_branch(own.number) && fills::is_confirmed(view, &own, target)? {
            let detail = "A branch hands over the evidence of its own users, but cannot compare it";
            return Ok(Some(Check::new("evidence", Warn, detail).about(["not_compared"])));
        }
        let Some((ours, theirs)) = self.summary.zip(theirs) else {
            return failure(
                "too_old",
                "Preserved evidence does not reach it: update both sites, and accept the updates",
            );
        };
        if self.is_collecting {
            return failure(
                "collecting",
                "This site is still preserving evidence after a new hold, period or expiry: try again later",
            );
        }
        if ours != theirs && !theirs.includes(&ours, &summary(app, target, self.at_ms).await?.unwrap_or_default()) {
            app.sites.propose(Action::RefillExtensions(())).await?;
            return failure(
                "differs",
                "Its preserved evidence differs. The sites are exchanging all of it again: repeat the drill when they are in sync",
            );
        }
        Ok(Some(Check::new("evidence", Pass, "It has all preserved evidence of the common zones")))
    }
}
