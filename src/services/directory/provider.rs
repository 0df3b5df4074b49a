//! OpenID Connect: the code flow with PKCE. The page keeps what belongs to one sign-in, so there is no cookie, and nothing to lose at a
//! failover. Only issuer and subject say who somebody is.

use axum::http::StatusCode;
use bytes::Bytes;
use data_encoding::{BASE64, BASE64URL_NOPAD};
use futures_util::FutureExt as _;
use holdfast_base::clock::now_ms;
use holdfast_core::chat::directories;
use holdfast_core::ids::{DirectoryId, UserId};
use holdfast_core::refusal::{Refusal, RefusalCode};
use holdfast_core::rows::{AddressRules, Directory, Secret};
use hyper::Request;
use hyper::header::{ACCEPT, AUTHORIZATION, CONTENT_TYPE};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use url::{Url, form_urlencoded};
use utoipa::ToSchema;

use super::id_token::{self, Expected};
use super::{Cause, Directories, Person, Trouble};
use crate::actions::ApiError;
use crate::limits::DIRECTORY_STEP_SECONDS;
use crate::outgoing_webhooks::{self, Line};

/// The beginning of a sign-in. The page keeps it until the provider sends the browser back.
#[derive(Serialize, ToSchema)]
pub struct ProviderStart {
    /// Where the browser goes.
    url: String,
    /// It has to come back with this.
    state: String,
    /// For the end of the sign-in.
    nonce: String,
    /// Likewise.
    verifier: String,
}

/// The end of a sign-in.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ProviderLogin {
    /// The provider.
    #[schema(value_type = String)]
    provider_id: DirectoryId,
    /// What the browser came back with.
    code: String,
    /// Likewise, if it did (RFC 9207).
    iss: Option<String>,
    /// As at the beginning.
    verifier: String,
    /// As at the beginning.
    pub nonce: String,
    /// As at the beginning.
    redirect_uri: String,
    /// What the device calls itself.
    pub device: Option<String>,
}

fn issuer(directory: &Directory) -> &str {
    directory.settings.urls.first().map_or("", String::as_str)
}

/// Somebody of whom only the subject is known.
pub(super) fn subject(directory: &Directory, subject: &str) -> Person {
    Person { id: format!("{} {subject}", issuer(directory)).into(), name: subject.to_owned(), ..Person::default() }
}

/// A provider that has said where its parts are.
struct Provider<'a> {
    directory: &'a Directory,
    described: Value,
}

impl<'a> Provider<'a> {
    async fn discover(directory: &'a Directory) -> Result<Self, Trouble> {
        let mut provider = Self { directory, described: Value::Null };
        let url = format!("{}/.well-known/openid-configuration", issuer(directory).trim_end_matches('/'));
        provider.described = provider.get(https(&url)?, None).await?;
        if provider.described["issuer"] != issuer(directory) {
            return Err(Cause::IssuerDiffers.of(&provider.described["issuer"]));
        }
        Ok(provider)
    }

    fn place(&self, name: &str) -> Result<Url, Trouble> {
        https(self.described[name].as_str().unwrap_or(name))
    }

    async fn ask(
        &self,
        url: &Url,
        authorization: Option<String>,
        form: Option<String>,
    ) -> Result<(u16, Value), Trouble> {
        let mut request = Request::builder().header(ACCEPT, "application/json");
        if let Some(authorization) = authorization {
            request = request.header(AUTHORIZATION, authorization);
        }
        if form.is_some() {
            request = request.method("POST").header(CONTENT_TYPE, "application/x-www-form-urlencoded");
        }
        // It may run on this machine: its certificate says that it is the provider.
        let allowed = [url.host_str().unwrap_or_default(), "127.0.0.0/8", "::1"].map(str::to_owned).into();
        let rules = AddressRules { version: 0, allowed, ca_pem: self.directory.settings.ca_pem.clone() };
        let body = form.map(Bytes::from).unwrap_or_default();
        let sent = async { Line::new(url.as_str(), &rules)?.send(request, body, DIRECTORY_STEP_SECONDS).await };
        let answer = sent.boxed().await.map_err(|trouble| match trouble {
            outgoing_webhooks::Trouble::Certificate => Cause::Certificate.of(url),
            outgoing_webhooks::Trouble::Silent => Cause::Timeout.of(url),
            outgoing_webhooks::Trouble::Broken => Cause::Broken.of(url),
            _ => Cause::Unreachable.of(url),
        })?;
        Ok((answer.status, serde_json::from_slice(&answer.body).unwrap_or_default()))
    }

