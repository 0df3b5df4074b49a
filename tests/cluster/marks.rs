//! What people put on messages, and what they reply to them, is on both nodes of a pair.

use serde_json::{Value, json};

use crate::support::pair::other;
use crate::support::scheduled::schedule_in;
use crate::support::{Call, Pair, PairOptions, until};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn reactions_and_replies_are_there_after_a_failover() {
    let mut pair = Pair::start(PairOptions::default()).await;
    let active = pair.protected().await;
    let standby = other(active);
    let writer = pair.person(active, &pair.owner);
    let seq = writer.say(&pair.channel, "lunch?").await["seq"].clone();
    let message = format!("/channels/{}/messages/{seq}", pair.channel);
    writer.api.put(&format!("{message}/reactions/%F0%9F%8D%9C"), json!({})).await.expect(200);
    writer.api.put(&format!("/channels/{}/pins/{seq}", pair.channel), json!({})).await.expect(204);
    writer.api.put(&format!("{message}/saved"), json!({})).await.expect(204);
    let thread = writer.thread(&pair.channel, seq.as_u64().unwrap()).await;
    writer.say(&thread, "at noon").await;

    pair.nodes[active].kill9();
    pair.is_active(standby).await;
    let reader = pair.person(standby, &pair.owner);
    let found = reader.api.get(&message).await.expect(200);
    assert_eq!(found["reactions"], json!([{"emoji": "🍜", "count": 1, "mine": true}]));
    assert_eq!((&found["pinned"], &found["saved"]), (&json!(true), &json!(true)));
    reader.say(&thread, "with soup").await;
    let replies = reader.history(&thread).await;
    assert_eq!(
        replies.iter().map(|reply| &reply["body"]).collect::<Vec<_>>(),
        [&json!("at noon"), &json!("with soup")]
    );
    assert_eq!(reader.api.get(&message).await.expect(200)["thread"]["last_seq"], json!(2));
    let back = reader.api.delete(&format!("{message}/reactions/%F0%9F%8D%9C")).await.expect(200);
    assert_eq!(back, json!({"emoji": "🍜", "count": 0}));
    pair.nodes[active].start_again().await;
    pair.finish().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn calls_receipts_drafts_and_what_is_put_off_go_on_after_a_failover() {
    let mut pair = Pair::start(PairOptions::default()).await;
    let active = pair.protected().await;
    let standby = other(active);
    let owner = pair.person(active, &pair.owner);
    let mia = owner.invite("member", &[]).await;
    let hall = owner.channel("private", &[&mia]).await;
    let (messages, draft) = (format!("/channels/{hall}/messages"), format!("/channels/{hall}/draft"));
    let send = async |more: Value| {
        let mut body = json!({"client_id": uuid::Uuid::new_v4(), "body": "Fire drill at four, @all"});
        body.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        owner.api.post(&messages, body).await.expect(201)
    };
    send(json!({"receipt": true})).await;
    let answer = send(json!({"quote_seq": 1, "body": "and bring your coat"})).await;
    mia.api.put(&format!("{messages}/1/receipt"), json!({})).await.expect(204);
    mia.api.put(&draft, json!({"body": "Where do we"})).await.expect(200);
    // It is due while nobody is active.
    let file = crate::support::files::upload(&owner.api, "exits.txt", b"by the stairs").await;
    schedule_in(&owner.api, &hall, 500, json!({"body": "It begins", "files": [file]})).await;

    pair.nodes[active].kill9();
    pair.is_active(standby).await;
    let (owner, mia) = (pair.person(standby, &owner), pair.person(standby, &mia));
    let page = until("what was due has been sent", async || {
        let page = owner.api.get(&messages).await.expect(200)["items"].clone();
        (page.as_array().unwrap().len() == 3).then_some(page)
    })
    .await;
    assert_eq!((&page[0]["receipt"]["confirmed"], &page[0]["everybody"]), (&json!(1), &json!("all")));
    assert_eq!((&page[1]["quote"], &page[2]["body"]), (&answer["quote"], &json!("It begins")));
    assert_eq!(&crate::support::files::read(&mia.api, &hall, &page[2]).await.body[..], b"by the stairs");
    assert_eq!(mia.api.get("/drafts").await.expect(200)["items"][0]["body"], "Where do we");
    assert_eq!(mia.api.get("/mentions").await.expect(200)["items"].as_array().unwrap().len(), 1);
    assert_eq!(owner.api.get("/planned").await.expect(200)["items"], json!([]));
    pair.nodes[active].start_again().await;
    pair.protected().await;
    assert_eq!(owner.history(&hall).await.len(), 3, "and nothing a second time");
    pair.finish().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn groups_moderation_cards_and_bots_are_the_same_after_a_failover() {
    let mut pair = Pair::start(PairOptions::default()).await;
    let active = pair.protected().await;
    let owner = pair.person(active, &pair.owner);
    let (mia, max) = (owner.invite("member", &[]).await, owner.invite("member", &[]).await);
    let id = owner.channel("public", &[&mia, &max]).await;
    let (hall, own) = (format!("/channels/{id}"), format!("/users/{}/card", owner.id));
    max.say(&id, "Buy my watches").await;
    mia.api.post(&format!("{hall}/messages/1/report"), json!({"reason": "spam", "text": ""})).await.expect(204);
    let three = json!({"user_ids": [mia.id, max.id]});
    let group = owner.api.post("/channels/group", three.clone()).await.expect(201);
    let card = json!({"title": "Cook", "department": "", "phone": "", "time_zone": "", "more": []});
    let section = json!({"kind": "own", "name": "Ships", "folded": true, "channel_ids": []});
    for answer in [
        owner.api.put(&format!("{hall}/suspensions/{}", max.id), json!({"seconds": 3_600})).await,
        owner.api.put(&format!("{hall}/slow-mode"), json!({"seconds": 60})).await,
        owner.api.put("/me/status", json!({"emoji": "🌴"})).await,
        owner.api.send(Call::new("PATCH", &format!("/api/v1{own}")).json(&card)).await,
        owner.api.send(Call::new("PUT", "/api/v1/me/sidebar").if_match(1).json(&json!({"sections": [section]}))).await,
        owner.api.post("/bots", json!({"name": "Builder", "channel_ids": [id]})).await,
    ] {
        assert!(answer.status < 300, "{answer}");
    }
    let duty = owner.user_group(json!({"name": "duty", "user_ids": [mia.id]})).await;
    let ruled = owner.channel("private", &[]).await;
    owner.set_rule(&ruled, json!({"group_ids": [duty]})).await;
    owner.until_with(&ruled, &[&mia]).await;
    let kept_out = format!("{hall}/suspensions");
    let mut before = Vec::new();
    for path in [&hall, &kept_out, &own, "/reports", "/statuses", "/me/sidebar", "/bots"] {
        before.push((path, owner.api.get(path).await.expect(200)));
    }

    pair.nodes[active].kill9();
    pair.is_active(other(active)).await;
    let [owner, max] = [&owner, &max].map(|person| pair.person(other(active), person));
    for (path, answer) in before {
        assert_eq!(owner.api.get(path).await.expect(200), answer, "{path}");
    }
    assert_eq!(owner.api.post("/channels/group", three).await.expect(200)["channel"]["id"], group["channel"]["id"]);
    max.api.put(&format!("{hall}/members/{}", max.id), json!({})).await.expect(403);
    owner.change_group(&duty, json!({"add": [max.id], "remove": [mia.id]})).await;
    owner.until_with(&ruled, &[&max]).await;
    pair.nodes[active].start_again().await;
    pair.protected().await;
    pair.finish().await;
}
