//! The timings of a virtual IP address.

/// How long the kernel keeps an address that is not renewed, in seconds. One renewal may be missed.
pub const LIFETIME_SECONDS: u32 = 3;
/// How often the address is compared with the role, in milliseconds.
pub const KEEP_MS: u64 = 500;
/// The least time between two renewals, in milliseconds: each wakes the machine's network service.
pub const RENEW_MS: u64 = 900;
/// Announcements in a row after taking the address, since one may be lost.
pub const ANNOUNCEMENTS_FIRST: u32 = 3;
/// Between later announcements, in milliseconds. After a partition, neighbours may remember the node that has stepped down.
pub const ANNOUNCE_MS: u64 = 2_000;
/// ARP probes before a new address counts as unused.
pub const PROBES: u32 = 3;
/// How long each waits for an answer, in milliseconds.
pub const PROBE_MS: u64 = 200;
