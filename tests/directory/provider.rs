//! OpenID Connect, with `curl` as the browser.

use serde_json::{Value, json};

use crate::directory::company::{Corp, Directory, SECRET, column, me};
use crate::support::{Answer, Api, Call, Person, unique};

pub(crate) const BACK: &str = "https://chat.example.lan/login/oidc";

/// Signs in at the provider, and gives what the page would send afterwards.
pub(crate) async fn visit(corp: &Corp, directory: &Directory, name: &str) -> Value {
    let start = json!({"provider_id": directory.id, "redirect_uri": BACK});
    let start = directory.api.anonymous().post("/login/oidc/start", start).await.expect(200);
    let cookies = corp.file(&unique("cookies"));
    let next = |url: &str| {
        let mut curl = std::process::Command::new("curl");
        curl.args(["-sS", "--noproxy", "*", "-o", "/dev/null", "-w", "%{redirect_url}", url, "--cacert"])
            .arg(corp.file("ca.pem"));
        String::from_utf8(curl.arg("-b").arg(&cookies).arg("-c").arg(&cookies).output().unwrap().stdout).unwrap()
    };
    let back = next(&next(&format!("{}?login={name}", next(start["url"].as_str().unwrap()))));
    let came: Value = url::Url::parse(&back).unwrap().query_pairs().into_owned().collect();
    assert_eq!(came["state"], start["state"]);
    json!({
        "provider_id": directory.id, "redirect_uri": BACK, "code": came["code"], "iss": came["iss"],
        "verifier": start["verifier"], "nonce": start["nonce"],
    })
}

pub(crate) async fn finish(api: &Api, came: Value) -> Answer {
    api.anonymous().post("/login/oidc", came).await
}

#[tokio::test]
async fn only_issuer_and_subject_say_who_somebody_is() {
    let corp = Corp::provider(BACK).await;
    let (_server, owner, directory) =
        corp.chat(json!({"sign_in_group": "staff", "groups": [{"group": "ops", "role": "auditor"}]})).await;
    let api = &owner.api;
    assert_eq!(
        api.get("/server").await.expect(200)["sign_in_providers"],
        json!([{"id": directory.id, "name": "Corp"}])
    );
    api.send(Call::new("PUT", "/api/v1/admin/second-factor").if_match(1).json(&json!({"roles": ["auditor"]})))
        .await
        .expect(200);
    let sign_in = async |name: &str| finish(api, visit(&corp, &directory, name).await).await;
    let first = sign_in("zhang.wei/7").await.expect(200);
    assert_eq!(json!([first["user"]["display_name"], first["user"]["role"]]), json!(["张伟", "auditor"]));
    assert_eq!(first["session"]["expires_ms"], first["session"]["created_ms"].as_u64().unwrap() + 86_400_000);
    let zhang = Person::from_answer(api, &first);
    zhang.api.get("/channels").await.expect(200);
    assert_ne!(sign_in("li.na").await.expect(200)["user"]["id"], zhang.id, "although they have one mail address");
    sign_in("zhang.wei/8").await.refused(409, "directory_name_taken");
    sign_in("outsider").await.refused(403, "directory_not_allowed");
    sign_in("wang.wei/7").await.expect(200);
    let renamed = me(&zhang).await;
    assert_eq!(json!([renamed["username"], renamed["role"]]), json!(["wang.wei", "member"]));
    let local = owner.invite("member", &[]).await;
    api.post(&directory.path("/links"), json!({"pairs": [{"person": "8", "account": local.username}]}))
        .await
        .expect(200);
    assert_eq!(sign_in("zhang.wei/8").await.expect(200)["user"]["id"], local.id);
}

