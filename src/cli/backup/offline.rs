//! The same on a repository anywhere, without a server: on the machine where the disk was plugged in, or where the store can be
//! reached from.

use holdfast_backup::repository::{Contents, Keep, PruneOptions, Repository, signers};
use holdfast_backup::service::{HistorySummary, JobOutcome, Seen, SeenDrill, pruned, verified};
use holdfast_backup::target::Target;
use holdfast_backup::{Progress, Watch};
use jiff::tz::TimeZone;
use parking_lot::Mutex;
use serde_json::{Value, json};
use tokio_util::sync::CancellationToken;

use super::histories::history_table;
use super::show::listing;
use crate::cli::output::Progress as Said;
use crate::cli::repository::Place;
use crate::cli::{CliError, Output, now_ms};

/// Does something with the repository at `place`.
fn with_repository<T>(
    place: &Place,
    work: impl FnOnce(&Repository, Watch<'_>) -> Result<T, CliError>,
) -> Result<T, CliError> {
    with_target(place, |_| Ok(()), work)
}

/// The same, if its target passes `check`.
fn with_target<T>(
    place: &Place,
    check: impl FnOnce(&Target) -> Result<(), CliError>,
    work: impl FnOnce(&Repository, Watch<'_>) -> Result<T, CliError>,
) -> Result<T, CliError> {
    let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build();
    let runtime = runtime.map_err(CliError::failed)?;
    let _entered = runtime.enter();
    let target = place.open()?;
    check(&target)?;
    let repository = Repository::new(target, false);
    if repository.names().map_err(CliError::failed)?.is_empty() {
        return Err(CliError::failed(format!("there are no backups in {}", place.shown())));
    }
    let said = Mutex::new(Said::new());
    let progress = |now: &Progress| {
        let (done, total) = (now.bytes_done / 1_000_000, now.bytes_total / 1_000_000);
        said.lock().say(&format!("{:?}: {done} of {total} MB", now.phase));
    };
    let cancel = CancellationToken::new();
    work(&repository, Watch { progress: &progress, cancel: &cancel, pace: None })
}

pub(super) fn list(place: &Place, output: &Output) -> Result<(), CliError> {
    let contents =
        with_repository(place, |repository, _| Contents::read(repository.place()).map_err(CliError::failed))?;
    let backups: Vec<_> = Seen::all(&contents).into_iter().filter_map(|seen| serde_json::to_value(seen).ok()).collect();
    let histories = HistorySummary::all(&contents);
    let text = listing(&backups) + &history_table(&histories);
    output.show(&json!({ "place": place.shown(), "backups": backups, "histories": histories }), &text)
}

/// The drills there, the newest first; a report counts when the key signed it that signed backups there.
pub(super) fn drills(place: &Place) -> Result<Vec<Value>, CliError> {
    let (listed, drills) =
        with_repository(place, |repository, _| repository.list_with_drills(None).map_err(CliError::failed))?;
    let signers = signers(&listed);
    let seen = drills.iter().rev().map(|drill| serde_json::to_value(SeenDrill::new(drill, &signers)));
    seen.collect::<Result<_, _>>().map_err(CliError::failed)
}

/// The report of a drill, byte for byte.
pub(super) fn drill_report(place: &Place, name: &str) -> Result<Vec<u8>, CliError> {
    let read = with_repository(place, |repository, _| repository.drill_report(name).map_err(CliError::failed))?;
    read.ok_or_else(|| CliError::failed(format!("there is no report {name}")))
}

fn show(outcome: &JobOutcome, output: &Output) -> Result<(), CliError> {
    let lines: Vec<String> = outcome.lines.iter().map(|line| format!("  {line}\n")).collect();
    output.show(outcome, &format!("{}\n{}", outcome.text, lines.concat()))?;
    if outcome.code.is_some() { Err(CliError::Reported) } else { Ok(()) }
}

pub(super) fn verify(place: &Place, backup: Option<&str>, output: &Output) -> Result<(), CliError> {
    let names = backup.map(|name| vec![name.to_owned()]);
    let outcome = with_repository(place, |repository, watch| {
        let mut outcome = verified(&repository.verify(names.as_deref(), watch).map_err(CliError::failed)?);
        outcome.lines.extend(outcome.code.is_some().then(|| crate::cli::drill::report_damage(repository)));
        Ok(outcome)
    })?;
    show(&outcome, output)
}

pub(super) fn prune(place: &Place, (keep, dry_run): (Keep, bool), output: &Output) -> Result<(), CliError> {
    let zone = TimeZone::try_system().unwrap_or(TimeZone::UTC);
    let options = PruneOptions { keep, zone, now_ms: now_ms(), dry_run };
    let is_writable = |target: &Target| {
        let why = "older versions cannot be pruned: remove as_of and include_deleted from the target file";
        if target.reads_versions() { Err(CliError::usage(why)) } else { Ok(()) }
    };
    let report = with_target(place, is_writable, |repository, watch| {
        repository.prune(&options, watch).map_err(CliError::failed)
    })?;
    show(&pruned(&report), output)
}
