//! One server: every store, backups, crashes and a lack of space.

use serde_json::json;

use super::{Secret, start, until_reasons};
use crate::support::retention::Clock;
use crate::support::{Options, Server, files, load, residue, until};

#[tokio::test(flavor = "multi_thread")]
async fn deleted_text_leaves_the_disk_and_then_the_backups() {
    let (server, owner) = Server::start_set_up(Options::plain()).await;
    let (secret, backups) = (Secret::send(&owner).await, tempfile::tempdir().unwrap());
    owner.add_backup_target(backups.path()).await;
    owner.api.get(&format!("/search?q={}", secret.word)).await.expect(200);
    secret.until_in(server.data(), &["log", "state", "snapshots", "search", "blobs", "previews"]).await;
    // This one reaches the backups only through the log that the scrub has them store.
    let unsaved = Secret::send(&owner).await;
    secret.delete(&owner).await;
    unsaved.delete(&owner).await;
    let upload = files::upload(&owner.api, "unsent.txt", secret.word.as_bytes()).await;
    let aside = server.data().join("state.damaged-1");
    std::fs::create_dir(&aside).unwrap();
    std::fs::write(aside.join("db"), &secret.word).unwrap();

    server.command(&["retention", "scrub"]).run().await.expect(0);
    until("only the upload is left", async || {
        owner.api.get("/admin/scrub").await.text().contains("blobs/uploads").then_some(())
    })
    .await;
    owner.api.delete(&format!("/files/uploads/{upload}")).await.expect(204);
    let status = until_reasons(&owner, "nodes", &["leftovers"]).await;
    assert!(status["nodes"][0]["clean_before_ms"].is_null(), "{status}");
    assert!(owner.finding("scrub_late").await.unwrap()["names"].to_string().contains("state.damaged-1"));
    std::fs::remove_dir_all(aside).unwrap();
    let status = until_reasons(&owner, "nodes", &["clean"]).await;
    assert_eq!(status["nodes"][0]["clean_before_ms"], status["started_ms"]);
    unsaved.until_in(backups.path(), &["log"]).await;

    let first = until("a full backup follows", async || {
        let list = owner.api.get("/admin/backups/targets/disk/backups").await.expect(200);
        list["backups"].as_array()?.iter().filter(|one| one["full"] == true).nth(1)?;
        Some(list["backups"][0]["name"].as_str()?.to_owned())
    })
    .await;
    let pin = format!("/admin/backups/targets/disk/backups/{first}/pin");
    assert!(owner.api.put(&pin, json!({})).await.status < 300);
    assert_eq!(until_reasons(&owner, "targets", &["pinned"]).await["targets"][0]["details"], json!([first]));
    assert!(owner.api.delete(&pin).await.status < 300);
    let settings = owner.api.get("/admin/backups/settings").await.expect(200);
    let change =
        json!({"continuous": true, "retention": {"last": 1, "hourly": 0, "daily": 0, "weekly": 0, "monthly": 0}});
    owner.api.patch("/admin/backups/settings", &settings["version"], change).await.expect(200);
    assert_eq!(until_reasons(&owner, "targets", &["retention"]).await["targets"][0]["state"], "pending");
    owner
        .api
        .post("/admin/backups/jobs", json!({"work": {"kind": "prune", "dry_run": false}, "target": "disk"}))
        .await
        .expect(201);
    until_reasons(&owner, "targets", &["clean"]).await;
    for word in [&secret.word, &unsaved.word] {
        residue::assert_erased(server.data(), word);
        residue::assert_erased(backups.path(), word);
    }
    assert_eq!((owner.finding("scrub_late").await, owner.audited("scrub.start").await.len()), (None, 1));
    server.command(&["backup", "drill", "disk"]).run().await.expect(0);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_scrub_resumes_after_kills_and_a_lack_of_space() {
    let (mut server, owner) = Server::start_set_up(crate::support::raft::with_fixed_port(super::without_index())).await;
    let (secret, channel) = (Secret::send(&owner).await, owner.channel("public", &[]).await);
    let book = load::flood(&owner, &channel, 500).await;
    let other = owner.channel("public", &[]).await;
    let file = files::send_file(&owner, &other, "kept.txt", b"kept").await;
    secret.delete(&owner).await;
    start(&owner).await;
    server.kill9();
    server.change(|options| options.env.push(("HOLDFAST_STORAGE_DISK_RESERVE_MIB".to_owned(), "1048576".to_owned())));
    server.spawn();
    server.listening().await;
    assert_eq!(until_reasons(&owner, "nodes", &["no_room"]).await["nodes"][0]["state"], "late");
    owner.api.post("/admin/scrub", json!({})).await.refused(409, "scrub_no_room");
    server.change(|options| drop(options.env.pop()));
    server.kill9();
    server.restart().await;

    let (progress, copy) = (server.data().join("snapshots/scrub.json"), server.data().join("state.rewriting"));
    let steps = ["search", "log", "state", "done"].map(|step| format!(r#""step":"{step}""#));
    for reached in 0..steps.len() {
        until("the scrub advances", async || {
            let stored = std::fs::read_to_string(&progress).ok()?;
            (copy.exists() || steps[reached..].iter().any(|step| stored.contains(step))).then_some(())
        })
        .await;
        server.kill9();
        // As after a crash between the exchange and the removal of the old store.
        std::fs::create_dir_all(&copy).unwrap();
        std::fs::write(copy.join("db"), &secret.word).unwrap();
        server.start_again().await;
    }
    until_reasons(&owner, "nodes", &["clean"]).await;
    book.check(&owner, &channel).await;
    assert_eq!(files::read(&owner.api, &other, &file).await.text(), "kept");
    server.stop().await;
    let rewritten = crate::support::pair::state_of(server.data());
    std::fs::remove_dir_all(server.data().join("state")).unwrap();
    assert_eq!(crate::support::pair::state_of(server.data()), rewritten, "a rebuild gives the same state");
    residue::assert_erased(server.data(), &secret.word);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_append_only_target_stays_late_through_the_next_scrub() {
    let (clock, backups) = (Clock::new(), tempfile::tempdir().unwrap());
    let (server, owner) = Server::start_set_up(clock.options(super::without_index())).await;
    let secret = Secret::send(&owner).await;
    let add = [
        "backup",
        "target",
        "add",
        "disk",
        "--directory",
        backups.path().to_str().unwrap(),
        "--append-only",
        "--keep-days",
        "7",
    ];
    server.command(&add).run().await.expect(0);
    server.command(&["backup", "now"]).run().await.expect(0);
    secret.delete(&owner).await;
    for (day, state, fulls) in [(0, "pending", 2), (10, "late", 3)] {
        clock.set(day);
        start(&owner).await;
        until("a full backup follows", async || {
            let list = owner.api.get("/admin/backups/targets/disk/backups").await.expect(200);
            (list["backups"].as_array()?.iter().filter(|one| one["full"] == true).count() >= fulls).then_some(())
        })
        .await;
        assert_eq!(until_reasons(&owner, "targets", &["append_only"]).await["targets"][0]["state"], state);
    }
    secret.until_in(backups.path(), &[""]).await;
}
