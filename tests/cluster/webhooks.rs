//! A program knows one address of a pair, and need not learn of a failover.

use serde_json::json;

use crate::api::webhooks::{large_group_arrives, monitor_storm_arrives};
use crate::support::pair::other;
use crate::support::{Call, Pair, PairOptions, until};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_address_of_either_node_takes_a_post_whoever_is_active() {
    let mut pair = Pair::start(PairOptions::default()).await;
    let active = pair.protected().await;
    let standby = other(active);
    let owner = pair.person(active, &pair.owner);
    let made = owner.api.post(&format!("/channels/{}/webhooks", pair.channel), json!({"name": "Alarms"})).await;
    let url = made.expect(201)["url"].as_str().unwrap().to_owned();
    let path = url[url.find("/api/").unwrap()..].to_owned();
    let post = async |pair: &Pair, index: usize, text: &str| {
        let call = Call::new("POST", &path).raw("text/plain", text.to_owned());
        pair.nodes[index].api().anonymous().send(call).await
    };
    assert_eq!(post(&pair, active, "at the active").await.text(), "ok");
    assert_eq!(post(&pair, standby, "through the standby").await.text(), "ok");
    let wrong = Call::new("POST", &path.replace("hfw_", "hfw_0")).raw("application/json", r#"{"msgtype":"text"}"#);
    let answer = pair.nodes[standby].api().anonymous().send(wrong).await;
    assert_eq!((answer.status, &answer.json()["errcode"]), (404, &json!(93_000)), "the answer of the active is told");

    pair.nodes[active].kill9();
    pair.is_active(standby).await;
    assert_eq!(post(&pair, standby, "after the failover").await.text(), "ok");
    pair.nodes[active].start_again().await;
    until("the node that came back passes on", async || {
        (post(&pair, active, "and through the other one").await.status == 200).then_some(())
    })
    .await;
    let said = pair.person(standby, &pair.owner).history(&pair.channel).await;
    let said: Vec<&str> = said.iter().filter_map(|message| message["body"].as_str()).collect();
    let wanted = ["at the active", "through the standby", "after the failover", "and through the other one"];
    assert!(said.ends_with(&wanted), "{said:?}");

    let (passing_on, reader) = (pair.nodes[active].api(), pair.person(standby, &pair.owner));
    large_group_arrives(&passing_on, &path, &reader, &pair.channel).await;
    monitor_storm_arrives(&passing_on, &path, &reader, &pair.channel).await;
    pair.finish().await;
}
