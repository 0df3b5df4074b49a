//! The memory of each further online person, without the store's bounded caches.
//!
//! On a new process, everybody first opens the page and closes it, which fills the caches with all that pages read. Then the pages
//! stay open. The first third uses up memory that the allocator has kept, and the growth for the others is measured.

use super::{AFTERMATH, Stage};
use crate::comparison::median;
use crate::error::BenchError;
use crate::machine;

/// With fewer people, the allocator's noise is as large as their memory.
pub(super) const PEOPLE_MIN: u64 = 500;
/// Memory readings per size, of which the median counts.
const READINGS: u32 = 5;

impl Stage<'_, '_> {
    /// Bytes per person. `None` with several nodes.
    pub(super) async fn measure_memory(&mut self) -> Result<Option<f64>, BenchError> {
        let Some(server) = self.run.target.server() else { return Ok(None) };
        // Otherwise memory that the start has freed is returned during the measurement, and hides growth.
        server.process().set_variable("MIMALLOC_PURGE_DELAY", "0");
        let (url, pid) = (server.end_and_start().await?, server.pid());
        self.run.target.nodes.moved(&url)?;
        let (pages, office) = (self.pages.clone(), self.office.clone());
        pages.iter().for_each(|page| page.visit());
        self.wait("pages to open and close", || office.busy.get()).await?;
        let (first, further) = pages.split_at(pages.len() / 3);
        let mut bytes = Vec::new();
        for pages in [first, further] {
            pages.iter().for_each(|page| page.open());
            self.wait("pages to open", || office.busy.get()).await?;
            let mut readings = Vec::new();
            for _ in 0..READINGS {
                tokio::time::sleep(AFTERMATH / READINGS).await;
                readings.extend(machine::own_bytes(pid));
            }
            bytes.push(median(readings.into_iter().map(|bytes| bytes as f64)));
        }
        Ok(Some((bytes[1] - bytes[0]) / further.len() as f64))
    }
}
