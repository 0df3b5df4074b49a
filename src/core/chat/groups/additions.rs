//! Adding people to a group with its history.
//!
//! - Any member may add people whom they know. The new members read everything, as in a private channel.
//! - Each addition leaves a notice in the group: a message of whoever added them, which its sender can neither edit nor delete.

use super::{find, set_people};
use crate::access::{channel, knows};
use crate::chat::channels::{self, Joining, entry_for};
use crate::chat::{Context, Reply, Ruled, active_user, bots, files, head, settings};
use crate::command::AddToGroup;
use crate::event::{Event, Message};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits;
use crate::refusal::RefusalCode;
use crate::rows::{self, MemberRole};
use crate::view::{Direction, View, ViewError, ViewExt};

/// Adds people to a group. Those who are in it already are skipped, so a retry changes nothing.
pub(crate) fn add(ctx: &mut Context<'_>, command: &AddToGroup) -> Ruled<Reply> {
    let actor = ctx.acting_user()?;
    let (id, own) = (ChannelId(command.channel), UserId(actor.id));
    let row = channel(&ctx.changes, id)?;
    ctx.acting_seat(&row)?.see()?;
    if !row.is_group() {
        return Err(RefusalCode::WrongChannelKind.into());
    }
    if row.archived {
        return Err(RefusalCode::ChannelArchived.into());
    }
    let mut people = [&row.direct[..], &command.people[..]].concat();
    people.sort_unstable();
    people.dedup();
    if people.len() > limits::GROUP_PEOPLE_MAX {
        return Err(RefusalCode::TooManyInGroup.into());
    }
    let added: Vec<u64> = people.iter().copied().filter(|user| !row.direct.contains(user)).collect();
    if added.is_empty() {
        return Ok(Reply::Entry { entry: entry_for(&ctx.changes, &row, own)?, created: false });
    }
    let mut names = Vec::new();
    for user in added.iter().copied().map(UserId) {
        if !knows(&ctx.changes, &actor, user)? {
            return Err(RefusalCode::UserNotFound.into());
        }
        names.push(active_user(&ctx.changes, user)?.display_name.clone());
        bots::may_be_added(ctx, user)?;
    }
    // In a diverged tail the new members may have written here already. The other group stays the one that is found.
    if ctx.late_ms == 0 && find(&ctx.changes, &people)?.is_some() {
        return Err(RefusalCode::GroupExists.into());
    }
    let new = rows::Channel { version: row.version + 1, direct: people, ..(*row).clone() };
    for user in &added {
        channels::join(ctx, Joining { channel: &new, user: UserId(*user), role: MemberRole::Member })?;
    }
    set_people(ctx, &row, own, new.clone())?;
    let body = notice_text(&names, settings::is_chinese(&ctx.changes)?);
    post_notice(ctx, id, body, rows::Addition { people: added })?;
    Ok(Reply::Entry { entry: entry_for(&ctx.changes, &new, own)?, created: false })
}

pub(crate) fn notice_text(names: &[String], is_chinese: bool) -> String {
    if is_chinese {
        format!("[已将 {} 加入对话]", names.join("、"))
    } else {
        format!("[Added {} to the conversation]", names.join(", "))
    }
}

/// Whether a text is that of a notice with this name in it.
pub(crate) fn is_notice_of(text: &str, name: &str) -> bool {
    let forms = [("[已将 ", " 加入对话]"), ("[Added ", " to the conversation]")];
    forms
        .iter()
        .filter_map(|(start, end)| text.strip_prefix(start)?.strip_suffix(end))
        .any(|names| names.contains(name))
}

/// The text of a notice without its names.
pub(crate) fn anonymous_notice(view: &(impl View + ?Sized)) -> Result<String, ViewError> {
    Ok(if settings::is_chinese(view)? { "[已添加对话成员]" } else { "[Added people to the conversation]" }.to_owned())
}

/// The text that a forward of a message has. That of a notice names nobody, because an erasure could not find the names in a copy.
pub(crate) fn forwarded_text(
    view: &(impl View + ?Sized),
    (id, seq): (ChannelId, u64),
    source: &rows::Message,
) -> Result<String, ViewError> {
    let is_notice = view.get(&Key::Addition(id, seq))?.is_some() && crate::machine::has_fifth_rules(view)?;
    if is_notice { anonymous_notice(view) } else { Ok(source.body.clone()) }
}

/// Appends the notice to the group. `body` is for notifications and for clients that do not know additions.
fn post_notice(ctx: &mut Context<'_>, id: ChannelId, body: String, addition: rows::Addition) -> Ruled<()> {
    let sender = UserId(ctx.actor.user);
    let before = head(&ctx.changes, id)?;
    let seq = before.last_seq + 1;
    let row = rows::Message {
        id: ctx.id,
        sender: sender.0,
        // Derived, so that the replies and reactions of a diverged tail find the notice again.
        client_id: u128::from(ctx.id).to_be_bytes().to_vec().into(),
        body,
        created_ms: ctx.now_ms,
        late_ms: ctx.late_ms,
        ..rows::Message::default()
    };
    let last_ms = before.last_ms.max(ctx.now_ms);
    ctx.changes.put(Key::ChannelHead(id), rows::ChannelHead { last_seq: seq, last_ms, ..*before })?;
    ctx.changes.put(Key::Addition(id, seq), addition)?;
    ctx.events.push(Event::MessageCreated { message: files::message(&ctx.changes, (id, seq), &row)? });
    ctx.changes.put(Key::Message(id, seq), row)?;
    let own = ctx.changes.row::<rows::Membership>(Key::Membership(sender, id))?;
    if let Some(own) = own.filter(|own| own.read_seq == before.last_seq) {
        ctx.changes.put(Key::Membership(sender, id), rows::Membership { read_seq: seq, ..*own })?;
    }
    Ok(())
}

/// Sets `added` on a message if it is a notice.
pub(crate) fn mark_notice(view: &(impl View + ?Sized), message: &mut Message) -> Result<(), ViewError> {
    let row = view.row::<rows::Addition>(Key::Addition(message.channel_id, message.seq))?;
    if let Some(row) = row.filter(|_| message.deleted_ms.is_none()) {
        message.added = row.people.iter().copied().map(UserId).collect();
    }
    Ok(())
}

/// The same for a page of a conversation's messages, with one scan.
pub(crate) fn mark_notices(
    view: &(impl View + ?Sized),
    id: ChannelId,
    messages: &mut [Message],
) -> Result<(), ViewError> {
    let (Some(first), Some(last)) = (messages.first(), messages.last()) else { return Ok(()) };
    if !view.row::<rows::Channel>(Key::Channel(id))?.is_some_and(|row| row.is_group()) {
        return Ok(());
    }
    let range = Key::Addition(id, first.seq)..=Key::Addition(id, last.seq);
    for (key, _) in view.scan(range, Direction::Up, messages.len())? {
        if let Some(message) = messages.iter_mut().find(|message| key == Key::Addition(id, message.seq)) {
            mark_notice(view, message)?;
        }
    }
    Ok(())
}
