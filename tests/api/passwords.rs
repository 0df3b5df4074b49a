//! Every route that takes a user's password asks for the same proofs.

use serde_json::{Value, json};

use crate::support::totp::App;
use crate::support::{Call, Options, PASSWORD, Person, Server, until};

const NEW: &str = "window garden copper rain";

fn credentials(person: &Person, code: Option<&str>) -> Value {
    json!({"username": person.username, "password": PASSWORD, "code": code})
}

fn rescue(person: &Person, code: Option<&str>) -> Value {
    let mut body = credentials(person, code);
    body["force"] = false.into();
    body
}

#[tokio::test]
async fn ones_own_password_takes_the_old_one_and_the_second_factor() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    owner.api.post(&format!("/users/{}/password", owner.id), json!({"password": NEW})).await.refused(403, "forbidden");
    let app = App::enrol(&owner).await;
    let change = async |old: &str, code: Option<&str>| {
        owner.api.post("/me/password", json!({"current_password": old, "new_password": NEW, "code": code})).await
    };
    change(NEW, Some(&app.next_code())).await.refused(403, "login_failed");
    change(PASSWORD, None).await.refused(403, "second_factor_required");
    let used = app.next_code();
    server.api().post("/login", credentials(&owner, Some(&used))).await.expect(200);
    assert_eq!(change(PASSWORD, Some(&used)).await.problem()["code"], "second_factor_wrong");
    change(PASSWORD, Some(&app.recovery_codes[0])).await.expect(204);
    assert_eq!(owner.audited("user.change_password").await[0]["target_id"], owner.id);
    server.stop().await;
}

#[tokio::test]
async fn a_forced_promotion_takes_what_a_sign_in_takes() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (stranger, admin) = (server.api(), owner.invite("admin", &[]).await);
    owner
        .api
        .send(Call::new("PUT", "/api/v1/admin/second-factor").json(&json!({"roles": ["admin"]})).if_match(1))
        .await
        .expect(200);
    stranger.post("/promotion", rescue(&admin, None)).await.refused(403, "second_factor_needed");
    admin
        .api
        .post("/me/password", json!({"current_password": PASSWORD, "new_password": NEW}))
        .await
        .refused(403, "second_factor_needed");

    let app = App::enrol(&admin).await;
    stranger.post("/promotion", rescue(&admin, None)).await.refused(401, "second_factor_required");
    for code in [&app.next_code(), &app.recovery_codes[0]] {
        // A cluster refuses the promotion, but only after the code is used up.
        let status = if server.is_follower() { 409 } else { 200 };
        stranger.post("/promotion", rescue(&admin, Some(code))).await.expect(status);
        assert_eq!(
            stranger.post("/promotion", rescue(&admin, Some(code))).await.problem()["code"],
            "second_factor_wrong"
        );
        assert_eq!(
            stranger.post("/login", credentials(&admin, Some(code))).await.problem()["code"],
            "second_factor_wrong"
        );
    }
    until("the recovery code is used up in the log too", async || owner.audited("second_factor.recover").await.pop())
        .await;

    let temporary = owner.invite("admin", &[]).await;
    owner.api.post(&format!("/users/{}/password", temporary.id), json!({"password": PASSWORD})).await.expect(204);
    stranger.post("/promotion", rescue(&temporary, None)).await.refused(403, "password_change_required");
    server.stop().await;
}
