//! Passwords, tokens, sessions, the set-up link, login rate limits. Must never store or log a secret.

pub(crate) mod codes;
mod common_passwords;
pub(crate) mod names;
pub(crate) mod passwords;
pub(crate) mod rate_limit;
mod sessions;
pub(crate) mod setup_link;
pub(crate) mod shares;
pub(crate) mod tokens;
pub(crate) mod tries;

pub(crate) use sessions::{AuthError, Identity, authenticate, by_ticket, ticket};
