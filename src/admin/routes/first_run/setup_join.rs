//! First run as a member of a pair: whoever has the setup code, or is at the admin socket, may join with an invitation instead of
//! creating an organisation. The invitation is used and not kept.

use axum::Extension;
use axum::extract::State;
use holdfast_api::extract::{ClientAddress, Json};
use holdfast_api::{ApiError, AtMachine, Problem};
use holdfast_base::address::WebAddress;
use holdfast_base::clock::now_ms;
use holdfast_replication::PairSettings;
use holdfast_replication::invite::Invitation;
use holdfast_replication::pki::PairPki;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::setup_restore::{blocking, running};
use crate::AdminState;
use crate::joining::{self, JoinFailure, MemberOptions};
use crate::routes::replication::pair::InvitedKind;

/// A request to join a pair.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(as = SetupJoinRequest)]
pub(crate) struct JoinRequest {
    /// The setup code or the token of the setup link. Not needed on the admin socket.
    #[serde(default)]
    token: String,
    /// What this machine is to become.
    kind: InvitedKind,
    /// The invitation from the active node.
    invitation: String,
    /// The display name of this machine; by default its host name.
    #[serde(default)]
    name: Option<String>,
    /// The URL at which users reach a standby; by default from its configuration.
    #[serde(default)]
    public_url: Option<String>,
}

impl JoinRequest {
    fn invitation(&self) -> Result<Invitation, JoinFailure> {
        Ok(Invitation::parse(&self.invitation, self.kind.into(), now_ms())?)
    }
}

/// The pair that an invitation leads to.
#[derive(Serialize, ToSchema)]
#[schema(as = SetupJoinPreview)]
pub(crate) struct JoinPreview {
    /// SHA-256 of the pair's CA, to compare with what the active node shows.
    ca_fingerprint: String,
    /// The peer addresses that this machine would connect to, as `host:port`.
    addresses: Vec<String>,
}

/// The new member.
#[derive(Serialize, ToSchema)]
#[schema(as = SetupJoined)]
pub(crate) struct Joined {
    /// Its member number.
    member: u16,
    /// The URL at which users reach it; empty for a witness.
    client_url: String,
    /// The URLs of the other data nodes, whose console shows its progress.
    nodes: Vec<String>,
}

/// Checks an invitation and returns the pair's fingerprint. Connects to nothing and changes nothing.
#[utoipa::path(post, path = "/setup/join/look", tag = "setup", request_body = JoinRequest,
    responses((status = 200, body = JoinPreview), (status = "4XX", body = Problem)))]
pub(crate) async fn preview_join(
    State(app): State<AdminState>,
    ClientAddress(client): ClientAddress,
    Json(request): Json<JoinRequest>,
) -> Result<axum::Json<JoinPreview>, ApiError> {
    app.setup.check_from(&request.token, client)?;
    let invitation = request.invitation()?;
    Ok(axum::Json(JoinPreview { ca_fingerprint: invitation.ca_fingerprint_text(), addresses: invitation.addresses }))
}

/// Joins a pair, which takes up to 30 seconds. After the response the server restarts as the standby or the witness.
#[utoipa::path(post, path = "/setup/join", tag = "setup", request_body = JoinRequest,
    responses((status = 200, body = Joined), (status = "4XX", body = Problem)))]
pub(crate) async fn join_pair(
    State(app): State<AdminState>,
    ClientAddress(client): ClientAddress,
    at_machine: Option<Extension<AtMachine>>,
    Json(request): Json<JoinRequest>,
) -> Result<axum::Json<Joined>, ApiError> {
    if at_machine.is_none() {
        app.setup.check_from(&request.token, client)?;
    }
    // In its own task: a closed browser must not abandon a join that the active node has already accepted.
    tokio::spawn(join_and_restart(app, request)).await.map_err(ApiError::internal)?.map(axum::Json)
}

async fn join_and_restart(app: AdminState, request: JoinRequest) -> Result<Joined, ApiError> {
    let _turn = app.join_gate.enter().await?;
    if app.first_run.is_busy() {
        return Err(running());
    }
    if app.group.cluster().is_some() {
        let text = "this server runs as a cluster node, of this or another installation: stop it before it joins again";
        return Err(JoinFailure::new("already_set_up", text).into());
    }
    if !app.setup.is_open() {
        return Err(JoinFailure::in_use(&app.data).into());
    }
    let invitation = request.invitation()?;
    let public_url = request.public_url.as_deref().map(str::parse::<WebAddress>).transpose();
    let public_url = public_url.map_err(|error| JoinFailure::local(format!("public_url: {error}")))?;
    let options = MemberOptions { name: request.name, public_url };
    let applicant = {
        let (app, invitation, options) = (app.clone(), invitation.clone(), options.clone());
        blocking(move || {
            check_peer_port(&app)?;
            Ok(joining::applicant(&app.insight.loaded.config, &invitation, &options)?)
        })
        .await?
    };
    let pki = joining::stage(&app.data, &invitation, &applicant, options.public_url.as_ref()).await?;
    app.join_gate.set_joined();
    let settings = pki.settings_at_joining().and_then(|bytes| PairSettings::decode(bytes).ok()).unwrap_or_default();
    let nodes = settings.client_urls().into_iter().filter(|url| *url != applicant.client_url).collect();
    Ok(Joined { member: pki.membership().member, client_url: applicant.client_url, nodes })
}

/// A member that cannot open its peer port does not start, and has no page left to say so.
fn check_peer_port(app: &AdminState) -> Result<(), JoinFailure> {
    // A server that has made an invitation holds the port itself.
    if PairPki::load(&app.data.join("pair")).map_err(JoinFailure::local)?.is_some() {
        return Ok(());
    }
    let listen = &app.insight.loaded.config.pair.listen;
    let taken = |error| JoinFailure::new("pair_port", format!("the peer port {listen} cannot be opened: {error}"));
    std::net::TcpListener::bind(listen.as_str()).map(drop).map_err(taken)
}
