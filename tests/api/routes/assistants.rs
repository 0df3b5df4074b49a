//! The routes of assistants, help desks and automatic replies. `tests/assistants/` tests their behaviour.

use serde_json::json;

use super::{Route, Who, route, versioned, with_body};

pub(super) fn routes() -> Vec<Route> {
    use Who::{Admin, Auditor, Guest};
    let settings = json!({"enabled": false, "chat": null, "embeddings": null, "embedding_channel_ids": [], "concurrency": 2, "daily_quota": 9, "mcp_enabled": false, "query_expansion": false});
    let mut assistant = json!({"username": "x", "display_name": "X", "knowledge_channel_ids": ["1"], "guests": true, "user_ids": [], "enabled": true});
    let mut desk = assistant.clone();
    (assistant["instructions"], assistant["model"]) = (json!("x"), json!("x"));
    (desk["staff_channel_id"], desk["assistant_id"], desk["greeting"]) = (json!("1"), json!("1"), json!("x"));
    (desk["hours"], desk["rules"]) = (json!([]), json!([]));
    vec![
        route("GET", "/admin/ai", Auditor),
        versioned(with_body("PUT", "/admin/ai", Admin, settings)),
        with_body("POST", "/admin/ai/models", Admin, json!({"url": "", "key": "x"})),
        route("GET", "/admin/ai/test", Admin),
        route("GET", "/admin/assistants", Auditor),
        with_body("POST", "/admin/assistants", Admin, assistant.clone()),
        versioned(with_body("PUT", "/admin/assistants/{assistant_id}", Admin, assistant)),
        route("GET", "/admin/desks", Auditor),
        with_body("POST", "/admin/desks", Admin, desk.clone()),
        versioned(with_body("PUT", "/admin/desks/{desk_id}", Admin, desk)),
        route("GET", "/ai", Guest),
        route("GET", "/me/away-reply", Guest),
        with_body("PUT", "/me/away-reply", Guest, json!({"text": ""})),
        route("GET", "/channels/{channel_id}/ai", Guest),
        with_body("PUT", "/channels/{channel_id}/ai", Guest, json!({"allowed": true})),
        route("GET", "/channels/{channel_id}/keyword-replies", Guest),
        versioned(with_body("PUT", "/channels/{channel_id}/keyword-replies", Guest, json!({"rules": []}))),
        route("GET", "/channels/{channel_id}/messages/{seq}/sources", Guest),
        route("GET", "/answers", Guest),
        route("GET", "/answers/{question_id}", Guest),
        route("DELETE", "/answers/{question_id}", Guest),
        with_body("POST", "/ai/summary", Guest, json!({"channel_id": "1", "after_seq": 0, "language": "en"})),
        with_body(
            "POST",
            "/ai/translation",
            Guest,
            json!({"channel_id": "1", "seq": 1, "text": "x", "language": "en"}),
        ),
        route("POST", "/desks/{desk_id}/case", Guest),
        route("GET", "/desks/{desk_id}/cases", Guest),
        route("GET", "/cases/{channel_id}", Guest),
        with_body("POST", "/cases/{channel_id}/actions", Guest, json!({"action": "close"})),
        route("POST", "/cases/{channel_id}/suggestion", Guest),
        with_body("PUT", "/cases/{channel_id}/assignee", Guest, json!({"user_id": "1"})),
        route("GET", "/desks/{desk_id}/staff", Guest),
        route("GET", "/desks/{desk_id}/closed-cases", Guest),
        route("GET", "/cases/{channel_id}/messages", Guest),
        route("GET", "/cases/{channel_id}/messages/{seq}/files/{file_id}", Guest),
    ]
}
