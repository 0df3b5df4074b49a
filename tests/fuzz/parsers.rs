//! Fuzz targets for the parsers of outside input. `HOLDFAST_FUZZ` names the target; `run.sh` builds and runs all of them.
//!
//! The parsers are included by path, and this crate takes the names of the crates that they import.

#![no_main]
#![allow(
    dead_code,
    unused_imports,
    unfulfilled_lint_expectations,
    reason = "only the parsers of each module are called"
)]

use std::sync::LazyLock;

use archive::{container::Container, error::ArchiveError, ledger::*, reader::*, *};

extern crate self as holdfast_base;
extern crate self as holdfast_core;
extern crate self as holdfast_services;

#[path = "../../src/archive"]
mod archive {
    pub mod container;
    pub mod error;
    pub mod ledger;
    pub mod model;
    pub mod native;
    pub mod reader;
}
#[path = "../../src/base/clock.rs"]
mod clock;
#[path = "../../src/services/incoming_webhooks/mod.rs"]
mod incoming_webhooks;
#[path = "../../src/base/input/mod.rs"]
mod input;
mod limits;
#[path = "../../src/core/text.rs"]
mod text;

mod archives;
mod calls;
mod frames;
mod pdf;
mod search;
mod spreadsheets;
mod webhooks;

static TARGET: LazyLock<fn(&[u8])> = LazyLock::new(|| match std::env::var("HOLDFAST_FUZZ").as_deref() {
    Ok("calls") => calls::run,
    Ok("container") => archives::run_container,
    Ok("frames") => frames::run,
    Ok("mattermost") => archives::run_mattermost,
    Ok("pdf") => pdf::run,
    Ok("search") => search::run,
    Ok("slack") => archives::run_slack,
    Ok("spreadsheets") => spreadsheets::run,
    Ok("webhooks") => webhooks::run,
    _ => panic!("set HOLDFAST_FUZZ to one of the targets in run.sh"),
});

libfuzzer_sys::fuzz_target!(|input: &[u8]| TARGET(input));
