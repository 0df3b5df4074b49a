//! The `message_id` parameter of requests that name a message by its `seq`. It is in the query, which a node of release 0.2.0 ignores.

use holdfast_core::ids::{ChannelId, MessageId};
use holdfast_services::actions::messages::require_id;
use serde::Deserialize;
use utoipa::IntoParams;

use crate::extract::Authed;
use crate::{ApiError, App};

/// Which message the client means. Other parameters are ignored, as these routes always did.
#[derive(Clone, Copy, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct ExpectedMessage {
    /// The ID of the message with that `seq`. If it has another, the response is 409 `message_mismatch`.
    #[param(value_type = Option<String>)]
    message_id: Option<MessageId>,
}

impl ExpectedMessage {
    /// Refuses the request if another message is at this place.
    pub fn check(self, app: &App, user: &Authed, place: (ChannelId, u64)) -> Result<(), ApiError> {
        require_id(app.node.projection(), user.id(), place, self.message_id)
    }
}
