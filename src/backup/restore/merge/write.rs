//! Logs the difference of one conversation: its accounts, the conversation, its evidence, and then its messages.

use std::collections::BTreeMap;

use holdfast_core::access::is_open;
use holdfast_core::assistants::cases;
use holdfast_core::chat::history::commands::{Action, MarkHistoryRead};
use holdfast_core::chat::history::merge::commands::{
    MergeConversation, MergeMessages, MergePeople, MergedErasure, MergedMessage, MessageRef, Step,
};
use holdfast_core::chat::history::merge::{counterpart, is_merged};
use holdfast_core::chat::{copies, readers, senders};
use holdfast_core::command::{Command, ImportHistory};
use holdfast_core::erasure;
use holdfast_core::ids::{ChannelId, UserId, WebhookId};
use holdfast_core::keys::Key;
use holdfast_core::retention::commands as retention;
use holdfast_core::retention::{floor, scan};
use holdfast_core::rows::{self, MemberRole, Message, Reference, Role};
use holdfast_core::view::{View, ViewExt as _};
use prost::Message as _;

use super::compare::{Difference, Form, StreamPlan, read_whole};
use super::evidence::Evidence;
use super::history::History;
use super::{Job, MergeCounts, Result};
use crate::limits;
use crate::restore::RestoreError;

/// The username of an account that stands for a lost webhook or slash command.
const INTEGRATION: &str = "integration";

fn changed_meanwhile() -> RestoreError {
    let text = "a conversation or a file changed during the merge; run it again".to_owned();
    RestoreError::Refused { code: "merge_interrupted", text }
}

pub(super) fn conversation(job: &mut Job<'_>, history: &History<'_>, difference: Difference) -> Result<()> {
    let Difference { lost, target, channel, threads, evidence, mut people, .. } = difference;
    if channel.is_empty() && threads.is_empty() && evidence.rows.is_empty() && evidence.identities.is_empty() {
        return Ok(());
    }
    let live = job.live.projection();
    let mut new = MergeConversation { channel: (*lost).clone(), ..MergeConversation::default() };
    if target.is_none() {
        new.periods = history.policies.of_lost((history.state, live), &lost)?;
        new.closed_to_ai = history.state.get(&Key::ClosedToAi(ChannelId(lost.id)))?.is_some();
        new.only_managers_add = readers::is_adding_restricted(history.state, ChannelId(lost.id))?;
        let lines =
            readers::changes::page(history.state, ChannelId(lost.id), u64::MAX, limits::MERGE_READER_CHANGES_MAX)?;
        new.reader_changes = lines.into_iter().rev().map(|(_, line)| (*line).clone()).collect();
        new.case = cases::get(history.state, ChannelId(lost.id))?;
        people.extend(new.case.iter().flat_map(|case| [case.desk, case.visitor]));
        for (user, role) in members(history, live, &lost)? {
            // Anybody can join an open channel again.
            if !is_open(lost.kind()) || people.contains(&user) || live.get(&Key::User(UserId(user)))?.is_some() {
                if role == MemberRole::Manager { &mut new.managers } else { &mut new.members }.push(user);
            }
        }
        people.extend(new.managers.iter().chain(&new.members).chain(&lost.direct));
    }
    create_accounts(job, history, people)?;
    if job.options.dry_run {
        return Ok(());
    }
    if target != Some(ChannelId(lost.id)) {
        job.log(Step::Conversation(new), &[])?;
    }
    let target = counterpart(live, &lost)?.ok_or_else(changed_meanwhile)?;
    preserve(job, history, target, evidence)?;
    let writer = Writer { job, history, target };
    let (first, last_added) = (channel.checked_seq, channel.additions.keys().next_back().copied());
    writer.channel(channel, threads)?;
    last_added.map_or(Ok(()), |last| writer.mark_read((ChannelId(lost.id), last), first))
}

