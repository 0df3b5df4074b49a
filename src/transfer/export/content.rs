//! Turns a message and its parts into a record.

use holdfast_api::ApiError;
use holdfast_archive::model::{Automatic, Everyone, Mark, Mention, Message, Reaction, TranscriptEntry, Version, Vote};
use holdfast_base::clock::now_ms;
use holdfast_core::chat::parts::MessageContent;
use holdfast_core::chat::polls::Poll;
use holdfast_core::chat::{copies, emoji, reactions};
use holdfast_core::event::PollResults;
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::rows::{self, Everybody};
use holdfast_core::view::ViewExt as _;

use super::exporter::{Exporter, api_name};

type Place = (ChannelId, u64);

#[derive(Clone, Copy)]
pub(super) struct Reply {
    /// The ID of the thread's first message.
    pub(super) root: u64,
    /// Its copy in the channel.
    pub(super) copy: Option<Place>,
}

impl Exporter<'_> {
    pub(super) fn write_message(
        &mut self,
        place: Place,
        row: &rows::Message,
        reply: Option<Reply>,
    ) -> Result<(), ApiError> {
        let is_wanted = match &mut self.discovery {
            _ if row.is_stub() => false,
            Some(discovery) => discovery.selection.includes_live(self.view, place, row)?,
            None => !self.floor.has_expired(row.id, row.created_ms) && self.includes(row.sender),
        };
        if !is_wanted {
            return Ok(());
        }
        let record = self.message_record(place, row, reply)?;
        self.counts.messages += 1;
        if let Some(discovery) = &mut self.discovery {
            discovery.timeline.add_live(self.view, place, row, reply)?;
        }
        self.output.add_record(&record)
    }

    pub(super) fn message_record(
        &mut self,
        place: Place,
        row: &rows::Message,
        reply: Option<Reply>,
    ) -> Result<Message, ApiError> {
        let copy = reply.and_then(|reply| reply.copy);
        let mut record = Message {
            id: row.id.to_string(),
            sender: self.refer_to(row.sender),
            created_ms: row.created_ms,
            thread: reply.map(|reply| reply.root.to_string()),
            also_to_channel: copy.is_some(),
            deleted_ms: row.deleted_ms,
            ..Message::default()
        };
        let copy_row =
            copy.map(|(id, seq)| self.view.row::<rows::Message>(Key::Message(id, seq))).transpose()?.flatten();
        if row.deleted_ms == 0 {
            self.add_content(&mut record, place, row, MessageContent::read(self.view, place, row)?)?;
            record.links = self.links(&row.body)?;
            if let Some((copy, row)) = copy.zip(copy_row.as_ref()) {
                self.add_marks(&mut record, &MessageContent::read(self.view, copy, row)?);
            }
        }
        if self.discovery.is_some() {
            self.add_evidence(&mut record, row, copy_row.map(|row| row.id))?;
        }
        Ok(record)
    }

    pub(super) fn add_content(
        &mut self,
        record: &mut Message,
        place: Place,
        row: &rows::Message,
        content: MessageContent,
    ) -> Result<(), ApiError> {
        self.add_marks(record, &content);
        let MessageContent {
            files,
            extras,
            transcript,
            addition,
            emoji: _,
            reactions: _,
            receipts,
            pin: _,
            versions,
            votes,
        } = content;
        (record.text, record.edited_ms) = (row.body.clone(), row.edited_ms);
        record.versions = versions.into_iter().map(|old| Version { text: old.body, at_ms: old.at_ms }).collect();
        record.files = files.iter().map(|file| self.add_file(file)).collect::<Result<_, _>>()?;
        record.added_people = addition.unwrap_or_default().people.into_iter().map(|user| self.refer_to(user)).collect();
        for entry in transcript.unwrap_or_default().entries {
            record.transcript.push(self.transcript_entry(entry, &files)?);
        }
        let Some(rows::Extras { quote, forwarded, calls, receipt, confirmed: _, data, automatic }) = extras else {
            return Ok(());
        };
        if holdfast_core::retention::floor::is_expired_reference(quote) {
            record.quote = Some(quote.to_string());
        } else if quote > 0 {
            let (stream, seq) = copies::original(self.view, (place.0, quote))?.unwrap_or((place.0, quote));
            record.quote = self.view.row::<rows::Message>(Key::Message(stream, seq))?.map(|row| row.id.to_string());
        }
        record.forwarded =
            forwarded.map(|source| Mark { person: self.refer_to(source.sender), at_ms: source.created_ms });
        record.confirmations =
            receipt.then(|| receipts.iter().filter_map(|one| self.mark(one.user, one.at_ms)).collect());
        record.automatic = automatic.map(|label| Automatic {
            kind: api_name(label.kind()),
            end: api_name(label.end()),
            model: label.model,
        });
        self.add_mentions(record, calls.unwrap_or_default());
        match Poll::from_data(&data) {
            Some(poll) if poll.anonymous => {
                let tally = self.view.row::<rows::Tally>(Key::Tally(place.0, place.1))?.unwrap_or_default();
                record.vote_counts = PollResults::of(&poll, &tally, now_ms()).counts.unwrap_or_default();
            }
            Some(poll) => record.votes = self.votes(&poll, votes.into_iter().map(|one| (one.user, one.vote)).collect()),
            None => {}
        }
        record.data = data;
        Ok(())
    }

    fn mark(&mut self, user: u64, at_ms: u64) -> Option<Mark> {
        self.includes(user).then(|| Mark { person: self.refer_to(user), at_ms })
    }

    /// Adds reactions and the pin. A reply also gets those of its copy.
    fn add_marks(&mut self, record: &mut Message, content: &MessageContent) {
        record.pin = record.pin.take().or_else(|| content.pin.as_ref().and_then(|pin| self.mark(pin.user, pin.at_ms)));
        for kind in content.emoji.iter().flat_map(|all| &all.emoji) {
            let users: Vec<_> = content
                .reactions
                .iter()
                .filter(|one| one.slots & reactions::bit(kind) != 0 && self.includes(one.user))
                .collect();
            let mut people: Vec<String> = users.iter().map(|one| self.refer_to(one.user)).collect();
            if let Some(known) = record.reactions.iter_mut().find(|known| emoji::is_same(&known.emoji, &kind.emoji)) {
                known.people.append(&mut people);
                known.people.sort_unstable();
                known.people.dedup();
            } else if !people.is_empty() {
                record.reactions.push(Reaction { emoji: kind.emoji.clone(), people });
            }
        }
    }

    fn add_mentions(&mut self, record: &mut Message, calls: rows::Calls) {
        record.mentions_everyone = match calls.everybody() {
            Everybody::Nobody => None,
            Everybody::All => Some(Everyone::All),
            Everybody::Online => Some(Everyone::Online),
        };
        for one in calls.people {
            record.mentions.push(Mention { name: one.name, people: vec![self.refer_to(one.user)], group: false });
        }
        for mut group in calls.departments {
            group.users.retain(|user| self.includes(*user));
            let people = group.users.into_iter().map(|user| self.refer_to(user)).collect();
            record.mentions.push(Mention { name: group.name, people, group: true });
        }
    }

    fn votes(&mut self, poll: &Poll, mut votes: Vec<(u64, rows::Vote)>) -> Vec<Vote> {
        votes.retain(|(user, vote)| vote.choices != 0 && self.includes(*user));
        votes.sort_by_key(|(_, vote)| vote.order);
        let record = |(user, vote): (u64, rows::Vote)| Vote {
            person: self.refer_to(user),
            options: (0..poll.options.len() as u32).filter(|option| vote.has(*option as usize)).collect(),
            at_ms: vote.at_ms,
            note: vote.note,
        };
        votes.into_iter().map(record).collect()
    }

    /// Leaves out files that were removed from the enclosing message.
    fn transcript_entry(
        &mut self,
        entry: rows::TranscriptEntry,
        attached: &[rows::File],
    ) -> Result<TranscriptEntry, ApiError> {
        let rows::TranscriptEntry { sender, sender_name, created_ms, body, files, depth, forwarded, ai } = entry;
        let kept = files.iter().filter(|file| attached.iter().any(|other| other.hash == file.hash));
        let files = kept.map(|file| self.add_file(file)).collect::<Result<_, _>>()?;
        Ok(TranscriptEntry {
            sender: self.refer_to(sender),
            sender_name,
            created_ms,
            text: body,
            files,
            depth,
            forwarded,
            ai,
        })
    }
}
