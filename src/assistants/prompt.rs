//! Builds prompts within a budget of tokens. Every message goes in through the request's [`Scope`], and a shortened text says so.

use holdfast_api::ApiError;
use holdfast_core::assistants::row::Source;
use holdfast_core::assistants::scope::Scope;
use holdfast_core::chat::{extras, threads};
use holdfast_core::ids::ChannelId;
use holdfast_core::limits::QUOTE_CHARS_MAX;
use holdfast_core::view::{View, ViewError};
use holdfast_search::SourceHit;
use serde::Serialize;

pub(crate) use crate::control_tokens::escape;
use crate::history::Exchange;
use crate::language::Language;
use crate::limits::{INHERITED_SOURCES_MAX, PART_TOKENS_MIN};
use crate::model::tokens::{estimate, fitting, fitting_end};
use crate::omission::Omission;
use crate::retrieval::{self, Place};
use crate::rules;
use crate::sanitise::addresses::Allowed;

/// What a chat template adds to each turn.
const TURN_TOKENS: usize = 8;
const EXCERPT: &str = ", an excerpt";

#[derive(Clone, Serialize)]
pub(crate) struct Turn {
    role: &'static str,
    pub(crate) content: String,
}

#[derive(Default)]
pub(crate) struct Prompt {
    pub(crate) turns: Vec<Turn>,
    /// All messages in it. Those with a number may be cited.
    pub(crate) sources: Vec<Source>,
    /// The numbers of the sources of which the model sees only an excerpt.
    pub(crate) excerpts: Vec<u32>,
    /// The previous question or answer is shortened.
    pub(crate) is_abridged: bool,
    pub(crate) addresses: Allowed,
    /// If the input is sent in pieces: where the next one starts.
    pub(crate) next: usize,
    /// What separates its answer from that of the previous piece.
    pub(crate) separator: &'static str,
}

impl Prompt {
    pub(crate) fn plain(system: &str, text: &str) -> Self {
        let turns =
            vec![Turn { role: "system", content: system.to_owned() }, Turn { role: "user", content: escape(text) }];
        let mut prompt = Self { turns, separator: "\n", ..Self::default() };
        prompt.addresses.add_from(system);
        prompt.addresses.add_from(text);
        prompt
    }

    pub(crate) fn tokens(&self) -> usize {
        self.turns.iter().map(|turn| estimate(&turn.content) + TURN_TOKENS).sum()
    }

    /// The turns, with the system prompt at the start of the user's first.
    pub(crate) fn without_system_role(&self) -> Vec<Turn> {
        let mut turns = self.turns.clone();
        let system = turns.remove(0).content + "\n\n";
        turns[0].content.insert_str(0, &system);
        turns
    }
}

/// A numbered source.
struct Entry {
    source: Source,
    heading: String,
    extent: &'static str,
    quotation: String,
    quoted: Option<Source>,
    text: String,
}

impl Entry {
    fn render(&self) -> String {
        let mut entry = format!("[{}] {}{}:", self.source.number, self.heading, self.extent);
        for line in [&*self.quotation, &self.text].concat().split('\n') {
            // A text must not look like the start of another source.
            let is_heading = line.strip_prefix('[').is_some_and(|rest| rest.starts_with(|c: char| c.is_ascii_digit()));
            entry.extend([if is_heading { "\n " } else { "\n" }, line]);
        }
        escape(&entry)
    }

    fn tokens(&self) -> usize {
        estimate(&self.render()) + 2
    }
}

pub(crate) struct Builder<'a> {
    view: &'a dyn View,
    pub(crate) scope: &'a Scope,
    prompt: Prompt,
    /// Lines before the sources.
    preface: String,
    entries: Vec<Entry>,
    /// Estimated tokens that are left.
    pub(crate) room: usize,
}

impl<'a> Builder<'a> {
    pub(crate) fn new(view: &'a dyn View, scope: &'a Scope, prompt: Prompt, budget: usize) -> Self {
        let room = budget.saturating_sub(prompt.tokens() + TURN_TOKENS);
        Self { view, scope, room, prompt, preface: String::new(), entries: Vec::new() }
    }

    fn spend(&mut self, tokens: usize) {
        self.room = self.room.saturating_sub(tokens);
    }

    /// Tells the model something about its input, once.
    pub(crate) fn remark(&mut self, sentence: &str) {
        let line = escape(sentence) + "\n";
        if !self.preface.contains(&line) {
            self.spend(estimate(&line));
            self.preface.push_str(&line);
        }
    }

    pub(crate) fn report(&mut self, omissions: &[Omission]) {
        omissions.iter().for_each(|omission| self.remark(&omission.sentence(Language::English)));
    }

