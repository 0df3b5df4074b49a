//! The rows that refer to messages: reactions, pins, read marks, scheduled messages, reports.

use super::messages::open_stream;
use super::{reindex, visible};
use crate::chat::pins::{self, PlacedPin};
use crate::chat::planned::{self, scheduled};
use crate::chat::{Ruled, extras, marks, reactions, reports, threads};
use crate::command::React;
use crate::event::{Audience, Event};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::refusal::RefusalCode;
use crate::rows::{self, Reference};
use crate::sites::index::{self, Place};
use crate::sites::ledger::Ledger;
use crate::sites::name::{Kind, Name};
use crate::sites::values::{PlanValue, UnreadValue};
use crate::sites::{Read, cells, files};
use crate::view::{View, ViewExt};

/// The message of a cell, unless it has been deleted since the cell was written.
pub(in crate::sites) fn live_message(view: &dyn View, name: &Name) -> Read<Option<Place>> {
    let Some((place, row)) = index::message_of(view, name)? else { return Ok(None) };
    Ok((row.deleted_ms == 0 && cells::get(view, &name.message())?.life == name.life).then_some(place))
}

pub(super) fn reaction(ledger: &mut Ledger<'_, '_>, name: &Name) -> Ruled<()> {
    let Some((id, seq)) = live_message(ledger.view(), name)? else { return Ok(()) };
    let emoji: Option<String> = cells::json(ledger.view(), name)?;
    let command =
        React { channel: id.0, seq, back: emoji.is_none(), emoji: emoji.unwrap_or_else(|| name.text.clone()) };
    // Two sites can together exceed the limit of one, so every slot is used.
    match reactions::set(ledger.ctx, &command, name.id, UserId(name.user), ChannelId(name.scope), u32::BITS) {
        Err(error) if error.is(RefusalCode::TooManyReactions) => Ok(()),
        outcome => outcome.map(drop),
    }
}

pub(super) fn pin(ledger: &mut Ledger<'_, '_>, name: &Name) -> Ruled<()> {
    let Some((stream, seq)) = live_message(ledger.view(), name)? else { return Ok(()) };
    let mut row = marks::of_channel(ledger.view(), stream)?;
    let old = row.pins.iter().find(|pin| pin.seq == seq).copied();
    let new = cells::proto(ledger.view(), name)?.map(|pin| rows::Pin { seq, ..pin });
    let Some(pin) = new.or(old).filter(|_| old != new) else { return Ok(()) };
    row.pins.retain(|pin| pin.seq != seq);
    row.pins.extend(new);
    pins::update_index(ledger.ctx, stream, &row)?;
    marks::put_of_channel(ledger.ctx, stream, row)?;
    pins::publish(ledger.ctx, PlacedPin { stream, pin }, new.is_some())
}

pub(super) fn confirmation(ledger: &mut Ledger<'_, '_>, name: &Name) -> Ruled<()> {
    let Some((channel_id, seq)) = live_message(ledger.view(), name)? else { return Ok(()) };
    let request = extras::of_message(ledger.view(), (channel_id, seq))?.filter(|row| row.receipt);
    let Some((request, row)) = request.zip(cells::proto::<rows::Confirmed>(ledger.view(), name)?) else {
        return Ok(());
    };
    let (user_id, confirmed) = (UserId(name.user), request.confirmed + 1);
    if ledger.view().get(&Key::Confirmed(name.id, user_id))?.is_none() {
        ledger.ctx.changes.put(Key::Extras(channel_id, seq), rows::Extras { confirmed, ..(*request).clone() })?;
        let heard_in = ChannelId(name.scope);
        ledger.ctx.events.push(Event::MessageConfirmed { channel_id, seq, user_id, confirmed, heard_in });
    }
    ledger.set(Key::Confirmed(name.id, user_id), Some(row))?;
    Ok(())
}

pub(super) fn saved(ledger: &mut Ledger<'_, '_>, name: &Name) -> Ruled<()> {
    let Some(((channel_id, seq), _)) = index::message_of(ledger.view(), name)? else { return Ok(()) };
    let (user, order) = (UserId(name.user), cells::json::<Option<u64>>(ledger.view(), name)?);
    let saved = order.is_some();
    if ledger.view().get(&Key::Saved(user, name.id))?.is_some() != saved {
        let count = ledger.view().row::<rows::SavedCount>(Key::SavedCount(user))?.map_or(0, |row| row.messages);
        let messages = count.saturating_add_signed(if saved { 1 } else { -1 });
        ledger.set(Key::SavedCount(user), (messages > 0).then_some(rows::SavedCount { messages }))?;
        ledger.ctx.events.push(Event::MessageSaved { channel_id, seq, user, saved });
    }
    ledger.set(Key::Saved(user, name.id), order.map(|order| rows::Saved { channel: channel_id.0, seq, order }))?;
    Ok(())
}

fn read_seq(view: &dyn View, stream: ChannelId, name: &Name) -> Read<u64> {
    index::read_seq(view, stream, name.user, &cells::get(view, &name.with_kind(Kind::Read))?.marks)
}

pub(super) fn following(ledger: &mut Ledger<'_, '_>, name: &Name) -> Ruled<()> {
    let Some(thread) = open_stream(ledger, name)?.filter(|_| name.root != 0) else { return Ok(()) };
    let user = UserId(name.user);
    let old = ledger.view().row::<rows::Following>(Key::Following(user, thread))?;
    let Some(quiet) = cells::json(ledger.view(), name)? else {
        return old.map_or(Ok(()), |_| threads::unfollow(ledger.ctx, thread, user));
    };
    let read_seq = old.as_ref().map_or_else(|| read_seq(ledger.view(), thread, name), |old| Ok(old.read_seq))?;
    threads::follow_as(ledger.ctx, (thread, user), (old, rows::Following { read_seq, quiet }))
}

