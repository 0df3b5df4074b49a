//! All of it on a pair, and out of a backup.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use futures_util::StreamExt as _;
use serde_json::json;

use crate::directory::company::{Corp, Directory, SECRET, enter, is_in};
use crate::directory::factor::{Phone, with_code};
use crate::directory::provider::{BACK, finish, visit};
use crate::support::backup::back_up;
use crate::support::pair::{other, state_of};
use crate::support::{Call, Command, Options, Pair, PairOptions, Server, until};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_other_node_has_looked_beforehand_and_goes_on() {
    let (corp, provider) = tokio::join!(Corp::openldap(0), Corp::provider(BACK));
    let mut pair = Pair::start(PairOptions::default()).await;
    let active = pair.protected().await;
    let [first, second] = [active, other(active)].map(|node| pair.api(node, &pair.owner));
    let passed = Arc::new(AtomicU64::new(0));
    let mut directory = Directory::add(
        &first,
        corp.body(json!({"urls": [crate::directory::sick::relay(corp.port, passed.clone()).await]})),
    )
    .await;
    until("the standby has tried", async || directory.now().await["state"]["standby_trouble"].as_object().map(drop))
        .await;
    passed.store(u64::MAX, Ordering::SeqCst);
    directory.sync().await;
    assert_eq!(directory.alarms().await, ["directory_standby"]);
    assert!(
        pair.nodes[other(active)].command(&["status"]).run().await.stdout.contains("cannot use the directory Corp")
    );

    let (zhang, li) = (enter(&first, "zhang.wei").await, enter(&first, "li.na").await);
    let phone = Phone::enrol(&zhang).await;
    let (used, who) = ([&phone.next(), phone.recovery(0)], ("zhang.wei", SECRET));
    for code in used {
        with_code(&first, who, code).await.expect(200);
    }
    let came = visit(&provider, &Directory::add(&first, provider.body(json!({}))).await, "anna").await;
    corp.set("uid=li.na,ou=people", "pwdAccountLockedTime", "000001010000Z");
    pair.protected().await;
    pair.nodes[active].kill9();
    pair.is_active(other(active)).await;
    finish(&second, came).await.expect(200);
    for code in used {
        with_code(&second, who, code).await.refused(403, "second_factor_wrong");
    }
    assert_eq!(with_code(&second, who, phone.recovery(1)).await.expect(200)["user"]["id"], zhang.id);
    directory.api = second;
    let li = pair.person(other(active), &li);
    until("it reads by itself", async || (!is_in(&li).await && directory.alarms().await.is_empty()).then_some(()))
        .await;

    pair.nodes[active].start_again().await;
    pair.protected().await;
    pair.nodes[other(active)].command(&["switchover"]).run().await.expect(0);
    pair.is_active(active).await;
    with_code(&pair.api(active, &pair.owner), who, phone.recovery(1)).await.refused(403, "second_factor_wrong");
    pair.finish().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn first_sign_ins_that_are_cut_off_give_one_account_at_the_other_node() {
    const PEOPLE: usize = 60;
    let corp = Corp::openldap(PEOPLE).await;
    let mut pair = Pair::start(PairOptions::default()).await;
    let active = pair.protected().await;
    let [first, second] = [active, other(active)].map(|node| pair.api(node, &pair.owner));
    Directory::add(&first, corp.body(json!({}))).await;
    let names: Vec<String> = (1..=PEOPLE).map(|number| format!("p{number}")).collect();
    let begin = |name: &String| {
        let (api, body) = (first.anonymous(), json!({"username": name, "password": SECRET}));
        tokio::spawn(async move { api.try_send(Call::new("POST", "/api/v1/login").json(&body)).await })
    };
    // Always twelve are on their way, each at another step when the node dies.
    let mut answers = futures_util::stream::iter(&names).map(begin).buffer_unordered(12);
    let mut told = Vec::new();
    while let Some(answer) = answers.next().await {
        let Ok(answer) = answer.unwrap() else { continue };
        told.push(answer.expect(200)["user"].take());
        if told.len() == PEOPLE / 3 {
            pair.nodes[active].kill9();
        }
    }
    assert!(told.len() < PEOPLE, "some were cut off");

    pair.is_active(other(active)).await;
    for name in &names {
        let person = enter(&second, name).await;
        assert_eq!(person.username, *name);
        assert!(told.iter().all(|user| (user["username"] == *name) == (user["id"] == person.id)), "{name}");
    }
    let everybody = second.get("/users?limit=200").await.expect(200);
    assert_eq!(everybody["items"].as_array().unwrap().len(), PEOPLE + 1, "they and the owner");
    pair.nodes[active].start_again().await;
    pair.protected().await;
    // An account that only its log had is merged as a disabled one, for its messages.
    assert_eq!(
        second.get("/users?limit=200&disabled=false").await.expect(200),
        everybody,
        "the old active brings no second one"
    );
    pair.finish().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_backup_has_it_all_and_a_replay_asks_nobody() {
    let corp = Corp::openldap(0).await;
    let (mut server, owner, directory) = corp.chat(json!({})).await;
    let zhang = enter(&owner.api, "zhang.wei").await;
    let phone = Phone::enrol(&zhang).await;
    corp.set("uid=zhang.wei,ou=people", "displayName", "Wei");
    directory.sync().await;
    server.stop().await;
    let (asked, hash) = (corp.binds(""), state_of(server.data()).1);
    std::fs::remove_dir_all(server.data().join("state")).unwrap();
    assert_eq!((state_of(server.data()).1, corp.binds("")), (hash, asked));

    let (from, data) = (corp.file("backups"), corp.file("restored"));
    back_up(server.data(), &from).await;
    Command::new(&["restore", "--from", from.to_str().unwrap(), "--data", data.to_str().unwrap()])
        .run()
        .await
        .expect(0);
    let restored = Server::start(Options::plain().data(&data)).await;
    with_code(&restored.api(), ("zhang.wei", SECRET), "").await.refused(401, "second_factor_required");
    assert_eq!(
        with_code(&restored.api(), ("zhang.wei", SECRET), &phone.next()).await.expect(200)["user"]["id"],
        zhang.id
    );
}
