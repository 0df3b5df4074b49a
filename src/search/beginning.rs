//! Messages with a word that begins in some way, the newest first. The library's own query for this reads where all such words are before it
//! gives the first message; here each word is only read as far as somebody looks.

use std::ops::{Bound, Range};

use tantivy::postings::SegmentPostings;
use tantivy::query::{ConstScorer, EnableScoring, Explanation, InvertedIndexRangeQuery, Query, Scorer, Weight};
use tantivy::schema::{Field, IndexRecordOption};
use tantivy::{DocId, DocSet, Score, SegmentReader, TERMINATED, TantivyError, Term};

use crate::limits::SEARCH_BEGINNING_WORDS_MAX;

/// Messages that have a term from `first` to before `end`.
#[derive(Clone, Debug)]
pub(super) struct Beginning {
    field: Field,
    first: Term,
    end: Term,
}

impl Beginning {
    /// Of all terms that begin with `text`.
    pub(super) fn new(field: Field, text: &str) -> Self {
        let bound = |text: &str| Term::from_field_text(field, text);
        Self { field, first: bound(text), end: bound(&format!("{text}{}", char::MAX)) }
    }
}

impl Query for Beginning {
    fn weight(&self, scoring: EnableScoring<'_>) -> tantivy::Result<Box<dyn Weight>> {
        let bounds = (Bound::Included(self.first.clone()), Bound::Excluded(self.end.clone()));
        let all = InvertedIndexRangeQuery::new(bounds.0, bounds.1).weight(scoring)?;
        Ok(Box::new(Begun { query: self.clone(), all }))
    }
}

struct Begun {
    query: Beginning,
    /// Finds the same at once: for more words than can be read side by side.
    all: Box<dyn Weight>,
}

impl Weight for Begun {
    fn scorer(&self, reader: &SegmentReader, boost: Score) -> tantivy::Result<Box<dyn Scorer>> {
        let Beginning { field, first, end } = &self.query;
        let index = reader.inverted_index(*field)?;
        let range = index.terms().range().ge(first.serialized_value_bytes()).lt(end.serialized_value_bytes());
        let (mut terms, mut found) = (range.into_stream()?, Vec::new());
        while found.len() <= SEARCH_BEGINNING_WORDS_MAX && terms.advance() {
            found.push(terms.value().clone());
        }
        if found.len() > SEARCH_BEGINNING_WORDS_MAX {
            return self.all.scorer(reader, boost);
        }
        let mut words = Vec::with_capacity(found.len());
        for word in &found {
            words.push(index.read_postings_from_terminfo(word, IndexRecordOption::Basic)?);
        }
        if words.len() == 1 {
            return Ok(Box::new(ConstScorer::new(words.remove(0), boost)));
        }
        Ok(Box::new(Any::of(words)))
    }

    fn explain(&self, _reader: &SegmentReader, _doc: DocId) -> tantivy::Result<Explanation> {
        Err(TantivyError::InvalidArgument("messages are found or not, without a score".to_owned()))
    }
}

/// The most messages that are looked at together.
const WINDOW: usize = 2_048;
/// The first window, which doubles from there: a page of a frequent prefix takes only a few messages from each segment.
const FIRST_WINDOW: usize = 64;

/// The messages of several words, in their order. They are collected a window at a time, which is cheaper than a heap of the words.
struct Any {
    words: Vec<SegmentPostings>,
    /// Each word's first message after the window.
    heads: Vec<DocId>,
    window: Range<DocId>,
    /// A bit for each message of the window that has a word.
    found: [u64; WINDOW / 64],
    doc: DocId,
    size: u32,
}

impl Any {
    fn of(words: Vec<SegmentPostings>) -> Self {
        let heads = words.iter().map(DocSet::doc).collect();
        let size = words.iter().map(DocSet::size_hint).fold(0, u32::saturating_add);
        let mut any = Self { words, heads, window: 0..0, found: [0; WINDOW / 64], doc: 0, size };
        any.seek(0);
        any
    }

