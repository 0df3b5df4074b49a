//! Every event for every reader, live and on resume. A new event fails here until it has a row.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use self::Audience::{Insiders, NotGuests};
use super::{DELETED, Reader, SECRET, World};
use crate::support::people::client_id;
use crate::support::{Call, Frame, Ws};

/// Who gets an event.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Audience {
    /// It is about the private channel, or about the insider's own lists.
    Insiders,
    NotGuests,
    /// Those who decide reports there: the channel's managers and the admins.
    Deciders,
}

const EVENTS: &[(&str, Audience)] = &[
    ("message.created", Insiders),
    ("message.updated", Insiders),
    ("message.reacted", Insiders),
    ("message.confirmed", Insiders),
    ("press.updated", Insiders),
    ("poll.updated", Insiders),
    ("call.updated", Insiders),
    ("poll.voted", Insiders),
    ("conversation.closed", Insiders),
    ("keywords.updated", Insiders),
    ("message.pinned", Insiders),
    ("reply.pinned", Insiders),
    ("replies.updated", Insiders),
    ("message.saved", Insiders),
    ("channel.created", Insiders),
    ("channel.updated", Insiders),
    ("member.added", Insiders),
    ("member.updated", Insiders),
    ("member.removed", Insiders),
    ("membership.updated", Insiders),
    ("read", Insiders),
    ("read_by", Insiders),
    ("following.updated", Insiders),
    ("sidebar.updated", Insiders),
    ("unread.marked", Insiders),
    ("draft.updated", Insiders),
    ("planned.updated", Insiders),
    ("webhook.updated", Insiders),
    ("typing", Insiders),
    ("notification", Insiders),
    ("command.answered", Insiders),
    ("answer.part", Insiders),
    ("case.updated", Insiders),
    ("user.created", NotGuests),
    ("user.updated", NotGuests),
    ("status.updated", NotGuests),
    ("settings.updated", NotGuests),
    ("chat_rules.updated", NotGuests),
    ("presence", NotGuests),
    ("moderation.changed", Audience::Deciders),
];

/// Events that only a selective connection gets. `api::selective` checks who does.
const SELECTIVE: [&str; 3] = ["watched", "message.counts", "members.changed"];

/// Events that are not kept, so a resume does not have them.
const PASSING: [&str; 6] = ["notification", "typing", "read_by", "presence", "command.answered", "answer.part"];

fn expected(reader: Reader) -> BTreeSet<&'static str> {
    let gets = |audience: Audience| match audience {
        Insiders => reader == Reader::Insider,
        NotGuests => !matches!(reader, Reader::Guest | Reader::Bot),
        Audience::Deciders => reader == Reader::Insider || reader >= Reader::Admin,
    };
    EVENTS.iter().filter(|(_, audience)| gets(*audience)).map(|(name, _)| *name).collect()
}

fn kinds(frames: &[Value]) -> BTreeSet<&str> {
    frames.iter().map(|frame| frame["event"].as_str().unwrap()).collect()
}

/// Only administrators create announcement channels and help desks, and none of the readers but the insider may be in these.
async fn cause_as_admin(world: &World) {
    let admin = world.owner.invite("admin", &[]).await;
    let news = admin.channel("announcement", &[&world.insider]).await;
    admin.api.put(&format!("/channels/{news}/replies"), json!({"allowed": true})).await.expect(200);
    let office = admin.channel("private", &[&world.insider]).await;
    admin.press(&admin.bot(&[&office]).await.offer(&office, json!({})).await, json!({})).await.expect(200);
    let staff = admin.channel("private", &[]).await;
    crate::api::events::help_desk(&admin, &world.insider, (&staff, &mut Ws::connect(&world.insider.api).await)).await;
}

