//! What a change of a policy, or the release of a hold, would remove: by itself, or together with the other pending requests if
//! that is more.

use holdfast_core::compliance::approvals;
use holdfast_core::compliance::row::ApprovalState;
use holdfast_core::compliance::terms::Terms;
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::limits::{DAY_MS, RETENTION_NOTICE_DAYS};
use holdfast_core::retention::commands::PolicyChange;
use holdfast_core::retention::coverage::Coverage;
use holdfast_core::retention::row::{Hold, Preserved};
use holdfast_core::retention::{jobs, policy, scan};
use holdfast_core::rows::{Channel, Files};
use holdfast_core::sites::{Read, eviction};
use holdfast_core::view::{Changes, Direction, View, ViewExt};
use serde::Serialize;
use utoipa::ToSchema;

/// What would expire at this site when a change takes effect, beyond what expires anyway.
#[derive(Debug, Default, Serialize, ToSchema)]
pub struct PolicyPreview {
    /// Whether it shortens a period, and so needs an approval.
    shorter: bool,
    /// When it would take effect if it were approved now, in Unix milliseconds.
    from_ms: u64,
    /// Messages and replies, without deleted ones.
    messages: u64,
    /// Their files.
    files: u64,
    /// The size of those.
    bytes: u64,
    /// The conversations that they are in.
    conversations: u64,
    /// The preserved evidence that would be discarded.
    preserved: DiscardPreview,
}

/// The preserved evidence at this site that a change would discard. It has left the chat, so there is no other copy.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, ToSchema)]
pub struct DiscardPreview {
    /// Versions of messages, and other records such as votes and joins.
    records: u64,
    /// Their files.
    files: u64,
    /// The size of those.
    bytes: u64,
    /// The conversations that they are from.
    conversations: u64,
}

/// The state if the other pending requests are approved too. `None` if there are none beside that about `own`.
fn with_requests(view: &dyn View, own: Key, now_ms: u64) -> Read<Option<Changes<'_>>> {
    let (mut changed, mut has_any) = (Changes::new(view), false);
    changed.scan_own_writes();
    for request in approvals::latest(view)?.iter().filter(|row| row.state_at(now_ms) == ApprovalState::Pending) {
        match request.terms {
            Some(Terms::Retention(ref change)) if Key::Policy(change.target) != own => {
                changed.put(Key::Policy(change.target), policy::immediate(change, now_ms))?;
            }
            Some(Terms::HoldRelease(id)) if Key::Hold(id) != own => {
                let hold = view.row::<Hold>(Key::Hold(id))?.unwrap_or_default();
                changed.put(Key::Hold(id), Hold { released: true, ..(*hold).clone() })?;
            }
            _ => continue,
        }
        has_any = true;
    }
    Ok(has_any.then_some(changed))
}

impl DiscardPreview {
    /// What the release of a hold would discard.
    ///
    /// # Errors
    /// A failing state.
    pub fn of_release(view: &dyn View, hold: (u64, Hold), now_ms: u64) -> Read<Self> {
        let requested = with_requests(view, Key::Hold(hold.0), now_ms)?;
        let together = requested.map(|view| Self::of_release_alone(&view, hold.clone(), now_ms)).transpose()?;
        Ok(Self::of_release_alone(view, hold, now_ms)?.max(together.unwrap_or_default()))
    }

    fn of_release_alone(view: &dyn View, (id, hold): (u64, Hold), now_ms: u64) -> Read<Self> {
        let mut changed = Changes::new(view);
        changed.scan_own_writes();
        changed.put(Key::Hold(id), Hold { released: true, ..hold })?;
        // By the end of the notice period, every pending period has begun.
        Self::between(view, &changed, now_ms + u64::from(RETENTION_NOTICE_DAYS) * DAY_MS)
    }

