//! E-discovery exports and erasures, through the API and the command line.

use std::path::PathBuf;

use holdfast::limits::{DAY_MS, MESSAGE_BYTES_MAX};
use holdfast_transfer::limits::DISCOVERY_PAGE_BYTES;
use serde_json::{Value, json};

use crate::support::apps::TestApp;
use crate::support::exports::Export;
use crate::support::files::send_file;
use crate::support::imports::{Mattermost, OLD_MS, post};
use crate::support::people::client_id;
use crate::support::retention::{Clock, expire, shorten};
use crate::support::sites::text;
use crate::support::{Answer, Command, Finished, Options, Person, Server, until};

/// The recipient of exports.
pub(crate) struct Counsel {
    folder: tempfile::TempDir,
    public_key: String,
}

impl Counsel {
    pub(crate) async fn new() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let made =
            Command::new(&["hold", "keygen", "--out", text(&folder.path().join("key")), "--json"]).run().await.json();
        Self { folder, public_key: made["public_key"].as_str().unwrap().to_owned() }
    }

    fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    async fn decrypt(&self, encrypted: &[u8]) -> Finished {
        std::fs::write(self.path("case.zip.age"), encrypted).unwrap();
        Command::new(&["hold", "decrypt", text(&self.path("case.zip.age")), "--identity", text(&self.path("key"))])
            .run()
            .await
    }

    async fn read(&self, encrypted: &[u8]) -> Export {
        self.decrypt(encrypted).await.expect(0);
        let export = Export::read(&std::fs::read(self.path("case.zip")).unwrap());
        std::fs::remove_file(self.path("case.zip")).unwrap();
        export
    }

    /// Gets an export from the command line.
    pub(crate) async fn obtain(&self, server: &Server, approver: &Person, terms: &[&str]) -> Export {
        let line =
            [&["--json", "hold", "request", "--recipient", &self.public_key, "--reason", "Case"], terms].concat();
        let request = server.command(&line).run().await.json();
        let id = request["id"].as_str().unwrap();
        server.command(&["retention", "approve", id]).run().await.expect(1);
        server.command(&["hold", "export", id, text(&self.path(id))]).run().await.expect(1);
        approve(approver, &request).await.expect(200);
        server.command(&["hold", "export", id, text(&self.path(id))]).run().await.expect(0);
        self.read(&std::fs::read(self.path(id)).unwrap()).await
    }
}

async fn approve(by: &Person, request: &Value) -> Answer {
    by.api
        .post(&format!("/admin/approvals/{}/decision", request["id"].as_str().unwrap()), json!({"approve": true}))
        .await
}

pub(crate) async fn erase(owner: &Person, user: &str, delete_messages: bool) -> Value {
    let body = json!({"user_id": user, "delete_messages": delete_messages, "reason": "Request"});
    let request = owner.api.post("/admin/erasures", body).await.expect(201);
    approve(owner, &request).await.expect(200);
    erased(owner, request["terms"]["erasure"]["user_id"].as_str().unwrap()).await
}

async fn erased(owner: &Person, user: &str) -> Value {
    let result = async || {
        Some(owner.api.get(&format!("/admin/erasures/{user}")).await.expect(200)).filter(|one| one["state"] == "done")
    };
    until("the erasure is done", result).await
}

const MARKUP: &str = "=1+1 <script>\"机密\"</script>";

/// Sends every kind of content, and removes it again.
async fn destroy_evidence(owner: &Person, user: &Person, channel: &str) {
    user.change(&user.say(channel, MARKUP).await, None).await;
    user.change(&user.say(channel, "zqfirst").await, Some("zqsecond")).await;
    user.change(&send_file(user, channel, "<b>.txt", b"zqfile").await, None).await;
    let poll = user.poll(channel, json!({"kind": "single", "options": ["zqoption", "no"]})).await;
    owner.vote(&poll, &[0]).await;
    let buttons = json!({"buttons": [{"id": "ok", "label": "zqbutton", "fields": [{"id": "why", "label": "Why"}]}]});
    let offer = owner.bot(&[channel]).await.offer(channel, buttons).await;
    assert!(user.press(&offer, json!({"why": "zqform"})).await.status < 300);
    for seq in [4, 5] {
        owner.change(&json!({"channel_id": channel, "seq": seq}), None).await;
    }
    owner.api.delete(&format!("/channels/{channel}/members/{}", user.id)).await.expect(204);
}

