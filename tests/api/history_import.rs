//! Importing history into one server.

mod last_export;
mod usable;

use serde_json::{Value, json};

use crate::support::exports::Export;
use crate::support::imports::{Mattermost, OLD_MS, lost, post, report, zip_of};
use crate::support::people::client_id;
use crate::support::{Call, Finished, Options, Server, Ws, files};

fn plain(user: &str, second: u64, message: &str) -> Value {
    post(user, second, message, json!({}))
}

fn two_people() -> Mattermost {
    Mattermost::new().user("ann", &["hall", "board"], json!({})).user("bob", &["hall"], json!({}))
}

fn reactions(all: &[(&str, &str)]) -> Value {
    all.iter().map(|(user, emoji)| json!({"user": user, "emoji_name": emoji, "create_at": OLD_MS})).collect()
}

fn refused_job(run: &Finished) -> Value {
    serde_json::from_str(&run.expect(1).stdout).unwrap()
}

#[tokio::test]
async fn repeated_runs_give_the_union_and_the_newest_version() {
    let (server, _owner) = Server::start_set_up(Options::default()).await;
    let (reply, attachments) = (plain("bob", 0, "older than its root"), json!([{"path": "a/报告.txt"}]));
    let root = json!({"replies": [reply], "reactions": reactions(&[("bob", "+1")]), "is_pinned": true});
    let with_file = post("bob", 2, "see", json!({"attachments": attachments}));
    let old = two_people()
        .post("hall", with_file.clone())
        .post("hall", post("ann", 1, "frist", root))
        .post("hall", plain("ann", 3, "kept"));
    let first = server.import(&old, &[]).await;
    assert_eq!((&first["ledger"]["messages"]["imported"], lost(&first, "file_missing")), (&json!(4), 1));
    let ann = server.imported_person("ann").await;
    let hall = ann.conversation("hall").await;
    let before = ann.history(&hall).await;
    assert!(before[0]["created_ms"] == OLD_MS + 1_000 && before[0]["pinned"] == true, "{before:?}");
    assert!(before[1]["body"].as_str().unwrap().contains("报告.txt"));
    assert_eq!(server.import(&old, &[]).await["ledger"]["messages"]["skipped"]["already_imported"]["count"], 4);
    assert_eq!(ann.history(&hall).await, before);

    let root = json!({"replies": [reply, plain("ann", 8, "@bob later")], "reactions": reactions(&[("ann", "tada")]), "edit_at": OLD_MS + 7_000});
    let new = two_people()
        .post("hall", post("ann", 1, "first", root))
        .post("hall", with_file)
        .post("hall", plain("bob", 9, "@ann new"));
    let mut page = Ws::connect(&ann.api).await;
    assert_eq!(server.import(&new.clone().file("a/报告.txt", "内容"), &[]).await["additions"]["updated_messages"], 2);
    assert_eq!(server.import(&old, &[]).await["ledger"]["messages"]["imported"], 0);
    assert_eq!(server.import(&new, &[]).await["ledger"]["messages"]["imported"], 0);
    let after = ann.history(&hall).await;
    assert_eq!(ann.bodies(&hall).await, ["first", "see", "kept", "@ann new"]);
    assert_eq!(ann.bodies(after[0]["thread"]["id"].as_str().unwrap()).await, ["older than its root", "@bob later"]);
    assert!(
        after[0]["reactions"][0]["emoji"] == "🎉" && after[0]["reactions"][1].is_null() && after[0]["pinned"] != true
    );
    assert_eq!(files::read(&ann.api, &hall, &after[1]).await.text(), "内容");
    let events = page.drain().await;
    assert!(events.iter().all(|event| event["event"] != "message.created"), "{events:?}");
    assert!(events.iter().any(|event| event["channel"]["last_seq"] == 4), "{events:?}");

    let send = async |id: &Value| {
        ann.api.post(&format!("/channels/{hall}/messages"), json!({"client_id": id, "body": "x"})).await
    };
    assert_eq!(send(&json!(client_id())).await.problem()["code"], "channel_archived");
    let board = ann.conversations().await["board"]["channel"].clone();
    let unarchive = ann
        .api
        .patch(&format!("/channels/{}", board["id"].as_str().unwrap()), &board["version"], json!({"archived": false}))
        .await;
    unarchive.refused(409, "channel_importing");
    server.finish_import().await;
    send(&after[0]["client_id"]).await.refused(422, "invalid_client_id");
    assert_eq!(ann.conversations().await["hall"]["member"]["read_seq"], 4);
    assert_eq!(ann.api.get("/mentions").await.expect(200)["items"], json!([]));

    // What people do after the finish stays, and forgotten history can still be added.
    ann.say(&hall, "live").await;
    ann.change(&after[2], None).await;
    let late = server.import(&old.post("hall", plain("bob", 10, "forgotten")), &[]).await;
    assert_eq!(lost(&late, "out_of_order"), 1);
    assert_eq!(ann.bodies(&hall).await, ["first", "see", "", "@ann new", "live", "forgotten"]);
    assert_eq!(ann.conversations().await["hall"]["member"]["read_seq"], 6);
    assert_eq!(server.imported_person("bob").await.conversations().await["hall"]["member"]["read_seq"], 4);
}

