//! The sign-in rules and the MLPS preset. `replay/sites/security.rs` has the exact periods, and unused accounts.

use serde_json::{Value, json};

use crate::support::people::log_in;
use crate::support::retention::Clock;
use crate::support::{Call, Options, PASSWORD, Server, Ws, until};

fn update(rules: Value) -> Call {
    Call::new("PUT", "/api/v1/admin/sign-in").json(&rules).if_match(1)
}

#[tokio::test]
async fn a_lock_looks_like_a_wrong_password_and_new_passwords_follow_the_rules() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let user = owner.invite("admin", &[]).await;
    owner.api.send(update(json!({"lock_failures": 3}))).await.refused(400, "invalid_body");
    let rules = json!({"lock_failures": 3, "lock_minutes": 30, "password_classes": 3, "password_history": 2});
    user.api.send(update(rules.clone())).await.refused(403, "forbidden");
    owner.api.send(update(rules)).await.expect(200);

    let change = async |old: &str, new: &str| {
        owner.api.post("/me/password", json!({"current_password": old, "new_password": new})).await
    };
    let [first, second, third] = ["Copper rain one", "Copper rain two", "磐信copper2027"];
    change(PASSWORD, "copper rain one").await.refused(422, "password_too_simple");
    change(PASSWORD, first).await.expect(204);
    change(first, second).await.expect(204);
    change(third, first).await.refused(403, "login_failed");
    change(second, first).await.refused(422, "password_reused");
    change(second, third).await.expect(204);
    change(third, first).await.expect(204);

    for _ in 0..3 {
        log_in(&server.api(), &user.username, "wrong").await.refused(401, "login_failed");
    }
    until("the account is locked", async || owner.audited("user.lock").await.pop()).await;
    assert_eq!(owner.api.get("/admin/sign-in").await.expect(200)["locked"][0]["user_id"], user.id);
    user.api.get("/me").await.expect(200);
    server.kill9();
    server.restart().await;
    let refusal = async |name: &str| {
        let mut problem = log_in(&server.api(), name, PASSWORD).await.refused(401, "login_failed");
        problem["request_id"].take();
        problem
    };
    assert_eq!(refusal(&user.username).await, refusal("nobody").await);
    server.command(&["sign-in", "unlock", &user.username]).run().await.expect(0);
    log_in(&server.api(), &user.username, PASSWORD).await.expect(200);
    server.stop().await;
}

#[tokio::test]
async fn admin_networks_follow_the_trusted_proxy_and_never_exclude_the_caller() {
    let (mut server, owner) = Server::start_set_up(Options::plain().config("[server]\nbehind_proxy = true\n")).await;
    let rules = update(json!({"admin_networks": ["127.8.0.0/24"]}));
    owner.api.send(rules.clone()).await.refused(409, "would_lock_out");
    assert_eq!(
        owner.api.send(rules.header("x-forwarded-for", "127.8.0.7")).await.expect(200)["your_address"],
        "127.8.0.7"
    );
    for (forwarded, status) in [("127.8.0.9", 200), ("127.8.1.9", 403), ("127.8.0.9, 127.8.1.9", 403)] {
        owner.api.send(Call::new("GET", "/api/v1/audit").header("x-forwarded-for", forwarded)).await.expect(status);
    }
    let rescue = json!({"username": owner.username, "password": PASSWORD, "force": false});
    for (path, body) in [("/exports", json!({"scope": "public"})), ("/promotion", rescue)] {
        owner.api.post(path, body).await.refused(403, "network_not_allowed");
    }
    owner.say(&owner.channel("public", &[]).await, "the chat works").await;
    let typed =
        server.command(&["sign-in", "set", "--admin-networks", "127.8.0.0/24, 127.9.0.1，127.9.0.2"]).run().await;
    assert!(typed.expect(0).stdout.contains("127.8.0.0/24, 127.9.0.1, 127.9.0.2"), "{}", typed.stdout);
    server.command(&["sign-in", "set", "--any-network"]).run().await.expect(0);
    owner.api.get("/audit").await.expect(200);
    server.stop().await;
}

#[tokio::test]
async fn the_preset_only_tightens_and_reports_what_is_left() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let met = async |action: &str| {
        let report = server.command(&["mlps", action, "--json"]).run().await.json();
        let met = report["checks"].as_array().unwrap().iter().filter(|check| check["state"] == "met");
        let codes = met.map(|check| check["code"].as_str().unwrap());
        // These two depend on where the test runs.
        codes.filter(|code| !["disk_encryption", "redundancy"].contains(code)).collect::<Vec<_>>().join(" ")
    };
    server.command(&["sign-in", "set", "--idle-minutes", "10", "--password-days", "365"]).run().await.expect(0);
    assert_eq!(met("check").await, "idle_timeout");
    let old_log = |folder: &str, year: u32| server.data().join(format!("{folder}/holdfast.{year}-01-01.log"));
    (1800..2000).for_each(|year| std::fs::write(old_log("logs", year), "line").unwrap());
    assert_eq!(
        met("apply").await,
        "password_complexity password_age password_history lockout idle_timeout unused_accounts log_days"
    );
    assert_eq!([1809, 1811].map(|year| old_log("logs/kept", year).exists()), [false, true]);
    let me = owner.api.get("/me").await.expect(200);
    assert_eq!((&me["idle_minutes"], &me["second_factor_needed"]), (&json!(10), &json!(true)));
    crate::support::totp::App::enrol(&owner).await;
    assert!(met("check").await.ends_with("log_days second_factor_admins"));
    server.stop().await;
}

#[tokio::test]
async fn an_idle_session_ends_with_its_websocket_and_an_old_password_must_be_changed() {
    let clock = Clock::new();
    let (mut server, owner) = Server::start_set_up(clock.options(Options::plain())).await;
    owner.api.send(update(json!({"idle_minutes": 30, "password_days": 1}))).await.expect(200);
    let (bot, mut socket) = (owner.bot(&[]).await, Ws::connect(&owner.api).await);
    clock.set(2);
    assert_eq!(owner.api.post("/me/activity", json!({})).await.status, 401);
    socket.closed().await;
    bot.api.get("/channels").await.expect(200);

    let signed_in = log_in(&server.api(), &owner.username, PASSWORD).await.expect(200);
    let api = server.api().with_token(signed_in["token"].as_str().unwrap());
    assert_eq!(signed_in["user"]["must_change_password"], true);
    assert_eq!(api.get("/me").await.expect(200)["password_expired"], true);
    api.get("/channels").await.refused(403, "password_change_required");
    for (new, status) in [(PASSWORD, 422), ("window garden copper rain", 204)] {
        api.post("/me/password", json!({"current_password": PASSWORD, "new_password": new})).await.expect(status);
    }
    api.get("/channels").await.expect(200);
    server.stop().await;
}
