//! Whom a text mentions: the syntax, people with the same name, departments, and what the writer is told.

use serde_json::{Value, json};

use super::staff::{change, fill_in, hire};
use crate::support::people::client_id;
use crate::support::{Options, Person, Server, Ws};

fn column(list: &Value, field: &str) -> Vec<String> {
    list.as_array().into_iter().flatten().map(|one| one[field].as_str().unwrap().to_owned()).collect()
}

fn mentioned(message: &Value) -> Vec<String> {
    column(&message["mentions"], "user_id")
}

async fn inbox(person: &Person) -> Vec<String> {
    column(&person.api.get("/mentions").await.expect(200)["items"], "body")
}

async fn unreached(writer: &Person, channel: &str, body: &str) -> Value {
    let report = writer.api.post(&format!("/channels/{channel}/mentions/check"), json!({"body": body})).await;
    let line = |one: &Value| json!([one["name"], one["reason"], column(&one["users"], "id")]);
    report.expect(200)["unreached"].as_array().unwrap().iter().map(line).collect()
}

#[tokio::test]
async fn texts_mention_whom_the_web_client_expects() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (ann, liu) = (hire(&owner, "Ann", json!({})).await, hire(&owner, "刘洋", json!({})).await);
    let channel = owner.channel("private", &[&ann, &liu]).await;
    let cases: Vec<Value> = serde_json::from_str(include_str!("../fixtures/mentions.json")).unwrap();
    for case in cases {
        let sent = owner.say(&channel, case["text"].as_str().unwrap()).await;
        let mut names: Vec<String> = column(&sent["mentions"], "name").iter().map(|name| name.to_lowercase()).collect();
        names.extend(sent["everybody"].as_str().map(str::to_owned));
        assert_eq!(json!(names), case["mentions"], "{}", case["text"]);
    }
    server.stop().await;
}

#[tokio::test]
async fn of_two_people_with_one_name_only_the_chosen_one_is_mentioned() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (first, second) = (hire(&owner, "张伟", json!({})).await, hire(&owner, "张伟", json!({})).await);
    let channel = owner.channel("private", &[&first, &second]).await;
    owner.say(&channel, "root").await;
    let choice = |person: &Person| json!([{"user_id": person.id, "name": "张伟"}]);
    let only = |person: &Person| vec![person.id.clone()];
    let mut socket = Ws::connect(&owner.api).await;
    for place in [channel.clone(), owner.thread(&channel, 1).await] {
        assert!(mentioned(&owner.say(&place, "@张伟 typed").await).is_empty());
        let told = json!([["张伟", "ambiguous_person", [first.id, second.id]]]);
        assert_eq!(unreached(&owner, &place, "@张伟 typed").await, told);
        assert_eq!(mentioned(&first.say(&place, "@张伟 not me").await), only(&second));
        assert_eq!(mentioned(&owner.say(&place, &format!("@{}", first.username)).await), only(&first));

        let send = json!({"client_id": client_id(), "body": "@张伟请签字", "mentions": choice(&second)});
        let sent = owner.api.post(&format!("/channels/{place}/messages"), send).await.expect(201);
        assert_eq!(mentioned(&sent), only(&second));
        let path = format!("/channels/{place}/messages/{}", sent["seq"]);
        let kept = owner.api.patch(&path, 1, json!({"body": "@张伟请今天签字"})).await.expect(200);
        assert_eq!(mentioned(&kept), only(&second));
        let other = owner.api.patch(&path, 2, json!({"body": "@张伟", "mentions": choice(&first)})).await.expect(200);
        assert_eq!(mentioned(&other), only(&first));

        let edit = json!({"op": "edit", "channel_id": place, "seq": sent["seq"], "version": 3, "body": "@张伟", "mentions": choice(&second)});
        socket.ask(edit).await;
        assert_eq!(mentioned(&owner.api.get(&path).await.expect(200)), only(&second));
        for (body, expected) in [("@张伟", only(&first)), ("张伟 `@张伟`", Vec::new())] {
            let send = json!({"op": "send", "channel_id": place, "client_id": client_id(), "body": body, "mentions": choice(&first)});
            socket.ask(send).await;
            assert_eq!(mentioned(owner.history(&place).await.last().unwrap()), expected, "{body}");
        }
    }
    change(&owner, &second, json!({"display_name": "张伟（销售）"})).await;
    let send = json!({"client_id": client_id(), "body": "@张伟 renamed", "mentions": choice(&second)});
    let sent = owner.api.post(&format!("/channels/{channel}/messages"), send).await.expect(201);
    assert_eq!(mentioned(&sent), only(&second));
    server.stop().await;
}

