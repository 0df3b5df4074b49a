//! Uploads on the disk: for each a small file that says what it is, and its bytes as far as they came. They outlive the process, so
//! that whoever was interrupted goes on.

use std::collections::{HashMap, HashSet};
use std::fs::{self, File};
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant, UNIX_EPOCH};

use data_encoding::BASE32_DNSSEC;
use holdfast_base::blobs::{BlobHash, BlobStore, UPLOAD_ABOUT, UPLOAD_PART};
use holdfast_base::clock::now_ms;
use holdfast_base::ops::durable_file::{FILE_MODE, create_private_dir, remove_durably, write_private};
use holdfast_base::ops::growing_file::{self, GrowingFile};
use holdfast_base::ops::page_cache;
use holdfast_core::ids::UserId;
use holdfast_core::rows;
use holdfast_core::text;
use holdfast_media::derived::Known;
use holdfast_replication::Group;
use parking_lot::{Mutex, RwLock};
use serde::{Deserialize, Serialize};

use super::FileError;
use crate::limits;

/// How the name of a picture ends that is being copied without its metadata.
const CLEANED: &str = "clean";

/// What somebody wants to send.
#[derive(Clone, Debug)]
pub struct Wish {
    /// The file's name.
    pub name: String,
    /// Its length.
    pub bytes: u64,
}

/// An upload as far as it is.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Upload {
    /// Its name: nobody can guess it.
    pub id: String,
    /// Whose it is.
    pub(crate) owner: u64,
    /// The file's name.
    pub name: String,
    /// The file's length.
    pub bytes: u64,
    /// When it began, in Unix milliseconds.
    pub(crate) created_ms: u64,
    /// When something of it came last.
    pub(crate) changed_ms: u64,
    /// How many bytes are here.
    #[serde(skip)]
    pub received: u64,
    /// The file, once it is complete.
    pub file: Option<Complete>,
    /// A message or a picture has it. Until then it counts towards the quota and keeps its content from being purged.
    #[serde(default)]
    pub(crate) sent: bool,
}

impl Upload {
    /// The hash of its content, once it is complete.
    pub(super) fn hash(&self) -> Option<BlobHash> {
        self.file.as_ref().map(Complete::hash)
    }
}

/// What is known of a file that is complete.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Complete {
    hash: BlobHash,
    bytes: u64,
    name: String,
    media_type: String,
    width: u32,
    height: u32,
    placeholder: Vec<u8>,
}

impl Complete {
    /// Whether somebody has looked into it.
    pub(super) fn is_known(&self) -> bool {
        !self.media_type.is_empty()
    }

    pub(super) const fn hash(&self) -> BlobHash {
        self.hash
    }

    /// It as a message has it.
    pub fn row(&self) -> rows::File {
        rows::File {
            hash: bytes::Bytes::copy_from_slice(&self.hash.0),
            name: self.name.clone(),
            media_type: self.media_type.clone(),
            bytes: self.bytes,
            width: self.width,
            height: self.height,
            placeholder: self.placeholder.clone().into(),
        }
    }
}

/// All uploads.
pub(super) struct Uploads {
    folder: PathBuf,
    known: Mutex<HashMap<String, Upload>>,
    /// Those that somebody writes or completes at the moment.
    busy: Mutex<HashSet<String>>,
    /// The hashes of what came so far, so that it need not be read again: by upload, with the number of bytes.
    hashers: Mutex<HashMap<String, (u64, blake3::Hasher)>>,
    /// Shared by all who make an upload depend on a stored content, exclusive while a content is removed.
    contents: RwLock<()>,
}

/// An upload that nobody else writes until this is dropped, on whatever thread.
struct Held {
    uploads: Arc<Uploads>,
    id: String,
}

impl Drop for Held {
    fn drop(&mut self) {
        self.uploads.busy.lock().remove(&self.id);
    }
}

