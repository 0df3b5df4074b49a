//! An import notifies nobody, at any site.

use serde_json::json;

use crate::notices::mail::{Smtpd, reader};
use crate::notices::phone::{Phone, poll, put, topic, turn_on};
use crate::support::imports::{Mattermost, post};
use crate::support::receiver::Receiver;
use crate::support::sites::Site;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn phones_email_and_webhooks_get_nothing_of_an_import() {
    let (smtpd, (first, owner, _)) = tokio::join!(Smtpd::start(), Site::first());
    let second = first.linked("Guangzhou").await;
    let hall =
        owner.api.post("/channels", json!({"kind": "public", "name": "hall"})).await.expect(201)["channel"]["id"]
            .take();
    let (hall, bo) = (hall.as_str().unwrap(), owner.invite("member", &[]).await);
    first.sync(&second).await;
    let mut listeners = Vec::new();
    for site in [&first, &second] {
        let (admin, receiver) = (site.sign_in(&owner).await, Receiver::start().await);
        put(&admin.api, "/admin/mail", smtpd.body(json!({}))).await.expect(200);
        turn_on(&admin, "text").await;
        admin.api.patch("/settings/addresses", 1, json!({"allowed": [receiver.allowed()]})).await.expect(200);
        let webhook =
            json!({"name": "CI", "url": receiver.url(), "channel_ids": [hall], "hears": ["messages", "members"]});
        receiver.trust(&admin.api.post("/outgoing", webhook).await.expect(201)["secret"]);
        let (topic, _) = topic(&site.sign_in(&bo).await).await;
        listeners.push((site, receiver, Phone::curl(&site.server, &topic, "none").await, topic));
    }
    let (anna, _) = reader(&owner, "anna").await;
    let (names, now_ms) = ([&owner, &anna, &bo].map(|person| person.username.as_str()), holdfast_base::clock::now_ms());
    let mut export = names.iter().fold(Mattermost::new(), |export, name| export.user(name, &["hall"], json!({})));
    let mentions = format!("@{} @{}", names[1], names[2]);
    // The second run adds to conversations that are open.
    for run in 0..2 {
        let mut recent = post(names[0], 0, &format!("{mentions} @all imported"), json!({"create_at": now_ms + run}));
        recent["replies"] = json!([post(names[2], 0, "imported", json!({"create_at": now_ms})), recent]);
        export = export.post("hall", recent.clone()).direct(&names[..2], recent.clone()).direct(&names, recent);
        first.server.import(&export, &["--accept", "username"]).await;
        first.server.finish_import().await;
        first.sync(&second).await;
    }
    for (site, _, _, topic) in &listeners {
        assert_eq!(poll(&site.server, topic, "all").await.len(), 0);
        let own = site.sign_in(&bo).await;
        assert!(
            own.conversations().await.values().all(|entry| entry["member"]["read_seq"] == entry["channel"]["last_seq"])
        );
        assert_eq!(own.api.get("/notifications").await.expect(200)["items"], json!([]));
    }
    let live = format!("{mentions} live");
    owner.say(hall, &live).await;
    for (_, receiver, phone, _) in &mut listeners {
        phone.rings("live").await;
        assert_eq!((receiver.texts(1).await, receiver.taken().len()), (vec![live.clone()], 1));
    }
    let mail = smtpd.mail("anna", 1).await;
    assert!(mail.contains("live") && !mail.contains("imported"), "{mail}");
}
