//! Accounts follow a directory that works.

use std::time::Instant;

use serde_json::json;

use crate::directory::company::{Corp, Directory, ROOT, SECRET, column, enter, group, is_in, me};
use crate::support::people::log_in;
use crate::support::{Options, PASSWORD, Server, Ws};

const ZHANG: &str = "uid=zhang.wei,ou=people";

#[tokio::test]
async fn people_get_in_with_what_their_groups_give_and_others_hear_why_not() {
    let corp = Corp::openldap(0).await;
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (api, ops) = (server.api(), owner.channel("private", &[]).await);
    let body = corp.body(json!({"sign_in_group": group("staff"), "groups": [{"group": group("ops"), "role": "admin", "channel_ids": [ops]}]}));
    let test = owner.api.post("/admin/directories/test", body.clone()).await.expect(200);
    assert_eq!(
        json!([test["people"], test["allowed"], test["left_out"]]),
        json!([6, 5, [{"person": "outsider", "reason": "not_in_group"}]])
    );
    let zhang =
        json!({"username": "zhang.wei", "display_name": "张伟", "role": "admin", "groups": ["oncall", "ops", "staff"]});
    assert!(test["sample"].as_array().unwrap().contains(&zhang), "{test}");
    log_in(&api, "zhang.wei", SECRET).await.refused(401, "login_failed");

    let directory = Directory::add(&owner.api, body).await;
    let (zhang, again) = tokio::join!(enter(&api, "zhang.wei"), enter(&owner.api, "CORP\\Zhang.Wei"));
    assert_eq!([&again.id, &enter(&api, " ｚｈａｎｇ。wei@corp.test").await.id], [&zhang.id; 2]);
    assert_eq!(me(&zhang).await["role"], "admin");
    zhang.say(&ops, "到").await;
    assert_eq!(enter(&api, "Sean O'Brien").await.id, enter(&api, "sean.obrien").await.id);
    log_in(&api, "outsider", SECRET).await.refused(403, "directory_not_allowed");
    log_in(&api, "expired", SECRET).await.refused(403, "password_expired");
    log_in(&api, "locked", SECRET).await.refused(429, "directory_locked");
    let change = json!({"current_password": SECRET, "new_password": PASSWORD});
    zhang.api.post("/me/password", change).await.refused(409, "password_in_directory");

    let log_end = async || owner.api.get("/admin/status").await.expect(200)["applied_index"].take();
    let before = log_end().await;
    directory.sync().await;
    assert_eq!(log_end().await, before, "no difference, no record");
    corp.set("cn=oncall,ou=groups", "member", &format!("uid=li.na,ou=people,{ROOT}"));
    corp.change("cn=staff,ou=groups", &format!("modify\nadd: member\nmember: {ZHANG},{ROOT}"));
    directory.sync().await;
    assert_eq!(me(&zhang).await["role"], "member");
    zhang.api.get(&format!("/channels/{ops}")).await.refused(404, "channel_not_found");

    let dump = server.command(&["log", "dump"]).run().await.expect(0).stdout.clone();
    let audit = server.command(&["audit", "export"]).run().await.expect(0).stdout.clone();
    assert!(dump.contains("cn=chat") && audit.contains("directory.sync"));
    for said in [dump, audit, test.to_string(), directory.now().await.to_string(), server.stderr()] {
        assert!(!said.contains(SECRET), "{said}");
    }
    server.stop().await;
}

#[tokio::test]
async fn who_is_disabled_there_is_cut_off_and_the_directory_undoes_only_that() {
    let corp = Corp::openldap(0).await;
    let (_server, owner, directory) =
        corp.chat(json!({"sync_seconds": 1, "disabled_filter": "employeeType=left"})).await;
    let zhang = enter(&owner.api, "zhang.wei").await;
    let mut socket = Ws::connect(&zhang.api).await;
    let body = corp.body(json!({"disabled_filter": "employeeType=left"}));
    let warnings =
        async || owner.api.post("/admin/directories/test", body.clone()).await.expect(200)["warnings"].clone();
    assert_eq!(warnings().await[0]["code"], "disabled_filter_unmatched");
    corp.set(ZHANG, "employeeType", "left");
    assert_eq!(warnings().await, json!([]));
    socket.closed().await;
    assert!(!is_in(&zhang).await);
    log_in(&owner.api, "zhang.wei", SECRET).await.refused(403, "user_disabled");
    corp.set(ZHANG, "employeeType", "");
    let back = me(&enter(&owner.api, "zhang.wei").await).await;
    owner.api.patch(&format!("/users/{}", zhang.id), &back["version"], json!({"disabled": true})).await.expect(200);
    for value in ["left", ""] {
        corp.set(ZHANG, "employeeType", value);
        directory.sync().await;
    }
    log_in(&owner.api, "zhang.wei", SECRET).await.refused(403, "user_disabled");
}

