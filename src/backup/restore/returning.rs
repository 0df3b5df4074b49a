//! Access that was withdrawn after the restored moment, and returns with a restore. A backup cannot know of it, so the report lists the
//! integrations that are active. A running server does know, from its audit log.

use std::collections::BTreeMap;

use holdfast_core::ids::WebhookId;
use holdfast_core::keys::Key;
use holdfast_core::retention::scan;
use holdfast_core::rows;
use holdfast_core::view::{Direction, View, ViewError, ViewExt as _};
use serde_json::Value;

use super::removals::counted;
use crate::limits::PAGE_CHUNK_ROWS;

/// How many names a sentence lists.
const NAMES_MAX: usize = 20;

fn list(names: &[String]) -> String {
    let more = names.len().checked_sub(NAMES_MAX).filter(|more| *more > 0);
    let shown = Vec::from_iter(names.iter().take(NAMES_MAX).map(String::as_str)).join(", ");
    more.map_or_else(|| shown.clone(), |more| format!("{shown} and {more} more"))
}

/// The sentences for the report of a restore, from the restored state.
pub(super) fn notes(view: &dyn View) -> Result<Vec<String>, ViewError> {
    let (mut incoming, mut outgoing, mut commands) = (Vec::new(), Vec::new(), Vec::new());
    for found in scan::by_id::<rows::Webhook>(view, |id| Key::Webhook(WebhookId(id))) {
        let (_, row) = found?;
        incoming.extend((!row.token_hash.is_empty()).then(|| row.name.clone()));
    }
    for row in holdfast_core::chat::outgoing::all(view)?.iter().filter(|row| !row.off) {
        outgoing.extend(row.spec.as_ref().map(|spec| spec.name.clone()));
    }
    for found in scan::by_id::<rows::Slash>(view, |id| Key::Slash(WebhookId(id))) {
        let (_, row) = found?;
        let is_active = row.secret.as_ref().is_some_and(|secret| !secret.bytes.is_empty());
        commands.extend(row.spec.as_ref().filter(|_| is_active).map(|spec| format!("/{}", spec.name)));
    }
    let general = "Changes after the restored moment are undone: removed members, disabled users, old passwords and deleted webhooks \
                   are back. Repeat those changes before users sign in.";
    let kinds = [("incoming webhook", incoming), ("outgoing webhook", outgoing), ("slash command", commands)];
    let present = kinds.iter().filter(|(_, names)| !names.is_empty());
    let lists =
        present.map(|(kind, names)| format!("Restored {}: {}.", counted(names.len() as u64, kind), list(names)));
    Ok(std::iter::once(general.to_owned()).chain(lists).collect())
}

/// One warning for each kind of access that the audit log of a running server shows as withdrawn after `since_ms`.
///
/// # Errors
/// A failing state.
pub fn warnings(view: &dyn View, since_ms: u64) -> Result<Vec<String>, ViewError> {
    let (mut kinds, mut next) = (BTreeMap::<_, Vec<String>>::new(), Some(u64::MAX));
    while let Some(last) = next.take() {
        let page = view.rows::<rows::Audit>(Key::Audit(0)..=Key::Audit(last), Direction::Down, PAGE_CHUNK_ROWS)?;
        for (_, record) in page.iter().filter(|(_, record)| record.at_ms > since_ms) {
            if let Some((kind, name)) = withdrawn(view, record)? {
                kinds.entry(kind).or_default().push(name);
            }
        }
        if let Some((Key::Audit(index), _)) = page.last().filter(|(_, record)| record.at_ms > since_ms) {
            next = index.checked_sub(1);
        }
    }
    let warning = |(kind, mut names): (&str, Vec<String>)| {
        names.sort_unstable();
        names.dedup();
        format!("{kind} after this moment are back if they existed then: {}", list(&names))
    };
    Ok(kinds.into_iter().map(warning).collect())
}

/// The kind and the name of what an audit record has withdrawn.
fn withdrawn(view: &dyn View, record: &rows::Audit) -> Result<Option<(&'static str, String)>, ViewError> {
    let parse = |text: &str| serde_json::from_str::<Value>(text).unwrap_or_default();
    let (before, after) = (parse(&record.before), parse(&record.after));
    let name = || before["name"].as_str().map_or_else(|| record.target.to_string(), str::to_owned);
    let username = |id: u64| -> Result<String, ViewError> {
        let user = view.row::<rows::User>(Key::User(holdfast_core::ids::UserId(id)))?;
        Ok(user.map_or_else(|| id.to_string(), |user| user.username.clone()))
    };
    Ok(Some(match record.action.as_str() {
        "webhook.end" | "outgoing.end" | "slash.end" => ("webhooks and slash commands that were deleted", name()),
        "webhook.new_address" => ("webhook URLs that were replaced", name()),
        "member.remove" | "member.suspend" => {
            let user = [&before, &after].into_iter().find_map(|side| side["user_id"].as_str()?.parse().ok());
            let place = format!("{} (conversation {})", username(user.unwrap_or(0))?, record.target);
            ("members who were removed or suspended", place)
        }
        "user.update" if after["disabled"] == true && before["disabled"] != true => {
            ("users who were disabled", username(record.target)?)
        }
        _ => return Ok(None),
    }))
}
