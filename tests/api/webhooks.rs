//! Webhooks as programs and people meet them: what is posted becomes a message, and nobody learns of one that is not theirs.

use serde_json::{Value, json};

use crate::support::{Answer, Api, Call, Options, Person, Server, Ws, until};

/// Posts to an address as it is shown.
async fn post(api: &Api, url: &str, (content_type, body): (&str, &str)) -> Answer {
    let path = url.find("/api/").map(|at| &url[at..]).unwrap();
    api.anonymous().send(Call::new("POST", path).raw(content_type, body.to_owned())).await
}

async fn webhook(person: &Person, channel: &str, name: &str) -> (String, String) {
    let made = person.api.post(&format!("/channels/{channel}/webhooks"), json!({ "name": name })).await.expect(201);
    (made["webhook"]["id"].as_str().unwrap().to_owned(), made["url"].as_str().unwrap().to_owned())
}

fn names(list: &Value) -> Vec<&str> {
    list["items"].as_array().unwrap().iter().map(|item| item["name"].as_str().unwrap()).collect()
}

#[tokio::test]
async fn what_programs_post_is_a_message_and_each_is_answered_as_it_expects() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let mia = owner.invite("member", &[]).await;
    let channel = owner.channel("announcement", &[&mia]).await;
    let (id, url) = webhook(&owner, &channel, "告警").await;
    let mut ws = Ws::connect(&mia.api).await;
    const JSON: &str = "application/json";
    for (form, answer, text) in [
        ((JSON, r#"{"text":"*up* again"}"#), "ok", "**up** again"),
        (("application/x-www-form-urlencoded", "payload=%7B%22text%22%3A%22form%22%7D"), "ok", "form"),
        ((JSON, r#"{"msgtype":"text","text":{"content":"磁盘满"}}"#), r#"{"errcode":0,"errmsg":"ok"}"#, "磁盘满"),
        (("text/plain", "load 12"), "ok", "load 12"),
    ] {
        let answered = post(&server.api(), &url, form).await;
        assert_eq!((answered.status, answered.text().as_str()), (200, answer));
        let told = ws.event("message.created").await;
        assert_eq!((&told["message"]["body"], &told["message"]["sender_id"]), (&json!(text), &json!(id)));
    }
    let feishu = post(&server.api(), &url, (JSON, r#"{"msg_type":"text","content":{"text":"飞书"}}"#)).await;
    assert_eq!(feishu.expect(200)["code"], 0);
    let sender = mia.api.get(&format!("/users/{id}")).await.expect(200);
    assert_eq!((&sender["display_name"], &sender["role"]), (&json!("告警"), &json!("bot")));

    // What is wrong is said in the same words, and by the status.
    let no_text = post(&server.api(), &url, (JSON, r#"{"text":""}"#)).await;
    assert_eq!((no_text.status, no_text.text().as_str()), (400, "no_text"));
    assert_eq!(post(&server.api(), &url, ("text/plain", &"x".repeat(2 << 20))).await.status, 413);
    let wrong = post(&server.api(), &url.replace("hfw_", "hfw_0"), (JSON, r#"{"msgtype":"text"}"#)).await;
    assert_eq!((wrong.status, &wrong.json()["errcode"]), (404, &json!(93_000)));

    // It outlives the process; its old address does not outlive a new one.
    server.kill9();
    server.start_again().await;
    let owner = Person { api: server.api().with_token(owner.token()), ..owner.clone() };
    assert_eq!(post(&server.api(), &url, ("text/plain", "still here")).await.status, 200);
    let listed = owner.api.get(&format!("/channels/{channel}/webhooks")).await.expect(200);
    let last = owner.history(&channel).await.last().unwrap()["created_ms"].clone();
    assert_eq!(listed["items"][0]["last_used_ms"], last);
    let anew = owner.api.post(&format!("/webhooks/{id}/address"), json!({})).await.expect(200);
    assert_eq!(post(&server.api(), &url, ("text/plain", "x")).await.status, 404);
    assert_eq!(post(&server.api(), anew["url"].as_str().unwrap(), ("text/plain", "x")).await.status, 200);
    assert_eq!(owner.api.delete(&format!("/webhooks/{id}")).await.expect(200)["ended"], true);
    assert_eq!(post(&server.api(), anew["url"].as_str().unwrap(), ("text/plain", "x")).await.status, 404);
    let acts = owner.api.get("/audit?action=webhook.").await.expect(200);
    let acts: Vec<&Value> = acts["items"].as_array().unwrap().iter().map(|act| &act["action"]).collect();
    assert_eq!(acts, ["webhook.end", "webhook.new_address", "webhook.create"]);
    server.stop().await;
}

#[tokio::test]
async fn one_that_runs_wild_is_held_back_and_the_others_are_not() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let channel = owner.channel("private", &[]).await;
    let (_, wild) = webhook(&owner, &channel, "wild").await;
    let (_, calm) = webhook(&owner, &channel, "calm").await;
    let mut sent = 0;
    let refused = loop {
        let answer = post(&server.api(), &wild, ("application/json", r#"{"text":"again"}"#)).await;
        if answer.status != 200 {
            break answer;
        }
        sent += 1;
    };
    assert_eq!((refused.status, refused.text().as_str()), (429, "rate_limited"));
    assert!(refused.header("retry-after").parse::<u64>().unwrap() >= 1 && sent >= 60, "{sent}");
    let robot = loop {
        let answer = post(&server.api(), &wild, ("application/json", r#"{"msgtype":"text"}"#)).await;
        if answer.status != 400 {
            break answer;
        }
    };
    assert_eq!(robot.expect(429)["errcode"], 45_009, "a post that is not parsed is still answered in its form");
    assert_eq!(post(&server.api(), &calm, ("text/plain", "once")).await.status, 200);
    server.stop().await;
}

#[tokio::test]
async fn large_posts_are_refused_in_their_form_or_cut() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let channel = owner.channel("private", &[]).await;
    let (_, url) = webhook(&owner, &channel, "large").await;
    let nested = format!("{}{}0{}", "[".repeat(120), "0,".repeat(500_000), "]".repeat(120));
    let feishu = format!(r#"{{"msg_type":"text","content":{{"text":"a"}},"more":{nested}}}"#);
    for wrong in ["/api/v1/hooks/none", "/api/v1/hooks/hfr_none"] {
        assert_eq!(post(&server.api(), wrong, ("application/json", &feishu)).await.expect(404)["code"], 19_001);
        let plain = post(&server.api(), wrong, ("application/json", &nested)).await;
        assert_eq!((plain.status, plain.text().as_str()), (404, "no_service"));
    }
    for body in [&feishu, &nested] {
        assert_eq!(post(&server.api(), &url, ("application/json", body)).await.status, 200);
        let last = owner.history(&channel).await.last().unwrap()["body"].clone();
        assert!(last.as_str().unwrap().ends_with("too long for a message)"), "{last}");
    }
    server.stop().await;
}

#[tokio::test]
async fn nobody_learns_of_a_webhook_that_is_not_for_them() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (mia, max, gil) =
        (owner.invite("member", &[]).await, owner.invite("member", &[]).await, owner.invite("guest", &[]).await);
    let plans = mia.channel("private", &[&max]).await;
    let hall = owner.channel("public", &[&mia, &gil]).await;
    let mut outside = Ws::connect(&owner.api).await;
    let (id, url) = webhook(&mia, &plans, "Merger").await;
    let (other, _) = webhook(&owner, &hall, "Grafana").await;
    post(&server.api(), &url, ("text/plain", "secret")).await;
    mia.api
        .send(Call::new("PATCH", &format!("/api/v1/webhooks/{id}")).json(&json!({"name": "Merger 2"})))
        .await
        .expect(200);

    // Who reads the channel learns the name above the messages, and nobody else does: neither administrators nor guests.
    assert_eq!(max.api.get(&format!("/users/{id}")).await.expect(200)["display_name"], "Merger 2");
    for person in [&owner, &gil] {
        person.api.get(&format!("/users/{id}")).await.refused(404, "user_not_found");
        person.api.get(&format!("/channels/{plans}/webhooks")).await.refused(404, "channel_not_found");
        person.api.delete(&format!("/webhooks/{id}")).await.refused(404, "webhook_not_found");
        person.api.post(&format!("/webhooks/{id}/address"), json!({})).await.refused(404, "webhook_not_found");
        let people = person.api.get("/users?query=merger").await.expect(200);
        assert!(people["items"].as_array().unwrap().is_empty());
    }
    max.api.get(&format!("/channels/{plans}/webhooks")).await.refused(403, "forbidden");
    max.api.delete(&format!("/webhooks/{id}")).await.refused(404, "webhook_not_found");
    assert_eq!(names(&owner.api.get("/webhooks").await.expect(200)), ["Grafana"]);
    assert_eq!(names(&mia.api.get("/webhooks").await.expect(200)), ["Merger 2"]);
    assert!(names(&max.api.get("/webhooks").await.expect(200)).is_empty());
    mia.api.delete(&format!("/webhooks/{other}")).await.refused(404, "webhook_not_found");
    let members = max.api.get(&format!("/channels/{plans}/members")).await.expect(200);
    assert_eq!(members["items"].as_array().unwrap().len(), 2, "a webhook is no member");

    // The first thing that the owner hears is what is said where it reads.
    owner.say(&hall, "hello").await;
    let told = outside.event("message.created").await;
    assert_eq!(told["message"]["body"], "hello");
    server.stop().await;
}

#[tokio::test]
async fn a_signed_address_works_and_a_post_for_somebody_else_is_refused_or_marked() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let mia = owner.invite("member", &[]).await;
    let channel = owner.channel("private", &[&mia]).await;
    let (_, url) = webhook(&owner, &channel, "CI").await;
    let send = async |url: &str, body: Value| post(&server.api(), url, ("application/json", &body.to_string())).await;
    let dingtalk = json!({"msgtype": "text", "text": {"content": "down"}, "at": {"isAtAll": true}});
    send(&format!("{url}&timestamp=1766000000000&sign=%2B%2Fa%3D"), dingtalk).await.expect(200);
    assert_eq!(mia.api.get("/mentions").await.expect(200)["items"].as_array().unwrap().len(), 1);
    let private = send(&url, json!({"text": "your password", "channel": "@mia"})).await;
    assert_eq!((private.status, private.text().as_str()), (403, "action_prohibited"));
    let own = owner.api.get(&format!("/channels/{channel}")).await.expect(200);
    let name = own.get("channel").unwrap_or(&own)["name"].as_str().unwrap();
    for to in [name, "#hr"] {
        assert_eq!(send(&url, json!({"text": "up", "channel": to})).await.status, 200);
    }
    let said = texts(&owner, &channel).await;
    assert_eq!(said, ["@all\ndown", "up", "up\n\n⚠️ Addressed to `#hr`, but this webhook posts only to this channel."]);
    server.stop().await;
}

pub(crate) async fn texts(person: &Person, channel: &str) -> Vec<String> {
    person.history(channel).await.iter().map(|message| message["body"].as_str().unwrap().to_owned()).collect()
}

/// Posts 150 alerts at once as Uptime Kuma, which repeats none, and checks that all of them arrive within the rate limit.
pub(crate) async fn monitor_storm_arrives(api: &Api, path: &str, reader: &Person, channel: &str) {
    let before = texts(reader, channel).await.len();
    let started = std::time::Instant::now();
    let posts = (0..150).map(async |at| {
        let call = Call::new("POST", path).json(&json!({"msg": format!("[host{at}] is down")}));
        api.anonymous().send(call.header("user-agent", "Uptime-Kuma/2.0.2")).await.status
    });
    assert_eq!(futures_util::future::join_all(posts).await, [200; 150]);
    let allowed = 62 + 2 * (started.elapsed().as_secs() as usize + 1);
    let said = texts(reader, channel).await.split_off(before);
    assert!(said.len() <= allowed, "{} messages", said.len());
    let said = said.concat();
    assert!((0..150).all(|at| said.matches(&format!("[host{at}]")).count() == 1), "{said}");
}

#[tokio::test]
async fn alerts_above_the_rate_limit_share_messages_or_are_asked_for_again() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let channel = owner.channel("private", &[]).await;
    let (_, url) = webhook(&owner, &channel, "storm").await;
    monitor_storm_arrives(&server.api(), &url[url.find("/api/").unwrap()..], &owner, &channel).await;
    let group = json!({"alerts": [{"labels": {"alertname": "HostDown"}}]}).to_string();
    let refused = loop {
        let answer = post(&server.api(), &url, ("application/json", &group)).await;
        if answer.status != 200 {
            break answer;
        }
    };
    assert_eq!(refused.status, 503, "Alertmanager does not repeat after 429");
    server.stop().await;
}

/// Posts one group of 1,600 alerts that is larger than other posts may be, and checks that each is named.
pub(crate) async fn large_group_arrives(api: &Api, path: &str, reader: &Person, channel: &str) {
    let host = |at| format!("db{at:04}.example.lan");
    let alert = |at| json!({"labels": {"alertname": "Down", "instance": host(at)}, "annotations": {"description": "x".repeat(700)}});
    let group = json!({"alerts": (0..1_600).map(alert).collect::<Vec<_>>()}).to_string();
    assert!(group.len() > holdfast::limits::WEBHOOK_BODY_BYTES_MAX);
    // As Alertmanager does.
    let repeated =
        async || Some(post(api, path, ("application/json", &group)).await.status).filter(|status| *status != 503);
    assert_eq!(until("the group is answered", repeated).await, 200);
    let said = texts(reader, channel).await.concat();
    assert_eq!((0..1_600).find(|at| !said.contains(&host(*at))), None);
}

#[tokio::test]
async fn only_a_group_of_alerts_may_be_larger_than_other_posts() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let channel = owner.channel("private", &[]).await;
    let (_, url) = webhook(&owner, &channel, "outage").await;
    large_group_arrives(&server.api(), &url, &owner, &channel).await;
    let endless = format!(r#"{{"alerts":[{}"#, " ".repeat(holdfast::limits::ALERT_BODY_BYTES_MAX));
    assert_eq!(post(&server.api(), &url, ("application/json", &endless)).await.status, 413);
    server.stop().await;
}
