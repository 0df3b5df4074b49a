//! Conversations of several people over HTTP and WebSocket: what those in it see, and nobody else.

use serde_json::{Value, json};

use crate::support::{Answer, Options, Person, Server, Ws, until};

async fn group(owner: &Person, people: &[&Person]) -> Answer {
    let ids: Vec<&str> = people.iter().map(|person| person.id.as_str()).collect();
    owner.api.post("/channels/group", json!({"user_ids": ids})).await
}

async fn rename(person: &Person, id: &str, name: &str) -> Answer {
    let entry = person.api.get(&format!("/channels/{id}")).await.json();
    // Whoever does not see it guesses.
    let version = entry["channel"]["version"].as_u64().unwrap_or(1);
    person.api.patch(&format!("/channels/{id}"), version, json!({"name": name})).await
}

#[tokio::test]
async fn the_same_people_have_one_conversation_that_nobody_else_sees() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (mia, max, stranger) =
        (owner.invite("member", &[]).await, owner.invite("member", &[]).await, owner.invite("admin", &[]).await);
    let mut heard = Ws::connect(&max.api).await;
    let made = group(&mia, &[&max, &owner, &max]).await.expect(201);
    let (id, told) = (made["channel"]["id"].as_str().unwrap().to_owned(), &made["channel"]);
    assert_eq!((&told["kind"], &told["group"]["named"]), (&json!("private"), &json!(false)), "{told}");
    assert_eq!((told["direct_user_ids"].clone(), &told["member_count"]), (json!([]), &json!(3)));
    let name = told["name"].as_str().unwrap();
    assert!(name.contains(&mia.username) && name.contains(&max.username), "older clients show {name}");
    assert_eq!(heard.event("channel.created").await["entry"]["channel"]["id"], json!(id));
    assert_eq!(group(&max, &[&owner, &mia]).await.expect(200)["channel"]["id"], json!(id));
    // With one person it is the direct conversation, with oneself the notes.
    assert_eq!(group(&mia, &[&max]).await.expect(201)["channel"]["kind"], json!("direct"));
    assert_eq!(group(&mia, &[&mia]).await.expect(201)["channel"]["direct_user_ids"], json!([mia.id]));
    group(&mia, &[]).await.refused(400, "invalid_body");

    mia.say(&id, "dinner at seven?").await;
    assert_eq!(heard.event("message.created").await["message"]["body"], json!("dinner at seven?"));
    for path in ["", "/messages", "/members"] {
        stranger.api.get(&format!("/channels/{id}{path}")).await.refused(404, "channel_not_found");
    }
    let managed = stranger.api.get("/admin/channels").await.expect(200);
    assert!(!managed.to_string().contains(&id), "{managed}");
    until("the search finds it", async || {
        let found = max.api.get("/search?q=dinner").await.expect(200);
        found.to_string().contains(&id).then_some(())
    })
    .await;

    // Whoever is in it names it, and takes the name away.
    assert_eq!(rename(&max, &id, "Dinner").await.expect(200)["group"]["named"], json!(true));
    rename(&stranger, &id, "Mine").await.refused(404, "channel_not_found");
    assert_eq!(rename(&mia, &id, " ").await.expect(200)["name"], json!(name));
    let hall = owner.channel("private", &[]).await;
    rename(&owner, &hall, " ").await.refused(422, "invalid_channel_name");

    // Whoever leaves is out for good; the others go on.
    max.api.delete(&format!("/channels/{id}/members/{}", max.id)).await.expect(204);
    max.api.get(&format!("/channels/{id}/messages")).await.refused(404, "channel_not_found");
    let back = format!("/channels/{id}/members/{}", max.id);
    mia.api.put(&back, json!({"role": null})).await.refused(409, "wrong_channel_kind");
    let left = owner.api.get(&format!("/channels/{id}")).await.expect(200);
    let people: Vec<&Value> = left["channel"]["group"]["user_ids"].as_array().unwrap().iter().collect();
    assert_eq!(people, [&json!(owner.id), &json!(mia.id)]);
    assert_ne!(group(&mia, &[&max, &owner]).await.expect(201)["channel"]["id"], json!(id));
    server.stop().await;
}

#[tokio::test]
async fn a_group_is_for_people_one_knows_and_not_for_crowds() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (guest, mia, max) =
        (owner.invite("guest", &[]).await, owner.invite("member", &[]).await, owner.invite("member", &[]).await);
    group(&guest, &[&mia, &max]).await.refused(404, "user_not_found");
    owner.channel("private", &[&guest, &mia, &max]).await;
    group(&guest, &[&mia, &max]).await.expect(201);
    let mut many = Vec::new();
    for _ in 0..20 {
        many.push(owner.invite("member", &[]).await);
    }
    let all: Vec<&Person> = many.iter().collect();
    group(&mia, &all).await.refused(422, "too_many_in_group");
    group(&mia, &all[1..]).await.expect(201);
    server.stop().await;
}
