//! Builds a segment of the index in memory, and writes it with tantivy's serializers. Its own writer takes over twice as long for
//! short texts, because it indexes in the order of arrival and then sorts every posting list and column.

use std::cmp::Reverse;
use std::io;

use foldhash::HashMap;
use tantivy::columnar::{ColumnType, ColumnarWriter};
use tantivy::directory::TerminatingWrite as _;
use tantivy::fieldnorm::{FieldNormsSerializer, FieldNormsWriter};
use tantivy::index::SegmentComponent;
use tantivy::postings::{FieldSerializer, InvertedIndexSerializer};
use tantivy::schema::Field;
use tantivy::store::StoreWriter;
use tantivy::{DocId, Index, Segment, SegmentMeta, TantivyDocument};

use super::fields::{Columns, Document, Fields};
use super::terms::for_each_indexed;
use super::units::Units;

/// The memory of a distinct term or a deleted ID while a segment is built and written, in bytes.
const ENTRY_BYTES: usize = 80;

/// The terms of one field, by message.
#[derive(Default)]
struct Occurrences {
    /// Each distinct term has a number. Most terms fit in eight bytes, padded with zeros, which no term contains.
    short: HashMap<u64, u32>,
    long: HashMap<Box<str>, u32>,
    /// The numbers of each message's terms, message after message.
    terms: Vec<u32>,
    /// Where each message ends in `terms`.
    ends: Vec<usize>,
}

impl Occurrences {
    fn push(&mut self, term: &str) {
        let next = self.distinct() as u32;
        let number = if term.len() <= 8 {
            // Faster than a copy of variable length.
            let padded = term.bytes().rev().fold(0, |padded, byte| padded << 8 | u64::from(byte));
            *self.short.entry(padded).or_insert(next)
        } else {
            self.long.get(term).copied().unwrap_or_else(|| *self.long.entry(term.into()).or_insert(next))
        };
        self.terms.push(number);
    }

    fn distinct(&self) -> usize {
        self.short.len() + self.long.len()
    }

    fn end_message(&mut self) {
        self.ends.push(self.terms.len());
    }

    fn of_message(&self, message: usize) -> &[u32] {
        &self.terms[message.checked_sub(1).map_or(0, |before| self.ends[before])..self.ends[message]]
    }

    /// Writing needs a second copy of `terms`.
    fn bytes(&self) -> usize {
        2 * size_of_val(&*self.terms) + size_of_val(&*self.ends) + self.distinct() * ENTRY_BYTES
    }

    /// Writes the posting lists of the messages in `order`, and no term of any other.
    fn write(&self, order: &[usize], field: Field, serializer: &mut InvertedIndexSerializer) -> io::Result<()> {
        if self.terms.is_empty() {
            return Ok(());
        }
        // A counting sort by term, which leaves each list in the order of its documents.
        let mut ends = vec![0_u32; self.distinct()];
        self.terms.iter().for_each(|term| ends[*term as usize] += 1);
        let mut total = 0;
        for end in &mut ends {
            total += std::mem::replace(end, total);
        }
        let (starts, mut documents) = (ends.clone(), vec![0; self.terms.len()]);
        for (document, message) in (0..).zip(order) {
            for term in self.of_message(*message) {
                let end = &mut ends[*term as usize];
                documents[*end as usize] = document;
                *end += 1;
            }
        }
        let short = Vec::from_iter(self.short.iter().map(|(padded, number)| (padded.to_le_bytes(), *number as usize)));
        let short =
            short.iter().map(|(padded, number)| (padded.split(|byte| *byte == 0).next().unwrap_or_default(), *number));
        let long = self.long.iter().map(|(term, number)| (term.as_bytes(), *number as usize));
        let mut terms = Vec::from_iter(short.chain(long));
        terms.sort_unstable();
        let mut lists = serializer.new_field(field, self.terms.len() as u64, None)?;
        for (term, number) in terms {
            let list = &documents[starts[number] as usize..ends[number] as usize];
            if !list.is_empty() {
                write_list(&mut lists, term, list.chunk_by(DocId::eq).map(|same| same[0]))?;
            }
        }
        lists.close()
    }
}

fn write_list(lists: &mut FieldSerializer<'_>, term: &[u8], documents: impl Iterator<Item = DocId>) -> io::Result<()> {
    lists.new_term_without_freq(term)?;
    documents.for_each(|document| lists.write_doc(document, 0, &[]));
    lists.close_term()
}

