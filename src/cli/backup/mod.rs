//! `holdfast backup`: what concerns backups. Must never print a private key unless that is what was asked for.

mod drills;
mod follow;
pub(super) mod histories;
mod offline;
mod preview;
mod settings;
mod show;
mod target;

use std::path::PathBuf;

use clap::{Args, Subcommand};
use holdfast_backup::crypt::Identity;
use holdfast_backup::repository::Keep;
use hyper::Method;
use serde_json::{Value, json};

use super::admin_client::AdminClient;
use super::repository::{Place, text_of};
use super::{CliError, Global, Output};
use drills::{DrillArgs, DrillsArgs};
use histories::AcceptLossArgs;
use preview::{RetentionArgs, ScheduleArgs};
use settings::{KeepArgs, SetArgs};
use target::TargetArgs;

/// `holdfast backup …`
#[derive(Clone, Debug, Args)]
#[command(after_help = "\
Getting started:

  1. on another machine:  holdfast backup keygen --out backup-key.txt
  2. on the server:       holdfast backup target add usb --directory /mnt/usb
                          holdfast backup set --recipient age1... \\
                            --full 'weekly sun 02:00' --incremental hourly
  3. right away:          holdfast backup now
  4. regularly:           holdfast backup status

In a pair, the standby runs the backups: mount directories on both machines.")]
pub struct BackupArgs {
    /// What to do.
    #[command(subcommand)]
    pub command: BackupCommand,
}

/// The commands on backups.
#[derive(Clone, Debug, Subcommand)]
pub enum BackupCommand {
    /// Show which node runs backups, the contents of each target, the next runs and any problems
    Status,
    /// List current and past jobs on both nodes of a pair: backups, verifications, pruning, drills
    Jobs,
    /// Run a backup now and wait for it to finish
    #[command(after_help = "\
Examples:
  holdfast backup now                 incremental backup to all targets
  holdfast backup now --full usb      full backup to the target usb")]
    Now(NowArgs),
    /// List the backups on a target, or at any location without a server
    #[command(after_help = "\
Examples:
  holdfast backup list usb
  holdfast backup list --from /mnt/usb      needs no server or data directory
  holdfast backup list --target-file store.toml
      for S3, WebDAV or SFTP; see `holdfast restore --help` for the file format")]
    List(ListArgs),
    /// Verify backups by reading back every stored part
    #[command(after_help = "\
Checks the stored files, so no key is needed. Exits with code 1 on any error,
and lists each bad part with the backups that depend on it.

Examples:
  holdfast backup verify usb
  holdfast backup verify --from /mnt/usb --backup NAME
  holdfast backup verify --target-file store.toml")]
    Verify(VerifyArgs),
    /// Run a restore drill on the server: a test restore to a scratch directory
    #[command(after_help = "\
The signed report is stored on the target; `holdfast backup drills` shows it.
Encrypted backups need --key, or the key set in backup.drill_key. To run a drill
on another machine, use `holdfast drill`.

Examples:
  holdfast backup drill usb
  holdfast backup drill usb --backup NAME")]
    Drill(DrillArgs),
    /// List the restore drills of a target and export their reports
    #[command(after_help = "\
Reports that were modified, or signed with a different key than the backups,
are flagged and do not count.

Examples:
  holdfast backup drills usb
  holdfast backup drills usb --export drill.json       the newest report
  holdfast backup drills --from /mnt/usb --export drill.json --report NAME")]
    Drills(DrillsArgs),
    /// Delete the backups that the retention policy does not keep
    #[command(after_help = "\
Pinned backups, the newest backup that passed a drill, and backups with records
that the server lacks are always kept.
Nothing is deleted from an append-only target. If it was added with --keep-days,
the expired backups are listed, and the storage administrator deletes them on
the storage host or with separate credentials:

  holdfast backup prune --from /srv/chat --keep-days 90

Examples:
  holdfast backup prune --dry-run           show what would be deleted
  holdfast backup prune usb
  holdfast backup prune --from /mnt/usb --keep-last 3 --keep-monthly 12")]
    Prune(PruneArgs),
    /// Pin a backup so that it is never pruned
    Pin(PinArgs),
    /// Unpin a backup
    Unpin(PinArgs),
    /// Give up records that only backups have, or backups that have vanished, and end the alarm
    #[command(after_help = "\
The alarm names the history and the count. To bring the messages back first, use
`holdfast merge`. While a legal hold exists, the backups stay pinned.

Examples:
  holdfast backup accept-loss nas --history 3f9a1c20 --records 412
  holdfast backup accept-loss usb --vanished 31")]
    AcceptLoss(AcceptLossArgs),
    /// Confirm that this restored server replaces the original
    #[command(after_help = "\
Until then, it backs up into a history of its own and prunes no older backup,
and a restore prefers the original's backups if that server goes on.")]
    ConfirmReplacement,
    /// Cancel a queued or running job on this node
    Cancel(CancelArgs),
    /// Manage backup targets: add, list, test, remove
    Target(TargetArgs),
    /// Change the backup schedule, encryption and retention policy
    #[command(after_help = "\
CALENDAR is hourly, hourly :15, daily 02:00, weekly sun 02:00, monthly 1 02:00,
or a five-field cron expression, in the organisation's time zone. \"\" removes
the schedule.

Examples:
  holdfast backup set --full 'weekly sun 02:00' --incremental hourly
  holdfast backup set --recipient age1... --encrypted true
  holdfast backup set --keep-last 3 --keep-daily 7 --keep-monthly 12")]
    Set(Box<SetArgs>),
    /// Preview a schedule before setting it
    Schedule(ScheduleArgs),
    /// Preview a retention policy before setting it
    Retention(RetentionArgs),
    /// Pause automatic backups, indefinitely or for a number of hours
    Pause(PauseArgs),
    /// Resume automatic backups; missed runs are caught up once
    Resume,
    /// Generate a key pair for encrypted backups: the public key for the settings, the private key for restores
    #[command(after_help = "\
Run this on a machine other than the server, and keep the file in two places,
both off the server. Without it the backups cannot be read; anyone who has it
can read all of them. The file uses the age-keygen format, so age and rage can
read it too.

Examples:
  holdfast backup keygen --out backup-key.txt
  holdfast backup keygen --json")]
    Keygen(KeygenArgs),
}

/// `holdfast backup now`
#[derive(Clone, Debug, Args)]
pub struct NowArgs {
    /// The target [default: all enabled targets]
    pub target: Option<String>,
    /// Run a full backup instead of an incremental one
    #[arg(long)]
    pub full: bool,
    /// Do not wait for the backup to finish
    #[arg(long)]
    pub detach: bool,
}

/// `holdfast backup list`
#[derive(Clone, Debug, Args)]
pub struct ListArgs {
    /// The target [default: all]
    pub target: Option<String>,
    /// Where else than on a target of the server.
    #[command(flatten)]
    pub place: Place,
}

/// `holdfast backup verify`
#[derive(Clone, Debug, Args)]
pub struct VerifyArgs {
    /// The target [default: all enabled targets]
    pub target: Option<String>,
    /// Where else than on a target of the server.
    #[command(flatten)]
    pub place: Place,
    /// Only this backup and the backups it depends on
    #[arg(long, value_name = "NAME")]
    pub backup: Option<String>,
}

/// `holdfast backup prune`
#[derive(Clone, Debug, Args)]
pub struct PruneArgs {
    /// The target [default: all enabled targets]
    pub target: Option<String>,
    /// Where else than on a target of the server.
    #[command(flatten)]
    pub place: Place,
    /// Only show what would be deleted
    #[arg(long)]
    pub dry_run: bool,
    /// Keep all backups of this many days and those they depend on, instead of counts; only with --from or --target-file
    #[arg(long, value_name = "DAYS", conflicts_with_all = ["keep_last", "keep_hourly", "keep_daily", "keep_weekly", "keep_monthly"])]
    pub keep_days: Option<u32>,
    /// What stays; only with --from or --target-file: a server has its own settings.
    #[command(flatten)]
    pub keep: KeepArgs,
}

