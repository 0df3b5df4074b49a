//! Threads over HTTP and WebSocket: what two people and a stranger see of them.

use serde_json::{Value, json};

use crate::support::{Call, Options, Person, Server, Ws};

/// The ids of the threads that somebody follows, with how far it has read and how many answers there are.
async fn followed(person: &Person) -> Vec<(String, u64, u64)> {
    let all = person.api.get("/threads/followed").await.expect(200);
    let one = |item: &Value| {
        let number = |name: &str| item[name].as_u64().unwrap();
        (item["thread_id"].as_str().unwrap().to_owned(), number("read_seq"), number("last_seq"))
    };
    all["items"].as_array().unwrap().iter().map(one).collect()
}

/// Waits for a message; what was said among others before must not come.
async fn hears_only(ws: &mut Ws, last: &str) {
    loop {
        let event = ws.event("message.created").await;
        assert_ne!(event["message"]["body"], json!("only among us"));
        if event["message"]["body"] == json!(last) {
            break;
        }
    }
}

#[tokio::test]
async fn answers_have_a_stream_of_their_own() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (mia, max) = (owner.invite("member", &[]).await, owner.invite("member", &[]).await);
    let stranger = owner.invite("member", &[]).await;
    let channel = owner.channel("private", &[&mia, &max]).await;
    mia.say(&channel, "who brings tea?").await;
    max.say(&channel, "and cups?").await;
    let (mut heard, mut nothing) = (Ws::connect(&max.api).await, Ws::connect(&stranger.api).await);

    let thread = owner.thread(&channel, 1).await;
    let first = owner.say(&thread, "I do").await;
    assert_eq!((&first["seq"], &first["channel_id"]), (&json!(1), &json!(thread)));
    assert_eq!(first["root"], json!({"channel_id": channel, "seq": 1}));
    // Whoever reads the channel hears the answers.
    let event = heard.event("message.created").await;
    assert_eq!(event["message"]["root"], json!({"channel_id": channel, "seq": 1}));
    max.say(&thread, "me too").await;
    let page = mia.api.get(&format!("/channels/{channel}/messages")).await.expect(200);
    assert_eq!(page["last_seq"], json!(2), "the channel's own numbers go on");
    let told = &page["items"][0]["thread"];
    assert_eq!((&told["id"], &told["last_seq"]), (&json!(thread), &json!(2)));
    assert_eq!(told["people"], json!([max.id, owner.id]));
    assert!(page["items"][1].get("thread").is_none(), "{page}");
    let answers = mia.history(&thread).await;
    assert_eq!(answers.iter().map(|one| one["body"].as_str().unwrap()).collect::<Vec<_>>(), ["I do", "me too"]);

    // Who wrote the message follows its thread, and who answers; a read mark in it is durable within a second.
    assert_eq!(followed(&mia).await, [(thread.clone(), 0, 2)]);
    assert_eq!(followed(&owner).await, [(thread.clone(), 1, 2)]);
    mia.api.post(&format!("/channels/{thread}/read"), json!({"seq": 2})).await.expect(202);
    let read = async || followed(&mia).await == [(thread.clone(), 2, 2)];
    while !read().await {
        tokio::time::sleep(std::time::Duration::from_millis(50)).await;
    }
    let place = format!("/api/v1/threads/{thread}/following");
    mia.api.send(Call::new("DELETE", &place)).await.expect(204);
    assert!(followed(&mia).await.is_empty());
    let again = mia.api.post(&format!("/channels/{channel}/messages/1/thread"), json!({})).await.expect(200);
    assert_eq!((&again["root"]["thread"]["id"], &again["read_seq"]), (&json!(thread), &json!(null)));

    // The list has the latest answers first, and goes on where it ended.
    let other = owner.thread(&channel, 2).await;
    owner.say(&other, "cups are there").await;
    let page = owner.api.get("/threads?limit=1").await.expect(200);
    assert_eq!(page["items"][0]["root"]["body"], json!("and cups?"));
    let next = format!("/threads?limit=1&cursor={}", page["next_cursor"].as_str().unwrap());
    let page = owner.api.get(&next).await.expect(200);
    assert_eq!((&page["items"][0]["root"]["body"], &page["next_cursor"]), (&json!("who brings tea?"), &json!(null)));

    // Nobody learns of a thread in a channel that is not theirs; whoever leaves reads it no more.
    for path in [format!("/threads/{thread}"), format!("/channels/{thread}/messages")] {
        stranger.api.get(&path).await.refused(404, "channel_not_found");
    }
    stranger
        .api
        .put(&format!("/threads/{thread}/following"), json!({"quiet": false}))
        .await
        .refused(404, "channel_not_found");
    owner.api.send(Call::new("DELETE", &format!("/api/v1/channels/{channel}/members/{}", max.id))).await.expect(204);
    max.api.get(&format!("/channels/{thread}/messages")).await.refused(404, "channel_not_found");
    assert!(followed(&max).await.is_empty());
    owner.say(&thread, "only among us").await;
    let public = owner.channel("private", &[&max, &stranger]).await;
    owner.say(&public, "the end").await;
    for ws in [&mut heard, &mut nothing] {
        hears_only(ws, "the end").await;
    }
    server.stop().await;
}