pub(super) fn read(ledger: &mut Ledger<'_, '_>, name: &Name) -> Ruled<()> {
    let Some(stream) = index::stream_of(ledger.view(), name)? else { return Ok(()) };
    if crate::machine::has_fourth_rules(ledger.view())?
        && index::covers_unseen(ledger.view(), stream, &cells::get(ledger.view(), name)?.marks)?
    {
        return Ok(());
    }
    let seq = read_seq(ledger.view(), stream, name)?;
    crate::chat::messages::move_read_mark(ledger.ctx, stream, UserId(name.user), seq)
}

pub(super) fn unread(ledger: &mut Ledger<'_, '_>, name: &Name) -> Ruled<()> {
    let (view, user) = (ledger.view(), UserId(name.user));
    let Some(channel_id) = index::stream_of(view, name)? else { return Ok(()) };
    let mut row = None;
    if let Some(UnreadValue { message, read }) = cells::proto(view, name)? {
        let read_seq = index::read_seq(view, channel_id, user.0, &read)?;
        row = index::find(view, channel_id, message)?
            .filter(|seq| *seq <= read_seq)
            .map(|seq| rows::UnreadFrom { seq, read_seq });
    }
    if ledger.set(Key::UnreadFrom(user, channel_id), row)? {
        ledger.ctx.events.push(Event::UnreadMarked { user, channel_id, from: row.as_ref().map(Into::into) });
    }
    Ok(())
}

pub(super) fn plan(ledger: &mut Ledger<'_, '_>, name: &Name) -> Ruled<()> {
    let (user, id) = (UserId(name.user), name.id);
    let old = ledger.view().row::<rows::Planned>(Key::Planned(user, id))?;
    let Some(PlanValue { mut plan, mut content }) = visible(ledger, name)? else {
        return old.map_or(Ok(()), |old| planned::remove(ledger.ctx, user, id, &old));
    };
    let Some(stream) = open_stream(ledger, name)? else { return Ok(()) };
    plan.channel = stream.0;
    let quote = content.as_mut().and_then(|content| content.extras.as_mut()).map(|extras| &mut extras.quote);
    for message in quote.into_iter().chain([&mut plan.seq]).filter(|message| **message > 0) {
        let Some(seq) = crate::sites::expiry::reference(ledger.view(), name.scope, stream, *message)? else {
            return Ok(());
        };
        *message = seq;
    }
    // One site has a timer for it: where it was scheduled, as long as that site holds the channel.
    let (site, holders) = (&ledger.site, crate::sites::zones::holders(ledger.view(), &ledger.site, name.scope)?);
    let is_sender = crate::sites::takeover::falls_here(ledger.view(), site, Some(site.origin_of(id)), holders)?;
    let timer = (!plan.due && is_sender).then_some(Key::DueAt(plan.at_ms, id));
    reindex(ledger, user.0, old.map(|old| Key::DueAt(old.at_ms, id)), timer)?;
    let has_changed = scheduled::content(ledger.view(), user, id)?.as_deref() != content.as_ref();
    if has_changed {
        scheduled::release(ledger.ctx, user, id)?;
        if let Some(content) = content {
            files::expect(ledger, name, &content.files)?;
            scheduled::hold(ledger.ctx, user, id, content)?;
        }
    }
    if ledger.set(Key::Planned(user, id), Some(plan.clone()))? || has_changed {
        planned::announce(ledger.ctx, user, id, &plan)?;
    }
    Ok(())
}

pub(super) fn report(ledger: &mut Ledger<'_, '_>, name: &Name) -> Ruled<()> {
    let (view, user, id) = (ledger.view(), UserId(name.user), name.id);
    let mut row = None;
    if let Some(report) = visible::<rows::Report>(ledger, &name.with_kind(Kind::Report))?
        && let Some(((stream, seq), message)) = index::message_of(view, &Name { id: report.message, ..name.message() })?
    {
        row = Some(rows::Report {
            id,
            stream: stream.0,
            seq,
            channel: name.scope,
            author: message.sender,
            reporter: user.0,
            ..report
        });
    }
    let is_closed = cells::exists(view, &name.with_kind(Kind::ReportClosed))?;
    let own = row.as_ref().filter(|_| !is_closed).map(|row| Reference { id: row.message });
    let open = row.as_ref().filter(|row| row.decided_ms == 0).map(|row| Reference { id: row.channel });
    if ledger.set(Key::OwnReport(user, id), own)? | ledger.set(Key::Report(id), row)? {
        ledger.ctx.events.push(Event::ModerationChanged { audience: Audience::User(user) });
    }
    if ledger.set(Key::OpenReport(id), open)? {
        reports::tell_deciders(ledger.ctx, ChannelId(name.scope))?;
    }
    Ok(())
}

/// Takes over the scheduled messages and reminders of a lost or removed site, or hands them back.
pub(super) fn adopt_plans(ledger: &mut Ledger<'_, '_>) -> Ruled<()> {
    let all = Key::Planned(UserId(0), 0)..=Key::Planned(UserId(u64::MAX), u64::MAX);
    for (key, row) in ledger.view().rows::<rows::Planned>(all, crate::view::Direction::Up, usize::MAX)? {
        let Key::Planned(user, id) = key else { continue };
        plan(ledger, &Name { user: user.0, id, ..index::name_in(ledger.view(), Kind::Plan, ChannelId(row.channel))? })?;
    }
    Ok(())
}
