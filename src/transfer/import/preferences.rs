//! Each member's own state in an imported conversation: notifications, favourite, closed, and what is unread.

use std::collections::BTreeSet;
use std::ops::Range;

use holdfast_archive::Format;
use holdfast_archive::model::{Channel, Member, Notify};
use holdfast_core::chat::history::commands::{Action, ImportPreferences, MemberState};
use holdfast_core::chat::{channels, sessions, sidebar};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::rows::{self, NotifyLevel, Reference};
use holdfast_core::view::{View, ViewExt as _};

use super::channels::Destination;
use super::limits::BATCH_RECORDS_MAX;
use super::run::Pass;
use super::{Result, members};

/// Sets the members' state, and marks the rest of the `imported` messages as read.
pub(super) fn update(
    pass: &mut Pass<'_>,
    source: &Channel,
    destination: &Destination,
    imported: Range<u64>,
) -> Result<()> {
    let (target, id) = (pass.target, ChannelId(destination.row.id));
    let listed = source.members.as_deref().unwrap_or_default();
    let has_state = |one: &Member| one.notify.is_some() || one.favourite || one.closed || one.unread_from_ms.is_some();
    if !pass.is_current_version && listed.iter().any(has_state) {
        pass.ledger.lose("update_pending", &source.id);
    }
    let (mut changes, mut unread) = (Vec::new(), BTreeSet::new());
    let applies = pass.is_current_version && destination.is_importing && !target.is_dry;
    for (member, user) in listed.iter().filter(|_| applies).filter_map(|one| Some((one, pass.account(&one.person)?))) {
        let read_seq = match member.unread_from_ms {
            Some(ms) => last_before(target.view(), id, ms, imported.clone())?,
            None => imported.end,
        };
        unread.extend((read_seq < imported.end).then_some(user));
        let state = Own { view: target.view(), channel: &destination.row, user: UserId(user), last_seq: imported.end };
        // An older archive only adds messages.
        changes.extend(state.difference(member, read_seq, pass.archive.format)?.filter(|_| pass.is_newest));
    }
    for chunk in changes.chunks(BATCH_RECORDS_MAX) {
        target.log(Action::Preferences(ImportPreferences { channel: id.0, members: chunk.to_vec() }))?;
    }
    members::mark_read(target, id, imported, &unread)
}

/// The last message of a range that is older than a time, or the range's start.
fn last_before(view: &dyn View, id: ChannelId, ms: u64, mut range: Range<u64>) -> Result<u64> {
    let is_older =
        |seq| Result::Ok(view.row::<rows::Message>(Key::Message(id, seq))?.is_none_or(|row| row.created_ms < ms));
    if is_older(range.end)? {
        return Ok(range.end);
    }
    while range.start + 1 < range.end {
        let middle = range.start.midpoint(range.end);
        if is_older(middle)? { range.start = middle } else { range.end = middle }
    }
    Ok(range.start)
}

/// A member's state here.
#[derive(Clone, Copy)]
struct Own<'a> {
    view: &'a dyn View,
    channel: &'a rows::Channel,
    user: UserId,
    last_seq: u64,
}

impl Own<'_> {
    fn difference(&self, wanted: &Member, read_seq: u64, format: Format) -> Result<Option<MemberState>> {
        let (Self { view, channel, user, last_seq }, id) = (*self, ChannelId(self.channel.id));
        let Some(own) = view.row::<rows::Membership>(Key::Membership(user, id))? else { return Ok(None) };
        let notify = wanted.notify.map_or_else(
            || channels::default_notify(channel),
            |notify| match notify {
                Notify::All => NotifyLevel::All,
                Notify::Mentions => NotifyLevel::Mentions,
                Notify::Muted => NotifyLevel::Muted,
            },
        );
        // Other chats list every conversation that was ever opened, and show a closed one while it has unread messages.
        let is_closed = match format {
            Format::Holdfast => wanted.closed,
            Format::Mattermost | Format::Slack => last_seq == 0 || wanted.closed && read_seq == last_seq,
        };
        let was_closed =
            view.row::<Reference>(Key::ClosedConversation(user, id))?.is_some_and(|row| row.id >= last_seq);
        let again = view.row::<rows::UnreadFrom>(Key::UnreadFrom(user, id))?.filter(|row| row.read_seq == own.read_seq);
        let shown_seq = again.as_ref().map_or(own.read_seq, |row| row.seq.saturating_sub(1));
        let mut change = MemberState {
            user: user.0,
            notify: (notify != own.notify()).then_some(notify.into()),
            is_favourite: (sidebar::is_favourite(view, user, id)? != wanted.favourite).then_some(wanted.favourite),
            is_closed: (is_closed != was_closed && !channel.direct.is_empty()).then_some(is_closed),
            read_seq: (read_seq != shown_seq && (read_seq < last_seq || again.is_some())).then_some(read_seq),
        };
        let unchanged = MemberState { user: user.0, ..MemberState::default() };
        // What the source merely lacks undoes nothing that a signed-in user has chosen here.
        if change != unchanged && !sessions::of_user(view, user)?.is_empty() {
            change.notify = change.notify.filter(|_| wanted.notify.is_some());
            change.is_favourite = change.is_favourite.filter(|is_set| *is_set);
            change.is_closed = change.is_closed.filter(|is_set| *is_set);
        }
        Ok((change != unchanged).then_some(change))
    }
}
