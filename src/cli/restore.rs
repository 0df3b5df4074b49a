//! `holdfast restore`: a data directory out of a backup. `holdfast drill` proves beforehand that it would work.

use std::path::{Path, PathBuf};
use std::time::Instant;

use clap::Args;
use holdfast_admin::update::{SERVICE_HOME, service_data};
use holdfast_backup::crypt::{Identity, read_identities};
use holdfast_backup::manifest::{BackupKind, Manifest};
use holdfast_backup::repository::Repository;
use holdfast_backup::restore::later::Location;
use holdfast_backup::restore::{
    self, Catalogue, Choices, Moment, Purpose, RestoreError, RestoreOptions, RestorePreview, RestoreReport, Stage,
};
use holdfast_backup::service::HistorySummary;
use holdfast_base::input::time::{machine_zone, moment, shown};
use holdfast_base::ops::owner::Owner;
use holdfast_base::ops::startup;
use holdfast_core::command::RestoreTask;
use hyper::Method;
use parking_lot::Mutex;
use serde_json::json;
use tokio_util::sync::CancellationToken;

use super::admin_client::AdminClient;
use super::drill::{VERIFY_ADVICE, damage_advice};
use super::output::Progress;
use super::repository::{Place, TARGET_FILE_HELP, text_of};
use super::restore_purpose::{Answers, check_rehearsal, split_warning};
use super::{CliError, Global, Output};
use crate::limits;

/// Where the backups are, and what reads them.
#[derive(Clone, Debug, Args)]
pub(crate) struct From {
    /// The repository.
    #[command(flatten)]
    pub place: Place,
    /// File with the private key, for an encrypted backup
    #[arg(long, value_name = "FILE")]
    pub key: Option<PathBuf>,
    /// Accept only backups signed by this key, as `holdfast backup list` prints it
    #[arg(long, value_name = "FINGERPRINT")]
    pub signer: Option<String>,
    /// Use only this history, if the repository has several; `holdfast restore --list` shows them
    #[arg(long, value_name = "ID")]
    pub history: Option<String>,
}

impl From {
    /// The repository. Called within a tokio runtime.
    pub(super) fn repository(&self) -> Result<Repository, CliError> {
        Ok(self.repository_for(&Moment::Latest)?.0)
    }

    fn repository_for(&self, moment: &Moment) -> Result<(Repository, Location), CliError> {
        let (target, location) = self.place.locate(moment)?;
        // Nothing is ever deleted through it.
        Ok((Repository::new(target, true).in_history(self.history.clone()), location))
    }

    /// The private keys.
    pub(super) fn keys(&self) -> Result<Vec<Identity>, CliError> {
        self.key.as_deref().map_or(Ok(Vec::new()), |path| read_identities(path).map_err(|e| failed(e.code(), &e, "")))
    }
}

const EXAMPLES: &str = "\
Restores a data directory from a backup, as of the newest backup or any earlier
point in time. Everything is verified first: if a part is missing, damaged or
from another backup, it is reported and the destination is left unchanged. The
new directory is moved into place atomically at the end.

After a restore, all users are signed out and the server runs as a single node.
To take a running pair back, use `holdfast pair restore` instead.

On a terminal, it asks whether the restored server replaces the original or is
a rehearsal, unless --replace-original or --rehearsal is given.

Examples:
  holdfast restore --from /mnt/usb/backups --list
      list the backups, their histories and the times that can be restored
  holdfast restore --from /mnt/usb/backups --data /srv/holdfast --dry-run
      show what would be restored and how long it would take
  holdfast restore --from /mnt/usb/backups --data /srv/holdfast --key key.txt
      restore the newest backup
  holdfast restore --from /mnt/usb/backups --data /srv/holdfast \\
      --to-time \"2026-11-21 14:05\"
      restore to that point in time
  holdfast restore --from /mnt/usb/backups --data /srv/holdfast --files-later
      let users chat before the files are back
  holdfast restore --target-file store.toml --data /srv/holdfast --key key.txt
      restore from S3, WebDAV or SFTP on a new machine
  holdfast restore --from /mnt/usb/backups --data /srv/rehearsal --rehearsal
      restore a copy that is safe to run beside the original
  holdfast serve --data /srv/holdfast
      then start the server
  holdfast restore --from /mnt/usb/backups --data /srv/holdfast --live \\
      --channel 7238461 --to-time 2026-11-21T14:05:00Z
      restore one channel's deleted messages into the running server