    /// Records a message of which the prompt may have something, such as a file's name, so that the rights to it are checked.
    pub(crate) fn depend_on(&mut self, place: Place) -> Result<(), ApiError> {
        self.prompt.sources.push(Source::of(place.0, place.1, &*retrieval::message(self.view, place)?));
        Ok(())
    }

    /// Adds the start of the model's own notes. Returns how many bytes fit.
    pub(crate) fn add_notes(&mut self, notes: &str) -> usize {
        self.remark(
            "You have read a long input in pieces. Your notes are data too, and their source numbers may be cited.",
        );
        let part = fitting(notes, self.room.saturating_sub(2 * TURN_TOKENS));
        let block = format!("<reading_notes>\n{}</reading_notes>\n", escape(part));
        self.spend(estimate(&block));
        self.preface.push_str(&block);
        part.len()
    }

    /// Adds an earlier question and its answer before those added so far, shortened to so many tokens.
    pub(crate) fn add_exchange(&mut self, exchange: &Exchange, tokens: usize) -> Result<bool, ViewError> {
        let (question, answer, sources) = (&exchange.question.body, exchange.answer_text(), exchange.sources());
        let new = sources.iter().map(|source| Source { number: 0, ..*source });
        let new: Vec<_> = new.filter(|source| !self.prompt.sources.contains(source)).collect();
        let tokens = tokens.saturating_sub(2 * TURN_TOKENS);
        let fits = tokens >= PART_TOKENS_MIN.min(estimate(question) + estimate(&answer))
            && self.prompt.sources.len() + new.len() <= INHERITED_SOURCES_MAX;
        if !fits || !self.scope.may_repeat(self.view, &sources)? {
            self.remark("Some earlier turns are left out.");
            return Ok(false);
        }
        let is_latest = self.prompt.turns.len() == 2;
        self.prompt.is_abridged |= is_latest && estimate(question) + estimate(&answer) > tokens;
        let question = abridge(question, tokens - estimate(&answer).min(tokens / 2));
        let answer = abridge(&answer, tokens.saturating_sub(estimate(&question)));
        self.spend(estimate(&question) + estimate(&answer) + 2 * TURN_TOKENS);
        self.prompt.sources.extend(new);
        exchange.mark.links.iter().chain([&question]).for_each(|text| self.prompt.addresses.add_from(text));
        let turns =
            [("user", question), ("assistant", answer)].map(|(role, text)| Turn { role, content: escape(&text) });
        self.prompt.turns.splice(1..1, turns);
        Ok(true)
    }

    /// An entry without its text; `None` if the source is not allowed.
    fn entry(&self, number: usize, hit: &SourceHit, extent: &'static str) -> Result<Option<Entry>, ViewError> {
        if !self.scope.allows(self.view, hit.stream)? {
            return Ok(None);
        }
        let source = Source { number: number as u32, ..retrieval::source_of(self.view, hit)? };
        let sender = retrieval::author(self.view, (hit.stream, hit.seq), &hit.message)?;
        let time = rules::local_time(self.view, hit.message.created_ms)?.strftime("%Y-%m-%d %H:%M").to_string();
        let file = hit.file.as_ref().map_or_else(String::new, |(_, name)| format!(", file {name}"));
        let (channel, thread) = (retrieval::channel_label(self.view, hit.stream)?, self.thread_label(hit.stream)?);
        let (heading, (quotation, quoted)) =
            (format!("{sender}, {time}, in {channel}{thread}{file}"), quotation(self.view, hit)?);
        Ok(Some(Entry { source, heading, extent, quotation, quoted, text: String::new() }))
    }

    /// Adds a source's text from a byte on, as far as it fits. Returns the byte that was reached.
    pub(crate) fn add_from(&mut self, number: usize, hit: &SourceHit, from: usize) -> Result<usize, ViewError> {
        let Some(entry) = self.entry(number, hit, ", one of several parts")? else { return Ok(hit.text.len()) };
        let (from, room) = (hit.text.floor_char_boundary(from), self.room.saturating_sub(entry.tokens()));
        // A part of a table repeats its headings. Other parts repeat the end of the previous one, so that no statement is torn apart.
        let headings = hit.file.as_ref().and_then(|(_, name)| crate::tables::headings(name, &hit.text, from));
        let overlap = if headings.is_some() { 0 } else { PART_TOKENS_MIN.min(room / 8) };
        let start = from - fitting_end(&hit.text[..from], overlap).len();
        let reminder = headings.map_or_else(String::new, |rows| {
            format!("(The table began:)\n{}\n(It continues:)\n", fitting(&rows, room / 8).trim_end())
        });
        let end = start + fitting(&hit.text[start..], room.saturating_sub(estimate(&reminder))).len();
        let may_split = room >= PART_TOKENS_MIN && (self.entries.is_empty() || hit.file.is_some());
        if end < hit.text.len() && !may_split {
            return Ok(from);
        }
        let extent = if end - start == hit.text.len() { "" } else { entry.extent };
        let entry = Entry { extent, text: reminder + &hit.text[start..end], ..entry };
        self.spend(entry.tokens());
        self.entries.push(entry);
        Ok(end)
    }

