//! Merging messages from a lost history of this installation. `src/backup/restore/merge/DESIGN.md` has the design.
//!
//! - Everything has the ID that its command gives it, and an ID that exists is never added again.
//! - A merged account cannot sign in, and an existing conversation gets no members.
//! - A merged message produces a `message.created` event only in the change feed.

pub mod commands;
mod erased;
mod messages;

pub use erased::redact;

use commands::{MergeConversation, MergeHistory, MergeNote, MergeResult, Step};
use serde_json::json;

use super::commands::{Action, ImportHistory};
use super::conversations::{find_conversation, join, unique_key};
use crate::access::is_open;
use crate::assistants::{accounts, cases};
use crate::audit::Act;
use crate::chat::{Context, Ruled, pictures, senders};
use crate::command::Command;
use crate::event::Event;
use crate::ids::{ChannelId, UserId};
use crate::keys::{Key, name_hash};
use crate::merge::free_name;
use crate::refusal::RefusalCode;
use crate::retention::commands::PolicyChange;
use crate::retention::policy;
use crate::rows::{self, MemberRole, Reference, Role};
use crate::sites::{self, Read};
use crate::view::View;
use crate::{erasure, limits};

impl From<Step> for Command {
    fn from(step: Step) -> Self {
        let action = Some(Action::Merge(Box::new(MergeHistory { step: Some(step) })));
        Self::ImportHistory(Box::new(ImportHistory { zone: String::new(), action }))
    }
}

/// The step of a merge that a command is, if it is one.
#[must_use]
pub fn step_of(command: &Command) -> Option<&Step> {
    let Command::ImportHistory(import) = command else { return None };
    if let Some(Action::Merge(merge)) = &import.action { merge.step.as_ref() } else { None }
}

/// The row that marks the late messages of one millisecond as merged. No diverged tail has such a hash.
fn mark_key(late_ms: u64) -> Key {
    let mut hash = *b"merged..........";
    hash.split_at_mut(8).1.copy_from_slice(&late_ms.to_be_bytes());
    Key::TailMark(hash)
}

/// Whether a merge has added this message. It then notifies nobody.
pub fn is_merged(view: &(impl View + ?Sized), row: &rows::Message) -> Read<bool> {
    Ok(row.late_ms > 0 && view.get(&mark_key(row.late_ms))?.is_some())
}

/// The conversation that is, or stands for, one of a lost history.
pub fn counterpart(view: &dyn View, lost: &rows::Channel) -> Read<Option<ChannelId>> {
    let id = ChannelId(crate::merge::alias(view, lost.id)?);
    if view.get(&Key::Channel(id))?.is_some() {
        return Ok(Some(id));
    }
    // Two channels with one name are still two channels.
    if is_open(lost.kind()) { Ok(None) } else { find_conversation(view, lost) }
}

pub(super) fn run(ctx: &mut Context<'_>, command: &MergeHistory) -> Ruled<()> {
    // A site may lack a conversation because of its zone, and gets lost history back from the other sites.
    if sites::own(&ctx.changes)?.is_some() {
        return Err(RefusalCode::Forbidden.into());
    }
    ctx.changes.scan_own_writes();
    match command.step.as_ref().ok_or(RefusalCode::InvalidCommand)? {
        Step::Note(note) => {
            audit(ctx, note);
            Ok(())
        }
        _ if ctx.index == Context::UNLOGGED => Ok(()),
        Step::People(people) => {
            people.users.iter().try_for_each(|user| create_user(ctx, user))?;
            people.erased.iter().try_for_each(|erasure| erased::merge(ctx, erasure))
        }
        Step::Conversation(conversation) => create_conversation(ctx, conversation),
        Step::Messages(batch) => messages::merge(ctx, batch),
    }
}

fn audit(ctx: &mut Context<'_>, MergeNote { source, signer, result }: &MergeNote) {
    let (action, after) = match *result {
        None => ("history.merge", json!({ "source": source, "signer": signer })),
        Some(MergeResult { messages, edits, deletions, keep_source }) => (
            "history.merge_finish",
            json!({
                "source": source, "messages": messages, "edits": edits, "deletions": deletions, "keep_source": keep_source,
            }),
        ),
    };
    ctx.audit(Act { action, kind: "settings", target: 0, before: None, after: Some(after) });
}

