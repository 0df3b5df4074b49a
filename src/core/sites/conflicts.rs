//! Concurrent administrative changes. A conflict is a cell with several different versions, so every site lists it, and one write ends it
//! everywhere. Nothing here shows a secret or a direct or group conversation.

use bytes::Bytes;
use serde_json::{Value as Json, json};

use super::commands::{Rename, Resolve};
use super::ledger::Ledger;
use super::name::{Kind, Name, ORGANISATION};
use super::row::{Site, SiteCell};
use super::{Cell, Read, Stamp, Version, cells, numbers, security, show, split, values, zones};
use crate::chat::{Ruled, users};
use crate::ids::UserId;
use crate::keys::{Key, name_hash};
use crate::machine::has_fourth_rules;
use crate::refusal::RefusalCode;
use crate::rows::{self, Reference, Role};
use crate::security::duties::is_separated;
use crate::view::{Direction, View, ViewExt};

/// An open conflict.
#[derive(Clone, Debug)]
pub struct Conflict {
    /// The cell.
    pub name: Name,
    /// Its slot.
    pub slot: u64,
    /// Its hash, which a decision has to name.
    pub digest: u64,
    /// Its versions. A single one was written by an admin who had lost the role at another site.
    pub choices: Vec<Choice>,
}

/// One version in a conflict.
#[derive(Clone, Debug)]
pub struct Choice {
    /// Where it was written.
    pub site: u32,
    /// By whom.
    pub user: u64,
    /// When, in Unix milliseconds.
    pub at_ms: u64,
    /// The value, without secrets.
    pub value: Json,
    /// Whether it applies until the conflict is resolved.
    pub in_effect: bool,
}

pub(super) fn is_administrative(kind: Kind) -> bool {
    let has_versions = kind.merge() == holdfast_cells::Merge::Versions
        && !matches!(kind, Kind::Message | Kind::SignOut | Kind::Extension);
    has_versions || matches!(kind, Kind::Site | Kind::SiteRemoved | Kind::SiteLost | Kind::HomeSite)
}

pub(super) fn is_conversation(view: &dyn View, scope: u64) -> Read<bool> {
    Ok(scope != ORGANISATION && cells::exists(view, &Name::global(Kind::Participants, scope))?)
}

/// A value as admins may see it.
pub(super) fn redacted(view: &dyn View, name: &Name, value: &[u8]) -> Read<Json> {
    if let Some(key) = security::key_of(view, name)? {
        return Ok(security::describe(key, value));
    }
    if let Some(field) = split::describe(name, value)
        && has_fourth_rules(view)?
    {
        return Ok(field);
    }
    if name.kind() == Kind::Webhook
        && let Some(row) = values::decode::<rows::Webhook>(value)
        && has_fourth_rules(view)?
    {
        let fingerprint = split::fingerprint(&row.token_hash).into();
        return Ok(crate::audit::grown(crate::audit::webhook(&row), "url_fingerprint", Some(fingerprint)));
    }
    let channel = view.row::<rows::Channel>(Key::Channel(crate::ids::ChannelId(name.scope)))?;
    let is_private = matches!(name.kind(), Kind::ChannelName | Kind::Topic)
        && channel.is_none_or(|row| !crate::access::is_open(row.kind()));
    Ok(if is_private { json!("(private)") } else { describe(name.kind(), value) })
}

fn describe(kind: Kind, value: &[u8]) -> Json {
    match kind {
        Kind::Password | Kind::Factor => json!(if value.is_empty() { "none" } else { "set" }),
        Kind::Disabled | Kind::Archived | Kind::Replies => json!(!value.is_empty()),
        Kind::Member => values::decode::<rows::Member>(value).map_or(json!("removed"), |row| json!(row.role())),
        Kind::Suspension => {
            json!(values::decode::<rows::Suspension>(value).map(|row| json!({ "until_ms": row.until_ms })))
        }
        Kind::Webhook => json!(values::decode(value).as_ref().map(crate::audit::webhook)),
        Kind::Zone => numbers(values::parse(value)).collect(),
        Kind::Site => json!(values::decode::<super::SiteInfo>(value).map(|info| info.name)),
        _ => values::parse(value),
    }
}

