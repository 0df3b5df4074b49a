//! Imported history at other sites.

use serde_json::json;

use crate::support::imports::{Mattermost, OLD_MS, post};
use crate::support::pair::open_offline;
use crate::support::sites::{Site, file};
use crate::support::{Person, until};

const YEAR_SECONDS: u64 = 365 * 86_400;

async fn finds_by_time(reader: &Person) {
    reader.until_found("qzebra", &["qzebra 2025", "qzebra 2020", "qzebra 2016", "qzebra 2015"]).await;
    reader.until_found("qzebra on:2016-02-07", &["qzebra 2016"]).await;
    let entry = reader.conversations().await["qzonal"].clone();
    let id = entry["channel"]["id"].as_str().unwrap();
    assert!(entry["member"]["read_seq"] == 3 && entry["may"]["write"] == true, "{entry}");
    let page =
        reader.api.get(&format!("/channels/{id}/messages?limit=1&around_ms={}", OLD_MS - 3_600_000)).await.expect(200);
    let message = &page["items"][0];
    assert!(
        message["created_ms"] == OLD_MS && message["late"] != true && message["thread"]["last_seq"] == 1,
        "{message}"
    );
    assert_eq!(file(reader, id, message).await, b"qcontent");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn history_keeps_its_times_at_a_second_site_and_stays_in_its_zone() {
    let (mut first, owner, open) = Site::first().await;
    let (mut inside, mut outside) =
        (first.invite("Guangzhou", &["--zone", "south"]).await, first.linked("Chengdu").await);
    inside.dial(&first).await;
    inside.sync(&first).await;
    let old = json!({"attachments": [{"path": "a.txt"}], "replies": [post("ann", 5, "qreply", json!({}))]});
    let people = Mattermost::new().channel("qzonal", "O").user("ann", &["qzonal"], json!({})).user(
        &owner.username,
        &[],
        json!({}),
    );
    let export = people
        .post("qzonal", post("ann", 0, "qzebra 2015", json!({"create_at": OLD_MS - YEAR_SECONDS * 1_000})))
        .post("qzonal", post("ann", 0, "qzebra 2016", old))
        .post("qzonal", post("ann", 9 * YEAR_SECONDS, "qzebra 2025", json!({})))
        .direct(&["ann", &owner.username], post("ann", 1, "qzebra for a user of all sites", json!({})))
        .file("a.txt", "qcontent");
    let done = first.server.import(&export, &["--zone", "south", "--accept", "username"]).await;
    assert_eq!(done["ledger"]["messages"]["failed"]["outside_zone"]["count"], 1);
    // The second run remembers the zone.
    let export = export
        .user("bob", &[], json!({}))
        .direct(&["ann", "bob"], post("bob", 4 * YEAR_SECONDS, "qzebra 2020", json!({})));
    first.server.import(&export, &[]).await;
    let ann = first.server.imported_person("ann").await;
    first.sync(&inside).await;
    assert_eq!(inside.sign_in(&ann).await.conversations().await["qzonal"]["may"]["write"], false);
    assert!(inside.server.try_import(export.zip().path(), &[]).await.expect(1).stderr.contains("import_at_other_site"));
    assert!(
        inside
            .server
            .command(&["import", "finish", "--yes"])
            .run()
            .await
            .expect(1)
            .stderr
            .contains("import_open_elsewhere")
    );
    first.server.finish_import().await;
    owner.say(&open, "qeverywhere").await;
    first.sync(&inside).await;
    first.sync(&outside).await;

    for site in [&mut inside, &mut first] {
        finds_by_time(&site.sign_in(&ann).await).await;
        site.ok(&["verify"]).await;
        site.server.kill9();
        site.server.restart().await;
        until("the site serves", async || site.status().await).await;
        finds_by_time(&site.sign_in_when_filled(&ann).await).await;
    }
    outside.server.stop().await;
    let log: Vec<u8> = open_offline(outside.server.data())
        .log()
        .read_from(1)
        .unwrap()
        .flat_map(|entry| entry.unwrap().payload)
        .collect();
    let has = |word: &str| memchr::memmem::find(&log, word.as_bytes()).is_some();
    assert_eq!(["qeverywhere", "qzebra", "qzonal", "qreply", "a.txt"].map(has), [true, false, false, false, false]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_message_that_a_separated_site_sent_meanwhile_stays_unread() {
    let (first, owner, _) = Site::first().await;
    let (bob, second) = (owner.invite("member", &[]).await, first.linked("Guangzhou").await);
    let there = second.sign_in(&owner).await;
    first.cut(&second).await;
    there.api.post("/channels/direct", json!({"user_id": bob.id})).await.expect(201);
    there.say(&there.conversation("").await, "live").await;
    let names = [owner.username.as_str(), &bob.username];
    let people = names.iter().fold(Mattermost::new(), |export, name| export.user(name, &[], json!({})));
    first
        .server
        .import(
            &people.direct(&names, post(names[0], 0, "old", json!({}))),
            &["--accept", "username", "--zone", "Default"],
        )
        .await;
    second.dial(&first).await;
    second.sync(&first).await;
    first.server.finish_import().await;
    let entry = &bob.conversations().await[""];
    assert!(
        entry["channel"]["last_seq"] == 2 && entry["member"]["read_seq"] == 1 && entry["may"]["write"] == true,
        "{entry}"
    );
}
