//! Removed text leaves every disk, nothing else does, and the status says so only when it is true.

mod nodes;
mod restores;
mod rewrite;
mod single;

use std::path::Path;
use std::time::Duration;

use serde_json::{Value, json};

use crate::support::load::Senders;
use crate::support::{Options, Person, files, residue, until};

const SENDERS: Senders = Senders { ws: 1, http: 1, gap: Duration::from_millis(50) };

/// A scrub waits for the indexer, which a busy machine starves. So only some tests have one.
fn without_index() -> Options {
    Options { env: vec![("HOLDFAST_SEARCH_INDEX".to_owned(), "false".to_owned())], ..Options::plain() }
}

/// A word in a message, an earlier version of it, and a file's name and content.
struct Secret {
    word: String,
    edited: Value,
    file: Value,
}

impl Secret {
    async fn send(person: &Person) -> Self {
        let (word, channel) = (residue::word(), person.channel("public", &[]).await);
        // Long enough to be compressed.
        let text = format!("{word} {}", "a confidential plan ".repeat(40));
        let edited = person.say(&channel, &text).await;
        person.change(&edited, Some(&format!("second {word}"))).await;
        let file = files::send_file(person, &channel, &format!("{word}.txt"), text.as_bytes()).await;
        person.say(&channel, "this stays").await;
        Self { word, edited, file }
    }

    async fn until_in(&self, data: &Path, folders: &[&str]) {
        for folder in folders {
            until(&format!("the word is in {folder}"), async || residue::find(&data.join(folder), &self.word).pop())
                .await;
        }
    }

    async fn delete(&self, person: &Person) {
        let path = format!("/channels/{}/messages/{}", self.edited["channel_id"].as_str().unwrap(), self.edited["seq"]);
        assert!(person.api.delete_version(&path, 2).await.status < 300);
        person.change(&self.file, None).await;
    }
}

async fn start(admin: &Person) {
    admin.api.post("/admin/scrub", json!({})).await.expect(202);
}

/// Waits until the places of one kind have these reasons, in order. A clean one counts as `clean`.
async fn until_reasons(admin: &Person, kind: &str, wanted: &[&str]) -> Value {
    let mut last = Value::Null;
    until(&format!("the {kind} are {wanted:?}"), async || {
        let status = admin.api.get("/admin/scrub").await.json();
        if std::mem::replace(&mut last, status[kind].clone()) != status[kind] {
            eprintln!("{last}");
        }
        let reasons = last.as_array()?.iter().map(|place| place["reason"].as_str().unwrap_or("clean"));
        reasons.eq(wanted.iter().copied()).then_some(status)
    })
    .await
}
