//! `holdfast retention`: policies, expiry and their approvals.

use std::time::Duration;

use clap::{Args, Subcommand};
use holdfast_base::input::{half_width, time};
use holdfast_base::ops::disk::size_text;
use holdfast_core::limits::RETENTION_DAYS_MAX;
use holdfast_core::retention::clock::ExpiryPause;
use hyper::Method;
use serde_json::{Value, json};

use super::admin_client::AdminClient;
use super::output::{Progress, counted, table};
use super::{CliError, Global, Output};

const STATUS: &str = "/api/v1/admin/retention";
pub(super) const POLL_INTERVAL: Duration = Duration::from_millis(200);
/// A preview reads all messages.
pub(super) const PREVIEW_TIMEOUT: Duration = Duration::from_secs(600);

/// `holdfast retention …`
#[derive(Clone, Debug, Args)]
#[command(after_help = "\
Examples:
  holdfast retention set channels --delete-after 365 --dry-run
  holdfast retention set direct --delete-after 90 --reason \"Policy 7\"
  holdfast retention set '#trading' --delete-after never --preserve-for 7y")]
pub struct RetentionArgs {
    #[command(subcommand)]
    command: Option<RetentionCommand>,
}

#[derive(Clone, Debug, Subcommand)]
enum RetentionCommand {
    /// Show the policies and the state of expiry (the default)
    Status,
    /// Set periods; a shorter one needs an approval and starts 7 days later
    Set(SetArgs),
    /// Erase removed text from the disks of all nodes
    Scrub(super::scrub::ScrubArgs),
    #[command(flatten)]
    Erasure(super::erasure::ErasureCommand),
    /// Approve a request, in an organisation with only one administrator
    Approve {
        /// The ID of the request
        id: u64,
    },
    /// End the alarm about messages that expired early; they stay preserved
    Acknowledge,
    /// Remove expired messages now instead of in the daily run
    Run {
        /// End a pause: the date is right, and so are the policies and holds
        #[arg(long)]
        confirm: bool,
    },
}

#[derive(Clone, Debug, Args)]
struct SetArgs {
    /// channels, direct, zones, a public #channel, or the ID of a channel, app or help desk
    target: String,
    /// The age at which messages expire, such as 90, 90d, 7y or never
    #[arg(long, value_name = "PERIOD", value_parser = days, allow_hyphen_values = true, required_unless_present_any = ["preserve_for", "inherit"])]
    delete_after: Option<u32>,
    /// Keep edited, deleted and expired versions until this age, or off
    #[arg(long, value_name = "PERIOD", value_parser = days, allow_hyphen_values = true)]
    preserve_for: Option<u32>,
    /// Remove the override, so that the default applies
    #[arg(long, conflicts_with_all = ["delete_after", "preserve_for"])]
    inherit: bool,
    /// Why; required for a shorter period
    #[arg(long)]
    reason: Option<String>,
    /// Only show what would be removed
    #[arg(long)]
    dry_run: bool,
}

/// A period in days; 0 for none. Years include their leap days, so that nothing expires early.
fn days(text: &str) -> Result<u32, String> {
    let text = half_width(text).trim().to_lowercase();
    if matches!(text.as_str(), "never" | "off" | "永不") {
        return Ok(0);
    }
    let (number, unit) = text.split_at(text.find(|c: char| !c.is_ascii_digit()).unwrap_or(text.len()));
    let days = number.parse::<u32>().ok().and_then(|number| match unit.trim() {
        "" | "d" | "day" | "days" | "天" | "日" => Some(number),
        "y" | "year" | "years" | "年" => number.checked_mul(365)?.checked_add(number.div_ceil(4)),
        _ => None,
    });
    let form = || format!("give 1 to {RETENTION_DAYS_MAX} days (90 or 90d), whole years (7y), or off");
    days.filter(|days| (1..=RETENTION_DAYS_MAX).contains(days)).ok_or_else(form)
}

