//! Archives of chat history: the export format, and readers for the exports of Mattermost and Slack. Never uses the network.

pub mod container;
pub mod error;
pub mod limits;
pub mod model;
pub mod native;

pub use container::Container;
pub use error::ArchiveError;
