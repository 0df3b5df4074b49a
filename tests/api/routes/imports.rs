//! The routes of the import of history.

use serde_json::json;

use super::Who::Admin;
use super::{Route, route, with_body};

pub(super) fn routes() -> Vec<Route> {
    let options = json!({"upload": "x", "dry_run": true, "latest": false, "zone": null, "source": "", "accept": [], "accounts": {}, "channels": {},
        "complete": false, "public_teams": null});
    vec![
        route("GET", "/admin/import", Admin),
        with_body("POST", "/admin/import/upload", Admin, json!({"name": "a.zip", "bytes": 1, "fingerprint": "x"})),
        route("POST", "/admin/import/upload/parts", Admin),
        route("DELETE", "/admin/import/upload", Admin),
        with_body("POST", "/admin/import/job", Admin, options),
        route("DELETE", "/admin/import/job", Admin),
        route("POST", "/admin/import/finish", Admin),
        route("GET", "/admin/import/accounts", Admin),
    ]
}
