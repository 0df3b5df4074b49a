//! The server's side of the pair: what it begins with, and the hand-over before the end.

use std::sync::Arc;
use std::time::Duration;

use holdfast_api::App;
use holdfast_base::ops::datadir::DataDir;
use holdfast_core::entry::Origin;
use holdfast_replication::net::TcpNet;
use holdfast_replication::{Face, Hooks, Identity, PairOptions, Place, SwitchoverReason, level_held, settle};
use holdfast_services::realtime::{CloseReason, Hub};
use holdfast_store::node::Execution;

use super::fatal::stop_loudly;
use super::{ServiceError, ServiceOptions, failed};
use crate::limits;

/// Where the pair's part of the node works.
pub(super) fn place_of(dir: &DataDir) -> Result<Place, ServiceError> {
    let identity = dir.identity();
    Ok(Place {
        data: dir.root().to_owned(),
        cluster: identity.cluster_id_bytes().map_err(failed)?,
        origin: Origin { site: identity.site, node: identity.node },
        execution: Execution::Threads,
    })
}

/// What the last run left to do to the log.
pub(super) async fn settle_log(place: Place) -> Result<Vec<String>, ServiceError> {
    tokio::task::spawn_blocking(move || settle(&place)).await.map_err(failed)?.map_err(failed)
}

/// What the pair's part of the node begins with.
pub(super) fn pair_options(
    options: &ServiceOptions,
    (place, client_url): (Place, String),
    (hub, face): (&Hub, &Face),
) -> PairOptions {
    let hub = hub.clone();
    PairOptions {
        identity: Identity {
            member: options.dir.identity().node,
            cluster: place.cluster,
            client_url,
            level: level_held(options.pair.level_max),
        },
        place,
        listen: options.pair.listen.clone(),
        addresses: options.pair.addresses.clone(),
        net: Arc::new(TcpNet),
        tls: None,
        face: face.clone(),
        // A hook would take the virtual address from the original.
        hooks: if options.is_rehearsal { Hooks::default() } else { options.pair.hooks.clone() },
        close_sessions: Box::new(move || hub.close_all(CloseReason::NotActive)),
        on_fatal: Arc::new(stop_loudly),
    }
}

/// A server that is told to stop hands over first when somebody is ready to take over: nobody notices then.
pub(super) async fn hand_over(app: &holdfast_admin::AdminState) {
    // In a pair the calls follow the log. In a cluster their move is logged, and would wait for the change of leader.
    if app.node.is_clustered() {
        app.calls.hand_over().await;
        hand_over_log(app).await;
    } else {
        hand_over_log(app).await;
        app.calls.hand_over().await;
    }
}

async fn hand_over_log(app: &App) {
    let ready = match app.group.status().await {
        Some(_) if app.node.is_clustered() => app.node.leads() && !app.group.peers().is_empty(),
        Some(status) => status.role == "active" && status.is_in_sync() && status.automatic_failover,
        None => false,
    };
    if !ready {
        return;
    }
    let patience = Duration::from_millis(limits::SHUTDOWN_HAND_OVER_MS);
    let handing_over = async {
        match app.group.cluster() {
            Some(cluster) => Ok(cluster.transfer(None).await?),
            None => app.group.switchover(SwitchoverReason::Stopping).await,
        }
    };
    match tokio::time::timeout(patience, handing_over).await {
        Ok(Ok(member)) => tracing::info!(member, "handed over before stopping"),
        Ok(Err(error)) => tracing::warn!(%error, "could not hand over before stopping"),
        Err(_) => tracing::warn!("could not hand over in time before stopping"),
    }
}
