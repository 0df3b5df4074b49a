//! `backup/unreported-damage/`: damage that was found on a backup target and could not be recorded there. Every data node keeps a copy,
//! because any of them may make the next backup. It is not in the log: a standby finds damage too, and a restore must not undo it.
//!
//! A finding is an empty file named `NAME.TIME`, which a disk without free blocks still takes.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

use futures_util::future::join_all;
use holdfast_base::ops::durable_file::{create_private_dir, create_private_file, sync_dir};
use holdfast_core::failover::Member;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

use crate::bootstrap::blocking;
use crate::limits::FINDINGS_SHARED_MAX;
use crate::service::Group;
use crate::wire::Question;

/// The request and the response each have the sender's newest findings.
pub(crate) const FINDINGS_PATH: &str = "/node/findings";

/// The findings that the disk has refused, by folder and name. Held from reading a finding to replacing it.
static UNSTORED: Mutex<BTreeMap<PathBuf, BTreeMap<String, u64>>> = Mutex::new(BTreeMap::new());

/// Damage on a backup target.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Finding {
    /// Identifies the target's content.
    pub name: String,
    /// When the damage was found, in Unix milliseconds.
    pub at_ms: u64,
}

impl Finding {
    /// Whether a name may have this character.
    #[must_use]
    pub const fn allows(character: char) -> bool {
        character.is_ascii_alphanumeric() || character == '-'
    }
}

/// The findings of a data directory.
pub struct Findings(PathBuf);

impl Findings {
    /// Those of the data directory `data`.
    #[must_use]
    pub fn of(data: &Path) -> Self {
        Self(data.join("backup").join("unreported-damage"))
    }

    /// Creates the folder while the disk has room for it.
    pub fn prepare(&self) {
        // `add` tries again, and reports the error.
        drop(create_private_dir(&self.0));
    }

    /// The time of the latest stored finding of each name.
    fn stored(&self) -> io::Result<BTreeMap<String, u64>> {
        let entries = match std::fs::read_dir(&self.0) {
            Err(error) if matches!(error.kind(), io::ErrorKind::NotFound | io::ErrorKind::NotADirectory) => Vec::new(),
            entries => entries?.collect::<io::Result<Vec<_>>>()?,
        };
        let parse = |entry: &std::fs::DirEntry| {
            let file = entry.file_name();
            let (name, at_ms) = file.to_str()?.split_once('.')?;
            Some((name.to_owned(), at_ms.parse::<u64>().ok()?))
        };
        let mut all = Vec::from_iter(entries.iter().filter_map(parse));
        all.sort_unstable();
        Ok(BTreeMap::from_iter(all))
    }

    /// All of them, the newest first.
    ///
    /// # Errors
    /// The folder cannot be listed.
    pub fn all(&self) -> io::Result<Vec<Finding>> {
        // The disk may take them again.
        drop(self.add(&[]));
        let folders = UNSTORED.lock();
        let unstored = folders.get(&self.0).cloned().unwrap_or_default();
        let mut latest = if unstored.is_empty() { self.stored()? } else { self.stored().unwrap_or_default() };
        latest.extend(unstored);
        let mut all = Vec::from_iter(latest.into_iter().map(|(name, at_ms)| Finding { name, at_ms }));
        all.sort_unstable_by_key(|finding| Reverse(finding.at_ms));
        Ok(all)
    }

