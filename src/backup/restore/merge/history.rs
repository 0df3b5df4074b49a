//! One history of a source: its state, its files, and what was erased or has expired in it.

use std::cell::RefCell;
use std::collections::{HashMap, HashSet};
use std::fs::File;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use holdfast_base::blobs::{BlobHash, BlobStore};
use holdfast_core::assistants::cases;
use holdfast_core::chat::contents::Content;
use holdfast_core::chat::senders;
use holdfast_core::erasure::{self, progress::FormerIdentity};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::retention::manifest::Manifest;
use holdfast_core::retention::row::{Floor, Hold};
use holdfast_core::retention::{holds, scan};
use holdfast_core::rows::{self, Value};
use holdfast_core::view::{View, ViewError, ViewExt as _};

use super::policies::Policies;
use super::{Job, Result};
use crate::restore::RestoreError;
use crate::restore::damage::FileReader;
use crate::restore::renumber::Renumbered;

/// Where the contents of a history's files are.
#[derive(Clone, Copy)]
pub(super) enum Contents<'a> {
    Repository(&'a FileReader<'a>),
    /// Each is laid out as `blobs/` is.
    Directories(&'a [PathBuf]),
}

pub(super) struct History<'a> {
    pub(super) state: &'a dyn View,
    contents: Contents<'a>,
    /// The erased people, and whether their messages were erased too.
    erased: HashMap<u64, bool>,
    floors: HashMap<ChannelId, Vec<Floor>>,
    pub(super) policies: Policies,
    /// The erased people whom the source can name and the server cannot, or only for e-discovery.
    pub(super) identities: Vec<(u64, FormerIdentity)>,
    /// The IDs of messages that an unplaced record may have deleted.
    pub(super) maybe_deleted: HashSet<u64>,
    pub(super) holds_missing: u64,
    pub(super) erasures_missing: u64,
    /// Until when messages have lost a file that an admin removed on the server, by the file's ID.
    removed_files: HashMap<String, u64>,
    /// Whether each content that was asked for could be read.
    readable: RefCell<HashMap<Content, bool>>,
}

impl<'a> History<'a> {
    /// `later` is a list of erasures and floors that may be newer than the state.
    pub(super) fn new(
        state: &'a Renumbered<'a>,
        contents: Contents<'a>,
        later: &Manifest,
        live: &dyn View,
    ) -> Result<Self> {
        let listed = later.entries.iter().filter_map(|entry| {
            let key = Key::decode(&entry.key)?;
            let value = Value::decode(&key, &entry.value).ok()?;
            // A list of the running server has that server's IDs.
            let is_own = |here: Value| here == value || matches!(key, Key::Floor(_) | Key::Policy(_));
            let key = live.get(&key).map(|here| if here.is_some_and(is_own) { key } else { state.key(key) });
            Some(key.map(|key| (key, value)))
        });
        let kinds = [Key::Erased(UserId(0)), Key::Floor(ChannelId(0)), Key::Policy(0)];
        let mut policies = Policies::default();
        let (mut erased, mut floors) = (HashMap::<u64, bool>::new(), HashMap::<ChannelId, Vec<Floor>>::new());
        for found in kinds.into_iter().flat_map(|kind| scan::values(state, scan::kind_of(kind))).chain(listed) {
            match found? {
                (Key::Erased(user), Value::Erased(order)) => *erased.entry(user.0).or_default() |= order.messages,
                (Key::Floor(channel), Value::Floor(floor)) => floors.entry(channel).or_default().push((*floor).clone()),
                (Key::Policy(target), Value::Policy(policy)) => policies.add(target, policy),
                _ => {}
            }
        }
        let (mut holds_missing, mut erasures_missing) = (0, 0);
        let in_force = holds::active(live)?;
        for (id, hold) in holds::active(state)? {
            let here = live.row::<Hold>(Key::Hold(id))?;
            let is_known = here.is_some_and(|here| here.changed_ms >= hold.changed_ms && includes(&here, &hold));
            holds_missing += u64::from(!is_known && !in_force.iter().any(|(_, other)| includes(other, &hold)));
        }
        for (user, messages) in &erased {
            let here = erasure::of(live, UserId(*user))?;
            let exists = live.get(&Key::User(UserId(*user)))?.is_some();
            erasures_missing += u64::from(exists && here.is_none_or(|here| *messages && !here.messages));
        }
        let (maybe_deleted, readable) = (HashSet::new(), RefCell::default());
        let (removed_files, identities) = (removed_files(state, live)?, identities(state, live, &erased)?);
        Ok(Self {
            state,
            contents,
            erased,
            floors,
            policies,
            identities,
            maybe_deleted,
            holds_missing,
            erasures_missing,
            removed_files,
            readable,
        })
    }

    /// Whether an admin would have removed this file from this message, if the server had had it.
    pub(super) fn is_removed(&self, file: &rows::File, message: &rows::Message) -> bool {
        let until_ms = self.removed_files.get(&data_encoding::HEXLOWER.encode(&file.hash));
        until_ms.is_some_and(|until_ms| message.created_ms <= *until_ms)
    }

    /// If either side has erased a person: whether with their messages.
    pub(super) fn erasure(&self, live: &dyn View, user: u64) -> std::result::Result<Option<bool>, ViewError> {
        Ok(self.erased.get(&user).copied().max(erasure::of(live, UserId(user))?.map(|order| order.messages)))
    }

