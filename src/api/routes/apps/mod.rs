//! Apps: their management, the calls of their back ends, and the sign-in of embedded pages.

mod backend;
mod management;
mod sessions;

use bytes::Bytes;
use holdfast_base::tokens::{TokenKind, new_token, token_hash};
use utoipa_axum::router::OpenApiRouter;

use crate::{ApiError, App, routes};

/// The routes of this area, with their OpenAPI description if `DESCRIBED`.
pub(super) fn router<const DESCRIBED: bool>() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(management::list, management::create))
        .routes(routes!(management::update, management::revoke))
        .routes(routes!(management::renew_key))
        .routes(routes!(backend::put_user, backend::disable_user))
        .routes(routes!(backend::erase_user))
        .routes(routes!(backend::put_channel))
        .routes(routes!(backend::add_member, backend::remove_member))
        .routes(routes!(backend::list_sites))
        .routes(routes!(sessions::create, sessions::end_all))
        .routes(routes!(sessions::create_ticket))
        .routes(routes!(sessions::redeem_ticket))
}

/// A new token and its hash.
fn issue(kind: TokenKind) -> Result<(String, Bytes), ApiError> {
    let token = new_token(kind).map_err(ApiError::internal)?;
    let hash = token_hash(&token).to_vec().into();
    Ok((token, hash))
}
