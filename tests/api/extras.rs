//! Mentions, quotes, forwarded messages, receipts, earlier texts, and who has read how far, as clients see them.

use serde_json::{Value, json};

use crate::support::scheduled::schedule_in;
use crate::support::{Answer, Options, Person, Server, Ws, until};

async fn send(person: &Person, channel: &str, more: Value) -> Answer {
    let mut body = json!({"client_id": uuid::Uuid::new_v4(), "body": ""});
    body.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    person.api.post(&format!("/channels/{channel}/messages"), body).await
}

async fn entry(person: &Person, channel: &str) -> Value {
    let own = person.api.get("/channels").await.expect(200);
    own["items"].as_array().unwrap().iter().find(|entry| entry["channel"]["id"] == channel).unwrap().clone()
}

#[tokio::test]
async fn whoever_is_called_by_name_finds_it_also_under_another_name() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (mia, max) = (owner.invite("member", &[]).await, owner.invite("member", &[]).await);
    mia.api.patch("/me", 1, json!({"display_name": "林晓雨"})).await.expect(200);
    max.api.patch("/me", 1, json!({"display_name": "林晓"})).await.expect(200);
    let (hall, other) = (owner.channel("private", &[&mia, &max]).await, owner.channel("private", &[&max]).await);

    let sent = send(&owner, &hall, json!({"body": "请@林晓雨看一下"})).await.expect(201);
    assert_eq!(sent["mentions"], json!([{"user_id": mia.id, "name": "林晓雨"}]), "the longer name, not 林晓");
    let all = send(&owner, &hall, json!({"body": "@all lunch"})).await.expect(201);
    assert_eq!((all["everybody"].as_str(), all.get("mentions")), (Some("all"), None));
    let outside = send(&owner, &other, json!({"body": "@林晓雨 is not here"})).await.expect(201);
    assert_eq!(outside.get("mentions"), None, "and learns nothing of it");
    // By a WebSocket it is the same.
    let mut ws = Ws::connect(&owner.api).await;
    let said = json!({"op": "send", "channel_id": hall, "client_id": uuid::Uuid::new_v4(), "body": "＠林晓雨 again"});
    ws.ask(said).await;

    mia.api.patch("/me", 2, json!({"display_name": "Rain"})).await.expect(200);
    assert_eq!(entry(&mia, &hall).await["mention_seqs"], json!([1, 2, 3]));
    assert_eq!(entry(&max, &hall).await["mention_seqs"], json!([2]));
    let list = mia.api.get("/mentions").await.expect(200);
    let texts: Vec<&Value> = list["items"].as_array().unwrap().iter().map(|message| &message["body"]).collect();
    assert_eq!(texts, ["＠林晓雨 again", "@all lunch", "请@林晓雨看一下"]);
    // The search goes by the same, whatever she is called now.
    let found = async |person: &Person| {
        let found = person.api.get("/search?q=is:mentioned").await.expect(200);
        let items = found["items"].as_array().unwrap().iter();
        items.map(|hit| hit["message"]["body"].as_str().unwrap().to_owned()).collect::<Vec<String>>()
    };
    let same = ["＠林晓雨 again", "@all lunch", "请@林晓雨看一下"];
    until("the search has them", async || (found(&mia).await == same).then_some(())).await;
    assert_eq!(found(&max).await, ["@all lunch"]);
    assert_eq!(found(&owner).await, [""; 0], "nobody calls oneself");
    let first = mia.api.get("/mentions?limit=2").await.expect(200);
    let rest = mia.api.get(&format!("/mentions?cursor={}", first["next_cursor"].as_str().unwrap())).await.expect(200);
    assert_eq!(rest["items"][0]["seq"], 1);

    // An edit calls others; whoever has left finds nothing any more.
    owner.api.patch(&format!("/channels/{hall}/messages/1"), 1, json!({"body": "@林晓 please"})).await.expect(200);
    assert_eq!(entry(&max, &hall).await["mention_seqs"], json!([1, 2]));
    owner.api.delete(&format!("/channels/{hall}/members/{}", mia.id)).await.expect(204);
    assert_eq!(mia.api.get("/mentions").await.expect(200)["items"], json!([]));
    server.stop().await;
}

