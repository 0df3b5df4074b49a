//! A reply is a message of its channel: pins, unread marks, read receipts, reports and requests to confirm.

use serde_json::{Value, json};

use crate::support::{Answer, Options, Person, Server, Ws, until};

async fn send(person: &Person, stream: &str, body: &str, receipt: bool) -> Answer {
    let message = json!({"client_id": uuid::Uuid::new_v4(), "body": body, "receipt": receipt});
    person.api.post(&format!("/channels/{stream}/messages"), message).await
}

async fn items(person: &Person, path: &str) -> Vec<Value> {
    person.api.get(path).await.expect(200)["items"].as_array().unwrap().clone()
}

#[tokio::test]
async fn a_pinned_reply_is_among_the_pins_of_its_channel() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let mia = owner.invite("member", &[]).await;
    let channel = owner.channel("private", &[&mia]).await;
    owner.say(&channel, "root").await;
    let thread = owner.thread(&channel, 1).await;
    mia.say(&thread, "reply").await;
    let (pins, root) = (format!("/channels/{channel}/pins"), json!({"channel_id": channel, "seq": 1}));
    let mut ws = Ws::connect(&mia.api).await;

    mia.api.put(&format!("/channels/{thread}/pins/1"), json!({})).await.refused(403, "forbidden");
    owner.api.put(&format!("/channels/{thread}/pins/1"), json!({})).await.expect(204);
    assert_eq!(ws.event("reply.pinned").await["root"], root);
    let listed = items(&mia, &pins).await;
    assert_eq!(
        (listed.len(), &listed[0]["message"]["body"], &listed[0]["message"]["root"]),
        (1, &json!("reply"), &root)
    );
    assert_eq!(items(&mia, &format!("/channels/{thread}/messages")).await[0]["pinned"], true);
    assert_eq!(items(&mia, &format!("/channels/{channel}/messages")).await[0].get("pinned"), None);

    // Replies count towards the channel's limit.
    let most = holdfast::limits::PINS_PER_CHANNEL_MAX;
    for seq in 2..=most {
        owner.say(&channel, "more").await;
        owner.api.put(&format!("{pins}/{seq}"), json!({})).await.expect(204);
    }
    assert_eq!(owner.api.put(&format!("{pins}/1"), json!({})).await.json()["code"], "too_many_pins");
    mia.api.delete_version(&format!("/channels/{thread}/messages/1"), 1).await.expect(200);
    assert_eq!(items(&mia, &pins).await.len(), most - 1);
    owner.api.put(&format!("{pins}/1"), json!({})).await.expect(204);
    server.stop().await;
}

#[tokio::test]
async fn a_reply_is_marked_as_unread_read_and_reported() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (mia, max) = (owner.invite("member", &[]).await, owner.invite("guest", &[]).await);
    let channel = owner.channel("private", &[&mia, &max]).await;
    owner.say(&channel, "root").await;
    let thread = owner.thread(&channel, 1).await;
    mia.say(&thread, "one").await;
    mia.say(&thread, "two").await;
    let marks = async || -> Vec<(Value, Value)> {
        let all = items(&mia, &format!("/channels/{thread}/read-marks")).await;
        all.iter().map(|one| (one["user_id"].clone(), one["read_seq"].clone())).collect()
    };
    assert_eq!(marks().await, [(json!(owner.id), json!(0)), (json!(mia.id), json!(2))], "only followers have a mark");

    max.api.put(&format!("/channels/{thread}/unread"), json!({"seq": 2})).await.expect(204);
    let mark = json!({"seq": 2, "read_seq": 2});
    assert_eq!(items(&max, "/threads/followed").await[0]["unread_from"], mark);
    assert_eq!(max.api.get(&format!("/threads/{thread}")).await.expect(200)["unread_from"], mark);
    mia.say(&thread, "three").await;
    max.api.post(&format!("/channels/{thread}/read"), json!({"seq": 3})).await.expect(202);
    until("the read mark moves", async || marks().await.contains(&(json!(max.id), json!(3))).then_some(())).await;
    assert_eq!(items(&max, "/threads/followed").await[0].get("unread_from"), None);

    max.api.post(&format!("/channels/{thread}/messages/2/report"), json!({"reason": "spam"})).await.expect(204);
    let root = json!({"channel_id": channel, "seq": 1});
    assert_eq!(items(&owner, "/reports").await[0]["root"], root);
    assert_eq!(max.api.get("/moderation").await.expect(200)["reports"][0]["root"], root);

    owner.api.delete(&format!("/channels/{channel}/members/{}", max.id)).await.expect(204);
    assert_eq!(marks().await.len(), 2, "a follower who has left the channel is not listed");
    server.stop().await;
}

