//! Making and importing Mattermost exports.

use std::collections::BTreeMap;
use std::io::Write as _;

use serde_json::{Value, json};
use tempfile::NamedTempFile;

use super::exports::Export;
use super::people::log_in;
use super::sites::text;
use super::{Finished, PASSWORD, Person, Server, until};

/// 2016-02-07, 12:00 UTC.
pub(crate) const OLD_MS: u64 = 1_454_846_400_000;

/// An export of one open team, with the public channel `hall` and the private channel `board`.
#[derive(Clone)]
pub(crate) struct Mattermost {
    pub(crate) lines: Vec<Value>,
    pub(crate) files: Vec<(String, String)>,
}

fn with(mut object: Value, more: Value) -> Value {
    object.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    object
}

/// A post or reply, so many seconds after [`OLD_MS`].
pub(crate) fn post(user: &str, second: u64, message: &str, more: Value) -> Value {
    with(json!({"user": user, "message": message, "create_at": OLD_MS + second * 1_000}), more)
}

impl Mattermost {
    pub(crate) fn new() -> Self {
        let export = Self { lines: Vec::new(), files: Vec::new() }.line("version", json!(1));
        let team = json!({"name": "team", "display_name": "Team", "type": "O", "allow_open_invite": true});
        export.line("team", team).channel("hall", "O").channel("board", "P")
    }

    pub(crate) fn line(mut self, kind: &str, record: Value) -> Self {
        self.lines.push(json!({"type": kind, kind: record}));
        self
    }

    pub(crate) fn channel(self, name: &str, kind: &str) -> Self {
        self.line("channel", json!({"team": "team", "name": name, "display_name": name, "type": kind}))
    }

    pub(crate) fn user(self, name: &str, channels: &[&str], more: Value) -> Self {
        let teams =
            json!([{"name": "team", "channels": Vec::from_iter(channels.iter().map(|name| json!({"name": name})))}]);
        self.line("user", with(json!({"username": name, "roles": "system_user", "teams": teams}), more))
    }

    pub(crate) fn post(self, channel: &str, post: Value) -> Self {
        self.line("post", with(post, json!({"team": "team", "channel": channel})))
    }

    pub(crate) fn direct(self, members: &[&str], post: Value) -> Self {
        self.line("direct_post", with(post, json!({"channel_members": members})))
    }

    pub(crate) fn file(mut self, path: &str, content: &str) -> Self {
        self.files.push((format!("data/{path}"), content.to_owned()));
        self
    }

    /// `count` posts, some with a reply, a reaction or a file.
    pub(crate) fn busy(count: u64) -> Self {
        let mut export = Self::new().user("ann", &["hall", "board"], json!({})).user("bob", &["hall"], json!({}));
        for number in 0..count {
            let mut more = json!({});
            if number % 10 == 0 {
                more["replies"] = json!([post("bob", number + 25, "a reply", json!({}))]);
                more["reactions"] = json!([{"user": "bob", "emoji_name": "+1", "create_at": OLD_MS}]);
            }
            if number % 400 == 0 {
                more["attachments"] = json!([{"path": format!("{number}.txt")}]);
                export = export.file(&format!("{number}.txt"), &format!("file {number}"));
            }
            export = export.post(
                if number % 3 == 0 { "board" } else { "hall" },
                post("ann", number, &format!("post n{number}"), more),
            );
        }
        export
    }

    pub(crate) fn jsonl(&self) -> String {
        self.lines.iter().map(|line| line.to_string() + "\n").collect()
    }

    pub(crate) fn zip(&self) -> NamedTempFile {
        zip_of([("import.jsonl".to_owned(), self.jsonl())].into_iter().chain(self.files.clone()))
    }
}

/// A message of Slack, so many seconds after [`OLD_MS`].
pub(crate) fn slack_message(user: &str, second: u64, text: &str, more: Value) -> Value {
    with(json!({"type": "message", "user": user, "ts": slack_ts(second), "text": text}), more)
}

pub(crate) fn slack_ts(second: u64) -> String {
    format!("{}.000100", OLD_MS / 1_000 + second)
}

/// How many cases of a rule a report has under losses.
pub(crate) fn lost(report: &Value, rule: &str) -> u64 {
    report["ledger"]["losses"][rule]["count"].as_u64().unwrap_or(0)
}

pub(crate) fn zip_of(files: impl IntoIterator<Item = (String, impl AsRef<[u8]>)>) -> NamedTempFile {
    let mut zip = zip::ZipWriter::new(NamedTempFile::new().unwrap());
    for (name, content) in files {
        zip.start_file(name, zip::write::SimpleFileOptions::default()).unwrap();
        zip.write_all(content.as_ref()).unwrap();
    }
    zip.finish().unwrap()
}

/// The report of a successful run, whose counts must add up.
pub(crate) fn report(run: &Finished) -> Value {
    let report = run.expect(0).json()["report"].take();
    for tally in ["people", "channels", "messages", "other"].map(|name| &report["ledger"][name]) {
        let findings = ["skipped", "failed"].into_iter().flat_map(|name| tally[name].as_object().unwrap().values());
        let sum: u64 =
            findings.map(|one| &one["count"]).chain([&tally["imported"]]).map(|count| count.as_u64().unwrap()).sum();
        assert_eq!(tally["input"], sum, "{report}");
    }
    report
}

