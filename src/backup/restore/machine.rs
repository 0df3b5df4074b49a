//! The configuration and certificates of the machine that a restore from the command line runs on. They are copied into the directory
//! that is being built, because the server must return at its address with a certificate that devices trust. Must never follow a link
//! in the old directory: the restore may run as root.

use std::fs;
use std::io;
use std::os::unix::fs::{OpenOptionsExt as _, symlink};
use std::path::Path;

use holdfast_base::ops::datadir::read_identity;
use holdfast_base::ops::durable_file::{create_private_dir, create_private_file};
use holdfast_base::ops::restore_purpose::is_rehearsal;
use rustix::fs::OFlags;

use super::{Plan, RestoreError};

const CONFIG: &str = "holdfast.toml";
const TLS: &str = "tls";
const CERTIFICATES: [&str; 2] = ["tls/ca.pem", "tls/installed.pem"];
/// Appended to the name of the backup's copy where that is not used.
const UNUSED: &str = ".from-backup";

/// The data directory that a restore replaces. It need not exist.
pub(super) struct Machine<'a> {
    dir: &'a Path,
    /// Its node number, if it served the installation that is restored.
    node: Option<u16>,
}

impl<'a> Machine<'a> {
    pub(super) fn at(dir: &'a Path, plan: &Plan) -> Self {
        let is_same = |cluster: [u8; 16]| data_encoding::HEXLOWER.encode(&cluster) == plan.base().cluster;
        let identity = read_identity(dir).ok().filter(|identity| identity.cluster_id_bytes().is_ok_and(is_same));
        // No user's device knows the certificate of a rehearsal.
        Self { dir, node: identity.filter(|_| !is_rehearsal(dir)).map(|identity| identity.node) }
    }

    /// Whether it has the certificates that the devices of the restored installation trust.
    pub(super) fn has_trusted_certificates(&self) -> bool {
        self.node.is_some() && has_certificates(self.dir)
    }

    /// Gives the restored directory `built` its configuration and certificates. Returns what the admin should check.
    pub(super) fn configure(&self, plan: &Plan, built: &Path) -> Result<Vec<String>, RestoreError> {
        let mut notes = Vec::new();
        if self.has_trusted_certificates() || (has_certificates(self.dir) && !has_certificates(built)) {
            notes.push(self.keep_certificates(built).map_err(RestoreError::io("keep", &self.dir.join(TLS)))?);
        } else if plan.is_encrypted() {
            notes = holdfast_replication::restore_policy(built).map_err(RestoreError::io("write into", built))?;
        }
        let own = self.dir.join(CONFIG);
        // The other nodes' policy went into the backup's file, which this machine's replaces.
        notes.retain(|note| !(note.contains(CONFIG) && own.exists()));
        notes.extend(self.choose_config(plan, built).map_err(RestoreError::io("keep", &own))?);
        Ok(notes)
    }

    fn choose_config(&self, plan: &Plan, built: &Path) -> io::Result<Option<String>> {
        let (own, restored, node) = (self.dir.join(CONFIG), built.join(CONFIG), plan.newest().node);
        let has_own = own.symlink_metadata().is_ok();
        if !has_own && !restored.exists() {
            let note = "An unencrypted backup has no holdfast.toml and no installed certificate. If you had password rules, a virus \
                        scanner or a certificate, set them up again.";
            return Ok((!plan.is_encrypted() && self.node.is_none()).then(|| note.to_owned()));
        }
        if !has_own && self.node.is_none_or(|own| own == node) {
            return Ok(Some(format!(
                "{CONFIG} is that of node {node}: check its addresses and paths on this machine."
            )));
        }
        let mut note = if has_own {
            format!("This machine's {CONFIG} was kept.")
        } else {
            format!("This machine still has no {CONFIG}.")
        };
        if restored.exists() && fs::read(&restored).ok() != fs::read(&own).ok() {
            fs::rename(&restored, built.join(format!("{CONFIG}{UNUSED}")))?;
            note.push_str(&format!(" The file of node {node} is in {CONFIG}{UNUSED}, and is not used."));
        } else if restored.exists() {
            fs::remove_file(&restored)?;
        }
        if has_own {
            copy(&own, &restored)?;
        }
        Ok(Some(note))
    }

    fn keep_certificates(&self, built: &Path) -> io::Result<String> {
        let (restored, mut note) = (built.join(TLS), "This machine's certificates were kept.".to_owned());
        let differs = |name: &&str| {
            fs::read(built.join(name)).is_ok_and(|theirs| fs::read(self.dir.join(name)).ok() != Some(theirs))
        };
        if CERTIFICATES.iter().any(differs) {
            fs::rename(&restored, built.join(format!("{TLS}{UNUSED}")))?;
            note.push_str(&format!(" Those of the backup are in {TLS}{UNUSED}, and are not used."));
        } else if restored.exists() {
            fs::remove_dir_all(&restored)?;
        }
        copy(&self.dir.join(TLS), &restored).map(|()| note)
    }
}

fn has_certificates(dir: &Path) -> bool {
    CERTIFICATES.iter().any(|name| dir.join(name).exists())
}

/// Copies a file or a directory. A link is copied as a link.
fn copy(from: &Path, to: &Path) -> io::Result<()> {
    let kind = from.symlink_metadata()?.file_type();
    if kind.is_symlink() {
        symlink(fs::read_link(from)?, to)?;
    } else if kind.is_dir() {
        create_private_dir(to)?;
        for entry in fs::read_dir(from)? {
            let name = entry?.file_name();
            copy(&from.join(&name), &to.join(&name))?;
        }
    } else if kind.is_file() {
        let mut source =
            fs::File::options().read(true).custom_flags(OFlags::NOFOLLOW.bits().cast_signed()).open(from)?;
        io::copy(&mut source, &mut create_private_file(to)?)?;
    }
    Ok(())
}
