//! Members know who reads a private channel, and admins learn its name only where that is audited.

use serde_json::{Value, json};

use crate::support::apps::TestApp;
use crate::support::imports::{Mattermost, post};
use crate::support::people::{client_id, log_in};
use crate::support::readers::line;
use crate::support::retention::{Clock, expire, shorten};
use crate::support::{Options, PASSWORD, Person, Server, until};

async fn additions(person: &Person) -> Vec<Value> {
    let list = person.api.get("/notifications").await.expect(200);
    list["items"].as_array().unwrap().iter().filter(|item| item["reason"] == "added").cloned().collect()
}

#[tokio::test]
async fn each_change_leaves_a_line_that_is_no_message_and_expires_with_the_messages() {
    let clock = Clock::new();
    let (mut server, owner) = Server::start_set_up(clock.options(Options::plain())).await;
    let (ann, ben, cy) = (owner.hire_into("").await, owner.hire_into("").await, owner.hire_into("").await);
    let channel = owner.channel("private", &[&ann]).await;
    let seat = |person: &Person| format!("/channels/{channel}/members/{}", person.id);
    owner.say(&channel, "figures").await;
    for person in [&ben, &cy] {
        ann.api.put(&seat(person), json!({})).await.expect(200);
    }
    assert_eq!(owner.history(&channel).await.len(), 1);
    assert_eq!((additions(&ann).await.len(), &additions(&ben).await[0]["sender_id"]), (0, &json!(ann.id)));
    ben.api.delete(&format!("/channels/{channel}/added-notification")).await.expect(204);
    assert_eq!([additions(&ben).await.len(), additions(&cy).await.len()], [0, 1]);

    owner.api.delete(&seat(&cy)).await.expect(204);
    owner.api.put(&seat(&cy), json!({})).await.expect(200);
    cy.api.delete(&seat(&cy)).await.expect(204);
    let lines = [
        line(&ann.id, &[&ben, &cy], &[]),
        line(&owner.id, &[], &[&cy]),
        line(&owner.id, &[&cy], &[]),
        line(&cy.id, &[], &[&cy]),
    ];
    assert_eq!((ben.reader_changes(&channel).await, additions(&cy).await.len()), (lines.to_vec(), 0));
    cy.api.get(&format!("/channels/{channel}/reader-changes")).await.refused(404, "channel_not_found");

    owner.api.patch("/settings/addresses", 1, json!({"allowed": ["127.0.0.1:9"]})).await.expect(200);
    let hook =
        json!({"name": "Archive", "url": "http://127.0.0.1:9/", "hears": ["messages"], "channel_ids": [channel]});
    owner.api.post("/outgoing", hook).await.expect(201);
    let newest = ben.api.get(&format!("/channels/{channel}/reader-changes?limit=1")).await.expect(200);
    let reader = &newest["items"][0]["added"]["items"][0];
    assert_eq!([&reader["kind"], &reader["name"], &newest["next_cursor"]], ["webhook", "Archive", "5"]);

    shorten(&server, "channels", 1).await;
    clock.set(8);
    expire(&server).await;
    assert_eq!(ben.reader_changes(&channel).await, []);
    server.stop().await;
}

#[tokio::test]
async fn a_later_import_and_an_enabled_account_leave_a_line() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let export = |names: &[&str]| {
        let export = names.iter().fold(Mattermost::new(), |export, name| export.user(name, &["board"], json!({})));
        export.post("board", post("anna", 1, "figures", json!({})))
    };
    server.import(&export(&["anna"]), &[]).await;
    let anna = server.imported_person("anna").await;
    let channel = anna.conversation("board").await;
    assert_eq!(anna.reader_changes(&channel).await, []);
    server.import(&export(&["anna", "dan"]), &[]).await;
    server.finish_import().await;
    let dan = server.imported_person("dan").await;
    assert_eq!(anna.reader_changes(&channel).await[0].1, std::slice::from_ref(&dan.id));

    for (disabled, list) in [(true, "removed"), (false, "added")] {
        let path = format!("/users/{}", dan.id);
        let version = owner.api.get(&path).await.expect(200)["version"].as_u64().unwrap();
        owner.api.patch(&path, version, json!({"disabled": disabled})).await.expect(200);
        let lines = anna.api.get(&format!("/channels/{channel}/reader-changes")).await.expect(200);
        let reader = &lines["items"][0][list]["items"][0];
        assert_eq!([&reader["kind"], &reader["id"]], ["account", &dan.id]);
    }
    server.stop().await;
}

