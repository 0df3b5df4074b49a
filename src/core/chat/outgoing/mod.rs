//! Outgoing webhooks: what happens in some channels is posted to an address. And where this server may post anything.
//!
//! - Administrators make them. Whoever says where the messages of a channel go, or by what they are signed, has to manage all channels that
//!   the webhook hears: nobody reads a private channel by sending it elsewhere. Switching off and ending are every administrator's.
//! - Secrets, and what stands behind the host of an address, are in no audit record.
//! - Of two changes on both sides of a fork, the later one stays.

pub(crate) mod commands;
pub(crate) mod events;
pub(crate) mod row;

use std::collections::BTreeSet;
use std::sync::Arc;

use super::{Context, Reply, Ruled};
use crate::access::channel;
use crate::audit::{self, Act};
use crate::command::{SetOutgoing, UpdateAddressRules};
use crate::ids::{ChannelId, WebhookId};
use crate::keys::Key;
use crate::limits;
use crate::refusal::{Current, Refusal, RefusalCode};
use crate::rows::{self, ChannelKind, Secret};
use crate::view::{Direction, View, ViewError, ViewExt};

/// What everybody may know of an address: without what is behind the host, and without a name and password before it.
#[must_use]
pub fn origin(url: &str) -> String {
    let Some((scheme, rest)) = url.split_once("://") else { return String::new() };
    let authority = rest.split(['/', '?', '#']).next().unwrap_or_default();
    let host = authority.rsplit('@').next().unwrap_or_default();
    format!("{scheme}://{host}")
}

/// All outgoing webhooks, the oldest first.
///
/// # Errors
/// A failing state.
pub fn all(view: &(impl View + ?Sized)) -> Result<Vec<Arc<rows::Outgoing>>, ViewError> {
    let keys = Key::Outgoing(WebhookId(0))..=Key::Outgoing(WebhookId(u64::MAX));
    Ok(view.rows::<rows::Outgoing>(keys, Direction::Up, usize::MAX)?.into_iter().map(|(_, row)| row).collect())
}

/// Makes an outgoing webhook, changes it, or ends it.
pub(crate) fn set(ctx: &mut Context<'_>, command: &SetOutgoing) -> Ruled<Reply> {
    ctx.require_admin()?;
    if command.webhook == 0 {
        return create(ctx, command);
    }
    let id = WebhookId(command.webhook);
    let row = ctx.changes.row::<rows::Outgoing>(Key::Outgoing(id))?.ok_or(RefusalCode::WebhookNotFound)?;
    if ctx.late_ms > 0 && row.changed_ms > ctx.now_ms {
        return Ok(Reply::Program(id));
    }
    let before = Some(audit::outgoing(&row));
    if command.end {
        ctx.changes.delete(Key::Outgoing(id))?;
        ctx.changes.delete(Key::Delivery(id))?;
        follow(ctx, (id, None))?;
        ctx.audit(Act { action: "outgoing.end", kind: "outgoing", target: id.0, before, after: None });
        return Ok(Reply::Program(id));
    }
    let mut new = (*row).clone();
    new.changed_ms = ctx.now_ms;
    new.spec = command.spec.clone().or(new.spec);
    if command.spec.is_some() || command.secret.is_some() || command.from.is_some() {
        may_hear(ctx, new.spec.as_ref())?;
        if ctx.has_third_rules()? {
            new.creator = ctx.actor.user;
        }
    }
    if let Some(secret) = &command.secret {
        is_secret(secret)?;
        new.secret = Some(secret.clone());
    }
    if let Some(off) = command.off {
        (new.off, new.gave_up_ms) = (off, 0);
    }
    let was = ctx.changes.row::<rows::Delivery>(Key::Delivery(id))?.unwrap_or_default();
    let index = command.from.map_or(was.index, |from| from.min(ctx.index));
    let place = if command.from.is_some() { u64::MAX } else { was.place };
    // What was noted of the old address says nothing about the new one.
    let delivery = rows::Delivery { index, place, turn: was.turn + 1, failing_since_ms: 0, ..(*was).clone() };
    ctx.changes.put(Key::Delivery(id), delivery)?;
    let after = Some(audit::outgoing(&new));
    follow(ctx, (id, new.spec.as_ref()))?;
    ctx.changes.put(Key::Outgoing(id), new)?;
    let action = match command {
        SetOutgoing { from: Some(_), .. } => "outgoing.replay",
        SetOutgoing { secret: Some(_), .. } => "outgoing.new_secret",
        _ => "outgoing.update",
    };
    ctx.audit(Act { action, kind: "outgoing", target: id.0, before, after });
    Ok(Reply::Program(id))
}

