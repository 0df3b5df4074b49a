//! The data directories of every version open in this one: the same state, also when it is made anew from the log; the same
//! answers; and everything in them can be changed, stored in a snapshot, backed up and restored.

use std::collections::BTreeSet;
use std::path::Path;

use serde_json::{Value, json};

use crate::support::backup::{back_up, back_up_on};
use crate::support::people::log_in;
use crate::support::raft::{form, with_fixed_port};
use crate::support::sites;
use crate::support::{Command, Options, PASSWORD, Person, Server, Site};
use crate::upgrade::known;
use crate::upgrade::stored::{self, contents, expected, folder, versions};
use crate::upgrade::write::{self, Desk};
use crate::upgrade::{answers, day, old_program};

/// The fixtures of a version: a server with its whole log, one with a trimmed log and snapshots, one that was
/// restored, a node of a pair, one whose diverged tail was salvaged.
const FIXTURES: [&str; 5] = ["whole", "trimmed", "restored", "pair", "salvaged"];
/// Those that came with 0.2: a node of a cluster, and a site with apps, assistants and the change feed. Their logs are too short for
/// a state hash.
const FIXTURES_0_2: [&str; 2] = ["cluster", "site"];
/// The one that came with 0.3: a server with polls, user groups, imported history, holds and duties. Its log is short too.
const FIXTURES_0_3: [&str; 1] = ["compliance"];

/// The fixtures that a version must have.
fn fixtures(version: &str) -> Vec<&'static str> {
    match version {
        "0.0" | "0.1" => FIXTURES.to_vec(),
        "0.2" => [&FIXTURES[..], &FIXTURES_0_2].concat(),
        _ => [&FIXTURES[..], &FIXTURES_0_2, &FIXTURES_0_3].concat(),
    }
}

/// Adds what a version has not left yet, with its program.
async fn complete(name: &str) {
    let Some(program) = old_program().filter(|_| std::env::var_os("UPDATE_GOLDEN").is_some_and(|value| value == "1"))
    else {
        return;
    };
    let site = Site::default().runs(&program);
    let version = Command::new(&["--version"]).at(&site).run().await.expect(0).stdout.clone();
    let mut numbers = version.split(' ').nth(1).unwrap().trim().split('.');
    let version = format!("{}.{}", numbers.next().unwrap(), numbers.next().unwrap());
    let folder = folder(&version);
    if name == "commands" && !folder.join("commands.txt").exists() {
        std::fs::create_dir_all(&folder).unwrap();
        let lines: Vec<String> = answers::command_line(&site).await.into_iter().collect();
        std::fs::write(folder.join("commands.txt"), lines.join("\n") + "\n").unwrap();
    }
    if fixtures(&version).contains(&name) && !expected(&version).contains_key(name) {
        let scratch = tempfile::tempdir().unwrap();
        write::write(name, &Desk { program: &program, scratch: scratch.path(), fixtures: &folder }).await;
    }
}

/// Starts this version on a data directory. A node that has lost its pair or cluster becomes active by its operator's word.
pub(super) async fn serve(data: &Path, name: &str) -> Server {
    let mut server = Server::prepare(sites::node().0.data(data));
    if name == "cluster" {
        server.command(&["cluster", "recover", "--force"]).run().await.expect(0);
    }
    server.start_again().await;
    if name == "pair" {
        server.command(&["promote", "--force", "--yes"]).run().await.expect(0);
    }
    server.ready().await;
    server
}

/// Ends it. It had nothing to complain about.
pub(super) async fn stop(mut server: Server) {
    server.stop().await;
    server.assert_no_mismatch();
    let log = server.stderr();
    // The disk with its backups stayed where it was written.
    let complains = |line: &&str| line.contains("ERROR") && !line.contains("alarm=\"target_unreachable\"");
    let errors: Vec<&str> = log.lines().filter(complains).collect();
    assert_eq!(errors, Vec::<&str>::new());
}

async fn until_indexed(owner: &Person) {
    crate::support::until("the indexes are built", async || {
        let work = owner.api.get("/admin/work").await.expect(200);
        work["items"]
            .as_array()?
            .iter()
            .any(|one| one["name"] == "history_indexes" && one["state"] == "idle")
            .then_some(())
    })
    .await;
}

/// One fixture of one version.
pub(super) struct Case {
    name: &'static str,
    version: String,
    pub(super) kept: Value,
    place: tempfile::TempDir,
}

