//! The server's own settings, certificate and state, for admins.

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_api::extract::{Admin, Auditor, Authed, CameBy, IfMatch, Json};
use holdfast_api::routes::people::profiles::known_time_zone;
use holdfast_api::{ApiError, App, Problem, expect_reply};
use holdfast_backup::service::Alarm;
use holdfast_base::address::WebAddress;
use holdfast_base::ops::disk::DiskState;
use holdfast_base::tls::{CertificateInfo, Upload};
use holdfast_core::chat::{Reply, forms};
use holdfast_core::command::{Command, NoteCertificate, UpdateSettings};
use holdfast_core::event::Settings;
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::ViewExt;
use holdfast_replication::{ClusterStatus, PairStatus};
use holdfast_services::actions::Caller;
use holdfast_store::node::Node;
use holdfast_store::oplog::Gap;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::AdminState;
use crate::limits;
use crate::overview::unnamed_hosts;

/// The organisation's settings.
#[utoipa::path(get, path = "/settings", tag = "settings", security(("bearer" = [])),
    responses((status = 200, body = Settings), (status = "4XX", body = Problem)))]
pub(crate) async fn settings(State(node): State<Node>, _user: Authed) -> Result<axum::Json<Settings>, ApiError> {
    let row = node.projection().row::<rows::Settings>(Key::Settings)?.unwrap_or_default();
    Ok(axum::Json(Settings::from(&*row)))
}

/// What may be changed of the settings.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SettingsUpdate {
    /// The organisation's name.
    organisation: Option<String>,
    /// The language of people who chose none: `en` or `zh-CN`.
    default_locale: Option<String>,
    /// An IANA time zone.
    time_zone: Option<String>,
    /// How long a session lives, 1 to 3,650 days.
    session_days: Option<u32>,
    /// How long an author may edit a message, in seconds; 0: for ever.
    edit_window_seconds: Option<u64>,
}

/// What the forms do not say of the settings.
pub(crate) fn check_settings(session_days: Option<u32>, default_locale: Option<&str>) -> Result<(), ApiError> {
    if session_days.is_some_and(|days| !(1..=limits::SESSION_DAYS_MAX).contains(&days)) {
        return Err(ApiError::invalid_body(format!("session_days must be 1 to {}", limits::SESSION_DAYS_MAX)));
    }
    if default_locale == Some("") {
        return Err(ApiError::invalid_body("default_locale must be en or zh-CN".to_owned()));
    }
    Ok(())
}

/// Changes the settings.
#[utoipa::path(patch, path = "/settings", tag = "settings", request_body = SettingsUpdate,
    params(("If-Match" = String, Header, description = "The version in quotes")), security(("bearer" = [])),
    responses((status = 200, body = Settings), (status = "4XX", body = Problem)))]
pub(crate) async fn update_settings(
    State(app): State<App>,
    Admin(caller): Admin,
    IfMatch(version): IfMatch,
    Json(body): Json<SettingsUpdate>,
) -> Result<axum::Json<Settings>, ApiError> {
    check_settings(body.session_days, body.default_locale.as_deref())?;
    let command = Command::UpdateSettings(UpdateSettings {
        version,
        organisation: body.organisation.map(|name| forms::organisation(&name)).transpose()?,
        default_locale: body.default_locale.map(|locale| forms::locale(&locale)).transpose()?,
        time_zone: body.time_zone.map(|zone| known_time_zone(&zone)).transpose()?,
        session_days: body.session_days,
        edit_window_seconds: body.edit_window_seconds,
    });
    expect_reply!(app.act(caller, command).await?, Reply::Settings(settings) => axum::Json(settings))
}

fn no_tls() -> ApiError {
    ApiError::new(StatusCode::NOT_FOUND, "no_tls", "TLS is turned off on this server.")
}

/// A certificate, and whether people get here with it.
#[derive(Serialize, ToSchema)]
pub(crate) struct CertificateInUse {
    /// It.
    #[serde(flatten)]
    certificate: CertificateInfo,
    /// Hosts that people type and the certificate does not name: their browsers warn them, and programs refuse.
    unnamed_hosts: Vec<String>,
    /// When the built-in CA's certificate expires, in Unix seconds; null while an installed certificate is in use.
    ca_not_after_unix_seconds: Option<i64>,
}

