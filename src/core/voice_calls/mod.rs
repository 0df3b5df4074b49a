//! Voice and video calls: the part that is logged. Media and signalling are in `holdfast-sfu` and `holdfast-calls`.
//!
//! - A call is a message whose `data` is a [`CallRecord`]. It has the ID of that message, and belongs to the site that sent it.
//! - A [`LiveCall`] row follows that record at every site, so deletion, expiry, merges and restores need no code for calls.
//! - A site starts a call only in a conversation that has none. A merge or another site can add a second.

pub mod commands;
mod meeting;
mod record;
pub mod row;
mod rules;

use std::sync::Arc;

use bytes::Bytes;
pub(crate) use meeting::has_left_its_starter;
pub use record::{CallRecord, Rings};
use row::{CallSettings, LiveCall, Meeting};
pub(crate) use rules::{check_start, observe, run};
use serde::Serialize;
use utoipa::ToSchema;

use crate::access::{self, Seat};
use crate::chat::{self, Ruled, apps, extras};
use crate::command::{Command, SendMessage};
use crate::ids::{ChannelId, MessageId, UserId};
use crate::keys::Key;
use crate::refusal::RefusalCode;
use crate::sites::{self, Read};
use crate::view::{Direction, View, ViewExt};
use crate::{limits, rows};

/// A call as clients see it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct VoiceCall {
    /// The ID of its message.
    #[schema(value_type = String)]
    pub id: MessageId,
    /// Its conversation.
    #[schema(value_type = String)]
    pub channel_id: ChannelId,
    /// The `seq` of its message.
    pub seq: u64,
    /// Who started it.
    #[schema(value_type = String)]
    pub started_by: UserId,
    /// When, in Unix milliseconds.
    pub started_ms: u64,
    /// The site that hosts it; null: this one.
    #[schema(required = true)]
    pub site: Option<u32>,
    /// It is over.
    pub ended: bool,
    /// The first 120 users who have joined, including those who have left.
    #[schema(value_type = Vec<String>)]
    pub joined: Vec<UserId>,
    /// The first 50 users who have declined.
    #[schema(value_type = Vec<String>)]
    pub declined: Vec<UserId>,
    /// Its host. Only the call's own site knows who has followed the starter.
    #[schema(value_type = String)]
    pub host_user_id: UserId,
    /// The users who are in it now. Only the call's own site reports them.
    #[schema(value_type = Vec<String>)]
    pub present: Vec<UserId>,
    /// The members whom a participant has rung lately, and who have not answered.
    #[schema(value_type = Vec<String>)]
    pub rung: Vec<UserId>,
    /// How often a member was rung. It rises with each ring.
    pub rings: u32,
}

/// A call in progress.
#[derive(Clone, Debug)]
pub struct OngoingCall {
    /// Its conversation.
    pub channel: ChannelId,
    /// The ID of its message.
    pub id: MessageId,
    /// The site that hosts it; `None`: this one.
    pub site: Option<u32>,
    /// Its row.
    pub row: Arc<LiveCall>,
    /// Its people.
    pub meeting: Arc<Meeting>,
}

impl OngoingCall {
    fn new(view: &(impl View + ?Sized), channel: ChannelId, id: u64, row: Arc<LiveCall>) -> Read<Self> {
        let site = sites::own(view)?.and_then(|own| Some(own.origin_of(id)).filter(|origin| *origin != own.number));
        let meeting = view.row(Key::Meeting(channel, id))?.unwrap_or_default();
        Ok(Self { channel, id: MessageId(id), site, row, meeting })
    }

    /// Finds a call, or refuses with `call_ended`.
    pub fn find(view: &dyn View, channel: ChannelId, id: MessageId) -> Ruled<Self> {
        let row = view.row(Key::LiveCall(channel, id.0))?.ok_or(RefusalCode::CallEnded)?;
        Ok(Self::new(view, channel, id.0, row)?)
    }

    /// The calls of one conversation, or of all, oldest first in each.
    pub fn list(view: &(impl View + ?Sized), channel: Option<ChannelId>) -> Read<Vec<Self>> {
        let (first, last) = channel.map_or((ChannelId(0), ChannelId(u64::MAX)), |id| (id, id));
        let mut calls = Vec::new();
        for (key, row) in
            view.rows(Key::LiveCall(first, 0)..=Key::LiveCall(last, u64::MAX), Direction::Up, usize::MAX)?
        {
            if let Key::LiveCall(channel, id) = key {
                calls.push(Self::new(view, channel, id, row)?);
            }
        }
        Ok(calls)
    }

    const fn key(&self) -> Key {
        Key::LiveCall(self.channel, self.id.0)
    }

    const fn meeting_key(&self) -> Key {
        Key::Meeting(self.channel, self.id.0)
    }

    /// Its record.
    pub fn record(&self, view: &dyn View) -> Read<CallRecord> {
        Ok(of_message(view, (self.channel, self.row.seq))?.unwrap_or_default())
    }

    /// Its message.
    pub fn message(&self, view: &dyn View) -> Read<Arc<rows::Message>> {
        Ok(view.row(Key::Message(self.channel, self.row.seq))?.unwrap_or_default())
    }

