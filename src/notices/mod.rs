//! Tells people of messages while no page is open: on a phone, by the subscribe side of ntfy, or by mail.
//!
//! - Nothing is queued. What somebody is told is read from the state when it leaves, with the rights of that moment; so it is the same
//!   after a restart and on the other node.
//! - A topic is a secret that may only listen. It is in no log line.

mod feed;
mod letter;
pub(crate) mod line;
pub(crate) mod mail;
mod phones;
pub(crate) mod smtp;
mod waiting;
mod words;

pub(crate) use feed::Since;
pub(crate) use phones::Phones;

/// What phones and mail work with.
#[derive(Clone)]
pub(crate) struct Notifier {
    pub(crate) node: crate::node::Node,
    pub(crate) hub: crate::realtime::Hub,
    pub(crate) phones: Phones,
    /// What links begin with.
    pub(crate) site: std::sync::Arc<str>,
}
