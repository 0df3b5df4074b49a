//! `holdfast drill`: proves that a backup restores, on any machine.

use std::path::PathBuf;

use clap::Args;
use holdfast_backup::drill::{self, DrillOptions, DrillReport, LiveComparison};
use holdfast_backup::repository::Repository;
use holdfast_backup::restore::Progress;
use holdfast_backup::target::TargetError;
use holdfast_base::ops::durable_file::write_private;

use super::restore::{From, Said, blocking, refused, time};
use super::{CliError, Global, Output};

/// `holdfast drill`
#[derive(Clone, Debug, Args)]
#[command(after_help = "\
Restores the newest backup into a scratch directory exactly as a real restore
would, opens it, compares its state with the recorded state, and reports record
counts and duration. The scratch directory is then removed.

Exit code 0: the drill passed. 1: it failed; the report says why.

Examples:
  holdfast drill --from /mnt/usb/backups --key drill-key.txt
  holdfast drill --from /mnt/usb/backups --report drill.json --json
  holdfast drill --target-file store.toml --key drill-key.txt
      for S3, WebDAV or SFTP; see `holdfast restore --help` for the file format")]
pub struct DrillArgs {
    #[command(flatten)]
    from: From,
    /// The backup [default: the newest]
    #[arg(long, value_name = "NAME")]
    backup: Option<String>,
    /// The directory for the temporary restore [default: the system's temporary directory]
    #[arg(long, value_name = "DIR")]
    scratch: Option<PathBuf>,
    /// Also write the report to this file
    #[arg(long, value_name = "FILE")]
    report: Option<PathBuf>,
}

/// Runs it.
pub(crate) fn run(_global: &Global, args: &DrillArgs, output: &Output) -> Result<(), CliError> {
    let keys = args.from.keys()?;
    let scratch = args.scratch.clone().unwrap_or_else(std::env::temp_dir);
    let progress = Said::new();
    blocking(|cancel| {
        let options = DrillOptions {
            repository: args.from.repository()?,
            keys,
            signer: args.from.signer.clone(),
            backup: args.backup.clone(),
            // The temporary folder is shared, and another user cannot enter what this one leaves.
            scratch: scratch.join(format!("holdfast-drill-{}", rustix::process::geteuid().as_raw())),
        };
        let report = drill::run(&options, None, &|at: Progress| progress.say(at), cancel).map_err(|e| refused(&e))?;
        if let Some(path) = &args.report {
            let bytes = serde_json::to_vec_pretty(&report).map_err(CliError::failed)?;
            write_private(path, &bytes).map_err(|e| CliError::failed(format!("{}: {e}", path.display())))?;
        }
        let is_damaged = report
            .failure
            .as_ref()
            .is_some_and(|failure| holdfast_backup::restore::RestoreError::is_code_of_damage(&failure.code));
        let advice = if is_damaged { report_damage(&options.repository) + "\n" } else { String::new() };
        output.show(&report, &(text(&report) + &advice))?;
        if report.good { Ok(()) } else { Err(CliError::Reported) }
    })
}

/// For damage that the server has not been told of.
pub(super) const VERIFY_ADVICE: &str =
    "Run `holdfast backup verify TARGET` on the server, so that its next backup avoids the damaged files.";

/// Tells the server of damage that was found without it, and says what follows.
pub(super) fn report_damage(repository: &Repository) -> String {
    damage_advice(repository.note_damage())
}

/// What follows from the attempt to note damage on the target.
pub(super) fn damage_advice(noted: Result<(), TargetError>) -> String {
    match noted {
        Ok(()) => "The damage is noted on the target: the server raises an alarm, and its next backup avoids the damaged files.".to_owned(),
        Err(error) => format!("The damage cannot be noted on the target ({error}). {VERIFY_ADVICE}"),
    }
}

fn text(report: &DrillReport) -> String {
    if let Some(failure) = &report.failure {
        let backup =
            if report.backup.is_empty() { "The newest backup".to_owned() } else { format!("Backup {}", report.backup) };
        return format!("{backup} does NOT restore: {} ({})\n", failure.text, failure.code);
    }
    let counts = &report.counts;
    let live = match report.live {
        LiveComparison::Same | LiveComparison::SameLog => ", the same as on the running server",
        _ => "",
    };
    format!(
        "Backup {} restores: as of {} (record {}), signed by {}\n  {}, {}, {}, {} of {:.1} MB\n  \
         state hash {}{live}\n  {:.1} MB in {:.1} s\n",
        report.backup,
        time(report.at_ms),
        report.index,
        report.backup_signer,
        super::output::counted(counts.users, "user"),
        super::output::counted(counts.channels, "channel"),
        super::output::counted(counts.messages, "message"),
        super::output::counted(counts.blobs, "file"),
        counts.blob_bytes as f64 / 1e6,
        report.state_hash,
        report.bytes as f64 / 1e6,
        report.took_ms as f64 / 1e3
    )
}
