//! Sites that are restored or cloned.

use serde_json::json;

use crate::support::backup::back_up;
use crate::support::people::{PASSWORD, log_in};
use crate::support::server::{Command, Server};
use crate::support::sites::{Site, node, text, texts};

/// Copies the data of a site as a snapshot of its machine would.
async fn image(site: &mut Site) -> tempfile::TempDir {
    let folder = tempfile::tempdir().unwrap();
    site.server.stop().await;
    assert!(
        std::process::Command::new("cp")
            .arg("-a")
            .arg(site.server.data())
            .arg(folder.path())
            .status()
            .unwrap()
            .success()
    );
    site.server.restart().await;
    folder
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restored_site_waits_for_resume_and_gets_its_own_changes_back() {
    let (first, owner, channel) = Site::first().await;
    let (member, leaver) = (owner.invite("member", &[&channel]).await, owner.invite("member", &[]).await);
    let (mut second, folder) = (first.linked("Guangzhou").await, tempfile::tempdir().unwrap());
    let (repository, data) = (folder.path().join("backups"), folder.path().join("data"));
    let earlier = [second.sign_in(&member).await, second.sign_in(&owner).await];
    back_up(&image(&mut second).await.path().join("data"), &repository).await;
    second.sign_in(&member).await.say(&channel, "after the backup").await;
    owner.api.patch(&format!("/users/{}", leaver.id), 1, json!({"disabled": true})).await.expect(200);
    second.sync(&first).await;
    second.server.kill9();

    let restored = Command::new(&["restore", "--from", text(&repository), "--data", text(&data)]).run().await;
    assert!(restored.expect(0).stdout.contains("holdfast site resume"));
    second.server = Server::start(node().0.data(&data)).await;
    second.alarm("site_paused").await;
    assert!(second.server.command(&["doctor"]).run().await.stdout.contains("holdfast site resume"));
    log_in(&second.server.api(), &leaver.username, PASSWORD).await.refused(503, "site_catching_up");
    assert_eq!(second.sign_in(&owner).await.history(&channel).await.len(), 1);
    let earlier = earlier.map(|person| second.server.api().with_token(person.token()));
    assert_eq!([earlier[0].get("/me").await.status, earlier[1].get("/me").await.status], [503, 401]);
    second.ok(&["resume"]).await;
    second.alarm("site_restored").await;
    assert_eq!(texts(&second.sign_in(&owner).await, &channel, 2).await[1], "after the backup");
    second.sync(&first).await;
    second.sign_in(&member).await;
    assert_ne!(log_in(&second.server.api(), &leaver.username, PASSWORD).await.status, 200);
    for api in [&member.api, &earlier[0], &earlier[1]] {
        api.get("/me").await.expect(200);
    }
    let restores = owner.api.get("/audit?site=guangzhou&action=server.restore").await.expect(200);
    assert_eq!(restores["items"].as_array().unwrap().len(), 1);
    let export = second.server.command(&["audit", "export", "--site", first.name]).run().await;
    assert!(export.expect(0).stdout.contains("server.set_up"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_clone_is_noticed_and_stops_the_link() {
    let (first, owner, channel) = Site::first().await;
    let mut second = first.linked("Guangzhou").await;
    second.ok(&["link", first.name, "--direct", &first.address, "--alarm-after", "1"]).await;
    let copy = image(&mut second).await;
    let _clone = Server::start(node().0.data(&copy.path().join("data"))).await;
    assert!(first.alarm("site_cloned").await.starts_with("Guangzhou"));
    second.sign_in(&owner).await.say(&channel, "held back").await;
    second.alarm("site_behind").await;
    assert_eq!(owner.history(&channel).await.len(), 1);
    let log = first.server.stderr();
    assert!(log.lines().any(|line| line.contains("site_cloned") && line.contains("Guangzhou")), "{log}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_joined_site_is_not_taken_for_an_empty_server() {
    let (first, owner, channel) = Site::first().await;
    let mut second = first.linked("Guangzhou").await;
    second.server.stop().await;
    let invitation = crate::support::pair::invite(&first.server, false).await;
    second.server.command(&["pair", "join", "--yes", &invitation]).run().await.expect(1);
    second.server.restart().await;
    assert!(!second.server.data().join("setup-link.txt").exists());
    assert_eq!(second.sign_in(&owner).await.history(&channel).await.len(), 1);
}
