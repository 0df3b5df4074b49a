//! Walks through the messages that the index proposes, the newest first, and stops where nobody looks any further.

use std::cmp::{Ordering, Reverse};
use std::collections::{BTreeSet, BinaryHeap};
use std::ops::{Range, RangeInclusive};
use std::sync::Arc;
use std::time::{Duration, Instant};

use holdfast_base::ops::metrics::SEARCH_INDEX_SECONDS;
use holdfast_core::ids::ChannelId;
use tantivy::fastfield::AliveBitSet;
use tantivy::query::{AllQuery, BooleanQuery, EnableScoring, Occur, Query, Scorer, TermQuery, TermSetQuery, Weight};
use tantivy::schema::{Field, IndexRecordOption};
use tantivy::{DocId, Searcher, SegmentReader, TERMINATED, TantivyError};

use super::asked::Asked;
use super::attached::Place;
use super::beginning::Beginning;
use super::columns::Columns;
use super::contents::Mark;
use super::folder::Opened;
use super::order::Cursor;
use super::part::Part;
use super::terms::Term;
use crate::limits::{SEARCH_PREFIXES_MAX, SEARCH_STRIDE_MESSAGES, SEARCH_TERMS_MAX};

/// A message that the index proposes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Proposed {
    pub(super) cursor: Cursor,
    /// Its channel or its thread.
    pub(super) stream: ChannelId,
    pub(super) seq: u64,
}

/// A set of running numbers.
pub(super) struct Numbered {
    bits: Vec<u64>,
    sorted: Vec<u32>,
}

impl Numbered {
    pub(super) fn of(ids: impl Iterator<Item = u64>, opened: &Opened) -> Self {
        let mut sorted: Vec<u32> = ids.filter_map(|id| opened.numbers.find(id)).collect();
        sorted.sort_unstable();
        let mut bits = vec![0; sorted.last().map_or(0, |last| *last as usize / 64 + 1)];
        for number in &sorted {
            bits[*number as usize / 64] |= 1 << (number % 64);
        }
        Self { bits, sorted }
    }

    pub(super) fn has(&self, number: u64) -> bool {
        self.bits.get(number as usize / 64).is_some_and(|word| word & (1 << (number % 64)) != 0)
    }

    fn has_any(&self, range: RangeInclusive<u64>) -> bool {
        let first = self.sorted.partition_point(|number| u64::from(*number) < *range.start());
        self.sorted.get(first).is_some_and(|number| range.contains(&u64::from(*number)))
    }
}

/// What the columns of the index must say.
struct Filter {
    channels: Numbered,
    senders: Option<Numbered>,
    times: Range<u64>,
    cursor: Option<Cursor>,
}

/// The walk. Parts of the index are opened when their turn comes: mostly the newest ones have enough. Nor is a part read further back than
/// the others: after the index was made anew, each has all times of a few channels, and most have nothing for whoever asks.
pub(super) struct Walk {
    opened: Arc<Opened>,
    searcher: Searcher,
    weight: Box<dyn Weight>,
    filter: Filter,
    ahead: BinaryHeap<Ahead>,
    /// The remaining messages with the current time key, sorted by ID.
    tied: Vec<Proposed>,
    spent: Duration,
}

impl Drop for Walk {
    fn drop(&mut self) {
        metrics::histogram!(SEARCH_INDEX_SECONDS).record(self.spent);
    }
}

/// A part of the index with the newest time key that it may have.
struct Ahead {
    newest: u64,
    at: At,
}

enum At {
    /// Not looked into yet: its place among the parts.
    Closed(usize),
    /// At a message that has the words; no newer one that fits is left there.
    Message(Box<Segment>),
}

impl Ord for Ahead {
    fn cmp(&self, other: &Self) -> Ordering {
        self.newest.cmp(&other.newest)
    }
}

