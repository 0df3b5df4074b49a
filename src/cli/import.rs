//! `holdfast import`: imports history into the running server.

mod report;
mod upload;

use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::{Args, Subcommand, ValueEnum};
use holdfast_transfer::import::{
    HistoryImportJob, HistoryImportOptions, HistoryImportStatus, ImportTask, JobState, MatchReason,
};
use hyper::Method;
use serde_json::json;

use super::Global;
use super::admin_client::AdminClient;
use super::output::{CliError, Output, Progress, complain, counted};
use super::pair::confirmed;

const IMPORT: &str = "/api/v1/admin/import";
const POLL: Duration = Duration::from_millis(200);

/// `holdfast import`
#[derive(Debug, Args)]
#[command(
    args_conflicts_with_subcommands = true,
    subcommand_negates_reqs = true,
    after_help = "\
Imported conversations are read-only until `holdfast import finish`. Until
then, newer exports add what has changed. Repeating a command resumes it.

Examples:
  holdfast import export.zip --dry-run          show counts, matches and losses
  holdfast import export.zip --accept username  use accounts of the same names
  holdfast import finish                        open the conversations"
)]
pub struct ImportArgs {
    #[command(subcommand)]
    command: Option<ImportCommand>,
    /// An export of Mattermost, Slack or Holdfast: a zip file, a folder or a .jsonl file
    #[arg(required = true)]
    file: Option<PathBuf>,
    /// Show what would be imported, and change nothing
    #[arg(long)]
    dry_run: bool,
    /// Confirm all suggested account matches of these kinds
    #[arg(long, value_name = "KIND", value_delimiter = ',')]
    accept: Vec<MatchKind>,
    /// Use an existing account for a person; repeatable
    #[arg(long = "match", value_name = "PERSON=ACCOUNT", value_parser = parse_match)]
    matches: Vec<(String, String)>,
    /// Reject a suggested match, and create an account; repeatable
    #[arg(long, value_name = "PERSON")]
    new_account: Vec<String>,
    /// Confirm that a channel continues the suggested one; repeatable
    #[arg(long, value_name = "CHANNEL")]
    same_channel: Vec<String>,
    /// Reject that suggestion, and create a channel; repeatable
    #[arg(long, value_name = "CHANNEL")]
    new_channel: Vec<String>,
    /// With several sites: the zone of the new accounts and channels
    #[arg(long)]
    zone: Option<String>,
    /// With several source servers of one kind: a name for this one
    #[arg(long, value_name = "NAME")]
    source: Option<String>,
    /// Treat this as the latest export, even if an earlier one had a newer message
    #[arg(long)]
    latest: bool,
    /// Declare the export complete: delete the imported messages and files that it lacks
    #[arg(long)]
    complete: bool,
    /// Keep the public channels of a closed team or workspace public; repeat it for each, also those of earlier runs
    #[arg(long, value_name = "TEAM")]
    public_team: Vec<String>,
    /// Do not ask for confirmation. This confirms no match
    #[arg(long)]
    yes: bool,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum MatchKind {
    /// The same username, and no different email address
    Username,
    /// Only the same email address, which users can enter themselves
    Email,
    /// The same username, but another email address
    DifferentEmail,
    /// The same messages as an account of an earlier run
    Messages,
}

#[derive(Debug, Subcommand)]
enum ImportCommand {
    /// Show the progress or the report of the latest run
    Status,
    /// Stop the running import; what it has imported stays
    Cancel,
    /// Delete the server's copy of the archive; what was imported stays
    Discard,
    /// Open the imported conversations for writing, and delete the server's copy of the archive
    Finish {
        /// Finish despite an incomplete run, an absent standby, or an import at another site
        #[arg(long)]
        force: bool,
        /// Do not ask for confirmation
        #[arg(long)]
        yes: bool,
    },
    /// List the accounts without a password, as CSV for `holdfast user import --new-passwords`
    Accounts {
        /// Also list the accounts whose initial password was never changed
        #[arg(long)]
        unused: bool,
    },
}

fn parse_match(text: &str) -> Result<(String, String), String> {
    let pair =
        text.rsplit_once(['=', '＝']).map(|(person, account)| (person.trim().to_owned(), account.trim().to_owned()));
    pair.filter(|(person, account)| !person.is_empty() && !account.is_empty())
        .ok_or_else(|| "expected PERSON=ACCOUNT".to_owned())
}

impl ImportArgs {
    fn options(&self, upload: String) -> HistoryImportOptions {
        let reason = |kind: &MatchKind| match kind {
            MatchKind::Username => MatchReason::Username,
            MatchKind::Messages => MatchReason::Messages,
            MatchKind::Email => MatchReason::Email,
            MatchKind::DifferentEmail => MatchReason::DifferentEmail,
        };
        let rejected = self.new_account.iter().map(|person| (person.clone(), String::new()));
        let decide = |ids: &[String], is_same| Vec::from_iter(ids.iter().map(|id| (id.clone(), is_same)));
        HistoryImportOptions {
            upload,
            dry_run: self.dry_run || !self.yes,
            latest: self.latest,
            complete: self.complete,
            public_teams: (!self.public_team.is_empty()).then(|| self.public_team.clone()),
            zone: self.zone.clone(),
            source: self.source.clone().unwrap_or_default(),
            accept: self.accept.iter().map(reason).collect(),
            accounts: self.matches.iter().cloned().chain(rejected).collect(),
            channels: decide(&self.same_channel, true).into_iter().chain(decide(&self.new_channel, false)).collect(),
        }
    }
}

/// Runs it.
pub(crate) fn run(global: &Global, args: &ImportArgs, output: &Output) -> Result<(), CliError> {
    let client = AdminClient::new(&global.data);
    match &args.command {
        None => return import(&client, args.file.as_deref().unwrap_or(Path::new("")), args, output),
        Some(ImportCommand::Accounts { unused }) => {
            return output.piece(&client.get_bytes_blocking(&format!("{IMPORT}/accounts?unused={unused}"))?).map(drop);
        }
        Some(ImportCommand::Finish { force, yes }) => finish(&client, *force, *yes)?,
        Some(ImportCommand::Discard) => {
            drop(client.request_blocking(Method::DELETE, &format!("{IMPORT}/upload"), None)?)
        }
        Some(ImportCommand::Cancel) => {
            client.request_blocking(Method::DELETE, &format!("{IMPORT}/job"), None)?;
            wait(&client, &status(&client)?)?;
        }
        Some(ImportCommand::Status) => {}
    }
    let status = status(&client)?;
    output.show(&status, &report::status(&status))
}

fn parse<T: serde::de::DeserializeOwned>(value: serde_json::Value) -> Result<T, CliError> {
    serde_json::from_value(value).map_err(CliError::failed)
}

fn status(client: &AdminClient) -> Result<HistoryImportStatus, CliError> {
    parse(client.request_blocking(Method::GET, IMPORT, None)?)
}

/// Shows the progress of a job until it ends.
fn wait(client: &AdminClient, started: &HistoryImportStatus) -> Result<HistoryImportJob, CliError> {
    let (mut progress, started_ms) = (Progress::new(), started.job.as_ref().map(|job| job.started_ms));
    let lost =
        |cause: &dyn std::fmt::Display| CliError::failed(format!("{cause}\n  hint: repeat this command to resume"));
    loop {
        let job = status(client).map_err(|error| lost(&error))?.job.filter(|job| Some(job.started_ms) == started_ms);
        let job =
            job.ok_or_else(|| lost(&"the job is gone: another node leads now, or another job has replaced it"))?;
        if job.state != JobState::Running {
            return Ok(job);
        }
        progress.say(&report::progress(&job));
        std::thread::park_timeout(POLL);
    }
}

fn require_done(job: &HistoryImportJob) -> Result<(), CliError> {
    if job.state == JobState::Done { Ok(()) } else { Err(CliError::failed(report::failure(job))) }
}

fn import(client: &AdminClient, file: &Path, args: &ImportArgs, output: &Output) -> Result<(), CliError> {
    let options = args.options(upload::upload(client, file)?);
    let run = |options: &HistoryImportOptions| {
        if !options.dry_run && !output.is_json() {
            complain(&"The import continues if this command is interrupted. `holdfast import cancel` stops it.");
        }
        wait(client, &parse(client.request_blocking(Method::POST, &format!("{IMPORT}/job"), Some(&json!(options)))?)?)
    };
    let mut job = run(&options)?;
    if let Some(preview) = job.report.as_ref().filter(|_| job.task == ImportTask::DryRun && !args.dry_run) {
        complain(&report::report(preview));
        if !preview.obstacles.is_empty() || !confirmed("An import cannot be undone. Import this?")? {
            return Err(CliError::failed("nothing was imported"));
        }
        job = run(&HistoryImportOptions { dry_run: false, ..options })?;
    }
    if let Some(report) = &job.report {
        let next = if report.is_preview { String::new() } else { report::next_step(&status(client)?) };
        output.show(&job, &(report::report(report) + &next))?;
    }
    require_done(&job)
}

fn finish(client: &AdminClient, force: bool, yes: bool) -> Result<(), CliError> {
    let before = status(client)?;
    let count = counted(before.read_only_channels, "conversation");
    let question = format!("Later runs can only append messages. Open {count} for writing?");
    if before.is_open && (force || before.finish_risk.is_none()) && !yes && !confirmed(&question)? {
        return Err(CliError::failed("nothing was done"));
    }
    let started = client.request_blocking(Method::POST, &format!("{IMPORT}/finish?force={force}"), None)?;
    require_done(&wait(client, &parse(started)?)?)
}
