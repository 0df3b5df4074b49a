//! The routes of duties, sign-in rules, session tickets, readers and the MLPS preset.

use serde_json::json;

use super::{Route, Who, route, versioned, with_body};

pub(super) fn routes() -> Vec<Route> {
    use Who::{Admin, Auditor, Guest};
    vec![
        route("POST", "/me/activity", Guest),
        route("GET", "/admin/duties", Auditor),
        with_body("PUT", "/admin/duties/holders/{user_id}", Admin, json!({"duty": "audit"})),
        with_body("PUT", "/admin/duties/separation", Admin, json!({"on": false})),
        with_body(
            "POST",
            "/admin/duties/requests",
            Admin,
            json!({"method": "GET", "path": "/x", "body": {}, "reason": "x"}),
        ),
        route("GET", "/admin/sign-in", Auditor),
        versioned(with_body("PUT", "/admin/sign-in", Admin, json!(holdfast::core::security::row::SignInRules::MLPS))),
        route("DELETE", "/admin/sign-in/locks/{user_id}", Admin),
        route("GET", "/admin/session-tickets", Auditor),
        with_body("PUT", "/admin/session-tickets", Admin, json!({"allowed": true})),
        route("DELETE", "/admin/session-tickets", Admin),
        route("GET", "/channels/{channel_id}/reader-changes", Guest),
        with_body("PUT", "/channels/{channel_id}/adding", Guest, json!({"only_managers_add": false})),
        route("DELETE", "/channels/{channel_id}/added-notification", Guest),
        route("GET", "/admin/mlps", Auditor),
        route("POST", "/admin/mlps/preset", Admin),
    ]
}
