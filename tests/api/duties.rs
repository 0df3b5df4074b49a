//! The separation of duties: who may use which route, and what needs a second person.

use holdfast_api::admin_access::table::classify;
use serde_json::{Value, json};

use super::routes::{Places, Route, Who, all, operations};
use crate::support::totp::App;
use crate::support::{Answer, Call, Options, PASSWORD, Person, Server};

/// `POST /exports` is for every user; its rule checks the duty by the scope.
fn admin_routes() -> impl Iterator<Item = Route> {
    all().into_iter().filter(|route| route.who >= Who::Auditor && route.path != "/exports")
}

#[test]
fn every_admin_route_belongs_to_a_duty() {
    let document = serde_json::to_value(holdfast::api::openapi()).unwrap();
    let described = operations(&document).into_iter().map(|(_, path, _)| path.replace("/api/v1", ""));
    let paths =
        described.filter(|path| path.starts_with("/admin/")).chain(admin_routes().map(|route| route.path.to_owned()));
    assert_eq!(paths.filter(|path| classify(path).is_none()).collect::<Vec<_>>(), [""; 0]);
    assert_eq!(classify("/admin/backups-of-tomorrow"), None);
}

/// A server with separation on, its owner, and the holders of system, security, audit and compliance.
async fn separated() -> (Server, Person, [Person; 4]) {
    let (server, owner) = Server::start_set_up(Options::plain()).await;
    owner.api.put("/admin/duties/separation", json!({"on": true})).await.refused(409, "duty_vacant");
    owner
        .api
        .put(&format!("/admin/duties/holders/{}", owner.id), json!({"duty": "system"}))
        .await
        .refused(409, "duty_unsuitable");
    let holder = async |duty: &str| {
        let person =
            server.independent_user(&format!("{duty}1"), if duty == "audit" { "auditor" } else { "admin" }).await;
        server.command(&["duty", "assign", &person.username, duty]).run().await.expect(0);
        person
    };
    let holders = [holder("system").await, holder("security").await, holder("audit").await, holder("compliance").await];
    owner.api.put("/admin/duties/separation", json!({"on": true})).await.expect(200);
    (server, owner, holders)
}

async fn decide(by: &Person, approval: &Value) -> Answer {
    by.api
        .post(&format!("/admin/approvals/{}/decision", approval["id"].as_str().unwrap()), json!({"approve": true}))
        .await
}

/// Has a request approved that is refused before. Returns it.
async fn approved(by: &Person, approver: &Person, method: &str, path: &str, body: Value) -> Call {
    let request = json!({"method": method, "path": path, "body": body, "reason": "Ticket 7"});
    let approval = by.api.post("/admin/duties/requests", request).await.expect(201);
    let call = Call::new(method, &format!("/api/v1{path}")).json(&body);
    by.api.send(call.clone()).await.refused(403, "second_person_required");
    assert_eq!(decide(by, &approval).await.status, 403);
    decide(approver, &approval).await.expect(200);
    call
}

