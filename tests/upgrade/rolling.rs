//! Pairs of two real programs, the released one and this one. Each takes the other in as its standby; and a pair of the released
//! version becomes one of this version while people chat: the standby first, a switchover, the other node, the witness. On the
//! way each version is active once, with the other as its standby.
//!
//! The released program is told to understand less than it does (`pair.level_max`), as if it came from before the backups: so many
//! commands are refused as in no other upgrade.

use std::path::{Path, PathBuf};

use holdfast::core::command::LEVEL;
use serde_json::{Value, json};

use crate::api::discovery::Counsel;
use crate::support::files::send_file;
use crate::support::imports::{Mattermost, post};
use crate::support::load::{Load, Senders, flood};
use crate::support::{Answer, Book, Command, Options, Pair, PairOptions, Person, Server, Site, until};
use crate::upgrade::day::a_day;
use crate::upgrade::old_program;

/// The level of the last version without backups.
const LEVEL_BEFORE: &str = "2";
/// A level that every version without `update level` understands: 0.1.0 and its preview.
const LEVEL_UNREPORTED: &str = "3";

/// Messages that bring at least one hash of the state into the log: the standby compares its own with it.
const ENOUGH: usize = 1_100;

/// Replaces the program of a node that is a standby, or becomes one by stopping.
async fn upgrade(pair: &mut Pair, index: usize) {
    let node = &mut pair.nodes[index];
    node.stop().await;
    node.change(|options| {
        options.site.launcher.clear();
        options.env.clear();
    });
    node.start_again().await;
}

/// People do what they do, and the standby finds its state to be the active's.
async fn chat(pair: &Pair, active: usize) -> Book {
    assert_eq!(pair.protected().await, active);
    let owner = pair.person(active, &pair.owner);
    a_day(&owner).await;
    let book = flood(&owner, &pair.channel, ENOUGH).await;
    pair.nodes.iter().for_each(Server::assert_no_mismatch);
    book
}

/// The released program.
fn released() -> PathBuf {
    old_program().expect("set HOLDFAST_OLD_BINARY to the binary of a release, or run `make upgrade-test`")
}

/// The level of the released version: it cannot follow a log that holds more.
async fn released_level() -> String {
    let asked = Command::new(&["update", "level"]).at(&Site::default().runs(&released())).run().await;
    if asked.code == Some(0) { asked.stdout.trim() } else { LEVEL_UNREPORTED }.to_owned()
}

/// Which program the process of a node really is.
fn runs(server: &Server, program: &Path) -> bool {
    std::fs::read_link(format!("/proc/{}/exe", server.pid())).unwrap() == program
}

