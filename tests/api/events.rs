//! The events as the API's document describes them: each has one example frame there, and it is what the server sends.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use crate::support::{Call, Options, Person, Server, Ws};

/// The examples of the document, by event.
fn examples() -> BTreeMap<String, Value> {
    let document = serde_json::to_value(holdfast::api::openapi()).unwrap();
    let frames = document["components"]["schemas"]["LiveEvent"]["examples"].as_array().unwrap().clone();
    frames.into_iter().map(|frame| (frame["event"].as_str().unwrap().to_owned(), frame)).collect()
}

/// The names of all events that the document describes.
pub(crate) fn described(document: &Value) -> BTreeSet<String> {
    document["components"]["schemas"]["LiveEvent"]["discriminator"]["mapping"]
        .as_object()
        .unwrap()
        .keys()
        .cloned()
        .collect()
}

/// Whether two values have the same fields with the same kinds of values.
fn alike(sent: &Value, example: &Value) -> bool {
    match (sent, example) {
        (Value::Object(sent), Value::Object(example)) => {
            sent.len() == example.len()
                && sent.iter().zip(example).all(|((name, a), (other, b))| name == other && alike(a, b))
        }
        (Value::Array(sent), Value::Array(example)) => sent.iter().zip(example).all(|(a, b)| alike(a, b)),
        _ => std::mem::discriminant(sent) == std::mem::discriminant(example),
    }
}

#[test]
fn every_event_has_one_example() {
    let document = serde_json::to_value(holdfast::api::openapi()).unwrap();
    assert_eq!(examples().into_keys().collect::<BTreeSet<_>>(), described(&document));
    let count = document["components"]["schemas"]["LiveEvent"]["examples"].as_array().unwrap().len();
    assert_eq!(count, examples().len(), "one each");
}

/// Receipts, read marks, drafts, what is put off, and one's list of conversations.
async fn later(owner: &Person, member: &Person, (channel, ws): (&str, &mut Ws)) -> Vec<Value> {
    let mut frames = Vec::new();
    let drill = json!({"client_id": uuid::Uuid::new_v4(), "body": "Fire drill at four.", "receipt": true});
    owner.api.post(&format!("/channels/{channel}/messages"), drill).await.expect(201);
    member.api.put(&format!("/channels/{channel}/messages/2/receipt"), json!({})).await.expect(204);
    frames.push(ws.event("message.confirmed").await);
    member.say(channel, "We are out.").await;
    owner.api.post(&format!("/channels/{channel}/read"), json!({"seq": 3})).await.expect(202);
    frames.push(ws.event("read_by").await);
    member.api.put(&format!("/channels/{channel}/draft"), json!({"body": "I would"})).await.expect(200);
    frames.push(ws.event("draft.updated").await);
    let at_ms = holdfast::node::now_ms() + 60_000;
    let later = json!({"body": "Good morning", "at_ms": at_ms});
    member.api.post(&format!("/channels/{channel}/planned"), later).await.expect(201);
    frames.push(ws.event("planned.updated").await);
    let ships = json!({"sections": [{"kind": "own", "name": "Ships", "channel_ids": [channel]}]});
    let arrange = Call::new("PUT", "/api/v1/me/sidebar").json(&ships).if_match(1);
    member.api.send(arrange).await.expect(200);
    frames.push(ws.event("sidebar.updated").await);
    member.api.put(&format!("/channels/{channel}/unread"), json!({"seq": 1})).await.expect(204);
    frames.push(ws.event("unread.marked").await);
    owner.say(&owner.channel("private", &[member]).await, "@all The tide turns at six.").await;
    frames.push(ws.event("notification").await);
    let direct = member.api.post("/channels/direct", json!({"user_id": member.id})).await.expect(201);
    let direct = direct["channel"]["id"].as_str().unwrap();
    member.vote(&member.simple_poll(direct).await, &[1]).await;
    member.api.put(&format!("/channels/{direct}/closed"), json!({"last_seq": 1})).await.expect(204);
    member.api.put("/me/keywords", json!({"keywords": ["storm"]})).await.expect(200);
    owner.set_calls(json!({})).await;
    member.start_call(direct).await;
    for name in ["poll.voted", "poll.updated", "conversation.closed", "keywords.updated", "call.updated"] {
        frames.push(ws.event(name).await);
    }
    let office = owner.channel("private", &[]).await;
    let bot = owner.bot(&[&office]).await;
    let mut ws = Ws::connect(&bot.api).await;
    owner.press(&bot.offer(&office, json!({})).await, json!({})).await.expect(200);
    frames.extend([ws.event("press.created").await, ws.event("press.updated").await]);
    frames
}

