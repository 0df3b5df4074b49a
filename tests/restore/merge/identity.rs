//! An ID or a client ID may name different things in two histories, and a merged message has another `seq`.

use super::*;
use crate::api::discovery::erase;
use crate::support::retention::Clock;

/// A server with a machine snapshot, whose log is two days ahead of its clock.
async fn after_a_fast_clock(clock: &Clock, options: Options) -> Machine {
    let mut machine = Machine::new(clock.options(options)).await;
    machine.owner.add_backup_target(&machine.path("backups")).await;
    clock.set(2);
    machine.server.stop().await;
    machine.server.restart().await;
    machine.owner.say(&machine.channel, "wrong clock").await;
    clock.set(0);
    machine.snapshot().await;
    machine
}

fn id_of(value: &Value) -> u64 {
    value["id"].as_str().unwrap().parse().unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn ids_that_repeat_after_a_fast_clock_name_different_things() {
    let clock = Clock::new();
    let mut machine = after_a_fast_clock(&clock, Options::plain()).await;
    let (owner, member, channel) = (machine.owner.clone(), machine.member.clone(), machine.channel.clone());
    let mut lost_ids = Vec::new();
    for _ in 0..12 {
        let private = owner.channel("private", &[]).await;
        let secret = owner.say(&private, "draft").await;
        owner.change(&secret, Some("secret")).await;
        lost_ids.push(private);
    }
    let newcomer = owner.invite("member", &[&channel]).await;
    newcomer.say(&channel, "lost").await;
    owner.say(&owner.thread(&channel, 2).await, "lost reply").await;
    let lost = machine.roll_back().await;

    let mut public = Vec::new();
    for _ in 0..12 {
        public.push(owner.channel("public", &[]).await);
    }
    assert!(public.iter().any(|id| lost_ids.contains(id)), "the histories share no ID");
    let report = preview_and_merge(&machine.server, &["--data-dir", text(&lost)]).await;
    assert_eq!((&report["totals"]["messages"], &report["accounts"]), (&json!(14), &json!([newcomer.username])));
    // The server now hands out the remaining IDs of the source.
    for _ in 0..48 {
        public.push(owner.channel("public", &[]).await);
    }
    for id in &public {
        assert!(texts(&owner, id).await.is_empty());
    }
    for private in report["conversations"].as_array().unwrap().iter().filter(|one| one["is_new"] == true) {
        let id = private["id"].as_str().unwrap();
        assert_eq!(texts(&owner, id).await, ["secret"]);
        member.api.get(&format!("/channels/{id}/messages")).await.expect(404);
    }
    let root = &member.history(&channel).await[1];
    let author = owner.api.get(&format!("/users/{}", root["sender_id"].as_str().unwrap())).await.expect(200);
    assert_eq!(author["username"], newcomer.username);
    assert_eq!(texts(&member, root["thread"]["id"].as_str().unwrap()).await, ["lost reply"]);
    assert_eq!(merge(&machine.server, &["--data-dir", text(&lost)]).await["totals"]["messages"], 0);
    machine.server.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restore_erases_nobody_who_only_shares_an_id_with_an_erased_user() {
    let (clock, place) = (Clock::new(), tempfile::tempdir().unwrap());
    let mut machine = after_a_fast_clock(&clock, Options::plain().data(&place.path().join("data"))).await;
    let (owner, channel, backups) = (machine.owner.clone(), machine.channel.clone(), machine.path("backups"));
    let mut first = BTreeMap::new();
    for round in 0..8 {
        let user = owner.invite("member", &[&channel]).await;
        for _ in 0..=round {
            user.say(&channel, "kept").await;
        }
        first.insert(user.id, user.username);
    }
    let (before, backup) = (texts(&owner, &channel).await, newest_backup(&owner).await);
    machine.roll_back().await;

    let mut second = Vec::new();
    for _ in 0..24 {
        second.push(owner.invite("member", &[]).await.id);
    }
    let shared = second.iter().find(|id| first.contains_key(*id)).expect("the histories share no ID");
    erase(&owner, shared, true).await;
    for _ in 0..100 {
        owner.say(&channel, "takes an ID").await;
    }
    let later = owner.invite("member", &[]).await.id;
    erase(&owner, &later, true).await;
    newest_backup(&owner).await;
    machine.server.stop().await;
    let restore = crate::restore::restore(&backups, machine.server.data()).argument("--force");
    restore.argument("--backup").argument(&backup).run().await.expect(0);
    machine.server.restart().await;

    let owner = owner.log_in_again().await;
    assert_eq!(texts(&owner, &channel).await, before);
    assert_eq!(owner.api.get(&format!("/users/{shared}")).await.expect(200)["username"], first[shared]);
    let next = id_of(&owner.say(&channel, "restored").await);
    assert!(next > later.parse().unwrap(), "a new user could get the ID of an erased one");
    machine.server.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_tail_without_its_base_stays_apart_from_messages_with_the_same_ids() {
    let clock = Clock::new();
    let mut machine = after_a_fast_clock(&clock, Options::plain()).await;
    let (owner, channel) = (machine.owner.clone(), machine.channel.clone());
    owner.say(&channel, "in no tail").await;
    let (fork, mut lost_ids) = (sources::last_index(machine.server.data()) + 1, Vec::new());
    for _ in 0..8 {
        lost_ids.push(id_of(&owner.say(&channel, "lost").await));
    }
    let lost = machine.roll_back().await;
    sources::archive(&lost, fork, &machine.server.data().join("quarantine/tail"));

    let mut sent = Vec::new();
    for _ in 0..12 {
        sent.push(owner.say(&channel, "deleted").await);
    }
    assert!(sent.iter().any(|message| lost_ids.contains(&id_of(message))), "the histories share no ID");
    for message in &sent {
        owner.change(message, None).await;
    }
    assert_eq!(preview_and_merge(&machine.server, &["--quarantine", "tail"]).await["totals"]["messages"], 8);
    assert_eq!(texts(&owner, &channel).await[1..], ["lost"; 8]);
    machine.server.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_reused_client_id_changes_no_other_message_and_a_merged_one_can_be_restored() {
    let mut machine = Machine::new(Options::plain()).await;
    let (owner, channel) = (machine.owner.clone(), machine.channel.clone());
    owner.add_backup_target(&machine.path("backups")).await;
    let send = async |number: u128, body: &str| {
        let message = json!({"client_id": uuid::Uuid::from_u128(number).to_string(), "body": body});
        owner.api.post(&format!("/channels/{channel}/messages"), message).await.expect(201)
    };
    machine.snapshot().await;
    owner.change(&send(1, "old one").await, None).await;
    owner.change(&send(2, "old two").await, Some("edited")).await;
    let quoting = json!({"client_id": client_id(), "body": "quoting", "quote_seq": 2});
    owner.api.post(&format!("/channels/{channel}/messages"), quoting).await.expect(201);
    owner.say(&owner.thread(&channel, 2).await, "reply").await;
    let backup = newest_backup(&owner).await;
    let then = jiff::Timestamp::now().to_string();
    machine.roll_back().await;

    send(1, "new one").await;
    send(2, "new two").await;
    preview_and_merge(&machine.server, &["--target", "disk", "--backup", &backup]).await;
    let merged = ["new one", "new two", "edited", "quoting"];
    assert_eq!(texts(&owner, &channel).await, merged);

    let thread = owner.history(&channel).await[3]["thread"]["id"].as_str().unwrap().to_owned();
    owner.change(&owner.history(&thread).await[0], None).await;
    owner.change(&owner.history(&channel).await[4], None).await;
    let list = owner.api.get("/admin/backups/targets/disk/backups").await.expect(200);
    let history = list["histories"][0]["id"].as_str().unwrap();
    let live = ["restore", "--live", "--json", "--target", "disk", "--channel", &channel, "--to-time", &then];
    let report = machine.server.command(&[&live[..], &["--history", history]].concat()).run().await.json();
    assert_eq!(report["restored"], 2, "{report}");
    assert_eq!(texts(&owner, &channel).await, merged);
    assert_eq!(texts(&owner, &thread).await, ["reply"]);
    assert_eq!(owner.history(&channel).await[4]["quote"]["body"], "edited");
    machine.server.stop().await;
}