#[tokio::test]
async fn a_receipt_asks_only_those_who_can_confirm() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (mia, max) = (owner.invite("member", &[]).await, owner.invite("guest", &[]).await);
    let (disabled, leaver) = (owner.invite("member", &[]).await, owner.invite("member", &[]).await);
    let channel = owner.channel("private", &[&mia, &max, &disabled, &leaver]).await;
    owner.api.post("/bots", json!({"name": "builder", "channel_ids": [channel]})).await.expect(201);
    send(&owner, &channel, "Fire drill", true).await.expect(201);
    let thread = owner.thread(&channel, 1).await;
    send(&owner, &thread, "Moved to five", true).await.expect(201);
    let receipts = [&channel, &thread].map(|stream| format!("/channels/{stream}/messages/1/receipt"));
    for receipt in &receipts {
        mia.api.put(receipt, json!({})).await.expect(204);
        leaver.api.put(receipt, json!({})).await.expect(204);
    }
    owner.api.patch(&format!("/users/{}", disabled.id), 1, json!({"disabled": true})).await.expect(200);
    owner.api.delete(&format!("/channels/{channel}/members/{}", leaver.id)).await.expect(204);
    let newcomer = owner.invite("member", &[&channel]).await;

    for receipt in &receipts {
        let asked = items(&owner, &format!("{receipt}s")).await;
        let asked: Vec<_> = asked.iter().map(|one| (one["user_id"].clone(), one["confirmed_ms"].is_u64())).collect();
        assert_eq!(asked, [(json!(mia.id), true), (json!(max.id), false)]);
        for (person, asked) in [(&owner, false), (&mia, true), (&max, true), (&newcomer, false)] {
            let status = person.api.get(receipt).await.expect(200);
            assert_eq!(status, json!({"asked": asked, "confirmed": 2, "total": 3}), "{}", person.username);
        }
        max.api.put(receipt, json!({})).await.expect(204);
        assert_eq!(owner.api.get(receipt).await.expect(200), json!({"asked": false, "confirmed": 3, "total": 3}));
    }
    server.stop().await;
}

#[tokio::test]
async fn members_reply_to_announcements_once_a_manager_allows_it() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let mia = owner.invite("member", &[]).await;
    let news = owner.channel("announcement", &[&mia]).await;
    owner.say(&news, "We move in May").await;
    let (setting, open) = (format!("/channels/{news}/replies"), format!("/channels/{news}/messages/1/thread"));
    assert_eq!(mia.api.get(&setting).await.expect(200), json!({"allowed": false}));
    mia.api.post(&open, json!({})).await.refused(403, "channel_read_only");
    mia.api.put(&setting, json!({"allowed": true})).await.refused(403, "forbidden");

    owner.api.put(&setting, json!({"allowed": true})).await.expect(200);
    assert_eq!(mia.api.get(&setting).await.expect(200), json!({"allowed": true}));
    let thread = mia.thread(&news, 1).await;
    assert_eq!(send(&mia, &thread, "@all where to?", false).await.expect(201).get("everybody"), None);
    assert_eq!(send(&owner, &thread, "@all Pudong", false).await.expect(201)["everybody"], "all");
    send(&mia, &thread, "Confirm this", true).await.refused(403, "channel_read_only");
    send(&mia, &news, "My own announcement", false).await.refused(403, "channel_read_only");

    owner.api.put(&setting, json!({"allowed": false})).await.expect(200);
    send(&mia, &thread, "One more", false).await.refused(403, "channel_read_only");
    server.stop().await;
}
