//! Decides the next step from the state alone, so the job continues after a restart, a failover or a restore.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use super::commands::{Action, Appearance, ClearMessages, Conclude, ErasureTerms};
use super::progress::{ErasureProgress, ErasureScan};
use super::row::Erased;
use super::{account, evidence, is_erased, messages, progress_of, remove_row, scan_position};
use crate::chat::{Context, Ruled};
use crate::command::Command;
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits::{ERASURE_BATCH_MAX, ERASURE_SCAN_ROWS};
use crate::refusal::at_most;
use crate::retention::{self, floor, scan};
use crate::rows::{Place, Value};
use crate::sites::{self, Read};
use crate::view::{Direction, View};

/// One key of each kind that a round reads, in order.
const SCANNED: [Key; 7] = [
    Key::Member(ChannelId(0), UserId(0)),
    Key::Message(ChannelId(0), 0),
    Key::Reactions(ChannelId(0), 0),
    Key::Extras(ChannelId(0), 0),
    Key::Transcript(ChannelId(0), 0),
    Key::Addition(ChannelId(0), 0),
    Key::Preserved(ChannelId(0), 0),
];

fn tasks(view: &dyn View) -> Read<Vec<Place>> {
    let rows = view.scan(scan::kind_of(Key::ErasureTask(0, 0)), Direction::Up, ERASURE_BATCH_MAX)?;
    let place = |(key, _)| if let Key::ErasureTask(channel, seq) = key { Some(Place { channel, seq }) } else { None };
    Ok(rows.into_iter().filter_map(place).collect())
}

/// Whether something waits to be removed. Unlike [`next_step`], it does not read every erasure.
pub fn is_busy(view: &dyn View) -> Read<bool> {
    let position = scan_position(view)?;
    Ok(position.rounds < position.wanted || !tasks(view)?.is_empty())
}

/// The command that the system should log next. Each is bounded and can be repeated.
pub fn next_step(view: &dyn View, now_ms: u64) -> Read<Option<Command>> {
    if sites::own(view)?.is_some_and(|site| site.catching_up || site.indexing) {
        return Ok(None);
    }
    let (tasks, position) = (tasks(view)?, scan_position(view)?);
    let action = if let Some(task) = tasks.iter().find(|task| task.seq == 0) {
        Some(Action::ClearAccount(ErasureTerms {
            user: task.channel,
            delete_messages: super::deletes_messages(view, UserId(task.channel))?,
        }))
    } else if !tasks.is_empty() {
        let mut batch = Batch::new(view);
        for key in tasks.iter().map(|task| Key::Message(ChannelId(task.channel), task.seq)) {
            view.get(&key)?.map_or(Ok(()), |value| batch.examine(key, &value))?;
        }
        Some(Action::ClearMessages(ClearMessages { places: tasks, ..batch.command }))
    } else if position.rounds < position.wanted {
        Some(Action::ClearMessages(Batch::new(view).scan(position)?))
    } else {
        review(view, now_ms)?
    };
    Ok(action.map(Command::from))
}

/// Looks for an erasure that has not started, and for those that can be concluded.
fn review(view: &dyn View, now_ms: u64) -> Read<Option<Action>> {
    let mut users = Vec::new();
    for found in scan::by_id::<Erased>(view, |id| Key::Erased(UserId(id))) {
        let (id, order) = found?;
        let progress = progress_of(view, UserId(id))?;
        if !progress.has_started(&order) {
            return Ok(Some(Action::ClearAccount(ErasureTerms { user: id, delete_messages: order.messages })));
        }
        users.extend((concluded(view, UserId(id), now_ms)? != progress).then_some(id));
        if users.len() == ERASURE_BATCH_MAX {
            break;
        }
    }
    Ok((!users.is_empty()).then_some(Action::Conclude(Conclude { users })))
}

fn concluded(view: &dyn View, user: UserId, now_ms: u64) -> Read<ErasureProgress> {
    let mut progress = progress_of(view, user)?;
    if !(1..=scan_position(view)?.rounds).contains(&progress.round) {
        return Ok(progress);
    }
    if progress.finished_ms == 0 {
        progress.finished_ms = now_ms;
    }
    if let Some(identity) = &progress.identity
        && retention::clock::pause(view, now_ms)?.is_none()
        && !evidence::retained(view, user, &identity.channels, now_ms)?.is_any()
    {
        progress.identity = None;
    }
    Ok(progress)
}

pub(super) fn conclude(ctx: &mut Context<'_>, command: &Conclude) -> Ruled<()> {
    at_most(command.users.len(), ERASURE_BATCH_MAX, "users")?;
    for user in command.users.iter().copied().map(UserId) {
        let progress = concluded(&ctx.changes, user, ctx.now_ms)?;
        if progress != progress_of(&ctx.changes, user)? {
            account::remove_conflicts(ctx, user, progress.deletes_messages)?;
            ctx.changes.put(Key::ErasureProgress(user), progress)?;
            retention::note_removal(ctx)?;
        }
    }
    Ok(())
}

