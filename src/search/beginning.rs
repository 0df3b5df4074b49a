//! Messages with a word that begins in some way, the newest first. The library's own query for this reads where all such words are before it
//! gives the first message; here a frequent word is only read as far as somebody looks.

use std::ops::Range;

use tantivy::query::{BitSetDocSet, ConstScorer, EnableScoring, Explanation, Query, Scorer, Weight};
use tantivy::schema::{Field, IndexRecordOption};
use tantivy::{BitSet, DocId, DocSet, Score, SegmentReader, TERMINATED, TantivyError, Term};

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
    fn weight(&self, _scoring: EnableScoring<'_>) -> tantivy::Result<Box<dyn Weight>> {
        Ok(Box::new(self.clone()))
    }
}

/// A word with at most so many messages is read at once: opening it decodes them all anyway, and keeping it open takes 2 KB.
const RARE_WORD_MESSAGES_MAX: u32 = 128;

impl Weight for Beginning {
    fn scorer(&self, reader: &SegmentReader, boost: Score) -> tantivy::Result<Box<dyn Scorer>> {
        let index = reader.inverted_index(self.field)?;
        let (first, end) = (self.first.serialized_value_bytes(), self.end.serialized_value_bytes());
        let mut terms = index.terms().range().ge(first).lt(end).into_stream()?;
        let mut words: Vec<Box<dyn Word>> = Vec::new();
        let mut read_at_once = None;
        while terms.advance() {
            let term = terms.value();
            if term.doc_freq > RARE_WORD_MESSAGES_MAX && words.len() < SEARCH_BEGINNING_WORDS_MAX {
                let postings = index.read_postings_from_terminfo(term, IndexRecordOption::Basic)?;
                words.push(Box::new(ConstScorer::new(postings, boost)));
                continue;
            }
            let docs = read_at_once.get_or_insert_with(|| BitSet::with_max_value(reader.max_doc()));
            let mut blocks = index.read_block_postings_from_terminfo(term, IndexRecordOption::Basic)?;
            while !blocks.docs().is_empty() {
                for doc in blocks.docs() {
                    docs.insert(*doc);
                }
                blocks.advance();
            }
        }
        if let Some(docs) = read_at_once {
            words.push(Box::new(ConstScorer::new(BitSetDocSet::from(docs), boost)));
        }
        if words.len() == 1 {
            return Ok(words.remove(0));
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

/// The messages of a frequent word, or those of all rare ones.
trait Word: Scorer {
    /// Sets the bits of its messages in a window, and returns its first message after the window.
    fn collect(&mut self, window: &Range<DocId>, found: &mut [u64]) -> DocId {
        let mut doc = if self.doc() < window.start { self.seek(window.start) } else { self.doc() };
        while doc < window.end {
            let bit = (doc - window.start) as usize;
            found[bit / 64] |= 1 << (bit % 64);
            doc = self.advance();
        }
        doc
    }
}

impl<S: Scorer> Word for S {}

/// The messages of several words, in their order. They are collected a window at a time, which is cheaper than a heap of the words.
struct Any {
    words: Vec<Box<dyn Word>>,
    /// Each word's first message after the window.
    heads: Vec<DocId>,
    window: Range<DocId>,
    /// A bit for each message of the window that has a word.
    found: [u64; WINDOW / 64],
    doc: DocId,
    size: u32,
}

impl Any {
    fn of(words: Vec<Box<dyn Word>>) -> Self {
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
            if *head < self.window.end {
                *head = word.collect(&self.window, &mut self.found);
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
    use std::ops::Bound;

    use tantivy::query::InvertedIndexRangeQuery;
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

    /// Indexes messages with these words, and compares each prefix with the library's own query.
    fn check(messages: u32, words_of: impl Fn(u32) -> Vec<String>, beginnings: &[&str]) {
        let mut schema = Schema::builder();
        let text = schema.add_text_field("text", STRING);
        let index = Index::create_in_ram(schema.build());
        let mut writer = index.writer_with_num_threads::<TantivyDocument>(1, 50_000_000).unwrap();
        for number in 0..messages {
            let mut document = TantivyDocument::new();
            words_of(number).iter().for_each(|word| document.add_text(text, word));
            writer.add_document(document).unwrap();
        }
        writer.commit().unwrap();
        let searcher = index.reader().unwrap().searcher();
        let [reader] = searcher.segment_readers() else { panic!("more than one segment") };
        for beginning in beginnings {
            let query = Beginning::new(text, beginning);
            let whole =
                InvertedIndexRangeQuery::new(Bound::Included(query.first.clone()), Bound::Excluded(query.end.clone()));
            let scoring = || EnableScoring::disabled_from_searcher(&searcher);
            let (ours, theirs) = (query.weight(scoring()).unwrap(), whole.weight(scoring()).unwrap());
            let expected = all(theirs.scorer(reader, 1.0).unwrap());
            assert_eq!(all(ours.scorer(reader, 1.0).unwrap()), expected, "{beginning}");
            let mut docs = ours.scorer(reader, 1.0).unwrap();
            for target in [63, 64, 191, 192, 2_047, 2_048, 3_000, 5_950, 17_998, TERMINATED] {
                let behind = expected.iter().copied().find(|doc| *doc >= target).unwrap_or(TERMINATED);
                assert_eq!((docs.seek(target.max(docs.doc())), docs.doc()), (behind, behind), "{beginning}");
            }
        }
    }

    #[test]
    fn the_same_is_found_as_by_reading_everything() {
        let words_of = |number: u32| {
            let tea = match number % 7 {
                0 => "茶".to_owned(),
                1 => "茶杯".to_owned(),
                // Rare words among the frequent ones.
                2 => format!("茶{}", number / 500),
                _ => "绿茶".to_owned(),
            };
            vec![format!("m{number}"), tea]
        };
        check(18_000, words_of, &["m", "m1", "m59", "m5999", "茶", "茶杯", "茶1", "x"]);
    }

    #[test]
    fn frequent_words_beyond_the_limit_are_found_too() {
        let each = RARE_WORD_MESSAGES_MAX + 1;
        // The two words that sort last have messages of their own.
        let words_of = |number: u32| match number / each {
            0 => (0..SEARCH_BEGINNING_WORDS_MAX).map(|word| format!("ma{word}")).collect(),
            1 => vec!["other".to_owned()],
            later => vec![format!("mb{later}")],
        };
        check(4 * each, words_of, &["m"]);
    }
}
