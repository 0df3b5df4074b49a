//! What a released version stored opens whole in this one: its data directories, its answers, its command line; and a pair is
//! upgraded one node after the other, with the real program of that version.
//!
//! - `HOLDFAST_OLD_BINARY=path`: the program of the released version. The tests in `rolling` fail without it.
//! - `UPDATE_GOLDEN=1` with it: adds what `tests/fixtures/data-<its version>/` lacks. What is there is never changed.

mod answers;
mod day;
mod formats;
mod known;
mod open;
mod rolling;
mod stored;
mod write;

use std::path::PathBuf;

/// The program of a released version, if there is one here.
fn old_program() -> Option<PathBuf> {
    let path = PathBuf::from(std::env::var_os("HOLDFAST_OLD_BINARY")?);
    Some(path.canonicalize().unwrap_or_else(|error| panic!("HOLDFAST_OLD_BINARY {}: {error}", path.display())))
}
