//! Extractors: strict JSON, strict queries, the signed-in user, `If-Match`. Each refuses with its own stable code.

use std::net::IpAddr;

use axum::extract::{FromRequest, FromRequestParts, Path, Query, Request};
use axum::http::request::Parts;
use axum::http::{HeaderMap, StatusCode, header};
use holdfast_base::address::WebAddress;
use holdfast_base::clock::now_ms;
use holdfast_core::chat::apps;
use holdfast_core::chat::bots::NEVER_MS;
use holdfast_core::ids::{SessionId, UserId};
use holdfast_core::rows::Role;
use holdfast_core::sites;
use holdfast_services::actions::Caller;
use holdfast_services::auth::{Identity, authenticate};
use serde::de::{Deserialize, DeserializeOwned, Deserializer, MapAccess, Visitor};

use super::consistency::check_current;
use super::{ApiError, App, admin_access};
use crate::any_site::{is_about_presses, is_site_independent};
use crate::limits;

/// A JSON body. Unknown fields are refused by the shapes themselves.
pub struct Json<T>(pub T);

impl<T: DeserializeOwned, S: Send + Sync> FromRequest<S> for Json<T> {
    type Rejection = ApiError;

    async fn from_request(request: Request, _state: &S) -> Result<Self, ApiError> {
        json(request, limits::HTTP_BODY_BYTES_MAX).await.map(Self)
    }
}

/// Reads a shape all of whose fields may be left out. By itself it would take an empty list for an empty object.
pub fn object<'de, D: Deserializer<'de>, T: Deserialize<'de>>(from: D) -> Result<T, D::Error> {
    struct Fields<T>(std::marker::PhantomData<T>);
    impl<'de, T: Deserialize<'de>> Visitor<'de> for Fields<T> {
        type Value = T;

        fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
            f.write_str("an object")
        }

        fn visit_map<M: MapAccess<'de>>(self, fields: M) -> Result<T, M::Error> {
            T::deserialize(serde::de::value::MapAccessDeserializer::new(fields))
        }
    }
    from.deserialize_map(Fields(std::marker::PhantomData))
}

/// A JSON body with a list of people in it, which may be a whole spreadsheet.
pub struct ListUpload<T>(pub T);

impl<T: DeserializeOwned, S: Send + Sync> FromRequest<S> for ListUpload<T> {
    type Rejection = ApiError;

    async fn from_request(request: Request, _state: &S) -> Result<Self, ApiError> {
        json(request, limits::IMPORT_BODY_BYTES_MAX).await.map(Self)
    }
}

async fn json<T: DeserializeOwned>(request: Request, bytes_max: usize) -> Result<T, ApiError> {
    if !is_json(request.headers()) {
        return Err(ApiError::new(
            StatusCode::UNSUPPORTED_MEDIA_TYPE,
            "unsupported_media_type",
            "The body must be application/json.",
        ));
    }
    let body = axum::body::to_bytes(request.into_body(), bytes_max).await;
    let bytes = body.map_err(|cause| body_error(&cause, bytes_max))?;
    // serde would take a list for the fields in their order.
    if bytes.trim_ascii_start().starts_with(b"[") {
        return Err(ApiError::invalid_body("invalid type: sequence, expected an object".to_owned()));
    }
    serde_json::from_slice(&bytes).map_err(|e| ApiError::invalid_body(without_value(&e.to_string())))
}

/// What is wrong with a field, without what stands in it: it may be a password or a private key.
fn without_value(error: &str) -> String {
    let of_value = error.starts_with("invalid type: ") || error.starts_with("invalid value: ");
    let parts = error.split_once(['"', '`']).zip(error.rsplit_once(", expected "));
    match parts.filter(|_| of_value) {
        Some(((before, _), (_, expected))) => format!("{}, expected {expected}", before.trim_end()),
        None => error.to_owned(),
    }
}

fn is_json(headers: &HeaderMap) -> bool {
    let value = headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok()).unwrap_or_default();
    let essence = value.split(';').next().unwrap_or_default().trim();
    essence.eq_ignore_ascii_case("application/json")
}

/// Too large, or the client went away in the middle.
pub(crate) fn body_error(cause: &axum::Error, bytes_max: usize) -> ApiError {
    let mut source: Option<&dyn std::error::Error> = Some(cause);
    while let Some(error) = source {
        if error.is::<http_body_util::LengthLimitError>() {
            let detail = format!("at most {bytes_max} bytes");
            let title = "The request body is too large.";
            return ApiError::new(StatusCode::PAYLOAD_TOO_LARGE, "body_too_large", title).with_detail(detail);
        }
        source = error.source();
    }
    ApiError::invalid_body("the body ended early".to_owned())
}