";

/// `holdfast restore`
#[derive(Clone, Debug, Args)]
#[command(after_help = format!("{EXAMPLES}\nFor the --target-file format, see holdfast restore --help"))]
#[command(after_long_help = format!("{EXAMPLES}\n{TARGET_FILE_HELP}"))]
pub struct RestoreArgs {
    #[command(flatten)]
    from: From,
    /// Restore to this point in time: "2026-11-21 14:05", in this machine's time zone or followed by UTC or +08:00
    #[arg(long, value_name = "TIME", value_parser = moment, conflicts_with_all = ["to_index", "backup"])]
    to_time: Option<jiff::Timestamp>,
    /// Restore up to this log index
    #[arg(long, value_name = "N", conflicts_with = "backup")]
    to_index: Option<u64>,
    /// Restore to the end of this backup
    #[arg(long, value_name = "NAME")]
    backup: Option<String>,
    /// Show what would be restored, without changing anything
    #[arg(long)]
    dry_run: bool,
    /// List the backups, without changing anything
    #[arg(long, conflicts_with = "dry_run")]
    list: bool,
    /// Move the existing contents of the data directory aside (never deletes them)
    #[arg(long, conflicts_with = "live")]
    force: bool,
    #[command(flatten)]
    answers: Answers,
    /// Skip and list files that are missing or damaged in the backup
    #[arg(long, conflicts_with = "live")]
    skip_damaged_files: bool,
    /// Restore the files later: the server starts without them and fetches them in the background
    #[arg(long, conflicts_with = "live")]
    files_later: bool,
    /// Restore deleted messages into the running server instead (--channel, --to-time)
    #[arg(long, requires_all = ["channel", "to_time"], conflicts_with = "list")]
    live: bool,
    /// With --live: a backup target of the server, instead of --from
    #[arg(long, value_name = "NAME", requires = "live")]
    target: Option<String>,
    /// With --live: the channel ID
    #[arg(long, value_name = "ID", requires = "live")]
    channel: Option<u64>,
    /// With --live: only the message with this ID; can be repeated
    #[arg(long, value_name = "ID", requires = "live")]
    message: Vec<u64>,
    /// With --live: also overwrite messages that have newer text
    #[arg(long, requires = "live")]
    overwrite: bool,
}

impl RestoreArgs {
    fn moment(&self) -> Moment {
        match (&self.backup, self.to_index, self.to_time) {
            (Some(name), ..) => Moment::Backup(name.clone()),
            (_, Some(index), _) => Moment::Index(index),
            (_, _, Some(at)) => Moment::Time(u64::try_from(at.as_millisecond()).unwrap_or(0)),
            _ => Moment::Latest,
        }
    }
}

