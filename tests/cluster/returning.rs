//! A machine returns to a pair whose log has been trimmed beyond the end of its own.

use crate::support::damage::{begins, rot_later};
use crate::support::load::flood;
use crate::support::pair::{invite, join_with};
use crate::support::{Pair, PairOptions, Person, until};

/// Writes on the active node until its log begins after `index`.
async fn trim_beyond(pair: &Pair, owner: &Person, index: u64) {
    let noise = owner.channel("public", &[]).await;
    until("the log is trimmed", async || {
        flood(owner, &noise, 45).await;
        tokio::time::sleep(std::time::Duration::from_millis(500)).await;
        begins(pair.nodes[1].data()).filter(|first| *first > index + 20)
    })
    .await;
}

/// Removes node 0, which is stopped, and lets the log move on.
async fn replace(pair: &Pair, owner: &Person) {
    pair.nodes[1].command(&["pair", "leave", "--yes"]).run().await.expect(0);
    let report = pair.nodes[0].command(&["log", "verify", "--json"]).run().await.json();
    trim_beyond(pair, owner, report["last_index"].as_u64().unwrap()).await;
}

async fn join_again(pair: &mut Pair) {
    join_with(&pair.nodes[0], &invite(&pair.nodes[1], false).await).await;
    pair.nodes[0].start_again().await;
    assert_eq!(pair.protected().await, 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_tail_is_merged_at_its_proven_fork_or_quarantined_with_an_alarm() {
    let env = vec![("HOLDFAST_TEST_SMALL_LIMITS".to_owned(), "1".to_owned())];
    let mut pair = Pair::start(PairOptions { env, ..PairOptions::alone() }).await;
    let (old, channel) = (pair.owner.clone(), pair.channel.clone());
    let mistake = old.say(&channel, "mistake").await;
    pair.nodes[1].stop().await;
    old.change(&old.say(&channel, "withdrawn").await, None).await;
    old.change(&old.say(&channel, "at three").await, Some("at four")).await;
    pair.nodes[0].kill9();
    pair.nodes[1].start_again().await;
    pair.nodes[1].command(&["promote", "--force", "--yes"]).run().await.expect(0);
    let owner = pair.person(1, &old);
    owner.change(&mistake, None).await;
    owner.say(&channel, "back").await;
    owner.say(&channel, "signed").await;
    let merged = ["back", "signed", "at four"];

    // First with a tail, then as a standby that was only away.
    for _ in 0..2 {
        replace(&pair, &owner).await;
        join_again(&mut pair).await;
        old.until_texts(&channel, &merged).await;
        assert_eq!(old.finding("records_unmerged").await, None);
        let status =
            pair.until_status(0, "the tail is merged", |status| status["quarantine"][0]["salvaged"] == true).await;
        assert_eq!(status["quarantine"].as_array().unwrap().len(), 1);
        pair.nodes[0].stop().await;
    }

    // Version 0.2 kept no lineage when it trimmed.
    replace(&pair, &owner).await;
    pair.nodes[1].stop().await;
    std::fs::remove_file(pair.nodes[1].data().join("log/.lineage")).unwrap();
    pair.nodes[1].restart().await;
    join_with(&pair.nodes[0], &invite(&pair.nodes[1], false).await).await;
    pair.nodes[0].start_again().await;
    pair.until_status(0, "in sync", |status| status["summary"].as_str().unwrap().contains("unmerged records")).await;
    let alarm = until("the alarm", async || old.finding("records_unmerged").await).await;
    let kept = std::path::Path::new(alarm["names"][0].as_str().unwrap());
    assert!(alarm["level"] == "critical" && begins(kept).is_some() && kept.join("state").is_dir(), "{alarm}");
    until("the active node shows it too", async || owner.finding("records_unmerged").await).await;
    for node in 0..2 {
        let is_in_sync =
            |status: &serde_json::Value| status["summary"].as_str().unwrap().starts_with("not protected: ");
        assert_eq!(pair.until_status(node, "in sync", is_in_sync).await["protected"], false);
    }
    old.until_texts(&channel, &merged).await;
    assert!(pair.nodes[1].command(&["pair", "leave", "--yes"]).run().await.expect(1).stderr.contains("unmerged"));
    pair.nodes[0].stop().await;
    pair.nodes[1].stop().await;
    pair.nodes[1].start_again().await;
    pair.nodes[1].command(&["promote", "--force", "--yes"]).run().await.expect(0);
    pair.is_active(1).await;
    assert!(owner.finding("records_unmerged").await.is_some(), "it is remembered while the node is off");
    assert!(pair.nodes[1].command(&["pair", "leave", "--yes"]).run().await.expect(1).stderr.contains("unmerged"));
    pair.nodes[0].start_again().await;
    std::fs::remove_dir_all(kept).unwrap();
    until("the alarm ends", async || owner.finding("records_unmerged").await.is_none().then_some(())).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_needless_mend_repeats_nothing_that_the_other_node_has_trimmed() {
    let env = vec![("HOLDFAST_TEST_SMALL_LIMITS".to_owned(), "1".to_owned())];
    let mut pair = Pair::start(PairOptions { env, ..PairOptions::alone() }).await;
    let (owner, guest) = (pair.person(1, &pair.owner), pair.owner.invite("member", &[]).await);
    let channel = pair.owner.channel("private", &[]).await;
    pair.owner.say(&channel, &"long ".repeat(1_000)).await;
    let damage = rot_later(pair.nodes[0].data());
    let member = format!("/channels/{channel}/members/{}", guest.id);
    pair.owner.api.put(&member, serde_json::json!({})).await.expect(200);
    pair.nodes[0].stop().await;
    pair.is_active(1).await;
    owner.api.delete(&member).await.expect(204);
    replace(&pair, &owner).await;

    damage();
    for derived in ["state", "snapshots"] {
        drop(std::fs::remove_dir_all(pair.nodes[0].data().join(derived)));
    }
    assert!(pair.nodes[0].command(&["log", "mend", "--yes", "--json"]).run().await.json()["kept"].as_u64() > Some(0));
    join_again(&mut pair).await;
    pair.until_status(0, "the tail is merged", |status| status["quarantine"][0]["salvaged"] == true).await;
    pair.person(1, &guest).api.get(&format!("/channels/{channel}/messages")).await.expect(404);
}
