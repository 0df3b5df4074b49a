//! Shows how the backups stand and what targets hold.

use hyper::Method;
use serde_json::{Value, json};

use super::ask;
use super::follow::{jobs, line, number, outcome, text};
use super::histories::history_table;
use crate::cli::output::{counted, table};
use crate::cli::{CliError, Global, Output};

/// `holdfast backup status`
pub(super) fn status(global: &Global, output: &Output) -> Result<(), CliError> {
    let mut status = ask(global, Method::GET, ("", None))?;
    let jobs_now = ask(global, Method::GET, ("/jobs", None))?;
    let mut shown = format!("{}\n", text(&status, "/summary"));
    let here = status.get("works_here").and_then(Value::as_bool).unwrap_or(false);
    shown.push_str(&format!(
        "Backups are made {}: {}.\n",
        if here { "by this node" } else { "elsewhere" },
        text(&status, "/reason")
    ));
    let signer = text(&status, "/signer");
    if !signer.is_empty() {
        shown.push_str(&format!("They are signed by {signer}.\n"));
    }
    if status.get("paused").and_then(Value::as_bool).unwrap_or(false) {
        shown.push_str("Backups are paused: resume them with `holdfast backup resume`.\n");
    }
    for alarm in array(&status, "/alarms") {
        shown.push_str(&format!("! {}\n  -> {}\n", text(alarm, "/text"), text(alarm, "/action")));
    }
    let mut rows = vec![["TARGET", "BACKUPS", "NEWEST", "STATE"].map(str::to_owned).to_vec()];
    rows.extend(array(&status, "/targets").map(target_row));
    shown.push_str(&format!("\n{}", table(&rows)));
    shown.extend(array(&status, "/targets").filter_map(restore_time));
    for next in array(&status, "/next") {
        shown.push_str(&format!("next: {} {}\n", when(number(next, "/at_ms")), text(next, "/schedule")));
    }
    shown.push_str(&job_lines(&jobs_now, ENDED_SHOWN));
    if let (Some(all), Some(found)) = (status.as_object_mut(), jobs_now.get("jobs")) {
        all.insert("jobs".to_owned(), found.clone());
    }
    output.show(&status, &shown)
}

/// Ended jobs that the status shows.
const ENDED_SHOWN: usize = 5;

/// The jobs that wait or run, and so many of those that ended, a line each; each says on which node it is.
fn job_lines(answer: &Value, ended: usize) -> String {
    let mut shown = String::new();
    let mut left = ended;
    for job in jobs(answer) {
        let name = format!("job {} on node {}", number(job, "/id"), number(job, "/node"));
        if job.get("outcome").is_none_or(Value::is_null) {
            shown.push_str(&format!("{name}: {}\n", line(job)));
        } else if left > 0 {
            left -= 1;
            let (at, found) = (when(number(job, "/finished_ms")), outcome(job));
            shown.push_str(&format!("{name}, {at}: {}\n", found.lines().next().unwrap_or_default()));
        }
    }
    let unheard = text(answer, "/unheard");
    if !unheard.is_empty() {
        shown.push_str(&format!("! {unheard}\n"));
    }
    shown
}

/// `holdfast backup jobs`
pub(super) fn all_jobs(global: &Global, output: &Output) -> Result<(), CliError> {
    let answer = ask(global, Method::GET, ("/jobs", None))?;
    let shown = job_lines(&answer, usize::MAX);
    output.show(&answer, if shown.is_empty() { "no jobs" } else { &shown })
}

pub(super) fn array<'a>(value: &'a Value, pointer: &str) -> impl Iterator<Item = &'a Value> {
    value.pointer(pointer).and_then(Value::as_array).into_iter().flatten()
}

fn restore_time(target: &Value) -> Option<String> {
    let estimate = target.get("restore_estimate")?;
    let minutes = number(estimate, "/duration_ms").div_ceil(60_000);
    let basis =
        if estimate["measured"] == true { "based on the last drill" } else { "a rough estimate; a drill measures it" };
    Some(format!("restore time from {}: about {minutes} min ({basis})\n", text(target, "/name")))
}

