//! Buttons and forms on the messages of bots, and bots that may write to anyone.

use serde_json::json;

use crate::restore::restore;
use crate::support::backup::back_up;
use crate::support::people::client_id;
use crate::support::{Call, Options, Server};

#[tokio::test]
async fn a_press_waits_for_its_bot_and_is_completed_once() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (boss, clerk) = (owner.invite("member", &[]).await, owner.invite("member", &[]).await);
    let channel = owner.channel("private", &[&boss, &clerk]).await;
    let (bot, rival) = (owner.bot(&[&channel]).await, owner.bot(&[&channel]).await);
    owner.say(&channel, "root").await;
    for stream in [&channel, &owner.thread(&channel, 1).await] {
        let message = bot.offer(stream, json!({"user_ids": [boss.id, owner.id]})).await;
        let (presses, actions) = (format!("{message}/presses"), format!("{message}/actions"));
        clerk.press(&message, json!({})).await.refused(403, "press_not_allowed");
        rival.api.patch(&actions, 0, json!({"body": "mine"})).await.refused(403, "forbidden");
        bot.api.patch(&actions, 0, json!({"body": "Approve more?"})).await.expect(200);
        let mut request = json!({"client_id": client_id(), "button_id": "ok", "version": 1});
        boss.api.post(&presses, request.clone()).await.refused(412, "stale_version");
        request["version"] = json!(2);
        assert_eq!(boss.api.post(&presses, request.clone()).await.expect(200)["mine"]["state"], "pending");
        owner.press(&message, json!({})).await.refused(409, "press_pending");
        assert_eq!(
            owner.api.get(&presses).await.expect(200),
            json!({"pending": true, "bot_unavailable": false, "mine": null})
        );

        assert!(rival.presses().await.is_empty());
        let press = bot.presses().await.remove(0);
        assert_eq!((&press["user"]["id"], &press["superseded"]), (&json!(boss.id), &json!(false)));
        rival.complete(&press, json!({})).await.refused(404, "press_not_found");
        bot.complete(&press, json!({"body": ""})).await.refused(422, "message_empty");
        for body in ["Approved", "Approved again"] {
            bot.complete(&press, json!({"body": body, "actions": {"buttons": []}, "notice": body})).await.expect(204);
        }
        let mine = &boss.api.post(&presses, request).await.expect(200)["mine"];
        assert_eq!([&mine["state"], &mine["notice"]], ["done", "Approved"]);
        let now = clerk.history(stream).await.pop().unwrap();
        assert_eq!(
            (&now["body"], &now["data"]),
            (&json!("Approved"), &json!({"n": 7, "holdfast.actions": {"buttons": []}}))
        );
        owner.press(&message, json!({})).await.refused(409, "button_not_found");
        assert!(bot.presses().await.is_empty());
    }
    let data = json!({"holdfast.actions": {"buttons": [{"id": "ok", "label": "OK"}]}});
    clerk.try_offer(&channel, data["holdfast.actions"].clone()).await.refused(422, "invalid_actions");
    let path = format!("/channels/{channel}/messages");
    let imitation =
        clerk.api.post(&path, json!({"client_id": client_id(), "body": "x", "data": data})).await.expect(201);
    boss.press(&format!("{path}/{}", imitation["seq"]), json!({})).await.refused(409, "button_not_found");

    let menu = bot.offer(&channel, json!({"concurrent": true})).await;
    for person in [&clerk, &boss] {
        person.press(&menu, json!({})).await.expect(200);
    }
    boss.press(&menu, json!({})).await.refused(409, "press_pending");
    let seat = format!("/channels/{channel}/members/{}", bot.id);
    owner.api.delete(&seat).await.expect(204);
    owner.press(&menu, json!({})).await.refused(409, "bot_unavailable");
    assert!(bot.presses().await.is_empty());
    owner.api.put(&seat, json!({})).await.expect(200);
    assert_eq!(Vec::from_iter(bot.presses().await.iter().map(|press| &press["user"]["id"])), [&clerk.id]);
    owner.api.delete_version(&menu, 1).await.expect(200);
    assert!(bot.presses().await.is_empty());
    server.stop().await;
}

