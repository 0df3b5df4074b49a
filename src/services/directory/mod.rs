//! The company's directories: LDAP and OpenID Connect. They are asked outside the log, and only what follows enters it.
//!
//! - No password leaves without TLS, or to another server than the settings name. None of the company's is kept.
//! - A directory that is sick disables nobody, and keeps no local account out.
//! - Nothing is ever written to one.

mod accounts;
mod cluster;
mod dn;
mod id_token;
mod ldap;
pub mod linking;
mod lockout;
mod matching;
mod moved_groups;
pub mod pairs;
mod people;
mod plan;
pub mod preview;
pub mod provider;
mod provider_check;
mod provider_http;
pub mod settings;
pub(crate) mod sign_in;
mod sync;
mod trouble;
mod user_groups;
mod warning;
mod watch;
mod wire;

pub use cluster::DirectoryReport;
pub use people::{Candidate, Person};
pub use sync::{Directories, probe};
pub use trouble::{Cause, Trouble};
pub use warning::Warning;
pub use watch::DirectoryState;
