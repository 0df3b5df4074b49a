//! Records that travel whole, and whose changed fields also have cells of their own, so that an edit of one field never undoes another.
//!
//! Version 0.2 stores and relays the field cells, but writes and shows only the whole record. So they apply only to a record that is marked
//! as written together with them.

mod records;

use bytes::Bytes;
use serde_json::Value as Json;

use super::ledger::Ledger;
use super::name::{Kind, Name};
use super::{Cell, Read, cells, values};
use crate::assistants::row::Assistant;
use crate::chat::Ruled;
use crate::machine::has_fourth_rules;
use crate::rows::{App, DirectorySettings, Link, NoticeWishes, Reference, Webhook};
use crate::view::View;

/// The kinds, with the prefix of their fields' names.
pub(super) const KINDS: [(Kind, &str); 7] = [
    (Kind::Webhook, "webhook"),
    (Kind::Assistant, "assistant"),
    (Kind::App, "app"),
    (Kind::Directory, "directory"),
    (Kind::DirectoryLink, "directory_link"),
    (Kind::OpenBot, "open_bot"),
    (Kind::Notifications, "notifications"),
];

/// Calls a generic function with the record type of a kind.
macro_rules! for_kind {
    ($kind:expr, $function:ident $arguments:tt) => {
        match $kind {
            Kind::Webhook => Some($function::<Webhook> $arguments),
            Kind::Assistant => Some($function::<Assistant> $arguments),
            Kind::App => Some($function::<App> $arguments),
            Kind::Directory => Some($function::<DirectorySettings> $arguments),
            Kind::DirectoryLink => Some($function::<Link> $arguments),
            Kind::OpenBot => Some($function::<Reference> $arguments),
            Kind::Notifications => Some($function::<NoticeWishes> $arguments),
            _ => None,
        }
    };
}

/// Protobuf field 1000 with the value 1.
const PROTOBUF_MARK: &[u8] = &[0xc0, 0x3e, 1];

trait Record: prost::Message + Clone + Default + 'static {
    const FIELDS: &'static [Field<Self>];
    /// Precedes the whole value, and is skipped by its parser.
    const MARK: &'static [u8] = PROTOBUF_MARK;

    fn read(whole: &[u8]) -> Option<Self> {
        values::decode(whole)
    }

    fn written(&self) -> Bytes {
        values::encode(self)
    }

    /// The fields by name, as admins may see them.
    fn describe(&self) -> Json {
        Json::Null
    }
}

/// The parts of a record that change together.
struct Field<T> {
    name: &'static str,
    /// Copies it into the first record.
    copy: fn(&mut T, &T),
    /// Takes from the latest version what a concurrent one does not grant.
    restrict: fn(&mut T, &T),
}

impl<T: Record> Field<T> {
    fn cell_name(&self, whole: &Name) -> Name {
        let prefix = KINDS.iter().find(|(kind, _)| *kind == whole.kind()).map_or("", |(_, prefix)| prefix);
        Name { text: format!("{prefix}/{}", self.name), ..whole.with_kind(Kind::Setting) }
    }

    /// Empty for a deleted record, and only for that.
    fn value(&self, record: Option<&T>) -> Bytes {
        let Some(record) = record else { return Bytes::new() };
        let mut part = T::default();
        (self.copy)(&mut part, record);
        [PROTOBUF_MARK, &part.encode_to_vec()].concat().into()
    }

    /// The strictest of its versions. A deletion beats them all.
    fn merged(&self, cell: &Cell) -> Option<T> {
        let mut versions = cell.versions.iter().rev().map(|version| values::decode::<T>(&version.value));
        let mut merged = versions.next()??;
        for other in versions {
            (self.restrict)(&mut merged, &other?);
        }
        Some(merged)
    }
}

/// The cell of the whole record, if this is the cell of a field.
pub(super) fn whole_of(name: &Name) -> Option<Name> {
    let (prefix, _) = name.text.split_once('/').filter(|_| name.kind() == Kind::Setting)?;
    let (kind, _) = KINDS.iter().find(|(_, known)| *known == prefix)?;
    Some(Name { text: String::new(), ..name.with_kind(*kind) })
}

