//! Webhooks: addresses by which programs write into one channel.
//!
//! - Whoever manages a channel manages its webhooks. Nobody else learns that they are there.
//! - A webhook is no person: it is in no list of people or members, reads nothing, and writes in its channel and nowhere else. What it
//!   wrote has it as its sender, so its row stays when it ends.
//! - Only the hash of its token is stored. A webhook without one is ended.
//! - Of two changes on both sides of a fork, the later one stays.

pub(crate) mod commands;
pub(crate) mod events;
pub(crate) mod row;

use std::sync::Arc;

use super::{Context, Reply, Ruled, pictures, slash};
use crate::access::{self, Stream, channel};
use crate::audit::{self, Act};
use crate::command::{CreateWebhook, SendMessage, UpdateWebhook};
use crate::event::{self, Event};
use crate::ids::{ChannelId, UserId, WebhookId};
use crate::keys::{Key, LookupHash};
use crate::limits;
use crate::refusal::{RefusalCode, RuleError};
use crate::rows::{self, ChannelKind};
use crate::view::{Direction, View, ViewError, ViewExt};

/// Makes a webhook.
pub(crate) fn create(ctx: &mut Context<'_>, command: &CreateWebhook) -> Ruled<Reply> {
    let id = ChannelId(command.channel);
    let row = managed(ctx, id)?;
    super::apps::require_unmanaged(ctx, ctx.actor.user)?;
    if row.kind() == ChannelKind::Direct {
        return Err(RefusalCode::WrongChannelKind.into());
    }
    if row.archived {
        return Err(RefusalCode::ChannelArchived.into());
    }
    has_room(ctx, id)?;
    let own = WebhookId(ctx.id);
    claim(ctx, own, &command.token_hash)?;
    let row = rows::Webhook {
        id: own.0,
        channel: id.0,
        name: command.name.clone(),
        token_hash: command.token_hash.clone(),
        creator: ctx.actor.user,
        created_ms: ctx.now_ms,
        changed_ms: ctx.now_ms,
    };
    let (view, after) = (event::Webhook::of(&row, None), Some(audit::webhook(&row)));
    ctx.changes.put(Key::ChannelWebhook(id, own), rows::Reference { id: own.0 })?;
    ctx.changes.put(Key::Webhook(own), row)?;
    ctx.audit(Act { action: "webhook.create", kind: "webhook", target: own.0, before: None, after });
    Ok(Reply::Webhook(view))
}

/// Renames a webhook, gives it another address, or ends it.
pub(crate) fn update(ctx: &mut Context<'_>, command: &UpdateWebhook) -> Ruled<Reply> {
    let id = WebhookId(command.webhook);
    let row = ctx.changes.row::<rows::Webhook>(Key::Webhook(id))?.ok_or(RefusalCode::WebhookNotFound)?;
    let channel = ChannelId(row.channel);
    managed(ctx, channel).map_err(|error| match error {
        RuleError::Refused(_) => RefusalCode::WebhookNotFound.into(),
        error @ RuleError::View(_) => error,
    })?;
    super::apps::require_unmanaged(ctx, ctx.actor.user)?;
    if ctx.late_ms > 0 && row.changed_ms > ctx.now_ms {
        return Ok(Reply::Webhook(shown(&ctx.changes, &row)?));
    }
    let mut new = (*row).clone();
    new.name = command.name.clone().unwrap_or(new.name);
    new.changed_ms = ctx.now_ms;
    if let Some(token) = &command.token_hash {
        if !token.is_empty() {
            if row.token_hash.is_empty() {
                has_room(ctx, channel)?;
            }
            claim(ctx, id, token)?;
            if ctx.has_third_rules()? {
                new.creator = ctx.actor.user;
                ctx.changes.put(Key::ChannelWebhook(channel, id), rows::Reference { id: id.0 })?;
            }
        }
        if let Ok(old) = LookupHash::try_from(row.token_hash.as_ref()) {
            ctx.changes.delete(Key::WebhookToken(old))?;
        }
        new.token_hash.clone_from(token);
    }
    let view = shown(&ctx.changes, &new)?;
    if row.name != new.name {
        let user = event::User::of_webhook(&new, pictures::name(&ctx.changes, id.0)?);
        ctx.events.push(Event::WebhookUpdated { channel_id: channel, user });
    }
    let action = match &command.token_hash {
        None => "webhook.update",
        Some(token) if token.is_empty() => "webhook.end",
        Some(_) => "webhook.new_address",
    };
    let (before, after) = (Some(audit::webhook(&row)), Some(audit::webhook(&new)));
    ctx.changes.put(Key::Webhook(id), new)?;
    ctx.audit(Act { action, kind: "webhook", target: id.0, before, after });
    Ok(Reply::Webhook(view))
}