/// The account is disabled and has no password, because this history knows nothing of what it may do by now.
fn create_user(ctx: &mut Context<'_>, lost: &rows::User) -> Ruled<()> {
    let id = UserId(lost.id);
    if ctx.changes.get(&Key::User(id))?.is_some() {
        return Ok(());
    }
    let mut row = rows::User {
        role: lost.role().min(Role::Member).into(),
        password_hash: String::new(),
        disabled: true,
        version: 1,
        must_change_password: false,
        ..lost.clone()
    };
    if erasure::is_erased(&ctx.changes, id)? || erasure::has_erased_name(lost) {
        (row.username, row.display_name) = (erasure::username(id), erasure::former_user(&ctx.changes)?.to_owned());
    }
    let name_key = |name: &str| Key::Username(name_hash(name));
    if ctx.changes.get(&name_key(&row.username))?.is_some() {
        row.username = free_name(&ctx.changes, (&row.username, limits::USERNAME_CHARS_MAX), name_key)?;
    }
    ctx.changes.put(name_key(&row.username), Reference { id: id.0 })?;
    ctx.events.push(Event::UserCreated { user: pictures::user(&ctx.changes, &row)? });
    Ok(ctx.changes.put(Key::User(id), row)?)
}

fn create_conversation(ctx: &mut Context<'_>, command: &MergeConversation) -> Ruled<()> {
    let MergeConversation {
        channel: lost,
        managers,
        members,
        periods,
        closed_to_ai,
        case,
        only_managers_add,
        reader_changes,
    } = command;
    let id = ChannelId(lost.id);
    if let Some(existing) = counterpart(&ctx.changes, lost)? {
        if existing != id {
            ctx.changes.put(Key::ChannelAlias(id), Reference { id: existing.0 })?;
        }
        return Ok(());
    }
    let mut row = rows::Channel { version: 1, ..lost.clone() };
    let name_key = |name: &str| Key::ChannelName(name_hash(name));
    if is_open(row.kind()) && ctx.changes.get(&name_key(&row.name))?.is_some() {
        row.name = free_name(&ctx.changes, (&format!("{} ", row.name), limits::CHANNEL_NAME_CHARS_MAX), name_key)?;
    }
    if let Some(case) = case {
        // An erasure renames only the cases of the desks that exist.
        if id == cases::channel_id(case.desk, UserId(case.visitor)) && accounts::get(&ctx.changes, case.desk)?.is_some()
        {
            row.name = cases::channel_name(&ctx.changes, case.desk, UserId(case.visitor))?;
            cases::store(ctx, id, *case)?;
        } else {
            row.name = senders::name(&ctx.changes, UserId(case.desk))?;
        }
    }
    if *closed_to_ai {
        ctx.changes.put(Key::ClosedToAi(id), Reference { id: id.0 })?;
    }
    if *only_managers_add {
        ctx.changes.put(Key::AddingSwitches(id), Reference { id: 1 })?;
    }
    for (number, line) in (1..).zip(reader_changes) {
        ctx.changes.put(Key::ReaderChange(id, number), line.clone())?;
    }
    if let Some(key) = unique_key(&row) {
        ctx.changes.put(key, Reference { id: id.0 })?;
    }
    ctx.changes.put(Key::Channel(id), row.clone())?;
    ctx.changes.put(Key::ChannelHead(id), rows::ChannelHead::default())?;
    if let Some(periods) = periods {
        let periods = Some(periods.longest(policy::of_channel(&ctx.changes, id, ctx.now_ms)?));
        ctx.changes.put(Key::Policy(id.0), policy::immediate(&PolicyChange { target: id.0, periods }, ctx.now_ms))?;
    }
    for (users, role) in [(managers, MemberRole::Manager), (members, MemberRole::Member)] {
        users.iter().try_for_each(|user| join(ctx, &row, UserId(*user), role))?;
    }
    Ok(())
}
