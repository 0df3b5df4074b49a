//! A client that reaches only the standby goes on working.

use std::time::Duration;

use serde_json::json;

use crate::support::files::{read, send_file};
use crate::support::load::Senders;
use crate::support::pair::message;
use crate::support::people::{client_id, log_in};
use crate::support::{Api, Call, Load, PASSWORD, Pair, PairOptions, Person, Ws, until};

pub(super) async fn passes_through(api: &Api) -> bool {
    api.get("/server").await.expect(200)["node"]["passes_through"] == true
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_client_that_reaches_only_one_node_works_whichever_is_active() {
    let mut pair = Pair::start(PairOptions { pass_through: true, ..PairOptions::default() }).await;
    let (standby, talk) = (pair.nodes[1].api(), pair.owner.channel("public", &[]).await);
    until("the standby passes requests on", async || passes_through(&standby).await.then_some(())).await;
    assert!(!passes_through(&pair.nodes[0].api()).await);
    let person = Person::from_answer(&standby, &log_in(&standby, &pair.owner.username, PASSWORD).await.expect(200));
    let mut socket = Ws::connect(&person.api).await;
    let said = person.say(&talk, "through the standby").await;
    assert_eq!(socket.event("message.created").await["message"]["id"], said["id"]);
    let content: Vec<u8> = (0..900_000_u32).map(|at| (at % 251) as u8).collect();
    let file = send_file(&person, &talk, "large.bin", &content).await;
    assert!(read(&person.api, &talk, &file).await.body == content);
    assert_eq!(person.history(&talk).await.len(), 2);
    assert_eq!(standby.try_get("/readyz").await.unwrap().status, 503);
    assert_eq!(standby.get("/server").await.expect(200)["node"]["role"], "standby");
    assert_eq!(person.api.get("/admin/pair").await.expect(200)["status"]["role"], "standby");
    person.api.post("/admin/pair/switchover", json!({})).await.refused(503, "not_active");

    let senders = Senders { ws: 1, http: 1, gap: Duration::from_millis(30) };
    let load = Load::start(&[pair.nodes[1].endpoint()], &person, (&pair.channel, senders));
    load.until_more(10).await;
    // A silent active node delays a read, but does not fail it.
    pair.nodes[0].pause();
    let eventual = Call::new("GET", "/api/v1/me").header("holdfast-consistency", "eventual");
    person.api.send(eventual).await.expect(200);
    assert_eq!(person.history(&talk).await.len(), 2);
    pair.nodes[0].kill9();
    load.until_more(10).await;
    pair.nodes[0].start_again().await;
    pair.protected().await;
    pair.nodes[1].command(&["switchover"]).run().await.expect(0);
    load.until_more(10).await;
    load.stop().await.check(&pair.owner, &pair.channel).await;
    pair.finish().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_long_response_arrives_whole_if_the_client_asks_to_close_the_connection() {
    let pair = Pair::start(PairOptions { pass_through: true, ..PairOptions::alone() }).await;
    let (standby, talk) = (pair.api(1, &pair.owner), pair.owner.channel("public", &[]).await);
    for _ in 0..40 {
        pair.owner.say(&talk, &"long ".repeat(700)).await;
    }
    until("the standby passes requests on", async || passes_through(&standby).await.then_some(())).await;
    let path = format!("/api/v1/channels/{talk}/messages");
    for _ in 0..20 {
        let page = standby.send(Call::new("GET", &path).header("connection", "close")).await.expect(200);
        assert_eq!(page["items"].as_array().unwrap().len(), 40);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_standby_that_is_told_not_to_pass_requests_refuses_writes() {
    let pair = Pair::start(PairOptions::alone()).await;
    let api = pair.api(1, &pair.owner);
    let path = format!("/channels/{}/messages", pair.channel);
    api.post(&path, message(&client_id(), "no")).await.refused(503, "not_active");
    assert!(!passes_through(&api).await);
}
