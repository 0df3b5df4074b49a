//! What the index keeps of a message. A change here makes the indexes of earlier builds useless: see
//! [`FORMAT`].

use holdfast_core::ids::ChannelId;
use holdfast_core::rows;
use tantivy::schema::{FAST, Field, INDEXED, IndexRecordOption, Schema, TextFieldIndexing, TextOptions};
use tantivy::{IndexSettings, IndexSortByField, Order, Term};

use super::attached::Attached;
use super::contents::{Mark, contents};
use super::numbers::Numbers;
use super::order::time_key;

/// Grows with every change of the fields, of the units of texts and of what messages have: an index of another one is made anew.
pub(super) const FORMAT: u32 = 5;

/// Stands in the stored schema for [`terms`](super::terms). Tantivy tokenises nothing.
const TOKENIZER: &str = "units";
/// The library's own for a text that is one term.
const WHOLE: &str = "raw";

/// The fields of a message in the index.
#[derive(Clone, Copy)]
pub(super) struct Fields {
    /// The terms of its texts. Not the texts: the state has them.
    pub(super) text: Field,
    /// What it has beside them.
    pub(super) mark: Field,
    /// Its ID, as a term.
    pub(super) id: Field,
    /// Its [`time_key`], by which the index is sorted, the newest first.
    pub(super) time: Field,
    /// Its time key minus its ID. The same for all messages that were written here, so the column takes no space for them.
    pub(super) id_offset: Field,
    /// The number of the channel whose members read it.
    pub(super) channel: Field,
    /// The number of its thread, and 1; 0: it stands in the channel.
    pub(super) thread: Field,
    /// The number of its sender.
    pub(super) sender: Field,
    /// Its place there.
    pub(super) seq: Field,
}

impl Fields {
    /// The schema of every index.
    pub(super) fn schema() -> (Schema, Self) {
        let terms = |tokenizer| {
            let terms = TextFieldIndexing::default().set_tokenizer(tokenizer).set_fieldnorms(false);
            TextOptions::default().set_indexing_options(terms.set_index_option(IndexRecordOption::Basic))
        };
        let mut schema = Schema::builder();
        let fields = Self {
            text: schema.add_text_field("text", terms(TOKENIZER)),
            mark: schema.add_text_field("mark", terms(WHOLE)),
            id: schema.add_u64_field("id", INDEXED),
            time: schema.add_u64_field("time", FAST),
            id_offset: schema.add_u64_field("id_offset", FAST),
            channel: schema.add_u64_field("channel", FAST),
            thread: schema.add_u64_field("thread", FAST),
            sender: schema.add_u64_field("sender", FAST),
            seq: schema.add_u64_field("seq", FAST),
        };
        (schema.build(), fields)
    }

    /// The settings of every index.
    pub(super) fn settings() -> IndexSettings {
        let newest_first = IndexSortByField { field: "time".to_owned(), order: Order::Desc };
        IndexSettings { sort_by_field: Some(newest_first), ..IndexSettings::default() }
    }

    /// The term that only the message with this id has.
    pub(super) fn id_term(&self, id: u64) -> Term {
        Term::from_field_u64(self.id, id)
    }

    /// The fields that are columns, each with its value for a message.
    pub(super) fn columns(&self) -> [(Field, ValueOf); 6] {
        [
            (self.time, |message| message.time),
            (self.id_offset, |message| message.time.wrapping_sub(message.id)),
            (self.channel, |message| message.channel),
            (self.thread, |message| message.thread),
            (self.sender, |message| message.sender),
            (self.seq, |message| message.seq),
        ]
    }
}

type ValueOf = fn(&Columns) -> u64;

/// The numbers of a message, as [`Fields`] describes them.
#[derive(Clone, Copy, Default)]
pub(super) struct Columns {
    pub(super) id: u64,
    pub(super) time: u64,
    pub(super) channel: u64,
    pub(super) thread: u64,
    pub(super) sender: u64,
    pub(super) seq: u64,
}

/// A message on its way into the index.
pub(super) struct Document {
    pub(super) columns: Columns,
    pub(super) texts: Vec<String>,
    pub(super) marks: Vec<Mark>,
}

impl Document {
    /// What the index keeps of a message; `None` when there is nothing to find in it. Its place has a channel or a thread of `channel`.
    pub(super) fn of(
        (channel, (stream, seq)): (ChannelId, (ChannelId, u64)),
        (message, files): (&rows::Message, &[Attached]),
        numbers: &Numbers,
    ) -> Option<Self> {
        let contents = contents(message, files);
        if contents.texts.is_empty() {
            return None;
        }
        let number = |id| u64::from(numbers.number(id));
        let columns = Columns {
            id: message.id,
            time: time_key(message),
            channel: number(channel.0),
            thread: if stream == channel { 0 } else { number(stream.0) + 1 },
            sender: number(message.sender),
            seq,
        };
        Some(Self { columns, texts: contents.texts.into_iter().map(str::to_owned).collect(), marks: contents.marks })
    }
}
