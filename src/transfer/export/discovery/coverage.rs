//! How complete an export is. Where the state does not show since when something has been covered, the latest possible time is stated.

use std::collections::BTreeSet;

use holdfast_archive::model::Coverage;
use holdfast_core::compliance::discovery::DiscoveryTerms;
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::limits::DAY_MS;
use holdfast_core::retention::policy::Chain;
use holdfast_core::retention::row::Hold;
use holdfast_core::retention::{floor, holds, lineage};
use holdfast_core::rows::{Member, Reference};
use holdfast_core::sites::name::{Kind, Name};
use holdfast_core::sites::{self, Read, cells, extension, profile, retention, safe};
use holdfast_core::view::{View, ViewExt as _};

use super::selection::with_continued;

/// Since when every site at which people wrote has had a hold in its present form; `None` if one has not confirmed it.
fn known_since_ms(view: &dyn View, id: u64, hold: &Hold) -> Read<Option<u64>> {
    let Some(site) = sites::own(view)? else { return Ok(Some(holds::seen_ms(view, id)?.max(hold.changed_ms))) };
    let (mut since_ms, gone) = (hold.changed_ms, safe::gone(view, &site)?);
    for number in sites::numbers(site.known) {
        // A later site has had it before anyone could write there.
        if cells::get(view, &Name::global(Kind::Site, number.into()))?.newest_ms() > hold.changed_ms && number > 0 {
            continue;
        }
        let reported = profile::of(view, number)?.retention.unwrap_or_default().holds;
        match reported.iter().find(|(other, changed_ms, _)| (*other, *changed_ms) == (id, hold.changed_ms)) {
            _ if number == site.number => since_ms = since_ms.max(holds::seen_ms(view, id)?),
            Some((.., seen_ms)) => since_ms = since_ms.max(*seen_ms),
            None if gone & sites::bit(number) != 0 => {}
            None => return Ok(None),
        }
    }
    Ok(Some(since_ms))
}

/// Since when a hold has had a reason to cover all of a conversation.
fn whole_since_ms(view: &dyn View, channel: ChannelId, hold: &Hold) -> Read<Option<u64>> {
    let mut times = Vec::new();
    for id in with_continued(view, channel)?.into_iter().map(ChannelId) {
        times.extend(hold.channels.contains(&id.0).then_some(0));
        for user in hold.users.iter().copied().map(UserId) {
            times.extend(view.row::<Member>(Key::Member(id, user))?.map(|row| row.joined_ms));
            times.extend(view.row::<Reference>(Key::HeldMember(id, user))?.map(|row| row.id).filter(|ms| *ms > 0));
        }
    }
    Ok(times.into_iter().min())
}

/// Until when covered messages may be missing: after a restore or a rollback, and from an archive, which version 0.3 did not cover.
fn last_gap_ms(view: &dyn View, channel: ChannelId) -> Read<u64> {
    let restored_ms = match holdfast_core::retention::state(view)?.unwrap_or_default().restored_ms {
        0 => view.row::<Reference>(Key::LastRestore)?.map_or(0, |row| sites::unix_ms(row.id)),
        at_ms => at_ms,
    };
    let is_archive = !lineage::of(view, channel)?.continues.is_empty();
    Ok(restored_ms.max(if is_archive { floor::of(view, channel)?.before_ms } else { 0 }))
}

pub(super) fn of(view: &dyn View, channel: ChannelId, terms: &DiscoveryTerms, now_ms: u64) -> Read<Coverage> {
    let mut held = Vec::new();
    for (id, hold) in holds::active(view)? {
        let has_end = hold.until_ms == 0 || terms.until_ms.is_some_and(|until_ms| until_ms <= hold.until_ms);
        if let Some(whole_ms) = whole_since_ms(view, channel, &hold)?.filter(|_| has_end) {
            let from_ms = if hold.from_ms > terms.from_ms.unwrap_or(0) { hold.from_ms } else { 0 };
            held.extend(known_since_ms(view, id, &hold)?.map(|known_ms| known_ms.max(whole_ms).max(from_ms)));
        }
    }
    let (chain, held_since_ms) = (Chain::of(view, channel.0)?, held.into_iter().min());
    let periods = chain.at(now_ms);
    let preserved_ms = chain.changed_ms().max(now_ms.saturating_sub(u64::from(periods.preserve_days) * DAY_MS));
    let preserved_ms = (periods.preserve_days > 0 && retention::sites_behind(view)?.is_empty()).then_some(preserved_ms);
    let complete_from_ms = held_since_ms.into_iter().chain(preserved_ms).min();
    let gap_ms = last_gap_ms(view, channel)?.min(now_ms);
    Ok(Coverage {
        channel: channel.to_string(),
        delete_after_days: periods.delete_after_days,
        preserve_days: periods.preserve_days,
        held_since_ms,
        expired_before_ms: None,
        complete_from_ms: complete_from_ms.map(|ms| ms.max(gap_ms)),
    })
}

/// The names of the sites whose evidence may not have reached this one.
pub(super) fn sites_with_gaps(view: &dyn View) -> Read<BTreeSet<String>> {
    let (Some(own), mut names) = (sites::own(view)?, BTreeSet::new()) else { return Ok(BTreeSet::new()) };
    let (gone, is_ready) = (safe::gone(view, &own)?, extension::fills::request(view, &own)?.is_some());
    for site in sites::all(view)?.into_iter().filter(|site| site.number != own.number) {
        let is_sending = is_ready && !own.is_branch(own.number) && extension::fills::is_supported(view, site.number)?;
        names.extend((!is_sending || gone & sites::bit(site.number) != 0).then_some(site.name));
    }
    Ok(names)
}
