//! A WebSocket that waits at the standby for its takeover.

use serde_json::json;

use super::pass_through::passes_through;
use crate::support::pair::other;
use crate::support::{Pair, PairOptions, Ws, until};

const QUERY: &str = "?selective=true&takeover=true";

async fn open(pair: &Pair, node: usize) -> Ws {
    Ws::open_at(&pair.nodes[node].endpoint(), Some(pair.owner.api.token()), QUERY).await.unwrap()
}

async fn until_passing_through(pair: &Pair, standby: usize) {
    let api = pair.nodes[standby].api();
    until("the standby passes requests on", async || passes_through(&api).await.then_some(())).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_waiting_socket_resumes_at_the_takeover_and_is_refused_while_the_active_node_serves() {
    let mut pair = Pair::start(PairOptions { pass_through: true, ..PairOptions::default() }).await;
    let active = pair.protected().await;
    let (standby, talk) = (other(active), pair.owner.channel("public", &[]).await);
    let first = open(&pair, active).await.ask(json!({"op": "hello"})).await;
    assert_eq!(first["standby"], first["addresses"][standby]);
    assert!(first["standby"].is_string());
    assert_eq!(Ws::hello(&pair.owner.api, None).await.1.get("standby"), None);

    until_passing_through(&pair, standby).await;
    let refused = open(&pair, standby).await.refused(json!({"op": "hello"}), "not_active").await;
    assert_eq!(refused["active"], first["addresses"][active]);

    let missed = pair.owner.say(&talk, "just before the failure").await;
    pair.nodes[active].kill9();
    let mut waiting = open(&pair, standby).await;
    let second = waiting.ask(json!({"op": "hello", "pos": first["pos"]})).await;
    assert_eq!((&second["resumed"], &second["standby"]), (&json!(true), &first["addresses"][active]));
    assert_eq!(waiting.event("message.created").await["message"]["id"], missed["id"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_socket_keeps_waiting_while_the_tunnel_to_a_frozen_node_is_still_open() {
    let mut pair = Pair::start(PairOptions { pass_through: true, ..PairOptions::default() }).await;
    let active = pair.protected().await;
    until_passing_through(&pair, other(active)).await;
    pair.nodes[active].pause();
    let hello = open(&pair, other(active)).await.ask(json!({"op": "hello"})).await;
    assert_eq!(hello["user_id"], pair.owner.id);
    pair.nodes[active].kill9();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_standby_that_does_not_take_over_refuses_in_the_end() {
    let pair = Pair::start(PairOptions::alone()).await;
    let mut waiting = open(&pair, 1).await;
    waiting.refused(json!({"op": "hello"}), "not_active").await;
    assert_eq!(waiting.closed().await, Some(4010));
}
