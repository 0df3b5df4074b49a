//! Joins in two steps, so that a kill at any point leaves either the server that was never set up or the new member.
//!
//! [`stage`] collects the membership in `pair.joining/` and changes nothing else, so the server may be running. [`finish`] needs the
//! server stopped: it renames that directory to `pair.joined/`, which commits the join, removes the empty server's data, and renames it
//! to `pair/`.

use std::fs;
use std::io;
use std::path::Path;

use holdfast_backup::restore::{first_run, in_use};
use holdfast_base::address::WebAddress;
use holdfast_base::clock::now_ms;
use holdfast_base::ops::datadir::{DataDir, read_identity};
use holdfast_base::ops::durable_file::{create_private_dir, sync_dir, write_private};
use holdfast_base::ops::lockfile::DataLock;
use holdfast_core::rows::PairMemberKind;
use holdfast_replication::begin_membership;
use holdfast_replication::invite::{Applicant, Invitation, join};
use holdfast_replication::net::TcpNet;
use holdfast_replication::pki::{Membership, PairPki};

use super::{JoinFailure, check_never_set_up};

/// In the pair directory: the public URL that was chosen when joining.
pub const CLIENT_URL_FILE: &str = "client-url";
const STAGED: &str = "pair.joining";
const COMMITTED: &str = "pair.joined";
/// In a staged join: it replaces a membership. Names the directory for a data node's present data.
const REPLACES: &str = "replaces";
/// What a server writes before its setup. The configuration, certificates, log files and the admin's own files stay.
const DISCARDED: [&str; 15] = [
    "setup-link.txt",
    "log",
    "state",
    "snapshots",
    "blobs",
    "search",
    "previews",
    "figures",
    "backup",
    "scratch",
    "pair",
    "run/address",
    "run/listen",
    "run/urls",
    "run/ballast",
];

/// Redeems the invitation and stores the membership for [`finish`]. The caller, or the server that it is part of, holds the lock of `data`.
///
/// # Errors
/// [`JoinFailure`]; the data directory is then unchanged.
pub async fn stage(
    data: &Path,
    invitation: &Invitation,
    applicant: &Applicant,
    public_url: Option<&WebAddress>,
) -> Result<PairPki, JoinFailure> {
    let root = data.to_owned();
    tokio::task::spawn_blocking(move || check_never_set_up(&root)).await.map_err(JoinFailure::local)??;
    if read_identity(data).and_then(|own| own.cluster_id_bytes()).map_err(JoinFailure::local)? == invitation.cluster {
        return Err(JoinFailure::new(
            "join_own_invitation",
            "this machine made the invitation; use it on the other one",
        ));
    }
    let files = Vec::from_iter(public_url.map(|url| (CLIENT_URL_FILE, url.to_string())));
    redeem(data, invitation, applicant, &files).await
}

/// As [`stage`], for a machine that has data or is a witness. [`finish`] moves a data node's present data aside. `files` are written
/// into the new pair directory. The server may be running.
///
/// # Errors
/// [`JoinFailure`]; the data directory is then unchanged.
pub async fn stage_replacement(
    data: &Path,
    invitation: &Invitation,
    applicant: &Applicant,
    mut files: Vec<(&str, String)>,
) -> Result<PairPki, JoinFailure> {
    in_use::check_places(data).map_err(JoinFailure::local)?;
    files.push((REPLACES, first_run::aside_name(now_ms())));
    redeem(data, invitation, applicant, &files).await
}

async fn redeem(
    data: &Path,
    invitation: &Invitation,
    applicant: &Applicant,
    files: &[(&str, String)],
) -> Result<PairPki, JoinFailure> {
    let staged = data.join(STAGED);
    let prepare = || {
        remove(&staged)?;
        create_private_dir(&staged)?;
        sync_dir(data)?;
        files.iter().try_for_each(|(name, text)| write_private(&staged.join(name), text.as_bytes()))
    };
    prepare().map_err(|error| failed(data, &error))?;
    let joined = Box::pin(join(&TcpNet, invitation, applicant, &staged)).await;
    if joined.is_err() {
        // The next attempt or start removes what stays.
        drop(remove(&staged));
    }
    Ok(joined?)
}

/// Whether [`finish`] has something to do.
#[must_use]
pub fn is_pending(data: &Path) -> bool {
    data.join(STAGED).exists() || data.join(COMMITTED).exists()
}

/// What [`finish`] did.
#[derive(Debug)]
pub enum Finished {
    /// No join was waiting.
    Nothing,
    /// The data directory is now this member's.
    Joined(Membership),
    /// The server was set up after the join was staged. Its data was kept.
    Abandoned(JoinFailure),
}

/// Completes a staged join, or removes an incomplete one. Takes the lock of `data` if there is either. Safe to repeat after a crash.
///
/// # Errors
/// When a server is running or the disk fails; the next call continues.
pub fn finish(data: &Path) -> Result<Finished, JoinFailure> {
    if !is_pending(data) {
        return Ok(Finished::Nothing);
    }
    let _lock = DataLock::acquire(data).map_err(JoinFailure::local)?;
    let (staged, committed) = (data.join(STAGED), data.join(COMMITTED));
    let io = |error: io::Error| failed(data, &error);
    if PairPki::load(&staged).map_err(JoinFailure::local)?.is_some() {
        if !staged.join(REPLACES).exists()
            && let Err(reason) = check_never_set_up(data)
        {
            remove(&staged).map_err(io)?;
            return Ok(Finished::Abandoned(reason));
        }
        fs::rename(&staged, &committed).and_then(|()| sync_dir(data)).map_err(io)?;
    }
    remove(&staged).map_err(io)?;
    let Some(pki) = PairPki::load(&committed).map_err(JoinFailure::local)? else { return Ok(Finished::Nothing) };
    let membership = pki.membership();
    if committed.join(REPLACES).exists() && membership.kind == PairMemberKind::Data {
        let name = fs::read_to_string(committed.join(REPLACES)).map_err(io)?;
        first_run::set_aside(data, &name).map_err(JoinFailure::local)?;
    }
    DISCARDED.iter().try_for_each(|name| discard(&data.join(name))).map_err(io)?;
    match membership.kind {
        PairMemberKind::Data => {
            begin_membership(&committed).map_err(io)?;
            let dir = DataDir::open(data).map_err(JoinFailure::local)?;
            dir.adopt(&membership.cluster, membership.member).map_err(JoinFailure::local)?;
        }
        PairMemberKind::Witness => remove(&data.join("node.toml")).map_err(io)?,
    }
    sync_dir(data)
        .and_then(|()| fs::rename(&committed, data.join("pair")))
        .and_then(|()| sync_dir(data))
        .map_err(io)?;
    Ok(Finished::Joined(membership))
}

/// Removes a file or a directory tree, if it exists.
fn remove(path: &Path) -> io::Result<()> {
    match if path.is_dir() { fs::remove_dir_all(path) } else { fs::remove_file(path) } {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        result => result,
    }
}

/// As [`remove`], but a mount point or a link to another disk is only emptied.
fn discard(path: &Path) -> io::Result<()> {
    if !path.is_dir() {
        return remove(path);
    }
    for entry in fs::read_dir(path)? {
        let entry = entry?;
        if entry.file_name() != "lost+found" {
            remove(&entry.path())?;
        }
    }
    sync_dir(path)?;
    drop(fs::remove_dir(path));
    Ok(())
}

fn failed(data: &Path, error: &io::Error) -> JoinFailure {
    JoinFailure::local(format!("cannot write to {}: {error}", data.display()))
}
