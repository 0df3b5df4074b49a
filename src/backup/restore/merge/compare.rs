//! Compares one conversation of a source with the running server, and decides about each message. Logs nothing.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::sync::Arc;

use holdfast_core::chat::history::merge::commands::{MergedChange, MergedMessage, MessageRef};
use holdfast_core::chat::history::merge::{counterpart, redact};
use holdfast_core::chat::parts::MessageContent;
use holdfast_core::chat::{extras, marks, reactions, restores};
use holdfast_core::command::RestoredContent;
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::retention::row::{Floor, Removal};
use holdfast_core::retention::{floor, scan};
use holdfast_core::rows::{self, Message, Reference};
use holdfast_core::view::{View, ViewExt as _};
use prost::Message as _;

use super::evidence::Evidence;
use super::history::History;
use super::{Job, MergeCounts, MergeReason, Result, readers};
use crate::limits;

pub(super) type Place = (ChannelId, u64);

/// In what form a message is added.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Form {
    Whole,
    /// Without content: it keeps an older source from bringing the message back, or carries a thread.
    Deleted,
}

/// What is to be merged of a channel or a thread.
#[derive(Default)]
pub(super) struct StreamPlan {
    /// Its ID in the source.
    pub(super) id: ChannelId,
    /// The server's messages, by their ID in the source.
    pub(super) known: HashMap<u64, MessageRef>,
    /// The server's last `seq` in `known`.
    pub(super) checked_seq: u64,
    /// By `seq` in the source.
    pub(super) additions: BTreeMap<u64, Form>,
    pub(super) changes: Vec<MergedChange>,
    /// The messages that another attempt may bring, by `seq` in the source. Their replies wait for them.
    postponed: HashMap<u64, MergeReason>,
}

impl StreamPlan {
    pub(super) fn is_empty(&self) -> bool {
        self.additions.is_empty() && self.changes.is_empty()
    }
}

/// What is to be merged of a conversation.
pub(super) struct Difference {
    /// Its row in the source.
    pub(super) lost: Arc<rows::Channel>,
    /// The server's conversation, if there is one.
    pub(super) target: Option<ChannelId>,
    /// See [`super::MergedConversation::other_readers`].
    pub(super) other_readers: u64,
    pub(super) channel: StreamPlan,
    /// By the `seq` of their roots in the source.
    pub(super) threads: BTreeMap<u64, StreamPlan>,
    pub(super) evidence: Evidence,
    /// Everybody whom the additions name.
    pub(super) people: BTreeSet<u64>,
    pub(super) counts: MergeCounts,
}

struct Comparison<'a, 'b> {
    job: &'a mut Job<'b>,
    history: &'a History<'a>,
    live: &'a dyn View,
    /// Those of both sides.
    floors: Vec<Floor>,
    /// No new text is merged, because somebody who left the conversation in the source would read it.
    is_withheld: bool,
    evidence: Evidence,
    people: BTreeSet<u64>,
    counts: MergeCounts,
}

pub(super) fn conversation(job: &mut Job<'_>, history: &History<'_>, lost: &Arc<rows::Channel>) -> Result<Difference> {
    let (live, id) = (job.live.projection(), ChannelId(lost.id));
    let target = counterpart(live, lost)?;
    let mut floors = history.floors(id).to_vec();
    for channel in target.into_iter().chain([id]) {
        floors.push((*floor::of(live, channel)?).clone());
    }
    let (evidence, people, counts) =
        (Evidence::new(history, live, (lost, target))?, BTreeSet::new(), MergeCounts::default());
    let others = readers::others((history.state, lost), (live, target))?;
    let is_withheld = others.former > 0 && !job.options.allow_former_members;
    let mut work = Comparison { job, history, live, floors, is_withheld, evidence, people, counts };
    let mut channel = work.stream(id, target, None)?;
    let mut threads = BTreeMap::new();
    for found in scan::by_id::<Reference>(history.state, |seq| Key::ThreadAt(id, seq)) {
        let (root, thread) = found?;
        threads.extend(work.thread((&mut channel, target), root, ChannelId(thread.id))?.map(|plan| (root, plan)));
    }
    let Comparison { job, mut evidence, mut people, mut counts, .. } = work;
    evidence.offer_preserved((job, history), &mut counts)?;
    people.extend(evidence.rows.iter().map(|row| row.author));
    evidence.offer_names((job, history), &people, &mut counts)?;
    people.extend(evidence.identities.iter().map(|(user, _)| *user));
    let other_readers = if counts.messages > 0 || is_withheld { others.all } else { 0 };
    Ok(Difference { lost: lost.clone(), target, other_readers, channel, threads, evidence, people, counts })
}

