//! Mattermost's posts and their nested replies.

use std::collections::BTreeMap;

use holdfast_base::input::calls;
use holdfast_services::incoming_webhooks::history;

use super::{fields, read_file, references};
use crate::ArchiveError;
use crate::limits::ARCHIVE_MESSAGE_BYTES_MAX;
use crate::model::{Everyone, Mark, Message, PersonKind};
use crate::reader::collector::Collector;
use crate::reader::content::{self, Reactions};
use crate::reader::json::Object;
use crate::reader::ordering::{Placement, Queue, deleted_root};
use crate::reader::records::Location;

/// Reads one line: a post with its replies.
pub(super) struct Thread<'a, 'c> {
    pub(super) collector: &'a mut Collector<'c>,
    pub(super) queue: &'a mut Queue,
    pub(super) location: Location<'a>,
    /// The post as JSON.
    pub(super) json: &'a str,
    /// Empty for a direct post.
    pub(super) team: &'a str,
}

impl Thread<'_, '_> {
    pub(super) fn read(&mut self, post: &Object<'_>, channel: Option<usize>) -> Result<(), ArchiveError> {
        let Some(channel) = channel else {
            for _ in 0..=post.list("replies").count() {
                self.collector.ledger.messages.input += 1;
                self.collector.ledger.messages.fail("unknown_channel", self.location);
            }
            return Ok(());
        };
        let root = self.convert(post, self.json.len() - post.raw("replies").len())?;
        let (handle, root_ms) = (self.location.line.to_string(), post.number("create_at"));
        let line_hash = short_hash(self.json);
        let mut first_reply_ms = None;
        for json in post.list("replies") {
            let Some(mut reply) = self.convert(&Object::parse(json).unwrap_or_default(), json.len())? else { continue };
            first_reply_ms = Some(reply.created_ms.min(first_reply_ms.unwrap_or(u64::MAX)));
            reply.thread = Some(handle.clone());
            let rank = [1, root_ms, content_hash(&reply), line_hash];
            self.push(reply, rank, Placement { channel, ..Placement::default() })?;
        }
        let placeholder = root.is_none();
        let root = match (root, first_reply_ms) {
            (Some(root), _) => root,
            (None, None) => return Ok(()),
            (None, Some(reply_ms)) => {
                let sender = self.sender(post, &post.object("props"));
                deleted_root(sender, if content::is_valid_time(root_ms) { root_ms } else { reply_ms })
            }
        };
        let rank =
            [if placeholder { 2 } else { 0 }, content_hash(&root), first_reply_ms.unwrap_or(u64::MAX), line_hash];
        let handle = if first_reply_ms.is_some() { handle.as_str() } else { "" };
        self.push(root, rank, Placement { channel, handle, placeholder, ..Placement::default() })
    }

    /// `rank` orders messages with the same author and time: roots, replies, placeholders, and then by what is least likely
    /// to differ in a later export.
    fn push(&mut self, mut message: Message, rank: [u64; 4], placement: Placement<'_>) -> Result<(), ArchiveError> {
        message.id = format!("{}/{}", message.created_ms, message.sender);
        let (position, rank) = (message.created_ms * 1_000, rank.map(u64::to_be_bytes));
        self.queue.push(message, &Placement { position, rank: rank.as_flattened(), ..placement })
    }

    /// Counts a post or reply, and converts it unless a rule drops it.
    fn convert(&mut self, post: &Object<'_>, json_bytes: usize) -> Result<Option<Message>, ArchiveError> {
        let tally = &mut self.collector.ledger.messages;
        tally.input += 1;
        let has_wrong_type = post.has_other_type("message", '"') || post.has_other_type("replies", '[');
        if json_bytes > ARCHIVE_MESSAGE_BYTES_MAX {
            tally.fail("message_too_large", self.location);
        } else if has_wrong_type || !content::is_valid_time(post.number("create_at")) {
            tally.fail("malformed_record", self.location);
        } else if post.text("type").starts_with("system_") {
            tally.skip("system_notice", self.location);
        } else {
            return self.convert_content(post);
        }
        Ok(None)
    }

