//! References to channels and posts in Mattermost's texts.

use holdfast_services::incoming_webhooks::history;

use crate::ledger::clip_label;
use crate::model::ChannelKind;
use crate::reader::collector::Collector;
use crate::reader::records::Location;

/// Characters of the ID in a permalink.
const ID_CHARS: usize = 26;

fn split_name(text: &str) -> (&str, &str) {
    text.split_at(text.find(|c: char| !c.is_ascii_alphanumeric() && !matches!(c, '-' | '_')).unwrap_or(text.len()))
}

/// `#` and the display name of a channel that the readers of the post could look up.
fn label(collector: &Collector<'_>, team: &str, name: &str) -> Option<String> {
    let index = *collector.channel_index.get(&format!("{team}/{name}").to_lowercase())?;
    let channel = &collector.channels[index];
    let closed = collector.closed_teams.get(&team.to_lowercase());
    let is_public =
        channel.kind == ChannelKind::Public || closed.is_some_and(|team| team.channels.binary_search(&index).is_ok());
    is_public.then(|| format!("#{}", clip_label(&channel.name)))
}

/// A word that is the URL of a channel.
fn label_of_url(collector: &Collector<'_>, word: &str) -> Option<String> {
    let (start, rest) = word.strip_prefix("http")?.split_once("/channels/")?;
    let (name, rest) = split_name(rest);
    Some(label(collector, start.rsplit('/').next()?, name).filter(|_| !rest.starts_with(['/', '?']))? + rest)
}

/// Replaces `~name` and the URLs of channels. The export has no IDs of posts, so a permalink can only be reported.
pub(super) fn resolve(collector: &mut Collector<'_>, team: &str, text: String, location: Location<'_>) -> String {
    if text.split("/pl/").skip(1).any(|rest| split_name(rest).0.len() == ID_CHARS) {
        collector.ledger.lose("message_link", location);
    }
    if !text.contains('~') && !text.contains("/channels/") {
        return text;
    }
    let word = |word: &str| {
        label_of_url(collector, word).unwrap_or_else(|| {
            let mut parts = word.split('~');
            let mut resolved = parts.next().unwrap_or_default().to_owned();
            for part in parts {
                let (name, rest) = split_name(part);
                let is_start = !resolved.ends_with(|c: char| c.is_ascii_alphanumeric() || matches!(c, '~' | '/'));
                match label(collector, team, name).filter(|_| is_start) {
                    Some(label) => resolved.extend([&label, rest]),
                    None => resolved.extend(["~", part]),
                }
            }
            resolved
        })
    };
    history::map_outside_code(&text, |prose| prose.split_inclusive(char::is_whitespace).map(word).collect())
}
