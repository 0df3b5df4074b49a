//! The contents of files, on any carrier. The receiver asks for what it lacks, assembles the parts in `blobs/incoming/`, and checks the
//! hash and scans the file before anybody can read it.

use std::collections::HashSet;
use std::fs;
use std::os::unix::fs::FileExt as _;
use std::path::PathBuf;

use bytes::Bytes;
use holdfast_base::blobs::BlobHash;
use holdfast_core::chat::files::content_key;
use holdfast_core::limits::PAGE_CHUNK_ROWS;
use holdfast_core::rows;
use holdfast_core::sites::commands::Action;
use holdfast_core::sites::packet::FileRequest;
use holdfast_core::sites::{self, files};
use holdfast_core::view::ViewExt as _;
use holdfast_store::node::ProposeError;
use parking_lot::Mutex;

use crate::envelope::{Frame, Part, Rejection};
use crate::limits::PART_BYTES;
use crate::partial::{PartialFile, next_wanted};
use crate::{Result, Sites, failed};

/// The files that are being fetched over a direct link.
pub(crate) type Transfers = Mutex<HashSet<Bytes>>;

/// Keeps other connections from fetching the same file.
pub(crate) struct Claim(Sites, Bytes);

impl Drop for Claim {
    fn drop(&mut self) {
        self.0.shared.transfers.lock().remove(&self.1);
    }
}

/// A part of a file, ready to be sent.
pub(crate) struct SealedPart {
    pub(crate) bytes: Vec<u8>,
    /// The offset of the next part, if there is one.
    pub(crate) next: Option<u64>,
}

fn blob_hash(hash: &[u8]) -> Result<BlobHash> {
    Ok(hash.try_into().map(BlobHash).map_err(|_| Rejection::Damaged)?)
}

impl Sites {
    fn incoming(&self) -> PathBuf {
        self.files.blobs().uploads().with_file_name("incoming")
    }

    /// Where a send-only link keeps what it repeats.
    pub(crate) fn spool(&self, peer: u32) -> PathBuf {
        self.incoming().with_file_name("repeats").join(peer.to_string())
    }

    /// Each peer has its own, so that wrong bytes from one spoil nothing from another.
    fn partial_file(&self, peer: u32, hash: BlobHash, bytes: u64) -> PartialFile {
        let path = |kind: &str| self.incoming().join(format!("{hash}.{kind}{peer}"));
        PartialFile { path: path(""), map: path("map"), bytes }
    }

    pub(crate) fn claim(&self, hash: &Bytes) -> Option<Claim> {
        let is_free = self.shared.transfers.lock().insert(hash.clone());
        is_free.then(|| Claim(self.clone(), hash.clone()))
    }

    /// The files to ask a peer for, in the order of their hashes from `first` on.
    pub(crate) async fn requests(&self, peer: u32, mut first: Bytes, count: usize) -> Result<Vec<FileRequest>> {
        self.blocking(move |this| {
            let (site, view, mut found) = (this.open_to(peer)?, this.view(), Vec::new());
            let bytes_max =
                sites::peer(view, peer)?.link.as_ref().and_then(|link| link.file_bytes_max).unwrap_or(u64::MAX);
            first = if first.is_empty() { Bytes::from_static(&[0; 32]) } else { first };
            while this.node.accepting() {
                let page = files::page(view, &first)?;
                let last = page.last().filter(|_| page.len() == PAGE_CHUNK_ROWS);
                let missing = this.missing().files;
                let later = missing.iter().skip(missing.partition_point(|file| file.hash <= first));
                let in_page = later.take_while(|file| last.is_none_or(|last| file.hash < last.hash));
                let mut wanted = Vec::from_iter(page.iter().chain(in_page));
                wanted
                    .retain(|file| file.hash != first && !file.rejected && (file.demanded || file.bytes <= bytes_max));
                wanted.sort_by_key(|file| &file.hash);
                for file in wanted {
                    if this.wanted_file(&file.hash)?.is_none() {
                        continue;
                    }
                    let Some(request) = files::request(view, &site, peer, file)? else { continue };
                    found.push(this.partial_file(peer, blob_hash(&file.hash)?, file.bytes).narrow(request));
                    if found.len() == count {
                        return Ok(found);
                    }
                }
                let Some(last) = last else { break };
                first = last.hash.clone();
            }
            Ok(found)
        })
        .await
    }

