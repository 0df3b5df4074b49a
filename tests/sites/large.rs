//! The largest message and a 1 GiB file on each carrier. They take minutes: `make test-large-files`.

use std::time::{Duration, Instant};

use holdfast::limits::MESSAGE_BYTES_MAX;

use super::gateways::Gateway;
use crate::support::brokers::Broker;
use crate::support::sites::Site;
use crate::support::{Person, files};

const GIB: usize = 1 << 30;
/// How long the file may take on any carrier.
const TIMEOUT: Duration = Duration::from_secs(600);

/// Both messages, and when they were sent.
type Sent = ([serde_json::Value; 2], Instant);

/// Sends the longest text and a file that does not compress.
async fn send(owner: &Person, channel: &str, bytes: usize) -> Sent {
    let longest = owner.say(channel, &("长".repeat(MESSAGE_BYTES_MAX / 3) + "x")).await;
    let (upload, mut random) =
        (files::begin(&owner.api, "large.bin", bytes).await, blake3::Hasher::new().finalize_xof());
    for offset in (0..bytes).step_by(8 << 20) {
        let mut chunk = vec![0; (bytes - offset).min(8 << 20)];
        random.fill(&mut chunk);
        assert!(files::append(&owner.api, &upload, (offset, &chunk)).await.status < 300);
    }
    ([longest, files::send_uploads(owner, channel, &[&upload]).await.expect(201)], Instant::now())
}

/// Checks that both arrive whole, and prints the time and the peak memory.
async fn arrive(from: &Site, to: &Site, (owner, channel): (&Person, &str), ([longest, large], started): Sent) {
    let [original, copy] = [from, to].map(|site| files::stored_at(site.server.data(), &large));
    while !copy.exists() {
        assert!(started.elapsed() < TIMEOUT, "the file does not arrive: {:?}", to.status().await);
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    println!(
        "{:.0?}; peak MiB of sender and receiver: {:?}",
        started.elapsed(),
        [from, to].map(|site| site.server.peak_rss_kib() >> 10)
    );
    let hash = |path| blake3::Hasher::new().update_reader(std::fs::File::open(path).unwrap()).unwrap().finalize();
    assert_eq!(hash(original), hash(copy));
    let history = to.sign_in(owner).await.history(channel).await;
    assert!(history.iter().any(|message| message["id"] == longest["id"] && message["body"] == longest["body"]));
}

pub(super) async fn pass(from: &Site, to: &Site, (owner, channel): (&Person, &str), bytes: usize) {
    arrive(from, to, (owner, channel), send(owner, channel, bytes).await).await;
}

/// `link` returns what has to stay alive.
async fn a_gibibyte_passes<T>(link: impl AsyncFnOnce(&Site, &Site) -> T) {
    let (first, owner, channel) = Site::first().await;
    let (second, sent) = (first.invite("Guangzhou", &[]).await, send(&owner, &channel, GIB).await);
    let _carrier = link(&first, &second).await;
    arrive(&first, &second, (&owner, &channel), sent).await;
}

async fn by_broker(kind: &'static str) {
    let broker = Broker::start(kind).await;
    a_gibibyte_passes(async |one, other| {
        tokio::join!(super::brokers::link(one, other, &broker), super::brokers::link(other, one, &broker))
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn direct() {
    a_gibibyte_passes(Site::dial).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn stick() {
    a_gibibyte_passes(async |one, other| {
        for (from, to) in [(one, other), (other, one), (one, other)] {
            from.carry_within(to, TIMEOUT).await;
        }
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn redis() {
    by_broker("redis").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nats() {
    by_broker("nats").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn faulty_folder() {
    a_gibibyte_passes(Gateway::link_two_way).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn faulty_one_way_gateway() {
    let gateway = Gateway::start(10);
    a_gibibyte_passes(async |one, other| gateway.link_one_way(one, other, "1,2,3,4,5,6,7,8,9,10").await).await;
}
