//! The next step of a rolling update. Pure: the leader asks again and again, so a new leader continues what the last one began.
//!
//! - Nothing is switched before every node has checked the bundle.
//! - One node at a time, and only while all are in sync; the leader is last.
//! - After a failure, every node that was told to update goes back, as long as the others can do without it.

use holdfast_core::cluster::{Rollout, RolloutPhase};
use serde::Deserialize;

use super::files::{Run, RunState};
use super::limits::ROLLOUT_TURN_MS_MAX;
use super::trouble::Trouble;
use super::view::Prepared;

/// What a node says of its updates.
#[derive(Clone, Debug, Deserialize)]
pub(super) struct Said {
    pub(super) version: String,
    pub(super) run: Option<Run>,
    pub(super) prepared: Option<Prepared>,
}

/// One node, as the leader sees it.
#[derive(Clone, Debug)]
pub(super) struct Seen {
    pub(super) number: u32,
    pub(super) is_leader: bool,
    pub(super) is_voter: bool,
    /// In sync, with all its files.
    pub(super) is_ready: bool,
    /// Its restart would not cost a majority that there is now.
    pub(super) may_stop: bool,
    /// When it last advanced in starting or catching up, in Unix milliseconds.
    pub(super) progress_ms: u64,
    /// `None`: it does not answer.
    pub(super) said: Option<Said>,
}

fn failing(rollout: &Rollout, phase: RolloutPhase, node: u32, trouble: &Trouble) -> Rollout {
    let earlier = if rollout.error.is_empty() { String::new() } else { format!("{}; then ", rollout.error) };
    let (error_code, error) = (trouble.code.clone(), format!("{earlier}node {node}: {}", trouble.text));
    Rollout { phase: phase.into(), turn: 0, error_code, error, ..rollout.clone() }
}

/// The row after the next step; `None`: there is none to take now.
pub(super) fn next(rollout: &Rollout, nodes: &[Seen], now_ms: u64) -> Option<Rollout> {
    let enter = |phase: RolloutPhase| Some(Rollout { phase: phase.into(), ..rollout.clone() });
    let is_new = |node: &&Seen| node.said.as_ref().is_some_and(|said| said.version == rollout.to);
    let turn_of =
        |node: &Seen| Rollout { turn: node.number, turn_ms: now_ms.max(rollout.turn_ms + 1), ..rollout.clone() };
    let first = |nodes: Vec<&Seen>| nodes.into_iter().min_by_key(|node| (node.is_leader, node.is_voter)).map(turn_of);
    match rollout.phase() {
        phase if !phase.is_running() => None,
        _ if rollout.turn > 0 => after_turn(rollout, nodes, now_ms),
        RolloutPhase::Preparing | RolloutPhase::Updating if rollout.cancelled => enter(RolloutPhase::RollingBack),
        RolloutPhase::Preparing => {
            let prepared =
                |node: &Seen| node.said.as_ref()?.prepared.clone().filter(|it| it.rollout_ms == rollout.started_ms);
            match nodes.iter().find_map(|node| Some((node.number, prepared(node)?.error?))) {
                Some((node, trouble)) => Some(failing(rollout, RolloutPhase::Failed, node, &trouble)),
                None => enter(RolloutPhase::Updating).filter(|_| nodes.iter().all(|node| prepared(node).is_some())),
            }
        }
        RolloutPhase::Updating if nodes.iter().any(|node| !node.is_ready || node.said.is_none()) => None,
        RolloutPhase::Updating => match first(nodes.iter().filter(|node| !is_new(node)).collect()) {
            Some(next) => Some(Rollout { begun: [&rollout.begun[..], &[next.turn]].concat(), ..next }),
            None => enter(RolloutPhase::Done),
        },
        _ => {
            let begun = || nodes.iter().filter(|node| rollout.begun.contains(&node.number));
            let is_idle = |node: &&Seen| {
                node.said
                    .as_ref()
                    .is_some_and(|said| said.run.as_ref().is_none_or(|run| run.state != RunState::Running))
            };
            if begun().all(|node| is_idle(&node) && !is_new(&node)) {
                return enter(RolloutPhase::RolledBack);
            }
            first(begun().filter(|node| is_idle(node) && is_new(node) && node.may_stop).collect())
        }
    }
}

