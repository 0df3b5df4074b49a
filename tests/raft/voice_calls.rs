//! Which node of a cluster hosts a call.

use std::net::UdpSocket;

use holdfast::bench::calls::{CallNode, JoinOptions, Network, Participant};
use serde_json::json;

use crate::support::raft::Cluster;
use crate::support::until;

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
        Participant::join(JoinOptions {
            url: entry.url(),
            token: person.token().to_owned(),
            channel_id: channel.clone(),
            call_id: call.clone(),
            nodes: (2..).zip(&cluster.nodes[1..]).map(|(node, server)| CallNode { node, url: server.url() }).collect(),
            network: Network::Open,
        })
    });
    speaker.speak(true);
    until("speech arrives", async || {
        assert_eq!((speaker.error(), listener.error()), (None, None));
        (listener.heard(&speaker) > 0).then_some(())
    })
    .await;
}
