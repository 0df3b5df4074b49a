//! Adds and deletes messages in the order of the calls, in bounded memory, and on threads that give way to chat.

use std::sync::{Arc, Weak};

use holdfast_base::workers::step_back;
use parking_lot::Mutex;
use rayon::{ThreadPool, ThreadPoolBuilder};
use tantivy::index::SegmentId;
use tantivy::indexer::IndexWriterOptions;
use tantivy::query::{EmptyScorer, EnableScoring, Explanation, Query, Scorer, TermSetQuery, Weight};
use tantivy::{DocId, IndexWriter, Score, SegmentReader};

use super::error::SearchError;
use super::fields::{Document, Fields};
use super::folder::Opened;
use super::segment::SegmentBuilder;
use crate::limits::{SEARCH_BATCH_BYTES, SEARCH_BUFFER_BYTES, SEARCH_NICE};

enum Operation {
    Add(Document),
    Delete(u64),
}

/// The segments that were added after a deletion.
type Later = Mutex<Vec<SegmentId>>;

/// The only writer of an index.
pub(super) struct Writer {
    /// Commits, merges and deletes. It gets whole segments, never documents.
    pub(super) inner: IndexWriter,
    /// One thread of low priority, which the threads that it starts inherit. A new thread for each batch would get a full time slice.
    behind_chat: Arc<ThreadPool>,
    fields: Fields,
    /// What the builder gets next, and the memory of that.
    batch: Vec<Operation>,
    batch_bytes: usize,
    builder: SegmentBuilder,
    buffer_bytes: usize,
    /// The deletions that tantivy still holds.
    deletions: Vec<Weak<Later>>,
}

impl Writer {
    pub(super) fn open(opened: &Opened) -> Result<Self, SearchError> {
        let options = IndexWriterOptions::builder().num_worker_threads(1).num_merge_threads(1).build();
        let thread = ThreadPoolBuilder::new().num_threads(1).thread_name(|_| "search-index".to_owned());
        let thread = thread.start_handler(|_| step_back(SEARCH_NICE)).build();
        let behind_chat = Arc::new(thread.map_err(|error| SearchError::Broken(error.to_string()))?);
        Ok(Self {
            inner: behind_chat.install(|| opened.index.writer_with_options(options))?,
            behind_chat,
            fields: opened.fields,
            batch: Vec::new(),
            batch_bytes: 0,
            builder: SegmentBuilder::default(),
            buffer_bytes: SEARCH_BUFFER_BYTES,
            deletions: Vec::new(),
        })
    }

    pub(super) fn add(&mut self, document: Document) -> Result<(), SearchError> {
        self.batch_bytes += document.texts.iter().map(String::len).sum::<usize>();
        self.push(Operation::Add(document))
    }

    /// Deletes the messages with this ID that were added before.
    pub(super) fn delete(&mut self, id: u64) -> Result<(), SearchError> {
        self.push(Operation::Delete(id))
    }

    fn push(&mut self, operation: Operation) -> Result<(), SearchError> {
        self.batch.push(operation);
        self.batch_bytes += size_of::<Operation>();
        if self.batch_bytes < SEARCH_BATCH_BYTES {
            return Ok(());
        }
        Arc::clone(&self.behind_chat).install(|| {
            self.build();
            if self.builder.bytes() < self.buffer_bytes { Ok(()) } else { self.flush() }
        })?;
        Ok(())
    }

    fn build(&mut self) {
        self.batch_bytes = 0;
        for operation in self.batch.drain(..) {
            match operation {
                Operation::Add(document) => self.builder.add(&document),
                Operation::Delete(id) => self.builder.delete(id),
            }
        }
    }

