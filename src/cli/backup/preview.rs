//! `holdfast backup schedule` and `holdfast backup retention`: what settings would do, before somebody saves them.

use clap::{Args, Subcommand};
use hyper::Method;
use serde_json::{Value, json};

use super::ask;
use super::follow::{number, text};
use super::settings::{KeepArgs, retention};
use super::show::{array, when};
use crate::cli::admin_client::AdminClient;
use crate::cli::output::table;
use crate::cli::{CliError, Global, Output};

/// `holdfast backup schedule`
#[derive(Clone, Debug, Args)]
pub struct ScheduleArgs {
    #[command(subcommand)]
    command: ScheduleCommand,
}

#[derive(Clone, Debug, Subcommand)]
enum ScheduleCommand {
    /// Show when a schedule would run, without changing anything
    #[command(after_help = "\
Examples:
  holdfast backup schedule preview 'weekly sun 02:00'
  holdfast backup schedule preview '30 2 * * mon-fri' --count 10")]
    Preview(CalendarArgs),
}

#[derive(Clone, Debug, Args)]
struct CalendarArgs {
    /// The schedule, in the format of `holdfast backup set`
    calendar: String,
    /// Number of runs to show, 1 to 50 [default: 5]
    #[arg(long, value_name = "N")]
    count: Option<u64>,
}

/// `holdfast backup retention`
#[derive(Clone, Debug, Args)]
pub struct RetentionArgs {
    #[command(subcommand)]
    command: RetentionCommand,
}

#[derive(Clone, Debug, Subcommand)]
enum RetentionCommand {
    /// Show which backups on a target would be kept and why, without changing anything
    #[command(after_help = "\
Omitted options keep their current values, as with `holdfast backup set`.

Examples:
  holdfast backup retention preview usb
  holdfast backup retention preview usb --keep-daily 7 --keep-monthly 12")]
    Preview(RulesArgs),
}

#[derive(Clone, Debug, Args)]
struct RulesArgs {
    /// The target
    target: String,
    #[command(flatten)]
    keep: KeepArgs,
}

/// Asks for a preview. These routes came after the paths that the socket had at first.
fn look(global: &Global, path: &str, body: &Value) -> Result<Value, CliError> {
    let path = format!("/api/v1/admin/backups{path}");
    Ok(AdminClient::new(&global.data).request_blocking(Method::POST, &path, Some(body))?)
}

/// Runs `holdfast backup schedule`.
pub(super) fn schedule(global: &Global, args: &ScheduleArgs, output: &Output) -> Result<(), CliError> {
    let ScheduleCommand::Preview(args) = &args.command;
    let mut body = json!({ "schedule": { "name": "preview", "calendar": args.calendar, "kind": "incremental" } });
    if let (Some(fields), Some(count)) = (body.as_object_mut(), args.count) {
        fields.insert("count".to_owned(), count.into());
    }
    let runs = look(global, "/schedule", &body)?;
    let lines = array(&runs, "/next_ms").filter_map(Value::as_u64).map(|at_ms| format!("{}\n", when(at_ms)));
    output.show(&runs, &lines.collect::<String>())
}

/// Runs `holdfast backup retention`.
pub(super) fn kept(global: &Global, args: &RetentionArgs, output: &Output) -> Result<(), CliError> {
    let RetentionCommand::Preview(args) = &args.command;
    let now = ask(global, Method::GET, ("/settings", None))?;
    let rules = retention(&now, &args.keep).or_else(|| now.get("retention").cloned()).unwrap_or_default();
    let found = look(global, &format!("/targets/{}/retention", args.target), &rules)?;
    output.show(&found, &listing(&found))
}

/// The backups as a table, the newest first.
fn listing(found: &Value) -> String {
    let mut rows = vec![["NAME", "CREATED", "ACTION", "REASON"].map(str::to_owned).to_vec()];
    for backup in array(found, "/items") {
        let stays = backup.get("keep").and_then(Value::as_bool).unwrap_or(true);
        let why: Vec<String> =
            array(backup, "/why").filter_map(Value::as_str).map(|code| code.replace('_', " ")).collect();
        rows.push(vec![
            text(backup, "/name").to_owned(),
            when(number(backup, "/made_ms")),
            if stays { "keep" } else { "delete" }.to_owned(),
            why.join(", "),
        ]);
    }
    if rows.len() == 1 { "no backups\n".to_owned() } else { table(&rows) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_listing_says_what_goes_and_why_the_others_stay() {
        let found = json!({ "items": [
            { "name": "b", "made_ms": 1_795_219_200_000_u64, "keep": true, "why": ["newest", "needed_by"] },
            { "name": "a", "made_ms": 0, "keep": false, "why": [] },
        ]});
        let shown = listing(&found);
        let cells = |line: &'_ str| {
            line.split("  ").map(str::trim).filter(|cell| !cell.is_empty()).map(str::to_owned).collect()
        };
        let lines: Vec<Vec<String>> = shown.lines().map(cells).collect();
        assert_eq!(lines[1][..2], ["b", "2026-11-21 00:00:00Z"], "{shown}");
        assert_eq!((lines[1][3].as_str(), lines[2][2].as_str()), ("newest, needed by", "delete"), "{shown}");
        assert_eq!(listing(&json!({ "items": [] })), "no backups\n");
    }
}