#[tokio::test]
async fn a_quote_leads_back_and_a_forwarded_message_says_whose_it_is() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let mia = owner.invite("member", &[]).await;
    let (hall, safe) = (owner.channel("private", &[&mia]).await, owner.channel("private", &[]).await);
    owner.say(&hall, "Lunch at noon?").await;
    let answer = send(&mia, &hall, json!({"body": "Yes", "quote_seq": 1})).await.expect(201);
    assert_eq!(answer["quote"], json!({"seq": 1, "sender_id": owner.id, "body": "Lunch at noon?"}));
    let page = owner.api.get(&format!("/channels/{hall}/messages")).await.expect(200);
    assert_eq!(page["items"][1]["quote"], answer["quote"]);

    owner.say(&safe, "The code is 17").await;
    let place = json!({"channel_id": safe, "seq": 1});
    send(&mia, &hall, json!({"forward": place})).await.refused(404, "channel_not_found");
    let forwarded = send(&owner, &hall, json!({"forward": place})).await.expect(201);
    assert_eq!(
        (&forwarded["body"], &forwarded["forwarded"]["sender_id"]),
        (&json!("The code is 17"), &json!(owner.id))
    );
    assert!(!forwarded.to_string().contains(&safe), "nobody learns where it stood");
    owner.api.patch(&format!("/channels/{hall}/messages/3"), 1, json!({"body": "x"})).await.refused(403, "forbidden");
    server.stop().await;
}

#[tokio::test]
async fn who_has_read_confirmed_and_written_what_before() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (mia, max) = (owner.invite("member", &[]).await, owner.invite("guest", &[]).await);
    let hall = owner.channel("private", &[&mia, &max]).await;
    send(&owner, &hall, json!({"body": "Fire drill at four", "receipt": true})).await.expect(201);
    let (message, receipts) = (format!("/channels/{hall}/messages/1"), format!("/channels/{hall}/messages/1/receipts"));
    mia.api.put(&format!("{message}/receipt"), json!({})).await.expect(204);
    let asked = owner.api.get(&receipts).await.expect(200);
    let missing: Vec<&Value> =
        asked["items"].as_array().unwrap().iter().filter(|one| one["confirmed_ms"].is_null()).collect();
    assert_eq!((asked["items"].as_array().unwrap().len(), &missing[0]["user_id"]), (2, &json!(max.id)));
    let seen = mia.api.get(&message).await.expect(200);
    assert_eq!(seen["receipt"], json!({"confirmed": 1, "mine": true}));

    // The server keeps what a message said.
    owner.api.patch(&message, 1, json!({"body": "Fire drill at five"})).await.expect(200);
    let earlier = max.api.get(&format!("{message}/earlier")).await.expect(200);
    assert_eq!(
        (earlier["items"][0]["version"].as_u64(), earlier["items"][0]["body"].as_str()),
        (Some(1), Some("Fire drill at four"))
    );

    let marks = format!("/channels/{hall}/read-marks");
    mia.api.post(&format!("/channels/{hall}/read"), json!({"seq": 1})).await.expect(202);
    until("the mark has moved", async || {
        let items = owner.api.get(&marks).await.expect(200)["items"].clone();
        (items.as_array().unwrap().iter().filter(|one| one["read_seq"] == 1).count() == 2).then_some(())
    })
    .await;
    let members = owner.api.get(&marks).await.expect(200)["items"].clone();
    let joined_before = |one: &serde_json::Value| {
        (1..=seen["created_ms"].as_u64().unwrap()).contains(&one["joined_ms"].as_u64().unwrap())
    };
    assert!(members.as_array().unwrap().iter().all(joined_before), "{members}");
    owner.api.patch("/settings/chat", 1, json!({"read_marks_hidden": true})).await.expect(200);
    owner.api.get(&marks).await.refused(409, "read_marks_hidden");

    // A day in the calendar is a place in the conversation.
    let at = owner.say(&hall, "later").await["created_ms"].as_u64().unwrap();
    owner.say(&hall, "latest").await;
    let page = owner.api.get(&format!("/channels/{hall}/messages?limit=1&around_ms={at}")).await.expect(200);
    assert_eq!(page["items"][0]["body"], "later");
    owner.api.get(&format!("/channels/{hall}/messages?around=1&around_ms={at}")).await.refused(400, "invalid_query");
    server.stop().await;
}

