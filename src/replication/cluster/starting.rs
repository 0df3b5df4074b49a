//! A node with a long start tells the others that it is making progress, so that a rolling update waits for it.

use std::convert::Infallible;
use std::path::Path;
use std::time::Duration;

use holdfast_base::ops::startup;
use holdfast_core::failover::Member;

use super::founding::is_cluster_node;
use super::survey::Survey;
use crate::contacts::Contacts;
use crate::limits::START_ANNOUNCE_SECONDS;
use crate::service::Group;

/// The target of the question that carries the announcement. Version 0.2 ignores it.
pub(crate) const STARTING_PATH: &str = "/node/starting";

/// Announces each advance of the start in `data`, until it is dropped. Does nothing outside a cluster.
pub async fn announce_start(data: &Path) -> Infallible {
    let (pair_dir, mut announced) = (data.join("pair"), None);
    loop {
        tokio::time::sleep(Duration::from_secs(holdfast_store::test_limits::scaled(START_ANNOUNCE_SECONDS, 1))).await;
        let position = startup::current(data).map(|progress| progress.position());
        if std::mem::replace(&mut announced, position) == position || !is_cluster_node(data) {
            continue;
        }
        if let Ok(Some(survey)) = Survey::open(&pair_dir, &Contacts::open(&pair_dir)) {
            survey.ask(STARTING_PATH).await;
        }
    }
}

impl Group {
    pub(crate) fn note_start_progress(&self, member: Member) {
        tracing::info!(member, "a node is still starting, and is making progress");
        self.context.exchange.start_progress_ms.lock().insert(member, self.context.now_ms());
    }

    /// When a starting node last announced progress, in Unix milliseconds.
    #[must_use]
    pub fn start_progress_ms(&self, member: Member) -> Option<u64> {
        self.context.exchange.start_progress_ms.lock().get(&member).copied()
    }
}
