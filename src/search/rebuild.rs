//! Plans a rebuild of the index. The state has the messages channel by channel, so segments that are filled in that order each span all times,
//! and every search opens them all. A large index therefore takes the newest messages in a pass of their own: they are found first, and
//! most searches need no other segment.

use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::retention::floor;
use holdfast_core::rows;
use holdfast_core::view::{Direction, View, ViewError, ViewExt};

use super::order::time_key;
use super::position::Filled;
use crate::limits::{PAGE_CHUNK_ROWS, SEARCH_RECENT_SAMPLES};

/// 2^64 divided by the golden ratio, whose multiples spread evenly.
const GOLDEN_RATIO: u64 = 0x9e37_79b9_7f4a_7c15;

/// Visits each channel and thread with the number of its messages.
fn each_stream(
    view: &impl View,
    mut visit: impl FnMut(ChannelId, u64) -> Result<(), ViewError>,
) -> Result<(), ViewError> {
    let mut first = 0;
    loop {
        let range = Key::ChannelHead(ChannelId(first))..=Key::ChannelHead(ChannelId(u64::MAX));
        let rows = view.rows::<rows::ChannelHead>(range, Direction::Up, PAGE_CHUNK_ROWS)?;
        for (key, head) in &rows {
            if let Key::ChannelHead(id) = key {
                visit(*id, (head.last_seq + 1).saturating_sub(floor::first_seq(view, *id)?))?;
                first = id.0.saturating_add(1);
            }
        }
        if rows.len() < PAGE_CHUNK_ROWS {
            return Ok(());
        }
    }
}

/// How many messages the state has.
pub(super) fn count_messages(view: &impl View) -> Result<u64, ViewError> {
    let mut total = 0;
    each_stream(view, |_, messages| {
        total += messages;
        Ok(())
    })?;
    Ok(total)
}

/// The first pass, which takes about the `recent` newest messages. It takes all if there are at most twice as many.
pub(super) fn first_pass(view: &impl View, recent: u64) -> Result<Filled, ViewError> {
    if count_messages(view)? <= 2 * recent {
        return Ok(Filled::default());
    }
    let step = recent.div_ceil(SEARCH_RECENT_SAMPLES);
    // One sample in each step, at a varying offset: even spacing would hit channels of equal length at the same places.
    let offset = |sample: u64| ((sample.wrapping_mul(GOLDEN_RATIO) >> 32) * step) >> 32;
    let mut samples = (0..).map(|sample| sample * step + offset(sample)).peekable();
    let (mut times, mut passed) = (Vec::new(), 0);
    each_stream(view, |stream, messages| {
        while let Some(at) = samples.next_if(|at| *at < passed + messages) {
            times.extend(
                view.row::<rows::Message>(Key::Message(stream, at - passed + floor::first_seq(view, stream)?))?
                    .map(|row| time_key(&row)),
            );
        }
        passed += messages;
        Ok(())
    })?;
    times.sort_unstable();
    let from_time = times.iter().rev().nth((recent / step) as usize).copied().unwrap_or(0);
    Ok(Filled { from_time, ..Filled::default() })
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::super::position::Position;
    use super::super::sources::tests::Fixture;
    use super::super::writing::Writing;
    use super::*;

    /// Three channels, of which the first two fell silent long ago.
    fn three_channels() -> Fixture {
        let mut fixture = Fixture::new();
        for (channel, messages) in [(1, 300), (2, 7), (3, 1_500)] {
            (0..messages).for_each(|_| _ = fixture.send(ChannelId(channel), "tea"));
        }
        fixture
    }

    #[test]
    fn a_small_index_is_filled_in_one_pass() {
        let fixture = three_channels();
        assert_eq!(count_messages(&fixture.view).unwrap(), 1_807);
        assert_eq!(first_pass(&fixture.view, 904).unwrap(), Filled::default());
    }

    #[test]
    fn the_newest_messages_come_first_and_none_is_taken_twice() {
        let fixture = three_channels();
        let shared = &fixture.search.0;
        let opened = Arc::new(shared.folder.create().unwrap());
        let filled = Some(first_pass(&fixture.view, 500).unwrap());
        let mut writing = Writing::begin(opened, Position { filled, ..Position::default() }).unwrap();
        let mut passes = Vec::new();
        while let Some(before) = writing.at.filled {
            writing.fill(&fixture.view, &shared.attachments).unwrap();
            passes.extend(writing.at.filled.filter(|now| now.from_time != before.from_time));
        }
        let [Filled { messages, before_time: Some(before_time), .. }] = passes[..] else { panic!("{passes:?}") };
        assert!((490..=510).contains(&messages), "{messages}");
        assert_eq!(before_time, (1_501 - messages) * 1_000 + 3);
        writing.writer.commit("").unwrap();
        writing.opened.reload().unwrap();
        assert_eq!(writing.opened.reader.searcher().num_docs(), 1_807);
    }

    #[test]
    fn channels_of_equal_length_do_not_distort_the_estimate() {
        let mut fixture = Fixture::new();
        for channel in 1..=400 {
            (0..20).for_each(|_| _ = fixture.send(ChannelId(channel), "tea"));
        }
        // The newest quarter of each channel begins at its 16th message.
        assert!((15..=16).contains(&(first_pass(&fixture.view, 2_000).unwrap().from_time / 1_000)));
    }

    #[test]
    fn a_position_without_passes_takes_every_message() {
        let filled: Filled = serde_json::from_str(r#"{"channel":1,"seq":2,"messages":3}"#).unwrap();
        assert!(filled.takes(0) && filled.takes(u64::MAX) && filled.next_pass().is_none());
    }
}
