//! NATS and Redis as carriers.

use holdfast_brokers::Purpose;
use serde_json::{Value, json};

use crate::support::brokers::{Broker, SECRET};
use crate::support::sites::{Site, send_many, text, texts};
use crate::support::until;

pub(super) async fn link(from: &Site, to: &Site, broker: &Broker) {
    let (flag, url, ca) = (format!("--{}", broker.kind), broker.url(), broker.ca());
    let arguments =
        ["site", "link", to.name, &flag, &url, "--username", "beijing", "--password-stdin", "--ca", text(&ca)];
    from.server.command(&arguments).input(&format!("{SECRET}\r\n")).run().await.expect(0);
}

async fn sites_agree_although_the_broker_is_killed_and_emptied(kind: &'static str) {
    let (mut broker, (first, owner, channel)) = tokio::join!(Broker::start(kind), Site::first());
    let second = first.invite("Guangzhou", &[]).await;
    link(&first, &second, &broker).await;
    assert_eq!(first.ok(&["test", second.name]).await["items"][1]["code"], "link_silent");
    link(&second, &first, &broker).await;
    first.sync(&second).await;
    let (there, prefix) = (second.sign_in(&owner).await, second.status().await.unwrap()["site"]["file_prefix"].take());
    let (stream, mut count) = (format!("holdfast-{}from0-packets", prefix.as_str().unwrap()), 1);
    for is_killed in [true, false] {
        // The receiver stands still, so that the broker certainly holds packets.
        send_many(&there, &channel, 100).await;
        second.server.pause();
        send_many(&owner, &channel, 1_000).await;
        let client = broker.client().await;
        let packets = client.open(&stream, Purpose::Receive).await.unwrap();
        until("packets wait in the broker", async || (packets.count().await.unwrap() > 5).then_some(())).await;
        if is_killed {
            broker.kill9();
            first.alarm("site_unreachable").await;
            broker.restart_empty().await;
        } else {
            let stolen = packets.take(64).await.unwrap();
            assert!(
                !stolen.is_empty()
                    && stolen.iter().all(|packet| packet.windows(14).any(|bytes| bytes == b"age-encryption"))
            );
            packets.append(vec!["no packet".into()]).await.unwrap();
        }
        second.server.resume();
        count += 1_100;
        let (mut north, mut south) = (texts(&owner, &channel, count).await, texts(&there, &channel, count).await);
        north.sort();
        south.sort();
        assert!(north.len() == count && north == south);
    }
    assert!(second.alarm("site_refused").await.contains("packet_damaged"));
    super::large::pass(&first, &second, (&owner, &channel), 5_000_000).await;
    first.sync(&second).await;
    let shown = json!([first.status().await, owner.audited("site.link").await, first.server.stderr()]);
    assert!(shown.to_string().contains("beijing") && !shown.to_string().contains(SECRET));
    assert_eq!(first.ok(&["test", second.name]).await["items"].as_array().unwrap().len(), 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn sites_agree_although_redis_is_killed_and_emptied() {
    sites_agree_although_the_broker_is_killed_and_emptied("redis").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn sites_agree_although_nats_is_killed_and_emptied() {
    sites_agree_although_the_broker_is_killed_and_emptied("nats").await;
}

pub(super) fn codes(checks: &Value) -> String {
    println!("{checks}");
    Vec::from_iter(checks["items"].as_array().unwrap().iter().map(|check| &check["code"].as_str().unwrap()[7..]))
        .join(" ")
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_test_names_what_is_wrong() {
    let (first, owner, _) = Site::first().await;
    first.invite("Guangzhou", &[]).await;
    let redis = [
        ("noeviction", "allkeys-lru", "ok evicts", "ok evicts"),
        ("appendfsync always", "", "ok", "ok not_durable"),
        ("+config|get", "", "ok settings_unknown", "ok settings_unknown"),
        ("+xadd", "", "permission", "permission"),
    ];
    let nats = [
        ("host", "host", "ok", "ok not_durable"),
        ("host", "max_payload: 64KB\nhost", "message_size", "message_size"),
        ("jetstream", "# jetstream", "unsupported", "unsupported"),
        ("user: beijing", "permissions: {publish: \"$JS.>\"}, user: beijing", "permission", "permission"),
    ];
    for (kind, changes) in [("redis", redis), ("nats", nats)] {
        let mut broker = Broker::start(kind).await;
        let right = broker.settings();
        let test = async |changed: Value| {
            let mut settings = right.clone();
            settings.as_object_mut().unwrap().extend(changed.as_object().unwrap().clone());
            let request = json!({"site": "Guangzhou", "link": {"carrier": kind, "broker": settings}});
            codes(&owner.api.post("/admin/sites/test", request).await.expect(200))
        };
        assert_eq!(test(json!({"password": "wrong"})).await, "password");
        assert_eq!(test(json!({"username": "", "password": ""})).await, "password");
        assert_eq!(test(json!({"ca_pem": ""})).await, "certificate");
        assert_eq!(test(json!({"url": broker.url().replace("127.0.0.1", "localhost")})).await, "certificate");
        assert_eq!(test(json!({"url": format!("127.0.0.1:{}", broker.port), "ca_pem": ""})).await, "address");
        for (old, new, for_sites, for_feed) in changes {
            broker.restart(|settings| settings.replace(old, new)).await;
            assert_eq!(test(json!({})).await, for_sites, "{old}");
            assert_eq!(
                codes(&owner.api.post("/admin/feed/test", json!({"broker": right})).await.expect(200)),
                for_feed,
                "{old}"
            );
        }
        broker.kill9();
        assert_eq!(test(json!({})).await, "address");
    }
}
