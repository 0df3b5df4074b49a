//! Links and the change feed through a NATS cluster and through Redis Sentinel.

use std::collections::BTreeSet;

use holdfast::core::broker::Broker;
use holdfast::core::command::Command;
use holdfast::core::feed::row::{Action as FeedAction, FeedSettings};
use holdfast::core::sites::commands::{Action, SetLink};
use holdfast::core::sites::row::Link;
use holdfast_brokers::{Client, Purpose};
use serde_json::{Value, json};

use super::broker_servers::{SENTINEL_SECRET, Servers, credentials};
use super::brokers::codes;
use crate::support::brokers::SECRET;
use crate::support::people::Person;
use crate::support::sites::{Site, send_many, texts};
use crate::support::until;

/// Two sites and their broker. The first one pushes its feed.
struct Company {
    servers: Servers,
    sites: [Site; 2],
    owner: Person,
    channel: String,
    /// The right secrets, as the API takes them.
    secrets: Value,
}

impl Company {
    async fn start(servers: impl Future<Output = Servers>) -> Self {
        let (servers, (first, owner, channel)) = tokio::join!(servers, Site::first());
        let (second, secrets) =
            (first.invite("Guangzhou", &[]).await, json!({"client_key_pem": servers.read("client.key")}));
        Self { servers, sites: [first, second], owner, channel, secrets }
    }

    /// Sets both ends of the link, and the feed. A word with `@` is a file.
    async fn set(&self, flags: &str) {
        for (site, command) in [(0, "site link Guangzhou"), (1, "site link 北京"), (0, "feed on")] {
            let line = format!("{command} {flags} --ca @ca.pem --client-cert @client.pem --client-key @client.key");
            let words = Vec::from_iter(line.split(' ').map(|word| word.replace('@', &self.servers.path(""))));
            let words = Vec::from_iter(words.iter().map(String::as_str));
            self.sites[site].server.command(&words).input(SECRET).run().await.expect(0);
        }
    }

    async fn feed(&self) -> Value {
        self.owner.api.get("/admin/feed/settings").await.expect(200)
    }

    /// The codes of a test of the link with changed settings, or the field that is refused.
    async fn test(&self, changed: Value) -> String {
        let mut broker = self.feed().await["broker"].take();
        for fields in [&self.secrets, &changed] {
            broker.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
        }
        let carrier = if self.servers.reader().is_redis() { "redis" } else { "nats" };
        let request = json!({"site": "Guangzhou", "link": {"carrier": carrier, "broker": broker}});
        let answer = self.owner.api.post("/admin/sites/test", request).await.json();
        answer["field"].as_str().map_or_else(|| codes(&answer), |field| format!("invalid {field}"))
    }

    async fn until_tested(&self, expected: &str) {
        until(expected, async || (self.test(json!({})).await == expected).then_some(())).await;
    }

    async fn test_feed(&self) -> String {
        codes(&self.owner.api.post("/admin/feed/test", json!({})).await.expect(200))
    }

    async fn assert_tests(&self, cases: &[(Value, &str)]) {
        let [certificate, key] = ["stranger.pem", "stranger.key"].map(|name| self.servers.read(name));
        let common = [
            (json!({"client_cert_pem": null, "client_key_pem": null}), "client_certificate"),
            (json!({"client_cert_pem": certificate, "client_key_pem": key}), "client_certificate"),
            (json!({"client_key_pem": key}), "invalid client_key_pem"),
            (json!({"client_cert_pem": certificate + &key}), "invalid client_cert_pem"),
            (json!({"url": self.servers.urls[0], "client_key_pem": null}), "invalid client_key_pem"),
        ];
        for (changed, expected) in common.iter().chain(cases) {
            assert_eq!(self.test(changed.clone()).await, *expected, "{changed}");
        }
    }

    async fn assert_nothing_is_lost(&mut self, fault: impl FnOnce(&mut Servers)) {
        // This sends the settings back without their secrets.
        self.sites[0].server.command(&["feed", "on", "--keep-days", "3"]).run().await.expect(0);
        self.sites[0].sync(&self.sites[1]).await;
        let there = self.sites[1].sign_in(&self.owner).await;
        send_many(&self.owner, &self.channel, 100).await;
        until("the feed is pushed", async || (self.feed().await["lag_seconds"] == 0).then_some(())).await;
        fault(&mut self.servers);
        for sender in [&self.owner, &there] {
            send_many(sender, &self.channel, 100).await;
        }
        for reader in [&self.owner, &there] {
            assert_eq!(texts(reader, &self.channel, 301).await.len(), 301);
        }
        let mut pushed = BTreeSet::new();
        until("the broker has every event", async || {
            let client = Client::connect(&self.servers.reader()).await.ok()?;
            for event in client.open("holdfast-feed", Purpose::Receive).await.ok()?.take(500).await.ok()? {
                pushed.extend(serde_json::from_slice::<Value>(&event).unwrap()["data"]["message"]["seq"].as_u64());
            }
            (2..=301).all(|seq| pushed.contains(&seq)).then_some(())
        })
        .await;
    }

