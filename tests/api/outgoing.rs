//! What programs are told and asked, with a real receiver: whatever happens to it or to the server, everything arrives, in order.

use serde_json::{Value, json};

use crate::support::receiver::Receiver;
use crate::support::{Call, Options, Person, Server, Ws, until};

/// Allows the receiver's address.
async fn allow(owner: &Person, allowed: &[String]) {
    let version = owner.api.get("/settings/addresses").await.expect(200)["version"].clone();
    owner.api.patch("/settings/addresses", version, json!({ "allowed": allowed })).await.expect(200);
}

/// An outgoing webhook to the receiver, which believes it from now on.
async fn outgoing(owner: &Person, receiver: &Receiver, more: Value) -> String {
    let mut form = json!({"name": "CI", "url": receiver.url(), "hears": ["messages"]});
    form.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    let made = owner.api.post("/outgoing", form).await.expect(201);
    receiver.trust(&made["secret"]);
    made["webhook"]["id"].as_str().unwrap().to_owned()
}

async fn state(owner: &Person, id: &str) -> Value {
    let all = owner.api.get("/outgoing").await.expect(200);
    all["items"].as_array().unwrap().iter().find(|item| item["id"] == id).unwrap().clone()
}

async fn change(owner: &Person, id: &str, body: Value) -> Value {
    owner.api.send(Call::new("PATCH", &format!("/api/v1/outgoing/{id}")).json(&body)).await.expect(200)
}

#[tokio::test]
async fn everything_arrives_in_order_whatever_happens_to_the_receiver_and_the_server() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let mut receiver = Receiver::start().await;
    allow(&owner, &[receiver.allowed()]).await;
    let channel = owner.channel("public", &[]).await;
    owner.say(&channel, "before").await;
    let id = outgoing(&owner, &receiver, json!({"channel_ids": [channel]})).await;
    owner.say(&channel, "here").await;
    assert_eq!(receiver.texts(1).await, ["here"]);

    receiver.answer(500, 0);
    owner.say(&channel, "broken").await;
    owner.say(&channel, "and after it").await;
    let failing = until("the failure is shown", async || {
        let state = state(&owner, &id).await;
        (state["failing_since_ms"].is_u64() && state["last_answer"] == "500").then_some(state)
    });
    assert_eq!(failing.await["waiting"], 2);
    receiver.answer(200, 300);
    owner.say(&channel, "slow").await;
    assert_eq!(receiver.texts(4).await, ["here", "broken", "and after it", "slow"]);

    receiver.leave();
    owner.say(&channel, "away").await;
    until("it is away", async || (state(&owner, &id).await["last_answer"] == "unreachable").then_some(())).await;
    server.kill9();
    server.start_again().await;
    let owner = Person { api: server.api().with_token(owner.token()), ..owner.clone() };
    owner.say(&channel, "after the crash").await;
    receiver.answer(200, 0);
    receiver.come_back().await;
    let texts = receiver.texts(6).await;
    assert_eq!(texts, ["here", "broken", "and after it", "slow", "away", "after the crash"]);
    until("all is well", async || state(&owner, &id).await["failing_since_ms"].is_null().then_some(())).await;
    assert!(receiver.got().iter().all(|got| got.path == "/hooks/hidden"), "{:?}", receiver.got());

    // Once more, under the same ids.
    let (count, taken) = (receiver.got().len(), receiver.taken().len());
    owner.api.post(&format!("/outgoing/{id}/replay"), json!({"from_ms": 0})).await.expect(200);
    until("they come again", async || (receiver.got().len() >= count + 6).then_some(())).await;
    assert_eq!(receiver.taken().len(), taken);
    server.stop().await;
}

