//! `holdfast jobs`: what works in the background of the running server.

use clap::Args;
use hyper::Method;
use serde_json::Value;

use super::admin_client::AdminClient;
use super::{CliError, Global, Output, output};

/// `holdfast jobs`
#[derive(Clone, Debug, Args)]
#[command(after_help = "\
Lists this node's backup, restore, maintenance and pair jobs, then the
background tasks that run for as long as the server does.
`holdfast backup jobs` lists the backup jobs of both nodes.

Examples:
  holdfast jobs --data /srv/holdfast
  holdfast jobs --json | jq '.items[] | select(.state == \"failed\")'")]
pub struct JobsArgs {}

/// Runs it.
pub(crate) fn run(global: &Global, _args: &JobsArgs, output: &Output) -> Result<(), CliError> {
    let work = AdminClient::new(&global.data).request_blocking(Method::GET, "/api/v1/admin/work", None)?;
    output.show(&work, &text(&work))
}

fn text(work: &Value) -> String {
    let mut rows = vec![["JOB", "STATE", "TARGET", "WHEN", "OUTCOME"].map(str::to_owned).to_vec()];
    rows.extend(work["items"].as_array().into_iter().flatten().map(row));
    let mut tasks = vec![["TASK", "STATE", "PANICS", "LAST PANIC"].map(str::to_owned).to_vec()];
    tasks.extend(work["tasks"].as_array().into_iter().flatten().map(task_row));
    // A server of an earlier version lists none.
    output::table(&rows) + &if tasks.len() > 1 { format!("\n{}", output::table(&tasks)) } else { String::new() }
}

fn task_row(task: &Value) -> Vec<String> {
    let part = |name: &str| task[name].as_str().unwrap_or_default().to_owned();
    let state = if task["failing"] == true { "failing".to_owned() } else { part("state") };
    let last = task["panicked_ms"].as_u64().map(|at_ms| format!("{} {}", when(at_ms), part("location")));
    vec![part("name"), state, task["panics"].to_string(), last.unwrap_or_default()]
}

fn row(work: &Value) -> Vec<String> {
    let part = |name: &str| work[name].as_str().unwrap_or_default().to_owned();
    let at = |name: &str| work[name].as_u64().map(when);
    let times = match part("state").as_str() {
        "running" => at("started_ms").map(|at| format!("since {at}")),
        _ => at("next_ms").map(|at| format!("next {at}")).or_else(|| at("ended_ms")),
    };
    vec![part("name"), state(work), part("about"), times.unwrap_or_default(), part("outcome")]
}

/// How it stands: `running 45 %`.
fn state(work: &Value) -> String {
    let (state, at) = (work["state"].as_str().unwrap_or_default(), &work["progress"]);
    match (at["done"].as_u64(), at["total"].as_u64()) {
        (Some(done), Some(total @ 1..)) => format!("{state} {} %", u128::from(done) * 100 / u128::from(total)),
        (Some(done @ 1..), _) => format!("{state}, {done} {}", at["unit"].as_str().unwrap_or_default()),
        _ => state.to_owned(),
    }
}

fn when(at_ms: u64) -> String {
    let at = i64::try_from(at_ms).ok().and_then(|ms| jiff::Timestamp::from_millisecond(ms).ok());
    at.map(|at| at.strftime("%Y-%m-%d %H:%M:%SZ").to_string()).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn each_work_is_a_line() {
        let progress = json!({ "done": 9, "total": 20, "unit": "bytes" });
        let items = json!([
            { "name": "backup", "state": "running", "about": "disk", "progress": progress, "started_ms": 1_795_267_800_000_u64 },
            { "name": "log_reading", "state": "idle", "next_ms": 1_795_267_800_000_u64, "outcome": null },
        ]);
        let text = text(&json!({ "items": items }));
        assert!(text.contains("backup       running 45 %  disk    since 2026-11-21 13:30:00Z"), "{text}");
        assert!(text.contains("log_reading  idle                  next 2026-11-21 13:30:00Z"), "{text}");
    }
}
