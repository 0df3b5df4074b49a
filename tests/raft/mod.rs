//! Clusters of real server processes; `support::raft` starts them.

mod balancers;
mod bench;
mod conversion;
mod interrupted;
mod operation;
mod placement;
mod serving;

pub(crate) use conversion::SENDERS;
