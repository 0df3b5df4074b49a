//! For the people and programs that watch: is the process there, may it take traffic, how does it do.

use crate::AdminState;
use std::sync::atomic::{AtomicU64, Ordering};

use axum::extract::{RawQuery, State};
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use holdfast_api::App;
use holdfast_api::layers::Usual;
use holdfast_base::ops::metrics;
use holdfast_core::sites;
use holdfast_replication::{ClusterCondition, ClusterStatus, DISK_HANGS};
use serde::Serialize;

/// The process is there.
pub(crate) async fn healthz() -> &'static str {
    "ok\n"
}

#[derive(Serialize)]
struct Ready {
    ready: bool,
    reasons: Vec<&'static str>,
    /// What needs somebody soon, without being in the way of traffic.
    warnings: Vec<&'static str>,
}

/// Why a balancer in front of several sites should avoid this one. Owners still need to reach it.
fn site_hindrance(app: &AdminState) -> Option<&'static str> {
    let Ok(site) = app.sites.own() else { return Some("not_a_site") };
    let is_lost = sites::takeover::successor(app.node.projection(), site.number).is_ok_and(|to| to.is_some());
    let mut faults =
        sites::numbers(site.peers()).filter_map(|peer| sites::peer(app.node.projection(), peer).ok()?.fault.clone());
    let is_removed = site.removed & sites::bit(site.number) != 0 || faults.any(|fault| fault.code == "site_removed");
    let all = [(is_removed, "site_removed"), (is_lost, "site_lost"), (site.catching_up, "site_catching_up")];
    all.into_iter().find_map(|(holds, reason)| holds.then_some(reason))
}

/// Whether the node may take traffic; if not, why. With `?site`, also whether its site should.
pub(crate) async fn readyz(State(app): State<AdminState>, RawQuery(query): RawQuery) -> Response {
    let of_site = query.filter(|query| query.split('=').next() == Some("site")).and_then(|_| site_hindrance(&app));
    let mut reasons = Vec::from_iter(of_site);
    if app.stopping.is_cancelled() {
        reasons.push("shutting_down");
    }
    let condition = app.group.cluster_status().map(|cluster| cluster.condition);
    // A refused node gives up its role a moment later.
    if app.node.role() != holdfast_store::node::Role::Active || condition == Some(ClusterCondition::Refused) {
        reasons.push("not_active");
        reasons.extend(app.group.hindrance());
        match condition {
            Some(ClusterCondition::ReadOnly) => reasons.push("cluster_read_only"),
            Some(ClusterCondition::Refused) => reasons.push("cluster_refused"),
            Some(ClusterCondition::Joining) => reasons.push("cluster_syncing"),
            Some(ClusterCondition::Protected | ClusterCondition::Exposed) | None => {}
        }
    }
    if !app.node.accepting() {
        reasons.push("disk_full");
    }
    let ready = reasons.is_empty();
    let status = if ready { StatusCode::OK } else { StatusCode::SERVICE_UNAVAILABLE };
    let mut warnings: Vec<_> = app.backups.alarms_now().into_iter().map(|alarm| alarm.code).collect();
    warnings.dedup();
    if !app.group.disk_answers() && !reasons.contains(&DISK_HANGS) {
        warnings.push(DISK_HANGS);
    }
    if app.node.log().damage().known().is_some() {
        warnings.push("log_damaged");
    }
    if app.group.work().tasks().list().iter().any(|task| task.failing) {
        warnings.push("task_failing");
    }
    if let Some(files) = app.file_check.pending().status() {
        warnings.push(if files.stall.is_some() { "restoring_files_stalled" } else { "restoring_files" });
    }
    let is_usual = of_site.is_some() || reasons == ["not_active"] || (!ready && app.node.is_clustered());
    let mut response = (status, axum::Json(Ready { ready, reasons, warnings })).into_response();
    if is_usual {
        // A load balancer asks every second.
        response.extensions_mut().insert(Usual);
    }
    response
}

/// The metrics in Prometheus's text format.
pub(crate) async fn metrics(State(app): State<AdminState>) -> Response {
    ([(header::CONTENT_TYPE, "text/plain; version=0.0.4; charset=utf-8")], metrics_text(&app).await).into_response()
}

