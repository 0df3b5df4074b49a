//! Uploads on the standby as they are here, so that a client goes on after a failover where it was. A finished upload is copied before its
//! last part is answered; the parts of unfinished ones follow in the background.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;
use holdfast_base::blobs::{BlobHash, UPLOAD_ABOUT, UPLOAD_PART};
use holdfast_base::ops::durable_file::{create_private_dir, remove_durably, write_private};
use holdfast_base::ops::growing_file::{self, GrowingFile};
use holdfast_core::failover::Member;

use super::bootstrap::blocking;
use super::context::Context;
use super::files::{hand_over, send_parts};
use super::link::{Link, LinkError};
use super::wire::{BlobMessage, Class, ListedBlob, SharedUpload};
use crate::limits;

/// How often it is looked what has changed. Smaller files have arrived before anybody shares a part of them.
const LOOK: Duration = Duration::from_secs(2);
/// How often it is looked whether a standby has begun to follow.
const LOOK_SOON: Duration = Duration::from_millis(200);

/// The uploads of a folder, by their names.
type Uploads = BTreeMap<String, SharedUpload>;

/// What the pair needs to know of an upload's record.
#[derive(Default, serde::Deserialize)]
#[serde(default)]
struct Record {
    file: Option<RecordedFile>,
    sent: bool,
}

#[derive(serde::Deserialize)]
struct RecordedFile {
    hash: BlobHash,
    bytes: u64,
}

/// The content of an upload that is finished and in no message yet.
fn unsent_content(upload: &SharedUpload) -> Option<ListedBlob> {
    let record: Record = serde_json::from_slice(&upload.about).ok()?;
    record.file.filter(|_| !record.sent).map(|file| ListedBlob { hash: file.hash, size: file.bytes })
}

/// The same if it goes along with the record. In a cluster every node gets the record, but only its holders get the content.
fn content_to_share(context: &Context, upload: &SharedUpload) -> Option<ListedBlob> {
    unsent_content(upload).filter(|_| context.cluster.get().is_none())
}

/// Tells whoever follows this node how its uploads stand, until it is dropped.
pub(super) async fn share(context: Arc<Context>) {
    let copies = &context.copies;
    // What the other one has, and which session of following that is known of.
    let (mut there, mut session) = (Uploads::new(), 0);
    let mut looked = tokio::time::Instant::now();
    loop {
        tokio::time::sleep(LOOK_SOON).await;
        let (alone, now_session) = (copies.uploads_alone.load(Ordering::Acquire), context.followers.sessions());
        let is_urgent = alone != copies.uploads_shared.load(Ordering::Acquire) || session != now_session;
        if !context.followers.any() || !is_urgent && looked.elapsed() < LOOK {
            continue;
        }
        if std::mem::replace(&mut session, now_session) != now_session {
            there.clear();
        }
        looked = tokio::time::Instant::now();
        let folder = context.blobs.uploads();
        let Ok(here) = blocking(&context, move || read(&folder)).await else { continue };
        if let Err(error) = tell(&context, (&here, &mut there), alone).await {
            tracing::debug!(%error, "uploads could not be shared with the standby; it is tried again");
            tokio::time::sleep(LOOK).await;
        }
    }
}

/// Whether the folder of uploads has anything in it.
pub(super) fn any(context: &Context) -> bool {
    fs::read_dir(context.blobs.uploads()).is_ok_and(|mut entries| entries.next().is_some())
}

/// The uploads as they are on the disk.
fn read(folder: &Path) -> io::Result<Uploads> {
    let mut found = Uploads::new();
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        let Some(name) = path.file_stem().and_then(|name| name.to_str()).filter(|name| is_name(name)) else { continue };
        if path.extension().is_some_and(|end| end == UPLOAD_ABOUT) {
            found.extend(read_one(folder, name).map(|upload| (name.to_owned(), upload)));
        }
    }
    Ok(found)
}

/// One upload; `None`: it has ended.
fn read_one(folder: &Path, name: &str) -> Option<SharedUpload> {
    let path = folder.join(name);
    let about = fs::read(path.with_extension(UPLOAD_ABOUT)).ok()?;
    let part = growing_file::synced_bytes(&path.with_extension(UPLOAD_PART)).ok();
    Some(SharedUpload { name: name.to_owned(), about: about.into(), part })
}