fn messages(view: &dyn View, stream: ChannelId) -> impl Iterator<Item = Result<(u64, Arc<Message>)>> {
    scan::by_id::<Message>(view, move |seq| Key::Message(stream, seq)).map(|found| Ok(found?))
}

impl Comparison<'_, '_> {
    fn thread(
        &mut self,
        (channel, target): (&mut StreamPlan, Option<ChannelId>),
        root: u64,
        id: ChannelId,
    ) -> Result<Option<StreamPlan>> {
        let Some(first) = self.history.state.row::<Message>(Key::Message(channel.id, root))? else {
            let replies = messages(self.history.state, id).count();
            self.counts.leave_out(MergeReason::Unreadable, replies as u64);
            return Ok(None);
        };
        let here = target.zip(channel.known.get(&first.id));
        let existing =
            here.map(|(target, at)| self.live.row::<Reference>(Key::ThreadAt(target, at.seq))).transpose()?;
        let existing = existing.flatten().map(|thread| ChannelId(thread.id));
        let plan = self.stream(id, existing, channel.postponed.get(&root).copied())?;
        if here.is_none() && !channel.additions.contains_key(&root) {
            if !plan.additions.values().any(|form| *form == Form::Whole) {
                return Ok(None);
            }
            channel.additions.insert(root, Form::Deleted);
            self.people.insert(first.sender);
        }
        Ok(Some(plan).filter(|plan| !plan.is_empty()))
    }

    /// `blocked` is why nothing can be added yet.
    fn stream(&mut self, id: ChannelId, target: Option<ChannelId>, blocked: Option<MergeReason>) -> Result<StreamPlan> {
        let (source, mut plan) = (self.history.state, StreamPlan { id, ..StreamPlan::default() });
        for found in target.into_iter().flat_map(|target| messages(self.live, target)) {
            let (seq, row) = found?;
            plan.known.insert(row.id, MessageRef { id: row.id, seq });
            plan.checked_seq = seq;
        }
        let (mut matched, mut unmatched, marked) = (HashSet::new(), Vec::new(), marked(source, id)?);
        for found in messages(source, id) {
            self.job.check_cancelled()?;
            let (seq, row) = found?;
            match target.zip(plan.known.get(&row.id).copied()) {
                Some((target, at)) => {
                    matched.insert(at.seq);
                    plan.changes.extend(self.changes(((id, seq), &row), (target, at.seq), marked.contains(&seq))?);
                }
                None => unmatched.push(seq),
            }
        }
        // A client may have sent a message to both histories, and an import may have run in both.
        let mut resent = HashMap::new();
        for at in plan.known.values().filter(|at| !unmatched.is_empty() && !matched.contains(&at.seq)) {
            let row = self.live.row::<Message>(Key::Message(target.unwrap_or(id), at.seq))?.unwrap_or_default();
            resent.insert((row.sender, row.client_id.clone()), *at);
        }
        for seq in unmatched {
            self.job.check_cancelled()?;
            let Some(row) = source.row::<Message>(Key::Message(id, seq))? else { continue };
            if let Some((target, at)) = target.zip(resent.remove(&(row.sender, row.client_id.clone())))
                && self.is_resent(((id, seq), &row), (target, at.seq))?
            {
                plan.known.insert(row.id, at);
                plan.changes.extend(self.changes(((id, seq), &row), (target, at.seq), marked.contains(&seq))?);
            } else {
                self.lost(&mut plan, (seq, &row), blocked)?;
            }
        }
        Ok(plan)
    }