#[tokio::test]
async fn the_profile_and_the_staff_directory_follow_the_directory() {
    let corp = Corp::openldap(0).await;
    for (attribute, value) in [("ou", "Sales/East"), ("title", "Engineer"), ("telephoneNumber", "+86 21 5550 1234")] {
        corp.set(ZHANG, attribute, value);
    }
    let (_server, owner, directory) = corp.chat(json!({})).await;
    let zhang = enter(&owner.api, "zhang.wei").await;
    let listed = async |department: &str| {
        let entry = owner.api.get(&format!("/staff?department={department}")).await.expect(200)["items"][0].clone();
        json!([entry["user"]["id"], entry["title"], entry["phone"]])
    };
    assert_eq!(listed("Sales").await, json!([zhang.id, "Engineer", "+86 21 5550 1234"]));

    zhang.api.patch(&format!("/users/{}/card", zhang.id), 1, json!({"title": "Lead"})).await.expect(200);
    for (attribute, value) in [("ou", "Service"), ("title", ""), ("telephoneNumber", "")] {
        corp.set(ZHANG, attribute, value);
    }
    directory.sync().await;
    assert_eq!(listed("Service").await, json!([zhang.id, "Lead", ""]), "the directory clears only what it wrote");
    assert_eq!(listed("Sales").await, json!([null, null, null]));
}

#[tokio::test]
async fn an_account_hangs_on_the_person_and_never_on_a_name() {
    let corp = Corp::openldap(0).await;
    let (_server, owner, directory) = corp.chat(json!({})).await;
    let (api, zhang) = (&owner.api, enter(&owner.api, "zhang.wei").await);
    corp.change(ZHANG, "modrdn\nnewrdn: uid=wang.wei\ndeleteoldrdn: 1");
    assert_eq!(enter(api, "wang.wei").await.id, zhang.id);
    corp.change(
        "uid=wang.wei,ou=people",
        &format!("modrdn\nnewrdn: uid=wang.wei\ndeleteoldrdn: 1\nnewsuperior: ou=former,{ROOT}"),
    );
    directory.sync().await;
    assert_eq!(directory.sync().await["moved"], json!(["wang.wei"]));
    corp.change("uid=wang.wei,ou=former", "delete");
    for stays in [true, false] {
        directory.sync().await;
        assert_eq!(is_in(&zhang).await, stays);
    }

    ["wang.wei", "olga.owner"].into_iter().for_each(|name| corp.hire(name));
    log_in(api, "olga.owner", SECRET).await.refused(401, "login_failed");
    owner.log_in_again().await;
    assert_eq!(corp.binds("uid=olga"), 0, "what is typed for a local name stays here");
    for name in ["wang.wei", "corp\\olga.owner"] {
        log_in(api, name, SECRET).await.refused(409, "directory_name_taken");
    }
    assert_eq!(column(&directory.sync().await["waiting"], "person"), ["wang.wei", "olga.owner"]);
    assert_eq!(directory.alarms().await, ["directory_people"]);
    assert_eq!(api.post(&directory.path("/links"), json!({})).await.expect(200)["items"], json!([]));
    let link = async |name: &str| {
        api.post(&directory.path("/links"), json!({"pairs": [{"person": name, "account": name}]})).await
    };
    link("olga.owner").await.refused(409, "last_owner");
    link("wang.wei").await.expect(200);
    assert_eq!(enter(api, "wang.wei").await.id, zhang.id);
}

#[tokio::test]
async fn odd_names_find_nobody_and_wrong_passwords_lock_nobody() {
    let corp = Corp::openldap(0).await;
    let (_server, owner, _) = corp.chat(json!({})).await;
    for (name, password) in
        [("li.na", ""), ("*", SECRET), ("li*", SECRET), (")(|(objectClass=*", SECRET), ("", SECRET), ("corp\\", SECRET)]
    {
        log_in(&owner.api, name, password).await.refused(401, "login_failed");
    }
    assert_eq!(corp.binds("uid="), 0);
    for name in ["zhang.wei", "nobody"] {
        let answers = futures_util::future::join_all((0..10).map(|_| log_in(&owner.api, name, "wrong"))).await;
        let count = |code: &str| answers.iter().filter(|answer| answer.json()["code"] == code).count();
        assert_eq!(["login_failed", "directory_locked"].map(count), [3, 7], "{name}");
    }
    assert_eq!(corp.binds("uid="), 3);
    assert!(corp.tool("ldapwhoami", (&format!("{ZHANG},{ROOT}"), SECRET), ""));
}