/// The same as text.
pub(crate) async fn metrics_text(app: &AdminState) -> String {
    refresh(app);
    refresh_pair(app).await;
    app.group.cluster_status().iter().for_each(refresh_cluster);
    if app.sites.own().is_ok() {
        app.look(crate::overview::sites::SitesStatus::of).await.iter().for_each(|status| status.set_gauges());
    }
    ::metrics::gauge!(metrics::FEED_LAG_SECONDS)
        .set(crate::feed::lag_seconds(app.node.projection()).unwrap_or(0) as f64);
    ::metrics::counter!(metrics::STATE_ROWS_READ_TOTAL).absolute(holdfast_store::projection::rows_read());
    app.metrics.render()
}

/// Sets the gauges of the pair.
async fn refresh_pair(app: &App) {
    let Some(status) = app.group.status().await else { return };
    let gauge = |name: &'static str, value: f64| ::metrics::gauge!(name).set(value);
    gauge(metrics::ACTIVE, f64::from(u8::from(app.node.role() == holdfast_store::node::Role::Active)));
    gauge(metrics::EPOCH, status.epoch as f64);
    gauge(metrics::PAIR_PROTECTED, f64::from(u8::from(status.protected && status.files.lost == 0)));
    gauge(metrics::PAIR_FILES_PENDING, status.files.pending as f64);
    gauge(metrics::PAIR_FILES_PENDING_BYTES, status.files.pending_bytes as f64);
    gauge(metrics::REPLICATION_LAG_RECORDS, status.lag_records as f64);
}

/// Sets the gauges that exist only in a cluster.
fn refresh_cluster(cluster: &ClusterStatus) {
    let gauge = |name: &'static str, value: f64| ::metrics::gauge!(name).set(value);
    let voters = || cluster.nodes.iter().filter(|node| node.voter);
    gauge(metrics::CLUSTER_PROTECTED, f64::from(u8::from(cluster.condition == ClusterCondition::Protected)));
    gauge(metrics::CLUSTER_LEADER, f64::from(u8::from(cluster.serves && cluster.leader == Some(cluster.member))));
    gauge(metrics::CLUSTER_VOTERS, voters().count() as f64);
    gauge(metrics::CLUSTER_VOTERS_IN_SYNC, voters().filter(|node| node.trouble.is_none()).count() as f64);
    gauge(metrics::CLUSTER_TOLERATED_FAILURES, f64::from(cluster.tolerated_failures));
}

/// Sets the gauges that are read rather than counted.
fn refresh(app: &App) {
    /// What was last reported of a counter that the hub keeps itself.
    static REPORTED: AtomicU64 = AtomicU64::new(0);
    let gauge = |name: &'static str, value: f64| ::metrics::gauge!(name).set(value);
    let hub = app.hub.stats();
    gauge(metrics::SESSIONS, hub.sessions as f64);
    let before = REPORTED.swap(hub.deliveries, Ordering::Relaxed);
    ::metrics::counter!(metrics::DELIVERIES_TOTAL).increment(hub.deliveries.saturating_sub(before));
    gauge(metrics::PROPOSAL_QUEUE_DEPTH, app.node.queue_state().proposals as f64);
    gauge(metrics::APPLIED_INDEX, app.node.applied_index() as f64);
    gauge(metrics::DURABLE_INDEX, app.node.log().last_durable_index() as f64);
    gauge(metrics::LOG_BYTES, app.node.log().segments().iter().map(|segment| segment.bytes).sum::<u64>() as f64);
    let damage = app.node.log().damage().known();
    gauge(metrics::LOG_DAMAGED_PLACES, damage.map_or(0, |found| found.gaps.len()) as f64);
    if let Ok(state) = app.node.projection().stats() {
        gauge(metrics::CHECKPOINT_DURATION_SECONDS, state.last_checkpoint.duration_ms as f64 / 1_000.0);
        gauge(metrics::CHECKPOINT_AGE_SECONDS, state.checkpoint_age_ms as f64 / 1_000.0);
    }
    gauge(metrics::DISK_ACCEPTING, f64::from(u8::from(app.node.accepting())));
    gauge(metrics::DISK_ANSWERS, f64::from(u8::from(app.group.disk_answers())));
    let process = metrics::process_figures();
    gauge(metrics::PROCESS_RESIDENT_BYTES, process.resident_bytes as f64);
    gauge(metrics::PROCESS_CPU_SECONDS, process.cpu_seconds);
    gauge(metrics::PROCESS_OPEN_FDS, process.open_fds as f64);
}
