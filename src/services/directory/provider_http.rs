//! Requests to an OpenID provider: its discovery document, its keys, its token endpoint and userinfo.
//!
//! Must never send a secret or a token without TLS.

use std::sync::Arc;
use std::time::Duration;

use data_encoding::BASE64;
use futures_util::FutureExt as _;
use holdfast_base::http::{Client, ClientOptions, HttpError, full_body};
use holdfast_base::tls::trust::tls_config;
use holdfast_core::rows::{Directory, Secret};
use http_body_util::{BodyExt as _, LengthLimitError, Limited};
use hyper::Request;
use hyper::header::{ACCEPT, AUTHORIZATION, CONTENT_TYPE, HOST, USER_AGENT};
use hyper::http::request::Builder;
use serde_json::Value;
use url::{Position, Url, form_urlencoded};

use super::id_token::Keys;
use super::{Cause, Trouble};
use crate::limits::{DIRECTORY_STEP_SECONDS, PROVIDER_ANSWER_BYTES_MAX};
use crate::outgoing_webhooks::Allowed;

const STEP: Duration = Duration::from_secs(DIRECTORY_STEP_SECONDS);

pub(super) fn issuer(directory: &Directory) -> &str {
    directory.settings.urls.first().map_or("", String::as_str)
}

/// A provider's response.
pub(super) struct Response {
    pub(super) status: u16,
    /// Null if it is not JSON.
    pub(super) body: Value,
}

impl Response {
    /// The OAuth error code (RFC 6749, 5.2).
    pub(super) fn error(&self) -> Option<&str> {
        self.body["error"].as_str()
    }

    /// The body of a successful response from `place`.
    pub(super) fn document(self, place: &Url) -> Result<Value, Trouble> {
        let (status, is_whole) = (self.status, self.status == 200 && self.body.is_object());
        if is_whole { Ok(self.body) } else { Err(Cause::Broken.of(format!("{place}: status {status}, or no JSON"))) }
    }
}

/// A provider that has said where its parts are.
pub(super) struct Provider<'a> {
    pub(super) directory: &'a Directory,
    described: Value,
}

impl<'a> Provider<'a> {
    pub(super) async fn discover(directory: &'a Directory) -> Result<Self, Trouble> {
        let mut provider = Self { directory, described: Value::Null };
        let url = https(&format!("{}/.well-known/openid-configuration", issuer(directory).trim_end_matches('/')))?;
        provider.described = provider.get(&url, None).await?.document(&url)?;
        if provider.described["issuer"] != issuer(directory) {
            return Err(Cause::IssuerDiffers.of(&provider.described["issuer"]));
        }
        Ok(provider)
    }

    pub(super) fn secret(&self) -> &str {
        Secret::as_text(self.directory.secret.as_ref())
    }

    pub(super) fn has(&self, endpoint: &str) -> bool {
        self.described[endpoint].is_string()
    }

    pub(super) fn place(&self, endpoint: &str) -> Result<Url, Trouble> {
        https(self.described[endpoint].as_str().unwrap_or(endpoint))
    }

    /// A list of the discovery document; empty if it is missing.
    pub(super) fn announced(&self, list: &str) -> Vec<&str> {
        self.described[list].as_array().into_iter().flatten().filter_map(Value::as_str).collect()
    }

    pub(super) async fn keys(&self) -> Result<Keys, Trouble> {
        let url = self.place("jwks_uri")?;
        let key_set = self.get(&url, None).await?.document(&url)?;
        Keys::new(&key_set, &self.announced("id_token_signing_alg_values_supported"), self.secret())
            .map_err(|why| Cause::Signature.of(why))
    }

    pub(super) async fn get(&self, url: &Url, token: Option<&str>) -> Result<Response, Trouble> {
        let mut request = Request::builder();
        if let Some(token) = token {
            request = request.header(AUTHORIZATION, format!("Bearer {token}"));
        }
        self.send(url, request, String::new()).await
    }

    /// Posts a grant to the token endpoint, authenticated with `secret`.
    pub(super) async fn token(&self, grant: &[(&str, &str)], secret: &str) -> Result<Response, Trouble> {
        let (client, mut form) = (self.directory.settings.account.as_str(), grant.to_vec());
        let mut request = Request::builder().method("POST").header(CONTENT_TYPE, "application/x-www-form-urlencoded");
        let methods = self.announced("token_endpoint_auth_methods_supported");
        if methods.is_empty() || methods.contains(&"client_secret_basic") {
            let both =
                [client, secret].map(|part| form_urlencoded::byte_serialize(part.as_bytes()).collect::<String>());
            request = request.header(AUTHORIZATION, format!("Basic {}", BASE64.encode(both.join(":").as_bytes())));
        } else {
            form.extend([("client_id", client), ("client_secret", secret)]);
        }
        let form = form_urlencoded::Serializer::new(String::new()).extend_pairs(form).finish();
        self.send(&self.place("token_endpoint")?, request, form).await
    }

    async fn send(&self, url: &Url, request: Builder, body: String) -> Result<Response, Trouble> {
        let at = |cause: Cause, why: &dyn std::fmt::Display| cause.of(format!("{url}: {why}"));
        let request = request
            .uri(&url[Position::BeforePath..Position::AfterQuery])
            .header(HOST, &url[Position::BeforeHost..Position::AfterPort])
            .header(ACCEPT, "application/json")
            .header(USER_AGENT, concat!("Holdfast/", env!("CARGO_PKG_VERSION")));
        let request = request.body(full_body(body)).map_err(|why| at(Cause::Broken, &why))?;
        let client = self.client(url)?;
        let exchange = async {
            let response = client.send(request).await.map_err(|why| match why {
                HttpError::Certificate(_) => at(Cause::Certificate, &why),
                HttpError::Timeout => at(Cause::Timeout, &why),
                HttpError::Protocol(_) => at(Cause::Broken, &why),
                _ => at(Cause::Unreachable, &why),
            })?;
            let status = response.status().as_u16();
            let body = Limited::new(response.into_body(), PROVIDER_ANSWER_BYTES_MAX).collect().await;
            let body = body
                .map_err(|why| at(if why.is::<LengthLimitError>() { Cause::TooMuch } else { Cause::Broken }, &why))?;
            Ok(Response { status, body: serde_json::from_slice(&body.to_bytes()).unwrap_or_default() })
        };
        tokio::time::timeout(STEP, exchange.boxed()).await.map_err(|_| Cause::Timeout.of(url))?
    }

    fn client(&self, url: &Url) -> Result<Client, Trouble> {
        let (written, port) = (url.host_str().unwrap_or_default(), url.port().unwrap_or(443));
        // It may run on this machine: its certificate says that it is the provider.
        let allowed = Allowed::read(&[written, "127.0.0.0/8", "::1"].map(str::to_owned));
        let host = written.trim_matches(['[', ']']).to_owned();
        let tls = tls_config(&self.directory.settings.ca_pem).map_err(|why| Cause::Certificate.of(why))?;
        Ok(Client::new(ClientOptions {
            host: host.clone(),
            port,
            tls: Some(Arc::new(tls)),
            address_filter: Some(Box::new(move |address| allowed.allows((&host, port), address))),
            connect_timeout: STEP,
            idle_max: 1,
        }))
    }
}

fn https(text: &str) -> Result<Url, Trouble> {
    Url::parse(text)
        .ok()
        .filter(|url| url.scheme() == "https")
        .ok_or_else(|| Cause::Broken.of(format!("{text} is no https address")))
}