impl CertificateInUse {
    /// `asked` is the address by which whoever asks came here.
    fn of(app: &App, certificate: CertificateInfo, asked: Option<WebAddress>) -> Self {
        let unnamed_hosts = unnamed_hosts(app, &certificate, asked);
        let ca = app.tls.as_ref().filter(|_| certificate.own_ca).and_then(|tls| tls.ca_info().ok());
        Self { certificate, unnamed_hosts, ca_not_after_unix_seconds: ca.map(|ca| ca.not_after_unix_seconds) }
    }
}

/// The certificate in use.
#[utoipa::path(get, path = "/admin/certificate", tag = "admin", security(("bearer" = [])),
    responses((status = 200, body = CertificateInUse), (status = "4XX", body = Problem)))]
pub(crate) async fn certificate(
    State(app): State<App>,
    _auditor: Auditor,
    CameBy(asked): CameBy,
) -> Result<axum::Json<CertificateInUse>, ApiError> {
    let tls = app.tls.as_ref().ok_or_else(no_tls)?;
    Ok(axum::Json(CertificateInUse::of(&app, (*tls.info()).clone(), asked)))
}

/// A certificate to be used from now on, with its private key. Both may be in any of the fields, in any order.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct CertificateBody {
    /// The certificate and its intermediates, PEM.
    #[serde(default)]
    chain_pem: String,
    /// The private key, PEM.
    #[serde(default)]
    key_pem: String,
    /// Files as they are, each in Base64: PEM, DER or PKCS#12 (`.pfx`, `.p12`).
    #[serde(default)]
    #[schema(max_items = 16)]
    files: Vec<String>,
    /// What opens an encrypted key or a PKCS#12 file. Not kept.
    password: Option<String>,
}

impl CertificateBody {
    fn into_upload(self) -> Result<Upload, ApiError> {
        if self.files.len() > limits::TLS_UPLOAD_FILES_MAX {
            return Err(ApiError::invalid_body(format!("at most {} files", limits::TLS_UPLOAD_FILES_MAX)));
        }
        let decoded = self.files.iter().map(|file| data_encoding::BASE64.decode(file.trim().as_bytes()));
        let decoded: Result<Vec<_>, _> = decoded.collect();
        let mut files = decoded.map_err(|_| ApiError::invalid_body("each of files must be Base64".to_owned()))?;
        files.extend([self.chain_pem.into_bytes(), self.key_pem.into_bytes()]);
        Ok(Upload { files, password: self.password })
    }
}

/// Uses another certificate from now on, without a restart. A faulty one changes nothing.
#[utoipa::path(put, path = "/admin/certificate", tag = "admin", request_body = CertificateBody,
    security(("bearer" = [])), responses((status = 200, body = CertificateInUse), (status = "4XX", body = Problem)))]
pub(crate) async fn install_certificate(
    State(app): State<App>,
    Admin(caller): Admin,
    CameBy(asked): CameBy,
    Json(body): Json<CertificateBody>,
) -> Result<axum::Json<CertificateInUse>, ApiError> {
    let tls = app.tls.clone().ok_or_else(no_tls)?;
    let before = tls.info();
    let upload = body.into_upload()?;
    let installed =
        tokio::task::spawn_blocking(move || tls.install(&upload, holdfast_base::clock::now_seconds())).await;
    let info = installed.map_err(ApiError::internal)?.map_err(|error| {
        ApiError::new(StatusCode::UNPROCESSABLE_ENTITY, error.code(), "This certificate cannot be used.")
            .with_detail(error.to_string())
    })?;
    note_certificate(&app, caller, (&before, &info)).await?;
    tracing::info!(fingerprint = info.sha256_fingerprint, user = %caller.user(), "a certificate was installed");
    Ok(axum::Json(CertificateInUse::of(&app, info, asked)))
}

