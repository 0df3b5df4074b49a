//! An export of every kind of content. It writes `tests/fixtures/export-1.zip` with `UPDATE_GOLDEN=1` if that is absent.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use super::FIXTURE;
use crate::support::exports::Export;
use crate::support::files::send_file;
use crate::support::people::client_id;
use crate::support::pictures::{FACE, choose};
use crate::support::{Answer, Call, Options, Person, Server, until};

#[track_caller]
fn ok(answer: &Answer) -> Value {
    assert!(answer.status < 300, "{answer}");
    serde_json::from_slice(&answer.body).unwrap_or_default()
}

pub(super) async fn send(person: &Person, stream: &str, mut message: Value) -> Value {
    message["client_id"] = client_id().into();
    ok(&person.api.post(&format!("/channels/{stream}/messages"), message).await)
}

pub(super) async fn react(person: &Person, stream: &str, seq: u64) {
    ok(&person.api.put(&format!("/channels/{stream}/messages/{seq}/reactions/%F0%9F%91%8D"), json!({})).await);
}

async fn profiles(owner: &Person, member: &Person) {
    let change = json!({"title": "厨师", "department": "Kitchen", "phone": "555-0100", "time_zone": "Asia/Shanghai"});
    ok(&owner.api.send(Call::new("PATCH", &format!("/api/v1/users/{}/card", member.id)).json(&change)).await);
    ok(&member.api.patch("/me", 1, json!({"locale": "zh-CN", "display_name": "李雷"})).await);
    let notices =
        json!({"quiet_from": 0, "quiet_to": 0, "mail_off": false, "time_zone": "", "mail_address": "lei@corp.test"});
    ok(&member.api.put("/me/notices", notices).await);
    ok(&choose(&member.api, &format!("users/{}", member.id), FACE).await);
    let former = owner.invite("member", &[]).await;
    ok(&owner.api.patch(&format!("/users/{}", former.id), 1, json!({"disabled": true})).await);
}

async fn threads(owner: &Person, member: &Person) -> String {
    let channel = owner.channel("public", &[member]).await;
    owner.say(&channel, "root").await;
    let thread = owner.thread(&channel, 1).await;
    owner.say(&channel, "second").await;
    member.say(&thread, "reply").await;
    send(member, &thread, json!({"body": "to both", "also_to_channel": true})).await;
    owner.say(&channel, "last").await;
    send(owner, &thread, json!({"body": "later reply", "quote_seq": 1})).await;
    owner.say(&owner.thread(&channel, 3).await, "reply to the copy").await;
    react(owner, &channel, 3).await;
    react(member, &thread, 2).await;
    ok(&owner.api.put(&format!("/channels/{thread}/pins/1"), json!({})).await);
    channel
}

async fn parts(owner: &Person, member: &Person) -> String {
    let channel = owner.channel("private", &[member]).await;
    let at = |rest: &str| format!("/channels/{channel}/{rest}");
    ok(&choose(&owner.api, &format!("channels/{channel}"), FACE).await);
    owner.change(&owner.say(&channel, "first draft").await, Some("你好 **world**")).await;
    send_file(member, &channel, "报告.txt", b"a report").await;
    let body = format!("@all @{} @Kitchen please confirm", member.username);
    send(owner, &channel, json!({"body": body, "quote_seq": 1, "receipt": true})).await;
    ok(&member.api.put(&at("messages/3/receipt"), json!({})).await);
    let sources = [1, 2].map(|seq| json!({"channel_id": channel, "seq": seq}));
    ok(&owner.api.post(&at("transcripts"), json!({"client_id": client_id(), "sources": sources})).await);
    send(member, &channel, json!({"forward": sources[0]})).await;
    let deleted = owner.say(&channel, "zqdeleted").await;
    member.say(&member.thread(&channel, 6).await, "outlives its root").await;
    owner.change(&deleted, None).await;
    owner.change(&send_file(owner, &channel, "wrong.txt", b"zqdeleted").await, None).await;
    react(member, &channel, 1).await;
    ok(&owner.api.put(&at("pins/1"), json!({})).await);
    channel
}

