//! Orders a scrub and records the nodes' reports. The rows stay at their site; each node does the work for itself.

pub mod row;

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::audit::Act;
use crate::chat::{Context, Reply, Ruled};
use crate::command::Command;
use crate::command::facts::{Facts, Late, facts};
use crate::keys::Key;
use crate::refusal::RefusalCode;
use crate::rows::Pair;
use crate::view::{Direction, View, ViewError, ViewExt};
use crate::{feed, retention, sites};
use row::{NodeScrub, Scrub};

/// Start a scrub, or record its progress.
#[derive(Clone, PartialEq, prost::Message)]
pub struct ScrubCommand {
    /// What to do.
    #[prost(oneof = "Action", tags = "1, 2, 3")]
    pub action: Option<Action>,
}

/// What a [`ScrubCommand`] does.
#[derive(Clone, PartialEq, prost::Oneof)]
pub enum Action {
    /// Start one now. It replaces one that is running. It covers no removal after this time, in Unix milliseconds.
    #[prost(uint64, tag = "1")]
    Start(u64),
    /// Begin the week before the first automatic one.
    #[prost(message, tag = "2")]
    Schedule(()),
    /// Record a node's report.
    #[prost(message, tag = "3")]
    Report(NodeScrub),
}

impl Action {
    /// Starts a scrub that covers what the change feed no longer has. The proposer reads that, because no rule may depend on the feed's rows.
    pub fn start(view: &dyn View) -> Result<Self, ViewError> {
        Ok(Self::Start(feed::oldest_ms(view)?.unwrap_or(u64::MAX)))
    }
}

impl From<Action> for Command {
    fn from(action: Action) -> Self {
        Self::Scrub(Box::new(ScrubCommand { action: Some(action) }))
    }
}

pub(crate) const FACTS: Facts = facts("scrub", 6, Late::Overruled("a scrub refers to the log of the active node"));

/// The latest scrub.
pub fn latest(view: &dyn View) -> Result<Option<Arc<Scrub>>, ViewError> {
    Ok(view.row::<Scrub>(Key::Scrub)?.filter(|scrub| scrub.index > 0))
}

/// The last report of a node; an empty one if it has made none.
pub fn report(view: &dyn View, node: u32) -> Result<Arc<NodeScrub>, ViewError> {
    Ok(view.row(Key::NodeScrub(node.into()))?.unwrap_or_default())
}

/// The reports about this scrub.
pub fn reports(view: &dyn View, scrub: &Scrub) -> Result<Vec<Arc<NodeScrub>>, ViewError> {
    let all = view.rows::<NodeScrub>(Key::NodeScrub(0)..=Key::NodeScrub(u64::MAX), Direction::Up, usize::MAX)?;
    Ok(all.into_iter().map(|(_, report)| report).filter(|report| report.scrub == scrub.index).collect())
}

pub(crate) fn run(ctx: &mut Context<'_>, command: &ScrubCommand) -> Ruled<Reply> {
    ctx.require_fourth_rules()?;
    match command.action.as_ref().ok_or(RefusalCode::InvalidCommand)? {
        Action::Start(covers_ms) => start(ctx, ctx.now_ms.min(*covers_ms))?,
        _ if !ctx.actor.is_system() => return Err(RefusalCode::Forbidden.into()),
        Action::Schedule(()) if ctx.changes.row::<Scrub>(Key::Scrub)?.is_none() => {
            ctx.changes.put(Key::Scrub, Scrub { started_ms: ctx.now_ms, ..Scrub::default() })?;
        }
        // A report from beyond this entry is of a diverged tail.
        Action::Report(new) if new.applied > report(&ctx.changes, new.node)?.applied && new.applied < ctx.index => {
            ctx.changes.put(Key::NodeScrub(new.node.into()), new.clone())?;
        }
        Action::Schedule(()) | Action::Report(_) => {}
    }
    Ok(Reply::Done)
}

/// The nodes that have not finished a scrub. The next one must not give them more time.
fn unfinished(view: &dyn View, scrub: &Scrub) -> Result<BTreeMap<u32, u64>, ViewError> {
    let (pair, reports) = (view.row::<Pair>(Key::Pair)?.unwrap_or_default(), reports(view, scrub)?);
    let nodes = pair.members.iter().map(|member| member.number).chain(reports.iter().map(|report| report.node));
    let is_clean = |node| reports.iter().any(|report| report.node == node && report.reason.is_none());
    Ok(nodes.filter(|node| !is_clean(*node)).map(|node| (node, scrub.ordered_ms(node))).collect())
}

fn start(ctx: &mut Context<'_>, covers_ms: u64) -> Ruled<()> {
    if !ctx.actor.is_system() {
        ctx.require_admin()?;
    }
    let mut heard_ms = ctx.now_ms;
    for site in sites::numbers(sites::own(&ctx.changes)?.map_or(0, |site| site.peers())) {
        if let at_ms @ 1.. = sites::peer(&ctx.changes, site)?.heard_ms {
            heard_ms = heard_ms.min(at_ms);
        }
    }
    let (index, started_ms, previous) = (ctx.index, ctx.now_ms, latest(&ctx.changes)?);
    let first_ms = previous.as_ref().map_or(started_ms, |previous| previous.first_ms.min(started_ms));
    let unfinished = previous.map(|previous| unfinished(&ctx.changes, &previous)).transpose()?.unwrap_or_default();
    retention::sweep::clear_conflicts(ctx)?;
    ctx.changes.put(Key::Scrub, Scrub { index, started_ms, covers_ms, heard_ms, first_ms, unfinished })?;
    ctx.audit(Act { action: "scrub.start", kind: "scrub", target: 0, before: None, after: None });
    Ok(())
}

/// One row of each kind.
#[cfg(any(test, feature = "test-support"))]
pub(crate) fn samples() -> Vec<crate::samples::Sample> {
    let (reason, details) = (Some(row::ScrubReason::Leftovers.into()), vec!["quarantine".to_owned()]);
    let report = NodeScrub {
        node: 2,
        applied: 12,
        scrub: 9,
        reason,
        details,
        clean_before_ms: 5,
        files_ms: 31,
        log_end: 10,
        snapshot: 11,
        backed_up: 8,
    };
    vec![
        (
            "scrub",
            Key::Scrub,
            Scrub { index: 9, started_ms: 30, covers_ms: 20, heard_ms: 25, first_ms: 3, unfinished: [(2, 4)].into() }
                .into(),
        ),
        ("node_scrub", Key::NodeScrub(2), report.into()),
    ]
}
