//! Asks the index for the messages that have any term of a question. The work is bounded by the postings that are read.

use holdfast_core::ids::ChannelId;
use tantivy::postings::SegmentPostings;
use tantivy::schema::{Field, IndexRecordOption};
use tantivy::{DocId, DocSet as _, SegmentReader, TantivyError, Term};

use super::best::Best;
use super::question::{Question, terms};
use crate::attached::Place;
use crate::contents::Mark;
use crate::folder::Opened;
use crate::limits::SOURCE_POSTINGS_MAX;
use crate::walk::Numbered;

/// Messages that are scored at once: their scores fit the processor's first cache.
const WINDOW_MESSAGES: DocId = 4_096;

/// A message that the index proposes. Of two with the same score, the newer is the greater.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Candidate {
    /// Of all its texts together, so none of its passages scores higher.
    pub(super) score: u32,
    time: u64,
    pub(super) place: Place,
}

/// The weighted terms of `text`, and the best messages for them in these channels, the best first.
pub(super) fn find(
    opened: &Opened,
    text: &str,
    channels: &[ChannelId],
) -> Result<(Question, Vec<Candidate>), TantivyError> {
    let searcher = opened.reader.searcher();
    let mut counted = Vec::new();
    for term in terms(text) {
        let frequency = searcher.doc_freq(&Term::from_field_text(opened.fields.text, &term))?;
        counted.push((term, frequency));
    }
    let total = searcher.segment_readers().iter().map(|reader| u64::from(reader.max_doc())).sum();
    let mut ranking = Ranking {
        opened,
        question: Question::new(counted, total),
        channels: Numbered::of(channels.iter().map(|id| id.0), opened),
        plain: Best::new(),
        with_files: Best::new(),
    };
    for reader in searcher.segment_readers() {
        ranking.add_segment(reader)?;
    }
    let mut candidates: Vec<Candidate> = ranking.plain.into_sorted().chain(ranking.with_files.into_sorted()).collect();
    candidates.sort_unstable_by(|one, other| other.cmp(one));
    Ok((ranking.question, candidates))
}

struct Ranking<'a> {
    opened: &'a Opened,
    question: Question,
    channels: Numbered,
    plain: Best<Candidate>,
    /// Ranked apart: long files have most terms somewhere, and would displace all other messages.
    with_files: Best<Candidate>,
}

impl Ranking<'_> {
    fn add_segment(&mut self, reader: &SegmentReader) -> Result<(), TantivyError> {
        let (columns, fields) = (self.opened.columns.of(reader)?, self.opened.fields);
        if !(columns.channel.min_value()..=columns.channel.max_value()).any(|number| self.channels.has(number)) {
            return Ok(());
        }
        let mut lists = Vec::new();
        for term in &self.question.terms {
            lists.push((postings(reader, fields.text, &term.text)?, term.weight));
        }
        let mut files = postings(reader, fields.mark, Mark::File.term())?;
        // If even the rarest term is too frequent, only the newest messages of each segment are read.
        let total: u64 = self.question.terms.iter().map(|term| term.frequency).sum();
        let end = (u64::from(reader.max_doc()) * SOURCE_POSTINGS_MAX).div_ceil(total.max(SOURCE_POSTINGS_MAX));
        score_union(&mut lists, end as DocId, |doc, score| {
            let has_files = files.doc() <= doc && files.seek(doc) == doc;
            let best = if has_files { &mut self.with_files } else { &mut self.plain };
            let least = best.threshold().map_or((0, 0), |least| (least.score, least.time));
            if score < least.0 || !self.channels.has(columns.channel.get_val(doc)) || reader.is_deleted(doc) {
                return;
            }
            let time = columns.time.get_val(doc);
            if (score, time) > least
                && let Some(place) = columns.place(doc, &self.opened.numbers)
            {
                best.offer(Candidate { score, time, place });
            }
        });
        Ok(())
    }
}

fn postings(reader: &SegmentReader, field: Field, term: &str) -> Result<SegmentPostings, TantivyError> {
    let found =
        reader.inverted_index(field)?.read_postings(&Term::from_field_text(field, term), IndexRecordOption::Basic)?;
    Ok(found.unwrap_or_else(SegmentPostings::empty))
}

/// Visits the documents before `end` that are in any list, in order, each with the sum of the weights of its lists.
fn score_union(lists: &mut [(SegmentPostings, u32)], end: DocId, mut visit: impl FnMut(DocId, u32)) {
    let mut scores = [0_u32; WINDOW_MESSAGES as usize];
    while let Some(first) = lists.iter().map(|(list, _)| list.doc()).min().filter(|first| *first < end) {
        let mut scored = [0_u64; WINDOW_MESSAGES as usize / 64];
        let window_end = end.min(first + WINDOW_MESSAGES);
        for (list, weight) in lists.iter_mut() {
            let mut doc = list.doc();
            while doc < window_end {
                let at = (doc - first) as usize;
                scores[at] += *weight;
                scored[at / 64] |= 1 << (at % 64);
                doc = list.advance();
            }
        }
        for (word, mut bits) in scored.into_iter().enumerate() {
            while bits != 0 {
                let at = word * 64 + bits.trailing_zeros() as usize;
                visit(first + at as DocId, std::mem::take(&mut scores[at]));
                bits &= bits - 1;
            }
        }
    }
}
