//! The table "Who sees what" of `docs/SECURITY.md`, as a test: each cell is tried with that role.

use serde_json::json;

use super::{Reader, World};
use crate::support::{Api, Ws, until};

/// The table's columns, but for the last one: root.
const COLUMNS: [(&str, Reader); 5] = [
    ("guest", Reader::Guest),
    ("member", Reader::Member),
    ("auditor", Reader::Auditor),
    ("admin", Reader::Admin),
    ("owner", Reader::Owner),
];

/// The cells of the table below a heading, line by line.
fn table<'a>(manual: &'a str, heading: &str) -> Vec<Vec<&'a str>> {
    let section = manual.split_once(heading).unwrap().1.lines().skip_while(|line| !line.starts_with('|'));
    let lines = section.take_while(|line| line.starts_with('|')).filter(|line| !line.starts_with("|-"));
    lines.map(|line| line.trim_matches('|').split('|').map(|cell| cell.trim().trim_matches('*')).collect()).collect()
}

/// Everything that a reader can get of these conversations and of the whole server, as one text.
async fn everything(api: &Api, world: &World, public: &str) -> String {
    let lists = "/channels /channels/browse /users /files /reports /presence /audit?limit=200 /audit/export \
                 /search?q=zqsecret&include_unjoined=true /search?q=zqpublic&include_unjoined=true \
                 /admin/channels /admin/files /admin/overview /admin/conflicts /admin/logs /settings/files/usage";
    let mut paths: Vec<String> = lists.split_whitespace().map(str::to_owned).collect();
    for id in [&world.channel, &world.direct, &world.group, &world.thread, public] {
        paths.extend(["", "/messages", "/members", "/files"].map(|rest| format!("/channels/{id}{rest}")));
    }
    let mut all = String::new();
    for path in paths {
        all.push_str(&api.get(&path).await.text());
    }
    all
}

/// Whether a reader sees what a row names.
async fn sees(row: &str, (api, all): (&Api, &str), world: &World) -> bool {
    let has = |texts: &[&str]| texts.iter().any(|text| all.contains(text));
    match row {
        "messages and files in private channels, groups and direct messages of others" => {
            has(&["zqsecret-text", "zqsecret-file", "zqsecret-reply"])
        }
        "the name and topic of a private channel of others" => has(&["zqsecret-name", "zqsecret-topic"]),
        "that a private channel exists, and who joins and leaves it" => has(&[&world.channel]),
        "the name and size of a private channel that has no manager" => has(&["zqorphan"]),
        "who has a group or a direct message with whom" => has(&[&world.direct, &world.group]),
        "a reported message, and the name of its channel" => has(&["zqreported-text", "zqreported-name"]),
        "the names of public channels" => has(&["zqpublic-name"]),
        "messages in a public channel, by search, before joining it" => has(&["zqpublic-text"]),
        "the names of the largest files in public channels" => has(&["zqpublic-file"]),
        "size, date, sender and content hash of the largest files, private ones too" => {
            has(&[world.first["files"][0]["id"].as_str().unwrap()])
        }
        "who is online, among all users" => api.get("/presence").await.text().contains(&world.colleague.id),
        "devices and network addresses of others" => {
            api.get(&format!("/users/{}/sessions", world.colleague.id)).await.status == 200
        }
        "the audit log" => api.get("/audit").await.status == 200,
        "password hashes" => has(&["$argon2"]),
        other => panic!("docs/SECURITY.md has a row without a check: {other}"),
    }
}

/// Adds a public channel, a private one without a manager, and one with a report. Returns the public one.
async fn add_channels(world: &World) -> String {
    let (insider, leaver) = (&world.insider, world.owner.invite("member", &[]).await);
    let mut ids = Vec::new();
    for (maker, kind, name) in [
        (insider, "public", "zqpublic-name"),
        (insider, "private", "zqreported-name"),
        (&leaver, "private", "zqorphan"),
    ] {
        let entry = maker
            .api
            .post("/channels", json!({"kind": kind, "name": name, "member_ids": [world.colleague.id]}))
            .await
            .expect(201);
        ids.push(entry["channel"]["id"].as_str().unwrap().to_owned());
    }
    insider.say(&ids[0], "zqpublic-text").await;
    crate::support::files::send_file(insider, &ids[0], "zqpublic-file.txt", b"for all").await;
    insider.say(&ids[1], "zqreported-text").await;
    world
        .colleague
        .api
        .post(&format!("/channels/{}/messages/1/report", ids[1]), json!({"reason": "spam"}))
        .await
        .expect(204);
    world.owner.api.patch(&format!("/users/{}", leaver.id), 1, json!({"disabled": true})).await.expect(200);
    let is_indexed = async || insider.api.get("/search?q=zqreported").await.text().contains("zqreported-text");
    until("the search finds them", async || is_indexed().await.then_some(())).await;
    ids.swap_remove(0)
}

#[tokio::test]
async fn the_table_of_who_sees_what_is_true() {
    let english = table(include_str!("../../../docs/SECURITY.md"), "## Who sees what");
    let mut world = World::new().await;
    let public = add_channels(&world).await;
    let _online = Ws::connect(&world.colleague.api).await;
    let mut wrong = Vec::new();
    for (column, (role, reader)) in (1..).zip(COLUMNS) {
        assert_eq!(english[0][column], role);
        let api = world.readers().into_iter().find(|(one, _)| *one == reader).unwrap().1;
        let all = everything(api, &world, &public).await;
        for row in &english[1..] {
            let found = if sees(row[0], (api, &all), &world).await { "yes" } else { "no" };
            wrong.extend((row[column] != found).then(|| format!("{role}, {}: {found}", row[0])));
        }
    }
    assert!(english.len() > 10 && wrong.is_empty(), "the manual says otherwise:\n{}", wrong.join("\n"));
    world.server.stop().await;
}

#[test]
fn the_chinese_table_says_the_same() {
    let answers = |table: Vec<Vec<&str>>, yes: &str| -> Vec<Vec<bool>> {
        table[1..].iter().map(|row| row[1..].iter().map(|cell| *cell == yes).collect()).collect()
    };
    let english = answers(table(include_str!("../../../docs/SECURITY.md"), "## Who sees what"), "yes");
    assert_eq!(answers(table(include_str!("../../../docs/SECURITY.zh-CN.md"), "## 谁能看到什么"), "能"), english);
}
