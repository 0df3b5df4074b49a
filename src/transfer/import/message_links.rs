//! Rewrites links between the messages of an archive. It comes last, because a link can lead to a channel that is imported later.

use std::collections::HashMap;

use holdfast_archive::model::Link;
use holdfast_core::chat::history::commands::Correction;
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::limits::MESSAGE_BYTES_MAX;
use holdfast_core::rows::{Message, Reference};
use holdfast_core::sites;
use holdfast_core::view::{View, ViewExt as _};

use super::run::Pass;
use super::{Result, removals};

/// Where a message is.
#[derive(Clone, Copy)]
pub(super) struct Position {
    pub(super) channel: ChannelId,
    /// The `seq` of its thread's root, or 0.
    pub(super) root: u64,
    pub(super) seq: u64,
}

/// A message that has links.
pub(super) struct Linking {
    /// Its parts; none if its conversation can no longer be changed.
    pub(super) parts: Vec<Position>,
    pub(super) links: Vec<Link>,
    pub(super) location: String,
}

#[derive(Default)]
pub(super) struct MessageLinks {
    /// By the IDs of the channel, the thread and the message.
    targets: HashMap<(String, Option<String>, String), Position>,
    pub(super) pending: Vec<Linking>,
}

fn target_of(link: &Link) -> (String, Option<String>, String) {
    (link.channel.clone(), link.thread.clone(), link.message.clone())
}

impl MessageLinks {
    pub(super) fn add_target(&mut self, link: &Link, position: Position) {
        self.targets.insert(target_of(link), position);
    }
}

fn read(
    view: &dyn View,
    Position { channel, root, seq }: Position,
) -> Result<Option<(ChannelId, std::sync::Arc<Message>)>> {
    let stream = view.row::<Reference>(Key::ThreadAt(channel, root))?.map_or(channel, |thread| ChannelId(thread.id));
    Ok(view.row::<Message>(Key::Message(stream, seq))?.map(|row| (stream, row)))
}

/// The link that the web client would copy.
fn url(view: &dyn View, origin: &str, position: Position) -> Result<String> {
    let Position { channel, root, seq } = position;
    let mut url = match root {
        0 => format!("{origin}/c/{channel}?m={seq}"),
        _ => format!("{origin}/c/{channel}?m={root}&panel=thread-{root}-{seq}"),
    };
    // Each site numbers messages in its own order.
    if let Some((site, (stream, row))) = sites::own(view)?.zip(read(view, position)?) {
        url += &format!("&site={}&id={stream}-{}", site.number, row.id);
    }
    Ok(url)
}

/// Replaces a URL where it is not the start of a longer one.
fn replace(text: &str, old: &str, new: &str) -> String {
    let mut parts = text.split(old);
    let mut replaced = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let goes_on = part.trim_start_matches(['?', '&', '-']).starts_with(|c: char| c.is_ascii_alphanumeric());
        replaced.extend([if goes_on { old } else { new }, part]);
    }
    replaced
}

pub(super) fn rewrite(pass: &mut Pass<'_>) -> Result<()> {
    let (MessageLinks { targets, pending }, target) = (std::mem::take(&mut pass.links), pass.target);
    let said = Some(target.app.said_url()).filter(|url| !url.is_empty());
    let origin = said.or_else(|| target.app.face.nodes().first().cloned()).filter(|_| pass.is_current_version);
    let mut batch: Option<(ChannelId, Vec<Correction>)> = None;
    for Linking { parts, links, location } in pending {
        let mut urls = Vec::new();
        for link in links {
            match targets
                .get(&target_of(&link))
                .zip(origin.as_ref())
                .filter(|_| !parts.is_empty() && !link.url.is_empty())
            {
                Some((position, origin)) => {
                    urls.push((link.url, url(target.view(), origin.trim_end_matches('/'), *position)?))
                }
                None => pass.ledger.lose("message_link", &location),
            }
        }
        for part in parts.into_iter().filter(|_| !target.is_dry) {
            let Some((_, row)) = read(target.view(), part)? else { continue };
            let body = urls.iter().fold(row.body.clone(), |body, (old, new)| replace(&body, old, new));
            let Some(key) = row.import_key().filter(|_| body != row.body && body.len() <= MESSAGE_BYTES_MAX) else {
                continue;
            };
            if let Some((id, full)) =
                batch.take_if(|(id, all)| *id != part.channel || all.len() >= super::limits::BATCH_RECORDS_MAX)
            {
                removals::log(pass, id, full)?;
            }
            let correction = Correction { key, root: part.root, seq: part.seq, body: Some(body) };
            batch.get_or_insert((part.channel, Vec::new())).1.push(correction);
        }
    }
    batch.map_or(Ok(()), |(id, rest)| removals::log(pass, id, rest))
}
