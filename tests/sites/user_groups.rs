//! Membership rules and user groups work from every site.

use serde_json::json;

use crate::support::sites::Site;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_channel_follows_changes_from_two_separated_sites() {
    let (first, owner, _) = Site::first().await;
    let (ann, ben) = (owner.hire_into("Finance").await, owner.hire_into("Finance").await);
    let (curious, duty) = (owner.hire_into("Sales").await, owner.hire_into("Sales").await);
    let (channel, group) = (owner.channel("private", &[]).await, owner.user_group(json!({"name": "duty"})).await);
    let rule = json!({"departments": ["Finance"], "group_ids": [group]});
    let second = first.linked("Guangzhou").await;
    let there = second.sign_in(&owner).await;
    first.cut(&second).await;
    owner.set_rule(&channel, rule.clone()).await;
    there.set_rule(&channel, rule).await;
    owner.until_with(&channel, &[&ann, &ben]).await;
    there.until_with(&channel, &[&ann, &ben]).await;
    first.dial(&second).await;
    first.sync(&second).await;

    curious.assign(&curious, "Finance").await;
    owner.assign(&ben, "Sales").await;
    owner.change_group(&group, json!({"add": [duty.id]})).await;
    for reader in [&owner, &there] {
        reader.until_with(&channel, &[&ann, &duty]).await;
        assert_eq!(reader.rule(&channel).await["unverified"], 1);
        assert_eq!(reader.say(&channel, "@duty").await["departments"][0]["count"], 1);
        assert_eq!(reader.api.get("/admin/sites/conflicts").await.expect(200)["items"], json!([]));
    }
}
