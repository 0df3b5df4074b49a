//! Which messages a request selects. A message is exported with all its versions if they, taken together, meet every criterion.

use std::collections::BTreeMap;

use holdfast_api::ApiError;
use holdfast_core::chat::parts::MessageContent;
use holdfast_core::chat::polls;
use holdfast_core::compliance::discovery::DiscoveryTerms;
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::retention::row::{Preserved, PreservedKind};
use holdfast_core::retention::{lineage, scan};
use holdfast_core::view::View;
use holdfast_core::{rows, sites, text};

/// The criteria, as bits.
const PERSON: u8 = 1;
const TIME: u8 = 2;
const WORD: u8 = 4;
const ALL: u8 = PERSON | TIME | WORD;

pub(in crate::export) struct Selection {
    /// Its words are in search form.
    pub(super) terms: DiscoveryTerms,
    /// The criteria that every message of the current conversation meets.
    given: u8,
    /// The criteria met by each of its messages that has preserved versions.
    met: BTreeMap<u64, u8>,
}

pub(super) fn is_membership(row: &Preserved) -> bool {
    matches!(row.kind(), PreservedKind::Joined | PreservedKind::Left)
}

impl Selection {
    pub(super) fn new(mut terms: DiscoveryTerms) -> Self {
        terms.words = terms.words.iter().map(|word| text::search_form(word)).collect();
        Self { terms, given: 0, met: BTreeMap::new() }
    }

    fn names(&self, channel: u64) -> bool {
        self.terms.channels.contains(&channel) || self.terms.channels.is_empty() && self.terms.users.is_empty()
    }

    /// Whether a conversation can have selected messages. A person may have written anywhere.
    pub(in crate::export) fn may_include(&self, view: &dyn View, channel: u64) -> sites::Read<bool> {
        Ok(!self.terms.users.is_empty()
            || with_continued(view, ChannelId(channel))?.into_iter().any(|id| self.names(id)))
    }

    /// Whether the request names the current conversation, or one of its people.
    pub(super) const fn is_requested(&self) -> bool {
        self.given & PERSON != 0
    }

    /// Whether all of the current conversation is of interest, even if no message is selected.
    pub(super) const fn is_whole(&self) -> bool {
        self.given & (PERSON | WORD) == PERSON | WORD
    }

    /// Moves on to a conversation.
    pub(super) fn enter(&mut self, view: &dyn View, channel: ChannelId) -> Result<(), ApiError> {
        let mut has_person = false;
        for id in with_continued(view, channel)? {
            has_person |= self.names(id);
            for user in self.terms.users.iter().copied().map(UserId) {
                has_person |= lineage::has_been_member(view, ChannelId(id), user)?;
            }
        }
        let is_timeless = self.terms.from_ms.or(self.terms.until_ms).is_none();
        self.given = bit(PERSON, has_person) | bit(TIME, is_timeless) | bit(WORD, self.terms.words.is_empty());
        self.met.clear();
        if self.given == ALL {
            return Ok(());
        }
        for found in scan::by_id::<Preserved>(view, |slot| Key::Preserved(channel, slot)) {
            let row = found?.1;
            let criteria = self.criteria(&row);
            if is_membership(&row) {
                self.given |= criteria & PERSON;
            } else if !row.kind().is_change() {
                *self.met.entry(row.message).or_default() |= criteria;
            }
        }
        Ok(())
    }

    fn criteria_of<'t>(&self, author: u64, at_ms: u64, texts: impl IntoIterator<Item = &'t String>) -> u8 {
        let DiscoveryTerms { users, from_ms, until_ms, words, .. } = &self.terms;
        let has_word = |form: String| {
            words.iter().any(|word| form.contains(word) || holdfast_search::contains_keyword(&form, word))
        };
        bit(PERSON, users.contains(&author))
            | bit(TIME, (from_ms.unwrap_or(0)..until_ms.unwrap_or(u64::MAX)).contains(&at_ms))
            | bit(WORD, !words.is_empty() && texts.into_iter().map(|one| text::search_form(one)).any(has_word))
    }

    fn criteria(&self, row: &Preserved) -> u8 {
        let texts = (row.files.iter().chain(&row.absent_files).map(|file| &file.name))
            .chain(row.extras.iter().map(|extras| &extras.data))
            .chain(row.transcript.iter().flat_map(|all| &all.entries).map(|entry| &entry.body))
            .chain(row.press.iter().flat_map(|press| press.values.values()));
        self.criteria_of(row.author, row.created_ms, [&row.body]) | self.criteria_of(row.author, row.written_ms, texts)
    }

    pub(in crate::export) fn includes_live(
        &mut self,
        view: &dyn View,
        place: (ChannelId, u64),
        row: &rows::Message,
    ) -> Result<bool, ApiError> {
        let mut criteria = self.given
            | self.met.get(&row.id).unwrap_or(&0)
            | self.criteria_of(row.sender, row.created_ms, [&row.body]);
        let has_data = || sites::Read::Ok(view.get(&Key::Extras(place.0, place.1))?.is_some());
        // Only an edit, a vote or a press can add a person or a time.
        if criteria != ALL && (criteria | WORD == ALL || row.edits > 0 || has_data()?) {
            let content = MessageContent::read(view, place, row)?;
            criteria |= self.criteria(&sites::evidence::version(view, place, row)?);
            content.versions.iter().for_each(|old| criteria |= self.criteria_of(row.sender, old.at_ms, [&old.body]));
            if polls::of_message(view, place)?.is_some_and(|poll| !poll.anonymous) {
                content
                    .votes
                    .iter()
                    .for_each(|one| criteria |= self.criteria_of(one.user, one.vote.at_ms, [&one.vote.note]));
            }
            for press in super::records::presses(view, row, content.extras.is_some())? {
                criteria |= self.criteria_of(press.user, press.at_ms, press.input.values.values());
            }
        }
        self.met.entry(row.id).and_modify(|met| *met = criteria);
        Ok(criteria == ALL)
    }

    /// Call it after [`Self::includes_live`] has seen the whole conversation.
    pub(super) fn includes_preserved(&self, row: &Preserved) -> bool {
        !row.kind().is_change() && self.given | self.met.get(&row.message).unwrap_or(&0) | self.criteria(row) == ALL
    }
}

/// The ID of a conversation, and of those whose imported history it holds.
pub(super) fn with_continued(view: &dyn View, channel: ChannelId) -> sites::Read<Vec<u64>> {
    Ok(lineage::of(view, channel)?.continues.iter().copied().chain([channel.0]).collect())
}

const fn bit(criterion: u8, is_met: bool) -> u8 {
    if is_met { criterion } else { 0 }
}
