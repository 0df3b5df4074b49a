//! How people arrange their conversations, and who is in a channel as people look for them.

use serde_json::{Value, json};

use crate::support::{Answer, Call, Options, Person, Server, Ws, until};

async fn arrange(person: &Person, version: u64, sections: Value) -> Answer {
    let call = Call::new("PUT", "/api/v1/me/sidebar").json(&json!({"sections": sections}));
    person.api.send(call.if_match(version)).await
}

#[tokio::test]
async fn the_list_is_the_same_on_all_devices_and_nobody_elses() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let mia = owner.invite("member", &[]).await;
    let channel = owner.channel("private", &[&mia]).await;
    let mut other = Ws::connect(&mia.api).await;
    let ships = json!([{"kind": "own", "name": "Ships", "folded": false, "channel_ids": [channel]}]);
    let first = arrange(&mia, 1, ships.clone()).await.expect(200);
    assert_eq!(other.event("sidebar.updated").await["sidebar"], first);
    let stale = arrange(&mia, 1, json!([])).await;
    stale.refused(412, "stale_version");
    assert_eq!(stale.json()["current"], first, "a client makes its change again on what is there");
    arrange(&mia, 2, json!([{"kind": "own", "name": ""}])).await.refused(422, "invalid_command");
    assert_eq!(owner.api.get("/me/sidebar").await.expect(200)["sections"], json!([]));
    server.kill9();
    server.start_again().await;
    let mia = Person { api: server.api().with_token(mia.token()), ..mia.clone() };
    assert_eq!(mia.api.get("/me/sidebar").await.expect(200)["sections"], ships);
    server.stop().await;
}

#[tokio::test]
async fn a_conversation_is_unread_again_and_the_read_mark_never_goes_back() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let mia = owner.invite("member", &[]).await;
    let channel = owner.channel("private", &[&mia]).await;
    for text in ["one", "two", "three"] {
        owner.say(&channel, text).await;
    }
    let read = async || mia.api.get(&format!("/channels/{channel}")).await.expect(200)["member"]["read_seq"].clone();
    let marks = async || mia.api.get("/me/unread").await.expect(200)["items"].clone();
    mia.api.post(&format!("/channels/{channel}/read"), json!({"seq": 3})).await.expect(202);
    until("the read mark", async || (read().await == 3).then_some(())).await;
    let path = format!("/channels/{channel}/unread");
    mia.api.put(&path, json!({"seq": 2})).await.expect(204);
    assert_eq!(marks().await, json!([{"channel_id": channel, "seq": 2, "read_seq": 3}]));
    assert_eq!(read().await, 3);
    mia.api.put(&path, json!({"seq": 9})).await.refused(404, "message_not_found");
    mia.api.delete(&path).await.expect(204);
    assert_eq!(marks().await, json!([]));
    // A client that knows nothing of it ends it by reading on.
    mia.api.put(&path, json!({"seq": 1})).await.expect(204);
    owner.say(&channel, "four").await;
    mia.api.post(&format!("/channels/{channel}/read"), json!({"seq": 4})).await.expect(202);
    until("the end of the mark", async || (marks().await == json!([])).then_some(())).await;
    let stranger = owner.invite("member", &[]).await;
    stranger.api.put(&path, json!({"seq": 1})).await.refused(404, "channel_not_found");
    server.stop().await;
}

