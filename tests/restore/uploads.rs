//! Backups are made while people upload files, and restored to random moments: every message that comes back has its whole file.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use serde_json::json;

use crate::restore::restore;
use crate::support::backup::back_up_on;
use crate::support::files::{FileSender, read};
use crate::support::people::log_in;
use crate::support::random::Random;
use crate::support::{Options, PASSWORD, Person, Server, until};

const SEED: u64 = 20_261_225;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn backups_amid_uploads_have_the_files_of_their_messages() {
    let (repository, place) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let channel = owner.channel("private", &[]).await;
    let target = json!({"place": {"kind": "directory", "path": repository.path()}});
    owner.api.put("/admin/backups/targets/disk", target).await.expect(200);
    let sent = Arc::new(Mutex::new(BTreeMap::new()));
    let (end, ended) = tokio::sync::watch::channel(false);
    let senders = [1, 2].map(|number| {
        let mut sender = FileSender::new(vec![owner.api.clone()], &channel, SEED + number);
        let (sent, ended) = (sent.clone(), ended.clone());
        tokio::spawn(async move {
            while !*ended.borrow() {
                let (message, content) = sender.send().await;
                sent.lock().unwrap().insert(message["seq"].as_u64().unwrap(), blake3::hash(&content));
            }
        })
    });
    let count = || sent.lock().unwrap().len();
    // Each with how many messages were acknowledged before it began.
    let mut backups = Vec::new();
    for full in [true, false, false] {
        let before = count();
        let acknowledged = until("more files are sent", async || Some(count()).filter(|now| *now > before + 3)).await;
        let job = back_up_on(&owner.api, "disk", full).await;
        backups.push((job["outcome"]["backup"].as_str().unwrap().to_owned(), acknowledged));
    }
    end.send_replace(true);
    for sender in senders {
        sender.await.unwrap();
    }
    server.stop().await;

    let comes_back = async |option: &str, value: &str, at_least: usize| {
        let data = tempfile::tempdir_in(place.path()).unwrap().keep().join("data");
        let report = restore(repository.path(), &data).argument(option).argument(value).run().await.json();
        let mut restored = Server::start(Options::plain().data(&data)).await;
        let answer = log_in(&restored.api(), &owner.username, PASSWORD).await.expect(200);
        let owner = Person::from_answer(&restored.api(), &answer);
        let history = owner.history(&channel).await;
        assert!(history.len() >= at_least, "{option} {value}: {} of {at_least} messages", history.len());
        for message in history {
            let content = blake3::hash(&read(&owner.api, &channel, &message).await.body);
            assert_eq!(content, sent.lock().unwrap()[&message["seq"].as_u64().unwrap()], "{option} {value}: {message}");
        }
        restored.stop().await;
        report["index"].as_u64().unwrap()
    };
    let first = comes_back("--backup", &backups[0].0, backups[0].1).await;
    let last = comes_back("--backup", &backups[2].0, backups[2].1).await;
    let mut random = Random::new(SEED, 0);
    for _ in 0..2 {
        comes_back("--to-index", &random.between(first, last).to_string(), backups[0].1).await;
    }
}