#[tokio::test]
async fn nobody_reads_more_than_in_the_source() {
    let (server, owner) = Server::start_set_up(Options::default()).await;
    let (same, namesake) = (owner.invite("member", &[]).await, owner.invite("member", &[]).await);
    let (one, other) = (same.username.as_str(), namesake.username.as_str());
    let own_hall = owner.api.post("/channels", json!({"kind": "public", "name": "hall"})).await.expect(201);
    let visitor = owner.invite("guest", &[own_hall["channel"]["id"].as_str().unwrap()]).await;
    let export = |channels: &[&str], kind, more| {
        let people = Mattermost::new().channel("plans", kind).user(one, channels, json!({})).user(
            other,
            &["board", "plans"],
            more,
        );
        let people = people.user("root", &[], json!({"roles": "system_admin system_user"})).user(
            "gus",
            &[],
            json!({"roles": "system_guest"}),
        );
        let posts = people.post("board", plain(other, 1, "secret")).post("hall", plain("ghost", 2, "open"));
        posts.direct(&[other, "gus"], plain(other, 3, "secret")).post("plans", plain(other, 4, "plans"))
    };
    let first = export(&["board", "plans"], "O", json!({}));
    let refused = refused_job(&server.try_import(first.zip().path(), &["--accept", "email"]).await);
    assert!(refused["code"] == "import_undecided" && refused["report"]["undecided"] == 2, "{refused}");
    assert!(owner.audited("history.import").await.is_empty());
    let before = (owner.conversations().await, namesake.conversations().await, visitor.conversations().await);
    let done = server.import(&first, &["--accept", "username", "--new-account", other]).await;
    assert_eq!(lost(&done, "separate_conversation"), 1, "a guest is in the channel of that name");
    assert_eq!(before, (owner.conversations().await, namesake.conversations().await, visitor.conversations().await));
    assert_eq!(owner.audited("history.import").await[0]["after"]["matched_accounts"], format!("{one}={one}"));
    let (board, plans) = (same.conversation("board").await, same.conversation("plans").await);
    same.until_found("secret", &["secret"]).await;
    let moved = server.try_import(first.zip().path(), &["--match", &format!("{other}={other}")]).await;
    assert!(moved.expect(1).stderr.contains("import_invalid_match"));

    let second = export(&[], "P", json!({"delete_at": OLD_MS})).post("plans", plain(other, 9, "secret plans"));
    assert_eq!(lost(&server.import(&second, &[]).await, "visibility_changed"), 1);
    server.import(&first, &[]).await;
    server.finish_import().await;
    for reader in [&same, &namesake, &visitor, &owner] {
        reader.api.get(&format!("/channels/{board}/messages")).await.refused(404, "channel_not_found");
        assert!(reader.api.put(&format!("/channels/{plans}/members/{}", reader.id), json!({})).await.status >= 400);
        assert!(reader.api.get(&format!("/channels/{plans}/messages")).await.status >= 400);
    }
    let users = owner.api.get("/users").await.expect(200)["items"].take();
    let user = |name: &str| users.as_array().unwrap().iter().find(|user| user["username"] == name).unwrap().clone();
    assert_eq!([&user("root")["role"], &user("gus")["role"]], ["member", "guest"]);
    assert_eq!([&user("ghost")["disabled"], &user(&format!("{other}-2"))["disabled"]], [true, true]);
    let accounts = owner.api.get("/admin/import/accounts").await.text();
    assert!(accounts.lines().count() == 3 && accounts.contains("\"gus\""), "{accounts}");
}

