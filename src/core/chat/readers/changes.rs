//! Records each change of who can read a private channel.
//!
//! - The lines are derived from the rows that an entry writes, so every command, merge and packet of another site takes the same path.
//! - A line is no message: it has no `seq`, and reaches no bot, webhook, search index or unread count.
//! - Each site derives its own, and places them where the change arrived.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::row::{Newcomer, Reader, ReaderChange, ReaderKind, Readers};
use crate::access;
use crate::chat::{Context, Ruled, bots, channels, head, history, sponsors};
use crate::command::Command;
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits::{NEWCOMER_AGE_MS_MAX, READER_CHANGE_LISTED_MAX, READER_CHANGE_MS};
use crate::machine::has_fifth_rules;
use crate::rows::{self, ChannelKind, Role, Value};
use crate::sites::name::{Kind, Name};
use crate::sites::{self, Read};
use crate::view::{Direction, View, ViewExt as _, Write};

/// The lines of a channel with an ID below `before`, the newest first.
pub fn page(view: &dyn View, id: ChannelId, before: u64, limit: usize) -> Read<Vec<(u64, Arc<ReaderChange>)>> {
    let range = Key::ReaderChange(id, 0)..=Key::ReaderChange(id, before.saturating_sub(1));
    Ok(view.rows(range, Direction::Down, limit)?.into_iter().map(|(key, row)| (key.rank() as u64, row)).collect())
}

/// A user's addition to a channel, until they acknowledge it or read a later message.
pub fn unseen_addition(view: &dyn View, user: UserId, id: ChannelId) -> Read<Option<Newcomer>> {
    let Some(row) = view.row::<Newcomer>(Key::Newcomer(user, id))? else { return Ok(None) };
    let own = view.row::<rows::Membership>(Key::Membership(user, id))?;
    Ok(own.filter(|own| own.read_seq <= row.after_seq).map(|_| *row))
}

/// One reader gains or loses access.
struct Step {
    reader: Reader,
    is_added: bool,
    /// Of a new member.
    joined_ms: Option<u64>,
}

type Steps = BTreeMap<ChannelId, Vec<Step>>;

/// An integration, and the channels that it reads.
fn integration(row: Option<&Value>) -> Option<(Reader, Vec<u64>)> {
    let reader = |kind: ReaderKind, id, name: &str| Reader { kind: kind.into(), id, name: name.to_owned() };
    match row? {
        Value::Outgoing(row) => {
            row.spec.as_ref().map(|spec| (reader(ReaderKind::Webhook, row.id, &spec.name), spec.channels.clone()))
        }
        Value::Assistant(row) => {
            Some((reader(ReaderKind::Assistant, row.id, ""), row.knowledge.iter().map(|one| one.channel).collect()))
        }
        _ => None,
    }
}

fn collect(write: &Write, steps: &mut Steps) {
    match write.key {
        Key::Member(channel, user) if write.before.is_some() != write.after.is_some() => {
            let joined_ms = if let Some(Value::Member(row)) = &write.after { Some(row.joined_ms) } else { None };
            let reader = Reader { id: user.0, ..Reader::default() };
            steps.entry(channel).or_default().push(Step { reader, is_added: joined_ms.is_some(), joined_ms });
        }
        Key::Outgoing(_) | Key::Assistant(_) => {
            let [old, new] = [&write.before, &write.after].map(|row| integration(row.as_ref()).unwrap_or_default());
            for ((reader, channels), (_, others), is_added) in [(&new, &old, true), (&old, &new, false)] {
                for channel in channels.iter().filter(|channel| !others.contains(channel)) {
                    let step = Step { reader: reader.clone(), is_added, joined_ms: None };
                    steps.entry(ChannelId(*channel)).or_default().push(step);
                }
            }
        }
        _ => {}
    }
}

/// Whether a bot's token works. A scan does not find one that is among the entry's `writes`.
fn is_active_bot(view: &dyn View, writes: &[Write], bot: UserId) -> Read<bool> {
    let Some(row) = view.row::<rows::Bot>(Key::Bot(bot))? else { return Ok(false) };
    let is_issued =
        |write: &Write| matches!(write.key, Key::UserSession(user, _) if user == bot) && write.after.is_some();
    Ok((writes.iter().any(is_issued) || bots::has_token(view, bot)?) && sponsors::is_admin(view, row.creator)?)
}