    async fn get(&self, url: Url, authorization: Option<String>) -> Result<Value, Trouble> {
        match self.ask(&url, authorization, None).await? {
            (200, answer) if answer.is_object() => Ok(answer),
            (status, _) => Err(Cause::Broken.of(format!("{url}: status {status}, or no JSON"))),
        }
    }

    /// What it gives for a code; none: it does not know this one.
    async fn tokens(&self, [code, verifier, redirect]: [&str; 3]) -> Result<Option<Value>, Trouble> {
        let (client, secret) =
            (self.directory.settings.account.as_str(), Secret::as_text(self.directory.secret.as_ref()));
        let mut form = vec![
            ("grant_type", "authorization_code"),
            ("code", code),
            ("code_verifier", verifier),
            ("redirect_uri", redirect),
        ];
        let ways = self.described["token_endpoint_auth_methods_supported"].as_array();
        let basic = ways.is_none_or(|ways| ways.iter().any(|way| way == "client_secret_basic")).then(|| {
            let both =
                [client, secret].map(|part| form_urlencoded::byte_serialize(part.as_bytes()).collect::<String>());
            format!("Basic {}", BASE64.encode(both.join(":").as_bytes()))
        });
        if basic.is_none() {
            form.extend([("client_id", client), ("client_secret", secret)]);
        }
        let form = form_urlencoded::Serializer::new(String::new()).extend_pairs(form).finish();
        let (status, answer) = self.ask(&self.place("token_endpoint")?, basic, Some(form)).await?;
        match (status, answer["error"].as_str()) {
            (200, _) => Ok(Some(answer)),
            (_, Some(why @ ("invalid_client" | "unauthorized_client"))) => Err(Cause::AccountRefused.of(why)),
            (400..=403, _) => Ok(None),
            _ => Err(Cause::Broken.of(format!("status {status} for a code"))),
        }
    }

    /// What it says of whoever came back with a code, or why that is not believed.
    async fn claims(&self, login: &ProviderLogin) -> Result<Result<Value, &'static str>, Trouble> {
        let (issuer, client) = (issuer(self.directory), &self.directory.settings.account);
        if login.iss.as_ref().is_some_and(|said| said != issuer) {
            return Ok(Err("the code is of another issuer"));
        }
        let Some(tokens) = self.tokens([&login.code, &login.verifier, &login.redirect_uri]).await? else {
            return Ok(Err("the code is used, too old, or of another sign-in"));
        };
        let keys = self.get(self.place("jwks_uri")?, None).await?;
        let expected = Expected { issuer, client, nonce: &login.nonce, now_seconds: now_ms() / 1_000 };
        let mut claims = id_token::claims(tokens["id_token"].as_str().unwrap_or_default(), &keys, &expected);
        if let Ok(claims) = &mut claims
            && let Some(token) =
                tokens["access_token"].as_str().filter(|_| self.described["userinfo_endpoint"].is_string())
        {
            let more = self.get(self.place("userinfo_endpoint")?, Some(format!("Bearer {token}"))).await?;
            if more["sub"] != claims["sub"] {
                return Ok(Err("the provider tells of somebody else than the ID token"));
            }
            more.as_object().into_iter().flatten().for_each(|(name, value)| claims[name] = value.clone());
        }
        Ok(claims)
    }
}

