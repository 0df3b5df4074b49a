//! With many files, an incremental backup checks only the new ones.

use holdfast_core::chat::files::ALL;
use holdfast_core::rows::{Blob, FileUsage};

use super::*;
use crate::job::Notes;
use crate::limits::BACKUP_LISTED_FILES_MAX;

impl Rig {
    fn write(&mut self, key: Key, after: Option<Value>) {
        self.traffic(1);
        let state = &self.source.projection;
        state.commit(state.applied(), &[Write { key, before: state.get(&key).unwrap(), after }]).unwrap();
    }

    fn set_referenced(&mut self, content: &[u8], is_referenced: bool) {
        let hash = BlobHash::of(content).0;
        let row = Blob { hash: hash.to_vec().into(), bytes: content.len() as u64, uses: 1 };
        self.write(Key::Blob(*hash.first_chunk().unwrap()), is_referenced.then(|| row.into()));
    }

    /// The files that an incremental backup adds, and those that it lacks.
    fn increment(&mut self, recipients: &[Recipient]) -> (u64, u64) {
        self.traffic(1);
        let made = self.back_up(BackupKind::Incremental, recipients).unwrap().made.unwrap();
        (made.manifest.blobs, Notes::about(&self.source.scratch, &made.name).unwrap().files_missing)
    }
}

#[test]
fn an_increment_has_every_new_file_without_listing_the_store() {
    let (mut rig, recipients) = (Rig::new(), [Identity::generate().recipient()]);
    rig.write(Key::FileUsage(ALL), Some(FileUsage { files: BACKUP_LISTED_FILES_MAX + 1, bytes: 1 }.into()));
    rig.back_up(BackupKind::Full, &recipients).unwrap();
    for content in [&b"kept"[..], b"deleted", b"never sent"] {
        rig.blob(content);
    }
    rig.set_referenced(b"kept", true);
    rig.set_referenced(b"deleted", true);
    rig.set_referenced(b"deleted", false);
    assert_eq!(rig.increment(&recipients), (2, 0), "an earlier moment needs the deleted one");

    // A missing file has the store listed until it is there.
    rig.set_referenced(b"late", true);
    assert_eq!(rig.increment(&recipients), (0, 1));
    rig.blob(b"late");
    assert_eq!(rig.increment(&recipients), (2, 0));

    // Encrypting it again would change bytes that an older backup names.
    rig.set_referenced(b"deleted", true);
    assert_eq!(rig.increment(&recipients), (0, 0));
    assert!(verify(&rig.repository).findings.is_empty());
}