    /// Whether two messages with one sender and client ID are the same. A client that was rolled back too may have used the ID again.
    fn is_resent(&self, (place, row): (Place, &Message), at: Place) -> Result<bool> {
        let Some(here) = self.live.row::<Message>(Key::Message(at.0, at.1))?.filter(|_| !row.is_stub()) else {
            return Ok(false);
        };
        let is_changed = row.edits > 0 || here.edits > 0;
        if is_changed && row.created_ms == here.created_ms {
            return Ok(true);
        }
        if row.deleted_ms > 0 || here.deleted_ms > 0 {
            return Ok(is_random(&row.client_id));
        }
        let (lost, present) =
            (MessageContent::read(self.history.state, place, row)?, MessageContent::read(self.live, at, &here)?);
        let first_text = lost.versions.first().map_or(&row.body, |old| &old.body);
        let same_files = lost.files.iter().map(|file| &file.hash).eq(present.files.iter().map(|file| &file.hash));
        Ok((is_changed || same_files) && first_text == present.versions.first().map_or(&here.body, |old| &old.body))
    }

    /// The changes of a message that both sides have. The edits before the last one complete its edit history.
    fn changes(&mut self, (place, row): (Place, &Message), at: Place, has_marks: bool) -> Result<Vec<MergedChange>> {
        let Some(last) = self.shared((place, row), at, has_marks)? else { return Ok(Vec::new()) };
        let mut changes = Vec::new();
        if last.body.is_some() {
            // The rule skips those that are not later than the server's text.
            for old in MessageContent::read(self.history.state, place, row)?.versions {
                if old.at_ms > row.created_ms && old.at_ms < last.at_ms {
                    changes.push(MergedChange { at_ms: old.at_ms, body: Some(old.body), calls: None, ..last });
                }
            }
        }
        changes.push(last);
        Ok(changes)
    }

    /// The last change of a message that both sides have.
    fn shared(&mut self, (place, row): (Place, &Message), at: Place, has_marks: bool) -> Result<Option<MergedChange>> {
        let source = self.history.state;
        let here = self.live.row::<Message>(Key::Message(at.0, at.1))?;
        let Some(here) = here.filter(|here| here.deleted_ms == 0 || row.deleted_ms > 0) else {
            let is_expired = floor::is_purged(self.live, at)?;
            let reason = if is_expired { MergeReason::Expired } else { MergeReason::DeletedHere };
            return self.leave_out((place, row), None, reason).map(|()| None);
        };
        self.counts.present += 1;
        if has_marks && self.lacks_marks((place, row), (at, &here))? {
            self.leave_out((place, row), Some((at, &here)), MergeReason::Marks)?;
        }
        let is_deletion = row.deleted_ms > 0;
        // Expiry is this server's own decision, and only an erasure changes a forward or a notice.
        if here.deleted_ms > 0 || row.is_stub() || row.is_placeholder() || !is_deletion && row.body == here.body {
            return Ok(None);
        }
        let (at_ms, beside) =
            (row.edited_ms.max(row.deleted_ms), extras::of_message(source, place)?.unwrap_or_default());
        if beside.forwarded.is_some() || source.get(&Key::Addition(place.0, place.1))?.is_some() || at_ms == 0 {
            return Ok(None);
        }
        let is_sent_later = here.id != row.id && here.created_ms > at_ms;
        if here.edited_ms >= at_ms || is_sent_later {
            let earlier = MessageContent::read(self.live, at, &here)?.versions;
            if is_deletion || earlier.iter().all(|old| old.body != row.body) {
                self.leave_out((place, row), Some((at, &here)), MergeReason::ChangedHere)?;
            }
            return Ok(None);
        }
        if !is_deletion && let Some(reason) = self.removal(place, row)? {
            return self.leave_out((place, row), Some((at, &here)), reason).map(|()| None);
        }
        if self.job.options.only_add {
            return self.leave_out((place, row), Some((at, &here)), MergeReason::OnlyAdd).map(|()| None);
        }
        if self.is_withheld && !is_deletion {
            self.counts.leave_out(MergeReason::FormerMembers, 1);
            return Ok(None);
        }
        *(if is_deletion { &mut self.counts.deletions } else { &mut self.counts.edits }) += 1;
        let (message, body) = (MessageRef { id: here.id, seq: at.1 }, (!is_deletion).then(|| row.body.clone()));
        Ok(Some(MergedChange { message, at_ms, body, calls: beside.calls.clone() }))
    }

