//! A pair whose log was trimmed: who was away comes back by the log, who has too much goes back to a snapshot, who is empty
//! is filled from one.

use holdfast::limits::LOG_KEPT_RECORDS;
use serde_json::json;

use crate::cluster::failover::settle;
use crate::support::backup::back_up_on;
use crate::support::load::flood;
use crate::support::pair::{invite, join, join_with};
use crate::support::{Pair, PairOptions, Person, Server, until};

/// How often a node was filled from a snapshot.
fn fillings(server: &Server) -> usize {
    server.stderr().matches("this node is filled from a snapshot").count()
}

/// A pair of which the first node has a long log with a snapshot in it, and the other came after that.
async fn long_pair(options: &PairOptions) -> Pair {
    let (mut first, owner) = Server::start_set_up(options.server(0)).await;
    let channel = owner.channel("public", &[]).await;
    first.stop().await;
    first.make_log_long().await;
    first.restart().await;
    let owner = Person { api: first.api().with_token(owner.token()), ..owner };
    // So many records stay before the end of a standby that is away.
    flood(&owner, &channel, LOG_KEPT_RECORDS as usize + 500).await;
    let second = join(&first, options.server(1)).await;
    let pair = Pair { nodes: [first, second], witness: None, owner, channel };
    assert_eq!(pair.protected().await, 0);
    pair
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn whoever_comes_back_after_a_trim_finds_what_it_needs() {
    let place = tempfile::tempdir().unwrap();
    let options = PairOptions::alone();
    let mut pair = long_pair(&options).await;
    let target = json!({"place": {"kind": "directory", "path": place.path()}});
    pair.owner.api.put("/admin/backups/targets/disk", target).await.expect(200);
    back_up_on(&pair.owner.api, "disk", true).await;

    // The log is trimmed while the standby is away, and still has what it lacks.
    pair.nodes[1].kill9();
    let mut book = flood(&pair.owner, &pair.channel, 300).await;
    pair.nodes[0].trims_its_log().await;
    let filled = fillings(&pair.nodes[1]);
    pair.nodes[1].start_again().await;
    assert_eq!(pair.protected().await, 0);
    assert_eq!((filled, fillings(&pair.nodes[1])), (1, 1), "it came back by the log");
    pair.equal_logs().await;

    // The active goes on alone again, with new snapshots; then the other one is made active. What only the old active had is
    // behind the newest snapshots: it has to go back to one from before the fork.
    pair.nodes[1].kill9();
    let typed = flood(&pair.owner, &pair.channel, 200).await;
    for _ in 0..2 {
        back_up_on(&pair.owner.api, "disk", true).await;
        pair.owner.say(&pair.channel, "between two backups").await;
    }
    pair.nodes[0].kill9();
    pair.nodes[1].start_again().await;
    pair.nodes[1].command(&["promote", "--force", "--yes"]).run().await.expect(0);
    pair.is_active(1).await;
    let there = pair.person(1, &pair.owner);
    book = book.and(flood(&there, &pair.channel, 50).await);
    pair.nodes[0].start_again().await;
    assert_eq!(pair.protected().await, 1);
    assert!(pair.nodes[0].log_begins() > 1);
    until("what only the old active had is there", async || {
        let history = there.history(&pair.channel).await;
        let late = history.iter().filter(|message| message["late"] == true).count();
        (late == typed.messages.len() + 2).then_some(())
    })
    .await;
    typed.check_anywhere(&there, &pair.channel).await;

    // Another machine takes the place of the old active: the log does not go back to the beginning.
    pair.nodes[1].command(&["pair", "leave", "--yes"]).run().await.expect(0);
    pair.nodes[0].kill9();
    std::fs::remove_dir_all(pair.nodes[0].data()).unwrap();
    join_with(&pair.nodes[0], &invite(&pair.nodes[1], false).await).await;
    let filled = fillings(&pair.nodes[0]);
    pair.nodes[0].start_again().await;
    assert_eq!(pair.protected().await, 1);
    assert_eq!(fillings(&pair.nodes[0]), filled + 1);
    settle(pair, &book).await;
}
