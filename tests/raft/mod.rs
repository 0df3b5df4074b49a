//! Clusters of real server processes; `support::raft` starts them.

mod addresses;
mod balancers;
mod bench;
mod conversion;
mod copies;
mod interrupted;
mod joining;
mod operation;
mod placement;
mod policy;
mod repairs;
mod replicas;
mod serving;
mod voice_calls;
mod years;

pub(crate) use conversion::SENDERS;
