//! The change feed: the events that this installation applies, kept for archives and other systems.
//!
//! - The rule that causes an event also records it, so it is on every node before its change is acknowledged.
//! - A new plain message is only named. Its first text is copied when it is first edited or deleted.
//! - Events are stored as API JSON, which may grow in any version. Their rows are therefore not part of the state hash, and no other row
//!   may depend on them.

pub mod read;
mod record;
pub mod row;
#[cfg(any(test, feature = "test-support"))]
pub mod samples;

use std::sync::Arc;

pub(crate) use record::record;
use row::{Action, Cursor, Feed, FeedCommand, FeedRow, FeedSettings, Push, Trim};
use serde_json::{Value, json};

use crate::audit::Act;
use crate::broker::Broker;
use crate::chat::{Context, Reply, Ruled, settings};
use crate::ids::ChannelId;
use crate::keys::Key;
use crate::limits::{FEED_KEEP_DAYS, FEED_TRIM_EVENTS};
use crate::refusal::RefusalCode;
use crate::rows::Role;
use crate::view::{Direction, View, ViewError, ViewExt};

/// The feed, or its defaults.
pub fn state(view: &dyn View) -> Result<Arc<Feed>, ViewError> {
    Ok(view.row(Key::Feed)?.unwrap_or_else(|| {
        let stream = "holdfast-feed".to_owned();
        let settings = FeedSettings { version: 1, keep_days: FEED_KEEP_DAYS, stream, ..FeedSettings::default() };
        Arc::new(Feed { settings, ..Feed::default() })
    }))
}

/// Whether the feed of this or any other site includes private conversations.
pub fn archives_private(view: &dyn View) -> Result<bool, ViewError> {
    Ok(state(view)?.settings.private || crate::sites::profile::of_peers(view)?.iter().any(|site| site.archives_private))
}

fn rows(view: &dyn View, first: u64, last: u64, limit: usize) -> Result<Vec<(u64, Arc<FeedRow>)>, ViewError> {
    let found = view.rows(Key::FeedRow(0, first)..=Key::FeedRow(0, last.max(first)), Direction::Up, limit)?;
    Ok(found.into_iter().map(|(key, row)| (key.rank() as u64, row)).collect())
}

/// When the oldest stored event happened, in Unix milliseconds.
pub(crate) fn oldest_ms(view: &dyn View) -> Result<Option<u64>, ViewError> {
    Ok(rows(view, 0, u64::MAX, 1)?.first().map(|(_, row)| row.at_ms))
}

/// The next events to remove, from a log index on.
pub fn expired(view: &dyn View, first: u64, now_ms: u64) -> Result<Option<Trim>, ViewError> {
    let (feed, mut events, mut last) = (state(view)?, 0, None);
    let before_ms = now_ms.saturating_sub(u64::from(feed.settings.keep_days) * 86_400_000);
    for (index, row) in rows(view, first, u64::MAX, FEED_TRIM_EVENTS)? {
        if events >= FEED_TRIM_EVENTS || index > feed.trimmed && row.at_ms >= before_ms {
            break;
        }
        (events, last) = (events + row.items.len(), Some(index));
    }
    Ok(last.map(|last| Trim { first, last }))
}

pub(crate) fn run(ctx: &mut Context<'_>, command: &FeedCommand) -> Ruled<Reply> {
    let (mut feed, is_system) = ((*state(&ctx.changes)?).clone(), ctx.actor.is_system());
    let is_owner = !is_system && ctx.acting_role()? == Role::Owner;
    match command.action.as_ref().ok_or(RefusalCode::InvalidCommand)? {
        Action::Update(new) if is_owner => update(ctx, &mut feed, new)?,
        Action::SetToken(hash) if is_owner => {
            feed.token_hash.clone_from(hash);
            let after = Some(json!({ "revoked": hash.is_empty() }));
            ctx.audit(Act { action: "feed.token", kind: "settings", target: 0, before: None, after });
        }
        Action::NotePush(push) if is_system && push.version == feed.settings.version => feed.push.clone_from(push),
        Action::Trim(range) if is_system => {
            trim(ctx, *range)?;
            feed.trimmed = feed.trimmed.max(range.last);
        }
        _ => return Err(RefusalCode::Forbidden.into()),
    }
    ctx.changes.put(Key::Feed, feed)?;
    Ok(Reply::Done)
}

fn audited(FeedSettings { version: _, on, private, keep_days, broker, stream }: &FeedSettings) -> Value {
    let broker = broker.as_ref().map(Broker::audited);
    json!({ "on": on, "private": private, "keep_days": keep_days, "broker": broker, "stream": stream })
}

fn update(ctx: &mut Context<'_>, feed: &mut Feed, new: &FeedSettings) -> Ruled<()> {
    if new.version != feed.settings.version {
        return Err(RefusalCode::StaleVersion.into());
    }
    let new = FeedSettings { version: new.version + 1, private: new.on && new.private, ..new.clone() };
    let old = std::mem::replace(&mut feed.settings, new.clone());
    if old.on != new.on {
        feed.trimmed = ctx.index;
    }
    if old.private != new.private {
        feed.private_since = ctx.index;
        settings::announce(ctx)?;
    }
    let is_same_target = match (&old.broker, &new.broker) {
        (Some(before), Some(after)) => before.is_same_as(after) && old.stream == new.stream,
        (before, after) => before == after,
    };
    let continues = is_same_target && feed.push.cursor.index > 0;
    let cursor = if continues { feed.push.cursor } else { Cursor::start(feed) };
    feed.push = Push { version: new.version, cursor, error: String::new() };
    let (before, after) = (Some(audited(&old)), Some(audited(&new)));
    ctx.audit(Act { action: "feed.update", kind: "settings", target: 0, before, after });
    Ok(())
}

fn trim(ctx: &mut Context<'_>, Trim { first, last }: Trim) -> Result<(), ViewError> {
    for (index, row) in rows(&ctx.changes, first, last, usize::MAX)? {
        for (place, item) in (0..).zip(&row.items).filter(|(_, item)| item.stored) {
            ctx.changes.delete(Key::FeedEvent(index, place))?;
            if item.seq > 0 {
                ctx.changes.delete(Key::FeedOriginal(ChannelId(item.channel), item.seq))?;
            }
        }
        ctx.changes.delete(Key::FeedRow(0, index))?;
    }
    Ok(())
}