    /// Nothing says whether these were added there or removed here, so they are only counted.
    fn lacks_marks(&self, (place, row): (Place, &Message), (at, here): (Place, &Message)) -> Result<bool> {
        let (there, here) =
            (MessageContent::read(self.history.state, place, row)?, MessageContent::read(self.live, at, here)?);
        let of = |content: &MessageContent| {
            let all = content.emoji.clone().unwrap_or_default();
            let mut found = BTreeSet::new();
            for one in &content.reactions {
                let chosen = reactions::chosen(&all, &rows::Reactor { slots: one.slots });
                found.extend(chosen.into_iter().map(|emoji| (one.user, emoji)));
            }
            found.extend(content.votes.iter().map(|one| (one.user, format!("vote {}", one.vote.choices))));
            found.extend(content.receipts.iter().map(|one| (one.user, "confirmation".to_owned())));
            found.extend(content.pin.map(|_| (0, "pin".to_owned())));
            found
        };
        Ok(!of(&there).is_subset(&of(&here)))
    }

    /// Why a message must stay gone, whichever side says so.
    fn removal(&self, place: Place, row: &Message) -> Result<Option<MergeReason>> {
        // A floor names only the IDs that its own history had, so its time decides. Imported history has old times.
        let has_expired = |floor: &Floor| {
            row.created_ms < floor.before_ms && (!row.is_imported() || floor.has_expired(row.id, row.created_ms))
        };
        if row.is_stub() || self.floors.iter().any(has_expired) {
            return Ok(Some(MergeReason::Expired));
        }
        let source = self.history.state;
        let beside = extras::of_message(source, place)?.unwrap_or_default();
        let (mut forwarded, mut authors) = (beside.forwarded, vec![row.sender]);
        // An assistant's answer goes with the messages that it was made from.
        for used in beside.automatic.iter().flat_map(|answer| &answer.sources) {
            let used_row = source.row::<Message>(Key::Message(ChannelId(used.stream), used.seq))?;
            authors.extend(used_row.filter(|row| row.id == used.id).map(|row| row.sender));
        }
        // A transcript only loses single entries.
        if forwarded.is_some() && source.get(&Key::Transcript(place.0, place.1))?.is_some() {
            forwarded = None;
        }
        for author in forwarded.map(|from| from.sender).into_iter().chain(authors) {
            if self.history.erasure(self.live, author)? == Some(true) {
                return Ok(Some(MergeReason::Erased));
            }
        }
        Ok(None)
    }

    /// A message that only the source has.
    fn lost(&mut self, plan: &mut StreamPlan, (seq, row): (u64, &Message), blocked: Option<MergeReason>) -> Result<()> {
        let (place, blocked) = ((plan.id, seq), blocked.or(self.is_withheld.then_some(MergeReason::FormerMembers)));
        if let Some(reason) = self.removal(place, row)? {
            return self.leave_out((place, row), None, reason);
        }
        if row.deleted_ms > 0 {
            self.counts.leave_out(MergeReason::DeletedInSource, 1);
            self.people.insert(row.sender);
            plan.additions.extend(blocked.is_none().then_some((seq, Form::Deleted)));
            return Ok(());
        }
        let is_doubtful = self.history.maybe_deleted.contains(&row.id).then_some(MergeReason::MaybeDeleted);
        let whole = match blocked.or(is_doubtful) {
            Some(reason) => Err(reason),
            None => read_whole((self.job, self.history), (place, row), &mut self.counts)?,
        };
        let files = self.history.state.row::<rows::Files>(Key::Files(place.0, seq))?.unwrap_or_default();
        let is_redacted = whole.as_ref().is_ok_and(|message| message.row.body != row.body);
        if is_redacted || files.files.iter().any(|file| self.history.is_removed(file, row)) {
            let lost = ((place, row), None, Removal::Edited);
            self.evidence.offer_message((self.job, self.history), lost, &mut self.counts)?;
        }
        match whole {
            Ok(message) => {
                plan.additions.insert(seq, Form::Whole);
                self.people.extend(people_of(&message));
                if !self.job.options.dry_run || self.job.counted.insert(row.id) {
                    self.counts.messages += 1;
                    self.counts.files += message.content.files.len() as u64;
                }
            }
            Err(reason) => {
                self.counts.leave_out(reason, 1);
                plan.postponed.extend((reason != MergeReason::FileSkipped).then_some((seq, reason)));
            }
        }
        Ok(())
    }

    /// Counts what does not come back into the chat, and keeps it as evidence if it is covered.
    fn leave_out(
        &mut self,
        lost: (Place, &Message),
        here: Option<(Place, &Message)>,
        reason: MergeReason,
    ) -> Result<()> {
        self.counts.leave_out(reason, 1);
        let removal = match reason {
            MergeReason::Expired => Removal::Expired,
            MergeReason::DeletedHere | MergeReason::Erased => Removal::Deleted,
            _ => Removal::Edited,
        };
        self.evidence.offer_message((self.job, self.history), (lost, here, removal), &mut self.counts)
    }
}

