//! The output of `holdfast site` for people.

use holdfast_base::clock::now_ms;
use serde_json::Value;

use crate::cli::output::{counted, table};
use crate::cli::restore::time;

/// A string from the server, without anything that a terminal would execute.
pub(in crate::cli) fn text(value: &Value) -> String {
    value.as_str().unwrap_or_default().replace(char::is_control, " ")
}

pub(in crate::cli) fn items(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

pub(in crate::cli) fn joined(value: &Value) -> String {
    items(value).map(text).collect::<Vec<_>>().join(", ")
}

fn duration(seconds: u64) -> String {
    match seconds {
        0..120 => format!("{seconds} s"),
        120..7_200 => format!("{} min", seconds / 60),
        7_200..172_800 => format!("{} h", seconds / 3_600),
        _ => format!("{} days", seconds / 86_400),
    }
}

fn ago(ms: &Value) -> Option<String> {
    ms.as_u64().map(|ms| format!("{} ago", duration(now_ms().saturating_sub(ms) / 1_000)))
}

fn title(site: &Value) -> String {
    format!(
        "{} (site {}, {})",
        text(&site["name"]),
        site["number"],
        if site["branch"] == true { "branch" } else { "trusted" }
    )
}

/// What a peer still lacks. `done` is what has not happened to it.
fn behind(peer: &Value, done: &str) -> String {
    let seconds = peer["lag_seconds"].as_u64().unwrap_or(0);
    format!("the changes of the last {} are not {done}", duration(seconds.max(1)))
}

fn peer(peer: &Value) -> String {
    let link = &peer["link"];
    if peer["removed"] == true || link["carrier"] == "none" && peer["heard_ms"].is_null() {
        return format!(
            "{}: {}\n",
            title(peer),
            if peer["removed"] == true { "removed" } else { "no link from this site" }
        );
    }
    let mut carrier =
        format!("{} {}{}", text(&link["carrier"]), joined(&link["addresses"]), text(&link["folder"])).trim().to_owned();
    for (label, value) in
        [(" ", &link["broker"]["url"]), (", incoming ", &link["incoming_folder"]), (", one-way: ", &link["one_way"])]
    {
        carrier.extend(Some(text(value)).filter(|value| !value.is_empty()).map(|value| format!("{label}{value}")));
    }
    carrier.extend((link["unencrypted"] == true).then_some(", not encrypted"));
    carrier.extend(link["file_bytes_max"].as_u64().map(|bytes| format!(", files over {} MiB on demand", bytes >> 20)));
    let done = if link["one_way"] == "send" { "handed to the gateway" } else { "confirmed" };
    let received = counted(peer["received_facts"].as_u64().unwrap_or(0), "change");
    let result = if peer["differing"] == 0 {
        "no difference among the channels and users at rest".to_owned()
    } else {
        format!("{} channels or users differ", peer["differing"])
    };
    let rows = [
        ("link", carrier),
        ("sent", if peer["in_sync"] == true { format!("everything is {done}") } else { behind(peer, done) }),
        (
            "received",
            ago(&peer["heard_ms"]).map_or("nothing yet".to_owned(), |ago| format!("{received}; last heard {ago}")),
        ),
        ("compared", ago(&peer["compared_ms"]).map_or("not yet".to_owned(), |ago| format!("{ago}: {result}"))),
    ];
    let [link_row, sent, received, compared] = rows;
    let rows = match link["one_way"].as_str() {
        Some("send") => vec![link_row, sent],
        Some(_) => vec![link_row, received, ("resend code", text(&peer["resend_code"]))],
        None => vec![
            link_row,
            sent,
            ("files", super::risk::files(peer)),
            received,
            compared,
            ("browsers", joined(&peer["addresses"])),
        ],
    };
    format!(
        "{}\n{}",
        title(peer),
        table(&Vec::from_iter(rows.into_iter().map(|(label, value)| vec![format!("  {label}"), value])))
    )
}

pub(super) fn status(status: &Value) -> String {
    let own = &status["site"];
    if own.is_null() {
        return "This installation has no sites. To make it the first one: holdfast site init NAME".to_owned();
    }
    let mut lines = vec![format!("This is {}.", title(own))];
    lines
        .extend(own["indexed_rows"].as_u64().map(|rows| format!("Indexing the existing data: {rows} records so far.")));
    lines.extend(
        own["awaited_files"]
            .as_u64()
            .filter(|count| *count > 0)
            .map(|count| format!("Not here yet: {}.", counted(count, "file"))),
    );
    lines.extend([super::risk::position(status), String::new()]);
    lines.extend(items(&status["peers"]).map(|one| peer(one) + &super::risk::loss(one)));
    lines.extend(
        items(&status["alarms"])
            .map(|alarm| format!("{} [{}]: {}", text(&alarm["level"]), text(&alarm["code"]), text(&alarm["detail"]))),
    );
    lines.join("\n")
}

pub(super) fn zones(zones: &Value) -> String {
    let zone = |zone: &Value| {
        let list = |field| Some(joined(&zone[field])).filter(|list| !list.is_empty()).unwrap_or("none".to_owned());
        format!(
            "{}\n{}\n",
            text(&zone["name"]),
            table(&["sites", "channels", "users"].map(|field| vec![format!("  {field}"), list(field)]))
        )
    };
    items(&zones["items"]).map(zone).collect::<String>()
        + "default\n  all trusted sites, with all other channels and users"
}

pub(super) fn conflicts(conflicts: &Value) -> String {
    let mut lines = Vec::new();
    for conflict in items(&conflicts["items"]) {
        lines.push(format!("{}: {}", text(&conflict["field"]).replace('_', " "), joined(&conflict["about"])));
        for (choice, number) in items(&conflict["choices"]).zip(1..) {
            let user = if choice["user"].is_null() { "the operator".to_owned() } else { text(&choice["user"]) };
            let (at, effect) = (
                time(choice["at_ms"].as_u64().unwrap_or(0)),
                if choice["in_effect"] == true { " (in effect)" } else { "" },
            );
            lines.push(format!(
                "  {number}. {}{effect}, by {user} at {}, {at}",
                choice["value"],
                text(&choice["site"])
            ));
        }
        let (cause, option) = match items(&conflict["choices"]).count() {
            0 => ("  Another site has used the same name.\n", "--rename NAME"),
            1 => ("  Its author was no longer an admin at another site. Change it back, or accept it:\n", "--keep 1"),
            _ => ("", "--keep NUMBER"),
        };
        lines.push(format!("{cause}  holdfast site resolve {} {option}\n", text(&conflict["id"])));
    }
    if lines.is_empty() { "There are no conflicts.".to_owned() } else { lines.join("\n") }
}

pub(super) fn removal(removal: &Value) -> String {
    let notes = [
        (
            "orphaned_zones",
            "These zones have no trusted site left. Give them one with `holdfast site zone ZONE --sites`",
        ),
        ("users", "If its disks are not under your control, reset the passwords and two-factor authentication of"),
    ];
    let note = |(field, text)| {
        Some(joined(&removal[field])).filter(|list| !list.is_empty()).map(|list| format!("\n{text}: {list}"))
    };
    "The site is removed. Shut down its servers.".to_owned() + &notes.into_iter().filter_map(note).collect::<String>()
}