    /// Stores those that are new here. A finding replaces an earlier one of the same name.
    ///
    /// # Errors
    /// The folder cannot be written. The process then keeps them until it can.
    pub fn add(&self, findings: &[Finding]) -> io::Result<()> {
        let mut folders = UNSTORED.lock();
        let (unstored, stored) = (folders.entry(self.0.clone()).or_default(), self.stored().unwrap_or_default());
        for one in findings.iter().filter(|one| !one.name.is_empty() && one.name.chars().all(Finding::allows)) {
            if unstored.get(&one.name).or_else(|| stored.get(&one.name)) < Some(&one.at_ms) {
                unstored.insert(one.name.clone(), one.at_ms);
            }
        }
        while let Some(first) = unstored.first_entry() {
            let path = |at_ms: &u64| self.0.join(format!("{}.{at_ms}", first.key()));
            create_private_dir(&self.0)?;
            if !path(first.get()).exists() {
                create_private_file(&path(first.get()))?.sync_all()?;
            }
            sync_dir(&self.0)?;
            if let Some(earlier) = stored.get(first.key()).filter(|at_ms| *at_ms < first.get()) {
                drop(std::fs::remove_file(path(earlier)));
            }
            first.remove();
        }
        Ok(())
    }
}

impl Group {
    /// Stores another node's findings, and returns the newest of this one.
    pub(crate) async fn merge_findings(&self, received: Vec<Finding>) -> Vec<Finding> {
        let findings = Findings::of(&self.context.place.data);
        blocking(&self.context, move || {
            if let Err(error) = findings.add(&received) {
                tracing::error!(%error, "cannot record the damage that another node has found: run `holdfast backup verify`");
            }
            findings.all().unwrap_or_default().into_iter().take(FINDINGS_SHARED_MAX).collect()
        })
        .await
    }

    /// Exchanges findings with the nodes that respond. With `only_if_any`, a node that has none asks nobody.
    pub(crate) async fn exchange_findings(&self, peers: Vec<Member>, only_if_any: bool) {
        if peers.is_empty() {
            return;
        }
        let own = self.merge_findings(Vec::new()).await;
        if own.is_empty() && only_if_any {
            return;
        }
        let post = (String::new(), serde_json::to_vec(&own).unwrap_or_default().into());
        let question = Question { post, ..Question::of_node(FINDINGS_PATH.to_owned()) };
        let answers =
            join_all(peers.into_iter().map(|peer| self.put_to_node::<Vec<Finding>>(peer, question.clone()))).await;
        self.merge_findings(answers.into_iter().flatten().flatten().collect()).await;
    }

    /// Exchanges findings with the data nodes that respond, and returns when both sides have stored them. A node that is away gets them
    /// when it returns. Blocks, and needs no runtime.
    pub fn share_findings(&self) {
        let peers = self.reached_peers();
        if peers.is_empty() {
            return;
        }
        match tokio::runtime::Builder::new_current_thread().enable_all().build() {
            Ok(runtime) => runtime.block_on(self.exchange_findings(peers, false)),
            Err(error) => tracing::error!(%error, "cannot tell the other nodes about damaged backups"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_latest_finding_of_each_valid_name_is_kept() {
        let data = tempfile::tempdir().unwrap();
        let (findings, finding) =
            (Findings::of(data.path()), |name: &str, at_ms| Finding { name: name.to_owned(), at_ms });
        findings.add(&[finding("a-1", 5), finding("b-1", 7), finding("../c", 9), finding("", 9)]).unwrap();
        findings.add(&[finding("a-1", 8), finding("b-1", 6)]).unwrap();
        assert_eq!(findings.all().unwrap(), [finding("a-1", 8), finding("b-1", 7)]);
        assert_eq!(std::fs::read_dir(&findings.0).unwrap().count(), 2);
        assert!(!data.path().join("backup/c.9").exists());
    }

    #[test]
    fn a_finding_that_the_disk_refuses_is_kept_and_stored_later() {
        let data = tempfile::tempdir().unwrap();
        let (findings, found) = (Findings::of(data.path()), [Finding { name: "a-1".to_owned(), at_ms: 5 }]);
        std::fs::write(data.path().join("backup"), "in the way").unwrap();
        findings.add(&found).unwrap_err();
        assert_eq!(findings.all().unwrap(), found);
        std::fs::remove_file(data.path().join("backup")).unwrap();
        assert_eq!(findings.all().unwrap(), found);
        assert_eq!(std::fs::read(findings.0.join("a-1.5")).unwrap(), b"");
    }
}
