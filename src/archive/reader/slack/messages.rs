//! Slack's messages.

use super::directory::{Directory, SLACKBOT};
use super::text::Converter;
use super::{fields, format_ts, parse_ms, parse_ts};
use crate::container::paths;
use crate::limits::ARCHIVE_MESSAGE_BYTES_MAX;
use crate::model::{File, Mark, Message, PersonKind, Reaction};
use crate::reader::collector::{Collector, count_malformed};
use crate::reader::content::{self, Reactions};
use crate::reader::json::Object;
use crate::reader::ordering::{Placement, Queue};
use crate::reader::records::Location;
use crate::{ArchiveError, Deletion};

/// Reads one record of a day's file.
pub(super) struct Reader<'a, 'c> {
    pub(super) collector: &'a mut Collector<'c>,
    pub(super) directory: &'a Directory,
    pub(super) location: Location<'a>,
}

const DELETED: &str = "deleted_message";

/// The rule that skips a subtype. An unknown subtype is imported.
fn skip_rule(subtype: &str) -> Option<&'static str> {
    match subtype {
        "tombstone" | "message_deleted" => Some(DELETED),
        "message_changed" | "message_replied" => Some("edit_record"),
        "bot_add" | "bot_remove" | "bot_enable" | "bot_disable" | "pinned_item" | "unpinned_item" | "mpdm_move" => {
            Some("system_notice")
        }
        _ => ["channel_", "group_", "app_conversation_", "joiner_"]
            .iter()
            .any(|start| subtype.starts_with(start))
            .then_some("system_notice"),
    }
}

impl Reader<'_, '_> {
    pub(super) fn read(&mut self, queue: &mut Queue, json: &[u8], channel: Option<usize>) -> Result<(), ArchiveError> {
        let tally = &mut self.collector.ledger.messages;
        let record = Object::from_bytes(json).unwrap_or_default();
        let Some(time_us) = parse_ts(record.raw("ts")).filter(|_| !record.has_other_type("text", '"')) else {
            count_malformed(tally, json, self.location);
            return Ok(());
        };
        tally.input += 1;
        match (skip_rule(&record.text("subtype")), channel) {
            (Some(DELETED), Some(channel)) => {
                tally.skip(DELETED, self.location);
                self.note_deletion(&record, channel, time_us);
            }
            (Some(rule), _) => tally.skip(rule, self.location),
            (None, None) => tally.fail("unknown_channel", self.location),
            _ if json.len() > ARCHIVE_MESSAGE_BYTES_MAX => tally.fail("message_too_large", self.location),
            (None, Some(channel)) => return self.convert(queue, &record, channel, time_us),
        }
        Ok(())
    }

    /// A tombstone takes the place of its message. A `message_deleted` record has a time of its own, and names the message.
    fn note_deletion(&mut self, record: &Object<'_>, channel: usize, time_us: u64) {
        let (original, previous) = (record.object("original"), record.object("previous_message"));
        let named = [record.raw("deleted_ts"), record.raw("original_ts"), original.raw("ts"), previous.raw("ts")];
        let time_us = named.into_iter().find_map(parse_ts).unwrap_or(time_us);
        let root_us = [record, &original, &previous].into_iter().find_map(|one| parse_ts(one.raw("thread_ts")));
        let deletion = Deletion { id: format_ts(time_us), thread: root_us.filter(|us| *us != time_us).map(format_ts) };
        self.collector.deletions.entry(channel).or_default().push(deletion);
    }

    fn convert(
        &mut self,
        queue: &mut Queue,
        record: &Object<'_>,
        channel: usize,
        time_us: u64,
    ) -> Result<(), ArchiveError> {
        let mut body = Converter::new(self.collector).convert_message(record, self.location);
        self.add_files(record, &mut body)?;
        if content::is_empty(&body) {
            if body.has_deleted_files {
                self.note_deletion(record, channel, time_us);
            }
            self.collector.ledger.messages.skip("empty_message", self.location);
            return Ok(());
        }
        let (id, sender) = (format_ts(time_us), self.sender(record));
        let root_us = parse_ts(record.raw("thread_ts")).filter(|root_us| *root_us != time_us);
        let message = Message {
            id: id.clone(),
            created_ms: time_us / 1_000,
            thread: root_us.map(format_ts),
            also_to_channel: root_us.is_some() && record.text("subtype").ends_with("_broadcast"),
            edited_ms: parse_ms(record.object("edited").raw("ts")),
            reactions: self.reactions(record),
            pin: self.pin(record, &sender, channel, time_us),
            sender,
            ..body
        };
        // Of two copies, keep the later edit, and then the broadcast.
        let rank = [!message.edited_ms, u64::from(!message.also_to_channel)].map(u64::to_be_bytes);
        let placement = Placement {
            channel,
            position: time_us,
            rank: rank.as_flattened(),
            handle: &id,
            root_us: root_us.unwrap_or_default(),
            root_author: &record.first_text(&["parent_user_id"]).unwrap_or_else(|| record.object("root").text("user")),
            placeholder: false,
        };
        fields::MESSAGE.report(&mut self.collector.ledger, record);
        queue.push(message, &placement)
    }

