//! Which pages may call the API: this server's own, on any node or site, and those of apps.

use axum::extract::Request;
use axum::http::{HeaderMap, HeaderValue, header};
use holdfast_base::address::WebAddress;
use holdfast_core::chat::apps;

use crate::App;

/// The request's origin, if its page may read the response.
pub(crate) fn origin_allowed(app: &App, request: &Request) -> Option<HeaderValue> {
    let origin = request.headers().get(header::ORIGIN)?;
    own_origin(app, request.headers()).or_else(|| {
        // An app's key does not belong in a page.
        let path = request.uri().path().strip_prefix("/api/v1/")?;
        let is_open = !path.starts_with("app/") && !path.starts_with("admin/");
        (is_open && apps::origins(app.node.projection()).ok()?.iter().any(|listed| origin == listed))
            .then(|| origin.clone())
    })
}

/// The request's origin, unless it has none or comes from a page of this server.
pub fn foreign_origin(app: &App, headers: &HeaderMap) -> Option<String> {
    let origin = String::from_utf8_lossy(headers.get(header::ORIGIN)?.as_bytes());
    let is = |name: &str, wanted: &str| headers.get(name).is_some_and(|value| value == wanted);
    let is_same = is("sec-fetch-site", "same-origin")
        || origin.split_once("://").is_some_and(|(_, host)| is("host", host) || is("x-forwarded-host", host));
    (!is_same && own_origin(app, headers).is_none()).then(|| origin.into_owned())
}

/// The request's origin when it is the page of a present or former node, of a site, or of the address that people use. Origins are
/// compared as RFC 6454, 6.2, writes them, however somebody has written an address down.
pub fn own_origin(app: &App, headers: &HeaderMap) -> Option<HeaderValue> {
    let origin = headers.get(header::ORIGIN)?;
    let nodes = app.face.nodes();
    if nodes.iter().any(|node| node.as_bytes() == origin.as_bytes()) {
        return Some(origin.clone());
    }
    let page = origin.to_str().ok().filter(|text| text.contains("://"))?.parse::<WebAddress>().ok()?;
    let mut former = app.group.former_client_urls();
    former.extend(holdfast_core::sites::profile::origins(app.node.projection()).unwrap_or_default());
    let own = nodes.iter().chain(&former).filter_map(|node| node.parse().ok()).chain(app.reach.told());
    own.into_iter().any(|address| address == page).then(|| origin.clone())
}

/// Lets a page of another origin read the answer.
pub(crate) fn allow_origin(origin: HeaderValue, headers: &mut HeaderMap) {
    headers.insert(header::ACCESS_CONTROL_ALLOW_ORIGIN, origin);
    headers.append(header::VARY, HeaderValue::from_static("origin"));
    let fixed = [
        (header::ACCESS_CONTROL_ALLOW_METHODS, "GET, POST, PUT, PATCH, DELETE"),
        (
            header::ACCESS_CONTROL_ALLOW_HEADERS,
            "authorization, content-type, holdfast-after, holdfast-consistency, holdfast-site, if-match, range, tus-resumable, upload-length, \
             upload-metadata, upload-offset",
        ),
        (
            header::ACCESS_CONTROL_EXPOSE_HEADERS,
            "holdfast-nodes, holdfast-pos, x-request-id, retry-after, etag, content-disposition, location, tus-resumable, \
             upload-length, upload-offset",
        ),
        (header::ACCESS_CONTROL_MAX_AGE, "600"),
    ];
    for (name, value) in fixed {
        headers.insert(name, HeaderValue::from_static(value));
    }
}
