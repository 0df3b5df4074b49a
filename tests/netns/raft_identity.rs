//! A node that was wiped, rolled back or cloned must not vote: it has forgotten what it promised.

use crate::netns::rig::{Rig, on_machines, options};
use crate::support::damage::flip;
use crate::support::follower::copy_directory;
use crate::support::raft::cluster_status;
use crate::support::{Server, until};

/// Waits until this process is refused, and checks that it says why and does not serve.
async fn is_refused(node: &Server, reason: &str) {
    let refused = async || cluster_status(node.data()).await.filter(|status| status["condition"] == "refused");
    let status = until("the node is refused", refused).await;
    assert!(status["summary"].as_str().unwrap().contains(reason), "{status:#}");
    assert_eq!(node.api().try_get("/readyz").await.unwrap().status, 503);
}

#[test]
fn a_node_that_was_rolled_back_is_refused_and_can_join_again() {
    on_machines(3, async |lan| {
        let mut rig = Rig::start(&lan, 3).await;
        let (image, data) = (tempfile::tempdir().unwrap(), rig.node(2).data().to_owned());
        rig.node(2).kill9();
        copy_directory(&data, image.path());
        rig.node(2).start_again().await;
        rig.recovered().await;

        rig.node(2).kill9();
        std::fs::remove_dir_all(&data).unwrap();
        copy_directory(image.path(), &data);
        rig.node(2).start_again().await;
        is_refused(rig.node(2), "wiped or rolled back").await;
        rig.goes_on(&[0, 1]).await;
        rig.join_again(2).await;
        rig.recovered().await;
        rig.finish().await;
    });
}

#[test]
fn a_node_whose_data_was_wiped_is_refused_and_can_be_replaced() {
    on_machines(4, async |lan| {
        let mut rig = Rig::start(&lan, 3).await;
        rig.node(2).kill9();
        for folder in ["log", "state", "snapshots", "blobs"] {
            std::fs::remove_dir_all(rig.node(2).data().join(folder)).unwrap();
        }
        rig.node(2).start_again().await;
        is_refused(rig.node(2), "wiped or rolled back").await;
        rig.goes_on(&[0, 1]).await;
        rig.replace(2).await;
        rig.recovered().await;
        rig.finish().await;
    });
}

#[test]
fn a_node_whose_vote_is_damaged_or_missing_does_not_start() {
    on_machines(4, async |lan| {
        let mut rig = Rig::start(&lan, 3).await;
        let vote = rig.node(2).data().join("pair/vote");
        rig.node(2).kill9();
        flip(&vote);
        rig.does_not_start(2, "pair/vote is damaged").await;
        rig.goes_on(&[0, 1]).await;
        rig.join_again(2).await;
        rig.recovered().await;

        rig.node(2).kill9();
        std::fs::remove_file(&vote).unwrap();
        rig.does_not_start(2, "its memory of votes").await;
        rig.goes_on(&[0, 1]).await;
        rig.replace_number(2, 4).await;
        rig.recovered().await;
        rig.finish().await;
    });
}

#[test]
fn a_clone_of_a_running_node_is_refused_and_the_original_goes_on() {
    on_machines(4, async |lan| {
        let mut rig = Rig::start(&lan, 3).await;
        let mut clone = Server::prepare(options(&lan, 3));
        rig.node(2).kill9();
        copy_directory(rig.node(2).data(), clone.data());
        rig.node(2).start_again().await;
        rig.recovered().await;
        clone.start_again().await;
        is_refused(&clone, "it is a clone").await;
        rig.goes_on(&[0, 1, 2]).await;
        rig.finish().await;
    });
}
