//! Channels follow LDAP groups and departments, but never an empty or failed answer.

use serde_json::json;

use crate::directory::company::{Corp, ROOT, enter, group};

const ONCALL: &str = "cn=oncall,ou=groups";

#[tokio::test]
async fn a_channel_follows_a_directory_group_unless_the_answer_is_empty_or_fails() {
    let corp = Corp::openldap(0).await;
    let (_server, owner, directory) = corp.chat(json!({})).await;
    let (zhang, li) = (enter(&owner.api, "zhang.wei").await, enter(&owner.api, "li.na").await);
    let linked = json!({"name": "ops", "directory_id": directory.id, "directory_group": group("ops")});
    let (id, channel) = (owner.user_group(linked).await, owner.channel("private", &[]).await);
    owner.set_rule(&channel, json!({"group_ids": [id]})).await;
    owner.until_with(&channel, &[&zhang]).await;
    owner.api.patch(&format!("/user-groups/{id}"), 1, json!({"add": [li.id]})).await.refused(409, "user_group_synced");
    let after_sync = async || {
        directory.sync().await;
        let listed = owner.api.get("/user-groups").await.expect(200)["items"][0].take();
        json!([listed["count"], listed["synced"]])
    };

    corp.set(ONCALL, "member", &format!("uid=nobody,{ROOT}"));
    assert_eq!(after_sync().await, json!([1, false]), "empty");
    corp.set(ONCALL, "member", &format!("uid=li.na,ou=people,{ROOT}"));
    corp.change("cn=ops,ou=groups", "modrdn\nnewrdn: cn=sre\ndeleteoldrdn: 1");
    assert_eq!(after_sync().await, json!([1, true]), "renamed");
    owner.until_with(&channel, &[&li]).await;
    corp.change("cn=sre,ou=groups", "delete");
    assert_eq!(after_sync().await, json!([1, false]), "missing");
    drop(corp);
    assert_eq!(after_sync().await, json!([1, false]), "unreachable");
    owner.until_with(&channel, &[&li]).await;
}

#[tokio::test]
async fn an_empty_department_attribute_and_a_mass_move_wait_for_a_manager() {
    let corp = Corp::openldap(0).await;
    let assign = |number: usize, department| corp.set(&format!("uid=f{number},ou=people"), "ou", department);
    let (_server, owner, directory) = corp.chat(json!({})).await;
    let mut people = Vec::new();
    for number in 0..8 {
        corp.hire(&format!("f{number}"));
        assign(number, "Finance");
        people.push(enter(&owner.api, &format!("f{number}")).await);
    }
    let (people, channel) = (Vec::from_iter(&people), owner.channel("private", &[]).await);
    owner.set_rule(&channel, json!({"departments": ["Finance"]})).await;
    owner.until_with(&channel, &people).await;
    assign(0, "Sales");
    assign(1, "");
    directory.sync().await;
    owner.until_with(&channel, &people[1..]).await;
    assert_eq!(owner.rule(&channel).await["held"], 1);
    (1..7).for_each(|number| assign(number, "Treasury"));
    directory.sync().await;
    assert_eq!(owner.rule(&channel).await["held"], 6);
    owner.set_rule(&channel, json!({"departments": ["Finance"], "remove": [people[1].id]})).await;
    assign(0, "Finance");
    directory.sync().await;
    owner.until_with(&channel, &[&people[..1], &people[2..]].concat()).await;
    assign(0, "Accounts");
    assign(7, "Accounts");
    directory.sync().await;
    assert_eq!(owner.rule(&channel).await["held"], 2, "a small department is renamed");
}
