//! The company's directories: LDAP and OpenID Connect. They are asked outside the log, and only what follows enters it.
//!
//! - No password leaves without TLS, or to another server than the settings name. None of the company's is kept.
//! - A directory that is sick disables nobody, and keeps no local account out.
//! - Nothing is ever written to one.

mod dn;
mod id_token;
mod ldap;
mod people;
mod plan;
pub(crate) mod preview;
pub(crate) mod provider;
pub(crate) mod settings;
pub(crate) mod sign_in;
mod sync;
mod trouble;
mod watch;
mod wire;

pub(crate) use people::{Candidate, Person};
pub(crate) use sync::Directories;
pub(crate) use trouble::{Cause, Trouble};
pub(crate) use watch::DirectoryState;
