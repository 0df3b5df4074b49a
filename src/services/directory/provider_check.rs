//! Finds out, without a user, whether signing in at an OpenID provider would work.
//!
//! No request only checks a client secret, so two token requests that cannot succeed are used as probes. Providers check their parts in
//! different orders: authentik reports a wrong redirect URI as `invalid_client`, and Casdoor checks a code before the secret. A probe
//! proves the secret only if it also refuses a wrong one.

use holdfast_core::rows::Directory;

use super::people::named_groups;
use super::provider::username_claims;
use super::provider_http::{Provider, Response, issuer};
use super::warning::{Warning, WarningCode};
use super::{Cause, Trouble};

const WRONG_SECRET: &str = "deliberately-wrong-secret-of-a-connection-test";

#[derive(Clone, Copy, PartialEq, Eq)]
enum Probe {
    Code,
    RefreshToken,
}

impl Probe {
    async fn send(self, provider: &Provider<'_>, secret: &str) -> Result<Response, Trouble> {
        let verifier = "0".repeat(43);
        let grant: &[_] = match self {
            // Without a code authentik stops before the redirect URI, and so logs no configuration error.
            Self::Code => &[
                ("grant_type", "authorization_code"),
                ("code", ""),
                ("code_verifier", &verifier),
                ("redirect_uri", issuer(provider.directory)),
            ],
            Self::RefreshToken => &[("grant_type", "refresh_token"), ("refresh_token", "none")],
        };
        provider.token(grant, secret).await
    }

    /// Whether the provider checks the secret of this request at all.
    async fn checks_secret(self, provider: &Provider<'_>) -> Result<bool, Trouble> {
        Ok(refuses_client(&self.send(provider, WRONG_SECRET).await?))
    }
}

/// With status 400, `unauthorized_client` is about the grant type; Keycloak uses it with 401 for a wrong secret.
fn refuses_client(response: &Response) -> bool {
    match response.error() {
        Some("invalid_client") => true,
        Some("unauthorized_client") | None => response.status == 401,
        Some(_) => false,
    }
}

/// Fails if a sign-in would fail for a reason that is the same for every user.
async fn check_provider(provider: &Provider<'_>) -> Result<(), Trouble> {
    provider.place("authorization_endpoint")?;
    provider.keys().await?;
    let code = Probe::Code.send(provider, provider.secret()).await?;
    if code.error() == Some("unauthorized_client") {
        return Err(Cause::AccountRefused.of("unauthorized_client"));
    }
    let refresh = Probe::RefreshToken.send(provider, provider.secret()).await?;
    let is_refused = match (refuses_client(&code), refuses_client(&refresh)) {
        (true, true) => true,
        (true, false) => !Probe::RefreshToken.checks_secret(provider).await?,
        (false, true) => !Probe::Code.checks_secret(provider).await?,
        (false, false) if [&code, &refresh].iter().any(|response| matches!(response.status, 200 | 400..=403)) => false,
        (false, false) => return Err(Cause::Broken.of(format!("status {} from the token endpoint", code.status))),
    };
    if is_refused { Err(Cause::AccountRefused.of("invalid_client")) } else { Ok(()) }
}

/// The periodic check. It sends a wrong secret only if the probes disagree.
pub(super) async fn check(directory: &Directory) -> Result<(), Trouble> {
    check_provider(&Provider::discover(directory).await?).await
}

/// The same check for an admin, with what it could not verify.
pub(super) async fn test(directory: &Directory) -> Result<Vec<Warning>, Trouble> {
    let (provider, settings, mut warnings) = (Provider::discover(directory).await?, &directory.settings, Vec::new());
    check_provider(&provider).await?;
    if !Probe::Code.checks_secret(&provider).await? && !Probe::RefreshToken.checks_secret(&provider).await? {
        let text = "The client secret could not be verified: this provider checks it only during a real sign-in.";
        warnings.push(WarningCode::SecretUnverified.with(text));
    }
    let claims = provider.announced("claims_supported");
    let is_announced = |claim: &&str| claims.iter().any(|one| claim.split('.').next() == Some(*one) || claim == one);
    if !claims.is_empty() && !username_claims(settings).iter().any(is_announced) {
        warnings.push(WarningCode::UsernameClaim.with(format!(
            "The provider does not list the claim {}. Nobody can sign in unless it sends that claim.",
            settings.username_attribute
        )));
    }
    if named_groups(settings).next().is_some()
        && provider.announced("scopes_supported").contains(&"groups")
        && !settings.scopes.split_whitespace().any(|scope| scope == "groups")
    {
        let text = "The provider has a scope named groups, which is not requested. Dex and others send groups only with it: add it to \
                    the scopes.";
        warnings.push(WarningCode::GroupsScope.with(text));
    }
    Ok(warnings)
}
