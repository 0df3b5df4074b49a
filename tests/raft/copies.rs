//! Each file is on a number of nodes: placement, rebalancing, repair, the cache, and what must still see all files.

use serde_json::{Value, json};

use super::operation::refuse;
use crate::support::exports::Export;
use crate::support::files::{lose, read, send_file, stored_at};
use crate::support::raft::{self, Cluster, listed};
use crate::support::{Command, Options, until};

const FILES: usize = 12;

fn without_cache() -> Options {
    Options { env: vec![("HOLDFAST_FILES_CACHE_MIB".to_owned(), "0".to_owned())], ..Options::plain() }
}

fn content(number: usize) -> String {
    format!("the minutes of meeting zq{number}x")
}

async fn send_files(cluster: &Cluster) -> Vec<Value> {
    let mut sent = Vec::new();
    for number in 0..FILES {
        let person = cluster.person(number % cluster.nodes.len(), &cluster.owner);
        sent.push(send_file(&person, &cluster.channel, "minutes.txt", content(number).as_bytes()).await);
        assert!(holders(cluster, &sent[number]).len() >= 2, "a file was acknowledged with one copy");
    }
    sent
}

fn holders(cluster: &Cluster, file: &Value) -> Vec<usize> {
    (0..cluster.nodes.len()).filter(|index| stored_at(cluster.nodes[*index].data(), file).exists()).collect()
}

/// Waits until each file has exactly so many copies, and has never fewer than two.
async fn until_copies(cluster: &Cluster, files: &[Value], copies: usize) {
    cluster.protected().await;
    until("each file has its copies and no more", async || {
        let counts: Vec<usize> = files.iter().map(|file| holders(cluster, file).len()).collect();
        assert!(counts.iter().all(|count| *count >= 2), "{counts:?}");
        counts.iter().all(|count| *count == copies).then_some(())
    })
    .await;
}

/// Each request goes to another node, as behind a balancer.
async fn an_export_has_all_files_at_every_node(cluster: &Cluster) {
    let [first, second, third] = [0, 1, 2].map(|index| cluster.person(index, &cluster.owner));
    first.api.post("/exports", json!({"scope": "own"})).await.expect(202);
    let job = second.ended_export().await;
    let export = Export::read(&third.download_export(&job).await.body);
    assert!((0..FILES).all(|number| export.contains(&content(number))));
    assert_eq!(second.api.delete("/exports/current").await.status, 204);
    first.download_export(&job).await.refused(404, "not_found");
}