/// The members of a lost conversation, without those who have been erased or made guests on the server.
fn members(history: &History<'_>, live: &dyn View, lost: &rows::Channel) -> Result<Vec<(u64, MemberRole)>> {
    let role_in =
        |view: &dyn View, user| view.row::<rows::User>(Key::User(UserId(user))).map(|row| row.map(|row| row.role()));
    let mut found = Vec::new();
    for member in scan::by_id::<rows::Member>(history.state, |user| Key::Member(ChannelId(lost.id), UserId(user))) {
        let (user, member) = member?;
        let is_demoted =
            role_in(live, user)? == Some(Role::Guest) && role_in(history.state, user)? != Some(Role::Guest);
        if lost.direct.contains(&user) || !is_demoted && history.erasure(live, user)?.is_none() {
            found.push((user, member.role()));
        }
    }
    Ok(found)
}

fn create_accounts(job: &mut Job<'_>, history: &History<'_>, people: impl IntoIterator<Item = u64>) -> Result<()> {
    let (live, mut users) = (job.live.projection(), Vec::new());
    for id in people.into_iter().map(UserId) {
        if live.get(&Key::User(id))?.is_some() {
            continue;
        }
        let mut user = match history.state.row::<rows::User>(Key::User(id))? {
            Some(row) => rows::User { password_hash: String::new(), ..(*row).clone() },
            None => {
                let display_name = senders::name(history.state, id)?;
                if display_name.is_empty() || !senders::name(live, id)?.is_empty() {
                    continue;
                }
                let (username, role) = (INTEGRATION.to_owned(), Role::Bot.into());
                let created_ms = integration_created_ms(history.state, WebhookId(id.0))?;
                rows::User { id: id.0, username, display_name, role, created_ms, ..rows::User::default() }
            }
        };
        if history.erasure(live, id.0)?.is_some() {
            (user.username, user.display_name) = (erasure::username(id), String::new());
        }
        if job.counted.insert(id.0) {
            job.report.accounts.push(user.username.clone());
        }
        users.push(user);
    }
    let mut batches = users.chunks(limits::RESTORE_MESSAGES_MAX);
    batches.try_for_each(|users| {
        let mut erased = Vec::new();
        for user in users.iter().map(|user| user.id) {
            erased.extend(history.erasure(live, user)?.map(|messages| MergedErasure {
                user,
                messages,
                identity: None,
            }));
        }
        job.log(Step::People(MergePeople { users: users.to_vec(), erased }), &[])
    })
}

/// By this time, a later merge recognises the account that stands for a webhook or slash command.
fn integration_created_ms(source: &dyn View, id: WebhookId) -> Result<u64> {
    let webhook = source.row::<rows::Webhook>(Key::Webhook(id))?.map(|row| row.created_ms);
    Ok(webhook.or(source.row::<rows::Slash>(Key::Slash(id))?.map(|row| row.created_ms)).unwrap_or_default())
}

fn preserve(job: &Job<'_>, history: &History<'_>, channel: ChannelId, evidence: Evidence) -> Result<()> {
    for continued in evidence.continues {
        job.log(retention::Action::Continue(retention::Continuation { archive: channel.0, channel: continued }), &[])?;
    }
    let mut batch = retention::Evidence { channel: channel.0, rows: Vec::new(), held_members: evidence.held_members };
    let flush = |batch: &mut retention::Evidence| {
        let full = std::mem::replace(batch, retention::Evidence { channel: channel.0, ..Default::default() });
        let files: Vec<rows::File> = full.rows.iter().flat_map(|row| row.files.clone()).collect();
        for file in &files {
            history.fetch(job, file)?.then_some(()).ok_or_else(changed_meanwhile)?;
        }
        let is_empty = full.rows.is_empty() && full.held_members.is_empty();
        if is_empty { Ok(()) } else { job.log(retention::Action::Preserve(full), &files) }
    };
    let mut bytes = 0;
    for row in evidence.rows {
        bytes += row.encoded_len();
        if batch.rows.len() == limits::RESTORE_MESSAGES_MAX || bytes > limits::RESTORE_MESSAGES_BYTES_MAX {
            flush(&mut batch)?;
            bytes = row.encoded_len();
        }
        batch.rows.push(row);
    }
    flush(&mut batch)?;
    for (user, identity) in evidence.identities {
        let messages = history.erasure(job.live.projection(), user)? == Some(true);
        let erased = vec![MergedErasure { user, messages, identity: Some(identity) }];
        job.log(Step::People(MergePeople { users: Vec::new(), erased }), &[])?;
    }
    Ok(())
}

