//! A WebRTC client for calls, with synthetic media, and the figures of `holdfast bench calls`.
//!
//! Must never send media to an address other than loopback.

pub(crate) mod figures;
mod link;
mod media;
mod participant;
pub(crate) mod peer;
mod session;
mod signalling;
mod throttle;
pub(crate) mod traffic;
mod transport;

pub use figures::Part;
pub(crate) use media::Kind;
pub use participant::{CallNode, JoinOptions, Participant};
pub use signalling::Signalling;
pub use transport::Network;

use crate::BenchError;

/// For `map_err`: `op` has failed.
pub(crate) fn failed<E: ToString>(op: &str) -> impl Fn(E) -> BenchError {
    move |error| BenchError::Protocol { op: op.to_owned(), detail: error.to_string() }
}