/// Writes into the audit trail which certificate took the place of which.
async fn note_certificate(
    app: &App,
    caller: Caller,
    (before, after): (&CertificateInfo, &CertificateInfo),
) -> Result<(), ApiError> {
    // A standby writes no log: what its operator does there is in its log file.
    if !app.node.serves() && caller.is_operator() {
        return Ok(());
    }
    let text = |info: &CertificateInfo| serde_json::to_string(info).unwrap_or_default();
    let note = NoteCertificate { before: text(before), after: text(after) };
    app.act(caller, Command::NoteCertificate(note)).await.map(drop)
}

/// Goes back to the server's own certificate, without a restart: it is issued anew and names everything that leads here. When it is in
/// use already, nothing changes. Each machine of a pair has a certificate of its own: the other one keeps what it shows.
#[utoipa::path(delete, path = "/admin/certificate", tag = "admin", security(("bearer" = [])),
    responses((status = 200, body = CertificateInUse), (status = "4XX", body = Problem)))]
pub(crate) async fn own_certificate(
    State(app): State<App>,
    Admin(caller): Admin,
    CameBy(asked): CameBy,
) -> Result<axum::Json<CertificateInUse>, ApiError> {
    let tls = app.tls.clone().ok_or_else(no_tls)?;
    let before = tls.info();
    let issued = tokio::task::spawn_blocking(move || tls.go_back_to_own(holdfast_base::clock::now_seconds())).await;
    let issued = issued.map_err(ApiError::internal)?.map_err(|error| {
        ApiError::new(StatusCode::CONFLICT, error.code(), "The server's own certificate cannot be used.")
            .with_detail(error.to_string())
    })?;
    let Some(info) = issued else { return Ok(axum::Json(CertificateInUse::of(&app, (*before).clone(), asked))) };
    tracing::info!(fingerprint = info.sha256_fingerprint, user = %caller.user(), "the server shows its own certificate again");
    note_certificate(&app, caller, (&before, &info)).await?;
    Ok(axum::Json(CertificateInUse::of(&app, info, asked)))
}

/// Renews this node's built-in CA certificate for ten years, with the same key, and returns it. Devices keep working with the old
/// one until it expires, and must import the new one before then.
#[utoipa::path(post, path = "/admin/certificate/ca", tag = "admin", security(("bearer" = [])),
    responses((status = 200, body = CertificateInfo), (status = "4XX", body = Problem)))]
pub(crate) async fn renew_ca(
    State(app): State<App>,
    Admin(caller): Admin,
) -> Result<axum::Json<CertificateInfo>, ApiError> {
    let tls = app.tls.clone().ok_or_else(no_tls)?;
    let before = tls.ca_info().map_err(ApiError::internal)?;
    let renewed = tokio::task::spawn_blocking(move || tls.renew_ca(holdfast_base::clock::now_seconds())).await;
    let info = renewed.map_err(ApiError::internal)?.map_err(|error| {
        ApiError::new(StatusCode::CONFLICT, error.code(), "The CA certificate cannot be renewed.")
            .with_detail(error.to_string())
    })?;
    tracing::info!(fingerprint = info.sha256_fingerprint, user = %caller.user(), "the CA certificate was renewed");
    note_certificate(&app, caller, (&before, &info)).await?;
    Ok(axum::Json(info))
}

/// Records of the log that cannot be read any more.
#[derive(Serialize, ToSchema)]
pub(crate) struct LogDamage {
    /// Index of the first one.
    first_index: u64,
    /// How many; 0: only what stands around the records is damaged.
    records: u64,
    /// The segment file.
    segment: String,
    /// Where in it the damage begins, in bytes.
    offset: u64,
    /// What is wrong there.
    what: String,
}

impl LogDamage {
    fn of(gap: Gap) -> Self {
        let (records, segment) = (gap.records(), gap.path.display().to_string());
        Self { first_index: gap.first, records, segment, offset: gap.offset, what: gap.what }
    }
}