#[tokio::test]
async fn a_form_is_checked_and_a_backup_has_its_pending_press() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let channel = owner.channel("announcement", &[]).await;
    let bot = owner.bot(&[&channel]).await;
    let reader = owner.invite("guest", &[&channel]).await;
    owner.api.put(&format!("/channels/{channel}/members/{}", bot.id), json!({"role": "manager"})).await.expect(200);
    let field = |kind: &str| json!({"id": kind, "label": kind, "type": kind, "required": kind == "number"});
    let form = |fields: Vec<_>| json!({"buttons": [{"id": "ok", "label": "请假", "fields": fields}]});
    for (actions, problem) in [
        (form(vec![field("text"); 11]), "0 to 10 fields of `ok`"),
        (form(vec![field("text"); 2]), "`text` appears twice"),
        (form(vec![field("select")]), "1 to 50 options"),
        (json!({"buttons": [], "user_ids": []}), "1 to 100 users"),
    ] {
        let refusal = bot.try_offer(&channel, actions).await.refused(422, "invalid_actions");
        assert!(refusal["detail"].as_str().unwrap().contains(problem), "{refusal}");
    }
    let mut fields = Vec::from(["select", "number", "date", "text", "multiline"].map(field));
    fields[0]["options"] = json!(["年假"]);
    let message = bot.offer(&channel, form(fields)).await;
    let long = "长".repeat(1_001);
    for (id, value) in
        [("number", " "), ("number", "1,5"), ("date", "2027-02-30"), ("select", "x"), ("text", &long), ("x", "")]
    {
        reader.press(&message, json!({"number": "1", id: value})).await.refused(422, "invalid_form_value");
    }
    reader
        .press(&message, json!({"number": " ２。5", "date": "2027-02-28", "select": "年假", "multiline": "a\r\n=b"}))
        .await
        .expect(200);
    server.stop().await;

    let (repository, place) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    back_up(server.data(), repository.path()).await;
    restore(repository.path(), &place.path().join("data")).run().await.json();
    let mut server = Server::prepare(Options::plain().data(&place.path().join("data")));
    server.spawn();
    server.ready().await;
    let owner = crate::support::Person { api: server.api(), ..owner }.log_in_again().await;
    let token = owner.api.post(&format!("/bots/{}/token", bot.id), json!({})).await.expect(200);
    let listed = owner.api.with_token(token["token"].as_str().unwrap()).get("/presses").await.expect(200);
    let values = json!({"number": "2.5", "date": "2027-02-28", "select": "年假", "multiline": "a\n=b", "text": ""});
    assert_eq!(listed["items"][0]["values"], values);
    server.stop().await;
}

#[tokio::test]
async fn an_admin_lets_a_bot_write_to_anyone() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (bot, clerk, admin) =
        (owner.bot(&[]).await, owner.invite("member", &[]).await, owner.invite("admin", &[]).await);
    let (path, public) = (format!("/bots/{}", bot.id), owner.channel("public", &[]).await);
    let open = async |id: &str| bot.api.post("/channels/direct", json!({"user_id": id})).await;
    open(&clerk.id).await.refused(404, "user_not_found");
    let changed = owner.api.patch(&path, 0, json!({"writes_to_anyone": true})).await.expect(200);
    assert_eq!([&changed["writes_to_anyone"], &changed["open"]], [true, false]);
    assert_eq!(bot.api.get(&format!("/users?query={}", clerk.username)).await.expect(200)["items"][0]["id"], clerk.id);
    bot.say(open(&clerk.id).await.expect(201)["channel"]["id"].as_str().unwrap(), "Your leave is approved").await;
    assert_eq!(clerk.api.get("/notifications").await.expect(200)["items"][0]["reason"], "direct");
    bot.api.get(&format!("/channels/{public}")).await.refused(404, "channel_not_found");
    owner.api.patch(&path, 0, json!({"writes_to_anyone": false})).await.expect(200);
    open(&admin.id).await.refused(404, "user_not_found");
    owner.api.patch(&path, 0, json!({"writes_to_anyone": true})).await.expect(200);
    admin.api.post(&format!("{path}/token"), json!({})).await.refused(403, "bot_in_private_channel");
    owner.api.post(&format!("{path}/token"), json!({})).await.expect(200);
    assert_eq!(owner.audited("bot.allow_direct").await.len(), 2);
    server.stop().await;
}