/// Whether a change that needs an admin was made by one who had already lost the role at another site.
fn is_disputed(view: &dyn View, name: &Name, version: &Version) -> Read<bool> {
    let needs_admin = matches!(
        name.kind(),
        Kind::Role | Kind::Disabled | Kind::Password | Kind::Setting | Kind::Zone | Kind::Placement | Kind::Directory
    );
    let is_of_webhook = split::whole_of(name).is_some_and(|whole| whole.kind() == Kind::Webhook);
    if !needs_admin || is_of_webhook && has_fourth_rules(view)? || version.user == 0 || version.user == name.user {
        return Ok(false);
    }
    let earlier = |kind| {
        let versions = cells::get(view, &Name::of_user(kind, version.user))?.versions.into_iter();
        Read::Ok(versions.filter(|other| other.stamp.site != version.stamp.site && other.stamp.ms < version.stamp.ms))
    };
    Ok(earlier(Kind::Role)?.any(|role| values::parse::<Role>(&role.value) < Role::Admin)
        || earlier(Kind::Disabled)?.any(|disabled| !disabled.value.is_empty()))
}

/// Lists or unlists a changed cell.
pub(super) fn update(ledger: &mut Ledger<'_, '_>, name: &Name, slot: u64, cell: &Cell) -> Read<()> {
    let (kind, view) = (name.kind(), ledger.view());
    let Some(last) = cell.versions.last().filter(|_| is_administrative(kind)) else { return Ok(()) };
    let differs = |other: &Version| match kind {
        Kind::Member => describe(kind, &other.value) != describe(kind, &last.value),
        _ => other.value != last.value,
    };
    let is_open =
        cell.versions.iter().any(differs) && !is_conversation(view, name.scope)? || is_disputed(view, name, last)?;
    // A split record has its conflicts in its fields.
    let is_split =
        cell.versions.len() > 1 && cell.versions.iter().all(|version| split::is_marked(kind, &version.value));
    let is_hidden = (is_split || !split::is_listed(name)) && has_fourth_rules(view)?;
    let is_open =
        security::key_of(view, name)?.map_or(is_open && !is_hidden, |key| security::is_in_conflict(key, cell));
    ledger.set(Key::SiteConflict(name.scope, slot), is_open.then_some(Reference { id: slot })).map(drop)
}

/// The versions to choose from, and the value in effect. Sign-in rules that were merged one by one are a further choice.
fn choices(view: &dyn View, site: &Site, SiteCell { name, cell, .. }: &SiteCell) -> Read<(Vec<Version>, Bytes)> {
    let mut versions = cell.versions.clone();
    let Some(key) = security::key_of(view, name)? else {
        return Ok((versions, split::shown(name, cell).unwrap_or_else(|| values::shown(name, cell))));
    };
    let shown = security::shown(key, cell);
    let same =
        versions.iter().find(|version| security::describe(key, &version.value) == security::describe(key, &shown));
    if let Some(value) = same.map(|version| version.value.clone()) {
        return Ok((versions, value));
    }
    let stamp = Stamp { ms: cell.newest_ms(), site: site.number, hash: 0 };
    versions.push(Version { stamp, value: shown.clone(), user: 0 });
    Ok((versions, shown))
}

/// The first open conflicts in the scopes that this site holds.
pub fn list(view: &dyn View, site: &Site, limit: usize) -> Read<Vec<Conflict>> {
    let mut found = Vec::new();
    for (key, _) in view.scan(Key::SiteConflict(0, 0)..=Key::SiteConflict(u64::MAX, u64::MAX), Direction::Up, limit)? {
        let Key::SiteConflict(scope, slot) = key else { continue };
        let holds = zones::may_hold(view, site, site.number, scope)?;
        let Some(row) = view.row::<SiteCell>(Key::SiteCell(scope, slot))?.filter(|_| holds) else { continue };
        let (versions, shown) = choices(view, site, &row)?;
        let kind = row.name.kind();
        let choice = |version: &Version| {
            Ok(Choice {
                site: version.stamp.site,
                user: version.user,
                at_ms: version.stamp.ms,
                value: redacted(view, &row.name, &version.value)?,
                in_effect: version.value == shown && kind != Kind::Placement,
            })
        };
        let choices = versions.iter().map(choice).collect::<Read<_>>()?;
        found.push(Conflict { name: row.name.clone(), slot, digest: row.name.digest(&row.cell), choices });
    }
    Ok(found)
}

