//! Whether a connection may be in its call. It is checked at the start and with every pulse.

use holdfast_api::{ApiError, App};
use holdfast_base::clock::now_ms;
use holdfast_core::access::Seat;
use holdfast_core::chat::apps;
use holdfast_core::ids::{SessionId, UserId};
use holdfast_core::sites;
use holdfast_core::voice_calls::{self, OngoingCall};
use holdfast_services::actions::Caller;
use holdfast_services::auth::authenticate;

use super::Arrival;
use super::socket::CallId;

pub(super) struct Credentials {
    pub(super) arrival: Arrival,
    pub(super) token: String,
    pub(super) site: Option<u32>,
    /// `None`: a test call.
    pub(super) call: Option<CallId>,
}

pub(super) struct Grant {
    pub(super) caller: Caller,
    pub(super) participants_max: u32,
    pub(super) call: Option<(OngoingCall, Seat)>,
}

impl Credentials {
    pub(super) fn check(&self, app: &App) -> Result<Grant, ApiError> {
        let view = app.node.projection();
        sites::require_meant(view, self.site)?;
        let identity = authenticate(view, &self.token, now_ms())?;
        ApiError::unless_ready(&identity)?;
        let user = UserId(identity.user.id);
        sites::admit_session(view, &identity.user, identity.session.id)?;
        if apps::owner_of(view, user.0)?.is_some() {
            apps::check_origin(view, user.0, self.arrival.foreign_origin.as_deref())?;
        }
        Ok(Grant {
            caller: Caller::signed_in(user, SessionId(identity.session.id), self.arrival.address),
            call: self.call.map(|call| voice_calls::admit(view, user, call.channel_id, call.id)).transpose()?,
            participants_max: voice_calls::require_enabled(view, user)?.participants_max,
        })
    }
}
