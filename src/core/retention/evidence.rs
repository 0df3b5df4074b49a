//! Compares the rows of messages before and after a command, and preserves whatever covered evidence has disappeared.

use std::collections::BTreeMap;

use super::coverage::Coverage;
use super::preserve::{Coverages, store};
use super::row::{Preserved, PreservedKind, Removal};
use super::{changes, floor, scan};
use crate::chat::{Context, Ruled, marks, polls, reactions};
use crate::event::PollResults;
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::machine::has_fifth_rules;
use crate::rows::{Message, Pin, PressResult, Reactions, Reactor, Report, Tally, Value};
use crate::sites::mutation::Mutation;
use crate::sites::{self, Read, eviction};
use crate::view::{View, ViewExt, Write};

type Place = (ChannelId, u64);

/// Finds the evidence that one command has removed.
struct Search<'a> {
    before: &'a dyn View,
    after: &'a dyn View,
    actor: u64,
    now_ms: u64,
    coverages: Coverages,
    found: Vec<(ChannelId, Preserved)>,
}

pub(super) fn follow(ctx: &mut Context<'_>, before: &dyn View, writes: &[Write], actor: u64) -> Ruled<()> {
    let (found, now_ms) = (changes::among(ctx, writes, actor)?, ctx.now_ms);
    let coverages = Coverages::new(Coverage::of, now_ms);
    let mut search = Search { before, after: &ctx.changes, actor, now_ms, coverages, found };
    search.messages(writes, ctx.changes.writes())?;
    writes.iter().try_for_each(|write| search.marks(write))?;
    let Search { mut coverages, found, .. } = search;
    let keeps_all = has_fifth_rules(&ctx.changes)? && !Mutation::OnlyTexts.is_on();
    // When anything of each message was last written. One that is still in the chat has just been changed.
    let mut active = BTreeMap::new();
    let stays = |write: &Write| match &write.after {
        Some(Value::Message(row)) if row.deleted_ms == 0 => Some((row.id, now_ms)),
        _ => None,
    };
    let parts = found.iter().map(|(_, row)| {
        let is_replaced = row.removal() == Removal::Edited && row.kind() != PreservedKind::Version;
        (row.message, if is_replaced { now_ms } else { row.written_ms })
    });
    for (message, at_ms) in parts.chain(writes.iter().filter_map(stays)) {
        active.entry(message).and_modify(|ms: &mut u64| *ms = at_ms.max(*ms)).or_insert(at_ms);
    }
    for (channel, row) in found.into_iter().filter(|(_, row)| keeps_all || row.kind <= PreservedKind::Reaction.into()) {
        let (coverage, mut active_ms) =
            (coverages.of(&ctx.changes, channel)?, active.get(&row.message).copied().unwrap_or(0));
        if coverage.has_dated_hold() && !coverage.is_held(&row) {
            active_ms = active_ms.max(last_preserved_ms(before, channel, row.message)?);
        }
        if let Some(row) = coverage.admit(row, active_ms) {
            store(ctx, channel, row, &|key| Ok(before.get(key)?.is_some()))?;
        }
    }
    Ok(())
}

/// When the newest of the preserved parts of a message was written.
pub(super) fn last_preserved_ms(view: &dyn View, channel: ChannelId, message: u64) -> Read<u64> {
    scan::rows::<Preserved>(view, Preserved::usual_keys(channel, message)).try_fold(0, |last_ms, found| {
        let row = found?.1;
        Ok(if row.message == message { row.written_ms.max(row.active_ms).max(last_ms) } else { last_ms })
    })
}

