//! Files while the server is killed: what was acknowledged with a message is whole, and nothing is left of what no message has.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, SystemTime};

use crate::support::files::{FileSender, read};
use crate::support::random::Random;
use crate::support::server::free_port;
use crate::support::{Call, Options, Server, until};

/// How often the server is killed.
const KILLS: usize = 15;
const SEED: u64 = 20_261_220;

/// The contents that lie in the store.
fn contents(blobs: &Path) -> Vec<PathBuf> {
    let mut waiting = vec![blobs.to_owned()];
    let mut found = Vec::new();
    while let Some(folder) = waiting.pop() {
        for entry in std::fs::read_dir(folder).unwrap() {
            let path = entry.unwrap().path();
            let name = path.file_name().unwrap().to_str().unwrap();
            if path.is_dir() && name.len() == 2 {
                waiting.push(path);
            } else if name.len() == 64 {
                found.push(path);
            }
        }
    }
    found
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn kills_lose_no_file_and_leave_none_over() {
    let mut options = Options::plain();
    options.site.port = free_port();
    let (mut server, owner) = Server::start_set_up(options).await;
    let channel = owner.channel("private", &[]).await;
    let (end, ended) = tokio::sync::watch::channel(false);
    let count = Arc::new(AtomicUsize::new(0));
    let senders: Vec<_> = (0..3)
        .map(|number| {
            let mut sender = FileSender::new(vec![owner.api.clone()], &channel, SEED + number);
            let (ended, count) = (ended.clone(), count.clone());
            tokio::spawn(async move {
                let mut sent = Vec::new();
                while !*ended.borrow() {
                    sent.push(sender.send().await);
                    count.fetch_add(1, Ordering::Relaxed);
                }
                (sent, sender.resumed)
            })
        })
        .collect();
    let mut random = Random::new(SEED, 1);
    for _ in 0..KILLS {
        tokio::time::sleep(Duration::from_millis(random.between(30, 500))).await;
        server.kill9();
        server.start_again().await;
    }
    // On a busy machine few arrive between two kills.
    until("enough files are sent", async || (count.load(Ordering::Relaxed) > KILLS).then_some(())).await;
    end.send_replace(true);
    let (mut sent, mut resumed) = (Vec::new(), 0);
    for sender in senders {
        let (own, own_resumed) = sender.await.unwrap();
        sent.extend(own);
        resumed += own_resumed;
    }
    assert!(sent.len() > KILLS && resumed > 0, "{} files, {resumed} uploads went on", sent.len());
    for (message, content) in &sent {
        let answer = read(&owner.api, &channel, message).await;
        assert!(answer.status == 200 && answer.body == content, "{message}");
    }

    // All messages go; their contents a day later, those of uploads without a message too.
    for (message, _) in &sent {
        let place = format!("/api/v1/channels/{channel}/messages/{}", message["seq"]);
        owner.api.send(Call::new("DELETE", &place).if_match(1)).await.expect(200);
    }
    server.stop().await;
    let blobs = server.data().join("blobs");
    let left = contents(&blobs);
    assert!(left.len() >= sent.len() / 2, "{} contents", left.len());
    for path in left {
        let file = std::fs::File::options().write(true).open(path).unwrap();
        file.set_modified(SystemTime::now() - Duration::from_secs(26 * 3_600)).unwrap();
    }
    server.start_again().await;
    until("no content is left", async || contents(&blobs).is_empty().then_some(())).await;
    server.stop().await;
}