/// `holdfast backup pin|unpin`
#[derive(Clone, Debug, Args)]
pub struct PinArgs {
    /// The target
    pub target: String,
    /// The backup name, as shown by `holdfast backup list`
    pub backup: String,
}

/// `holdfast backup cancel`
#[derive(Clone, Debug, Args)]
pub struct CancelArgs {
    /// The job number on this node, as shown by `holdfast backup jobs`
    pub job: u64,
}

/// `holdfast backup pause`
#[derive(Clone, Debug, Args)]
pub struct PauseArgs {
    /// Pause for this many hours [default: until `holdfast backup resume`]
    #[arg(long, value_name = "HOURS")]
    pub hours: Option<u64>,
}

/// `holdfast backup keygen`
#[derive(Clone, Debug, Args)]
pub struct KeygenArgs {
    /// Write the private key to this new file, readable by its owner only [default: print it]
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
}

/// Asks the server.
fn ask(global: &Global, method: Method, (path, body): (&str, Option<&Value>)) -> Result<Value, CliError> {
    let path = format!("/admin/v1/backups{path}");
    Ok(AdminClient::new(&global.data).request_blocking(method, &path, body)?)
}

/// Runs it.
pub fn run(global: &Global, args: &BackupArgs, output: &Output) -> Result<(), CliError> {
    match &args.command {
        BackupCommand::Status => show::status(global, output),
        BackupCommand::Jobs => show::all_jobs(global, output),
        BackupCommand::Now(args) => {
            let work = json!({ "kind": "backup", "full": args.full });
            follow::run(global, (work, args.target.as_deref()), (args.detach, output))
        }
        BackupCommand::List(args) => match one_place(&args.place, args.target.as_deref())? {
            Some(place) => offline::list(place, output),
            None => show::list(global, args.target.as_deref(), output),
        },
        BackupCommand::Verify(args) => match one_place(&args.place, args.target.as_deref())? {
            Some(place) => offline::verify(place, args.backup.as_deref(), output),
            None => {
                let work = json!({ "kind": "verify", "backup": args.backup });
                follow::run(global, (work, args.target.as_deref()), (false, output))
            }
        },
        BackupCommand::Drill(args) => {
            let (work, key) =
                (json!({ "kind": "drill", "backup": args.backup }), args.key.as_deref().map(text_of).transpose()?);
            follow::run_with_key(global, (work, args.target.as_deref(), key), (args.detach, output))
        }
        BackupCommand::Drills(args) => drills::run(global, args, output),
        BackupCommand::Prune(args) => prune(global, args, output),
        BackupCommand::Pin(args) => pin(global, (args, true), output),
        BackupCommand::Unpin(args) => pin(global, (args, false), output),
        BackupCommand::AcceptLoss(args) => histories::accept_loss(global, args, output),
        BackupCommand::ConfirmReplacement => histories::confirm_replacement(global, output),
        BackupCommand::Cancel(args) => {
            let job = ask(global, Method::DELETE, (&format!("/jobs/{}/cancel", args.job), None))?;
            output.show(&job, &format!("Stopping job {}.", args.job))
        }
        BackupCommand::Target(args) => target::run(global, args, output),
        BackupCommand::Set(args) => settings::set(global, args, output),
        BackupCommand::Schedule(args) => preview::schedule(global, args, output),
        BackupCommand::Retention(args) => preview::kept(global, args, output),
        BackupCommand::Pause(args) => {
            let until_ms = args.hours.map(|hours| super::now_ms().saturating_add(hours.saturating_mul(3_600_000)));
            let settings = ask(global, Method::POST, ("/pause", Some(&json!({ "until_ms": until_ms }))))?;
            output.show(&settings, "Automatic backups are paused. Resume them with `holdfast backup resume`.")
        }
        BackupCommand::Resume => {
            let settings = ask(global, Method::POST, ("/resume", Some(&json!({}))))?;
            output.show(&settings, "Backups resumed. Missed backups run once.")
        }
        BackupCommand::Keygen(keygen_args) => keygen(keygen_args, output),
    }
}

