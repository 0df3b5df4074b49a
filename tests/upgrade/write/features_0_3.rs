//! A server with what version 0.3 added: polls, buttons, user groups, calls, imports, retention, holds, erasure, duties and sign-in
//! rules. Nothing in it is due later, so it shows the same whenever it is opened.

use serde_json::{Value, json};

use super::features::{change, id, ok};
use super::{Desk, Left, add_target};
use crate::support::apps::TestApp;
use crate::support::backup::back_up_on;
use crate::support::files::send_file;
use crate::support::imports::Mattermost;
use crate::support::people::log_in;
use crate::support::retention::{Clock, NO_INDEX, expire, shorten, write_everything};
use crate::support::{Options, PASSWORD, Person, Server, until};
use crate::upgrade::answers;
use crate::upgrade::day::a_day;

pub(super) async fn compliance(desk: &Desk<'_>) -> Left {
    // A shorter retention period starts a week after its approval.
    let clock = Clock::new();
    clock.set(-10);
    let options = Options { site: desk.site(), ..Options::plain().config(NO_INDEX) };
    let (mut server, owner) = Server::start_set_up(clock.options(options)).await;
    let member = owner.invite("member", &[]).await;
    expire_and_scrub(&server, &owner, &clock).await;
    server.import(&Mattermost::busy(12), &[]).await;
    server.finish_import().await;
    owner.export("public").await;
    // While the owner is the only admin, and so may approve alone.
    holds_and_erasure(&owner).await;
    let day = a_day(&owner).await;
    let mut paths = chat(&owner, &member).await;
    paths.extend(user_groups(&owner).await);
    cases(&owner, &member).await;
    erase_app_user(&owner).await;
    sign_in_rules(&server, &owner).await;
    duties(&server, &owner).await;
    // A stop logs the failed sign-ins of the current minute.
    server.stop().await;
    server.restart().await;
    let on = |person: &Person| Person { api: server.api().with_token(person.token()), ..person.clone() };
    let (owner, member, guest) = (on(&owner), on(&member), on(day.person("guest")));
    add_target(&owner, &desk.folder("compliance")).await;
    paths.extend(["/admin/holds", "/admin/duties", "/me/keywords", "/me/closed-conversations"].map(str::to_owned));
    let answers = answers::ask(&[("owner", &owner), ("member", &member), ("guest", &guest)], &paths).await;
    back_up_on(&owner.api, "disk", true).await;
    server.stop().await;
    Left { server, answers }
}

async fn decide(by: &Person, request: &Value, approve: bool) {
    ok(&by.api.post(&format!("/admin/approvals/{}/decision", id(request)), json!({"approve": approve})).await);
}

/// This comes first, because the scrub trims the log.
async fn expire_and_scrub(server: &Server, owner: &Person, clock: &Clock) {
    let channel = owner.channel("private", &[]).await;
    owner.say(&channel, "this expires").await;
    owner.say(&owner.thread(&channel, 1).await, "and its reply").await;
    shorten(server, &channel, 2).await;
    clock.set(0);
    assert_ne!(expire(server).await["purged_messages"], 0);
    server.command(&["retention", "scrub", "--wait"]).run().await.expect(0);
}

