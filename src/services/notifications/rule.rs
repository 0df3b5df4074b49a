//! The one rule that decides whether a message notifies a user. Pages, phones and email ask here and decide nothing themselves.

use std::sync::{Arc, OnceLock};

use holdfast_core::access;
use holdfast_core::chat::{buttons, copies, extras, polls, receipts};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::rows::{self, ChannelKind, Everybody, NotifyLevel};
use holdfast_core::text::search_form;
use holdfast_core::view::{View, ViewError, ViewExt as _};

use super::keywords::Matcher;
use crate::realtime::{Hub, Reason};

/// A channel or a thread.
#[derive(Clone)]
pub(super) struct Stream {
    pub(super) id: ChannelId,
    pub(super) channel: Arc<rows::Channel>,
    /// Of a thread: the `seq` of the message that it replies to.
    pub(super) root: Option<u64>,
}

impl Stream {
    pub(super) fn find(view: &dyn View, id: ChannelId) -> Result<Option<Self>, ViewError> {
        let found = access::find_stream(view, id)?;
        Ok(found.map(|found| Self { id, channel: found.channel, root: found.thread.map(|thread| thread.seq) }))
    }

    pub(super) fn channel_id(&self) -> ChannelId {
        ChannelId(self.channel.id)
    }
}

/// What the rule needs of a message, read once for all its readers.
pub(super) struct Facts {
    pub(super) seq: u64,
    pub(super) row: Arc<rows::Message>,
    /// Of a reply: the `seq` of its copy in the channel.
    pub(super) copy_seq: Option<u64>,
    extras: Arc<rows::Extras>,
    /// The text in search form, once a reader has keywords.
    text: OnceLock<String>,
    /// The author of the message that it quotes.
    quoted: Option<u64>,
    request: Option<receipts::Request>,
    /// Of `@online`: the members who were connected when it was sent, in order.
    online: Arc<[UserId]>,
    /// Of a reply's copy in the channel: the reply.
    original: Option<Box<(Stream, Facts)>>,
}

impl Facts {
    pub(super) fn of(view: &dyn View, hub: &Hub, id: ChannelId, seq: u64) -> Result<Option<Self>, ViewError> {
        let Some(row) = view.row::<rows::Message>(Key::Message(id, seq))? else { return Ok(None) };
        let extras = extras::of_message(view, (id, seq))?.unwrap_or_default();
        let request = if extras.receipt { receipts::Request::of(view, (id, seq))? } else { None };
        let is_for_online = extras.calls.as_ref().is_some_and(|calls| calls.everybody() == Everybody::Online);
        let online = if is_for_online { hub.online_at(row.id) } else { Arc::default() };
        let (mut quoted, mut original) = (None, None);
        // A copy always quotes the root of its thread, and that is no reply to the root's author.
        if extras.quote > 0 {
            if let Some((thread, reply)) = copies::original(view, (id, seq))? {
                original = Stream::find(view, thread)?.zip(Self::of(view, hub, thread, reply)?).map(Box::new);
            } else {
                quoted = view.row::<rows::Message>(Key::Message(id, extras.quote))?.map(|row| row.sender);
            }
        }
        let copy_seq = copies::copy(view, (id, seq))?.map(|(_, seq)| seq);
        Ok(Some(Self { seq, row, copy_seq, extras, text: OnceLock::new(), quoted, request, online, original }))
    }
}

/// How a user listens to a stream.
#[derive(Clone)]
pub(super) struct Subscription {
    pub(super) stream: Stream,
    pub(super) user: UserId,
    /// The reason for which every message notifies, if any.
    pub(super) every: Option<Reason>,
    /// `u64::MAX` in a muted conversation, and in a thread that the user does not follow: nothing is unread there.
    pub(super) read_seq: u64,
    channel_read_seq: u64,
    pub(super) keywords: Option<Matcher>,
    /// Only buttons for the user notify: other people wait for the press.
    is_muted: bool,
}

