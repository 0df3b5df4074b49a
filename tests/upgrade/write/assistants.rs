//! Assistants, embeddings, help desks and automatic replies, with a model server that always says the same.

use axum::routing::post;
use axum::{Json, Router};
use serde_json::{Value, json};

use super::features::{change, id, ok};
use crate::support::sites::texts;
use crate::support::{Call, Person, until};

/// Returns its address, at which no other test listens: the fixture keeps it.
async fn start_model() -> String {
    let chat = async || {
        let piece =
            json!({"choices": [{"index": 0, "delta": {"content": "In room 114 [1]."}, "finish_reason": "stop"}]});
        ([("content-type", "text/event-stream")], format!("data: {piece}\n\ndata: [DONE]\n\n"))
    };
    let embed = async |Json(request): Json<Value>| {
        let inputs = 0..request["input"].as_array().map_or(1, Vec::len);
        let vectors: Value = inputs.map(|index| json!({"index": index, "embedding": [0.1, 0.2, 0.3, 0.4]})).collect();
        Json(json!({"data": vectors}))
    };
    let routes = Router::new().route("/v1/chat/completions", post(chat)).route("/v1/embeddings", post(embed));
    let listener = tokio::net::TcpListener::bind("127.10.22.1:0").await.unwrap();
    let address = listener.local_addr().unwrap().to_string();
    tokio::spawn(axum::serve(listener, routes).into_future());
    address
}

/// Creates a record, changes it, and returns its ID.
async fn create(owner: &Person, list: &str, mut body: Value) -> String {
    let made = ok(&owner.api.post(list, body.clone()).await);
    body["guests"] = json!(true);
    let call = Call::new("PUT", &format!("/api/v1{list}/{}", id(&made))).json(&body).if_match(&made["version"]);
    ok(&owner.api.send(call).await);
    id(&made).to_owned()
}

/// Sends a direct message, and waits for the reply.
async fn ask(person: &Person, user: &str) -> String {
    let direct = ok(&person.api.post("/channels/direct", json!({"user_id": user})).await);
    let channel = id(&direct["channel"]);
    person.say(channel, "Where is the toner?").await;
    texts(person, channel, 2).await;
    channel.to_owned()
}

/// Returns the paths that show the results.
pub(super) async fn use_all(owner: &Person) -> Vec<String> {
    let (address, knowledge) = (start_model().await, owner.channel("public", &[]).await);
    owner.say(&knowledge, "The toner for all printers is in room 114.").await;
    change(owner, ("PATCH", "/settings/addresses"), json!({"allowed": [address]})).await;
    let model = json!({"url": format!("http://{address}/v1"), "model": "constant"});
    let settings = json!({"enabled": true, "chat": model, "embeddings": model, "embedding_channel_ids": [knowledge], "daily_quota": 100});
    change(owner, ("PUT", "/admin/ai"), settings).await;
    let assistant = json!({"username": "ada", "display_name": "Ada", "knowledge_channel_ids": [knowledge]});
    let assistant = create(owner, "/admin/assistants", assistant).await;
    until("the knowledge is embedded", async || {
        (ok(&owner.api.get("/admin/ai").await)["status"]["embedded_passages"] == 1).then_some(())
    })
    .await;
    let answered = ask(owner, &assistant).await;

    let staff = owner.channel("private", &[]).await;
    let rules = json!([{"keywords": ["password"], "reply": "Call 4400"}]);
    let desk = json!({"username": "it.desk", "display_name": "IT", "staff_channel_id": staff, "greeting": "Welcome", "rules": rules});
    let desk = create(owner, "/admin/desks", desk).await;
    let visitors = [owner.invite("member", &[]).await, owner.invite("member", &[]).await];
    for (visitor, is_taken) in visitors.iter().zip([true, false]) {
        let case = ok(&visitor.api.post(&format!("/desks/{desk}/case"), json!({})).await);
        let actions = format!("/cases/{}/actions", case["channel_id"].as_str().unwrap());
        ok(&visitor.api.post(&actions, json!({"action": "hand_over"})).await);
        if is_taken {
            ok(&owner.api.post(&actions, json!({"action": "take"})).await);
        }
    }

    let [closed, keywords] = ["ai", "keyword-replies"].map(|rest| format!("/channels/{staff}/{rest}"));
    ok(&owner.api.put(&closed, json!({"allowed": false})).await);
    change(owner, ("PUT", &keywords), json!({"rules": rules})).await;
    ok(&visitors[0].api.put("/me/status", json!({"emoji": "🌴", "text": "away"})).await);
    ok(&visitors[0].api.put("/me/away-reply", json!({"text": "Back on Monday"})).await);
    ask(owner, &visitors[0].id).await;
    let [sources, cases] = [format!("/channels/{answered}/messages/2/sources"), format!("/desks/{desk}/cases")];
    vec!["/admin/assistants".to_owned(), "/admin/desks".to_owned(), sources, cases, closed, keywords]
}
