//! Messages that others have links to: shown to those who may read them, and to nobody else.

use serde_json::{Value, json};

use crate::support::{Options, Person, Server};

async fn linked(person: &Person, places: &[String]) -> Vec<Value> {
    let found = person.api.get(&format!("/linked?at={}", places.join(","))).await.expect(200);
    found["items"].as_array().unwrap().clone()
}

#[tokio::test]
async fn a_link_shows_its_message_to_those_who_may_read_it() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (mia, guest) = (owner.invite("member", &[]).await, owner.invite("guest", &[]).await);
    let (hall, safe) = (owner.channel("private", &[&mia, &guest]).await, owner.channel("private", &[]).await);
    let open = owner.channel("public", &[]).await;
    let long = "茶".repeat(400);
    let said = owner.say(&hall, &long).await;
    owner.say(&safe, "the code is 1234").await;
    owner.say(&open, "everybody may join").await;
    let thread = owner.thread(&hall, 1).await;
    mia.say(&thread, "with milk").await;
    let places: Vec<String> =
        [format!("{hall}-1"), format!("{hall}-1-1"), format!("{safe}-1"), format!("{open}-1"), "17-1".to_owned()]
            .into();

    let found = linked(&mia, &places).await;
    assert_eq!(found.len(), 2, "a channel that one is not in answers like one that does not exist: {found:?}");
    assert_eq!((&found[0]["at"], &found[0]["channel_id"]), (&json!(places[0]), &json!(hall)));
    assert_eq!(found[0]["created_ms"], said["created_ms"]);
    assert_eq!(found[0]["message"], json!({"seq": 1, "sender_id": owner.id, "body": "茶".repeat(300)}));
    assert_eq!((&found[1]["at"], &found[1]["message"]["body"]), (&json!(places[1]), &json!("with milk")));
    assert_eq!(found[1]["channel_id"], json!(hall));
    assert_eq!(linked(&guest, &places).await, found);
    assert_eq!(linked(&owner, &places).await.len(), 4);

    // Always as it is now, and gone with the right to read it.
    let place = format!("/channels/{hall}/messages/1");
    owner.api.patch(&place, 1, json!({"body": "coffee"})).await.expect(200);
    let now = &linked(&mia, &places).await[0];
    assert_eq!((&now["message"]["body"], &now["edited"]), (&json!("coffee"), &json!(true)));
    owner.api.delete_version(&place, 2).await.expect(200);
    let now = &linked(&mia, &places).await[0];
    assert_eq!((&now["message"]["body"], &now["message"]["deleted"]), (&json!(""), &json!(true)));
    owner.api.delete(&format!("/channels/{hall}/members/{}", mia.id)).await;
    assert!(linked(&mia, &places).await.is_empty());

    let many = vec!["1-1"; 71];
    for at in ["x", "1", "1-2-3-4", "1--2", &many.join(",")] {
        owner.api.get(&format!("/linked?at={at}")).await.refused(400, "invalid_query");
    }
    server.stop().await;
}
