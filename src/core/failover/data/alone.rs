//! A pair without a witness: when one of the two may go on although nobody votes.
//!
//! Nobody can tell a dead peer from a dead link. So both may be active in a partition; nothing is lost by that, the
//! tails are merged. What is checked here only makes it rare.

use super::{DataMember, Effect, Notice, PairingState, Standby, State, Timer, WaitingFor};
use crate::failover::Mutation;
use crate::failover::data::votes::Promotion;

impl DataMember {
    /// Waits for so long for the peer, before promoting itself is thought of. Only without a witness.
    pub(super) fn arm_promotion(&mut self, after_ms: u64) {
        if self.durable.witness.is_none() && self.durable.peer.is_some() {
            self.arm(Timer::PromoteAfter, after_ms);
        }
    }

    /// How long: twice as long when it does not know up to where an active acknowledged.
    pub(super) fn promotion_delay_ms(&self) -> u64 {
        self.settings.promote_after_ms * if self.durable.was_active || self.knows_enough() { 1 } else { 2 }
    }

    /// Whether it follows, and its log was compared up to where the active said that it had committed.
    fn knows_enough(&self) -> bool {
        let State::Standby(standby) = &self.state else { return false };
        standby.following && standby.matched.min(self.log.index) >= standby.told
    }

    /// Whether it was active when it stopped, and its own record says that the other node could not take over.
    fn resumes(&self) -> bool {
        let durable = &self.durable;
        let names_other = match durable.pairing.state {
            PairingState::Solo { epoch, .. } => epoch.member() != self.me,
            PairingState::Paired { .. } => durable.peer.is_some_and(|peer| durable.pairing.is_paired(self.me, peer)),
        };
        durable.was_active && durable.epoch.member() == self.me && !names_other
    }

    /// Whether its copy of the record is as fresh as the active's silence.
    pub(in crate::failover) const fn is_informed(&self) -> bool {
        matches!(self.state, State::Standby(Standby { informed: true, .. }))
    }

    /// The active may have gone on alone without this node hearing of it. Only its next heartbeat ends that doubt.
    pub(super) const fn lose_touch(&mut self) {
        if let State::Standby(standby) = &mut self.state {
            standby.informed = false;
        }
    }

    /// Whether it can show, without a vote, that it holds everything that was acknowledged.
    pub(super) fn has_proof(&self) -> bool {
        let is_paired = self.durable.peer.is_some_and(|peer| self.durable.pairing.is_paired(self.me, peer));
        self.durable.witness.is_none() && (self.resumes() || is_paired && self.is_informed() && self.knows_enough())
    }

    pub(super) fn peer_is_silent(&mut self) {
        if self.durable.witness.is_some() || self.durable.peer.is_none() {
            return;
        }
        match &mut self.state {
            State::Active(_) => return,
            State::Candidate => self.state = State::Standby(Standby { probing: true, ..Standby::default() }),
            State::Standby(standby) => standby.probing = true,
        }
        self.arm_promotion(self.settings.fail_after_ms);
        if let Some(why) = self.reason_to_wait() {
            self.stop_probing();
            self.wait_for(why);
        } else {
            self.emit(Effect::Probe);
        }
    }

    fn stop_probing(&mut self) {
        if let State::Standby(standby) = &mut self.state {
            standby.probing = false;
        }
    }

    /// Why it may not promote itself, whatever answers.
    fn reason_to_wait(&self) -> Option<WaitingFor> {
        let State::Standby(standby) = &self.state else { return Some(WaitingFor::AVote) };
        if self.leaves_it_to_others() {
            return Some(WaitingFor::AWholeLog);
        }
        let (pairing, peer) = (self.durable.pairing, self.durable.peer?);
        let solo = pairing.state.is_solo_of(self.me);
        if self.durable.was_active {
            return (!self.settings.auto_promote && !solo).then_some(WaitingFor::TheOperator);
        }
        if !pairing.is_paired(self.me, peer) && self.mutation != Some(Mutation::PromotesBehindSolo) {
            return Some(WaitingFor::TheOther);
        }
        // Long enough but not compared yet is no reason to wait for ever: that promotion is blind.
        if standby.following && self.log.index < standby.told {
            return Some(WaitingFor::Records);
        }
        (!self.settings.auto_promote).then_some(WaitingFor::TheOperator)
    }

    /// Tells once what is waited for.
    pub(super) fn wait_for(&mut self, why: WaitingFor) {
        if self.waiting != Some(why) {
            self.waiting = Some(why);
            self.notice(Notice::Waiting(why));
        }
    }

    pub(super) fn probed(&mut self, reference_answers: bool, peer_answers: bool) {
        let blind = !self.has_proof();
        match &mut self.state {
            State::Standby(standby) => {
                if std::mem::replace(&mut standby.probing, false) {
                    self.standby_probed((reference_answers, peer_answers), blind);
                }
            }
            State::Active(active) => {
                if std::mem::replace(&mut active.probing, false) {
                    let overdue = active.overdue;
                    self.active_probed(reference_answers, overdue);
                }
            }
            State::Candidate => {}
        }
    }

    fn standby_probed(&mut self, answers: (bool, bool), blind: bool) {
        if answers != (true, false) {
            // The silence may be the fault of this side or of the link, while the active goes on.
            self.lose_touch();
        }
        let may_be_behind = !self.is_informed() && !self.resumes();
        let why = match answers {
            (false, _) => Some(WaitingFor::Reference),
            (true, true) => Some(WaitingFor::PeerAlive),
            (true, false) => self.reason_to_wait().or(may_be_behind.then_some(WaitingFor::TheOther)),
        };
        match why {
            Some(why) => self.wait_for(why),
            None => self.take_over(Promotion { unvoted: true, blind, ..Promotion::default() }),
        }
    }

    fn active_probed(&mut self, reference_answers: bool, overdue: bool) {
        if !reference_answers {
            self.isolate();
            return self.arm(Timer::Lease, self.settings.lease_ms);
        }
        self.end_isolation();
        if overdue {
            self.record_solo();
        }
    }

    /// The standby is overdue, and there is nobody to ask: goes on alone, unless the fault seems to be on this side.
    pub(super) fn go_alone(&mut self) {
        if self.settings.reference {
            self.look_for_reference();
        } else {
            self.record_solo();
        }
    }

    pub(super) fn look_for_reference(&mut self) {
        let State::Active(active) = &mut self.state else { return };
        if self.settings.reference && !std::mem::replace(&mut active.probing, true) {
            self.emit(Effect::Probe);
        }
    }
}
