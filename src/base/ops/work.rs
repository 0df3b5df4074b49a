//! What works in the background on this node: who works says its name here, how far it is, how it ended and when it comes again. Lists
//! of jobs that are there already are read where they are. Must never be needed for the work itself.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;
use serde::{Serialize, Serializer};
use utoipa::ToSchema;

use super::tasks::Tasks;
use crate::clock::now_ms;

/// Everything that works in the background. The codes are for programs, which translate them: they stay as they are.
///
/// | code | kind | what it does |
/// |---|---|---|
/// | `backup` | job | makes a backup on the target `about` |
/// | `backup_check` | job | reads the backups on a target back |
/// | `backup_cleanup` | job | removes backups that the retention does not keep |
/// | `backup_drill` | job | restores a backup for a test |
/// | `restore_messages` | job | puts texts of messages back from a backup |
/// | `merge_history` | job | merges lost messages from a backup or a directory |
/// | `restore_server` | job | restores a whole server from the set-up page |
/// | `log_check` | job | reads the operation log through, because somebody asked |
/// | `people_import` | job | creates accounts from the file `about` |
/// | `history_export` | job | exports chat history with the scope `about` |
/// | `history_import` | job | imports chat history |
/// | `backup_schedule` | worker | makes backups by the schedule `about` |
/// | `backup_continuous` | worker | makes a backup every minute in which something changed |
/// | `drill_schedule` | worker | restores a backup for a test, by its calendar |
/// | `checkpoint` | worker | writes the changed state to the disk |
/// | `local_snapshot` | worker | keeps a copy of the state on this machine |
/// | `log_trim` | worker | removes the beginning of the operation log that nobody needs any more |
/// | `log_reading` | worker | reads the operation log through for damage, every week |
/// | `search_index` | worker | fills the index of the search, when it has to be made anew |
/// | `certificate` | worker | renews the certificate that browsers see |
/// | `pair_certificate` | worker | renews this node's certificate for the pair |
/// | `pair_follow` | worker | takes the records of the active node, on a standby |
/// | `pair_fill` | worker | fills this node from the active one: state, then files |
/// | `pair_snapshot` | worker | makes a copy of the state for the other node |
/// | `pair_salvage` | worker | proposes records again that only this node had |
/// | `pair_files` | worker | fetches files that only the other node has |
/// | `file_check` | worker | compares the stored files with those that messages refer to, and repairs them |
/// | `history_indexes` | worker | indexes the threads, mentions, files and cases that an older version stored |
/// | `retention` | worker | removes expired messages |
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[expect(missing_docs, reason = "the table above describes them")]
pub enum WorkName {
    Backup,
    BackupCheck,
    BackupCleanup,
    BackupDrill,
    RestoreMessages,
    RestoreServer,
    LogCheck,
    PeopleImport,
    BackupSchedule,
    BackupContinuous,
    DrillSchedule,
    Checkpoint,
    LocalSnapshot,
    LogTrim,
    LogReading,
    SearchIndex,
    Certificate,
    PairCertificate,
    PairFollow,
    PairFill,
    PairSnapshot,
    PairSalvage,
    PairFiles,
    FileCheck,
    HistoryIndexes,
    HistoryExport,
    HistoryImport,
    Retention,
    MergeHistory,
}

impl WorkName {
    /// The code.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::Backup => "backup",
            Self::BackupCheck => "backup_check",
            Self::BackupCleanup => "backup_cleanup",
            Self::BackupDrill => "backup_drill",
            Self::RestoreMessages => "restore_messages",
            Self::MergeHistory => "merge_history",
            Self::RestoreServer => "restore_server",
            Self::LogCheck => "log_check",
            Self::PeopleImport => "people_import",
            Self::HistoryExport => "history_export",
            Self::HistoryImport => "history_import",
            Self::BackupSchedule => "backup_schedule",
            Self::BackupContinuous => "backup_continuous",
            Self::DrillSchedule => "drill_schedule",
            Self::Checkpoint => "checkpoint",
            Self::LocalSnapshot => "local_snapshot",
            Self::LogTrim => "log_trim",
            Self::LogReading => "log_reading",
            Self::SearchIndex => "search_index",
            Self::Certificate => "certificate",
            Self::PairCertificate => "pair_certificate",
            Self::PairFollow => "pair_follow",
            Self::PairFill => "pair_fill",
            Self::PairSnapshot => "pair_snapshot",
            Self::PairSalvage => "pair_salvage",
            Self::PairFiles => "pair_files",
            Self::FileCheck => "file_check",
            Self::HistoryIndexes => "history_indexes",
            Self::Retention => "retention",
        }
    }

    /// Whether it ends for good, or comes again.
    #[must_use]
    const fn kind(self) -> WorkKind {
        match self {
            Self::Backup
            | Self::BackupCheck
            | Self::BackupCleanup
            | Self::BackupDrill
            | Self::RestoreMessages
            | Self::MergeHistory
            | Self::RestoreServer
            | Self::LogCheck
            | Self::HistoryExport
            | Self::HistoryImport
            | Self::PeopleImport => WorkKind::Job,
            _ => WorkKind::Worker,
        }
    }
}

