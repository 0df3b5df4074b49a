//! `holdfast status`: asks the running server how it is.

use std::io::IsTerminal as _;

use clap::Args;
use hyper::Method;
use serde_json::Value;

use super::admin_client::AdminClient;
use super::{CliError, Global, Output, cluster_status, output};

/// Where the server answers on its admin socket. The answer is one JSON object; what it holds is shown as it is.
pub(crate) const STATUS_PATH: &str = "/admin/v1/status";

/// Where it says what comes first.
pub(super) const OVERVIEW_PATH: &str = "/api/v1/admin/overview";

/// `holdfast status`
#[derive(Clone, Debug, Args)]
#[command(after_help = "\
Examples:
  holdfast status --data /srv/holdfast
  holdfast status --data /srv/holdfast --json | jq .role")]
pub struct StatusArgs {
    /// On a terminal, show every figure, as in a pipe
    #[arg(long)]
    all: bool,
}

/// Runs it.
pub(crate) fn run(global: &Global, args: &StatusArgs, output: &Output) -> Result<(), CliError> {
    let client = AdminClient::new(&global.data);
    let mut status = client.request_blocking(Method::GET, STATUS_PATH, None)?;
    // A witness has none, nor has a server that was started before this file was replaced.
    let overview = client.request_blocking(Method::GET, OVERVIEW_PATH, None).unwrap_or_default();
    if let (Some(all), Some(first)) = (status.as_object_mut(), overview.pointer("/findings/0")) {
        all.insert("first_finding".to_owned(), first.clone());
    }
    if !args.all && std::io::stdout().is_terminal() && overview.is_object() {
        return output.show(&status, &super::status_screen::text(&status, &overview));
    }
    let details = match status.get("cluster") {
        Some(cluster) => format!("{}\n{}", cluster_status::node_table(cluster), text(&of_cluster_node(&status))),
        None => text(&status),
    };
    output.show(&status, &format!("{}{details}", headline(&status, &overview)))
}

/// The status without the roles of a pair, and without what the sentence and the table of nodes have shown.
fn of_cluster_node(status: &Value) -> Value {
    let mut shown = status.as_object().cloned().unwrap_or_default();
    shown.retain(|name, _| !matches!(name.as_str(), "pair" | "role" | "epoch"));
    if let Some(cluster) = shown.get_mut("cluster").and_then(Value::as_object_mut) {
        cluster.retain(|name, _| !matches!(name.as_str(), "nodes" | "summary"));
        for name in ["notices", "quarantine", "certificate_days_left"] {
            cluster.insert(name.to_owned(), status["pair"][name].clone());
        }
    }
    shown.into()
}

/// What an operator wants to know first, in sentences; the figures follow.
fn headline(status: &Value, overview: &Value) -> String {
    let mut lines = String::new();
    let sentences = [status.pointer("/pair/summary"), status.get("backup_summary"), status.get("summary")];
    for sentence in sentences.into_iter().flatten().filter_map(Value::as_str) {
        lines.push_str(&format!("{sentence}\n"));
    }
    // Programs read the sentence of the pair on the first line.
    let critical = overview["findings"].as_array().into_iter().flatten().skip(1).filter(|it| it["level"] == "critical");
    for finding in status.get("first_finding").into_iter().chain(critical) {
        let part = |name: &str| finding.get(name).and_then(Value::as_str).unwrap_or_default();
        lines.push_str(&format!("{}: {}\n", part("level"), part("detail")));
    }
    for notice in status.get("notices").and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_str) {
        if status["first_finding"]["detail"] != notice {
            lines.push_str(&format!("! {notice}\n"));
        }
    }
    for alarm in status.get("backup_alarms").and_then(Value::as_array).into_iter().flatten() {
        let part = |name: &str| alarm.get(name).and_then(Value::as_str).unwrap_or_default();
        lines.push_str(&format!("! {}\n  -> {}\n", part("text"), part("action")));
    }
    if lines.is_empty() { lines } else { lines + "\n" }
}

/// One line per figure, nested ones with dots: `disk.free_bytes`.
pub(super) fn text(status: &Value) -> String {
    fn visit(prefix: &str, value: &Value, rows: &mut Vec<Vec<String>>) {
        match value {
            Value::Object(members) => {
                for (name, member) in members {
                    let name = if prefix.is_empty() { name.clone() } else { format!("{prefix}.{name}") };
                    visit(&name, member, rows);
                }
            }
            Value::Array(items) => {
                for (index, item) in items.iter().enumerate() {
                    visit(&format!("{prefix}[{index}]"), item, rows);
                }
            }
            Value::String(text) => rows.push(vec![prefix.to_owned(), text.clone()]),
            other => rows.push(vec![prefix.to_owned(), other.to_string()]),
        }
    }
    let mut rows = Vec::new();
    visit("", status, &mut rows);
    output::table(&rows)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn nested_figures_become_lines() {
        let status = json!({ "role": "active", "disk": { "free_bytes": 7 }, "workers": [{ "name": "a" }] });
        assert_eq!(text(&status), "disk.free_bytes  7\nrole             active\nworkers[0].name  a\n");
    }

    #[test]
    fn what_is_most_urgent_follows_the_sentences() {
        let first = json!({ "code": "disk_full", "level": "critical", "detail": "The data disk is nearly full." });
        let status = json!({ "backup_summary": "backups are in order", "first_finding": first });
        let overview =
            json!({ "findings": [first, { "level": "critical", "detail": "More." }, { "level": "warning" }] });
        assert_eq!(
            headline(&status, &overview),
            "backups are in order\ncritical: The data disk is nearly full.\ncritical: More.\n\n"
        );
    }

    #[test]
    fn without_a_server_it_says_how_to_start_one() {
        let dir = tempfile::tempdir().unwrap();
        let global = Global { data: dir.path().to_owned(), json: false };
        let error = run(&global, &StatusArgs { all: false }, &Output::new(false)).unwrap_err();
        assert!(error.to_string().contains("holdfast serve --data"), "{error}");
        assert_eq!(error.exit_code(), 1);
    }
}
