//! OpenID Connect: the code flow with PKCE. The page keeps what belongs to one sign-in, so there is no cookie, and nothing to lose at a
//! failover. Only issuer and subject say who somebody is.

use axum::http::StatusCode;
use data_encoding::BASE64URL_NOPAD;
use futures_util::FutureExt as _;
use holdfast_base::clock::now_ms;
use holdfast_core::chat::directories;
use holdfast_core::ids::{DirectoryId, UserId};
use holdfast_core::refusal::{Refusal, RefusalCode};
use holdfast_core::rows::{Directory, DirectorySettings, Role};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use utoipa::ToSchema;

use super::id_token::{self, Expected};
use super::provider_http::{Provider, issuer};
use super::{Cause, Directories, Person, Trouble};
use crate::actions::ApiError;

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
    /// After `second_factor_required`, begin again and add what the app shows, or a recovery code.
    pub second_factor: Option<String>,
}

/// Somebody of whom only the subject is known.
pub(super) fn subject(directory: &Directory, subject: &str) -> Person {
    Person { id: format!("{} {subject}", issuer(directory)).into(), name: subject.to_owned(), ..Person::default() }
}

/// Claims, or why they are not accepted.
type Verdict = Result<Value, &'static str>;

/// What a provider gives for a code; none: it does not know this one.
async fn tokens(provider: &Provider<'_>, login: &ProviderLogin) -> Result<Option<Value>, Trouble> {
    let grant = [
        ("grant_type", "authorization_code"),
        ("code", login.code.as_str()),
        ("code_verifier", login.verifier.as_str()),
        ("redirect_uri", login.redirect_uri.as_str()),
    ];
    let response = provider.token(&grant, provider.secret()).await?;
    match (response.status, response.error()) {
        (_, Some(why @ ("invalid_client" | "unauthorized_client"))) => Err(Cause::AccountRefused.of(why)),
        (200, _) => Ok(Some(response.body)),
        (400..=403, _) => Ok(None),
        (status, _) => Err(Cause::Broken.of(format!("status {status} for a code"))),
    }
}

/// What a provider says of whoever came back with a code.
async fn claims(provider: &Provider<'_>, login: &ProviderLogin) -> Result<Verdict, Trouble> {
    let (issuer, client) = (issuer(provider.directory), &provider.directory.settings.account);
    if login.iss.as_ref().is_some_and(|said| said != issuer) {
        return Ok(Err("the code is of another issuer"));
    }
    let Some(tokens) = tokens(provider, login).await? else {
        return Ok(Err("the code is used, too old, or of another sign-in"));
    };
    let keys = provider.keys().await?;
    let expected = Expected { issuer, client, nonce: &login.nonce, now_seconds: now_ms() / 1_000 };
    let claims = id_token::claims(tokens["id_token"].as_str().unwrap_or_default(), &keys, &expected);
    match (claims, tokens["access_token"].as_str().filter(|_| provider.has("userinfo_endpoint"))) {
        (Ok(claims), Some(token)) => with_userinfo(provider, claims, token).await,
        (claims, _) => Ok(claims),
    }
}

/// Adds the claims of the userinfo endpoint, which is optional (OpenID Connect Core, 5.3). If it fails for a moment, the sign-in fails
/// too: the ID token alone might rename the person or take away a role.
async fn with_userinfo(provider: &Provider<'_>, mut claims: Value, token: &str) -> Result<Verdict, Trouble> {
    let (url, settings) = (provider.place("userinfo_endpoint")?, &provider.directory.settings);
    let response = provider.get(&url, Some(token)).await?;
    // AD FS refuses the tokens of an application group, and web servers refuse a token that lists many groups.
    let is_refused = (400..500).contains(&response.status) && ![408, 429].contains(&response.status);
    // A signed response is not JSON.
    if is_refused || response.status == 200 && !response.body.is_object() {
        let has_guests = settings.groups.iter().any(|rule| rule.role == Some(Role::Guest.into()));
        return Ok(if has_guests && claim(&claims, &settings.member_attribute).is_null() {
            Err("userinfo cannot be read and the ID token lists no groups, so a guest could not be told from a member")
        } else {
            Ok(claims)
        });
    }
    let more = response.document(&url)?;
    if more["sub"] != claims["sub"] {
        return Ok(Err("the provider tells of somebody else than the ID token"));
    }
    more.as_object().into_iter().flatten().for_each(|(name, value)| claims[name] = value.clone());
    Ok(Ok(claims))
}

/// A claim, which may lie within another: `realm_access.roles`.
fn claim<'a>(claims: &'a Value, name: &str) -> &'a Value {
    claims.get(name).unwrap_or_else(|| name.split('.').fold(claims, |outer, part| &outer[part]))
}

