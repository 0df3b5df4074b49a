//! What this server posts to programs, and where it may: outgoing webhooks and slash commands.
//!
//! - Nothing is posted to an address that no administrator has allowed, whatever a name leads to: the very address is checked that is connected to.
//! - A redirect is an answer like any other. It is never followed.
//! - Secrets, and what stands behind the host of an address, are in no log line.

mod allowed;
pub mod endpoint;
mod later;
mod sign;
mod told;

pub(crate) use allowed::Allowed;
pub use allowed::is_entry;
pub use endpoint::{Answer, Line, Trouble, is_address};
pub use later::{LATER_PREFIX, Later};
pub use sign::{Signed, new_secret};
pub(crate) use told::sender_name;
pub use told::{Asked, Post, asked, event, test};
