//! What is Active Directory's own, with a domain controller.

use serde_json::json;

use crate::directory::company::{Corp, Directory, ROOT, SECRET, enter, is_in, me};
use crate::support::Api;
use crate::support::people::log_in;

/// A domain controller has fixed ports, so the test runs itself again in a network of its own.
fn is_in_own_network(test: &str) -> bool {
    if std::env::var_os("OWN_NETWORK").is_some() {
        return true;
    }
    let unshare = || std::process::Command::new("unshare");
    if unshare().args(["-n", "true"]).status().is_ok_and(|status| status.success()) {
        let mut again = unshare();
        again.args(["-n", "sh", "-c", "ip link set lo up && OWN_NETWORK=1 exec \"$0\" --exact --nocapture \"$1\""]);
        let done = again
            .arg(std::env::current_exe().unwrap())
            .arg(format!("directory::{test}"))
            .stderr(std::process::Stdio::inherit())
            .output()
            .unwrap();
        assert!(String::from_utf8_lossy(&done.stdout).contains("ok. 1 passed"));
    } else {
        panic!("only root makes a network namespace");
    }
    false
}

async fn domain() -> Corp {
    let corp = Corp::samba().await;
    let password = format!("\"{SECRET}\"").encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<_>>();
    let password = data_encoding::BASE64.encode(&password);
    for (cn, name) in [("chat", "chat"), ("张\\, 伟", "zhang.wei"), ("li", "li.na")] {
        let account = format!("sAMAccountName: {name}\nuserPrincipalName: {name}@mail.test\nuserAccountControl: 512");
        corp.change(
            &format!("CN={cn},CN=Users"),
            &format!("add\nobjectClass: user\n{account}\nunicodePwd:: {password}"),
        );
    }
    for (group, member) in [("oncall", "张\\, 伟"), ("ops", "oncall")] {
        corp.change(
            &format!("CN={group},CN=Users"),
            &format!("add\nobjectClass: group\nmember: CN={member},CN=Users,{ROOT}"),
        );
    }
    corp.change("OU=Away", "add\nobjectClass: organizationalUnit");
    corp.set("", "lockoutThreshold", "3");
    corp
}

#[tokio::test]
async fn people_of_a_domain_come_and_go() {
    if !is_in_own_network("domain::people_of_a_domain_come_and_go") {
        return;
    }
    let (corp, entry) = (domain().await, "CN=张\\, 伟,CN=Users");
    let groups = json!([{"group": format!("cn=ops,cn=users,{ROOT}"), "role": "auditor"}]);
    let (_server, owner, directory) =
        corp.chat(json!({"sign_in_group": format!("CN=Domain Users,CN=Users,{ROOT}"), "groups": groups})).await;
    let (api, zhang) = (&owner.api, enter(&owner.api, "CORP\\Zhang.Wei").await);
    for _ in 0..3 {
        let user = me(&zhang).await;
        assert_eq!(json!([user["display_name"], user["role"]]), json!(["张, 伟", "auditor"]));
        assert_eq!(directory.sync().await["trouble"], json!(null));
    }
    crate::directory::accounts::time_sign_ins(api, "zhang.wei@mail.test").await;
    for (attribute, bad, good, code) in [
        ("userAccountControl", "514", "512", "user_disabled"),
        ("accountExpires", "132000000000000000", "0", "user_disabled"),
        ("pwdLastSet", "0", "-1", "password_expired"),
    ] {
        let signed_in = enter(api, "zhang.wei").await;
        corp.set(entry, attribute, bad);
        log_in(api, "zhang.wei", SECRET).await.refused(403, code);
        directory.sync().await;
        assert_eq!(is_in(&signed_in).await, code == "password_expired");
        corp.set(entry, attribute, good);
    }
    corp.set(entry, "sAMAccountName", "wang.wei");
    corp.change(entry, &format!("modrdn\nnewrdn: CN=wang\ndeleteoldrdn: 1\nnewsuperior: OU=Away,{ROOT}"));
    directory.sync().await;
    assert_eq!(directory.sync().await["moved"], json!(["wang.wei"]));
    // From the top, where referrals come along; and by StartTLS.
    directory.put(corp.body(json!({"base": ROOT, "urls": ["ldap://127.0.0.1"]}))).await.expect(200);
    assert_eq!(enter(api, "wang.wei").await.id, zhang.id);

    let li = enter(api, "li.na").await;
    only_others_lock_an_account(&corp, api).await;
    directory.sync().await;
    assert!(is_in(&li).await, "a lock passes");
    a_hidden_status_is_reported(&corp, &directory).await;
}

async fn a_hidden_status_is_reported(corp: &Corp, directory: &Directory) {
    let test = async || directory.api.post("/admin/directories/test", corp.body(json!({}))).await.expect(200);
    assert_eq!(test().await["warnings"], json!([]));
    // Denies authenticated users the reading of userAccountControl.
    let mut deny = std::process::Command::new("/usr/bin/python3");
    deny.args(["/usr/bin/samba-tool", "dsacl", "set", "--sddl=(OD;;RP;bf967a68-0de6-11d0-a285-00aa003049e2;;AU)"]);
    deny.arg(format!("--objectdn=CN=li,CN=Users,{ROOT}")).arg("-H").arg(corp.file("private/sam.ldb"));
    let done = deny.arg("-s").arg(corp.file("etc/smb.conf")).output().unwrap();
    assert!(done.status.success(), "{done:?}");
    for report in [test().await, directory.sync().await] {
        assert_eq!(json!([report["trouble"], report["warnings"][0]["code"]]), json!([null, "status_unreadable"]));
    }
    assert_eq!(directory.alarms().await, ["directory_status_hidden"]);
}

async fn only_others_lock_an_account(corp: &Corp, api: &Api) {
    let at_the_desk = |password| corp.tool("ldapmodify", ("li.na@corp.test", password), "");
    assert!(!at_the_desk("wrong"));
    let answers = futures_util::future::join_all((0..10).map(|_| log_in(api, "li.na", "wrong"))).await;
    assert_eq!(answers.iter().filter(|answer| answer.status == 401).count(), 1, "the try at the desk counts too");
    assert!(at_the_desk(SECRET));
    (0..3)
        .for_each(|_| assert!(!corp.tool("ldapmodify", ("wang.wei@corp.test", "wrong"), "") && !at_the_desk("wrong")));
    log_in(api, "wang.wei", SECRET).await.refused(429, "directory_locked");
}
