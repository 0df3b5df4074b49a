//! Messages with a word that begins in some way, the newest first. The library's own query for this reads where all such words are before it
//! gives the first message; here each word is only read as far as somebody looks.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::ops::Bound;

use tantivy::postings::SegmentPostings;
use tantivy::query::{EnableScoring, Explanation, InvertedIndexRangeQuery, Query, Scorer, Weight};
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
        Ok(Box::new(Any::of(words)))
    }

    fn explain(&self, _reader: &SegmentReader, _doc: DocId) -> tantivy::Result<Explanation> {
        Err(TantivyError::InvalidArgument("messages are found or not, without a score".to_owned()))
    }
}

/// The messages of several words, in their order.
struct Any {
    words: Vec<SegmentPostings>,
    /// Where each word is, the nearest first.
    next: BinaryHeap<Reverse<(DocId, usize)>>,
    size: u32,
}

impl Any {
    fn of(words: Vec<SegmentPostings>) -> Self {
        let heads = words.iter().enumerate().map(|(at, word)| (word.doc(), at));
        let next = heads.filter(|(doc, _)| *doc != TERMINATED).map(Reverse).collect();
        let size = words.iter().map(DocSet::size_hint).fold(0, u32::saturating_add);
        Self { words, next, size }
    }

    /// Takes every word that is before `target` on.
    fn move_on(&mut self, target: DocId) -> DocId {
        while let Some(mut nearest) = self.next.peek_mut() {
            let Reverse((doc, at)) = *nearest;
            if doc >= target {
                return doc;
            }
            match self.words.get_mut(at).map_or(TERMINATED, |word| word.seek(target)) {
                TERMINATED => drop(std::collections::binary_heap::PeekMut::pop(nearest)),
                doc => *nearest = Reverse((doc, at)),
            }
        }
        TERMINATED
    }
}

impl DocSet for Any {
    fn advance(&mut self) -> DocId {
        let next = self.doc().saturating_add(1);
        self.move_on(next)
    }

    fn seek(&mut self, target: DocId) -> DocId {
        self.move_on(target)
    }

    fn doc(&self) -> DocId {
        self.next.peek().map_or(TERMINATED, |Reverse((doc, _))| *doc)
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
                if docs.doc() < 3_000 {
                    let behind = expected.iter().copied().find(|doc| *doc >= 3_000).unwrap_or(TERMINATED);
                    assert_eq!((docs.seek(3_000), docs.doc()), (behind, behind), "{beginning}");
                }
            }
        }
    }
}