    /// The call as clients see it.
    pub fn describe(&self, view: &dyn View) -> Read<VoiceCall> {
        let (message, CallRecord { joined, declined, rings, .. }) = (self.message(view)?, self.record(view)?);
        Ok(VoiceCall {
            id: self.id,
            channel_id: self.channel,
            seq: self.row.seq,
            started_by: UserId(message.sender),
            started_ms: message.created_ms,
            site: self.site,
            ended: view.get(&self.key())?.is_none(),
            joined,
            declined,
            host_user_id: self.host_user(view)?,
            present: self.meeting.present.iter().copied().map(UserId).collect(),
            rung: self.meeting.ringing.iter().map(|ring| UserId(ring.user)).collect(),
            rings: rings.map_or(0, |rings| rings.count),
        })
    }

    /// The user who is its host.
    pub fn host_user(&self, view: &dyn View) -> Read<UserId> {
        Ok(UserId(if self.meeting.host_user > 0 { self.meeting.host_user } else { self.message(view)?.sender }))
    }

    /// Whether a user with this seat may mute others, stop their screens and end it: its host, and the moderators of its channel.
    pub fn is_led_by(&self, view: &dyn View, user: UserId, seat: &Seat) -> Read<bool> {
        Ok(seat.moderate().is_ok() || seat.write().is_ok() && self.host_user(view)? == user)
    }

    /// Whether it is between two people.
    pub fn is_direct(&self, view: &dyn View) -> Ruled<bool> {
        Ok(access::channel(view, self.channel)?.kind() == rows::ChannelKind::Direct)
    }

    /// Whether its end will not arrive: its site is lost or removed, or it is too old.
    pub fn is_abandoned(&self, view: &dyn View, now_ms: u64) -> Read<bool> {
        let Some((site, own)) = self.site.zip(sites::own(view)?) else { return Ok(false) };
        Ok(own.removed & sites::bit(site) != 0
            || sites::takeover::successor(view, site)?.is_some()
            || self.message(view)?.created_ms.saturating_add(limits::CALL_LISTED_MS_MAX) < now_ms)
    }
}

/// The call record of a message.
pub(crate) fn of_message(view: &dyn View, place: (ChannelId, u64)) -> Read<Option<CallRecord>> {
    Ok(extras::of_message(view, place)?.and_then(|row| CallRecord::from_data(&row.data)))
}

/// The settings of this site.
pub fn settings(view: &(impl View + ?Sized)) -> Read<CallSettings> {
    let off = CallSettings {
        version: 1,
        calls_max: limits::VOICE_CALLS_DEFAULT,
        participants_max: limits::CALL_PARTICIPANTS_DEFAULT,
        ..CallSettings::default()
    };
    Ok(view.row::<CallSettings>(Key::CallSettings)?.map_or(off, |row| *row))
}

/// The settings, if this user may make calls at this site. Refuses with `calls_disabled`.
pub fn require_enabled(view: &(impl View + ?Sized), user: UserId) -> Ruled<CallSettings> {
    let (settings, account) = (settings(view)?, view.row::<rows::User>(Key::User(user))?);
    let is_app =
        account.ok_or(RefusalCode::Forbidden)?.role() == rows::Role::Bot || apps::owner_of(view, user.0)?.is_some();
    if settings.enabled && (settings.allow_apps || !is_app) {
        Ok(settings)
    } else {
        Err(RefusalCode::CallsDisabled.into())
    }
}

/// A call of this site and the user's seat, if the user may be in it now.
pub fn admit(view: &dyn View, user: UserId, channel: ChannelId, id: MessageId) -> Ruled<(OngoingCall, Seat)> {
    let seat = Seat::find(view, &*access::channel(view, channel)?, (user, chat::active_user(view, user)?.role()))?;
    seat.edit()?;
    require_enabled(view, user)?;
    let call = OngoingCall::find(view, channel, id)?;
    if call.site.is_some() {
        return Err(RefusalCode::WrongSite.into());
    }
    if call.row.removed.contains(&user.0) {
        return Err(RefusalCode::RemovedFromCall.into());
    }
    Ok((call, seat))
}

/// The command that starts a call. Phones, email and older clients show its text.
pub fn start_command(view: &dyn View, channel: ChannelId, client_id: Bytes) -> Read<Command> {
    let body = if chat::settings::is_chinese(view)? { "📞 通话" } else { "📞 Call" }.to_owned();
    let extras = Some(rows::Extras { data: CallRecord::default().to_data(), ..rows::Extras::default() });
    Ok(Command::SendMessage(SendMessage { channel: channel.0, client_id, body, extras, ..SendMessage::default() }))
}

#[cfg(any(test, feature = "test-support"))]
pub(crate) fn samples() -> Vec<(&'static str, Key, rows::Value)> {
    let settings = CallSettings { version: 2, enabled: true, calls_max: 20, participants_max: 10, allow_apps: true };
    let call = LiveCall { seq: 300, host: 2, generation: 3, answered_ms: 1_800_000_000_000, removed: vec![7] };
    let ringing = vec![row::Ring { user: 4, by: 8, at_ms: 1_800_000_001_000 }];
    let rejoins = vec![row::RejoinTerms {
        user: 6,
        device: Some(3),
        mute: true,
        stop_screen: true,
        is_replaced: true,
        chosen_ms: 1_800_000_000_500,
    }];
    let meeting = Meeting { host_user: 8, present: vec![8, 6], ringing, rejoins };
    vec![
        ("call_settings", Key::CallSettings, settings.into()),
        ("live_call", Key::LiveCall(ChannelId(5), 9), call.into()),
        ("meeting", Key::Meeting(ChannelId(5), 9), meeting.into()),
    ]
}