/// Returns the paths that show the results.
async fn chat(owner: &Person, member: &Person) -> Vec<String> {
    let channel = owner.channel("private", &[member]).await;
    write_everything(owner, member, &channel, "kept").await;
    let poll = member.simple_poll(&channel).await;
    member.vote(&poll, &[1]).await;
    ok(&owner.api.post(&format!("{poll}/close"), json!({})).await);

    let bot = owner.bot(&[&channel]).await;
    let offer = bot.offer(&channel, json!({})).await;
    ok(&bot.api.patch(&format!("{offer}/actions"), 1, json!({"body": "Approve today?"})).await);
    ok(&member.press(&bot.offer(&channel, json!({})).await, json!({})).await);
    for anyone in [true, false, true] {
        ok(&owner.api.patch(&format!("/bots/{}", bot.id), 1, json!({"writes_to_anyone": anyone})).await);
    }

    ok(&member.api.put("/me/keywords", json!({"keywords": ["故障"]})).await);
    let thread = owner.thread(&channel, owner.say(&channel, "the line").await["seq"].as_u64().unwrap()).await;
    owner.say(&thread, "故障 in hall 2").await;
    until("the keyword makes its user follow the thread", async || {
        member.api.get("/threads").await.text().contains(&thread).then_some(())
    })
    .await;
    for stream in [&channel, &thread] {
        let mention = owner.say(stream, &format!("@{} please look", member.username)).await;
        ok(&member.api.post(&format!("/channels/{stream}/read"), json!({"seq": mention["seq"]})).await);
    }
    send_file(owner, &thread, "photo.txt", b"a file in a thread").await;
    let direct = ok(&member.api.post("/channels/direct", json!({"user_id": owner.id})).await);
    let last = owner.say(id(&direct["channel"]), "done").await;
    ok(&member
        .api
        .put(&format!("/channels/{}/closed", id(&direct["channel"])), json!({"last_seq": last["seq"]}))
        .await);

    owner.set_calls(json!({})).await;
    let meeting = owner.channel("private", &[member]).await;
    owner.say(&meeting, "a short call").await;
    let call = owner.start_call(&meeting).await;
    ok(&owner.api.delete(&format!("/channels/{meeting}/calls/{call}/participants/{}", member.id)).await);
    // Or the call would end at some time after the fixture is opened.
    ok(&owner
        .api
        .delete_version(&format!("/channels/{meeting}/messages/2"), owner.history(&meeting).await[1]["version"].clone())
        .await);
    owner.set_calls(json!({"enabled": false})).await;
    vec![poll]
}

/// Returns the paths that show the results.
async fn user_groups(owner: &Person) -> Vec<String> {
    let (cook, clerk) = (owner.hire_into("Kitchen").await, owner.invite("member", &[]).await);
    ok(&clerk.api.patch(&format!("/users/{}/card", clerk.id), 1, json!({"department": "Office"})).await);
    let group = owner.user_group(json!({"name": "oncall", "user_ids": [cook.id]})).await;
    let ended = owner.user_group(json!({"name": "ended"})).await;
    ok(&owner.api.delete(&format!("/user-groups/{ended}")).await);
    let channel = owner.channel("public", &[]).await;
    owner.say(&channel, "for those on call").await;
    owner.set_rule(&channel, json!({"group_ids": [group], "departments": ["Kitchen"]})).await;
    owner.change_group(&group, json!({"add": [clerk.id]})).await;
    owner.until_with(&channel, &[&cook, &clerk]).await;
    vec!["/user-groups".to_owned(), format!("/user-groups/{group}/members")]
}

/// A case goes through the hands of two agents, and is read after it was closed.
async fn cases(owner: &Person, agent: &Person) {
    let (staff, visitor) = (owner.channel("private", &[agent]).await, owner.invite("member", &[]).await);
    owner.say(&staff, "the desk opens").await;
    let desk = json!({"username": "it.desk", "display_name": "IT", "staff_channel_id": staff});
    let desk = ok(&owner.api.post("/admin/desks", desk).await);
    let case = ok(&visitor.api.post(&format!("/desks/{}/case", id(&desk)), json!({})).await);
    let channel = case["channel_id"].as_str().unwrap();
    let at = |rest: &str| format!("/cases/{channel}/{rest}");
    let sent = send_file(&visitor, channel, "error.txt", b"paper jam").await;
    ok(&visitor.api.post(&at("actions"), json!({"action": "hand_over"})).await);
    for assignee in [agent, owner] {
        ok(&owner.api.put(&at("assignee"), json!({"user_id": assignee.id})).await);
    }
    for action in ["hand_over", "close"] {
        ok(&owner.api.post(&at("actions"), json!({"action": action})).await);
    }
    let file = at(&format!("messages/{}/files/{}", sent["seq"], id(&sent["files"][0])));
    for path in [format!("/desks/{}/closed-cases", id(&desk)), at("messages"), file] {
        assert_eq!(agent.api.get(&path).await.status, 200, "{path}");
    }
}