fn https(text: &str) -> Result<Url, Trouble> {
    Url::parse(text)
        .ok()
        .filter(|url| url.scheme() == "https")
        .ok_or_else(|| Cause::Broken.of(format!("{text} is no https address")))
}

/// Whether a provider is there, and takes the client's secret: it judges that before a code.
pub(super) async fn check(directory: &Directory) -> Result<(), Trouble> {
    let provider = Provider::discover(directory).await?;
    provider.get(provider.place("jwks_uri")?, None).await?;
    provider.tokens(["none", &"0".repeat(43), issuer(directory)]).await.map(drop)
}

fn person(directory: &Directory, claims: &Value) -> Person {
    let settings = &directory.settings;
    // A claim may lie within another: `realm_access.roles`.
    let claim =
        |name: &str| claims.get(name).unwrap_or_else(|| name.split('.').fold(claims, |outer, part| &outer[part]));
    let text = |name: &str| claim(name).as_str().unwrap_or_default();
    let groups = claim(&settings.member_attribute);
    let groups = groups.as_array().map_or(std::slice::from_ref(groups), Vec::as_slice);
    Person {
        name: text(&settings.username_attribute).to_owned(),
        display_name: text(&settings.display_name_attribute).to_owned(),
        mail: text(&settings.mail_attribute).to_owned(),
        groups: groups.iter().filter_map(Value::as_str).map(Into::into).collect(),
        ..subject(directory, text("sub"))
    }
}

fn refused(why: &str) -> ApiError {
    tracing::info!(why, "a sign-in by an OpenID provider is refused");
    ApiError::new(StatusCode::FORBIDDEN, "provider_refused", "The sign-in was not confirmed. Try again.")
        .with_detail(why)
}

impl Directories {
    fn provider(&self, id: DirectoryId) -> Result<std::sync::Arc<Directory>, ApiError> {
        let found = Some(directories::one(self.node.projection(), id.0)?).filter(|one| one.is_provider());
        Ok(found.ok_or(Refusal::from(RefusalCode::DirectoryNotFound))?)
    }

    /// Begins a sign-in, after which the browser is to come back to `redirect`.
    pub async fn start(&self, id: DirectoryId, redirect: &str) -> Result<ProviderStart, ApiError> {
        let directory = self.provider(id)?;
        let provider = self.watch(id.0).visit().await?.run(Provider::discover(&directory).boxed()).await?;
        let mut random = [[0; 32]; 3];
        getrandom::fill(random.as_flattened_mut()).map_err(ApiError::internal)?;
        let [state, nonce, verifier] = random.map(|bytes| BASE64URL_NOPAD.encode(&bytes));
        let challenge =
            BASE64URL_NOPAD.encode(ring::digest::digest(&ring::digest::SHA256, verifier.as_bytes()).as_ref());
        let mut url = provider.place("authorization_endpoint")?;
        url.query_pairs_mut().extend_pairs([
            ("response_type", "code"),
            ("client_id", &directory.settings.account),
            ("scope", &directory.settings.scopes),
            ("redirect_uri", redirect),
            ("state", &state),
            ("nonce", &nonce),
            ("code_challenge", &challenge),
            ("code_challenge_method", "S256"),
        ]);
        Ok(ProviderStart { url: url.into(), state, nonce, verifier })
    }

    /// The account of whoever came back from a provider.
    pub async fn finish(&self, login: &ProviderLogin) -> Result<UserId, ApiError> {
        let directory = self.provider(login.provider_id)?;
        let asked = async { Provider::discover(&directory).await?.claims(login).await };
        let claims = self.watch(directory.id).visit().await?.run(asked.boxed()).await?.map_err(refused)?;
        let person = person(&directory, &claims);
        if person.username().is_none() {
            return Err(refused(&format!(
                "the provider gives no name in the claim {}",
                directory.settings.username_attribute
            )));
        }
        self.account(&directory, &person, claims["sub"].as_str().unwrap_or_default()).await
    }
}