impl Serialize for WorkName {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.code())
    }
}

/// Whether work ends for good.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum WorkKind {
    /// It comes again by itself.
    Worker,
    /// It was begun once, and ends.
    Job,
}

/// How work stands. What asks for a look first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum WorkState {
    /// It is at work.
    Running,
    /// It waits for something else before it can begin.
    Waiting,
    /// It ended with an error; a worker comes again all the same.
    Failed,
    /// It waits for its time.
    Idle,
    /// It ended well.
    Done,
    /// Somebody, or the end of the server, stopped it.
    Cancelled,
}

/// What progress is counted in.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum WorkUnit {
    /// Bytes.
    #[default]
    Bytes,
    /// Records of the operation log.
    Records,
    /// Anything else that can be counted.
    Items,
}

/// How far work is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, ToSchema)]
pub struct WorkProgress {
    /// What is done.
    pub done: u64,
    /// Of how much; 0: not known.
    pub total: u64,
    /// Counted in this.
    #[schema(inline)]
    pub unit: WorkUnit,
}

/// Something that works in the background, or did.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct Work {
    /// Tells it from the others of this node. Of a backup job it is the number by which `/admin/backups/jobs` knows it.
    pub id: String,
    /// What it does: a stable code.
    #[schema(value_type = String)]
    pub name: WorkName,
    /// Whether it comes again by itself.
    #[schema(inline)]
    pub kind: WorkKind,
    /// How it stands.
    #[schema(inline)]
    pub state: WorkState,
    /// What it works on: a target, a schedule.
    #[schema(required = true)]
    pub about: Option<String>,
    /// How far it is; null: it does not run, or cannot say.
    #[schema(required = true)]
    pub progress: Option<WorkProgress>,
    /// When it began last, in Unix milliseconds.
    #[schema(required = true)]
    pub started_ms: Option<u64>,
    /// When it ended last.
    #[schema(required = true)]
    pub ended_ms: Option<u64>,
    /// When it comes again.
    #[schema(required = true)]
    pub next_ms: Option<u64>,
    /// What came of it, in a sentence.
    #[schema(required = true)]
    pub outcome: Option<String>,
    /// What came of it as a number: the bytes that a backup job stored, read or freed; the record up to which the log was cut or the
    /// state is kept; until when a certificate is valid, in Unix milliseconds.
    #[schema(required = true)]
    pub value: Option<u64>,
    /// If it failed, the stable code of the error; if it does not come on this node now, why.
    #[schema(required = true)]
    pub code: Option<String>,
    /// Somebody may stop it now.
    pub cancellable: bool,
}

impl Work {
    /// Work of which no more is known.
    #[must_use]
    pub fn new(name: WorkName, state: WorkState) -> Self {
        Self {
            id: name.code().to_owned(),
            name,
            kind: name.kind(),
            state,
            about: None,
            progress: None,
            started_ms: None,
            ended_ms: None,
            next_ms: None,
            outcome: None,
            value: None,
            code: None,
            cancellable: false,
        }
    }
}

/// Where workers of this node say how they stand. Clones share it.
#[derive(Clone, Default)]
pub struct WorkBoard(Arc<Mutex<BTreeMap<WorkName, Work>>>, Tasks);

impl WorkBoard {
    /// Says that this work begins now. What is returned says how it ends.
    pub fn begin(&self, name: WorkName) -> AtWork {
        let started_ms = Some(now_ms());
        self.0.lock().insert(name, Work { started_ms, ..Work::new(name, WorkState::Running) });
        AtWork { board: self.clone(), name, started_ms }
    }

    /// Says when this work comes again; `None`: nobody knows.
    pub fn comes_again(&self, name: WorkName, next_ms: Option<u64>) {
        self.0.lock().entry(name).or_insert_with(|| Work::new(name, WorkState::Idle)).next_ms = next_ms;
    }

    /// The loops that do the work.
    #[must_use]
    pub const fn tasks(&self) -> &Tasks {
        &self.1
    }