impl Uploads {
    pub(super) fn open(folder: &Path) -> io::Result<Self> {
        create_private_dir(folder)?;
        for entry in fs::read_dir(folder)? {
            let path = entry?.path();
            if path.extension().is_some_and(|end| end == CLEANED) {
                fs::remove_file(&path)?; // a copy that was not finished
            }
            let is_record = path.extension().is_some_and(|end| end == growing_file::RECORD_EXTENSION);
            if is_record && !path.with_extension("").try_exists()? {
                fs::remove_file(&path)?; // left by a crash, or by version 0.3
            }
        }
        let (known, busy, hashers) = (Mutex::new(read(folder)?), Mutex::default(), Mutex::default());
        Ok(Self { folder: folder.to_owned(), known, busy, hashers, contents: RwLock::default() })
    }

    /// Reads the uploads again that other nodes have changed.
    pub(super) fn follow(&self, group: &Group) -> io::Result<()> {
        // Under the lock: in a cluster this node changes uploads too.
        let mut known = self.known.lock();
        for id in group.take_changed_uploads() {
            match read_one(&self.path(&id, UPLOAD_ABOUT))? {
                Some(upload) => known.insert(id, upload),
                None => known.remove(&id),
            };
        }
        Ok(())
    }

    fn path(&self, id: &str, end: &str) -> PathBuf {
        self.folder.join(format!("{id}.{end}"))
    }

    fn keep(&self, upload: &Upload) -> io::Result<()> {
        let text = serde_json::to_vec(upload).map_err(io::Error::other)?;
        write_private(&self.path(&upload.id, UPLOAD_ABOUT), &text)?;
        self.known.lock().insert(upload.id.clone(), upload.clone());
        Ok(())
    }

    /// Begins an upload if `admit` accepts it beside all those that were not sent yet.
    pub(super) fn begin(
        &self,
        (owner, wish): (UserId, Wish),
        admit: impl FnOnce(&[&Upload]) -> Result<(), FileError>,
    ) -> Result<Upload, FileError> {
        let mut random = [0_u8; 20];
        getrandom::fill(&mut random).map_err(FileError::internal)?;
        let now = now_ms();
        let upload = Upload {
            id: BASE32_DNSSEC.encode(&random),
            owner: owner.0,
            name: plain_name(&wish.name),
            bytes: wish.bytes,
            created_ms: now,
            changed_ms: now,
            received: 0,
            file: None,
            sent: false,
        };
        {
            // Under one lock, so that uploads which begin together cannot all take the last of a quota.
            let mut known = self.known.lock();
            admit(&known.values().filter(|upload| !upload.sent).collect::<Vec<_>>())?;
            known.insert(upload.id.clone(), upload.clone());
        }
        let part = growing_file::create(&self.path(&upload.id, UPLOAD_PART));
        part.and_then(|()| self.keep(&upload)).inspect_err(|_| drop(self.known.lock().remove(&upload.id)))?;
        Ok(upload)
    }

    /// The uploads of one user that were sent.
    pub(super) fn sent_by(&self, owner: UserId) -> Vec<Upload> {
        self.known.lock().values().filter(|upload| upload.sent && upload.owner == owner.0).cloned().collect()
    }

    /// Notes that a message or a picture has this upload.
    pub(super) fn mark_sent(&self, owner: UserId, id: &str) -> Result<(), FileError> {
        Ok(self.keep(&Upload { sent: true, ..self.find(owner, id)? })?)
    }

    /// Makes sure that the content of a complete upload is there, and stays until it was sent.
    pub(super) fn reserve(&self, upload: &Upload, blobs: &BlobStore) -> Result<(), FileError> {
        let _contents = self.contents.read();
        if !upload.file.as_ref().is_some_and(|file| blobs.has(&file.hash, file.bytes)) {
            return Err(FileError::NotFound);
        }
        if upload.sent {
            self.keep(&Upload { sent: false, ..upload.clone() })?;
        }
        Ok(())
    }

    /// Calls `remove` unless an upload that was not sent yet has this content. No upload comes to need it meanwhile.
    pub(super) fn unless_needed(
        &self,
        hash: &BlobHash,
        remove: impl FnOnce() -> Result<bool, FileError>,
    ) -> Result<bool, FileError> {
        let _contents = self.contents.write();
        let is_needed = self.known.lock().values().any(|upload| !upload.sent && upload.hash() == Some(*hash));
        if is_needed { Ok(false) } else { remove() }
    }