#[tokio::test]
async fn a_run_after_the_finish_shows_nothing_to_a_member_who_left_in_the_source() {
    let (server, _owner) = Server::start_set_up(Options::default()).await;
    let export = |channels| two_people().user("cy", channels, json!({})).post("board", plain("ann", 1, "shared"));
    server.import(&export(&["board"]), &[]).await;
    server.finish_import().await;
    let later = export(&[]).post("board", plain("ann", 2, "secret"));
    assert_eq!(server.import(&later, &[]).await["ledger"]["messages"]["failed"]["members_differ"]["count"], 1);
    let cy = server.imported_person("cy").await;
    let board = cy.conversation("board").await;
    assert_eq!(cy.bodies(&board).await, ["shared"]);
    assert_eq!(cy.api.delete(&format!("/channels/{board}/members/{}", cy.id)).await.status, 204);
    assert_eq!(server.import(&later, &[]).await["ledger"]["messages"]["imported"], 1);
}

#[tokio::test]
async fn conversations_in_use_keep_working_beside_their_history() {
    let (server, owner) = Server::start_set_up(Options::default()).await;
    let (ann, bob) = (owner.invite("member", &[]).await, owner.invite("member", &[]).await);
    let open = async |path: &str, body: &Value| owner.api.post(path, body.clone()).await.json()["channel"]["id"].take();
    let requests =
        [("/channels/direct", json!({"user_id": ann.id})), ("/channels/group", json!({"user_ids": [ann.id, bob.id]}))];
    for (path, body) in &requests {
        owner.say(open(path, body).await.as_str().unwrap(), "live").await;
    }
    let names = [&owner, &ann, &bob].map(|person| person.username.as_str());
    let people = names.iter().fold(Mattermost::new(), |export, name| export.user(name, &[], json!({})));
    let export =
        people.direct(&names[..2], plain(names[1], 1, "old direct")).direct(&names, plain(names[1], 2, "old group"));
    assert_eq!(lost(&server.import(&export, &["--accept", "username"]).await, "separate_conversation"), 2);
    server.finish_import().await;
    for (path, body) in &requests {
        assert_eq!(ann.bodies(open(path, body).await.as_str().unwrap()).await, ["live"]);
    }
    ann.until_found("old", &["old group", "old direct"]).await;
    bob.until_found("old", &["old group"]).await;
}

#[tokio::test]
async fn renamed_people_and_channels_are_not_imported_twice() {
    let (server, _owner) = Server::start_set_up(Options::default()).await;
    let export = |name: &str, email: &str, channel: &str| {
        let people = two_people().channel(channel, "O").user(name, &[channel], json!({"email": email}));
        people.post(channel, plain(name, 1, "one")).direct(&["ann", name], plain(name, 2, "two"))
    };
    server.import(&export("cy", "cy@example.com", "dev"), &[]).await;
    let renamed = export("cyd", "cy@example.com", "engineering");
    assert_eq!(report(&server.try_import(renamed.zip().path(), &["--dry-run"]).await)["undecided"], 2);
    let done = server.import(&renamed, &["--accept", "email", "--same-channel", "team/engineering"]).await;
    assert!(done["ledger"]["messages"]["imported"] == 0 && done["additions"]["accounts"] == 0, "{done}");
    assert_eq!(
        Vec::from_iter(server.imported_person("cy").await.conversations().await.into_keys()),
        ["", "engineering"]
    );
    let reused =
        server.try_import(export("cy", "new@example.com", "dev").zip().path(), &["--accept", "username"]).await;
    assert_eq!(refused_job(&reused)["report"]["account_matches"][0]["reason"], "different_email");
}