/// The claims of which the first that is present gives the username. By default AD FS and Dex send no `preferred_username`.
pub(super) fn username_claims(settings: &DirectorySettings) -> Vec<&str> {
    match settings.username_attribute.as_str() {
        standard @ "preferred_username" => vec![standard, "upn", "unique_name", "email"],
        chosen => vec![chosen],
    }
}

/// Whether a claim is the email address, and the provider says that it has not verified that. Some send the flag as text.
fn is_unverified(claims: &Value, name: &str) -> bool {
    name == "email" && (claims["email_verified"] == false || claims["email_verified"] == "false")
}

/// A claim's value, and the same without its domain if that is listed: `anna@OTHER.TEST` is not `anna`.
fn spellings<'a>(value: &'a str, domains: &[String]) -> Vec<&'a str> {
    let split = value.rsplit_once('@').or_else(|| value.split_once('\\').map(|(domain, name)| (name, domain)));
    let bare = split.filter(|(name, domain)| !name.is_empty() && domains.contains(&domain.to_lowercase()));
    [value].into_iter().chain(bare.map(|(name, _)| name)).collect()
}

fn person(directory: &Directory, claims: &Value) -> Person {
    let settings = &directory.settings;
    let text = |name: &str| claim(claims, name).as_str().unwrap_or_default();
    let name = username_claims(settings).into_iter().find(|name| !text(name).is_empty()).map(|name| match name {
        // `CORP\anna`
        "unique_name" => text(name).rsplit('\\').next().unwrap_or_default(),
        _ => text(name),
    });
    let groups = claim(claims, &settings.member_attribute);
    let groups = groups.as_array().map_or(std::slice::from_ref(groups), Vec::as_slice);
    Person {
        name: name.unwrap_or_default().to_owned(),
        display_name: text(&settings.display_name_attribute).to_owned(),
        mail: text(&settings.mail_attribute).to_owned(),
        is_mail_unverified: is_unverified(claims, &settings.mail_attribute),
        groups: groups.iter().filter_map(Value::as_str).map(Into::into).collect(),
        ..subject(directory, text("sub"))
    }
}

pub(super) fn refused(why: &str) -> ApiError {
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

    /// Whether Holdfast must ask for its own code after a sign-in at a provider.
    pub fn leaves_second_factor(&self, login: &ProviderLogin, user: UserId) -> Result<bool, ApiError> {
        let source = self.provider(login.provider_id)?.settings.accounts.clone();
        let is_own = holdfast_core::chat::links::is_of_provider(self.node.projection(), user)?;
        Ok(!is_own && source.is_some_and(|source| !source.checks_second_factor))
    }

    /// The account of whoever came back from a provider.
    pub async fn finish(&self, login: &ProviderLogin) -> Result<UserId, ApiError> {
        let directory = self.provider(login.provider_id)?;
        let asked = async { claims(&Provider::discover(&directory).await?, login).await };
        let claims = self.watch(directory.id).visit().await?.run(asked.boxed()).await?.map_err(refused)?;
        let person = person(&directory, &claims);
        // An account that the provider made before keeps working until it is moved to the directory.
        let view = self.node.projection();
        if let Some(source) = &directory.settings.accounts
            && holdfast_core::chat::links::account(view, directory.id, &person.id)?.is_none()
        {
            let value = claim(&claims, &source.claim).as_str().unwrap_or_default().trim();
            if value.is_empty() || is_unverified(&claims, &source.claim) {
                return Err(refused(&format!("the provider gives no verified value in the claim {}", source.claim)));
            }
            if !person.is_allowed(&directory.settings) {
                return Err(super::trouble::Denial::NotAllowed.into());
            }
            return self.account_by_value(source, &spellings(value, &directory.settings.domains)).await;
        }
        if person.username().is_none() {
            return Err(refused(&format!(
                "the provider gives no name in the claim {}",
                directory.settings.username_attribute
            )));
        }
        self.account(&directory, person, claims["sub"].as_str().unwrap_or_default()).await
    }
}

#[cfg(test)]
mod tests {
    use holdfast_core::rows::DirectoryKind;
    use serde_json::json;

    use super::super::settings::preset;
    use super::*;

    #[test]
    fn only_the_standard_username_claim_has_substitutes() {
        let mut directory = Directory { settings: preset(DirectoryKind::Oidc), ..Directory::default() };
        for claims in [
            json!({"preferred_username": "anna", "upn": "other@corp.test"}),
            json!({"upn": "anna@corp.test", "unique_name": "CORP\\other"}),
            json!({"unique_name": "CORP\\anna"}),
            json!({"preferred_username": "", "email": "anna@corp.test"}),
        ] {
            assert_eq!(person(&directory, &claims).username().as_deref(), Some("anna"), "{claims}");
        }
        directory.settings.username_attribute = "login".to_owned();
        assert_eq!(person(&directory, &json!({"email": "anna@corp.test"})).username(), None);
    }
}
