//! Selective connections: they hear only of the people that they watch, and get counts in large channels. Others get every event.

use serde_json::{Value, json};

use crate::support::people::client_id;
use crate::support::{Frame, Options, Person, Server, Ws};

async fn watch(ws: &mut Ws, ids: &[&str]) -> Value {
    ws.ask(json!({"op": "watch", "user_ids": ids})).await;
    ws.event("watched").await["people"].take()
}

async fn set_status(person: &Person, text: &str) {
    person.api.put("/me/status", json!({"text": text})).await.expect(204);
}

/// A field of each event of this kind that has come.
async fn heard(ws: &mut Ws, kind: &str, field: &str) -> Value {
    ws.drain().await.into_iter().filter(|frame| frame["event"] == kind).map(|frame| frame[field].clone()).collect()
}

async fn until_presence(ws: &mut Ws, (list, person): (&str, &Person)) {
    while !ws.event("presence").await[list].as_array().unwrap().contains(&json!(person.id)) {}
}

#[tokio::test]
async fn a_selective_connection_hears_only_of_the_people_that_it_watches() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (shown, other) = (owner.invite("member", &[]).await, owner.invite("member", &[]).await);
    let guest = owner.invite("guest", &[&owner.channel("private", &[]).await]).await;
    set_status(&shown, "At lunch").await;
    let (mut plain, mut page) = (Ws::connect(&owner.api).await, Ws::selective(&owner.api, None).await);
    let mut outsider = Ws::selective(&guest.api, None).await;
    let people = watch(&mut page, &[&shown.id, &shown.id]).await;
    assert_eq!(people.as_array().unwrap().len(), 1);
    assert_eq!((&people[0]["user_id"], &people[0]["online"]), (&json!(shown.id), &json!(false)));
    assert_eq!(people[0]["status"]["text"], "At lunch");
    assert_eq!(watch(&mut outsider, &[&shown.id]).await, json!([]));

    let _other = Ws::connect(&other.api).await;
    until_presence(&mut plain, ("online", &other)).await;
    let connected = Ws::connect(&shown.api).await;
    assert_eq!(page.event("presence").await, json!({"event": "presence", "online": [shown.id], "offline": []}));
    connected.close().await;
    assert_eq!(page.event("presence").await, json!({"event": "presence", "online": [], "offline": [shown.id]}));
    until_presence(&mut plain, ("offline", &shown)).await;
    set_status(&other, "Away").await;
    set_status(&shown, "Back").await;
    assert_eq!(heard(&mut plain, "status.updated", "user_id").await, json!([other.id, shown.id]));
    assert_eq!(heard(&mut page, "status.updated", "user_id").await, json!([shown.id]));
    assert_eq!(outsider.drain().await, Vec::<Value>::new());

    // Above the limit, whoever was named longest ago is dropped.
    let ids: Vec<String> = (1..=501).map(|id| id.to_string()).collect();
    page.refused(json!({"op": "watch", "user_ids": ids}), "invalid_body").await;
    assert_eq!(watch(&mut page, &[&other.id]).await[0]["online"], true);
    page.ask(json!({"op": "watch", "user_ids": ids[..499]})).await;
    set_status(&other, "Here").await;
    set_status(&shown, "Gone").await;
    assert_eq!(heard(&mut page, "status.updated", "user_id").await, json!([other.id]));
    page.refused(json!({"op": "watch", "user_ids": ["Lin"]}), "invalid_body").await;
    plain.refused(json!({"op": "watch", "user_ids": []}), "invalid_body").await;
    server.stop().await;
}

