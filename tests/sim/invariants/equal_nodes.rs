//! P5, first half: in the end both nodes hold the same log, the same state and the same blobs.

use std::collections::BTreeMap;
use std::path::Path;

use holdfast::blobs::BlobStore;
use holdfast::core::chat::contents;
use holdfast::node::Node;

use super::files::{UPLOAD, stored_at};
use super::short;
use crate::sim::world::World;

/// Both run, and nothing happens any more.
pub(crate) fn check(world: &World, nodes: [&Node; 2]) -> Result<(), String> {
    let [one, two] = nodes;
    let (first, second) = (one.log().last_position(), two.log().last_position());
    if (first.index, first.chain) != (second.index, second.chain) {
        return Err(format!(
            "P5: the logs end at {} ({}) and {} ({})",
            first.index,
            short(Some(first.chain)),
            second.index,
            short(Some(second.chain))
        ));
    }
    let states = nodes.map(|node| node.projection().full_state_hash().unwrap());
    if states[0] != states[1] {
        return Err(format!("P5: the states differ: {:?} and {:?}", states[0], states[1]));
    }
    for node in nodes {
        // What is computed row by row is what is kept up to date.
        if node.projection().full_state_hash().unwrap() != node.projection().state_hash() {
            return Err("P5: a state's rows are not those of its hash".to_owned());
        }
    }
    let blobs = [blobs(&world.dirs[0], nodes[0]), blobs(&world.dirs[1], nodes[1])];
    if blobs[0] != blobs[1] {
        return Err(format!("P5: one node has {} blobs, the other {}", blobs[0].len(), blobs[1].len()));
    }
    Ok(())
}

pub(crate) fn have_same_files(world: &World, nodes: [&Node; 2]) -> bool {
    blobs(&world.dirs[0], nodes[0]) == blobs(&world.dirs[1], nodes[1])
}

/// Without uploads whose message was never logged: a node may have died before it copied one.
fn blobs(data: &Path, node: &Node) -> BTreeMap<String, u64> {
    let mut found = BTreeMap::new();
    let store = BlobStore::open(&data.join("blobs")).unwrap();
    let mut take = |blob: holdfast::blobs::BlobEntry| {
        let is_upload = std::fs::read(stored_at(data, &blob.hash)).unwrap().starts_with(UPLOAD.as_bytes());
        if !is_upload || contents::referenced(node.projection(), &blob.hash.0).unwrap().is_some() {
            found.insert(blob.hash.to_string(), blob.bytes);
        }
    };
    store.list(&mut take).unwrap();
    found
}
