//! Finds what a question refers to: its files, its quote, its thread, message links and `#channel` names. All of it is within the scope.

use std::collections::BTreeSet;

use holdfast_api::{ApiError, App};
use holdfast_core::assistants::row::Source;
use holdfast_core::assistants::scope::Scope;
use holdfast_core::chat::{copies, extras, head, threads};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::view::{View, ViewError};
use holdfast_core::{access, rows, sites};
use url::Url;

use crate::limits::{
    CHANNEL_MESSAGES, DOCUMENT_BATCH_MS, HITS, READING_FILES_MAX, READING_MESSAGES_MAX, RECENT_MESSAGES,
};
use crate::material::Material;
use crate::omission::Omission;
use crate::retrieval::{self, Place, Query};
use crate::sanitise::addresses;
use crate::sanitise::markdown::Markdown;

#[derive(Default)]
pub(crate) struct References {
    /// Messages, with those of their files that are read.
    messages: Vec<(Place, Vec<rows::File>)>,
    /// Their texts are turns of the prompt, and no sources.
    questions: Vec<Place>,
    older_count: u64,
    has_unavailable: bool,
    has_unread_files: bool,
}

struct Finder<'a> {
    view: &'a dyn View,
    scope: &'a Scope,
    found: References,
    channels: BTreeSet<ChannelId>,
}

impl References {
    pub(crate) fn find(app: &App, scope: &Scope, query: &Query) -> Result<Self, ApiError> {
        let (view, (stream, seq)) = (app.node.projection(), query.place);
        if retrieval::is_courtesy(view, query.place) {
            return Ok(Self::default());
        }
        let questions = [vec![query.place], crate::history::continued(view, query.place)?].concat();
        let mut finder = Finder { view, scope, found: Self::default(), channels: BTreeSet::new() };
        for place in questions.iter().rev() {
            // The previous answer has already reported what it could not use.
            finder.found.has_unavailable = false;
            finder.add_question(*place)?;
        }
        finder.add_named_files(app, query)?;
        for place in questions.iter().skip(1) {
            let text = retrieval::message(view, *place)?.body.clone();
            finder.add_named_files(app, &Query { place: *place, text, embedding: None })?;
        }
        let root = threads::root(view, stream)?.map(|root| (root.channel_id, root.seq));
        if let Some(root) = root {
            finder.add(root, true)?;
            finder.add_latest((stream, seq - 1), READING_MESSAGES_MAX, true)?;
        } else if !retrieval::is_dialogue(view, scope)? {
            finder.add_preceding_documents(query.place)?;
        }
        for (place, files) in &finder.found.messages {
            finder.found.has_unread_files |= retrieval::files(view, *place)?.files.len() > files.len();
        }
        Ok(Self { questions: if root.is_some() { vec![query.place] } else { questions }, ..finder.found })
    }

    pub(crate) fn files(&self) -> Vec<rows::File> {
        self.messages.iter().flat_map(|(_, files)| files.clone()).collect()
    }

    pub(crate) fn omissions(&self) -> impl Iterator<Item = Omission> {
        let older = (self.older_count > 0).then_some(Omission::OlderMessages(self.older_count));
        [
            older,
            self.has_unavailable.then_some(Omission::Reference),
            self.has_unread_files.then_some(Omission::FileContents),
        ]
        .into_iter()
        .flatten()
    }

    pub(crate) fn measure(&self, app: &App) -> Result<Material, ApiError> {
        let mut material = Material::default();
        for (place, files) in &self.messages {
            let Some(hit) = retrieval::read(app.node.projection(), *place)? else { continue };
            if !self.questions.contains(place) && (files.is_empty() || !hit.message.body.is_empty()) {
                material.push_message(&hit);
            }
            files.iter().for_each(|file| material.push_file(app, *place, file));
        }
        Ok(material)
    }
}

