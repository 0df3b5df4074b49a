//! What programs are told goes on where it was, whoever is active.

use serde_json::json;

use crate::support::pair::other;
use crate::support::receiver::Receiver;
use crate::support::{Pair, PairOptions};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn everything_arrives_in_order_through_a_failover() {
    let mut pair = Pair::start(PairOptions::default()).await;
    let active = pair.protected().await;
    let standby = other(active);
    let mut receiver = Receiver::start().await;
    let owner = pair.person(active, &pair.owner);
    owner.api.patch("/settings/addresses", 1, json!({"allowed": [receiver.allowed()]})).await.expect(200);
    let form = json!({"name": "CI", "url": receiver.url(), "channel_ids": [pair.channel], "hears": ["messages"]});
    let made = owner.api.post("/outgoing", form).await.expect(201);
    receiver.trust(&made["secret"]);
    owner.say(&pair.channel, "at the first").await;
    assert_eq!(receiver.texts(1).await, ["at the first"]);
    receiver.leave();
    owner.say(&pair.channel, "nobody listens").await;

    pair.nodes[active].kill9();
    pair.is_active(standby).await;
    receiver.come_back().await;
    let owner = pair.person(standby, &pair.owner);
    owner.say(&pair.channel, "at the second").await;
    assert_eq!(receiver.texts(3).await, ["at the first", "nobody listens", "at the second"]);
    pair.nodes[active].start_again().await;
    pair.finish().await;
}