/// Whether admins see the changes and conflicts of this cell. Those of user groups have audit records of their own.
pub(super) fn is_listed(name: &Name) -> bool {
    super::groups::key_of(name).or_else(|| super::retention::key_of(name)).is_none()
        && whole_of(name)
            .is_none_or(|whole| !matches!(whole.kind(), Kind::DirectoryLink | Kind::OpenBot | Kind::Notifications))
}

/// Whether a whole value was written together with its fields.
pub(super) fn is_marked(kind: Kind, value: &[u8]) -> bool {
    fn of<T: Record>(value: &[u8]) -> bool {
        value.starts_with(T::MARK)
    }
    for_kind!(kind, of(value)).unwrap_or(false)
}

/// A whole value with the fields that are in effect.
pub(super) fn combined(view: &dyn View, name: &Name, whole: Bytes) -> Read<Bytes> {
    fn of<T: Record>(view: &dyn View, name: &Name, whole: &[u8]) -> Read<Bytes> {
        let mut record = T::read(whole).unwrap_or_default();
        for field in T::FIELDS {
            let Some(row) = cells::locate(view, &field.cell_name(name))?.1 else { continue };
            let Some(part) = field.merged(&row.cell) else { return Ok(Bytes::new()) };
            (field.copy)(&mut record, &part);
        }
        Ok([T::MARK, &record.written()].concat().into())
    }
    if !is_marked(name.kind(), &whole) || !has_fourth_rules(view)? {
        return Ok(whole);
    }
    for_kind!(name.kind(), of(view, name, &whole)).unwrap_or(Ok(whole))
}

/// Writes a value of any kind, and the fields that it changes.
pub(super) fn write(ledger: &mut Ledger<'_, '_>, name: &Name, value: Bytes) -> Ruled<()> {
    fn of<T: Record>(ledger: &mut Ledger<'_, '_>, name: &Name, value: &Bytes) -> Ruled<()> {
        if ledger.site.is_branch(ledger.site.number) || !has_fourth_rules(ledger.view())? {
            return ledger.write(name, value.clone());
        }
        let (old, new) = (T::read(&cells::value(ledger.view(), name)?), T::read(value));
        // One field is enough to tell a deletion.
        for field in T::FIELDS.iter().take(if new.is_some() { usize::MAX } else { 1 }) {
            let (name, value) = (field.cell_name(name), field.value(new.as_ref()));
            let stored = cells::locate(ledger.view(), &name)?.1;
            let is_outdated = stored.is_some_and(|row| field.value(field.merged(&row.cell).as_ref()) != value);
            if is_outdated || old.is_some() && field.value(old.as_ref()) != value {
                ledger.write(&name, value)?;
            }
        }
        ledger.write(name, new.map(|new| [T::MARK, &new.written()].concat().into()).unwrap_or_default())
    }
    for_kind!(name.kind(), of(ledger, name, &value)).unwrap_or_else(|| ledger.write(name, value))
}

fn field_name(name: &Name) -> &str {
    name.text.split_once('/').map_or("", |(_, field)| field)
}

/// The value in effect, if this is the cell of a field.
pub(super) fn shown(name: &Name, cell: &Cell) -> Option<Bytes> {
    fn of<T: Record>(name: &str, cell: &Cell) -> Option<Bytes> {
        T::FIELDS.iter().find(|field| field.name == name).map(|field| field.value(field.merged(cell).as_ref()))
    }
    for_kind!(whole_of(name)?.kind(), of(field_name(name), cell))?
}

/// A field's value as admins may see it.
pub(super) fn describe(name: &Name, value: &[u8]) -> Option<Json> {
    fn of<T: Record>(name: &str, value: &[u8]) -> Json {
        values::decode::<T>(value).and_then(|part| part.describe().get(name).cloned()).unwrap_or_default()
    }
    for_kind!(whole_of(name)?.kind(), of(field_name(name), value))
}

/// Tells two secrets apart by their hashes.
pub(super) fn fingerprint(hash: &[u8]) -> String {
    data_encoding::HEXLOWER.encode(hash.get(..3).unwrap_or_default())
}