/// Ends the webhooks that a user has made or changed since a time.
pub(super) fn end_since(ctx: &mut Context<'_>, user: UserId, since_ms: u64) -> Ruled<()> {
    let all = Key::Webhook(WebhookId(0))..=Key::Webhook(WebhookId(u64::MAX));
    for (key, row) in ctx.changes.rows::<rows::Webhook>(all, Direction::Up, usize::MAX)? {
        let is_theirs = row.creator == user.0 && row.created_ms.max(row.changed_ms) >= since_ms;
        let Some(token) = LookupHash::try_from(row.token_hash.as_ref()).ok().filter(|_| is_theirs) else { continue };
        let new = rows::Webhook { token_hash: bytes::Bytes::new(), changed_ms: ctx.now_ms, ..(*row).clone() };
        let (before, after) = (Some(audit::webhook(&row)), Some(audit::webhook(&new)));
        ctx.changes.delete(Key::WebhookToken(token))?;
        ctx.changes.put(key, new)?;
        ctx.audit(Act { action: "webhook.end", kind: "webhook", target: row.id, before, after });
    }
    Ok(())
}

/// The channel, when the actor may manage it.
fn managed(ctx: &Context<'_>, id: ChannelId) -> Ruled<Arc<rows::Channel>> {
    let row = channel(&ctx.changes, id)?;
    ctx.acting_seat(&row)?.manage()?;
    Ok(row)
}

/// Takes a token for a webhook. One that another webhook has would take over its address.
fn claim(ctx: &mut Context<'_>, id: WebhookId, token: &[u8]) -> Ruled<()> {
    let key = Key::WebhookToken(token.try_into().map_err(|_| RefusalCode::InvalidCommand)?);
    if ctx.changes.get(&key)?.is_some() {
        return Err(RefusalCode::InvalidCommand.into());
    }
    Ok(ctx.changes.put(key, rows::Reference { id: id.0 })?)
}

fn has_room(ctx: &mut Context<'_>, channel: ChannelId) -> Ruled<()> {
    let all = of_channel(&ctx.changes, channel)?;
    if ctx.has_third_rules()? {
        // The rows of ended ones stay, as senders of their messages; only the list forgets them.
        for old in all.iter().rev().filter(|row| row.token_hash.is_empty()).skip(limits::ENDED_WEBHOOKS_PER_CHANNEL_MAX)
        {
            ctx.changes.delete(Key::ChannelWebhook(channel, WebhookId(old.id)))?;
        }
    }
    if all.iter().filter(|row| !row.token_hash.is_empty()).count() >= limits::WEBHOOKS_PER_CHANNEL_MAX {
        return Err(RefusalCode::TooManyWebhooks.into());
    }
    Ok(())
}

/// The webhooks of a channel, also those that are ended, the oldest first.
///
/// # Errors
/// A failing state.
pub fn of_channel(view: &(impl View + ?Sized), channel: ChannelId) -> Result<Vec<Arc<rows::Webhook>>, ViewError> {
    let all = Key::ChannelWebhook(channel, WebhookId(0))..=Key::ChannelWebhook(channel, WebhookId(u64::MAX));
    let mut found = Vec::new();
    for (_, row) in view.rows::<rows::Reference>(all, Direction::Up, usize::MAX)? {
        found.extend(view.row::<rows::Webhook>(Key::Webhook(WebhookId(row.id)))?);
    }
    Ok(found)
}

/// A webhook as clients see it. When it last wrote is known by its latest messages, which are remembered anyway.
///
/// # Errors
/// A failing state.
pub fn shown(view: &(impl View + ?Sized), row: &rows::Webhook) -> Result<event::Webhook, ViewError> {
    let own = UserId(row.id);
    let sent = Key::Sent(own, 0)..=Key::Sent(own, limits::SENT_RING - 1);
    let sent = view.rows::<rows::Sent>(sent, Direction::Up, usize::from(limits::SENT_RING))?;
    let last = match sent.iter().max_by_key(|(_, sent)| sent.number) {
        Some((_, sent)) => view.row::<rows::Message>(Key::Message(ChannelId(sent.channel), sent.seq))?,
        None => None,
    };
    let paused = !row.token_hash.is_empty() && !super::sponsors::has_access(view, row.creator, ChannelId(row.channel))?;
    Ok(event::Webhook { paused, ..event::Webhook::of(row, last.map(|message| message.created_ms)) })
}

/// The webhook that has this token.
///
/// # Errors
/// A failing state.
pub fn by_token(view: &(impl View + ?Sized), token: LookupHash) -> Result<Option<Arc<rows::Webhook>>, ViewError> {
    let Some(found) = view.row::<rows::Reference>(Key::WebhookToken(token))? else { return Ok(None) };
    let Some(row) = view.row::<rows::Webhook>(Key::Webhook(WebhookId(found.id)))? else { return Ok(None) };
    Ok(super::sponsors::has_access(view, row.creator, ChannelId(row.channel))?.then_some(row))
}

/// Whether what has no account may send this: a webhook writes texts in its own channel, also where only managers do.
pub(super) fn check_send(view: &(impl View + ?Sized), sender: UserId, command: &SendMessage) -> Ruled<Stream> {
    let Some(row) = view.row::<rows::Webhook>(Key::Webhook(WebhookId(sender.0)))? else {
        return slash::check_send(view, sender, command);
    };
    if row.token_hash.is_empty() || row.channel != command.channel || !command.files.is_empty() {
        return Err(RefusalCode::Forbidden.into());
    }
    let stream = access::stream(view, ChannelId(row.channel))?;
    if stream.channel.archived { Err(RefusalCode::ChannelArchived.into()) } else { Ok(stream) }
}
