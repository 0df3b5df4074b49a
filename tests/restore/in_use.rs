//! A server that people work with goes back to an earlier moment: asked for by an owner, with the organisation's name.

use std::path::{Path, PathBuf};

use serde_json::{Value, json};

use crate::support::backup::back_up_on;
use crate::support::files::{read, upload};
use crate::support::pair::join;
use crate::support::people::{client_id, log_in};
use crate::support::server::free_port;
use crate::support::{Api, Options, PASSWORD, Pair, PairOptions, Person, Server, until};

/// As the set-up of the tests names it.
pub(super) const ORGANISATION: &str = "Tide & Sons";

/// A server with a backup, and what was said after it.
struct Used {
    server: Server,
    owner: Person,
    channel: String,
    /// The backup's name.
    backup: String,
    _place: tempfile::TempDir,
}

/// What a file of the first message has.
const CONTENT: &[u8] = b"sent before the backup";

/// Makes a target of a folder, says something with a file, backs it up, and says something else. Gives the backup's name.
async fn work(owner: &Person, channel: &str, place: &Path) -> String {
    let target = json!({"place": {"kind": "directory", "path": place}});
    owner.api.put("/admin/backups/targets/disk", target).await.expect(200);
    let file = upload(&owner.api, "before.txt", CONTENT).await;
    let message = json!({"client_id": client_id(), "body": "before", "files": [file]});
    owner.api.post(&format!("/channels/{channel}/messages"), message).await.expect(201);
    let job = back_up_on(&owner.api, "disk", true).await;
    owner.say(channel, "after").await;
    job["outcome"]["backup"].as_str().unwrap().to_owned()
}

impl Used {
    async fn new() -> Self {
        let mut options = Options::plain();
        // It keeps its port when it starts again.
        options.site.port = free_port();
        let (server, owner) = Server::start_set_up(options).await;
        let (place, channel) = (tempfile::tempdir().unwrap(), owner.channel("public", &[]).await);
        let backup = work(&owner, &channel, place.path()).await;
        Self { server, owner, channel, backup, _place: place }
    }

    fn asked(&self) -> Value {
        json!({"target": "disk", "backup": self.backup, "organisation": ORGANISATION})
    }

    /// What people see, whoever was signed in.
    async fn texts(&self) -> Vec<String> {
        let answer = log_in(&self.server.api(), &self.owner.username, PASSWORD).await.expect(200);
        texts(&Person::from_answer(&self.server.api(), &answer), &self.channel).await
    }
}

async fn texts(person: &Person, channel: &str) -> Vec<String> {
    let history = person.history(channel).await;
    history.iter().map(|message| message["body"].as_str().unwrap().to_owned()).collect()
}

/// The job when it is over; the server has not started again yet.
pub(super) async fn ended(api: &Api) -> Value {
    until("the restore ends", async || {
        let job = api.get("/admin/restore/server").await.expect(200);
        (job["state"] != "running").then_some(job)
    })
    .await
}

