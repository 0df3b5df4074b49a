//! What keeps a member from doing its part, and what follows: the others are told at once, an active whose disk does not answer
//! makes room for its standby, and nobody stands with a damaged log.

use super::solo::UNHEARD_BEATS_MAX;
use super::{DataMember, Effect, Mutation, Notice, State, Trouble};

impl DataMember {
    /// What is worst, for the others.
    pub(super) fn trouble(&self) -> Option<Trouble> {
        let deaf = self.durable.witness.is_some() && self.unheard_beats > UNHEARD_BEATS_MAX;
        let troubles = [
            (self.leaving, Trouble::Stopping),
            (self.hangs, Trouble::DiskHangs),
            (self.full, Trouble::DiskFull),
            (self.damaged, Trouble::Damaged),
            (deaf, Trouble::Deaf),
        ];
        troubles.into_iter().find_map(|(is_so, trouble)| is_so.then_some(trouble))
    }

    /// Whether another node is the better one to take over: this one knows of damage in its log, and the record does not say that it alone
    /// has everything. If both logs are damaged, votes decide, and the nodes are repaired in turn.
    pub(super) fn leaves_it_to_others(&self) -> bool {
        self.damaged
            && self.seen.peer_trouble != Some(Trouble::Damaged)
            && !self.durable.pairing.state.is_solo_of(self.me)
    }

    /// Whether it may take over when it is asked to.
    pub(super) fn may_stand(&self) -> bool {
        self.trouble().is_none_or(Trouble::may_be_active)
    }

    /// The own disk takes records again, or no more: told at once, so that nobody waits for this node's acks.
    pub(super) fn room(&mut self, full: bool) {
        self.announce |= std::mem::replace(&mut self.full, full) != full && !self.durable.removed;
    }

    /// The own log was found to be damaged, or is whole again.
    pub(super) fn log_is_damaged(&mut self, damaged: bool) {
        self.announce |= std::mem::replace(&mut self.damaged, damaged) != damaged && !self.durable.removed;
    }

    /// The own disk does not answer, or does again.
    pub(super) fn disk_hangs(&mut self, hangs: bool) {
        if std::mem::replace(&mut self.hangs, hangs) == hangs || self.durable.removed {
            return;
        }
        self.announce = true;
        if hangs {
            return self.stand_aside();
        }
        let State::Active(active) = &mut self.state else { return };
        if std::mem::take(&mut active.aside) {
            if !active.isolated {
                self.emit(Effect::Isolate(false));
            }
            self.notice(Notice::CameBack);
            self.try_commit();
        }
    }

    /// An active whose disk does not answer says that it is none, if the standby has everything: then that one stands at
    /// once. If it does not, nobody could take over, and people can at least read here. Looked at again with every heartbeat.
    pub(super) fn stand_aside(&mut self) {
        let State::Active(active) = &mut self.state else { return };
        let in_step = active.started > 0 && active.acked >= active.started && !active.solo && !active.forced;
        if !self.hangs || active.aside || !in_step || active.away {
            return;
        }
        active.aside = true;
        if !active.isolated {
            self.emit(Effect::Isolate(true));
        }
        self.notice(Notice::StoodAside);
        self.announce = true;
    }

    /// The peer says what keeps it from its part. This decides only for how long its acks are waited for: whether the active
    /// may go on alone is asked for and recorded as ever. It may come late, when the peer is well again already: then the next
    /// heartbeat takes it back.
    pub(super) fn peer_has(&mut self, trouble: Option<Trouble>) {
        self.seen.peer_trouble = trouble;
        let away = trouble.is_some_and(Trouble::is_away);
        let State::Active(active) = &mut self.state else { return };
        if std::mem::replace(&mut active.away, away) == away {
            return;
        }
        if self.mutation == Some(Mutation::GoodbyeEntitles) && away {
            active.solo = true;
            return self.try_commit();
        }
        if away {
            self.watch_acks();
        } else {
            // What it acknowledged before it went may be all there is.
            self.ask_paired();
        }
    }
}
