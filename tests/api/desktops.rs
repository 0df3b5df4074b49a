//! The stream for desktop companions, and what their secrets may do.

use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader, Lines};
use tokio::net::TcpStream;

use crate::support::people::client_id;
use crate::support::retention::Clock;
use crate::support::{Api, Options, Person, Server, until, within};

struct Companion {
    id: String,
    api: Api,
    lines: Lines<BufReader<TcpStream>>,
}

impl Companion {
    async fn pair(server: &Server, browser: &Person) -> Self {
        let code = browser.api.post("/me/desktop/codes", json!({})).await.expect(200)["code"].take();
        let request = json!({"code": code, "device": "Desk"});
        let paired = server.api().post("/desktop/sessions", request.clone()).await.expect(201);
        server.api().post("/desktop/sessions", request).await.refused(422, "pairing_code_invalid");
        Self::listen(server, paired["id"].as_str().unwrap(), paired["secret"].as_str().unwrap()).await
    }

    async fn listen(server: &Server, id: &str, secret: &str) -> Self {
        let mut socket = TcpStream::connect(server.address()).await.unwrap();
        let head = format!("GET /api/v1/desktop/stream HTTP/1.0\r\nauthorization: Bearer {secret}\r\n\r\n");
        socket.write_all(head.as_bytes()).await.unwrap();
        let (id, api) = (id.to_owned(), server.api().with_token(secret));
        Self { id, api, lines: BufReader::new(socket).lines() }
    }

    /// The next event of this kind.
    async fn next(&mut self, kind: &str) -> Value {
        within(kind, async {
            loop {
                let line = self.lines.next_line().await.unwrap().expect("the stream has ended");
                if let Some(event) = serde_json::from_str::<Value>(&line).ok().filter(|event| event["event"] == kind) {
                    return event;
                }
            }
        })
        .await
    }
}

async fn start() -> (Server, Person, Person, String) {
    let (server, owner) = Server::start_set_up(Options::plain().config("[limits]\nsends_per_second = 10000\n")).await;
    let member = owner.invite("member", &[]).await;
    let direct = owner.api.post("/channels/direct", json!({"user_id": member.id})).await.json();
    (server, owner, member, direct["channel"]["id"].as_str().unwrap().to_owned())
}

#[tokio::test]
async fn a_stream_begins_with_what_waits_and_follows_reads_and_the_page() {
    let (mut server, owner, member, direct) = start().await;
    let early = owner.say(&direct, "early").await;
    let mut companion = Companion::pair(&server, &member).await;
    let first = companion.next("notification").await;
    assert_eq!(
        (&first["id"], &first["text"], &first["silent"]),
        (&early["id"], &json!("Olga Owner: early"), &json!(false))
    );
    assert_eq!(companion.next("counts").await["unread_conversations"], 1);
    companion.next("ready").await;

    member.api.post(&format!("/channels/{direct}/read"), json!({"seq": early["seq"]})).await;
    assert_eq!(companion.next("clear").await["id"], early["id"]);
    assert_eq!(companion.next("counts").await["unread_conversations"], 0);

    let _page = crate::support::Ws::connect(&member.api).await;
    for (viewing, is_silent) in [(json!([direct]), true), (json!([]), false)] {
        let state = member.api.put("/me/desktop", json!({"viewing": viewing})).await.expect(200);
        assert_eq!(state["desktop"]["connected"], true);
        owner.say(&direct, "later").await;
        assert_eq!(companion.next("notification").await["silent"], is_silent);
    }
    server.stop().await;
}

#[tokio::test]
async fn a_secret_only_listens_and_declines_and_ends_with_its_browser() {
    let (mut server, owner, member, direct) = start().await;
    let (other_browser, mut companion) = (member.log_in_again().await, Companion::pair(&server, &member).await);
    companion.next("ready").await;
    for route in super::routes::all().iter().filter(|route| route.method == "GET" && !route.path.contains('{')) {
        if route.who != super::routes::Who::Anyone {
            companion.api.get(route.path).await.refused(401, "unauthenticated");
        }
    }
    let devices = member.api.get("/me/sessions").await.expect(200)["items"].take();
    assert!(devices.as_array().unwrap().iter().any(|device| device["id"] == companion.id && device["desktop"] == true));

    owner.set_calls(json!({})).await;
    let call = owner.start_call(&direct).await;
    let ring = companion.next("ring").await;
    let decline = format!("/desktop/channels/{direct}/calls/{call}/decline");
    companion.api.post(&decline, json!({})).await.expect(204);
    assert_eq!(companion.next("ring_end").await["id"], ring["id"]);

    other_browser.api.post("/logout", json!({})).await;
    assert_eq!(member.api.put("/me/desktop", json!({})).await.expect(200)["desktop"]["connected"], true);
    member.api.post("/logout", json!({})).await;
    companion.next("revoked").await;
    companion.api.post(&decline, json!({})).await.refused(401, "unauthenticated");
    server.stop().await;
}

