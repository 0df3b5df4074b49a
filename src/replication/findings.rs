//! `backup/unreported-damage/`: damage that was found on a backup target and could not be recorded there. Every data node keeps a copy,
//! because any of them may make the next backup. It is not in the log: a standby finds damage too, and a restore must not undo it.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

use futures_util::future::join_all;
use holdfast_base::ops::durable_file::create_private_dir;
use holdfast_core::failover::Member;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

use crate::bootstrap::blocking;
use crate::limits::FINDINGS_SHARED_MAX;
use crate::rejoin::{read_json, write_json};
use crate::service::Group;
use crate::wire::Question;

/// The request and the response each have the sender's newest findings.
pub(crate) const FINDINGS_PATH: &str = "/node/findings";

/// The findings that a full disk has refused, by folder and name. Held from reading a finding to replacing it.
static UNSTORED: Mutex<BTreeMap<PathBuf, BTreeMap<String, u64>>> = Mutex::new(BTreeMap::new());

/// Damage on a backup target.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Finding {
    /// Identifies the target's content. It is the name of the finding's file.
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

    fn read(&self, name: &str) -> Option<u64> {
        read_json(&self.0.join(name)).ok().flatten()
    }

    /// All of them, the newest first.
    ///
    /// # Errors
    /// The folder cannot be listed.
    pub fn all(&self) -> io::Result<Vec<Finding>> {
        // The disk may have room again.
        drop(self.add(&[]));
        let unstored = UNSTORED.lock().get(&self.0).cloned().unwrap_or_default();
        let entries = match std::fs::read_dir(&self.0) {
            Err(error) if error.kind() == io::ErrorKind::NotFound || !unstored.is_empty() => Vec::new(),
            entries => entries?.collect::<io::Result<Vec<_>>>()?,
        };
        let names = entries.iter().filter_map(|entry| entry.file_name().into_string().ok());
        let mut latest = BTreeMap::from_iter(names.filter_map(|name| self.read(&name).map(|at_ms| (name, at_ms))));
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
        let unstored = folders.entry(self.0.clone()).or_default();
        for one in findings.iter().filter(|one| !one.name.is_empty() && one.name.chars().all(Finding::allows)) {
            if unstored.get(&one.name).copied().or_else(|| self.read(&one.name)) < Some(one.at_ms) {
                unstored.insert(one.name.clone(), one.at_ms);
            }
        }
        while let Some(first) = unstored.first_entry() {
            create_private_dir(&self.0)?;
            write_json(&self.0.join(first.key()), first.get())?;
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
        match tokio::runtime::Builder::new_current_thread().enable_all().build() {
            Ok(runtime) => runtime.block_on(self.exchange_findings(self.reached_peers(), false)),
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
        assert!(!data.path().join("backup/c").exists());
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
        assert_eq!(findings.read("a-1"), Some(5));
    }
}
