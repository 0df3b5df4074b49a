//! Why a machine did not join, reduced to the cases that need different advice.

use std::fmt::Display;
use std::path::Path;

use axum::http::StatusCode;
use holdfast_api::ApiError;
use holdfast_replication::invite::{InviteError, JoinError};

/// Why a machine did not join.
#[derive(Clone, Debug, thiserror::Error)]
#[error("{text}")]
pub struct JoinFailure {
    code: &'static str,
    text: String,
}

impl JoinFailure {
    pub(crate) fn new(code: &'static str, text: impl Into<String>) -> Self {
        Self { code, text: text.into() }
    }

    /// The data directory belongs to a server that was set up.
    #[must_use]
    pub fn in_use(data: &Path) -> Self {
        let data = data.display();
        let text = format!("{data} holds the messages of another installation: join with an empty data directory");
        Self::new("already_set_up", text)
    }

    /// This machine's disk or configuration is at fault.
    pub(crate) fn local(error: impl Display) -> Self {
        Self::new("join_failed", error.to_string())
    }
}

impl From<InviteError> for JoinFailure {
    fn from(error: InviteError) -> Self {
        // In the API, `invite_expired` is about a user's invite.
        let code = if matches!(error, InviteError::Expired { .. }) { "join_expired" } else { error.code() };
        Self::new(code, error.to_string())
    }
}

impl From<JoinError> for JoinFailure {
    fn from(error: JoinError) -> Self {
        let code = match error.code() {
            "invite_unknown" => "invite_unknown",
            "invite_rate_limited" => "invite_rate_limited",
            "pair_full" => "pair_full",
            "cluster_full" => "cluster_full",
            "peer_unreachable" | "peer_connect_timeout" => "join_unreachable",
            "peer_not_tls" | "peer_ca_unknown" | "peer_other_cluster" => "join_wrong_server",
            "peer_certificate_time" => "join_clock",
            "peer_protocol" | "peer_level" => "join_version",
            "join_too_slow" | "peer_handshake_timeout" | "peer_silent" | "peer_closed" | "peer_io" => {
                "join_interrupted"
            }
            _ => "join_failed",
        };
        Self::new(code, error.to_string())
    }
}

impl From<JoinFailure> for ApiError {
    fn from(failure: JoinFailure) -> Self {
        Self::new(StatusCode::CONFLICT, failure.code, "This machine cannot join the pair or cluster.")
            .with_detail(failure.text)
    }
}
