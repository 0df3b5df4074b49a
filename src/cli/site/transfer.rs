//! `holdfast site export` and `import`. This process reads and writes the folder, so the server needs no access to it.

use std::path::Path;

use data_encoding::BASE64;
use holdfast_base::ops::disk::size_text;
use holdfast_base::ops::durable_file::sync_dir;
use holdfast_sites::stick;
use hyper::Method;
use serde_json::{Value, json};

use super::show::text;
use super::{PATH, cannot, get, post};
use crate::cli::admin_client::{AdminClient, AdminError};
use crate::cli::output::{Progress, counted};
use crate::cli::{CliError, Output};

pub(super) fn export(client: &AdminClient, site: &str, folder: &Path, output: &Output) -> Result<(), CliError> {
    let (mut cursor, mut packets, mut bytes, mut progress) = (Value::Null, 0, 0, Progress::new());
    while let packet @ Value::Object(_) =
        &post(client, "/export", &json!({ "site": site, "cursor": cursor }))?["packet"]
    {
        let sealed = BASE64.decode(packet["data"].as_str().unwrap_or_default().as_bytes()).map_err(CliError::failed)?;
        stick::write(folder, &text(&packet["name"]), &sealed).map_err(|error| cannot("write to", folder, &error))?;
        (cursor, packets, bytes) = (packet["cursor"].clone(), packets + 1, bytes + sealed.len() as u64);
        progress.say(&format!("{} written", size_text(bytes)));
    }
    // Not every file system of a stick can sync a directory.
    drop(sync_dir(folder));
    let done = format!(
        "Wrote {} ({}) to {}.\nAt {site}, run: holdfast site import FOLDER",
        counted(packets, "packet"),
        size_text(bytes),
        folder.display()
    );
    output.show(&json!({ "packets": packets, "bytes": bytes }), &done)
}

#[derive(Default, serde::Serialize)]
struct Imported {
    packets: u64,
    facts: u64,
    files: u64,
    /// Some packets could not be applied.
    gap: bool,
    refused: Vec<Value>,
}

/// The packets for this site. A stick may also carry those of others.
fn own_packets(client: &AdminClient, folder: &Path) -> Result<Vec<std::path::PathBuf>, CliError> {
    if folder.is_file() {
        return Ok(vec![folder.to_owned()]);
    }
    let (all, prefix) = (
        stick::list(folder).map_err(|error| cannot("read", folder, &error))?,
        text(&get(client, "")?["site"]["file_prefix"]),
    );
    let own: Vec<_> = all.iter().filter(|name| name.starts_with(&prefix)).map(|name| folder.join(name)).collect();
    if own.is_empty() {
        let others = if all.is_empty() {
            "; unpack the console's .tar files first, if there are any".to_owned()
        } else {
            format!(", and {} for other sites [packet_misaddressed]", all.len())
        };
        return Err(CliError::failed(format!("{} has no packets for this site{others}", folder.display())));
    }
    Ok(own)
}

pub(super) fn import(client: &AdminClient, folder: &Path, keep: bool, output: &Output) -> Result<(), CliError> {
    let (paths, mut done, mut progress, mut lines) =
        (own_packets(client, folder)?, Imported::default(), Progress::new(), Vec::new());
    let mut waiting = Vec::new();
    for path in &paths {
        let body = json!({ "data": BASE64.encode(&stick::read(path).map_err(|error| cannot("read", path, &error))?) });
        let answer = match client.request_blocking(Method::POST, &format!("{PATH}/import"), Some(&body)) {
            Err(AdminError::Problem(problem)) if problem.code.starts_with("packet_") => {
                lines.push(format!("Refused {}: {} [{}]", path.display(), problem.title, problem.code));
                done.refused.push(json!({ "file": path.to_string_lossy(), "code": problem.code }));
                // The others may be accepted later, or elsewhere.
                if !keep && matches!(&*problem.code, "packet_damaged" | "packet_too_large" | "packet_from_removed_site")
                {
                    drop(std::fs::rename(path, path.with_extension("refused")));
                }
                continue;
            }
            answer => answer?,
        };
        waiting.push((answer["site"].clone(), path));
        if answer["gap"] == true {
            continue;
        }
        done.packets += 1;
        done.facts += answer["facts"].as_u64().unwrap_or(0);
        done.files += u64::from(answer["completed_file"] == true);
        // A later export replaces what was left of an earlier one. A read-only stick keeps its packets, which does no harm.
        let is_replaced = |(site, other): &mut (Value, &std::path::PathBuf)| {
            *site == answer["site"] && other.extension() == path.extension()
        };
        waiting.extract_if(.., is_replaced).filter(|_| !keep).for_each(|(_, path)| drop(std::fs::remove_file(path)));
        progress.say(&format!("{} of {} packets imported", done.packets, paths.len()));
    }
    done.gap = !waiting.is_empty();
    lines.push(format!(
        "Imported {}: {}, {}.",
        counted(done.packets, "packet"),
        counted(done.facts, "change"),
        counted(done.files, "file")
    ));
    if done.facts + done.files == 0 && !done.gap && done.refused.is_empty() {
        lines.push("No changes have arrived. If you expected some, they come with the next round trip.".to_owned());
    }
    lines.extend(done.gap.then(|| {
        format!(
            "{} could not be applied, because an earlier one is missing. Nothing is lost.",
            counted(waiting.len() as u64, "packet")
        )
    }));
    lines.push(
        "To confirm what has arrived and to request the rest, carry an export back: holdfast site export SITE FOLDER"
            .to_owned(),
    );
    output.show(&done, &lines.join("\n"))?;
    if done.gap || !done.refused.is_empty() { Err(CliError::Reported) } else { Ok(()) }
}
