//! No request reads more rows of the state as history grows. The GET routes are those of [`ROUTES`], which must list them all.

use std::collections::BTreeMap;

use futures_util::{StreamExt as _, stream};
use serde_json::{Value, json};

use super::World;
use super::routes::{Access, ROUTES, address};
use crate::support::files::{send_file, upload};
use crate::support::people::client_id;
use crate::support::{Call, Options, Ws, until};

/// Threads of the smaller history: enough to fill every page. The larger one has twice as many.
const THREADS: usize = 110;
/// Less than a walk over the added history would read.
const TOLERANCE_ROWS: u64 = THREADS as u64 / 2;
/// Background tasks also read, so the cheapest try counts.
const TRIES: usize = 2;

type Costs = BTreeMap<String, u64>;

impl World {
    /// Each thread has a reaction, mentions, a file and a quote, and the insider has read it.
    async fn add_history(&self, ignored: &str) {
        let add = async |_| {
            let mention = format!("@{} @all", self.insider.username);
            let seq = self.colleague.say(&self.channel, &mention).await["seq"].as_u64().unwrap();
            self.insider
                .api
                .put(&self.at(&format!("messages/{seq}/reactions/%F0%9F%91%8D")), json!({}))
                .await
                .expect(200);
            let thread = self.insider.thread(&self.channel, seq).await;
            self.colleague.say(&thread, &mention).await;
            let file = upload(&self.insider.api, "notes.bin", thread.as_bytes()).await;
            let reply = json!({"client_id": client_id(), "body": "", "files": [file], "quote_seq": 1});
            self.insider.api.post(&format!("/channels/{thread}/messages"), reply).await.expect(201);
            for _ in 0..2 {
                self.colleague.say(ignored, &format!("@{}", self.removed.username)).await;
            }
        };
        stream::iter(0..THREADS).for_each_concurrent(4, add).await;
        let marker = format!("marker{}", client_id().replace('-', ""));
        let seq = self.insider.say(&self.channel, &marker).await["seq"].clone();
        let is_found = async || {
            self.insider.api.get(&format!("/search?q={marker}")).await.text().contains(&format!("\"seq\":{seq}"))
        };
        until("the search index is current", async || is_found().await.then_some(())).await;
    }

    async fn rows_read(&self) -> u64 {
        let text = self.owner.api.try_get("/metrics").await.unwrap().text();
        text.lines().find_map(|line| line.strip_prefix("holdfast_state_rows_read_total ")?.parse().ok()).unwrap()
    }

    async fn measure<T>(&self, costs: &mut Costs, name: &str, request: impl Future<Output = T>) -> T {
        let before = self.rows_read().await;
        let result = Box::pin(request).await;
        let rows = self.rows_read().await - before;
        costs.entry(name.to_owned()).and_modify(|least| *least = rows.min(*least)).or_insert(rows);
        result
    }

    async fn measure_reads(&self, costs: &mut Costs) {
        for (route, access) in ROUTES {
            let is_console =
                matches!(access, Access::Auditors | Access::Admins | Access::Owners) || route.starts_with("/admin");
            let api = if is_console { &self.owner.api } else { &self.insider.api };
            // Without `recent` the answer itself grows, up to 2,000 threads.
            let query = if *route == "/threads/followed" { "?recent=50" } else { "" };
            self.measure(costs, route, api.get(&(address(self, route) + query))).await;
        }
        let missed = self.at(&format!("threads?after_ms={}", holdfast::node::now_ms()));
        self.measure(costs, "missed replies", self.insider.api.get(&missed)).await.expect(200);
        self.measure(costs, "WebSocket start", Ws::page(&self.insider.api)).await.close().await;
    }

    async fn measure_writes(&self, costs: &mut Costs) {
        let (person, api) = (&self.insider, &self.insider.api);
        let sent = self.measure(costs, "send", person.say(&self.channel, "@all hello")).await;
        let seq = sent["seq"].as_u64().unwrap();
        let message = self.at(&format!("messages/{seq}"));
        let thread = self.measure(costs, "open a thread", person.thread(&self.channel, seq)).await;
        self.measure(costs, "reply", self.colleague.say(&thread, "yes")).await;
        self.measure(costs, "send a file", send_file(person, &thread, "a.bin", thread.as_bytes())).await;
        let following = format!("/threads/{thread}/following");
        for (name, path, body) in [
            ("react", format!("{message}/reactions/%F0%9F%91%8D"), json!({})),
            ("pin", self.at(&format!("pins/{seq}")), json!({})),
            ("save", format!("{message}/saved"), json!({})),
            ("mark as unread", format!("/channels/{thread}/unread"), json!({"seq": 1})),
            ("follow", following.clone(), json!({"quiet": true})),
        ] {
            assert!(self.measure(costs, name, api.put(&path, body)).await.status < 300, "{name}");
        }
        self.measure(costs, "unfollow", api.delete(&following)).await.expect(204);
        self.measure(costs, "edit", api.patch(&message, 1, json!({"body": "hi"}))).await.expect(200);
        self.measure(costs, "delete", api.delete_version(&message, 2)).await.expect(200);
        let member = self.at(&format!("members/{}", self.colleague.id));
        self.measure(costs, "leave", self.colleague.api.delete(&member)).await.expect(204);
        assert!(self.measure(costs, "join", api.put(&member, json!({}))).await.status < 300);
    }

    async fn followed_ids(&self, query: &str) -> Vec<Value> {
        let list = self.insider.api.get(&format!("/threads/followed{query}")).await.expect(200);
        list["items"].as_array().unwrap().iter().map(|item| item["thread_id"].clone()).collect()
    }
}

#[tokio::test]
async fn no_request_reads_more_rows_with_twice_the_history() {
    let mut world = World::with(Options::plain().config("[limits]\nsends_per_second = 0\n")).await;
    let ignored = world.colleague.channel("private", &[&world.insider, &world.removed]).await;
    let mute = Call::new("PATCH", &format!("/api/v1/channels/{ignored}/membership")).json(&json!({"notify": "muted"}));
    world.insider.api.send(mute).await.expect(200);
    let mut costs = [Costs::new(), Costs::new()];
    for costs in &mut costs {
        world.add_history(&ignored).await;
        for _ in 0..TRIES {
            world.measure_reads(costs).await;
        }
        for _ in 0..TRIES {
            world.measure_writes(costs).await;
        }
    }
    let [mut small, large] = costs;
    // The first finds fewer of its 100 files in an index's last page. The second checks all files, up to 10,000.
    for (route, rows) in [("/admin/files", 100), ("/admin/pair/promotion", THREADS)] {
        *small.get_mut(route).unwrap() += rows as u64;
    }
    assert!(small["/threads"] > small["/me"] + TOLERANCE_ROWS, "the counter works");
    let grown = large.iter().filter(|(name, rows)| **rows > small[*name] + TOLERANCE_ROWS);
    let grown: Vec<_> = grown.map(|(name, rows)| format!("{name}: {} rows, then {rows}", small[name])).collect();
    assert!(grown.is_empty(), "{grown:#?}");

    let all = world.followed_ids("").await;
    assert_eq!(all.len(), 2 * THREADS + 1);
    assert_eq!(
        world.followed_ids("?recent=5").await,
        [&all[..5], &[json!(world.thread)]].concat(),
        "the oldest is unread"
    );
    world.server.stop().await;
}