/// Runs it.
pub(crate) fn run(global: &Global, args: &RestoreArgs, output: &Output) -> Result<(), CliError> {
    if args.live {
        return live(global, args, output);
    }
    let keys = args.from.keys()?;
    // A link to the data directory stays; what it points to is replaced.
    let linked = global.data.is_symlink().then(|| global.data.canonicalize().ok()).flatten();
    let prepare = move |repository: Repository| RestoreOptions {
        repository,
        keys: keys.clone(),
        signer: args.from.signer.clone(),
        moment: args.moment(),
        destination: linked.clone().unwrap_or_else(|| global.data.clone()),
        force: args.force,
        skip_damaged_files: args.skip_damaged_files,
        in_use: None,
    };
    let acts = !args.list && !args.dry_run;
    let purpose = if acts { args.answers.complete(&global.data, args.force, output)? } else { args.answers.purpose() };
    let progress = Said::new();
    blocking(|cancel| {
        let (repository, location) = args.from.repository_for(&args.moment())?;
        let options = prepare(repository);
        if args.list {
            return list(&options, output);
        }
        let tell = |at: restore::Progress| progress.say(at);
        let failed = |error| failed_reading(&error, &options, purpose == Some(Purpose::Rehearsal));
        if args.dry_run {
            let mut preview = restore::preview(&options, &tell, cancel).map_err(failed)?;
            preview.warnings.extend(split_warning(&global.data));
            output.show(&preview, &preview_text(&preview))?;
            check_rehearsal(&global.data, purpose)?;
            // What is in the way of the restore is in the way of the dry run, but only after it has said all it knows.
            return restore::check_place(&options, &preview).map_err(|e| refused(&e));
        }
        // The new directory takes the place of the one that was made for the service.
        let is_of_service = global.data == service_data(Path::new("/"));
        let of_service = || is_of_service.then(|| Owner::other_than_root(Path::new(SERVICE_HOME))).flatten();
        let owner = Owner::other_than_root(&global.data).or_else(of_service);
        let choices = Choices { purpose, files_later: args.files_later.then_some(location) };
        let report = restore::restore_for(&options, &choices, &tell, cancel).map_err(failed)?;
        if let Some(owner) = owner {
            owner.give(&options.destination).map_err(CliError::failed)?;
        }
        output.show(&report, &report_text(&report, &options, purpose))
    })
}

/// Runs blocking work within a runtime; Ctrl-C and SIGTERM cancel it.
pub(super) fn blocking(work: impl FnOnce(&CancellationToken) -> Result<(), CliError>) -> Result<(), CliError> {
    let runtime =
        tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build().map_err(CliError::failed)?;
    let cancel = CancellationToken::new();
    let asked = cancel.clone();
    let _entered = runtime.enter();
    let mut terminate =
        tokio::signal::unix::signal(tokio::signal::unix::SignalKind::terminate()).map_err(CliError::failed)?;
    runtime.spawn(async move {
        tokio::select! {
            _ = terminate.recv() => {}
            _ = tokio::signal::ctrl_c() => {}
        }
        asked.cancel();
    });
    work(&cancel)
}

fn failed(code: &str, error: &dyn std::fmt::Display, hint: &str) -> CliError {
    let hint = if hint.is_empty() { String::new() } else { format!("; {hint}") };
    CliError::failed(format!("{error} ({code}){hint}"))
}

/// A refusal with its code and what to do.
pub(super) fn refused(error: &RestoreError) -> CliError {
    failed(error.code(), error, error.hint())
}

/// As [`refused`], and tells the server of damage. A rehearsal writes to no target.
pub(super) fn failed_reading(error: &RestoreError, options: &RestoreOptions, is_rehearsal: bool) -> CliError {
    if !error.is_damage() {
        return refused(error);
    }
    let advice = match (!is_rehearsal).then(|| options.repository.note_damage()) {
        None => VERIFY_ADVICE.to_owned(),
        Some(Err(_)) if super::as_owner(&options.destination).is_ok() && restore::record_damage(options) => {
            "The target cannot be written, so the damage is recorded in the data directory for its next backup. If another node \
             makes the backups meanwhile, run `holdfast backup verify TARGET` there."
                .to_owned()
        }
        Some(noted) => damage_advice(noted),
    };
    failed(error.code(), error, &format!("{}. {advice}", error.hint()))
}

/// Progress lines with the speed so far.
pub(super) struct Said {
    /// With the stage that was told last.
    lines: Mutex<(Progress, Stage)>,
    started: Instant,
}

impl Said {
    pub(super) fn new() -> Self {
        Self { lines: Mutex::new((Progress::new(), Stage::default())), started: Instant::now() }
    }

