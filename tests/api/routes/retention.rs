//! The routes of retention and legal holds.

use serde_json::json;

use super::{Route, Who, route, with_body};

pub(super) fn routes() -> Vec<Route> {
    use Who::{Admin, Auditor, Guest};
    let update = json!({"periods": {"delete_after_days": 90, "preserve_days": 0}, "reason": "x"});
    let scope = json!({"channel_ids": [], "user_ids": [], "from_ms": 1, "until_ms": 2});
    vec![
        route("GET", "/channels/{channel_id}/retention", Guest),
        route("GET", "/admin/retention", Auditor),
        route("GET", "/admin/retention/policies/{target}", Auditor),
        with_body("PUT", "/admin/retention/policies/{target}", Admin, update.clone()),
        with_body("POST", "/admin/retention/policies/{target}/preview", Admin, update),
        with_body("POST", "/admin/retention/run", Admin, json!({"confirm": false})),
        route("POST", "/admin/retention/acknowledgement", Admin),
        route("GET", "/admin/holds", Admin),
        route("GET", "/admin/holds/{hold_id}/release-preview", Admin),
        with_body(
            "POST",
            "/admin/holds",
            Admin,
            json!({"name": "x", "reason": "x", "user_ids": [], "channel_ids": [], "from_ms": 1, "until_ms": 2}),
        ),
        with_body("POST", "/admin/holds/{hold_id}/extension", Admin, scope),
        with_body("POST", "/admin/holds/{hold_id}/release", Admin, json!({"reason": "x"})),
    ]
}