/// A name that cannot lead out of the folder.
fn is_name(name: &str) -> bool {
    (1..=limits::PEER_UPLOAD_NAME_MAX).contains(&name.len()) && name.bytes().all(|byte| byte.is_ascii_alphanumeric())
}

/// Brings the standby up to date, the finished uploads first. `alone` is the count of those that this makes up for.
async fn tell(context: &Context, (here, there): (&Uploads, &mut Uploads), alone: u64) -> Result<(), LinkError> {
    let gone = there.keys().filter(|name| !here.contains_key(*name)).cloned();
    let changed = here.values().filter(|upload| there.get(&upload.name) != Some(upload));
    let (finished, others): (Vec<_>, Vec<_>) = changed.partition(|upload| unsent_content(upload).is_some());
    let names = |uploads: Vec<&SharedUpload>| uploads.into_iter().map(|upload| upload.name.clone()).collect::<Vec<_>>();
    let (finished, others) = (names(finished), gone.chain(names(others)).collect());
    for names in [finished, others] {
        if let (Some(member), false) = (context.settings.latest().others(context.member).0, names.is_empty()) {
            let (_, mut link) = context.dial(member, Class::Blob).await?;
            for name in names {
                match tell_one(context, (member, &mut link), &name).await? {
                    Some(upload) => there.insert(name, upload),
                    None => there.remove(&name),
                };
            }
        }
        context.copies.uploads_shared.store(alone, Ordering::Release);
    }
    Ok(())
}

/// Sends one upload as it is now, and returns that.
pub(super) async fn tell_one(
    context: &Context,
    (member, link): (Member, &mut Link),
    name: &str,
) -> Result<Option<SharedUpload>, LinkError> {
    // An older record must not overtake that of the finished upload.
    let order = order_for(context, member).write_owned().await;
    let upload = read_one(&context.blobs.uploads(), name);
    let part = upload
        .as_ref()
        .and_then(|upload| upload.part)
        .map(|bytes| File::open(place(context, name).with_extension(UPLOAD_PART)).map(|file| (file, bytes)));
    // It is complete by now, and is told of at the next look.
    let Ok(part) = part.transpose() else { return Ok(None) };
    let ended = || SharedUpload { name: name.to_owned(), ..SharedUpload::default() };
    link.sender().send(&BlobMessage::Upload(upload.clone().unwrap_or_else(ended))).await?;
    let from = at(link).await?;
    drop(order);
    if let Some((file, bytes)) = part {
        send_parts(context, link, (file, from.min(bytes)..bytes)).await?;
        at(link).await?;
    }
    if let Some(blob) = upload.as_ref().and_then(|upload| content_to_share(context, upload))
        && context.blobs.has(&blob.hash, blob.size)
    {
        hand_over(context, link, blob).await?.then_some(()).ok_or(LinkError::Closed)?;
        link.receiver().set_silence_max(Some(context.silence_max()));
    }
    Ok(upload)
}

/// Sends a finished upload: its record, then its content, which the record keeps from being purged there.
pub(super) async fn share_finished(context: &Context, member: Member, name: &str) -> Result<(), LinkError> {
    let (_, mut link) = context.dial(member, Class::Blob).await?;
    let order = order_for(context, member).read_owned().await;
    let Some(upload) = read_one(&context.blobs.uploads(), name).filter(|upload| upload.part.is_none()) else {
        return Ok(());
    };
    let content = content_to_share(context, &upload);
    link.sender().send(&BlobMessage::Upload(upload)).await?;
    at(&mut link).await?;
    drop(order);
    match content {
        Some(blob) => hand_over(context, &mut link, blob).await?.then_some(()).ok_or(LinkError::Closed),
        None => Ok(()),
    }
}

fn order_for(context: &Context, member: Member) -> Arc<tokio::sync::RwLock<()>> {
    context.upload_order.lock().entry(member).or_default().clone()
}

