//! User groups, and channels that follow departments and groups.

use serde_json::json;

use super::staff::change;
use crate::restore::restore;
use crate::support::backup::back_up;
use crate::support::people::log_in;
use crate::support::user_groups::{each, ids};
use crate::support::{Options, PASSWORD, Person, Server};

#[tokio::test]
async fn a_group_is_mentioned_in_channels_and_threads_and_nobody_takes_its_name() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (ann, ben, outside) = (owner.hire_into("Sales").await, owner.hire_into("").await, owner.hire_into("").await);
    let guest = owner.invite("guest", &[]).await;
    let group = owner.user_group(json!({"name": "@On-Call", "user_ids": [ann.id, outside.id]})).await;
    for name in ["on-call", "all", "sales", &ben.username] {
        owner.api.post("/user-groups", json!({"name": name})).await.refused(409, "user_group_name_taken");
    }
    owner.api.post("/user-groups", json!({"name": "on call"})).await.refused(422, "invalid_user_group_name");
    owner.api.post("/user-groups", json!({"name": "x", "user_ids": [guest.id]})).await.refused(422, "not_staff");
    let first = ben.api.get(&format!("/user-groups/{group}/members?limit=1")).await.expect(200);
    assert_eq!((each(&first["items"], "id"), &first["next_cursor"]), (ids(&[&ann]), &json!(outside.id)));

    let channel = owner.channel("private", &[&ann, &ben, &guest]).await;
    change(&owner, &ben, json!({"display_name": "on-call"})).await;
    let sent = owner.say(&channel, "@On-call, not @on-caller").await;
    assert_eq!(sent["departments"], json!([{"name": "On-call", "count": 1}]));
    assert_eq!(guest.api.get("/user-groups").await.expect(200)["items"], json!([]));
    owner.change_group(&group, json!({"name": "值班", "add": [ben.id], "remove": [ann.id]})).await;
    let offered = guest.api.get(&format!("/user-groups?query=zb&channel_id={channel}")).await.expect(200);
    assert_eq!(offered["items"][0]["count"], 1);
    guest.say(&owner.thread(&channel, 1).await, "@值班请看").await;
    owner.api.delete(&format!("/user-groups/{group}")).await.expect(204);
    owner.say(&channel, "@值班").await;
    for (person, texts) in [(&ann, vec!["@On-call, not @on-caller"]), (&ben, vec!["@值班请看"]), (&outside, vec![])]
    {
        assert_eq!(Vec::from_iter(each(&person.api.get("/mentions").await.expect(200)["items"], "body")), texts);
    }
    assert_eq!(owner.audited("user_group.update").await[0]["after"]["removed_user_ids"], json!([ann.id]));
    server.stop().await;
}

#[tokio::test]
async fn a_person_who_leaves_the_department_leaves_its_channel() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let [head, clerk, quitter, suspended] = hire(&owner, "Finance/Payroll").await;
    let [advisor, former] = hire(&owner, "Legal").await;
    let channel = head.channel("private", &[&advisor, &former, &suspended]).await;
    let at = |rest: &str| format!("/channels/{channel}/{rest}");
    head.api.put(&at(&format!("suspensions/{}", suspended.id)), json!({"seconds": 3_600})).await.expect(204);
    let rule = json!({"departments": ["finance"], "remove": [former.id, head.id]});
    advisor.api.put(&at("member-rule"), rule.clone()).await.refused(403, "forbidden");
    owner.api.post(&at("member-rule/preview"), rule.clone()).await.refused(404, "channel_not_found");
    head.api.put(&at("member-rule"), json!({"departments": ["Finanse"]})).await.refused(404, "department_not_found");
    let preview = head.api.post(&at("member-rule/preview"), rule.clone()).await.expect(200);
    assert_eq!(each(&preview["joining"]["users"], "id"), ids(&[&clerk, &quitter]));
    assert_eq!(each(&preview["others"]["users"], "id"), ids(&[&advisor, &former]));
    head.until_with(&channel, &[&advisor, &former]).await;
    head.set_rule(&channel, rule).await;
    head.until_with(&channel, &[&advisor, &clerk, &quitter]).await;

    quitter.api.delete(&at(&format!("members/{}", quitter.id))).await.expect(204);
    change(&owner, &quitter, json!({"disabled": true})).await;
    owner.assign(&suspended, "Sales").await;
    owner.assign(&head, "Sales").await;
    advisor.until_with(&channel, &[&clerk]).await;
    change(&owner, &quitter, json!({"disabled": false})).await;
    advisor.until_with(&channel, &[&clerk, &owner.hire_into("Finance").await]).await;
    head.api.get(&at("messages")).await.refused(404, "channel_not_found");
    let returning = advisor.api.get(&at("suspensions")).await.expect(200);
    assert_eq!(returning["items"], json!([]), "the advisor manages it now, and the suspension is no way back");
    let audited = owner.audited("channel.sync_members").await;
    assert!(audited.iter().any(|act| act["after"]["removed_user_ids"].as_array().unwrap().contains(&json!(head.id))));
    server.stop().await;
}

