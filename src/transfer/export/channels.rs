//! Selects the channels of an export and writes them. A channel that this site may no longer hold has no row, so it is never selected.

use holdfast_api::ApiError;
use holdfast_archive::model::{Channel, ChannelKind, Member};
use holdfast_archive::native::{CHANNELS, messages_part};
use holdfast_core::access::{Seat, is_open};
use holdfast_core::chat::head;
use holdfast_core::compliance::commands::ExportScope;
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::retention::row::Origin;
use holdfast_core::retention::{floor, lineage, scan};
use holdfast_core::rows;
use holdfast_core::view::ViewExt as _;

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

    fn is_selected(&self, channel: &rows::Channel) -> Result<bool, ApiError> {
        let Some(author) = &self.author else {
            return Ok(self.scope == ExportScope::Everything || is_open(channel.kind()));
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
            members: has_members.then(|| self.members(ChannelId(row.id))).transpose()?,
            picture: if self.author.is_none() { self.add_picture(row.id)? } else { None },
        })
    }

    fn members(&mut self, channel: ChannelId) -> Result<Vec<Member>, ApiError> {
        let mut members = Vec::new();
        for found in scan::by_id::<rows::Member>(self.view, |user| Key::Member(channel, UserId(user))) {
            let (user, row) = found?;
            members.push(Member { person: self.refer_to(user), manager: row.role() == rows::MemberRole::Manager });
        }
        Ok(members)
    }
}
