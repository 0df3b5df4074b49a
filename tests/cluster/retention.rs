//! A purge in a pair.

use serde_json::json;

use crate::support::retention::{Clock, expire, shorten};
use crate::support::sites::{node, send_many};
use crate::support::{Pair, PairOptions, until};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_standby_finishes_the_purge_of_a_killed_node_and_both_have_the_same_state() {
    let (clock, count) = (Clock::new(), 3_000);
    let mut env = clock.options(node().0).env;
    env.retain(|(name, _)| name != "HOLDFAST_SITES_LISTEN");
    let mut pair = Pair::start(PairOptions { env, ..PairOptions::default() }).await;
    let channel = pair.owner.channel("public", &[]).await;
    shorten(&pair.nodes[0], &channel, 3).await;
    pair.owner.api.post("/admin/holds", json!({"name": "Case 12", "channel_ids": [channel]})).await.expect(201);
    send_many(&pair.owner, &channel, count).await;
    clock.set(8);
    pair.owner.say(&channel, "live").await;
    assert_eq!(pair.protected().await, 0);
    pair.owner.api.post("/admin/retention/run", json!({"confirm": true})).await.expect(202);
    let has_begun =
        async || (pair.owner.api.get("/admin/retention").await.json()["purged_messages"] != 0).then_some(());
    until("the purge has begun", has_begun).await;
    pair.nodes[0].kill9();

    pair.is_active(1).await;
    let owner = pair.person(1, &pair.owner);
    until("the purge has ended", async || {
        (owner.api.get("/admin/retention").await.json()["running"] == false).then_some(())
    })
    .await;
    pair.nodes[0].start_again().await;
    pair.protected().await;
    assert_eq!(expire(&pair.nodes[1]).await["purged_messages"], count);
    assert_eq!(owner.api.get("/admin/holds").await.expect(200)["preserved"], count);
    owner.until_texts(&channel, &["live"]).await;
    pair.finish().await;
}
