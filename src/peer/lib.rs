//! Authenticated links between servers, for a pair and for a cluster.
//!
//! | module | |
//! |---|---|
//! | [`net`] | where connections come from: TCP, or a simulation |
//! | [`pki`] | the members' CA, this member's certificate, who is allowed |
//! | [`wire`] | messages, their limits and their bytes |
//! | [`link`] | dialling and accepting: TLS, hello, framed messages |
//! | [`invite`] | invitations, and both sides of joining |
//!
//! Must never decide who leads or what is acknowledged. Whatever a peer sends is bounded before it is allocated, and is never
//! trusted to be well-formed.

pub mod invite;
pub mod limits;
pub mod link;
pub mod net;
pub mod pki;
pub mod wire;