    fn convert_content(&mut self, post: &Object<'_>) -> Result<Option<Message>, ArchiveError> {
        let props = post.object("props");
        let text = history::convert_markdown(&post.text("message"));
        let mut text = references::resolve(self.collector, self.team, text, self.location);
        let cards = content::parse_cards(self.collector, props.raw("attachments"), self.location);
        content::append_cards(self.collector, &mut text, "attachments", cards, self.location);
        if let Some(card) = props.first_text(&["card"]) {
            text = format!("{text}\n{}", history::convert_markdown(&card));
        }
        let mut files = Vec::new();
        for attachment in post.objects("attachments") {
            files.extend(attachment.first_text(&["path"]).map(|path| read_file(self.collector, &path)).transpose()?);
            fields::ATTACHMENT.report(&mut self.collector.ledger, &attachment);
        }
        let (created_ms, edited_ms) = (post.number("create_at"), post.number("edit_at"));
        let mut message = Message { text, files, created_ms, edited_ms, ..Message::default() };
        if content::is_empty(&message) {
            self.collector.ledger.messages.skip("empty_message", self.location);
            return Ok(None);
        }
        message.sender = self.sender(post, &props);
        // The export does not say who pinned a post.
        message.pin = post.flag("is_pinned").then(|| Mark { person: message.sender.clone(), at_ms: created_ms });
        let mut reactions = Reactions::default();
        for reaction in post.objects("reactions") {
            reactions.add(
                self.collector,
                &reaction.text("emoji_name"),
                &reaction.text("user").to_lowercase(),
                self.location,
            );
            fields::REACTION.report(&mut self.collector.ledger, &reaction);
        }
        message.reactions = reactions.list;
        for _ in post.list("flagged_by") {
            self.collector.ledger.lose("saved_message", self.location);
        }
        if message.text.contains('@') {
            self.find_mentions(&mut message);
        }
        fields::PROPS.report(&mut self.collector.ledger, &props);
        fields::POST.report(&mut self.collector.ledger, post);
        Ok(Some(message))
    }

    /// A webhook posts under the name of its creator, who did not write the text.
    fn sender(&mut self, post: &Object<'_>, props: &Object<'_>) -> String {
        let user = post.text("user").to_lowercase();
        let is_bot = || {
            self.collector
                .person_index
                .get(&user)
                .is_some_and(|index| self.collector.people[*index].kind == PersonKind::Bot)
        };
        let name = match props.first_text(&["override_username"]) {
            Some(name) => name,
            None if props.flag("from_webhook") && !is_bot() => {
                props.first_text(&["webhook_display_name"]).unwrap_or("webhook".into())
            }
            None => return self.collector.refer_to(&user),
        };
        self.collector.ensure_person(&format!("webhook:{name}"), PersonKind::Bot, &name).id.clone()
    }

    fn find_mentions(&self, message: &mut Message) {
        const PUNCTUATION: [char; 3] = ['.', '-', '_'];
        let (text, mut people) = (calls::without_code(&message.text), BTreeMap::new());
        let has_record =
            |id: &str| self.collector.person_index.contains_key(id) && !self.collector.placeholders.contains(id);
        for rest in calls::behind_signs(&text) {
            let word = rest
                .split(|c: char| !c.is_ascii_alphanumeric() && !PUNCTUATION.contains(&c))
                .next()
                .unwrap_or_default();
            let name = if has_record(&word.to_lowercase()) { word } else { word.trim_end_matches(PUNCTUATION) };
            match name.to_lowercase().as_str() {
                "all" | "channel" => message.mentions_everyone = Some(Everyone::All),
                "here" => message.mentions_everyone = message.mentions_everyone.or(Some(Everyone::Online)),
                id if has_record(id) => drop(people.insert(name.to_owned(), id.to_owned())),
                _ => {}
            }
        }
        message.mentions = content::mentions(people);
    }
}

fn content_hash(message: &Message) -> u64 {
    message.files.iter().fold(short_hash(&message.text), |hash, file| hash.wrapping_add(short_hash(&file.name)))
}

fn short_hash(text: &str) -> u64 {
    u64::from_be_bytes(blake3::hash(text.as_bytes()).as_bytes().first_chunk().copied().unwrap_or_default())
}