    async fn assert_no_secret_is_shown(&self) {
        let audit = [self.owner.audited("site.link").await, self.owner.audited("feed.update").await];
        let shown =
            json!([self.sites[0].status().await, self.feed().await, audit, self.sites[0].server.stderr()]).to_string();
        assert!(shown.contains("has_client_cert"));
        for secret in self.secrets.as_object().unwrap().values() {
            assert!(secret.as_str().unwrap().lines().all(|line| line.is_empty() || !shown.contains(line)), "{shown}");
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_link_and_the_feed_survive_the_loss_of_a_nats_server() {
    let mut company = Company::start(Servers::nats()).await;
    let urls = company.servers.urls.clone();
    company.secrets["credentials"] = company.servers.read("user.creds").into();
    // The feed's stream gets the defaults, and those of the link begin with one replica, as release 0.2.0 leaves them.
    until("the stream is created", async || {
        Client::connect(&company.servers.reader()).await.ok()?.open("holdfast-feed", Purpose::Feed).await.ok().map(drop)
    })
    .await;
    let flags = format!("--nats {} --credentials @user.creds", urls[..3].join(","));
    company.set(&format!("{flags} --replicas 1")).await;
    company.until_tested("ok not_replicated").await;
    company.sites[0].sync(&company.sites[1]).await;
    let leads = |line: &str| line.contains("new stream leader") && line.contains("-packets");
    let leader = (0..3).find(|number| company.servers.log(*number).lines().any(leads)).unwrap();
    assert_eq!(company.test_feed().await, "ok stream_limit");
    let cases = [
        (json!({"url": urls[0]}), "ok not_replicated single_url"),
        (json!({"url": urls[3], "replicas": 3}), "capacity"),
        (json!({"url": urls[3], "max_bytes": 1_u64 << 40}), "capacity"),
        (json!({"url": urls[2..].join(",")}), "unsupported"),
        (json!({"max_bytes": 50 << 20}), "ok not_replicated stream_differs"),
        (json!({"credentials": credentials(&nkeys::KeyPair::new_account())}), "credentials"),
        (json!({"credentials": "no file"}), "invalid credentials"),
        (json!({"url": urls[0], "credentials": null}), "invalid credentials"),
        (json!({"replicas": 6}), "invalid replicas"),
        (json!({"max_bytes": 1_000}), "invalid max_bytes"),
    ];
    company.assert_tests(&cases).await;
    company.set(&format!("{flags} --replicas 3 --stream-limit 50")).await;
    company.until_tested("ok").await;
    let checks = company.owner.api.post("/admin/feed/test", json!({})).await.expect(200);
    assert!(checks.to_string().contains("1073741824 bytes"), "a limit is never lowered");
    company.assert_nothing_is_lost(|servers| servers.kill9(leader)).await;
    until("the test warns", async || company.test(json!({})).await.ends_with("server_down").then_some(())).await;
    company.assert_no_secret_is_shown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_link_and_the_feed_follow_a_sentinel_failover() {
    let mut company = Company::start(Servers::sentinel()).await;
    let urls = company.servers.urls.clone();
    company.secrets["password"] = SECRET.into();
    company.secrets["sentinel_password"] = SENTINEL_SECRET.into();
    let sentinel = "--sentinel main --sentinel-username watcher --sentinel-password-file @sentinel-secret";
    company.set(&format!("--redis {} {sentinel} --username beijing --password-stdin", urls[3..].join(","))).await;
    company.until_tested("ok").await;
    assert_eq!(company.test_feed().await, "ok");
    let without_name = json!({"url": urls[3], "username": "watcher", "password": SENTINEL_SECRET, "sentinel_master": null,
        "sentinel_username": null, "sentinel_password": null, "has_sentinel_password": false});
    let cases = [
        (json!({"url": urls[3]}), "ok single_url"),
        (json!({"sentinel_master": "other"}), "sentinel"),
        (json!({"sentinel_password": "wrong"}), "sentinel"),
        (json!({"url": urls[0], "sentinel_username": "beijing", "sentinel_password": SECRET}), "sentinel"),
        (without_name, "sentinel"),
        (json!({"password": "wrong"}), "password"),
        (json!({"sentinel_master": null}), "invalid sentinel_master"),
        (json!({"url": urls[3], "sentinel_password": null}), "invalid sentinel_password"),
        (json!({"replicas": 3}), "invalid replicas"),
    ];
    company.assert_tests(&cases).await;
    company.assert_nothing_is_lost(|servers| servers.pause(0)).await;
    let replica = if company.servers.log(1).contains("MASTER MODE enabled") { 2 } else { 1 };
    company.servers.kill9(replica);
    company.servers.kill9(3);
    company.until_tested("ok not_replicated server_down").await;
    assert_eq!(company.test_feed().await, "not_replicated");
    company.owner.say(&company.channel, "for the replica").await;
    until("the feed waits", async || company.feed().await["error"].as_str()?.contains("has a replica").then_some(()))
        .await;
    company.assert_no_secret_is_shown().await;
}

#[test]
fn only_settings_that_an_older_node_cannot_use_need_a_newer_level() {
    for (url, options, level) in
        [("tls://a:1", None, 5), ("tls://a:1,tls://b:1", None, 6), ("tls://a:1", Some(Box::default()), 6)]
    {
        let broker = Some(Broker { url: url.to_owned(), options, ..Broker::default() });
        let link = Some(Link { broker: broker.clone(), ..Link::default() });
        assert_eq!(Command::from(Action::SetLink(SetLink { site: 1, link })).facts().level, level);
        assert_eq!(
            Command::from(FeedAction::Update(FeedSettings { broker, ..FeedSettings::default() })).facts().level,
            level
        );
    }
}