/// The owner, signed in anew on the server that came back: every session has ended.
pub(super) async fn back_again(server: &Server, owner: &Person) -> Person {
    until("the server has started again with what came back", async || {
        let answer = owner.api.try_get("/api/v1/me").await.ok()?;
        (answer.status == 401).then_some(())
    })
    .await;
    let answer = log_in(&server.api(), &owner.username, PASSWORD).await.expect(200);
    Person::from_answer(&server.api(), &answer)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_server_in_use_goes_back_and_what_was_there_is_moved_aside() {
    let mut used = Used::new().await;
    let (owner, data) = (used.owner.clone(), used.server.data().to_owned());
    let newcomer = owner.invite("member", &[]).await;
    owner.api.get("/admin/restore/server").await.refused(404, "restore_job_not_found");
    let look = owner.api.post("/admin/restore/server/look", used.asked()).await.expect(200);
    assert_eq!((&look["preview"]["backup"], &look["preview"]["messages"]), (&json!(used.backup), &json!(1)), "{look}");
    assert_eq!((&look["lost"]["messages"], &look["lost"]["people"]), (&json!(1), &json!(1)), "{look}");
    assert!(look["lost"]["records"].as_u64().unwrap() >= 2 && look["lost"]["since_ms"].is_u64(), "{look}");
    assert!(look["preview"]["warnings"].to_string().contains("1 messages, 1 new accounts"), "{look}");

    owner.api.post("/admin/restore/server", used.asked()).await.expect(202);
    let job = ended(&owner.api).await;
    let aside = PathBuf::from(job["report"]["moved_aside"].as_str().unwrap_or_else(|| panic!("{job}")));
    assert!(job["state"] == "done" && aside.starts_with(&data), "{job}");
    // Until it starts again people go on, and nobody begins another one.
    owner.say(&used.channel, "to the last moment").await;
    owner.api.post("/admin/restore/server", used.asked()).await.refused(409, "restore_job_running");

    let now = back_again(&used.server, &owner).await;
    assert_eq!(texts(&now, &used.channel).await, ["before"]);
    let message = &now.history(&used.channel).await[0];
    assert_eq!(read(&now.api, &used.channel, message).await.body, CONTENT);
    log_in(&now.api, &newcomer.username, PASSWORD).await.refused(401, "login_failed");
    assert!(aside.join("log").is_dir() && aside.join("state").is_dir() && !data.join("restored").exists());
    now.api.get("/admin/restore/server").await.refused(404, "restore_job_not_found");
    let status = now.api.get("/admin/status").await.expect(200);
    assert!(status["notices"].to_string().contains(aside.to_str().unwrap()), "{status}");
    let trail = now.api.get("/audit?action=server.restore").await.expect(200);
    let act = &trail["items"][0];
    assert_eq!((&act["actor_id"], &act["after"]["by"]), (&json!(owner.id), &json!(owner.username)), "{act}");
    assert_eq!(act["after"]["backup"], json!(used.backup));
    now.say(&used.channel, "and it goes on").await;
    used.server.stop().await;
    used.server.restart().await;
    assert_eq!(used.texts().await, ["before", "and it goes on"]);
    used.server.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_server_in_use_fetches_its_files_after_it_has_gone_back() {
    let mut used = Used::new().await;
    let mut asked = used.asked();
    asked["files_later"] = json!(true);
    used.owner.api.post("/admin/restore/server", asked).await.expect(202);
    let job = ended(&used.owner.api).await;
    assert!(job["report"]["notes"].to_string().contains("not restored yet"), "{job}");
    let now = back_again(&used.server, &used.owner).await;
    assert_eq!(read(&now.api, &used.channel, &now.history(&used.channel).await[0]).await.body, CONTENT);
    until("the restore ends", async || now.finding("restoring_files").await.is_none().then_some(())).await;
    used.server.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_an_owner_who_names_the_organisation_is_heard() {
    let mut used = Used::new().await;
    let api = &used.owner.api;
    for role in ["admin", "auditor", "member"] {
        let person = used.owner.invite(role, &[]).await;
        person.api.get("/admin/restore/server").await.refused(403, "forbidden");
        person.api.delete("/admin/restore/server").await.refused(403, "forbidden");
        for path in ["/admin/restore/server", "/admin/restore/server/look"] {
            person.api.post(path, used.asked()).await.refused(403, "forbidden");
        }
    }
    for name in ["", "Tide", "tide & sons", "Tide & Sons!"] {
        let mut asked = used.asked();
        asked["organisation"] = json!(name);
        let refused = api.post("/admin/restore/server", asked).await.refused(422, "organisation_name_wrong");
        assert_eq!(refused["field"], "organisation");
    }
    let mut elsewhere = used.asked();
    elsewhere["target"] = json!("tape");
    api.post("/admin/restore/server", elsewhere.clone()).await.refused(404, "backup_target_not_found");
    api.post("/admin/restore/server/look", elsewhere).await.refused(404, "backup_target_not_found");
    // A backup that somebody else signed is named as that, and nothing happens.
    let mut strange = used.asked();
    strange["signer"] = json!("no such fingerprint");
    api.post("/admin/restore/server", strange).await.expect(202);
    let failed = ended(api).await;
    assert_eq!(failed["failure"]["code"], "manifest_wrong_signer", "{failed}");
    api.delete("/admin/restore/server").await.expect(204);
    assert_eq!(used.texts().await, ["before", "after"]);
    let names = std::fs::read_dir(used.server.data()).unwrap().map(|entry| entry.unwrap().file_name());
    let left: Vec<_> = names.filter(|name| name.to_string_lossy().contains("restor")).collect();
    assert!(left.is_empty(), "{left:?}");
    used.server.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn killed_meanwhile_it_is_the_old_or_the_new_server() {
    let mut used = Used::new().await;
    used.owner.api.post("/admin/restore/server", used.asked()).await.expect(202);
    used.server.kill9();
    used.server.restart().await;
    let found = used.texts().await;
    assert!(found == ["before", "after"] || found == ["before"], "{found:?}");
    assert!(!used.server.data().join("restored.restoring").exists(), "what was half built is gone");

    let answer = log_in(&used.server.api(), &used.owner.username, PASSWORD).await.expect(200);
    let owner = Person::from_answer(&used.server.api(), &answer);
    owner.api.post("/admin/restore/server", used.asked()).await.expect(202);
    assert_eq!(ended(&owner.api).await["state"], "done");
    // It is ready, but the server has not started again by itself.
    used.server.kill9();
    used.server.restart().await;
    assert_eq!(used.texts().await, ["before"]);
    used.server.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_pair_goes_back_as_one_machine_and_the_other_is_filled_anew() {
    let (options, place) = (PairOptions::alone(), tempfile::tempdir().unwrap());
    let Pair { nodes: [first, mut second], owner, channel, .. } = Pair::start(options.clone()).await;
    let backup = work(&owner, &channel, place.path()).await;
    let asked = json!({"target": "disk", "backup": backup, "organisation": ORGANISATION});
    let refused = owner.api.post("/admin/restore/server", asked.clone()).await.refused(409, "restore_in_pair");
    let way = "remove the standby first";
    assert!(refused["detail"].as_str().unwrap().contains(way), "{refused}");
    let look = owner.api.post("/admin/restore/server/look", asked.clone()).await.expect(200);
    assert!(look["preview"]["warnings"].to_string().contains(way), "{look}");

    first.command(&["pair", "leave", "--yes"]).run().await.expect(0);
    second.kill9();
    until("the machine that is left may go back", async || {
        let answer = owner.api.post("/admin/restore/server", asked.clone()).await;
        (answer.status == 202).then_some(())
    })
    .await;
    assert_eq!(ended(&owner.api).await["state"], "done");
    let owner = back_again(&first, &owner).await;
    assert_eq!(texts(&owner, &channel).await, ["before"]);
    // With an empty data directory, as everybody who was removed.
    let second = join(&first, options.server(1)).await;
    let pair = Pair { nodes: [first, second], witness: None, owner, channel };
    pair.protected().await;
    pair.equal_logs().await;
    let filled = pair.person(1, &pair.owner);
    assert_eq!(texts(&filled, &pair.channel).await, ["before"]);
    let message = &filled.history(&pair.channel).await[0];
    let id = message["files"][0]["id"].as_str().unwrap();
    let kept = pair.nodes[1].data().join("blobs").join(&id[..2]).join(&id[2..4]).join(id);
    assert_eq!(std::fs::read(kept).unwrap(), CONTENT, "the new standby has the file, too");
    pair.finish().await;
}