#[tokio::test]
async fn a_webhook_hears_what_it_is_for_and_a_dead_one_holds_up_no_other() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let mia = owner.invite("member", &[]).await;
    let (mut dead, all, few) = (Receiver::start().await, Receiver::start().await, Receiver::start().await);
    dead.leave();
    allow(&owner, &[dead.allowed(), all.allowed(), few.allowed()]).await;
    let (hall, other) = (owner.channel("public", &[]).await, owner.channel("public", &[]).await);
    outgoing(&owner, &dead, json!({"channel_ids": [hall]})).await;
    outgoing(&owner, &all, json!({"channel_ids": [hall], "hears": ["messages", "changes", "members"]})).await;
    outgoing(&owner, &few, json!({"channel_ids": [hall, other], "words": ["Deploy"]})).await;
    mia.api.put(&format!("/channels/{hall}/members/{}", mia.id), json!({})).await.expect(200);
    owner.say(&other, "nothing for anybody").await;
    owner.say(&hall, "hello").await;
    owner.say(&hall, "please deploy web").await;
    owner.api.patch(&format!("/channels/{hall}/messages/1"), 1, json!({"body": "hallo"})).await.expect(200);
    let thread = owner.thread(&hall, 1).await;
    mia.say(&thread, "an answer").await;
    mia.api.delete(&format!("/channels/{hall}/members/{}", mia.id)).await.expect(204);
    until("all arrive", async || (all.taken().len() >= 6).then_some(())).await;
    let told: Vec<Value> = all.taken().iter().map(|got| got.body["type"].clone()).collect();
    let wanted =
        ["member.joined", "message.created", "message.created", "message.updated", "message.created", "member.left"];
    assert_eq!(told, wanted);
    let first = &all.taken()[0].body["data"];
    assert_eq!((&first["user"]["username"], &first["channel"]["id"]), (&json!(mia.username), &json!(hall)));
    assert_eq!(all.taken()[4].body["data"]["message"]["root"]["seq"], 1, "an answer says to what");
    assert_eq!(few.texts(1).await, ["please deploy web"]);
    server.stop().await;
}

#[tokio::test]
async fn nothing_is_posted_where_nobody_has_allowed_it() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let receiver = Receiver::start().await;
    let channel = owner.channel("public", &[]).await;
    let id = outgoing(&owner, &receiver, json!({"channel_ids": [channel]})).await;
    let tried = async || owner.api.post(&format!("/outgoing/{id}/test"), json!({})).await.expect(200);
    // Neither by default, nor because everything is allowed: the machine's own services are named themselves.
    assert_eq!(tried().await, json!({"taken": false, "answer": "not_allowed"}));
    allow(&owner, &["0.0.0.0/0".to_owned(), "*.example".to_owned()]).await;
    assert_eq!(tried().await["answer"], "not_allowed");
    assert!(receiver.got().is_empty());
    allow(&owner, &[receiver.allowed()]).await;
    assert_eq!(tried().await, json!({"taken": true, "answer": "200"}));
    // A redirect is an answer like any other.
    receiver.answer(302, 0);
    assert_eq!(tried().await, json!({"taken": false, "answer": "302"}));
    assert!(receiver.got().iter().all(|got| got.path == "/hooks/hidden"));
    let wrong = owner.api.patch("/settings/addresses", 3, json!({"allowed": ["https://x"]})).await;
    wrong.refused(422, "invalid_allowed_address");
    server.stop().await;
}

