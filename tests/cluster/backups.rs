//! Who makes the backups of a pair: the standby while it is in step, else the active, and the one that took over.

use std::path::Path;

use serde_json::{Value, json};

use crate::support::pair::other;
use crate::support::{Api, Options, Pair, PairOptions, Server, until};

/// Adds a target; one without any backup gets its first one at once, from whoever does the work.
async fn add_target(api: &Api, name: &str, path: &Path) {
    std::fs::create_dir_all(path).unwrap();
    let body = json!({"place": {"kind": "directory", "path": path}});
    let settings = api.put(&format!("/admin/backups/targets/{name}"), body).await.expect(200);
    if settings["schedules"] == json!([]) {
        let schedule = json!({"schedules": [{"name": "weeks", "calendar": "weekly", "kind": "incremental"}]});
        api.patch("/admin/backups/settings", &settings["version"], schedule).await.expect(200);
    }
}

/// The numbers of the nodes that made the backups on a target, the oldest first.
async fn makers(api: &Api, target: &str) -> Vec<Value> {
    let list = api.get(&format!("/admin/backups/targets/{target}/backups")).await.expect(200);
    list["backups"].as_array().unwrap().iter().map(|one| one["node"].clone()).collect()
}

async fn first_maker(api: &Api, target: &str) -> Value {
    until("a backup is made by itself", async || makers(api, target).await.first().cloned()).await
}

/// The active shows what the standby did and does, and says so when it cannot.
async fn jobs_of_the_standby_are_seen(pair: &Pair, api: &Api) {
    let jobs = api.get("/admin/backups/jobs").await.expect(200);
    let made = jobs["jobs"].as_array().unwrap().iter().find(|job| job["cause"] == "schedule weeks").unwrap();
    assert_eq!((&made["node"], &made["state"], &jobs["unheard"]), (&json!(2), &json!("done"), &Value::Null), "{jobs}");
    assert!(made["outcome"]["text"].as_str().unwrap().contains("stored up to record"), "{made}");
    let work = json!({"work": {"kind": "verify", "backup": null}, "target": "one"});
    let here = api.post("/admin/backups/jobs", work).await.expect(201);
    assert_eq!(here["jobs"][0]["node"], 1, "who is asked does it");
    for (node, seen) in [(0, ["on node 1", "on node 2"]), (1, ["on node 2", "on node 1"])] {
        let listed = pair.nodes[node].command(&["backup", "jobs"]).run().await;
        assert!(seen.iter().all(|seen| listed.expect(0).stdout.contains(seen)), "{listed:?}");
    }
    // A server that takes connections and never answers: a job there lasts until somebody has looked.
    let silent = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let place = json!({"kind": "webdav", "url": format!("http://{}/", silent.local_addr().unwrap())});
    api.put("/admin/backups/targets/silent", json!({"place": place})).await.expect(200);
    until("the standby knows the target and begins", async || {
        let begun = pair.nodes[1].command(&["backup", "now", "silent", "--detach"]).run().await;
        (begun.code == Some(0)).then_some(())
    })
    .await;
    let running = until("the active sees the standby at work", async || {
        let jobs = api.get("/admin/backups/jobs").await.expect(200);
        let at_work = |job: &&Value| job["target"] == "silent" && job["state"] == "running";
        jobs["jobs"].as_array().unwrap().iter().find(at_work).cloned()
    })
    .await;
    assert_eq!((&running["node"], &running["outcome"]), (&json!(2), &Value::Null), "{running}");
    assert!(running["progress"]["bytes_done"].is_u64(), "{running}");
    // It is stopped from here, which is where its admin is and where the audit trail is written.
    let path = format!("/admin/backups/jobs/{}?node=2", running["id"]);
    assert_eq!(api.delete(&path).await.expect(200)["target"], "silent");
    until("the job on the standby ends, though its target stays silent", async || {
        let again = api.delete(&path).await;
        (again.status == 404).then(|| assert_eq!(again.json()["code"], "backup_job_not_found"))
    })
    .await;
    api.delete("/admin/backups/jobs/1?node=3").await.refused(404, "pair_member_not_found");
    let trail = api.get("/audit?action=backups.cancel").await.expect(200);
    assert_eq!(trail["items"][0]["actor_id"], *pair.owner.id, "{trail}");
    api.delete("/admin/backups/targets/silent").await.expect(200);
}

#[tokio::test]
async fn a_job_that_waits_behind_a_check_of_a_silent_target_can_be_cancelled() {
    let (_server, owner) = Server::start_set_up(Options::plain()).await;
    let silent = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let place = json!({"kind": "webdav", "url": format!("http://{}/", silent.local_addr().unwrap())});
    owner.api.put("/admin/backups/targets/silent", json!({"place": place})).await.expect(200);
    let _check = silent.accept().await.unwrap();
    let work = json!({"work": {"kind": "verify", "backup": null}, "target": "silent"});
    let id = owner.api.post("/admin/backups/jobs", work).await.expect(201)["jobs"][0]["id"].clone();
    let is = async |state: &str| {
        (owner.api.get("/admin/backups/jobs").await.json()["jobs"][0]["state"] == state).then_some(())
    };
    until("the job runs", async || is("running").await).await;
    owner.api.delete(&format!("/admin/backups/jobs/{id}")).await.expect(200);
    until("the job ends", async || is("cancelled").await).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_standby_does_the_work_and_whoever_is_left_takes_over() {
    let place = tempfile::tempdir().unwrap();
    let mut pair = Pair::start(PairOptions::default()).await;
    assert_eq!(pair.protected().await, 0);
    let api = pair.api(0, &pair.owner);
    add_target(&api, "one", &place.path().join("one")).await;
    assert_eq!(first_maker(&api, "one").await, 2, "the standby");
    // The active sees it as well, and does nothing itself.
    let status = until("the active sees the backup", async || {
        let status = api.get("/admin/backups").await.expect(200);
        (status["targets"][0]["backups"] == 1).then_some(status)
    })
    .await;
    assert_eq!((&status["works_here"], &status["alarms"]), (&json!(false), &json!([])), "{status}");
    jobs_of_the_standby_are_seen(&pair, &api).await;

    // The standby is gone: after a while the active does it.
    pair.nodes[1].kill9();
    until("the jobs of the lost node are missed", async || {
        let jobs = api.get("/admin/backups/jobs").await.expect(200);
        jobs["unheard"].as_str().filter(|why| why.contains("node 2")).map(str::to_owned)
    })
    .await;
    add_target(&api, "two", &place.path().join("two")).await;
    assert_eq!(first_maker(&api, "two").await, 1, "the active");
    pair.nodes[1].start_again().await;
    assert_eq!(pair.protected().await, 0);

    // The active is gone: the one that took over does it, from the settings that it has by the log.
    pair.nodes[0].kill9();
    pair.is_active(1).await;
    let api = pair.api(1, &pair.owner);
    add_target(&api, "three", &place.path().join("three")).await;
    assert_eq!(first_maker(&api, "three").await, 2);
    pair.nodes[0].start_again().await;
    let active = pair.protected().await;
    add_target(&pair.api(active, &pair.owner), "four", &place.path().join("four")).await;
    assert_eq!(first_maker(&pair.api(active, &pair.owner), "four").await, other(active) + 1);
    assert_eq!(makers(&api, "one").await, [json!(2)], "nobody made another one there");
    pair.finish().await;
}
