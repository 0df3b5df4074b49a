//! Reaches a job on this node or another node of the cluster. The node that asks has authenticated the user.

use std::os::unix::fs::FileExt as _;

use bytes::Bytes;
use futures_util::StreamExt as _;
use futures_util::stream::FuturesUnordered;
use holdfast_api::peer_forwarding::{EXPORT_PEER_PATH, no_answer};
use holdfast_api::{ApiError, App};
use holdfast_core::failover::Member;
use holdfast_core::ids::UserId;
use holdfast_replication::Question;
use serde::{Deserialize, Serialize};

use super::output::io_error;
use super::{ExportJob, Exports};
use crate::limits::EXPORT_PIECE_BYTES;

/// A request about one person's export.
#[derive(Serialize, Deserialize)]
pub struct NodeRequest {
    user: UserId,
    operation: Operation,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Operation {
    Status,
    Delete,
    /// The first piece of a range of the file.
    Read {
        id: String,
        offset: u64,
        end: u64,
    },
}

impl Exports {
    /// Answers a request from this node's jobs.
    pub async fn answer(&self, NodeRequest { user, operation }: NodeRequest) -> Result<Bytes, ApiError> {
        let job = self.0.jobs.lock().get(&user).cloned().ok_or_else(ApiError::not_found);
        match operation {
            Operation::Status => Ok(serde_json::to_vec(&job?.status()).map_err(ApiError::internal)?.into()),
            Operation::Delete => {
                if let Some(job) = self.0.jobs.lock().remove(&user) {
                    job.cancel.cancel();
                }
                Ok(Bytes::new())
            }
            Operation::Read { id, offset, end } => {
                let job = job?;
                let read = holdfast_base::workers::spawn_blocking(move || {
                    let file = job.file.get().filter(|_| job.status().id == id).ok_or_else(ApiError::not_found)?;
                    let mut piece = vec![0; end.saturating_sub(offset).min(EXPORT_PIECE_BYTES as u64) as usize];
                    file.read_exact_at(&mut piece, offset).map_err(io_error)?;
                    Ok(piece.into())
                });
                read.await.map_err(ApiError::internal)?
            }
        }
    }

    pub(super) async fn ask(
        &self,
        app: &App,
        node: Member,
        user: UserId,
        operation: Operation,
    ) -> Result<Bytes, ApiError> {
        let request = NodeRequest { user, operation };
        if node == app.group.member() {
            return self.answer(request).await;
        }
        let post = ("application/json".to_owned(), serde_json::to_vec(&request).map_err(ApiError::internal)?.into());
        let question = Question { post, ..Question::of_node(EXPORT_PEER_PATH.to_owned()) };
        let answer = Box::pin(app.group.ask(node, question)).await.map_err(|error| no_answer(node, error))?;
        if answer.status == 200 { Ok(answer.body) } else { Err(ApiError::not_found()) }
    }

    /// A person's job and its node. Does not wait for a silent node once another has the job.
    pub(super) async fn find(&self, app: &App, user: UserId) -> Option<(Member, ExportJob)> {
        let is_local = !app.node.is_clustered() || self.0.jobs.lock().contains_key(&user);
        let nodes = if is_local { vec![app.group.member()] } else { app.group.peers() };
        let status = |node| async move {
            let body = self.ask(app, node, user, Operation::Status).await.ok()?;
            Some((node, serde_json::from_slice(&body).ok()?))
        };
        let answers: FuturesUnordered<_> = nodes.into_iter().map(status).collect();
        answers.filter_map(std::future::ready).next().await
    }
}
