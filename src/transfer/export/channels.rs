//! Selects the channels of an export and writes them. A channel that this site may no longer hold has no row, so it is never selected.

use holdfast_api::ApiError;
use holdfast_archive::model::{Channel, ChannelKind, ChannelSettings, KeywordReplies, Member, Notify};
use holdfast_archive::native::{CHANNELS, messages_part};
use holdfast_core::access::{Seat, is_open};
use holdfast_core::chat::{announcements, channels, head, readers, sidebar};
use holdfast_core::compliance::commands::ExportScope;
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::retention::row::Origin;
use holdfast_core::retention::{floor, lineage, scan};
use holdfast_core::rows;
use holdfast_core::view::{Direction, ViewExt as _};

use super::exporter::Exporter;

impl Exporter<'_> {
    /// Writes each channel's messages, then `channels.jsonl`.
    pub(super) fn write_channels(&mut self) -> Result<(), ApiError> {
        let mut selected = Vec::new();
        for found in scan::by_id::<rows::Channel>(self.view, |id| Key::Channel(ChannelId(id))) {
            let (id, row) = found?;
            if self.is_selected(&row)? {
                selected.push((ChannelId(id), self.plan_channel(ChannelId(id))?));
            }
        }
        let mut written = Vec::new();
        for (id, last_seq) in selected {
            // Access may have ended since the start.
            let Some(row) = self.view.row::<rows::Channel>(Key::Channel(id))? else { continue };
            if !self.is_selected(&row)? {
                continue;
            }
            let before = self.counts.messages;
            self.write_messages(id, last_seq)?;
            if self.author.is_none() {
                self.note_expiry(id, 0)?;
            }
            if self.author.is_none() || self.counts.messages > before {
                self.output.end_records(&messages_part(&id.to_string()))?;
                written.push(row);
            }
        }
        self.write_channel_list(&written)
    }

    /// Notes in the manifest if messages of a channel from a time on have expired, and returns before which time.
    pub(super) fn note_expiry(&mut self, id: ChannelId, from_ms: u64) -> Result<Option<u64>, ApiError> {
        let floor = floor::of(self.view, id)?;
        // A wrong clock leaves a time in the future. Nothing after the last expired message has gone.
        let last_ms = floor.marks.values().max().map_or(0, |id| holdfast_core::sites::unix_ms(*id) + 1);
        let before_ms = if floor.before_ms > holdfast_base::clock::now_ms() {
            floor.before_ms.min(last_ms)
        } else {
            floor.before_ms
        };
        let before_ms = Some(before_ms).filter(|ms| *ms > from_ms);
        self.missing.expired_before_ms.extend(before_ms.map(|ms| (id.to_string(), ms)));
        Ok(before_ms)
    }

    /// Adds a channel's messages to the job's total, and returns its last `seq`.
    pub(super) fn plan_channel(&self, id: ChannelId) -> Result<u64, ApiError> {
        let (first_seq, last_seq) = (floor::first_seq(self.view, id)?, head(self.view, id)?.last_seq);
        self.job.slot.update(|job| job.total += (last_seq + 1).saturating_sub(first_seq));
        Ok(last_seq)
    }

    pub(super) fn write_channel_list(&mut self, channels: &[std::sync::Arc<rows::Channel>]) -> Result<(), ApiError> {
        for row in channels {
            let record = self.channel_record(row)?;
            self.output.add_record(&record)?;
            self.counts.channels += 1;
        }
        self.output.end_records(CHANNELS)
    }

    pub(super) fn is_selected(&self, channel: &rows::Channel) -> Result<bool, ApiError> {
        let Some(author) = &self.author else {
            // Nobody can read a closed archive without members, such as the copy of a channel that became private.
            let id = ChannelId(channel.id);
            let is_closed =
                channel.archived && readers::is_adding_restricted(self.view, id)? && head(self.view, id)?.members == 0;
            return Ok(self.scope == ExportScope::Everything || is_open(channel.kind()) && !is_closed);
        };
        let seat = Seat::find(self.view, channel, (UserId(author.id), author.role()))?;
        let suspension =
            self.view.row::<rows::Suspension>(Key::Suspension(ChannelId(channel.id), UserId(author.id)))?;
        Ok(seat.see().is_ok() && suspension.is_none_or(|row| row.until_ms <= holdfast_base::clock::now_ms()))
    }

    fn channel_record(&mut self, row: &rows::Channel) -> Result<Channel, ApiError> {
        let kind = match row.kind() {
            rows::ChannelKind::Direct => ChannelKind::Direct,
            rows::ChannelKind::Private if lineage::origin(self.view, row)? == Origin::Group => ChannelKind::Group,
            rows::ChannelKind::Private => ChannelKind::Private,
            rows::ChannelKind::Public => ChannelKind::Public,
            rows::ChannelKind::Announcement => ChannelKind::Announcement,
        };
        let has_creator = self.includes(row.creator) && self.view.get(&Key::User(UserId(row.creator)))?.is_some();
        // A direct or group message is known by its members.
        let has_members = self.author.is_none() || !row.direct.is_empty();
        Ok(Channel {
            id: row.id.to_string(),
            kind,
            name: row.name.clone(),
            topic: row.topic.clone(),
            creator: if has_creator { self.refer_to(row.creator) } else { String::new() },
            created_ms: row.created_ms,
            archived: row.archived,
            members: has_members.then(|| self.members(row)).transpose()?,
            settings: if self.author.is_none() && self.discovery.is_none() {
                self.settings(row)?
            } else {
                ChannelSettings::default()
            },
            picture: if self.author.is_none() { self.add_picture(row.id)? } else { None },
        })
    }

    fn settings(&mut self, row: &rows::Channel) -> Result<ChannelSettings, ApiError> {
        let id = ChannelId(row.id);
        let replies = holdfast_core::assistants::replies::keywords(self.view, id)?;
        Ok(ChannelSettings {
            slow_seconds: self
                .view
                .row::<rows::ChannelMarks>(Key::ChannelMarks(id))?
                .map_or(0, |marks| marks.slow_seconds),
            members_may_reply: announcements::allows_replies(self.view, row)?,
            only_managers_add: readers::is_adding_restricted(self.view, id)?,
            closed_to_ai: self.view.get(&Key::ClosedToAi(id))?.is_some(),
            keyword_replies: replies.map(|row| KeywordReplies {
                sender: self.refer_to(row.sender),
                rules: serde_json::json!(row.rules).to_string(),
            }),
        })
    }

    fn members(&mut self, channel: &rows::Channel) -> Result<Vec<Member>, ApiError> {
        let mut members = Vec::new();
        for found in scan::by_id::<rows::Member>(self.view, |user| Key::Member(ChannelId(channel.id), UserId(user))) {
            let (user, row) = found?;
            // Only the export that two people have approved shows what others have muted or read.
            let own = if self.scope == ExportScope::Everything {
                self.own_state(channel, UserId(user))?
            } else {
                Member::default()
            };
            members.push(Member {
                person: self.refer_to(user),
                manager: row.role() == rows::MemberRole::Manager,
                ..own
            });
        }
        Ok(members)
    }

    fn own_state(&self, channel: &rows::Channel, user: UserId) -> Result<Member, ApiError> {
        let (view, id) = (self.view, ChannelId(channel.id));
        let own = view.row::<rows::Membership>(Key::Membership(user, id))?.unwrap_or_default();
        let again = view.row::<rows::UnreadFrom>(Key::UnreadFrom(user, id))?.filter(|row| row.read_seq == own.read_seq);
        let unread = Key::Message(id, again.map_or(own.read_seq + 1, |row| row.seq))..=Key::Message(id, u64::MAX);
        let last_seq = head(view, id)?.last_seq;
        Ok(Member {
            notify: (own.notify() != channels::default_notify(channel)).then(|| match own.notify() {
                rows::NotifyLevel::All => Notify::All,
                rows::NotifyLevel::Mentions => Notify::Mentions,
                rows::NotifyLevel::Muted => Notify::Muted,
            }),
            favourite: sidebar::is_favourite(view, user, id)?,
            closed: view
                .row::<rows::Reference>(Key::ClosedConversation(user, id))?
                .is_some_and(|row| row.id >= last_seq),
            unread_from_ms: view
                .rows::<rows::Message>(unread, Direction::Up, 1)?
                .first()
                .map(|(_, row)| row.created_ms),
            ..Member::default()
        })
    }
}
