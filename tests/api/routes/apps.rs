//! The routes of apps, and those that the SDKs add.

use serde_json::json;

use super::{Route, Who, route, with_body};

pub(super) fn routes() -> Vec<Route> {
    use Who::{Admin, Anyone, App, Auditor, Guest};
    let settings = json!({"name": "Portal", "origins": [], "role": "guest"});
    let batch = json!({"items": [{"channel_id": "1", "message": {"client_id": "x", "body": "x"}}]});
    vec![
        route("GET", "/apps", Auditor),
        with_body("POST", "/apps", Admin, settings.clone()),
        with_body("PATCH", "/apps/{app_id}", Admin, settings),
        route("POST", "/apps/{app_id}/key", Admin),
        route("DELETE", "/apps/{app_id}", Admin),
        with_body("PUT", "/app/users/{user}", App, json!({"display_name": "X", "role": "guest", "locale": "en"})),
        with_body("PUT", "/app/channels/{channel}", App, json!({"name": "x", "topic": "x", "archived": false})),
        route("PUT", "/app/channels/{channel}/members/{user}", App),
        route("DELETE", "/app/channels/{channel}/members/{user}", App),
        with_body("POST", "/app/users/{user}/sessions", App, json!({"seconds": 60})),
        route("DELETE", "/app/users/{user}/sessions", App),
        route("POST", "/app/users/{user}/tickets", App),
        with_body("POST", "/app/users/{user}/erasure", App, json!({"delete_messages": false})),
        route("DELETE", "/app/users/{user}", App),
        route("GET", "/app/sites", App),
        with_body("POST", "/embed/sessions", Anyone, json!({"ticket": "hft_x", "origin": "https://a.lan"})),
        with_body("PATCH", "/bots/{user_id}", Admin, json!({"open": true, "writes_to_anyone": true})),
        route("GET", "/presses", Who::Guest),
        route("GET", "/channels/{channel_id}/messages/{seq}/presses", Who::Guest),
        with_body(
            "POST",
            "/channels/{channel_id}/messages/{seq}/presses",
            Who::Guest,
            json!({"client_id": super::client_id(), "button_id": "ok", "values": {}, "version": 1}),
        ),
        with_body(
            "PATCH",
            "/channels/{channel_id}/messages/{seq}/actions",
            Who::Guest,
            json!({"body": "text", "actions": {"buttons": []}}),
        ),
        with_body(
            "POST",
            "/presses/{press_id}/complete",
            Who::Guest,
            json!({"outcome": "done", "notice": "", "body": "text", "actions": null}),
        ),
        with_body("POST", "/messages", Guest, batch),
        route("GET", "/events", Guest),
        route("GET", "/channels/{channel_id}/threads", Guest),
    ]
}
