//! An OpenID provider with accounts from LDAP or from an import, and a link that is taken back.

use serde_json::{Value, json};

use crate::directory::company::{Corp, Directory, SECRET, column, enter, group, is_in, me};
use crate::directory::factor::Phone;
use crate::directory::provider::{BACK, finish, visit};
use crate::support::imports::{Mattermost, post};
use crate::support::people::log_in;
use crate::support::{Options, Person, Server};

#[tokio::test]
async fn a_provider_signs_in_the_accounts_of_its_directory_and_no_others() {
    let (corp, portal) = (Corp::openldap(0).await, Corp::provider(BACK).await);
    let rules = json!({"sign_in_group": group("staff"), "groups": [{"group": group("ops"), "role": "auditor"}]});
    let (_server, owner, directory) = corp.chat(rules).await;
    let (api, settings) = (&owner.api, |accounts: Value| {
        portal.body(json!({"name": "Portal", "domains": ["corp.test"], "accounts": accounts}))
    });
    let provider = Directory::add(api, settings(Value::Null)).await;
    let sign_in = async |name: &str| finish(api, visit(&portal, &provider, name).await).await;
    let earlier = Person::from_answer(api, &sign_in("li.na").await.expect(200));
    provider.put(settings(json!({"directory_id": directory.id}))).await.expect(200);
    assert_eq!(sign_in("li.na").await.expect(200)["user"]["id"], earlier.id);
    assert_eq!(
        column(&api.post(&directory.path("/links"), json!({})).await.expect(200)["items"], "account"),
        ["li.na"]
    );
    assert_eq!(
        (sign_in("li.na").await.expect(200)["user"]["id"].take(), enter(api, "li.na").await.id),
        (json!(earlier.id), earlier.id)
    );

    let zhang = Person::from_answer(api, &sign_in("zhang.wei@CORP.TEST").await.expect(200));
    assert_eq!(me(&zhang).await["role"], "auditor");
    for name in ["zhang.wei@other.test", "outsider", "*", &owner.username] {
        sign_in(name).await.refused(403, "directory_not_allowed");
    }
    api.delete(&directory.path("?force=true")).await.refused(409, "directory_in_use");

    let phone = Phone::enrol(&zhang).await;
    sign_in("zhang.wei").await.refused(401, "second_factor_required");
    let mut again = visit(&portal, &provider, "zhang.wei").await;
    again["second_factor"] = phone.recovery(0).into();
    finish(api, again).await.expect(200);
    provider
        .put(settings(json!({"directory_id": directory.id, "passwords_off": true, "checks_second_factor": true})))
        .await
        .expect(200);
    sign_in("zhang.wei").await.expect(200);
    log_in(&api.anonymous(), "li.na", SECRET).await.refused(401, "login_failed");
    owner.log_in_again().await;

    drop(corp);
    sign_in("zhang.wei").await.refused(503, "directory_unavailable");
    assert!(is_in(&zhang).await);
}

fn export() -> Mattermost {
    let user = |export: Mattermost, (name, email): (&str, &str)| {
        export.user(name, &["hall"], json!({"email": email})).direct(&[name, name], post(name, 1, name, json!({})))
    };
    [("nana", "na.li@corp.test"), ("wei", "wei@home.test"), ("one", "team@corp.test"), ("two", "team@corp.test")]
        .into_iter()
        .fold(Mattermost::new(), user)
}

async fn note(person: &Person) -> Vec<String> {
    person.bodies(&person.conversation("").await).await
}

#[tokio::test]
async fn an_imported_account_waits_for_the_first_sign_in_with_its_verified_address() {
    let portal = Corp::provider(BACK).await;
    let (server, owner, provider) = portal.chat(json!({})).await;
    server.import(&export(), &[]).await;
    let (api, link) =
        (&owner.api, async |body: Value| owner.api.post(&provider.path("/links"), body).await.expect(200));
    let sign_in = async |login: &str| finish(api, visit(&portal, &provider, login).await).await;
    sign_in("li/1/na.li@corp.test").await.refused(409, "directory_email_taken");
    let file = data_encoding::BASE64.encode(b"E-mail,Account\nwei.zhang@corp.test,wei\n");
    assert_eq!(column(&link(json!({"file": file})).await["items"], "account"), ["wei"]);
    let done = link(json!({"by_email": true})).await;
    assert_eq!(
        (column(&done["items"], "account"), column(&done["doubtful"], "doubt")),
        (vec!["nana".to_owned()], vec!["shared_email".to_owned()])
    );

    sign_in("eve/2/na.li@corp.test!").await.refused(409, "directory_email_taken");
    for (login, name) in
        [("li/1/Na.Li@corp.test", "nana"), ("zhang/3/wei.zhang@corp.test", "wei"), ("li/1/new@corp.test", "nana")]
    {
        assert_eq!(note(&Person::from_answer(api, &sign_in(login).await.expect(200))).await, [name]);
    }
    // The address has served once.
    let other = Person::from_answer(api, &sign_in("successor/4/na.li@corp.test").await.expect(200));
    assert!(!other.conversations().await.contains_key(""));

    sign_in("cy/5/team@corp.test").await.refused(409, "directory_email_taken");
    link(json!({"pairs": [{"person": "5", "account": ""}]})).await;
    assert_eq!(sign_in("cy/5/team@corp.test").await.expect(200)["user"]["username"], "cy");
}

