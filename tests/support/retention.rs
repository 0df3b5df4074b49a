//! Moves the clock of servers, and drives retention through the admin socket.

use std::path::PathBuf;

use serde_json::Value;

use super::{Options, Server};

/// A clock that any number of servers share.
pub(crate) struct Clock(tempfile::TempDir);

impl Clock {
    pub(crate) fn new() -> Self {
        Self(tempfile::tempdir().unwrap())
    }

    fn file(&self) -> PathBuf {
        self.0.path().join("days")
    }

    /// The options of a server with this clock.
    pub(crate) fn options(&self, mut options: Options) -> Options {
        options.env.push((holdfast_base::clock::TEST_OFFSET_VARIABLE.to_owned(), self.file().display().to_string()));
        options
    }

    /// Sets it this many days after the real time. Sessions end after 30.
    pub(crate) fn set(&self, days: i64) {
        let next = self.0.path().join("next");
        std::fs::write(&next, days.to_string()).unwrap();
        std::fs::rename(next, self.file()).unwrap();
    }
}

/// Requests and approves a shorter period, in an organisation with one admin. It starts seven days later.
pub(crate) async fn shorten(server: &Server, target: &str, days: u32) {
    let set = ["--json", "retention", "set", target, "--delete-after", &days.to_string(), "--reason", "Policy"];
    let request = server.command(&set).run().await.json();
    server.command(&["retention", "approve", request["approval"]["id"].as_str().unwrap()]).run().await.expect(0);
}

/// Confirms the clock, waits for a run, and returns the status.
pub(crate) async fn expire(server: &Server) -> Value {
    server.command(&["--json", "retention", "run", "--confirm"]).run().await.json()
}