impl Subscription {
    /// `None`: the user is not in the channel.
    pub(super) fn of(view: &dyn View, user: UserId, stream: &Stream) -> Result<Option<Self>, ViewError> {
        let own = view.row::<rows::Membership>(Key::Membership(user, stream.channel_id()))?;
        own.map_or(Ok(None), |own| Self::of_member(view, user, &own, stream).map(Some))
    }

    pub(super) fn of_member(
        view: &dyn View,
        user: UserId,
        own: &rows::Membership,
        stream: &Stream,
    ) -> Result<Self, ViewError> {
        let is_muted = own.notify() == NotifyLevel::Muted;
        let (every, read_seq) = if is_muted {
            (None, u64::MAX)
        } else if stream.root.is_some() {
            let following = view.row::<rows::Following>(Key::Following(user, stream.id))?;
            following.map_or((None, u64::MAX), |row| ((!row.quiet).then_some(Reason::Reply), row.read_seq))
        } else if stream.channel.kind() == ChannelKind::Direct {
            (Some(Reason::Direct), own.read_seq)
        } else {
            let reason = if stream.channel.is_group() { Reason::Direct } else { Reason::Channel };
            ((own.notify() == NotifyLevel::All).then_some(reason), own.read_seq)
        };
        let keywords = if is_muted || every == Some(Reason::Direct) { None } else { Matcher::of(view, user)? };
        Ok(Self { stream: stream.clone(), user, every, keywords, read_seq, channel_read_seq: own.read_seq, is_muted })
    }

    pub(super) fn has_not_read(&self, message: &Facts) -> bool {
        message.seq > self.read_seq && message.copy_seq.is_none_or(|seq| seq > self.channel_read_seq)
    }

    /// Why a message notifies the user, whether it is read or not.
    pub(super) fn reason(&self, view: &dyn View, message: &Facts) -> Result<Option<Reason>, ViewError> {
        let Facts { row, extras, quoted, request, online, .. } = message;
        let mentions = |calls: &rows::Calls| calls.mentions(self.user) || online.binary_search(&self.user).is_ok();
        let is_history = row.is_imported() || holdfast_core::chat::history::merge::is_merged(view, row)?;
        Ok(if row.sender == self.user.0 || is_history || self.is_told_by_original(view, message)? {
            None
        } else if !self.is_muted && request.map_or(Ok(false), |request| request.awaits(view, self.user))? {
            Some(Reason::Confirm)
        } else if extras.data.contains(buttons::DATA_KEY)
            && buttons::awaits(view, (self.stream.id, message.seq), row, self.user)?
        {
            Some(Reason::Press)
        } else if self.is_muted {
            None
        } else if polls::ends::from_data(&extras.data)
            .map_or(Ok(false), |poll| polls::has_voted(view, poll.0, self.user))?
        {
            Some(Reason::PollEnd)
        } else if extras.calls.as_ref().is_some_and(mentions) {
            Some(Reason::Mention)
        } else if self
            .keywords
            .as_ref()
            .is_some_and(|own| own.matches(message.text.get_or_init(|| search_form(&row.body))))
        {
            Some(Reason::Keyword)
        } else if *quoted == Some(self.user.0) && self.every != Some(Reason::Direct) {
            Some(Reason::Reply)
        } else {
            self.every
        })
    }

    /// A reply and its copy in the channel notify once: the reply if it can.
    fn is_told_by_original(&self, view: &dyn View, message: &Facts) -> Result<bool, ViewError> {
        let Some((thread, reply)) = message.original.as_deref() else { return Ok(false) };
        let Some(there) = Self::of(view, self.user, thread)? else { return Ok(false) };
        Ok(there
            .reason(view, reply)?
            .is_some_and(|reason| matches!(reason, Reason::Confirm | Reason::Keyword) || there.read_seq < u64::MAX))
    }
}