#[tokio::test]
async fn one_that_is_gone_is_switched_off_and_goes_on_where_it_was() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let receiver = Receiver::start().await;
    allow(&owner, &[receiver.allowed()]).await;
    let channel = owner.channel("public", &[]).await;
    let id = outgoing(&owner, &receiver, json!({"channel_ids": [channel]})).await;
    receiver.answer(410, 0);
    owner.say(&channel, "first").await;
    until("it is switched off", async || state(&owner, &id).await["off"].as_bool().filter(|off| *off)).await;
    assert!(state(&owner, &id).await["gave_up_ms"].is_u64());
    let overview = owner.api.get("/admin/overview").await.expect(200);
    let found = overview["findings"].as_array().unwrap().iter().find(|one| one["code"] == "webhooks_failing").unwrap();
    assert_eq!(found["names"], json!(["CI"]));
    owner.say(&channel, "second").await;
    receiver.answer(200, 0);
    assert_eq!(change(&owner, &id, json!({"off": false})).await["off"], false);
    assert_eq!(receiver.texts(2).await, ["first", "second"]);

    // Neither the secret nor the whole address is in the trail, and an auditor sees only the server.
    let acts = owner.api.get("/audit?action=outgoing.").await.expect(200);
    let names: Vec<&Value> = acts["items"].as_array().unwrap().iter().map(|act| &act["action"]).collect();
    assert_eq!(names, ["outgoing.update", "outgoing.give_up", "outgoing.create"]);
    assert!(!acts.to_string().contains("hidden") && !server.stderr().contains("hidden"));
    let auditor = owner.invite("auditor", &[]).await;
    assert!(!auditor.api.get("/outgoing").await.expect(200).to_string().contains("hidden"));
    owner.api.delete(&format!("/outgoing/{id}")).await.expect(204);
    server.stop().await;
}

/// Makes `/deploy`, which the receiver answers.
async fn deploy(owner: &Person, receiver: &Receiver) -> String {
    let form =
        json!({"name": "/Deploy", "description": "Deploys a service", "hint": "[service]", "url": receiver.url()});
    let made = owner.api.post("/commands", form.clone()).await.expect(201);
    receiver.trust(&made["secret"]);
    owner.api.post("/commands", form).await.refused(409, "command_name_taken");
    made["command"]["id"].as_str().unwrap().to_owned()
}

/// What somebody hears when a program answers later than at once.
pub(crate) async fn answered_later(owner: &Person, member: &Person, (channel, ws): (&str, &mut Ws)) -> Value {
    let receiver = Receiver::start().await;
    allow(owner, &[receiver.allowed()]).await;
    deploy(owner, &receiver).await;
    member.api.post(&format!("/channels/{channel}/commands"), json!({"command": "deploy"})).await.expect(200);
    let url = receiver.got()[0].body["data"]["response_url"].as_str().unwrap().to_owned();
    let later = Call::new("POST", &url[url.find("/api/").unwrap()..]).raw("text/plain", "web is **up**".to_owned());
    assert_eq!(owner.api.anonymous().send(later).await.status, 200);
    ws.event("command.answered").await
}