#[tokio::test]
async fn mattermost_records_are_recognised_by_their_messages() {
    let (server, owner) = Server::start_set_up(Options::default()).await;
    let people = |name, channel| {
        two_people().channel(channel, "O").user(name, &[channel], json!({})).post(channel, plain(name, 2, "kept"))
    };
    let twin = |text: &str, edit_at| {
        post("ann", 3, text, json!({"edit_at": edit_at, "replies": [plain("bob", 4, &format!("to {text}"))]}))
    };
    let first = people("smith", "dev").post("dev", plain("smith", 1, "expired"));
    server
        .import(&["A", "B", "C", "D"].iter().fold(first, |export, text| export.post("hall", twin(text, 0))), &[])
        .await;
    let second = people("jones", "ops")
        .post("hall", twin("D", 0))
        .post("hall", twin("B", 0))
        .post("hall", twin("C, edited", OLD_MS + 9_000));
    let done = server.import(&second, &["--accept", "messages", "--same-channel", "team/ops"]).await;
    let messages = &done["ledger"]["messages"];
    assert!(
        messages["imported"] == 0
            && messages["failed"]["ambiguous_message"]["count"] == 1
            && done["additions"]["accounts"] == 0,
        "{done}"
    );
    let leaver = second.user(&owner.username, &[], json!({"delete_at": OLD_MS}));
    let refused = refused_job(&server.try_import(leaver.zip().path(), &["--accept", "username"]).await);
    assert_eq!(refused["report"]["account_matches"][0]["reason"], "deactivated");
}

#[tokio::test]
async fn the_latest_export_decides_who_reads() {
    let (server, _owner) = Server::start_set_up(Options::default()).await;
    let export = |kind, channels| {
        two_people().channel("hr", kind).user("cy", channels, json!({})).post("hr", plain("ann", 1, "one"))
    };
    for kind in ["P", "O", "P"] {
        server.import(&export(kind, &["hr"]).post("hall", plain("ann", 9, "deleted later")), &[]).await;
    }
    let cy = server.imported_person("cy").await;
    let own = cy.api.get("/channels").await.expect(200)["items"].take();
    assert!(own[0]["channel"]["kind"] == "private" && own[1].is_null(), "{own}");
    let latest = export("P", &[]).post("hr", plain("ann", 5, "about cy"));
    assert_eq!(server.import(&latest, &[]).await["ledger"]["messages"]["failed"]["members_differ"]["count"], 1);
    assert_eq!(server.import(&latest, &["--latest"]).await["ledger"]["messages"]["imported"], 1);
    assert!(cy.conversations().await.is_empty());
}

#[tokio::test]
async fn a_reused_name_does_not_inherit_history() {
    let (server, _owner) = Server::start_set_up(Options::default()).await;
    let channels = || Mattermost::new().channel("plan", "P").channel("gone", "P");
    let old = |export: Mattermost, name, [plan, hall]: [&str; 2]| {
        let export = export.user(name, &[plan, hall, "gone"], json!({"email": "sam@example.com"}));
        export.post(plan, plain(name, 1, "old plan")).post(hall, plain(name, 2, "old hall"))
    };
    server.import(&old(channels(), "sam", ["plan", "hall"]).post("gone", plain("sam", 3, "old")), &[]).await;
    let mut new = old(channels().channel("plan-1", "P").channel("hall-1", "O"), "sam.old", ["plan-1", "hall-1"]);
    new = new.user("sam", &["plan", "gone", "hall"], json!({"email": "other@example.com"}));
    new = (4..)
        .zip(["plan", "gone", "hall"])
        .fold(new, |new, (second, name)| new.post(name, plain("sam", second, "new")));
    let people = ["--accept", "email", "--new-account", "sam"];
    assert_eq!(refused_job(&server.try_import(new.zip().path(), &people).await)["report"]["undecided"], 3);
    let decisions = ["--same-channel", "team/plan-1", "--same-channel", "team/hall-1", "--new-channel", "team/gone"];
    assert_eq!(server.import(&new, &[&people[..], &decisions].concat()).await["ledger"]["messages"]["imported"], 3);
    assert_eq!(server.import(&new, &[]).await["ledger"]["messages"]["imported"], 0);
    let successor = server.imported_person("sam-2").await;
    for name in ["plan", "gone", "hall"] {
        assert_eq!(successor.bodies(&successor.conversation(name).await).await, ["new"]);
    }
    let first = server.imported_person("sam").await;
    assert_eq!(first.bodies(&first.conversation("plan-1").await).await, ["old plan"]);
}

