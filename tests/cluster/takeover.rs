//! A WebSocket that waits at the standby for its takeover.

use serde_json::json;

use crate::support::pair::other;
use crate::support::{Pair, PairOptions, Ws, until};

const QUERY: &str = "?selective=true&takeover=true";

async fn open(pair: &Pair, node: usize) -> Ws {
    Ws::open_at(&pair.nodes[node].endpoint(), Some(pair.owner.api.token()), QUERY).await.unwrap()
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

    let api = pair.nodes[standby].api();
    let passes_through = async || api.get("/server").await.expect(200)["node"]["passes_through"] == true;
    until("the standby passes requests on", async || passes_through().await.then_some(())).await;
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
async fn a_standby_that_does_not_take_over_refuses_in_the_end() {
    let pair = Pair::start(PairOptions::alone()).await;
    let mut waiting = open(&pair, 1).await;
    waiting.refused(json!({"op": "hello"}), "not_active").await;
    assert_eq!(waiting.closed().await, Some(4010));
}