#[tokio::test]
async fn a_program_answers_a_command_to_one_or_to_all_and_also_later() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let mia = owner.invite("member", &[]).await;
    let receiver = Receiver::start().await;
    allow(&owner, &[receiver.allowed()]).await;
    let id = deploy(&owner, &receiver).await;
    let channel = owner.channel("private", &[&mia]).await;
    let listed = mia.api.get("/commands").await.expect(200)["items"][0].clone();
    assert_eq!((&listed["name"], listed.get("url")), (&json!("deploy"), None), "members see no address");
    let use_it = async |text: &str| {
        let body = json!({"command": "deploy", "text": text});
        mia.api.post(&format!("/channels/{channel}/commands"), body).await
    };
    let (mut own, mut others) = (Ws::connect(&mia.api).await, Ws::connect(&owner.api).await);

    receiver.say("application/json", r#"{"text": "*started*"}"#);
    assert_eq!(use_it("web now").await.expect(200), json!({"response_type": "ephemeral", "text": "**started**"}));
    let asked = receiver.got()[0].body.clone();
    assert_eq!((&asked["type"], &asked["data"]["command"]), (&json!("command"), &json!("/deploy")));
    assert_eq!((&asked["data"]["text"], &asked["data"]["user"]["id"]), (&json!("web now"), &json!(mia.id)));
    assert_eq!(asked["data"]["channel"]["id"], channel);

    receiver.say("application/json", r#"{"response_type": "in_channel", "text": "web is up"}"#);
    assert_eq!(use_it("web").await.expect(200)["response_type"], "in_channel");
    let told = others.event("message.created").await["message"].clone();
    assert_eq!(told["sender_id"], id);
    let body = told["body"].as_str().unwrap();
    assert!(body.contains("`/deploy web`") && body.ends_with("web is up"), "{body}");
    assert_eq!(owner.api.get(&format!("/users/{id}")).await.expect(200)["display_name"], "/deploy");

    receiver.say("application/json", r#"{"response_type": "in_channel"}"#);
    assert_eq!(use_it("db").await.expect(200), json!({"response_type": "in_channel", "text": null}));
    assert!(others.event("message.created").await["message"]["body"].as_str().unwrap().ends_with("`/deploy db`"));

    // Later, by the address that came along, and to nobody else.
    let url = asked["data"]["response_url"].as_str().unwrap();
    let path = &url[url.find("/api/").unwrap()..];
    let later = async |path: &str, body: &str| {
        server.api().anonymous().send(Call::new("POST", path).raw("application/json", body.to_owned())).await
    };
    assert_eq!(later(path, r#"{"text": "web is ready"}"#).await.status, 200);
    let told = own.event("command.answered").await;
    assert_eq!((&told["command"], &told["text"]), (&json!("/deploy"), &json!("web is ready")));
    assert_eq!(later(path, r#"{"response_type": "in_channel", "text": "for all"}"#).await.status, 200);
    assert_eq!(others.event("message.created").await["message"]["body"], "for all");
    assert_eq!(later(&path.replace("hfr_0", "hfr_1"), r#"{"text": "x"}"#).await.status, 404);
    server.stop().await;
}

#[tokio::test]
async fn a_command_is_for_those_who_may_write_and_says_when_nobody_answers() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let mia = owner.invite("member", &[]).await;
    let mut receiver = Receiver::start().await;
    allow(&owner, &[receiver.allowed()]).await;
    let id = deploy(&owner, &receiver).await;
    let news = owner.channel("announcement", &[&mia]).await;
    let hidden = owner.channel("private", &[]).await;
    let use_it = async |person: &Person, channel: &str, command: &str| {
        person.api.post(&format!("/channels/{channel}/commands"), json!({"command": command})).await
    };
    use_it(&mia, &news, "deploy").await.refused(403, "channel_read_only");
    use_it(&mia, &hidden, "deploy").await.refused(404, "channel_not_found");
    assert!(receiver.got().is_empty());
    use_it(&owner, &news, "destroy").await.refused(404, "command_not_found");
    assert_eq!(use_it(&owner, &news, "deploy").await.expect(200)["text"], Value::Null);
    receiver.answer(500, 0);
    assert_eq!(use_it(&owner, &news, "deploy").await.refused(502, "command_unanswered")["detail"], "500");
    receiver.leave();
    assert_eq!(use_it(&owner, &news, "deploy").await.refused(502, "command_unanswered")["detail"], "unreachable");
    owner.api.delete(&format!("/commands/{id}")).await.expect(204);
    use_it(&owner, &news, "deploy").await.refused(404, "command_not_found");
    server.stop().await;
}

#[tokio::test]
async fn an_event_is_taken_by_its_status_however_long_the_answer_is() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let receiver = Receiver::start().await;
    receiver.say("text/html", &"x".repeat(2 * holdfast::limits::OUTGOING_ANSWER_BYTES_MAX));
    allow(&owner, &[receiver.allowed()]).await;
    let channel = owner.channel("public", &[]).await;
    let id = outgoing(&owner, &receiver, json!({"channel_ids": [channel]})).await;
    owner.say(&channel, "first").await;
    owner.say(&channel, "second").await;
    assert_eq!(receiver.texts(2).await, ["first", "second"]);
    assert_eq!(receiver.got().len(), 2);
    assert_eq!(owner.api.post(&format!("/outgoing/{id}/test"), json!({})).await.expect(200)["taken"], true);
    server.stop().await;
}
