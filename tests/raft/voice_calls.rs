//! Which node of a cluster hosts a call, and how clients reach it.

use std::net::UdpSocket;

use holdfast::bench::calls::{CallNode, Network, Signalling};
use holdfast::limits::PEER_LINKS_PER_MEMBER_MAX;
use serde_json::json;

use crate::support::raft::Cluster;
use crate::support::voice_calls::hears;
use crate::support::within;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_without_its_media_port_leaves_calls_to_another() {
    let cluster = Cluster::start(3).await;
    let (owner, entry) = (&cluster.owner, &cluster.nodes[0]);
    let member = owner.invite("member", &[]).await;
    let channel = owner.channel("private", &[&member]).await;
    let _taken = UdpSocket::bind(entry.address()).unwrap();
    assert_eq!(owner.set_calls(json!({})).await["node"]["open"], false);
    let call = owner.start_call(&channel).await;
    let [speaker, listener] = [owner, &member].map(|person| {
        let nodes = (2..).zip(&cluster.nodes[1..]).map(|(node, server)| CallNode { node, url: server.url() }).collect();
        person.join_call(entry, (&channel, &call), nodes, Network::Open)
    });
    hears(&listener, &speaker).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn clients_that_reach_one_node_each_are_relayed_to_the_host() {
    let cluster = Cluster::start(3).await;
    let (owner, member) = (&cluster.owner, cluster.owner.invite("member", &[]).await);
    let channel = owner.channel("private", &[&member]).await;
    owner.set_calls(json!({})).await;
    let call = owner.start_call(&channel).await;
    let [speaker, listener] = [(owner, &cluster.nodes[0]), (&member, &cluster.nodes[1])].map(|(person, entry)| {
        let nodes = (1..=3).map(|node| CallNode { node, url: entry.url() }).collect();
        person.join_call(entry, (&channel, &call), nodes, Network::Open)
    });
    hears(&listener, &speaker).await;

    // More sockets than a node accepts links from one peer.
    let (entry, mut sockets) = (cluster.nodes[0].endpoint(), Vec::new());
    for _ in 0..2 * PEER_LINKS_PER_MEMBER_MAX {
        sockets.push(Signalling::connect(&entry, "/api/v1/calls/ws?node=3", None).await.unwrap());
    }
    let last = sockets.last_mut().unwrap();
    last.send("{").await;
    assert_eq!(within("the refusal", last.receive()).await.unwrap()["code"], "invalid_body");
}
