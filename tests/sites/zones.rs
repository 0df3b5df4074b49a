//! What stays inside a zone, and what a branch may do.

use std::path::Path;

use holdfast::oplog::LogReader;
use serde_json::json;

use crate::support::files;
use crate::support::pair::open_offline;
use crate::support::people::{PASSWORD, Person, log_in};
use crate::support::sites::{Site, file, text, texts};
use crate::support::wait::until;

const OPEN: &str = "qopenzyzzyva";
const MARKED: &str = "qmarkedxylophone";

fn has(bytes: &[u8], word: &str) -> bool {
    memchr::memmem::find(bytes, word.as_bytes()).is_some()
}

fn all_files(folder: &Path) -> Vec<Vec<u8>> {
    let paths = std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    paths.flat_map(|path| if path.is_dir() { all_files(&path) } else { Vec::from_iter(std::fs::read(path)) }).collect()
}

fn log_payloads(log: &LogReader) -> Vec<u8> {
    log.read_from(1).unwrap().flat_map(|entry| entry.unwrap().payload).collect()
}

/// Puts a word into a message, a reply, an edit, a file and the topic. Returns the message with the file.
async fn write_everywhere(writer: &Person, channel: &str, word: &str) -> serde_json::Value {
    let seq = writer.say(channel, word).await["seq"].as_u64().unwrap();
    writer.say(&writer.thread(channel, seq).await, word).await;
    writer
        .api
        .patch(&format!("/channels/{channel}/messages/{seq}"), 1, json!({"body": format!("{word} again")}))
        .await
        .expect(200);
    writer.api.patch(&format!("/channels/{channel}"), 1, json!({"topic": word})).await.expect(200);
    files::send_file(writer, channel, &format!("{word}.txt"), word.as_bytes()).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_marked_text_is_in_no_packet_log_file_or_index_outside_its_zone() {
    let (first, owner, open) = Site::first().await;
    let (closed, insider) = (owner.channel("public", &[]).await, owner.invite("member", &[]).await);
    let (inside, mut outside) =
        (first.invite("Guangzhou", &["--zone", "研发"]).await, first.invite("Chengdu", &[]).await);
    first.ok(&["zone", "研发", "--channel", &closed, "--user", &insider.username]).await;
    let notes = insider.api.post("/channels/direct", json!({"user_id": insider.id})).await.json();
    insider.say(notes["channel"]["id"].as_str().unwrap(), MARKED).await;
    let (public, secret) =
        (write_everywhere(&owner, &open, OPEN).await, write_everywhere(&owner, &closed, MARKED).await);

    let stick = tempfile::tempdir().unwrap();
    first.ok(&["link", outside.name, "--manual", "--unencrypted"]).await;
    first.ok(&["export", outside.name, text(stick.path())]).await;
    let packets: Vec<u8> = all_files(stick.path())
        .iter()
        .flat_map(|sealed| zstd::decode_all(&sealed[24..sealed.len() - 64]).unwrap())
        .collect();

    for (one, other) in [(&inside, &first), (&outside, &first), (&outside, &inside)] {
        one.dial(other).await;
        one.sync(other).await;
    }
    let (within, without) = (inside.sign_in(&owner).await, outside.sign_in(&owner).await);
    assert_eq!(file(&within, &closed, &secret).await, MARKED.as_bytes());
    within.say(&closed, MARKED).await;
    inside.sync(&first).await;
    first.sync(&outside).await;
    inside.sync(&outside).await;
    file(&without, &open, &public).await;
    let finds = async |word: &str| without.api.get(&format!("/search?q={word}")).await.json()["items"][0].is_object();
    until("the open text is found", async || finds(OPEN).await.then_some(())).await;
    assert!(!finds(MARKED).await);
    without.api.get(&format!("/channels/{closed}/messages")).await.refused(404, "channel_not_found");
    log_in(&outside.server.api(), &insider.username, PASSWORD).await.refused(401, "login_failed");
    inside.sign_in(&insider).await;

    outside.server.stop().await;
    let (stored, node) = (all_files(outside.server.data()).concat(), open_offline(outside.server.data()));
    let described: String = node
        .log()
        .read_from(1)
        .unwrap()
        .map(|entry| holdfast_store::oplog::describe(&entry.unwrap()).to_string())
        .collect();
    assert!(described.contains(OPEN) && !described.contains("argon2") && !described.contains("AGE-SECRET"));
    for (place, bytes) in [("packets", packets), ("files", stored), ("log", log_payloads(node.log()))] {
        assert_eq!((has(&bytes, OPEN), has(&bytes, MARKED)), (true, false), "{place}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_branch_holds_its_zone_and_manages_nothing() {
    let (first, owner, channel) = Site::first().await;
    let (clerk, branch) =
        (owner.invite("admin", &[&channel]).await, first.invite("Shop", &["--branch", "--zone", "shops"]).await);
    first.ok(&["zone", "SHOPS", "--channel", &channel, "--user", &clerk.username]).await;
    branch.dial(&first).await;
    first.sync(&branch).await;
    let there = branch.sign_in(&clerk).await;
    let message = files::send_file(&there, &channel, "sales.txt", b"42").await;
    assert_eq!(file(&owner, &channel, &message).await, b"42");
    there.api.post("/channels", json!({"kind": "public", "name": "ours"})).await.refused(403, "not_at_branch");
    clerk.api.get("/admin/sites").await.refused(403, "forbidden");
    log_in(&branch.server.api(), &owner.username, PASSWORD).await.refused(401, "login_failed");

    first.ok(&["zone", "default", "--channel", &channel]).await;
    owner.say(&channel, "while it was away").await;
    first.sync(&branch).await;
    there.api.get(&format!("/channels/{channel}/messages")).await.refused(404, "channel_not_found");
    first.ok(&["zone", "shops", "--channel", &channel]).await;
    assert_eq!(texts(&there, &channel, 3).await[2], "while it was away");
    assert_eq!(first.ok(&["remove", "shop", "--yes"]).await["users"], json!([clerk.username]));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_site_that_loses_a_channel_shows_nothing_of_it_and_every_list_still_works() {
    let (first, owner, channel) = Site::first().await;
    write_everywhere(&owner, &channel, MARKED).await;
    let at_ms = holdfast_base::clock::now_ms() + 3_600_000;
    owner.api.post(&format!("/channels/{channel}/planned"), json!({"body": MARKED, "at_ms": at_ms})).await.expect(201);
    owner.api.post(&format!("/channels/{channel}/webhooks"), json!({"name": "CI"})).await.expect(201);
    owner.api.post("/bots", json!({"name": "Builder", "channel_ids": [channel]})).await.expect(201);
    let invitation = owner.invitation(json!({"role": "member", "channel_ids": [channel]})).await;
    let second = first.linked("Guangzhou").await;

    let document = serde_json::to_value(holdfast::api::openapi()).unwrap();
    let paths = document["paths"]
        .as_object()
        .unwrap()
        .iter()
        .filter(|(path, item)| item["get"].is_object() && !path.contains('{'));
    let mut before = Vec::new();
    for path in paths.map(|(path, _)| path.trim_start_matches("/api/v1")).filter(|path| !path.contains("audit")) {
        before.push((path, owner.api.get(path).await.status));
    }
    first.ok(&["zone", "south", "--sites", second.name, "--channel", &channel]).await;
    for (path, status) in before {
        let answer = owner.api.get(path).await;
        assert!(answer.status == status && !has(&answer.body, MARKED), "{answer}");
    }
    let export = first.server.export().await;
    assert!(!export.contains(MARKED));
    assert_eq!(export.manifest()["missing"]["channels"], json!([channel]));
    assert_eq!(export.manifest()["peers"][0]["name"], second.name);
    assert_eq!(export.manifest()["source"], second.server.export().await.manifest()["source"]);
    let body = json!({"token": invitation["token"], "username": "new", "display_name": "New", "password": PASSWORD});
    owner.api.anonymous().post("/invites/accept", body).await.expect(201);
    assert_eq!(first.ok(&["remove", second.name, "--yes"]).await["orphaned_zones"], json!(["south"]));
}
