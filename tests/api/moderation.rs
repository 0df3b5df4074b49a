//! Reports, people who are kept out for a time, slow mode and limits over HTTP and WebSocket.

use serde_json::{Value, json};

use crate::support::people::client_id;
use crate::support::{Options, Person, Server, Ws};

async fn news(person: &Person) -> Value {
    person.api.get("/moderation").await.expect(200)
}

async fn reports(person: &Person) -> Vec<Value> {
    person.api.get("/reports").await.expect(200)["items"].as_array().unwrap().clone()
}

#[tokio::test]
async fn a_report_reaches_those_who_decide_and_its_answer_whoever_made_it() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (admin, mia) = (owner.invite("admin", &[]).await, owner.invite("member", &[]).await);
    let (rude, witness) = (owner.invite("member", &[]).await, owner.invite("member", &[]).await);
    let channel = mia.channel("private", &[&rude, &witness]).await;
    rude.say(&channel, "you are a fool").await;
    let (mut manager, mut heard) = (Ws::connect(&mia.api).await, Ws::connect(&admin.api).await);
    let body = json!({"reason": "abuse", "text": " he insults people "});
    witness.api.post(&format!("/channels/{channel}/messages/1/report"), body.clone()).await.expect(204);
    manager.event("moderation.changed").await;
    heard.event("moderation.changed").await;

    for who in [&mia, &admin, &owner] {
        let waiting = reports(who).await;
        assert_eq!(waiting.len(), 1);
        let told = &waiting[0];
        assert_eq!((&told["body"], &told["text"]), (&json!("you are a fool"), &json!("he insults people")));
        assert_eq!((&told["reporter_id"], &told["sender_id"]), (&json!(witness.id), &json!(rude.id)));
        assert_eq!(told["message"]["body"], json!("you are a fool"), "it is shown in its place");
        assert_eq!(news(who).await["waiting"], json!(1));
    }
    for who in [&rude, &witness] {
        assert!(reports(who).await.is_empty() && news(who).await["waiting"] == json!(0));
    }
    let stranger = admin.api.post(&format!("/channels/{channel}/messages/1/report"), body).await;
    stranger.refused(404, "channel_not_found");

    let report = reports(&mia).await[0]["id"].as_str().unwrap().to_owned();
    let decision = format!("/reports/{report}/decision");
    rude.api.post(&decision, json!({})).await.refused(404, "report_not_found");
    let mut told = Ws::connect(&witness.api).await;
    admin.api.post(&decision, json!({"delete": true, "suspend_seconds": 3_600})).await.expect(204);
    mia.api.post(&decision, json!({})).await.refused(409, "report_decided");
    told.event("moderation.changed").await;
    let answer = &news(&witness).await["reports"][0];
    assert_eq!((&answer["looked_at"], &answer["deleted"]), (&json!(true), &json!(true)));
    assert_ne!(mia.history(&channel).await[0]["deleted_ms"], Value::Null);
    witness.api.delete(&format!("/reports/{report}")).await.expect(204);
    assert_eq!(news(&witness).await["reports"], json!([]));
    let decided = mia.api.get("/reports?decided=true").await.expect(200)["items"][0].clone();
    assert_eq!((&decided["decision"]["user_id"], &decided["body"]), (&json!(admin.id), &json!("")));

    // The trail has both acts, and nothing of who reported or of what was said.
    let trail = owner.api.get("/audit?action=report.").await.expect(200);
    assert_eq!(trail["items"].as_array().unwrap().len(), 2);
    assert!(!trail.to_string().contains(&witness.id) && !trail.to_string().contains("fool"), "{trail}");
    server.stop().await;
}

#[tokio::test]
async fn who_is_kept_out_comes_back_when_the_time_is_over() {
    let (mut server, mut owner) = Server::start_set_up(Options::plain()).await;
    let mut max = owner.invite("member", &[]).await;
    let channel = owner.channel("private", &[&max]).await;
    let place = format!("/channels/{channel}/suspensions/{}", max.id);
    let seat = format!("/channels/{channel}/members/{}", max.id);
    owner.api.put(&place, json!({"seconds": 0})).await.refused(400, "invalid_body");
    max.api.put(&place, json!({"seconds": 5})).await.refused(403, "forbidden");
    owner.api.put(&place, json!({"seconds": 2})).await.expect(204);
    max.api.get(&format!("/channels/{channel}/messages")).await.refused(404, "channel_not_found");
    let refused = max.api.put(&seat, json!({})).await.refused(403, "suspended");
    assert!((1..=2).contains(&refused["retry_after_seconds"].as_u64().unwrap()));
    assert_eq!(news(&max).await["suspensions"][0]["channel_id"], json!(channel));
    let listed = owner.api.get(&format!("/channels/{channel}/suspensions")).await.expect(200);
    assert_eq!(listed["items"][0]["user"]["id"], json!(max.id));
    // A restart changes nothing: the end is a time, not a timer.
    server.kill9();
    server.restart().await;
    owner.api = server.api().with_token(owner.token());
    max.api = server.api().with_token(max.token());
    let back = async || max.api.put(&seat, json!({})).await.status == 200;
    while !back().await {
        tokio::time::sleep(std::time::Duration::from_millis(50)).await;
    }
    assert!(max.history(&channel).await.is_empty());
    assert_eq!(news(&max).await["suspensions"], json!([]));
    owner.api.put(&place, json!({"seconds": 3_600})).await.expect(204);
    owner.api.delete(&place).await.expect(204);
    owner.api.put(&seat, json!({})).await.expect(200);
    server.stop().await;
}

#[tokio::test]
async fn slow_mode_and_the_limit_say_how_long_to_wait() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let max = owner.invite("member", &[]).await;
    let channel = owner.channel("private", &[&max]).await;
    let slow = format!("/channels/{channel}/slow-mode");
    max.api.put(&slow, json!({"seconds": 60})).await.refused(403, "forbidden");
    assert_eq!(owner.api.put(&slow, json!({"seconds": 60})).await.expect(200)["slow_seconds"], json!(60));
    let place = format!("/channels/{channel}/messages");
    let first = json!({"client_id": client_id(), "body": "first"});
    max.api.post(&place, first.clone()).await.expect(201);
    let second = json!({"client_id": client_id(), "body": "second"});
    let refused = max.api.post(&place, second.clone()).await.refused(429, "slow_mode");
    assert!((1..=60).contains(&refused["retry_after_seconds"].as_u64().unwrap()));
    max.api.post(&place, first).await.expect(200);
    let mut ws = Ws::connect(&max.api).await;
    let send = json!({"op": "send", "channel_id": channel, "client_id": client_id(), "body": "third"});
    assert!(ws.refused(send.clone(), "slow_mode").await["retry_after_seconds"].as_u64().is_some());
    owner.say(&channel, "one").await;
    owner.say(&channel, "two").await;
    owner.api.put(&slow, json!({"seconds": 0})).await.expect(200);
    max.api.post(&place, second).await.expect(201);

    owner.api.patch("/settings/chat", 1, json!({"messages_per_minute": 2})).await.expect(200);
    max.say(&channel, "a").await;
    max.say(&channel, "b").await;
    let more = json!({"client_id": client_id(), "body": "c"});
    let refused = max.api.post(&place, more).await.refused(429, "rate_limited");
    assert!((1..=30).contains(&refused["retry_after_seconds"].as_u64().unwrap()));
    ws.refused(send, "rate_limited").await;
    let mark = max.api.post(&format!("/channels/{channel}/read"), json!({"seq": 1})).await;
    mark.expect(202);
    server.stop().await;
}