    fn sender(&mut self, record: &Object<'_>) -> String {
        let user = record.object("comment").first_text(&["user"]).or_else(|| record.first_text(&["user"]));
        let bot = record.first_text(&["bot_id"]).map(|id| self.directory.bots.get(&*id).map_or(id, Into::into));
        let is_bot = bot.is_some() || user.as_deref().map_or(record.has("username"), |id| id == SLACKBOT);
        let by_name = || record.first_text(&["username"]).map(|name| format!("bot:{name}").into());
        let id = user.or(bot).or_else(by_name).unwrap_or_default();
        let has_record = self.collector.person_index.contains_key(&*id) && !self.collector.placeholders.contains(&*id);
        let person = self.collector.ensure_person(&id, PersonKind::Guest, &id);
        // A list of members may have introduced the placeholder, without a name.
        if !has_record && person.username == id {
            let profile = record.object(if is_bot { "bot_profile" } else { "user_profile" });
            let name = profile.first_text(&["name"]).or_else(|| record.first_text(&["username"]));
            person.username = name.unwrap_or(if id == SLACKBOT { "slackbot".into() } else { id }).into();
            person.display_name =
                profile.first_text(&["real_name"]).map_or_else(|| person.username.clone(), Into::into);
            person.kind = if is_bot { PersonKind::Bot } else { PersonKind::Guest };
        }
        person.id.clone()
    }

    fn reactions(&mut self, record: &Object<'_>) -> Vec<Reaction> {
        let mut reactions = Reactions::default();
        for reaction in record.objects("reactions") {
            let name = reaction.text("name");
            for person in reaction.texts("users") {
                reactions.add(self.collector, &name, &person, self.location);
            }
            if reaction.number("count") > reaction.texts("users").count() as u64 {
                self.collector.ledger.lose("reaction_users_missing", self.location);
            }
            fields::REACTION.report(&mut self.collector.ledger, &reaction);
        }
        reactions.list
    }

    fn pin(&mut self, record: &Object<'_>, sender: &str, channel: usize, time_us: u64) -> Option<Mark> {
        let Mark { person, at_ms } = self.directory.pins.get(&(channel, time_us)).cloned().or_else(|| {
            record.texts("pinned_to").find(|id| *id == self.collector.channels[channel].id)?;
            let info = record.object("pinned_info");
            Some(Mark { person: info.text("pinned_by").into(), at_ms: parse_ms(info.raw("pinned_ts")) })
        })?;
        let person = self.collector.refer_to(if person.is_empty() { sender } else { &person });
        Some(Mark { person, at_ms: at_ms.max(time_us / 1_000) })
    }

    fn add_files(&mut self, record: &Object<'_>, message: &mut Message) -> Result<(), ArchiveError> {
        // A comment repeats the file of an earlier message.
        let has_single = record.list("files").next().is_none() && record.text("subtype") != "file_comment";
        for source in record.objects("files").chain(Object::parse(record.raw("file")).filter(|_| has_single)) {
            if source.text("mode") == "tombstone" {
                self.collector.ledger.lose("deleted_file", self.location);
                message.has_deleted_files = true;
                continue;
            }
            let name = source.first_text(&["name", "title", "id"]).unwrap_or("file".into()).into();
            let mut file =
                File { name, path: None, bytes: source.number("size"), media_type: source.text("mimetype").into() };
            let path = self.find_upload(&paths::normalize(&source.text("id"))?, &file.name);
            self.collector.locate_file(&mut file, path)?;
            // A download with an expired token yields a sign-in page.
            if ![0, file.bytes].contains(&source.number("size")) {
                self.collector.ledger.lose("file_size_differs", self.location);
            }
            if !file.name.starts_with(&*source.text("title")) {
                fields::FILE.report_field(&mut self.collector.ledger, "title");
            }
            fields::FILE.report(&mut self.collector.ledger, &source);
            message.files.push(file);
        }
        Ok(())
    }

    /// Tools store a file as `__uploads/<id>/<name>` or `attachments/<id>-<name>`, also below the channel, and may change its name.
    fn find_upload(&self, id: &str, name: &str) -> Option<String> {
        let (container, channel) = (self.collector.container, paths::folder(self.location.file));
        let workspace = paths::folder(channel.trim_end_matches('/'));
        let prefixes = [
            format!("__uploads/{id}/"),
            format!("{workspace}__uploads/{id}/"),
            format!("{channel}attachments/{id}-"),
            format!("{workspace}attachments/{id}-"),
        ];
        prefixes.iter().find_map(|prefix| {
            let exact = Some(paths::compose(format!("{prefix}{name}"))).filter(|path| container.size(path).is_some());
            exact.or_else(|| container.names_with_prefix(prefix).next().map(str::to_owned))
        })
    }
}
