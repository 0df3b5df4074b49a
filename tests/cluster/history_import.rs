//! An import that is killed or failed over, and then repeated, gives the content of an undisturbed one.

use std::path::Path;

use crate::support::imports::{Mattermost, report};
use crate::support::pair::other;
use crate::support::raft::Cluster;
use crate::support::sites::text;
use crate::support::{Api, Options, Pair, PairOptions, Server, until, within};

const POSTS: u64 = 4_000;

/// Finishes the import, and returns the people, conversations and files that came from the archive.
async fn finish(server: &Server) -> Vec<String> {
    server.finish_import().await;
    let mut records = server.export().await.without_ids(|_| true);
    records.retain(|record| record.starts_with("files/") || record.contains("\"ann\""));
    records
}

async fn undisturbed(archive: &Path) -> Vec<String> {
    let (server, _owner) = Server::start_set_up(Options::default()).await;
    assert_eq!(report(&server.try_import(archive, &[]).await)["ledger"]["messages"]["imported"], POSTS * 11 / 10);
    finish(&server).await
}

/// Starts the import at one node, and kills another or the same once part of it is logged.
async fn interrupt(nodes: &mut [Server], (at, killed): (usize, usize), api: &Api, archive: &Path) {
    let command = tokio::spawn(nodes[at].command(&["import", text(archive), "--yes"]).run());
    within("the import is under way", async {
        loop {
            let job = api.get("/admin/import").await.expect(200)["job"].take();
            assert!(job["ended_ms"].is_null(), "{job}");
            if job["phase"] == "importing" && job["done"].as_u64() > Some(500) {
                break;
            }
        }
    })
    .await;
    nodes[killed].kill9();
    assert!(command.await.unwrap().expect(1).stderr.contains("resume"));
}

async fn resume(server: &Server, archive: &Path) {
    assert!(server.command(&["import", "finish", "--yes"]).run().await.expect(1).stderr.contains("import_incomplete"));
    let messages = report(&server.try_import(archive, &[]).await)["ledger"]["messages"].take();
    assert!(messages["imported"] != 0 && messages["skipped"]["already_imported"].is_object(), "{messages}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_server_a_pair_and_a_cluster_resume_an_import() {
    let zip = Mattermost::busy(POSTS).zip();
    let (archive, wanted) = (zip.path(), undisturbed(zip.path()).await);

    let (mut server, owner) = Server::start_set_up(Options::default()).await;
    interrupt(std::slice::from_mut(&mut server), (0, 0), &owner.api, archive).await;
    server.start_again().await;
    assert_eq!(server.command(&["import", "status", "--json"]).run().await.json()["job"]["code"], "import_interrupted");
    resume(&server, archive).await;
    assert!(finish(&server).await == wanted);
    server
        .imported_person("ann")
        .await
        .until_found("n111 in:board", &["post n1119", "post n1116", "post n1113", "post n1110", "post n111"])
        .await;
    drop(server);

    let mut pair = Pair::start(PairOptions::default()).await;
    let active = pair.protected().await;
    let api = pair.api(active, &pair.owner);
    interrupt(&mut pair.nodes, (active, active), &api, archive).await;
    pair.is_active(other(active)).await;
    resume(&pair.nodes[other(active)], archive).await;
    let alone = pair.nodes[other(active)].command(&["import", "finish", "--yes"]).run().await;
    assert!(alone.expect(1).stderr.contains("import_unprotected"));
    pair.nodes[active].start_again().await;
    pair.protected().await;
    assert!(finish(&pair.nodes[other(active)]).await == wanted);
    until("the first node deletes its archive", async || {
        (!pair.nodes[active].data().join("import/archive").exists()).then_some(())
    })
    .await;
    pair.finish().await;

    let mut cluster = Cluster::start(3).await;
    let (leader, follower) = (cluster.leader().await, cluster.follower().await);
    let api = cluster.person(follower, &cluster.owner).api;
    interrupt(&mut cluster.nodes, (follower, leader), &api, archive).await;
    cluster.nodes[leader].start_again().await;
    cluster.protected().await;
    resume(&cluster.nodes[cluster.follower().await], archive).await;
    assert!(finish(&cluster.nodes[cluster.follower().await]).await == wanted);
    cluster.assert_same().await;
}
