//! The full-text search: an index beside the state, derived from it, and the language in which people ask.
//!
//! | module | |
//! |---|---|
//! | `contents`, `units`, `terms`, `simplified` | what a message has; what a text consists of, and its terms in the index; pure |
//! | `attached` | its files, and the text that is in them |
//! | `fields`, `columns`, `folder`, `numbers`, `position`, `verification` | the index on the disk, in `search/` |
//! | `heard`, `replay` | which messages have changed: from the apply thread, from the log |
//! | `writing`, `rebuild`, `merges`, `keeper`, `trouble` | what goes into the index, and when; why it does not |
//! | `writer`, `segment` | how messages become segments |
//! | `language`, `query`, `part`, `asked` | what was typed; its patterns; what it means for who asks |
//! | `order`, `walk`, `hits`, `matcher`, `passage` | the newest messages first; the check on their texts; what a hit shows of a file |
//! | `names`, `pinyin`, `signature`, `book`, `rosters` | people and channels by their names; the members of a channel in their order |
//! | `staff` | the staff directory |
//! | `sources`, `embeddings`, `keyword` | the sources of an assistant's answer, by words and by vectors; keywords of automatic replies |
//!
//! - The index only proposes: a message is found when the state still has it, with these words, where one may read.
//! - Each node has its own index; it may be deleted at any time while the server is stopped. Backups do not have it.
//! - Nobody who chats waits for it.

mod asked;
mod attached;
mod beginning;
mod book;
mod changed;
mod columns;
mod contents;
mod embeddings;
mod error;
mod fields;
mod folder;
mod heard;
mod hits;
mod keeper;
mod keyword;
mod language;
pub mod limits;
mod matcher;
mod merges;
mod names;
mod numbers;
mod order;
mod part;
mod passage;
mod pinyin;
mod position;
mod query;
mod rebuild;
mod replay;
mod rosters;
mod scrub;
mod segment;
mod signature;
mod simplified;
mod sources;
mod staff;
mod terms;
mod trouble;
mod units;
mod verification;
mod walk;
mod writer;
mod writing;

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use data_encoding::HEXLOWER;
use holdfast_base::ops::work::WorkBoard;
use holdfast_core::view::{View, ViewError};
use holdfast_media::derived::Derived;
use holdfast_store::node::{Node, Published};
use parking_lot::{Mutex, RwLock};
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;

pub use asked::{Asker, Scope};
pub use embeddings::{EmbeddingBatch, EmbeddingPlan, EmbeddingStatus};
pub use error::SearchError;
pub use hits::{FileMatch, Hit};
pub use keyword::contains_keyword;
pub use names::{NameSearch, name_order, person_order};
pub use order::Cursor;
pub use passage::Passage;
pub use query::check_limits;
pub use rosters::{Roster, Rosters, SortKey};
pub use sources::{Accept, SourceHit, SourceQuery};
pub use staff::{StaffIndex, StaffQuery};
pub use trouble::Trouble;

use attached::Attachments;
use book::NameBook;
use embeddings::Embeddings;
use folder::{Folder, Opened};
use heard::Heard;
use keeper::Keeper;
use limits::{SEARCH_CATCH_UP_MS_MAX, SEARCH_RECENT_MS};

/// The index of this node. Clones share it.
#[derive(Clone)]
pub struct SearchIndex(Arc<Shared>);

struct Shared {
    folder: Folder,
    /// The cluster's id, in hex.
    cluster: String,
    /// The configuration wants an index of messages. Names are found without one.
    is_kept: bool,
    heard: Heard,
    opened: RwLock<Option<Arc<Opened>>>,
    /// Somebody found the index to be damaged: it is to be made anew.
    distrusted: AtomicBool,
    /// The process ends.
    is_closed: AtomicBool,
    standing: Mutex<Standing>,
    /// The log index up to which changes can be found.
    findable: watch::Sender<u64>,
    names: NameBook,
    rosters: Rosters,
    staff: StaffIndex,
    attachments: Attachments,
    embeddings: Embeddings,
}

/// How the index stands.
#[derive(Clone, Copy, Debug, Default)]
pub struct Standing {
    /// It has every message that there is.
    pub is_whole: bool,
    /// While it is filled: how many of the older messages it has...
    pub done: u64,
    /// ...of how many.
    pub total: u64,
    /// While it is filled: it has every message from this time on, in Unix milliseconds.
    pub since_ms: Option<u64>,
    /// Why it does not move: a stable code.
    pub(crate) failure: Option<&'static str>,
    /// When it was committed last.
    committed: Option<Instant>,
    /// A commit is running that closely follows the last one.
    is_busy: bool,
    /// The log index after which a scrub needs a sweep.
    sweep_wanted: u64,
    /// The log index of the last sweep since the start.
    swept: u64,
}

impl Standing {
    /// Whether a search goes ahead without the next commit. A busy server commits slowly, and all searches would wait for that.
    fn is_recent(&self, now: Instant) -> bool {
        self.is_busy || self.committed.is_some_and(|at| now < at + Duration::from_millis(SEARCH_RECENT_MS))
    }

    /// Notes that the index starts to take changes.
    fn begin_turn(&mut self, now: Instant) {
        self.is_busy = self.is_recent(now);
    }
}

