//! What `holdfast doctor` finds, on the running server, and the configuration that it was started with: for auditors and admins.

use std::time::Instant;

use axum::extract::State;
use holdfast_api::extract::Auditor;
use holdfast_api::{ApiError, Problem};
use holdfast_base::config::Setting;
use holdfast_base::ops::check::{Check, Verdict};
use serde::Serialize;
use tokio::sync::Mutex;
use utoipa::ToSchema;

use crate::AdminState;
use crate::doctor::{Patient, Report, examine_all};

/// What the doctor found.
#[derive(Serialize, ToSchema)]
pub(crate) struct DoctorReport {
    /// The number of the node that was looked at.
    member: u64,
    /// The worst of the checks.
    #[schema(inline)]
    verdict: Verdict,
    /// The checks, in a fixed order.
    checks: Vec<Check>,
}

/// Looks for what would go wrong later: disk, clock, permissions, certificate, the other members. Takes some seconds when one of them
/// does not answer.
#[utoipa::path(get, path = "/admin/doctor", tag = "admin", security(("bearer" = [])),
    responses((status = 200, body = DoctorReport), (status = "4XX", body = Problem)))]
pub(crate) async fn report(
    State(app): State<AdminState>,
    _auditor: Auditor,
) -> Result<axum::Json<DoctorReport>, ApiError> {
    let Report { verdict, checks } = examined(&app).await?;
    Ok(axum::Json(DoctorReport { member: app.group.member().into(), verdict, checks }))
}

/// One look at a time: it writes to the disk to measure it. Whoever waited for the one before gets what that found.
async fn examined(app: &AdminState) -> Result<Report, ApiError> {
    static LAST: Mutex<Option<(Instant, Report)>> = Mutex::const_new(None);
    let asked = Instant::now();
    let mut last = LAST.lock().await;
    if let Some((ended, report)) = &*last
        && *ended > asked
    {
        return Ok(report.clone());
    }
    let (app, overview) = (app.clone(), serde_json::json!(crate::overview::Overview::of(app, None).await.ok()));
    // The lock goes along: a client that hangs up must not let another look begin.
    let looked = tokio::task::spawn_blocking(move || {
        let patient = Patient {
            data: &app.data,
            loaded: &app.insight.loaded,
            listen: app.reach.listen(),
            people_host: app.reach.told().map(|address| address.host().to_owned()),
            log_time_ms: Some(app.node.log().last_position().hlc.unix_ms()),
        };
        let mut report = examine_all(patient)?;
        report.add_sites(&serde_json::json!(crate::overview::sites::SitesStatus::of(&app).ok()));
        report.add_calls(&app.calls.status());
        report.add_alarms(&overview);
        *last = Some((Instant::now(), report.clone()));
        Ok::<_, std::io::Error>(report)
    });
    looked.await.map_err(ApiError::internal)?.map_err(ApiError::internal)
}

/// The configuration in force.
#[derive(Serialize, ToSchema)]
pub(crate) struct Configuration {
    /// The number of the node that has it.
    member: u64,
    /// The configuration file; null: there is none.
    #[schema(required = true)]
    file: Option<String>,
    /// Every setting.
    entries: Vec<Setting>,
}

/// Every setting that this server was started with, and where its value comes from.
#[utoipa::path(get, path = "/admin/configuration", tag = "admin", security(("bearer" = [])),
    responses((status = 200, body = Configuration), (status = "4XX", body = Problem)))]
pub(crate) async fn configuration(
    State(app): State<AdminState>,
    _auditor: Auditor,
) -> Result<axum::Json<Configuration>, ApiError> {
    let loaded = &app.insight.loaded;
    let (file, entries) = (loaded.file.clone(), loaded.settings.clone());
    Ok(axum::Json(Configuration { member: app.group.member().into(), file, entries }))
}
