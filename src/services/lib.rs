//! The services between the API and the node: sign-in, realtime events, files, notifications, webhooks, directories.

pub mod actions;
pub mod auth;
pub mod departments;
pub mod directory;
pub mod files;
pub mod gossip;
pub mod identity;
pub mod incoming_webhooks;
pub mod limits;
pub mod notifications;
pub mod outgoing_webhooks;
pub mod realtime;
pub mod syslog;
pub mod user_groups;