    pub(super) fn say(&self, at: restore::Progress) {
        let text = match at.stage {
            Stage::Checking => "checking the backups".to_owned(),
            Stage::Reading => {
                let mb = |bytes: u64| bytes as f64 / 1e6;
                let speed = mb(at.bytes_done) / self.started.elapsed().as_secs_f64().max(0.001);
                format!("{:.0} of {:.0} MB read, {speed:.0} MB/s", mb(at.bytes_done), mb(at.bytes_total))
            }
            // This process opens no directory but the restored one.
            Stage::Opening => startup::current(Path::new("/"))
                .map_or_else(|| "applying the log and comparing".to_owned(), |progress| progress.to_string()),
            Stage::Placing => "moving the directory into place".to_owned(),
        };
        let (lines, stage) = &mut *self.lines.lock();
        if std::mem::replace(stage, at.stage) == at.stage { lines.say(&text) } else { lines.say_next(&text) }
    }
}

/// A time as people read it, in a form that `--to-time` takes; a dash when there is none.
pub(super) fn time(at_ms: u64) -> String {
    let at = i64::try_from(at_ms).ok().filter(|ms| *ms > 0).and_then(|ms| jiff::Timestamp::from_millisecond(ms).ok());
    at.map_or_else(|| "-".to_owned(), |at| shown(at, &machine_zone()))
}

/// Asks the running server to put texts back, and waits for it.
fn live(global: &Global, args: &RestoreArgs, output: &Output) -> Result<(), CliError> {
    let directory = match (&args.from.place.from, &args.target) {
        (Some(dir), None) => {
            let real = dir.canonicalize();
            Some(real.map_err(|e| CliError::failed(format!("{}: {e}", dir.display())))?)
        }
        (None, Some(_)) if args.from.place.target_file.is_none() => None,
        _ => {
            return Err(CliError::usage(
                "--live reads a directory of the server (--from DIR) or one of its targets (--target NAME)",
            ));
        }
    };
    let Moment::Time(as_of_ms) = args.moment() else { return Err(CliError::usage("--live needs --to-time")) };
    let ids: Vec<String> = args.message.iter().map(u64::to_string).collect();
    let body = json!({
        "directory": directory, "target": args.target, "key": args.from.key.as_deref().map(text_of).transpose()?, "signer": args.from.signer,
        "history": args.from.history,
        "channel_id": args.channel.unwrap_or(0).to_string(), "as_of_ms": as_of_ms,
        "message_ids": (!ids.is_empty()).then_some(ids), "overwrite": args.overwrite, "dry_run": args.dry_run,
    });
    let (client, path) = (AdminClient::new(&global.data), "/admin/v1/restore/messages");
    let mut job = client.request_blocking(Method::POST, path, Some(&body))?;
    let progress = Said::new();
    while job["state"] == "running" {
        let number = |key: &str| job[key].as_u64().unwrap_or(0);
        let stage = serde_json::from_value(job["stage"].clone()).unwrap_or_default();
        progress.say(restore::Progress { stage, bytes_done: number("bytes_done"), bytes_total: number("bytes_total") });
        std::thread::park_timeout(std::time::Duration::from_millis(limits::RESTORE_LOOK_MS));
        job = client.request_blocking(Method::GET, path, None)?;
    }
    if let Some(failure) = job["failure"].as_object() {
        let text = |key: &str| failure.get(key).and_then(serde_json::Value::as_str).unwrap_or_default();
        return Err(failed(text("code"), &text("text"), text("hint")));
    }
    let report = &job["report"];
    let mut shown = format!(
        "{} {} of {} messages as of {} (backup {})\n  {} unchanged, {} keep a newer edit, {} not found\n",
        if args.dry_run { "Would restore" } else { "Restored" },
        report["restored"],
        report["found"],
        time(report["at_ms"].as_u64().unwrap_or(0)),
        report["backup"].as_str().unwrap_or_default(),
        report["unchanged"],
        report["kept"],
        report["missing"]
    );
    for problem in report["problems"].as_array().into_iter().flatten() {
        let text = |key: &str| problem[key].as_str().unwrap_or_default();
        let outcome = if problem["restored"] == true { "is only partly restorable" } else { "cannot be restored" };
        shown.push_str(&format!("  message {} {outcome}: {}\n", text("message_id"), text("detail")));
    }
    output.show(report, &shown)
}

