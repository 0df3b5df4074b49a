//! What a hold keeps, how it is shown before it is destroyed, and who may know of it.

use holdfast::limits::DAY_MS;
use serde_json::{Value, json};

use super::discovery::Counsel;
use crate::support::files::send_file;
use crate::support::imports::{Mattermost, post};
use crate::support::people::client_id;
use crate::support::retention::{Clock, expire, shorten};
use crate::support::{Options, Person, Server};

async fn place(by: &Person, subjects: Value) -> String {
    let mut hold = json!({"name": "Case"});
    hold.as_object_mut().unwrap().extend(subjects.as_object().unwrap().clone());
    format!("/admin/holds/{}", by.api.post("/admin/holds", hold).await.expect(201)["id"].as_str().unwrap())
}

#[tokio::test]
async fn an_export_is_one_timeline_with_the_whole_record() {
    let clock = Clock::new();
    let (mut server, owner) = Server::start_set_up(clock.options(Options::plain())).await;
    let (user, counsel) = (owner.invite("member", &[]).await, Counsel::new().await);
    let channel = owner.channel("private", &[&user]).await;
    let at = |rest: &str| format!("/channels/{channel}{rest}");
    place(&owner, json!({"user_ids": [user.id]})).await;
    shorten(&server, "channels", 3).await;
    let order = user.say(&channel, "Sell 500").await;
    let quote = json!({"client_id": client_id(), "body": "Done as asked", "quote_seq": 1});
    owner.api.post(&at("/messages"), quote).await.expect(201);
    send_file(&user, &channel, "合同.txt", b"zqfile").await;
    owner.say(&owner.thread(&channel, 1).await, "A late reply").await;
    user.change(&order, Some("Sell fifty")).await;
    owner.api.put(&at("/pins/1"), json!({})).await.expect(204);
    owner.api.post(&at("/messages/1/report"), json!({"reason": "spam", "text": "zqreport"})).await.expect(204);
    for (version, topic) in [(1, "zqtopic"), (2, "other")] {
        owner.api.patch(&at(""), version, json!({"topic": topic})).await.expect(200);
    }
    owner.api.delete(&at(&format!("/members/{}", user.id))).await.expect(204);

    for days in [0, 8] {
        clock.set(days);
        expire(&server).await;
        let export = counsel.obtain(&server, &owner, &["--user", &user.username]).await;
        let html = std::str::from_utf8(&export.parts[&format!("html/{channel}-1.html")]).unwrap();
        let order = [
            "zqtopic",
            "<dt>Left",
            ">Sell 500</p>",
            ">Sell fifty</p>",
            "A late reply",
            "Done as asked",
            ">合同.txt</a>",
        ];
        assert!(order.map(|text| html.find(text).unwrap_or_else(|| panic!("{text}: {html}"))).is_sorted(), "{html}");
        assert!(html.contains("Pinned by") && html.contains("zqreport"), "{html}");
        assert!(html.contains(": Sell 500 (edited later)") && !html.contains(": Sell fifty"), "{html}");
        assert!(export.parts.iter().any(|(name, bytes)| name.ends_with("/合同.txt") && bytes == b"zqfile"));
        assert_eq!(html.contains("have expired"), days > 0);
        assert_eq!(export.manifest()["missing"]["expired_before_ms"][&channel].is_number(), days > 0);
    }
    let run = owner.api.get("/audit?action=retention.run").await.expect(200)["items"][0].take();
    assert_eq!(
        (&run["after"]["expired_messages"], &run["after"]["periods"]["delete_after_days"]),
        (&json!(4), &json!(3)),
        "{run}"
    );
    server.stop().await;
}

#[tokio::test]
async fn previews_count_the_evidence_that_nothing_else_covers() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let channel = owner.channel("public", &[]).await;
    let hold = place(&owner, json!({"channel_ids": [channel]})).await;
    owner.change(&send_file(&owner, &channel, "plan.txt", b"12345").await, None).await;
    let preview = async || owner.api.get(&format!("{hold}/release-preview")).await.expect(200);
    assert_eq!(preview().await, json!({"records": 1, "files": 1, "bytes": 5, "conversations": 1}));

    server.command(&["retention", "set", &channel, "--preserve-for", "90"]).run().await.expect(0);
    assert_eq!(preview().await["records"], 0);
    let release = owner.api.post(&format!("{hold}/release"), json!({"reason": "Closed"})).await.expect(201);
    server.command(&["retention", "approve", release["id"].as_str().unwrap()]).run().await.expect(0);
    let shorter =
        server.command(&["--json", "retention", "set", &channel, "--preserve-for", "1", "--dry-run"]).run().await;
    assert_eq!(shorter.json()["preserved"]["records"], 1, "{shorter:?}");
    server.stop().await;
}

