//! The fields of each split record, and which version of a field is the stricter one.

use bytes::Bytes;
use serde_json::{Value as Json, json};

use super::{Field, Record};
use crate::assistants::row::{Assistant, Desk};
use crate::rows::{App, AppSettings, DirectorySettings, Link, NoticeWishes, Reference, Webhook};
use crate::sites::values;

/// `field!(name)` or `field!("name": paths)`, followed by `=> restrict` if it grants access.
macro_rules! field {
    ($name:ident $(=> $restrict:expr)?) => { field!(@ stringify!($name), $name $(=> $restrict)?) };
    ($name:literal: $($rest:tt)+) => { field!(@ $name, $($rest)+) };
    (@ $name:expr, $($($path:ident).+),+) => { field!(@ $name, $($($path).+),+ => |_, _| {}) };
    (@ $name:expr, $($($path:ident).+),+ => $restrict:expr) => {
        Field { name: $name, copy: |to, from| { $(to.$($path).+.clone_from(&from.$($path).+);)+ }, restrict: $restrict }
    };
}

macro_rules! desk_field {
    ($name:literal: $field:ident) => {
        Field {
            name: $name,
            copy: |to, from| {
                from.desk.iter().for_each(|desk| to.desk.get_or_insert_default().$field.clone_from(&desk.$field))
            },
            restrict: |_, _| {},
        }
    };
}

fn intersect<T: PartialEq>(list: &mut Vec<T>, other: &[T]) {
    list.retain(|item| other.contains(item));
}

impl Record for Webhook {
    const FIELDS: &'static [Field<Self>] = &[
        field!("url": token_hash, creator => |own, other| if other.token_hash.is_empty() { *own = other.clone() }),
        field!(name),
    ];

    fn describe(&self) -> Json {
        let Self { id: _, channel: _, name, token_hash, creator: _, created_ms: _, changed_ms: _ } = self;
        json!({ "url": { "enabled": !token_hash.is_empty(), "fingerprint": super::fingerprint(token_hash) }, "name": name })
    }
}

impl Record for App {
    const FIELDS: &'static [Field<Self>] = &[
        field!("origins": settings.origins => |own, other| intersect(&mut own.settings.origins, &other.settings.origins)),
        field!("role": settings.role => |own, other| own.settings.role = own.settings.role.min(other.settings.role)),
        field!("name": settings.name),
    ];

    fn describe(&self) -> Json {
        let Self { id: _, settings: AppSettings { name, origins, role: _ }, salt: _ } = self;
        json!({ "origins": origins, "role": self.settings.role(), "name": name })
    }
}

impl Record for Assistant {
    const FIELDS: &'static [Field<Self>] = &[
        // Knowledge is approved for its audience, so the two are one field.
        field!("access": id, knowledge, guests, users => restrict_access),
        desk_field!("staff_channel_id": staff_channel),
        desk_field!("assistant_id": assistant),
        desk_field!("greeting": greeting),
        desk_field!("hours": hours),
        desk_field!("rules": rules),
        field!(instructions),
        field!(model),
    ];

    fn describe(&self) -> Json {
        let Self { id: _, version: _, instructions, model, knowledge, guests, users, desk } = self;
        let Desk { staff_channel, greeting, hours, rules, assistant } = desk.clone().unwrap_or_default();
        let access = json!({
            "knowledge_channel_ids": Vec::from_iter(knowledge.iter().map(|one| one.channel.to_string())),
            "guests": guests,
            "user_ids": Vec::from_iter(users.iter().map(u64::to_string)),
        });
        json!({
            "access": access, "staff_channel_id": staff_channel.to_string(), "assistant_id": assistant.to_string(),
            "greeting": greeting, "hours": hours.len(), "rules": Vec::from_iter(rules.iter().map(|rule| &rule.reply)),
            "instructions": instructions, "model": model,
        })
    }
}