#[tokio::test]
async fn an_unfinished_rename_removes_nobody_but_a_move_does() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (people, channel) = (hire::<19>(&owner, "Plant").await, owner.channel("private", &[]).await);
    owner.hire_into("Sales").await;
    owner.set_rule(&channel, json!({"departments": ["Plant"]})).await;
    owner.until_with(&channel, &people.each_ref()).await;
    let assign = async |department: &str, some: &[Person]| {
        let ids = Vec::from_iter(some.iter().map(|person| person.id.as_str()).chain(["7"]));
        let done = owner.api.put("/staff/departments", json!({"department": department, "user_ids": ids})).await;
        assert_eq!(done.expect(200), json!({"failed_user_ids": ["7"]}));
    };
    assign("Sales", &people[..6]).await;
    owner.until_with(&channel, &people.each_ref()[6..]).await;
    assign("Factory", &people[6..12]).await;
    let newcomer = owner.hire_into("Plant").await;
    owner.until_with(&channel, &Vec::from_iter(people[6..].iter().chain([&newcomer]))).await;
    assert_eq!(owner.rule(&channel).await["held"], 6);
    server.stop().await;
}

async fn hire<const N: usize>(owner: &Person, department: &str) -> [Person; N] {
    let mut people = Vec::new();
    for _ in 0..N {
        people.push(owner.hire_into(department).await);
    }
    people.try_into().ok().unwrap()
}

#[tokio::test]
async fn nobody_lets_themselves_into_a_private_channel() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let ([head], [curious]) = (hire(&owner, "Finance").await, hire(&owner, "Sales").await);
    let group = owner.user_group(json!({"name": "auditors"})).await;
    let (private, public) = (head.channel("private", &[]).await, head.channel("public", &[]).await);
    let mut rule = json!({"departments": ["Finance"], "group_ids": [group]});
    head.set_rule(&private, rule.clone()).await;
    head.set_rule(&public, rule.clone()).await;
    curious.assign(&curious, "Sales; Finance").await;
    owner.assign(&owner, "Finance").await;
    owner.change_group(&group, json!({"add": [owner.id]})).await;
    let clerk = owner.hire_into("Finance").await;
    head.until_with(&public, &[&clerk, &curious, &owner]).await;
    head.until_with(&private, &[&clerk]).await;
    assert_eq!(head.rule(&private).await["unverified"], 2);
    rule["approve"] = json!([curious.id]);
    head.set_rule(&private, rule).await;
    change(&owner, &clerk, json!({"role": "guest"})).await;
    head.until_with(&private, &[&curious]).await;
    assert_eq!(head.rule(&private).await["held"], 0);
    curious.assign(&curious, "Finance").await;
    assert_eq!(head.rule(&private).await["held"], 1, "an own edit could hide a move to another department");
    head.set_rule(&private, json!({"group_ids": [group], "reviewed": []})).await;
    assert_eq!(head.rule(&private).await["held"], 1, "the manager has not seen that");
    let shared = curious.channel("private", &[&clerk]).await;
    curious.api.put(&format!("/channels/{shared}/members/{}", head.id), json!({})).await.expect(200);
    curious.api.delete(&format!("/channels/{shared}/members/{}", curious.id)).await.expect(204);
    let entry = head.api.get(&format!("/channels/{shared}")).await.expect(200);
    assert_eq!(entry["member"]["role"], "manager", "not the guest who joined earlier");
    let (lawyer, legal) = (owner.hire_into("Legal").await, head.channel("private", &[]).await);
    head.set_rule(&legal, json!({"departments": ["Legal"]})).await;
    head.until_with(&legal, &[&lawyer]).await;
    owner.assign(&lawyer, "Sales").await;
    head.until_with(&legal, &[]).await;
    lawyer.assign(&lawyer, "Legal").await;
    assert_eq!(head.rule(&legal).await["unverified"], 1, "nor back in");
    server.stop().await;
}

#[tokio::test]
async fn a_renamed_department_and_a_deleted_group_remove_nobody_and_a_backup_has_the_rule() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let ([ann], [ben, cy, dee]) = (hire(&owner, "Finance").await, hire(&owner, "").await);
    let old = owner.user_group(json!({"name": "old", "user_ids": [ben.id, dee.id]})).await;
    let duty = owner.user_group(json!({"name": "duty", "user_ids": [cy.id]})).await;
    let channel = owner.channel("private", &[]).await;
    owner.set_rule(&channel, json!({"departments": ["Finance"], "group_ids": [old, duty]})).await;
    owner.until_with(&channel, &[&ann, &ben, &cy, &dee]).await;
    owner.api.put(&format!("/channels/{channel}/members/{}", ann.id), json!({"role": "manager"})).await.expect(200);
    owner.assign(&ann, "Treasury").await;
    owner.api.delete(&format!("/user-groups/{old}")).await.expect(204);
    owner.change_group(&duty, json!({"remove": [cy.id]})).await;
    owner.until_with(&channel, &[&ann, &ben, &dee]).await;
    let rule = owner.rule(&channel).await;
    assert_eq!((&rule["held"], &rule["departments"][0]["missing"]), (&json!(3), &json!(true)));
    server.stop().await;

    let (repository, place) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    back_up(server.data(), repository.path()).await;
    restore(repository.path(), &place.path().join("data")).run().await.json();
    let mut server = Server::prepare(Options::plain().data(&place.path().join("data")));
    server.spawn();
    server.ready().await;
    let owner = Person::from_answer(&server.api(), &log_in(&server.api(), &owner.username, PASSWORD).await.expect(200));
    assert_eq!(owner.rule(&channel).await, rule);
    owner.set_rule(&channel, json!({"departments": ["Treasury"], "group_ids": [duty], "remove": [ben.id]})).await;
    owner.change_group(&duty, json!({"add": [cy.id]})).await;
    owner.until_with(&channel, &[&ann, &cy, &dee]).await;
    assert_eq!(owner.rule(&channel).await["held"], 0);
    owner.set_rule(&channel, json!({})).await;
    assert_eq!(owner.rule(&channel).await["groups"], json!([]));
    owner.until_with(&channel, &[&ann, &cy, &dee]).await;
    server.stop().await;
}
