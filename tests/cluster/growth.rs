//! Fills, upkeep and restores of a large server, with the limits scaled down.

use std::path::PathBuf;

use holdfast_base::ops::lockfile::DataLock;
use holdfast_base::ops::startup::{self, Step};
use holdfast_store::projection::snapshot::list_snapshots;

use crate::support::files::{send_file, stored_at};
use crate::support::load::flood;
use crate::support::pair::{admin_status, invite, join, join_with};
use crate::support::{Pair, PairOptions, Server, until};

fn small_limits() -> PairOptions {
    PairOptions { env: vec![("HOLDFAST_TEST_SMALL_LIMITS".to_owned(), "1".to_owned())], ..PairOptions::alone() }
}

/// Joins a standby to a server that has snapshots, after `prepare` has seen each. Returns whether a new one was made for it.
async fn fill_makes_snapshot(prepare: fn(PathBuf)) -> bool {
    let (first, owner) = Server::start_set_up(small_limits().server(0)).await;
    let channel = owner.channel("public", &[]).await;
    let book = flood(&owner, &channel, 45).await;
    let snapshots = first.data().join("snapshots");
    until("a snapshot is verified", async || snapshots.join("verified.json").exists().then_some(())).await;
    list_snapshots(&snapshots).unwrap().into_iter().for_each(prepare);
    let second = join(&first, small_limits().server(1)).await;
    let pair = Pair { nodes: [first, second], witness: None, owner, channel };
    pair.protected().await;
    assert!(pair.nodes[1].stderr().contains("the bootstrap is complete"));
    book.check(&pair.person(1, &pair.owner), &pair.channel).await;
    pair.nodes[1].assert_no_mismatch();
    pair.nodes[0].stderr().contains("a snapshot was made for the standby")
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_fill_takes_the_existing_snapshot_with_its_manifest_in_parts() {
    assert!(!fill_makes_snapshot(|dir| assert!(dir.join("manifest.json").metadata().unwrap().len() > 512)).await);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_fill_asks_for_a_new_snapshot_if_the_existing_one_is_damaged() {
    assert!(fill_makes_snapshot(|dir| std::fs::write(dir.join("000001.zst"), b"rot").unwrap()).await);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_interrupted_fill_refuses_promotion_and_resumes_in_a_new_epoch() {
    let (mut first, owner) = Server::start_set_up(small_limits().server(0)).await;
    let channel = owner.channel("public", &[]).await;
    let book = flood(&owner, &channel, 45).await;
    let snapshots = first.data().join("snapshots");
    until("a snapshot is verified", async || snapshots.join("verified.json").exists().then_some(())).await;
    let mut second = Server::prepare(small_limits().server(1));
    join_with(&second, &invite(&first, false).await).await;
    first.kill9();
    let (newest, fetched) =
        (list_snapshots(&snapshots).unwrap().pop().unwrap(), second.data().join("bootstrap/snapshots"));
    std::fs::create_dir_all(&fetched).unwrap();
    assert!(std::process::Command::new("cp").arg("-a").args([&newest, &fetched]).status().unwrap().success());

    second.start_again().await;
    for command in [&["promote"][..], &["promote", "--force", "--yes"]] {
        assert!(second.command(command).run().await.expect(1).stderr.contains("pair_not_filled"));
    }
    assert!(second.command(&["status"]).run().await.stdout.contains("no messages until it is filled"));

    first.start_again().await;
    let pair = Pair { nodes: [first, second], witness: None, owner, channel };
    pair.protected().await;
    assert!(pair.nodes[1].stderr().contains("missing=0"), "{}", pair.nodes[1].stderr());
    book.check(&pair.person(1, &pair.owner), &pair.channel).await;
    pair.nodes[1].assert_no_mismatch();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_file_that_is_lost_in_any_slice_is_fetched_again() {
    let mut pair = Pair::start(small_limits()).await;
    let mut paths = Vec::new();
    for byte in 0..6 {
        paths.push(stored_at(pair.nodes[1].data(), &send_file(&pair.owner, &pair.channel, "a", &[byte]).await));
    }
    paths.sort();
    for path in [&paths[5], &paths[0]] {
        std::fs::remove_file(path).unwrap();
        until("the file is back", async || path.exists().then_some(())).await;
        pair.protected().await;
    }

    // Beyond one slice, the report before a forced promotion relies on the comparison and the file check.
    let report = async |pair: &Pair| {
        let report = pair.api(1, &pair.owner).get("/admin/pair/promotion").await.expect(200);
        (report["files_lost"].as_u64().unwrap(), report["files_unchecked"].as_bool().unwrap())
    };
    assert_eq!(report(&pair).await, (0, false));
    pair.nodes.iter_mut().for_each(Server::kill9);
    std::fs::remove_file(&paths[3]).unwrap();
    pair.nodes[1].start_again().await;
    until("the missing file is reported", async || (report(&pair).await == (1, true)).then_some(())).await;
}

/// The bytes that the scrub after the start with this number has read.
async fn scrubbed_bytes(server: &Server, start: usize) -> u64 {
    until("the log is scrubbed", async || {
        let said = server.stderr();
        let line = said.lines().filter(|line| line.contains("log scrub finished")).nth(start)?;
        line.split_once("bytes")?.1.split(|c: char| !c.is_ascii_digit()).find_map(|digits| digits.parse().ok())
    })
    .await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restart_scrubs_only_new_segments_and_a_start_shows_its_progress() {
    let (mut server, owner) = Server::start_set_up(small_limits().server(0)).await;
    let channel = owner.channel("public", &[]).await;
    scrubbed_bytes(&server, 0).await;
    let whole_ms = admin_status(server.data()).await.unwrap()["log_read_ms"].as_u64().unwrap();
    for message in 0..20 {
        let noise: String = (0..40).map(|part| blake3::hash(&[message, part]).to_string()).collect();
        owner.say(&channel, &noise).await;
    }
    let mut bytes = Vec::new();
    for start in 1..=2 {
        server.stop().await;
        server.restart().await;
        bytes.push(scrubbed_bytes(&server, start).await);
    }
    assert!(bytes[1] < bytes[0] / 2, "{bytes:?}");
    assert_eq!(admin_status(server.data()).await.unwrap()["log_read_ms"], whole_ms);
    assert!(!server.data().join(startup::FILE).exists());

    server.stop().await;
    startup::report(server.data(), Step::VerifyState, 1, 4);
    assert!(server.command(&["status"]).run().await.expect(1).stderr.contains("no server is running"));
    let _lock = DataLock::acquire(server.data()).unwrap();
    let expected = "is starting: verifying the state, 25 %";
    assert!(server.command(&["status"]).run().await.expect(1).stderr.contains(expected));
    assert!(server.command(&["doctor"]).run().await.stdout.contains(expected));
}
