//! Fuzz targets for the parsers of outside input. `HOLDFAST_FUZZ` names the target; `run.sh` builds and runs all of them.
//!
//! The parsers are included by path, under the module names that they have in the server.

#![no_main]
#![allow(
    dead_code,
    unused_imports,
    unfulfilled_lint_expectations,
    reason = "only the parsers of each module are called"
)]

use std::sync::LazyLock;

mod core;
#[path = "../../src"]
mod server {
    pub(crate) mod limits;
    pub(crate) mod posted;
    pub(crate) mod typed;
}
use server::{limits, posted, typed};

mod frames;
mod pdf;
mod search;
mod spreadsheets;
mod webhooks;

static TARGET: LazyLock<fn(&[u8])> = LazyLock::new(|| match std::env::var("HOLDFAST_FUZZ").as_deref() {
    Ok("frames") => frames::run,
    Ok("pdf") => pdf::run,
    Ok("search") => search::run,
    Ok("spreadsheets") => spreadsheets::run,
    Ok("webhooks") => webhooks::run,
    _ => panic!("set HOLDFAST_FUZZ to frames, pdf, search, spreadsheets or webhooks"),
});

libfuzzer_sys::fuzz_target!(|input: &[u8]| TARGET(input));