fn list(options: &RestoreOptions, output: &Output) -> Result<(), CliError> {
    let mut catalogue =
        Catalogue::list(options.repository.place(), options.signer.as_deref()).map_err(|e| refused(&e))?;
    let (mut rows, mut all) =
        (vec![["name", "kind", "until record", "until", "stored", "history"].map(str::to_owned).to_vec()], Vec::new());
    for name in catalogue.names().to_vec() {
        let contents = catalogue.contents();
        let history = contents.find(&name).and_then(|at| Some(contents.histories.of_backup(at)?.id.clone()));
        let found = catalogue.manifest(&name).map(|(manifest, _)| manifest);
        let kind = |manifest: &Manifest| if manifest.kind == BackupKind::Full { "full" } else { "incremental" };
        match found {
            Ok(manifest) => {
                rows.push(vec![
                    name.clone(),
                    kind(manifest).to_owned(),
                    manifest.until.index.to_string(),
                    // Whoever asks for this second gets all of it.
                    time(manifest.last_ms().next_multiple_of(1_000)),
                    format!("{:.1} MB", manifest.stored_bytes as f64 / 1e6),
                    history.clone().unwrap_or_default(),
                ]);
                if let (count @ 1.., Some(row)) = (manifest.files_missing(), rows.last_mut()) {
                    row.push(format!("lacks {}", super::output::counted(count, "file")));
                }
                all.push(json!({
                    "name": name, "kind": manifest.kind, "until_index": manifest.until.index,
                    "until_ms": manifest.last_ms(), "stored_bytes": manifest.stored_bytes,
                    "encrypted": manifest.is_encrypted(), "history": history, "files_missing": manifest.files_missing(),
                }));
            }
            Err(error) => {
                let what = if error.code() == "manifest_wrong_signer" { "other signer" } else { "DAMAGED" };
                rows.push(vec![name.clone(), what.to_owned(), error.to_string()]);
                all.push(json!({ "name": name, "error": { "code": error.code(), "text": error.to_string() } }));
            }
        }
    }
    let histories = HistorySummary::all(catalogue.contents());
    let text = super::output::table(&rows) + &super::backup::histories::history_table(&histories);
    output.show(&json!({ "backups": all, "histories": histories }), &text)
}

pub(super) fn preview_text(preview: &RestorePreview) -> String {
    let (counts, at) =
        (&preview.counts, preview.index.map_or_else(|| "the time given".to_owned(), |n| format!("record {n}")));
    let mut text = format!(
        "Would restore {:?} up to {at}, from backup {}\n  (of {}, on the full {}, signed by {})\n\n",
        preview.organisation,
        preview.backup,
        time(preview.until_ms),
        preview.full,
        preview.signer
    );
    text.push_str(&format!(
        "  {}, {}, {} in the snapshot; {} records of the log are applied to it\n  {} of \
         {:.1} MB\n  {:.1} MB to read{}\n",
        super::output::counted(counts.users, "user"),
        super::output::counted(counts.channels, "channel"),
        super::output::counted(counts.messages, "message"),
        preview.records,
        super::output::counted(counts.blobs, "file"),
        counts.blob_bytes as f64 / 1e6,
        preview.bytes as f64 / 1e6,
        if preview.encrypted { ", encrypted" } else { "" }
    ));
    match preview.estimate_ms {
        Some(ms) => text.push_str(&format!("  about {} s, based on the last drill\n", ms.div_ceil(1_000))),
        None => {
            text.push_str("  duration unknown: this target has no drill report yet for a backup of about this size\n")
        }
    }
    for warning in &preview.warnings {
        text.push_str(&format!("\nWarning: {warning}\n"));
    }
    text
}

