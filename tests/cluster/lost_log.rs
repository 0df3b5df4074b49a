//! A log that ends before its state or its snapshots: the repairs lose nothing.

use std::path::{Path, PathBuf};

use crate::support::damage::{begins, lose_end_later};
use crate::support::load::flood;
use crate::support::{Options, Pair, PairOptions, Server, until};

const SEGMENT_HEADER_BYTES: u64 = 104;

async fn run(server: &Server, arguments: &[&str]) -> String {
    server.command(arguments).run().await.expect(0).stdout.clone()
}

async fn assert_asks_for_mending(server: &mut Server) {
    server.spawn();
    assert_eq!(server.wait_exit(crate::support::PATIENCE).await, Some(1));
    assert!(server.stderr().contains("run `holdfast log mend`"), "{}", server.stderr());
}

async fn mend_without_log(server: &mut Server) {
    server.stop().await;
    std::fs::remove_dir_all(server.data().join("log")).unwrap();
    assert_asks_for_mending(server).await;
    run(server, &["log", "mend", "--yes"]).await;
    server.restart().await;
}

async fn back_up(server: &Server) {
    until("a backup is made", async || server.command(&["backup", "now"]).run().await.code.filter(|code| *code == 0))
        .await;
}

fn segments(data: &Path) -> Vec<PathBuf> {
    let all = data.join("log").read_dir().unwrap().map(|item| item.unwrap().path());
    let mut found: Vec<_> = all.filter(|path| path.extension().is_some_and(|ending| ending == "seg")).collect();
    found.sort();
    found
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_single_server_continues_from_its_state() {
    let mut options = Options::plain();
    options.site.port = crate::support::server::free_port();
    let mut server = Server::start(options).await;
    let (owner, backups) = (server.set_up().await, tempfile::tempdir().unwrap());
    let channel = owner.channel("public", &[]).await;
    run(&server, &["backup", "set", "--encrypted", "false"]).await;
    run(&server, &["backup", "target", "add", "usb", "--directory", backups.path().to_str().unwrap()]).await;
    back_up(&server).await;
    let lose_end = lose_end_later(server.data());
    owner.say(&channel, "ordered").await;
    back_up(&server).await;
    server.stop().await;
    lose_end();
    server.restart().await;
    owner.say(&channel, "later").await;
    back_up(&server).await;
    let pin = backups.path().join("pins").read_dir().unwrap().next().unwrap().unwrap().file_name();
    let names_it = |alarm: &serde_json::Value| alarm.to_string().contains(pin.to_str().unwrap());
    let alarm =
        until("the alarm names the backup", async || owner.finding("records_unmerged").await.filter(names_it)).await;
    let kept = alarm["names"][0].as_str().unwrap();
    assert!(run(&server, &["log", "messages", kept]).await.contains("\"ordered\""));

    server.stop().await;
    run(&server, &["log", "recover", kept, "--yes"]).await;
    server.restart().await;
    owner.until_texts(&channel, &["ordered", "later"]).await;
    until("the alarm ends", async || owner.finding("records_unmerged").await.is_none().then_some(())).await;

    mend_without_log(&mut server).await;
    owner.say(&channel, "last").await;
    owner.until_texts(&channel, &["ordered", "later", "last"]).await;
    assert_eq!(owner.finding("records_lost").await, None);
    run(&server, &["log", "verify"]).await;

    run(&server, &["cluster", "create"]).await;
    let serves = async || server.command(&["cluster", "status"]).run().await.stdout.contains("Exposed").then_some(());
    until("it is a cluster of one", serves).await;
    mend_without_log(&mut server).await;
    owner.until_texts(&channel, &["ordered", "later", "last"]).await;

    server.stop().await;
    std::fs::remove_dir_all(server.data().join("quarantine")).unwrap();
    for name in ["state", "snapshots"] {
        std::fs::remove_dir_all(server.data().join(name)).unwrap();
    }
    assert!(server.command(&["log", "mend", "--yes"]).run().await.expect(1).stderr.contains("cannot be repaired"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_member_continues_from_its_snapshot_and_catches_up() {
    let env = vec![("HOLDFAST_TEST_SMALL_LIMITS".to_owned(), "1".to_owned())];
    let mut pair = Pair::start(PairOptions { env, ..PairOptions::alone() }).await;
    let (owner, data) = (pair.owner.clone(), pair.nodes[1].data().to_owned());
    let (noise, standby) = (owner.channel("public", &[]).await, pair.person(1, &owner));
    until("the log is trimmed", async || {
        flood(&owner, &noise, 45).await;
        tokio::time::sleep(std::time::Duration::from_millis(500)).await;
        begins(&data).filter(|first| *first > 1)
    })
    .await;
    // Without small limits, no further snapshot is made.
    pair.nodes[1].stop().await;
    pair.nodes[1].change(|options| options.env.clear());
    pair.nodes[1].start_again().await;
    owner.say(&pair.channel, "ordered").await;
    standby.until_texts(&pair.channel, &["ordered"]).await;
    pair.protected().await;
    pair.nodes[1].stop().await;
    pair.nodes[0].stop().await;
    // Only the first segment's header and the newest snapshot are left.
    segments(&data)[1..].iter().for_each(|path| std::fs::remove_file(path).unwrap());
    std::fs::File::options().write(true).open(&segments(&data)[0]).unwrap().set_len(SEGMENT_HEADER_BYTES).unwrap();
    let snapshots = holdfast::projection::snapshot::list_snapshots(&data.join("snapshots")).unwrap();
    snapshots.iter().rev().skip(1).for_each(|dir| std::fs::remove_dir_all(dir).unwrap());
    assert_asks_for_mending(&mut pair.nodes[1]).await;
    run(&pair.nodes[1], &["log", "mend", "--yes"]).await;
    pair.nodes[1].start_again().await;
    assert!(!run(&pair.nodes[1], &["promote"]).await.contains("have 0 records"));

    pair.nodes[0].start_again().await;
    pair.protected().await;
    standby.until_texts(&pair.channel, &["ordered"]).await;
    until("the alarm ends", async || standby.finding("records_unmerged").await.is_none().then_some(())).await;
}