#[tokio::test]
async fn a_decision_outlasts_archiving_and_a_bot_without_a_working_token_takes_no_press() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (admin, channel) = (owner.invite("admin", &[]).await, owner.channel("public", &[]).await);
    let (bot, paused, revoked) =
        (owner.bot(&[&channel]).await, admin.bot(&[&channel]).await, owner.bot(&[&channel]).await);
    let orphans = [paused.offer(&channel, json!({})).await, revoked.offer(&channel, json!({})).await];
    super::staff::change(&owner, &admin, json!({"role": "member"})).await;
    owner.api.delete(&format!("/bots/{}", revoked.id)).await.expect(200);
    for message in orphans {
        owner.press(&message, json!({})).await.refused(409, "bot_unavailable");
    }
    let (message, path) = (bot.offer(&channel, json!({})).await, format!("/channels/{channel}"));
    owner.press(&message, json!({})).await.expect(200);
    owner.api.patch(&path, 1, json!({"archived": true})).await.expect(200);
    bot.api.patch(&format!("{message}/actions"), 0, json!({"body": "x"})).await.refused(409, "channel_archived");
    bot.complete(&bot.presses().await[0], json!({"actions": {"buttons": []}})).await.expect(204);
    owner.api.patch(&path, 2, json!({"archived": false})).await.expect(200);
    owner.press(&message, json!({})).await.refused(409, "button_not_found");
    server.stop().await;
}

#[tokio::test]
async fn buttons_for_named_people_wait_for_them_until_one_has_decided() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (boss, clerk) = (owner.invite("member", &[]).await, owner.invite("member", &[]).await);
    let channel = owner.channel("public", &[&boss, &clerk]).await;
    let bot = owner.bot(&[&channel]).await;
    let waiting = async || {
        let mut counts = Vec::new();
        for person in [&boss, &owner, &clerk] {
            let list = person.api.get("/notifications").await.expect(200);
            counts.push(list["items"].as_array().unwrap().iter().filter(|item| item["reason"] == "press").count());
        }
        counts
    };
    owner.say(&channel, "root").await;
    bot.offer(&channel, json!({})).await;
    let mut page = crate::support::Ws::page(&boss.api).await;
    for stream in [&channel, &owner.thread(&channel, 1).await] {
        let message = bot.offer(stream, json!({"user_ids": [boss.id, owner.id]})).await;
        assert_eq!(page.event("notification").await["notification"]["reason"], "press");
        boss.api.post(&format!("/channels/{channel}/read"), json!({"seq": 99})).await;
        assert_eq!(waiting().await, [1, 1, 0]);
        owner.press(&message, json!({})).await.expect(200);
        assert_eq!(waiting().await, [0, 0, 0]);
        bot.complete(&bot.presses().await[0], json!({"outcome": "failed"})).await.expect(204);
        assert_eq!(page.event("notification").await["notification"]["reason"], "press");
        boss.press(&message, json!({})).await.expect(200);
        let next = json!({"buttons": [{"id": "ok", "label": "OK"}], "user_ids": [clerk.id]});
        bot.complete(&bot.presses().await[0], json!({"actions": next})).await.expect(204);
        assert_eq!(waiting().await, [0, 0, 1]);
        clerk.press(&message, json!({})).await.expect(200);
        bot.complete(&bot.presses().await[0], json!({"body": "Approved"})).await.expect(204);
        assert_eq!(waiting().await, [0, 0, 0]);
    }
    let each = bot.offer(&channel, json!({"user_ids": [boss.id, owner.id], "concurrent": true})).await;
    boss.press(&each, json!({})).await.expect(200);
    bot.complete(&bot.presses().await[0], json!({})).await.expect(204);
    assert_eq!(waiting().await, [0, 1, 0]);

    // Muting silences a mention, but not buttons that wait.
    for person in [&boss, &owner] {
        let mute = Call::new("PATCH", &format!("/api/v1/channels/{channel}/membership"));
        person.api.send(mute.json(&json!({"notify": "muted"}))).await.expect(200);
    }
    let mut page = crate::support::Ws::page(&boss.api).await;
    clerk.say(&channel, &format!("@{} please", boss.username)).await;
    bot.offer(&channel, json!({"user_ids": [boss.id]})).await;
    assert_eq!(page.event("notification").await["notification"]["reason"], "press");
    assert_eq!(waiting().await, [1, 1, 0]);
    assert_eq!(boss.api.get("/notifications").await.expect(200)["items"].as_array().unwrap().len(), 1);
    server.stop().await;
}
