//! An interrupted restore continues with what it has fetched.

use super::unreliable::{Fault, Unreliable};
use super::*;

#[test]
fn only_what_is_missing_or_damaged_is_fetched_again() {
    [Fault::Away, Fault::BadSector].into_iter().for_each(resume_after);
}

fn resume_after(fault: Fault) {
    let ((key, recipients), mut rig) = (identity(), Rig::new());
    let without_files = rig.back_up(BackupKind::Full, &recipients).unwrap();
    rig.say("kept");
    (0..6).for_each(|byte| rig.file(&[byte; 100]));
    rig.files.sort();
    drop(rig.back_up(BackupKind::Full, &recipients));
    let attempt = |moment, fails_at: Option<BlobHash>| {
        let place = Unreliable::new(&rig, fails_at.map(|hash| (fault, hash.to_string())));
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