    /// A conversation without the name of an erased person: a help desk names each case after its visitor.
    pub(super) fn anonymise(&self, live: &dyn View, lost: &Arc<rows::Channel>) -> Result<Arc<rows::Channel>> {
        match cases::get(self.state, ChannelId(lost.id))? {
            Some(case) if self.erasure(live, case.visitor)?.is_some() => {
                Ok(Arc::new(rows::Channel { name: senders::name(self.state, UserId(case.desk))?, ..(**lost).clone() }))
            }
            _ => Ok(lost.clone()),
        }
    }

    pub(super) fn floors(&self, channel: ChannelId) -> &[Floor] {
        self.floors.get(&channel).map_or(&[], Vec::as_slice)
    }

    /// Verifies a file's content, and stores it unless this is a dry run. False if it is missing or damaged.
    pub(super) fn fetch(&self, job: &Job<'_>, file: &rows::File) -> Result<bool> {
        job.check_cancelled()?;
        let Some(content) = Content::new(&file.hash, file.bytes) else { return Ok(false) };
        let store = (!job.options.dry_run).then_some(&job.options.blobs);
        if job.options.blobs.has(&BlobHash(content.hash), content.bytes) {
            return Ok(true);
        }
        if let Some(known) = self.readable.borrow().get(&content).filter(|known| !**known || store.is_none()) {
            return Ok(*known);
        }
        let is_read = match self.contents {
            Contents::Repository(files) => match files.fetch(content, store) {
                // A target that does not answer, or a full disk, says nothing about this file.
                Err(error @ (RestoreError::Target(_) | RestoreError::Start(_))) => return Err(error),
                fetched => fetched.is_ok(),
            },
            Contents::Directories(dirs) => copy_from(dirs, content, store)?,
        };
        // In a cluster, other nodes hold the contents that the state refers to.
        let key = content.hash.first_chunk().map(|half| Key::Blob(*half));
        let is_elsewhere =
            job.live.is_clustered() && key.map(|key| job.live.projection().get(&key)).transpose()?.flatten().is_some();
        self.readable.borrow_mut().insert(content, is_read || is_elsewhere);
        Ok(is_read || is_elsewhere)
    }
}

fn identities(source: &dyn View, live: &dyn View, erased: &HashMap<u64, bool>) -> Result<Vec<(u64, FormerIdentity)>> {
    let mut found = Vec::new();
    let has_name = |row: &rows::User| row.username != erasure::username(UserId(row.id));
    for account in scan::by_id::<rows::User>(source, |id| Key::User(UserId(id))) {
        let user = UserId(account?.0);
        if !erased.contains_key(&user.0) && !erasure::is_erased(live, user)?
            || live.row::<rows::User>(Key::User(user))?.is_some_and(|row| has_name(&row))
        {
            continue;
        }
        let Some(row) = erasure::identified(source, user)?.filter(|row| has_name(row)) else { continue };
        let mut channels = erasure::progress_of(source, user)?.identity.unwrap_or_default().channels;
        for membership in scan::by_id::<rows::Membership>(source, |channel| Key::Membership(user, ChannelId(channel))) {
            channels.push(membership?.0);
        }
        let (username, display_name) = (row.username.clone(), row.display_name.clone());
        found.push((user.0, FormerIdentity { username, display_name, channels }));
    }
    Ok(found)
}

/// Only the audit log records which files were removed.
fn removed_files(source: &dyn View, live: &dyn View) -> Result<HashMap<String, u64>> {
    let mut files = HashMap::<String, u64>::new();
    if live.get(&Key::FilePurge)?.is_none() {
        return Ok(files);
    }
    for found in scan::by_id::<rows::Audit>(live, Key::Audit) {
        let (index, record) = found?;
        if record.action != "files.remove" {
            continue;
        }
        // After a removal that the source knows, a user may have sent the file again.
        let is_shared = source.row::<rows::Audit>(Key::Audit(index))?.is_some_and(|there| there == record);
        let after: serde_json::Value = serde_json::from_str(&record.after).unwrap_or_default();
        for id in after["files"].as_array().into_iter().flatten().filter_map(serde_json::Value::as_str) {
            let until_ms = files.entry(id.to_owned()).or_default();
            *until_ms = if is_shared { record.at_ms.max(*until_ms) } else { u64::MAX };
        }
    }
    Ok(files)
}

/// Whether a hold covers all that another does, as when an admin has placed that one again.
fn includes(hold: &Hold, other: &Hold) -> bool {
    other.channels.iter().all(|channel| hold.channels.contains(channel))
        && other.users.iter().all(|user| hold.names(*user))
        && hold.from_ms <= other.from_ms
        && (hold.until_ms == 0 || (1..=hold.until_ms).contains(&other.until_ms))
}

fn copy_from(dirs: &[PathBuf], content: Content, store: Option<&BlobStore>) -> Result<bool> {
    let name = content.id();
    let mut paths = dirs.iter().map(|dir| dir.join(&name[..2]).join(&name[2..4]).join(&name));
    let Some(path) = paths.find(|path| hash_of(path) == Some(content.hash)) else { return Ok(false) };
    let Some(store) = store else { return Ok(true) };
    let stored = store.put(File::open(&path).map_err(RestoreError::io("read", &path))?, content.bytes);
    stored.map_err(|error| RestoreError::Start(format!("the file cannot be stored: {error}")))?;
    Ok(store.has(&BlobHash(content.hash), content.bytes))
}

fn hash_of(path: &Path) -> Option<[u8; 32]> {
    let mut hasher = blake3::Hasher::new();
    std::io::copy(&mut File::open(path).ok()?, &mut hasher).ok()?;
    Some(*hasher.finalize().as_bytes())
}