/// The active is started from the first site, the standby from the second.
async fn joined(sites: [Site; 3]) {
    let env = vec![("HOLDFAST_PAIR_LEVEL_MAX".to_owned(), released_level().await)];
    let pair = Pair::start(PairOptions { sites, env, pass_through: true, ..PairOptions::default() }).await;
    let book = chat(&pair, 0).await;
    for index in [0, 1] {
        book.check(&pair.person(index, &pair.owner), &pair.channel).await;
    }
    pair.finish().await; // compares what both programs stored
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_standby_of_the_released_version_joins_this_one() {
    let program = released();
    let old = Site::default().runs(&program);
    joined([Site::default(), old.clone(), old]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_standby_of_this_version_joins_the_released_one() {
    let program = released();
    let old = Site::default().runs(&program);
    joined([old.clone(), Site::default(), old]).await;
}

/// What only a newer version understands: the settings of the backups.
async fn newer_command(owner: &Person, place: &Path) -> Answer {
    owner.api.put("/admin/backups/targets/disk", json!({"place": {"kind": "directory", "path": place}})).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_pair_of_the_released_version_is_upgraded_while_people_chat() {
    let program = released();
    let (old, place) = (Site::default().runs(&program), tempfile::tempdir().unwrap());
    let env = vec![("HOLDFAST_PAIR_LEVEL_MAX".to_owned(), LEVEL_BEFORE.to_owned())];
    let mut pair = Pair::start(PairOptions {
        sites: [old.clone(), old.clone(), old],
        env,
        pass_through: true,
        ..PairOptions::default()
    })
    .await;
    let load = Load::start(&pair.endpoints(), &pair.owner, (&pair.channel, Senders::default()));

    // The released version is active, this one its standby.
    upgrade(&mut pair, 1).await;
    assert_eq!([0, 1].map(|index| runs(&pair.nodes[index], &program)), [true, false]);
    let mut book = chat(&pair, 0).await;

    // The reverse.
    pair.nodes[0].command(&["switchover"]).run().await.expect(0);
    pair.is_active(1).await;
    book = book.and(chat(&pair, 1).await);
    let owner = pair.person(1, &pair.owner);
    let end = pair.log_end(1).await["last_index"].clone();
    newer_command(&owner, place.path()).await.refused(409, "upgrade_pending");
    let log = pair.nodes[1].command(&["log", "dump", "--from", &end.to_string()]).run().await;
    assert!(!log.expect(0).stdout.contains("UpdateBackups"), "it was refused before it was logged");

    // Both are of this version.
    upgrade(&mut pair, 0).await;
    let witness = pair.witness.as_mut().unwrap();
    witness.kill9();
    witness.move_to(&Site::default());
    witness.start_again().await;
    assert_eq!(pair.protected().await, 1);
    until("both understand all of it", async || {
        let view: Value = owner.api.get("/admin/pair").await.expect(200);
        (view["settings"]["level"] == json!(LEVEL)).then_some(())
    })
    .await;
    // The node adopts the level just after the settings show it.
    until("the newer command is accepted", async || {
        let answer = newer_command(&owner, place.path()).await;
        if answer.status == 200 {
            return Some(());
        }
        answer.refused(409, "upgrade_pending");
        None
    })
    .await;
    load.until_more(100).await;
    book = load.stop().await.and(book);
    println!("{} acknowledged, longest silence {:?}, {:?}", book.acknowledged(), book.longest_silence(), book.failures);
    for index in [0, 1] {
        book.check(&pair.person(index, &pair.owner), &pair.channel).await;
        pair.equal_logs().await;
    }
    pair.finish().await;
}

/// The released site relays between two of this version, and is then updated. A release without sites is updated before it joins.
/// Releases before 0.3.0 have no holds, so their site is updated before it gets one.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn evidence_reaches_the_other_site_once_both_are_upgraded() {
    use crate::support::sites;
    let (mut options, address) = sites::node();
    if released_level().await.as_str() >= "6" {
        options.site = options.site.runs(&released());
    }
    let mut old = sites::Site { name: "Beijing", server: Server::start(options).await, address };
    let owner = old.server.set_up().await;
    let (member, counsel) = (owner.invite("member", &[]).await, Counsel::new().await);
    let channel = owner.channel("public", &[&member]).await;
    owner.api.post("/admin/holds", json!({"name": "Case", "user_ids": [member.id]})).await.expect(201);
    member.change(&send_file(&member, &channel, "plan.txt", b"zqfile").await, None).await;
    old.ok(&["init", old.name]).await;
    let new = old.linked("Shanghai").await;
    let there = new.sign_in_when_filled(&member).await;
    there.change(&there.say(&channel, "zqnew").await, None).await;
    new.sync(&old).await;

    old.server.stop().await;
    old.server.change(|options| options.site.launcher.clear());
    old.server.restart().await;
    for (site, other) in [(&old, &new), (&new, &old)] {
        until("a drill finds all evidence at the other site", async || {
            let report: Value = serde_json::from_str(&site.run(&["drill", other.name, "--json"]).await.stdout).ok()?;
            let evidence = report["checks"].as_array()?.iter().find(|check| check["code"] == "evidence")?;
            (evidence["result"] == "pass").then_some(())
        })
        .await;
        let export = counsel.obtain(&other.server, &other.sign_in(&owner).await, &["--user", &member.username]).await;
        assert!(export.contains("zqfile") && export.contains("zqnew"), "{}", other.name);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn sites_are_upgraded_one_by_one() {
    use crate::support::sites::{self, texts};
    let (mut options, address) = sites::node();
    options.site = options.site.runs(&released());
    let mut old = sites::Site { name: "Beijing", server: Server::start(options).await, address };
    let owner = old.server.set_up().await;
    let channel = owner.channel("public", &[]).await;
    let update = async |server: &mut Server| {
        server.stop().await;
        server.change(|options| options.site.launcher.clear());
        server.restart().await;
    };
    if released_level().await.as_str() < "5" {
        update(&mut old.server).await;
    }
    old.ok(&["init", old.name]).await;
    let ends = [old.linked("Guangzhou").await, old.linked("Shanghai").await];
    let people = [ends[0].sign_in(&owner).await, ends[1].sign_in(&owner).await, owner.clone()];
    let hook = owner.api.post(&format!("/channels/{channel}/webhooks"), json!({"name": "alerts"})).await.expect(201);
    let poll = people[0].simple_poll(&channel).await;
    people[0].api.put("/me/keywords", json!({"keywords": ["故障"]})).await.expect(200);
    people[0].vote(&poll, &[1]).await;
    let counted = async |person: &Person| {
        let has_keywords = person.api.get("/me/keywords").await.text().contains("故障");
        (has_keywords && person.poll_counts(&poll).await == json!([0, 1])).then_some(())
    };
    until("the released site has relayed the vote", async || counted(&people[1]).await).await;
    for round in 1..=2 {
        for (site, person) in ends.iter().zip(&people) {
            old.sync(site).await;
            person
                .api
                .post(&format!("/webhooks/{}/address", hook["webhook"]["id"].as_str().unwrap()), json!({}))
                .await
                .expect(200);
            old.sync(site).await;
        }
        for person in &people {
            person.say(&channel, "hello").await;
        }
        for (site, person) in ends.iter().chain([&old]).zip(&people) {
            assert_eq!(texts(person, &channel, 3 * round + 1).await.len(), 3 * round + 1);
            site.run(&["verify"]).await.expect(0);
            assert_eq!(site.status().await.unwrap()["site"]["conflicts"], 0);
        }
        update(&mut old.server).await;
    }
    for person in &people {
        until("the vote is counted", async || counted(person).await).await;
        let copies = async || person.api.get("/audit?site=Guangzhou&action=webhook.").await.expect(200);
        until("the audit records are there", async || (copies().await["items"].as_array()?.len() == 2).then_some(()))
            .await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_import_that_the_released_version_began_is_continued_and_finished() {
    let site = Site::default().runs(&released());
    // Earlier releases cannot import, and must say so.
    if released_level().await.parse::<u32>().unwrap() < 6 {
        Command::new(&["import", "--help"]).at(&site).run().await.expect(2);
        return;
    }
    let (mut server, _) = Server::start_set_up(Options { site, ..Options::plain() }).await;
    let export = |kind| {
        Mattermost::new()
            .channel("pay", kind)
            .user("ann", &["hall", "pay"], json!({}))
            .post("pay", post("ann", 1, "salaries", json!({})))
    };
    let say = |second, text| post("ann", second, text, json!({}));
    server.import(&export("O").post("hall", say(2, "gone")).post("hall", say(3, "stays")), &[]).await;
    server.import(&export("P").post("hall", say(2, "gone")).post("hall", say(3, "stays")), &[]).await;
    server.stop().await;
    server.change(|options| options.site.launcher.clear());
    server.start_again().await;
    let last = export("P").post("hall", say(3, "stays")).post("hall", say(4, "new"));
    until("the rules are raised", async || {
        (server.try_import(last.zip().path(), &["--complete"]).await.code == Some(0)).then_some(())
    })
    .await;
    server.finish_import().await;
    let ann = server.imported_person("ann").await;
    assert_eq!(ann.bodies(&ann.conversation("hall").await).await, ["", "stays", "new"]);
    assert_eq!(ann.bodies(&ann.conversation("pay").await).await, ["salaries"]);
    assert_eq!(
        ann.api.get("/channels/browse?archived=true").await.expect(200)["items"],
        json!([]),
        "the public copy stays closed"
    );
    server.stop().await;
}
