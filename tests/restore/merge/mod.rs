//! `holdfast merge`: lost messages come back whole and once, and what was removed on either side stays gone.

mod identity;
mod removals;
mod replicated;
mod sources;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use serde_json::{Value, json};

use crate::support::backup::back_up_on;
use crate::support::files::{read, send_file, stored_at};
use crate::support::load::flood;
use crate::support::people::{client_id, log_in};
use crate::support::raft::with_fixed_port;
use crate::support::receiver::Receiver;
use crate::support::retention::write_everything;
use crate::support::sites::text;
use crate::support::{Options, PASSWORD, Person, Server, until};

/// A server that is set back to a machine snapshot.
struct Machine {
    server: Server,
    owner: Person,
    member: Person,
    /// A public channel of both.
    channel: String,
    place: tempfile::TempDir,
}

fn copy(from: &Path, to: &Path) {
    assert!(std::process::Command::new("cp").args(["-a", text(from), text(to)]).status().unwrap().success());
}

impl Machine {
    async fn new(options: Options) -> Self {
        let (server, owner) = Server::start_set_up(with_fixed_port(options)).await;
        let member = owner.invite("member", &[]).await;
        let channel = owner.channel("public", &[&member]).await;
        let place = tempfile::tempdir().unwrap();
        std::fs::create_dir(place.path().join("backups")).unwrap();
        Self { server, owner, member, channel, place }
    }

    fn path(&self, name: &str) -> PathBuf {
        self.place.path().join(name)
    }

    async fn snapshot(&mut self) {
        self.server.stop().await;
        copy(self.server.data(), &self.path("snapshot"));
        self.server.restart().await;
    }

    /// Returns the data directory with the lost history.
    async fn roll_back(&mut self) -> PathBuf {
        self.server.stop().await;
        copy(self.server.data(), &self.path("lost"));
        std::fs::remove_dir_all(self.server.data()).unwrap();
        copy(&self.path("snapshot"), self.server.data());
        self.server.restart().await;
        self.path("lost")
    }
}

async fn merge(server: &Server, arguments: &[&str]) -> Value {
    server.command(&[&["merge", "--json"], arguments].concat()).run().await.json()
}

/// Merges after a preview, which must predict the report. Checks that a second merge changes nothing.
async fn preview_and_merge(server: &Server, arguments: &[&str]) -> Value {
    let preview = merge(server, &[arguments, &["--dry-run"]].concat()).await;
    assert_eq!(merge(server, arguments).await, preview);
    let again = merge(server, arguments).await;
    let changes = ["messages", "edits", "deletions", "evidence"].map(|name| again["totals"][name].as_u64());
    assert_eq!((changes, &again["accounts"]), ([Some(0); 4], &json!([])), "{again:#}");
    preview
}

fn left_out(report: &Value) -> Value {
    let all = report["totals"]["left_out"].as_array().unwrap().iter();
    all.map(|one| (one["reason"].as_str().unwrap().to_owned(), one["count"].clone())).collect()
}

async fn texts(person: &Person, stream: &str) -> Vec<String> {
    let all = person.history(stream).await.into_iter().map(|message| message["body"].as_str().unwrap().to_owned());
    all.filter(|body| !body.is_empty()).collect()
}

async fn newest_backup(owner: &Person) -> String {
    back_up_on(&owner.api, "disk", false).await;
    let list = owner.api.get("/admin/backups/targets/disk/backups").await.expect(200);
    let names = list["backups"].as_array().unwrap().iter().map(|backup| backup["name"].as_str().unwrap());
    names.max().unwrap().to_owned()
}

fn checksums(dir: &Path) -> BTreeMap<PathBuf, blake3::Hash> {
    let of = |path: PathBuf| match std::fs::read(&path) {
        Ok(bytes) => [(path, blake3::hash(&bytes))].into(),
        Err(_) if path.is_dir() => checksums(&path),
        Err(_) => BTreeMap::new(),
    };
    dir.read_dir().unwrap().flat_map(|entry| of(entry.unwrap().path())).collect()
}

