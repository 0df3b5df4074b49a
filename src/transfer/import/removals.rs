//! Removes what the source no longer has: what an archive states to be deleted, and what a complete one lacks.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_core::chat::history::commands::{Action, Correction, Corrections};
use holdfast_core::chat::history::is_importing;
use holdfast_core::chat::history::row::{ImportSource, ImportedChannel};
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::{Direction, ViewExt as _};

use super::limits::{BATCH_BYTES_MAX, BATCH_RECORDS_MAX};
use super::messages::visit_stored;
use super::run::Pass;
use super::{Result, channels};

/// Logs corrections in batches.
pub(super) fn log(pass: &Pass<'_>, id: ChannelId, corrections: impl IntoIterator<Item = Correction>) -> Result<()> {
    let (mut corrections, mut messages, mut bytes) = (corrections.into_iter().peekable(), Vec::new(), 0);
    while let Some(correction) = corrections.next() {
        bytes += correction.body.as_ref().map_or(0, String::len);
        messages.push(correction);
        if messages.len() == BATCH_RECORDS_MAX || bytes >= BATCH_BYTES_MAX || corrections.peek().is_none() {
            pass.target
                .log(Action::Corrections(Corrections { channel: id.0, messages: std::mem::take(&mut messages) }))?;
            bytes = 0;
        }
    }
    Ok(())
}

/// Deletes messages, and counts them under a rule. `name` identifies their channel in the report.
pub(super) fn delete(
    pass: &mut Pass<'_>,
    (id, name): (ChannelId, &str),
    rule: &str,
    messages: Vec<Correction>,
) -> Result<()> {
    for _ in &messages {
        pass.ledger.lose(rule, name);
        pass.additions.removed_messages += 1;
        pass.require_current_version();
    }
    log(pass, id, messages)
}

/// Reports the messages that the latest archive lacks, or deletes them if it is declared complete.
pub(super) fn handle_missing(pass: &mut Pass<'_>, channel: (ChannelId, &str), messages: Vec<Correction>) -> Result<()> {
    if pass.options.complete {
        return delete(pass, channel, "removed_as_missing", messages);
    }
    messages.iter().for_each(|_| pass.ledger.lose("missing_in_export", channel.1));
    Ok(())
}

/// The importing conversations that earlier runs of this source have made. Version 0.3 did not record the source.
pub(super) fn earlier_conversations(pass: &Pass<'_>) -> Result<BTreeSet<ChannelId>> {
    let (view, mut found) = (pass.target.view(), BTreeSet::new());
    let sources =
        view.rows::<ImportSource>(Key::ImportSource(0)..=Key::ImportSource(u64::MAX), Direction::Up, usize::MAX)?;
    let is_only_source = sources.iter().all(|(key, _)| *key == Key::ImportSource(pass.source));
    let all = Key::ImportedChannel(0)..=Key::ImportedChannel(u64::MAX);
    for (_, link) in view.rows::<ImportedChannel>(all, Direction::Up, usize::MAX)? {
        let id = ChannelId(link.channel);
        found.extend(((is_only_source || link.source == pass.source) && is_importing(view, id)?).then_some(id));
    }
    Ok(found)
}

/// The same for a conversation that the latest archive lacks altogether. A channel is then closed.
pub(super) fn handle_missing_conversation(pass: &mut Pass<'_>, id: ChannelId) -> Result<()> {
    let Some(row) = pass.target.view().row::<rows::Channel>(Key::Channel(id))? else { return Ok(()) };
    // A reply replaces its copy, which has the same key.
    let mut messages = BTreeMap::new();
    visit_stored(pass.target, id, |root, seq, row| {
        let key = row.import_key().filter(|_| row.deleted_ms == 0);
        messages.extend(key.map(|key| (key, Correction { key, root, seq, body: None })));
    })?;
    // The report names no private conversation that the admin's archive does not.
    let name = if holdfast_core::access::is_open(row.kind()) { row.name.clone() } else { id.to_string() };
    pass.ledger.lose("channel_missing", &name);
    handle_missing(pass, (id, &name), messages.into_values().collect())?;
    if pass.options.complete && row.direct.is_empty() { channels::close(pass, &row) } else { Ok(()) }
}
