//! A request that names a message by `seq` and ID is refused if the two disagree.

use serde_json::{Value, json};

use crate::support::people::client_id;
use crate::support::{Call, Options, Server, Ws};

/// Every request that changes or refers to message 1, the deletion last.
fn calls(channel: &str, id: &str) -> Vec<Call> {
    let call =
        |method, path: &str, body: Value| Call::new(method, &format!("/api/v1/channels/{channel}/{path}")).json(&body);
    let named = |method, path: &str, body| call(method, &format!("{path}?message_id={id}"), body);
    let (source, at_ms) =
        (json!({"channel_id": channel, "seq": 1, "id": id}), jiff::Timestamp::now().as_millisecond() + 3_600_000);
    let mut calls = Vec::new();
    for path in ["messages/1/reactions/%F0%9F%91%8D", "messages/1/saved", "pins/1"] {
        calls.extend(["PUT", "DELETE"].map(|method| named(method, path, json!({}))));
    }
    calls.extend([
        named("POST", "messages/1/thread", json!({})),
        named("POST", "read", json!({"seq": 1})),
        named("PUT", "unread", json!({"seq": 1})),
        named("POST", "planned", json!({"seq": 1, "at_ms": at_ms})),
        call("POST", "planned", json!({"body": "later", "at_ms": at_ms, "quote_seq": 1, "quote_id": id})),
        call("POST", "messages", json!({"client_id": client_id(), "body": "yes", "quote_seq": 1, "quote_id": id})),
        call("POST", "messages", json!({"client_id": client_id(), "forward": source})),
        call("POST", "transcripts", json!({"client_id": client_id(), "sources": [source]})),
        named("PATCH", "messages/1", json!({"body": "edited"})).if_match(1),
        named("DELETE", "messages/1", json!({})).if_match(2),
    ]);
    calls
}

#[tokio::test]
async fn another_messages_id_is_refused_and_changes_nothing() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (channel, outsider) = (owner.channel("private", &[]).await, owner.invite("member", &[]).await);
    let sent = [owner.say(&channel, "one").await, owner.say(&channel, "two").await];
    let [right, wrong] = sent.each_ref().map(|message| message["id"].as_str().unwrap());
    for call in calls(&channel, wrong) {
        owner.api.send(call).await.refused(409, "message_mismatch");
    }
    for call in calls(&channel, wrong) {
        outsider.api.send(call).await.refused(404, "channel_not_found");
    }
    let path = |rest: &str, id: &str| format!("/channels/{channel}/messages/{rest}?message_id={id}");
    owner.api.put(&path("1/receipt", wrong), json!({})).await.refused(409, "message_mismatch");
    owner.api.post(&path("1/report", wrong), json!({"reason": "spam"})).await.refused(409, "message_mismatch");
    owner.api.put(&path("9/saved", wrong), json!({})).await.refused(404, "message_not_found");
    owner.api.put(&path("1/saved", "x"), json!({})).await.refused(400, "invalid_query");
    let mut socket = Ws::connect(&owner.api).await;
    let quoting = |id: &Value| json!({"op": "send", "channel_id": channel, "client_id": id, "body": "x", "quote_seq": 1, "quote_id": wrong});
    for request in [
        json!({"op": "edit", "channel_id": channel, "seq": 1, "message_id": wrong, "version": 1, "body": "x"}),
        json!({"op": "delete", "channel_id": channel, "seq": 1, "message_id": wrong, "version": 1}),
        json!({"op": "read", "channel_id": channel, "seq": 1, "message_id": wrong}),
        quoting(&json!(client_id())),
    ] {
        socket.refused(request, "message_mismatch").await;
    }
    assert_eq!(socket.ask(quoting(&sent[1]["client_id"])).await["duplicate"], true, "a resend is not refused");
    assert_eq!(owner.history(&channel).await, sent);

    socket.ask(json!({"op": "read", "channel_id": channel, "seq": 1, "message_id": right})).await;
    for call in calls(&channel, right) {
        let answer = owner.api.send(call).await;
        assert!(answer.status < 300, "{}", answer.text());
    }
    server.stop().await;
}