#[tokio::test]
async fn a_selective_connection_gets_the_counts_of_a_large_channel_and_its_own_reactions() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (member, stranger) = (owner.invite("member", &[]).await, owner.invite("member", &[]).await);
    let channel = owner.channel("private", &[&member]).await;
    let drill = json!({"client_id": client_id(), "body": "Fire drill at four.", "receipt": true});
    owner.api.post(&format!("/channels/{channel}/messages"), drill).await.expect(201);
    let at = |what: &str| format!("/channels/{channel}/messages/1/{what}");
    let (mut plain, mut page) = (Ws::connect(&owner.api).await, Ws::selective(&owner.api, None).await);
    let (mut actor, mut outside) = (Ws::selective(&member.api, None).await, Ws::selective(&stranger.api, None).await);
    owner.api.put(&at("reactions/%F0%9F%91%8D"), json!({})).await.expect(200);
    for ws in [&mut plain, &mut page, &mut actor] {
        assert_eq!(heard(ws, "message.reacted", "count").await, json!([1]), "a small channel gets every event");
    }

    let mut crowd = Vec::new();
    for _ in 0..48 {
        crowd.push(Ws::selective(&owner.api, None).await);
    }
    member.api.put(&at("reactions/%F0%9F%91%8D"), json!({})).await.expect(200);
    // The ping moves its position past the event that it was spared.
    let mut away = crowd.pop().unwrap();
    let before_leaving = away.drain().await;
    let counts = json!({"event": "message.counts", "channel_id": channel, "seq": 1,
        "reactions": [{"emoji": "👍", "count": 2}], "confirmed": null});
    assert_eq!(page.next().await, Frame::Json(counts.clone()));
    let resumed = Ws::selective(&owner.api, Some(away.pos)).await.drain().await;
    let mut seen = [before_leaving, resumed].concat();
    seen.retain(|frame| frame["event"] != "members.changed");
    assert!(!seen.is_empty() && seen.iter().all(|frame| *frame == counts), "{seen:?}");
    member.api.put(&at("receipt"), json!({})).await.expect(204);
    let confirmed =
        json!({"event": "message.counts", "channel_id": channel, "seq": 1, "reactions": [], "confirmed": 1});
    assert_eq!(page.next().await, Frame::Json(confirmed));

    let kinds = |frames: Vec<Value>| -> Vec<Value> {
        frames.into_iter().map(|frame| frame["event"].clone()).filter(|kind| kind != "presence").collect()
    };
    assert_eq!(kinds(plain.drain().await), ["message.reacted", "message.confirmed"]);
    assert_eq!(kinds(Ws::hello(&owner.api, Some(away.pos)).await.0.drain().await), ["message.confirmed"]);
    let own = ["message.reacted", "message.counts", "message.confirmed", "message.counts"];
    assert_eq!(kinds(actor.drain().await), own);
    assert_eq!(outside.drain().await, Vec::<Value>::new());
    assert_eq!(Ws::selective(&stranger.api, Some(away.pos)).await.drain().await, Vec::<Value>::new());

    // No counts follow a deletion, neither those that were held back nor those that a resume repeats.
    owner.say(&channel, "Wrong channel, sorry.").await;
    member.api.put(&format!("/channels/{channel}/messages/2/reactions/%F0%9F%91%8D"), json!({})).await.expect(200);
    plain.ask(json!({"op": "delete", "channel_id": channel, "seq": 2, "version": 1})).await;
    member.api.put(&at("reactions/%F0%9F%8E%89"), json!({})).await.expect(200);
    page.event("message.updated").await;
    assert_eq!(page.event("message.counts").await["seq"], 1);
    assert_eq!(heard(&mut page, "message.counts", "seq").await, json!([]));
    let repeated = heard(&mut Ws::selective(&owner.api, Some(page.pos)).await, "message.counts", "seq").await;
    assert!(repeated.as_array().is_some_and(|all| !all.is_empty() && all.iter().all(|seq| seq == 1)), "{repeated}");
    server.stop().await;
}

#[tokio::test]
async fn a_burst_in_a_large_channel_reaches_every_connection_in_order_without_further_traffic() {
    let (_server, owner) = Server::start_set_up(Options::plain()).await;
    let (talk, mut sender, mut readers) = (owner.channel("public", &[]).await, Ws::connect(&owner.api).await, vec![]);
    for _ in 0..60 {
        readers.push(Ws::selective(&owner.api, None).await);
    }
    for seq in 1..=20 {
        let sent = sender.ask(json!({"op": "send", "channel_id": talk, "client_id": client_id(), "body": "go"})).await;
        assert_eq!(sent["seq"], seq);
    }
    let read_all = async {
        for reader in &mut readers {
            for seq in 1..=20 {
                assert_eq!(reader.event("message.created").await["message"]["seq"], seq);
            }
        }
    };
    // A ping would flush a queue too, but the last one only after 30 s.
    tokio::time::timeout(std::time::Duration::from_secs(20), read_all).await.unwrap();
}