#[tokio::test]
async fn the_subject_of_a_hold_neither_sees_nor_decides_it_and_an_approver_is_told() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (subject, approver) = (server.independent_user("subject", "admin").await, server.independent_admin().await);
    let hold = place(&owner, json!({"user_ids": [subject.id]})).await;
    let request = owner.api.post(&format!("{hold}/release"), json!({"reason": "zqreason"})).await.expect(201);
    let decision = format!("/admin/approvals/{}/decision", request["id"].as_str().unwrap());

    for (path, sign) in [
        ("/admin/holds", "Case"),
        ("/admin/approvals", "zqreason"),
        ("/audit", "zqreason"),
        ("/audit", "hold.place"),
        ("/audit/export?format=json", "zqreason"),
        ("/moderation", request["id"].as_str().unwrap()),
    ] {
        let shown = [subject.api.get(path).await, approver.api.get(path).await];
        assert_eq!(
            shown.map(|answer| (answer.status, answer.text().contains(sign))),
            [(200, false), (200, true)],
            "{path}"
        );
    }
    subject.api.post(&decision, json!({"approve": true})).await.refused(404, "approval_not_found");
    subject.api.post(&format!("{hold}/release"), json!({"reason": "Mine"})).await.refused(404, "hold_not_found");
    let decided = approver.api.post(&decision, json!({"approve": true})).await.expect(200);
    assert_eq!(decided["decider_account"]["through"], "operator", "{decided}");
    assert_eq!(approver.api.get("/moderation").await.expect(200)["approvals"], json!([]));

    let direct = subject.api.post("/channels/direct", json!({"user_id": approver.id})).await.json();
    let hold = place(&owner, json!({"channel_ids": [direct["channel"]["id"]]})).await;
    subject.api.get(&format!("{hold}/release-preview")).await.refused(404, "hold_not_found");
    server.stop().await;
}

#[tokio::test]
async fn previews_count_what_goes_together_with_a_pending_change() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let channel = owner.channel("public", &[]).await;
    let hold = place(&owner, json!({"channel_ids": [channel]})).await;
    owner.change(&owner.say(&channel, "first").await, Some("second")).await;
    server.command(&["retention", "set", &channel, "--preserve-for", "90"]).run().await.expect(0);
    let inherit = json!({"periods": null, "reason": "Closed"});
    let request = owner.api.put(&format!("/admin/retention/policies/{channel}"), inherit).await.json();
    let shorten = ["--json", "retention", "set", "channels", "--delete-after", "1", "--dry-run"];
    for is_approved in [false, true] {
        if is_approved {
            server
                .command(&["retention", "approve", request["approval"]["id"].as_str().unwrap()])
                .run()
                .await
                .expect(0);
        }
        assert_eq!(owner.api.get(&format!("{hold}/release-preview")).await.expect(200)["records"], 1);
        assert_eq!(server.command(&shorten).run().await.json()["messages"], 1);
    }
    server.stop().await;
}

#[tokio::test]
async fn a_hold_with_days_keeps_all_of_a_message_that_was_changed_in_them() {
    let clock = Clock::new();
    let (mut server, owner) = Server::start_set_up(clock.options(Options::plain())).await;
    let channel = owner.channel("public", &[]).await;
    let [edited, untouched] = [owner.say(&channel, "zqoriginal").await, owner.say(&channel, "zqoutside").await];
    let poll = owner.poll(&channel, json!({"kind": "single", "options": ["zqoption", "no"]})).await;
    place(&owner, json!({"channel_ids": [channel], "from_ms": holdfast_base::clock::now_ms() + DAY_MS})).await;
    clock.set(2);
    owner.change(&edited, Some("zqedited")).await;
    owner.change(&untouched, None).await;
    owner.vote(&poll, &[0]).await;
    assert!(owner.api.delete(&format!("{poll}/vote")).await.status < 300);
    shorten(&server, "channels", 1).await;
    clock.set(12);
    expire(&server).await;
    let export = Counsel::new().await.obtain(&server, &owner, &[]).await;
    assert_eq!(
        ["zqoriginal", "zqedited", "zqoption", "zqoutside"].map(|word| export.contains(word)),
        [true, true, true, false]
    );
    server.stop().await;
}

#[tokio::test]
async fn a_hold_covers_an_imported_channel_that_the_person_had_left() {
    let clock = Clock::new();
    let (mut server, owner) = Server::start_set_up(clock.options(Options::plain())).await;
    let history = Mattermost::new().user("ann", &[], json!({})).user("bob", &["board"], json!({}));
    let history = history.post("board", post("bob", 0, "zqquestion", json!({})));
    server.import(&history.post("board", post("ann", 1, "yes", json!({}))), &[]).await;
    server.finish_import().await;
    server.command(&["hold", "place", "Case", "--user", "ann"]).run().await.expect(0);
    shorten(&server, "channels", 30).await;
    clock.set(8);
    assert_eq!(expire(&server).await["purged_messages"], 2);
    assert!(Counsel::new().await.obtain(&server, &owner, &["--user", "ann"]).await.contains("zqquestion"));
    server.stop().await;
}

#[tokio::test]
async fn a_later_hold_with_days_keeps_all_that_was_preserved_of_such_a_message() {
    let clock = Clock::new();
    let (mut server, owner) = Server::start_set_up(clock.options(Options::plain())).await;
    let channel = owner.channel("public", &[]).await;
    server.command(&["retention", "set", "channels", "--preserve-for", "5"]).run().await.expect(0);
    let message = owner.say(&channel, "zqoriginal").await;
    clock.set(2);
    owner.change(&message, Some("zqedited")).await;
    owner.api.delete_version(&format!("/channels/{channel}/messages/1"), 2).await;
    place(&owner, json!({"channel_ids": [channel], "from_ms": holdfast_base::clock::now_ms() + DAY_MS})).await;
    clock.set(20);
    expire(&server).await;
    assert!(Counsel::new().await.obtain(&server, &owner, &[]).await.contains("zqoriginal"));
    server.stop().await;
}
