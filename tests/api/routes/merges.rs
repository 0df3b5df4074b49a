//! The routes that merge lost messages, give them up, or confirm a restored server.

use serde_json::json;

use super::Who::Admin;
use super::{Route, route, with_body};

pub(super) fn routes() -> Vec<Route> {
    let request = json!({
        "backup": "none", "target": "nowhere", "directory": "/nowhere", "key": "none", "signer": "nobody", "quarantine": "none",
        "data_dir": "/nowhere", "only_add": true, "skip_damaged_files": false,
        "allow_former_members": false,
    });
    let loss = json!({"history": "none", "records": 1, "vanished": null});
    vec![
        with_body("POST", "/admin/backups/targets/{target}/losses", Admin, loss),
        route("POST", "/admin/backups/replacement", Admin),
        route("GET", "/admin/restore/merge", Admin),
        route("GET", "/admin/restore/merge/sources", Admin),
        with_body("POST", "/admin/restore/merge", Admin, request.clone()),
        with_body("POST", "/admin/restore/merge/preview", Admin, request),
        route("DELETE", "/admin/restore/merge", Admin),
    ]
}