#[tokio::test]
async fn members_come_by_role_presence_and_name_page_by_page() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let mut people = Vec::new();
    for name in ["Zoe", "张伟", "anna", "李雷", "Ben"] {
        let person = owner.invite("member", &[]).await;
        person.api.patch("/me", 1, json!({"display_name": name})).await.expect(200);
        people.push(person);
    }
    let channel = people[0].channel("private", &people[1..].iter().collect::<Vec<_>>()).await;
    let _online = [Ws::connect(&people[1].api).await, Ws::connect(&people[4].api).await];
    let list = async |more: &str| -> (Vec<String>, Value) {
        let path = format!("/channels/{channel}/members?order=presence{more}");
        let page = people[1].api.get(&path).await.expect(200);
        let name = |item: &Value| item["person"]["display_name"].as_str().unwrap().to_owned();
        (page["items"].as_array().unwrap().iter().map(name).collect(), page["next_cursor"].clone())
    };
    let all = ["Zoe", "Ben", "张伟", "anna", "李雷"];
    until("both online", async || (list("").await.0 == all).then_some(())).await;
    let (mut seen, mut cursor) = (Vec::new(), String::new());
    loop {
        let (names, next) = list(&format!("&limit=2{cursor}")).await;
        seen.extend(names);
        let Some(next) = next.as_str() else { break };
        cursor = format!("&cursor={next}");
    }
    assert_eq!(seen, all);
    assert_eq!(list("&query=lei").await.0, ["李雷"]);
    people[1]
        .api
        .get(&format!("/channels/{channel}/members?order=presence&cursor=7"))
        .await
        .refused(400, "invalid_query");
    owner.api.get(&format!("/channels/{channel}/members?order=presence")).await.refused(404, "channel_not_found");
    // Whom one may still add.
    let outside = people[1].api.get(&format!("/users?not_in={channel}")).await.expect(200);
    assert_eq!(outside["items"].as_array().unwrap().len(), 1, "{outside}");
    owner.api.get(&format!("/users?not_in={channel}")).await.refused(404, "channel_not_found");
    server.stop().await;
}

#[tokio::test]
async fn the_cached_order_of_a_large_channel_follows_names_roles_and_members() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (zoe, channel) = (owner.invite("member", &[]).await, owner.channel("private", &[]).await);
    zoe.api.patch("/me", 1, json!({"display_name": "Zoe"})).await.expect(200);
    for number in (0..500).rev() {
        let bot = json!({"name": format!("Bot {number:03}"), "channel_ids": [channel]});
        owner.api.post("/bots", bot).await.expect(201);
    }
    let names = |page: &Value, pointer: &str| -> Vec<String> {
        let name = |item: &Value| item.pointer(pointer).unwrap().as_str().unwrap().to_owned();
        page["items"].as_array().unwrap().iter().map(name).filter(|name| name.starts_with(['A', 'B', 'Z'])).collect()
    };
    let list = async |more: &str| {
        owner.api.get(&format!("/channels/{channel}/members?order=presence{more}")).await.expect(200)
    };
    let first = async |more: &str| names(&list(&format!("&limit=3{more}")).await, "/person/display_name");
    assert_eq!(first("").await, ["Bot 000", "Bot 001"]);
    let cursor = list("&limit=200").await["next_cursor"].take();
    assert_eq!(first(&format!("&cursor={}", cursor.as_str().unwrap())).await, ["Bot 199", "Bot 200", "Bot 201"]);
    assert_eq!(first("&query=499").await, ["Bot 499"]);

    let member = format!("/channels/{channel}/members/{}", zoe.id);
    owner.api.put(&member, json!({})).await.expect(200);
    assert_eq!(first("&query=zoe").await, ["Zoe"]);
    zoe.api.patch("/me", 2, json!({"display_name": "Ada"})).await.expect(200);
    assert_eq!(first("").await, ["Ada", "Bot 000"]);
    zoe.api.patch("/me", 3, json!({"display_name": "Zoe"})).await.expect(200);
    assert_eq!(first("").await, ["Bot 000", "Bot 001"]);
    owner.api.put(&member, json!({"role": "manager"})).await.expect(200);
    assert_eq!(first("").await, ["Zoe", "Bot 000"]);
    owner.api.delete(&member).await.expect(204);
    assert_eq!(first("").await, ["Bot 000", "Bot 001"]);

    let people = async |more: &str| owner.api.get(&format!("/users?limit=2&query={more}")).await.expect(200);
    assert_eq!(names(&people("bot+49").await, "/display_name"), ["Bot 499", "Bot 498"]);
    assert_eq!(names(&people("o&role=member").await, "/display_name"), ["Zoe"]);
    server.stop().await;
}