async fn polls(owner: &Person, member: &Person) -> String {
    let channel = owner.channel("announcement", &[member]).await;
    for is_closed in [false, true] {
        let poll = owner.poll(&channel, json!({"kind": "single", "options": ["yes", "no"], "anonymous": true})).await;
        member.vote(&poll, &[1]).await;
        if is_closed {
            ok(&owner.api.post(&format!("{poll}/close"), json!({})).await);
        }
    }
    member.vote(&owner.simple_poll(&channel).await, &[1]).await;
    let list = owner.poll(&channel, json!({"kind": "sign_up"})).await;
    ok(&member.api.put(&format!("{list}/vote"), json!({"options": [], "note": "two seats"})).await);
    ok(&owner.api.patch(&format!("/channels/{channel}"), 1, json!({"topic": "旧闻", "archived": true})).await);
    channel
}

/// Returns the secrets of the integrations.
async fn integrations(owner: &Person) -> [String; 2] {
    let channel = owner.channel("public", &[]).await;
    owner.invite("guest", &[&channel]).await.say(&channel, "from a guest").await;
    let bot = owner.bot(&[&channel]).await;
    bot.offer(&channel, json!({"user_ids": [owner.id]})).await;
    let hook = ok(&owner.api.post(&format!("/channels/{channel}/webhooks"), json!({"name": "CI"})).await);
    let token = hook["url"].as_str().unwrap().rsplit('/').next().unwrap();
    ok(&owner.api.anonymous().post(&format!("/hooks/{token}"), json!({"text": "build passed"})).await);
    [token.to_owned(), bot.token().to_owned()]
}

async fn conversations(owner: &Person, member: &Person) {
    let open = async |path, body| ok(&owner.api.post(path, body).await)["channel"]["id"].as_str().unwrap().to_owned();
    owner.say(&open("/channels/direct", json!({"user_id": owner.id})).await, "a note").await;
    ok(&member.api.put("/me/status", json!({"emoji": "🌴", "text": "away"})).await);
    ok(&member.api.put("/me/away-reply", json!({"text": "Back on Monday"})).await);
    let direct = open("/channels/direct", json!({"user_id": member.id})).await;
    owner.say(&direct, "are you there?").await;
    until("the away reply is sent", async || (owner.history(&direct).await.len() == 2).then_some(())).await;
    let (third, fourth) = (owner.invite("member", &[]).await, owner.invite("member", &[]).await);
    let group = open("/channels/group", json!({"user_ids": [owner.id, member.id, third.id]})).await;
    third.say(&group, "lunch?").await;
    ok(&owner.api.post(&format!("/channels/{group}/group-members"), json!({"user_ids": [fourth.id]})).await);
}

/// A channel with every setting and a link, in which each user has a state of their own.
async fn settings(owner: &Person, member: &Person) {
    let channel = owner.channel("announcement", &[member]).await;
    let at = |rest: &str| format!("/channels/{channel}/{rest}");
    owner.say(&channel, "read").await;
    ok(&member.api.post(&at("read"), json!({"seq": 1})).await);
    owner.say(&channel, &format!("see https://chat.example.lan/c/{channel}?m=1.")).await;
    ok(&owner.api.put(&at("slow-mode"), json!({"seconds": 30})).await);
    ok(&owner.api.put(&at("replies"), json!({"allowed": true})).await);
    ok(&owner.api.put(&at("ai"), json!({"allowed": false})).await);
    ok(&owner.api.put(&at("adding"), json!({"only_managers_add": true})).await);
    let put = async |person: &Person, path: &str, body| {
        let version = person.api.get(path).await.expect(200)["version"].take();
        ok(&person.api.send(Call::new("PUT", &format!("/api/v1{path}")).json(&body).if_match(&version)).await)
    };
    put(owner, &at("keyword-replies"), json!({"rules": [{"keywords": ["假期"], "reply": "See the wiki"}]})).await;
    put(member, "/me/sidebar", json!({"sections": [{"kind": "favourites", "channel_ids": [channel]}]})).await;
    ok(&member
        .api
        .send(Call::new("PATCH", &format!("/api/v1{}", at("membership"))).json(&json!({"notify": "muted"})))
        .await);
    let direct = ok(&member.api.post("/channels/direct", json!({"user_id": member.id})).await)["channel"]["id"].take();
    ok(&member.api.put(&format!("/channels/{}/closed", direct.as_str().unwrap()), json!({"last_seq": 0})).await);
}

