//! What one writes and decides on one device, as the others learn of it.

use serde_json::{Value, json};

use crate::support::{Options, Server, Ws};

#[tokio::test]
async fn a_draft_goes_on_from_the_one_that_was_seen() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let mia = owner.invite("member", &[]).await;
    let hall = owner.channel("private", &[&mia]).await;
    let (mut phone, mut others) = (Ws::connect(&mia.api).await, Ws::connect(&owner.api).await);
    let place = format!("/channels/{hall}/draft");
    let save = async |body: &str, seen: &Value| mia.api.put(&place, json!({"body": body, "seen_ms": seen})).await;

    let first = save("午饭", &json!(0)).await.expect(200);
    assert_eq!((&first["channel_id"], &first["body"]), (&json!(hall), &json!("午饭")));
    assert_eq!(phone.event("draft.updated").await["draft"], first);
    let second = save("午饭吃什么", &first["saved_ms"]).await.expect(200);
    // The same once more, as after an answer that was lost.
    assert_eq!(save("午饭吃什么", &first["saved_ms"]).await.expect(200), second);

    // The other device went on from the first one.
    let refused = save("晚饭", &first["saved_ms"]).await;
    assert_eq!(refused.json()["current"], second);
    refused.refused(412, "stale_version");
    save("", &json!(0)).await.refused(412, "stale_version");
    assert_eq!(mia.api.get("/drafts").await.expect(200)["items"], json!([second]));

    // Sent: it is gone everywhere. Who names no draft replaces whatever is there.
    let none = save("", &second["saved_ms"]).await.expect(200);
    assert_eq!(none["body"], json!(""));
    assert!(none["saved_ms"].as_u64() > second["saved_ms"].as_u64(), "{none}");
    mia.api.put(&place, json!({"body": "a"})).await.expect(200);
    mia.api.put(&place, json!({"body": "b"})).await.expect(200);
    for body in ["午饭吃什么", "", "a", "b"] {
        assert_eq!(phone.event("draft.updated").await["draft"]["body"], json!(body));
    }
    let heard = others.drain().await;
    assert!(heard.iter().all(|event| event["event"] != "draft.updated"), "nobody else hears of drafts: {heard:?}");
    server.stop().await;
}

#[tokio::test]
async fn a_thread_is_followed_quietly_on_all_devices() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let mia = owner.invite("member", &[]).await;
    let hall = owner.channel("private", &[&mia]).await;
    mia.say(&hall, "who brings tea?").await;
    let thread = owner.thread(&hall, 1).await;
    owner.say(&thread, "I do").await;
    let mut phone = Ws::connect(&mia.api).await;
    let place = format!("/threads/{thread}/following");
    let own = async || mia.api.get("/threads/followed").await.expect(200)["items"][0].clone();
    assert_eq!((&own().await["quiet"], &own().await["read_seq"]), (&json!(false), &json!(0)));

    mia.api.put(&place, json!({"quiet": true})).await.expect(204);
    let told = phone.event("following.updated").await;
    assert_eq!((&told["quiet"], &told["read_seq"]), (&json!(true), &json!(0)), "what was unread still is");
    // It stays so when one replies and reads.
    mia.say(&thread, "thank you").await;
    owner.say(&thread, "with milk?").await;
    let now = own().await;
    assert_eq!((&now["quiet"], &now["read_seq"], &now["last_seq"]), (&json!(true), &json!(2), &json!(3)));
    assert_eq!(mia.api.get(&format!("/threads/{thread}")).await.expect(200)["quiet"], json!(true));
    assert_eq!(owner.api.get(&format!("/threads/{thread}")).await.expect(200)["quiet"], json!(false));

    mia.api.put(&place, json!({"quiet": false})).await.expect(204);
    assert_eq!(phone.event("following.updated").await["quiet"], json!(false));
    server.stop().await;
}