#[tokio::test]
async fn each_duty_has_its_routes_and_an_admin_without_one_has_none() {
    let (mut server, owner, [system, security, audit, officer]) = separated().await;
    let (places, plain) = (Places::make(&security).await, server.independent_admin().await);
    for route in admin_routes() {
        plain.api.send(places.call(&route)).await.refused(403, "duty_required");
    }
    for (path, expected) in [
        ("/admin/overview", [200, 200, 200, 200, 200]),
        ("/admin/backups", [200, 200, 403, 200, 403]),
        ("/admin/sign-in", [200, 403, 200, 200, 403]),
        ("/audit", [403, 403, 403, 200, 403]),
    ] {
        for (person, status) in [&owner, &system, &security, &audit, &officer].into_iter().zip(expected) {
            person.api.get(path).await.expect(status);
        }
    }
    for (by, of, status) in [(&system, &system, 200), (&system, &places.victim, 403), (&security, &places.victim, 200)]
    {
        by.api.patch(&format!("/users/{}/card", of.id), 1, json!({"department": "Board"})).await.expect(status);
    }
    owner.api.post("/invites", json!({"role": "admin"})).await.refused(403, "second_person_required");
    let reissue = json!({"file": "", "name": "staff.csv", "role": "member", "existing": "new_password", "dry_run": false, "channel_ids": []});
    security.api.post("/admin/people/import/job", reissue).await.refused(403, "forbidden");

    let export = json!({"subject": "export", "reason": "Case 7"});
    let request = officer.api.post("/admin/approvals", export.clone()).await.expect(201);
    for person in [&owner, &system] {
        person.api.post("/exports", json!({"scope": "public"})).await.refused(403, "duty_required");
        person.api.post("/admin/approvals", export.clone()).await.refused(403, "duty_required");
        assert_eq!(person.api.get("/admin/approvals").await.expect(200)["items"], json!([]));
        decide(person, &request).await.refused(404, "approval_not_found");
    }
    decide(&security, &request).await.expect(200);
    officer.api.post("/exports", json!({"scope": "everything", "approval_id": request["id"]})).await.expect(202);

    owner.log_in_again().await.api.post("/logout", json!({})).await.expect(204);
    owner.api.post("/logout", json!({})).await.expect(204);
    assert_eq!(audit.finding("owner_signed_in").await.unwrap()["names"], json!([owner.username]));
    let report = audit.api.get("/admin/mlps").await.expect(200);
    let mut checks = report["checks"].as_array().unwrap().iter();
    assert!(checks.any(|check| check["code"] == "second_person" && check["state"] == "met"), "{report}");
    server.command(&["user", "disable", &security.username]).run().await.expect(0);
    assert_eq!(audit.finding("duty_vacant").await.unwrap()["names"], json!(["security"]));
    server.command(&["duty", "off"]).run().await.expect(0);
    plain.api.get("/audit").await.expect(200);
    server.stop().await;
}

#[tokio::test]
async fn an_approval_allows_one_exact_change_and_never_the_takeover_of_a_holder() {
    let (mut server, owner, [system, security, audit, _]) = separated().await;
    let (member, password) = (security.invite("member", &[]).await, json!({"password": PASSWORD}));
    let path = format!("/users/{}/password", member.id);
    let reset = approved(&security, &system, "POST", &path, password.clone()).await;
    owner.api.send(reset.clone()).await.refused(403, "second_person_required");
    security.api.post(&path, json!({"password": "short"})).await.refused(422, "password_too_short");
    security.api.send(reset.clone()).await.expect(204);
    security.api.send(reset).await.refused(403, "second_person_required");
    for list in ["/admin/approvals", "/audit"] {
        let text = audit.api.get(list).await.text();
        assert!(text.contains(&path) && !text.contains(PASSWORD), "{text}");
    }

    App::enrol(&audit).await;
    let account = format!("/users/{}", audit.id);
    for (by, method, part, body) in
        [(&owner, "POST", "password", password), (&security, "DELETE", "second-factor", json!({}))]
    {
        let call = approved(by, &system, method, &format!("{account}/{part}"), body).await;
        by.api.send(call).await.refused(403, "duty_holder_protected");
    }
    let version = security.api.get(&account).await.expect(200)["version"].take();
    for change in [json!({"role": "bot"}), json!({"disabled": true})] {
        security.api.patch(&account, &version, change).await.refused(403, "duty_holder_protected");
    }
    let erasure = server.command(&["retention", "erase", &audit.username, "--reason", "Ticket 8"]).run().await;
    assert!(erasure.expect(1).stderr.contains("duty"), "{}", erasure.stderr);
    let removal =
        approved(&security, &system, "PUT", &format!("/admin/duties/holders/{}", audit.id), json!({"duty": null}))
            .await;
    security.api.send(removal).await.refused(409, "duty_vacant");

    approved(&security, &system, "PUT", "/admin/duties/separation", json!({"on": true})).await;
    let off = approved(&security, &system, "PUT", "/admin/duties/separation", json!({"on": false})).await;
    assert_eq!(security.api.send(off).await.expect(200)["separation"], false);
    server.stop().await;
}
