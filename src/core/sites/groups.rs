//! User groups, membership rules, the reach of bots, import marks, duties and sign-in rules as cells: one `Setting` per row,
//! which version 0.2 stores and relays without showing.

use bytes::Bytes;

use super::ledger::Ledger;
use super::name::{Kind, Name, ORGANISATION};
use super::values::{decode, encode};
use super::{Read, cells, own, security};
use crate::chat::user_groups::raise_revision;
use crate::chat::user_groups::row::{GroupLink, MemberRule, UserGroup};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::rows::{CardText, Reference, Value};
use crate::security::row::{AssignedDuty, SignInRules};
use crate::view::View;

const PREFIX: &str = "groups/";

/// The cell of a row, if it is one of these.
pub(super) fn field(key: Key, value: &Value) -> Option<(Name, Bytes)> {
    let (text, scope, id, user, value) = match (key, value) {
        (Key::UserGroup(id), Value::UserGroup(row)) => ("group", ORGANISATION, id, 0, encode(&**row)),
        (Key::GroupLink(id), Value::GroupLink(row)) => ("link", ORGANISATION, id, 0, encode(&**row)),
        (Key::GroupMember(id, user), Value::Reference(row)) => ("member", ORGANISATION, id, user.0, encode(&**row)),
        (Key::MemberRule(channel), Value::MemberRule(row)) => ("rule", channel.0, 0, 0, encode(&**row)),
        (Key::RuleMember(channel, user), Value::Reference(row)) => ("match", channel.0, 0, user.0, encode(&**row)),
        (Key::Separation, Value::Reference(row)) => ("separation", ORGANISATION, 0, 0, encode(&**row)),
        (Key::Duty(user), Value::AssignedDuty(row)) => ("duty", ORGANISATION, 0, user.0, encode(&**row)),
        (Key::SignInRules, Value::SignInRules(row)) => ("sign_in", ORGANISATION, 0, 0, encode(&**row)),
        (Key::ImportSite, Value::Reference(row)) => ("import_site", ORGANISATION, 0, 0, encode(&**row)),
        (Key::Importing(channel), Value::Importing(row)) => ("importing", channel.0, 0, 0, encode(&**row)),
        (Key::BotReach(user), Value::Reference(row)) => ("bot_reach", ORGANISATION, 0, user.0, encode(&**row)),
        (Key::OwnDepartment(user), Value::Reference(row)) => {
            ("own_department", ORGANISATION, 0, user.0, encode(&**row))
        }
        _ => return None,
    };
    Some((Name { text: format!("{PREFIX}{text}"), id, user, ..Name::new(Kind::Setting, scope) }, value))
}

/// The row of a cell, if it is one of these.
pub(super) fn key_of(name: &Name) -> Option<Key> {
    let (channel, user) = (ChannelId(name.scope), UserId(name.user));
    Some(match name.text.strip_prefix(PREFIX).filter(|_| name.kind() == Kind::Setting)? {
        "group" => Key::UserGroup(name.id),
        "link" => Key::GroupLink(name.id),
        "member" => Key::GroupMember(name.id, user),
        "rule" => Key::MemberRule(channel),
        "match" => Key::RuleMember(channel, user),
        "separation" => Key::Separation,
        "duty" => Key::Duty(user),
        "sign_in" => Key::SignInRules,
        "import_site" => Key::ImportSite,
        "importing" => Key::Importing(channel),
        "bot_reach" => Key::BotReach(user),
        "own_department" => Key::OwnDepartment(user),
        _ => return None,
    })
}

/// Sets the row of a cell, if it is one of these.
pub(super) fn show(ledger: &mut Ledger<'_, '_>, name: &Name) -> crate::chat::Ruled<()> {
    let Some(key) = key_of(name) else { return Ok(()) };
    let value = match security::key_of(ledger.view(), name)? {
        Some(_) => security::shown(key, &cells::get(ledger.view(), name)?),
        None => cells::value(ledger.view(), name)?,
    };
    let row = match key {
        Key::Importing(_) => decode::<crate::chat::history::row::Importing>(&value).map(Value::from),
        Key::UserGroup(_) => decode::<UserGroup>(&value).map(Value::from),
        Key::Duty(_) => decode::<AssignedDuty>(&value).map(Value::from),
        Key::SignInRules => decode::<SignInRules>(&value).map(Value::from),
        Key::GroupLink(_) => decode::<GroupLink>(&value).map(Value::from),
        Key::MemberRule(_) => decode::<MemberRule>(&value).map(Value::from),
        _ => decode::<Reference>(&value).map(Value::from),
    };
    match (ledger.set(key, row)?, key) {
        (false, _) | (true, Key::Separation | Key::Duty(_) | Key::SignInRules) => Ok(()),
        (true, Key::Importing(channel)) => crate::chat::channels::announce(ledger.ctx, channel),
        (true, _) => Ok(raise_revision(ledger.ctx)?),
    }
}

/// Whether a profile field was written by its user, or at a branch, which could name any author.
pub(crate) fn is_own_field(view: &dyn View, user: UserId, field: &CardText) -> Read<bool> {
    let Some(site) = own(view)? else { return Ok(false) };
    let cell = cells::get(view, &Name { id: field.field.into(), ..Name::of_user(Kind::Profile, user.0) })?;
    Ok(cell.versions.last().is_some_and(|version| version.user == user.0 || site.is_branch(version.stamp.site)))
}