impl PartialOrd for Ahead {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Ahead {
    fn eq(&self, other: &Self) -> bool {
        self.newest == other.newest
    }
}

impl Eq for Ahead {}

/// One part of the index while it is walked through.
struct Segment {
    scorer: Box<dyn Scorer>,
    alive: Option<AliveBitSet>,
    columns: Arc<Columns>,
}

impl Segment {
    fn open(opened: &Opened, reader: &SegmentReader, weight: &dyn Weight) -> Result<Self, TantivyError> {
        let (alive, columns) = (reader.alive_bitset().cloned(), opened.columns.of(reader)?);
        Ok(Self { scorer: weight.scorer(reader, 1.0)?, alive, columns })
    }

    /// Passes over the messages from this time key on at once: the newest come first.
    fn go_before(&mut self, end: u64) {
        if self.columns.time.max_value() < end {
            return;
        }
        let count = self.columns.time.num_vals();
        let (mut low, mut high) = (0, count);
        while low < high {
            let middle = low + (high - low) / 2;
            if self.columns.time.get_val(middle) >= end { low = middle + 1 } else { high = middle }
        }
        if self.scorer.doc() < low {
            self.scorer.seek(low);
        }
    }

    /// Goes on to the next message that fits, the present one included, or a stride towards it. `None` at the end.
    fn stride(mut self: Box<Self>, filter: &Filter) -> Option<Ahead> {
        let (mut doc, mut misses) = (self.scorer.doc(), 0);
        while doc != TERMINATED && !self.is_fitting(doc, filter) {
            if misses == SEARCH_STRIDE_MESSAGES {
                doc = self.scorer.seek(self.columns.skip_zones(doc, |numbers| filter.channels.has_any(numbers)));
                break;
            }
            (doc, misses) = (self.scorer.advance(), misses + 1);
        }
        (doc != TERMINATED).then(|| Ahead { newest: self.columns.time.get_val(doc), at: At::Message(self) })
    }

    fn is_fitting(&self, doc: DocId, filter: &Filter) -> bool {
        filter.channels.has(self.columns.channel.get_val(doc))
            && filter.senders.as_ref().is_none_or(|senders| senders.has(self.columns.sender.get_val(doc)))
            && self.is_alive(doc)
    }

    fn is_alive(&self, doc: DocId) -> bool {
        self.alive.as_ref().is_none_or(|alive| alive.is_alive(doc))
    }
}

impl Walk {
    /// Begins at the newest message.
    pub(super) fn begin(opened: Arc<Opened>, asked: &Asked) -> Result<Self, TantivyError> {
        let begun = Instant::now();
        let searcher = opened.reader.searcher();
        let weight = query(&opened, asked).weight(EnableScoring::disabled_from_searcher(&searcher))?;
        let senders = asked.senders.as_ref().map(|people| Numbered::of(people.iter().map(|id| id.0), &opened));
        let channels = Numbered::of(asked.channels.iter().map(|id| id.0), &opened);
        let mut ahead = BinaryHeap::new();
        for (at, reader) in searcher.segment_readers().iter().enumerate() {
            if reader.max_doc() == 0 {
                continue;
            }
            let Columns { time, channel, .. } = &*opened.columns.of(reader)?;
            if channels.has_any(channel.min_value()..=channel.max_value()) && time.min_value() < asked.times.end {
                ahead.push(Ahead { newest: time.max_value(), at: At::Closed(at) });
            }
        }
        let filter = Filter { channels, senders, times: asked.times.clone(), cursor: asked.cursor };
        Ok(Self { opened, searcher, weight, filter, ahead, tied: Vec::new(), spent: begun.elapsed() })
    }

    /// The next older message that the index proposes.
    pub(super) fn next(&mut self) -> Result<Option<Proposed>, TantivyError> {
        let begun = Instant::now();
        if self.tied.is_empty() {
            self.collect_tied()?;
        }
        self.spent += begun.elapsed();
        Ok(self.tied.pop())
    }