#[tokio::test]
async fn what_exceeds_a_limit_is_split_or_reported() {
    let (server, _owner) = Server::start_set_up(Options::default()).await;
    let (long, names) = ("磐".repeat(12_000), Vec::from_iter((0..21).map(|number| format!("user{number}"))));
    let clocks = Vec::from_iter((1..=11).flat_map(|hour| [format!("clock{hour}"), format!("clock{hour}30")]));
    let attachments = Vec::from_iter(names.iter().map(|name| json!({"path": name})));
    let more = json!({"attachments": attachments, "reactions": reactions(&Vec::from_iter(clocks.iter().map(|emoji| ("bob", emoji.as_str()))))});
    let mut export = two_people()
        .post("hall", post("ann", 0, &long, more))
        .post("hall", plain("ann", 2_000_000_000, "from the future"));
    export = names.iter().fold(export, |export, name| export.file(name, name).user(name, &[], json!({})));
    export = (0..52)
        .fold(export, |export, second| export.post("board", post("ann", second, "pin", json!({"is_pinned": true}))));
    export = export.direct(&Vec::from_iter(names.iter().map(String::as_str)), plain("user0", 1, "crowd"));
    let done = server.import(&export, &[]).await;
    assert_eq!(
        ["message_split", "too_many_emoji", "too_many_pins", "large_group"].map(|rule| lost(&done, rule)),
        [1, 2, 2, 1]
    );
    assert_eq!(done["ledger"]["messages"]["failed"]["time_in_future"]["count"], 1);
    assert_eq!(server.import(&export, &[]).await["ledger"]["messages"]["imported"], 0);
    let ann = server.imported_person("ann").await;
    let hall = ann.conversation("hall").await;
    assert_eq!(ann.bodies(&hall).await.concat(), long);
    assert_eq!(
        Vec::from_iter(ann.history(&hall).await.iter().map(|one| one["files"].as_array().map_or(0, Vec::len))),
        [0, 0, 20, 1]
    );
    server.import(&two_people().post("hall", post("ann", 0, "short", json!({"edit_at": OLD_MS + 1}))), &[]).await;
    assert_eq!(ann.bodies(&hall).await, ["short", "…", "…", "…"]);
}

#[tokio::test]
async fn a_slack_thread_is_completed_by_a_later_export() {
    let (server, _owner) = Server::start_set_up(Options::default()).await;
    let root = json!({"type": "message", "user": "U1", "ts": "1454846400.000100", "thread_ts": "1454846400.000100", "text": "root"});
    let reply = json!({"type": "message", "subtype": "thread_broadcast", "user": "U1", "parent_user_id": "U1",
        "ts": "1454846401.000100", "thread_ts": root["ts"], "text": "to all"});
    // The folder's name as Slack writes it, and as Windows may unpack it.
    for (name, day, imported) in
        [("τáöσÅæ", json!([reply]), 1), ("鐮斿彂", json!([root, reply]), 1), ("研发", json!([reply]), 0)]
    {
        let channels = json!([{"id": "C1", "name": "研发", "members": ["U1"]}]);
        let parts = [
            ("users.json", json!([{"id": "U1", "name": "ann"}])),
            ("channels.json", channels),
            (&format!("{name}/2016-02-07.json"), day),
        ];
        let folder = tempfile::tempdir().unwrap();
        std::fs::create_dir(folder.path().join(name)).unwrap();
        parts.iter().for_each(|(name, content)| std::fs::write(folder.path().join(name), content.to_string()).unwrap());
        assert_eq!(report(&server.try_import(folder.path(), &[]).await)["ledger"]["messages"]["imported"], imported);
    }
    let ann = server.imported_person("ann").await;
    let all = ann.history(&ann.conversation("研发").await).await;
    assert!(
        all.len() == 2 && all[0]["body"] == "root" && all[1]["copy_of"]["channel_id"] == all[0]["thread"]["id"],
        "{all:?}"
    );
    ann.until_found("root on:2016-02-07", &["root"]).await;
}

