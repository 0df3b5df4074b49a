//! A signalling connection after its answer. It is idle until it joins, which it may only at the call's host.

use std::convert::Infallible;
use std::time::Instant;

use axum::http::StatusCode;
use holdfast_api::ApiError;
use holdfast_core::access;
use holdfast_core::ids::{MessageId, UserId};
use holdfast_core::limits::CALL_PARTICIPANTS_MAX;
use holdfast_core::rows::ChannelKind;
use holdfast_core::voice_calls::commands::Action;
use holdfast_services::actions::sign_in_rules;
use holdfast_sfu::{Connection, Control, Join, Lease, MediaError, Participant, Sending, Status};

use super::access::{Credentials, Grant};
use super::socket::{CallId, End, Notice, Request, Socket};
use super::{media_error, not_active};
use crate::attendance::Attendance;
use crate::choices::Orders;
use crate::hosts::Hosts;
use crate::{Calls, limits};

const MUTE: Orders = Orders { mute: true, stop_screen: false, is_replaced: false };
const STOP_SCREEN: Orders = Orders { mute: false, stop_screen: true, is_replaced: false };

/// A participant has continued a call in a group conversation, to add someone.
#[derive(Clone, Copy)]
pub(crate) struct Transfer {
    from: MessageId,
    to: CallId,
    by: UserId,
}

pub(super) struct Link<'a> {
    calls: &'a Calls,
    socket: &'a mut Socket,
    credentials: Credentials,
    media: Connection,
    /// What the client has been sent.
    shown: Status,
    joined: Option<(MessageId, UserId)>,
    has_hung_up: bool,
    lease_end: Instant,
}

impl<'a> Link<'a> {
    pub(super) fn new(calls: &'a Calls, socket: &'a mut Socket, credentials: Credentials, media: Connection) -> Self {
        Self {
            calls,
            socket,
            credentials,
            media,
            shown: Status::default(),
            joined: None,
            has_hung_up: false,
            lease_end: Instant::now(),
        }
    }

    pub(super) async fn run(mut self) -> Result<Infallible, End> {
        let (mut pulse, mut messages) = (self.calls.pulse.subscribe(), 0);
        let mut transfers = self.calls.transfers.subscribe();
        self.renew(&Hosts::of(&self.calls.app)).await?;
        loop {
            tokio::select! {
                // A transfer is followed by the end of its call, which a pulse would report first.
                biased;
                Ok(transfer) = transfers.recv() => self.announce(transfer).await?,
                _ = pulse.changed() => {
                    let hosts = pulse.borrow_and_update().clone();
                    messages = 0;
                    self.renew(&hosts).await?;
                }
                status = self.media.changed() => self.show(status.map_err(media_error)?).await?,
                request = self.socket.receive() => {
                    messages += 1;
                    if messages > limits::MESSAGES_PER_PULSE_MAX {
                        return Err(ApiError::too_many_changes(1).into());
                    }
                    self.handle(request?).await?;
                }
            }
        }
    }

    /// Checks access, extends the lease and sends the route. A node that has lost the call goes on forwarding until the lease
    /// ends, which covers the time until the participants have moved.
    async fn renew(&mut self, hosts: &Hosts) -> Result<(), End> {
        // The call does not wait for a participant who has lost access.
        let grant =
            self.credentials.check(&self.calls.app).inspect_err(|error| self.has_hung_up = error.is_refusal())?;
        let Some((call, seat)) = grant.call else { return Ok(()) };
        let route = hosts.route(&call.row);
        if route.hosting || self.joined.is_none() {
            self.lease_end = Instant::now() + limits::LEASE;
        }
        if route.hosting && is_in_use(&self.shown.participants) {
            sign_in_rules::note_activity(&self.calls.app.node, grant.caller.session());
        }
        self.media.renew(Lease { until: self.lease_end, may_send: seat.write().is_ok() });
        let host_user_id = call.host_user(self.calls.app.node.projection())?;
        self.socket.send(Notice::Route { route, host_user_id }).await
    }