#[tokio::test]
async fn a_wrong_link_is_taken_back_with_all_that_it_gave() {
    let corp = Corp::openldap(0).await;
    let (server, owner) = Server::start_set_up(Options::plain()).await;
    let ops = owner.channel("private", &[]).await;
    let rules = json!({"groups": [{"group": group("ops"), "role": "admin", "channel_ids": [ops]}]});
    let directory = Directory::add(&owner.api, corp.body(rules)).await;
    server.import(&export(), &[]).await;
    let run = async |arguments: &[&str]| {
        server.command(&[&["directory"], arguments].concat()).run().await.expect(0);
        directory.sync().await;
    };
    run(&["link", "Corp", "--person", "zhang.wei", "--account", "nana"]).await;
    let wrong = enter(&owner.api, "zhang.wei").await;
    Phone::enrol(&wrong).await;
    let webhooks = format!("/channels/{}/webhooks", wrong.channel("private", &[]).await);
    wrong.api.post(&webhooks, json!({"name": "Build"})).await.expect(201);
    run(&["unlink", "zhang.wei", "--undo"]).await;
    assert!(!is_in(&wrong).await);
    let account = owner.api.get(&format!("/users/{}", wrong.id)).await.expect(200);
    assert_eq!([&account["username"], &account["display_name"]], ["nana"; 2]);
    assert_ne!(enter(&owner.api, "zhang.wei").await.id, wrong.id);

    corp.set("uid=li.na,ou=people", "mail", "na.li@corp.test");
    run(&["link", "Corp", "--by-email"]).await;
    let right = enter(&owner.api, "li.na").await;
    assert_eq!((note(&right).await, me(&right).await["role"].take()), (vec!["nana".to_owned()], json!("member")));
    right.api.get(&format!("/channels/{ops}/messages")).await.expect(404);
    assert_eq!(right.api.get(&webhooks).await.expect(200)["items"][0]["ended"], true);

    let list = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&list, "username,email\nwzhang,wei@home.test\n").unwrap();
    let refused = server.command(&["user", "import", crate::support::sites::text(list.path()), "--json"]).run().await;
    assert!(refused.expect(1).stdout.contains("email_taken"), "{refused:?}");
}

#[tokio::test]
async fn an_address_that_changed_hands_opens_no_account() {
    let portal = Corp::provider(BACK).await;
    let (server, owner, provider) = portal.chat(json!({})).await;
    let with = |address: &str| {
        let export = Mattermost::new().user("wei", &["hall"], json!({"email": address}));
        export.direct(&["wei", "wei"], post("wei", 1, "note", json!({})))
    };
    server.import(&with("wei@corp.test"), &[]).await;
    let link = async |body: Value| owner.api.post(&provider.path("/links"), body).await.expect(200);
    let file = data_encoding::BASE64.encode(b"person,account\nwei@corp.test,wei\n");
    assert_eq!(column(&link(json!({"file": file})).await["problems"], "code"), ["address_as_subject"]);
    link(json!({"by_email": true})).await;
    server.import(&with("wei.zhang@corp.test"), &["--match", "wei=wei"]).await;
    assert_eq!(column(&link(json!({"by_email": true})).await["items"], "account_email"), ["wei.zhang@corp.test"]);
    let answer = finish(&owner.api, visit(&portal, &provider, "liu/1/wei@corp.test").await).await.expect(200);
    assert!(!Person::from_answer(&owner.api, &answer).conversations().await.contains_key(""));
}

#[tokio::test]
async fn an_address_that_a_leaver_also_has_needs_a_decision() {
    let (corp, portal) = (Corp::openldap(0).await, Corp::provider(BACK).await);
    let (server, owner, directory) = corp.chat(json!({"disabled_filter": "(employeeType=left)"})).await;
    server.import(&export(), &[]).await;
    for uid in ["li.na", "zhang.wei"] {
        corp.set(&format!("uid={uid},ou=people"), "mail", "na.li@corp.test");
    }
    corp.set("uid=li.na,ou=people", "employeeType", "left");
    let done = owner.api.post(&directory.path("/links"), json!({"by_email": true})).await.expect(200);
    assert_eq!((&done["items"], column(&done["doubtful"], "doubt")), (&json!([]), vec!["shared_email".to_owned()]));
    let accounts = json!({"directory_id": directory.id, "claim": "email", "attribute": "mail"});
    let provider = Directory::add(&owner.api, portal.body(json!({"name": "Portal", "accounts": accounts}))).await;
    finish(&owner.api, visit(&portal, &provider, "li.na/1/na.li@corp.test").await)
        .await
        .refused(403, "provider_refused");
}
