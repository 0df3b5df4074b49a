//! What waits for a user: `GET /notifications` and the `notification` event. That an event does not come is shown by the next one.

use serde_json::{Value, json};

use crate::support::people::client_id;
use crate::support::{Options, Person, Server, Ws};

async fn send(person: &Person, stream: &str, mut message: Value) -> Value {
    message["client_id"] = client_id().into();
    person.api.post(&format!("/channels/{stream}/messages"), message).await.expect(201)
}

/// The reason and text of each, the newest first.
async fn waiting(person: &Person) -> Value {
    let list = person.api.get("/notifications").await.expect(200);
    list["items"].as_array().unwrap().iter().map(|item| json!([item["reason"], item["body"]])).collect()
}

async fn next(page: &mut Ws) -> Value {
    let event = page.event("notification").await;
    json!([event["notification"]["reason"], event["notification"]["body"]])
}

#[tokio::test]
async fn a_page_gets_the_same_list_over_its_websocket() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let anna = owner.invite("member", &[]).await;
    let channel = owner.channel("private", &[&anna]).await;
    send(&owner, &channel, json!({"body": "sign up", "receipt": true})).await;
    let listed = anna.api.get("/notifications").await.expect(200);
    assert_eq!(listed["items"][0]["body"], "sign up");

    let (mut page, mut program) = (Ws::page(&anna.api).await, Ws::connect(&anna.api).await);
    // More often than a user's share of unwritten answers.
    for _ in 0..40 {
        assert_eq!(page.ask(json!({"op": "notifications"})).await, listed);
    }
    let pos = page.ask(json!({"op": "ping"})).await["notified_pos"].take();
    let since = json!({"op": "notifications", "pos": pos});
    owner.say(&owner.channel("private", &[]).await, "not for her").await;
    page.ask(json!({"op": "read", "channel_id": channel, "seq": 1})).await;
    page.event("read").await;
    assert_eq!(page.ask(since.clone()).await, json!({"unchanged": true}));
    owner.say(&owner.thread(&channel, 1).await, &format!("@{} in a thread", anna.username)).await;
    next(&mut page).await;
    owner.api.put(&format!("/channels/{channel}/pins/1"), json!({})).await.expect(204);
    assert_eq!(page.ask(since).await["items"][0]["reason"], "mention");
    let pos = page.ask(json!({"op": "ping"})).await["pos"].take();
    owner.api.patch(&format!("/channels/{channel}"), 1, json!({"archived": true})).await.expect(200);
    assert!(page.ask(json!({"op": "notifications", "pos": pos})).await["items"].is_array(), "it changes what waits");
    assert!(page.ask(json!({"op": "notifications", "pos": "999999"})).await["items"].is_array(), "of another history");
    program.refused(json!({"op": "notifications"}), "invalid_body").await;
    program.ask(json!({"op": "ping"})).await;
    server.stop().await;
}

#[tokio::test]
async fn replies_quotes_and_requests_in_threads_reach_whom_they_are_for() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let anna = owner.invite("member", &[]).await;
    let channel = owner.channel("private", &[&anna]).await;
    anna.say(&channel, "may I order cables?").await;
    owner.say(&channel, "the outing").await;
    let [own, foreign] = [owner.thread(&channel, 1).await, owner.thread(&channel, 2).await];
    let followed = anna.api.get("/threads/followed").await.expect(200);
    assert_eq!(followed["items"][0]["thread_id"], own, "a page must know the thread before its first reply");
    let (mut page, mut program) = (Ws::page(&anna.api).await, Ws::connect(&anna.api).await);

    owner.say(&foreign, "@all not for her").await;
    owner.say(&own, "yes").await;
    let reply = page.event("notification").await["notification"].take();
    let place = json!([reply["reason"], reply["channel_id"], reply["seq"], reply["root"]]);
    assert_eq!(place, json!(["reply", own, 1, {"channel_id": channel, "seq": 1}]));
    send(&owner, &channel, json!({"body": "quoted", "quote_seq": 1})).await;
    assert_eq!(next(&mut page).await, json!(["reply", "quoted"]));
    send(&owner, &foreign, json!({"body": "sign up", "receipt": true})).await;
    assert_eq!(next(&mut page).await, json!(["confirm", "sign up"]));
    assert_eq!(waiting(&anna).await, json!([["confirm", "sign up"], ["reply", "quoted"], ["reply", "yes"]]));

    anna.say(&channel, "read").await;
    anna.say(&own, "read").await;
    assert_eq!(waiting(&anna).await, json!([["confirm", "sign up"]]));
    anna.api.put(&format!("/channels/{foreign}/messages/2/receipt"), json!({})).await.expect(204);
    assert_eq!(waiting(&anna).await, json!([]));

    let direct = owner.api.post("/channels/direct", json!({"user_id": anna.id})).await.expect(201);
    let direct = direct["channel"]["id"].as_str().unwrap();
    owner.say(direct, "the offer").await;
    assert_eq!(next(&mut page).await, json!(["direct", "the offer"]));
    owner.say(&owner.thread(direct, 1).await, "one more thing").await;
    assert_eq!(next(&mut page).await, json!(["reply", "one more thing"]));
    assert!(program.drain().await.iter().all(|event| event["event"] != "notification"), "it did not ask for them");
    server.stop().await;
}