/// A channel and its threads as a user sees them, without the marks of a late arrival and the user's own saved messages.
async fn seen(person: &Person, channel: &str) -> Vec<Value> {
    let mut all = person.history(channel).await;
    for thread in all.clone().iter().filter_map(|message| message["thread"]["id"].as_str()) {
        all.extend(person.history(thread).await);
    }
    for message in &mut all {
        message.as_object_mut().unwrap().retain(|field, _| !field.starts_with("late") && field != "saved");
    }
    all
}

async fn open(person: &Person, kind: &str, body: Value) -> String {
    let entry = person.api.post(&format!("/channels/{kind}"), body).await.json();
    entry["channel"]["id"].as_str().unwrap().to_owned()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn lost_conversations_and_authors_come_back_whole() {
    let mut machine = Machine::new(Options::plain()).await;
    let (owner, member) = (machine.owner.clone(), machine.member.clone());
    let demoted = owner.invite("member", &[]).await;
    machine.snapshot().await;
    let newcomer = owner.invite("admin", &[]).await;
    let private = owner.channel("private", &[&member, &demoted]).await;
    write_everything(&owner, &member, &private, "zebra").await;
    let seat = format!("/channels/{private}/members/{}", newcomer.id);
    owner.api.put(&seat, json!({})).await.expect(200);
    owner.api.put(&format!("/channels/{private}/adding"), json!({"only_managers_add": true})).await.expect(204);
    let lines = member.reader_changes(&private).await;
    let file = send_file(&member, &private, "合同.txt", b"signed in March").await;
    let group = open(&owner, "group", json!({"user_ids": [member.id, newcomer.id]})).await;
    newcomer.say(&group, "hello from a lost account").await;
    member.say(&open(&member, "direct", json!({"user_id": owner.id})).await, "lost direct").await;
    let before = (seen(&member, &private).await, seen(&member, &group).await);
    let lost = machine.roll_back().await;

    let direct = open(&member, "direct", json!({"user_id": owner.id})).await;
    member.say(&direct, "new direct").await;
    owner.api.patch(&format!("/users/{}", demoted.id), 1, json!({"role": "guest"})).await.expect(200);
    let untouched = checksums(&lost);
    let preview = machine.server.command(&["merge", "--data-dir", text(&lost), "--dry-run"]).run().await;
    assert!(preview.expect(0).stdout.starts_with("Would merge") && !preview.stdout.contains("zebra"), "{preview:?}");
    member.api.get(&format!("/channels/{private}/messages")).await.expect(404);
    assert!(!stored_at(machine.server.data(), &file).exists(), "a preview stores nothing");

    let report = preview_and_merge(&machine.server, &["--data-dir", text(&lost)]).await;
    assert_eq!((left_out(&report), &report["keep_source"]), (json!({"deleted_in_source": 1}), &json!(false)));
    assert_eq!((seen(&member, &private).await, seen(&member, &group).await), before);
    assert_eq!(read(&member.api, &private, &file).await.text(), "signed in March");
    assert_eq!(member.reader_changes(&private).await[..lines.len()], lines);
    let seat = format!("/channels/{private}/members/{}", demoted.id);
    member.api.put(&seat, json!({})).await.refused(403, "only_managers_add");
    assert_eq!(texts(&owner, &direct).await, ["new direct", "lost direct"]);
    member.until_found("account", &["hello from a lost account"]).await;
    demoted.api.get(&format!("/channels/{private}/messages")).await.expect(404);
    let account = owner.api.get(&format!("/users/{}", newcomer.id)).await.expect(200);
    assert_eq!((&account["disabled"], &account["role"]), (&json!(true), &json!("member")));
    assert_eq!(log_in(&machine.server.api(), &newcomer.username, PASSWORD).await.status, 401);
    assert_eq!(owner.audited("history.merge").await[0]["after"]["source"], text(&lost));
    assert_eq!(owner.audited("history.merge_finish").await.len(), 2);
    assert_eq!(checksums(&lost), untouched);
    machine.server.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn merged_messages_keep_their_ties_and_notify_nobody() {
    let (mut machine, receiver) = (Machine::new(Options::plain()).await, Receiver::start().await);
    let (owner, member, channel) = (machine.owner.clone(), machine.member.clone(), machine.channel.clone());
    let (messages, typo) = (format!("/channels/{channel}/messages"), owner.say(&channel, "tpyo").await);
    machine.snapshot().await;
    owner.change(&typo, Some("typu")).await;
    // The two edits must not share a millisecond.
    machine.server.stop().await;
    machine.server.restart().await;
    owner.api.patch(&format!("{messages}/1"), 2, json!({"body": "typo"})).await.expect(200);
    let mention = format!("@{} look", member.username);
    owner.say(&channel, &mention).await;
    owner.api.post(&messages, json!({"client_id": client_id(), "body": "quoting", "quote_seq": 2})).await.expect(201);
    owner.say(&owner.thread(&channel, 1).await, "lost reply").await;
    let resent = json!({"client_id": client_id(), "body": "sent to both"});
    owner.api.post(&messages, resent.clone()).await.expect(201);
    let lost = machine.roll_back().await;

    owner.api.post(&messages, resent).await.expect(201);
    let thread = owner.thread(&channel, 1).await;
    owner.say(&thread, "new reply").await;
    owner.api.patch("/settings/addresses", 1, json!({"allowed": [receiver.allowed()]})).await.expect(200);
    let webhook = json!({"name": "CI", "url": receiver.url(), "channel_ids": [channel], "hears": ["messages"]});
    receiver.trust(&owner.api.post("/outgoing", webhook).await.expect(201)["secret"]);
    machine.server.command(&["feed", "on"]).run().await.expect(0);
    let report = preview_and_merge(&machine.server, &["--data-dir", text(&lost)]).await;
    assert_eq!([&report["totals"]["messages"], &report["totals"]["edits"]], [3, 1]);
    let token = owner.api.post("/admin/feed/token", json!({})).await.expect(200)["token"].take();
    let feed = owner.api.with_token(token.as_str().unwrap()).get("/admin/feed").await.text();
    assert!([" look", "quoting", "lost reply"].iter().all(|body| feed.contains(body)), "{feed}");
    assert_eq!(texts(&member, &channel).await, ["typo", "sent to both", &mention, "quoting"]);
    assert_eq!(member.history(&channel).await[0]["version"], 3);
    assert_eq!(member.history(&channel).await[3]["quote"]["body"], mention);
    assert_eq!(texts(&member, &thread).await, ["new reply", "lost reply"]);

    let live = format!("@{} now", member.username);
    owner.say(&channel, &live).await;
    assert_eq!((receiver.texts(1).await, receiver.taken().len()), (vec![live], 1));
    let notifications = member.api.get("/notifications").await.expect(200)["items"].to_string();
    assert!(notifications.contains(" now") && !notifications.contains(" look"), "{notifications}");
    machine.server.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_merge_that_is_killed_continues_without_duplicates() {
    let mut machine = Machine::new(Options::plain()).await;
    let (owner, channel) = (machine.owner.clone(), machine.channel.clone());
    machine.snapshot().await;
    flood(&owner, &channel, 600).await;
    for seq in 1..=40 {
        owner.say(&owner.thread(&channel, seq).await, "reply").await;
    }
    let before = seen(&owner, &channel).await;
    let lost = machine.roll_back().await;
    owner.api.post("/admin/restore/merge", json!({"data_dir": lost})).await.expect(202);
    let first = format!("/channels/{channel}/messages?limit=1");
    until("the first batch is in", async || owner.api.get(&first).await.json()["items"].get(0).map(drop)).await;
    machine.server.kill9();
    machine.server.restart().await;
    assert!(!machine.server.data().join("scratch/merge.restoring").exists());
    merge(&machine.server, &["--data-dir", text(&lost)]).await;
    assert_eq!(seen(&owner, &channel).await, before);
    machine.server.stop().await;
}
