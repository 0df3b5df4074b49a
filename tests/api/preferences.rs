//! Keyword alerts and closed conversations.

use serde_json::json;

use crate::support::{Call, Options, Server, Ws};

#[tokio::test]
async fn keywords_notify_in_channels_and_in_threads_that_the_user_did_not_follow() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let mia = owner.invite("member", &[]).await;
    let set = async |keywords| mia.api.put("/me/keywords", json!({"keywords": keywords})).await;
    assert_eq!(set(json!([" DB", "ｄｂ", "", "故障"])).await.expect(200)["keywords"], json!(["DB", "故障"]));
    assert!(set(json!(["长".repeat(41)])).await.text().contains("40 characters"));
    let (channel, muted) = (owner.channel("private", &[&mia]).await, owner.channel("private", &[&mia]).await);
    let mute = Call::new("PATCH", &format!("/api/v1/channels/{muted}/membership")).json(&json!({"notify": "muted"}));
    mia.api.send(mute).await.expect(200);
    let mut ws = Ws::page(&mia.api).await;
    for silent in [muted, owner.channel("public", &[]).await] {
        owner.say(&silent, "db").await;
        owner.say(&owner.thread(&silent, 1).await, "db").await;
    }
    mia.say(&channel, "my own db").await;
    owner.say(&channel, "feedback").await;
    let thread = owner.thread(&channel, 2).await;
    for (stream, text) in [(&channel, "the db is slow"), (&thread, "又有故障了")] {
        owner.say(stream, text).await;
        let notification = &ws.event("notification").await["notification"];
        assert_eq!(json!([notification["reason"], notification["body"]]), json!(["keyword", text]));
        owner.say(stream, "something else").await;
    }
    let waiting = async || mia.api.get("/notifications").await.expect(200)["items"].as_array().unwrap().len();
    assert_eq!(waiting().await, 2);
    set(json!([])).await.expect(200);
    assert_eq!(waiting().await, 0);
    server.stop().await;
}

#[tokio::test]
async fn a_closed_conversation_returns_with_its_next_message() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let mia = owner.invite("member", &[]).await;
    let direct = mia.api.post("/channels/direct", json!({"user_id": owner.id})).await.expect(201);
    let direct = direct["channel"]["id"].as_str().unwrap();
    let close = async |id: &str, seq| mia.api.put(&format!("/channels/{id}/closed"), json!({"last_seq": seq})).await;
    let closed = async || mia.api.get("/me/closed-conversations").await.expect(200)["items"].clone();
    close(direct, 99).await.expect(204);
    assert_eq!(closed().await, json!([{"channel_id": direct, "last_seq": 0}]));
    assert_eq!(owner.api.get("/me/closed-conversations").await.expect(200)["items"], json!([]));
    owner.say(direct, "one more thing").await;
    close(direct, 0).await.expect(204);
    assert_eq!(closed().await, json!([]), "she did not know of this message");
    close(direct, 1).await.expect(204);
    assert_eq!(closed().await[0]["last_seq"], 1);
    mia.api.delete(&format!("/channels/{direct}/closed")).await.expect(204);
    assert_eq!(closed().await, json!([]));
    assert_eq!(close(&mia.channel("public", &[]).await, 0).await.json()["code"], "wrong_channel_kind");
    server.stop().await;
}
