//! A Raft cluster on the operation log. `DESIGN.md` beside this file has the reasons.
//!
//! | module | |
//! |---|---|
//! | `engine` | the only module that names openraft: its log, state machine and network |
//! | `relay`, `forward`, `barrier` | writes from any node, exactly once; reads that see everything acknowledged |
//! | `peers`, `server`, `wire`, `identity` | links between the nodes, and who may use them |
//! | `membership`, `steward`, `claims` | what the leader does about joins, learners, replacements and backups |
//! | `layout`, `placement` | which nodes hold files; zones and draining |
//! | `replica` | read replicas, which take committed records from any node and have no engine |
//! | `health`, `summary` | whether this node serves, stands for election or needs a snapshot; the status |
//! | `protection` | which failures the cluster survives |
//!
//! Must never acknowledge a write before a majority has it on disk, nor apply a record that is not on this node's disk.

mod barrier;
mod batch;
mod claims;
mod engine;
mod forward;
mod health;
mod host;
mod identity;
mod layout;
pub mod limits;
mod loss;
mod membership;
mod peers;
mod placement;
mod protection;
mod relay;
mod replica;
mod server;
mod service;
mod status;
mod steward;
mod summary;
mod vote;
mod wire;

pub use engine::runtime::seed_elections;
pub use host::{FileShare, Host, Listed};
pub use membership::{OrderRefusal, founding_record};
pub use service::{Cluster, ClusterSeed};
pub use status::{ClusterCondition, ClusterNode, ClusterStatus, NodeTrouble};
pub use vote::{Ballot, VoteFile};