    async fn show(&mut self, status: Status) -> Result<(), End> {
        let old = std::mem::replace(&mut self.shown, status);
        let new = &self.shown;
        let notices = [
            (new.mutes != old.mutes, Notice::Muted { kept: false }),
            (new.screen_replacements != old.screen_replacements, Notice::ScreenReplaced { stopped: false }),
            (new.screen_stops != old.screen_stops, Notice::ScreenReplaced { stopped: true }),
            (new.stalled != old.stalled, Notice::Stalled { stalled: new.stalled }),
            (new.participants != old.participants, Notice::Participants { items: &new.participants }),
            (new.slots != old.slots, Notice::Slots(&new.slots)),
        ];
        for (has_changed, notice) in notices {
            if has_changed {
                self.socket.send(notice).await?;
            }
        }
        Ok(())
    }

    async fn handle(&mut self, request: Request) -> Result<(), End> {
        let control = match request {
            Request::Join { device, rejoin, keep_mute, waited_ms, sending } if self.joined.is_none() => {
                return self.join(device, Arrival { rejoin, keep_mute, waited_ms }, sending).await;
            }
            Request::Hello { .. } | Request::Join { .. } => {
                return Err(ApiError::invalid_body("hello and join are sent once".to_owned()).into());
            }
            Request::State(sending) => {
                Control::Send(self.with_attendance(|all, user| all.choices.follow(user, sending)).unwrap_or(sending))
            }
            Request::View(view) => Control::View(view),
            // A host or moderator who has just lost that role stays in the call.
            Request::Mute { .. } | Request::MuteOthers | Request::StopScreen { .. } if !self.leads()? => {
                return self.socket.send(Notice::Ordered { accepted: false }).await;
            }
            Request::Mute { user_id } => {
                self.order(MUTE, |user, _| user.to_string() == user_id);
                Control::Mute(user_id)
            }
            Request::MuteOthers => {
                self.order(MUTE, |user, own| user != own);
                Control::MuteOthers
            }
            Request::StopScreen { user_id } => {
                self.order(STOP_SCREEN, |user, _| user.to_string() == user_id);
                Control::StopScreen(user_id)
            }
            Request::Transfer { call } => return Ok(self.transfer(call)?),
            Request::Leave => {
                self.has_hung_up = true;
                return Err(End::Closed);
            }
        };
        let is_order = matches!(control, Control::Mute(_) | Control::MuteOthers | Control::StopScreen(_));
        self.media.control(control).await.map_err(media_error)?;
        if is_order { self.socket.send(Notice::Ordered { accepted: true }).await } else { Ok(()) }
    }

    /// `None` before the join.
    fn with_attendance<T>(&self, work: impl FnOnce(&mut Attendance, UserId) -> T) -> Option<T> {
        let (call, user) = self.joined?;
        self.calls.attendance.lock().get_mut(&call).map(|attendance| work(attendance, user))
    }

    /// Keeps an order for participants whose connection is lost before they learn of it. `is_meant` gets each, and this user.
    fn order(&self, orders: Orders, is_meant: impl Fn(UserId, UserId) -> bool) {
        self.with_attendance(|attendance, own| {
            for user in attendance.users().into_iter().filter(|user| is_meant(*user, own)) {
                attendance.choices.order(user, orders);
            }
        });
    }

    fn leads(&self) -> Result<bool, ApiError> {
        let Grant { caller, call: Some((call, seat)), .. } = self.credentials.check(&self.calls.app)? else {
            return Ok(false);
        };
        Ok(call.is_led_by(self.calls.app.node.projection(), caller.user(), &seat)?)
    }

    /// Moves a direct call, or the group call that this user leads, to a group of this user. The request is ignored otherwise,
    /// because a site may not have that group yet.
    fn transfer(&self, to: CallId) -> Result<(), ApiError> {
        let (Some((from, by)), Some((call, _))) = (self.joined, self.credentials.check(&self.calls.app)?.call) else {
            return Ok(());
        };
        let view = self.calls.app.node.projection();
        let (source, target) = (access::channel(view, call.channel)?, access::channel(view, to.channel_id));
        if (source.kind() == ChannelKind::Direct || source.is_group() && self.leads()?)
            && target.is_ok_and(|target| target.is_group() && target.id != source.id && target.direct.contains(&by.0))
        {
            drop(self.calls.transfers.send(Transfer { from, to, by }));
        }
        Ok(())
    }

