//! The routes of exports and approvals.

use serde_json::json;

use super::{Route, Who, route, with_body};

pub(super) fn routes() -> Vec<Route> {
    use Who::{Admin, Auditor, Guest};
    vec![
        with_body("POST", "/exports", Admin, json!({"scope": "public", "approval_id": null})),
        route("GET", "/exports/current", Guest),
        route("DELETE", "/exports/current", Guest),
        route("GET", "/exports/{export}/file", Guest),
        with_body(
            "POST",
            "/admin/discovery",
            Admin,
            json!({"recipient": "x", "reason": "x", "words": ["x"], "user_ids": [], "channel_ids": [], "from_ms": 1, "until_ms": 2}),
        ),
        route("GET", "/admin/erasures", Admin),
        with_body("POST", "/admin/erasures", Admin, json!({"user_id": "77", "delete_messages": false, "reason": "x"})),
        route("GET", "/admin/erasures/{user_id}", Admin),
        route("GET", "/admin/approvals", Auditor),
        route("GET", "/admin/scrub", Auditor),
        route("POST", "/admin/scrub", Admin),
        with_body("POST", "/admin/approvals", Admin, json!({"subject": "export", "reason": "x"})),
        with_body("POST", "/admin/approvals/{approval_id}/decision", Admin, json!({"approve": true})),
        route("DELETE", "/admin/approvals/{approval_id}", Admin),
    ]
}