impl Shared {
    fn opened(&self) -> Option<Arc<Opened>> {
        self.opened.read().clone()
    }

    /// The index, unless it is known to be damaged.
    fn trusted(&self) -> Option<Arc<Opened>> {
        self.opened().filter(|_| !self.distrusted.load(Ordering::Acquire))
    }

    fn put(&self, opened: Option<Arc<Opened>>) {
        *self.opened.write() = opened;
    }

    /// Has the index made anew.
    fn distrust(&self) {
        self.distrusted.store(true, Ordering::Release);
    }
}

impl SearchIndex {
    /// The index in the data directory `data`, which is not opened yet.
    #[must_use]
    pub fn new(data: &Path, cluster: [u8; 16], files: Derived, is_kept: bool) -> Self {
        let folder = Folder::new(data);
        Self(Arc::new(Shared {
            embeddings: Embeddings::new(folder.root()),
            folder,
            cluster: HEXLOWER.encode(&cluster),
            is_kept,
            heard: Heard::default(),
            opened: RwLock::default(),
            distrusted: AtomicBool::new(false),
            is_closed: AtomicBool::new(false),
            standing: Mutex::default(),
            findable: watch::Sender::new(0),
            names: NameBook::default(),
            rosters: Rosters::default(),
            staff: StaffIndex::default(),
            attachments: Attachments::new(files),
        }))
    }

    /// The state is at this index of the log. Called once, before anything is followed.
    pub fn start_from(&self, index: u64) {
        self.0.heard.start_from(index);
    }

    /// Reads the names of people and channels.
    ///
    /// # Errors
    /// A failing state.
    pub fn learn(&self, view: &impl View) -> Result<(), ViewError> {
        self.0.staff.learn(view)?;
        self.0.names.learn(view)
    }

    /// The staff directory.
    #[must_use]
    pub fn staff(&self) -> &StaffIndex {
        &self.0.staff
    }

    /// The names of people and channels.
    #[must_use]
    pub fn names(&self) -> &NameBook {
        &self.0.names
    }

    /// The members of channels, by name.
    #[must_use]
    pub fn rosters(&self) -> &Rosters {
        &self.0.rosters
    }

    /// Notes what has changed, up to this index of the log. Called by the apply thread, on a standby too.
    pub fn follow(&self, events: &[Published], to: u64) {
        if self.0.is_kept {
            self.0.heard.follow(events, to);
        }
        self.0.embeddings.changes.follow(events);
        self.0.names.follow(events);
        self.0.rosters.follow(events);
        self.0.staff.follow(events);
    }

    /// Has the index commit the changes that wait, before a search. Waits for that unless it is behind, or committed a moment ago.
    pub async fn catch_up(&self) {
        let (wanted, mut findable) = (self.0.heard.newest(), self.0.findable.subscribe());
        if *findable.borrow() >= wanted {
            return;
        }
        self.0.heard.wake();
        let standing = self.standing();
        if standing.is_whole && standing.failure.is_none() && !standing.is_recent(Instant::now()) {
            // Only for the next commit: while people write, each one lacks the newest changes.
            drop(tokio::time::timeout(Duration::from_millis(SEARCH_CATCH_UP_MS_MAX), findable.changed()).await);
        }
    }

    /// The number of changed messages that wait for a working index.
    #[must_use]
    pub fn backlog(&self) -> usize {
        if self.standing().failure.is_some() { 0 } else { self.0.heard.backlog() }
    }

    /// How the index stands.
    #[must_use]
    pub fn standing(&self) -> Standing {
        let is_trusted = !self.0.distrusted.load(Ordering::Acquire);
        let standing = *self.0.standing.lock();
        Standing { is_whole: standing.is_whole && is_trusted, ..standing }
    }

    /// Whether there is an index of messages at all.
    #[must_use]
    pub fn is_kept(&self) -> bool {
        self.0.is_kept
    }

    /// Keeps the index up to date until `shutdown`.
    pub async fn run(self, (node, work): (Node, WorkBoard), shutdown: CancellationToken) {
        if !self.0.is_kept {
            return self.remove().await;
        }
        let reading = self.0.attachments.keep_reading(node.projection(), |place| {
            self.0.heard.wake();
            self.0.embeddings.changes.note(place);
        });
        tokio::select! {
            () = Keeper::new(self.0.clone(), node.clone(), work).run(shutdown) => {}
            () = reading => {}
        }
    }

    /// An index that nobody looks after would keep the words of deleted messages for ever.
    async fn remove(self) {
        if let Ok(Err(error)) = tokio::task::spawn_blocking(move || self.0.folder.empty()).await {
            tracing::warn!(%error, "the search index is switched off, but still on the disk");
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_search_waits_for_a_commit_after_a_pause_but_not_for_a_slow_one_of_a_busy_server() {
        let (start, recent) = (Instant::now(), Duration::from_millis(SEARCH_RECENT_MS));
        let mut quiet = Standing { committed: Some(start), ..Standing::default() };
        let mut busy = quiet;
        assert!(quiet.is_recent(start + recent / 2));
        quiet.begin_turn(start + recent);
        busy.begin_turn(start + recent / 2);
        assert_eq!([quiet, busy].map(|standing| standing.is_recent(start + 2 * recent)), [false, true]);
    }
}