impl Finder<'_> {
    /// False: it may not be a source.
    fn add(&mut self, place: Place, with_files: bool) -> Result<bool, ViewError> {
        if !self.scope.allows(self.view, place.0)? || retrieval::read(self.view, place)?.is_none() {
            return Ok(false);
        }
        let messages = &mut self.found.messages;
        let known = messages.iter().position(|(known, _)| *known == place);
        let count: usize = messages.iter().map(|(_, files)| files.len()).sum();
        let room = if with_files { READING_FILES_MAX - count } else { 0 };
        let files = retrieval::files(self.view, place)?.files.iter().take(room).cloned().collect();
        match known {
            // A channel's messages are added without their files.
            Some(at) if messages[at].1.is_empty() => messages[at].1 = files,
            Some(_) => {}
            None => messages.push((place, files)),
        }
        Ok(true)
    }

    /// The first `seq` of the latest messages that may still be added. The others are counted as left out.
    fn first_of_latest(&mut self, last_seq: u64, count: usize) -> u64 {
        let room = count.min(READING_MESSAGES_MAX.saturating_sub(self.found.messages.len()));
        let older = last_seq.saturating_sub(room as u64);
        self.found.older_count += older;
        older + 1
    }

    fn add_latest(&mut self, (stream, last_seq): Place, count: usize, with_files: bool) -> Result<(), ViewError> {
        (self.first_of_latest(last_seq, count)..=last_seq)
            .try_for_each(|seq| self.add((stream, seq), with_files).map(drop))
    }

    /// People often send one or more documents first, and then ask about them.
    fn add_preceding_documents(&mut self, (stream, seq): Place) -> Result<(), ViewError> {
        let mut last = None;
        for place in (1..seq).rev().take(RECENT_MESSAGES).map(|seq| (stream, seq)) {
            let Some(hit) = retrieval::read(self.view, place)? else { break };
            let (sender, sent_ms) = *last.get_or_insert((hit.message.sender, hit.message.created_ms));
            let is_in_batch =
                hit.message.sender == sender && sent_ms.abs_diff(hit.message.created_ms) <= DOCUMENT_BATCH_MS;
            if !is_in_batch || retrieval::files(self.view, place)?.files.iter().all(|file| file.width > 0) {
                break;
            }
            self.add(place, true)?;
        }
        Ok(())
    }

    fn add_replies(&mut self, root: Place, with_files: bool) -> Result<(), ViewError> {
        let Some(thread) = threads::of_message(self.view, root)? else { return Ok(()) };
        self.add_latest((thread.id, thread.last_seq), READING_MESSAGES_MAX, with_files)
    }

    fn add_question(&mut self, place: Place) -> Result<(), ApiError> {
        let question = retrieval::message(self.view, place)?;
        if !retrieval::files(self.view, place)?.files.is_empty() {
            self.add(place, true)?;
        }
        if let Some(row) = extras::of_message(self.view, place)? {
            self.add((place.0, row.quote), true)?;
        }
        let (body, markdown) = (&question.body, Markdown::parse(&question.body));
        for range in addresses::find(body).into_iter().filter(|range| !markdown.is_code(range.start)) {
            let Some(link) = MessageLink::parse(addresses::without_prose(&body[range])) else { continue };
            if link.parameter("m").is_none() {
                self.add_channel(link.channel)?;
            } else if let Some(linked) = link.locate(self.view)?
                && self.add(linked, true)?
            {
                self.add_replies(linked, true)?;
            } else {
                self.found.has_unavailable = true;
            }
        }
        self.named_channels(&question, &markdown)?.into_iter().try_for_each(|channel| self.add_channel(channel))
    }

    fn add_channel(&mut self, channel: ChannelId) -> Result<(), ApiError> {
        if !self.scope.allows(self.view, channel)? {
            self.found.has_unavailable = true;
        } else if self.channels.insert(channel) {
            let last_seq = head(self.view, channel)?.last_seq;
            let latest = self.first_of_latest(last_seq, CHANNEL_MESSAGES)..=last_seq;
            for seq in latest.clone() {
                self.add(copies::original(self.view, (channel, seq))?.unwrap_or((channel, seq)), false)?;
            }
            latest.rev().try_for_each(|seq| self.add_replies((channel, seq), false))?;
        }
        Ok(())
    }

    /// The channels named with `#`, among the scope's and the sender's own. Of two names that begin alike, the longer is meant.
    fn named_channels(&self, question: &rows::Message, markdown: &Markdown) -> Result<Vec<ChannelId>, ApiError> {
        let (body, is_word) = (&question.body, |c: char| c.is_ascii_alphanumeric() || "_-".contains(c));
        let signs =
            body.match_indices(['#', '＃']).filter(|(at, _)| !markdown.is_code(*at) && !body[..*at].ends_with(is_word));
        let starts: Vec<_> = signs.map(|(at, sign)| at + sign.len()).collect();
        if starts.is_empty() {
            return Ok(Vec::new());
        }
        let mut names = Vec::new();
        for id in [access::channels_of(self.view, UserId(question.sender))?, self.scope.channels(self.view)?].concat() {
            names.push((access::channel(self.view, id)?.name.to_lowercase(), id));
        }
        let longest = names.iter().map(|(name, _)| name.len()).max().unwrap_or(0) + 1;
        let named = |start: usize| {
            let text = format!("{:.longest$}", &body[start..]).to_lowercase();
            let is_named = |name: &str| {
                text.strip_prefix(name).is_some_and(|rest| !name.ends_with(is_word) || !rest.starts_with(is_word))
            };
            names.iter().filter(|(name, _)| !name.is_empty() && is_named(name)).max_by_key(|(name, _)| name.len())
        };
        Ok(starts.into_iter().filter_map(named).map(|(_, id)| *id).collect())
    }

    /// Adds the search hits whose file name the question contains.
    fn add_named_files(&mut self, app: &App, query: &Query) -> Result<(), ApiError> {
        let text = query.text.to_lowercase();
        if text.split('.').skip(1).any(|rest| rest.starts_with(|c: char| c.is_ascii_alphabetic())) {
            for hit in query.find(app, self.scope, HITS)? {
                if hit.file.is_some_and(|(_, name)| name.contains('.') && text.contains(&name.to_lowercase())) {
                    self.add((hit.stream, hit.seq), true)?;
                }
            }
        }
        Ok(())
    }
}

