//! Moves the clock of servers, and drives retention through the admin socket.

use std::path::PathBuf;

use serde_json::{Value, json};

use super::files::send_file;
use super::people::client_id;
use super::{Command, Options, Person, Server, until};

/// A scrub waits for the indexer, which has a low priority.
pub(crate) const NO_INDEX: &str = "[search]\nindex = false\n";

/// A clock that any number of servers share.
pub(crate) struct Clock(tempfile::TempDir);

impl Clock {
    pub(crate) fn new() -> Self {
        Self(tempfile::tempdir().unwrap())
    }

    fn file(&self) -> PathBuf {
        self.0.path().join("days")
    }

    /// The options of a server with this clock.
    pub(crate) fn options(&self, mut options: Options) -> Options {
        options.env.push((holdfast_base::clock::TEST_OFFSET_VARIABLE.to_owned(), self.file().display().to_string()));
        options
    }

    /// A command with this clock.
    pub(crate) fn command(&self, command: Command) -> Command {
        command.env(holdfast_base::clock::TEST_OFFSET_VARIABLE, &self.file().display().to_string())
    }

    /// Sets it this many days after the real time. Sessions end after 30.
    pub(crate) fn set(&self, days: i64) {
        let next = self.0.path().join("next");
        std::fs::write(&next, days.to_string()).unwrap();
        std::fs::rename(next, self.file()).unwrap();
    }
}

/// Requests and approves a shorter period, in an organisation with one admin. It starts seven days later.
pub(crate) async fn shorten(server: &Server, target: &str, days: u32) {
    let set = ["--json", "retention", "set", target, "--delete-after", &days.to_string(), "--reason", "Policy"];
    let request = server.command(&set).run().await.json();
    server.command(&["retention", "approve", request["approval"]["id"].as_str().unwrap()]).run().await.expect(0);
}

/// Confirms the clock, waits for a run, and returns the status.
pub(crate) async fn expire(server: &Server) -> Value {
    server.command(&["--json", "retention", "run", "--confirm"]).run().await.json()
}

/// Scrubs until every node is clean. `--wait` also returns for a late node, as one is if the clock jumped during an automatic scrub.
pub(crate) async fn scrub(server: &Server) {
    server.command(&["retention", "scrub", "--wait"]).run().await.expect(0);
    until("every node is clean", async || {
        let status = server.command(&["--json", "retention", "scrub", "--status"]).run().await.json();
        status["nodes"].as_array().unwrap().iter().all(|node| node["state"] == "clean").then_some(())
    })
    .await;
}

/// Writes every kind of text and file into a channel. Each has the word, followed by a space and one of the returned labels.
pub(crate) async fn write_everything(owner: &Person, member: &Person, channel: &str, word: &str) -> Vec<&'static str> {
    let labels = std::sync::Mutex::new(Vec::new());
    let text = |label: &'static str| {
        labels.lock().unwrap().push(label);
        format!("{word} {label}")
    };
    let at = |rest: &str| format!("/channels/{channel}/{rest}");
    let post = async |path: String, mut body: Value| {
        body["client_id"] = json!(client_id());
        owner.api.post(&path, body).await.expect(201)
    };
    let first =
        post(at("messages"), json!({"body": text("original"), "receipt": true, "data": {"n": text("data")}})).await;
    let seq = first["seq"].as_u64().unwrap();
    owner.change(&first, Some(&format!("{} @{}", text("edit"), member.username))).await;
    for rest in ["saved", "receipt", "reactions/%F0%9F%91%8D"] {
        assert!(member.api.put(&at(&format!("messages/{seq}/{rest}")), json!({})).await.status < 300);
    }
    owner.api.put(&at(&format!("pins/{seq}")), json!({})).await.expect(204);
    member.api.post(&at(&format!("messages/{seq}/report")), json!({"reason": "spam", "text": word})).await.expect(204);
    member.change(&member.say(channel, &text("deleted")).await, None).await;
    let (thread, source) = (owner.thread(channel, seq).await, json!({"channel_id": channel, "seq": seq}));
    member.say(&thread, &text("reply")).await;
    post(format!("/channels/{thread}/messages"), json!({"body": text("copy"), "also_to_channel": true})).await;
    post(at("messages"), json!({"body": text("quote"), "quote_seq": seq})).await;
    post(at("messages"), json!({"forward": source})).await;
    post(at("transcripts"), json!({"sources": [source, {"channel_id": channel, "seq": seq + 2}]})).await;
    send_file(member, channel, &format!("{}.txt", text("name")), text("content").as_bytes()).await;
    let recording = [b"OggS\0\x02", text("voice").as_bytes()].concat();
    send_file(member, channel, "voice-20270102-080000-5s.ogg", &recording).await;
    member.vote(&owner.poll(channel, json!({"kind": "single", "options": [text("option"), "no"]})).await, &[0]).await;
    let list = owner.poll(channel, json!({"kind": "sign_up"})).await;
    for note in [text("note"), text("renote")] {
        member.api.put(&format!("{list}/vote"), json!({"note": note})).await.expect(200);
    }
    let (bot, fields) = (owner.bot(&[channel]).await, json!([{"id": "why", "label": "Why", "type": "text"}]));
    let offer = bot.offer(channel, json!({"buttons": [{"id": "ok", "label": text("button"), "fields": fields}]})).await;
    member.press(&offer, json!({"why": text("form")})).await.expect(200);
    bot.complete(&bot.presses().await[0], json!({"notice": text("notice"), "actions": {"buttons": []}}))
        .await
        .expect(204);
    labels.into_inner().unwrap()
}