/// The first users and channels that have a suffix because another one has their name.
pub fn name_clashes(view: &dyn View, limit: usize) -> Read<Vec<u64>> {
    let rows = view.rows::<Reference>(Key::NameClash(0)..=Key::NameClash(u64::MAX), Direction::Up, limit)?;
    Ok(rows.iter().map(|(_, row)| row.id).collect())
}

pub(super) fn resolve(ledger: &mut Ledger<'_, '_>, command: &Resolve) -> Ruled<Json> {
    let (acting, view) = (ledger.ctx.require_admin()?, ledger.view());
    let is_open =
        view.get(&Key::SiteConflict(command.scope, command.slot))?.is_some() && ledger.holds(command.scope)?;
    let row = view.row::<SiteCell>(Key::SiteCell(command.scope, command.slot))?;
    let row = row
        .filter(|row| is_open && row.name.digest(&row.cell) == command.digest)
        .ok_or(RefusalCode::ConflictNotFound)?;
    let versions = choices(view, &ledger.site, &row)?.0;
    let chosen = versions.get(command.choice as usize).ok_or(RefusalCode::ConflictDecisionInvalid)?;
    let (name, kind) = (&row.name, row.name.kind());
    let mut roles = vec![view.row::<rows::User>(Key::User(UserId(name.user)))?.map_or(Role::Guest, |user| user.role())];
    match kind {
        Kind::Role => roles.extend(row.cell.versions.iter().map(|version| values::parse::<Role>(&version.value))),
        Kind::Zone | Kind::Placement | Kind::Directory => roles.push(Role::Owner),
        // With separation on, a second holder has approved the request.
        _ if matches!(security::key_of(view, name)?, Some(Key::Separation | Key::Duty(_))) && !is_separated(view)? => {
            roles.push(Role::Owner);
        }
        Kind::Setting if name.text == "two_factor/roles" => roles.push(Role::Owner),
        Kind::Setting if name.text.starts_with("directory/") && has_fourth_rules(view)? => roles.push(Role::Owner),
        _ => {}
    }
    users::require_owner_for(acting, &roles)?;
    split::write(ledger, name, chosen.value.clone())?;
    if let Some(whole) = split::whole_of(name)
        && has_fourth_rules(ledger.view())?
    {
        // For sites that show only the whole record.
        split::write(ledger, &whole, cells::value(ledger.view(), &whole)?)?;
    }
    show::cell(ledger, name)?;
    let id = name.user.max(name.id).to_string();
    Ok(
        json!({ "kind": kind, "scope": name.scope.to_string(), "id": id, "field": name.text, "value": redacted(ledger.view(), name, &chosen.value)? }),
    )
}

pub(super) fn rename(ledger: &mut Ledger<'_, '_>, Rename { id, name: text }: &Rename) -> Ruled<Json> {
    let (acting, view) = (ledger.ctx.require_admin()?, ledger.view());
    view.get(&Key::NameClash(*id))?.ok_or(RefusalCode::ConflictNotFound)?;
    let (name, key, taken) = match view.row::<rows::User>(Key::User(UserId(*id)))? {
        Some(user) => {
            users::require_owner_for(acting, &[user.role()])?;
            (Name::of_user(Kind::Username, *id), Key::Username(name_hash(text)), RefusalCode::UsernameTaken)
        }
        None => (Name::new(Kind::ChannelName, *id), Key::ChannelName(name_hash(text)), RefusalCode::ChannelNameTaken),
    };
    if view.get(&key)?.is_some() {
        return Err(taken.into());
    }
    ledger.write(&name, values::json(text))?;
    show::cell(ledger, &name)?;
    Ok(json!({ "kind": name.kind(), "id": id.to_string(), "value": text }))
}
