//! Retention and legal holds on one server.

use serde_json::{Value, json};

use crate::support::imports::{Mattermost, post};
use crate::support::people::client_id;
use crate::support::retention::{Clock, NO_INDEX, expire, scrub, shorten, write_everything};
use crate::support::sites::send_many;
use crate::support::{Options, Person, Server, Ws, residue, until};

fn periods(days: u32) -> Value {
    json!({"periods": {"delete_after_days": days, "preserve_days": 0}, "reason": "Policy 7"})
}

fn decision(approval: &Value) -> String {
    format!("/admin/approvals/{}/decision", approval["id"].as_str().unwrap())
}

#[tokio::test]
async fn a_shorter_period_needs_a_second_person_seven_days_and_a_plausible_clock() {
    let clock = Clock::new();
    let (mut server, owner) = Server::start_set_up(clock.options(Options::plain())).await;
    let (second, member) = (server.independent_admin().await, owner.invite("member", &[]).await);
    let (hall, board) = (owner.channel("public", &[&member]).await, owner.channel("private", &[]).await);
    for channel in [&hall, &hall, &board] {
        owner.say(channel, "old").await;
    }
    let (policy, rule, yes) =
        ("/admin/retention/policies/channels", format!("/channels/{hall}/retention"), json!({"approve": true}));
    owner.api.put(policy, periods(36_526)).await.refused(422, "retention_period_invalid");
    let exempt = owner.api.put(&format!("/admin/retention/policies/{board}"), periods(0)).await.expect(200);
    assert_eq!(exempt, json!({"approval": null}));
    let preview = owner.api.post(&format!("{policy}/preview"), periods(2)).await.expect(200);
    assert_eq!([&preview["messages"], &preview["conversations"]], [2, 1]);
    let cancelled = owner.api.put(policy, periods(1)).await.expect(200)["approval"].take();
    let set = server.command(&["retention", "set", "channels", "--delete-after", "never"]).run().await;
    assert!(set.expect(0).stdout.contains("These overrides keep their own periods"), "{}", set.stdout);
    second.api.post(&decision(&cancelled), yes.clone()).await.refused(409, "approval_closed");
    let request = owner.api.put(policy, periods(2)).await.expect(200)["approval"].take();
    owner.api.post(&decision(&request), yes.clone()).await.refused(403, "approver_not_independent");
    server.command(&["retention", "approve", request["id"].as_str().unwrap()]).run().await.expect(1);
    assert_eq!(member.api.get(&rule).await.expect(200)["next"], Value::Null);
    second.api.post(&decision(&request), yes.clone()).await.expect(200);
    let shown = member.api.get(&rule).await.expect(200);
    assert_eq!([&shown["periods"]["delete_after_days"], &shown["next"]["periods"]["delete_after_days"]], [0, 2]);

    clock.set(6);
    assert_eq!(expire(&server).await["purged_messages"], 0);
    clock.set(10);
    assert_eq!(owner.finding("expiry_paused").await.unwrap()["names"], json!(["clock"]));
    owner.api.post("/admin/retention/run", json!({})).await.refused(409, "expiry_paused");
    assert_eq!(owner.history(&hall).await.len(), 2);
    assert_eq!(expire(&server).await["purged_messages"], 2);
    assert_eq!([owner.history(&hall).await.len(), owner.history(&board).await.len()], [0, 1]);

    // Removing an exemption shortens a period, and the owner is not the only admin until a week after the other has stepped down.
    let inherit = json!({"periods": null, "reason": "x"});
    let request =
        owner.api.put(&format!("/admin/retention/policies/{board}"), inherit).await.expect(200)["approval"].take();
    let account = format!("/users/{}", second.id);
    second
        .api
        .patch(&account, &owner.api.get(&account).await.expect(200)["version"], json!({"role": "member"}))
        .await
        .expect(200);
    owner.api.post(&decision(&request), yes).await.refused(403, "approver_not_independent");
    server.stop().await;
}

/// The routes whose responses have the word.
async fn routes_with(reader: &Person, channel: &str, thread: &str, word: &str) -> Vec<String> {
    let of_channel = ["messages", "messages/1", "messages/1/earlier", "pins", "files"]
        .map(|rest| format!("/channels/{channel}/{rest}"));
    let others = ["/saved", "/mentions", "/reports", &format!("/channels/{thread}/messages")].map(str::to_owned);
    let mut found = Vec::new();
    for path in of_channel.into_iter().chain(others) {
        found.extend(reader.api.get(&path).await.text().contains(word).then_some(path));
    }
    found
}