impl Case {
    fn new(name: &'static str, version: String) -> Self {
        let kept = stored::read_json(&folder(&version).join(format!("{name}.json.zst")));
        Self { name, version, kept, place: tempfile::tempdir().unwrap() }
    }

    /// The fixture of this name in every version that must have it.
    pub(super) fn all(name: &'static str) -> Vec<Self> {
        let versions = versions().into_iter().filter(|version| fixtures(version).contains(&name));
        let all: Vec<Self> = versions.map(|version| Self::new(name, version)).collect();
        assert!(!all.is_empty(), "no version has the fixture {name}");
        all
    }

    /// A file among the fixtures of its version.
    pub(super) fn file(&self, name: &str) -> std::path::PathBuf {
        folder(&self.version).join(name)
    }

    /// The data directory as that version left it.
    pub(super) fn data(&self, copy: &str) -> std::path::PathBuf {
        let data = self.place.path().join(copy);
        stored::unpack(&self.file(&format!("{}.tar.zst", self.name)), &data);
        data
    }

    /// Everybody sees what they saw.
    async fn compare(&self, server: &Server) {
        let found = answers::compare(&server.api(), &self.kept).await;
        assert!(found.is_empty(), "{} of {}: {} differ:\n{}", self.name, self.version, found.len(), found.join("\n"));
    }

    /// The state that is stored, and the one that this version makes from the log, are the one that was noted.
    async fn state_is_the_same(&self) {
        let data = self.data("rebuilt");
        let wanted = expected(&self.version).remove(self.name).unwrap();
        assert_eq!(stored::line(&stored::state(&data)), wanted, "the stored state");
        std::fs::remove_dir_all(data.join("state")).unwrap();
        assert_eq!(stored::line(&stored::state(&data)), wanted, "the state made anew");
        std::fs::remove_dir_all(data.join("state")).unwrap();
        let server = serve(&data, self.name).await;
        self.compare(&server).await;
        stop(server).await;
    }

    /// Everything in it can be changed, and comes back out of a backup.
    async fn goes_on(&self) {
        let data = self.data("used");
        let server = serve(&data, self.name).await;
        self.compare(&server).await;
        let owner = self.owner(&server).await;
        // The other member of a pair or cluster has not been updated. Since 0.3, the indexes are there from the start.
        let lacks_indexes = ["0.0", "0.1", "0.2"].contains(&self.version.as_str());
        if lacks_indexes && !["pair", "salvaged", "cluster"].contains(&self.name) {
            until_indexed(&owner).await;
            self.compare(&server).await;
        }
        log_in(&server.api(), &owner.username, PASSWORD).await.expect(200);
        day::change_what_is_there(&owner).await;
        day::a_day(&owner).await;
        let disk = self.place.path().join("disk");
        std::fs::create_dir(&disk).unwrap();
        let target = json!({"place": {"kind": "directory", "path": disk}});
        owner.api.put("/admin/backups/targets/new", target).await.expect(200);
        stop(server).await;
        // A cluster is recovered only once.
        let server = serve(&data, if self.name == "cluster" { "recovered" } else { self.name }).await;
        let owner = self.owner(&server).await;
        back_up_on(&owner.api, "new", true).await;
        stop(server).await;

        let repository = self.place.path().join("repository");
        let state = {
            let data = data.clone();
            tokio::task::spawn_blocking(move || stored::state(&data)).await.unwrap()
        };
        back_up(&data, &repository).await;
        let (from, to) = (repository.display().to_string(), self.place.path().join("restored").display().to_string());
        let report = Command::new(&["restore", "--json", "--from", &from, "--data", &to]).run().await.json();
        assert_eq!(
            (&report["index"], &report["state_hash"]),
            (&json!(state.index), &json!(state.state_hash)),
            "{report}"
        );
    }

    /// The owner, signed in.
    pub(super) async fn owner(&self, server: &Server) -> Person {
        let api = answers::sign_in(&server.api(), &self.kept["owner"]).await;
        let me = api.get("/me").await.expect(200);
        let text = |pointer: &str| me.pointer(pointer).and_then(Value::as_str).unwrap_or_default().to_owned();
        Person { id: text("/user/id"), username: text("/user/username"), session: text("/session/id"), api }
    }
}