#[tokio::test]
async fn of_two_directories_each_works_without_the_other() {
    let (first, second) = tokio::join!(Corp::openldap(0), Corp::openldap(1));
    let (_server, owner, _) = first.chat(json!({})).await;
    let urls = ["ldaps://127.0.0.1:1".to_owned(), format!("ldaps://127.0.0.1:{}", second.port)];
    Directory::add(&owner.api, second.body(json!({"domains": ["Branch"], "urls": urls}))).await;
    log_in(&owner.api, "li.na", SECRET).await.refused(409, "directory_ambiguous");
    let li = enter(&owner.api, "li.na@branch").await;
    assert_eq!(first.binds("uid="), 0);
    drop(first);
    assert_eq!(enter(&owner.api, "li.na").await.id, li.id);
    enter(&owner.api, "p1").await;
    log_in(&owner.api, "corp\\zhang.wei", SECRET).await.refused(503, "directory_unavailable");
}

#[tokio::test]
async fn a_company_that_chats_already_moves_to_its_directory_at_the_shell() {
    let corp = Corp::openldap(0).await;
    let (server, owner) = Server::start_set_up(Options::plain()).await;
    let local = json!({"username": "li.na", "display_name": "Lina", "role": "member", "password": PASSWORD});
    let local = owner.api.post("/users", local).await.expect(201);
    let run = async |line: &str, code| {
        let done = server.command(&[&["directory"], &line.split(' ').collect::<Vec<_>>()[..]].concat());
        let done = if line.contains("stdin") { done.input(SECRET) } else { done }.run().await;
        format!("{}{}", done.expect(code).stdout, done.stderr)
    };
    let [file, ca] = ["corp.toml", "ca.cer"].map(|name| corp.file(name).display().to_string());
    let text = run("example openldap", 0)
        .await
        .replace("ldap.corp.example", &format!("127.0.0.1:{}", corp.port))
        .replace("=example", "=test");
    // As Windows saves them.
    std::fs::write(
        &file,
        format!("\u{feff}{}", text.replace('\n', "\r\n")).encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<_>>(),
    )
    .unwrap();
    std::fs::write(&ca, x509_parser::pem::parse_x509_pem(corp.read("ca.pem").as_bytes()).unwrap().1.contents).unwrap();
    assert!(run(&format!("test {file} --password-stdin"), 1).await.contains("enter the CA certificate"));
    assert!(run(&format!("add {file} --ca {ca} --password-stdin"), 0).await.contains("6 people"));
    let rule = format!(
        "[[groups]]\ngroup = \"{}\"\nrole = \"auditor\"\n[[groups]]\ngroup = \"{}\"\n",
        group("staff"),
        group("ops")
    );
    for more in [&rule, ""] {
        std::fs::write(&file, run("show corp", 0).await + more).unwrap();
        run(&format!("set corp {file}"), 0).await;
    }
    assert!(
        run("test corp", 0).await.contains("Lina") && run("link corp --by-name --dry-run", 0).await.contains("Lina")
    );
    log_in(&owner.api, "li.na", PASSWORD).await.expect(200);
    run("link corp --by-name", 0).await;
    run("sync corp", 0).await;
    log_in(&owner.api, "li.na", PASSWORD).await.refused(401, "login_failed");
    let li = me(&enter(&owner.api, "li.na").await).await;
    assert_eq!(json!([li["id"], li["display_name"], li["role"]]), json!([local["id"], "李娜", "auditor"]));
    assert!(run("remove corp", 1).await.contains("li.na"));
    run("unlink li.na", 0).await;
    run("remove corp", 0).await;
    assert!(run("list", 0).await.contains("no directory"));
}

/// With `--no-capture` it prints its times.
#[tokio::test]
async fn ten_thousand_people_are_read_whole() {
    let corp = Corp::openldap(10_000).await;
    let more = json!({"sign_in_group": group("staff")});
    let (_server, owner, _) = corp.chat(more.clone()).await;
    let test = owner.api.post("/admin/directories/test", corp.body(more)).await.expect(200);
    assert_eq!(json!([test["people"], test["allowed"], test["groups"][0]["people"]]), json!([10_006, 10_005, 10_005]));
    eprintln!("read in {} ms", test["took_ms"]);
    time_sign_ins(&owner.api, "zhang.wei").await;
}

/// Tells the medians of nine local sign-ins and nine by the directory, in turn.
pub(crate) async fn time_sign_ins(api: &crate::support::Api, name: &str) {
    let mut times = [Vec::new(), Vec::new()];
    for (at, (name, password)) in [("olga.owner", PASSWORD), (name, SECRET)].into_iter().enumerate().cycle().take(18) {
        let begun = Instant::now();
        log_in(api, name, password).await.expect(200);
        times[at].push(begun.elapsed());
        times[at].sort();
    }
    eprintln!("a sign-in: local {:?}, by the directory {:?}", times[0][4], times[1][4]);
}