/// The bots whose token a write may have started or stopped.
fn affected_bots(before: &dyn View, write: &Write) -> Read<Vec<UserId>> {
    let is_admin = |row: &rows::User| !row.disabled && row.role() >= Role::Admin;
    Ok(match (write.key, &write.before, &write.after) {
        (Key::Bot(user) | Key::UserSession(user, _), ..) if bots::is_confined(before, user)? => vec![user],
        (_, Some(Value::User(old)), Some(Value::User(new))) if is_admin(old) != is_admin(new) => {
            sponsors::bots(before)?.into_iter().filter(|(_, row)| row.creator == new.id).map(|(bot, _)| bot).collect()
        }
        _ => Vec::new(),
    })
}

/// Adds the changes that leave a channel's members as they are.
fn collect_indirect(before: &dyn View, ctx: &Context<'_>, is_received: bool, steps: &mut Steps) -> Read<()> {
    let mut known: BTreeSet<_> =
        steps.iter().flat_map(|(channel, steps)| steps.iter().map(|step| (*channel, step.reader.id))).collect();
    let mut add = |channels: Vec<ChannelId>, kind: ReaderKind, id, is_added| {
        for channel in channels.into_iter().filter(|channel| known.insert((*channel, id))) {
            let reader = Reader { kind: kind.into(), id, ..Reader::default() };
            steps.entry(channel).or_default().push(Step { reader, is_added, joined_ms: None });
        }
    };
    let (channels_of, mut bots) = (|user| access::channels_of(before, UserId(user)), BTreeSet::new());
    for write in ctx.changes.writes() {
        bots.extend(affected_bots(before, write)?);
        if let (Some(Value::User(old)), Some(Value::User(new))) = (&write.before, &write.after)
            && old.disabled != new.disabled
        {
            add(channels_of(new.id)?, ReaderKind::Account, new.id, old.disabled);
        } else if is_received && let Some(name) = sites::evidence::ended_access(write) {
            if name.kind() == Kind::Member {
                add(vec![ChannelId(name.scope)], ReaderKind::Visitor, name.user, true);
            } else {
                add(channels_of(name.user)?, ReaderKind::Visitor, name.user, true);
            }
        }
    }
    for bot in bots {
        let is_active = is_active_bot(&ctx.changes, ctx.changes.writes(), bot)?;
        if is_active != is_active_bot(before, &[], bot)? {
            add(channels_of(bot.0)?, ReaderKind::Token, bot.0, is_active);
        }
    }
    Ok(())
}

/// Runs after each rule. `before` is the state without the entry.
pub(crate) fn observe(ctx: &mut Context<'_>, command: &Command, before: &dyn View) -> Ruled<()> {
    let (mut steps, is_received) = (Steps::new(), matches!(command, Command::Site(_)));
    ctx.changes.writes().iter().for_each(|write| collect(write, &mut steps));
    collect_indirect(before, ctx, is_received, &mut steps)?;
    if steps.is_empty() || !has_fifth_rules(&ctx.changes)? {
        return Ok(());
    }
    for (id, mut steps) in steps {
        for step in steps.iter().filter(|step| !step.is_added) {
            let key = Key::Newcomer(UserId(step.reader.id), id);
            if ctx.changes.get(&key)?.is_some() {
                ctx.changes.delete(key)?;
            }
        }
        if let Some(channel) = private_channel(&ctx.changes, id)? {
            if history::is_importing(&ctx.changes, id)? {
                // An import sets the first members before the messages. A later run adds readers to those.
                let has_messages = head(&ctx.changes, id)?.last_seq > 0;
                steps.retain(|step| has_messages && step.is_added);
            }
            record(ctx, &channel, steps, is_received)?;
        }
    }
    Ok(())
}

/// Groups and cases have notices of their own.
fn private_channel(view: &dyn View, id: ChannelId) -> Read<Option<Arc<rows::Channel>>> {
    let row = view.row::<rows::Channel>(Key::Channel(id))?;
    let Some(row) = row.filter(|row| row.kind() == ChannelKind::Private && !row.is_group()) else { return Ok(None) };
    Ok(view.get(&Key::Case(id))?.is_none().then_some(row))
}

