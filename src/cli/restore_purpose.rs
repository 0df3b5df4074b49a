//! The questions of `holdfast restore`: what the restore is for, and whether to take a node out of its pair or cluster. A script is
//! never asked.

use std::io::{self, IsTerminal as _, Write as _};
use std::path::Path;

use clap::Args;
use holdfast_backup::restore::Purpose;
use holdfast_base::ops::datadir::read_identity;
use holdfast_base::ops::restore_purpose::is_rehearsal;
use holdfast_core::rows::PairMemberKind;
use holdfast_replication::{SettingsCache, is_cluster_node};

use super::output::complain;
use super::pair::confirmed;
use super::{CliError, Output};

const QUESTION: &str = "\
What is this restore for?
  replace    The original server is gone, or stays off. This one takes over its
             backups, and sends email and webhook events.
  rehearsal  The original goes on. This one writes to no backup target, and
             sends nothing.
";

/// The answers that can be given as flags.
#[derive(Clone, Debug, Args)]
pub(super) struct Answers {
    /// Restore a copy that writes to no backup target and contacts no peer, site, mail server or webhook
    #[arg(long, conflicts_with_all = ["replace_original", "live", "list"])]
    rehearsal: bool,
    /// The restored server replaces the original, and continues its backups
    #[arg(long, conflicts_with_all = ["live", "list"])]
    replace_original: bool,
    /// With --force on a node of a pair or cluster: do not ask for confirmation
    #[arg(long, requires = "force")]
    yes: bool,
}

impl Answers {
    /// The purpose that the flags give.
    pub(super) fn purpose(&self) -> Option<Purpose> {
        self.rehearsal.then_some(Purpose::Rehearsal).or(self.replace_original.then_some(Purpose::Replacement))
    }

    /// Asks what the flags leave open about a restore into `data`, and says what `force` causes there.
    pub(super) fn complete(&self, data: &Path, force: bool, output: &Output) -> Result<Option<Purpose>, CliError> {
        let may_ask = !output.is_json() && io::stdin().is_terminal() && io::stderr().is_terminal();
        let purpose = match self.purpose() {
            None if may_ask => ask_purpose().map_err(CliError::failed)?,
            given => given,
        };
        check_rehearsal(data, purpose)?;
        if let Some(warning) = split_warning(data).filter(|_| force) {
            complain(&format!("Warning: {warning}"));
            if may_ask && !self.yes && !confirmed("Restore this node?")? {
                return Err(CliError::failed("nothing was done"));
            }
        }
        Ok(purpose)
    }
}

/// `None`: the line was empty, or the input has ended.
fn ask_purpose() -> io::Result<Option<Purpose>> {
    let mut out = io::stderr().lock();
    write!(out, "{QUESTION}")?;
    loop {
        write!(out, "Type replace or rehearsal: ")?;
        out.flush()?;
        let mut answer = String::new();
        io::stdin().read_line(&mut answer)?;
        match answer.trim().to_lowercase().as_str() {
            "" => return Ok(None),
            "replace" => return Ok(Some(Purpose::Replacement)),
            "rehearsal" => return Ok(Some(Purpose::Rehearsal)),
            _ => {}
        }
    }
}

/// A rehearsal may take the place of another rehearsal, or of a server that was never set up.
pub(super) fn check_rehearsal(data: &Path, purpose: Option<Purpose>) -> Result<(), CliError> {
    let has_log = std::fs::read_dir(data.join("log")).is_ok_and(|mut entries| entries.next().is_some());
    let is_used = data.join("pair/settings.bin").exists() || (has_log && !data.join("setup-link.txt").exists());
    if purpose == Some(Purpose::Rehearsal) && is_used && !is_rehearsal(data) {
        return Err(CliError::failed(format!(
            "{} holds the data of a server, which a rehearsal never replaces (rehearsal_over_server); choose another directory with \
             --data",
            data.display()
        )));
    }
    Ok(())
}

/// Refuses to let a rehearsal become a member of a pair or cluster.
pub(super) fn refuse_in_rehearsal(data: &Path) -> Result<(), CliError> {
    if data.is_dir() && is_rehearsal(data) {
        return Err(CliError::failed("this data directory is a rehearsal (rehearsal); join with an empty one"));
    }
    Ok(())
}

/// What replacing the data directory `data` causes, if it belongs to a pair or cluster with other data nodes.
pub(super) fn split_warning(data: &Path) -> Option<String> {
    let own = u32::from(read_identity(data).ok()?.node);
    let settings = SettingsCache::open(&data.join("pair")).ok()?.latest();
    let others =
        settings.0.members.iter().filter(|member| member.number != own && member.kind() != PairMemberKind::Witness);
    let others = Vec::from_iter(others.map(|member| format!("node {} at {}", member.number, member.client_url)));
    let (group, back, repair) = match is_cluster_node(data) {
        true => (
            "cluster",
            "stop the other nodes first, and let them join again with empty data directories",
            "run `holdfast cluster replace` on another node, and join with an empty data directory",
        ),
        false => (
            "pair",
            "run `holdfast pair restore` on the running active node",
            "join it to the other node again with an empty data directory",
        ),
    };
    (!others.is_empty()).then(|| {
        format!(
            "this is node {own} of a {group} with {}. The restored server leaves the {group} and runs alone. If the rest of the {group} \
             still runs, both sides accept messages, and these can never be merged. To take everything back, {back}. \
             To repair only this node, do not restore: {repair}.",
            others.join(", ")
        )
    })
}