/// What only selective connections get. So many of them make the channel a large one.
async fn selective(owner: &Person, channel: &str) -> [Value; 3] {
    let mut pages = Vec::new();
    for _ in 0..=50 {
        pages.push(Ws::selective(&owner.api, None).await);
    }
    let ws = &mut pages[0];
    ws.ask(json!({"op": "watch", "user_ids": [owner.id]})).await;
    owner.api.put(&format!("/channels/{channel}/messages/2/reactions/%F0%9F%91%8D"), json!({})).await.expect(200);
    let (watched, mut counts) = (ws.event("watched").await, ws.event("message.counts").await);
    assert_eq!(std::mem::replace(&mut counts["confirmed"], json!(1)), Value::Null);
    owner.invite("member", &[channel]).await;
    [watched, counts, ws.event("members.changed").await]
}

/// Following a thread, a pinned reply, and replies to announcements.
async fn replies(owner: &Person, member: &Person, (channel, ws): (&str, &mut Ws)) -> Vec<Value> {
    let thread = owner.thread(channel, 1).await;
    member.api.put(&format!("/threads/{thread}/following"), json!({"quiet": false})).await.expect(204);
    let following = ws.event("following.updated").await;
    owner.say(&thread, "High water at noon.").await;
    owner.api.put(&format!("/channels/{thread}/pins/1"), json!({})).await.expect(204);
    let pinned = ws.event("reply.pinned").await;
    let news = owner.channel("announcement", &[member]).await;
    owner.api.put(&format!("/channels/{news}/replies"), json!({"allowed": true})).await.expect(200);
    vec![following, pinned, ws.event("replies.updated").await]
}

/// A case, and the end of an answer that fails because the model's address is not allowed.
pub(crate) async fn help_desk(owner: &Person, member: &Person, (staff, ws): (&str, &mut Ws)) -> [Value; 2] {
    let settings = json!({"enabled": true, "chat": {"url": "http://127.0.0.1:9", "model": "m"}});
    owner.api.send(Call::new("PUT", "/api/v1/admin/ai").json(&settings).if_match(1)).await.expect(200);
    let assistant =
        owner.api.post("/admin/assistants", json!({"username": "ai", "display_name": "AI"})).await.expect(201);
    let desk =
        json!({"username": "it", "display_name": "IT", "staff_channel_id": staff, "assistant_id": assistant["id"]});
    let desk = owner.api.post("/admin/desks", desk).await.expect(201);
    let case = member.api.post(&format!("/desks/{}/case", desk["id"].as_str().unwrap()), json!({})).await.expect(200);
    let channel = case["channel_id"].as_str().unwrap();
    member.say(channel, "When does the tide turn?").await;
    let part = ws.event("answer.part").await;
    member.api.post(&format!("/cases/{channel}/actions"), json!({"action": "hand_over"})).await.expect(200);
    [ws.event("case.updated").await, part]
}