/// Ends the current turn once its outcome is known.
fn after_turn(rollout: &Rollout, nodes: &[Seen], now_ms: u64) -> Option<Rollout> {
    let is_forward = rollout.phase() == RolloutPhase::Updating;
    let fail = |trouble: &Trouble| {
        Some(failing(
            rollout,
            if is_forward { RolloutPhase::RollingBack } else { RolloutPhase::Failed },
            rollout.turn,
            trouble,
        ))
    };
    let over = Some(Rollout { turn: 0, ..rollout.clone() });
    let Some(node) = nodes.iter().find(|node| node.number == rollout.turn) else { return over };
    let run = node.said.as_ref().and_then(|said| said.run.as_ref()).filter(|run| run.started_ms == rollout.turn_ms);
    match run.map(|run| (run.state, &run.error)) {
        Some((RunState::Done, _)) if node.is_ready || rollout.cancelled && is_forward => over,
        Some((RunState::Failed | RunState::WentBack, trouble)) => {
            fail(&trouble.clone().unwrap_or_else(|| Trouble::new("update_failed", "the update failed")))
        }
        _ if now_ms > rollout.turn_ms.max(node.progress_ms) + ROLLOUT_TURN_MS_MAX => {
            let text = format!("it is not in sync, and made no progress for {} minutes", ROLLOUT_TURN_MS_MAX / 60_000);
            fail(&Trouble::new("update_not_ready", text))
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::super::files::Step;
    use super::*;

    /// Three prepared nodes on version 1, of which node 1 leads, and their update to version 2.
    fn start() -> (Rollout, Vec<Seen>) {
        let said = Said { version: "1".into(), run: None, prepared: Some(Prepared { rollout_ms: 5, error: None }) };
        let node = |number| Seen {
            number,
            is_leader: number == 1,
            is_voter: true,
            is_ready: true,
            may_stop: true,
            progress_ms: 0,
            said: Some(said.clone()),
        };
        (Rollout { started_ms: 5, to: "2".into(), ..Rollout::default() }, (1..=3).map(node).collect())
    }

    /// Takes steps until there is none, and gives the turns. The run of node `failing` goes back.
    fn run(rollout: &mut Rollout, nodes: &mut [Seen], failing: u32) -> Vec<u32> {
        let mut turns = Vec::new();
        while let Some(after) = next(rollout, nodes, 10) {
            *rollout = after;
            let Some(node) = nodes.iter_mut().find(|node| node.number == rollout.turn) else { continue };
            let state = if node.number == failing { RunState::WentBack } else { RunState::Done };
            let said = node.said.as_mut().unwrap();
            said.version =
                if state == RunState::Done && rollout.phase() == RolloutPhase::Updating { "2" } else { "1" }.into();
            let (from, to, started_ms) = (String::new(), String::new(), rollout.turn_ms);
            said.run = Some(Run {
                state,
                step: Step::Watching,
                from,
                to,
                started_ms,
                ended_ms: None,
                error: None,
                system: None,
            });
            turns.push(node.number);
        }
        turns
    }

    #[test]
    fn followers_come_first_and_a_rollback_takes_the_same_order() {
        let (mut rollout, mut nodes) = start();
        nodes[2].is_voter = false;
        assert_eq!((run(&mut rollout, &mut nodes, 0), rollout.phase()), (vec![3, 2, 1], RolloutPhase::Done));
        rollout.set_phase(RolloutPhase::RollingBack);
        assert_eq!((run(&mut rollout, &mut nodes, 0), rollout.phase()), (vec![3, 2, 1], RolloutPhase::RolledBack));
    }

    #[test]
    fn a_node_that_does_not_get_ready_takes_the_others_back() {
        let (mut rollout, mut nodes) = start();
        assert_eq!((run(&mut rollout, &mut nodes, 3), rollout.phase()), (vec![2, 3, 2], RolloutPhase::RolledBack));
        assert_eq!(rollout.error, "node 3: the update failed");
    }

    #[test]
    fn nothing_is_switched_while_a_node_is_not_prepared_or_not_in_sync() {
        let (mut rollout, mut nodes) = start();
        nodes[1].said.as_mut().unwrap().prepared.as_mut().unwrap().rollout_ms = 4;
        assert_eq!(next(&rollout, &nodes, 10), None);
        nodes[2].said.as_mut().unwrap().prepared.as_mut().unwrap().error = Some(Trouble::new("update_no_room", "full"));
        assert_eq!((run(&mut rollout, &mut nodes, 0), rollout.phase()), (vec![], RolloutPhase::Failed));
        let (mut rollout, mut nodes) = start();
        nodes[2].is_ready = false;
        assert_eq!((run(&mut rollout, &mut nodes, 0), rollout.phase()), (vec![], RolloutPhase::Updating));
        rollout.cancelled = true;
        assert_eq!((run(&mut rollout, &mut nodes, 0), rollout.phase()), (vec![], RolloutPhase::RolledBack));
    }

    #[test]
    fn a_silent_node_ends_the_update_and_a_rollback_waits_for_it_and_keeps_the_majority() {
        let (rollout, mut nodes) = start();
        let rollout =
            Rollout { phase: RolloutPhase::Updating.into(), turn: 3, turn_ms: 10, begun: vec![2, 3], ..rollout };
        (nodes[2].said, nodes[1].may_stop) = (None, false);
        nodes[1].said.as_mut().unwrap().version = "2".into();
        assert_eq!(next(&rollout, &nodes, 10 + ROLLOUT_TURN_MS_MAX), None);
        let late = next(&rollout, &nodes, 11 + ROLLOUT_TURN_MS_MAX).unwrap();
        assert_eq!((late.phase(), next(&late, &nodes, 0)), (RolloutPhase::RollingBack, None));
        nodes[2].progress_ms = 9 * ROLLOUT_TURN_MS_MAX;
        assert_eq!(next(&rollout, &nodes, 10 * ROLLOUT_TURN_MS_MAX), None, "it is still rebuilding its state");
    }
}
