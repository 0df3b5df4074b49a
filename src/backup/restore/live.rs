//! Messages out of a backup into the running system, "as of five past two". The backup's state is made in a scratch directory; what differs
//! becomes commands like any other. Must never propose text that is not of this installation, and never show text to the admin who
//! asks for it.

use std::collections::hash_map::Entry;
use std::collections::{BTreeSet, HashMap};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use holdfast_base::blobs::{BlobHash, BlobStore};
use holdfast_core::access;
use holdfast_core::chat::contents::Content;
use holdfast_core::chat::restores;
use holdfast_core::chat::restores::PutBack;
use holdfast_core::command::RestoredContent;
use holdfast_core::command::{RestoreMessages, RestoredMessage};
use holdfast_core::entry::Digest;
use holdfast_core::ids::ChannelId;
use holdfast_core::ids::MessageId;
use holdfast_core::keys::Key;
use holdfast_core::retention::{floor, scan};
use holdfast_core::rows;
use holdfast_core::view::{Direction, View, ViewExt as _};
use holdfast_store::node::Node;
use serde::Serialize;
use tokio_util::sync::CancellationToken;

use super::damage::{self, FileReader};
use super::error::RestoreError;
use super::fetch::{Source, Stage, Tell};
use super::open::Opened;
use super::plan::{Catalogue, Moment};
use super::renumber::Renumbered;
use super::stage::Staging;
use super::{Checked, build_and_open, check_room, fetch, try_keys};
use crate::crypt::Identity;
use crate::limits;
use crate::repository::Repository;

/// Which texts, from where.
#[derive(Clone)]
pub struct LiveOptions {
    /// The repository.
    pub repository: Repository,
    /// Private keys that its parts may be encrypted for.
    pub keys: Vec<Identity>,
    /// The fingerprint that all manifests must be signed by. Without it the node must still have the log to compare with.
    pub signer: Option<String>,
    /// The node's cluster.
    pub cluster: [u8; 16],
    /// The channel.
    pub channel: ChannelId,
    /// As it was at this time, in Unix milliseconds.
    pub as_of_ms: u64,
    /// Only these messages, by id.
    pub messages: Option<BTreeSet<u64>>,
    /// Also where somebody wrote a newer text since.
    pub overwrite: bool,
    /// Where the backup's state is made for the time of the work.
    pub scratch: PathBuf,
    /// The node's files.
    pub blobs: BlobStore,
    /// Read and verify the files, but store none.
    pub dry_run: bool,
}

impl LiveOptions {
    /// The node's data directory, which holds `blobs/uploads`.
    fn data(&self) -> PathBuf {
        self.blobs.uploads().ancestors().nth(2).map(Path::to_owned).unwrap_or_default()
    }
}

/// What was found, and what became of it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, utoipa::ToSchema)]
#[schema(as = MessagesRestored)]
pub struct LiveReport {
    /// The backup that holds the moment.
    pub backup: String,
    /// The last record of the state that was made.
    pub index: u64,
    /// When it was proposed, in Unix milliseconds.
    pub at_ms: u64,
    /// Messages of the channel that had a text then, as far as they were asked for.
    pub found: u64,
    /// What became of them; with a dry run what would.
    #[serde(flatten)]
    pub outcome: PutBack,
    /// Messages that cannot come back.
    pub failed: u64,
    /// The first 100 messages that cannot come back, or only in part.
    pub problems: Vec<MessageProblem>,
}

/// A message that does not come back whole.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, utoipa::ToSchema)]
pub struct MessageProblem {
    /// The message's id.
    #[schema(value_type = String)]
    pub message_id: MessageId,
    /// `file_missing`, `too_large` or `upgrade_pending`.
    pub code: &'static str,
    /// The cause, in English.
    pub detail: String,
    /// The rest of the message comes back.
    pub restored: bool,
}

/// Carries one command out, or says what it would do.
pub(crate) type Put<'a> = &'a mut dyn FnMut(RestoreMessages) -> Result<PutBack, RestoreError>;

fn place(scratch: &Path) -> PathBuf {
    scratch.join("messages")
}

/// Removes what a killed run has left. Called at the start of the server.
///
/// # Errors
/// [`RestoreError::Io`].
pub fn sweep(scratch: &Path) -> Result<(), RestoreError> {
    Staging::sweep(&place(scratch))
}