/// Every kind of message and channel setting. Returns three of the channels, and the secrets of the integrations.
pub(super) async fn write_everything(owner: &Person, member: &Person) -> ([String; 3], [String; 2]) {
    profiles(owner, member).await;
    let channels = [threads(owner, member).await, parts(owner, member).await, polls(owner, member).await];
    let secrets = integrations(owner).await;
    conversations(owner, member).await;
    settings(owner, member).await;
    (channels, secrets)
}

/// The fields in the records are exactly those of the schema, so a new field fails here until it is exported.
fn assert_every_field_is_used(export: &Export) {
    let schema: Value = serde_json::from_slice(&export.parts["schema.json"]).unwrap();
    let channels = export.records("channels");
    let messages = channels.iter().flat_map(|channel| export.messages(channel["id"].as_str().unwrap())).collect();
    for (name, count, records) in [
        ("Person", "people", export.records("people")),
        ("Message", "messages", messages),
        ("Channel", "channels", channels),
    ] {
        let used: BTreeSet<_> = records.iter().flat_map(|record| record.as_object().unwrap().keys()).collect();
        // Only e-discovery and the reader of Slack set these.
        assert_eq!(
            used,
            schema["$defs"][name]["properties"]
                .as_object()
                .unwrap()
                .keys()
                .filter(|field| !["presses", "removed", "reports", "report_decisions", "has_deleted_files"]
                    .contains(&field.as_str()))
                .collect()
        );
        assert_eq!(export.manifest()["counts"][count], records.len());
    }
}

#[tokio::test]
async fn every_kind_of_content_is_exported_in_order_and_without_secrets() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let member = owner.invite("member", &[]).await;
    let (channels, [hook_token, bot_token]) = write_everything(&owner, &member).await;
    let export = server.export().await;
    assert_every_field_is_used(&export);
    let [threads, parts, polls] = channels.map(|channel| export.messages(&channel));

    let texts: Vec<_> = threads.iter().map(|message| message["text"].as_str().unwrap()).collect();
    assert_eq!(texts, ["root", "reply", "second", "to both", "later reply", "reply to the copy", "last"]);
    assert!([1, 3, 4, 5].iter().all(|reply| threads[*reply]["thread"] == threads[0]["id"]));
    assert_eq!(threads[3]["reactions"], json!([{"emoji": "👍", "people": [owner.id, member.id]}]));
    assert_eq!(threads[4]["quote"], threads[1]["id"]);

    assert_eq!(parts[0]["versions"][0]["text"], "first draft");
    assert_eq!(export.parts[parts[1]["files"][0]["path"].as_str().unwrap()], b"a report");
    assert_eq!(parts[2]["mentions"][1], json!({"name": "Kitchen", "people": [member.id], "group": true}));
    assert_eq!(parts[2]["confirmations"][0]["person"], member.id);
    assert_eq!(parts[3]["transcript"][1]["files"], parts[1]["files"]);
    assert_eq!(parts[5].as_object().unwrap().len(), 4, "a stub has its ID, sender and two times");

    assert!(!json!(polls[..2]).to_string().contains(&member.id), "an anonymous voter is named");
    assert_eq!([&polls[0]["vote_counts"], &polls[1]["vote_counts"]], [&Value::Null, &json!([0, 1])]);
    assert_eq!([&polls[2]["votes"][0]["options"], &polls[3]["votes"][0]["note"]], [&json!([1]), &json!("two seats")]);

    assert!(export.records("people").iter().any(|person| person["kind"] == "bot" && person["display_name"] == "CI"));
    for secret in ["zqdeleted", "$argon2", owner.token(), &hook_token, &bot_token] {
        assert!(!export.contains(secret), "{secret}");
    }
    if std::env::var_os("UPDATE_GOLDEN").is_some_and(|value| value == "1") && !std::fs::exists(FIXTURE).unwrap() {
        std::fs::write(FIXTURE, &export.zip).unwrap();
    }
    server.stop().await;
}
