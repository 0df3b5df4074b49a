//! Classifies error responses, by their text and code first: gateways use one status for unrelated causes.

use serde_json::Value;

use crate::failure::Failure;

/// A cause applies if the text has all phrases of a row. The first row wins.
const CAUSES: &[(&str, &[&str])] = &[
    ("model_overloaded", &["rate limit"]),
    // one-api and its forks.
    ("model_quota", &["quota", "insufficient"]),
    ("model_quota", &["quota", "not enough"]),
    ("model_quota", &["额度不足"]),
    ("model_quota", &["额度已用尽"]),
    ("model_not_found", &["无可用渠道"]),
    ("model_not_found", &["no available channel"]),
    ("model_not_found", &["model not found"]),
    ("model_key", &["api key", "invalid"]),
    ("model_context", &["context size"]),
    ("model_context", &["context length"]),
    ("model_context", &["maximum model length"]),
    ("model_context", &["maximum allowed length"]),
];

/// The server's own message: OpenAI's `error`, SGLang's and RAGFlow's `message`, or FastAPI's `detail`.
pub(super) fn message(body: &Value) -> Option<&str> {
    let (error, detail) = (&body["error"], &body["detail"]);
    [&error["message"], &body["message"], error, detail, &detail["message"], &detail[0]["msg"]]
        .into_iter()
        .find_map(Value::as_str)
}

pub(super) fn classify(status: u16, body: &Value) -> Failure {
    let (error, message) = (body.get("error").unwrap_or(body), message(body).unwrap_or_default());
    let text = format!("{} {} {message}", error["type"], error["code"]).to_lowercase().replace('_', " ");
    let named = CAUSES.iter().find(|(_, phrases)| phrases.iter().all(|phrase| text.contains(phrase)));
    let by_status = match status {
        401 | 403 => "model_key",
        402 => "model_quota",
        404 if text.contains("model") && !text.contains("/models") => "model_not_found",
        300..=399 | 404 | 405 => "model_wrong_path",
        413 => "model_context",
        429 => "model_overloaded",
        502 => "model_unreachable",
        503 if text.contains("busy") || text.contains("overloaded") => "model_overloaded",
        503 => "model_loading",
        504 => "model_timeout",
        _ if text.contains("too large") || text.contains("too long") => "model_context",
        _ => "model_error",
    };
    Failure::new(named.map_or(by_status, |(code, _)| code)).because(format!("HTTP {status}. {message}").trim_end())
}

/// Chat templates without a system role raise these errors.
pub(super) fn refuses_system_role(failure: &Failure) -> bool {
    let text = failure.detail.to_lowercase();
    ["system role", "roles must alternate", "only user and assistant"].iter().any(|phrase| text.contains(phrase))
}