struct Batch<'a> {
    view: &'a dyn View,
    command: ClearMessages,
    /// The progress of the people met so far; `None` for those who are not erased.
    people: BTreeMap<u64, Option<ErasureProgress>>,
}

impl<'a> Batch<'a> {
    fn new(view: &'a dyn View) -> Self {
        Self { view, command: ClearMessages::default(), people: BTreeMap::new() }
    }

    fn scan(mut self, position: ErasureScan) -> Read<ClearMessages> {
        let (view, after) = (self.view, Key::decode(&position.after).unwrap_or(Key::FIRST));
        let ranges = SCANNED.into_iter().map(scan::kind_of).filter(|range| *range.end() > after);
        let rows = ranges.flat_map(|range| scan::values(view, after.max(*range.start())..=*range.end()));
        for (count, found) in (1..).zip(rows.filter(|found| !matches!(found, Ok((key, _)) if *key == after))) {
            let (key, value) = found?;
            self.examine(key, &value)?;
            if count == ERASURE_SCAN_ROWS
                || self.command.places.len() + self.command.appearances.len() >= ERASURE_BATCH_MAX
            {
                self.command.reached = key.encode().to_vec().into();
                break;
            }
        }
        Ok(ClearMessages { scan: Some(position), ..self.command })
    }

    fn examine(&mut self, key: Key, value: &Value) -> Read<()> {
        let (stream, seq) = match (key, value) {
            (Key::Member(channel, user), _) => return self.meet(user.0, channel).map(drop),
            (Key::Preserved(channel, _), Value::Preserved(row)) => {
                let forwarded = row.extras.iter().filter_map(|extras| Some(extras.forwarded?.sender));
                let entries = row.transcript.iter().flat_map(|all| &all.entries).map(|entry| entry.sender);
                let mut people = forwarded.chain(entries).chain([row.author, row.removed_by]);
                return people.try_for_each(|user| self.meet(user, channel).map(drop));
            }
            (Key::Message(stream, seq), Value::Message(row)) => {
                if !self.meet(row.sender, stream)? {
                    return Ok(());
                }
                (stream, seq)
            }
            (Key::Extras(stream, seq), Value::Extras(row)) if row.forwarded.is_some() || row.automatic.is_some() => {
                row.forwarded.map(|from| self.meet(from.sender, stream)).transpose()?;
                (stream, seq)
            }
            (Key::Transcript(stream, seq), Value::Transcript(row)) => {
                row.entries.iter().try_for_each(|entry| self.meet(entry.sender, stream).map(drop))?;
                (stream, seq)
            }
            (Key::Reactions(stream, seq) | Key::Addition(stream, seq), _) => (stream, seq),
            _ => return Ok(()),
        };
        let place = Place { channel: stream.0, seq };
        if !self.command.places.contains(&place) && messages::needs_clearing(self.view, (stream, seq))? {
            self.command.places.push(place);
        }
        Ok(())
    }

    /// Notes that a stream refers to a person. Returns whether the person is erased.
    fn meet(&mut self, user: u64, stream: ChannelId) -> Read<bool> {
        let known = match self.people.entry(user) {
            Entry::Occupied(entry) => entry.into_mut(),
            Entry::Vacant(entry) => entry
                .insert(is_erased(self.view, UserId(user))?.then(|| progress_of(self.view, UserId(user))).transpose()?),
        };
        let Some(progress) = known else { return Ok(false) };
        let channel = floor::channel_of(self.view, stream)?.0;
        self.command.appearances.extend(progress.add_channel(channel).then_some(Appearance { user, channel }));
        Ok(true)
    }
}

pub(super) fn clear_messages(ctx: &mut Context<'_>, command: &ClearMessages) -> Ruled<()> {
    at_most(command.places.len(), ERASURE_BATCH_MAX, "messages")?;
    ctx.changes.scan_own_writes();
    for place in &command.places {
        messages::clear(ctx, (ChannelId(place.channel), place.seq))?;
        remove_row(ctx, Key::ErasureTask(place.channel, place.seq))?;
    }
    for &Appearance { user, channel } in &command.appearances {
        let mut progress = progress_of(&ctx.changes, UserId(user))?;
        if progress.add_channel(channel) {
            ctx.changes.put(Key::ErasureProgress(UserId(user)), progress)?;
        }
    }
    let position = scan_position(&ctx.changes)?;
    if command.scan.as_ref() == Some(&position) {
        let (rounds, after) =
            (position.rounds + u64::from(command.reached.is_empty()), command.reached.to_vec().into());
        ctx.changes.put(Key::ErasureScan, ErasureScan { rounds, after, ..position })?;
    }
    Ok(())
}