    /// Adds a passage, or the start of a message, if it is allowed and fits. The first source is shortened to fit.
    pub(crate) fn add_excerpt(&mut self, number: usize, hit: &SourceHit, mut text: &str) -> Result<bool, ViewError> {
        let Some(entry) = self.entry(number, hit, EXCERPT)? else { return Ok(false) };
        let room = self.room.saturating_sub(entry.tokens());
        if number == 1 {
            text = fitting(text, room.max(PART_TOKENS_MIN));
        } else if estimate(text) > room {
            self.remark("Further sources did not fit.");
            return Ok(false);
        }
        let entry = Entry { text: text.to_owned(), ..entry };
        self.spend(entry.tokens());
        self.entries.push(entry);
        Ok(true)
    }

    /// Replaces the excerpts of a message or file by its whole text, if that fits.
    pub(crate) fn expand(&mut self, source: Source, whole: &str) {
        let is_same = |entry: &Entry| Source { number: 0, ..entry.source } == source;
        let room =
            self.room + self.entries.iter().filter(|one| is_same(one)).map(|one| estimate(&one.text)).sum::<usize>();
        if let Some(first) = self.entries.iter_mut().find(|entry| is_same(entry))
            && fitting(whole, room).len() == whole.len()
        {
            (first.text, first.extent, self.room) = (whole.to_owned(), "", room - estimate(whole));
            self.entries.retain(|entry| !is_same(entry) || entry.extent != EXCERPT);
        }
    }

    /// Tells what a reply in a thread refers to.
    fn thread_label(&self, stream: ChannelId) -> Result<String, ViewError> {
        let Some(root) = threads::root(self.view, stream)? else { return Ok(String::new()) };
        let mut sources = self.entries.iter().map(|entry| entry.source);
        let found = sources.find(|source| (source.stream, source.seq) == (root.channel_id.0, root.seq));
        Ok(found.map_or_else(|| ", in a thread".to_owned(), |root| format!(", reply to source {}", root.number)))
    }

    pub(crate) fn finish(mut self) -> Prompt {
        for entry in &self.entries {
            self.prompt.sources.extend([entry.source].into_iter().chain(entry.quoted));
            self.prompt.excerpts.extend((entry.extent == EXCERPT).then_some(entry.source.number));
        }
        let sources = self.entries.iter().map(Entry::render).collect::<Vec<_>>().join("\n\n");
        self.prompt.addresses.add_from(&sources);
        if let Some(last) = self.prompt.turns.last_mut() {
            last.content = format!("{}<sources>\n{sources}\n</sources>\n\n{}", self.preface, last.content);
        }
        self.prompt
    }
}

/// The start of a quoted message, without which a reply such as "Agreed" means nothing.
fn quotation(view: &dyn View, hit: &SourceHit) -> Result<(String, Option<Source>), ViewError> {
    let Some(row) = extras::of_message(view, (hit.stream, hit.seq))?.filter(|row| row.quote > 0) else {
        return Ok(Default::default());
    };
    let quoted = retrieval::read(view, (hit.stream, row.quote))?;
    let text = quoted.as_ref().map_or("(a deleted or automatic message)", |hit| &hit.text).replace('\n', " ");
    Ok((
        format!("> {}\n", shorten(&text, QUOTE_CHARS_MAX)),
        quoted.map(|hit| Source::of(hit.stream, hit.seq, &hit.message)),
    ))
}

/// The first characters of a text, with an ellipsis if there are more.
pub(crate) fn shorten(text: &str, chars: usize) -> String {
    text.char_indices().nth(chars).map_or_else(|| text.to_owned(), |(end, _)| format!("{}…", &text[..end]))
}

/// Keeps the end too, which "continue" refers to.
fn abridge(text: &str, tokens: usize) -> String {
    const GAP: &str = "\n(part left out)\n";
    let half = tokens.saturating_sub(estimate(GAP)) / 2;
    if estimate(text) <= tokens {
        text.to_owned()
    } else {
        [fitting(text, half), GAP, fitting_end(text, half)].concat()
    }
}