/// Does the work. Blocks; called from a thread that may, within a tokio runtime's context. `put` is given every command.
///
/// # Errors
/// [`RestoreError`], also what `put` says; commands before it were carried out.
pub fn put_back(
    options: &LiveOptions,
    (live, put): (&Node, Put<'_>),
    tell: Tell<'_>,
    cancel: &CancellationToken,
) -> Result<LiveReport, RestoreError> {
    let source = Source::new(options.repository.place(), &options.keys, (tell, cancel));
    if access::stream(live.projection(), options.channel).is_err() {
        return Err(RestoreError::ChannelGone(options.channel));
    }
    let data = options.data();
    let note = |error: &RestoreError| damage::report_failure(error, &options.repository, &data);
    let checked = check(&source, options).inspect_err(note)?;
    check_room(&options.scratch, checked.unpacked_bytes())?;
    let staging = Staging::begin(&place(&options.scratch))?;
    let opened = build_and_open(&source, &checked, staging.dir()).inspect_err(note)?;
    let is_same_history = same_history(&opened, (live, options))?;
    source.enter(Stage::Placing)?;
    let mut report = LiveReport {
        backup: checked.plan.newest().name(),
        index: opened.index,
        at_ms: opened.at_ms,
        found: 0,
        outcome: PutBack::default(),
        failed: 0,
        problems: Vec::new(),
    };
    let (state, now_ms) = (opened.node.projection(), holdfast_base::clock::now_ms());
    let renumbered = (!is_same_history).then(|| Renumbered::new(state, live.projection(), now_ms)).transpose()?;
    let then: &dyn View = renumbered.as_ref().map_or(state, |renumbered| renumbered);
    let files = FileReader::new(&options.repository, &options.keys, &checked.plan, &data);
    let mut work =
        Comparison { source: &source, files, then, live, options, put, report: &mut report, moved: HashMap::new() };
    work.conversation(options.channel)?;
    // A merge puts a lost direct message, group or thread into the one that the server has by then.
    for found in scan::by_id::<rows::Reference>(live.projection(), |id| Key::ChannelAlias(ChannelId(id))) {
        let (lost, alias) = found?;
        if alias.id == options.channel.0 {
            work.conversation(ChannelId(lost))?;
        }
    }
    drop(opened); // before the scratch directory goes
    Ok(report)
}

/// As for a restore, but without files: those that are needed are fetched one by one.
fn check(source: &Source<'_>, options: &LiveOptions) -> Result<Checked, RestoreError> {
    source.enter(Stage::Checking)?;
    let moment = Moment::Time(options.as_of_ms);
    let cluster = data_encoding::HEXLOWER.encode(&options.cluster);
    let catalogue = Catalogue::list(source.place, options.signer.as_deref())?;
    let plan = catalogue.within(options.repository.history(), Some(cluster)).plan(&moment)?;
    let bytes = fetch::compare_lengths(source, &plan, &[])?;
    try_keys(source, &plan)?;
    source.set_total(bytes + source.bytes_done());
    Ok(Checked { plan, blobs: Vec::new(), bytes })
}

/// Anybody could sign a backup with a key of their own, so without a signer the texts must be those of this very log. In another history
/// a message is recognised by its ID. Returns whether the state is known to be of this log.
fn same_history(opened: &Opened, (live, options): (&Node, &LiveOptions)) -> Result<bool, RestoreError> {
    let chain: Option<Digest> = live.log().chain_hash_at(opened.index).ok();
    match chain {
        Some(chain) if chain == opened.chain => Ok(true),
        _ if options.signer.is_some() => Ok(false),
        Some(_) => Err(RestoreError::OtherHistory),
        None => Err(RestoreError::HistoryUnknown),
    }
}

/// Goes through a conversation as it was, and proposes what is to change. A dry run differs only in `put` and in not storing files.
struct Comparison<'a, 'b> {
    source: &'a Source<'a>,
    files: FileReader<'a>,
    then: &'a dyn View,
    live: &'a Node,
    options: &'a LiveOptions,
    put: Put<'b>,
    report: &'a mut LiveReport,
    /// The `seq` of each message of the server, by stream and ID. Read when a message is not where it was.
    moved: HashMap<ChannelId, HashMap<u64, u64>>,
}

impl Comparison<'_, '_> {
    /// Does it for a conversation of the backup and its threads.
    fn conversation(&mut self, id: ChannelId) -> Result<(), RestoreError> {
        let (then, live, target) = (self.then, self.live.projection(), self.options.channel);
        self.stream(id, target)?;
        for found in scan::by_id::<rows::Reference>(then, |seq| Key::ThreadAt(id, seq)) {
            let (root, thread) = found?;
            let root = self.locate((id, root), target)?;
            let here = root.map(|seq| live.row::<rows::Reference>(Key::ThreadAt(target, seq))).transpose()?.flatten();
            self.stream(ChannelId(thread.id), ChannelId(here.unwrap_or(thread).id))?;
        }
        Ok(())
    }

    /// The `seq` that a message of the backup has on the server. It is another one if the message was merged or came in a diverged tail.
    fn locate(&mut self, (id, seq): (ChannelId, u64), target: ChannelId) -> Result<Option<u64>, RestoreError> {
        let live = self.live.projection();
        let Some(old) = self.then.row::<rows::Message>(Key::Message(id, seq))? else { return Ok(None) };
        if live.row::<rows::Message>(Key::Message(target, seq))?.is_some_and(|new| new.id == old.id) {
            return Ok(Some(seq));
        }
        let moved = match self.moved.entry(target) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(free) => {
                let all = scan::by_id::<rows::Message>(live, |seq| Key::Message(target, seq));
                free.insert(all.map(|found| found.map(|(seq, row)| (row.id, seq))).collect::<Result<_, _>>()?)
            }
        };
        Ok(moved.get(&old.id).copied())
    }

    /// Points a quote and a forward at the same messages as in the backup, or at none.
    fn relocate(
        &mut self,
        extras: &mut rows::Extras,
        (id, target): (ChannelId, ChannelId),
    ) -> Result<(), RestoreError> {
        if !floor::is_expired_reference(extras.quote)
            && let Some(quoted) = self.then.row::<rows::Message>(Key::Message(id, extras.quote))?
        {
            let has_expired = floor::of(self.live.projection(), target)?.has_expired(quoted.id, quoted.created_ms);
            let is_gone = self.live.projection().get(&Key::Message(target, extras.quote))?.is_none();
            let fallback = if has_expired && is_gone { extras.quote } else { 0 };
            extras.quote = self.locate((id, extras.quote), target)?.unwrap_or(fallback);
        }
        if let Some(from) = &mut extras.forwarded {
            let key = Key::Message(ChannelId(from.channel), from.seq);
            let [there, here] = [self.then, self.live.projection()].map(|view| view.row::<rows::Message>(key));
            if there?.zip(here?).is_some_and(|(there, here)| there.id != here.id) {
                (from.channel, from.seq) = (0, 0);
            }
        }
        Ok(())
    }

    /// Does it for a channel or for one thread, which is `target` on the server.
    fn stream(&mut self, id: ChannelId, target: ChannelId) -> Result<(), RestoreError> {
        let backup = self.report.backup.clone();
        let mut batch = Batch { options: self.options, stream: target, backup, messages: Vec::new(), bytes: 0 };
        let mut next = 0;
        loop {
            self.source.go_on()?;
            let range = Key::Message(id, next)..=Key::Message(id, u64::MAX);
            let page = self.then.rows::<rows::Message>(range, Direction::Up, limits::RESTORE_PAGE_MESSAGES);
            let page = page.map_err(RestoreError::state)?;
            let Some((Key::Message(_, last), _)) = page.last() else { break };
            next = last + 1;
            for (key, old) in &page {
                let Key::Message(_, seq) = *key else { continue };
                let full = self.message(((id, seq), target), old)?.and_then(|message| batch.add(message));
                self.propose(full)?;
            }
        }
        self.propose(batch.take())
    }

    fn propose(&mut self, command: Option<RestoreMessages>) -> Result<(), RestoreError> {
        if let Some(command) = command {
            self.report.outcome = self.report.outcome.plus((self.put)(command)?);
        }
        Ok(())
    }

    /// What is to be proposed of one message; everything else is counted.
    fn message(
        &mut self,
        (place, target): ((ChannelId, u64), ChannelId),
        old: &Arc<rows::Message>,
    ) -> Result<Option<RestoredMessage>, RestoreError> {
        if old.deleted_ms != 0 || self.options.messages.as_ref().is_some_and(|wanted| !wanted.contains(&old.id)) {
            return Ok(None);
        }
        self.report.found += 1;
        let seq = self.locate(place, target)?.unwrap_or(place.1);
        let new = self.live.projection().row::<rows::Message>(Key::Message(target, seq))?;
        if let Some(verdict) = judge(old, new.as_deref(), self.options.overwrite) {
            self.report.outcome = self.report.outcome.plus(verdict);
            return Ok(None);
        }
        let mut content = restores::content_of(self.then, place, old.id)?;
        content.extras.iter_mut().try_for_each(|extras| self.relocate(extras, (place.0, target)))?;
        let is_deleted = new.is_some_and(|new| new.deleted_ms != 0);
        let mut problem = None;
        let content = if self.live.level() < CONTENT_LEVEL {
            let why = "files, reactions and the like need the newer version on both nodes".to_owned();
            (is_deleted && content != RestoredContent::default()).then(|| {
                problem = Some(("upgrade_pending", why));
                content
            })
        } else if is_deleted {
            problem = self.fetch_files(&mut content.files)?.map(|why| ("file_missing", why));
            Some(content)
        } else {
            // An edit changed nothing but the text and its mentions.
            Some(RestoredContent { files: content.files, extras: content.extras, ..RestoredContent::default() })
        };
        let mut message = RestoredMessage { seq, id: old.id, body: old.body.clone(), content };
        if restores::size_of_message(&message) > limits::RESTORE_MESSAGES_BYTES_MAX {
            message.content.iter_mut().for_each(|content| content.versions.clear());
            problem.get_or_insert(("too_large", "its edit history, reactions or votes are too large".to_owned()));
        }
        let restored = restores::is_restorable(&message) && !matches!(problem, Some(("upgrade_pending", _)));
        self.report.failed += u64::from(!restored);
        if let Some((code, detail)) = problem.filter(|_| self.report.problems.len() < limits::RESTORE_PROBLEMS_MAX) {
            self.report.problems.push(MessageProblem { message_id: MessageId(old.id), code, detail, restored });
        }
        Ok(restored.then_some(message))
    }

    /// Brings the contents of a message's files onto this node. Takes out those that the backup cannot supply, and says why.
    fn fetch_files(&self, files: &mut Vec<rows::File>) -> Result<Option<String>, RestoreError> {
        let (options, mut problem) = (self.options, None);
        for file in std::mem::take(files) {
            self.source.go_on()?;
            let Some(content) = Content::new(&file.hash, file.bytes) else { continue };
            let store = (!options.dry_run).then_some(&options.blobs);
            let fetched = match options.blobs.has(&BlobHash(content.hash), content.bytes) {
                true => Ok(()),
                false => self.files.fetch(content, store),
            };
            match fetched {
                Ok(()) => files.push(file),
                // A target that does not answer says nothing about this message.
                Err(error @ (RestoreError::Target(_) | RestoreError::Start(_))) => return Err(error),
                Err(error) => problem = Some(format!("one of its files cannot be read from the backup: {error}")),
            }
        }
        Ok(problem)
    }
}

