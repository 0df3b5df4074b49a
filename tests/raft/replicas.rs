//! Read replicas: a chain serves, writes and reads at every level, and never votes.

use serde_json::{Value, json};

use super::operation::refuse;
use crate::support::files::{read, send_file};
use crate::support::raft::{self, Cluster, listed};
use crate::support::{Call, Options, Ws};

fn upstreams(status: &Value) -> Vec<Value> {
    listed(status).iter().filter(|node| node["replica"] == true).map(|node| node["upstream"].clone()).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_chain_of_replicas_serves_without_voting() {
    let mut cluster = Cluster::start(1).await;
    let (owner, channel) = (cluster.owner.clone(), cluster.channel.clone());
    let file = send_file(&owner, &channel, "plan.txt", b"the plan").await;
    for upstream in [&[][..], &["2"]] {
        let replica = raft::join_replica(&cluster.nodes[0], Options::plain(), upstream).await;
        cluster.nodes.push(replica);
    }
    cluster.until_status(2, "it serves", |status| status["serves"] == true && upstreams(status) == [1, 2]).await;
    let status = cluster.until_status(0, "they are a chain", |status| upstreams(status) == [1, 2]).await;
    assert_eq!(listed(&status).iter().filter(|node| node["voter"] == true).count(), 1, "{status}");

    let far = cluster.person(2, &owner);
    let mut socket = Ws::connect(&far.api).await;
    let said = far.say(&channel, "from the far end").await;
    assert_eq!(socket.event("message.created").await["message"]["id"], said["id"]);
    assert_eq!(read(&far.api, &channel, &file).await.text(), "the plan");
    let back = send_file(&far, &channel, "reply.txt", b"agreed").await;
    assert!(crate::support::files::stored_at(cluster.nodes[0].data(), &back).exists());

    let path = format!("/api/v1/channels/{channel}/messages?limit=1");
    for round in 0..20 {
        let said = owner.say(&channel, "at the voter").await;
        let seen = owner.api.get("/me").await;
        let level = if round % 2 == 0 {
            ("holdfast-consistency", "strong")
        } else {
            ("holdfast-after", seen.header("holdfast-pos"))
        };
        let newest = far.api.send(Call::new("GET", &path).header(level.0, level.1)).await.expect(200);
        assert_eq!(newest["items"][0]["id"], said["id"], "{level:?}");
    }

    refuse(&cluster.nodes[0], &["cluster", "follow", "3", "3"], "cluster_own_upstream").await;
    refuse(&cluster.nodes[0], &["cluster", "follow", "2", "3"], "cluster_own_upstream").await;
    refuse(&cluster.nodes[0], &["cluster", "follow", "1", "2"], "cluster_not_replica").await;
    refuse(&cluster.nodes[0], &["cluster", "follow", "3", "9"], "cluster_node_not_found").await;
    refuse(&cluster.nodes[0], &["cluster", "replace", "3"], "cluster_replica_not_replaced").await;
    refuse(&cluster.nodes[0], &["cluster", "transfer", "3"], "cluster_node_not_ready").await;
    cluster.nodes[2].command(&["cluster", "zone", "branch", "3"]).run().await.expect(0);
    refuse(&cluster.nodes[0], &["cluster", "prefer", "branch"], "cluster_zone_not_found").await;
    crate::support::until("it is a branch", async || {
        (far.api.get("/server").await.json()["node"]["branch"] == json!("branch")).then_some(())
    })
    .await;

    // A replica whose upstream is down learns of a new one.
    cluster.nodes[1].kill9();
    cluster.nodes[0].command(&["cluster", "follow", "3", "1"]).run().await.expect(0);
    cluster.until_status(2, "it has the new upstream", |status| listed(status)[2]["upstreams"] == json!([1])).await;
    cluster.nodes[1].start_again().await;
    cluster.until_status(1, "it is back", |status| status["serves"] == true).await;
    cluster.until_status(2, "it serves", |status| status["serves"] == true).await;
    let shown = cluster.nodes[2].command(&["cluster", "follow", "3", "2", "--json"]).run().await;
    assert_eq!(listed(&shown.expect(0).json())[2]["upstreams"], json!([2]));
    replicas_do_not_count_in_a_recovery(&mut cluster).await;

    // The far one loses its only upstream, follows any voter, and continues after a restart.
    cluster.nodes[0].command(&["cluster", "remove", "2"]).run().await.expect(0);
    cluster.until_status(0, "it follows the voter", |status| upstreams(status) == [1]).await;
    let from_removed = Call::new("GET", "/api/v1/me").header("origin", &cluster.nodes[1].url());
    assert_eq!(owner.api.send(from_removed).await.header("access-control-allow-origin"), cluster.nodes[1].url());
    cluster.nodes[2].kill9();
    owner.say(&channel, "meanwhile").await;
    cluster.nodes[2].start_again().await;
    cluster.until_status(2, "it serves again", |status| status["serves"] == true).await;
    assert_eq!(far.history(&channel).await, owner.history(&channel).await);
    cluster.nodes.remove(1);
    cluster.assert_same().await;
}

/// The stopped replica and the running one are two of three members, but neither votes.
async fn replicas_do_not_count_in_a_recovery(cluster: &mut Cluster) {
    cluster.nodes[..2].iter_mut().for_each(crate::support::Server::kill9);
    cluster.nodes[1].command(&["cluster", "recover"]).run().await.expect(0);
    super::operation::refuse(&cluster.nodes[0], &["cluster", "recover"], "nothing needs to be forced").await;
    for index in [0, 1] {
        cluster.nodes[index].start_again().await;
        cluster.until_status(index, "it serves", |status| status["serves"] == true).await;
    }
}
