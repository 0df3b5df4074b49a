//! Nodes of pairs: one with all that belongs to it, and one that came back with a diverged tail.

use serde_json::{Value, json};

use super::{Desk, ENOUGH, Left, add_target, last_look};
use crate::support::load::flood;
use crate::support::pair::other;
use crate::support::people::log_in;
use crate::support::{Pair, PairOptions, Person, Site, until};
use crate::upgrade::day::a_day;

/// A pair at addresses of this machine that nobody else uses: who opens the fixture looks for the others there.
fn options(desk: &Desk<'_>, witness: bool) -> PairOptions {
    let sites = [1, 2, 3].map(|number| Site { host: format!("127.10.20.{number}"), ..desk.site() });
    PairOptions { witness, sites, pass_through: true, ..PairOptions::default() }
}

/// Waits until the audit trail has an act: what happens to the pair is written down as soon as that is possible.
async fn noted(owner: &Person, action: &str) {
    until(action, async || {
        let found = owner.api.get(&format!("/audit?action={action}")).await.expect(200);
        (!found["items"].as_array().unwrap().is_empty()).then_some(())
    })
    .await;
}

/// Hands over to the other node.
async fn switch(pair: &Pair, from: usize) {
    assert_eq!(pair.protected().await, from);
    pair.nodes[from].command(&["switchover"]).run().await.expect(0);
    pair.is_active(other(from)).await;
}

/// The active node of a pair with a witness, killed with the others. Each node was active, and each was away.
pub(super) async fn pair(desk: &Desk<'_>) -> Left {
    let mut pair = Pair::start(options(desk, true)).await;
    pair.nodes[0].command(&["pair", "set", "--solo-after-ms", "900"]).run().await.expect(0);
    let day = a_day(&pair.owner).await;
    flood(&pair.owner, &day.public, ENOUGH).await;
    // The active is silent for a while and finds another one when it is back.
    pair.nodes[0].pause();
    pair.is_active(1).await;
    pair.nodes[0].resume();
    for from in [1, 0] {
        switch(&pair, from).await;
    }
    noted(&pair.person(1, &pair.owner), "pair.stepped_down").await;
    switch(&pair, 1).await;
    assert_eq!(pair.protected().await, 0);
    // The standby is away, and the active goes on alone.
    pair.nodes[1].kill9();
    pair.owner.say(&day.public, "said to one").await;
    pair.until_status(0, "alone", |status| status["pairing"]["state"] == "solo").await;
    pair.nodes[1].start_again().await;
    assert_eq!(pair.protected().await, 0);
    add_target(&pair.owner, &desk.folder("pair")).await;
    let answers = last_look(&[("owner", &pair.owner), ("member", day.person("member"))]).await;
    pair.equal_logs().await;
    for node in &pair.nodes {
        node.signal(rustix::process::Signal::KILL); // in one moment, so that neither writes down that the other is gone
    }
    let [mut active, mut standby] = pair.nodes;
    active.kill9();
    standby.kill9();
    Left { server: active, answers }
}

/// What both sides of a fork change, each in its way.
struct Disputed {
    member: Person,
    other: Person,
    channel: String,
}

impl Disputed {
    async fn change(&self, owner: &Person, side: &str) {
        let user = format!("/users/{}", self.other.id);
        let version = |record: &Value| record["version"].as_u64().unwrap();
        let before = owner.api.get(&user).await.expect(200);
        owner.api.patch(&user, version(&before), json!({"display_name": format!("Name {side}")})).await.expect(200);
        let channel = format!("/channels/{}", self.channel);
        let before = owner.api.get(&channel).await.expect(200)["channel"].clone();
        owner.api.patch(&channel, version(&before), json!({"topic": format!("Topic {side}")})).await.expect(200);
        let before = owner.api.get("/settings").await.expect(200);
        owner
            .api
            .patch("/settings", version(&before), json!({"organisation": format!("Org {side}")}))
            .await
            .expect(200);
        let member = Person { api: owner.api.with_token(self.member.token()), ..self.member.clone() };
        let text = json!({"body": format!("text {side}")});
        member.api.patch(&format!("{channel}/messages/1"), 1, text).await.expect(200);
        let opened = member.api.post("/channels/direct", json!({"user_id": self.other.id})).await.expect(201);
        member.say(opened["channel"]["id"].as_str().unwrap(), &format!("between us, {side}")).await;
        let same = json!({"kind": "public", "name": "the same name", "member_ids": []});
        owner.api.post("/channels", same).await.expect(201);
        member.say(&self.channel, &format!("said {side}")).await;
        let password = json!({"password": format!("a long password, {side}")});
        assert!(owner.api.post(&format!("{user}/password"), password).await.status < 300);
        log_in(&owner.api, &self.member.username, crate::support::PASSWORD).await.expect(200);
    }
}

/// A node whose tail was salvaged, with conflicts of which one is decided. Its other node has left.
pub(super) async fn salvaged(desk: &Desk<'_>) -> Left {
    let mut pair = Pair::start(options(desk, false)).await;
    let day = a_day(&pair.owner).await;
    let disputed = Disputed {
        member: pair.owner.invite("member", &[&pair.channel]).await,
        other: pair.owner.invite("member", &[&pair.channel]).await,
        channel: pair.channel.clone(),
    };
    disputed.member.say(&pair.channel, "the first text").await;
    pair.protected().await;
    pair.nodes[1].kill9();
    disputed.change(&pair.owner, "here").await;
    pair.nodes[0].kill9();
    pair.nodes[1].start_again().await;
    pair.nodes[1].command(&["promote", "--force", "--yes"]).run().await.expect(0);
    pair.is_active(1).await;
    let there = pair.person(1, &pair.owner);
    disputed.change(&there, "there").await;
    pair.nodes[0].start_again().await;
    pair.until_status(0, "rid of its tail", |status| status["quarantine"][0]["salvaged"] == true).await;
    assert_eq!(pair.protected().await, 1);
    decide_one(&there).await;
    noted(&there, "pair.salvaged").await;
    switch(&pair, 1).await;
    pair.protected().await;
    pair.nodes[0].command(&["pair", "leave", "--yes"]).run().await.expect(0);
    let owner = pair.person(0, &pair.owner);
    noted(&owner, "pair.left").await;
    flood(&owner, &pair.channel, ENOUGH).await;
    add_target(&owner, &desk.folder("salvaged")).await;
    let people = [("member", &disputed.member), ("auditor", day.person("auditor"))];
    let people = people.map(|(role, person)| (role, pair.person(0, person)));
    let people = people.each_ref().map(|(role, person)| (*role, person));
    let answers = last_look(&[&[("owner", &owner)], &people[..]].concat()).await;
    let [mut server, _other] = pair.nodes;
    server.stop().await;
    Left { server, answers }
}

/// Takes the other side's value in the conflict about a user.
async fn decide_one(owner: &Person) {
    let conflict = until("the conflicts are there", async || {
        let all = owner.api.get("/admin/conflicts?limit=200").await.expect(200);
        let open = all["items"].as_array().unwrap().clone();
        open.into_iter().find(|conflict| conflict["kind"] == "user" && conflict["can_take"] == true)
    })
    .await;
    let body = json!({"decision": "take_other", "record_version": conflict["record_version"]});
    let path = format!("/api/v1/admin/conflicts/{}/resolve", conflict["id"].as_str().unwrap());
    owner.api.send(crate::support::Call::new("POST", &path).json(&body).if_match(1)).await.expect(200);
}