async fn opens(name: &'static str) {
    complete(name).await;
    for case in Case::all(name) {
        case.state_is_the_same().await;
        case.goes_on().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_server_with_its_whole_log() {
    opens("whole").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_server_with_a_trimmed_log_and_snapshots() {
    opens("trimmed").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_server_that_was_restored() {
    opens("restored").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_of_a_pair() {
    opens("pair").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_with_a_salvaged_tail_and_an_open_conflict() {
    opens("salvaged").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_of_a_cluster() {
    opens("cluster").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_server_with_polls_imported_history_holds_and_duties() {
    opens("compliance").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_site_with_apps_assistants_and_the_change_feed() {
    complete("site").await;
    for case in Case::all("site") {
        case.state_is_the_same().await;
        let server = serve(&case.data("used"), case.name).await;
        case.compare(&server).await;
        day::a_day(&case.owner(&server).await).await;
        assert_eq!(server.command(&["site", "verify", "--json"]).run().await.json()["wrong"], json!([]));
        stop(server).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_server_of_each_release_becomes_a_cluster_with_the_same_answers_on_all_nodes() {
    for version in versions() {
        let case = Case::new("trimmed", version);
        let first = Server::start(with_fixed_port(Options::plain().data(&case.data("first")))).await;
        let others = form(&first, vec![Options::plain(); 2]).await;
        for server in std::iter::once(&first).chain(&others) {
            case.compare(server).await;
            server.assert_no_mismatch();
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_server_of_each_release_becomes_a_site_with_the_same_answers_and_fills_another() {
    for version in versions() {
        let (case, (options, address)) = (Case::new("trimmed", version), sites::node());
        let server = Server::start(options.data(&case.data("first"))).await;
        let first = sites::Site { name: "first", server, address };
        first.ok(&["init", first.name]).await;
        let second = first.linked("second").await;
        case.compare(&first.server).await;
        let owner = case.owner(&first.server).await;
        let there = second.sign_in(&owner).await;
        let without_version = |mut message: Value| {
            message["version"].take();
            message
        };
        for entry in owner.api.get("/channels").await.expect(200)["items"].as_array().unwrap() {
            let channel = entry["channel"]["id"].as_str().unwrap();
            let [sent, filled] = [owner.history(channel).await, there.history(channel).await];
            assert_eq!(sent.len(), filled.len());
            for (sent, filled) in sent.into_iter().zip(filled) {
                assert_eq!(without_version(sent), without_version(filled));
            }
        }
        day::change_what_is_there(&owner).await;
        day::a_day(&there).await;
        first.sync(&second).await;
        for site in [first, second] {
            assert_eq!(site.ok(&["verify"]).await["wrong"], json!([]));
        }
    }
}

#[tokio::test]
async fn every_command_and_flag_is_still_there() {
    complete("commands").await;
    let present = answers::command_line(&Site::default()).await;
    for version in versions() {
        let kept = std::fs::read_to_string(folder(&version).join("commands.txt")).unwrap();
        let gone: Vec<&str> = kept.lines().filter(|line| !present.contains(*line)).collect();
        assert_eq!(gone, Vec::<&str>::new(), "gone since {version}");
    }
}

#[test]
fn the_fixtures_hold_everything_that_their_version_could_write() {
    for version in versions() {
        let (mut commands, mut rows, mut acts) = (BTreeSet::new(), BTreeSet::new(), BTreeSet::new());
        for name in fixtures(&version) {
            let case = Case::new(name, version.clone());
            let contents = contents(&case.data("data"));
            assert!(
                contents.state_hashes > 0 || !FIXTURES.contains(&name),
                "no hash of the state in the log of {name}"
            );
            let whole = !["trimmed", "restored", "compliance"].contains(&name);
            assert_eq!(contents.first == 1, whole, "the log of {name} begins at {}", contents.first);
            commands.extend(contents.commands);
            let expected = expected(&version).remove(name).unwrap();
            let counts = expected.split(' ').skip(2).filter_map(|part| part.split_once('='));
            rows.extend(counts.filter(|(_, count)| *count != "0").map(|(kind, _)| kind.to_owned()));
            let trail = case.kept["owner"]["answers"]["/audit"][1]["items"].clone();
            acts.extend(trail.as_array().unwrap().iter().map(|act| act["action"].as_str().unwrap().to_owned()));
        }
        let mut missing = Vec::new();
        for (what, found, known) in [
            ("commands", commands, known::commands(&version)),
            ("rows", rows, known::rows(&version)),
            ("acts", acts, known::acts(&version)),
        ] {
            let absent = known.into_iter().filter(|name| !found.contains(*name) && !known::is_left_out(name));
            missing.extend(absent.map(|name| (what, name)));
        }
        assert_eq!(missing, [], "what no fixture of {version} has");
    }
}
