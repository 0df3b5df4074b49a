//! Somebody else's client in the place of a phone.

use std::process::Stdio;

use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt as _, BufReader, Lines};
use tokio::process::{Child, ChildStdout, Command};

use crate::support::{Answer, Api, Call, Person, Server, within};

pub(crate) const HERE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/notices");

/// Changes settings as they are now.
pub(crate) async fn put(api: &Api, path: &str, body: Value) -> Answer {
    let version = api.get(path).await.expect(200)["version"].take();
    api.send(Call::new("PUT", &format!("/api/v1{path}")).json(&body).if_match(version)).await
}

pub(crate) async fn turn_on(owner: &Person, shows: &str) {
    put(&owner.api, "/admin/phones", json!({"on": true, "shows": shows})).await.expect(200);
}

/// A new phone: its topic, and all that is told of it.
pub(crate) async fn topic(person: &Person) -> (String, Value) {
    let made = person.api.post("/me/phones", json!({"device": "Pixel"})).await.expect(201);
    (url::Url::parse(made["links"][0].as_str().unwrap()).unwrap().path()[1..].to_owned(), made)
}

pub(crate) async fn direct(one: &Person, other: &Person) -> String {
    one.api.post("/channels/direct", json!({"user_id": other.id})).await.json()["channel"]["id"]
        .as_str()
        .unwrap()
        .to_owned()
}

pub(crate) async fn set_level(person: &Person, channel: &str, level: &str) {
    person
        .api
        .send(Call::new("PATCH", &format!("/api/v1/channels/{channel}/membership")).json(&json!({"notify": level})))
        .await
        .expect(200);
}

pub(crate) async fn read(person: &Person, channel: &str, seq: u64) {
    assert!(person.api.post(&format!("/channels/{channel}/read"), json!({"seq": seq})).await.status < 300);
}

pub(crate) async fn leave(person: &Person, channel: &str) {
    person.api.delete(&format!("/channels/{channel}/members/{}", person.id)).await.expect(204);
}

/// What waits for a topic.
pub(crate) async fn poll(server: &Server, topic: &str, since: &str) -> Vec<Value> {
    let answer = server.api().try_get(&format!("/{topic}/json?poll=1&since={since}")).await.unwrap();
    assert_eq!(answer.status, 200);
    answer.text().lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

pub(crate) struct Phone {
    _child: Child,
    lines: Lines<BufReader<ChildStdout>>,
    /// What the app would come back with.
    pub(crate) last: String,
}

impl Phone {
    fn start(command: &mut Command, server: &Server) -> Self {
        let mut child =
            command.arg(server.data().join("tls/ca.pem")).stdout(Stdio::piped()).kill_on_drop(true).spawn().unwrap();
        Self { lines: BufReader::new(child.stdout.take().unwrap()).lines(), _child: child, last: String::new() }
    }

    /// The stream of lines, as a fresh app asks for it.
    pub(crate) async fn curl(server: &Server, topic: &str, since: &str) -> Self {
        let url = format!("{}/{topic}/json?since={since}", server.url());
        let mut phone = Self::start(Command::new("curl").args(["-sN", "--noproxy", "*", &url, "--cacert"]), server);
        assert_eq!(phone.next().await["event"], "open");
        phone
    }

    /// The WebSocket; `first` is what is expected of it.
    pub(crate) async fn aiontfy(server: &Server, topic: &str, first: &str) -> Self {
        let servers = std::env::var("HOLDFAST_BACKUP_SERVERS").unwrap_or(format!("{HERE}/../../target/backup-servers"));
        let mut python = Command::new(format!("{servers}/bin/python"));
        let mut phone = Self::start(python.args([&format!("{HERE}/listen.py"), &server.url(), topic]), server);
        assert_eq!(phone.next().await["event"], first);
        phone
    }

    /// The next event, however long that takes; null at the end.
    pub(crate) async fn any(&mut self) -> Value {
        self.lines.next_line().await.unwrap().map_or(Value::Null, |line| serde_json::from_str(&line).unwrap())
    }

    pub(crate) async fn next(&mut self) -> Value {
        let event = within("the phone hears something", self.any()).await;
        self.last = event["id"].as_str().unwrap_or(&self.last).to_owned();
        event
    }

    /// The next event is the notification of this text.
    pub(crate) async fn rings(&mut self, text: &str) -> Value {
        let event = self.next().await;
        assert_eq!(event["message"], format!("Olga Owner: {text}"), "{event}");
        event
    }

    /// The next event takes that of this conversation away.
    pub(crate) async fn loses(&mut self, how: &str, channel: &str) {
        let event = self.next().await;
        assert_eq!(json!([event["event"], event["sequence_id"]]), json!([how, format!("c{channel}")]), "{event}");
    }
}