/// A link of the web client to a channel or a message. Any host counts: nodes, sites and proxies have their own.
struct MessageLink {
    url: Url,
    channel: ChannelId,
}

impl MessageLink {
    fn parse(address: &str) -> Option<Self> {
        let url = Url::parse(address).ok()?;
        Some(Self { channel: ChannelId(url.path().strip_prefix("/c/")?.parse().ok()?), url })
    }

    /// The numbers in a parameter, such as `thread-3-8`.
    fn parameter(&self, name: &str) -> Option<Vec<u64>> {
        let (_, value) = self.url.query_pairs().find(|(key, _)| key == name)?;
        value.trim_start_matches("thread-").split('-').map(|number| number.parse().ok()).collect()
    }

    fn locate(&self, view: &dyn View) -> Result<Option<Place>, ViewError> {
        let [m, id, panel, site] = ["m", "id", "panel", "site"].map(|name| self.parameter(name).unwrap_or_default());
        let [root] = m[..] else { return Ok(None) };
        let reply = panel.get(1).copied().filter(|_| panel[0] == root);
        if let [stream, id] = id[..] {
            let found = Source { stream, id, seq: reply.unwrap_or(root), ..Source::default() }.locate(view)?;
            return Ok(found.map(|(seq, _)| (ChannelId(stream), seq)));
        }
        // Each site numbers the messages by itself.
        if sites::own(view)?.is_some_and(|own| site.iter().any(|site| *site != u64::from(own.number))) {
            return Ok(None);
        }
        let Some(reply) = reply else { return Ok(Some((self.channel, root))) };
        Ok(threads::of_message(view, (self.channel, root))?.map(|thread| (thread.id, reply)))
    }
}