fn target_row(target: &Value) -> Vec<String> {
    let newest = match number(target, "/newest/finished_ms") {
        0 => "none".to_owned(),
        at => when(at),
    };
    let enabled = target.get("enabled").and_then(Value::as_bool).unwrap_or(false);
    let state = match (enabled, text(target, "/error/text")) {
        (false, _) => "disabled".to_owned(),
        (true, "") if number(target, "/looked_ms") == 0 => "not checked yet".to_owned(),
        (true, "") => "answers".to_owned(),
        (true, error) => error.to_owned(),
    };
    vec![text(target, "/name").to_owned(), number(target, "/backups").to_string(), newest, state]
}

/// A moment in UTC, to the second.
pub(super) fn when(at_ms: u64) -> String {
    let at = i64::try_from(at_ms).ok().and_then(|ms| jiff::Timestamp::from_millisecond(ms).ok());
    at.map(|at| at.strftime("%Y-%m-%d %H:%M:%SZ").to_string()).unwrap_or_default()
}

/// The target that was named, or all of them.
pub(super) fn targets(global: &Global, target: Option<&str>) -> Result<Vec<String>, CliError> {
    if let Some(name) = target {
        return Ok(vec![name.to_owned()]);
    }
    let settings = ask(global, Method::GET, ("/settings", None))?;
    let targets: Vec<String> = array(&settings, "/targets").map(|target| text(target, "/name").to_owned()).collect();
    if targets.is_empty() {
        return Err(CliError::failed("there is no backup target: holdfast backup target add NAME --directory PATH"));
    }
    Ok(targets)
}

/// `holdfast backup list`
pub(super) fn list(global: &Global, target: Option<&str>, output: &Output) -> Result<(), CliError> {
    let targets = targets(global, target)?;
    let (mut shown, mut all) = (String::new(), Vec::new());
    for name in &targets {
        let listed = ask(global, Method::GET, (&format!("/targets/{name}/backups"), None))?;
        let rows: Vec<_> = array(&listed, "/backups").cloned().collect();
        let histories: Vec<_> = serde_json::from_value(listed["histories"].clone()).unwrap_or_default();
        shown.push_str(&format!("{name}:\n{}{}", listing(&rows), history_table(&histories)));
        all.push(listed);
    }
    output.show(&json!({ "targets": all }), &shown)
}

/// Backups as a table, the oldest first.
pub(super) fn listing(backups: &[Value]) -> String {
    if backups.is_empty() {
        return "no backups\n".to_owned();
    }
    let mut rows = vec![["NAME", "KIND", "UNTIL", "STORED", "NOTES"].map(str::to_owned).to_vec()];
    let has_several =
        backups.iter().any(|backup| backups.first().is_some_and(|first| first["history"] != backup["history"]));
    for backup in backups {
        let is = |name: &str| backup.get(name).and_then(Value::as_bool).unwrap_or(false);
        let damaged = text(backup, "/damaged");
        let notes =
            [("encrypted", "encrypted"), ("pinned", "pinned"), ("last_copy", "last copy"), ("drilled", "drilled")];
        let mut notes: Vec<String> =
            notes.iter().filter(|(name, _)| is(name)).map(|(_, shown)| (*shown).to_owned()).collect();
        notes.extend(backup["history"].as_str().filter(|_| has_several).map(|id| format!("history {id}")));
        notes.extend(backup["files_missing"].as_u64().map(|count| format!("lacks {}", counted(count, "file"))));
        notes.extend((!damaged.is_empty()).then(|| damaged.to_owned()));
        match (number(backup, "/keep_until_ms"), text(backup, "/keep_reason")) {
            (_, "") => {}
            (0, reason) => notes.push(format!("kept: {reason}")),
            (until, _) => notes.push(format!("may be removed after {}", when(until))),
        }
        rows.push(vec![
            text(backup, "/name").to_owned(),
            if is("full") { "full" } else { "incremental" }.to_owned(),
            when(number(backup, "/until_ms")),
            format!("{:.1} MB", number(backup, "/stored_bytes") as f64 / 1e6),
            notes.join(", "),
        ]);
    }
    table(&rows)
}