    /// The contents of the unsent uploads that began before this time.
    pub(super) fn unsent_before(&self, at_ms: u64) -> HashSet<BlobHash> {
        self.known
            .lock()
            .values()
            .filter(|upload| !upload.sent && upload.created_ms < at_ms)
            .filter_map(Upload::hash)
            .collect()
    }

    /// The contents of the uploads that were not sent yet.
    pub(super) fn unsent_contents(&self) -> HashSet<BlobHash> {
        self.unsent_before(u64::MAX)
    }

    pub(super) fn find(&self, owner: UserId, id: &str) -> Result<Upload, FileError> {
        self.known.lock().get(id).filter(|upload| upload.owner == owner.0).cloned().ok_or(FileError::NotFound)
    }

    fn hold(self: &Arc<Self>, id: &str) -> Result<Held, FileError> {
        let is_free = self.busy.lock().insert(id.to_owned());
        is_free.then(|| Held { uploads: self.clone(), id: id.to_owned() }).ok_or(FileError::Busy)
    }

    /// Opens an upload for its next part, which begins at `at`.
    pub(super) fn writer(self: &Arc<Self>, (owner, id): (UserId, &str), at: u64) -> Result<Writer, FileError> {
        self.find(owner, id)?;
        let held = self.hold(id)?;
        let upload = self.find(owner, id)?;
        if upload.received != at || upload.file.is_some() {
            return Err(FileError::WrongPlace(upload.received));
        }
        // A crash may have left more than was told, or nothing where the content had just got its place in the store.
        let file = GrowingFile::open(&self.path(id, UPLOAD_PART), at)?;
        let known = self.hashers.lock().remove(id).filter(|(bytes, _)| *bytes == at);
        let hasher = if at == 0 { Some(blake3::Hasher::new()) } else { known.map(|(_, hasher)| hasher) };
        Ok(Writer { held, upload, file, passed_on: at, synced_at: Instant::now(), hasher, has_room: Box::new(|| true) })
    }

    /// Gives the content its place in the store, and finds out what it is.
    pub(super) fn complete(
        self: &Arc<Self>,
        upload: &Upload,
        blobs: &BlobStore,
        strip: bool,
    ) -> Result<Upload, FileError> {
        let _held = self.hold(&upload.id)?;
        let mut upload = self.find(UserId(upload.owner), &upload.id)?;
        if upload.file.is_some() {
            return Ok(upload);
        }
        let part = self.path(&upload.id, UPLOAD_PART);
        let mut content = part.clone();
        if strip && let Some(bytes) = strip_picture(&part, &upload.name)? {
            content.set_extension(CLEANED);
            self.hashers.lock().remove(&upload.id);
            (upload.bytes, upload.received) = (bytes, bytes);
        }
        let known = self.hashers.lock().remove(&upload.id).filter(|(bytes, _)| *bytes == upload.bytes);
        let hasher = match known {
            Some((_, hasher)) => hasher,
            None => hash_of(&content)?,
        };
        let hash = BlobHash(*hasher.finalize().as_bytes());
        let media_type = String::new();
        let _contents = self.contents.read();
        blobs.adopt_file(&content, &hash)?;
        growing_file::remove(&part)?;
        let (bytes, name) = (upload.bytes, upload.name.clone());
        upload.file = Some(Complete { hash, bytes, name, media_type, width: 0, height: 0, placeholder: Vec::new() });
        self.keep(&upload)?;
        Ok(upload)
    }

    /// Notes what was found in a file that is complete.
    pub(super) fn know(&self, upload: &Upload, known: &Known) -> Result<Upload, FileError> {
        let mut upload = self.find(UserId(upload.owner), &upload.id)?;
        if let Some(file) = &mut upload.file {
            file.media_type.clone_from(&known.media_type);
            (file.width, file.height) = known.size.unwrap_or_default();
            file.placeholder.clone_from(&known.placeholder);
            file.placeholder.truncate(limits::PLACEHOLDER_BYTES_MAX);
        }
        self.keep(&upload)?;
        Ok(upload)
    }

