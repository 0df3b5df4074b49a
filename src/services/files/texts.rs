//! In a cluster, a node's search index gets the text of a file that it does not hold from a node that does.

use futures_util::future::BoxFuture;
use holdfast_base::blobs::BlobHash;
use holdfast_media::derived::RemoteTexts;
use holdfast_replication::{Group, Question};
use serde::{Deserialize, Serialize};

use super::Files;

/// Where a node is asked. Only the peer links lead there.
pub const PEER_PATH: &str = "/cluster/file-text";

/// The body of that request.
#[derive(Deserialize, Serialize)]
pub struct Wanted {
    hash: BlobHash,
    name: String,
}

impl Files {
    /// The text inside a content, empty if it has none; `None`: this node does not know it.
    pub async fn text_for_peer(&self, Wanted { hash, name }: Wanted) -> Option<String> {
        self.derived.look(hash, &name).await;
        self.derived.stored_text(&hash).ok().map(Option::unwrap_or_default)
    }
}

pub(super) struct OtherNodes(pub(super) Group);

impl std::fmt::Debug for OtherNodes {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("OtherNodes")
    }
}

impl RemoteTexts for OtherNodes {
    fn text(&self, hash: BlobHash, name: String) -> BoxFuture<'static, Option<Vec<u8>>> {
        let group = self.0.clone();
        Box::pin(async move {
            let post = ("application/json".to_owned(), serde_json::to_vec(&Wanted { hash, name }).ok()?.into());
            let question = Question { post, ..Question::of_node(PEER_PATH.to_owned()) };
            for member in group.sources_of(&hash) {
                match group.ask(member, question.clone()).await {
                    Ok(answer) if answer.status == 200 => return Some(answer.body.into()),
                    _ => {}
                }
            }
            None
        })
    }
}