#[tokio::test]
async fn a_bot_leaves_a_line_when_its_token_stops_or_starts_working() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let admin = owner.invite("admin", &[]).await;
    let channel = admin.channel("private", &[&owner]).await;
    owner.say(&channel, "figures").await;
    let made = admin.api.post("/bots", json!({"name": "Echo", "channel_ids": [channel]})).await.expect(201);
    let bot = made["bot"]["user"]["id"].as_str().unwrap();
    let mut count = owner.reader_changes(&channel).await.len();
    let mut expect = async |list: &str| {
        let lines = owner.api.get(&format!("/channels/{channel}/reader-changes")).await.expect(200);
        let reader = &lines["items"][0][list]["items"][0];
        count += 1;
        assert_eq!(
            (lines["items"].as_array().unwrap().len(), [&reader["kind"], &reader["id"]]),
            (count, [&json!("token"), &json!(bot)])
        );
        owner.say(&channel, "more figures").await;
    };
    owner.say(&channel, "more figures").await;
    admin.api.delete(&format!("/bots/{bot}")).await.expect(200);
    expect("removed").await;
    // The second token replaces the first, which changes no reader.
    for _ in 0..2 {
        admin.api.post(&format!("/bots/{bot}/token"), json!({})).await.expect(200);
    }
    expect("added").await;
    for (version, role, list) in [(1, "member", "removed"), (2, "admin", "added")] {
        owner.api.patch(&format!("/users/{}", admin.id), version, json!({"role": role})).await.expect(200);
        expect(list).await;
    }
    server.stop().await;
}

#[tokio::test]
async fn a_restriction_stops_every_way_in_that_a_member_has() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (manager, other) = (owner.hire_into("").await, owner.hire_into("Sales").await);
    let channel = manager.channel("private", &[&owner]).await;
    let at = |rest: &str| format!("/channels/{channel}{rest}");
    let (invitation, rule) = (json!({"role": "member", "channel_ids": [channel]}), json!({"only_managers_add": true}));
    let earlier = owner.invitation(invitation.clone()).await;
    owner.api.put(&at("/adding"), rule.clone()).await.refused(403, "forbidden");
    manager.api.put(&at("/adding"), rule).await.expect(204);
    let entry = owner.api.get(&at("")).await.expect(200);
    assert_eq!([&entry["channel"]["only_managers_add"], &entry["may"]["add"]], [true, false]);

    let seat = at(&format!("/members/{}", other.id));
    owner.api.put(&seat, json!({})).await.refused(403, "only_managers_add");
    owner.api.post(&at("/departments"), json!({"path": "Sales"})).await.refused(403, "only_managers_add");
    owner
        .api
        .post("/bots", json!({"name": "Reader", "channel_ids": [channel]}))
        .await
        .refused(403, "only_managers_add");
    owner.api.post("/invites", invitation).await.refused(403, "only_managers_add");
    let account = json!({"token": earlier["token"], "username": "late", "display_name": "Late", "password": PASSWORD});
    server.api().post("/invites/accept", account).await.expect(201);
    manager.api.put(&seat, json!({})).await.expect(200);
    manager.until_with(&channel, &[&owner, &other]).await;
    server.stop().await;
}

