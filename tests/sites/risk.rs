//! The safe position, and what a drill and `site lost` say would be missing.

use serde_json::{Value, json};

use super::takeover::findings;
use crate::support::sites::{Site, file, text, texts};
use crate::support::{Person, files, until};

async fn is_safe(sender: &Person, message: &Value) -> bool {
    let position = sender.api.get("/me/sites").await.expect(200)["safe"]["before_ms"].as_u64().unwrap();
    message["created_ms"].as_u64().unwrap() < position
}

fn delete_file(site: &Site, message: &Value) {
    let mut find = std::process::Command::new("find");
    find.arg(site.server.data().join("blobs")).args(["-name", message["files"][0]["id"].as_str().unwrap(), "-delete"]);
    assert!(find.status().unwrap().success());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_message_is_safe_only_with_its_file_and_a_lost_file_is_listed() {
    let (mut first, owner, channel) = Site::first().await;
    let (second, secret) = (first.linked("Guangzhou").await, owner.channel("private", &[]).await);
    let early = files::send_file(&owner, &channel, "early.txt", b"early").await;
    until("the first file is safe", async || is_safe(&owner, &early).await.then_some(())).await;
    first.cut(&second).await;
    first.alarm("site_unlinked").await;
    assert!(owner.api.get("/me/sites").await.expect(200)["items"][1]["unreachable_since_ms"].is_u64());
    first.ok(&["link", second.name, "--manual", "--alarm-after", "1"]).await;
    second.ok(&["link", first.name, "--manual"]).await;
    let contract = files::send_file(&owner, &channel, "contract.txt", b"contract").await;
    // A file follows its message by one round trip.
    for pending in [1, 0] {
        assert!(is_safe(&owner, &early).await && !is_safe(&owner, &contract).await);
        assert_eq!(first.alarm("site_behind").await.contains("and files"), pending == 0);
        let metrics = owner.api.try_get("/metrics").await.unwrap();
        assert!(metrics.text().lines().any(|line| line.strip_prefix("holdfast_site_at_risk_seconds ") > Some("0")));
        first.carry_to(&second).await;
        second.carry_to(&first).await;
        assert_eq!(first.status().await.unwrap()["peers"][0]["pending_files"], pending);
    }
    assert!(is_safe(&owner, &contract).await);
    assert!(first.alarm("site_unreachable").await.contains("Nothing has been imported"));

    let plan = files::send_file(&owner, &channel, "plan.txt", b"plan").await;
    let last = files::send_file(&owner, &secret, "salaries.txt", b"salaries").await;
    first.carry_to(&second).await;
    first.server.kill9();
    let said = second.run(&["lost", first.name]).await.expect(0).stdout.clone();
    assert!(
        said.contains("2 files never arrived") && said.contains("plan.txt") && !said.contains("salaries"),
        "{said}"
    );
    assert_eq!(second.status().await.unwrap()["peers"][0]["loss"]["missing_since_ms"], last["created_ms"]);
    second.ok(&["remove", first.name, "--yes"]).await;
    second.alarm("site_files_lost").await;
    let there = second.sign_in(&owner).await;
    files::read(&there.api, &channel, &plan).await.refused(410, "file_lost_with_site");
    files::send_file(&there, &channel, "again.txt", b"plan").await;
    assert_eq!(file(&there, &channel, &plan).await, b"plan");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_a_drill_misses_at_the_target_becomes_the_checklist() {
    let (mut first, owner, channel) = Site::first().await;
    let (second, third) = (first.linked("Guangzhou").await, first.linked("Chengdu").await);
    let (there, folder) = (second.sign_in(&owner).await, tempfile::tempdir().unwrap());
    let message = files::send_file(&owner, &channel, "plan.txt", b"plan").await;
    file(&there, &channel, &message).await;
    file(&third.sign_in(&owner).await, &channel, &message).await;
    delete_file(&second, &message);
    second.server.command(&["files", "check"]).run().await;
    assert_eq!(file(&there, &channel, &message).await, b"plan", "it is fetched again");
    for site in [&third, &first, &second] {
        delete_file(site, &message);
    }
    second.server.command(&["files", "check"]).run().await;
    until("the file is at risk", async || (!is_safe(&owner, &message).await).then_some(())).await;
    until("the file is missed", async || there.finding("files_missing").await).await;
    first.server.command(&["feed", "on"]).run().await.expect(0);
    first.server.command(&["backup", "target", "add", "usb", "--directory", text(folder.path())]).run().await.expect(0);
    let report = owner.api.post("/admin/sites/drills", json!({"site": second.name})).await.expect(200);
    let expected = json!({
        "links": [third.name], "files": [], "certificates": ["no_tls"], "alarms": ["files_missing", "no_backups"],
        "backups": [], "feed": [],
    });
    assert_eq!((findings(&report), &report["good"]), (expected, &json!(false)));

    files::send_file(&owner, &channel, "again.txt", b"plan").await;
    until("the file is back", async || is_safe(&owner, &message).await.then_some(())).await;

    // The hub relays a drill, but nothing of a zone that leaves it out.
    second.ok(&["zone", "south", "--sites", second.name, third.name]).await;
    assert!(second.alarm("site_unlinked").await.contains("zone south"));
    let report = there.api.post("/admin/sites/drills", json!({"site": third.name})).await.expect(200);
    assert_eq!(findings(&report)["sync"], json!(["zone_path"]));

    // A zone is only as safe as its own sites are.
    first.ok(&["zone", "west", "--sites", first.name, third.name]).await;
    first.cut(&third).await;
    let late = owner.say(&channel, "late").await;
    texts(&there, &channel, 4).await;
    first.sync(&second).await;
    assert!(!is_safe(&owner, &late).await);

    first.server.kill9();
    let checklist = |peer: &Value| findings(&json!({"checks": peer["loss"]["checklist"]}));
    let status = second.ok(&["lost", first.name]).await;
    assert_eq!(checklist(&status["peers"][0]), json!({"backups": [], "feed": [], "links": [third.name]}));
    second.alarm("site_unlinked").await;
    second.server.command(&["feed", "on"]).run().await.expect(0);
    third.dial(&second).await;
    second.until_peer(&first, "only the backups are left", |peer| checklist(peer) == json!({"backups": []})).await;
    assert!(second.alarm("site_lost").await.contains("checklist: backups."));
}
