//! Small JSON files in a repository's scratch folder.

use std::io;
use std::path::Path;

use holdfast_base::ops::durable_file::{create_private_dir, write_private};
use serde::Serialize;
use serde::de::DeserializeOwned;

/// `None` if the file is missing or damaged.
pub(crate) fn read<T: DeserializeOwned>(scratch: &Path, name: &str) -> Option<T> {
    serde_json::from_slice(&std::fs::read(scratch.join(name)).ok()?).ok()
}

/// Replaces the file durably.
pub(crate) fn write(scratch: &Path, name: &str, value: &impl Serialize) -> io::Result<()> {
    create_private_dir(scratch)?;
    write_private(&scratch.join(name), &serde_json::to_vec(value)?)
}
