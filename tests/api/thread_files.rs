//! A channel's file list has the files of its threads.

use serde_json::{Value, json};

use crate::support::files::{send_file, upload};
use crate::support::people::client_id;
use crate::support::{Options, Person, Server, until};

/// All messages of a list, fetched in pages of this size.
async fn listed(person: &Person, channel: &str, limit: usize) -> Vec<Value> {
    let (mut messages, mut cursor) = (Vec::new(), String::new());
    loop {
        let page = person.api.get(&format!("/channels/{channel}/files?limit={limit}{cursor}")).await.expect(200);
        messages.extend(page["items"].as_array().unwrap().iter().cloned());
        let Some(next) = page["next_cursor"].as_str() else { return messages };
        cursor = format!("&cursor={next}");
    }
}

fn names(messages: &[Value]) -> String {
    messages.iter().map(|message| message["files"][0]["name"].as_str().unwrap()).collect()
}

#[tokio::test]
async fn files_of_replies_are_listed_in_time_order_before_and_after_a_restart() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (channel, other) = (owner.channel("private", &[]).await, owner.channel("private", &[]).await);
    for stream in [&channel, &channel, &other] {
        owner.say(stream, "a root").await;
    }
    let (first, second) = (owner.thread(&channel, 1).await, owner.thread(&channel, 2).await);
    let elsewhere = owner.thread(&other, 1).await;
    let streams = [&second, &channel, &first, &second, &elsewhere, &channel, &channel, &first];
    for (stream, name) in streams.into_iter().zip('a'..) {
        send_file(&owner, stream, &name.to_string(), b"content").await;
    }
    for limit in [1, 3, 50] {
        assert_eq!(names(&listed(&owner, &channel, limit).await), "hgfdcba", "in pages of {limit}");
    }
    let newest = &listed(&owner, &channel, 50).await[0];
    assert_eq!((newest["root"]["channel_id"].as_str(), newest["root"]["seq"].as_u64()), (Some(&channel[..]), Some(1)));
    assert_eq!(names(&listed(&owner, &first, 50).await), "hc", "a thread lists only its own");
    let released = owner.api.get(&format!("/channels/{channel}/files?cursor=5")).await.expect(200);
    assert_eq!(names(released["items"].as_array().unwrap()), "fb", "a cursor of release 0.1.0");
    owner.api.get(&format!("/channels/{channel}/files?cursor=5-x")).await.refused(400, "invalid_query");
    owner.api.delete_version(&format!("/channels/{second}/messages/2"), 1).await.expect(200);
    assert_eq!(names(&listed(&owner, &channel, 2).await), "hgfcba");

    server.stop().await;
    server.start_again().await;
    let owner = Person { api: server.api().with_token(owner.token()), ..owner.clone() };
    send_file(&owner, &second, "i", b"content").await;
    owner.api.delete_version(&format!("/channels/{first}/messages/1"), 1).await.expect(200);
    assert_eq!(names(&listed(&owner, &channel, 2).await), "ihgfba");
    server.stop().await;
}

#[tokio::test]
async fn a_reply_that_is_also_sent_to_the_channel_is_listed_and_found_once() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let channel = owner.channel("private", &[]).await;
    owner.say(&channel, "a root").await;
    let (thread, file) = (owner.thread(&channel, 1).await, upload(&owner.api, "a", b"content").await);
    let reply = json!({"client_id": client_id(), "body": "prices", "files": [file], "also_to_channel": true});
    owner.api.post(&format!("/channels/{thread}/messages"), reply).await.expect(201);
    owner.say(&channel, "more prices").await;
    assert_eq!(names(&listed(&owner, &channel, 50).await), "a");
    let hits = until("the last message is found", async || {
        Some(owner.api.get("/search?q=prices").await.expect(200)["items"].take())
            .filter(|hits| hits[0]["message"]["body"] == "more prices")
    });
    assert_eq!(hits.await.as_array().unwrap().len(), 2);
    server.stop().await;
}