/// A hold preserves what its user deletes, and another user is erased.
async fn holds_and_erasure(owner: &Person) {
    let (held, erased) = (owner.invite("member", &[]).await, owner.invite("member", &[]).await);
    let channel = owner.channel("private", &[&held, &erased]).await;
    owner.say(&channel, "the contract").await;
    let hold = ok(&owner.api.post("/admin/holds", json!({"name": "Case 7", "user_ids": [held.id]})).await);
    let hold = format!("/admin/holds/{}", id(&hold));
    let evidence = owner.channel("private", &[&held]).await;
    owner.say(&evidence, "the offer").await;
    ok(&owner.api.post(&format!("{hold}/extension"), json!({"channel_ids": [evidence]})).await);
    held.change(&held.say(&channel, "deleted under a hold").await, None).await;
    ok(&owner.api.delete(&format!("/channels/{channel}/members/{}", held.id)).await);
    let release = ok(&owner.api.post(&format!("{hold}/release"), json!({"reason": "Too early"})).await);
    ok(&owner.api.delete(&format!("/admin/approvals/{}", id(&release))).await);

    let periods = json!({"periods": {"delete_after_days": 0, "preserve_days": 36_500}});
    ok(&owner.api.put(&format!("/admin/retention/policies/{evidence}"), periods).await);

    erased.say(&channel, "forget me").await;
    let order = json!({"user_id": erased.id, "delete_messages": true, "reason": "Request"});
    decide(owner, &ok(&owner.api.post("/admin/erasures", order).await), true).await;
    until("the erasure is done", async || {
        (ok(&owner.api.get(&format!("/admin/erasures/{}", erased.id)).await)["state"] == "done").then_some(())
    })
    .await;
}

async fn erase_app_user(owner: &Person) {
    let app = TestApp::create(owner, "guest").await;
    app.seat("leaves", "order-7").await;
    ok(&app.key.post("/app/users/leaves/erasure", json!({})).await);
}

/// Only rules that do not depend on the date.
async fn sign_in_rules(server: &Server, owner: &Person) {
    let rules = json!({"lock_failures": 3, "lock_minutes": 30, "password_history": 2});
    change(owner, ("PUT", "/admin/sign-in"), rules).await;
    let users = [owner.invite("member", &[]).await, owner.invite("member", &[]).await];
    let password = json!({"current_password": PASSWORD, "new_password": "window garden copper rain"});
    ok(&users[0].api.post("/me/password", password).await);
    for user in &users {
        for _ in 0..3 {
            log_in(&server.api(), &user.username, "not the password").await.expect(401);
        }
    }
    until("both are locked", async || (owner.audited("user.lock").await.len() == 2).then_some(())).await;
    ok(&owner.api.delete(&format!("/admin/sign-in/locks/{}", users[0].id)).await);
}

/// Separates the duties, uses an approval, and ends the separation.
async fn duties(server: &Server, owner: &Person) {
    let mut holders = Vec::new();
    for (duty, role) in [("system", "admin"), ("security", "admin"), ("audit", "auditor"), ("compliance", "admin")] {
        let holder = server.independent_user(&format!("{duty}1"), role).await;
        server.command(&["duty", "assign", &holder.username, duty]).run().await.expect(0);
        holders.push(holder);
    }
    let (system, security, user) = (&holders[0], &holders[1], owner.invite("member", &[]).await);
    ok(&owner.api.put("/admin/duties/separation", json!({"on": true})).await);
    owner.log_in_again().await;
    let (path, body) = (format!("/users/{}/password", user.id), json!({"password": "window garden copper rain"}));
    for approve in [false, true] {
        let request = json!({"method": "POST", "path": path, "body": body, "reason": "Ticket 7"});
        decide(system, &ok(&security.api.post("/admin/duties/requests", request).await), approve).await;
    }
    // A request that fails gives its approval back.
    security.api.post(&path, json!({"password": "short"})).await.expect(422);
    ok(&security.api.post(&path, body).await);
    server.command(&["duty", "off"]).run().await.expect(0);
    ok(&owner.api.put(&format!("/admin/duties/holders/{}", holders[3].id), json!({"duty": null})).await);
}
