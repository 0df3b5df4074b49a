//! What one user can pile up is bounded, with a clear refusal, and what is gone leaves room.

use futures_util::StreamExt as _;
use holdfast::limits;
use serde_json::json;
use tokio::io::AsyncWriteExt as _;

use crate::support::Ws;
use crate::support::files::{send_file, send_uploads, upload};
use crate::support::until;
use crate::support::{Call, Options, Person, Server, within};

/// Does something so often, several at a time.
async fn times<T>(count: usize, work: impl AsyncFn(usize) -> T) -> Vec<T> {
    futures_util::stream::iter(0..count).map(|at| work(at)).buffered(16).collect().await
}

async fn leave(person: &Person, channel: &str) {
    person.api.delete(&format!("/channels/{channel}/members/{}", person.id)).await.expect(204);
}

#[tokio::test]
async fn drafts_are_bounded_and_those_out_of_reach_leave_room() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let channels = times(limits::DRAFTS_PER_PERSON_MAX + 2, async |_| owner.channel("private", &[]).await).await;
    let draft = async |at: usize, body: &str| {
        owner.api.put(&format!("/channels/{}/draft", channels[at]), json!({"body": body})).await
    };
    times(limits::DRAFTS_PER_PERSON_MAX, async |at| draft(at + 2, "text").await.expect(200)).await;
    let problem = draft(0, "one more").await.refused(409, "too_many_drafts");
    assert!(problem["title"].as_str().unwrap().contains(&limits::DRAFTS_PER_PERSON_MAX.to_string()));
    draft(2, "changed").await.expect(200);
    leave(&owner, &channels[2]).await;
    draft(2, "").await.expect(200);
    draft(0, "one more").await.expect(200);
    leave(&owner, &channels[3]).await;
    draft(1, "and another").await.expect(200);
    assert_eq!(
        owner.api.get("/drafts").await.expect(200)["items"].as_array().unwrap().len(),
        limits::DRAFTS_PER_PERSON_MAX
    );
    server.stop().await;
}

#[tokio::test]
async fn saved_messages_that_are_gone_leave_room() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (old, new) = (owner.channel("private", &[]).await, owner.channel("private", &[]).await);
    let save = async |channel: &str| {
        let seq = owner.say(channel, "note").await["seq"].clone();
        owner.api.put(&format!("/channels/{channel}/messages/{seq}/saved"), json!({})).await
    };
    times(limits::SAVED_PER_PERSON_MAX as usize, async |_| save(&old).await.expect(204)).await;
    save(&new).await.refused(409, "too_many_saved");
    owner.api.delete_version(&format!("/channels/{old}/messages/1"), 1).await.expect(200);
    save(&new).await.expect(204);
    save(&new).await.refused(409, "too_many_saved");
    leave(&owner, &old).await;
    save(&new).await.expect(204);
    server.stop().await;
}

#[tokio::test]
async fn a_channel_lists_a_bounded_number_of_ended_webhooks() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let path = format!("/channels/{}/webhooks", owner.channel("private", &[]).await);
    for _ in 0..limits::ENDED_WEBHOOKS_PER_CHANNEL_MAX + 10 {
        let made = owner.api.post(&path, json!({"name": "Builds"})).await.expect(201);
        owner.api.delete(&format!("/webhooks/{}", made["webhook"]["id"].as_str().unwrap())).await.expect(200);
    }
    assert_eq!(
        owner.api.get(&path).await.expect(200)["items"].as_array().unwrap().len(),
        limits::ENDED_WEBHOOKS_PER_CHANNEL_MAX + 1
    );
    server.stop().await;
}