    /// Collects all messages with the next time key, because the index has them in no particular order.
    fn collect_tied(&mut self) -> Result<(), TantivyError> {
        let mut oldest = self.filter.times.start;
        while self.ahead.peek().is_some_and(|next| next.newest >= oldest)
            && let Some(Ahead { at, .. }) = self.ahead.pop()
        {
            match at {
                At::Closed(at) => {
                    let reader = self.searcher.segment_reader(at as u32);
                    let mut segment = Box::new(Segment::open(&self.opened, reader, &*self.weight)?);
                    segment.go_before(self.filter.times.end);
                    self.ahead.extend(segment.stride(&self.filter));
                }
                At::Message(mut segment) => {
                    let doc = Some(segment.scorer.doc()).filter(|doc| segment.is_fitting(*doc, &self.filter));
                    let place = doc.and_then(|doc| segment.columns.place(doc, &self.opened.numbers));
                    let cursor = segment.columns.cursor(segment.scorer.doc());
                    segment.scorer.advance();
                    self.ahead.extend(segment.stride(&self.filter));
                    if let Some((stream, seq)) = place.filter(|_| self.filter.cursor.is_none_or(|end| cursor < end)) {
                        oldest = cursor.time;
                        self.tied.push(Proposed { cursor, stream, seq });
                    }
                }
            }
        }
        self.tied.sort_unstable_by_key(|proposed| proposed.cursor);
        Ok(())
    }
}

/// All messages that have a mark, whoever may read them.
pub(super) fn marked(opened: &Opened, mark: Mark) -> Result<Vec<Place>, TantivyError> {
    let searcher = opened.reader.searcher();
    let weight = term(opened.fields.mark, mark.term()).weight(EnableScoring::disabled_from_searcher(&searcher))?;
    let mut places = Vec::new();
    for reader in searcher.segment_readers() {
        let mut segment = Segment::open(opened, reader, &*weight)?;
        let mut doc = segment.scorer.doc();
        while doc != TERMINATED {
            places.extend(segment.columns.place(doc, &opened.numbers).filter(|_| segment.is_alive(doc)));
            doc = segment.scorer.advance();
        }
    }
    Ok(places)
}

/// What the terms of a message must be. A long search gives only some of them: every proposed message is checked for the whole of it.
fn query(opened: &Opened, asked: &Asked) -> Box<dyn Query> {
    let mut budget = Budget { whole: SEARCH_TERMS_MAX, prefixes: SEARCH_PREFIXES_MAX };
    let mut parts: Vec<&Part> = asked.parts.iter().collect();
    // The longest are in the fewest messages.
    parts.sort_by_key(|part| Reverse(part.patterns().map(|pattern| pattern.steps.len()).min()));
    let mut all: Vec<_> = parts.into_iter().filter_map(|part| budget.query(opened.fields.text, part)).collect();
    all.extend(asked.marks.iter().map(|wanted| term(opened.fields.mark, wanted.term())));
    if let Some(ids) = &asked.among {
        all.push(Box::new(TermSetQuery::new(ids.iter().map(|id| opened.fields.id_term(*id)))));
    }
    every(all)
}

/// The terms that a search may still ask the index for.
#[derive(Clone, Copy)]
struct Budget {
    whole: usize,
    prefixes: usize,
}

impl Budget {
    /// The messages that may have one of a part's patterns; `None` when the budget does not allow a term for each pattern.
    fn query(&mut self, field: Field, part: &Part) -> Option<Box<dyn Query>> {
        let count = part.patterns().count();
        let share = Self { whole: self.whole / count, prefixes: self.prefixes / count };
        let (mut left, mut any) = (*self, Vec::new());
        for pattern in part.patterns() {
            let (mut whole, mut prefixes) = (BTreeSet::new(), BTreeSet::new());
            for wanted in &pattern.terms {
                match wanted {
                    Term::Whole(wanted) if whole.len() < share.whole => drop(whole.insert(wanted)),
                    Term::Begin(wanted) if prefixes.len() < share.prefixes => drop(prefixes.insert(wanted)),
                    _ => {}
                }
            }
            let mut all: Vec<Box<dyn Query>> = whole.iter().map(|wanted| term(field, wanted)).collect();
            all.extend(prefixes.iter().map(|wanted| Box::new(Beginning::new(field, wanted)) as Box<dyn Query>));
            if all.is_empty() {
                return None;
            }
            left = Self { whole: left.whole - whole.len(), prefixes: left.prefixes - prefixes.len() };
            any.push(every(all));
        }
        *self = left;
        if count == 1 { any.pop() } else { Some(Box::new(BooleanQuery::union(any))) }
    }
}

fn every(mut queries: Vec<Box<dyn Query>>) -> Box<dyn Query> {
    match queries.len() {
        0 => Box::new(AllQuery),
        1 => queries.remove(0),
        _ => Box::new(BooleanQuery::new(queries.into_iter().map(|query| (Occur::Must, query)).collect())),
    }
}

fn term(field: Field, text: &str) -> Box<dyn Query> {
    Box::new(TermQuery::new(tantivy::Term::from_field_text(field, text), IndexRecordOption::Basic))
}

#[cfg(test)]
mod tests {
    use super::super::asked::Scope;
    use super::super::fields::Document;
    use super::super::folder::Folder;
    use super::super::part::Fit;
    use super::super::writer::Writer;
    use super::*;
    use holdfast_core::rows;

