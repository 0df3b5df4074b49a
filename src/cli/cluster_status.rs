//! A cluster's status as text: one sentence, then a table of its nodes.

use holdfast_base::ops::disk::size_text;
use serde_json::Value;

use super::output::{counted, table};

/// The sentence and the table.
pub(super) fn text(status: &Value) -> String {
    let summary = status["summary"].as_str().unwrap_or_default();
    let warnings: String = warnings(status).flat_map(|warning| ["\nWarning: ".to_owned(), warning]).collect();
    let (copies, wanted) = (&status["file_copies"], status["file_copies_wanted"].as_str().unwrap_or_default());
    let setting = match wanted.parse::<u64>() {
        Ok(number) if *copies == number => "as set".to_owned(),
        Ok(number) => format!("{number} are set, but fewer nodes hold files"),
        Err(_) => wanted.to_owned(),
    };
    format!("{summary}{warnings}\nCopies of each file: {copies} ({setting}).\n\n{}", node_table(status))
}

fn warnings(status: &Value) -> impl Iterator<Item = String> {
    let zone = status["majority_zone"]
        .as_str()
        .map(|zone| format!("zone {zone} has a majority of the voters, so the cluster does not survive its loss."));
    let lost = status["files_lost"]
        .as_u64()
        .filter(|count| *count > 0)
        .map(|count| format!("all copies of {} are lost. Only a backup can bring them back.", counted(count, "file")));
    let unavailable = (status["files_unavailable"] == true)
        .then(|| "some files may be only on the nodes that are down, and cannot be opened meanwhile.".to_owned());
    [zone, lost, unavailable].into_iter().flatten()
}

/// One row per node.
pub(super) fn node_table(status: &Value) -> String {
    let heading = ["NODE", "NAME", "ROLE", "STATE", "APPLIED", "CLIENTS", "FILES", "VERSION", "ADDRESS"]
        .map(str::to_owned)
        .to_vec();
    let nodes = || status["nodes"].as_array().into_iter().flatten();
    let mut rows: Vec<Vec<String>> =
        std::iter::once(heading).chain(nodes().map(|node| row(node, &status["leader"]))).collect();
    if nodes().any(|node| node["zone"].is_string()) {
        let zone = |node: &Value| match node["zone"].as_str() {
            Some(zone) if status["preferred_zone"] == zone => format!("{zone} (preferred)"),
            zone => zone.unwrap_or("-").to_owned(),
        };
        let zones = std::iter::once("ZONE".to_owned()).chain(nodes().map(zone));
        rows.iter_mut().zip(zones).for_each(|(row, zone)| row.insert(2, zone));
    }
    table(&rows)
}

fn row(node: &Value, leader: &Value) -> Vec<String> {
    let text = |key: &str| node[key].as_str().filter(|text| !text.is_empty()).unwrap_or("-").to_owned();
    let suffix = |key: &str, suffix: &'static str| if node[key] == true { suffix } else { "" };
    let role = match (node["number"] == *leader, node["voter"] == true) {
        (true, _) => "leader".to_owned(),
        (false, true) => "follower".to_owned(),
        _ if node["replica"] != true => "learner".to_owned(),
        _ => {
            node["upstream"].as_u64().map_or_else(|| "replica".to_owned(), |upstream| format!("replica of {upstream}"))
        }
    };
    vec![
        format!("{}{}", node["number"], suffix("this", " (this)")),
        text("name"),
        format!(
            "{role}{}{}{}",
            suffix("makes_backups", ", backups"),
            suffix("drained", if node["may_stop"] == false { ", drained (keep it running)" } else { ", drained" }),
            suffix("leaving", ", leaving")
        ),
        state(node),
        node["applied_index"].to_string(),
        if node["trouble"] == "unreachable" { "-".to_owned() } else { node["connections"].to_string() },
        match (node["files"].as_u64(), node["file_bytes"].as_u64()) {
            (Some(files @ 1..), Some(bytes)) => format!("{files} ({})", size_text(bytes)),
            _ => "-".to_owned(),
        },
        text("version"),
        text("client_url"),
    ]
}

fn state(node: &Value) -> String {
    match (node["trouble"].as_str(), node["heard_ms_ago"].as_u64()) {
        (None, _) => "in sync".to_owned(),
        (Some("unreachable"), Some(ms)) => format!("unreachable for {} s", ms / 1_000),
        (Some("files_missing"), _) if node["files_missing"] == 0 => "checking files".to_owned(),
        (Some("files_missing"), _) => format!("lacks {}", counted(node["files_missing"].as_u64().unwrap_or(0), "file")),
        (Some(trouble), _) => trouble.replace('_', " "),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_sentence_is_followed_by_one_row_per_node() {
        let status = json!({ "summary": "Exposed.", "leader": 1, "file_copies": 2, "file_copies_wanted": "majority", "nodes": [
            { "number": 1, "name": "a", "this": true, "voter": true, "applied_index": 90, "connections": 12, "version": "0.2.0", "client_url": "https://a" },
            { "number": 2, "name": "b", "voter": true, "leaving": true, "trouble": "unreachable", "heard_ms_ago": 61_500, "applied_index": 7 },
            { "number": 4, "name": "d", "trouble": "files_missing", "files_missing": 1, "applied_index": 90, "connections": 0, "files": 3, "file_bytes": 5 },
            { "number": 5, "name": "e", "replica": true, "upstream": 4, "applied_index": 89, "connections": 7, "files": 0 },
        ]});
        let expected = "\
Exposed.
Copies of each file: 2 (majority).

NODE      NAME  ROLE               STATE                 APPLIED  CLIENTS  FILES    VERSION  ADDRESS
1 (this)  a     leader             in sync               90       12       -        0.2.0    https://a
2         b     follower, leaving  unreachable for 61 s  7        -        -        -        -
4         d     learner            lacks 1 file          90       0        3 (5 B)  -        -
5         e     replica of 4       in sync               89       7        -        -        -
";
        assert_eq!(text(&status), expected);
    }

    #[test]
    fn lost_files_and_too_few_copies_are_named() {
        let status = json!({ "summary": "Protected.", "file_copies": 3, "file_copies_wanted": "4", "files_lost": 1 });
        let expected = "Protected.\nWarning: all copies of 1 file are lost. Only a backup can bring them back.\n\
                        Copies of each file: 3 (4 are set, but fewer nodes hold files).\n";
        assert!(text(&status).starts_with(expected), "{}", text(&status));
    }
}