/// A query string. Unknown parameters are refused by the shapes themselves.
pub struct Params<T>(pub T);

impl<T: DeserializeOwned, S: Send + Sync> FromRequestParts<S> for Params<T> {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        let query = Query::<T>::from_request_parts(parts, state).await;
        query.map(|Query(params)| Params(params)).map_err(|e| ApiError::invalid_query(e.body_text()))
    }
}

/// The variable parts of the path.
pub struct Place<T>(pub T);

impl<T: DeserializeOwned + Send, S: Send + Sync> FromRequestParts<S> for Place<T> {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        // An id that is no number names nothing.
        Path::<T>::from_request_parts(parts, state)
            .await
            .map(|Path(place)| Place(place))
            .map_err(|_| ApiError::not_found())
    }
}

/// Where the request came from; set by the listener.
#[derive(Clone, Copy, Debug)]
pub struct ClientAddress(pub IpAddr);

impl<S: Send + Sync> FromRequestParts<S> for ClientAddress {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, _state: &S) -> Result<Self, ApiError> {
        let known = parts.extensions.get::<Self>().copied();
        known.ok_or_else(|| ApiError::internal("the listener did not name the client's address"))
    }
}

/// Marks a request that a reverse proxy passed on whose headers are believed; set by the listener.
#[derive(Clone, Copy, Debug)]
pub struct ThroughProxy;

/// The address by which a request came here, as the browser shows it. None for the operator at the machine, who came by a file.
pub struct CameBy(pub Option<WebAddress>);

impl<S: AsRef<App> + Send + Sync> FromRequestParts<S> for CameBy {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        if parts.extensions.get::<AtMachine>().is_some() {
            return Ok(Self(None));
        }
        let header = |name: &str| {
            let value = parts.headers.get(name)?.to_str().ok()?;
            // Each proxy adds its own behind the one before.
            value.split(',').next().map(str::trim).filter(|value| !value.is_empty())
        };
        let proxied = parts.extensions.get::<ThroughProxy>().is_some();
        let forwarded = |name| header(name).filter(|_| proxied);
        let https = match forwarded("x-forwarded-proto") {
            Some(scheme) => scheme.eq_ignore_ascii_case("https"),
            None => proxied || state.as_ref().reach.does_tls(),
        };
        let host = forwarded("x-forwarded-host").or_else(|| header("host"));
        Ok(Self(host.and_then(|host| WebAddress::of_header(https, host))))
    }
}

/// The bearer token of a request.
pub fn bearer(headers: &HeaderMap) -> Option<&str> {
    let value = headers.get(header::AUTHORIZATION)?.to_str().ok()?;
    let (scheme, token) = value.split_once(' ')?;
    scheme.eq_ignore_ascii_case("bearer").then(|| token.trim())
}

/// The site whose `seq` numbers a client uses, if it says so.
pub(crate) fn meant_site(headers: &HeaderMap) -> Result<Option<u32>, ApiError> {
    let invalid =
        || ApiError::new(StatusCode::BAD_REQUEST, "invalid_header", "holdfast-site must be the number of a site.");
    headers
        .get("holdfast-site")
        .map(|value| value.to_str().ok().and_then(|text| text.parse().ok()).ok_or_else(invalid))
        .transpose()
}

/// A signed-in user, also one who must still choose a password or set up a second factor.
pub struct AnyUser {
    /// The user and the session.
    pub identity: Identity,
    pub(crate) address: IpAddr,
    /// A bot of another site that has not named this one, so a `seq` in its request may mean another message.
    pub(crate) is_visiting: bool,
}

impl<S: AsRef<App> + Send + Sync> FromRequestParts<S> for AnyUser {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        let ClientAddress(address) = ClientAddress::from_request_parts(parts, state).await?;
        let token = bearer(&parts.headers).ok_or_else(ApiError::unauthenticated)?;
        let (node, meant) = (&state.as_ref().node, meant_site(&parts.headers)?);
        sites::require_meant(node.projection(), meant)?;
        let identity = check_current(node, || authenticate(node.projection(), token, now_ms())).await?;
        // Only an owner can sign in again meanwhile.
        if identity.user.role() == Role::Owner && sites::restored::is_suspended(node.projection(), identity.session.id)?
        {
            return Err(ApiError::unauthenticated());
        }
        let is_plain_bot = meant.is_none() && identity.session.expires_ms == NEVER_MS;
        let visited = match if is_plain_bot { sites::own(node.projection())? } else { None } {
            Some(site) if site.origin_of(identity.session.id) != site.number => {
                let is_gone = || {
                    sites::safe::gone(node.projection(), &site)
                        .map(|gone| gone & sites::bit(site.origin_of(identity.session.id)) != 0)
                };
                (is_site_independent(parts) || is_about_presses(parts) && is_gone()?).then_some(site.number)
            }
            _ => None,
        };
        sites::admit(node.projection(), &identity.user, identity.session.id, meant.or(visited))?;
        if apps::owner_of(node.projection(), identity.user.id)?.is_some() {
            let origin = super::cors::foreign_origin(state.as_ref(), &parts.headers);
            apps::check_origin(node.projection(), identity.user.id, origin.as_deref())?;
        }
        let user = Self { identity, address, is_visiting: visited.is_some() };
        if user.identity.session.expires_ms == NEVER_MS {
            state.as_ref().note_bot(user.caller());
        }
        Ok(user)
    }
}

