//! Entries that are valid but unusual: sign-in, sync and the test must agree on them.

use serde_json::{Value, json};

use crate::directory::company::{Corp, ROOT, SECRET, enter, group, is_in, me};
use crate::support::people::log_in;

#[tokio::test]
async fn a_member_stays_one_under_another_spelling_an_alias_or_a_moved_group() {
    let corp = Corp::openldap(0).await;
    let person = format!("add\nobjectClass: inetOrgPerson\nsn: Li\nuid: zoe\nuid: a.zoe\nuserPassword: {SECRET}");
    corp.change("cn=Zoe Li,ou=people", &person);
    corp.change("cn=oncall,ou=groups", &format!("modify\nadd: member\nmember: cn=Zoe  Li,ou=people,{ROOT}"));
    let groups = json!([{"group": group("ops"), "role": "admin"}]);
    let (_server, owner, directory) = corp.chat(json!({"sign_in_group": group("staff"), "groups": groups})).await;
    let zoe = enter(&owner.api, "a.zoe").await;
    let stays = async || {
        for _ in 0..2 {
            assert_eq!(directory.sync().await["trouble"], Value::Null);
        }
        let user = me(&zoe).await;
        assert_eq!(json!([user["username"], user["role"]]), json!(["zoe", "admin"]));
    };
    stays().await;

    corp.change(
        "cn=staff,ou=groups",
        &format!("modrdn\nnewrdn: cn=everyone\ndeleteoldrdn: 1\nnewsuperior: ou=former,{ROOT}"),
    );
    stays().await;
    assert_eq!(directory.now().await["settings"]["sign_in_group"], format!("cn=everyone,ou=former,{ROOT}"));
    enter(&owner.api, "li.na").await;

    corp.change("cn=everyone,ou=former", "delete");
    corp.change(
        "cn=everyone,ou=groups",
        &format!("add\nobjectClass: groupOfNames\nmember: uid=outsider,ou=people,{ROOT}"),
    );
    assert_eq!(directory.sync().await["trouble"]["code"], "group_missing");
    log_in(&owner.api, "outsider", SECRET).await.refused(403, "directory_not_allowed");
}

#[tokio::test]
async fn the_primary_posix_group_counts_and_a_group_of_nobody_fails_the_test() {
    let corp = Corp::openldap(0).await;
    let posix = "modify\nadd: objectClass\nobjectClass: extensibleObject\n-\nadd: gidNumber\ngidNumber: 100";
    corp.change("uid=li.na,ou=people", posix);
    corp.change("cn=users,ou=groups", "add\nobjectClass: posixGroup\ngidNumber: 100\nmemberUid: zhang.wei");
    corp.change("cn=empty,ou=groups", "add\nobjectClass: posixGroup\ngidNumber: 101");
    let settings = |name| json!({"groups_filter": "objectClass=posixGroup", "member_attribute": "memberUid", "sign_in_group": group(name)});
    let (_server, owner, directory) = corp.chat(settings("users")).await;
    for (name, expected) in [("users", json!([2, null])), ("empty", json!([0, "nobody"]))] {
        let test = owner.api.post("/admin/directories/test", corp.body(settings(name))).await.expect(200);
        assert_eq!(json!([test["allowed"], test["trouble"]["code"]]), expected);
    }
    let li = enter(&owner.api, "li.na").await;
    directory.sync().await;
    directory.sync().await;
    assert!(is_in(&li).await);
    log_in(&owner.api, "outsider", SECRET).await.refused(403, "directory_not_allowed");
}
