//! Writes the fixtures of a version, with the program of that version: nothing here opens a data directory itself.

mod assistants;
mod cluster;
mod features;
mod features_0_2;
mod features_0_3;
mod pairs;
mod single;
mod sites;

use std::path::Path;

use serde_json::{Value, json};

use crate::support::backup::back_up_on;
use crate::support::{Person, Server, Site};
use crate::upgrade::answers;
use crate::upgrade::stored::{self, contents, newest_snapshot};

/// Messages that bring at least one hash of the state into a log.
const ENOUGH: usize = 1_100;

/// What the writers begin with.
pub(crate) struct Desk<'a> {
    /// The program of the version.
    pub(crate) program: &'a Path,
    /// A folder for backups and whatever else is not kept.
    pub(crate) scratch: &'a Path,
    /// The folder of the version's fixtures.
    pub(crate) fixtures: &'a Path,
}

impl Desk<'_> {
    /// Where the program of the version runs.
    pub(crate) fn site(&self) -> Site {
        Site::default().runs(self.program)
    }

    /// A new folder.
    fn folder(&self, name: &str) -> std::path::PathBuf {
        let path = self.scratch.join(name);
        std::fs::create_dir(&path).unwrap();
        path
    }
}

/// A server that does not run any more, and what it answered before.
pub(crate) struct Left {
    server: Server,
    answers: Value,
}

/// Writes what is missing of one fixture.
pub(crate) async fn write(name: &str, desk: &Desk<'_>) {
    let folder = desk.fixtures;
    std::fs::create_dir_all(folder).unwrap();
    let left = match name {
        "whole" => single::whole(desk).await,
        "trimmed" => single::trimmed(desk).await,
        "restored" => single::restored(desk).await,
        "pair" => pairs::pair(desk).await,
        "salvaged" => pairs::salvaged(desk).await,
        "cluster" => Box::pin(cluster::cluster(desk)).await,
        "site" => Box::pin(sites::site(desk)).await,
        "compliance" => Box::pin(features_0_3::compliance(desk)).await,
        _ => panic!("nobody writes {name}"),
    };
    // The last thing that happened was a backup: its snapshot says what the state is at the end of the log.
    let (data, manifest) = (left.server.data(), newest_snapshot(left.server.data()));
    assert_eq!(contents(data).last, manifest.index, "something was written after the last snapshot");
    stored::pack(data, &folder.join(format!("{name}.tar.zst")));
    stored::write_json(&left.answers, &folder.join(format!("{name}.json.zst")));
    let path = folder.join("expected.txt");
    let before = std::fs::read_to_string(&path).unwrap_or_default();
    std::fs::write(&path, format!("{before}{name} {}\n", stored::line(&manifest))).unwrap();
}

/// Adds a folder as the place for backups.
async fn add_target(owner: &Person, path: &Path) {
    let body = json!({"place": {"kind": "directory", "path": path}});
    owner.api.put("/admin/backups/targets/disk", body).await.expect(200);
}

/// Notes what everybody sees, then makes a last backup, with which comes a snapshot.
async fn last_look(people: &[(&str, &Person)]) -> Value {
    let answers = answers::ask(people, &[]).await;
    back_up_on(&people[0].1.api, "disk", true).await;
    answers
}
