//! How a bucket is addressed when the endpoint's host begins with its name: `chat.store.example` is either the virtual host of
//! the bucket `chat`, or a server that happens to have that name. Must never take a server for a virtual host without proof: a
//! path-style server would store the files in another bucket.

use std::time::Duration;

use hyper::{Method, Request, Response, StatusCode};
use opendal::{Buffer, ErrorKind, HttpBody, HttpTransport};
use tokio::time::timeout;

use super::Endpoint;
use crate::fault::Fault;
use crate::http::HttpClient;
use crate::xml;

/// Where a request names the bucket.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Style {
    /// `chat.store.example/chat/KEY`
    Path,
    /// `chat.store.example/KEY`
    VirtualHosted,
    /// `store.example/chat/KEY`, asked of the same server.
    ParentPath,
}

/// One bucket in each style.
pub(super) struct Candidates {
    /// Absent for a provider's address, which is never a server of that name.
    pub(super) path: Option<Endpoint>,
    /// Absent if the bucket's name has a dot.
    pub(super) virtual_hosted: Option<Endpoint>,
    pub(super) parent_path: Option<Endpoint>,
}

/// Whether the endpoint has files; `None` if it takes longer than `limit`.
async fn check(endpoint: Option<&Endpoint>, limit: Duration) -> Option<opendal::Result<bool>> {
    timeout(limit, endpoint?.has_files()).await.ok()
}

fn fault_of(answer: Option<&opendal::Result<bool>>) -> Option<&Fault> {
    Fault::within(answer?.as_ref().err()?)
}

/// All styles use the same server, so none of them gets past these.
fn is_unreached(answer: Option<&opendal::Result<bool>>) -> bool {
    matches!(fault_of(answer), Some(Fault::NoAddress { .. } | Fault::NotReached { .. } | Fault::Certificate { .. }))
}

impl Candidates {
    /// Asks the server which style it understands. `None`: its answers do not tell, so the next call asks again.
    pub(super) async fn detect(&self, limit: Duration) -> Option<Style> {
        let path = check(self.path.as_ref(), limit).await;
        if matches!(path, Some(Ok(true))) {
            return Some(Style::Path);
        }
        if is_unreached(path.as_ref()) {
            return None;
        }
        let virtual_hosted = check(self.virtual_hosted.as_ref(), limit).await;
        if matches!(virtual_hosted, Some(Ok(_))) {
            return Some(Style::VirtualHosted);
        }
        if matches!(path, Some(Ok(false))) {
            return Some(Style::Path);
        }
        if is_unreached(virtual_hosted.as_ref()) {
            return None;
        }
        let parent = check(self.parent_path.as_ref(), limit).await?;
        let rules_out_path = match &path {
            // If the bucket has a folder of its own name, a virtual host answers with that instead of a listing.
            Some(Err(error)) => error.kind() == ErrorKind::NotFound || Fault::within(error).is_none(),
            _ => self.path.is_none(),
        };
        match parent {
            Ok(has_files) => (has_files || rules_out_path).then_some(Style::ParentPath),
            // Later errors then name the real cause, such as a wrong key.
            Err(error) => {
                Fault::within(&error).is_some_and(Fault::demands_virtual_host).then_some(Style::VirtualHosted)
            }
        }
    }

    pub(super) const fn get(&self, style: Style) -> Option<&Endpoint> {
        match style {
            Style::Path => self.path.as_ref(),
            Style::VirtualHosted => self.virtual_hosted.as_ref(),
            Style::ParentPath => self.parent_path.as_ref(),
        }
    }
}

/// The transport of virtual-hosted requests. A path-style server answers a listing with the list of its buckets, which opendal
/// reads as an empty bucket. So a listing must name the bucket.
#[derive(Clone)]
pub(super) struct VirtualHost {
    pub(super) client: HttpClient,
    pub(super) bucket: String,
}

impl HttpTransport for VirtualHost {
    async fn fetch(&self, request: Request<Buffer>) -> opendal::Result<Response<HttpBody>> {
        let is_listing = request.method() == Method::GET && request.uri().path() == "/";
        let response = self.client.fetch(request).await?;
        if !is_listing || response.status() != StatusCode::OK {
            return Ok(response);
        }
        let (parts, mut body) = response.into_parts();
        let bytes = body.to_buffer().await?.to_bytes();
        let text = String::from_utf8_lossy(&bytes);
        if text.contains("<ListAllMyBucketsResult") || xml::between(&text, "Name") != Some(&self.bucket) {
            let said = format!("it is not the virtual host of the bucket {}", self.bucket);
            return Err(Fault::Odd { place: self.client.place(), said }.into_opendal());
        }
        Ok(Response::from_parts(parts, HttpBody::new(futures_util::stream::iter([Ok(Buffer::from(bytes))]), None)))
    }
}

/// opendal removes a leading `BUCKET.` from the endpoint's host. That is right for a provider's virtual-hosted address, such as
/// `backup.s3.amazonaws.com`, but not for a store named `backup.example.lan`. Percent-encoding the dot hides it from that step; opendal
/// then parses the URL, which decodes it.
pub(super) fn protect_host(endpoint: &str, bucket: &str) -> String {
    const PROVIDER_LABELS: [&str; 5] = ["s3", "oss", "cos", "obs", "tos"];
    let Some((scheme, rest)) = endpoint.split_once(&format!("//{bucket}.")) else { return endpoint.to_owned() };
    let label = rest.split(['.', '-', ':']).next().unwrap_or_default();
    if PROVIDER_LABELS.contains(&label) { endpoint.to_owned() } else { format!("{scheme}//{bucket}%2E{rest}") }
}
