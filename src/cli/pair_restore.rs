//! `holdfast pair restore`: takes a whole pair back to a backup. The server restores; this leads through the steps, and keeps what
//! an interrupted run needs in a file.

use std::io::{self, IsTerminal as _};
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::Args;
use holdfast_admin::overview::shell_word;
use holdfast_backup::restore::desk::{JobState, RestoreJob};
use holdfast_backup::restore::{self, RestorePreview, RestoreReport};
use holdfast_base::clock::now_ms;
use holdfast_base::input::time::moment;
use holdfast_base::ops::durable_file::{remove_durably, write_private};
use holdfast_core::command::LEVEL;
use hyper::Method;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::admin_client::{AdminClient, AdminError};
use super::join::wait_for_answer;
use super::output::{Progress, complain};
use super::pair::confirmed;
use super::repository::text_of;
use super::restore::{Said, checklist_text, preview_text, summary_text};
use super::status::STATUS_PATH;
use super::{CliError, Global, Output, as_owner};
use crate::limits::RESTORE_LOOK_MS;

const RESTORE_PATH: &str = "/api/v1/admin/restore/server";
const PAIR_PATH: &str = "/api/v1/admin/pair";
const START_AGAIN: &str =
    "The restore of the pair was interrupted before it changed any data: run `holdfast pair restore` again.";
const INVITE_PATH: &str = "/api/v1/admin/pair/invitations";
const LOOK: Duration = Duration::from_millis(RESTORE_LOOK_MS);
const RESUME: &str = "Finish the restore of the pair: run `holdfast pair restore --resume`.";

#[derive(Clone, Debug, Args)]
#[command(after_help = "\
Run this on the active node, while the server runs. It shows what would be lost
and asks. Then it restores, removes the standby, restarts the server, and prints
one command for each other machine. The pair's settings are kept.

Until the restored data is complete and verified, users keep working and the
pair is unchanged. Both nodes move their present data aside; nothing is deleted.

Examples:
  holdfast pair restore --to-time \"2026-11-21 14:05\" --key key.txt
  holdfast pair restore --resume")]
pub(super) struct PairRestoreArgs {
    /// The backup target [default: the only one]
    #[arg(long, value_name = "NAME")]
    target: Option<String>,
    /// Restore to the end of this backup [default: the newest]
    #[arg(long, value_name = "NAME")]
    backup: Option<String>,
    /// Restore to this point in time: "2026-11-21 14:05", in this machine's time zone or followed by UTC or +08:00
    #[arg(long, value_name = "TIME", value_parser = moment, conflicts_with = "backup")]
    to_time: Option<jiff::Timestamp>,
    /// Use only this history, if the target has several; `holdfast backup list` shows them
    #[arg(long, value_name = "ID")]
    history: Option<String>,
    /// File with the private key, for an encrypted backup
    #[arg(long, value_name = "FILE")]
    key: Option<PathBuf>,
    /// Do not ask for confirmation
    #[arg(long)]
    yes: bool,
    /// Continue an interrupted run, or replace expired invitations
    #[arg(long, conflicts_with_all = ["target", "backup", "to_time", "history", "key"])]
    resume: bool,
}

#[derive(Deserialize)]
struct PairView {
    status: Status,
    settings: Option<Settings>,
}

#[derive(Deserialize)]
struct Status {
    member: u32,
    role: String,
    protected: bool,
    summary: String,
}

#[derive(Clone, Serialize, Deserialize)]
struct Settings {
    members: Vec<Member>,
    auto_promote: bool,
    reference: Option<String>,
    timings: serde_json::Map<String, Value>,
    level: u32,
    level_held: Option<u32>,
    virtual_ip: Option<String>,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
struct Member {
    kind: String,
    name: String,
    number: u32,
    fingerprint: String,
}

impl Member {
    fn is_witness(&self) -> bool {
        self.kind == "witness"
    }
}

impl PairView {
    fn read(client: &AdminClient) -> Result<Self, CliError> {
        call(client, Method::GET, PAIR_PATH, None)
    }

