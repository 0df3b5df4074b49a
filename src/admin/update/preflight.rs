//! Checks the configuration with the version that is to run, before any server stops.

use std::path::Path;

use holdfast_replication::Question;
use serde_json::Value;

use super::desk::Updates;
use super::limits::ROLLOUT_ANSWER;
use super::places::Places;
use super::trouble::Trouble;

/// Asks a version whether it accepts the configuration. Any other fault of it shows when it is started.
pub(super) fn check_config(places: &Places, data: &Path, version: &str) -> Result<(), Trouble> {
    let binary = places.programs().join(version).join(super::bundle::PROGRAM);
    let mut command = std::process::Command::new("/proc/self/exe");
    command.args(["config", "check", "--data"]).arg(data).arg("--binary").arg(binary);
    let Some(refused) = command.output().ok().filter(|ended| ended.status.code() == Some(2)) else { return Ok(()) };
    let cause = String::from_utf8_lossy(&refused.stderr);
    let text = format!("version {version} would not start with this configuration: {}", cause.trim());
    Err(Trouble::new("update_config", text))
}

impl Updates {
    /// Whether the previous version, if there is one, accepts this node's configuration.
    pub(crate) async fn check_rollback(&self) -> Result<(), Trouble> {
        let (Ok(places), Ok(before)) = (self.places().cloned(), self.release_before()) else { return Ok(()) };
        let data = self.parts.data.clone();
        tokio::task::spawn_blocking(move || check_config(&places, &data, &before.version)).await.unwrap_or(Ok(()))
    }

    /// The same for every node of a cluster. One that does not answer must not prevent a rollback, and is checked in its turn.
    pub(super) async fn check_cluster_rollback(&self) -> Result<(), Trouble> {
        self.check_rollback().await?;
        let nodes = self.parts.group.cluster_status().map(|status| status.nodes).unwrap_or_default();
        for node in nodes.iter().filter(|node| !node.this) {
            let question = Question::of_node("/api/v1/admin/update/back".to_owned());
            let asking = self.parts.group.ask(node.number, question);
            let Ok(Ok(answer)) = tokio::time::timeout(ROLLOUT_ANSWER, asking).await else { continue };
            let problem: Value = serde_json::from_slice(&answer.body).unwrap_or_default();
            if problem["code"] == "update_config" {
                let cause = problem["detail"].as_str().unwrap_or_default();
                return Err(Trouble::new("update_config", format!("node {}: {cause}", node.number)));
            }
        }
        Ok(())
    }
}
