//! A repository that fails at some files, and what a bad sector does to a restore.

use std::io::{self, Read};

use parking_lot::Mutex;

use super::*;
use crate::repository::Place;
use crate::retention_list::{self, Origin, Placement, RetentionList};
use crate::target::{Stored, TargetError};

#[derive(Clone, Copy, Debug)]
pub(super) enum Fault {
    Away,
    BadSector,
}

/// Records what is opened, and fails at the paths that contain a text.
pub(super) struct Unreliable {
    inner: Repository,
    fault: Option<(Fault, String)>,
    pub(super) opened: Mutex<Vec<String>>,
}

impl Unreliable {
    pub(super) fn new(rig: &Rig, fault: Option<(Fault, String)>) -> Arc<Self> {
        Arc::new(Self { inner: rig.repository(), fault, opened: Mutex::default() })
    }
}

struct BadSector;

impl Read for BadSector {
    fn read(&mut self, _buffer: &mut [u8]) -> io::Result<usize> {
        Err(rustix::io::Errno::IO.into())
    }
}

impl Place for Unreliable {
    fn open(&self, path: &str) -> Result<Box<dyn Read + Send>, TargetError> {
        match self.fault.as_ref().filter(|(_, part)| path.contains(part)) {
            Some((Fault::Away, _)) => return Err(TargetError::NotThere(path.to_owned())),
            Some((Fault::BadSector, _)) => return Ok(Box::new(BadSector)),
            None => self.opened.lock().push(path.to_owned()),
        }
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

fn with_bad_sector(rig: &Rig, part: &str, moment: Moment) -> Result<RestoreReport, RestoreError> {
    let repository = Repository::on(Unreliable::new(rig, Some((Fault::BadSector, part.to_owned()))), false);
    rig.restore(&RestoreOptions { repository, ..rig.options(moment) })
}

#[test]
fn a_bad_sector_in_a_manifest_is_damage_of_that_backup_alone() {
    let mut rig = Rig::new();
    let older = rig.back_up(BackupKind::Full, &[]).unwrap().name();
    rig.say("later");
    drop(rig.back_up(BackupKind::Full, &[]));
    let manifest = format!("manifests/{older}");
    let error = with_bad_sector(&rig, &manifest, Moment::Backup(older)).unwrap_err();
    assert!(RestoreError::is_code_of_damage(error.code()), "{error}");
    with_bad_sector(&rig, &manifest, Moment::Latest).unwrap();
}

#[test]
fn a_bad_sector_in_the_retention_list_gives_a_warning_and_stops_no_restore() {
    let rig = Rig::new();
    drop(rig.back_up(BackupKind::Full, &[]));
    let (mut list, folder) = (RetentionList::default(), retention_list::folder(None));
    list.origin = Origin { cluster: CLUSTER.to_vec(), ..Origin::default() };
    list.manifest.entries.push(Default::default());
    list.store((&rig.repository(), &folder), &rig.signer, &[], Placement::default()).unwrap();
    let report = with_bad_sector(&rig, &format!("{folder}/"), Moment::Latest).unwrap();
    assert!(format!("{report:?}").contains("retention list cannot be read"), "{report:?}");
}