/// The place that was named instead of a target of the server.
fn one_place<'a>(place: &'a Place, target: Option<&str>) -> Result<Option<&'a Place>, CliError> {
    match (place.is_given(), target) {
        (true, Some(_)) => {
            Err(CliError::usage("specify either a target of the server or a location with --from or --target-file"))
        }
        (given, _) => Ok(given.then_some(place)),
    }
}

fn prune(global: &Global, args: &PruneArgs, output: &Output) -> Result<(), CliError> {
    if let Some(place) = one_place(&args.place, args.target.as_deref())? {
        let keep = match args.keep_days {
            Some(days) => Keep::Days(days),
            None if args.keep.is_given() => Keep::Counts(args.keep.policy()),
            None => {
                return Err(CliError::usage("specify the retention: --keep-last, --keep-daily, ..., or --keep-days"));
            }
        };
        return offline::prune(place, (keep, args.dry_run), output);
    }
    if args.keep.is_given() || args.keep_days.is_some() {
        return Err(CliError::usage(
            "--keep-... goes with --from or --target-file; a server's retention is set by `holdfast backup set`",
        ));
    }
    let work = json!({ "kind": "prune", "dry_run": args.dry_run });
    follow::run(global, (work, args.target.as_deref()), (false, output))
}

fn pin(global: &Global, (args, pinned): (&PinArgs, bool), output: &Output) -> Result<(), CliError> {
    let method = if pinned { Method::PUT } else { Method::DELETE };
    let path = format!("/targets/{}/backups/{}/pin", args.target, args.backup);
    let answer = ask(global, method, (&path, None))?;
    let text =
        if pinned { "The backup is kept until it is unpinned." } else { "Retention rules apply to the backup again." };
    output.show(&answer, text)
}

pub(super) fn keygen(args: &KeygenArgs, output: &Output) -> Result<(), CliError> {
    let identity = Identity::generate();
    let created = jiff::Timestamp::now().strftime("%Y-%m-%dT%H:%M:%SZ").to_string();
    let public = identity.recipient().to_string();
    let Some(path) = &args.out else {
        let text = identity.to_file_text(&created);
        let key = text.lines().last().unwrap_or_default();
        return output.show(&json!({ "public_key": public, "created": created, "private_key": key }), &text);
    };
    identity.write_new(path, &created).map_err(CliError::failed)?;
    let text = format!("Public key: {public}\nThe private key is in {}. Keep it away from the server.", path.display());
    output.show(&json!({ "public_key": public, "created": created, "file": path }), &text)
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;

    #[derive(Parser)]
    struct Alone {
        #[command(flatten)]
        backup: BackupArgs,
    }

    #[test]
    fn the_command_line_is_understood_and_a_key_is_written_once() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("key.txt");
        let line = ["backup", "keygen", "--out", path.to_str().unwrap()];
        let args = Alone::try_parse_from(line).unwrap().backup;
        let global = Global { data: dir.path().to_owned(), json: false };
        run(&global, &args, &Output::new(false)).unwrap();
        let text = std::fs::read_to_string(&path).unwrap();
        let lines: Vec<&str> = text.lines().collect();
        assert!(lines[0].starts_with("# created: 2") && lines[1].starts_with("# public key: age1"), "{text}");
        assert!(lines[2].starts_with("AGE-SECRET-KEY-1") && lines.len() == 3, "{text}");
        let error = run(&global, &args, &Output::new(false)).unwrap_err();
        assert!(error.to_string().contains("never overwritten"), "{error}");
        assert_eq!(std::fs::read_to_string(&path).unwrap(), text);
    }
}