    fn others(&self) -> Vec<Member> {
        let members = self.settings.iter().flat_map(|settings| &settings.members);
        members.filter(|member| member.number != self.status.member).cloned().collect()
    }
}

/// The pair before the restore.
#[derive(Serialize, Deserialize)]
struct Plan {
    others: Vec<Member>,
    /// `None` once they are set again.
    settings: Option<Settings>,
}

/// Exists from the confirmation until a run sees all members back.
fn plan_file(data: &Path) -> PathBuf {
    data.join("run").join("pair-restore.json")
}

impl Plan {
    fn read(data: &Path) -> Result<Self, CliError> {
        let bytes = std::fs::read(plan_file(data)).map_err(|error| match error.kind() {
            io::ErrorKind::NotFound => CliError::failed("no restore of the pair is unfinished on this machine"),
            _ => CliError::failed(error),
        })?;
        serde_json::from_slice(&bytes).map_err(CliError::failed)
    }

    fn write(&self, data: &Path) -> Result<(), CliError> {
        write_private(&plan_file(data), &serde_json::to_vec(self).map_err(CliError::failed)?).map_err(CliError::failed)
    }

    /// Whether the server still is the member that it was. A restored one belongs to no pair, or has other certificates.
    fn is_unrestored(&self, pair: &PairView) -> bool {
        let own =
            pair.settings.iter().flat_map(|settings| &settings.members).find(|one| one.number == pair.status.member);
        self.settings.iter().any(|before| own.is_some_and(|own| before.members.contains(own)))
    }

    /// The former members whose place nobody has taken.
    fn missing(&self, pair: &PairView) -> Vec<&Member> {
        let present = pair.others();
        self.others.iter().filter(|old| present.iter().all(|member| member.kind != old.kind)).collect()
    }
}

fn call<T: DeserializeOwned>(
    client: &AdminClient,
    method: Method,
    path: &str,
    body: Option<&Value>,
) -> Result<T, CliError> {
    serde_json::from_value(client.request_blocking(method, path, body)?).map_err(CliError::failed)
}

/// What an unfinished run on the running server needs.
pub(super) fn next_step(client: &AdminClient, data: &Path) -> Option<&'static str> {
    let (plan, pair) = (Plan::read(data).ok()?, PairView::read(client).ok()?);
    let lacks_members = !plan.missing(&pair).is_empty();
    match plan.is_unrestored(&pair) {
        true => lacks_members.then_some(START_AGAIN),
        false => (lacks_members || plan.settings.is_some()).then_some(RESUME),
    }
}

pub(super) fn run(global: &Global, args: &PairRestoreArgs, output: &Output) -> Result<(), CliError> {
    // Only root may be able to read it.
    let key = args.key.as_deref().map(text_of).transpose()?;
    let data = global.data.as_path();
    as_owner(data)?;
    let client = AdminClient::new(data);
    let mut plan = if args.resume { Plan::read(data)? } else { begin(&client, data, args, key)? };
    let report = follow_restore(&client, &plan).inspect_err(|_| {
        if PairView::read(&client).is_ok_and(|pair| plan.is_unrestored(&pair) && plan.missing(&pair).is_empty()) {
            drop(remove_durably(&plan_file(data)));
        }
    })?;
    if let Some(report) = &report {
        complain(&(summary_text(report) + "All users must sign in again.\n" + &checklist_text(report, true)));
        complain(
            &"Backups from after this moment stay pinned, with an alarm, until you accept their loss: see `holdfast backup status`.\n",
        );
    }
    let invited = invite(&client, &plan)?;
    if let Some(settings) = plan.settings.take() {
        apply_settings(&client, settings)?;
        plan.write(data)?;
    }
    let (mut text, commands) = (String::new(), Vec::from_iter(invited.iter().map(|one| &one.command)));
    for one in &invited {
        text += &format!("Within 15 minutes, run this on {} as root:\n\n  {}\n\n", one.name, one.command);
    }
    match invited.first() {
        Some(first) => text += &format!("Check that it shows this fingerprint:\n\n  {}\n", first.ca_fingerprint),
        None if plan.others.is_empty() => text += "This node runs alone. `holdfast pair invite` adds a standby.\n",
        None => text += "All members have joined again.\n",
    }
    output.show(&json!({ "report": report, "commands": commands }), &text)?;
    if !output.is_json() && io::stderr().is_terminal() {
        wait_until_protected(&client, &plan, invited.iter().map(|one| one.expires_ms).min())?;
    } else if !invited.is_empty() {
        return Ok(());
    }
    remove_durably(&plan_file(data)).map_err(CliError::failed)
}

