//! The requests that a bot may send to any site without naming it, because they carry no `seq`, `version` or `pos`.

use axum::extract::MatchedPath;
use axum::http::request::Parts;

/// Whether a request means the same at every site. The routes that send messages check their bodies themselves.
pub(crate) fn is_site_independent(parts: &Parts) -> bool {
    let route = parts.extensions.get::<MatchedPath>().and_then(|path| path.as_str().strip_prefix("/api/v1"));
    let is_listed = match (parts.method.as_str(), route.unwrap_or_default()) {
        ("GET", "/channels/{channel_id}/messages") => {
            let mut query = url::form_urlencoded::parse(parts.uri.query().unwrap_or_default().as_bytes());
            query.all(|(name, _)| name == "limit" || name == "around_id")
        }
        ("GET", "/me" | "/me/sites" | "/users" | "/users/{user_id}")
        | ("GET", "/channels" | "/channels/{channel_id}" | "/channels/{channel_id}/members")
        | ("POST", "/channels/direct" | "/channels/group" | "/channels/{channel_id}/typing")
        | ("POST", "/channels/{channel_id}/messages" | "/messages" | "/files/uploads")
        | (_, "/files/uploads/{upload_id}") => true,
        _ => false,
    };
    is_listed && !parts.headers.contains_key("holdfast-after")
}

/// Whether a request fetches or completes presses. Only one site may hand those to a bot, so another does only once the bot's own is gone.
pub(crate) fn is_about_presses(parts: &Parts) -> bool {
    let route = parts.extensions.get::<MatchedPath>().and_then(|path| path.as_str().strip_prefix("/api/v1"));
    matches!(route, Some("/presses" | "/presses/{press_id}/complete")) && !parts.headers.contains_key("holdfast-after")
}
