//! The cost of a page start and of each list, on average over all people.

use serde_json::Value;

use super::Aged;
use crate::client::{Call, Http};
use crate::error::BenchError;
use crate::scenarios::company::page::{SOCKET_QUERY, START};
use crate::socket::{Hello, Socket, shared_buffer};
use crate::years::Cost;

const LISTS: [(&str, &str); 13] = [
    ("conversations", "/channels"),
    ("newest messages", "/channels/{channel}/messages?limit=60"),
    ("oldest messages", "/channels/{channel}/messages?after=0&limit=60"),
    ("jump to a date", "/channels/{channel}/messages?around_ms=1&limit=60"),
    ("threads", "/threads"),
    ("threads of a channel", "/channels/{channel}/threads"),
    ("mentions", "/mentions"),
    // Few, so that the page is equally full at both sizes.
    ("files", "/files?limit=5"),
    ("files of a channel", "/channels/{channel}/files?limit=5"),
    ("members", "/channels/{channel}/members"),
    ("people", "/users?limit=200"),
    ("search", "/search?q=the"),
    // Last, because it takes so long that the maintenance after a start would run beside the others.
    ("followed threads", "/threads/followed"),
];

impl Aged<'_> {
    pub(super) async fn measure_requests(&mut self) -> Result<(), BenchError> {
        self.measure_paths("page start, cold", START, 1).await?;
        self.measure_paths("page start", START, self.rounds()).await?;
        for (name, path) in LISTS {
            self.measure_paths(name, path, self.rounds()).await?;
            let body = self.get(&mut self.run.target.http().await?, 0, path).await?;
            let list: Value = serde_json::from_slice(&body).unwrap_or_default();
            if list["items"][0].is_null() && list["index"]["off"] != true {
                self.run.report.add_error(format!("GET {path} returned an empty list"));
            }
        }
        Ok(())
    }

    /// Each person requests the lines of `paths`, `rounds` times. A page start also opens its connections.
    async fn measure_paths(&mut self, name: &'static str, paths: &str, rounds: u64) -> Result<(), BenchError> {
        let (mut http, buffer, mut bytes) = (self.run.target.http().await?, shared_buffer(), 0);
        let (mut meter, people) = (self.meter()?, self.history.people.len());
        let count = rounds * people as u64;
        let requests = async || {
            for (done, person) in (0..count).zip((0..people).cycle()) {
                if paths == START {
                    let hello = Hello { token: &self.history.people[person].token, pos: None, source: None };
                    Socket::connect_with(&self.run.target.nodes.endpoint(), (&hello, SOCKET_QUERY), &buffer).await?;
                    http = self.run.target.http().await?;
                }
                for path in paths.lines() {
                    bytes += self.get(&mut http, person, path).await?.len();
                }
                self.run.progress.say(|| format!("{name}: {done} of {count}"));
            }
            Ok(())
        };
        meter.during(requests).await?;
        self.record(Cost { response_bytes: Some(bytes as f64 / count as f64), ..meter.cost(name, count) });
        Ok(())
    }

    /// Requests a path as a person who has their team open.
    async fn get(&self, http: &mut Http, person: usize, path: &str) -> Result<bytes::Bytes, BenchError> {
        let (people, team) = (&self.history.people, &self.history.conversations[person]);
        let shown: Vec<&str> = team.members.iter().map(|member| people[*member].id.as_str()).collect();
        let path = format!("/api/v1{path}").replace("{row}", "{channel}").replace("{channel}", &team.id.to_string());
        let path = path.replace("{shown}", &shown.join(","));
        http.call_bytes(&Call::get(&path, &people[person].token), &[], bytes::Bytes::new()).await
    }
}
