//! P8: an active that says "protected" is right about files too. Every content that its state refers to is on both disks.

use std::path::{Path, PathBuf};

use holdfast::blobs::BlobHash;
use holdfast::core::chat::contents;
use holdfast::node::Node;
use holdfast::replication::PairStatus;

use crate::sim::world::World;

/// What every upload begins with.
pub(crate) const UPLOAD: &str = "upload of ";

/// Where a node keeps a content.
pub(crate) fn stored_at(data: &Path, hash: &BlobHash) -> PathBuf {
    let name = hash.to_string();
    data.join("blobs").join(&name[..2]).join(&name[2..4]).join(name)
}

pub(crate) fn check(world: &World, status: &PairStatus, node: &Node) -> Result<(), String> {
    if status.role != "active" || !status.protected {
        return Ok(());
    }
    let is_on_both = |hash: BlobHash| world.dirs[..2].iter().all(|data| stored_at(data, &hash).exists());
    match contents::filter(node.projection(), |content| !is_on_both(BlobHash(content.hash))).unwrap().len() {
        0 => Ok(()),
        count => Err(format!("P8: member {} said protected, and {count} files are on one node only", status.member)),
    }
}
