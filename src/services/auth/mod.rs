//! Passwords, tokens, sessions, the set-up link, login rate limits. Must never store or log a secret.

pub mod codes;
mod common_passwords;
pub mod file_keys;
pub mod names;
pub mod passwords;
pub mod send_limit;
mod sessions;
pub mod setup_link;
pub mod shares;
pub mod sign_in_limit;
pub mod tries;

pub use file_keys::{by_ticket, ticket};
pub(crate) use sessions::signed_in;
pub use sessions::{AuthError, Identity, authenticate};