    pub(super) fn remove(self: &Arc<Self>, (owner, id): (UserId, &str)) -> Result<(), FileError> {
        self.find(owner, id)?;
        let _held = self.hold(id)?;
        self.forget(id)?;
        Ok(())
    }

    fn forget(&self, id: &str) -> io::Result<()> {
        growing_file::remove(&self.path(id, UPLOAD_PART))?;
        remove_durably(&self.path(id, CLEANED))?;
        remove_durably(&self.path(id, UPLOAD_ABOUT))?;
        self.known.lock().remove(id);
        self.hashers.lock().remove(id);
        Ok(())
    }

    /// Forgets the uploads that were sent and whose content has been deleted since.
    pub(super) fn forget_sent(
        &self,
        is_deleted: impl Fn(&BlobHash) -> Result<bool, FileError>,
    ) -> Result<(), FileError> {
        let sent = Vec::from_iter(self.known.lock().values().filter(|upload| upload.sent).cloned());
        for upload in sent {
            if upload.hash().map_or(Ok(false), |hash| is_deleted(&hash))? {
                self.forget(&upload.id)?;
            }
        }
        Ok(())
    }

    /// Forgets uploads with which nobody has gone on for long.
    pub(super) fn expire(self: &Arc<Self>, now_ms: u64) -> io::Result<()> {
        let is_old = |upload: &Upload| {
            let hours = if upload.file.is_some() { limits::UPLOAD_DONE_HOURS } else { limits::UPLOAD_IDLE_HOURS };
            now_ms.saturating_sub(upload.changed_ms) > hours * 3_600_000
        };
        let old: Vec<String> =
            self.known.lock().values().filter(|upload| is_old(upload)).map(|upload| upload.id.clone()).collect();
        for id in old {
            if let Ok(_held) = self.hold(&id) {
                self.forget(&id)?;
            }
        }
        Ok(())
    }
}

/// The uploads that lie in a folder.
fn read(folder: &Path) -> io::Result<HashMap<String, Upload>> {
    let mut known = HashMap::new();
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        if path.extension().is_some_and(|end| end == UPLOAD_ABOUT) {
            known.extend(read_one(&path)?.map(|upload| (upload.id.clone(), upload)));
        }
    }
    Ok(known)
}

/// The upload with this record. `None`: it is gone, or is no record.
fn read_one(path: &Path) -> io::Result<Option<Upload>> {
    let record = match fs::read(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
        record => record?,
    };
    let Ok(mut upload) = serde_json::from_slice::<Upload>(&record) else { return Ok(None) };
    let part = path.with_extension(UPLOAD_PART);
    upload.received = if upload.file.is_some() { upload.bytes } else { growing_file::synced_bytes(&part).unwrap_or(0) };
    let grown = fs::metadata(part).and_then(|it| it.modified()).ok().and_then(|at| at.duration_since(UNIX_EPOCH).ok());
    upload.changed_ms = upload.changed_ms.max(grown.map_or(0, |since| since.as_millis() as u64));
    Ok(Some(upload))
}

/// Copies a picture to [`CLEANED`] without where and with which camera it was taken. Gives the copy's length; `None`: it is none, or cannot
/// be read.
fn strip_picture(part: &Path, name: &str) -> io::Result<Option<u64>> {
    let mut head = Vec::new();
    File::open(part)?.take(limits::MEDIA_HEAD_BYTES as u64).read_to_end(&mut head)?;
    let media_type = holdfast_media::kind_of(&head, name).media_type;
    let beside = part.with_extension(CLEANED);
    let mut to = io::BufWriter::new(File::create(&beside)?);
    let cleaned = holdfast_media::clean(&mut io::BufReader::new(File::open(part)?), &mut to, media_type);
    let file = to.into_inner().map_err(io::IntoInnerError::into_error)?;
    if matches!(cleaned, Ok(holdfast_media::Cleaned::Whole)) {
        fs::set_permissions(&beside, std::os::unix::fs::PermissionsExt::from_mode(FILE_MODE))?;
        file.sync_data()?;
        return Ok(Some(file.metadata()?.len()));
    }
    fs::remove_file(&beside)?;
    Ok(None)
}

