//! Damage that a repair, a restore or a merge has found. It is noted on the target, where every node sees it.
//!
//! If the target cannot be written, the finding is kept in the data directory, and the caller shares it with the other nodes. It is named
//! after the target's identity marker and, as a target may lack that, its newest backup. It applies to every disk that has either. It is
//! never removed, because one of them may be away: each disk's own markers say that it has been dealt with there.

use std::collections::BTreeSet;
use std::error::Error;
use std::path::Path;

use holdfast_base::clock::now_ms;
use holdfast_replication::{Finding, Findings};

use crate::repository::{Contents, Listed, Repository};

/// A name that other targets are unlikely to have.
pub(crate) fn name_of(backup: &Listed) -> String {
    let name = format!("{}-{}", backup.name, backup.manifest.as_ref().map_or(0, |manifest| manifest.finished_ms));
    name.replace(|character| !Finding::allows(character), "-")
}

/// Reports damage in a repository for the data directory `data`. A rehearsal writes to no target.
pub(crate) fn report(data: &Path, repository: &Repository, is_rehearsal: bool) {
    if (is_rehearsal || repository.note_damage().is_err())
        && let Err(error) = keep(data, repository, now_ms())
    {
        tracing::error!(%error, "cannot record the damage of a backup: run `holdfast backup verify`");
    }
}

/// Records damage in a repository in the data directory.
pub(crate) fn keep(data: &Path, repository: &Repository, at_ms: u64) -> Result<(), Box<dyn Error>> {
    let newest = repository.newest(1)?.pop().ok_or("the target has no backups")?;
    let names = repository.identities().unwrap_or_default().into_iter().chain([name_of(&newest)]);
    Ok(Findings::of(data).add(&Vec::from_iter(names.map(|name| Finding { name, at_ms })))?)
}

/// When the damage was found that the data directory records of a repository.
pub(crate) fn about(data: &Path, contents: &Contents) -> BTreeSet<u64> {
    let all =
        Findings::of(data).all().inspect_err(|error| tracing::error!(%error, "cannot read the unreported damage"));
    let is_here = |finding: &Finding| {
        contents.statements().iter().any(|(_, statement)| statement.identity() == Some(&finding.name))
            || contents.listed.iter().any(|backup| name_of(backup) == finding.name)
    };
    all.unwrap_or_default().into_iter().filter(is_here).map(|finding| finding.at_ms).collect()
}

/// Adds the findings of the data directory that `data` replaces. That one may be unreadable, which must not stop a restore.
pub(crate) fn inherit(data: &Path, replaced: &Path) {
    if let Err(error) = Findings::of(replaced).all().and_then(|all| Findings::of(data).add(&all)) {
        tracing::error!(%error, "cannot keep the unreported damage of a backup: run `holdfast backup verify`");
    }
}
