//! Where people reach this server: the address they type, the addresses that the machine has, and which of them a link names.
//! It looks names up and connects nowhere.

mod judge;
mod machine;
mod reach;
mod url;

pub use judge::{Home, Judged, home_of, is_virtual, judge, same_home};
pub use machine::{addresses as machine_addresses, host_name, outward, set_virtual, virtual_addresses};
pub use reach::{Reach, ReachOptions};
pub use url::{WebAddress, is_host_name};
