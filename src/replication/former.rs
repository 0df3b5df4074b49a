//! The addresses of members that were removed lately. A page that was loaded from one of them has moved to another node, and must
//! still be allowed to talk to it.

use std::path::{Path, PathBuf};

use holdfast_base::clock::now_ms;
use holdfast_base::ops::durable_file::write_private;
use parking_lot::Mutex;

use crate::limits::FORMER_MEMBER_MS_MAX;
use crate::settings::PairSettings;

/// Each with the time of its removal, in Unix milliseconds.
#[derive(Debug)]
pub(crate) struct FormerMembers {
    path: PathBuf,
    urls: Mutex<Vec<(u64, String)>>,
}

const fn is_recent(removed_ms: u64, now_ms: u64) -> bool {
    now_ms < removed_ms.saturating_add(FORMER_MEMBER_MS_MAX)
}

impl FormerMembers {
    /// A file that cannot be read counts as empty: such pages then have to be opened again.
    pub(crate) fn open(pair_dir: &Path) -> Self {
        let path = pair_dir.join("former.json");
        let urls = std::fs::read(&path).ok().and_then(|bytes| serde_json::from_slice(&bytes).ok());
        Self { path, urls: Mutex::new(urls.unwrap_or_default()) }
    }

    /// Notes the data nodes that new settings no longer have.
    pub(crate) fn note(&self, before: &PairSettings, after: &PairSettings) -> std::io::Result<()> {
        let gone =
            before.0.members.iter().filter(|one| after.0.retired.contains(&one.number) && !one.client_url.is_empty());
        let gone: Vec<_> = gone.map(|one| (now_ms(), one.client_url.clone())).collect();
        if gone.is_empty() {
            return Ok(());
        }
        let bytes = {
            let mut urls = self.urls.lock();
            urls.retain(|(removed_ms, _)| is_recent(*removed_ms, now_ms()));
            urls.extend(gone);
            serde_json::to_vec(&*urls)?
        };
        write_private(&self.path, &bytes)
    }

    fn urls(&self) -> Vec<String> {
        let urls = self.urls.lock();
        urls.iter().filter(|(removed_ms, _)| is_recent(*removed_ms, now_ms())).map(|(_, url)| url.clone()).collect()
    }
}

impl crate::service::Group {
    /// Where clients reached the data nodes that were removed lately.
    #[must_use]
    pub fn former_client_urls(&self) -> Vec<String> {
        self.context.settings.former.urls()
    }
}