impl Server {
    pub(crate) async fn try_import(&self, archive: &std::path::Path, flags: &[&str]) -> Finished {
        self.command(&[&["import", text(archive), "--yes", "--json"], flags].concat()).run().await
    }

    /// Imports an export after a dry run, which must predict the report.
    pub(crate) async fn import(&self, export: &Mattermost, flags: &[&str]) -> Value {
        self.import_zip(&export.zip(), flags).await
    }

    pub(crate) async fn import_zip(&self, zip: &NamedTempFile, flags: &[&str]) -> Value {
        let preview = report(&self.try_import(zip.path(), &[flags, &["--dry-run"]].concat()).await);
        let done = report(&self.try_import(zip.path(), flags).await);
        assert_eq!((&preview["ledger"], &preview["additions"]), (&done["ledger"], &done["additions"]));
        done
    }

    pub(crate) async fn finish_import(&self) {
        self.command(&["import", "finish", "--yes"]).run().await.expect(0);
    }

    /// Gives an imported account a password, and signs in.
    pub(crate) async fn imported_person(&self, username: &str) -> Person {
        let (list, all) = (NamedTempFile::new().unwrap(), self.command(&["import", "accounts"]).run().await.stdout);
        let own = all.lines().find(|line| line.starts_with(&format!("\"{username}\","))).unwrap();
        std::fs::write(&list, [all.lines().next().unwrap(), own].join("\n")).unwrap();
        let result =
            self.command(&["user", "import", text(list.path()), "--new-passwords", "--json"]).run().await.json();
        let first = result["people"][0]["password"].as_str().unwrap();
        let person = Person::from_answer(&self.api(), &log_in(&self.api(), username, first).await.json());
        let changed =
            person.api.post("/me/password", json!({"current_password": first, "new_password": PASSWORD})).await;
        assert!(changed.status < 300, "{changed}");
        person
    }
}

impl Person {
    /// This person's conversations by name. A direct message has the name "".
    pub(crate) async fn conversations(&self) -> BTreeMap<String, Value> {
        let page = self.api.get("/channels").await.expect(200);
        let named = |entry: &Value| (entry["channel"]["name"].as_str().unwrap().to_owned(), entry.clone());
        page["items"].as_array().unwrap().iter().map(named).collect()
    }

    pub(crate) async fn conversation(&self, name: &str) -> String {
        self.conversations().await[name]["channel"]["id"].as_str().unwrap().to_owned()
    }

    /// The texts of a conversation or thread. That of a deleted message is empty.
    pub(crate) async fn bodies(&self, stream: &str) -> Vec<String> {
        self.history(stream).await.iter().map(|message| message["body"].as_str().unwrap().to_owned()).collect()
    }

    /// Waits until a search gives exactly these texts, in this order.
    pub(crate) async fn until_found(&self, query: &str, texts: &[&str]) {
        until(&format!("{query} finds {texts:?}"), async || {
            let page = self.api.get(&format!("/search?q={}", query.replace(' ', "%20"))).await.json();
            page["items"].as_array()?.iter().map(|hit| &hit["message"]["body"]).eq(texts.iter()).then_some(())
        })
        .await;
    }
}

impl Export {
    /// Its records in a fixed order, with names in place of IDs. `untimed` people and channels lose their creation time.
    pub(crate) fn without_ids(&self, untimed: impl Fn(&Value) -> bool) -> Vec<String> {
        fn replace(value: &mut Value, names: &BTreeMap<String, Value>) {
            match value {
                Value::String(id) => *value = names.get(id).unwrap_or(value).clone(),
                Value::Array(items) => items.iter_mut().for_each(|item| replace(item, names)),
                Value::Object(fields) => {
                    for link in fields.get_mut("links").map_or(Vec::new(), |links| {
                        links
                            .as_array_mut()
                            .unwrap()
                            .iter_mut()
                            .map(|link| (link["channel"].take(), link["url"].take()))
                            .collect()
                    }) {
                        fields["text"] =
                            fields["text"].as_str().unwrap().replacen(link.1.as_str().unwrap(), "(link)", 1).into();
                    }
                    if let Some(data) = fields.get_mut("data") {
                        *data = serde_json::from_str(data.as_str().unwrap()).unwrap();
                    }
                    for (name, field) in fields {
                        replace(field, names);
                        if matches!(name.as_str(), "members" | "people" | "confirmations" | "added_people") {
                            field.as_array_mut().unwrap().sort_by_key(Value::to_string);
                        }
                    }
                }
                _ => {}
            }
        }
        let id = |record: &Value| record["id"].as_str().unwrap().to_owned();
        let mut records = self.records("people");
        let mut names = BTreeMap::from_iter(records.iter().map(|person| (id(person), person["username"].clone())));
        for mut channel in self.records("channels") {
            let has_messages = self.parts.contains_key(&format!("messages/{}.jsonl", id(&channel)));
            let messages = if has_messages { self.messages(&id(&channel)) } else { Vec::new() };
            names.extend(messages.iter().enumerate().map(|(number, message)| (id(message), json!(number))));
            (channel["id"], channel["messages"]) = (Value::Null, json!(messages));
            records.push(channel);
        }
        for record in &mut records {
            replace(record, &names);
            if untimed(record) {
                record["created_ms"] = Value::Null;
            }
        }
        let files = self.parts.keys().filter(|name| name.starts_with("files/")).cloned();
        let mut lines = Vec::from_iter(records.iter().map(Value::to_string).chain(files));
        lines.sort();
        lines
    }
}
