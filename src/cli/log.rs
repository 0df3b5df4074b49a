//! `holdfast log`: reads the operation log without a server, or beside one; mends it for a server that does not start.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use holdfast_backup::restore::{self, Moment, RestoreOptions};
use holdfast_base::ops::datadir::DataDir;
use holdfast_base::ops::restore_purpose::is_rehearsal;
use holdfast_core::entry::{Entry, Origin};
use holdfast_replication::{Diagnosis, Loss, Place, Rebase};
use holdfast_store::node::Execution;
use holdfast_store::oplog::{self, Gap, Met, describe};
use serde_json::{Value, json};

use super::output::complain;
use super::pair::confirmed;
use super::restore::{From, Said, blocking, failed_reading};
use super::{CliError, Global, Output, as_owner};

/// `holdfast log …`
#[derive(Clone, Debug, Args)]
pub struct LogArgs {
    /// What to do with the log.
    #[command(subcommand)]
    pub command: LogCommand,
}

/// The commands on the operation log.
#[derive(Clone, Debug, Subcommand)]
pub enum LogCommand {
    /// Check every record of every segment: checksums, order, the hash chain
    #[command(after_help = "\
Exit code 0: the log is intact. 1: it is damaged; every damaged location is
listed. Works while the server is running.

Example:
  holdfast log verify --data /srv/holdfast")]
    Verify,
    /// Print the records of the log, one per line
    #[command(after_help = "\
Records contain message text: protect the output like the data itself.
If the log is damaged, a line lists the missing records, the dump continues,
and the exit code is 1.

Examples:
  holdfast log dump --data /srv/holdfast --from 1000 | head
  holdfast log dump --data /srv/holdfast --json | jq .kind")]
    Dump(DumpArgs),
    /// Repair a damaged or shortened log, so that the server can start
    #[command(after_help = "\
Use this when the log is damaged and no other node has the missing records.
Stop the server first. With --from or --target-file, it takes what it can from
a backup, and keeps all that the log has after it. It also rewrites a lost
node.toml.

Shows what will be lost and asks for confirmation. All records after the damage
are kept: the next start reapplies them and marks their messages as late.

If an intact state or snapshot has what the log has lost, nothing is discarded:
a new log begins after it, and the old one moves to quarantine/.

Examples:
  holdfast log mend --data /srv/holdfast
  holdfast log mend --data /srv/holdfast --from /mnt/usb/backups --key key.txt")]
    #[command(visible_alias = "repair")]
    Mend(Box<MendArgs>),
    /// Return to a quarantined state, and merge what was written since
    #[command(after_help = "\
For a single server whose log lost records that the state still had. Stop the
server first. Messages sent since are kept, and marked as late.

Example:
  holdfast log recover unmerged-state-840-65537 --data /srv/holdfast")]
    Recover {
        /// The directory that the alarm names
        directory: PathBuf,
        /// Do not ask for confirmation
        #[arg(long)]
        yes: bool,
    },
    /// Print the messages of a quarantined state, one per line
    #[command(after_help = "\
Works while the server is running. Protect the output like the data itself.

Example:
  holdfast log messages unmerged-state-840-65537 | sort | tail")]
    Messages {
        /// The directory that the alarm names
        directory: PathBuf,
    },
    /// Print the chain hash after a record, to compare it with a copy
    #[command(after_help = "\
The syslog export sends an index and its chain hash every minute (log.chain).
If the hash matches and `holdfast log verify` passes, no record up to that
index has been modified since.

Example:
  holdfast log chain 4720 --data /srv/holdfast")]
    Chain {
        /// The record's index
        index: u64,
    },
}

/// `holdfast log mend`
#[derive(Clone, Debug, Args)]
pub struct MendArgs {
    /// Do not ask for confirmation
    #[arg(long)]
    pub yes: bool,
    #[command(flatten)]
    from: From,
    /// With --from or --target-file: the backup to use [default: the newest]
    #[arg(long, value_name = "NAME")]
    backup: Option<String>,
}