    async fn announce(&mut self, Transfer { from, to, by }: Transfer) -> Result<(), End> {
        let Some((_, user)) = self.joined.filter(|(call, _)| *call == from) else { return Ok(()) };
        if access::channel(self.calls.app.node.projection(), to.channel_id)?.direct.contains(&user.0) {
            self.socket.send(Notice::Transfer { call: to, by }).await?;
        }
        Ok(())
    }

    async fn join(&mut self, device: String, arrival: Arrival, said: Sending) -> Result<(), End> {
        let (Arrival { rejoin, keep_mute, waited_ms }, now_ms) = (arrival, holdfast_base::clock::now_ms());
        let app = &self.calls.app;
        let Grant { caller, participants_max, call } = self.credentials.check(app)?;
        let (call, _) = call.ok_or_else(|| ApiError::invalid_body("a test call cannot be joined".to_owned()))?;
        if !Hosts::of(app).is_hosting(&call.row) {
            return Err(not_active().into());
        }
        let (user, joined) = (caller.user(), call.record(app.node.projection())?.joined);
        let is_first = !joined.contains(&user);
        let (is_returning, due, keeps_mute) = {
            let (mut all, now) = (self.calls.attendance.lock(), Instant::now());
            let attendance = all.entry(call.id).or_default();
            attendance.host(|| joined, &call.meeting, now);
            if rejoin && attendance.has_left_earlier(user) {
                return Err(ApiError::new(
                    StatusCode::CONFLICT,
                    "call_away",
                    "You have left this call. Join it again.",
                )
                .into());
            }
            if rejoin && attendance.choices.is_displaced(user, &device)
                || attendance.choices.is_overtaken(user, &device, waited_ms, now_ms)
            {
                return Err(media_error(MediaError::Replaced).into());
            }
            let keeps_mute = keep_mute && !said.muted && attendance.choices.was_muted(user);
            (rejoin && attendance.awaits(user, now), attendance.choices.due(user, rejoin, said), keeps_mute)
        };
        let orders = Orders { mute: due.mute || keeps_mute, ..due };
        let (sending, own_device) = (orders.apply(said), device.clone());
        // A participant keeps their place, also if the limit was lowered or someone else has joined meanwhile.
        let participants_max = if is_returning { CALL_PARTICIPANTS_MAX } else { participants_max };
        let join = Join { room: call.id.0, user: user.to_string().into(), device, rejoin, participants_max, sending };
        self.media.join(join).await.map_err(media_error)?;
        self.calls.attendance.lock().entry(call.id).or_default().arrive(user);
        self.joined = Some((call.id, user));
        self.with_attendance(|attendance, _| {
            attendance.choices.join(user, &own_device, said, orders);
            if !rejoin {
                attendance.choices.set_chosen(user, now_ms.saturating_sub(waited_ms));
            }
        });
        if orders.mute {
            self.socket.send(Notice::Muted { kept: keeps_mute }).await?;
        }
        if orders.stop_screen {
            self.socket.send(Notice::ScreenReplaced { stopped: !orders.is_replaced }).await?;
        }
        if is_first {
            app.act(caller, Action::Join(()).on(call.channel, call.id)).await?;
        }
        Ok(())
    }
}

/// How a join came about; the fields are those of [`Request::Join`].
#[derive(Clone, Copy)]
struct Arrival {
    rejoin: bool,
    keep_mute: bool,
    waited_ms: u64,
}

impl Drop for Link<'_> {
    fn drop(&mut self) {
        if let Some((call, user)) = self.joined
            && let Some(attendance) = self.calls.attendance.lock().get_mut(&call)
        {
            attendance.depart(user, self.has_hung_up, Instant::now());
        }
    }
}

/// Whether a call counts as activity. A forgotten one must not keep an idle session signed in.
fn is_in_use(participants: &[Participant]) -> bool {
    participants.len() > 1 && participants.iter().any(|one| one.speaking || one.sending.camera || one.sending.screen)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_call_is_activity_only_with_company_and_speech_or_video() {
        let participant = |speaking, screen| Participant {
            user_id: "1".into(),
            sending: Sending { muted: false, camera: false, screen, hand: false },
            connected: true,
            speaking,
            poor_line: false,
            may_send: true,
        };
        assert!(!is_in_use(&[participant(true, true)]));
        for (speaking, screen, expected) in [(false, false, false), (true, false, true), (false, true, true)] {
            assert_eq!(is_in_use(&[participant(false, false), participant(speaking, screen)]), expected);
        }
    }
}