/// The state of the node.
#[derive(Serialize, ToSchema)]
pub(crate) struct NodeStatus {
    /// The program's version.
    version: &'static str,
    /// What the node is to its clients.
    role: holdfast_store::node::Role,
    /// The epoch's number.
    epoch: u64,
    /// How long the process has run, in seconds.
    uptime_seconds: u64,
    /// The last applied log index.
    applied_index: u64,
    /// The last durable log index.
    durable_index: u64,
    /// The log index of the last checkpoint.
    checkpoint_index: u64,
    /// How long ago that was, in seconds.
    checkpoint_age_seconds: f64,
    /// Commands waiting for the log.
    queue_depth: usize,
    /// Open connections.
    sessions: usize,
    /// Users with an open connection.
    users_online: usize,
    /// Bytes of the log on disk.
    log_bytes: u64,
    /// What is known to be damaged in the log.
    log_damage: Vec<LogDamage>,
    /// When all of the log was read through last, Unix milliseconds; null: not known.
    log_read_ms: Option<u64>,
    /// Bytes of the applied state on disk.
    state_bytes: u64,
    /// The pair, as this node sees it; null while the node ends.
    pair: Option<PairStatus>,
    /// The cluster, as this node sees it; absent outside a cluster.
    #[serde(skip_serializing_if = "Option::is_none")]
    cluster: Option<ClusterStatus>,
    /// The backups in one sentence.
    backup_summary: String,
    /// What is wrong with the backups.
    backup_alarms: Vec<Alarm>,
    /// The data disk.
    disk: DiskState,
    /// The certificate in use.
    certificate: Option<CertificateInfo>,
    /// What an operator should know.
    notices: Vec<String>,
}

/// What to say of accounts whose sign-in names are one.
pub(crate) fn same_name(names: &[String]) -> String {
    format!(
        "the sign-in names {} count as one name now; each account goes on signing in with exactly its own. Disable those that nobody uses",
        names.join(" and ")
    )
}

/// The state of the node.
#[utoipa::path(get, path = "/admin/status", tag = "admin", security(("bearer" = [])),
    responses((status = 200, body = NodeStatus), (status = "4XX", body = Problem)))]
pub(crate) async fn status(
    State(app): State<AdminState>,
    _auditor: Auditor,
) -> Result<axum::Json<NodeStatus>, ApiError> {
    let hub = app.hub.stats();
    let pair = app.group.status().await;
    let backups = app.backups.status()?;
    let state = app.node.projection().stats().map_err(ApiError::internal)?;
    let log = app.node.log().damage();
    let mut notices = app.notices.lock().clone();
    notices.extend(app.group.log_notice());
    notices.extend(app.staleness.notice(&app.app));
    notices.extend(app.first_run.notice());
    notices.extend(crate::overview::nodes::findings(&app.group).into_iter().map(|finding| finding.detail));
    notices.extend(crate::overview::outside::of_directories(&app)?.into_iter().map(|finding| finding.detail));
    notices.extend(app.names.doubles(app.node.projection())?.iter().map(|names| same_name(names)));
    Ok(axum::Json(NodeStatus {
        version: env!("CARGO_PKG_VERSION"),
        role: app.node.role(),
        // A standby has no epoch of its own; it knows the active's.
        epoch: pair.as_ref().map_or_else(|| app.node.epoch(), |pair| pair.epoch),
        uptime_seconds: app.started.elapsed().as_secs(),
        applied_index: app.node.applied_index(),
        durable_index: app.node.log().last_durable_index(),
        checkpoint_index: state.durable_index,
        checkpoint_age_seconds: state.checkpoint_age_ms as f64 / 1_000.0,
        queue_depth: app.node.queue_state().proposals,
        sessions: hub.sessions,
        users_online: hub.users_online,
        log_bytes: app.node.log().segments().iter().map(|segment| segment.bytes).sum(),
        log_damage: log.known().map_or_else(Vec::new, |found| found.gaps.into_iter().map(LogDamage::of).collect()),
        log_read_ms: log.read_ms(),
        state_bytes: state.disk_bytes,
        pair,
        cluster: app.group.cluster_status(),
        backup_summary: backups.summary,
        backup_alarms: backups.alarms,
        disk: app.disk.check().map_err(ApiError::internal)?,
        certificate: app.tls.as_ref().map(|tls| (*tls.info()).clone()),
        notices,
    }))
}
