//! Resolves the links to messages in a text, whose `seq` numbers mean nothing on another server.

use holdfast_api::ApiError;
use holdfast_archive::limits::ARCHIVE_LINKS_PER_MESSAGE_MAX;
use holdfast_archive::model::Link;
use holdfast_core::chat::copies;
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::rows::{Channel, Message, Reference, Thread};
use holdfast_core::sites;
use holdfast_core::view::ViewExt as _;

use super::exporter::Exporter;

impl Exporter<'_> {
    pub(super) fn links(&self, text: &str) -> Result<Vec<Link>, ApiError> {
        if self.discovery.is_some() || !text.contains("/c/") {
            return Ok(Vec::new());
        }
        let is_part = |c: char| c.is_ascii_alphanumeric() || "/:?&=._-%".contains(c);
        let urls = text
            .split(|c| !is_part(c))
            .filter_map(|word| Some(word[word.find("http")?..].trim_end_matches(['.', '?', ':'])));
        urls.take(ARCHIVE_LINKS_PER_MESSAGE_MAX).filter_map(|url| self.resolve_link(url).transpose()).collect()
    }

    /// `None` unless the URL leads to a message of this export.
    fn resolve_link(&self, url: &str) -> Result<Option<Link>, ApiError> {
        let Some((channel, query)) = url.split_once("/c/").and_then(|(_, rest)| rest.split_once('?')) else {
            return Ok(None);
        };
        let parameter = |name: &str| query.split('&').find_map(|one| one.strip_prefix(name));
        let number = |text: Option<&str>| text.and_then(|text| text.parse::<u64>().ok()).unwrap_or(0);
        let (view, channel, root) = (self.view, ChannelId(number(Some(channel))), number(parameter("m=")));
        let Some(row) = view.row::<Channel>(Key::Channel(channel))? else { return Ok(None) };
        let reply = parameter("panel=thread-").and_then(|panel| Some(panel.split_once('-')?.1));
        let place = match (
            parameter("id=").and_then(|id| id.split_once('-')),
            view.row::<Reference>(Key::ThreadAt(channel, root))?,
        ) {
            (Some((stream, id)), _) => {
                let stream = ChannelId(number(Some(stream)));
                (stream, sites::find_message(view, stream, number(Some(id)))?.unwrap_or(0))
            }
            (None, Some(thread)) if reply.is_some() => (ChannelId(thread.id), number(reply)),
            _ => (channel, root),
        };
        let (stream, seq) = copies::original(view, place)?.unwrap_or(place);
        let id = |stream, seq| {
            Ok::<_, ApiError>(view.row::<Message>(Key::Message(stream, seq))?.map(|row| row.id.to_string()))
        };
        let thread = view.row::<Thread>(Key::Thread(stream))?;
        if thread.as_ref().map_or(stream.0, |thread| thread.channel) != channel.0 || !self.is_selected(&row)? {
            return Ok(None);
        }
        let thread = thread.map(|thread| id(channel, thread.seq)).transpose()?.flatten();
        Ok(id(stream, seq)?.map(|message| Link { url: url.to_owned(), channel: channel.to_string(), message, thread }))
    }
}