#[tokio::test]
async fn what_a_disabled_person_put_off_is_not_sent_and_done_with() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let mia = owner.invite("member", &[]).await;
    let hall = owner.channel("private", &[&mia]).await;
    let in_ms = |ms: u64, body: &str| json!({"at_ms": holdfast::node::now_ms() + ms, "body": body});
    mia.api.post(&format!("/channels/{hall}/planned"), in_ms(1_000, "from mia")).await.expect(201);
    let user = owner.api.patch(&format!("/users/{}", mia.id), 1, json!({"disabled": true})).await.expect(200);
    owner.api.post(&format!("/channels/{hall}/planned"), in_ms(1_500, "from the owner")).await.expect(201);
    until("the later one was sent", async || {
        let page = owner.api.get(&format!("/channels/{hall}/messages")).await.expect(200);
        (page["items"][0]["body"] == "from the owner").then_some(())
    })
    .await;
    owner.api.patch(&format!("/users/{}", mia.id), &user["version"], json!({"disabled": false})).await.expect(200);
    let items = mia.log_in_again().await.api.get("/planned").await.expect(200)["items"].clone();
    assert_eq!((&items[0]["due"], &items[0]["refused"]), (&json!(true), &json!("user_disabled")));
    server.stop().await;
}

#[tokio::test]
async fn what_is_put_off_comes_at_its_time_also_after_a_crash() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let mia = owner.invite("member", &[]).await;
    let hall = owner.channel("private", &[&mia]).await;
    mia.say(&hall, "Lunch at noon?").await;
    mia.api.put(&format!("/channels/{hall}/draft"), json!({"body": "and then"})).await.expect(200);
    assert_eq!(mia.api.get("/drafts").await.expect(200)["items"][0]["body"], "and then");
    assert_eq!(owner.api.get("/drafts").await.expect(200)["items"], json!([]));

    schedule_in(&mia.api, &hall, 1_500, json!({"body": "@all good morning"})).await;
    schedule_in(&mia.api, &hall, 1_500, json!({"seq": 1})).await;
    server.kill9();
    server.start_again().await;
    let mia = Person { api: server.api().with_token(mia.token()), ..mia.clone() };
    let waits = until("both were done", async || {
        let items = mia.api.get("/planned").await.expect(200)["items"].clone();
        (items.as_array().unwrap().len() == 1 && items[0]["due"] == true).then_some(items)
    })
    .await;
    assert_eq!((&waits[0]["seq"], &waits[0]["refused"]), (&json!(1), &Value::Null), "the reminder waits to be seen");
    let page = mia.api.get(&format!("/channels/{hall}/messages")).await.expect(200);
    let sent: Vec<(&Value, &Value)> =
        page["items"].as_array().unwrap().iter().map(|one| (&one["body"], &one["everybody"])).collect();
    assert_eq!(sent, [(&json!("Lunch at noon?"), &Value::Null), (&json!("@all good morning"), &json!("all"))]);
    mia.api.delete(&format!("/planned/{}", waits[0]["id"].as_str().unwrap())).await.expect(204);

    server.stop().await;
}

#[tokio::test]
async fn mentions_count_behind_hundreds_of_unread_quotes_and_in_threads() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let mia = owner.invite("member", &[]).await;
    let hall = owner.channel("private", &[&mia]).await;
    mia.say(&hall, "I am away until May").await;
    let quotes = holdfast::limits::PAGE_CHUNK_ROWS;
    for _ in 0..quotes {
        send(&owner, &hall, json!({"body": "Enjoy", "quote_seq": 1})).await.expect(201);
    }
    owner.say(&hall, &format!("@{} welcome back", mia.username)).await;
    owner.say(&hall, "@all cake").await;
    assert_eq!(entry(&mia, &hall).await["mention_seqs"], json!([quotes + 2, quotes + 3]));

    owner.say(&owner.thread(&hall, 1).await, "@all who follow this").await;
    assert_eq!(mia.api.get("/mentions").await.expect(200)["items"][0]["body"], "@all who follow this");
    server.stop().await;
}
