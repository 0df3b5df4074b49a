//! What is done again and again while the server runs: read marks, presence, pings, the disk, metrics, the certificate.

use std::time::{Duration, Instant};

use holdfast_admin::AdminState;
use holdfast_api::App;
use holdfast_base::clock::{now_ms, now_seconds};
use holdfast_base::ops::work::WorkName;
use holdfast_core::command::{Actor, Command, Envelope, RaiseRules, rules_at};
use holdfast_core::machine::rules_in_force;
use holdfast_store::node::Node;

use crate::limits;

/// How often histogram samples are folded into their buckets.
const METRICS_UPKEEP_SECONDS: u64 = 5;
/// How often the certificate is looked at.
const CERTIFICATE_CHECK_SECONDS: u64 = 6 * 3_600;

/// Corrected rules apply as soon as an update is accepted: the next epoch may be months away.
pub(super) async fn raise_rules(node: &Node) {
    loop {
        tokio::time::sleep(Duration::from_secs(1)).await;
        let rules = rules_at(node.level());
        if node.leads() && rules_in_force(node.projection()).is_ok_and(|in_force| in_force < rules) {
            let command = Command::RaiseRules(RaiseRules { rules });
            // Refused below level 5, and while the disk is full: tried again.
            drop(node.propose(&Envelope { actor: Some(Actor::system()), command: Some(command) }).await);
        }
    }
}

/// Closes connections that have lost their right without an event: by a missing second factor, or a change to their app.
pub(super) async fn recheck_sessions(app: &App) {
    loop {
        tokio::time::sleep(Duration::from_secs(limits::WS_PING_SECONDS)).await;
        if let Err(error) = app.look(|app| Ok(app.hub.demand_factors(app.node.projection())?)).await {
            tracing::warn!(code = error.code(), "cannot list the users without two-factor authentication");
        }
        app.close_void_app_sessions().await;
    }
}

/// Phones that listen at a standby are told what waits when it takes over.
pub(super) async fn wake_phones(app: &App) {
    let mut role = app.node.watch_role();
    while role.changed().await.is_ok() {
        app.phones.wake(None);
    }
}

pub(super) async fn every_second(app: AdminState) {
    let mut second = tokio::time::interval(Duration::from_secs(1));
    second.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    let mut ticks: u64 = 0;
    app.group.work().comes_again(WorkName::Certificate, next_certificate_look(&app));
    loop {
        second.tick().await;
        ticks += 1;
        app.read_marks.flush(&app.node);
        app.hub.tick_presence();
        if ticks.is_multiple_of(limits::COUNTS_SECONDS) {
            app.hub.tick_counts();
        }
        watch_disk(&app);
        app.hub.tick_pings(Instant::now(), now_ms());
        if ticks.is_multiple_of(METRICS_UPKEEP_SECONDS) {
            app.metrics.run_upkeep();
        }
        if ticks.is_multiple_of(CERTIFICATE_CHECK_SECONDS) {
            reload_certificate(&app);
        }
    }
}

/// Looks at the disk and tells the node.
pub(super) fn watch_disk(app: &AdminState) {
    match app.disk.check() {
        Ok(disk) => {
            if disk.accepting != app.node.accepting() {
                if disk.accepting {
                    tracing::info!(free_bytes = disk.free_bytes, "disk space is available again: accepting writes");
                } else {
                    tracing::error!(
                        free_bytes = disk.free_bytes,
                        reserve_bytes = disk.reserve_bytes,
                        "the data disk is nearly full: writes are refused until space is freed; reads still work"
                    );
                }
            }
            app.node.set_accepting(disk.accepting);
            if disk.accepting {
                holdfast_base::ops::ballast::keep(app.disk.path());
            }
            metrics::gauge!(holdfast_base::ops::metrics::DISK_FREE_BYTES).set(disk.free_bytes as f64);
        }
        Err(error) => tracing::warn!(%error, "cannot read the data disk's usage"),
    }
}

/// Renews the own certificate when it is due, and takes over files that were replaced.
pub(super) fn reload_certificate(app: &App) {
    let Some(tls) = &app.tls else { return };
    let at_work = app.group.work().begin(WorkName::Certificate);
    match tls.reload(now_seconds()) {
        Ok(info) => {
            tracing::info!(fingerprint = info.sha256_fingerprint, "certificate files loaded");
            let until = u64::try_from(info.not_after_unix_seconds).unwrap_or(0) * 1_000;
            at_work.done(Some((until, format!("{}, valid until {}", info.subject, info.not_after))));
        }
        Err(error) => {
            tracing::error!(%error, "the certificate could not be read or renewed; keeping the current one");
            at_work.failed(error.code(), error.to_string());
        }
    }
    app.group.work().comes_again(WorkName::Certificate, next_certificate_look(app));
}

/// When the certificate is looked at again; never where somebody else does TLS.
fn next_certificate_look(app: &App) -> Option<u64> {
    app.tls.as_ref().map(|_| now_ms() + CERTIFICATE_CHECK_SECONDS * 1_000)
}