/// `holdfast log dump`
#[derive(Clone, Debug, Args)]
pub struct DumpArgs {
    /// The first index to print [default: the oldest available]
    #[arg(long, value_name = "N")]
    pub from: Option<u64>,
}

/// Runs it.
pub(crate) fn run(global: &Global, args: &LogArgs, output: &Output) -> Result<(), CliError> {
    let dir = global.data.join("log");
    let needs_log = matches!(args.command, LogCommand::Verify | LogCommand::Dump(_) | LogCommand::Chain { .. });
    if !dir.is_dir() && (needs_log || !["state", "snapshots"].iter().any(|name| global.data.join(name).is_dir())) {
        return Err(CliError::failed(format!("there is no log in {}; check --data", global.data.display())));
    }
    match &args.command {
        LogCommand::Verify => verify(&dir, output),
        LogCommand::Dump(dump_args) => dump(&dir, dump_args.from.unwrap_or(0), output),
        LogCommand::Mend(mend_args) => mend(global, mend_args, output),
        LogCommand::Recover { directory, yes } => recover(global, directory, *yes, output),
        LogCommand::Messages { directory } => super::log_messages::run(global, directory, output),
        LogCommand::Chain { index } => chain(&dir, *index, output),
    }
}

/// The place of a stopped node.
pub(super) fn place_of(dir: &DataDir) -> Result<Place, CliError> {
    let identity = dir.identity();
    Ok(Place {
        data: dir.root().to_owned(),
        cluster: identity.cluster_id_bytes().map_err(CliError::failed)?,
        origin: Origin { site: identity.site, node: identity.node },
        execution: Execution::Threads,
    })
}

fn mend(global: &Global, args: &MendArgs, output: &Output) -> Result<(), CliError> {
    as_owner(&global.data)?;
    if holdfast_replication::restore_identity(&global.data).map_err(CliError::failed)? {
        complain(&"node.toml was rewritten from the log.");
    }
    let (dir, _lock) = DataDir::open_locked(&global.data).map_err(CliError::failed)?;
    let place = place_of(&dir)?;
    if args.from.place.is_given() {
        fetch_snapshot(&place, args)?;
    }
    let diagnosis = Diagnosis::of(&place).map_err(CliError::failed)?;
    if let Diagnosis::Rebase(plan) = &diagnosis {
        return rebase(&place, plan, args.yes, output);
    }
    let Some(loss) = Loss::of(&place).map_err(CliError::failed)? else {
        if let Diagnosis::Refuses(why) = diagnosis {
            return Err(CliError::failed(format!(
                "this log cannot be repaired. Keep this data directory, and restore a backup or join the other nodes with an empty \
                 one. The cause: {why}"
            )));
        }
        let text = "No repair is needed: the state already includes every damaged record. Start the server.";
        return output.show(&json!({ "lost": [], "kept": 0 }), text);
    };
    let mut text = "These records are permanently lost:\n\n".to_owned();
    loss.gaps.iter().for_each(|gap| text.push_str(&format!("  {gap}\n")));
    text.push_str(&format!("\n{} later records are kept and will be reapplied at the next start.", loss.kept));
    text.push_str(
        "\n\nMessages sent after the damage cannot be identified by their numbers. They return as first sent, even if they were edited \
         or deleted since, without reactions or forwards, and replies to them go to the channel. Messages in a channel or thread whose \
         creation is lost do not return. If a backup has these records, add --from.",
    );
    if loss.has_other {
        text.push_str(
            "\n\nTHIS NODE BELONGS TO A PAIR OR CLUSTER. Another node probably has everything: start that one instead, and continue here only if it is permanently lost.",
        );
    }
    if !args.yes && !confirmed(&format!("{text}\n\nDiscard the lost records?"))? {
        return Err(CliError::failed("nothing was done"));
    }
    loss.accept(&place).map_err(CliError::failed)?;
    let lost: Vec<Value> = loss.gaps.iter().map(gap_json).collect();
    output.show(&json!({ "lost": lost, "kept": loss.kept }), &format!("{text}\n\nNow start the server."))
}