/// Makes every event happen.
async fn cause_all(world: &World) {
    let mut listener = Ws::page(&world.insider.api).await;
    let (insider, colleague, owner) = (&world.insider, &world.colleague, &world.owner);
    let patch = async |path: String, body: Value| {
        insider.api.send(Call::new("PATCH", &format!("/api/v1{path}")).json(&body)).await.expect(200)
    };
    let sent = json!({"client_id": client_id(), "body": format!("{DELETED} again"), "receipt": true});
    let seq = colleague.api.post(&world.at("messages"), sent).await.expect(201)["seq"].clone();
    listener.event("notification").await;
    for rest in [format!("messages/{seq}/receipt"), format!("pins/{seq}"), format!("messages/{seq}/saved")] {
        insider.api.put(&world.at(&rest), json!({})).await.expect(204);
    }
    insider.api.put(&world.at(&format!("messages/{seq}/reactions/%F0%9F%91%8D")), json!({})).await.expect(200);
    insider.api.put(&format!("/channels/{}/pins/1", world.thread), json!({})).await.expect(204);
    cause_as_admin(world).await;
    let quoting = json!({"client_id": client_id(), "body": "zqsecret-quoting", "quote_seq": seq});
    let last = insider.api.post(&world.at("messages"), quoting).await.expect(201)["seq"].clone();
    colleague.api.post(&world.at("read"), json!({"seq": last})).await.expect(202);
    insider.api.post(&format!("/channels/{}/read", world.thread), json!({"seq": 1})).await.expect(202);
    colleague.say(&world.direct, "zqsecret-direct").await;
    insider.api.post(&format!("/channels/{}/read", world.direct), json!({"seq": 2})).await.expect(202);
    colleague.api.delete_version(&world.at(&format!("messages/{seq}")), 1).await.expect(200);
    insider.vote(&world.at("messages/4/poll"), &[]).await;
    insider.api.put("/me/keywords", json!({"keywords": []})).await.expect(200);
    insider.api.put(&format!("/channels/{}/closed", world.direct), json!({"last_seq": 2})).await.expect(204);
    colleague.api.post(&world.at("typing"), json!({})).await.expect(204);
    insider.api.post(&world.at("messages/2/report"), json!({"reason": "spam"})).await.expect(204);
    colleague.channel("private", &[insider]).await;
    insider.api.patch(&format!("/channels/{}", world.channel), 1, json!({"topic": "zqsecret-later"})).await.expect(200);
    let newcomer = owner.invite("member", &[]).await;
    let seat = world.at(&format!("members/{}", newcomer.id));
    for role in ["member", "manager"] {
        insider.api.put(&seat, json!({"role": role})).await.expect(200);
    }
    insider.api.delete(&seat).await.expect(204);
    patch(world.at("membership"), json!({"notify": "muted"})).await;
    insider.api.put(&format!("/threads/{}/following", world.thread), json!({"quiet": true})).await.expect(204);
    let sections = json!({"sections": [{"kind": "own", "name": "zqsecret-section", "channel_ids": [world.channel]}]});
    insider.api.send(Call::new("PUT", "/api/v1/me/sidebar").json(&sections).if_match(1)).await.expect(200);
    insider.api.put(&world.at("unread"), json!({"seq": 2})).await.expect(204);
    insider.api.put(&world.at("draft"), json!({"body": "zqsecret-other-draft"})).await.expect(200);
    insider
        .api
        .post(&world.at("planned"), json!({"body": "zqsecret-soon", "at_ms": holdfast::node::now_ms() + 60_000}))
        .await
        .expect(201);
    let hook = insider.api.post(&world.at("webhooks"), json!({"name": "Alarms"})).await.expect(201);
    patch(format!("/webhooks/{}", hook["webhook"]["id"].as_str().unwrap()), json!({"name": "Alerts"})).await;
    newcomer.api.patch("/me", 1, json!({"display_name": "New"})).await.expect(200);
    newcomer.api.put("/me/status", json!({"emoji": "📅", "text": "busy"})).await.expect(204);
    let version = owner.api.get("/settings").await.expect(200)["version"].clone();
    owner.api.patch("/settings", version, json!({"session_days": 7})).await.expect(200);
    owner.api.patch("/settings/chat", 1, json!({"everybody_by_managers": true})).await.expect(200);
    crate::api::outgoing::answered_later(owner, insider, (&world.channel, &mut Ws::connect(&insider.api).await)).await;
    // These come once a second.
    let _online = Ws::connect(&newcomer.api).await;
    let mut awaited = BTreeSet::from(["read", "read_by", "presence"]);
    while !awaited.is_empty() {
        let Frame::Json(frame) = listener.next().await else { panic!("closed before {awaited:?}") };
        if frame["online"].as_array().is_none_or(|online| online.contains(&json!(newcomer.id))) {
            awaited.retain(|name| frame["event"] != *name);
        }
    }
    owner.set_calls(json!({})).await;
    colleague.start_call(&world.channel).await;
}

#[test]
fn every_event_has_a_row() {
    let described = crate::api::events::described(&serde_json::to_value(holdfast::api::openapi()).unwrap());
    // `history` says nothing about anybody. `press.created` happens, but is for a bot that is none of the readers.
    // `retention::expiry_event` checks the audience of `messages.expired`.
    let rows =
        EVENTS.iter().map(|(name, _)| *name).chain(SELECTIVE).chain(["history", "press.created", "messages.expired"]);
    assert_eq!(rows.map(str::to_owned).collect::<BTreeSet<_>>(), described);
}

#[tokio::test]
async fn every_event_reaches_only_its_audience_live_and_on_resume() {
    let mut world = World::new().await;
    let mut sockets = Vec::new();
    for (reader, api) in world.readers().into_iter().filter(|(reader, _)| *reader != Reader::Stranger) {
        sockets.push((reader, api, Ws::page(api).await));
    }
    world.remove().await;
    // A change of its account must not give a bot more than a guest's rights.
    let bot = world.owner.api.get("/bots").await.expect(200)["items"][0]["user"].clone();
    world
        .owner
        .api
        .patch(&format!("/users/{}", bot["id"].as_str().unwrap()), &bot["version"], json!({"display_name": "B"}))
        .await
        .expect(200);
    for (_, _, socket) in &mut sockets {
        socket.drain().await;
    }
    let before = Ws::connect(&world.insider.api).await.pos;
    cause_all(&world).await;
    for (reader, api, mut socket) in sockets {
        let live = socket.drain().await;
        assert_eq!(kinds(&live), expected(reader), "{reader:?}, live");
        let (mut socket, hello) = Ws::hello(api, Some(before)).await;
        assert!(hello.to_string().contains(r#""resumed":true"#), "{hello}");
        let mut resumed = socket.drain().await;
        resumed.retain(|frame| frame["event"] != "presence");
        assert_eq!(kinds(&resumed), &expected(reader) - &BTreeSet::from(PASSING), "{reader:?}, resumed");
        for frames in [&live, &resumed] {
            assert_eq!(json!(frames).to_string().contains(SECRET), reader == Reader::Insider, "{reader:?}");
        }
        assert!(!json!(resumed).to_string().contains(DELETED), "{reader:?} is sent deleted text again: {resumed:#?}");
    }
    world.server.stop().await;
}
