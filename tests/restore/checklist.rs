//! A whole restore says what did not come back, and the newest backup has the current certificate.

use serde_json::{Value, json};

use crate::support::backup::back_up_on;
use crate::support::pair::join;
use crate::support::people::log_in;
use crate::support::{Call, Command, Options, PASSWORD, PairOptions, Person, Server};

async fn tasks(admin: &Person) -> Vec<Value> {
    let list = admin.api.get("/admin/restore/checklist").await.expect(200);
    list["items"].as_array().unwrap().iter().map(|item| item["task"].clone()).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restore_lists_bots_phones_the_ca_and_the_standby_until_each_is_done() {
    let pair = PairOptions { tls: true, ..PairOptions::alone() };
    let (mut old, owner) = Server::start_set_up(pair.server(0)).await;
    let mut standby = join(&old, pair.server(1)).await;
    let bot = owner.api.post("/bots", json!({"name": "Night shift", "channel_ids": []})).await.expect(201)["bot"]["user"]["id"].clone();
    owner
        .api
        .send(Call::new("PUT", "/api/v1/admin/phones").json(&json!({"on": true, "shows": "text"})).if_match(1))
        .await
        .expect(200);
    owner.api.post("/me/phones", json!({"device": "Pixel"})).await.expect(201);
    standby.stop().await;
    let (backups, place) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    owner.add_backup_target(backups.path()).await;
    old.stop().await;

    let data = place.path().join("data");
    let done = Command::new(&["restore", "--from", backups.path().to_str().unwrap(), "--data", data.to_str().unwrap()])
        .run()
        .await;
    for word in ["Night shift", "phones", "CA certificate", "standby"] {
        assert!(done.expect(0).stdout.contains(word), "{word}: {}", done.stdout);
    }
    let mut new = Server::start(Options::default().data(&data)).await;
    let owner = Person::from_answer(&new.api(), &log_in(&new.api(), &owner.username, PASSWORD).await.expect(200));
    assert_eq!(tasks(&owner).await, ["bot_tokens", "phones", "certificate", "standby"]);
    assert_eq!(owner.finding("restore_bot_tokens").await.unwrap()["names"], json!(["Night shift"]));

    owner.api.post(&format!("/bots/{}/token", bot.as_str().unwrap()), json!({})).await.expect(200);
    owner.api.post("/me/phones", json!({"device": "Pixel"})).await.expect(201);
    owner.api.delete("/admin/restore/checklist/standby").await.expect(204);
    assert_eq!(tasks(&owner).await, ["certificate"]);
    new.stop().await;
}

#[tokio::test]
async fn an_incremental_backup_has_a_certificate_that_was_installed_since_the_full_one() {
    let (mut server, owner) = Server::start_set_up(Options::default()).await;
    let (backups, place) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let key = place.path().join("key.txt").display().to_string();
    let made = Command::new(&["backup", "keygen", "--json", "--out", &key]).run().await.json();
    server
        .command(&["backup", "set", "--recipient", made["public_key"].as_str().unwrap(), "--encrypted", "true"])
        .run()
        .await
        .expect(0);
    owner.add_backup_target(backups.path()).await;
    let copies = || std::fs::read_dir(backups.path().join("extras")).unwrap().count();
    let before = copies();
    owner.channel("public", &[]).await;
    back_up_on(&owner.api, "disk", false).await;
    assert_eq!(copies(), before, "files that did not change are not stored again");

    let own = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap();
    owner
        .api
        .put("/admin/certificate", json!({"chain_pem": own.cert.pem(), "key_pem": own.signing_key.serialize_pem()}))
        .await
        .expect(200);
    server.command(&["backup", "now"]).run().await.expect(0);
    let data = place.path().join("data");
    let restore = [
        "restore",
        "--json",
        "--from",
        backups.path().to_str().unwrap(),
        "--key",
        &key,
        "--data",
        data.to_str().unwrap(),
    ];
    assert_eq!(Command::new(&restore).run().await.json()["checklist"], json!([]));
    let installed = |data: &std::path::Path| std::fs::read(data.join("tls/installed.pem")).unwrap();
    assert_eq!(installed(&data), installed(server.data()));
    server.stop().await;
}
