//! Reads Slack's export: lists of users and conversations, and a folder for each conversation with a file for each day.
//!
//! An export of Enterprise Grid has the same lists again in a folder for each workspace.

mod directory;
mod fields;
mod messages;
mod rich_text;
mod text;

use self::directory::{CHANNEL_LISTS, Directory, USER_LISTS};
use super::collector::Collector;
use super::ordering::Queue;
use super::records::Layout;
use crate::container::paths;
use crate::{ArchiveError, Container};

pub(super) fn is_export(container: &Container) -> bool {
    let has = |name: &str| container.size(name).is_some();
    USER_LISTS.into_iter().any(has) || CHANNEL_LISTS.into_iter().any(|(name, _)| has(name))
}

/// Returns the ID of the workspace or organisation.
pub(super) fn read(collector: &mut Collector<'_>, queue: &mut Queue) -> Result<String, ArchiveError> {
    let directory = Directory::read(collector)?;
    let container = collector.container;
    for file in container.names().filter(|name| is_day(paths::file_name(name))) {
        let channel = directory.folders.get(paths::folder(file));
        if channel.is_none() && is_upload(file) {
            continue;
        }
        collector.read_records(file, Layout::Array, |collector, record, location| {
            messages::Reader { collector, directory: &directory, location }.read(
                queue,
                record,
                channel.copied().flatten(),
            )
        })?;
    }
    Ok(directory.source)
}

/// Whether a file has a name such as `2016-02-07.json`.
fn is_day(name: &str) -> bool {
    name.bytes().map(|byte| if byte.is_ascii_digit() { b'0' } else { byte }).eq(*b"0000-00-00.json")
}

/// A user chose the name and content of such a file, so it is never read as a part of the export.
fn is_upload(name: &str) -> bool {
    name.split('/').any(|part| matches!(part, "__uploads" | "attachments"))
}

/// A `ts` such as `1454892394.000004` in microseconds. A float would lose the last digits.
fn parse_ts(json: &str) -> Option<u64> {
    let ts = json.trim_matches('"');
    let (seconds, fraction) = ts.split_once('.').unwrap_or((ts, "0"));
    let scale = 10_u64.pow(6_usize.checked_sub(fraction.len())? as u32);
    let time_us =
        seconds.parse::<u64>().ok()?.checked_mul(1_000_000)?.checked_add(fraction.parse::<u64>().ok()? * scale)?;
    super::content::is_valid_time(time_us / 1_000).then_some(time_us)
}

/// A time in seconds as milliseconds, or 0.
fn parse_ms(json: &str) -> u64 {
    parse_ts(json).unwrap_or_default() / 1_000
}

fn format_ts(time_us: u64) -> String {
    format!("{}.{:06}", time_us / 1_000_000, time_us % 1_000_000)
}
