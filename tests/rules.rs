//! The rules alone: golden scripts, replays, and the failover protocol under every interleaving.

#![allow(
    clippy::unwrap_used,
    clippy::print_stderr,
    clippy::print_stdout,
    reason = "tests fail by panicking and print why"
)]

mod model;
mod public_paths;
mod replay;
mod scripts;