    /// Moves the window to `target`, or further if no word is there.
    fn refill(&mut self, target: DocId) {
        let start = self.heads.iter().copied().min().unwrap_or(TERMINATED).max(target);
        let length = (2 * self.window.len()).clamp(FIRST_WINDOW, WINDOW);
        self.window = start..TERMINATED.min(start + length as DocId);
        self.found.fill(0);
        for (head, word) in self.heads.iter_mut().zip(&mut self.words) {
            if *head < start {
                *head = word.seek(start);
            }
            while *head < self.window.end {
                let bit = (*head - start) as usize;
                self.found[bit / 64] |= 1 << (bit % 64);
                *head = word.advance();
            }
        }
    }
}

impl DocSet for Any {
    fn advance(&mut self) -> DocId {
        self.seek(self.doc + 1)
    }

    fn seek(&mut self, target: DocId) -> DocId {
        let mut doc = self.doc.max(target);
        while doc < TERMINATED {
            if doc >= self.window.end {
                self.refill(doc);
                doc = self.window.start;
            }
            let bit = doc - self.window.start;
            let rest = self.found[bit as usize / 64] >> (bit % 64);
            if rest != 0 {
                doc += rest.trailing_zeros();
                break;
            }
            doc += 64 - bit % 64;
        }
        self.doc = doc.min(TERMINATED);
        self.doc
    }

    fn doc(&self) -> DocId {
        self.doc
    }

    fn size_hint(&self) -> u32 {
        self.size
    }
}

impl Scorer for Any {
    fn score(&mut self) -> Score {
        1.0
    }
}

#[cfg(test)]
mod tests {
    use tantivy::schema::{STRING, Schema};
    use tantivy::{Index, TantivyDocument};

    use super::*;

    fn all(mut docs: Box<dyn Scorer>) -> Vec<DocId> {
        let mut found = Vec::new();
        while docs.doc() != TERMINATED {
            found.push(docs.doc());
            docs.advance();
        }
        found
    }

    #[test]
    fn the_same_is_found_as_by_reading_everything() {
        let mut schema = Schema::builder();
        let text = schema.add_text_field("text", STRING);
        let index = Index::create_in_ram(schema.build());
        let mut writer = index.writer_with_num_threads::<TantivyDocument>(1, 15_000_000).unwrap();
        for number in 0..18_000_u32 {
            let mut document = TantivyDocument::new();
            // More words begin with "m" than are read side by side.
            document.add_text(text, format!("m{number}"));
            document.add_text(text, ["茶", "茶杯", "绿茶"][number as usize % 3]);
            writer.add_document(document).unwrap();
        }
        writer.commit().unwrap();
        let searcher = index.reader().unwrap().searcher();
        for beginning in ["m", "m1", "m59", "m5999", "茶", "茶杯", "x"] {
            let query = Beginning::new(text, beginning);
            let whole =
                InvertedIndexRangeQuery::new(Bound::Included(query.first.clone()), Bound::Excluded(query.end.clone()));
            let scoring = || EnableScoring::disabled_from_searcher(&searcher);
            let (ours, theirs) = (query.weight(scoring()).unwrap(), whole.weight(scoring()).unwrap());
            for reader in searcher.segment_readers() {
                let expected = all(theirs.scorer(reader, 1.0).unwrap());
                assert_eq!(all(ours.scorer(reader, 1.0).unwrap()), expected, "{beginning}");
                let mut docs = ours.scorer(reader, 1.0).unwrap();
                for target in [63, 64, 191, 192, 2_047, 2_048, 3_000, 5_950, 17_998, TERMINATED] {
                    let behind = expected.iter().copied().find(|doc| *doc >= target).unwrap_or(TERMINATED);
                    assert_eq!((docs.seek(target.max(docs.doc())), docs.doc()), (behind, behind), "{beginning}");
                }
            }
        }
    }
}
