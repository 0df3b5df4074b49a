//! Passwords, tokens, sessions, the set-up link, login rate limits. Must never store or log a secret.

pub mod codes;
mod common_passwords;
pub mod names;
pub mod passwords;
pub mod send_limit;
mod sessions;
pub mod setup_link;
pub mod shares;
pub mod sign_in_limit;
pub mod tries;

pub(crate) use sessions::AuthError;
pub(crate) use sessions::signed_in;
pub use sessions::{Identity, authenticate, by_ticket, ticket};