#[tokio::test]
async fn the_examples_are_what_the_server_sends() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let member = owner.invite("member", &[]).await;
    let mut ws = Ws::page(&member.api).await;
    let mut frames = vec![super::retention::expiry_event().await];
    let channel = owner.channel("private", &[&member]).await;
    frames.push(ws.event("channel.created").await);
    owner.say(&channel, "The tide turns at **six**.").await;
    frames.push(ws.event("message.created").await);
    let message = format!("/channels/{channel}/messages/1");
    owner.api.patch(&message, 1, json!({"body": "The tide turns at **seven**."})).await.expect(200);
    frames.push(ws.event("message.updated").await);
    member.api.put(&format!("{message}/reactions/%E2%9D%A4%EF%B8%8F"), json!({})).await.expect(200);
    frames.push(ws.event("message.reacted").await);
    owner.api.put(&format!("/channels/{channel}/pins/1"), json!({})).await.expect(204);
    frames.push(ws.event("message.pinned").await);
    member.api.put(&format!("{message}/saved"), json!({})).await.expect(204);
    frames.push(ws.event("message.saved").await);
    owner.api.patch(&format!("/channels/{channel}"), 1, json!({"topic": "Tides"})).await.expect(200);
    frames.push(ws.event("channel.updated").await);
    owner.api.post(&format!("/channels/{channel}/typing"), json!({})).await.expect(204);
    frames.push(ws.event("typing").await);
    let third = owner.invite("member", &[&channel]).await;
    frames.push(ws.event("user.created").await);
    frames.push(ws.event("member.added").await);
    let seat = format!("/channels/{channel}/members/{}", third.id);
    owner.api.put(&seat, json!({"role": "manager"})).await.expect(200);
    frames.push(ws.event("member.updated").await);
    owner.api.delete(&seat).await.expect(204);
    frames.push(ws.event("member.removed").await);
    ws.ask(json!({"op": "read", "channel_id": channel, "seq": 1})).await;
    frames.push(ws.event("read").await);
    let mute = Call::new("PATCH", &format!("/api/v1/channels/{channel}/membership")).json(&json!({"notify": "muted"}));
    member.api.send(mute).await.expect(200);
    frames.push(ws.event("membership.updated").await);
    frames.extend(later(&owner, &member, (&channel, &mut ws)).await);
    frames.extend(replies(&owner, &member, (&channel, &mut ws)).await);
    let hook = owner.api.post(&format!("/channels/{channel}/webhooks"), json!({"name": "Tides"})).await.expect(201);
    let hook = format!("/api/v1/webhooks/{}", hook["webhook"]["id"].as_str().unwrap());
    owner.api.send(Call::new("PATCH", &hook).json(&json!({"name": "Tide gauge"}))).await.expect(200);
    frames.push(ws.event("webhook.updated").await);
    frames.push(crate::api::outgoing::answered_later(&owner, &member, (&channel, &mut ws)).await);
    owner.api.patch("/me", 1, json!({"display_name": "Olga"})).await.expect(200);
    frames.push(ws.event("user.updated").await);
    let meeting = json!({"emoji": "📅", "text": "In a meeting", "until_ms": 1_900_000_000_000_u64});
    owner.api.put("/me/status", meeting).await.expect(204);
    frames.push(ws.event("status.updated").await);
    let version = owner.api.get("/settings").await.expect(200)["version"].clone();
    owner.api.patch("/settings", version, json!({"session_days": 7})).await.expect(200);
    frames.push(ws.event("settings.updated").await);
    owner.api.patch("/settings/chat", 1, json!({"read_marks_hidden": true})).await.expect(200);
    frames.push(ws.event("chat_rules.updated").await);
    let suspension = format!("/channels/{channel}/suspensions/{}", member.id);
    owner.api.put(&suspension, json!({"seconds": 60})).await.expect(204);
    frames.push(ws.event("moderation.changed").await);
    let _third = Ws::connect(&third.api).await;
    frames.push(ws.event("presence").await);
    frames.extend(selective(&owner, &channel).await);
    frames.extend(help_desk(&owner, &member, (&channel, &mut ws)).await);
    let mut examples = examples();
    // Only a cluster sends it: see `raft::operation`.
    examples.remove("history");
    let sent: BTreeSet<&str> = frames.iter().map(|frame| frame["event"].as_str().unwrap()).collect();
    assert_eq!(sent, examples.keys().map(String::as_str).collect(), "{frames:#?}");
    for frame in &frames {
        let example = &examples[frame["event"].as_str().unwrap()];
        assert!(alike(frame, example), "the example\n{example}\nis not what is sent:\n{frame}");
    }
    server.stop().await;
}