#[tokio::test]
async fn two_people_get_removed_evidence_in_a_file_that_only_the_recipient_reads() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (user, counsel) = (owner.invite("member", &[]).await, Counsel::new().await);
    let channel = owner.channel("private", &[&user]).await;
    owner.say(&owner.channel("private", &[]).await, "zqunrelated").await;
    owner.api.post("/admin/holds", json!({"name": "Case", "user_ids": [user.id]})).await.expect(201);
    destroy_evidence(&owner, &user, &channel).await;
    for _ in 0..DISCOVERY_PAGE_BYTES / MESSAGE_BYTES_MAX / 4 {
        owner.say(&channel, &"\"".repeat(MESSAGE_BYTES_MAX)).await;
    }

    let terms = json!({"user_ids": [user.id], "recipient": counsel.public_key, "reason": MARKUP});
    for (field, value) in [("recipient", json!("age1x")), ("words", json!([" "])), ("until_ms", json!(0))] {
        let mut wrong = terms.clone();
        wrong[field] = value;
        assert_eq!(owner.api.post("/admin/discovery", wrong).await.expect(400)["field"], field);
    }
    let request = owner.api.post("/admin/discovery", terms).await.expect(201);
    let start = async |scope| owner.api.post("/exports", json!({"scope": scope, "approval_id": request["id"]})).await;
    approve(&owner, &request).await.refused(403, "approver_not_independent");
    start("discovery").await.refused(403, "approval_required");
    approve(&server.independent_admin().await, &request).await.expect(200);
    start("everything").await.refused(403, "approval_required");
    start("discovery").await.expect(202);
    let mut encrypted = owner.download_export(&owner.ended_export().await).await.body.to_vec();
    let export = counsel.read(&encrypted).await;

    let part = |name: &str| std::str::from_utf8(&export.parts[name]).unwrap();
    let (html, csv) = (part(&format!("html/{channel}-1.html")), part(&format!("csv/{channel}.csv")));
    for word in ["zqfirst", "zqsecond", "zqoption", "zqbutton", "zqform", "机密"] {
        assert!(html.contains(word) && csv.contains(word), "{word}");
    }
    assert!(export.contains("zqfile") && !export.contains("zqunrelated"));
    assert!([html, part("index.html")].iter().all(|page| page.contains("&lt;script&gt;") && !page.contains("<script")));
    assert!(csv.starts_with('\u{feff}') && csv.contains("\"'=1+1 <script>\"\"机密"));
    assert!(html.contains("-2.html") && part(&format!("html/{channel}-2.html")).contains("&quot;"));
    let preserved = export.records(&format!("preserved/{channel}"));
    assert_eq!((&preserved[0]["text"], &preserved[0]["removed"]["by"]), (&json!(MARKUP), &json!(user.id)));
    assert!(preserved.iter().any(|one| one["votes"][0]["person"] == owner.id));
    assert_eq!(export.records("memberships").pop().unwrap()["joined"], false);
    assert_eq!(export.manifest()["request"]["people"][0]["username"], user.username);
    assert!(export.manifest()["chain_hash"].is_string());
    assert!(!server.export().await.contains("机密"));

    assert!(Counsel::new().await.decrypt(&encrypted).await.expect(1).stderr.contains("another key"));
    *encrypted.last_mut().unwrap() ^= 1;
    counsel.decrypt(&encrypted).await.expect(1);
    assert!(!counsel.path("case.zip").exists());

    assert!(counsel.obtain(&server, &owner, &["--word", "機密"]).await.contains("机密"));
    let narrow = counsel.obtain(&server, &owner, &["--word", "ZQFIRST", "--word", "zqform"]).await;
    assert_eq!(
        ["zqsecond", "zqbutton", "机密", "zqfile"].map(|word| narrow.contains(word)),
        [true, true, false, false]
    );
    assert_eq!(counsel.obtain(&server, &owner, &["--until", "2020"]).await.manifest()["counts"]["messages"], 0);
    server.stop().await;
}

/// Makes messages of a user, copies of them, a reaction, and a notice with their name.
async fn leave_traces(owner: &Person, user: &Person, channel: &str) {
    user.say(channel, "zqtext").await;
    send_file(user, channel, "cv.txt", b"zqfile").await;
    owner.say(channel, "zqother").await;
    user.api.put(&format!("/channels/{channel}/messages/3/reactions/%F0%9F%91%8D"), json!({})).await.expect(200);
    let sources = [1, 2, 3].map(|seq| json!({"channel_id": channel, "seq": seq}));
    owner
        .api
        .post(&format!("/channels/{channel}/transcripts"), json!({"client_id": client_id(), "sources": sources}))
        .await
        .expect(201);
    owner
        .api
        .post(&format!("/channels/{channel}/messages"), json!({"client_id": client_id(), "forward": sources[0]}))
        .await
        .expect(201);
    let others = [owner.invite("member", &[]).await.id, owner.invite("member", &[]).await.id];
    let group = owner.api.post("/channels/group", json!({"user_ids": others})).await.expect(201);
    let members = format!("/channels/{}/group-members", group["channel"]["id"].as_str().unwrap());
    owner.api.post(&members, json!({"user_ids": [user.id]})).await.expect(200);
}