#[tokio::test]
async fn in_a_crowd_a_selective_connection_hears_only_of_watched_accounts_and_that_members_changed() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (shown, other) = (owner.invite("member", &[]).await, owner.invite("member", &[]).await);
    let channel = owner.channel("private", &[&other]).await;
    let mut crowd = Vec::new();
    for _ in 0..50 {
        crowd.push(Ws::selective(&owner.api, None).await);
    }
    let (mut plain, mut page) = (Ws::connect(&owner.api).await, crowd.pop().unwrap());
    let mut own = Ws::selective(&other.api, None).await;
    assert_eq!(watch(&mut page, &[&shown.id]).await[0].get("user"), None);
    watch(&mut own, &[&other.id]).await;
    for (person, name) in [(&shown, "Lin"), (&other, "Wang")] {
        let version = person.api.get("/me").await.expect(200)["user"]["version"].as_u64().unwrap();
        person.api.patch("/me", version, json!({"display_name": name})).await.expect(200);
    }
    owner.invite("member", &[&channel]).await;
    owner.api.delete(&format!("/channels/{channel}/members/{}", other.id)).await.expect(204);
    let told = |frames: Vec<Value>| -> Vec<String> {
        let about_people = |kind: &&str| kind.starts_with("user.") || kind.starts_with("member.");
        frames.iter().filter_map(|frame| frame["event"].as_str()).filter(about_people).map(str::to_owned).collect()
    };
    let all = ["user.updated", "user.updated", "user.created", "member.added", "member.removed"];
    assert_eq!(told(plain.drain().await), all);
    assert_eq!(told(own.drain().await), ["user.updated", "member.removed"]);
    assert_eq!(crowd[0].next().await, Frame::Json(json!({"event": "members.changed", "channel_id": channel})));
    assert_eq!(told(page.drain().await), ["user.updated"]);
    assert_eq!(watch(&mut page, &[&other.id]).await[0]["user"]["display_name"], "Wang", "what it was spared");
    server.stop().await;
}

#[tokio::test]
async fn a_selective_resume_gets_its_own_events_and_the_newest_counts_although_nobody_was_connected() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let channel = owner.channel("private", &[]).await;
    let me = owner.invite("member", &[&channel]).await;
    let drill = json!({"client_id": client_id(), "body": "Fire drill at four.", "receipt": true});
    owner.api.post(&format!("/channels/{channel}/messages"), drill).await.expect(201);
    let left = Ws::selective(&me.api, None).await;
    let pos = Some(left.pos);
    left.close().await;
    let (second, third) = (owner.invite("member", &[&channel]).await, owner.invite("member", &[&channel]).await);
    let at = |what: &str| format!("/channels/{channel}/messages/1/{what}");
    second.api.put(&at("reactions/%F0%9F%8E%89"), json!({})).await.expect(200);
    for person in [&me, &second, &third] {
        person.api.put(&at("reactions/%F0%9F%91%8D"), json!({})).await.expect(200);
        person.api.put(&at("receipt"), json!({})).await.expect(204);
        set_status(person, "Outside").await;
    }
    let replayed = async |kind, field| {
        let (mut page, mut plain) = (Ws::selective(&me.api, pos).await, Ws::hello(&me.api, pos).await.0);
        [heard(&mut page, kind, field).await, heard(&mut plain, kind, field).await]
    };
    let counted = async |kind| replayed(kind, "event").await.map(|events| events.as_array().unwrap().len());
    assert_eq!(replayed("message.reacted", "count").await, [json!([1, 1, 3]), json!([1, 1, 2, 3])]);
    assert_eq!(replayed("message.confirmed", "confirmed").await, [json!([1, 3]), json!([1, 2, 3])]);
    assert_eq!(replayed("status.updated", "user_id").await, [json!([me.id]), json!([me.id, second.id, third.id])]);
    assert_eq!([counted("member.added").await, counted("members.changed").await], [[0, 2], [1, 0]]);
    assert_eq!(counted("user.created").await, [2, 2]);

    // A node that failed may have held these counts back while the position passed them.
    let passed = Ws::selective(&me.api, None).await.pos;
    let counts = |reactions, confirmed| json!({"event": "message.counts", "channel_id": channel, "seq": 1, "reactions": reactions, "confirmed": confirmed});
    let mut summaries = Ws::selective(&me.api, Some(passed)).await.drain().await;
    summaries.retain(|frame| frame["channel_id"] == channel);
    let expected = [
        json!({"event": "members.changed", "channel_id": channel}),
        counts(json!([{"emoji": "🎉", "count": 1}]), Value::Null),
        counts(json!([{"emoji": "👍", "count": 3}]), Value::Null),
        counts(json!([]), json!(3)),
    ];
    assert_eq!(summaries, expected);

    for (number, person) in [&me].into_iter().chain([&second, &third].repeat(25)).enumerate() {
        let version = person.api.get("/me").await.expect(200)["user"]["version"].as_u64().unwrap();
        person.api.patch("/me", version, json!({"display_name": format!("Name {number}")})).await.expect(200);
    }
    assert_eq!(counted("user.updated").await, [1, 51]);
    owner.api.delete(&format!("/channels/{channel}/members/{}", me.id)).await.expect(204);
    assert_eq!(replayed("member.removed", "user_id").await, [json!([me.id]), json!([me.id])]);
    assert_eq!(replayed("message.confirmed", "confirmed").await[0], json!([1]), "nothing of the others");
    server.stop().await;
}