#[tokio::test]
async fn after_an_idle_time_out_there_is_no_text_until_the_browser_signs_in_again() {
    let clock = Clock::new();
    let (mut server, owner) = Server::start_set_up(clock.options(Options::plain())).await;
    server.command(&["sign-in", "set", "--idle-minutes", "30"]).run().await.expect(0);
    let member = owner.invite("member", &[]).await;
    let channel = owner.channel("private", &[&member]).await;
    owner.say(&channel, &format!("@{} salary", member.username)).await;
    let mut companion = Companion::pair(&server, &member).await;
    companion.next("ready").await;

    clock.set(1);
    assert_eq!(companion.next("status").await["access"], "no_text");
    let hidden = companion.next("notification").await.to_string();
    assert!(hidden.contains("New message") && !hidden.contains("salary") && !hidden.contains("Olga"), "{hidden}");

    member.log_in_again().await.api.put("/me/desktop", json!({"desktop_id": companion.id})).await.expect(200);
    assert_eq!(companion.next("status").await["access"], "full");
    assert!(companion.next("notification").await["text"].as_str().unwrap().ends_with("salary"));
    server.stop().await;
}

#[tokio::test]
async fn only_what_the_page_has_shown_is_silent_afterwards() {
    let (mut server, owner, member, direct) = start().await;
    let mut paired = Companion::pair(&server, &member).await;
    // Until then it is not connected either, and would count as gone too early.
    paired.next("ready").await;
    let Companion { id, api, lines } = paired;
    drop(lines);
    let report =
        async |page: Value| member.api.put("/me/desktop", page).await.expect(200)["desktop"]["connected"].take();
    until("the companion is gone", async || (report(json!({})).await == false).then_some(())).await;
    owner.say(&direct, "missed by both").await;
    owner.say(&direct, "shown by the page").await;
    let newest = member.api.get("/notifications").await.expect(200)["items"][0].take();
    report(json!({"notifies": [{"id": newest["id"], "at_ms": newest["at_ms"]}]})).await;
    let mut companion = Companion::listen(&server, &id, api.token()).await;
    for is_silent in [false, true] {
        assert_eq!(companion.next("notification").await["silent"], is_silent);
    }
    server.stop().await;
}

#[tokio::test]
async fn signing_out_of_either_browser_that_knows_a_companion_ends_it() {
    let (mut server, _, member, _) = start().await;
    for is_first in [true, false] {
        let first = member.log_in_again().await;
        let mut companion = Companion::pair(&server, &first).await;
        companion.next("ready").await;
        let second = member.log_in_again().await;
        second.api.put("/me/desktop", json!({"desktop_id": companion.id})).await.expect(200);
        let named = format!("/logout?desktop_ids=1,{}", companion.id);
        let (browser, path) = if is_first { (&first, "/logout") } else { (&second, named.as_str()) };
        assert_eq!(browser.api.post(path, json!({})).await.status, 204);
        companion.next("revoked").await;
    }
    server.stop().await;
}

#[tokio::test]
async fn a_flood_of_mentions_hides_no_other_conversation() {
    let (mut server, owner, member, direct) = start().await;
    let alone = owner.say(&direct, "alone").await;
    let channel = owner.channel("private", &[&member]).await;
    let body = format!("@{}", member.username);
    let mention = |_| json!({"channel_id": channel, "message": {"client_id": client_id(), "body": body}});
    for _ in 0..11 {
        let sent = owner.api.post("/messages", json!({"items": Vec::from_iter((0..50).map(mention))})).await.json();
        assert_eq!(sent["items"].as_array().unwrap().len(), 50);
    }
    assert_eq!(Companion::pair(&server, &member).await.next("notification").await["id"], alone["id"]);
    server.stop().await;
}
