//! Writes a channel's messages in an order from which an import can rebuild both the channel and its threads.
//!
//! Each top-level message is followed by its replies. A reply that was also sent to the channel, and the replies after it, wait for the
//! position of its copy.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::Arc;

use holdfast_api::ApiError;
use holdfast_core::chat::{copies, head};
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::retention::{floor, scan};
use holdfast_core::rows;
use holdfast_core::sites::Read;
use holdfast_core::view::{View, ViewExt as _};

use super::content::Reply;
use super::exporter::Exporter;

/// The replies of a thread that have yet to be written.
#[derive(Clone, Copy)]
struct Remainder {
    thread: ChannelId,
    root: u64,
    next_seq: u64,
}

impl Exporter<'_> {
    pub(super) fn write_messages(&mut self, channel: ChannelId, last_seq: u64) -> Result<(), ApiError> {
        let mut waiting: BTreeMap<ChannelId, Remainder> = BTreeMap::new();
        self.floor = floor::of(self.view, channel)?;
        let (done, first_seq) = (self.job.status().done, floor::first_seq(self.view, channel)?);
        for found in stream_rows(self.view, channel, 1..=last_seq) {
            let (seq, row) = found?;
            self.job.check_cancelled()?;
            let original = copies::original(self.view, (channel, seq))?;
            if original.is_none() {
                self.write_message((channel, seq), &row, None)?;
            }
            let resumed = original.and_then(|(thread, _)| waiting.remove(&thread));
            let own_thread =
                self.view.row::<rows::Reference>(Key::ThreadAt(channel, seq))?.map(|found| ChannelId(found.id));
            let started = match own_thread {
                Some(thread) => Some(Remainder { thread, root: self.root_id(channel, seq)?, next_seq: 1 }),
                None => None,
            };
            for remainder in resumed.into_iter().chain(started) {
                waiting.extend(self.write_replies(remainder, seq)?.map(|rest| (rest.thread, rest)));
            }
            self.job.slot.update(|job| job.done = done + (seq + 1).saturating_sub(first_seq));
        }
        // Their copies were sent after the export started.
        waiting.into_values().try_for_each(|remainder| self.write_replies(remainder, u64::MAX).map(drop))
    }

    /// The ID that replies to a message refer to. A copy has no record, so replies to it join the thread of its original.
    fn root_id(&self, channel: ChannelId, mut seq: u64) -> Result<u64, ApiError> {
        while let Some((thread, _)) = copies::original(self.view, (channel, seq))?
            && let Some(thread) = self.view.row::<rows::Thread>(Key::Thread(thread))?.filter(|thread| thread.seq < seq)
        {
            seq = thread.seq;
        }
        Ok(self.view.row::<rows::Message>(Key::Message(channel, seq))?.unwrap_or_default().id)
    }

    /// Writes replies up to the first whose copy comes after `channel_seq`, and returns the rest.
    fn write_replies(&mut self, remainder: Remainder, channel_seq: u64) -> Result<Option<Remainder>, ApiError> {
        let Remainder { thread, root, next_seq } = remainder;
        for found in stream_rows(self.view, thread, next_seq..=head(self.view, thread)?.last_seq) {
            let (seq, row) = found?;
            let copy = copies::copy(self.view, (thread, seq))?;
            if copy.is_some_and(|(_, copy_seq)| copy_seq > channel_seq) {
                return Ok(Some(Remainder { next_seq: seq, ..remainder }));
            }
            self.write_message((thread, seq), &row, Some(Reply { root, copy }))?;
        }
        Ok(None)
    }
}

fn stream_rows(
    view: &dyn View,
    stream: ChannelId,
    seqs: RangeInclusive<u64>,
) -> impl Iterator<Item = Read<(u64, Arc<rows::Message>)>> {
    let keys = (!seqs.is_empty()).then(|| Key::Message(stream, *seqs.start())..=Key::Message(stream, *seqs.end()));
    keys.into_iter()
        .flat_map(move |keys| scan::rows(view, keys))
        .map(|found| found.map(|(key, row)| (key.rank() as u64, row)))
}
