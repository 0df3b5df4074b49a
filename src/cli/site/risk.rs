//! The lines of `holdfast site status` and `site lost` about data that is at risk or lost.

use serde_json::Value;

use super::show::{items, joined, text};
use crate::cli::broker::describe_checks;
use crate::cli::output::{counted, table};
use crate::cli::restore::time;

/// What the loss of this site would cost.
pub(super) fn position(status: &Value) -> String {
    let own = &status["site"];
    let has_exceptions = items(&status["peers"])
        .any(|peer| peer["loss"].is_null() && !peer["heard_ms"].is_null() && peer["skipped_files"] != 0);
    let line = match (own["safe_before_ms"].as_u64(), own["at_risk_since_ms"].as_u64()) {
        (None | Some(0), _) => return "At risk: no other trusted site has confirmed a complete copy.".to_owned(),
        (_, Some(ms)) => format!("At risk: changes and files since {} may exist only at this site.", time(ms)),
        _ if has_exceptions => "All shared changes are safe at another site. For files, see below.".to_owned(),
        _ => "All shared changes and files are safe at another site.".to_owned(),
    };
    let zones = joined(&own["sole_zones"]);
    if zones.is_empty() { line } else { format!("{line} This leaves out zones without another trusted site: {zones}.") }
}

/// The files that a peer lacks.
pub(super) fn files(peer: &Value) -> String {
    match ["pending_files", "skipped_files"].map(|field| peer[field].as_u64()) {
        [Some(0), Some(0)] => "it has those of all confirmed messages".to_owned(),
        [Some(pending), Some(0)] => format!("{pending} not there yet"),
        [Some(pending), Some(skipped)] => {
            format!("{pending} on the way; {skipped} not copied, because of its size limit or virus scanner")
        }
        _ => "not reported".to_owned(),
    }
}

/// What went with a lost or removed site; empty for any other.
pub(super) fn loss(peer: &Value) -> String {
    let (loss, name) = (&peer["loss"], text(&peer["name"]));
    let Some(count) = loss["file_count"].as_u64() else { return String::new() };
    let since = loss["missing_since_ms"].as_u64().map_or("at any time".to_owned(), |ms| format!("since {}", time(ms)));
    let mut lines = vec![format!("Changes made at {name} {since} may be missing here.")];
    if count > 0 {
        let row = |file: &Value| {
            let place = match file["channel"] {
                Value::Null => "in a private conversation".to_owned(),
                _ => format!("{} in #{}", text(&file["name"]), text(&file["channel"])),
            };
            vec![format!("  {}", time(file["sent_ms"].as_u64().unwrap_or(0))), text(&file["sender"]), place]
        };
        lines.push(format!(
            "{} never arrived. Uploading the same file again restores it. The newest:",
            counted(count, "file")
        ));
        lines.push(table(&Vec::from_iter(items(&loss["files"]).map(row))).trim_end().to_owned());
    }
    if items(&loss["checklist"]).next().is_some() {
        lines.push("Checklist:".to_owned());
        lines.extend(describe_checks(&loss["checklist"]).lines().map(|line| format!("  {line}")));
    }
    lines.join("\n") + "\n"
}
