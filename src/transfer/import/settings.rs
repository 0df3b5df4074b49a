//! The settings of an imported channel.

use holdfast_archive::Format;
use holdfast_archive::model::{Channel, ChannelSettings};
use holdfast_core::assistants::row::KeywordReplies;
use holdfast_core::chat::history::commands::{Action, ImportSettings};
use holdfast_core::chat::readers;
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::rows::{ChannelKind, ChannelMarks};
use holdfast_core::view::{View as _, ViewExt as _};

use super::Result;
use super::channels::Destination;
use super::limits::KEYWORD_REPLIES_BYTES_MAX;
use super::run::Pass;

/// Logs what differs. Only Holdfast's format has settings.
pub(super) fn update(pass: &mut Pass<'_>, source: &Channel, destination: &Destination) -> Result<()> {
    let is_archive =
        source.archived && destination.row.kind() == ChannelKind::Public && !source.settings.only_managers_add;
    if is_archive && readers::is_adding_restricted(pass.target.view(), ChannelId(destination.row.id))? {
        pass.ledger.lose("archive_closed", &source.name);
    }
    if pass.archive.format != Format::Holdfast || !destination.is_importing || !pass.is_newest {
        return Ok(());
    }
    let ChannelSettings { slow_seconds, members_may_reply, only_managers_add, closed_to_ai, keyword_replies } =
        &source.settings;
    let (view, id) = (pass.target.view(), ChannelId(destination.row.id));
    let replies = keyword_replies.as_ref().and_then(|wanted| {
        let rules =
            serde_json::from_str(&wanted.rules).ok().filter(|_| wanted.rules.len() <= KEYWORD_REPLIES_BYTES_MAX)?;
        Some(KeywordReplies { version: 0, sender: pass.account(&wanted.sender)?, rules })
    });
    if replies.is_none() && keyword_replies.is_some() {
        pass.ledger.lose("details_too_large", &source.id);
    }
    let old_replies = view.row::<KeywordReplies>(Key::KeywordReplies(id))?.unwrap_or_default();
    let old_seconds = view.row::<ChannelMarks>(Key::ChannelMarks(id))?.map_or(0, |marks| marks.slow_seconds);
    let may_reply = *members_may_reply && destination.row.kind() == ChannelKind::Announcement;
    let command = ImportSettings {
        channel: id.0,
        slow_seconds: (old_seconds != *slow_seconds).then_some(*slow_seconds),
        members_may_reply: (view.get(&Key::RepliesAllowed(id))?.is_some() != may_reply).then_some(may_reply),
        only_managers_add: *only_managers_add && !readers::is_adding_restricted(view, id)?,
        closed_to_ai: *closed_to_ai && view.get(&Key::ClosedToAi(id))?.is_none(),
        keyword_replies: replies.filter(|new| (new.sender, &new.rules) != (old_replies.sender, &old_replies.rules)),
    };
    if command == (ImportSettings { channel: id.0, ..ImportSettings::default() }) {
        return Ok(());
    }
    pass.require_current_version();
    pass.target.log(Action::Settings(command))
}

/// Keeps members out of an archived public channel. Before the fifth rules nobody can join one, and they close it when they begin.
pub(super) fn close_archive(pass: &Pass<'_>, id: ChannelId) -> Result<()> {
    if !pass.is_current_version || readers::is_adding_restricted(pass.target.view(), id)? {
        return Ok(());
    }
    pass.target.log(Action::Settings(ImportSettings { channel: id.0, only_managers_add: true, ..Default::default() }))
}