/// The next command of a channel or thread.
struct Batch {
    plan: StreamPlan,
    command: MergeMessages,
    bytes: usize,
}

struct Writer<'a> {
    job: &'a Job<'a>,
    history: &'a History<'a>,
    target: ChannelId,
}

impl Writer<'_> {
    fn batch(&self, plan: StreamPlan, root: Option<MessageRef>) -> Batch {
        let thread = if root.is_some() { plan.id.0 } else { 0 };
        Batch { command: MergeMessages { channel: self.target.0, root, thread, ..Default::default() }, plan, bytes: 0 }
    }

    fn channel(&self, plan: StreamPlan, mut threads: BTreeMap<u64, StreamPlan>) -> Result<()> {
        let mut batch = self.batch(plan, None);
        for (seq, form) in std::mem::take(&mut batch.plan.additions) {
            // The copy of a reply follows that reply.
            if let Some((thread, _)) = copies::original(self.history.state, (batch.plan.id, seq))?
                && let Some(root) = self.history.state.row::<rows::Thread>(Key::Thread(thread))?.map(|row| row.seq)
                && root < seq
                && let Some(replies) = threads.remove(&root)
            {
                self.flush(&mut batch)?;
                self.thread(&batch.plan, root, replies)?;
            }
            self.add(&mut batch, seq, form)?;
        }
        self.finish(&mut batch)?;
        threads.into_iter().try_for_each(|(root, replies)| self.thread(&batch.plan, root, replies))
    }

    fn thread(&self, channel: &StreamPlan, root: u64, plan: StreamPlan) -> Result<()> {
        let first = self.history.state.row::<Message>(Key::Message(channel.id, root))?;
        let root = first.and_then(|row| channel.known.get(&row.id).copied()).ok_or_else(changed_meanwhile)?;
        let mut batch = self.batch(plan, Some(root));
        for (seq, form) in std::mem::take(&mut batch.plan.additions) {
            self.add(&mut batch, seq, form)?;
        }
        self.finish(&mut batch)
    }

    fn add(&self, batch: &mut Batch, seq: u64, form: Form) -> Result<()> {
        let (source, place) = (self.history.state, (batch.plan.id, seq));
        let row = source.row::<Message>(Key::Message(place.0, seq))?.ok_or_else(changed_meanwhile)?;
        if form == Form::Deleted {
            let deleted_ms = if row.deleted_ms > 0 { row.deleted_ms } else { holdfast_base::clock::now_ms() };
            let row = Message { body: String::new(), deleted_ms, edits: row.edits.max(1), ..(*row).clone() };
            self.make_room(batch, row.encoded_len())?;
            batch.command.messages.push(MergedMessage { row, ..MergedMessage::default() });
            return Ok(());
        }
        let whole = read_whole((self.job, self.history), (place, &row), &mut MergeCounts::default())?;
        let mut message = whole.map_err(|_| changed_meanwhile())?;
        self.make_room(batch, message.encoded_len())?;
        let reference = |(stream, seq)| -> Result<Option<MessageRef>> {
            Ok(source.row::<Message>(Key::Message(stream, seq))?.map(|row| MessageRef { id: row.id, seq }))
        };
        message.copy_of = copies::original(source, place)?.map(reference).transpose()?.flatten();
        if let Some(beside) = &mut message.content.extras {
            if !floor::is_expired_reference(beside.quote)
                && let Some(quoted) = reference((place.0, beside.quote))?
            {
                let is_in_batch = batch.command.messages.iter().any(|other| other.row.id == quoted.id);
                message.quote = batch.plan.known.get(&quoted.id).copied().or(is_in_batch.then_some(quoted));
            }
            // The place of a forward's source may be that of another message here.
            if let Some(from) = &mut beside.forwarded {
                let key = Key::Message(ChannelId(from.channel), from.seq);
                let [there, here] = [source, self.job.live.projection()].map(|view| view.row::<Message>(key));
                if there?.map(|row| row.id) != here?.map(|row| row.id) {
                    (from.channel, from.seq) = (0, 0);
                }
            }
        }
        batch.command.messages.push(message);
        Ok(())
    }

    fn make_room(&self, batch: &mut Batch, bytes: usize) -> Result<()> {
        if batch.command.messages.len() + batch.command.changes.len() == limits::RESTORE_MESSAGES_MAX
            || batch.bytes + bytes > limits::RESTORE_MESSAGES_BYTES_MAX
        {
            self.flush(batch)?;
        }
        batch.bytes += bytes;
        Ok(())
    }

    fn finish(&self, batch: &mut Batch) -> Result<()> {
        for change in std::mem::take(&mut batch.plan.changes) {
            self.make_room(batch, change.encoded_len())?;
            batch.command.changes.push(change);
        }
        self.flush(batch)
    }

    /// Logs the batch, and reads back where its messages are.
    fn flush(&self, batch: &mut Batch) -> Result<()> {
        let Batch { plan, command, bytes } = batch;
        let (messages, changes) = (std::mem::take(&mut command.messages), std::mem::take(&mut command.changes));
        if messages.is_empty() && changes.is_empty() {
            return Ok(());
        }
        *bytes = 0;
        let ids: Vec<u64> = messages.iter().map(|message| message.row.id).collect();
        let files: Vec<rows::File> = messages.iter().flat_map(|message| message.content.files.clone()).collect();
        let full = MergeMessages { messages, changes, checked_seq: plan.checked_seq, ..*command };
        self.job.log(Step::Messages(full), &files)?;
        let live = self.job.live.projection();
        let stream = match command.root {
            Some(root) => live.row::<Reference>(Key::ThreadAt(self.target, root.seq))?.map(|row| ChannelId(row.id)),
            None => Some(self.target),
        };
        let stream = stream.ok_or_else(changed_meanwhile)?;
        for found in
            scan::rows::<Message>(live, Key::Message(stream, plan.checked_seq + 1)..=Key::Message(stream, u64::MAX))
        {
            let (key, row) = found?;
            plan.checked_seq = key.rank() as u64;
            plan.known.insert(row.id, MessageRef { id: row.id, seq: plan.checked_seq });
        }
        ids.iter().all(|id| plan.known.contains_key(id)).then_some(()).ok_or_else(changed_meanwhile)
    }

    /// The messages after `first` count as read for those who had read them in the source, and everything before them here.
    fn mark_read(&self, (lost, last_added): (ChannelId, u64), first: u64) -> Result<()> {
        let (live, channel, mut seq) = (self.job.live.projection(), self.target, first);
        for found in scan::rows::<Message>(live, Key::Message(channel, first + 1)..=Key::Message(channel, u64::MAX)) {
            let (key, row) = found?;
            if !is_merged(live, &row)? {
                break;
            }
            seq = key.rank() as u64;
        }
        let has_read = |view: &dyn View, key, seq| {
            view.row::<rows::Membership>(key).map(|row| row.is_some_and(|row| row.read_seq >= seq))
        };
        let mut users = Vec::new();
        for found in scan::by_id::<rows::Member>(live, |user| Key::Member(channel, UserId(user))) {
            let user = UserId(found?.0);
            if has_read(live, Key::Membership(user, channel), first)?
                && has_read(self.history.state, Key::Membership(user, lost), last_added)?
            {
                users.push(user.0);
            }
        }
        users.chunks(limits::RESTORE_MESSAGES_MAX).try_for_each(|users| {
            let marks = MarkHistoryRead { channel: channel.0, seq, users: users.to_vec(), is_last: false };
            let import = ImportHistory { zone: String::new(), action: Some(Action::MarkRead(marks)) };
            self.job.log(Command::ImportHistory(Box::new(import)), &[])
        })
    }
}