/// The command level from which messages come back with more than their text.
const CONTENT_LEVEL: u32 = 5;

/// What is clear without asking; `None`: it is to be put back.
fn judge(old: &Arc<rows::Message>, new: Option<&rows::Message>, overwrite: bool) -> Option<PutBack> {
    let none = PutBack::default();
    match new {
        Some(new) if new.id == old.id && !new.is_stub() => {
            if new.deleted_ms != 0 || (new.body != old.body && overwrite) {
                None
            } else if new.body == old.body {
                Some(PutBack { unchanged: 1, ..none })
            } else {
                Some(PutBack { kept: 1, ..none })
            }
        }
        _ => Some(PutBack { missing: 1, ..none }),
    }
}

/// Messages that wait to become a command.
struct Batch<'a> {
    options: &'a LiveOptions,
    stream: ChannelId,
    backup: String,
    messages: Vec<RestoredMessage>,
    bytes: usize,
}

impl Batch<'_> {
    /// Adds one; gives the command of those before it when it is full.
    fn add(&mut self, message: RestoredMessage) -> Option<RestoreMessages> {
        let full = self.messages.len() == limits::RESTORE_MESSAGES_MAX
            || self.bytes + restores::size_of_message(&message) > limits::RESTORE_MESSAGES_BYTES_MAX;
        let ready = if full { self.take() } else { None };
        self.bytes += restores::size_of_message(&message);
        self.messages.push(message);
        ready
    }

    fn take(&mut self) -> Option<RestoreMessages> {
        self.bytes = 0;
        let messages = std::mem::take(&mut self.messages);
        (!messages.is_empty()).then(|| RestoreMessages {
            channel: self.stream.0,
            as_of_ms: self.options.as_of_ms,
            backup: self.backup.clone(),
            overwrite: self.options.overwrite,
            messages,
        })
    }
}
