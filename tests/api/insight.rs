//! What a running server tells of itself: its own log, what works in the background, what the doctor finds, its configuration, whether its
//! log is whole, and all of that as one archive for whoever helps.

use std::collections::BTreeMap;
use std::path::Path;

use serde_json::{Value, json};

use crate::support::backup::back_up_on;
use crate::support::{Api, Options, PASSWORD, Server, until};

/// The items of a list.
fn items(list: &Value) -> &Vec<Value> {
    list["items"].as_array().unwrap()
}

/// The numbers of lines, which grow.
fn numbers(lines: &Value) -> Vec<u64> {
    let numbers: Vec<u64> = items(lines).iter().map(|line| line["seq"].as_u64().unwrap()).collect();
    assert!(numbers.is_sorted_by(|one, next| one < next), "{numbers:?}");
    numbers
}

#[tokio::test]
async fn the_servers_own_lines_are_filtered_and_followed_over_a_restart() {
    let options = Options::plain().config("[logging]\nlevel = \"debug\"\n");
    let (mut server, owner) = Server::start_set_up(options).await;
    let auditor = owner.invite("auditor", &[]).await;
    let get = async |api: &Api, query: &str| api.get(&format!("/admin/logs?{query}")).await.expect(200);

    let missed = owner.api.get("/users/999999999").await;
    let id = missed.header("x-request-id").to_owned();
    let of_request = get(&auditor.api, &format!("request_id={id}")).await;
    assert!(items(&of_request).iter().any(|line| line["fields"]["status"] == "404"), "{of_request}");
    assert!(items(&of_request).iter().all(|line| line["request_id"] == *id), "{of_request}");

    let ready = get(&auditor.api, "text=STATE%20is%20up&level=info").await;
    assert_eq!(items(&ready)[0]["message"], "the state is up to date", "{ready}");
    assert_eq!((&items(&ready)[0]["level"], &ready["member"]), (&json!("info"), &json!(1)));
    let grave = get(&auditor.api, "level=warn&limit=200").await;
    assert!(items(&grave).iter().all(|line| ["error", "warn"].contains(&line["level"].as_str().unwrap())), "{grave}");
    for query in ["level=loud", "after=1&before=2"] {
        auditor.api.get(&format!("/admin/logs?{query}")).await.refused(400, "invalid_query");
    }

    let newest = get(&auditor.api, "limit=5").await;
    let (last, first) = (newest["last_seq"].as_u64().unwrap(), numbers(&newest)[0]);
    let before = get(&auditor.api, &format!("before={first}&limit=5")).await;
    assert_eq!(numbers(&before).last(), Some(&(first - 1)), "no gap between two pages");
    let after = get(&auditor.api, &format!("after={last}")).await;
    assert_eq!(numbers(&after).first(), Some(&(last + 1)), "and none for whoever follows");

    // Whoever follows goes on with the next process.
    let last = after["last_seq"].as_u64().unwrap();
    server.stop().await;
    server.restart().await;
    let api = server.api().with_token(auditor.token());
    let next = get(&api, &format!("after={last}&limit=200&level=info")).await;
    assert!(numbers(&next)[0] > last, "{next}");
    assert!(items(&next).iter().any(|line| line["message"] == "the state is up to date"), "{next}");

    let shown = server.command(&["logs", "--text", "state is up"]).run().await;
    assert!(shown.expect(0).stdout.contains(" INFO  holdfast::server::open: the state is up to date"), "{shown:?}");
    let shown = server.command(&["logs", "--level", "info", "--json"]).run().await;
    for line in shown.expect(0).stdout.lines() {
        assert!(serde_json::from_str::<Value>(line).unwrap()["seq"].is_u64(), "{line}");
    }
    server.stop().await;
    server.command(&["logs"]).run().await.expect(1);
}