/// Shows what would happen, asks, and starts the restore.
fn begin(client: &AdminClient, data: &Path, args: &PairRestoreArgs, key: Option<String>) -> Result<Plan, CliError> {
    #[derive(Deserialize)]
    struct Found {
        preview: RestorePreview,
    }
    let pair = PairView::read(client)?;
    if client.request_blocking(Method::GET, STATUS_PATH, None)?["role"] != "active" || pair.status.role != "active" {
        return Err(CliError::failed("this is not the active node; `holdfast status` shows which one is"));
    }
    if next_step(client, data) == Some(RESUME) {
        return Err(CliError::failed(RESUME));
    }
    if pair.settings.as_ref().is_some_and(|settings| settings.level < LEVEL) {
        return Err(CliError::failed(
            "the pair still uses the features of an older version, which a restore would end: update all members, then run \
             `holdfast pair set --level-held 0`",
        ));
    }
    // An interrupted run may have removed the standby.
    let earlier = Plan::read(data).ok().filter(|earlier| earlier.is_unrestored(&pair));
    let mut others = pair.others();
    others.extend(earlier.iter().flat_map(|earlier| earlier.missing(&pair)).cloned());
    let plan = Plan { others, settings: pair.settings };
    let mut body = json!({
        "target": args.target.clone().map_or_else(|| only_target(client), Ok)?, "backup": args.backup, "history": args.history,
        "to_time_ms": args.to_time.map(|at| at.as_millisecond().max(0)), "key": key, "purpose": "replacement", "remove_standby": true,
    });
    let found: Found = call(client, Method::POST, &format!("{RESTORE_PATH}/look"), Some(&body))?;
    complain(&preview_text(&found.preview));
    if found.preview.encrypted && args.key.is_none() {
        return Err(CliError::usage("this backup is encrypted: add --key FILE"));
    }
    if !args.yes && !confirmed("Take the pair back to this moment?")? {
        return Err(CliError::failed("nothing was done"));
    }
    body["organisation"] = client.request_blocking(Method::GET, "/api/v1/server", None)?["organisation"].take();
    plan.write(data)?;
    client.request_blocking(Method::POST, RESTORE_PATH, Some(&body))?;
    complain(&"Restoring. If this command is interrupted, continue with: holdfast pair restore --resume");
    Ok(plan)
}

fn only_target(client: &AdminClient) -> Result<String, CliError> {
    #[derive(Deserialize)]
    struct Backups {
        targets: Vec<Target>,
    }
    #[derive(Deserialize)]
    struct Target {
        name: String,
    }
    let backups: Backups = call(client, Method::GET, "/admin/v1/backups", None)?;
    match &Vec::from_iter(backups.targets.into_iter().map(|target| target.name))[..] {
        [only] => Ok(only.clone()),
        [] => Err(CliError::failed("this server has no backup target; add it with `holdfast backup target add`")),
        names => Err(CliError::usage(format!("choose a target with --target: {}", names.join(", ")))),
    }
}

