//! The background task: it opens the port, paces the signalling connections, moves and ends calls, and logs who is in them.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::Instant;

use futures_util::future::join_all;
use holdfast_api::ApiError;
use holdfast_base::clock::now_ms;
use holdfast_core::command::{Actor, Envelope};
use holdfast_core::failover::Member;
use holdfast_core::ids::UserId;
use holdfast_core::machine::has_fifth_rules;
use holdfast_core::rows::Role;
use holdfast_core::view::View;
use holdfast_core::voice_calls::commands::{Action, EndCall, MoveCall};
use holdfast_core::voice_calls::{self, OngoingCall};
use tokio::time::{sleep, timeout};

use crate::hosts::Hosts;
use crate::{Calls, limits};

pub(crate) fn move_to(call: &OngoingCall, host: Member) -> Action {
    Action::Move(MoveCall { generation: call.row.generation, host: host.into() })
}

impl Calls {
    /// Runs until the server stops.
    pub async fn run(self) {
        // Apart, because a proposal may wait for an election.
        self.app.stopping.run_until_cancelled(async { tokio::join!(self.send_pulses(), self.coordinate()) }).await;
        self.port.set_open(false);
    }

    /// Before this node stops: moves its calls, and waits a moment until their participants have followed.
    pub async fn hand_over(&self) {
        let (hosts, calls) = (Hosts::of(&self.app), self.ongoing());
        let Some((next, sfu)) = hosts.successor(hosts.own).zip(self.port.sfu()) else { return };
        let moved = async {
            let own = calls.iter().filter(|call| self.app.node.is_clustered() && hosts.is_hosting(&call.row));
            join_all(own.map(|call| self.propose(call, move_to(call, next)))).await;
            while sfu.load().participants > 0 {
                sleep(limits::COORDINATION).await;
            }
        };
        if timeout(limits::HAND_OVER_MAX, moved).await.is_err() {
            tracing::warn!(participants = sfu.load().participants, "stopping before all calls have moved");
        }
    }

    /// A state that cannot be read stops the node by itself.
    fn ongoing(&self) -> Vec<OngoingCall> {
        OngoingCall::list(self.app.node.projection(), None).unwrap_or_default()
    }

    fn is_enabled(&self) -> bool {
        voice_calls::settings(self.app.node.projection()).is_ok_and(|settings| settings.enabled)
    }

    /// Opens or closes the port as the settings say.
    pub(crate) fn update_port(&self) {
        self.port.set_open(self.is_enabled() && !self.app.stopping.is_cancelled());
        if let Some(cluster) = self.app.group.cluster() {
            cluster.set_lacks_media_port(self.port.failure().is_some());
        }
    }

    pub(crate) async fn propose(&self, call: &OngoingCall, action: Action) -> Result<(), ApiError> {
        let envelope = Envelope { actor: Some(Actor::system()), command: Some(action.on(call.channel, call.id)) };
        Ok(self.app.node.propose(&envelope).await?.outcome.map(drop)?)
    }

    /// Sends a pulse at every heartbeat, and at once when a route has changed.
    async fn send_pulses(&self) {
        let (mut due, mut generations) = (Instant::now(), HashSet::new());
        loop {
            let is_due = Instant::now() >= due;
            if is_due {
                due = Instant::now() + limits::PULSE;
                self.update_port();
                self.links.lock().retain(|_, permits| Arc::strong_count(permits) > 1);
            }
            if self.pulse.receiver_count() == 0 {
                sleep(limits::PULSE).await;
                continue;
            }
            let (hosts, current) =
                (Hosts::of(&self.app), self.ongoing().iter().map(|call| (call.id, call.row.generation)).collect());
            let has_moved_or_ended = !std::mem::replace(&mut generations, current).is_subset(&generations);
            if has_moved_or_ended || is_due || **self.pulse.borrow() != hosts {
                self.pulse.send_replace(Arc::new(hosts));
            }
            sleep(limits::COORDINATION).await;
        }
    }

    async fn coordinate(&self) {
        loop {
            let (calls, is_ongoing) = {
                // Under the lock, or the first arrival in a new call could be forgotten.
                let mut attendance = self.attendance.lock();
                let calls = self.ongoing();
                let ids: HashSet<_> = calls.iter().map(|call| call.id).collect();
                attendance.retain(|id, _| ids.contains(id));
                (calls, !ids.is_empty())
            };
            let hosts = if is_ongoing { Hosts::of(&self.app) } else { Hosts::default() };
            let mut proposals = Vec::new();
            for call in &calls {
                proposals
                    .extend(self.decide(&hosts, call).unwrap_or_default().map(|action| self.propose(call, action)));
            }
            let is_done = join_all(proposals).await.iter().all(Result::is_ok);
            sleep(if is_ongoing && is_done { limits::COORDINATION } else { limits::PULSE }).await;
        }
    }

    /// What this node has to log about a call now.
    fn decide(&self, hosts: &Hosts, call: &OngoingCall) -> Result<Option<Action>, ApiError> {
        let (view, leads, now) = (self.app.node.projection(), self.app.node.leads(), Instant::now());
        if call.site.is_some() {
            return Ok((leads && call.is_abandoned(view, now_ms())?).then_some(Action::Dismiss(())));
        }
        let host = hosts.host(&call.row);
        if let Some(next) = host.and_then(|host| hosts.substitute(host)).filter(|_| leads) {
            tracing::info!(call = %call.id, from = host, to = next, "moving a call");
            return Ok(Some(move_to(call, next)));
        }
        let mut all = self.attendance.lock();
        let attendance = all.entry(call.id).or_default();
        if !(hosts.is_hosting(&call.row) || leads && host.is_none()) {
            attendance.stop_hosting();
            return Ok(None);
        }
        attendance.host(|| call.record(view).unwrap_or_default().joined, &call.meeting, now);
        let empty_ms = if !self.is_enabled() {
            Some(0)
        } else if attendance.is_over(call.is_direct(view).unwrap_or(false), now) {
            attendance.since_last_departure().map(|time| time.as_millis() as u64)
        } else if !has_fifth_rules(view)? {
            return Ok(None);
        } else if let Some(change) = attendance.correct(&call.meeting.present, now) {
            return Ok(Some(change));
        } else if let Some(terms) = attendance.choices.unlogged(&call.meeting.rejoins) {
            return Ok(Some(Action::SetRejoin(terms)));
        } else {
            return Ok(next_host(view, call, attendance.awaits_starter(now))?.map(|user| Action::Appoint(user.0)));
        };
        tracing::info!(call = %call.id, "ending a call");
        Ok(Some(Action::End(EndCall { generation: call.row.generation, empty_ms })))
    }
}

/// Who follows a host who has left or may no longer speak: the participant who has been there longest. Guests come last.
fn next_host(view: &dyn View, call: &OngoingCall, awaits_starter: bool) -> Result<Option<UserId>, ApiError> {
    let host = call.host_user(view)?;
    let seat =
        |user| voice_calls::admit(view, user, call.channel, call.id).ok().filter(|(_, seat)| seat.write().is_ok());
    let stays = if call.meeting.present.contains(&host.0) {
        seat(host).is_some()
    } else {
        awaits_starter && !call.record(view)?.joined.contains(&host)
    };
    let candidates = call.meeting.present.iter().filter(|_| !stays).map(|user| UserId(*user));
    let ranked = candidates.filter_map(|user| Some((user, seat(user)?.1.role == Role::Guest)));
    Ok(ranked.min_by_key(|(_, is_guest)| *is_guest).map(|(user, _)| user))
}