#[tokio::test]
async fn workers_and_jobs_are_in_one_list() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let find = |list: &Value, name: &str| items(list).iter().find(|work| work["name"] == name).cloned();
    let list = owner.api.get("/admin/work").await.expect(200);
    let reading = find(&list, "log_reading").unwrap();
    assert_eq!((&reading["kind"], &reading["state"]), (&json!("worker"), &json!("idle")), "{reading}");
    assert!(reading["next_ms"].is_u64() && find(&list, "backup_schedule").is_none(), "{list}");

    let place = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).unwrap();
    let target = json!({"place": {"kind": "directory", "path": place.path()}});
    let settings = owner.api.put("/admin/backups/targets/disk", target).await.expect(200);
    let schedule = json!({"schedules": [{"name": "nights", "calendar": "daily 02:00", "kind": "full"}]});
    owner.api.patch("/admin/backups/settings", &settings["version"], schedule).await.expect(200);
    let job = back_up_on(&owner.api, "disk", true).await;
    let node = server.backup_node().await;
    let api = node.api().with_token(owner.token());
    let nights = until("the schedule is known to come", async || {
        let list = api.get("/admin/work").await.expect(200);
        find(&list, "backup_schedule").filter(|nights| nights["next_ms"].is_u64())
    })
    .await;
    assert_eq!((&nights["about"], &nights["outcome"]), (&json!("nights"), &Value::Null), "{nights}");
    let list = owner.api.get("/admin/work").await.expect(200);
    let made = items(&list).iter().find(|work| work["id"].as_str() == Some(&job["id"].to_string())).unwrap();
    assert_eq!((&made["name"], &made["state"]), (&json!("backup"), &json!("done")), "{made}");
    assert_eq!((&made["about"], &made["ended_ms"]), (&json!("disk"), &job["finished_ms"]), "{made}");
    assert_eq!(made["value"], job["outcome"]["bytes"], "{made}");
    let shown = node.command(&["jobs"]).run().await;
    assert!(shown.expect(0).stdout.contains("backup_schedule"), "{shown:?}");
    server.stop().await;
}

#[tokio::test]
async fn the_doctor_and_the_configuration_are_told_by_the_running_server() {
    let options = Options::plain().config("[logging]\nfiles_max = 3\n");
    let (mut server, owner) = Server::start_set_up(options).await;
    let report = owner.api.get("/admin/doctor").await.expect(200);
    let names = |report: &Value| -> Vec<Value> {
        report["checks"].as_array().unwrap().iter().map(|check| check["name"].clone()).collect()
    };
    let shell = server.command(&["doctor", "--json"]).run().await;
    assert_eq!(names(&report), names(&serde_json::from_str(&shell.stdout).unwrap()));
    let port = report["checks"].as_array().unwrap().iter().find(|check| check["name"] == "port").unwrap();
    assert_eq!(port["found"], format!("{} is served", server.address()), "{port}");
    // Several who ask at once are answered as well.
    let asked = [(); 3].map(|()| owner.api.get("/admin/doctor"));
    for answer in futures_util::future::join_all(asked).await {
        assert_eq!(names(&answer.expect(200)), names(&report));
    }

    let configuration = owner.api.get("/admin/configuration").await.expect(200);
    let of = |section: &str, key: &str| {
        let mut all = configuration["entries"].as_array().unwrap().iter();
        all.find(|entry| entry["section"] == section && entry["key"] == key).unwrap().clone()
    };
    let files = of("logging", "files_max");
    let file = configuration["file"].as_str().unwrap();
    assert_eq!((&files["value"], &files["default"]), (&json!("3"), &json!("14")));
    assert_eq!((&files["source"], &files["source_name"]), (&json!("file"), &json!(format!("{file}:2"))));
    let listen = of("server", "listen");
    assert_eq!((&listen["source"], &listen["source_name"]), (&json!("environment"), &listen["variable"]));
    assert_eq!(
        (&of("tls", "enabled")["value"], &of("tls", "enabled")["source_name"]),
        (&json!("false"), &json!("--no-tls"))
    );
    assert_eq!(of("limits", "connections_max")["source"], "default");
    assert_eq!(server.command(&["config", "show", "--json"]).run().await.json(), configuration);
    server.stop().await;
    let next = server.command(&["config", "show"]).run().await;
    assert!(next.expect(0).stdout.contains("Settings for the next start"), "{next:?}");
}

