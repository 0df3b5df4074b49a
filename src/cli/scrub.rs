//! `holdfast retention scrub`: erases removed text from the disks, and shows the date for each place.

use clap::Args;
use hyper::Method;
use serde_json::Value;

use super::admin_client::AdminClient;
use super::retention::{POLL_INTERVAL, date, items};
use super::{CliError, Global, Output, output};

const PATH: &str = "/api/v1/admin/scrub";

/// `holdfast retention scrub`
#[derive(Clone, Debug, Args)]
#[command(after_help = "\
The scrub runs in the background on every node of this site.

Examples:
  holdfast retention scrub
  holdfast retention scrub --status")]
pub(super) struct ScrubArgs {
    /// Start nothing; show the date for each node, site and backup target
    #[arg(long)]
    status: bool,
    /// Wait until every node of this site is clean or late
    #[arg(long)]
    wait: bool,
}

pub(super) fn run(global: &Global, args: &ScrubArgs, output: &Output) -> Result<(), CliError> {
    let method = if args.status { Method::GET } else { Method::POST };
    let (client, mut progress) = (AdminClient::new(&global.data), output::Progress::new());
    let mut status = client.request_blocking(method, PATH, None)?;
    while args.wait
        && let Some(node) = items(&status["nodes"]).iter().find(|node| node["state"] == "pending")
    {
        progress.say(&format!("Waiting for {}", row("node", node).join("  ")));
        std::thread::park_timeout(POLL_INTERVAL);
        status = client.request_blocking(Method::GET, PATH, None)?;
    }
    output.show(&status, &text(&status))
}

fn text(status: &Value) -> String {
    let mut lines = vec![
        format!("Last scrub: {}", date(&status["started_ms"])),
        format!("Next scrub: {}", date(&status["next_ms"])),
    ];
    if let Some(days @ 1..) = status["feed_keep_days"].as_u64() {
        lines.push(format!("The change feed keeps removed text for {}.", output::counted(days, "day")));
    }
    let mut rows = vec![["PLACE", "STATE", "CLEAN BEFORE", "DUE", "REASON"].map(str::to_owned).to_vec()];
    for kind in ["node", "site", "target"] {
        rows.extend(items(&status[format!("{kind}s")]).iter().map(|place| row(kind, place)));
    }
    if rows.len() > 1 {
        lines.push(format!(
            "Covers what was removed before {}.\n\n{}",
            date(&status["covers_ms"]),
            output::table(&rows)
        ));
    }
    if items(&status["nodes"]).iter().any(|node| node["reason"] == "leftovers") {
        lines.push(
            "A folder can be the last copy of evidence under a legal hold. Run `holdfast merge --data-dir FOLDER` before you delete it."
                .to_owned(),
        );
    }
    lines.join("\n")
}

fn row(kind: &str, place: &Value) -> Vec<String> {
    let field = |name: &str| place[name].as_str().unwrap_or_default();
    let reason = match field("reason") {
        "absent" => "has not reported",
        "no_room" => "not enough disk space",
        "unmerged" => "open conflicts or unmerged records",
        "peer" => "waits for another node",
        "backup" => "waits for a backup of the log",
        "leftovers" => "merge, review and delete these folders",
        "unreported" => "has not reported a newer scrub",
        "retention" => "older backups have not expired",
        "append_only" => "append-only: delete older backups there",
        "kept" => "nothing removes the older backups",
        code => code,
    };
    let details = items(&place["details"]).iter().filter_map(Value::as_str);
    let reason = Vec::from_iter([reason].into_iter().chain(details)).join("; ");
    vec![
        format!("{kind} {}", field("name")),
        field("state").replace('_', " "),
        date(&place["clean_before_ms"]),
        date(&place["due_ms"]),
        reason,
    ]
}
