//! Counts what expiry removes under each policy, and records that in the audit log. The counts are rows, so an interrupted run loses none.

use serde_json::json;

use super::policy::{CHANNELS, Chain, DIRECT, ZONES};
use super::row::{EarlyExpiry, Removals};
use super::{clock, scan};
use crate::audit::Act;
use crate::chat::{Context, Ruled};
use crate::ids::ChannelId;
use crate::keys::Key;
use crate::limits::EXPIRY_STEP_MS;
use crate::machine::has_fifth_rules;
use crate::sites::{Read, eviction};
use crate::view::{View, ViewExt};

fn update(ctx: &mut Context<'_>, channel: ChannelId, change: impl FnOnce(&mut Removals)) -> Read<()> {
    let (view, at_ms) = (&ctx.changes, clock::own_time_ms(&ctx.changes, ctx.now_ms)?);
    if !has_fifth_rules(view)? {
        return Ok(());
    }
    let chain = Chain::of(view, if eviction::has_started(view, channel.0)? { ZONES } else { channel.0 })?;
    let key = Key::Removals(chain.rule(at_ms));
    let mut row = Removals { periods: chain.at(at_ms), ..*view.row::<Removals>(key)?.unwrap_or_default() };
    change(&mut row);
    ctx.changes.put(key, row)
}

/// Counts expired messages, given the times when they were sent.
pub(super) fn count_expired(ctx: &mut Context<'_>, channel: ChannelId, sent_ms: &[u64]) -> Read<()> {
    let Some((&oldest_ms, &newest_ms)) = sent_ms.iter().min().zip(sent_ms.iter().max()) else { return Ok(()) };
    update(ctx, channel, |row| {
        row.oldest_ms = if row.messages == 0 { oldest_ms } else { row.oldest_ms.min(oldest_ms) };
        (row.messages, row.newest_ms) = (row.messages + sent_ms.len() as u64, row.newest_ms.max(newest_ms));
    })
}

pub(super) fn count_discarded(ctx: &mut Context<'_>, channel: ChannelId, count: u64) -> Read<()> {
    update(ctx, channel, |row| row.discarded += count)
}

/// Moves the counts of a policy into the audit log.
pub(super) fn report(ctx: &mut Context<'_>, target: u64) -> Read<()> {
    let Some(row) = ctx.changes.row::<Removals>(Key::Removals(target))? else { return Ok(()) };
    let policy = match target {
        CHANNELS => "channels".to_owned(),
        DIRECT => "direct".to_owned(),
        ZONES => "zones".to_owned(),
        id => id.to_string(),
    };
    let sent = |ms: u64| (row.messages > 0).then_some(ms);
    let after = Some(json!({
        "policy": policy, "periods": row.periods, "expired_messages": row.messages,
        "oldest_ms": sent(row.oldest_ms), "newest_ms": sent(row.newest_ms), "discarded_records": row.discarded,
    }));
    ctx.audit(Act { action: "retention.run", kind: "retention", target, before: None, after });
    ctx.changes.delete(Key::Removals(target))
}

/// The conversations with messages that expired early and are still within their period, unless an admin has acknowledged that. Clocks
/// differ slightly, so one step of the floors is tolerated.
pub fn early(view: &dyn View, now_ms: u64) -> Read<Vec<(ChannelId, EarlyExpiry)>> {
    let (mut found, at_ms) = (Vec::new(), clock::own_time_ms(view, now_ms)?);
    for row in scan::by_id::<EarlyExpiry>(view, |id| Key::EarlyExpiry(ChannelId(id))) {
        let (id, row) = row?;
        let cutoff_ms = Chain::of(view, id)?.at(at_ms).cutoff_ms(at_ms);
        found.extend((row.newest_ms > cutoff_ms + EXPIRY_STEP_MS).then_some((ChannelId(id), *row)));
    }
    Ok(found)
}

/// Ends the alarm about early expiry. The evidence stays.
pub(super) fn acknowledge(ctx: &mut Context<'_>) -> Ruled<()> {
    ctx.require_admin()?;
    let all: Vec<_> =
        scan::rows::<EarlyExpiry>(&ctx.changes, scan::kind_of(Key::EarlyExpiry(ChannelId(0)))).collect::<Read<_>>()?;
    let records: u64 = all.iter().map(|(_, row)| row.records).sum();
    let after = Some(json!({ "conversations": all.len(), "records": records }));
    ctx.audit(Act { action: "retention.acknowledge", kind: "settings", target: 0, before: None, after });
    all.into_iter().try_for_each(|(key, _)| Ok(ctx.changes.delete(key)?))
}
