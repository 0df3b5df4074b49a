//! The retention rule that members see. It never depends on a hold.

use axum::extract::State;
use holdfast_base::clock::now_ms;
use holdfast_core::ids::ChannelId;
use holdfast_core::retention::policy::Chain;
use holdfast_core::retention::row::RetentionPeriods;
use holdfast_core::view::{View, ViewError};
use serde::Serialize;
use utoipa::ToSchema;

use super::channels::readable;
use crate::extract::{Authed, Place};
use crate::{ApiError, App, Problem};

/// An approved change that has not taken effect.
#[derive(Debug, Serialize, ToSchema)]
pub struct RetentionChange {
    /// When it does, in Unix milliseconds.
    from_ms: u64,
    /// The periods from then on.
    periods: RetentionPeriods,
}

/// How long a conversation's messages are kept.
#[derive(Debug, Serialize, ToSchema)]
pub struct ChannelRetention {
    /// The periods now.
    pub periods: RetentionPeriods,
    /// The next change.
    #[schema(required = true)]
    pub next: Option<RetentionChange>,
}

impl ChannelRetention {
    /// The rule of a channel or another target.
    ///
    /// # Errors
    /// A failing state.
    pub fn of(view: &dyn View, target: u64) -> Result<Self, ViewError> {
        let (chain, now_ms) = (Chain::of(view, target)?, now_ms());
        let next = chain.next_change_ms(now_ms).map(|from_ms| RetentionChange { from_ms, periods: chain.at(from_ms) });
        Ok(Self { periods: chain.at(now_ms), next })
    }
}

/// How long a conversation's messages are kept.
#[utoipa::path(get, path = "/channels/{channel_id}/retention", tag = "channels", params(("channel_id" = String, Path)),
    security(("bearer" = [])), responses((status = 200, body = ChannelRetention), (status = "4XX", body = Problem)))]
pub(crate) async fn rule(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<ChannelId>,
) -> Result<axum::Json<ChannelRetention>, ApiError> {
    let channel = readable(&app, &user, id)?.channel.id;
    Ok(axum::Json(ChannelRetention::of(app.node.projection(), channel)?))
}