    /// Counts what is covered at a time in one state, and not in the other.
    fn between(old: &dyn View, new: &dyn View, at_ms: u64) -> Read<Self> {
        let (mut preview, mut next) = (Self::default(), Some(0));
        while let Some(first) = next
            && let Some((Key::Preserved(channel, _), _)) = old
                .scan(
                    Key::Preserved(ChannelId(first), 0)..=Key::Preserved(ChannelId(u64::MAX), u64::MAX),
                    Direction::Up,
                    1,
                )?
                .pop()
        {
            let (before, after) = (Coverage::at(old, channel, at_ms)?, Coverage::at(new, channel, at_ms)?);
            let records = preview.records;
            for found in
                scan::by_id::<Preserved>(old, |slot| Key::Preserved(channel, slot)).take_while(|_| before != after)
            {
                let row = found?.1;
                if before.covers(&row) && !after.covers(&row) {
                    (preview.records, preview.files) = (preview.records + 1, preview.files + row.files.len() as u64);
                    preview.bytes += row.files.iter().map(|file| file.bytes).sum::<u64>();
                }
            }
            preview.conversations += u64::from(preview.records > records);
            next = channel.0.checked_add(1);
        }
        Ok(preview)
    }
}

impl PolicyPreview {
    /// Reads all messages of the affected conversations.
    ///
    /// # Errors
    /// A failing state.
    pub fn of(view: &dyn View, change: &PolicyChange, now_ms: u64) -> Read<Self> {
        let alone = Self::alone(view, change, now_ms)?;
        let Some(requested) = with_requests(view, Key::Policy(change.target), now_ms)?.filter(|_| alone.shorter) else {
            return Ok(alone);
        };
        let (together, from_ms) = (Self::alone(&requested, change, now_ms)?, alone.from_ms);
        let preserved = alone.preserved.max(together.preserved);
        Ok(Self {
            shorter: true,
            from_ms,
            preserved,
            ..if together.messages > alone.messages { together } else { alone }
        })
    }

    fn alone(view: &dyn View, change: &PolicyChange, now_ms: u64) -> Read<Self> {
        let shorter = policy::is_shorter(view, change, now_ms)?;
        let from_ms = now_ms + if shorter { u64::from(RETENTION_NOTICE_DAYS) * DAY_MS } else { 0 };
        let (mut preview, mut changed) = (Self { shorter, from_ms, ..Self::default() }, Changes::new(view));
        changed.put(Key::Policy(change.target), policy::immediate(change, now_ms))?;
        let (mut current, chain) = (Changes::new(view), policy::Chain::of(view, change.target)?);
        if shorter {
            // A pending change of the same target is replaced, so what it would remove counts too.
            if chain.next_change_ms(now_ms).is_some() {
                let present = PolicyChange { periods: Some(chain.at(now_ms)), ..*change };
                current.put(Key::Policy(change.target), policy::immediate(&present, now_ms))?;
            }
            preview.preserved = DiscardPreview::between(&current, &changed, from_ms)?;
        }
        if change.target == policy::ZONES && shorter {
            for scope in eviction::outside_zone(view)? {
                preview.count(view, ChannelId(scope), &(0..u64::MAX))?;
            }
        }
        for found in scan::by_id::<Channel>(view, |id| Key::Channel(ChannelId(id))) {
            let channel = ChannelId(found?.0);
            // The pending changes of other targets have begun by then.
            let old = policy::of_channel(&current, channel, from_ms)?.cutoff_ms(from_ms);
            let new = policy::of_channel(&changed, channel, from_ms)?.cutoff_ms(from_ms);
            if new > old {
                preview.count(view, channel, &(old..new))?;
            }
        }
        Ok(preview)
    }

    fn count(&mut self, view: &dyn View, channel: ChannelId, times: &std::ops::Range<u64>) -> Read<()> {
        let before = self.messages;
        scan::messages(view, channel, |(stream, seq), row| {
            if row.deleted_ms == 0 && times.contains(&jobs::sent_ms(row, self.from_ms)) {
                self.messages += 1;
                for file in view.row::<Files>(Key::Files(stream, seq))?.iter().flat_map(|row| &row.files) {
                    (self.files, self.bytes) = (self.files + 1, self.bytes + file.bytes);
                }
            }
            Read::Ok(())
        })?;
        self.conversations += u64::from(self.messages > before);
        Ok(())
    }
}