#[tokio::test]
async fn an_erased_person_is_gone_from_the_chat_and_stays_identifiable_under_a_hold() {
    let clock = Clock::new();
    let (mut server, owner) = Server::start_set_up(clock.options(Options::plain())).await;
    let (user, counsel) = (owner.invite("member", &[]).await, Counsel::new().await);
    let (account, channel) = (format!("/users/{}", user.id), owner.channel("public", &[&user]).await);
    owner.api.patch(&account, 1, json!({"display_name": "zqname"})).await.expect(200);
    leave_traces(&owner, &user, &channel).await;
    let hold = owner.api.post("/admin/holds", json!({"name": "Case", "user_ids": [user.id]})).await.expect(201);
    let found = |export: Export| ["zqname", "👍", "zqtext", "zqfile", "zqother"].map(|word| export.contains(word));
    assert_eq!(found(server.export().await), [true; 5]);

    let last_owner = server.command(&["retention", "erase", &owner.username, "--reason", "Request"]).run().await;
    assert!(last_owner.expect(1).stderr.contains("last_owner"));
    assert_eq!(erase(&owner, &user.username, false).await["remains"][0]["kind"], "messages");
    assert_eq!(found(server.export().await), [false, false, true, true, true]);
    assert_eq!(erase(&owner, &user.id, true).await["remains"][0]["kind"], "legal_hold");
    assert_eq!(found(server.export().await), [false, false, false, false, true]);
    owner.until_found("zqtext", &[]).await;
    assert_eq!(user.api.get("/me").await.status, 401);
    let version = owner.api.get(&account).await.expect(200)["version"].as_u64().unwrap();
    for change in [json!({"disabled": false}), json!({"display_name": "zqname"})] {
        owner.api.patch(&account, version, change).await.refused(409, "user_erased");
    }
    let held = owner.api.get("/admin/holds").await.expect(200)["items"][0]["users"][0]["name"].take();
    let username = held.as_str().unwrap().strip_prefix("zqname (").unwrap().trim_end_matches(')');
    let export = counsel.obtain(&server, &owner, &["--user", username]).await;
    assert!(export.records("people").iter().any(|person| person["username"] == user.username));
    assert_eq!(found(export), [true; 5]);

    let release = format!("/admin/holds/{}/release", hold["id"].as_str().unwrap());
    approve(&owner, &owner.api.post(&release, json!({"reason": "Closed"})).await.expect(201)).await.expect(200);
    clock.set(8);
    expire(&server).await;
    until("the name is dropped", async || {
        (erased(&owner, &user.id).await["remains"][0]["kind"] == "typed_names").then_some(())
    })
    .await;
    assert_eq!(found(counsel.obtain(&server, &owner, &[]).await), [false, false, false, false, true]);

    let (app, other) = (TestApp::create(&owner, "guest").await, TestApp::create(&owner, "guest").await);
    let [visitor, _] = app.seat("7", "order").await;
    other.key.post("/app/users/7/erasure", json!({})).await.refused(404, "user_not_found");
    for _ in 0..2 {
        app.key.post("/app/users/7/erasure", json!({})).await.expect(204);
    }
    app.key.put("/app/users/7", json!({"display_name": "Back"})).await.refused(409, "user_erased");
    assert!(server.command(&["retention", "erasures"]).run().await.expect(0).stdout.contains(&visitor));
    server.stop().await;
}

#[tokio::test]
async fn a_repeated_import_brings_back_nothing_expired_or_erased() {
    let clock = Clock::new();
    let (mut server, owner) = Server::start_set_up(clock.options(Options::plain())).await;
    let recent = (holdfast_base::clock::now_ms() - DAY_MS - OLD_MS) / 1_000;
    let thread = |second, replies: u64| {
        let replies = Vec::from_iter((0..replies).map(|n| post("ann", recent + second + n, "reply", json!({}))));
        post("ann", second, "zqold", json!({"replies": replies}))
    };
    let base = Mattermost::new().user("ann", &["hall"], json!({})).user("zqbob", &["hall"], json!({}));
    let base = base.post("hall", thread(0, 0)).post("hall", post("zqbob", recent, "zqerased", json!({})));
    server.import(&base.clone().post("hall", thread(10, 1)), &[]).await;
    server.finish_import().await;
    erase(&owner, "zqbob", true).await;
    shorten(&server, "channels", 30).await;
    clock.set(8);
    assert_eq!(expire(&server).await["purged_messages"], 2);

    let later =
        base.post("hall", thread(10, 2)).post("hall", thread(20, 1)).channel("new", "O").post("new", thread(30, 0));
    for imported in [2, 0] {
        let tally = server.import(&later, &[]).await["ledger"]["messages"].take();
        let counts =
            [&tally["imported"], &tally["skipped"]["expired"]["count"], &tally["skipped"]["erased_author"]["count"]];
        assert_eq!(counts, [imported, 4, 1], "{tally}");
    }
    let export = server.export().await;
    assert_eq!(["zqold", "zqbob", "zqerased"].map(|word| export.contains(word)), [false; 3]);
    let hall = export.records("channels").into_iter().find(|channel| channel["name"] == "hall").unwrap();
    let replies =
        Vec::from_iter(export.messages(hall["id"].as_str().unwrap()).into_iter().filter(|one| one["text"] == "reply"));
    assert_eq!(Vec::from_iter(replies.iter().map(|one| one["thread"] == replies[0]["thread"])), [true, true, false]);
    server.stop().await;
}