#[tokio::test]
async fn the_whole_log_is_read_when_an_auditor_asks() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let auditor = owner.invite("auditor", &[]).await;
    let never = auditor.api.get("/admin/log/check").await.expect(200);
    assert_eq!((&never["state"], &never["whole"]), (&json!("never"), &Value::Null));
    let begun = auditor.api.post("/admin/log/check", json!({})).await.expect(202);
    assert_eq!(begun["state"], "running", "{begun}");
    let done = until("the log is read", async || {
        let check = auditor.api.get("/admin/log/check").await.expect(200);
        (check["state"] == "done").then_some(check)
    })
    .await;
    assert_eq!((&done["whole"], &done["found"]), (&json!(true), &Value::Null), "{done}");
    let verified = server.command(&["log", "verify", "--json"]).run().await.json();
    assert!(done["records"].as_u64() <= verified["records"].as_u64() && done["records"].as_u64() > Some(3), "{done}");
    assert_eq!(done["bytes_done"], done["bytes_total"]);
    let list = owner.api.get("/admin/work").await.expect(200);
    let work = items(&list).iter().find(|work| work["name"] == "log_check").unwrap();
    assert_eq!((&work["state"], &work["ended_ms"]), (&json!("done"), &done["ended_ms"]));
    assert!(owner.api.get("/admin/status").await.expect(200)["log_read_ms"].is_u64(), "the status tells of it too");
    server.stop().await;
}

/// The files of an archive, by name.
fn unpacked(archive: &Path) -> BTreeMap<String, String> {
    let script = "import json, sys, zipfile\nz = zipfile.ZipFile(sys.argv[1])\nassert z.testzip() is None\n\
                  print(json.dumps({n: z.read(n).decode('utf-8') for n in z.namelist()}))";
    let ran = std::process::Command::new("python3").args(["-c", script]).arg(archive).output();
    let ran = ran.unwrap_or_else(|error| panic!("python3 cannot be run: {error}"));
    assert!(ran.status.success(), "{}", String::from_utf8_lossy(&ran.stderr));
    serde_json::from_slice(&ran.stdout).unwrap()
}

#[tokio::test]
async fn the_bundle_has_what_helps_and_no_secret_and_no_message() {
    // The output of a hook is the one place where others write into the log.
    let said = "--password planted-0 token=planted-1 https://lilei:planted-2@dav.lan/x AGE-SECRET-KEY-1PLANTED3 \
                https://chat.lan/invite#hfi_planted4 Bearer planted-5 $argon2id$planted6";
    let hook = format!("/bin/echo {said}");
    let options = Options::plain().config(&format!("[pair]\non_active = {hook:?}\non_standby = {hook:?}\n"));
    let (mut server, owner) = Server::start_set_up(options).await;
    let channel = owner.channel("private", &[]).await;
    owner.say(&channel, "between the two of us").await;
    let invited = owner.invitation(json!({"role": "member"})).await;
    until("the hook has spoken", async || {
        let lines = owner.api.get("/admin/logs?text=the%20hook%20ran").await.expect(200);
        (!items(&lines).is_empty()).then_some(())
    })
    .await;

    let answer = owner.api.get("/admin/support").await;
    assert_eq!((answer.status, answer.header("content-type")), (200, "application/zip"));
    assert!(answer.header("content-disposition").contains("holdfast-support-1.zip"), "{:?}", answer.headers);
    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join("api.zip"), &answer.body).unwrap();
    let files = unpacked(&dir.path().join("api.zip"));
    for file in
        ["about", "doctor", "status", "pair", "backups", "backup-settings", "configuration", "jobs", "log-check"]
    {
        let name = format!("node-1/{file}.json");
        let value: Value = serde_json::from_str(&files[&name]).unwrap();
        assert!(value.get("not_available").is_none(), "{name}: {value}");
        assert!(files["README.txt"].contains(&name), "{}", files["README.txt"]);
    }
    assert!(files["node-1/metrics.txt"].contains("holdfast_applied_index"));
    assert!(files["node-1/log.txt"].contains("the hook ran"));
    let all: String = files.values().map(String::as_str).collect();
    let token = invited["token"].as_str().unwrap();
    for secret in [owner.token(), token, PASSWORD, "between the two of us", "planted", "PLANTED"] {
        assert!(!all.contains(secret), "{secret} is in the bundle");
    }

    let shell = dir.path().join("shell.zip");
    let command = || server.command(&["support", "--out", shell.to_str().unwrap()]);
    command().run().await.expect(0);
    assert!(unpacked(&shell).keys().eq(files.keys()));
    assert!(command().run().await.expect(1).stderr.contains("already exists"), "nothing is overwritten");
    server.stop().await;
    let alone = dir.path().join("alone.zip");
    server.command(&["support", "--out", alone.to_str().unwrap()]).run().await.expect(0);
    let files = unpacked(&alone);
    assert!(
        files["node-1/log.txt"].contains("the state is up to date") && !files["node-1/log.txt"].contains("planted")
    );
    assert!(files.contains_key("node-1/doctor.json"), "{:?}", files.keys());
}
