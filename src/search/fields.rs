//! What the index keeps of a message, and how a text becomes terms. A change here makes the indexes of earlier builds useless: see
//! [`FORMAT`].

use holdfast_core::ids::ChannelId;
use holdfast_core::rows;
use tantivy::schema::{FAST, Field, INDEXED, IndexRecordOption, Schema, TextFieldIndexing, TextOptions};
use tantivy::tokenizer::{Token, TokenStream, Tokenizer, TokenizerManager};
use tantivy::{Index, IndexSettings, IndexSortByField, Order, TantivyDocument, Term};

use super::attached::Attached;
use super::contents::contents;
use super::numbers::Numbers;
use super::order::time_key;
use super::terms::indexed;
use super::units::Units;

/// Grows with every change of the fields, of the units of texts and of what messages have: an index of another one is made anew.
pub(super) const FORMAT: u32 = 5;

/// What a document needs beside its text. The library would reserve 1 KB for each of the thousands that wait.
const DOCUMENT_NUMBERS_BYTES: usize = 80;
/// The name of our tokenizer in the schema.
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

    /// What the index keeps of a message; `None` when there is nothing to find in it. Its place has a channel or a thread of `channel`.
    pub(super) fn document(
        &self,
        (channel, (stream, seq)): (ChannelId, (ChannelId, u64)),
        (message, files): (&rows::Message, &[Attached]),
        numbers: &Numbers,
    ) -> Option<TantivyDocument> {
        let contents = contents(message, files);
        if contents.texts.is_empty() {
            return None;
        }
        let mut document = TantivyDocument::with_capacity(message.body.len() + DOCUMENT_NUMBERS_BYTES);
        contents.texts.iter().for_each(|text| document.add_text(self.text, text));
        contents.marks.iter().for_each(|mark| document.add_text(self.mark, mark.term()));
        document.add_u64(self.id, message.id);
        let time = time_key(message);
        document.add_u64(self.time, time);
        document.add_u64(self.id_offset, time.wrapping_sub(message.id));
        document.add_u64(self.channel, numbers.number(channel.0).into());
        let thread = (stream != channel).then(|| u64::from(numbers.number(stream.0)) + 1);
        document.add_u64(self.thread, thread.unwrap_or_default());
        document.add_u64(self.sender, numbers.number(message.sender).into());
        document.add_u64(self.seq, seq);
        Some(document)
    }
}

/// Teaches an index how texts become terms.
pub(super) fn teach(index: &mut Index) {
    let known = TokenizerManager::default();
    known.register(TOKENIZER, Terms);
    index.set_tokenizers(known);
}

/// Makes terms of texts.
#[derive(Clone)]
struct Terms;

/// The terms of one text.
struct TermStream {
    /// Each is followed by a line feed.
    terms: String,
    /// Where the next one begins.
    next: usize,
    token: Token,
}

impl Tokenizer for Terms {
    type TokenStream<'a> = TermStream;

    fn token_stream<'a>(&'a mut self, text: &'a str) -> TermStream {
        TermStream { terms: indexed(&Units::of(text)), next: 0, token: Token::default() }
    }
}

impl TokenStream for TermStream {
    fn advance(&mut self) -> bool {
        // Terms are too short for the vectorised search of `str::find`.
        let rest = &self.terms[self.next..];
        let Some(term) = rest.bytes().position(|byte| byte == b'\n').map(|end| &rest[..end]) else { return false };
        self.token.position = self.next;
        self.token.text.clear();
        self.token.text.push_str(term);
        self.next += term.len() + 1;
        true
    }

    fn token(&self) -> &Token {
        &self.token
    }

    fn token_mut(&mut self) -> &mut Token {
        &mut self.token
    }
}
