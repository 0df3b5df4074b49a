//! The disasters of a pair. The admin does only what `holdfast doctor` and `holdfast pair restore` print.

use std::path::Path;

use serde_json::{Value, json};

use crate::support::backup::back_up_on;
use crate::support::damage::flip;
use crate::support::files::{send_file, stored_at};
use crate::support::pair::admin_get;
use crate::support::people::log_in;
use crate::support::{Command, PASSWORD, Pair, PairOptions, Person, Server, until};

/// The commands of the next step, once it has `wanted` in it.
async fn next_commands(server: &Server, wanted: &str) -> Vec<String> {
    let step = until(&format!("the doctor advises {wanted}"), async || {
        let printed = server.command(&["doctor"]).run().await.stdout;
        Some(printed.rsplit_once("Next step: ")?.1.to_owned()).filter(|step| step.contains(wanted))
    })
    .await;
    step.split('`').filter(|part| part.starts_with("holdfast ")).map(str::to_owned).collect()
}

/// Runs a printed command on a data directory, and answers its question with yes.
fn command(line: &str, data: &Path) -> Command {
    let mut words = Vec::from_iter(line.split(' ').skip(1).chain(["--json"]));
    words.extend((!line.contains("pair invite")).then_some("--yes"));
    if !line.contains(" --data ") {
        words.extend(["--data", data.to_str().unwrap()]);
    }
    Command::new(&words)
}

async fn follow(line: &str, data: &Path) -> Value {
    command(line, data).run().await.json()
}

async fn sign_in(server: &Server, person: &Person) -> Person {
    Person::from_answer(&server.api(), &log_in(&server.api(), &person.username, PASSWORD).await.expect(200))
}