#[tokio::test]
async fn an_export_imports_as_it_was_and_only_unchanged() {
    let (server, owner) = Server::start_set_up(Options::default()).await;
    let path = std::path::Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/export-1.zip"));
    let original = Export::read(&std::fs::read(path).unwrap());
    let mut changed = original.parts.clone();
    changed.get_mut("people.jsonl").unwrap().push(b'\n');
    assert!(server.try_import(zip_of(changed).path(), &[]).await.expect(1).stderr.contains("people.jsonl"));
    let partial = original
        .parts
        .clone()
        .into_iter()
        .filter(|(name, _)| name != "signature.json" && !name.starts_with("messages/"));
    assert!(server.try_import(zip_of(partial).path(), &[]).await.expect(1).stderr.contains("messages/"));
    let done = report(&server.try_import(path, &["--accept", "username"]).await);
    server.finish_import().await;
    let again = server.export().await;
    // The owner's account is from the setup, and a webhook has no creation time.
    let is_untimed = |record: &Value| record["username"] == owner.username || record["display_name"] == "CI";
    let (wanted, found) = (original.without_ids(is_untimed), again.without_ids(is_untimed));
    wanted.iter().zip(&found).for_each(|(wanted, found)| assert_eq!(wanted, found, "{done}"));
    assert_eq!(wanted.len(), found.len());
    assert!(server.try_import(zip_of(again.parts).path(), &[]).await.expect(1).stderr.contains("import_own_export"));
}

#[tokio::test]
async fn an_upload_resumes_and_a_bad_archive_changes_nothing() {
    let (server, owner) = Server::start_set_up(Options::default()).await;
    let text = two_people().post("hall", plain("ann", 1, "one")).post("hall", plain("ann", 2, "two")).jsonl();
    let (cut, half) = (&text.as_bytes()[..text.len() - 20], text.len() / 2);
    let begin = async |bytes: u64| {
        owner.api.post("/admin/import/upload", json!({"name": "a", "bytes": bytes, "fingerprint": "1"})).await
    };
    let id = begin(cut.len() as u64).await.expect(200)["id"].as_str().unwrap().to_owned();
    let send = async |offset: usize, part: &[u8]| {
        let call = Call::new("POST", &format!("/api/v1/admin/import/upload/parts?upload={id}&offset={offset}"));
        owner.api.send(call.raw("application/octet-stream", part.to_vec())).await
    };
    let start = async || owner.api.post("/admin/import/job", json!({"upload": id})).await;
    send(0, &cut[..half]).await.expect(200);
    send(0, &cut[..half]).await.refused(409, "import_wrong_offset");
    start().await.refused(409, "import_upload_incomplete");
    begin(1 << 60).await.refused(409, "import_no_space");
    assert_eq!(begin(cut.len() as u64).await.expect(200)["received"], half);
    send(half, &cut[half..]).await.expect(200);
    start().await.expect(200);
    let ended = async || {
        Some(owner.api.get("/admin/import").await.expect(200)).filter(|status| status["job"]["state"] != "running")
    };
    let status = crate::support::until("the job ends", ended).await;
    assert!(status["job"]["code"] == "archive_truncated" && status["is_open"] == false, "{status}");
    let escaping = two_people().post("hall", post("ann", 1, "", json!({"attachments": [{"path": "../../secret"}]})));
    assert!(server.try_import(escaping.zip().path(), &[]).await.expect(1).stderr.contains("../../secret"));
    assert_eq!(owner.api.get("/users").await.expect(200)["items"].as_array().unwrap().len(), 1);
    assert!(owner.api.delete("/admin/import/upload").await.expect(200)["upload"].is_null());
}
