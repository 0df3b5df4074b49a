//! The scrub: erases removed text from this node's disk, and reports when it leaves each node, site and backup target.
//! Must never delete the last copy of anything else, nor call a place clean before it is. `DESIGN.md` has the steps.

mod leftovers;
mod schedule;
mod status;
mod worker;

use holdfast_base::ops::disk::{DiskWatch, size_text};
use holdfast_core::scrub::row::ScrubReason;
use holdfast_store::limits::LOG_SEGMENT_BYTES;
use holdfast_store::node::Node;

pub use leftovers::set_aside;
pub use status::{ScrubStatus, site_report};
pub use worker::Scrubber;

/// Why a step is not finished.
#[derive(Debug)]
pub struct Blocked {
    reason: ScrubReason,
    /// Paths, or an error text.
    pub details: Vec<String>,
}

impl Blocked {
    /// The step failed.
    pub fn failed(error: impl std::fmt::Display) -> Self {
        Self { reason: ScrubReason::Failed, details: vec![error.to_string()] }
    }
}

impl From<ScrubReason> for Blocked {
    fn from(reason: ScrubReason) -> Self {
        Self { reason, details: Vec::new() }
    }
}

/// The owner of the snapshots and of log trimming.
pub trait LogTrimmer: Send + Sync {
    /// Takes one step towards a log that begins after `last`, with no snapshot before it. Other nodes have seen the backups reach
    /// `backed_up`. Blocks.
    ///
    /// # Errors
    /// [`Blocked`] until that is so.
    fn trim_through(&self, last: u64, backed_up: u64) -> Result<(), Blocked>;
}

/// Checks that so many copies of the state and a log segment fit above the disk's reserve.
///
/// # Errors
/// [`Blocked`], with the space that is needed.
pub fn require_room(node: &Node, disk: &DiskWatch, copies: u64) -> Result<(), Blocked> {
    let (stats, disk) = (node.projection().stats().map_err(Blocked::failed)?, disk.check().map_err(Blocked::failed)?);
    // Rounded, so that the report seldom changes.
    let needed = (copies * stats.disk_bytes + LOG_SEGMENT_BYTES).next_multiple_of(LOG_SEGMENT_BYTES);
    if disk.free_bytes.saturating_sub(disk.reserve_bytes) >= needed {
        return Ok(());
    }
    let text = format!(
        "a scrub needs {} of free space above the reserve of {}",
        size_text(needed),
        size_text(disk.reserve_bytes)
    );
    Err(Blocked { reason: ScrubReason::NoRoom, details: vec![text] })
}