/// A pair that has said "first" before its backup, and "second" after it.
async fn backed_up(options: PairOptions, place: &Path) -> Pair {
    let pair = Pair::start(options).await;
    pair.owner.say(&pair.channel, "first").await;
    pair.owner.add_backup_target(place).await;
    pair.owner.say(&pair.channel, "second").await;
    pair.protected().await;
    pair
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_pair_and_its_witness_go_back_to_a_backup() {
    let place = tempfile::tempdir().unwrap();
    let mut pair = backed_up(PairOptions::default(), place.path()).await;
    let [active, standby] = [0, 1].map(|index| pair.nodes[index].data().to_owned());
    pair.nodes[0].command(&["pair", "set", "--promote-after-ms", "4321"]).run().await.expect(0);
    assert!(command("holdfast pair restore", &standby).run().await.expect(1).stderr.contains("not the active node"));
    let first = follow("holdfast pair restore", &active).await;
    assert_eq!(first["report"]["messages"], 1, "{first}");

    // The admin has lost the printed commands.
    let resume = next_commands(&pair.nodes[0], "pair restore --resume").await;
    let commands: [String; 2] = serde_json::from_value(follow(&resume[0], &active).await["commands"].take()).unwrap();
    assert!(command(&commands[0], &active).run().await.expect(1).stderr.contains("wrong machine"));
    follow(&commands[0], &standby).await;
    follow(&commands[1], pair.witness.as_ref().unwrap().data()).await;
    assert_eq!(pair.protected().await, 0);
    assert_eq!(follow(&resume[0], &active).await["commands"], json!([]));
    command(&resume[0], &active).run().await.expect(1);
    assert_eq!(
        admin_get(&active, "/api/v1/admin/pair").await.unwrap()["settings"]["timings"]["promote_after_ms"],
        4321
    );

    pair.nodes[0].kill9();
    pair.is_active(1).await;
    let owner = sign_in(&pair.nodes[1], &pair.owner).await;
    owner.until_texts(&pair.channel, &["first"]).await;
    let sources = owner.api.get("/admin/restore/merge/sources").await.expect(200);
    pair.nodes[1].command(&["merge", "--data-dir", sources["data_dirs"][0].as_str().unwrap()]).run().await.expect(0);
    owner.until_texts(&pair.channel, &["first", "second"]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restore_that_fails_leaves_the_pair_as_it_was() {
    let place = tempfile::tempdir().unwrap();
    let pair = backed_up(PairOptions::alone(), place.path()).await;
    let file = send_file(&pair.owner, &pair.channel, "contract.txt", b"signed").await;
    back_up_on(&pair.owner.api, "disk", false).await;
    flip(&stored_at(place.path(), &file));
    let refusal = async |line: &str| command(line, pair.nodes[0].data()).run().await.expect(1).stderr.clone();
    assert!(refusal("holdfast pair restore").await.contains("nothing was restored"));
    assert!(refusal("holdfast pair restore --resume").await.contains("no restore of the pair is unfinished"));
    assert_eq!((pair.protected().await, pair.owner.history(&pair.channel).await.len()), (0, 3));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restore_is_refused_while_a_member_is_silent_or_the_level_is_held() {
    let place = tempfile::tempdir().unwrap();
    let mut pair = backed_up(PairOptions::default(), place.path()).await;
    pair.witness.as_mut().unwrap().kill9();
    pair.until_status(0, "without its witness", |status| status["automatic_failover"] == false).await;
    let refused = command("holdfast pair restore", pair.nodes[0].data()).run().await;
    assert!(refused.expect(1).stderr.contains("member 3 of the pair does not answer"), "{refused:?}");
    pair.owner.say(&pair.channel, "the pair goes on").await;

    let env = vec![("HOLDFAST_PAIR_LEVEL_MAX".to_owned(), "6".to_owned())];
    let held = Pair::start(PairOptions { env, ..PairOptions::alone() }).await;
    assert!(
        command("holdfast pair restore", held.nodes[0].data()).run().await.expect(1).stderr.contains("--level-held 0")
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_power_cut_that_only_the_standby_survives() {
    let place = tempfile::tempdir().unwrap();
    let mut pair = backed_up(PairOptions::alone(), place.path()).await;
    pair.nodes.iter_mut().for_each(Server::kill9);
    pair.nodes[1].start_again().await;
    let (survivor, data) = (&pair.nodes[1], pair.nodes[1].data());
    follow(&next_commands(survivor, "holdfast promote --force").await[0], data).await;
    follow(&next_commands(survivor, "holdfast pair leave").await[0], data).await;
    until("the doctor is content", async || (survivor.command(&["doctor"]).run().await.code == Some(0)).then_some(()))
        .await;
    pair.person(1, &pair.owner).until_texts(&pair.channel, &["first", "second"]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_standby_with_a_damaged_log_and_no_state() {
    let place = tempfile::tempdir().unwrap();
    let mut pair = backed_up(PairOptions::alone(), place.path()).await;
    let [active, standby] = [0, 1].map(|index| pair.nodes[index].data().to_owned());
    pair.nodes[1].stop().await;
    ["state", "snapshots"].iter().for_each(|name| std::fs::remove_dir_all(standby.join(name)).unwrap());
    let segment = standby.join("log").read_dir().unwrap().map(|entry| entry.unwrap().path());
    super::doctor::rot(
        &segment.filter(|path| path.extension().is_some_and(|kind| kind == "seg")).max().unwrap(),
        "first",
    );
    let commands = next_commands(&pair.nodes[1], "--set-data-aside").await;
    follow(&commands[0], &active).await;
    let invitation = follow(&commands[1], &active).await;
    follow(&commands[2].replace("INVITATION", invitation["invitation"].as_str().unwrap()), &standby).await;
    next_commands(&pair.nodes[1], "Start the server").await;
    pair.nodes[1].start_again().await;
    pair.protected().await;
    pair.nodes[1].command(&["doctor"]).run().await.expect(0);
    pair.person(1, &pair.owner).until_texts(&pair.channel, &["first", "second"]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_is_active_beside_the_restored_pair() {
    let place = tempfile::tempdir().unwrap();
    let mut pair = backed_up(PairOptions::alone(), place.path()).await;
    let [restored, old] = [0, 1].map(|index| pair.nodes[index].data().to_owned());
    pair.nodes[0].kill9();
    pair.is_active(1).await;
    super::restore(place.path(), &restored).argument("--force").run().await.expect(0);
    pair.nodes[0].restart().await;
    let invitation = follow("holdfast pair invite", &restored).await;
    let commands = next_commands(&pair.nodes[1], "both accept messages").await;
    pair.nodes[1].stop().await;
    follow(&commands[1].replace("INVITATION", invitation["invitation"].as_str().unwrap()), &old).await;
    pair.nodes[1].start_again().await;
    assert_eq!(pair.protected().await, 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_whose_standby_was_removed_keeps_the_settings_through_a_restore() {
    let place = tempfile::tempdir().unwrap();
    let pair = backed_up(PairOptions::alone(), place.path()).await;
    let data = pair.nodes[0].data();
    pair.nodes[0].command(&["pair", "set", "--auto-promote", "false"]).run().await.expect(0);
    follow("holdfast pair leave", data).await;
    assert_eq!(follow("holdfast pair restore", data).await["commands"], json!([]));
    assert_eq!(admin_get(data, "/api/v1/admin/pair").await.unwrap()["settings"]["auto_promote"], false);
}