/// Whether it is a UUID of version 4 or 7, which no client uses twice.
fn is_random(client_id: &[u8]) -> bool {
    client_id.get(6).is_some_and(|byte| matches!(byte >> 4, 4 | 7))
}

/// The messages that may have reactions, votes, confirmations or a pin.
fn marked(view: &dyn View, stream: ChannelId) -> Result<HashSet<u64>> {
    let mut found: HashSet<u64> = marks::of_channel(view, stream)?.pins.iter().map(|pin| pin.seq).collect();
    for key in [Key::Reactions, Key::Extras] {
        for row in scan::values(view, key(stream, 0)..=key(stream, u64::MAX)) {
            found.insert(row?.0.rank() as u64);
        }
    }
    Ok(found)
}

fn people_of(message: &MergedMessage) -> Vec<u64> {
    let RestoredContent { extras, reactions, receipts, pin, votes, .. } = &message.content;
    let mut found = vec![message.row.sender];
    found.extend(reactions.iter().map(|one| one.user).chain(receipts.iter().map(|one| one.user)));
    found.extend(votes.iter().map(|one| one.user).chain(pin.map(|pin| pin.user)));
    found.extend(extras.iter().filter_map(|beside| beside.forwarded).map(|from| from.sender));
    found.extend(message.addition.iter().flat_map(|addition| &addition.people));
    found
}

/// A message with all its parts, whose files are fetched; or why it cannot be added. Counts the parts that it comes without.
pub(super) fn read_whole(
    (job, history): (&Job<'_>, &History<'_>),
    (place, row): (Place, &Message),
    counts: &mut MergeCounts,
) -> Result<std::result::Result<MergedMessage, MergeReason>> {
    let (live, content) = (job.live.projection(), restores::content_of(history.state, place, row.id)?);
    let addition = history.state.row::<rows::Addition>(Key::Addition(place.0, place.1))?.map(Arc::unwrap_or_clone);
    let mut message = MergedMessage { row: row.clone(), content, addition, quote: None, copy_of: None };
    redact(&mut message, (history.state, live), |user| history.erasure(live, user))?;
    let (content, mut skipped) = (&mut message.content, 0);
    for file in std::mem::take(&mut content.files) {
        let is_removed = history.is_removed(&file, row);
        match !is_removed && history.fetch(job, &file)? {
            true => content.files.push(file),
            false if is_removed || job.options.skip_damaged_files => skipped += 1,
            false => return Ok(Err(MergeReason::FileMissing)),
        }
    }
    if skipped > 0 && row.body.trim().is_empty() && content.files.is_empty() {
        counts.leave_out(MergeReason::FileSkipped, skipped - 1);
        return Ok(Err(MergeReason::FileSkipped));
    }
    counts.leave_out(MergeReason::FileSkipped, skipped);
    for entry in content.transcript.iter_mut().flat_map(|transcript| &mut transcript.entries) {
        entry.files.retain(|file| content.files.contains(file));
    }
    remove_erased_reactions((history, live), content)?;
    if message.encoded_len() > limits::RESTORE_MESSAGES_BYTES_MAX {
        message.content.versions.clear();
        if message.encoded_len() > limits::RESTORE_MESSAGES_BYTES_MAX {
            return Ok(Err(MergeReason::TooLarge));
        }
        counts.leave_out(MergeReason::TooLarge, 1);
    }
    Ok(Ok(message))
}

fn remove_erased_reactions((history, live): (&History<'_>, &dyn View), content: &mut RestoredContent) -> Result<()> {
    let all = rows::Reactions { emoji: content.emoji.clone() };
    for one in std::mem::take(&mut content.reactions) {
        if history.erasure(live, one.user)?.is_none() {
            content.reactions.push(one);
            continue;
        }
        let chosen = reactions::chosen(&all, &rows::Reactor { slots: one.slots });
        for emoji in content.emoji.iter_mut().filter(|emoji| chosen.contains(&emoji.emoji)) {
            emoji.count = emoji.count.saturating_sub(1);
        }
    }
    content.emoji.retain(|emoji| emoji.count > 0);
    Ok(())
}
