//! The schedule of the periodic file comparison. Each round takes the next slice of the files, so its cost does not grow with their
//! number. A loss that it finds must lead to a comparison of all files.

use std::time::Duration;

use holdfast_core::chat::contents::{self, Content};
use holdfast_core::view::ViewError;
use holdfast_store::node::Node;
use holdfast_store::test_limits::scaled;
use tokio::time::Instant;

use crate::bootstrap::blocking;
use crate::context::Context;
use crate::limits::{FILE_COMPARE_SECONDS, FILE_COMPARE_SLICE_FILES};

pub(crate) fn files_per_slice() -> u64 {
    scaled(FILE_COMPARE_SLICE_FILES, 4)
}

pub(crate) struct FileSlices {
    taken: Instant,
    after: Option<Content>,
}

impl FileSlices {
    pub(crate) fn new() -> Self {
        Self { taken: Instant::now(), after: None }
    }

    pub(crate) fn is_due(&self) -> bool {
        self.taken.elapsed() >= Duration::from_secs(scaled(FILE_COMPARE_SECONDS, 1))
    }

    /// Whether the latest slice reached the last file.
    pub(crate) const fn has_wrapped(&self) -> bool {
        self.after.is_none()
    }

    /// The next referenced contents, in the order of their hashes.
    pub(crate) async fn take(&mut self, context: &Context, node: &Node) -> Result<Vec<Content>, ViewError> {
        let (node, after, count) = (node.clone(), self.after, files_per_slice() as usize);
        let slice = blocking(context, move || read(&node, after, count)).await?;
        *self = Self { taken: Instant::now(), after: slice.get(count - 1).copied() };
        Ok(slice)
    }
}

fn read(node: &Node, after: Option<Content>, count: usize) -> Result<Vec<Content>, ViewError> {
    let mut slice = Vec::new();
    while slice.len() < count {
        let page = contents::page(node.projection(), slice.last().copied().or(after))?;
        if page.is_empty() {
            break;
        }
        slice.extend(page);
    }
    slice.truncate(count);
    Ok(slice)
}