/// Gives the stopped node the state at the end of a backup as a snapshot.
fn fetch_snapshot(place: &Place, args: &MendArgs) -> Result<(), CliError> {
    let progress = Said::new();
    blocking(|cancel| {
        let options = RestoreOptions {
            repository: args.from.repository()?,
            keys: args.from.keys()?,
            signer: args.from.signer.clone(),
            moment: args.backup.clone().map_or(Moment::Latest, Moment::Backup),
            destination: place.data.clone(),
            force: false,
            skip_damaged_files: false,
            in_use: None,
        };
        let fetched =
            restore::fetch_snapshot(&options, (place.cluster, place.origin.site), &|at| progress.say(at), cancel);
        let index = fetched.map_err(|error| failed_reading(&error, &options, is_rehearsal(&place.data)))?;
        complain(&format!("The backup has the records up to {index}."));
        Ok(())
    })
}

fn recover(global: &Global, directory: &std::path::Path, yes: bool, output: &Output) -> Result<(), CliError> {
    as_owner(&global.data)?;
    let (dir, _lock) = DataDir::open_locked(&global.data).map_err(CliError::failed)?;
    let place = place_of(&dir)?;
    rebase(&place, &Rebase::onto_quarantined(&place, directory).map_err(CliError::failed)?, yes, output)
}

fn rebase(place: &Place, plan: &Rebase, yes: bool, output: &Output) -> Result<(), CliError> {
    let (source, index, kept) = (plan.source(), plan.index(), plan.kept);
    let text = format!(
        "{} is intact and includes the records up to {index}. A new log begins after it; {kept} later records are kept. A node of a \
         pair or cluster receives anything newer from the others.",
        source.display()
    );
    if !yes && !confirmed(&format!("{text}\n\nReplace the log?"))? {
        return Err(CliError::failed("nothing was done"));
    }
    let old = plan.apply(place).map_err(CliError::failed)?;
    let text = format!("{text}\n\nThe old log is in {}. Now start the server, and make a full backup.", old.display());
    output.show(&json!({ "lost": [], "kept": kept, "continues_after": index, "old_log": old }), &text)
}

fn verify(dir: &std::path::Path, output: &Output) -> Result<(), CliError> {
    let mut progress = super::output::Progress::new();
    let report = oplog::verify(dir, &mut |at: oplog::Progress| {
        progress.say(&format!("{} of {} segments checked", at.segments_done, at.segments));
    })
    .map_err(CliError::failed)?;
    let finding = |finding: &oplog::Finding| json!({ "segment": finding.path, "offset": finding.offset, "index": finding.index, "what": finding.what });
    let last = report.last.as_ref();
    let chain = last.map(|last| data_encoding::HEXLOWER.encode(&last.chain));
    let torn = report.torn_tail.as_ref();
    let state = json!({
        "clean": report.is_clean(), "segments": report.segments, "frames": report.frames, "records": report.entries,
        "bytes": report.bytes, "first_index": report.first_index, "last_index": last.map(|last| last.index),
        "chain_hash": chain, "unfinished_tail_bytes": torn.map(|tail| tail.bytes),
        "findings": report.findings.iter().map(finding).collect::<Vec<_>>(),
    });
    let mut text = String::new();
    for damage in &report.findings {
        let place = format!("{} at byte {}, index {}", damage.path.display(), damage.offset, damage.index);
        text.push_str(&format!("DAMAGED  {place}: {}\n", damage.what));
    }
    if let Some(tail) = torn {
        text.push_str(&format!(
            "{} bytes of an unfinished write at the end: the next start truncates them\n",
            tail.bytes
        ));
    }
    text.push_str(&format!(
        "{}: {} records in {} segments, {} bytes, chain hash {}",
        if report.is_clean() { "The log is intact" } else { "The log is damaged" },
        report.entries,
        report.segments,
        report.bytes,
        chain.as_deref().unwrap_or("unknown"),
    ));
    if !report.is_clean() {
        text.push_str(
            "\n`holdfast log dump` prints all records that can still be read. In a pair, the damaged node resyncs from the active node automatically once it is the standby; in a cluster, from the other nodes. A single node keeps running as long as its state includes the missing records: \
             make a full backup now (`holdfast backup now --full`), or restore one (`holdfast restore`).",
        );
    }
    output.show(&state, &text)?;
    if report.is_clean() { Ok(()) } else { Err(CliError::Reported) }
}