    /// All that was told, as it stands.
    #[must_use]
    pub fn list(&self) -> Vec<Work> {
        self.0.lock().values().cloned().collect()
    }
}

/// Somebody is at work. Dropped without a word of how it ended, it counts as broken off.
pub struct AtWork {
    board: WorkBoard,
    name: WorkName,
    /// Tells this run from the next one, which may have begun when the last hand lets go of this.
    started_ms: Option<u64>,
}

impl AtWork {
    fn change(&self, change: impl FnOnce(&mut Work)) {
        let mut board = self.board.0.lock();
        let work = board.get_mut(&self.name).filter(|work| work.started_ms == self.started_ms);
        if let Some(work) = work.filter(|work| work.state == WorkState::Running) {
            change(work);
        }
    }

    /// Says how far it is.
    pub fn tell(&self, progress: WorkProgress) {
        self.change(|work| work.progress = Some(progress));
    }

    /// Says that so much more is done.
    pub fn advance(&self, by: u64) {
        self.change(|work| work.progress.get_or_insert_default().done += by);
    }

    /// It ended well: what came of it, as a number and for people.
    pub fn done(&self, outcome: Option<(u64, String)>) {
        self.change(|work| work.value = outcome.as_ref().map(|(value, _)| *value));
        self.end(WorkState::Idle, (outcome.map(|(_, text)| text), None));
    }

    /// It failed: a stable code, and the reason for people.
    pub fn failed(&self, code: &str, why: String) {
        self.end(WorkState::Failed, (Some(why), Some(code.to_owned())));
    }

    fn end(&self, state: WorkState, (outcome, code): (Option<String>, Option<String>)) {
        self.change(|work| {
            (work.state, work.progress, work.ended_ms) = (state, None, Some(now_ms()));
            (work.outcome, work.code) = (outcome, code);
        });
    }
}

impl Drop for AtWork {
    fn drop(&mut self) {
        let why = "it broke off; the server's log says why".to_owned();
        // Says nothing when the end was told.
        self.end(WorkState::Failed, (Some(why), Some("interrupted".to_owned())));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn work_is_seen_from_its_beginning_to_its_end_and_until_it_comes_again() {
        let board = WorkBoard::default();
        board.comes_again(WorkName::LogReading, Some(7));
        let waiting = &board.list()[0];
        assert_eq!((waiting.state, waiting.next_ms, waiting.started_ms), (WorkState::Idle, Some(7), None));
        let at_work = board.begin(WorkName::LogReading);
        at_work.tell(WorkProgress { done: 1, total: 9, unit: WorkUnit::Bytes });
        at_work.advance(2);
        let running = &board.list()[0];
        assert_eq!((running.state, running.progress.unwrap().done, running.next_ms), (WorkState::Running, 3, None));
        at_work.done(Some((7, "read".to_owned())));
        board.comes_again(WorkName::LogReading, Some(9));
        let ended = &board.list()[0];
        assert_eq!((ended.state, ended.outcome.as_deref(), ended.next_ms), (WorkState::Idle, Some("read"), Some(9)));
        assert_eq!(ended.value, Some(7));
        assert!(ended.ended_ms >= ended.started_ms && ended.progress.is_none() && ended.code.is_none());
    }

    #[test]
    fn who_fails_or_vanishes_is_no_longer_at_work() {
        let board = WorkBoard::default();
        board.begin(WorkName::PairFill).failed("link_lost", "the cable".to_owned());
        drop(board.begin(WorkName::LocalSnapshot));
        let codes: Vec<_> = board.list().into_iter().map(|work| (work.state, work.code.unwrap())).collect();
        let failed = |code: &str| (WorkState::Failed, code.to_owned());
        assert_eq!(codes, [failed("interrupted"), failed("link_lost")]);
    }

    #[test]
    fn codes_are_told_as_the_table_has_them() {
        let work = serde_json::to_value(Work::new(WorkName::BackupDrill, WorkState::Done)).unwrap();
        assert_eq!((&work["name"], &work["id"]), (&"backup_drill".into(), &"backup_drill".into()));
        assert_eq!((&work["kind"], &work["state"]), (&"job".into(), &"done".into()));
        let table = include_str!("work.rs").split("pub(crate) enum WorkName").next().unwrap();
        let source =
            include_str!("work.rs").split("const fn code(self)").nth(1).unwrap().split("const fn kind").next().unwrap();
        let codes: Vec<&str> = source.split('"').skip(1).step_by(2).collect();
        assert!(codes.len() > 15);
        assert!(codes.iter().all(|code| table.contains(&format!("| `{code}` |"))), "{codes:?}");
    }
}