/// Runs it.
pub(crate) fn run(global: &Global, args: &RetentionArgs, output: &Output) -> Result<(), CliError> {
    let client = AdminClient::new(&global.data);
    match args.command.as_ref().unwrap_or(&RetentionCommand::Status) {
        RetentionCommand::Status => show(&client.request_blocking(Method::GET, STATUS, None)?, output),
        RetentionCommand::Set(args) => set(&client.with_timeout(PREVIEW_TIMEOUT), args, output),
        RetentionCommand::Scrub(args) => super::scrub::run(global, args, output),
        RetentionCommand::Erasure(command) => super::erasure::run(&client, command, output),
        RetentionCommand::Approve { id } => {
            let path = format!("/api/v1/admin/approvals/{id}/decision");
            output.show(&client.request_blocking(Method::POST, &path, Some(&json!({ "approve": true })))?, "Approved.")
        }
        RetentionCommand::Acknowledge => {
            show(&client.request_blocking(Method::POST, &format!("{STATUS}/acknowledgement"), None)?, output)
        }
        RetentionCommand::Run { confirm } => {
            let (path, body) = (format!("{STATUS}/run"), json!({ "confirm": confirm }));
            let (mut status, mut progress) =
                (client.request_blocking(Method::POST, &path, Some(&body))?, Progress::new());
            while status["running"] == true {
                progress.say(&format!("Messages removed so far: {}", status["purged_messages"]));
                std::thread::park_timeout(POLL_INTERVAL);
                status = client.request_blocking(Method::GET, STATUS, None)?;
            }
            show(&status, output)
        }
    }
}

pub(super) fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