impl AnyUser {
    /// The user's ID.
    pub fn id(&self) -> UserId {
        UserId(self.identity.user.id)
    }

    pub(crate) fn session(&self) -> SessionId {
        SessionId(self.identity.session.id)
    }

    /// The role in effect.
    pub fn role(&self) -> Role {
        self.identity.user.role()
    }

    /// Who asks, for the commands it makes.
    pub fn caller(&self) -> Caller {
        Caller::signed_in(self.id(), self.session(), self.address)
    }
}

/// A signed-in user who may work.
pub struct Authed(pub AnyUser);

impl<S: AsRef<App> + Send + Sync> FromRequestParts<S> for Authed {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        let user = AnyUser::from_request_parts(parts, state).await?;
        ApiError::unless_ready(&user.identity)?;
        admin_access::require_if_administrative(state.as_ref(), parts, &user)?;
        Ok(Self(user))
    }
}

impl std::ops::Deref for Authed {
    type Target = AnyUser;
    fn deref(&self) -> &AnyUser {
        &self.0
    }
}

/// Marks a request that came through the admin socket: whoever can open that owns the data directory. Only the socket's
/// listener sets it, beside the request; nothing that a client sends becomes one.
#[derive(Clone, Copy, Debug)]
pub struct AtMachine;

/// An admin, an owner, or the operator at the machine.
pub struct Admin(pub Caller);

impl<S: AsRef<App> + Send + Sync> FromRequestParts<S> for Admin {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        at_least(Role::Admin, parts, state.as_ref()).await.map(Self)
    }
}

/// An auditor, or whoever is an [`Admin`].
pub struct Auditor(pub Caller);

impl<S: AsRef<App> + Send + Sync> FromRequestParts<S> for Auditor {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        at_least(Role::Auditor, parts, state.as_ref()).await.map(Self)
    }
}

/// The operator, or a signed-in user of this role or a higher one.
async fn at_least(role: Role, parts: &mut Parts, app: &App) -> Result<Caller, ApiError> {
    if parts.extensions.get::<AtMachine>().is_some() {
        return Ok(Caller::OPERATOR);
    }
    let user = AnyUser::from_request_parts(parts, app).await?;
    ApiError::unless_ready(&user.identity)?;
    if user.role() < role {
        return Err(ApiError::forbidden());
    }
    admin_access::require(app, parts, &user).map(|()| user.caller())
}

/// The version that an edit is based on.
pub struct IfMatch(pub u64);

impl<S: Send + Sync> FromRequestParts<S> for IfMatch {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, _state: &S) -> Result<Self, ApiError> {
        let Some(value) = parts.headers.get(header::IF_MATCH) else {
            let title = "If-Match must specify the version you are changing.";
            return Err(ApiError::new(StatusCode::PRECONDITION_REQUIRED, "precondition_required", title));
        };
        let number = value.to_str().ok().and_then(|text| text.trim().trim_matches('"').parse().ok());
        let title = "If-Match must be a version number in quotes.";
        number.map(IfMatch).ok_or_else(|| ApiError::new(StatusCode::BAD_REQUEST, "invalid_header", title))
    }
}

/// The same where the operator at the machine may leave it out, who then changes the record as it is: `None`.
pub struct IfMatchUnlessOperator(pub Option<u64>);

impl<S: Send + Sync> FromRequestParts<S> for IfMatchUnlessOperator {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        let named = parts.headers.contains_key(header::IF_MATCH);
        if !named && parts.extensions.get::<AtMachine>().is_some() {
            return Ok(Self(None));
        }
        IfMatch::from_request_parts(parts, state).await.map(|IfMatch(version)| Self(Some(version)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_names_the_field_and_not_what_stood_in_it() {
        let said = |json: &str| without_value(&serde_json::from_str::<Vec<String>>(json).unwrap_err().to_string());
        assert_eq!(
            said(r#""hunter2, expected \"x\"""#),
            "invalid type: string, expected a sequence at line 1 column 25"
        );
        assert_eq!(said("[12345678]"), "invalid type: integer, expected a string at line 1 column 9");
        assert!(said("[").starts_with("EOF"));
    }
}