impl Search<'_> {
    /// The channel of a message and its earlier version, with how it has changed since. `None` if nothing can cover it.
    fn version(&mut self, (stream, seq): Place) -> Read<Option<(ChannelId, Preserved, std::sync::Arc<Message>)>> {
        let channel = floor::channel_of(self.before, stream)?;
        let coverage = self.coverages.of(self.after, channel)?;
        let Some(new) = self.after.row::<Message>(Key::Message(stream, seq))? else { return Ok(None) };
        // An erasure outside the zone has no period.
        let is_early =
            new.is_stub() && coverage.is_unexpired(new.created_ms) && !eviction::has_started(self.after, channel.0)?;
        if coverage.is_empty() && !is_early {
            return Ok(None);
        }
        let Some(old) = self.before.row::<Message>(Key::Message(stream, seq))? else { return Ok(None) };
        let removal = match new.deleted_ms {
            0 => Removal::Edited,
            _ if new.is_stub() => Removal::Expired,
            _ => Removal::Deleted,
        };
        let removed_by =
            if self.actor == 0 { sites::evidence::last_writer(self.after, stream, old.id)? } else { self.actor };
        let version = sites::evidence::version(self.before, (stream, seq), &old)?;
        Ok(Some((channel, Preserved { removal: removal.into(), removed_by, is_early, ..version }, old)))
    }

    /// `all` includes the writes of the messages' parts.
    fn messages(&mut self, writes: &[Write], all: &[Write]) -> Ruled<()> {
        // The changed messages by ID: their channel, their place, and a row without content.
        let mut changed = BTreeMap::new();
        for write in writes {
            if let Some(Value::Conflict(row)) = write.before.as_ref().or(write.after.as_ref()) {
                self.found.extend(crate::merge::conflicting_version(self.before, row)?);
            }
            let (Key::Message(stream, seq) | Key::Tally(stream, seq) | Key::Reactions(stream, seq)) = write.key else {
                continue;
            };
            let place = (stream, seq);
            let Some((channel, version, old)) = self.version(place)?.filter(|(.., old)| old.deleted_ms == 0) else {
                continue;
            };
            let new = self.after.row::<Message>(Key::Message(stream, seq))?.unwrap_or_default();
            changed.insert(old.id, (channel, place, version.without_content()));
            if matches!(write.key, Key::Tally(..)) && new.deleted_ms > 0 {
                let result = poll_result(self.before, place, &version, self.now_ms)?;
                self.found.extend(result.map(|row| (channel, row)));
            }
            if new.deleted_ms > 0
                || old != new && !sites::evidence::version(self.after, place, &new)?.includes(&version)
            {
                self.found.push((channel, version));
            }
        }
        for write in all.iter().filter(|_| !changed.is_empty()) {
            if let Key::Earlier(id, _)
            | Key::Vote(id, _)
            | Key::Press(id, _)
            | Key::Reactor(id, _)
            | Key::Confirmed(id, _) = write.key
                && let Some((channel, place, about)) = changed.get(&id).filter(|_| write.before != write.after)
            {
                self.found.extend(lost_part(self.before, write, *place, about.clone())?.map(|row| (*channel, row)));
            }
        }
        Ok(())
    }

    /// The pins and reports that a write has removed. Their rows change without that of their message.
    fn marks(&mut self, write: &Write) -> Read<()> {
        match (write.key, &write.before, &write.after) {
            (Key::ChannelMarks(stream), Some(Value::ChannelMarks(old)), _) => {
                let kept = marks::of_channel(self.after, stream)?.pins;
                for pin in old.pins.iter().filter(|pin| !kept.contains(pin)) {
                    let found = self.version((stream, pin.seq))?;
                    self.found.extend(found.map(|(channel, version, _)| (channel, of_pin(pin, &version))));
                }
            }
            (_, Some(Value::Report(old)), new) => {
                let Some((channel, version, _)) = self.version((ChannelId(old.stream), old.seq))? else {
                    return Ok(());
                };
                let kept = if let Some(Value::Report(new)) = new { of_report(new, &version) } else { Vec::new() };
                let lost = of_report(old, &version).into_iter().filter(|row| !kept.contains(row));
                self.found.extend(lost.map(|row| (channel, row)));
            }
            _ => {}
        }
        Ok(())
    }
}

fn of_pin(pin: &Pin, message: &Preserved) -> Preserved {
    Preserved { kind: PreservedKind::Pin.into(), author: pin.user, written_ms: pin.at_ms, ..message.without_content() }
}

/// A report of a message, and its decision.
#[must_use]
pub fn of_report(report: &Report, message: &Preserved) -> Vec<Preserved> {
    let part = |kind: PreservedKind, author, written_ms, choices| Preserved {
        kind: kind.into(),
        message: report.message,
        author,
        written_ms,
        choices,
        ..message.without_content()
    };
    let reported = part(PreservedKind::Report, report.reporter, report.created_ms, report.reason.cast_unsigned());
    let decided = part(PreservedKind::ReportDecision, report.decider, report.decided_ms, report.deleted.into());
    let reported = Preserved { body: report.text.clone(), ..reported };
    [reported].into_iter().chain((report.decided_ms > 0).then_some(decided)).collect()
}

