//! What people do in a day: a bit of everything, through the API as version 0.1 has it. The programs that were written against
//! that version go on working, so every later one has to take all of it.

use serde_json::{Value, json};

use crate::support::people::client_id;
use crate::support::{Call, Owner, PASSWORD, Person, unique, until};

/// Who was there, and where.
pub(crate) struct Day {
    /// Somebody of each role that chats, by what they are.
    pub(crate) people: Vec<(&'static str, Person)>,
    /// A private channel of the owner's with the member in it.
    pub(crate) private: String,
    /// A public one.
    pub(crate) public: String,
}

impl Day {
    /// Somebody of this role.
    pub(crate) fn person(&self, role: &str) -> &Person {
        &self.people.iter().find(|(name, _)| *name == role).unwrap().1
    }
}

/// The version of a record.
fn version(record: &Value) -> u64 {
    record["version"].as_u64().unwrap_or_else(|| panic!("no version in {record}"))
}

/// New people do everything that people do.
pub(crate) async fn a_day(owner: &Owner) -> Day {
    let mut people = Vec::new();
    for role in ["member", "admin", "bot", "guest", "auditor"] {
        people.push((role, owner.invite(role, &[]).await));
    }
    let public = owner.channel("public", &[&people[0].1]).await;
    let private = owner.channel("private", &[&people[0].1, &people[1].1]).await;
    let day = Day { people, private, public };
    members(owner, &day).await;
    messages(owner, &day).await;
    accounts(owner, &day).await;
    settings(owner).await;
    day
}

async fn members(owner: &Owner, day: &Day) {
    let (guest, admin) = (&day.person("guest").id, &day.person("admin").id);
    let members = format!("/channels/{}/members", day.private);
    owner.api.put(&format!("{members}/{guest}"), json!({"role": "member"})).await.expect(200);
    owner.api.put(&format!("{members}/{admin}"), json!({"role": "manager"})).await.expect(200);
    let bot = &day.person("bot").id;
    owner.api.put(&format!("{members}/{bot}"), json!({})).await.expect(200);
    assert_eq!(owner.api.delete(&format!("{members}/{bot}")).await.status, 204);
    let news = owner.channel("announcement", &[day.person("member")]).await;
    let (path, change) = (format!("/channels/{news}"), json!({"topic": "what was new, 旧闻", "archived": true}));
    let before = owner.api.get(&path).await.expect(200);
    owner.api.patch(&path, version(&before["channel"]), change).await.expect(200);
}

async fn messages(owner: &Owner, day: &Day) {
    let member = day.person("member");
    let direct = member.api.post("/channels/direct", json!({"user_id": day.person("guest").id})).await;
    let direct = direct.json()["channel"]["id"].as_str().unwrap().to_owned();
    let own = member.api.post("/channels/direct", json!({"user_id": member.id})).await;
    member.say(own.json()["channel"]["id"].as_str().unwrap(), "a note to myself").await;
    for channel in [&day.public, &day.private, &direct] {
        for body in ["你好 😀", "**bold**\n\n```rust\nfn main() {}\n```", "a mistake", "to be moderated"] {
            member.say(channel, body).await;
        }
    }
    let path = format!("/channels/{}/messages", day.private);
    let again = json!({"client_id": client_id(), "body": "said once"});
    let [first, second] = [member.api.post(&path, again.clone()).await, member.api.post(&path, again).await];
    assert_eq!(first.json()["seq"], second.json()["seq"], "a resend makes no second message");
    let edited = member.api.patch(&format!("{path}/1"), 1, json!({"body": "你好，改过"})).await.expect(200);
    assert_eq!((version(&edited), &edited["body"]), (2, &json!("你好，改过")));
    member.api.delete_version(&format!("{path}/3"), 1).await.expect(200);
    owner.api.delete_version(&format!("{path}/4"), 1).await.expect(200);
    read(member, &day.private, 5).await;
    let membership = format!("/channels/{}/membership", day.private);
    member.api.patch(&membership, 1, json!({"notify": "mentions"})).await.expect(200);
}

/// Reads up to there, and waits until that is durable.
async fn read(person: &Person, channel: &str, seq: u64) {
    let answer = person.api.post(&format!("/channels/{channel}/read"), json!({"seq": seq})).await;
    assert!(answer.status < 300, "{answer}");
    until("the read mark is kept", async || {
        let entry = person.api.get(&format!("/channels/{channel}")).await.expect(200);
        (entry["member"]["read_seq"].as_u64() >= Some(seq)).then_some(())
    })
    .await;
}

async fn accounts(owner: &Owner, day: &Day) {
    let create = json!({"username": unique("away"), "display_name": "Away", "role": "member", "password": PASSWORD, "locale": "en"});
    let away = owner.api.post("/users", create).await.expect(201);
    let path = format!("/users/{}", away["id"].as_str().unwrap());
    let away = owner.api.patch(&path, version(&away), json!({"role": "auditor"})).await.expect(200);
    let password = format!("{PASSWORD} again");
    let set = owner.api.post(&format!("{path}/password"), json!({"password": password})).await;
    assert!(set.status < 300, "{set}");
    let now = owner.api.get(&path).await.expect(200);
    assert!(version(&now) >= version(&away));
    owner.api.patch(&path, version(&now), json!({"disabled": true})).await.expect(200);
    let member = day.person("member");
    let me = member.api.get("/me").await.expect(200)["user"].clone();
    let change = json!({"display_name": "Ana M.", "locale": "zh-CN"});
    member.api.patch("/me", version(&me), change).await.expect(200);
    let other = member.log_in_again().await;
    assert_eq!(member.api.delete(&format!("/me/sessions/{}", other.session)).await.status, 204);
    let unused = owner.invitation(json!({"role": "member", "channel_ids": [day.private]})).await;
    let path = format!("/invites/{}", unused["invite"]["id"].as_str().unwrap());
    assert!(owner.api.delete(&path).await.status < 300);
    owner.invitation(json!({"role": "guest", "uses_max": 3, "channel_ids": [day.private]})).await;
}

/// Sessions that are created from now on last ten years.
async fn settings(owner: &Owner) {
    let before = owner.api.get("/settings").await.expect(200);
    let change = json!({"session_days": 3_650, "edit_window_seconds": 86_400, "organisation": unique("示例 Org")});
    owner.api.patch("/settings", version(&before), change).await.expect(200);
}

/// Somebody who may do everything changes what is there already, one record of each kind at least.
pub(crate) async fn change_what_is_there(owner: &Owner) {
    let items = |answer: Value| answer["items"].as_array().cloned().unwrap_or_else(|| panic!("no list: {answer}"));
    // What is there gets older with every day on which this runs.
    let settings_now = owner.api.get("/settings").await.expect(200);
    owner.api.patch("/settings", version(&settings_now), json!({"edit_window_seconds": 0})).await.expect(200);
    for user in items(owner.api.get("/users").await.expect(200)) {
        let path = format!("/users/{}", user["id"].as_str().unwrap());
        let renamed = owner.api.patch(&path, version(&user), json!({"display_name": unique("又")})).await;
        assert!(renamed.status == 200 || renamed.json()["code"] == "user_erased", "{renamed}");
    }
    for entry in items(owner.api.get("/channels").await.expect(200)) {
        let (channel, id) = (&entry["channel"], entry["channel"]["id"].as_str().unwrap());
        if channel["archived"] == true {
            continue;
        }
        if channel["kind"] != "direct" {
            let change = json!({"topic": unique("about")});
            owner.api.patch(&format!("/channels/{id}"), version(channel), change).await.expect(200);
        }
        let said = owner.say(id, "said before the edit").await;
        change_messages(owner, id).await;
        read(owner, id, said["seq"].as_u64().unwrap()).await;
        owner.api.patch(&format!("/channels/{id}/membership"), 1, json!({"notify": "muted"})).await.expect(200);
    }
    for invite in items(owner.api.get("/invites").await.expect(200)) {
        let revoked = owner.api.delete(&format!("/invites/{}", invite["id"].as_str().unwrap())).await;
        assert!(revoked.status < 300 || revoked.status == 409, "{revoked}");
    }
    settings(owner).await;
    decide(owner).await;
}

/// Edits an old message of one's own, and deletes one of somebody else's, where there are such.
async fn change_messages(owner: &Owner, channel: &str) {
    let page = owner.api.get(&format!("/channels/{channel}/messages?limit=200")).await.expect(200);
    let alive = page["items"].as_array().unwrap().iter().filter(|message| message["deleted_ms"].is_null());
    let (own, others): (Vec<&Value>, Vec<&Value>) =
        alive.partition(|message| message["sender_id"] == owner.id.as_str());
    let path = |message: &Value| format!("/channels/{channel}/messages/{}", message["seq"]);
    let edited = own.first().unwrap();
    owner.api.patch(&path(edited), version(edited), json!({"body": "改了又改"})).await.expect(200);
    if let Some(other) = others.first() {
        let deleted = owner.api.delete_version(&path(other), version(other)).await;
        assert!(deleted.status == 200 || deleted.status == 403, "{deleted}");
    }
}

/// Decides every open conflict: for the other side where that can be, else for what stands.
async fn decide(owner: &Owner) {
    let all = owner.api.get("/admin/conflicts?limit=200").await.expect(200);
    for conflict in all["items"].as_array().unwrap().iter().filter(|conflict| conflict["state"] == "open") {
        let path = format!("/api/v1/admin/conflicts/{}", conflict["id"].as_str().unwrap());
        let mut decided = false;
        for decision in ["take_other", "keep"] {
            // A decision may have changed the record of the next one.
            let now = owner.api.send(Call::new("GET", &path)).await.expect(200);
            let body = json!({"decision": decision, "record_version": now["record_version"]});
            let call = Call::new("POST", &format!("{path}/resolve")).json(&body).if_match(version(&now));
            let answer = owner.api.send(call).await;
            decided = answer.status == 200;
            if decided {
                break;
            }
        }
        assert!(decided, "it stays open: {conflict}");
    }
}
