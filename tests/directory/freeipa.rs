//! The preset for FreeIPA and 389 Directory Server, with a real 389 Directory Server.

use serde_json::{Value, json};

use crate::directory::company::{Corp, Directory, ROOT, SECRET, enter, is_in, me};
use crate::support::people::log_in;

const USERS: &str = "cn=users,cn=accounts";

fn aci(rights: &str, attribute: &str) -> String {
    format!(r#"aci: (targetattr="{attribute}")(version 3.0; acl "test"; {rights} userdn="ldap:///all";)"#)
}

/// One test for both layouts, because creating the server takes most of its time.
#[tokio::test]
async fn the_preset_works_with_389_and_with_the_access_rules_of_freeipa() {
    let corp = Corp::ds389().await;
    let (_server, owner, directory) = corp.chat(json!({"sign_in_group": format!("cn=staff,ou=groups,{ROOT}")})).await;
    let anna = enter(&owner.api, "anna").await;
    assert_eq!(me(&anna).await["display_name"], "李安娜");
    log_in(&owner.api, "otto", SECRET).await.refused(403, "directory_not_allowed");
    for (lock, stays) in [("", true), ("false", true), ("true", false)] {
        corp.set("uid=anna,ou=people", "nsAccountLock", lock);
        assert_eq!(directory.sync().await["trouble"], Value::Null);
        assert_eq!(is_in(&anna).await, stays);
    }
    owner.api.delete(&directory.path("?force=true")).await.expect(204);
    accounts_survive_a_change_of_the_id_attribute(&corp, &owner.api).await;
}

async fn accounts_survive_a_change_of_the_id_attribute(corp: &Corp, api: &crate::support::Api) {
    let body = |id_attribute: &str| {
        let group = format!("cn=ipausers,cn=groups,cn=accounts,{ROOT}");
        corp.body(json!({"base": format!("{USERS},{ROOT}"), "sign_in_group": group, "id_attribute": id_attribute}))
    };
    let test = async |id_attribute| api.post("/admin/directories/test", body(id_attribute)).await.expect(200);
    for id_attribute in ["", "nsUniqueId"] {
        let test = test(id_attribute).await;
        assert_eq!(json!([test["trouble"], test["allowed"]]), json!([null, 1]), "{id_attribute}");
    }
    let rule = |how: &str, aci: String| corp.change(USERS, &format!("modify\n{how}: aci\n{aci}"));
    rule("add", aci("deny (search)", "uid"));
    let trouble = test("").await["trouble"].take();
    assert!(trouble["detail"].as_str().unwrap().contains("a search by uid does not find wei"), "{trouble}");
    rule("delete", aci("deny (search)", "uid"));

    // As release 0.1 set it up, with a service account that may read more.
    rule("add", aci("allow (read, search)", "nsUniqueId"));
    let directory = Directory::add(api, body("nsUniqueId")).await;
    let wei = enter(api, "wei").await;
    directory.put(body("")).await.expect(200);
    assert_eq!(directory.now().await["settings"]["id_attribute"], "ipaUniqueID");
    for _ in 0..2 {
        assert_eq!(directory.sync().await["trouble"], Value::Null);
    }
    assert!(is_in(&wei).await);
    assert_eq!(enter(api, "wei").await.id, wei.id);
}
