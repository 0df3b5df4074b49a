//! How updates stand, as people and programs see it.

use holdfast_core::cluster::{Rollout, RolloutPhase};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::bundle::Bundle;
use super::files::Run;
use super::trouble::Trouble;

/// Updates of this server.
#[derive(Clone, Debug, Serialize, ToSchema)]
#[schema(as = Update)]
pub(crate) struct UpdateView {
    /// The version that runs.
    pub(crate) version: String,
    /// What it was built from; empty when nobody said.
    pub(crate) build: String,
    /// `managed`: it can be replaced here; `package`: the package manager does that; `by_hand`: somebody copied it.
    pub(crate) installed: &'static str,
    /// Where new versions are looked for; empty: nowhere.
    pub(crate) mirror: String,
    /// The version that waits to be installed.
    pub(crate) offered: Option<Offered>,
    /// The latest run.
    pub(crate) run: Option<Run>,
    /// The version to which one can still go back.
    pub(crate) before: Option<String>,
    /// Whether nothing is held back any more for the sake of the version before.
    pub(crate) accepted: bool,
    /// In a cluster: the latest rolling update.
    pub(crate) rollout: Option<RolloutView>,
    /// In a cluster: how this node's preparation for it has ended.
    pub(crate) prepared: Option<Prepared>,
}

/// A rolling update of a cluster.
#[derive(Clone, Debug, Serialize, ToSchema)]
#[schema(as = UpdateRollout)]
pub(crate) struct RolloutView {
    /// How far it is.
    phase: RolloutPhase,
    /// The version that ran when it began.
    from: String,
    /// The version that is wanted.
    to: String,
    /// When it began, in Unix milliseconds.
    started_ms: u64,
    /// The node whose turn it is; null: none, as while it waits until all nodes are in sync.
    node: Option<u32>,
    /// The nodes that were told to update, in that order.
    nodes: Vec<u32>,
    /// An admin has asked for a rollback.
    cancelled: bool,
    /// Why it failed or is rolled back.
    error: Option<Trouble>,
}

impl From<Rollout> for RolloutView {
    fn from(rollout: Rollout) -> Self {
        let phase = rollout.phase();
        let Rollout { from, to, started_ms, turn, begun: nodes, cancelled, error_code: code, error: text, .. } =
            rollout;
        let error = (!code.is_empty()).then_some(Trouble { code, text });
        Self { phase, from, to, started_ms, node: (turn > 0).then_some(turn), nodes, cancelled, error }
    }
}

/// A node has fetched and checked the bundle of a rolling update, and made the backup if that is its job.
#[derive(Clone, Debug, Deserialize, Serialize, ToSchema)]
#[schema(as = UpdatePrepared)]
pub(crate) struct Prepared {
    /// `started_ms` of that update.
    pub(super) rollout_ms: u64,
    /// What went wrong.
    pub(super) error: Option<Trouble>,
}

/// A version that waits to be installed.
#[derive(Clone, Debug, Serialize, ToSchema)]
#[schema(as = UpdateOffered)]
pub(crate) struct Offered {
    /// The version.
    pub(crate) version: String,
    /// What it was built from.
    pub(crate) build: String,
    /// The day of its release.
    pub(crate) released: String,
    /// The bundle's length.
    pub(crate) bytes: u64,
    /// The name of the key that has signed it.
    pub(crate) signed_by: String,
    /// Whether it is newer than the one that runs.
    pub(crate) newer: bool,
    /// What was looked at before anything changes.
    pub(crate) checks: Vec<Check>,
}

/// One thing that was looked at.
#[derive(Clone, Debug, Serialize, ToSchema)]
#[schema(as = UpdateCheck)]
pub(crate) struct Check {
    /// `signature`, `room`, `version`, `backup` or `pair`.
    pub(crate) code: &'static str,
    /// Whether it is in order.
    pub(crate) ok: bool,
    /// For people.
    pub(crate) text: String,
}

/// What was looked at, with why something is in the way.
pub(super) type Checked = Vec<(&'static str, Result<String, Trouble>)>;

impl Offered {
    pub(super) fn new(bundle: &Bundle, own: &str, checked: Checked) -> Self {
        let release = bundle.release.clone();
        let checks = checked.into_iter().map(|(code, found)| {
            let ok = found.is_ok();
            Check { code, ok, text: found.unwrap_or_else(|trouble| trouble.text) }
        });
        Self {
            newer: release.against(own).is_gt(),
            version: release.version,
            build: release.build,
            released: release.released,
            bytes: bundle.bytes,
            signed_by: bundle.signed_by.clone(),
            checks: checks.collect(),
        }
    }
}
