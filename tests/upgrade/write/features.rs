//! What version 0.1 added: files, threads, profiles, integrations, moderation, two-factor authentication. It also does the things whose rules
//! were corrected later, so that the fixtures show whether an old log still gives its old state.

use serde_json::{Value, json};

use crate::support::files::send_file;
use crate::support::people::client_id;
use crate::support::pictures::{FACE, choose};
use crate::support::receiver::Receiver;
use crate::support::totp::App;
use crate::support::{Answer, Call, PASSWORD, Person, unique};

/// The body of an answer that must be a success.
#[track_caller]
pub(super) fn ok(answer: &Answer) -> Value {
    assert!(answer.status < 300, "{answer}");
    if answer.body.is_empty() { Value::Null } else { answer.json() }
}

pub(super) fn id(record: &Value) -> &str {
    record["id"].as_str().unwrap()
}

/// Changes a versioned record from the version that it has.
pub(super) async fn change(person: &Person, (method, path): (&str, &str), body: Value) {
    let version = ok(&person.api.get(path).await)["version"].clone();
    ok(&person.api.send(Call::new(method, &format!("/api/v1{path}")).json(&body).if_match(version)).await);
}

pub(super) async fn use_all(owner: &Person) {
    let member = owner.invite("member", &[]).await;
    let channel = owner.channel("private", &[&member]).await;
    messages(owner, &member, &channel).await;
    people(owner, &member, &channel).await;
    integrations(owner, &channel).await;
    moderation(owner, &member, &channel).await;
    replies(owner).await;
    sign_in(owner).await;
    corrected_later(owner).await;
}

async fn messages(owner: &Person, member: &Person, channel: &str) {
    let at = |rest: &str| format!("/channels/{channel}/{rest}");
    change(owner, ("PATCH", "/settings/files"), json!({"file_bytes_max": 1 << 20})).await;
    change(owner, ("PATCH", "/settings/chat"), json!({"messages_per_minute": 0})).await;
    send_file(owner, channel, "报告.txt", b"a report").await;
    let body = format!("@all @{} please confirm", member.username);
    ok(&owner
        .api
        .post(&at("messages"), json!({"client_id": client_id(), "body": body, "quote_seq": 1, "receipt": true}))
        .await);
    ok(&owner.api.patch(&at("messages/1"), 1, json!({"body": "first"})).await);
    ok(&owner.api.patch(&at("messages/1"), 2, json!({"body": "second"})).await);
    for rest in ["messages/2/receipt", "messages/1/reactions/%F0%9F%91%8D", "messages/1/saved"] {
        ok(&member.api.put(&at(rest), json!({})).await);
    }
    ok(&owner.api.put(&at("pins/1"), json!({})).await);
    let thread = owner.thread(channel, 1).await;
    owner.say(&thread, "a reply").await;
    ok(&member.api.put(&format!("/threads/{thread}/following"), json!({"quiet": true})).await);
    ok(&member.api.put(&at("draft"), json!({"body": "half a sentence"})).await);
    let marked = owner.channel("private", &[]).await;
    owner.say(&marked, "read it again").await;
    ok(&owner.api.put(&format!("/channels/{marked}/unread"), json!({"seq": 1})).await);
    let later = json!({"seq": 1, "body": "", "at_ms": holdfast::node::now_ms() + 30 * 86_400_000});
    ok(&member.api.post(&at("planned"), later.clone()).await);
    let cancelled = ok(&member.api.post(&at("planned"), later).await);
    ok(&member.api.delete(&format!("/planned/{}", id(&cancelled))).await);
}

/// Replies to announcements and a pinned reply.
async fn replies(owner: &Person) {
    let news = owner.channel("announcement", &[]).await;
    ok(&owner.api.put(&format!("/channels/{news}/replies"), json!({"allowed": true})).await);
    owner.say(&news, "we move in May").await;
    let thread = owner.thread(&news, 1).await;
    owner.say(&thread, "to Pudong").await;
    ok(&owner.api.put(&format!("/channels/{thread}/pins/1"), json!({})).await);
}