#[tokio::test]
async fn a_token_that_is_not_for_this_sign_in_is_refused() {
    let corp = Corp::provider(BACK).await;
    let (_server, owner, directory) = corp.chat(json!({"account": "chat-ES256"})).await;
    let (api, came) = (&owner.api, visit(&corp, &directory, "li.na").await);
    finish(api, came.clone()).await.expect(200);
    finish(api, came).await.refused(403, "provider_refused");
    for (settings, code) in [
        (json!({"urls": [format!("https://127.0.0.1:{}/", corp.port)]}), json!("issuer_differs")),
        (json!({"account": "unknown"}), json!("account_refused")),
        (json!({"ca_pem": ""}), json!("certificate")),
        (json!({}), json!(null)),
    ] {
        directory.put(corp.body(settings)).await.expect(200);
        assert_eq!(directory.sync().await["trouble"]["code"], code);
    }
    let spoiled = async |how: &str| {
        std::fs::write(corp.file("spoil"), how).unwrap();
        finish(api, visit(&corp, &directory, "li.na").await).await
    };
    spoiled("minutes").await.expect(200);
    for (how, says) in [
        ("none", "signature"),
        ("hs256", "signature"),
        ("claims", "signature"),
        ("audience", "another client"),
        ("issuer", "another issuer"),
        ("nonce", "another sign-in"),
        ("subject", "somebody else"),
        ("yesterday", "clocks"),
        ("tomorrow", "clocks"),
    ] {
        let problem = spoiled(how).await.refused(403, "provider_refused");
        assert!(problem["detail"].as_str().unwrap().contains(says), "{how}: {problem}");
    }
    let came = visit(&corp, &directory, "li.na").await;
    drop(corp);
    finish(api, came).await.refused(503, "directory_unavailable");
}

#[tokio::test]
async fn every_common_signature_and_thousands_of_groups_are_accepted() {
    let corp = Corp::provider(BACK).await;
    let (_server, owner, directory) = corp.chat(json!({"sign_in_group": "staff"})).await;
    finish(&owner.api, visit(&corp, &directory, "joiner").await).await.expect(200);
    for algorithm in ["RS384", "RS512", "PS256", "PS384", "PS512", "ES384", "ES512", "EdDSA"] {
        directory.put(corp.body(json!({"account": format!("chat-{algorithm}")}))).await.expect(200);
        finish(&owner.api, visit(&corp, &directory, "li.na").await).await.expect(200);
    }
}

#[tokio::test]
async fn the_id_token_is_enough_where_userinfo_always_refuses() {
    let corp = Corp::provider(BACK).await;
    let (_server, owner, directory) = corp.chat(json!({})).await;
    std::fs::write(corp.file("spoil"), "upn").unwrap();
    let sign_in = async |product: &str| {
        std::fs::write(corp.file("imitate"), product).unwrap();
        finish(&owner.api, visit(&corp, &directory, "li.na").await).await
    };
    assert_eq!(sign_in("adfs").await.expect(200)["user"]["username"], "anna");
    sign_in("overloaded").await.refused(503, "directory_unavailable");
    directory.put(corp.body(json!({"groups": [{"group": "contractors", "role": "guest"}]}))).await.expect(200);
    sign_in("adfs").await.refused(403, "provider_refused");
}

#[tokio::test]
async fn the_test_fails_when_a_sign_in_would_and_says_what_it_cannot_verify() {
    let corp = Corp::provider(BACK).await;
    let (_server, owner, _) = corp.chat(json!({})).await;
    for (product, secret, settings, expected) in [
        ("", SECRET, json!({}), json!([null, []])),
        ("", "wrong", json!({}), json!(["account_refused", []])),
        ("authentik", SECRET, json!({}), json!([null, []])),
        ("authentik", "wrong", json!({}), json!(["account_refused", []])),
        ("casdoor", SECRET, json!({}), json!([null, []])),
        ("casdoor", "wrong", json!({}), json!(["account_refused", []])),
        ("casdoor-code-only", "wrong", json!({}), json!([null, ["secret_unverified"]])),
        ("keyless", SECRET, json!({}), json!(["signature", []])),
        ("", SECRET, json!({"username_attribute": "login"}), json!([null, ["username_claim"]])),
        ("", SECRET, json!({"sign_in_group": "staff"}), json!([null, ["groups_scope"]])),
        ("", SECRET, json!({"sign_in_group": "staff", "scopes": "openid profile groups"}), json!([null, []])),
        ("", SECRET, json!({"ca_pem": corp.read("server.pem")}), json!([null, []])),
    ] {
        std::fs::write(corp.file("imitate"), product).unwrap();
        let mut body = corp.body(settings);
        body["secret"] = secret.into();
        let test = owner.api.post("/admin/directories/test", body).await.expect(200);
        assert_eq!(
            json!([test["trouble"]["code"], column(&test["warnings"], "code")]),
            expected,
            "{product}, {secret}: {test}"
        );
    }
}
