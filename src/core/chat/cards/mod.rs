//! Cards: what is said of people beside their accounts. Title, department, phone, time zone, and what the organisation names itself.
//!
//! - Everybody fills in the own card, admins anybody's. What is kept to admins nobody else changes.
//! - Each field has its own time: of two texts that were written on both sides of a fork the later one stays.

pub(crate) mod commands;
pub(crate) mod events;
pub(crate) mod row;

use std::sync::Arc;

use serde_json::{Map, Value as Json};

use super::{Context, Reply, Ruled, users};
use crate::audit::{self, Act};
use crate::command::{FieldText, UpdateCard, UpdateCardRules};
use crate::event::{self, Event};
use crate::ids::UserId;
use crate::keys::Key;
use crate::limits;
use crate::refusal::{Current, Refusal, RefusalCode, at_most};
use crate::rows::{self, CARD_FIELDS_OWN_AFTER, CardField, CardRules, CardText, NamedField, Role};
use crate::view::{Direction, View, ViewError, ViewExt};

/// Which fields cards have.
///
/// # Errors
/// A failing state.
pub fn rules(view: &(impl View + ?Sized)) -> Result<Arc<CardRules>, ViewError> {
    let nothing_said = || Arc::new(CardRules { version: 1, last: CARD_FIELDS_OWN_AFTER, ..CardRules::default() });
    Ok(view.row::<CardRules>(Key::CardRules)?.unwrap_or_else(nothing_said))
}

/// The card of somebody.
///
/// # Errors
/// A failing state.
pub fn card(view: &(impl View + ?Sized), user: UserId) -> Result<event::Card, ViewError> {
    let row = view.row::<rows::Card>(Key::Card(user))?.unwrap_or_default();
    Ok(event::Card::of(user, &row, &*rules(view)?))
}

/// Whether a field is there, and whether only admins fill it in.
fn is_kept(rules: &CardRules, field: u32) -> Option<bool> {
    match i32::try_from(field).ok().and_then(|field| CardField::try_from(field).ok()) {
        Some(field) => Some(rules.kept().any(|kept| kept == field)),
        None => rules.more.iter().find(|named| named.id == field).map(|named| named.kept),
    }
}

/// Changes what a card says.
pub(crate) fn update(ctx: &mut Context<'_>, command: &UpdateCard) -> Ruled<Reply> {
    let acting = ctx.acting_role()?;
    let own = ctx.actor.user == command.user;
    if !own && acting < Role::Admin {
        return Err(RefusalCode::Forbidden.into());
    }
    let id = UserId(command.user);
    let user = ctx.changes.row::<rows::User>(Key::User(id))?.ok_or(RefusalCode::UserNotFound)?;
    if !own {
        users::require_owner_for(acting, &[user.role()])?;
    }
    let rules = rules(&ctx.changes)?;
    let mut card = ctx.changes.row::<rows::Card>(Key::Card(id))?.map_or_else(Default::default, |row| (*row).clone());
    let (mut before, mut after) = (Map::new(), Map::new());
    for FieldText { field, text } in &command.texts {
        match is_kept(&rules, *field) {
            // The field went while this was on its way.
            None if ctx.late_ms > 0 => continue,
            None => return Err(RefusalCode::InvalidCommand.into()),
            Some(true) if acting < Role::Admin => return Err(RefusalCode::Forbidden.into()),
            Some(_) => {}
        }
        if let Some(old) = write(&mut card, (*field, text), (ctx.now_ms, ctx.late_ms > 0)) {
            before.insert(field.to_string(), old.into());
            after.insert(field.to_string(), text.as_str().into());
            if own && *field == CardField::Department as u32 {
                super::user_groups::member_rules::note_own_department(ctx)?;
            }
        }
    }
    let view = event::Card::of(id, &card, &rules);
    if !after.is_empty() {
        store(ctx, id, card)?;
        if !own {
            let [before, after] = [before, after].map(|texts| Some(Json::Object(texts)));
            ctx.audit(Act { action: "user.update_card", kind: "user", target: id.0, before, after });
        }
    }
    Ok(Reply::Card(view))
}

/// Fills in the card of a new user.
pub(crate) fn create(ctx: &mut Context<'_>, user: UserId, texts: &[FieldText]) -> Ruled<()> {
    let mut card = rows::Card::default();
    for FieldText { field, text } in texts {
        write(&mut card, (*field, text), (ctx.now_ms, false));
    }
    if !card.texts.is_empty() {
        store(ctx, user, card)?;
    }
    Ok(())
}

