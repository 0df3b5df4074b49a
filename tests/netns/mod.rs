//! Pairs and clusters on a network that fails: real processes in network namespaces, whose packets are lost in one direction or in
//! both; hooks that move a virtual address; disks that fill up.
//!
//! After each test what was acknowledged is there exactly once, and all nodes' logs and states are equal. Needs root; a
//! run that cannot make namespaces says so and tests nothing.

mod alone;
mod cuts;
mod deaf;
mod disk;
mod hooks;
mod lan;
mod load;
mod names;
mod pair;
mod raft;
mod raft_cuts;
mod raft_damage;
mod raft_disks;
mod raft_identity;
mod raft_ring;
mod raft_shapes;
mod raft_zones;
mod relay;
mod rig;
mod salvage;
mod slow;
mod troubles;
