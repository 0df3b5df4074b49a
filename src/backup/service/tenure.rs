//! The time for which a comparison with the backup targets, or an admin's waiver of it, holds. It ends with the node's epoch or role, and
//! when the clock jumps: a machine snapshot with memory is resumed without a start.

use holdfast_core::retention::row::RetentionState;
use holdfast_replication::limits::CLOCK_JUMP_MS;

/// The times are in Unix milliseconds.
pub(super) struct Tenure {
    /// The epoch, and whether the node leads.
    role: (u64, bool),
    /// When it was noticed.
    pub(super) begun_ms: u64,
    /// The earliest time at which it may have begun.
    since_ms: u64,
    seen_ms: u64,
    /// When a run was last requested, and last done; `None` without holds and periods.
    run: Option<(u64, u64)>,
    /// An admin has requested a run since it began.
    pub(super) is_waived: bool,
    has_doubt: bool,
}

fn run_of(state: Option<&RetentionState>) -> Option<(u64, u64)> {
    state.map(|state| (state.requested_ms, state.run_ms))
}

impl Tenure {
    pub(super) fn new(role: (u64, bool), state: Option<&RetentionState>, now_ms: u64) -> Self {
        Self {
            role,
            begun_ms: now_ms,
            since_ms: now_ms,
            seen_ms: now_ms,
            run: run_of(state),
            is_waived: false,
            has_doubt: false,
        }
    }

    /// A waiver does not cover a sign of a rollback that appears after it.
    pub(super) fn note_new_doubt(&mut self) {
        (self.is_waived, self.has_doubt) = (false, true);
    }

    /// Follows whether any target shows such a sign.
    pub(super) fn note_doubt(&mut self, has_doubt: bool) {
        if has_doubt && !self.has_doubt {
            self.note_new_doubt();
        }
        self.has_doubt = has_doubt;
    }

    /// Called at least every few seconds. Returns whether the clock has jumped.
    pub(super) fn follow(&mut self, role: (u64, bool), state: Option<&RetentionState>, now_ms: u64) -> bool {
        let has_jumped = now_ms.abs_diff(self.seen_ms) > CLOCK_JUMP_MS;
        if has_jumped || role != self.role {
            (self.role, self.begun_ms, self.since_ms, self.is_waived) = (role, now_ms, self.seen_ms.min(now_ms), false);
        }
        // The first hold or period sets the time of a request too.
        if let Some(((requested_ms, run_ms), (was_requested_ms, was_run_ms))) = run_of(state).zip(self.run) {
            // A request clears the time of the last run. Its own time also falls without one, when the clock is set back.
            let is_requested = requested_ms > was_requested_ms || run_ms == 0 && was_run_ms != 0;
            self.is_waived |= is_requested && requested_ms >= self.since_ms;
        }
        (self.run, self.seen_ms) = (run_of(state), now_ms);
        has_jumped
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LEADS: (u64, bool) = (2, true);
    const NOW_MS: u64 = 1_000_000;

    fn state(requested_ms: u64, run_ms: u64) -> RetentionState {
        RetentionState { requested_ms, run_ms, ..RetentionState::default() }
    }

    #[test]
    fn a_request_from_before_the_start_is_no_waiver_when_the_clock_is_behind_it() {
        let old = state(2 * NOW_MS, 2 * NOW_MS);
        let mut tenure = Tenure::new(LEADS, Some(&old), NOW_MS);
        for seen in [old, state(NOW_MS + 1, 2 * NOW_MS)] {
            tenure.follow(LEADS, Some(&seen), NOW_MS + 1);
            assert!(!tenure.is_waived);
        }
        tenure.follow(LEADS, Some(&state(NOW_MS + 2, 0)), NOW_MS + 2);
        assert!(tenure.is_waived);
    }

    #[test]
    fn the_first_hold_or_period_is_no_waiver() {
        let mut tenure = Tenure::new(LEADS, None, NOW_MS);
        tenure.follow(LEADS, Some(&state(NOW_MS + 1, 0)), NOW_MS + 1);
        assert!(!tenure.is_waived);
    }

    #[test]
    fn a_waiver_ends_with_the_role_and_when_the_clock_jumps_either_way() {
        let jump = CLOCK_JUMP_MS + 1;
        for (role, now_ms) in [((3, true), NOW_MS), (LEADS, NOW_MS + jump), (LEADS, NOW_MS - jump)] {
            let (mut tenure, requested) = (Tenure::new(LEADS, Some(&state(1, 1)), NOW_MS), state(NOW_MS, 0));
            assert!(!tenure.follow(LEADS, Some(&requested), NOW_MS) && tenure.is_waived);
            assert_eq!(tenure.follow(role, Some(&requested), now_ms), role == LEADS);
            assert!(!tenure.is_waived);
        }
    }
}