#[tokio::test]
async fn expired_text_leaves_every_response_and_every_file() {
    let (clock, word) = (Clock::new(), residue::word());
    let (mut server, owner) = Server::start_set_up(clock.options(Options::plain())).await;
    let member = owner.invite("member", &[]).await;
    let channel = owner.channel("public", &[&member]).await;
    let history = Mattermost::new().user("ann", &["hall"], json!({})).post("hall", post("ann", 1, &word, json!({})));
    server.import(&history, &[]).await;
    server.finish_import().await;
    shorten(&server, "channels", 3).await;
    write_everything(&owner, &member, &channel, &word).await;
    owner.api.put(&format!("/channels/{channel}/members/{}", member.id), json!({"role": "manager"})).await.expect(200);
    let old = owner.history(&channel).await;
    let (thread, last_seq) = (old[0]["thread"]["id"].as_str().unwrap().to_owned(), old.len());
    clock.set(8);
    let (mut page, hello) = Ws::hello(&member.api, None).await;
    let quoting = json!({"client_id": client_id(), "body": "live", "quote_seq": 1});
    owner.api.post(&format!("/channels/{channel}/messages"), quoting).await.expect(201);
    owner.say(&thread, "live reply").await;
    let before = routes_with(&member, &channel, &thread, &word).await;
    assert_eq!(before.len(), 9, "{before:?}");
    let is_indexed =
        || residue::find(server.data(), &word).iter().any(|path| path.extension().is_some_and(|end| end == "term"));
    member.until_found("live reply", &["live reply"]).await;
    until("the word is in the search index", async || is_indexed().then_some(())).await;

    expire(&server).await;
    assert_eq!(page.event("messages.expired").await["first_seq"], last_seq + 1);
    assert_eq!(routes_with(&member, &channel, &thread, &word).await, [""; 0]);
    member.until_found(&word, &[]).await;
    let (mut resumed, _) = Ws::hello(&member.api, Some(crate::support::ws::number(&hello["pos"]))).await;
    assert_eq!(resumed.event("message.created").await["message"]["quote"]["body"], "");
    for query in ["", "?after=0", "?around=1", "?around_ms=1"] {
        let page = member.api.get(&format!("/channels/{channel}/messages{query}")).await.expect(200);
        let [only] = &page["items"].as_array().unwrap()[..] else { panic!("{query}: {page}") };
        assert_eq!(
            (&only["body"], &only["quote"]["expired"], &page["has_before"]),
            (&json!("live"), &json!(true), &json!(false))
        );
    }
    assert_eq!(member.api.get(&format!("/channels/{channel}")).await.expect(200)["member"]["read_seq"], last_seq);
    let root = member.api.get(&format!("/channels/{channel}/messages/1")).await.expect(200);
    assert_eq!((&root["expired"], &root["thread"]["first_seq"]), (&json!(true), &json!(3)));
    member.until_texts(&thread, &["live reply"]).await;

    scrub(&server).await;
    server.stop().await;
    residue::assert_erased(server.data(), &word);
}

