//! An interrupted restore continues with what it has fetched.

use std::io::Read;

use parking_lot::Mutex;

use super::*;
use crate::repository::Place;
use crate::target::{Stored, TargetError};

/// Records what is opened, and fails at one blob.
struct Unreliable {
    inner: Repository,
    fails_at: Option<BlobHash>,
    opened: Mutex<Vec<String>>,
}

impl Place for Unreliable {
    fn open(&self, path: &str) -> Result<Box<dyn Read + Send>, TargetError> {
        if self.fails_at.is_some_and(|hash| path.contains(&hash.to_string())) {
            return Err(TargetError::NotThere(path.to_owned()));
        }
        self.opened.lock().push(path.to_owned());
        self.inner.place().open(path)
    }

    fn put(&self, path: &str, source: &mut dyn Read) -> Result<u64, TargetError> {
        self.inner.place().put(path, source)
    }

    fn size(&self, path: &str) -> Result<Option<u64>, TargetError> {
        self.inner.place().size(path)
    }

    fn list(&self, prefix: &str) -> Result<Vec<Stored>, TargetError> {
        self.inner.place().list(prefix)
    }

    fn remove(&self, path: &str) -> Result<(), TargetError> {
        self.inner.place().remove(path)
    }

    fn settle(&self) -> Result<(), TargetError> {
        self.inner.place().settle()
    }
}

#[test]
fn only_what_is_missing_or_damaged_is_fetched_again() {
    let ((key, recipients), mut rig) = (identity(), Rig::new());
    let without_files = rig.back_up(BackupKind::Full, &recipients).unwrap();
    rig.say("kept");
    (0..6).for_each(|byte| rig.file(&[byte; 100]));
    rig.files.sort();
    drop(rig.back_up(BackupKind::Full, &recipients));
    let attempt = |moment, fails_at| {
        let place = Arc::new(Unreliable { inner: rig.repository(), fails_at, opened: Mutex::default() });
        let repository = Repository::on(place.clone(), false);
        let restored = rig.restore(&RestoreOptions { repository, keys: vec![key.clone()], ..rig.options(moment) });
        assert_eq!(restored.is_ok(), fails_at.is_none(), "{restored:?}");
        let count = |part: &str| place.opened.lock().iter().filter(|path| path.contains(part)).count();
        (count("/000001.zst"), count("blobs/"))
    };
    assert_eq!(attempt(Moment::Latest, Some(rig.files[5])), (1, 5));
    let fetched = BlobStore::open(&rig.dir.path().join("restored.restoring/blobs")).unwrap();
    std::fs::write(fetched.path(&rig.files[0]), [9; 100]).unwrap();
    assert_eq!(attempt(Moment::Latest, None), (0, 2));
    rig.open_restored(|_, blobs| assert!(rig.files.iter().all(|hash| blobs.get(hash).is_ok())));

    // Nothing of one backup gets into the restore of another.
    attempt(Moment::Latest, Some(rig.files[5]));
    assert_eq!(attempt(Moment::Backup(without_files.name()), None), (1, 0));
    assert_eq!(std::fs::read_dir(rig.destination().join("snapshots")).unwrap().count(), 1);
    rig.open_restored(|_, blobs| assert!(blobs.page(None, 1).unwrap().is_empty()));
}
