//! Whole scheduled messages and replies that are also sent to the channel, as clients see them.

use serde_json::{Value, json};

use crate::support::files::{read, upload};
use crate::support::{Call, Options, Person, Server, until};

const HOUR_MS: u64 = 3_600_000;

async fn schedule(person: &Person, stream: &str, mut fields: Value) -> (String, Value) {
    fields["at_ms"] = json!(holdfast::node::now_ms() + HOUR_MS);
    let plan = person.api.post(&format!("/channels/{stream}/planned"), fields).await.expect(201);
    (format!("/planned/{}", plan["id"].as_str().unwrap()), plan)
}

async fn make_due(person: &Person, path: &str) {
    until("a time was accepted before it had passed", async || {
        let answer = person.api.put(&format!("{path}/time"), json!({"at_ms": holdfast::node::now_ms() + 400})).await;
        (answer.status == 200).then_some(())
    })
    .await;
}

async fn used_bytes(person: &Person) -> Value {
    person.api.get("/files/usage").await.expect(200)["bytes"].clone()
}

#[tokio::test]
async fn a_scheduled_reply_arrives_whole_in_thread_and_channel() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let mia = owner.invite("member", &[]).await;
    let hall = owner.channel("private", &[&mia]).await;
    owner.say(&hall, "Who has the price list?").await;
    let thread = owner.thread(&hall, 1).await;
    owner.say(&thread, "The new one").await;
    let (old, new) = (upload(&mia.api, "old.txt", b"old").await, upload(&mia.api, "new.txt", b"bolts 3").await);
    let fields = json!({"body": "soon", "files": [old], "quote_seq": 1, "receipt": true, "also_to_channel": true});
    let (path, plan) = schedule(&mia, &thread, fields).await;
    assert_eq!(plan["root"], json!({"channel_id": hall, "seq": 1}));
    assert_eq!(used_bytes(&mia).await, 3);

    let body = format!("@{} here it is", owner.username);
    let change = json!({"body": body, "add_files": [new], "remove_files": [plan["files"][0]["id"]]});
    owner.api.patch(&path, 1, change.clone()).await.refused(404, "plan_not_found");
    assert_eq!(mia.api.patch(&path, 1, change).await.expect(200)["version"], 2);
    mia.api.patch(&path, 1, json!({"body": "from another device"})).await.refused(412, "stale_version");
    make_due(&mia, &path).await;

    let copy = until("it was sent", async || owner.history(&hall).await.get(1).cloned()).await;
    let reply = owner.history(&thread).await.pop().unwrap();
    assert_eq!((&reply["quote"]["body"], &copy["quote"]["seq"]), (&json!("The new one"), &json!(1)));
    assert_eq!(copy["copy_of"], json!({"channel_id": thread, "seq": 2}));
    for (stream, message) in [(&thread, &reply), (&hall, &copy)] {
        assert_eq!((&message["body"], &message["receipt"]["confirmed"]), (&json!(body), &json!(0)));
        assert_eq!(message["mentions"][0]["user_id"], json!(owner.id));
        assert_eq!(&read(&owner.api, stream, message).await.body[..], b"bolts 3");
    }
    assert_eq!(used_bytes(&mia).await, 7, "charged once");
    assert_eq!(mia.api.get("/planned").await.expect(200)["items"], json!([]));
    server.stop().await;
}

#[tokio::test]
async fn send_now_sends_once_however_it_races() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let hall = owner.channel("private", &[]).await;
    let (path, _) = schedule(&owner, &hall, json!({"body": "once"})).await;
    make_due(&owner, &path).await;
    let send = format!("{path}/send");
    let answers = tokio::join!(owner.api.post(&send, json!({})), owner.api.post(&send, json!({})));
    assert!(matches!((answers.0.status, answers.1.status), (200, 200 | 201) | (201, 200)));

    server.kill9();
    server.start_again().await;
    let owner = Person { api: server.api().with_token(owner.token()), ..owner.clone() };
    assert_eq!(owner.api.post(&send, json!({})).await.expect(200)["seq"], 1);
    // When the timer has sent a later one, it has passed the first.
    let (later, _) = schedule(&owner, &hall, json!({"body": "later"})).await;
    make_due(&owner, &later).await;
    let second = until("the timer ran", async || owner.history(&hall).await.get(1).cloned()).await;
    assert_eq!(second["body"], "later");
    server.stop().await;
}

#[tokio::test]
async fn a_refused_message_keeps_its_files_until_an_admin_removes_them() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let mia = owner.invite("member", &[]).await;
    let hall = owner.channel("private", &[&mia]).await;
    let file = upload(&mia.api, "notes.txt", b"the key is with Marigold").await;
    let (path, plan) = schedule(&mia, &hall, json!({"body": "handover", "files": [file]})).await;
    let file_id = plan["files"][0]["id"].as_str().unwrap();
    owner.api.delete(&format!("/channels/{hall}/members/{}", mia.id)).await.expect(204);
    mia.api.post(&format!("{path}/send"), json!({})).await.refused(404, "channel_not_found");

    owner.api.post("/admin/files/removal", json!({"ids": []})).await.expect(200);
    let address = format!("/api/v1{path}/files/{file_id}");
    assert_eq!(&mia.api.send(Call::new("GET", &address)).await.body[..], b"the key is with Marigold");
    owner.api.send(Call::new("GET", &address)).await.refused(404, "plan_not_found");

    owner.api.post("/admin/files/removal", json!({"ids": [file_id]})).await.expect(200);
    mia.api.send(Call::new("GET", &address)).await.refused(404, "file_not_found");
    assert_eq!(mia.api.get("/planned").await.expect(200)["items"][0]["body"], "handover");
    assert_eq!(used_bytes(&mia).await, 0);
    server.stop().await;
}