    /// Passes the builder's deletions and its segment to the index.
    fn flush(&mut self) -> tantivy::Result<()> {
        let builder = std::mem::take(&mut self.builder);
        if builder.deleted().len() > 0 {
            let (ids, later) = (builder.deleted().map(|id| self.fields.id_term(id)), Arc::<Later>::default());
            self.deletions.push(Arc::downgrade(&later));
            self.inner.delete_query(Box::new(Earlier { inner: Arc::new(TermSetQuery::new(ids)), later }))?;
        }
        let Some(segment) = builder.write(self.inner.index(), &self.fields)? else { return Ok(()) };
        self.deletions.retain(|later| later.upgrade().inspect(|later| later.lock().push(segment.id())).is_some());
        self.inner.add_segment(segment)
    }

    /// Makes all calls so far durable, together with `payload`.
    pub(super) fn commit(&mut self, payload: &str) -> Result<(), SearchError> {
        // Tantivy starts its threads again with every commit.
        let mut prepared = Arc::clone(&self.behind_chat).install(|| {
            self.build();
            self.flush()?;
            self.inner.prepare_commit()
        })?;
        prepared.set_payload(payload);
        prepared.commit()?;
        Ok(())
    }
}

/// A query, or its weight, that matches nothing in later segments. Tantivy applies its pending deletions also to a segment that is
/// added after them, which would delete the new text of an edited message.
#[derive(Clone, Debug)]
struct Earlier<T> {
    inner: T,
    later: Arc<Later>,
}

impl Query for Earlier<Arc<TermSetQuery>> {
    fn weight(&self, scoring: EnableScoring<'_>) -> tantivy::Result<Box<dyn Weight>> {
        Ok(Box::new(Earlier { inner: self.inner.weight(scoring)?, later: Arc::clone(&self.later) }))
    }
}

impl Weight for Earlier<Box<dyn Weight>> {
    fn scorer(&self, reader: &SegmentReader, boost: Score) -> tantivy::Result<Box<dyn Scorer>> {
        let is_later = self.later.lock().contains(&reader.segment_id());
        if is_later { Ok(Box::new(EmptyScorer)) } else { self.inner.scorer(reader, boost) }
    }

