//! New nodes: several join at once, and each serves from its first second, through a node that has the data.

use serde_json::Value;

use super::operation::refuse;
use crate::support::files::{read, send_file};
use crate::support::raft::{self, Cluster, listed, with_fixed_port};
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

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn machines_join_at_the_same_time_while_the_settings_change() {
    let mut cluster = Cluster::start(1).await;
    let first = &cluster.nodes[0];
    let replica = first.command(&["cluster", "invite", "--json", "--replica"]).run().await.json();
    let invitations =
        [raft::invite(first).await, replica["invitation"].as_str().unwrap().to_owned(), raft::invite(first).await];
    let mut new = [(); 3].map(|()| Server::prepare(with_fixed_port(Options::plain())));
    let joins = new.iter().zip(&invitations).map(|(node, it)| node.command(&["cluster", "join", "--yes", it]).run());
    let level = holdfast::core::command::LEVEL.to_string();
    let changes = [&level, "0"].repeat(4);
    let changes = changes.iter().map(|held| first.command(&["pair", "set", "--level-held", held]).run());
    for finished in futures_util::future::join_all(changes.chain(joins).collect::<Vec<_>>()).await {
        finished.expect(0);
    }

    for node in &mut new {
        node.start_again().await;
    }
    cluster.nodes.extend(new);
    let count = |status: &Value, role: &str| listed(status).iter().filter(|node| node[role] == true).count();
    let is_settled = |status: &Value| (count(status, "voter"), count(status, "replica")) == (3, 1);
    let status = cluster.until_status(0, "three vote, and one is a replica", is_settled).await;
    let number = &cluster.until_status(2, "the replica serves", |status| status["serves"] == true).await["member"];
    assert!(listed(&status).iter().any(|node| node["number"] == *number && node["replica"] == true), "{status}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn machines_that_join_through_different_nodes_at_once_get_their_own_roles() {
    let cluster = Cluster::start(3).await;
    let mut joins = Vec::new();
    for (inviter, role) in cluster.nodes.iter().cycle().zip(["replica", "node"].repeat(4)) {
        let flags: &[&str] = if role == "replica" { &["--replica"] } else { &[] };
        let made = inviter.command(&[&["cluster", "invite", "--json"], flags].concat()).run().await.json();
        let (machine, name) = (Server::prepare(with_fixed_port(Options::plain())), format!("{role}-{}", joins.len()));
        let join =
            machine.command(&["cluster", "join", "--yes", "--name", &name, made["invitation"].as_str().unwrap()]);
        joins.push(async move { (join.run().await, machine) });
    }
    for (finished, _) in futures_util::future::join_all(joins).await {
        finished.expect(0);
    }
    let status = cluster.until_status(0, "all are listed", |status| listed(status).len() == 11).await;
    for node in listed(&status) {
        assert_eq!(node["replica"], node["name"].as_str().unwrap().starts_with("replica-"), "{status}");
    }

    for _ in 0..4 {
        raft::invite(&cluster.nodes[0]).await;
    }
    refuse(&cluster.nodes[0], &["cluster", "invite"], "status 409").await;
}