#[tokio::test]
async fn an_edit_adds_or_removes_a_mention_and_old_ones_outlast_busy_days() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let anna = owner.invite("member", &[]).await;
    let channel = owner.channel("announcement", &[&anna]).await;
    let mention = format!("@{} look", anna.username);
    let mut page = Ws::page(&anna.api).await;
    owner.say(&channel, "look").await;
    assert_eq!(next(&mut page).await, json!(["channel", "look"]));
    let first = format!("/channels/{channel}/messages/1");
    owner.api.patch(&first, 1, json!({"body": mention})).await.expect(200);
    assert_eq!(next(&mut page).await, json!(["mention", mention]));
    for _ in 0..60 {
        owner.say(&channel, "news").await;
    }
    assert_eq!(waiting(&anna).await.as_array().unwrap().last().unwrap(), &json!(["mention", mention]));
    owner.api.patch(&first, 2, json!({"body": "never mind"})).await.expect(200);
    assert!(waiting(&anna).await.as_array().unwrap().iter().all(|item| item[0] == "channel"));
    server.stop().await;
}

#[tokio::test]
async fn reminders_and_refused_messages_notify_without_showing_what_may_no_longer_be_read() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let anna = owner.invite("member", &[]).await;
    let [kept, left] = [owner.channel("private", &[&anna]).await, owner.channel("private", &[&anna]).await];
    let mut page = Ws::page(&anna.api).await;
    owner.say(&kept, "the offer").await;
    owner.say(&left, "the salaries").await;
    let at_ms = holdfast::node::now_ms() + 4_000;
    for (after_ms, (channel, seq, body)) in
        (0..).zip([(&kept, Some(1), ""), (&left, Some(1), ""), (&left, None, "my handover")])
    {
        let plan = json!({"at_ms": at_ms + after_ms, "seq": seq, "body": body});
        anna.api.post(&format!("/channels/{channel}/planned"), plan).await.expect(201);
    }
    owner.api.delete(&format!("/channels/{left}/members/{}", anna.id)).await.expect(204);
    let told = [next(&mut page).await, next(&mut page).await, next(&mut page).await];
    assert_eq!(json!(told), json!([["reminder", "the offer"], ["reminder", ""], ["unsent", "my handover"]]));
    for item in anna.api.get("/notifications").await.expect(200)["items"].as_array().unwrap() {
        anna.api.delete(&format!("/planned/{}", item["id"].as_str().unwrap())).await.expect(204);
    }
    assert_eq!(waiting(&anna).await, json!([]));
    server.stop().await;
}

#[tokio::test]
async fn the_authors_in_a_list_are_fetched_by_id_and_a_guest_gets_only_colleagues() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let channel = owner.channel("private", &[]).await;
    let (guest, stranger) = (owner.invite("guest", &[&channel]).await, owner.invite("member", &[]).await);
    let path = format!("/users?ids={},{},1", owner.id, stranger.id);
    for (reader, expected) in [(&stranger, json!([owner.id, stranger.id])), (&guest, json!([owner.id]))] {
        let page = reader.api.get(&path).await.expect(200);
        assert_eq!(
            page["items"].as_array().unwrap().iter().map(|user| user["id"].clone()).collect::<Value>(),
            expected
        );
    }
    owner.api.get("/users?ids=1,x").await.refused(400, "invalid_query");
    server.stop().await;
}

#[tokio::test]
async fn users_that_are_fetched_by_id_come_in_one_page() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let mut ids = Vec::new();
    for number in 0..51 {
        let made = owner.api.post("/bots", json!({"name": format!("Bot {number}"), "channel_ids": []})).await;
        ids.push(made.expect(201)["bot"]["user"]["id"].as_str().unwrap().to_owned());
    }
    for (limit, expected) in [("", 51), ("&limit=10", 10)] {
        let page = owner.api.get(&format!("/users?ids={}{limit}", ids.join(","))).await.expect(200);
        assert_eq!(page["items"].as_array().unwrap().len(), expected);
    }
    server.stop().await;
}

#[tokio::test]
async fn online_means_who_was_connected_and_a_reply_and_its_copy_notify_once() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (anna, ben) = (owner.invite("member", &[]).await, owner.invite("member", &[]).await);
    let channel = owner.channel("private", &[&anna, &ben]).await;
    anna.say(&channel, "the outing").await;
    let thread = owner.thread(&channel, 1).await;
    let mut page = Ws::page(&anna.api).await;
    send(&owner, &thread, json!({"body": "@all sign up", "also_to_channel": true})).await;
    owner.say(&channel, "@online cake").await;
    assert_eq!(
        [next(&mut page).await, next(&mut page).await],
        [json!(["mention", "@all sign up"]), json!(["mention", "@online cake"])]
    );
    let _later = Ws::page(&ben.api).await;
    assert_eq!(waiting(&anna).await, json!([["mention", "@online cake"], ["mention", "@all sign up"]]));
    assert_eq!(waiting(&ben).await, json!([["mention", "@all sign up"]]));
    assert_eq!(anna.api.get("/mentions").await.expect(200)["items"].as_array().unwrap().len(), 1);
    server.stop().await;
}

#[tokio::test]
async fn a_scheduled_message_does_not_mark_what_its_author_has_not_seen_as_read() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let anna = owner.invite("member", &[]).await;
    let channel = owner.channel("private", &[&anna]).await;
    anna.say(&channel, "the outing").await;
    let thread = owner.thread(&channel, 1).await;
    owner.say(&thread, "which day?").await;
    owner.say(&channel, "@all look").await;
    let plan = json!({"at_ms": holdfast::node::now_ms() + 600_000, "body": "good morning", "also_to_channel": true});
    let plan = anna.api.post(&format!("/channels/{thread}/planned"), plan).await.expect(201);
    anna.api.post(&format!("/planned/{}/send", plan["id"].as_str().unwrap()), json!({})).await.expect(201);
    assert_eq!(waiting(&anna).await, json!([["mention", "@all look"], ["reply", "which day?"]]));
    server.stop().await;
}