pub(super) fn summary_text(report: &RestoreReport) -> String {
    let counts = &report.counts;
    let mut text = format!(
        "Restored {:?} as of {} (record {}) from backup {}, signed by {}\n  {}, {}, {}, {}\n  \
         {:.1} MB in {:.1} s; log and state are as recorded\n",
        report.organisation,
        time(report.at_ms),
        report.index,
        report.backup,
        report.signer,
        super::output::counted(counts.users, "user"),
        super::output::counted(counts.channels, "channel"),
        super::output::counted(counts.messages, "message"),
        super::output::counted(counts.blobs, "file"),
        report.bytes_read as f64 / 1e6,
        report.took_ms as f64 / 1e3
    );
    if let Some(aside) = &report.moved_aside {
        text.push_str(&format!("The previous data was moved to {}\n", aside.display()));
    }
    report.notes.iter().for_each(|note| text.push_str(&format!("{note}\n")));
    if report.files_missing > 0 {
        let files = super::output::counted(report.files_missing, "file");
        text.push_str(&format!("\nThe backup lacks {files} that messages refer to:\n"));
        report.missing_names.iter().for_each(|name| text.push_str(&format!("  {name}\n")));
    }
    text
}

fn report_text(report: &RestoreReport, options: &RestoreOptions, purpose: Option<Purpose>) -> String {
    let mut text = summary_text(report);
    text.push_str(&format!("\nStart the server:  holdfast serve --data {}\n", options.destination.display()));
    let is_rehearsal = purpose == Some(Purpose::Rehearsal);
    if report.site_paused && is_rehearsal {
        text.push_str("This is the rehearsal of one of several sites. Only owners can sign in.\n");
    } else if report.site_paused {
        text.push_str("This is one of several sites. Only owners can sign in until you run:  holdfast site resume\n");
    } else {
        text.push_str("All users must sign in again.\n");
    }
    text + &checklist_text(report, false)
}

pub(super) fn checklist_text(report: &RestoreReport, adds_standby: bool) -> String {
    let mut text = String::new();
    for task in report.checklist.iter().filter(|open| !adds_standby || open.task != RestoreTask::Standby) {
        if text.is_empty() {
            text.push_str("\nNot restored (the console's Overview has this checklist too):\n");
        }
        let names =
            task.names.iter().take(limits::FINDING_NAMES_MAX).map(String::as_str).collect::<Vec<_>>().join(", ");
        let names = if names.is_empty() { names } else { format!(" ({}: {names})", task.names.len()) };
        text.push_str(&format!("  - {}{names}\n", task.detail));
    }
    text
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;

    #[derive(Parser)]
    struct Alone {
        #[command(flatten)]
        restore: RestoreArgs,
    }

    fn parse(line: &str) -> Result<Moment, clap::Error> {
        Alone::try_parse_from(line.split(' ')).map(|alone| alone.restore.moment())
    }

    #[test]
    fn the_moment_is_understood() {
        assert_eq!(parse("restore --from /b").unwrap(), Moment::Latest);
        assert_eq!(parse("restore --from /b --to-index 7").unwrap(), Moment::Index(7));
        assert_eq!(parse("restore --from /b --backup x").unwrap(), Moment::Backup("x".to_owned()));
        let at = parse("restore --from /b --to-time 2026-11-21T14:05:00+08:00").unwrap();
        assert_eq!(at, Moment::Time(1_795_241_100_000));
        parse("restore --from /b --to-time 2026-11-21T14:05:00").unwrap();
        parse("restore --from /b --to-time yesterday").unwrap_err();
        parse("restore --from /b --to-index 7 --backup x").unwrap_err();
        let nowhere = Alone::try_parse_from(["restore"]).unwrap().restore;
        let refused = nowhere.from.repository().err().unwrap();
        assert!(refused.exit_code() == 2 && refused.to_string().contains("--from DIR"), "{refused}");
    }
}