/// Waits until the restored server runs. Returns the report, unless the restore had ended before.
fn follow_restore(client: &AdminClient, plan: &Plan) -> Result<Option<RestoreReport>, CliError> {
    let (progress, mut report) = (Said::new(), None);
    loop {
        let job: RestoreJob<RestoreReport> = match client.request_blocking(Method::GET, RESTORE_PATH, None) {
            Ok(job) => serde_json::from_value(job).map_err(CliError::failed)?,
            Err(AdminError::Problem(problem)) if problem.code == "restore_job_not_found" => break,
            // It restarts.
            Err(_) => {
                wait_for_answer(client, STATUS_PATH, |_| true)?;
                std::thread::park_timeout(LOOK);
                continue;
            }
        };
        if let Some(failure) = job.failure {
            return Err(CliError::failed(format!("{} ({}); nothing was restored", failure.text, failure.code)));
        }
        if job.state == JobState::Running {
            progress.say(restore::Progress {
                stage: job.stage,
                bytes_done: job.bytes_done,
                bytes_total: job.bytes_total,
            });
        }
        report = job.report;
        std::thread::park_timeout(LOOK);
    }
    if plan.is_unrestored(&PairView::read(client)?) {
        return Err(CliError::failed(START_AGAIN));
    }
    wait_for_answer(client, STATUS_PATH, |status| status["role"] == "active")?;
    Ok(report)
}

struct Invited {
    name: String,
    command: String,
    ca_fingerprint: String,
    expires_ms: u64,
}

fn invite(client: &AdminClient, plan: &Plan) -> Result<Vec<Invited>, CliError> {
    #[derive(Deserialize)]
    struct Made {
        invitation: String,
        ca_fingerprint: String,
        expires_ms: u64,
    }
    let invite = |member: &Member| {
        let (kind, join) = match member.is_witness() {
            true => ("witness", "witness --join"),
            false => ("standby", "pair join --set-data-aside"),
        };
        let made: Made = call(client, Method::POST, INVITE_PATH, Some(&json!({ "kind": kind })))?;
        Ok(Invited {
            name: format!("the {kind} {}", member.name),
            command: format!("holdfast {join} {} --name {}", made.invitation, shell_word(&member.name)),
            ca_fingerprint: made.ca_fingerprint,
            expires_ms: made.expires_ms,
        })
    };
    plan.missing(&PairView::read(client)?).into_iter().map(invite).collect()
}

/// A refused address must not keep the others from joining.
fn apply_settings(client: &AdminClient, settings: Settings) -> Result<(), CliError> {
    if PairView::read(client)?.settings.is_none() {
        // The first invitation creates the settings.
        let made = client.request_blocking(Method::POST, INVITE_PATH, Some(&json!({ "kind": "standby" })))?;
        let id = made["id"].as_str().unwrap_or_default();
        client.request_blocking(Method::DELETE, &format!("{}/{id}", super::members::INVITATIONS_PATH), None)?;
    }
    let mut body = Value::Object(settings.timings);
    (body["auto_promote"], body["reference"], body["level_held"]) =
        (settings.auto_promote.into(), settings.reference.into(), settings.level_held.into());
    client.request_blocking(Method::PATCH, "/admin/v1/pair", Some(&body))?;
    if let Some(ip) = settings.virtual_ip
        && let Err(error) = client.request_blocking(Method::PATCH, "/admin/v1/pair", Some(&json!({ "virtual_ip": ip })))
    {
        complain(&format!(
            "Warning: the virtual IP address is not set ({error}). Run: holdfast pair set --virtual-ip {ip}"
        ));
    }
    Ok(())
}

fn wait_until_protected(client: &AdminClient, plan: &Plan, expires_ms: Option<u64>) -> Result<(), CliError> {
    let (mut progress, mut said) = (Progress::new(), String::new());
    loop {
        let pair = PairView::read(client)?;
        let missing = Vec::from_iter(plan.missing(&pair).into_iter().map(|member| member.name.as_str()));
        if missing.is_empty() && (pair.status.protected || plan.others.iter().all(Member::is_witness)) {
            complain(&pair.status.summary);
            return Ok(());
        }
        if !missing.is_empty() && expires_ms.is_some_and(|at_ms| at_ms < now_ms()) {
            return Err(CliError::failed(format!("the invitations have expired. {RESUME}")));
        }
        if missing.is_empty() {
            progress.say(&pair.status.summary);
        } else if said != missing.join(" and ") {
            said = missing.join(" and ");
            complain(&format!("Waiting for {said}. You can leave with Ctrl-C."));
        }
        std::thread::park_timeout(Duration::from_secs(1));
    }
}
