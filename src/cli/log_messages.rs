//! `holdfast log messages`: prints the messages of a quarantined state, whose records the log has lost.

use std::path::Path;
use std::sync::Arc;

use holdfast_base::ops::datadir::DataDir;
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::{Direction, ViewError, ViewExt as _};
use holdfast_store::projection::{Options, Projection};
use serde_json::json;

use super::{CliError, Global, Output, as_owner};

/// Messages that are read at once.
const PAGE: usize = 500;

/// `dir` is a path, or a name in the quarantine.
pub(super) fn run(global: &Global, dir: &Path, output: &Output) -> Result<(), CliError> {
    as_owner(&global.data)?;
    let place = super::log::place_of(&DataDir::open(&global.data).map_err(CliError::failed)?)?;
    let dir = if dir.exists() { dir.to_owned() } else { global.data.join("quarantine").join(dir) };
    if !dir.join("state").is_dir() {
        return Err(CliError::failed(format!("there is no state in {}", dir.display())));
    }
    let options = Options::new(&dir, place.cluster, Arc::new(|_| {}));
    let state = Projection::open(&options).map_err(CliError::failed)?.projection;
    let mut next = (ChannelId(0), 0);
    loop {
        let range = Key::Message(next.0, next.1)..=Key::Message(ChannelId(u64::MAX), u64::MAX);
        let page = state.rows::<rows::Message>(range, Direction::Up, PAGE).map_err(CliError::failed)?;
        for (key, message) in &page {
            let Key::Message(channel, seq) = *key else { continue };
            next = (channel, seq + 1);
            if !output.line(&line(&state, (channel, seq), message, output.is_json()).map_err(CliError::failed)?)? {
                return Ok(());
            }
        }
        if page.len() < PAGE {
            return Ok(());
        }
    }
}

fn line(
    state: &Projection,
    (id, seq): (ChannelId, u64),
    message: &rows::Message,
    as_json: bool,
) -> Result<String, ViewError> {
    let name = state.row::<rows::Channel>(Key::Channel(id))?.map(|channel| channel.name.clone());
    let channel = name.filter(|name| !name.is_empty()).unwrap_or_else(|| id.to_string());
    let user = state.row::<rows::User>(Key::User(UserId(message.sender)))?;
    let sender = user.map(|user| user.username.clone()).unwrap_or_default();
    let at = jiff::Timestamp::from_millisecond(message.created_ms as i64).unwrap_or_default().to_string();
    let (body, deleted) = (&message.body, message.deleted_ms > 0);
    Ok(match (as_json, deleted) {
        (true, _) => json!({
            "at": at, "channel_id": id, "channel": channel, "seq": seq, "sender": sender, "body": body, "deleted": deleted,
        })
        .to_string(),
        (false, true) => format!("{at} #{channel} {sender}: deleted"),
        (false, false) => format!("{at} #{channel} {sender}: {body:?}"),
    })
}
