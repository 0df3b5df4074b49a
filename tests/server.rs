//! The server from outside and in simulation. Needs no daemon; `tests/README.md` has the tiers.

#![allow(
    clippy::unwrap_used,
    clippy::print_stderr,
    clippy::print_stdout,
    reason = "tests fail by panicking and print why"
)]

mod api;
mod appliance;
mod cluster;
mod crash;
mod media;
mod restore;
mod scrub;
mod sim;
mod sites;
mod support;
mod upgrade;
