//! Phones and mail on a pair, and out of a backup.

use serde_json::json;

use crate::notices::mail::{Smtpd, reader};
use crate::notices::phone::{Phone, direct, poll, put, topic};
use crate::support::backup::back_up;
use crate::support::pair::other;
use crate::support::people::log_in;
use crate::support::{Command, Options, PASSWORD, Pair, PairOptions, Person, Server, files, until};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_other_node_goes_on_and_so_does_a_restored_one() {
    let smtpd = Smtpd::start().await;
    let mut pair = Pair::start(PairOptions::default()).await;
    let active = pair.protected().await;
    let (standby, owner) = (other(active), pair.person(active, &pair.owner));
    let app = files::upload(&owner.api, "ntfy.apk", b"an app").await;
    put(&owner.api, "/admin/phones", json!({"on": true, "shows": "text", "app": app})).await.expect(200);
    put(&owner.api, "/admin/mail", smtpd.body(json!({}))).await.expect(200);
    let (bo, (_, by_mail)) = (owner.invite("member", &[]).await, reader(&owner, "anna").await);
    let ((topic, made), talk) = (topic(&bo).await, direct(&owner, &bo).await);
    assert_eq!(made["links"].as_array().unwrap().len(), 2);
    let mut first = Phone::curl(&pair.nodes[active], &topic, "none").await;
    tokio::join!(owner.say(&talk, "one"), owner.say(&by_mail, "first mail"));
    let one = first.rings("one").await;
    owner.say(&talk, "two").await;
    until("the mail is noted", async || owner.api.get("/admin/mail").await.expect(200)["last_sent_ms"].as_u64()).await;
    pair.equal_logs().await;
    let mut second = Phone::curl(&pair.nodes[standby], &topic, "none").await;
    assert!(poll(&pair.nodes[standby], &topic, "all").await.is_empty(), "a standby is silent");

    pair.protected().await;
    pair.nodes[active].kill9();
    pair.is_active(standby).await;
    assert_eq!(second.rings("one").await["id"], one["id"], "so the app does not show it again");
    let moved = Phone::curl(&pair.nodes[standby], &topic, &first.last).await;
    let owner = pair.person(standby, &pair.owner);
    tokio::join!(owner.say(&talk, "three"), owner.say(&by_mail, "second mail"));
    for mut phone in [second, moved] {
        phone.rings("two").await;
        phone.rings("three").await;
    }
    let mail = smtpd.mail("anna", 2).await;
    assert!(mail.contains("second mail") && !mail.contains("first mail"), "{mail}");

    pair.nodes[standby].stop().await;
    let folder = tempfile::tempdir().unwrap();
    let [from, data] = ["backups", "restored"].map(|name| folder.path().join(name));
    back_up(pair.nodes[standby].data(), &from).await;
    Command::new(&["restore", "--from", from.to_str().unwrap(), "--data", data.to_str().unwrap()])
        .run()
        .await
        .expect(0);
    let restored = Server::start(Options::plain().data(&data)).await;
    assert_eq!(
        restored.api().try_get(&format!("/{topic}/auth")).await.unwrap().status,
        403,
        "a restore ends all sessions"
    );
    let bo = Person::from_answer(&restored.api(), &log_in(&restored.api(), &bo.username, PASSWORD).await.expect(200));
    assert_eq!(bo.api.get("/phones/app").await.text(), "an app");
    let own = bo.api.get("/me/notices").await.expect(200);
    assert!(own["phones_on"] == true && own["mail_on"] == true, "{own}");
}