#[tokio::test]
async fn quotas_count_unsent_uploads_and_deleted_files() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (member, channel) = (owner.invite("member", &[]).await, owner.channel("private", &[]).await);
    owner.api.patch("/settings/files", 1, json!({"person_bytes_max": 2_500, "all_bytes_max": 3_500})).await.expect(200);
    let begin = async |person: &Person| {
        let call =
            Call::new("POST", "/api/v1/files/uploads").header("tus-resumable", "1.0.0").header("upload-length", "1000");
        person.api.send(call.header("upload-metadata", "filename YQ==")).await
    };
    let unsent = [upload(&member.api, "a", &[1; 1_000]).await, upload(&member.api, "b", &[2; 1_000]).await];
    assert_eq!(begin(&member).await.problem()["code"], "file_quota_reached");
    let own = upload(&owner.api, "c", &[3; 1_000]).await;
    assert_eq!(begin(&owner).await.problem()["code"], "file_store_full");
    send_uploads(&owner, &channel, &[&own]).await.expect(201);
    for id in unsent {
        member
            .api
            .send(Call::new("DELETE", &format!("/api/v1/files/uploads/{id}")).header("tus-resumable", "1.0.0"))
            .await
            .expect(204);
    }
    let deleted_bytes = async || owner.api.get("/admin/files").await.expect(200)["deleted"]["bytes"].as_u64().unwrap();
    assert_eq!(deleted_bytes().await, 0, "an upload that is given up goes at once");
    for round in 4..14 {
        let seq = send_file(&owner, &channel, "d", &[round; 1_000]).await["seq"].clone();
        owner.api.delete_version(&format!("/channels/{channel}/messages/{seq}"), 1).await.expect(200);
        assert!(deleted_bytes().await <= 3_500);
    }
    server.stop().await;
}

#[tokio::test]
async fn a_user_who_holds_all_own_turns_holds_up_no_other() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let member = owner.invite("member", &[]).await;
    let channel = owner.channel("private", &[&member]).await;
    let head = format!(
        "POST /api/v1/channels/{channel}/messages HTTP/1.1\r\nhost: x\r\nauthorization: Bearer {}\r\ncontent-type: application/json\r\n\
         content-length: 1000\r\n\r\n{{",
        member.token()
    );
    let mut stalled = Vec::new();
    for _ in 0..limits::SHARE_WRITES_MAX * 2 {
        let mut connection = tokio::net::TcpStream::connect(server.address()).await.unwrap();
        connection.write_all(head.as_bytes()).await.unwrap();
        stalled.push(connection);
    }
    within("another user writes", owner.say(&channel, "not held up")).await;
    within("the user still reads", member.history(&channel)).await;
    let mut waiting = Box::pin(member.say(&channel, "behind my own"));
    assert!(tokio::time::timeout(std::time::Duration::from_millis(300), &mut waiting).await.is_err());
    drop(stalled);
    within("its turn comes", waiting).await;
    server.stop().await;
}

#[tokio::test]
async fn a_user_has_a_bounded_number_of_websockets() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let member = owner.invite("member", &[]).await;
    let mut open = Vec::new();
    for _ in 0..limits::SHARE_SOCKETS_MAX {
        open.push(Ws::connect(&member.api).await);
    }
    assert_eq!(Ws::try_connect(&member.api).await.err().unwrap()["code"], "too_many_sockets");
    Ws::connect(&owner.api).await;
    open.pop().unwrap().close().await;
    until("there is room again", async || Ws::try_connect(&member.api).await.ok()).await;
    server.stop().await;
}

#[tokio::test]
async fn large_bodies_of_one_user_wait_for_each_other_and_none_is_refused() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (channel, text) = (owner.channel("private", &[]).await, "x".repeat(limits::MESSAGE_BYTES_MAX));
    let begun = std::time::Instant::now();
    futures_util::future::join_all((0..100).map(|_| owner.say(&channel, &text))).await;
    let allowed = begun.elapsed().as_secs_f64() * limits::SHARE_BYTES_PER_SECOND as f64;
    assert!(allowed >= (100 * text.len()) as f64);
    assert_eq!(owner.history(&channel).await.len(), 100);
    server.stop().await;
}

#[tokio::test]
async fn a_list_is_no_object_and_a_file_name_has_no_direction_marks() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    owner.api.patch("/me", 1, json!(["Somebody else", null])).await.refused(400, "invalid_body");
    let channel = owner.channel("private", &[]).await;
    assert_eq!(
        send_file(&owner, &channel, "invoice\u{202e}fdp.exe", b"text").await["files"][0]["name"],
        "invoicefdp.exe"
    );
    server.stop().await;
}
