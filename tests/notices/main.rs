//! Phones and mail, with other people's programs: `curl` and aiontfy listen, Postfix takes the mails (needs root), Python reads them.

#![allow(clippy::unwrap_used, clippy::print_stderr, reason = "tests fail by panicking and say why")]

#[path = "../support/mod.rs"]
mod support;

mod mail;
mod pair;
mod phone;
mod phones;