/// The counts of an anonymous poll, once everyone can see them.
fn poll_result(view: &dyn View, place: Place, message: &Preserved, now_ms: u64) -> Read<Option<Preserved>> {
    let Some(poll) = polls::of_message(view, place)?.filter(|poll| poll.anonymous) else { return Ok(None) };
    let tally = view.row::<Tally>(Key::Tally(place.0, place.1))?.unwrap_or_default();
    Ok(PollResults::of(&poll, &tally, now_ms).counts.map(|counts| Preserved {
        kind: PreservedKind::PollResult.into(),
        written_ms: message.created_ms,
        body: Vec::from_iter(counts.iter().map(u32::to_string)).join(" "),
        ..message.without_content()
    }))
}

/// All that the removal of a message would preserve, except its reports.
pub fn evidence_in(view: &dyn View, place: Place, row: &Message) -> Read<Vec<Preserved>> {
    if row.deleted_ms > 0 {
        return Ok(Vec::new());
    }
    let (version, id) = (sites::evidence::version(view, place, row)?, row.id);
    let [first, last] = [0, u64::MAX].map(|at| {
        let user = UserId(at);
        [
            Key::Earlier(id, at),
            Key::Vote(id, user),
            Key::Press(id, at),
            Key::Reactor(id, user),
            Key::Confirmed(id, user),
        ]
    });
    let (about, mut found) = (version.without_content(), vec![version]);
    for part in first.into_iter().zip(last).flat_map(|(first, last)| scan::values(view, first..=last)) {
        let (key, value) = part?;
        found.extend(lost_part(view, &Write { key, before: Some(value), after: None }, place, about.clone())?);
    }
    let pins = marks::of_channel(view, place.0)?.pins;
    found.extend(pins.iter().filter(|pin| pin.seq == place.1).map(|pin| of_pin(pin, &about)));
    found.extend(poll_result(view, place, &about, row.edited_ms.max(row.created_ms))?);
    Ok(found)
}

/// The evidence in a changed row that belongs to a message.
fn lost_part(before: &dyn View, write: &Write, place: Place, about: Preserved) -> Read<Option<Preserved>> {
    let part = |kind: PreservedKind, UserId(author), written_ms, body| Preserved {
        kind: kind.into(),
        author,
        written_ms,
        body,
        ..about.clone()
    };
    Ok(match (write.key, &write.before) {
        (_, Some(Value::Earlier(old))) => {
            let text = part(PreservedKind::Version, UserId(about.author), old.at_ms, old.body.clone());
            Some(Preserved { removal: Removal::Edited.into(), removed_by: about.author, ..text })
        }
        (Key::Vote(_, user), Some(Value::Vote(old))) if old.choices != 0 => {
            let vote =
                Preserved { choices: old.choices, ..part(PreservedKind::Vote, user, old.at_ms, old.note.clone()) };
            polls::of_message(before, place)?.filter(|poll| !poll.anonymous).map(|_| vote)
        }
        (Key::Press(message, id), Some(Value::Press(old))) => {
            let notice = before.row::<PressResult>(Key::PressResult(message, id))?.unwrap_or_default().notice.clone();
            let press = part(PreservedKind::Press, UserId(old.user), old.at_ms, notice);
            Some(Preserved { press: Some(old.input.clone()), ..press })
        }
        (Key::Reactor(_, user), Some(Value::Reactor(old))) => {
            let kept = if let Some(Value::Reactor(new)) = &write.after { new.slots } else { 0 };
            let all = before.row::<Reactions>(Key::Reactions(place.0, place.1))?.unwrap_or_default();
            let lost = reactions::chosen(&all, &Reactor { slots: old.slots & !kept }).join(" ");
            (!lost.is_empty()).then(|| part(PreservedKind::Reaction, user, about.created_ms, lost))
        }
        (Key::Confirmed(_, user), Some(Value::Confirmed(old))) => {
            Some(part(PreservedKind::Confirmation, user, old.at_ms, String::new()))
        }
        _ => None,
    })
}