async fn all_are_readable(cluster: &Cluster, index: usize, files: &[Value]) {
    for (number, file) in files.iter().enumerate() {
        assert_eq!(
            read(&cluster.person(index, &cluster.owner).api, &cluster.channel, file).await.text(),
            content(number)
        );
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_of_three_nodes_hold_a_file_and_search_and_backups_have_all() {
    let mut cluster = Cluster::start_with(vec![without_cache(); 3]).await;
    let files = send_files(&cluster).await;
    until_copies(&cluster, &files, 2).await;
    let shares = |status: &Value| listed(status).iter().map(|node| node["files"].as_u64().unwrap()).sum::<u64>();
    cluster.until_status(0, "the shares add up", |status| shares(status) == 2 * FILES as u64).await;
    for (number, file) in files.iter().enumerate() {
        let other = (0..3).find(|index| !holders(&cluster, file).contains(index)).unwrap();
        let (api, path) = (cluster.person(other, &cluster.owner).api, format!("/search?q=zq{number}x"));
        until("a node finds what it does not hold", async || {
            (api.get(&path).await.expect(200)["items"][0].is_object()).then_some(())
        })
        .await;
    }

    let place = tempfile::tempdir().unwrap();
    let (folder, data) = (place.path().join("backups"), place.path().join("restored"));
    std::fs::create_dir(&folder).unwrap();
    cluster.owner.add_backup_target(&folder).await;
    Command::new(&["restore", "--from", folder.to_str().unwrap(), "--data", data.to_str().unwrap()])
        .run()
        .await
        .expect(0);
    assert!(files.iter().all(|file| stored_at(&data, file).exists()));
    an_export_has_all_files_at_every_node(&cluster).await;

    let before = holders(&cluster, &files[0]);
    lose(&cluster.nodes[before[0]], &files[0]).await;
    cluster.person(before[0], &cluster.owner).api.post("/admin/files/check", json!({})).await.expect(202);
    until("the lost copy is repaired", async || (holders(&cluster, &files[0]) == before).then_some(())).await;
    std::fs::write(stored_at(cluster.nodes[before[0]].data(), &files[0]), content(1)).unwrap();
    all_are_readable(&cluster, before[0], &files[..1]).await;
    cluster.nodes[1].kill9();
    all_are_readable(&cluster, 0, &files).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn rebalancing_follows_the_nodes_and_the_setting_and_keeps_a_copy_that_is_needed() {
    let mut cluster = Cluster::start_with(vec![without_cache(); 3]).await;
    let files = send_files(&cluster).await;
    for _ in 0..2 {
        let new = raft::join(&cluster.nodes[0], without_cache()).await;
        cluster.nodes.push(new);
    }
    until_copies(&cluster, &files, 3).await;
    refuse(&cluster.nodes[0], &["cluster", "copies", "1"], "invalid_body").await;
    cluster.nodes[1].command(&["cluster", "copies", "all"]).run().await.expect(0);
    cluster.until_status(0, "all nodes hold all files", |status| status["file_copies"] == 5).await;
    until_copies(&cluster, &files, 5).await;

    // Holders whose copies have rotted cannot vouch for them. Only node 1 has good ones.
    for (node, file) in cluster.nodes[1..].iter().flat_map(|node| files.iter().map(move |file| (node, file))) {
        let path = stored_at(node.data(), file);
        std::fs::write(&path, vec![b'x'; std::fs::metadata(&path).unwrap().len() as usize]).unwrap();
    }
    cluster.owner.api.post("/admin/cluster/copies", json!({"copies": "２"})).await.expect(204);
    until("two good copies of each file are left", async || {
        let is_good = |number: usize, index: usize| {
            std::fs::read(stored_at(cluster.nodes[index].data(), &files[number]))
                .is_ok_and(|bytes| bytes == content(number).as_bytes())
        };
        let is_done = |number: usize| {
            let holders = holders(&cluster, &files[number]);
            holders.len() == 2 && holders.iter().all(|index| is_good(number, *index))
        };
        (0..FILES).all(is_done).then_some(())
    })
    .await;

    // Some files are only on the two nodes that leave.
    cluster.protected().await;
    cluster.nodes[3..].iter_mut().for_each(crate::support::Server::kill9);
    let down = |status: &Value| listed(status).iter().filter(|node| node["trouble"] == "unreachable").count();
    cluster.until_status(0, "both are down", |status| down(status) == 2 && status["serves"] == true).await;
    refuse(&cluster.nodes[0], &["cluster", "remove", "４", "5"], "cluster_last_copy").await;
    for node in &mut cluster.nodes[3..] {
        node.start_again().await;
    }
    cluster.protected().await;
    cluster.nodes[0].command(&["cluster", "remove", "4", "5"]).run().await.expect(0);
    cluster.until_status(0, "three nodes are left", |status| listed(status).len() == 3).await;
    cluster.nodes.truncate(3);
    until_copies(&cluster, &files, 2).await;
    all_are_readable(&cluster, 2, &files).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn last_copies_go_only_by_force_and_the_status_counts_the_lost_files() {
    let mut cluster = Cluster::start_with(vec![without_cache(); 3]).await;
    for _ in 0..2 {
        let new = raft::join(&cluster.nodes[0], without_cache()).await;
        cluster.nodes.push(new);
    }
    cluster.until_status(0, "five nodes vote", |status| status["tolerated_failures"] == 2).await;
    cluster.nodes[0].command(&["cluster", "copies", "2"]).run().await.expect(0);
    let files = send_files(&cluster).await;
    until_copies(&cluster, &files, 2).await;
    let places: Vec<Vec<usize>> = files.iter().map(|file| holders(&cluster, file)).collect();
    let doomed = places.iter().find(|place| !place.contains(&0)).unwrap();
    doomed.iter().for_each(|index| cluster.nodes[*index].kill9());
    let is_settled = |status: &Value| status["files_unavailable"] == true && status["serves"] == true;
    cluster.until_status(0, "files are unavailable", is_settled).await;

    let [first, second] = [0, 1].map(|place| (doomed[place] + 1).to_string());
    refuse(&cluster.nodes[0], &["cluster", "replace", &first], "cluster_last_copy").await;
    until("the removal is accepted", async || {
        let body = json!({"nodes": [doomed[0] + 1, doomed[1] + 1], "force": true});
        cluster.owner.api.post("/admin/cluster/remove", body).await.status.eq(&200).then_some(())
    })
    .await;
    let lost = places.iter().filter(|place| *place == doomed).count();
    let is_counted = |status: &Value| {
        let is_settled = listed(status).len() == 3 && listed(status).iter().all(|node| node["trouble"].is_null());
        is_settled && status["condition"] == "exposed" && status["files_lost"] == lost
    };
    cluster.until_status(0, &format!("nodes {first} and {second} are gone, with {lost} files"), is_counted).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_file_that_only_a_dead_node_has_is_reported_until_that_returns() {
    let mut cluster = Cluster::start_with(vec![without_cache(); 3]).await;
    let files = send_files(&cluster).await;
    until_copies(&cluster, &files, 2).await;
    let file = files.iter().find(|file| holders(&cluster, file).contains(&0)).unwrap();
    let other = holders(&cluster, file)[1];
    cluster.nodes[other].kill9();
    std::fs::remove_file(stored_at(cluster.nodes[0].data(), file)).unwrap();
    let is_down = |status: &Value| listed(status)[other]["trouble"] == "unreachable" && status["serves"] == true;
    cluster.until_status(0, "the other holder is down", is_down).await;
    let checked = cluster.nodes[0].command(&["files", "check"]).run().await;
    assert!(format!("{checked:?}").contains("Missing or damaged files: 1"), "{checked:?}");
    for node in [0, 3 - other] {
        cluster.until_status(node, "it warns", |status| status["files_unavailable"] == true).await;
    }
    cluster.nodes[other].start_again().await;
    cluster.protected().await;
    all_are_readable(&cluster, 0, &files).await;
    cluster.nodes[0].command(&["files", "check"]).run().await.expect(0);

    // Without any copy the cluster is not protected, although no node has anything left to fetch.
    until_copies(&cluster, &files, 2).await;
    for index in [0, other] {
        std::fs::remove_file(stored_at(cluster.nodes[index].data(), file)).unwrap();
    }
    cluster.nodes[0].command(&["files", "check"]).run().await;
    let is_lost = |status: &Value| status["summary"] == "Exposed: 1 file is lost; all messages are safe.";
    cluster.until_status(0, "the file is lost", is_lost).await;
    assert!(cluster.owner.api.try_get("/metrics").await.unwrap().text().contains("\nholdfast_cluster_protected 0\n"));
}