fn chain(dir: &std::path::Path, index: u64, output: &Output) -> Result<(), CliError> {
    let absent =
        || format!("record {index} is not in the log, or follows a damaged record; see `holdfast log verify --json`");
    let hash =
        oplog::chain_hash_after(dir, index).map_err(CliError::failed)?.ok_or_else(|| CliError::failed(absent()))?;
    let chain = data_encoding::HEXLOWER.encode(&hash);
    output.show(&json!({ "index": index, "chain": chain }), &chain)
}

fn dump(dir: &std::path::Path, from: u64, output: &Output) -> Result<(), CliError> {
    let mut whole = true;
    for met in oplog::survivors(dir, from).map_err(CliError::failed)? {
        let text = match met.map_err(CliError::failed)? {
            Met::Record(entry) if output.is_json() => describe(&entry).to_string(),
            Met::Record(entry) => line(&entry),
            Met::Missing(gap) => {
                whole = false;
                missing(&gap, output.is_json())
            }
        };
        if !output.line(&text)? {
            return Ok(()); // the reader has seen enough
        }
    }
    if whole { Ok(()) } else { Err(CliError::Reported) }
}

/// What stands in the place of records that cannot be read any more.
fn missing(gap: &Gap, json: bool) -> String {
    if !json {
        return format!("DAMAGED  {gap}");
    }
    json!({ "missing": gap_json(gap) }).to_string()
}

fn gap_json(gap: &Gap) -> Value {
    json!({ "first": gap.first, "records": gap.records(), "segment": gap.path, "offset": gap.offset, "what": gap.what })
}

/// A record as a line.
fn line(entry: &Entry) -> String {
    let at = i64::try_from(entry.unix_ms()).ok().and_then(|ms| jiff::Timestamp::from_millisecond(ms).ok());
    let at = at.map_or_else(|| entry.unix_ms().to_string(), |at| at.to_string());
    let described = describe(entry);
    let payload = match (entry.erased, &described["payload"]) {
        (true, _) => "erased".to_owned(),
        (false, Value::Null) => String::new(),
        (false, payload) => payload["command"].as_str().map_or_else(|| payload.to_string(), str::to_owned),
    };
    let kind = described["kind"].as_str().unwrap_or_default().to_owned();
    format!("{} {at} epoch={} {kind} {payload}", entry.index, entry.epoch >> 16)
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;

    #[derive(Parser)]
    struct Alone {
        #[command(flatten)]
        log: LogArgs,
    }

    #[test]
    fn the_command_line_is_understood() {
        let parse = |line: &str| Alone::try_parse_from(line.split(' ')).map(|alone| alone.log.command);
        assert!(matches!(parse("log verify").unwrap(), LogCommand::Verify));
        assert!(matches!(parse("log dump --from 7").unwrap(), LogCommand::Dump(DumpArgs { from: Some(7) })));
        assert!(matches!(parse("log dump").unwrap(), LogCommand::Dump(DumpArgs { from: None })));
        parse("log dump --from -1").unwrap_err();
        assert!(matches!(parse("log mend --yes").unwrap(), LogCommand::Mend(args) if args.yes));
    }
}
