//! The limits of the crates whose parsers are included.

#[path = "../../src/archive/limits.rs"]
mod archive;
#[path = "../../src/base/limits.rs"]
mod base;
#[path = "../../src/media/limits.rs"]
mod media;
#[path = "../../src/search/limits.rs"]
mod search;
#[path = "../../src/services/limits.rs"]
mod services;

pub(crate) use archive::*;
pub(crate) use base::*;
pub(crate) use media::*;
pub(crate) use search::*;
pub(crate) use services::*;
