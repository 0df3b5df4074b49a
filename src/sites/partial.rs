//! A file that is being assembled from parts, which may arrive in any order. A map beside it has one byte per part. Neither is synced
//! meanwhile: in the end the hash of what is on the disk decides.

use std::fs::{self, File};
use std::io;
use std::os::unix::fs::FileExt as _;
use std::path::PathBuf;

use holdfast_base::blobs::BlobHash;
use holdfast_base::ops::durable_file::create_private_dir;
use holdfast_base::ops::page_cache::sync_and_forget;
use holdfast_core::sites::packet::FileRequest;

use crate::envelope::Part;
use crate::limits::{PART_BYTES, REQUEST_MAP_PARTS};

pub(crate) struct PartialFile {
    pub(crate) path: PathBuf,
    pub(crate) map: PathBuf,
    /// The size of the whole file.
    pub(crate) bytes: u64,
}

/// The offset of the first part from `offset` on that a request asks for.
pub(crate) fn next_wanted(request: &FileRequest, offset: u64) -> u64 {
    let has = |part: &u64| request.have.get((part / 8) as usize).is_some_and(|byte| byte >> (part % 8) & 1 == 1);
    let first = offset.saturating_sub(request.offset) / PART_BYTES;
    request.offset.saturating_add((first + (first..).take_while(has).count() as u64).saturating_mul(PART_BYTES))
}

impl PartialFile {
    fn last_part(&self) -> u64 {
        self.bytes.saturating_sub(1) / PART_BYTES
    }

    fn present(&self) -> Vec<u8> {
        fs::metadata(&self.path).and_then(|_| fs::read(&self.map)).unwrap_or_default()
    }

    /// Narrows a request to the missing parts. If none is missing, it asks for the last one, whose arrival checks the file again.
    pub(crate) fn narrow(&self, request: FileRequest) -> FileRequest {
        let mut present = self.present();
        let first = present.iter().take_while(|part| **part == 1).count().min(self.last_part() as usize);
        present.truncate((first + REQUEST_MAP_PARTS).min(self.last_part() as usize));
        let have = present[first..].chunks(8).map(|parts| parts.iter().rfold(0, |byte, part| byte << 1 | part & 1));
        FileRequest { offset: first as u64 * PART_BYTES, have: have.collect(), ..request }
    }

    /// Adds a part. Returns the hash of the file once it has all.
    pub(crate) fn write(&self, part: &Part) -> io::Result<Option<BlobHash>> {
        let (number, mut present) = (part.offset / PART_BYTES, self.present());
        let fits = part.offset.is_multiple_of(PART_BYTES)
            && number <= self.last_part()
            && part.data.len() as u64 == PART_BYTES.min(self.bytes - part.offset);
        if !fits || number < self.last_part() && present.get(number as usize) == Some(&1) {
            return Ok(None);
        }
        self.path.parent().map_or(Ok(()), create_private_dir)?;
        let open = |path| File::options().read(true).write(true).create(true).truncate(present.is_empty()).open(path);
        let (map, file) = (open(&self.map)?, open(&self.path)?);
        file.write_all_at(&part.data, part.offset)?;
        map.write_all_at(&[1], number)?;
        present = self.present();
        let is_whole = present.len() as u64 > self.last_part() && !present.contains(&0);
        if !is_whole {
            return Ok(None);
        }
        sync_and_forget(&file)?;
        Ok(Some(BlobHash(blake3::Hasher::new().update_reader(&file)?.finalize().into())))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parts_arrive_in_any_order_and_only_missing_ones_are_requested() {
        let (folder, content) =
            (tempfile::tempdir().unwrap(), Vec::from_iter((0..11 * PART_BYTES + 5).map(|at| (at % 251) as u8)));
        let file = PartialFile {
            path: folder.path().join("file"),
            map: folder.path().join("map"),
            bytes: content.len() as u64,
        };
        let write = |number: u64| {
            let data = content.chunks(PART_BYTES as usize).nth(number as usize).unwrap_or_default().to_vec().into();
            file.write(&Part { offset: number * PART_BYTES, data, ..Part::default() }).unwrap()
        };
        assert!([10, 0, 3, 2, 3, 12, 11, 5, 6, 7, 8].into_iter().all(|number| write(number).is_none()));
        let request = file.narrow(FileRequest::default());
        assert_eq!([0, 2, 5, 10].map(|from| next_wanted(&request, from * PART_BYTES) / PART_BYTES), [1, 4, 9, 11]);
        assert_eq!([9, 4, 1].map(write), [None, None, Some(BlobHash(blake3::hash(&content).into()))]);
        assert_eq!(next_wanted(&file.narrow(FileRequest::default()), 0), 11 * PART_BYTES);
        fs::remove_file(&file.path).unwrap();
        assert_eq!((write(11), file.narrow(FileRequest::default()).offset), (None, 0));
    }
}