/// The messages and deletions of the next segment.
#[derive(Default)]
pub(super) struct SegmentBuilder {
    messages: Vec<Columns>,
    text: Occurrences,
    marks: Occurrences,
    /// For each deleted ID, the number of messages that were here when it was last deleted.
    deleted: HashMap<u64, usize>,
}

impl SegmentBuilder {
    pub(super) fn add(&mut self, document: &Document) {
        for text in &document.texts {
            for_each_indexed(&Units::of(text), |term| self.text.push(term));
        }
        document.marks.iter().for_each(|mark| self.marks.push(mark.term()));
        self.text.end_message();
        self.marks.end_message();
        self.messages.push(document.columns);
    }

    /// Leaves out the messages with this ID that were added so far.
    pub(super) fn delete(&mut self, id: u64) {
        self.deleted.insert(id, self.messages.len());
    }

    /// The IDs that must also be deleted in earlier segments.
    pub(super) fn deleted(&self) -> impl ExactSizeIterator<Item = u64> {
        self.deleted.keys().copied()
    }

    /// About the memory that it takes, including what [`write`](Self::write) will need.
    pub(super) fn bytes(&self) -> usize {
        2 * size_of_val(&*self.messages) + self.text.bytes() + self.marks.bytes() + self.deleted.len() * ENTRY_BYTES
    }

    /// Writes and syncs the files of the segment, which is not part of the index yet. `None`: it has no message.
    pub(super) fn write(&self, index: &Index, fields: &Fields) -> tantivy::Result<Option<SegmentMeta>> {
        let is_alive = |at: &usize| self.deleted.get(&self.messages[*at].id).is_none_or(|before| at >= before);
        let mut order: Vec<usize> = (0..self.messages.len()).filter(is_alive).collect();
        if order.is_empty() {
            return Ok(None);
        }
        order.sort_by_cached_key(|at| Reverse((self.messages[*at].time, self.messages[*at].id)));
        let messages = Vec::from_iter(order.iter().map(|at| self.messages[*at]));
        let segment = index.new_segment().with_max_doc(messages.len() as DocId);

        let mut serializer = InvertedIndexSerializer::open(&segment)?;
        self.text.write(&order, fields.text, &mut serializer)?;
        self.marks.write(&order, fields.mark, &mut serializer)?;
        write_ids(&messages, fields.id, &mut serializer)?;
        serializer.close()?;
        write_columns(&messages, fields, &segment)?;
        write_unused_files(&segment, fields.id)?;
        Ok(Some(segment.meta().clone()))
    }
}

fn write_ids(messages: &[Columns], field: Field, serializer: &mut InvertedIndexSerializer) -> io::Result<()> {
    let mut ids = Vec::from_iter(messages.iter().map(|message| message.id).zip(0..));
    ids.sort_unstable();
    let mut lists = serializer.new_field(field, ids.len() as u64, None)?;
    for same in ids.chunk_by(|one, next| one.0 == next.0) {
        write_list(&mut lists, &same[0].0.to_be_bytes(), same.iter().map(|(_, document)| *document))?;
    }
    lists.close()
}

fn write_columns(messages: &[Columns], fields: &Fields, segment: &Segment) -> tantivy::Result<()> {
    let (schema, mut columns) = (segment.schema(), ColumnarWriter::default());
    for (field, value_of) in fields.columns() {
        let name = schema.get_field_name(field);
        columns.record_column_type(name, ColumnType::U64, false);
        (0..).zip(messages).for_each(|(document, message)| columns.record_numerical(document, name, value_of(message)));
    }
    let mut file = segment.open_write(SegmentComponent::FastFields)?;
    columns.serialize(messages.len() as DocId, None, &mut file)?;
    Ok(file.terminate()?)
}

/// Nothing is scored or stored, but a merge reads the norms of the IDs and a document store.
fn write_unused_files(segment: &Segment, id: Field) -> tantivy::Result<()> {
    let (schema, settings, empty) = (segment.schema(), segment.index().settings(), TantivyDocument::with_capacity(0));
    let file = segment.open_write(SegmentComponent::Store)?;
    let mut store = StoreWriter::new(file, settings.docstore_compression, settings.docstore_blocksize, false)?;
    let mut norms = FieldNormsWriter::for_schema(&schema);
    for document in 0..segment.meta().max_doc() {
        store.store(&empty, &schema)?;
        norms.record(document, id, 1);
    }
    store.close()?;
    Ok(norms.serialize(FieldNormsSerializer::from_write(segment.open_write(SegmentComponent::FieldNorms)?)?, None)?)
}