fn record(ctx: &mut Context<'_>, channel: &rows::Channel, steps: Vec<Step>, is_received: bool) -> Ruled<()> {
    let (id, mut lines) = (ChannelId(channel.id), BTreeMap::<u64, ReaderChange>::new());
    let after_seq = head(&ctx.changes, id)?.last_seq;
    let is_first_member = |step: &Step| step.joined_ms == Some(channel.created_ms) && (is_received || after_seq == 0);
    let is_announced = |step: &Step| match step.reader.kind() {
        ReaderKind::User => false,
        ReaderKind::Account => step.is_added,
        ReaderKind::Webhook | ReaderKind::Assistant | ReaderKind::Visitor | ReaderKind::Token => true,
    };
    let needs_event = steps.iter().any(is_announced);
    for step in steps.into_iter().filter(|step| !is_first_member(step)) {
        let user = step.reader.id;
        // A visitor who is still a member was enabled and disabled again.
        let is_account = step.reader.kind() == ReaderKind::Visitor && channels::is_member(ctx, id, UserId(user))?;
        let cell = if is_account {
            Name::of_user(Kind::Disabled, user)
        } else {
            Name { user, ..Name::new(Kind::Member, id.0) }
        };
        let written = if is_received { sites::evidence::last_write(&ctx.changes, &cell)? } else { None };
        let (at_ms, actor) = match step.reader.kind() {
            ReaderKind::Account | ReaderKind::Token => (ctx.now_ms, ctx.actor.user),
            // The cell names only who ended the visit.
            ReaderKind::Visitor => (written.map_or(ctx.now_ms, |(at_ms, _)| at_ms), 0),
            _ => written.unwrap_or((ctx.now_ms, ctx.actor.user)),
        };
        if let Some(joined_ms) = step.joined_ms
            && actor != step.reader.id
            && ctx.now_ms.saturating_sub(at_ms) < NEWCOMER_AGE_MS_MAX
            && is_established_person(&ctx.changes, UserId(step.reader.id), joined_ms)?
        {
            ctx.changes.put(Key::Newcomer(UserId(step.reader.id), id), Newcomer { at_ms, after_seq, actor })?;
        }
        let line = lines.entry(actor).or_insert(ReaderChange { at_ms, after_seq, actor, ..ReaderChange::default() });
        extend(if step.is_added { &mut line.added } else { &mut line.removed }, [step.reader], 1);
    }
    let mut last = page(&ctx.changes, id, u64::MAX, 1)?.pop().map(|(number, row)| (number, (*row).clone()));
    for line in lines.into_values() {
        let (number, row) = match last.take() {
            Some((number, mut row)) if continues(&row, &line) => {
                extend(&mut row.added, line.added.listed, line.added.count);
                extend(&mut row.removed, line.removed.listed, line.removed.count);
                (number, row)
            }
            other => (other.map_or(1, |(number, _)| number + 1), line),
        };
        ctx.changes.put(Key::ReaderChange(id, number), row.clone())?;
        last = Some((number, row));
    }
    // Members get no other event of it.
    if needs_event { channels::announce(ctx, id) } else { Ok(()) }
}

/// A bot has no inbox, and a new account finds all its channels new.
fn is_established_person(view: &dyn View, user: UserId, joined_ms: u64) -> Read<bool> {
    let row = view.row::<rows::User>(Key::User(user))?;
    Ok(row.is_some_and(|row| row.role() != Role::Bot && row.created_ms != joined_ms))
}

fn extend(readers: &mut Readers, more: impl IntoIterator<Item = Reader>, count: u32) {
    let room = READER_CHANGE_LISTED_MAX.saturating_sub(readers.listed.len());
    readers.listed.extend(more.into_iter().take(room));
    readers.count = readers.count.saturating_add(count);
}

/// Whether a change is the next batch of the last line. One that undoes a part of it needs its own, to keep the order.
fn continues(last: &ReaderChange, next: &ReaderChange) -> bool {
    let overlap = |one: &Readers, other: &Readers| one.listed.iter().any(|reader| other.listed.contains(reader));
    (last.actor, last.after_seq) == (next.actor, next.after_seq)
        && last.at_ms.abs_diff(next.at_ms) < READER_CHANGE_MS
        && !overlap(&next.added, &last.removed)
        && !overlap(&next.removed, &last.added)
}
