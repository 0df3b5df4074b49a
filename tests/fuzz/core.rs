//! The part of the server's `core` that the search needs.

#[path = "../../src/core/text.rs"]
pub(crate) mod text;
