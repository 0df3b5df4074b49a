//! The applied state: typed rows in an overlay, checkpoints into sled, the memory twin, snapshots. All of it is
//! derived from the log and may be deleted at any time. Only this folder touches sled; nothing here appends to the log
//! or knows a rule. `DESIGN.md` beside this file says why it is built so.

mod added_contents;
mod cache;
mod checkpoint;
mod clean_stop;
mod entries;
mod error;
mod filter;
mod garbage;
mod groups;
mod handle;
mod loaded;
pub mod memory_view;
mod meta;
mod open;
mod overlay;
mod past;
mod reads;
mod redo;
mod rewrite;
mod scan;
mod sled_store;
pub mod snapshot;
mod staged;
mod store;
#[cfg(test)]
mod tests;
mod unit;

pub(crate) use added_contents::added_by;
pub use checkpoint::{CheckpointHold, CheckpointReport};
pub use error::ProjectionError;
pub use handle::{Applied, Projection, Stats};
pub(crate) use meta::boot_id;
pub use open::{FatalHook, OpenOutcome, Opened, Options};
pub use reads::rows_read;
pub(crate) use staged::Staged;
