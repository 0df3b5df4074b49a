//! Split-brain detection after a forced recovery. The recovered node keeps its old certificates only to ask the removed nodes whether
//! they have a majority again, and to tell them of the recovery. Must never accept a link with those certificates.

use std::io;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use holdfast_base::ops::durable_file::{create_private_dir, write_private};
use holdfast_core::failover::Member;

use super::survey::{Response, STATUS_PATH, Survey};
use crate::bootstrap::blocking;
use crate::contacts::Contacts;
use crate::context::Context;
use crate::exchange::RECOVERED_PATH;
use crate::limits::{NODE_EXCHANGE_MS, SPLIT_WATCH_DAYS};

const DIR: &str = "before-recovery";
/// Makes a pair directory valid, so it is copied last.
const MEMBERSHIP: &str = "pair.toml";

/// Copies what a survey needs, unless an interrupted recovery has already discarded it.
pub(super) fn keep_credentials(pair_dir: &Path) -> io::Result<()> {
    if !pair_dir.join(MEMBERSHIP).exists() {
        return Ok(());
    }
    discard_credentials(pair_dir)?;
    create_private_dir(&pair_dir.join(DIR))?;
    let names = ["ca.pem", "ca-key.pem", "member.pem", "settings.bin", crate::addresses::FILE, MEMBERSHIP];
    for name in names.into_iter().filter(|name| pair_dir.join(name).exists()) {
        write_private(&pair_dir.join(DIR).join(name), &std::fs::read(pair_dir.join(name))?)?;
    }
    Ok(())
}

pub(super) fn discard_credentials(pair_dir: &Path) -> io::Result<()> {
    let dir = pair_dir.join(DIR);
    if dir.exists() { std::fs::remove_dir_all(dir) } else { Ok(()) }
}

/// `None`: there was no recovery, or it was long ago and no removed node is known to run.
fn open_survey(dir: &Path, is_split: bool) -> Option<Survey> {
    let age = std::fs::metadata(dir.join(MEMBERSHIP)).and_then(|file| file.modified()).ok()?.elapsed();
    if !is_split && age.is_ok_and(|age| age.as_secs() > SPLIT_WATCH_DAYS * 86_400) {
        return None;
    }
    let opened = Survey::open(dir, &Contacts::open(dir));
    opened.inspect_err(|error| tracing::warn!(%error, "cannot watch the nodes that the recovery removed")).ok()?
}

/// Watches the removed nodes, until it is dropped or there is nothing to watch.
pub(crate) async fn watch(context: Arc<Context>) {
    let mut is_split = false;
    loop {
        let dir = context.place.data.join("pair").join(DIR);
        let Some(mut survey) = blocking(&context, move || open_survey(&dir, is_split)).await else { return };
        let settings = context.settings.latest();
        let reached = context.peers().into_iter().filter(|peer| context.is_reached(*peer));
        let rejoined: Vec<String> = reached.flat_map(|peer| settings.addresses(peer)).collect();
        survey.peers.values_mut().for_each(|addresses| addresses.retain(|address| !rejoined.contains(address)));
        let responses = survey.ask(STATUS_PATH).await;
        is_split = responses.iter().any(|(_, response)| match response {
            Response::Status(status) => status.has_majority(),
            // Only a majority can have done that.
            Response::Removed => true,
        });
        if is_split {
            let running: Vec<Member> = responses.iter().map(|(node, _)| *node).collect();
            context.exchange.note_rivals(running);
            survey.ask(RECOVERED_PATH).await;
        } else {
            context.exchange.note_rivals(Vec::new());
        }
        tokio::time::sleep(Duration::from_millis(NODE_EXCHANGE_MS)).await;
    }
}