#[tokio::test]
async fn a_hold_is_invisible_and_keeps_every_version_until_a_week_after_its_release() {
    let (clock, word) = (Clock::new(), residue::word());
    let (mut server, owner) = Server::start_set_up(clock.options(Options::plain().config(NO_INDEX))).await;
    let history = Mattermost::new()
        .user("ann", &["hall"], json!({}))
        .post("hall", post("ann", 1, &format!("{word} imported"), json!({})));
    server.import(&history, &[]).await;
    server.finish_import().await;
    shorten(&server, "channels", 1).await;
    let (second, member) = (server.independent_admin().await, owner.invite("member", &[]).await);
    let (channel, other) = (owner.channel("private", &[&member]).await, owner.channel("private", &[]).await);
    let version = owner.api.get("/settings").await.expect(200)["version"].take();
    owner.api.patch("/settings", version, json!({"time_zone": "Asia/Shanghai"})).await.expect(200);
    let mut page = Ws::connect(&member.api).await;
    let place = ["--json", "hold", "place", "案件 12", "--user", &member.username, "--user", "ann", "--from", "2001"];
    let hold = server.command(&place).run().await.json();
    assert_eq!(hold["from_ms"], 978_278_400_000_u64, "midnight in Shanghai");
    assert!(page.drain().await.iter().all(|frame| frame["event"] == "presence"));
    owner.api.get("/admin/holds").await.expect(200);
    assert!(!server.api().send(crate::support::Call::new("GET", "/metrics")).await.text().contains("/holds"));
    assert!(owner.finding("holds_without_backup").await.is_some());

    let mut labels = write_everything(&owner, &member, &channel, &word).await;
    let edited =
        format!("/channels/{channel}/messages/{}", member.say(&channel, &format!("{word} first")).await["seq"]);
    for version in 1..=52 {
        member.api.patch(&edited, version, json!({"body": format!("version {version}")})).await.expect(200);
    }
    let ids = Vec::from_iter(
        owner.history(&channel).await.iter().map(|one| one["files"][0]["id"].clone()).find(Value::is_string),
    );
    assert_eq!(owner.api.post("/admin/files/removal", json!({"ids": ids})).await.expect(200)["uses"], 1);
    member.api.delete(&format!("/channels/{channel}/members/{}", member.id)).await.expect(204);
    owner.say(&other, "not covered").await;
    labels.extend(["first", "imported", "slow", "late"]);
    let slow = member.channel("private", &[]).await;
    clock.set(-10_000);
    member.change(&member.say(&slow, &format!("{word} slow")).await, None).await;
    clock.set(8);
    expire(&server).await;
    server
        .import(&history.channel("late", "O").post("late", post("ann", 2, &format!("{word} late"), json!({}))), &[])
        .await;
    server.finish_import().await;
    expire(&server).await;
    assert_eq!(owner.history(&channel).await, [Value::Null; 0]);
    scrub(&server).await;

    assert_eq!(owner.api.get("/admin/files").await.expect(200)["largest"], json!([]));
    let export = super::discovery::Counsel::new().await.obtain(&server, &second, &[]).await;
    labels.retain(|label| !export.contains(&format!("{word} {label}")));
    assert_eq!(labels, [""; 0]);
    assert!(!export.contains("not covered"));

    let release = format!("/admin/holds/{}/release", hold["id"].as_str().unwrap());
    let request = owner.api.post(&release, json!({"reason": "Closed"})).await.expect(201);
    second.api.post(&decision(&request), json!({"approve": true})).await.expect(200);
    for (day, is_kept) in [(14, true), (16, false)] {
        clock.set(day);
        expire(&server).await;
        assert_eq!(owner.api.get("/admin/holds").await.expect(200)["preserved"] != 0, is_kept);
    }
    scrub(&server).await;
    server.stop().await;
    residue::assert_erased(server.data(), &word);
}

#[tokio::test]
async fn with_steady_traffic_the_data_directory_stops_growing() {
    let (clock, mut sizes) = (Clock::new(), Vec::new());
    let (mut server, owner) =
        Server::start_set_up(clock.options(crate::support::sites::node().0.config(NO_INDEX))).await;
    let channel = owner.channel("public", &[]).await;
    shorten(&server, "channels", 3).await;
    const FILE_BYTES: usize = 1 << 20;
    for round in 0..4 {
        clock.set(8 + 2 * round);
        send_many(&owner, &channel, 300).await;
        let file = crate::support::files::send_file(&owner, &channel, "a.bin", &vec![round as u8; FILE_BYTES]).await;
        owner.say(&owner.thread(&channel, file["seq"].as_u64().unwrap()).await, "reply").await;
        expire(&server).await;
        scrub(&server).await;
        sizes.push(holdfast::bench::machine::allocated_bytes(server.data()));
    }
    assert_eq!(owner.history(&channel).await.len(), 2 * 301);
    assert!(sizes[3] < sizes[1] + FILE_BYTES as u64, "{sizes:?}");
    server.stop().await;
}

#[tokio::test]
async fn a_scrub_under_a_wrong_clock_is_repeated_when_the_clock_is_corrected() {
    let clock = Clock::new();
    let (mut server, owner) = Server::start_set_up(clock.options(Options::plain().config(NO_INDEX))).await;
    clock.set(20);
    scrub(&server).await;
    clock.set(0);
    until("the node is clean again", async || {
        let clean_before_ms =
            owner.api.get("/admin/scrub").await.expect(200)["nodes"][0]["clean_before_ms"].as_u64()?;
        assert!(clean_before_ms <= holdfast::node::now_ms());
        Some(())
    })
    .await;
    server.stop().await;
}

/// A `messages.expired` event, which only members get.
pub(crate) async fn expiry_event() -> Value {
    let clock = Clock::new();
    let (mut server, owner) = Server::start_set_up(clock.options(Options::plain())).await;
    let member = owner.invite("member", &[]).await;
    member.say(&member.channel("private", &[]).await, "old").await;
    shorten(&server, "channels", 1).await;
    clock.set(8);
    let (mut inside, mut outside) = (Ws::connect(&member.api).await, Ws::connect(&owner.api).await);
    expire(&server).await;
    let event = inside.event("messages.expired").await;
    assert!(outside.drain().await.iter().all(|frame| frame["event"] == "presence"));
    server.stop().await;
    event
}