fn create(ctx: &mut Context<'_>, command: &SetOutgoing) -> Ruled<Reply> {
    may_hear(ctx, command.spec.as_ref())?;
    let secret = command.secret.clone().ok_or(RefusalCode::InvalidCommand)?;
    is_secret(&secret)?;
    if all(&ctx.changes)?.len() >= limits::OUTGOING_MAX {
        return Err(RefusalCode::TooManyPrograms.into());
    }
    let id = WebhookId(ctx.id);
    let row = rows::Outgoing {
        id: id.0,
        spec: command.spec.clone(),
        secret: Some(secret),
        off: command.off.unwrap_or_default(),
        gave_up_ms: 0,
        creator: ctx.actor.user,
        created_ms: ctx.now_ms,
        changed_ms: ctx.now_ms,
    };
    let after = Some(audit::outgoing(&row));
    follow(ctx, (id, row.spec.as_ref()))?;
    ctx.changes.put(Key::Outgoing(id), row)?;
    // It hears what comes from now on.
    let delivery = rows::Delivery { index: ctx.index, place: u64::MAX, ..rows::Delivery::default() };
    ctx.changes.put(Key::Delivery(id), delivery)?;
    ctx.audit(Act { action: "outgoing.create", kind: "outgoing", target: id.0, before: None, after });
    Ok(Reply::Program(id))
}

/// Refuses what is not complete, and channels that the actor does not manage.
fn may_hear(ctx: &Context<'_>, spec: Option<&rows::OutgoingSpec>) -> Ruled<()> {
    let spec = spec.ok_or(RefusalCode::InvalidCommand)?;
    let words = spec.words.iter().all(|word| !word.trim().is_empty());
    let fits = spec.words.len() <= limits::OUTGOING_WORDS_MAX && spec.channels.len() <= limits::OUTGOING_CHANNELS_MAX;
    let known = spec.hears.iter().all(|hears| rows::Hears::try_from(*hears).is_ok());
    if spec.channels.is_empty() || spec.hears.is_empty() || origin(&spec.url).is_empty() || !words || !fits || !known {
        return Err(RefusalCode::InvalidCommand.into());
    }
    for id in &spec.channels {
        let row = channel(&ctx.changes, ChannelId(*id))?;
        ctx.acting_seat(&row)?.manage()?;
        if row.kind() == ChannelKind::Direct {
            return Err(RefusalCode::WrongChannelKind.into());
        }
    }
    Ok(())
}

pub(super) fn is_secret(secret: &Secret) -> Ruled<()> {
    if secret.bytes.is_empty() { Err(RefusalCode::InvalidCommand.into()) } else { Ok(()) }
}

/// Keeps the list of channels that are heard, now that this webhook is so. One that is switched off goes on hearing: it may be switched on
/// again.
fn follow(ctx: &mut Context<'_>, (id, spec): (WebhookId, Option<&rows::OutgoingSpec>)) -> Ruled<()> {
    let all = all(&ctx.changes)?;
    let others = all.iter().filter(|row| row.id != id.0).filter_map(|row| row.spec.as_ref());
    let heard = others.chain(spec).flat_map(|spec| spec.channels.iter().copied());
    let channels: Vec<u64> = heard.collect::<BTreeSet<_>>().into_iter().collect();
    let now = ctx.changes.row::<rows::Hearing>(Key::Hearing)?;
    if now.as_ref().map_or(&[][..], |now| &now.channels) != channels {
        ctx.changes.put(Key::Hearing, rows::Hearing { channels })?;
    }
    Ok(())
}

/// Where outgoing webhooks and slash commands may lead: nowhere, as long as nobody has said.
///
/// # Errors
/// A failing state.
pub fn rules(view: &(impl View + ?Sized)) -> Result<Arc<rows::AddressRules>, ViewError> {
    let nothing_said = || Arc::new(rows::AddressRules { version: 1, ..rows::AddressRules::default() });
    Ok(view.row::<rows::AddressRules>(Key::AddressRules)?.unwrap_or_else(nothing_said))
}

/// Changes that.
pub(crate) fn update_rules(ctx: &mut Context<'_>, command: &UpdateAddressRules) -> Ruled<Reply> {
    ctx.require_admin()?;
    let wanted = command.rules.as_ref().ok_or(RefusalCode::InvalidCommand)?;
    let old = rules(&ctx.changes)?;
    if old.version != wanted.version {
        return Err(Refusal::stale(Current::AddressRules((&*old).into())).into());
    }
    let too_long = wanted.allowed.iter().any(|one| one.is_empty() || one.len() > limits::ADDRESS_BYTES_MAX);
    if too_long
        || wanted.allowed.len() > limits::ALLOWED_ADDRESSES_MAX
        || wanted.ca_pem.len() > limits::ADDRESS_CA_BYTES_MAX
    {
        return Err(RefusalCode::InvalidCommand.into());
    }
    let new = rows::AddressRules { version: old.version + 1, ..wanted.clone() };
    let (before, after) = (Some(audit::address_rules(&old)), Some(audit::address_rules(&new)));
    let reply = Reply::AddressRules((&new).into());
    ctx.changes.put(Key::AddressRules, new)?;
    ctx.audit(Act { action: "addresses.update", kind: "settings", target: 0, before, after });
    Ok(reply)
}

#[cfg(test)]
mod tests {
    use super::origin;

    #[test]
    fn what_may_be_a_secret_in_an_address_is_not_shown() {
        for (url, shown) in [
            ("https://ci.example:8443/hooks/T0/secret?key=x", "https://ci.example:8443"),
            ("https://anna:secret@ci.example", "https://ci.example"),
            ("http://[fd00::1]:80?key=x", "http://[fd00::1]:80"),
            ("secret", ""),
        ] {
            assert_eq!(origin(url), shown);
        }
    }
}