/// Writes the fields that changed in a user's directory. A value that was removed there is cleared only if nobody has replaced it here.
pub(crate) fn follow_directory(ctx: &mut Context<'_>, user: UserId, was: &rows::Told, told: &rows::Told) -> Ruled<()> {
    let mut card = ctx.changes.row::<rows::Card>(Key::Card(user))?.map_or_else(Default::default, |row| (*row).clone());
    let mut has_changed = false;
    for (field, old, new) in [
        (CardField::Title, &was.title, &told.title),
        (CardField::Department, &was.department, &told.department),
        (CardField::Phone, &was.phone, &told.phone),
    ] {
        if old != new && (!new.is_empty() || card.text(field as u32) == old) {
            has_changed |= write(&mut card, (field as u32, new), (ctx.now_ms, false)).is_some();
        }
    }
    if has_changed { store(ctx, user, card) } else { Ok(()) }
}

fn store(ctx: &mut Context<'_>, user: UserId, card: rows::Card) -> Ruled<()> {
    ctx.changes.put(Key::Card(user), card.clone())?;
    ctx.events.push(Event::CardUpdated { user, card });
    Ok(())
}

/// Calls `visit` for every user and their card. For building an index at startup.
///
/// # Errors
/// A failing state.
pub fn visit_all(
    view: &(impl View + ?Sized),
    mut visit: impl FnMut(&event::User, &rows::Card),
) -> Result<(), ViewError> {
    let (mut first, empty) = (UserId(0), rows::Card::default());
    loop {
        let range = Key::User(first)..=Key::User(UserId(u64::MAX));
        let users = view.rows::<rows::User>(range, Direction::Up, limits::PAGE_CHUNK_ROWS)?;
        let Some(last) = users.last().map(|(_, user)| UserId(user.id)) else { return Ok(()) };
        let cards = view.rows::<rows::Card>(Key::Card(first)..=Key::Card(last), Direction::Up, usize::MAX)?;
        for (_, user) in &users {
            let at = cards.binary_search_by_key(&Key::Card(UserId(user.id)), |(key, _)| *key).ok();
            let card = at.and_then(|at| cards.get(at)).map_or(&empty, |(_, card)| &**card);
            visit(&event::User::of(user, None), card);
        }
        first = UserId(last.0 + 1);
    }
}

/// Writes a text into a card, and gives what stood there; `None`: nothing changed.
fn write(card: &mut rows::Card, (field, text): (u32, &str), (now_ms, is_late): (u64, bool)) -> Option<String> {
    let new = CardText { field, text: text.to_owned(), changed_ms: now_ms };
    match card.texts.binary_search_by_key(&field, |text| text.field) {
        Ok(at) => {
            let held = card.texts.get_mut(at)?;
            let stays = held.text == text || is_late && held.changed_ms > now_ms;
            (!stays).then(|| std::mem::replace(held, new).text)
        }
        Err(_) if text.is_empty() => None,
        Err(at) => {
            card.texts.insert(at, new);
            Some(String::new())
        }
    }
}

/// Changes which fields cards have. What cards say in a field that goes is not shown any more.
pub(crate) fn update_rules(ctx: &mut Context<'_>, command: &UpdateCardRules) -> Ruled<Reply> {
    ctx.require_admin()?;
    let wanted = command.rules.as_ref().ok_or(RefusalCode::InvalidCommand)?;
    let old = rules(&ctx.changes)?;
    if old.version != wanted.version {
        return Err(Refusal::stale(Current::CardRules((&*old).into())).into());
    }
    at_most(wanted.more.len(), limits::CARD_FIELDS_NAMED_MAX, "custom fields")?;
    let mut new = CardRules { version: old.version + 1, kept: wanted.kept.clone(), more: Vec::new(), last: old.last };
    for field in &wanted.more {
        let is_there = old.more.iter().any(|held| held.id == field.id);
        let id = if field.id == 0 { new.last + 1 } else { field.id };
        if field.id > 0 && !is_there || new.more.iter().any(|held| held.id == id) {
            return Err(RefusalCode::InvalidCommand.into());
        }
        new.last = new.last.max(id);
        new.more.push(NamedField { id, ..field.clone() });
    }
    let view = event::CardRules::from(&new);
    let (before, after) = (Some(audit::card_rules(&old)), Some(audit::card_rules(&new)));
    ctx.changes.put(Key::CardRules, new)?;
    ctx.audit(Act { action: "cards.update", kind: "settings", target: 0, before, after });
    Ok(Reply::CardRules(view))
}