pub(super) fn items(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// A time in the machine's zone, or a dash.
pub(super) fn date(ms: &Value) -> String {
    let at = ms.as_i64().and_then(|ms| jiff::Timestamp::from_millisecond(ms).ok());
    at.map_or_else(|| "-".to_owned(), |at| time::shown(at, &time::machine_zone()))
}

fn periods(periods: &Value) -> [String; 2] {
    [("delete_after_days", "never"), ("preserve_days", "off")].map(|(field, none)| {
        periods[field].as_u64().filter(|days| *days > 0).map_or_else(|| none.to_owned(), |days| counted(days, "day"))
    })
}

fn show(status: &Value, output: &Output) -> Result<(), CliError> {
    let mut rows = vec![["TARGET", "NAME", "DELETE AFTER", "PRESERVE FOR", "PENDING"].map(str::to_owned).to_vec()];
    for policy in items(&status["policies"]) {
        let ([delete, preserve], next) = (periods(&policy["periods"]), &policy["next"]);
        let pending = format!("{} from {}", periods(&next["periods"]).join(", "), date(&next["from_ms"]));
        let [target, name] = ["target", "name"].map(|field| text(&policy[field]).to_owned());
        rows.push(vec![target, name, delete, preserve, if next.is_null() { String::new() } else { pending }]);
    }
    let (last, purged) = (date(&status["last_run_ms"]), &status["purged_messages"]);
    let mut lines = vec![table(&rows), format!("Last run: {last}. Messages removed so far: {purged}.")];
    for site in items(&status["outside_zone"]).iter().filter(|site| site["count"] != 0) {
        let count = site["count"].as_u64().map_or_else(|| "not confirmed".to_owned(), |count| count.to_string());
        lines.push(format!("Channels and users stored outside their zone at {}: {count}", text(&site["site"])));
    }
    lines.extend(items(&status["outdated_sites"]).iter().map(|site| format!("Site {} must be updated.", text(site))));
    lines.extend(unconfirmed_note(status));
    for early in items(&status["expired_early"]) {
        let (name, records) =
            (text(&early[if early["name"] == "" { "channel_id" } else { "name" }]), &early["records"]);
        lines.push(format!(
            "Expired before the end of their period in #{name}, and preserved for e-discovery: {records}"
        ));
    }
    if let Ok(pause) = serde_json::from_value::<ExpiryPause>(status["paused"].clone()) {
        lines.push(format!("{}\nThe server's clock says {}.", pause.advice(), date(&status["now_ms"])));
    }
    output.show(status, &lines.join("\n"))
}

fn unconfirmed_note(status: &Value) -> Option<String> {
    let names = Vec::from_iter(items(&status["unconfirmed_sites"]).iter().map(text));
    (!names.is_empty()).then(|| {
        format!(
            "Not yet confirmed by {}. A site goes on with its earlier periods until it has the change; what it expires beyond this site's \
             periods is preserved here. `holdfast retention` shows when it has confirmed.",
            names.join(", ")
        )
    })
}

/// The preserved evidence that a change would discard.
#[derive(serde::Deserialize)]
pub(super) struct Discarded {
    records: u64,
    files: u64,
    bytes: u64,
    conversations: u64,
}

impl Discarded {
    pub(super) fn describe(preview: &Value) -> Result<String, CliError> {
        let Self { records, files, bytes, conversations } = serde_json::from_value(preview.clone())
            .map_err(|error| CliError::usage(format!("the server's preview is incomplete: {error}")))?;
        let [records, files, places] =
            [(records, "preserved record"), (files, "file"), (conversations, "conversation")]
                .map(|(count, noun)| counted(count, noun));
        Ok(format!("discard the only copies of {records} with {files} ({}) from {places}", size_text(bytes)))
    }
}

/// What the requester does next.
pub(super) fn approval_hint(approval: &Value) -> String {
    let id = text(&approval["id"]);
    if approval["may_approve_alone"] == true {
        format!(
            "Nothing has changed yet. There is only one administrator, so confirm it with:\n  holdfast retention approve {id}"
        )
    } else {
        format!(
            "Nothing has changed yet. An administrator must approve request {id} in the console (Compliance) within 72 hours."
        )
    }
}

fn set(client: &AdminClient, args: &SetArgs, output: &Output) -> Result<(), CliError> {
    let target = super::user::path_segment(args.target.trim());
    let path = format!("{STATUS}/policies/{target}");
    let mut periods = client.request_blocking(Method::GET, &path, None)?["periods"].take();
    for (field, days) in [("delete_after_days", args.delete_after), ("preserve_days", args.preserve_for)] {
        if let Some(days) = days {
            periods[field] = days.into();
        }
    }
    let body =
        json!({ "periods": (!args.inherit).then_some(periods), "reason": args.reason.as_deref().unwrap_or_default() });
    let preview = client.request_blocking(Method::POST, &format!("{path}/preview"), Some(&body))?;
    let count = |noun: &str| counted(preview[format!("{noun}s")].as_u64().unwrap_or(0), noun);
    let effect = if preview["shorter"] == true {
        let ([messages, files, places], from) =
            (["message", "file", "conversation"].map(count), date(&preview["from_ms"]));
        let size = size_text(preview["bytes"].as_u64().unwrap_or(0));
        let discarded = Discarded::describe(&preview["preserved"])?;
        format!(
            "This shortens a period. On {from} it would remove {messages} with {files} ({size}) from {places}.\nIt would {discarded}."
        )
    } else {
        "This shortens no period, and needs no approval.".to_owned()
    };
    if args.dry_run {
        return output.show(&preview, &effect);
    }
    if preview["shorter"] == true && args.reason.is_none() {
        return Err(CliError::usage(format!("{effect} Add --reason for the approver")));
    }
    let approval = client.request_blocking(Method::PUT, &path, Some(&body))?["approval"].take();
    let status = client.request_blocking(Method::GET, STATUS, None)?;
    let done = if approval.is_null() {
        let unconfirmed = unconfirmed_note(&status).map(|note| format!("\n{note}")).unwrap_or_default();
        format!("The policy is in effect. Any pending change of it is cancelled.{unconfirmed}")
    } else {
        format!("{effect}\n{}", approval_hint(&approval))
    };
    let overrides =
        if ["channels", "direct"].contains(&target.as_str()) { overrides_note(&status) } else { String::new() };
    output.show(&json!({ "preview": preview, "approval": approval }), &(done + &overrides))
}

/// Names the overrides, because a changed default does not reach them.
fn overrides_note(status: &Value) -> String {
    let overrides = items(&status["policies"]).iter().filter(|policy| policy["kind"] != policy["target"]);
    let names =
        Vec::from_iter(overrides.map(|policy| text(&policy[if policy["name"] == "" { "target" } else { "name" }])));
    if names.is_empty() {
        String::new()
    } else {
        format!("\nThese overrides keep their own periods, including pending ones: {}.", names.join(", "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn periods_are_read_as_people_type_them() {
        for (text, expected) in
            [("90", 90), (" ９０天 ", 90), ("30 Days", 30), ("7y", 2557), ("100年", 36_525), ("Never", 0)]
        {
            assert_eq!(days(text), Ok(expected), "{text}");
        }
        for text in ["", "0", "-5", "1.5y", "6m", "101y", "99999999999", "1,000"] {
            assert!(days(text).unwrap_err().contains("1 to 36525 days"), "{text}");
        }
    }
}
