//! Keeps a virtual IP address on this machine, or off it. Must never decide who is active, nor change another address.
//!
//! - The address has a lifetime of a few seconds, which [`Keeper::keep`] renews. The kernel removes it from a machine whose server is
//!   dead or frozen.
//! - It is a host address (`/32`, or a deprecated `/128`), so the kernel never chooses it as a source.
//! - Every step starts from what the kernel has now, so it does not matter who removed or added it meanwhile.
//!
//! Needs `CAP_NET_ADMIN` and `CAP_NET_RAW`, and uses nothing newer than Linux 3.10.

mod interfaces;
mod keeper;
pub mod limits;
mod neighbours;
mod netlink;
mod target;

pub use interfaces::{Connection, is_in_own_network, local_addresses};
pub use keeper::{Keeper, Outcome, Problem};
pub use target::Target;