async fn people(owner: &Person, member: &Person, channel: &str) {
    change(owner, ("PATCH", "/settings/welcome"), json!({"contact": "the help desk"})).await;
    change(
        owner,
        ("PATCH", "/settings/cards"),
        json!({"kept": ["title"], "more": [{"name": "Office", "kept": false}]}),
    )
    .await;
    change(
        member,
        ("PUT", "/me/sidebar"),
        json!({"sections": [{"kind": "own", "name": "Work", "channel_ids": [channel]}]}),
    )
    .await;
    ok(&owner
        .api
        .send(Call::new("PATCH", &format!("/api/v1/users/{}/card", member.id)).json(&json!({"title": "Cook"})))
        .await);
    ok(&member.api.put("/me/status", json!({"emoji": "🌴", "text": "away"})).await);
    ok(&choose(&owner.api, &format!("users/{}", member.id), FACE).await);
    ok(&choose(&owner.api, &format!("channels/{channel}"), FACE).await);
    let list = data_encoding::BASE64.encode(b"username,name\nimported.one,Imported One\n");
    ok(&owner
        .api
        .post(
            "/admin/people/import",
            json!({"name": "people.csv", "file": list, "dry_run": false, "role": "member", "channel_ids": []}),
        )
        .await);
    let third = owner.invite("member", &[]).await;
    ok(&member.api.post("/channels/group", json!({"user_ids": [member.id, owner.id, third.id]})).await);
    let public = member.channel("public", &[&third]).await;
    ok(&owner.api.put(&format!("/admin/channels/{public}/manager"), json!({"user_id": third.id})).await);
    change(owner, ("PUT", "/admin/phones"), json!({"on": true, "shows": "text"})).await;
    change(
        owner,
        ("PUT", "/admin/mail"),
        json!({"settings": {"host": "127.0.0.1", "port": 1, "from": "chat@corp.test"}}),
    )
    .await;
    ok(&member.api.post("/me/phones", json!({"device": "Pixel"})).await);
    ok(&member
        .api
        .put(
            "/me/notices",
            json!({"quiet_from": 1200, "quiet_to": 480, "mail_off": true, "time_zone": "UTC", "mail_address": ""}),
        )
        .await);
}

async fn integrations(owner: &Person, channel: &str) {
    let send = async |method: &str, path: String, body: Value| {
        ok(&owner.api.send(Call::new(method, &format!("/api/v1{path}")).json(&body)).await)
    };
    let receiver = Receiver::start().await;
    change(owner, ("PATCH", "/settings/addresses"), json!({"allowed": [receiver.allowed()]})).await;
    for is_ended in [true, false] {
        let hook = send("POST", format!("/channels/{channel}/webhooks"), json!({"name": "Alarms"})).await;
        let hook = format!("/webhooks/{}", id(&hook["webhook"]));
        send("PATCH", hook.clone(), json!({"name": "Alerts"})).await;
        send("POST", format!("{hook}/address"), json!({})).await;
        let spec = json!({"name": "CI", "url": receiver.url(), "channel_ids": [channel], "hears": ["messages"]});
        let outgoing = format!("/outgoing/{}", id(&send("POST", "/outgoing".to_owned(), spec).await["webhook"]));
        send("PATCH", outgoing.clone(), json!({"name": "Builds"})).await;
        send("POST", format!("{outgoing}/replay"), json!({"from_ms": 1})).await;
        receiver.trust(&send("POST", format!("{outgoing}/secret"), json!({})).await["secret"]);
        let spec = json!({"name": unique("deploy"), "description": "Deploys", "hint": "", "url": receiver.url()});
        let command = format!("/commands/{}", id(&send("POST", "/commands".to_owned(), spec.clone()).await["command"]));
        send("PUT", command.clone(), spec).await;
        send("POST", format!("{command}/secret"), json!({})).await;
        let bot = send("POST", "/bots".to_owned(), json!({"name": "Builder", "channel_ids": [channel]})).await;
        ok(&owner.api.with_token(bot["token"].as_str().unwrap()).get("/me").await);
        if is_ended {
            for path in [hook, outgoing, command, format!("/bots/{}", id(&bot["bot"]["user"]))] {
                ok(&owner.api.delete(&path).await);
            }
            continue;
        }
        owner.say(channel, "for the webhook").await;
        let is_noted =
            async || (ok(&owner.api.get("/outgoing").await)["items"][0]["last_answer"] == "200").then_some(());
        crate::support::until("the delivery is noted", is_noted).await;
        send("PATCH", outgoing, json!({"off": true})).await;
    }
}

