//! The routes of directories, single sign-on and second factors.

use serde_json::json;

use super::Who::{Admin, Anyone, Auditor, Guest};
use super::{Route, route, versioned, with_body};

pub(super) fn routes() -> Vec<Route> {
    let (code, back) = (json!({"code": "123456"}), "https://chat.example.lan/login/oidc");
    let settings = json!({"name": "Corp", "urls": ["ldaps://127.0.0.1:1"], "account": "chat", "base": "dc=corp"});
    let directory = json!({"settings": settings, "secret": "", "directory_id": "1"});
    let came = json!({
        "provider_id": "1", "code": "c", "verifier": "v", "nonce": "n", "redirect_uri": back, "iss": "i", "device": "d",
        "second_factor": null,
    });
    vec![
        with_body("POST", "/login/oidc/start", Anyone, json!({"provider_id": "1", "redirect_uri": back})),
        with_body("POST", "/login/oidc", Anyone, came),
        route("GET", "/me/sign-in", Guest),
        route("POST", "/me/second-factor/secret", Guest),
        with_body("PUT", "/me/second-factor", Guest, json!({"secret": "AAAA", "code": "123456"})),
        with_body("POST", "/me/second-factor/recovery-codes", Guest, code.clone()),
        with_body("POST", "/me/second-factor/end", Guest, code),
        route("GET", "/users/{user_id}/sign-in", Auditor),
        route("DELETE", "/users/{user_id}/second-factor", Admin),
        route("DELETE", "/users/{user_id}/directory", Admin),
        route("GET", "/admin/second-factor", Auditor),
        versioned(with_body("PUT", "/admin/second-factor", Admin, json!({"roles": []}))),
        route("GET", "/admin/directories", Auditor),
        with_body("POST", "/admin/directories", Admin, directory.clone()),
        with_body("POST", "/admin/directories/test", Admin, directory.clone()),
        versioned(with_body("PUT", "/admin/directories/{directory_id}", Admin, directory)),
        route("DELETE", "/admin/directories/{directory_id}", Admin),
        route("GET", "/admin/directories/{directory_id}/accounts", Auditor),
        with_body("POST", "/admin/directories/{directory_id}/sync", Admin, json!({"confirm": 6})),
        with_body(
            "POST",
            "/admin/directories/{directory_id}/links",
            Admin,
            json!({"pairs": [], "dry_run": true, "by_email": false, "file": null}),
        ),
    ]
}
