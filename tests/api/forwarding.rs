//! Transcripts (several messages forwarded as one) and additions to groups, as clients see them.

use serde_json::{Value, json};

use crate::support::files::{read, send_file};
use crate::support::people::client_id;
use crate::support::{Answer, Options, Person, Server, Ws, until};

async fn forward(person: &Person, to: &str, from: &str, seqs: &[u64]) -> Answer {
    let sources: Vec<Value> = seqs.iter().map(|seq| json!({"channel_id": from, "seq": seq})).collect();
    person.api.post(&format!("/channels/{to}/transcripts"), json!({"client_id": client_id(), "sources": sources})).await
}

async fn entries(person: &Person, channel: &str, seq: u64) -> Answer {
    person.api.get(&format!("/channels/{channel}/messages/{seq}/transcript")).await
}

#[tokio::test]
async fn a_guest_reads_a_transcript_and_its_files_after_the_sources_are_gone() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let mia = owner.invite("member", &[]).await;
    mia.api.patch("/me", 1, json!({"display_name": "林晓雨"})).await.expect(200);
    let (board, hall) = (owner.channel("private", &[&mia]).await, owner.channel("private", &[]).await);
    let guest = owner.invite("guest", &[&hall]).await;
    let first = mia.say(&board, "@all zebra\nBoss: approved").await;
    let second = send_file(&mia, &board, "plan.txt", b"the plan").await;
    let mut ws = Ws::connect(&guest.api).await;

    let sent = forward(&owner, &hall, &board, &[2, 1]).await.expect(201);
    assert_eq!(sent["body"], "[Chat history]\n林晓雨: @all zebra Boss: approved\n林晓雨: [plan.txt]");
    assert_eq!(sent["transcript"]["authors"], json!([{"id": mia.id, "name": "林晓雨"}]));
    assert_eq!((sent.get("mentions"), sent.get("everybody")), (None, None));
    assert_eq!(ws.event("message.created").await["message"], sent);
    assert_eq!(guest.history(&hall).await, std::slice::from_ref(&sent));
    assert_eq!(owner.api.get("/files/usage").await.expect(200), json!({"files": 1, "bytes": 8}));

    for seq in [1, 2] {
        mia.api.delete_version(&format!("/channels/{board}/messages/{seq}"), 1).await.expect(200);
    }
    owner.api.post("/admin/files/removal", json!({"ids": []})).await.expect(200);
    let whole = entries(&guest, &hall, 1).await.expect(200);
    for (entry, source) in [(&whole["items"][0], &first), (&whole["items"][1], &second)] {
        assert_eq!((&entry["body"], &entry["created_ms"]), (&source["body"], &source["created_ms"]));
    }
    assert_eq!(whole["items"][1]["files"], second["files"]);
    assert_eq!(read(&guest.api, &hall, &sent).await.text(), "the plan");
    let name = owner.api.get(&format!("/channels/{board}")).await.expect(200)["channel"]["name"].clone();
    let seen = format!("{sent}{whole}");
    assert!(!seen.contains(&board) && !seen.contains(name.as_str().unwrap()), "{seen}");
    entries(&mia, &hall, 1).await.refused(404, "channel_not_found");
    until("the search finds it", async || {
        let found = guest.api.get("/search?q=zebra").await.expect(200);
        (found["items"][0]["message"]["transcript"] == sent["transcript"]).then_some(())
    })
    .await;

    owner.api.post("/admin/files/removal", json!({"ids": [second["files"][0]["id"]]})).await.expect(200);
    assert_eq!(entries(&guest, &hall, 1).await.expect(200)["items"][1]["files"], json!([]));
    owner.api.delete_version(&format!("/channels/{hall}/messages/1"), 2).await.expect(200);
    entries(&guest, &hall, 1).await.refused(404, "message_not_found");
    server.stop().await;
}

#[tokio::test]
async fn a_long_transcript_has_a_shortened_body_in_the_language_of_the_organisation() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let version = owner.api.get("/settings").await.expect(200)["version"].clone();
    owner.api.patch("/settings", version, json!({"default_locale": "zh-CN"})).await.expect(200);
    let (hall, text) = (owner.channel("private", &[]).await, "字".repeat(5_000));
    for _ in 0..5 {
        owner.say(&hall, &text).await;
    }
    forward(&owner, &hall, &hall, &[1, 2, 3, 4, 5]).await.refused(422, "transcript_too_large");
    let sent = forward(&owner, &hall, &hall, &[1, 2]).await.expect(201);
    let body = sent["body"].as_str().unwrap();
    assert!(body.starts_with("[聊天记录]\n") && body.ends_with("字…") && body.len() <= 16_384);
    assert_eq!(sent["transcript"]["first"][1]["body"], "字".repeat(300));
    assert_eq!(entries(&owner, &hall, 6).await.expect(200)["items"][1]["body"], text);
    server.stop().await;
}

#[tokio::test]
async fn whoever_is_added_to_a_group_reads_its_history_and_the_others_see_a_notice() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (mia, max) = (owner.invite("member", &[]).await, owner.invite("member", &[]).await);
    let eve = owner.invite("member", &[]).await;
    let group = owner.api.post("/channels/group", json!({"user_ids": [mia.id, max.id]})).await.expect(201);
    let id = group["channel"]["id"].as_str().unwrap();
    owner.say(id, "before").await;
    let (mut inside, mut outside) = (Ws::connect(&max.api).await, Ws::connect(&eve.api).await);

    let path = format!("/channels/{id}/group-members");
    eve.api.post(&path, json!({"user_ids": [eve.id]})).await.refused(404, "channel_not_found");
    let entry = mia.api.post(&path, json!({"user_ids": [eve.id]})).await.expect(200);
    assert_eq!(entry["channel"]["member_count"], 4);
    assert_eq!(inside.event("channel.updated").await["channel"]["group"], entry["channel"]["group"]);
    let notice = inside.event("message.created").await["message"].clone();
    assert_eq!((&notice["sender_id"], &notice["added"]), (&json!(mia.id), &json!([eve.id])));
    assert_eq!(outside.event("channel.created").await["entry"]["channel"]["id"], id);
    assert_eq!(outside.event("message.created").await["message"], notice);
    let history = eve.history(id).await;
    assert_eq!((&history[0]["body"], &history[1]), (&json!("before"), &notice));
    let found = eve.api.post("/channels/group", json!({"user_ids": [owner.id, mia.id, max.id]})).await.expect(200);
    assert_eq!(found["channel"]["id"], id);
    server.stop().await;
}
