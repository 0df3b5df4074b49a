//! Random faults while files are sent: nodes are killed, paused and switched, and standbys are replaced by empty machines.
//!
//! Invariant: whenever the status says "protected", losing either node loses no acknowledged message or file. So each round ends by destroying
//! one node at the first moment at which either of them says so.
//!
//! `HOLDFAST_FILE_FAULT_ROUNDS` and `HOLDFAST_FILE_FAULT_SEED` give more and other rounds.

use serde_json::Value;

use crate::support::files::{FileSender, read, stored_at};
use crate::support::pair::{join, other};
use crate::support::random::Random;
use crate::support::{Pair, PairOptions, until};

/// Acknowledged messages, with the contents of their files.
type Sent = Vec<(Value, Vec<u8>)>;

fn setting(name: &str, default: u64) -> u64 {
    std::env::var(name).ok().and_then(|text| text.parse().ok()).unwrap_or(default)
}

async fn send(nodes: Vec<crate::support::Api>, channel: String, (seed, count): (u64, usize)) -> Sent {
    let (mut sender, mut sent) = (FileSender::new(nodes, &channel, seed), Vec::new());
    for _ in 0..count {
        sent.push(sender.send().await);
    }
    sent
}

/// Sends files while one random fault happens.
async fn send_through_a_fault(pair: &mut Pair, active: usize, random: &mut Random) -> Sent {
    let nodes = vec![pair.api(active, &pair.owner), pair.api(other(active), &pair.owner)];
    let sending = tokio::spawn(send(nodes, pair.channel.clone(), (random.next(), 4)));
    tokio::time::sleep(std::time::Duration::from_millis(random.between(0, 200))).await;
    let (victim, fault) = (usize::from(random.next() % 2 == 1), random.next() % 3);
    match fault {
        0 => pair.nodes[victim].kill9(),
        1 => pair.nodes[other(active)].stop().await,
        // It may be refused: files may be on their way.
        _ => drop(pair.api(active, &pair.owner).post("/admin/pair/switchover", serde_json::json!({})).await),
    }
    let sent = sending.await.unwrap();
    for node in &mut pair.nodes {
        if !node.runs() {
            node.start_again().await;
        }
    }
    sent
}

/// Waits until a node says "protected", and returns at once.
async fn first_protected(pair: &Pair, node: usize) {
    pair.until_status(node, "it says protected", |status| {
        status["summary"].as_str().is_some_and(|text| text.starts_with("protected"))
    })
    .await;
}

/// Destroys a node, checks that the other has everything, and gives that one an empty standby.
async fn lose_and_replace(pair: &mut Pair, lost: usize, sent: &mut Sent) {
    pair.nodes[lost].kill9();
    let left = other(lost);
    for (message, _) in &*sent {
        assert!(stored_at(pair.nodes[left].data(), message).exists(), "node {left} lacks the file of {message}");
    }
    pair.is_active(left).await;
    let reader = pair.person(left, &pair.owner);
    for (message, content) in &*sent {
        assert!(read(&reader.api, &pair.channel, message).await.body == content, "{message}");
    }
    pair.nodes[left].command(&["pair", "leave", "--yes"]).run().await.expect(0);
    sent.extend(send(vec![reader.api], pair.channel.clone(), (sent.len() as u64, 2)).await);
    pair.nodes[lost] = join(&pair.nodes[left], PairOptions::default().server(lost)).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn whenever_the_pair_says_protected_either_node_may_be_lost() {
    let seed = setting("HOLDFAST_FILE_FAULT_SEED", 1);
    let (mut pair, mut sent, mut random) =
        (Pair::start(PairOptions::default()).await, Sent::new(), Random::new(seed, 0));
    for round in 0..setting("HOLDFAST_FILE_FAULT_ROUNDS", 6) {
        eprintln!("seed {seed}, round {round}: {} files", sent.len());
        // In every other round the standby is the new one, straight from its joining.
        if round % 2 == 0 {
            let active = pair.protected().await;
            sent.extend(send_through_a_fault(&mut pair, active, &mut random).await);
        }
        first_protected(&pair, usize::from(random.next() % 2 == 1)).await;
        lose_and_replace(&mut pair, usize::from(random.next() % 2 == 1), &mut sent).await;
    }
    let active = pair.protected().await;
    let count =
        async || (pair.person(active, &pair.owner).history(&pair.channel).await.len() == sent.len()).then_some(());
    until("each message is there once", count).await;
    pair.finish().await;
}