fn hash_of(path: &Path) -> io::Result<blake3::Hasher> {
    let (mut file, mut hasher) = (File::open(path)?, blake3::Hasher::new());
    let mut piece = vec![0; limits::BLOB_CHUNK_BYTES];
    loop {
        match file.read(&mut piece)? {
            0 => return Ok(hasher),
            count => drop(hasher.update(&piece[..count])),
        }
    }
}

/// A name as it may stand in a folder: its last part, without what is no letter, and not longer than file systems take.
pub(super) fn plain_name(typed: &str) -> String {
    let last = typed.rsplit(['/', '\\']).next().unwrap_or_default();
    // Direction marks would let `.exe` read as `.pdf`.
    let clean: String =
        last.chars().filter(|c| !text::is_direction_mark(*c)).map(|c| if c.is_control() { ' ' } else { c }).collect();
    let clean = clean.trim();
    let (stem, end) = clean.rsplit_once('.').filter(|(_, end)| end.len() <= 16).unwrap_or((clean, ""));
    let room = limits::FILE_NAME_BYTES_MAX - if end.is_empty() { 0 } else { end.len() + 1 };
    let stem = &stem[..stem.floor_char_boundary(room)];
    match (stem, end) {
        ("", "") => "file".to_owned(),
        (stem, "") => stem.to_owned(),
        (stem, end) => format!("{stem}.{end}"),
    }
}

/// The next part of an upload.
pub(super) struct Writer {
    held: Held,
    upload: Upload,
    file: GrowingFile,
    synced_at: Instant,
    /// So many bytes are on the disk or on their way there.
    passed_on: u64,
    /// None: what came before has to be read again at the end.
    hasher: Option<blake3::Hasher>,
    /// Whether the disk still takes writes.
    pub(super) has_room: Box<dyn Fn() -> bool + Send>,
}

impl Writer {
    pub(super) fn write(&mut self, piece: &[u8]) -> Result<(), FileError> {
        let room = self.upload.bytes - self.upload.received;
        if piece.len() as u64 > room {
            return Err(FileError::TooLarge(self.upload.bytes));
        }
        if !(self.has_room)() {
            return Err(FileError::DiskFull);
        }
        self.file.append(piece)?;
        if let Some(hasher) = &mut self.hasher {
            hasher.update(piece);
        }
        self.upload.received += piece.len() as u64;
        // The disk works while more is coming, and not all at the end. What is not on it yet stays in memory, for the first reader.
        if self.upload.received - self.passed_on >= limits::PASSING_BYTES {
            page_cache::forget_from(self.file.file(), std::mem::replace(&mut self.passed_on, self.upload.received));
        }
        if self.synced_at.elapsed() >= Duration::from_millis(limits::UPLOAD_SYNC_MS) {
            self.file.sync()?;
            self.synced_at = Instant::now();
        }
        Ok(())
    }

    /// Makes what came durable.
    pub(super) fn finish(mut self) -> Result<Upload, FileError> {
        self.file.sync()?;
        self.upload.changed_ms = now_ms();
        let uploads = &self.held.uploads;
        if let Some(hasher) = self.hasher.take() {
            let mut hashers = uploads.hashers.lock();
            if hashers.len() >= limits::UPLOAD_HASHERS_MAX {
                hashers.clear();
            }
            hashers.insert(self.upload.id.clone(), (self.upload.received, hasher));
        }
        uploads.known.lock().insert(self.upload.id.clone(), self.upload.clone());
        Ok(self.upload.clone())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_is_one_part_of_a_path_and_keeps_its_end() {
        for (typed, kept) in [
            ("报告 2026.docx", "报告 2026.docx"),
            ("C:\\fakepath\\a.png", "a.png"),
            ("../../etc/passwd", "passwd"),
            ("a\nb\0.txt", "a b .txt"),
            ("", "file"),
            (" / ", "file"),
            (".env", ".env"),
        ] {
            assert_eq!(plain_name(typed), kept, "{typed:?}");
        }
        let long = plain_name(&format!("{}.pdf", "磐".repeat(200)));
        assert!(long.len() <= limits::FILE_NAME_BYTES_MAX && long.ends_with("磐.pdf"), "{long}");
    }
}
