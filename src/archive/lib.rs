//! Archives of chat history: the export format, and readers for the exports of Mattermost and Slack. Never uses the network.

pub mod container;
pub mod error;
mod ledger;
pub mod limits;
pub mod model;
pub mod native;
mod reader;

pub use container::Container;
pub use error::ArchiveError;
pub use ledger::{Finding, Ledger, Tally};
pub use reader::{Archive, ClosedTeam, Deletion, Format, Item, Messages};