/// Has a message reported, and returns the report's id.
async fn report(reporter: &Person, channel: &str, message: &Value) -> String {
    ok(&reporter
        .api
        .post(&format!("/channels/{channel}/messages/{}/report", message["seq"]), json!({"reason": "spam"}))
        .await);
    id(ok(&reporter.api.get("/moderation").await)["reports"]
        .as_array()
        .unwrap()
        .iter()
        .max_by_key(|report| id(report))
        .unwrap())
    .to_owned()
}

async fn moderation(owner: &Person, member: &Person, channel: &str) {
    let rude = owner.invite("member", &[channel]).await;
    ok(&owner.api.put(&format!("/channels/{channel}/slow-mode"), json!({"seconds": 5})).await);
    let decided = report(member, channel, &rude.say(channel, "rude").await).await;
    // Removed before the decision: 0.1 still suspends.
    ok(&owner.api.delete(&format!("/channels/{channel}/members/{}", rude.id)).await);
    ok(&owner
        .api
        .post(&format!("/reports/{decided}/decision"), json!({"delete": true, "suspend_seconds": 3600}))
        .await);
    ok(&member.api.delete(&format!("/reports/{decided}")).await);
    report(member, channel, &owner.say(channel, "still open").await).await;
    let readmitted = owner.invite("member", &[channel]).await;
    let suspension = format!("/channels/{channel}/suspensions/{}", readmitted.id);
    ok(&owner.api.put(&suspension, json!({"seconds": 60})).await);
    ok(&owner.api.delete(&suspension).await);
}

async fn sign_in(owner: &Person) {
    change(owner, ("PUT", "/admin/second-factor"), json!({"roles": []})).await;
    let people =
        [owner.invite("member", &[]).await, owner.invite("member", &[]).await, owner.invite("member", &[]).await];
    let [kept, ended] = [App::enrol(&people[0]).await, App::enrol(&people[1]).await];
    App::enrol(&people[2]).await;
    ok(&people[0].api.post("/me/second-factor/recovery-codes", json!({"code": kept.recovery_codes[0]})).await);
    ok(&people[1].api.post("/me/second-factor/end", json!({"code": ended.next_code()})).await);
    ok(&owner.api.delete(&format!("/users/{}/second-factor", people[2].id)).await);
}

/// What leaves no audit record in 0.1, and a bot that stays in a private channel which its admin leaves.
async fn corrected_later(owner: &Person) {
    let admin = owner.invite("admin", &[]).await;
    let (public, private) = (owner.channel("public", &[]).await, owner.channel("private", &[&admin]).await);
    ok(&admin.api.post("/bots", json!({"name": "Left behind", "channel_ids": [private]})).await);
    ok(&admin.api.put(&format!("/channels/{public}/members/{}", admin.id), json!({})).await);
    ok(&admin.api.delete(&format!("/channels/{private}/members/{}", admin.id)).await);
    ok(&admin
        .api
        .post("/me/password", json!({"current_password": PASSWORD, "new_password": "window garden copper rain"}))
        .await);
}