#[tokio::test]
async fn a_department_mentions_its_people_in_the_channel() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let head = hire(&owner, "王芳", json!({"department": "销售部"})).await;
    let east = hire(&owner, "张伟", json!({"department": "销售部/华东区"})).await;
    let outside = hire(&owner, "李娜", json!({"department": "销售部；服务部/华东区"})).await;
    let guest = owner.invite("guest", &[]).await;
    fill_in(&guest, json!({"department": "销售部"})).await;
    let channel = owner.channel("private", &[&head, &east, &guest]).await;
    let mut socket = Ws::connect(&east.api).await;
    owner.say(&channel, "@销售部请看").await;
    let event = socket.event("message.created").await;
    assert_eq!(event["message"]["departments"], json!([{"name": "销售部", "count": 2}]));
    assert_eq!(east.history(&channel).await[0]["departments"][0]["mine"], true);
    assert_eq!(east.api.get("/channels").await.expect(200)["items"][0]["mention_seqs"], json!([1]));
    owner.say(&owner.thread(&channel, 1).await, "@销售部/华东区 reply").await;
    assert_eq!(inbox(&east).await, ["@销售部/华东区 reply", "@销售部请看"]);
    assert_eq!(inbox(&head).await, ["@销售部请看"]);
    assert!(inbox(&outside).await.is_empty() && inbox(&guest).await.is_empty());

    let offered = owner.api.get(&format!("/staff/departments?query=hdq&channel_id={channel}")).await.expect(200);
    assert_eq!(column(&offered["items"], "mention"), ["销售部/华东区"]);
    let told = json!([["华东区", "ambiguous_department", []], ["服务部", "empty_department", []]]);
    assert_eq!(unreached(&head, &channel, "@华东区 @服务部 @销售部").await, told);
    assert_eq!(unreached(&guest, &channel, "@华东区 @服务部").await, json!([]));

    owner.api.patch("/settings/chat", 1, json!({"everybody_by_managers": true})).await.expect(200);
    let team = head.channel("private", &[&east]).await;
    assert_eq!(unreached(&east, &team, "@销售部").await, json!([["销售部", "managers_only", []]]));
    assert_eq!(east.say(&team, "@销售部").await["departments"], Value::Null);
    assert_eq!(head.say(&team, "@销售部").await["departments"][0]["count"], 1);
    assert_eq!(east.say(&channel, "@销售部").await["departments"][0]["count"], 1, "a part of the channel");
    server.stop().await;
}

#[tokio::test]
async fn the_writer_learns_who_is_not_in_the_channel_unless_that_is_a_secret() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (ben, guest) = (hire(&owner, "Ben", json!({})).await, owner.invite("guest", &[]).await);
    let channel = owner.channel("private", &[&guest]).await;
    owner.say(&channel, "root").await;
    for place in [channel.clone(), owner.thread(&channel, 1).await] {
        assert_eq!(unreached(&owner, &place, "@ben @nobody").await, json!([["ben", "not_in_channel", [ben.id]]]));
        assert_eq!(unreached(&guest, &place, "@ben").await, json!([]));
        let check = ben.api.post(&format!("/channels/{place}/mentions/check"), json!({"body": "@ben"})).await;
        check.refused(404, "channel_not_found");
    }
    change(&owner, &ben, json!({"disabled": true})).await;
    assert_eq!(unreached(&owner, &channel, "@ben").await, json!([]));
    server.stop().await;
}

#[tokio::test]
async fn a_scheduled_message_keeps_the_chosen_namesake_through_an_edit() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (first, second) = (hire(&owner, "张伟", json!({})).await, hire(&owner, "张伟", json!({})).await);
    let channel = owner.channel("private", &[&first, &second]).await;
    let (at_ms, choice) = (holdfast::node::now_ms() + 600_000, json!([{"user_id": second.id, "name": "张伟"}]));
    let plan = json!({"at_ms": at_ms, "body": "@张伟请签字", "mentions": choice});
    let plan = owner.api.post(&format!("/channels/{channel}/planned"), plan).await.expect(201);
    let path = format!("/planned/{}", plan["id"].as_str().unwrap());
    owner.api.patch(&path, &plan["version"], json!({"body": "@张伟请今天签字"})).await.expect(200);
    let sent = owner.api.post(&format!("{path}/send"), json!({})).await.expect(201);
    assert_eq!(mentioned(&sent), [second.id]);
    server.stop().await;
}

#[tokio::test]
async fn a_member_learns_that_only_managers_mention_everybody() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let member = owner.invite("member", &[]).await;
    let channel = owner.channel("private", &[&member]).await;
    owner.api.patch("/settings/chat", 1, json!({"everybody_by_managers": true})).await.expect(200);
    assert_eq!(unreached(&member, &channel, "@all drill").await, json!([["all", "managers_only", []]]));
    assert_eq!(unreached(&owner, &channel, "@all drill").await, json!([]));
    server.stop().await;
}