    /// The first requested part from `offset` on. `None` if this site lacks the file, or the peer may not have it.
    pub(crate) async fn read_part(
        &self,
        peer: u32,
        request: &FileRequest,
        offset: u64,
        encrypt: bool,
    ) -> Result<Option<SealedPart>> {
        let (offset, request) = (next_wanted(request, offset), request.clone());
        let Ok(hash) = blob_hash(&request.hash) else { return Ok(None) };
        let stored = self.view().row::<rows::Blob>(content_key(&hash.0))?;
        let Some(total) = stored.map(|row| row.bytes).filter(|total| offset <= *total) else { return Ok(None) };
        if !files::may_have(self.view(), &self.open_to(peer)?, peer, &request)? {
            return Ok(None);
        }
        self.files.fetch_if_missing(hash, total).await;
        self.blocking(move |this| {
            // The file check reports and repairs a missing or damaged file.
            let Ok((file, _)) = this.files.blobs().open_checked(&hash) else { return Ok(None) };
            let end = total.min(offset + PART_BYTES);
            let mut data = vec![0; (end - offset) as usize];
            file.read_exact_at(&mut data, offset).map_err(failed)?;
            let frame =
                Frame { part: Some(Part { hash: request.hash, offset, data: data.into() }), ..Frame::default() };
            Ok(Some(SealedPart { bytes: this.seal(peer, frame, encrypt)?, next: (end < total).then_some(end) }))
        })
        .await
    }

    /// Stores a part of an awaited file. Returns whether that completed the file.
    pub(crate) async fn write_part(&self, peer: u32, part: Part) -> Result<bool> {
        let hash = blob_hash(&part.hash)?;
        self.open_to(peer)?;
        let Some(file) = self.wanted_file(&hash.0)?.filter(|file| !file.rejected) else { return Ok(false) };
        if !self.node.accepting() {
            return Err(ProposeError::DiskFull.into());
        }
        let (partial, total) = (self.partial_file(peer, hash, file.bytes), file.bytes);
        let path = partial.path.clone();
        let found = self.blocking(move |_| partial.write(&part).map_err(failed)).await?;
        if found.is_some_and(|found| found != hash) {
            tokio::fs::remove_file(&path).await.map_err(failed)?;
            return Err(Rejection::Damaged.into());
        }
        let site = self.keyring()?.sites.get(&peer).map(|site| site.name.clone()).unwrap_or_default();
        Ok(found.is_some() && self.accept(Some(path), hash, total, site).await?)
    }

    async fn accept(&self, path: Option<PathBuf>, hash: BlobHash, bytes: u64, site: String) -> Result<bool> {
        let name = Bytes::copy_from_slice(&hash.0);
        match self.files.accept_from_site(path, hash, bytes, site).await {
            Ok(true) => self.propose(Action::FileArrived(name)).await.map(|()| true),
            Ok(false) => self.propose(Action::RejectFile(name)).await.map(|()| false),
            // The scanner and the standby have their own alarms. The file is requested again, and messages must not wait for it.
            Err(_) => Ok(false),
        }
    }

    /// Accepts awaited files that this node has anyway, because a user has uploaded the same content. Returns where to go on.
    pub(crate) async fn accept_present_files(&self, first: BlobHash) -> Result<BlobHash> {
        let (present, next) = self
            .blocking(move |this| {
                let mut page = files::page(this.view(), &first.0)?;
                let next = page
                    .last()
                    .filter(|_| page.len() == PAGE_CHUNK_ROWS)
                    .map_or(Ok(BlobHash([0; 32])), |last| blob_hash(&last.hash))?;
                page.retain(|file| !file.rejected && this.is_on_disk(file));
                Ok((page, next))
            })
            .await?;
        for file in present {
            self.accept(None, blob_hash(&file.hash)?, file.bytes, String::new()).await?;
        }
        Ok(next)
    }

    /// Removes the parts of files that are no longer awaited, and the spools of links that no longer need one.
    pub(crate) fn remove_abandoned_parts(&self) -> Result<()> {
        let own = self.own()?;
        for peer in sites::numbers(own.known).filter(|peer| self.spool(*peer).exists()) {
            let is_used = sites::peer(self.view(), peer)?.link.as_ref().is_some_and(|link| link.one_way.is_some());
            if !is_used || own.removed & sites::bit(peer) != 0 {
                fs::remove_dir_all(self.spool(peer)).map_err(failed)?;
            }
        }
        for path in fs::read_dir(self.incoming()).into_iter().flatten().flatten().map(|entry| entry.path()) {
            let Some(hash) = path.file_stem().and_then(|stem| stem.to_str()?.parse::<BlobHash>().ok()) else {
                continue;
            };
            if self.wanted_file(&hash.0)?.is_none() {
                fs::remove_file(path).map_err(failed)?;
            }
        }
        Ok(())
    }
}