#[tokio::test]
async fn an_account_whose_password_an_admin_chose_waits_for_a_manager() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let create = async |name: &str| {
        let first = format!("first {PASSWORD}");
        owner
            .api
            .post("/users", json!({"username": name, "display_name": name, "role": "member", "password": first}))
            .await
            .expect(201);
        let person = Person::from_answer(&server.api(), &log_in(&server.api(), name, &first).await.json());
        person.api.post("/me/password", json!({"current_password": first, "new_password": PASSWORD})).await.expect(204);
        person
    };
    let (known, puppet) = (create("known").await, create("puppet").await);
    let (manager, invited, reset) = (owner.hire_into("").await, owner.hire_into("").await, owner.hire_into("").await);
    owner.api.post(&format!("/users/{}/password", reset.id), json!({"password": PASSWORD})).await.expect(204);
    let group = owner.user_group(json!({"name": "board", "user_ids": [manager.id, known.id]})).await;
    let channel = manager.channel("private", &[]).await;
    manager.set_rule(&channel, json!({"group_ids": [group]})).await;
    manager.until_with(&channel, &[&known]).await;

    owner.change_group(&group, json!({"add": [puppet.id, invited.id, reset.id]})).await;
    manager.until_with(&channel, &[&known, &invited]).await;
    assert_eq!(manager.rule(&channel).await["unverified"], 2);
    assert_eq!(manager.reader_changes(&channel).await.last(), Some(&line("", &[&invited], &[])));
    manager.set_rule(&channel, json!({"group_ids": [group], "approve": [reset.id]})).await;
    manager.until_with(&channel, &[&known, &invited, &reset]).await;
    assert_eq!(manager.rule(&channel).await["unverified"], 1);

    let app = TestApp::create(&owner, "member").await;
    let user = app.key.put("/app/users/clerk", json!({"display_name": "Clerk", "role": "member"})).await.expect(200);
    owner.change_group(&group, json!({"add": [user["id"]]})).await;
    until("the app's user waits", async || (manager.rule(&channel).await["unverified"] == 2).then_some(())).await;
    server.stop().await;
}

#[tokio::test]
async fn compliance_pages_name_a_private_channel_only_to_its_approver_and_audit_that() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (second, member) = (server.independent_admin().await, owner.hire_into("").await);
    let created = member.api.post("/channels", json!({"kind": "private", "name": "layoffs"})).await.expect(201);
    let channel = created["channel"]["id"].as_str().unwrap();
    let policy = format!("/admin/retention/policies/{channel}");
    let periods = |days: u32| json!({"periods": {"delete_after_days": days, "preserve_days": 30}, "reason": "Policy"});
    let name = "Case\n  released\u{1b}[8m";
    let answers = [
        owner.api.put(&policy, periods(0)).await.expect(200),
        owner.api.put(&policy, periods(9)).await.expect(200),
        owner.api.post("/admin/holds", json!({"name": name, "channel_ids": [channel]})).await.expect(201),
        second.api.get("/admin/holds").await.expect(200),
        second.api.get("/admin/retention").await.expect(200),
        owner.api.get("/admin/approvals").await.expect(200),
    ];
    assert!(!json!(answers).to_string().contains("layoffs"), "{answers:?}");
    let listed = server.command(&["hold"]).run().await.stdout;
    assert!(listed.contains("layoffs") && listed.contains("Case  released\\u001b[8m\n"), "{listed}");

    for _ in 0..2 {
        let request = second.api.get("/admin/approvals").await.expect(200)["items"][0].take();
        assert_eq!(request["terms"]["retention"]["name"], "layoffs");
    }
    owner.api.post(&format!("{policy}/preview"), periods(9)).await.expect(200);
    let is_complete = |records: &Vec<Value>| records.len() > 1;
    let records =
        until("both are audited", async || Some(owner.audited("channel.disclose").await).filter(is_complete)).await;
    let shown = Vec::from_iter(records.iter().map(|one| json!([one["actor_id"], one["after"]["shown_for"]])));
    assert_eq!(shown, [json!([owner.id, "retention_count"]), json!([second.id, "approval"])]);

    let call = json!({"a": 1, "holdfast.call": {"joined": [owner.id], "declined": [], "ended": true}});
    let poll = json!({"a": 1, "holdfast.poll": {"kind": "single", "options": ["a", "b"]}});
    for data in [call, poll] {
        let message = json!({"client_id": client_id(), "body": "x", "data": data});
        member.api.post(&format!("/channels/{channel}/messages"), message).await.refused(422, "invalid_data");
    }
    server.stop().await;
}
