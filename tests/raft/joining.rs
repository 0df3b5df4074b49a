//! A new node serves from its first second, through a node that has the data.

use crate::support::files::{read, send_file};
use crate::support::raft::{self, Cluster, with_fixed_port};
use crate::support::{Options, Server, Ws, until};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_without_its_data_passes_requests_and_sockets_through() {
    let mut cluster = Cluster::start(1).await;
    let (owner, channel) = (cluster.owner.clone(), cluster.channel.clone());
    let file = send_file(&owner, &channel, "plan.txt", b"the plan").await;
    // The leader cannot reach the port that the new node names, so no record arrives.
    let mut options = with_fixed_port(Options::plain());
    let nowhere = format!("127.0.0.1:{}", crate::support::server::free_port());
    options.env.push(("HOLDFAST_PAIR_ADDRESSES".to_owned(), nowhere));
    let mut new = Server::prepare(options);
    raft::join_with(&mut new, &raft::invite(&cluster.nodes[0]).await).await;
    cluster.nodes.push(new);

    let there = cluster.person(1, &owner);
    until("the new node answers", async || (there.api.get("/me").await.status == 200).then_some(())).await;
    let mut socket = Ws::connect(&there.api).await;
    let said = there.say(&channel, "through the new node").await;
    assert_eq!(socket.event("message.created").await["message"]["id"], said["id"]);
    assert_eq!(read(&there.api, &channel, &file).await.text(), "the plan");
    let status = cluster.status(1).await.unwrap();
    assert_eq!((&status["condition"], &status["serves"]), (&"joining".into(), &false.into()), "{status}");
    assert_eq!(there.api.try_get("/readyz").await.unwrap().status, 503);

    cluster.nodes[1].stop().await;
    cluster.nodes[1].change(|options| options.env.retain(|(name, _)| name != "HOLDFAST_PAIR_ADDRESSES"));
    cluster.nodes[1].start_again().await;
    cluster.until_status(1, "it serves by itself", |status| status["serves"] == true).await;
    assert_eq!(there.history(&channel).await, owner.history(&channel).await);
}
