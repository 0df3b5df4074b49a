//! The call settings, and the state of this node's media port.

use axum::extract::State;
use holdfast_api::extract::{Admin, Auditor, IfMatchUnlessOperator, Json};
use holdfast_api::{ApiError, Problem};
use holdfast_core::limits::{CALL_PARTICIPANTS_MAX, VOICE_CALLS_MAX};
use holdfast_core::voice_calls::row::CallSettings;
use holdfast_core::voice_calls::{self, OngoingCall};
use serde::Serialize;
use utoipa::ToSchema;

use crate::Calls;

/// The call settings of this site, and their effect.
#[derive(Serialize, ToSchema)]
pub(crate) struct CallsStatus {
    /// For `If-Match`.
    version: u64,
    /// Calls are on.
    enabled: bool,
    /// The limit on calls at once.
    calls_max: u32,
    /// The limit on participants of one call.
    participants_max: u32,
    /// Bots and the users of apps may take part.
    allow_apps: bool,
    /// The calls in progress at this site.
    calls: usize,
    /// The node that answers.
    node: MediaStatus,
}

/// The media port of a node.
#[derive(Serialize, ToSchema)]
pub(crate) struct MediaStatus {
    /// Its address and port, for UDP and TCP.
    listen: String,
    /// The server listens there. Only a test call shows whether browsers reach it.
    open: bool,
    /// Why it cannot be opened.
    #[schema(required = true)]
    error: Option<String>,
    /// The addresses that browsers try, beside that of their page.
    addresses: Vec<String>,
    /// The calls that have participants here.
    calls: usize,
    /// Their participants.
    participants: usize,
    /// Those of them on TCP, because UDP is blocked.
    tcp_participants: usize,
}

async fn addresses(calls: &Calls) -> Vec<String> {
    calls.addresses.list(None, false).await.iter().map(ToString::to_string).collect()
}

fn describe(calls: &Calls, addresses: Vec<String>) -> Result<axum::Json<CallsStatus>, ApiError> {
    let view = calls.app.node.projection();
    let CallSettings { version, enabled, calls_max, participants_max, allow_apps } = voice_calls::settings(view)?;
    let load = calls.port.sfu().map(|sfu| sfu.load());
    let holdfast_sfu::Load { rooms, participants, tcp_participants } = load.unwrap_or_default();
    let node = MediaStatus {
        listen: calls.port.listen.to_string(),
        open: load.is_some(),
        error: calls.port.failure().map(|(_, error)| error),
        addresses,
        calls: rooms,
        participants,
        tcp_participants,
    };
    let calls = OngoingCall::list(view, None)?.iter().filter(|call| enabled && call.site.is_none()).count();
    Ok(axum::Json(CallsStatus { version, enabled, calls_max, participants_max, allow_apps, calls, node }))
}

impl Calls {
    /// The response of `GET /admin/calls` without addresses, for the doctor; null if the state fails.
    #[must_use]
    pub fn status(&self) -> serde_json::Value {
        serde_json::json!(describe(self, Vec::new()).ok().map(|status| status.0))
    }
}

/// The call settings and the media port.
#[utoipa::path(get, path = "/admin/calls", tag = "calls", security(("bearer" = [])),
    responses((status = 200, body = CallsStatus), (status = "4XX", body = Problem)))]
pub(crate) async fn get(State(calls): State<Calls>, _: Auditor) -> Result<axum::Json<CallsStatus>, ApiError> {
    calls.update_port();
    describe(&calls, addresses(&calls).await)
}

/// Replaces the call settings of this site. Turning calls off ends those in progress; a lower limit does not.
#[utoipa::path(put, path = "/admin/calls", tag = "calls", request_body = CallSettings, security(("bearer" = [])),
    params(("If-Match" = String, Header, description = "The version in quotes")),
    responses((status = 200, body = CallsStatus), (status = "4XX", body = Problem)))]
pub(crate) async fn put(
    State(calls): State<Calls>,
    Admin(caller): Admin,
    IfMatchUnlessOperator(version): IfMatchUnlessOperator,
    Json(body): Json<CallSettings>,
) -> Result<axum::Json<CallsStatus>, ApiError> {
    for (field, value, min, max) in [
        ("calls_max", body.calls_max, 1, VOICE_CALLS_MAX),
        ("participants_max", body.participants_max, 2, CALL_PARTICIPANTS_MAX),
    ] {
        if !(min..=max).contains(&value) {
            return Err(ApiError::invalid_body(format!("{field} must be from {min} to {max}")).with_field(field));
        }
    }
    let version = version.unwrap_or(voice_calls::settings(calls.app.node.projection())?.version);
    let changed = calls.app.act(caller, CallSettings { version, ..body }.into()).await;
    calls.update_port();
    let status = describe(&calls, addresses(&calls).await)?;
    match changed {
        Err(error) if error.code() == "stale_version" => Err(error.with_current(serde_json::to_value(status.0).ok())),
        changed => changed.map(|_| status),
    }
}