fn restrict_access(own: &mut Assistant, other: &Assistant) {
    own.knowledge.retain(|one| other.knowledge.iter().any(|kept| kept.channel == one.channel));
    own.guests &= other.guests;
    if own.users.is_empty() {
        own.users.clone_from(&other.users);
    } else if !other.users.is_empty() {
        intersect(&mut own.users, &other.users);
        // An empty list would admit everyone.
        own.users.extend(own.users.is_empty().then_some(own.id));
    }
}

impl Record for DirectorySettings {
    const FIELDS: &'static [Field<Self>] = &[
        field!(name),
        field!(kind),
        field!(account),
        field!(base),
        field!(people_filter),
        field!(disabled_filter),
        field!(groups_base),
        field!(groups_filter),
        field!(id_attribute),
        field!(username_attribute),
        field!(display_name_attribute),
        field!(member_attribute),
        field!(group_name_attribute),
        field!(mail_attribute),
        field!(domains),
        field!(scopes),
        field!(sign_in_group => |own, other| if own.sign_in_group.is_empty() { *own = other.clone() }),
        field!(groups => restrict_groups),
        field!(sync_seconds),
        field!(tries),
        field!(tries_minutes),
        field!(accounts),
    ];
    const MARK: &'static [u8] = b" ";

    fn read(whole: &[u8]) -> Option<Self> {
        values::parse(whole)
    }

    fn written(&self) -> Bytes {
        values::json(&Some(self))
    }

    fn describe(&self) -> Json {
        json!(self)
    }
}

/// A rule that makes guests restricts, so it stays. Any other grants only what both versions grant.
fn restrict_groups(own: &mut DirectorySettings, other: &DirectorySettings) {
    let (guest, member) = (Some(crate::rows::Role::Guest.into()), crate::rows::Role::Member.into());
    for rule in &mut own.groups {
        let theirs = other.groups.iter().find(|theirs| theirs.group == rule.group).cloned().unwrap_or_default();
        intersect(&mut rule.channel_ids, &theirs.channel_ids);
        rule.role = std::cmp::min_by_key(rule.role, theirs.role, |role| (role.unwrap_or(member), role.is_some()));
    }
    for rule in other.groups.iter().filter(|rule| rule.role == guest) {
        if own.groups.iter().all(|kept| kept.group != rule.group) {
            own.groups.push(crate::rows::GroupRule { channel_ids: Vec::new(), ..rule.clone() });
        }
    }
}

impl Record for Link {
    const FIELDS: &'static [Field<Self>] = &[
        field!("entry": directory, person, former),
        // The directory may enable only an account that it has disabled itself.
        field!(shut_out => |own, other| own.shut_out &= other.shut_out),
        field!("sync": told, joined),
    ];
}

/// The holder of an open bot's token. Closing the bot deletes the record.
impl Record for Reference {
    const FIELDS: &'static [Field<Self>] = &[field!(id)];
}

impl Record for NoticeWishes {
    const FIELDS: &'static [Field<Self>] = &[
        field!(mail_address),
        field!(mail_off => |own, other| own.mail_off |= other.mail_off),
        field!("quiet_hours": quiet_from, quiet_to, time_zone),
    ];
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rows::Value;

    /// `rest` has what never changes or stays local.
    fn is_covered<T: Record + PartialEq + std::fmt::Debug>(sample: &T, mut rest: T) {
        T::FIELDS.iter().for_each(|field| (field.copy)(&mut rest, sample));
        assert_eq!(&rest, sample);
    }

    #[test]
    fn every_part_of_a_record_is_in_a_field() {
        let mut checked = std::collections::BTreeSet::new();
        for (_, key, value) in crate::samples::every_row() {
            match value {
                Value::Directory(row) => {
                    let DirectorySettings { urls, ca_pem, .. } = row.settings.clone();
                    is_covered(&row.settings, DirectorySettings { urls, ca_pem, ..Default::default() });
                }
                Value::Link(row) => is_covered(&*row, Link { version: row.version, ..Link::default() }),
                Value::NoticeWishes(row) => is_covered(&*row, NoticeWishes::default()),
                Value::Assistant(row) => is_covered(&*row, Assistant { version: row.version, ..Default::default() }),
                _ => continue,
            }
            checked.insert(key.kind());
        }
        assert_eq!(checked.len(), 4);
    }
}