    const MESSAGES: u64 = 6_000;

    /// Compares each walk with a plain filter, in an index of three segments that overlap in time.
    fn check_walks(channel_of: impl Fn(u64) -> ChannelId) {
        let data = tempfile::tempdir().unwrap();
        let opened = Arc::new(Folder::new(data.path()).create().unwrap());
        let mut writer = Writer::open(&opened).unwrap();
        for part in 0..3 {
            for id in (1..=MESSAGES).filter(|id| id % 3 == part) {
                let message =
                    rows::Message { id, sender: 77, body: "绿茶 tea".to_owned(), ..rows::Message::default() };
                let place = (channel_of(id), (channel_of(id), id));
                writer.add(Document::of(place, (&message, &[]), &opened.numbers).unwrap()).unwrap();
            }
            writer.commit("").unwrap();
        }
        opened.reload().unwrap();
        for (words, channels) in [&["茶"][..], &["绿茶"], &["茶", "tea"], &[]]
            .into_iter()
            .flat_map(|words| [&[9][..], &[3], &[1, 9], &[5]].map(|channels| (words, channels)))
        {
            for ids in [0..u64::MAX, 802..4_010, 0..2, MESSAGES..u64::MAX] {
                let asked = Asked {
                    parts: words.iter().filter_map(|word| Part::new(word, Fit::Partial)).collect(),
                    channels: channels.iter().copied().map(ChannelId).collect(),
                    scope: Scope::Joined,
                    senders: None,
                    times: ids.clone(),
                    cursor: None,
                    marks: Vec::new(),
                    among: None,
                    by_others: false,
                    name: None,
                    not_understood: Vec::new(),
                };
                let mut walk = Walk::begin(Arc::clone(&opened), &asked).unwrap();
                let all = (1..=MESSAGES).rev().map(|id| Proposed {
                    cursor: Cursor { time: id, id },
                    stream: channel_of(id),
                    seq: id,
                });
                let expected = all.filter(|one| ids.contains(&one.cursor.id) && channels.contains(&one.stream.0));
                assert!(std::iter::from_fn(|| walk.next().unwrap()).eq(expected), "{words:?}, {channels:?}, {ids:?}");
            }
        }
    }

    #[test]
    fn the_few_messages_that_one_may_read_come_in_order_out_of_parts_that_overlap() {
        check_walks(|id| ChannelId(if id.is_multiple_of(401) { 9 } else { 1 + id % 3 }));
    }

    #[test]
    fn skipping_the_zones_of_other_channels_loses_no_message() {
        // 5,233 is the last message of a zone, and 5,232 the first of one.
        check_walks(|id| match id {
            5_233 | 5_232 | 2_930 => ChannelId(9),
            0..1_000 => ChannelId(1),
            1_000..5_000 => ChannelId(2),
            _ => ChannelId(3),
        });
    }
}