    fn explain(&self, reader: &SegmentReader, document: DocId) -> tantivy::Result<Explanation> {
        self.inner.explain(reader, document)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use proptest::prelude::*;
    use tantivy::merge_policy::LogMergePolicy;
    use tantivy::schema::IndexRecordOption;
    use tantivy::{DocSet as _, TERMINATED};

    use super::super::contents::Mark;
    use super::super::fields::Columns;
    use super::super::folder::Folder;
    use super::super::terms::indexed;
    use super::super::units::Units;
    use super::*;

    /// The values of a message's columns, and its terms with their fields.
    type Stored = (Vec<u64>, BTreeSet<(u32, Vec<u8>)>);

    fn expected(document: &Document, fields: &Fields) -> Stored {
        let text: String = document.texts.iter().map(|text| indexed(&Units::of(text))).collect();
        let terms = text.lines().map(|term| (fields.text, term.as_bytes().to_vec()));
        let marks = document.marks.iter().map(|mark| (fields.mark, mark.term().as_bytes().to_vec()));
        let id = (fields.id, fields.id_term(document.columns.id).serialized_value_bytes().to_vec());
        let values = fields.columns().map(|(_, value_of)| value_of(&document.columns));
        (values.to_vec(), terms.chain(marks).chain([id]).map(|(field, term)| (field.field_id(), term)).collect())
    }

    fn stored(segment: &SegmentReader, fields: &Fields) -> Vec<Stored> {
        let mut all = vec![Stored::default(); segment.max_doc() as usize];
        for (field, _) in fields.columns() {
            let column = segment.fast_fields().u64(segment.schema().get_field_name(field)).unwrap();
            (0..).zip(&mut all).for_each(|(document, one)| one.0.push(column.first(document).unwrap()));
        }
        assert!(all.is_sorted_by(|one, next| one.0[0] >= next.0[0]), "the newest is first");
        for field in [fields.text, fields.mark, fields.id] {
            let lists = segment.inverted_index(field).unwrap();
            let mut terms = lists.terms().stream().unwrap();
            while let Some((term, info)) = terms.next() {
                let mut list = lists.read_postings_from_terminfo(info, IndexRecordOption::Basic).unwrap();
                assert_ne!(list.doc(), TERMINATED, "a term without a message");
                while list.doc() != TERMINATED {
                    assert!(all[list.doc() as usize].1.insert((field.field_id(), term.to_vec())));
                    list.advance();
                }
            }
        }
        segment.doc_ids_alive().map(|document| all[document as usize].clone()).collect()
    }

    #[derive(Clone, Debug)]
    enum Step {
        /// So many messages, from this ID on.
        Add(u64, u64, String),
        Delete(u64),
        Flush,
        Commit,
    }

    fn step() -> impl Strategy<Value = Step> {
        let count = prop_oneof![9 => Just(1), 1 => Just(300)];
        prop_oneof![
            4 => (0_u64..6, count, "[abB1 服务器,\0]{0,20}").prop_map(|(id, count, text)| Step::Add(id, count, text)),
            3 => (0_u64..6).prop_map(Step::Delete),
            2 => Just(Step::Flush),
            1 => Just(Step::Commit),
        ]
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(24))]
        #[test]
        fn the_index_has_what_was_added_and_not_deleted_since(steps in prop::collection::vec(step(), 1..30)) {
            let data = tempfile::tempdir().unwrap();
            let opened = Folder::new(data.path()).create().unwrap();
            let (mut writer, mut model) = (Writer::open(&opened).unwrap(), Vec::<(u64, Stored)>::new());
            let mut eager = LogMergePolicy::default();
            eager.set_min_num_segments(3);
            writer.inner.set_merge_policy(Box::new(eager));
            for step in steps.into_iter().chain([Step::Commit]) {
                match step {
                    Step::Add(first, count, text) => {
                        for id in first..first + count {
                            let columns = Columns { id, time: id * 7 % 5, channel: 1, thread: id % 2, sender: 3, seq: id + 9 };
                            let marks = Vec::from_iter((id % 3 == 0).then_some(Mark::Link));
                            let document = Document { columns, texts: vec![text.clone(), text.replace('a', "c")], marks };
                            model.push((id, expected(&document, &opened.fields)));
                            writer.add(document).unwrap();
                        }
                    }
                    Step::Delete(id) => {
                        model.retain(|(held, _)| *held != id);
                        writer.delete(id).unwrap();
                    }
                    Step::Flush => {
                        writer.build();
                        writer.flush().unwrap();
                    }
                    Step::Commit => {
                        writer.commit("").unwrap();
                        opened.reload().unwrap();
                        let searcher = opened.reader.searcher();
                        let mut found = Vec::from_iter(searcher.segment_readers().iter().flat_map(|it| stored(it, &opened.fields)));
                        let mut wanted = Vec::from_iter(model.iter().map(|(_, one)| one.clone()));
                        found.sort();
                        wanted.sort();
                        prop_assert_eq!(found, wanted);
                    }
                }
            }
            writer.inner.wait_merging_threads().unwrap();
            prop_assert!(opened.index.validate_checksum().unwrap().is_empty());
        }
    }

    #[test]
    fn a_full_buffer_becomes_a_segment() {
        let data = tempfile::tempdir().unwrap();
        let opened = Folder::new(data.path()).create().unwrap();
        let mut writer = Writer { buffer_bytes: 1_000, ..Writer::open(&opened).unwrap() };
        for id in 0..3 {
            let texts = vec!["a ".repeat(SEARCH_BATCH_BYTES / 2)];
            writer.add(Document { columns: Columns { id, ..Columns::default() }, texts, marks: Vec::new() }).unwrap();
            assert_eq!(writer.builder.bytes(), 0);
        }
        writer.commit("").unwrap();
        assert_eq!(opened.index.searchable_segment_ids().unwrap().len(), 3);
    }
}