/// What the other one has of an upload.
async fn at(link: &mut Link) -> Result<u64, LinkError> {
    match link.receiver().receive().await? {
        BlobMessage::UploadAt { offset } => Ok(offset),
        _ => Err(LinkError::Closed),
    }
}

fn place(context: &Context, name: &str) -> PathBuf {
    context.blobs.uploads().join(name)
}

/// Takes an upload as the active has it.
pub(super) async fn take(context: &Context, link: &mut Link, upload: SharedUpload) -> Result<(), LinkError> {
    // An active that was replaced and has not noticed must not change what people send here now.
    if context.active_epoch.get().is_some() || !context.lag.has_room() || !is_name(&upload.name) {
        return Err(LinkError::Closed);
    }
    let name = upload.name;
    let about = place(context, &name).with_extension(UPLOAD_ABOUT);
    let part = about.with_extension(UPLOAD_PART);
    let open = move || open(&about, &part, (&upload.about, upload.part));
    let opened = blocking(context, open).await.map_err(LinkError::Io)?;
    note_change(context, &name);
    let Some((mut file, mut offset)) = opened else {
        return link.sender().send(&BlobMessage::UploadAt { offset: 0 }).await;
    };
    link.sender().send(&BlobMessage::UploadAt { offset }).await?;
    loop {
        match link.receiver().receive().await? {
            BlobMessage::Part { offset: at, bytes, last } if at == offset => {
                offset += bytes.len() as u64;
                file = blocking(context, move || file.append(&bytes).map(|()| file)).await.map_err(LinkError::Io)?;
                if last {
                    break;
                }
            }
            _ => return Err(LinkError::Closed),
        }
    }
    blocking(context, move || file.sync()).await.map_err(LinkError::Io)?;
    note_change(context, &name);
    link.sender().send(&BlobMessage::UploadAt { offset }).await
}

fn note_change(context: &Context, name: &str) {
    context.uploads_changed.lock().insert(name.to_owned());
}

/// Notes what is said of an upload, and opens the part of which so many bytes have come, where it ends here. `None`: there is none.
fn open(about: &Path, part: &Path, (text, bytes): (&Bytes, Option<u64>)) -> io::Result<Option<(GrowingFile, u64)>> {
    if text.is_empty() {
        growing_file::remove(part)?;
        remove_durably(about)?;
        return Ok(None);
    }
    if let Some(folder) = about.parent() {
        create_private_dir(folder)?;
    }
    write_private(about, text)?;
    let Some(bytes) = bytes else {
        remove_durably(part)?;
        growing_file::remove(part)?;
        return Ok(None);
    };
    let offset = growing_file::synced_bytes(part).unwrap_or(0).min(bytes);
    Ok(Some((GrowingFile::open(part, offset)?, offset)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_upload_is_kept_as_it_is_elsewhere() {
        let folder = tempfile::tempdir().unwrap();
        let (about, part) = (folder.path().join("abc234.json"), folder.path().join("abc234.part"));
        let text = Bytes::from_static(b"{}");
        let (mut file, offset) = open(&about, &part, (&text, Some(5))).unwrap().unwrap();
        assert_eq!(offset, 0);
        file.append(b"12345").unwrap();
        assert_eq!(read(folder.path()).unwrap()["abc234"].part, Some(0), "only synced bytes are passed on");
        file.sync().unwrap();
        let found = read(folder.path()).unwrap();
        assert_eq!((&found["abc234"].about, found["abc234"].part), (&text, Some(5)));
        // What the active has lost with a power cut goes here, too.
        assert_eq!(open(&about, &part, (&text, Some(3))).unwrap().unwrap().1, 3);
        assert_eq!(fs::read(&part).unwrap(), b"123");
        assert!(open(&about, &part, (&text, None)).unwrap().is_none() && !part.exists() && about.exists());
        assert!(open(&about, &part, (&Bytes::new(), None)).unwrap().is_none());
        assert!(read(folder.path()).unwrap().is_empty());
    }

    #[test]
    fn a_name_stays_in_its_folder() {
        assert!(is_name("abc234") && !["", "../x", "a/b", "a.b", &"a".repeat(65)].into_iter().any(is_name));
    }
}
