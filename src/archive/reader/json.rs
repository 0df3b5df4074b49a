//! Lenient access to a JSON object. Fields are parsed on demand; one that is absent, `null` or of another type is empty.
//!
//! An object remembers which fields were asked for, so the report can name all others.

use std::borrow::Cow;
use std::cell::Cell;
use std::fmt;

use serde::de::{Deserialize, Deserializer, Error, MapAccess, Visitor};
use serde_json::value::RawValue;

use crate::limits::ARCHIVE_FIELDS_MAX;

#[derive(Default)]
pub(super) struct Object<'a>(Vec<Field<'a>>);

struct Field<'a> {
    name: Cow<'a, str>,
    json: &'a str,
    is_read: Cell<bool>,
}

impl<'a> Object<'a> {
    pub(super) fn parse(json: &'a str) -> Option<Self> {
        json.starts_with('{').then(|| serde_json::from_str(json).ok())?
    }

    pub(super) fn from_bytes(json: &'a [u8]) -> Option<Self> {
        Self::parse(str::from_utf8(json).ok()?)
    }

    /// A field as JSON.
    pub(super) fn raw(&self, name: &str) -> &'a str {
        let found = self.0.iter().find(|field| field.name == name && field.json != "null");
        found.inspect(|field| field.is_read.set(true)).map_or("", |field| field.json)
    }

    /// The fields that have a value and were not asked for.
    pub(super) fn unread(&self) -> impl Iterator<Item = &str> {
        let has_value = |json: &str| !matches!(json, "null" | "false" | "0" | "\"\"" | "[]" | "{}");
        self.0.iter().filter(move |field| !field.is_read.get() && has_value(field.json)).map(|field| &*field.name)
    }

    pub(super) fn has(&self, name: &str) -> bool {
        !self.raw(name).is_empty()
    }

    /// Whether a field has a value that does not start with the character of the expected type.
    pub(super) fn has_other_type(&self, name: &str, start: char) -> bool {
        self.raw(name).starts_with(|first| first != start)
    }

    pub(super) fn text(&self, name: &str) -> Cow<'a, str> {
        parse_text(self.raw(name))
    }

    /// The first of these fields that has text.
    pub(super) fn first_text(&self, names: &[&str]) -> Option<Cow<'a, str>> {
        names.iter().map(|name| self.text(name)).find(|text| !text.trim().is_empty())
    }

    /// A whole number, also in quotes or with a fraction.
    pub(super) fn number(&self, name: &str) -> u64 {
        let number = self.raw(name).trim_matches('"');
        number.parse().unwrap_or_else(|_| number.parse::<f64>().unwrap_or_default() as u64)
    }

    pub(super) fn flag(&self, name: &str) -> bool {
        matches!(self.raw(name), "true" | "\"true\"")
    }

    pub(super) fn object(&self, name: &str) -> Self {
        Self::parse(self.raw(name)).unwrap_or_default()
    }

    /// The elements of a list as JSON.
    pub(super) fn list(&self, name: &str) -> impl Iterator<Item = &'a str> + use<'a> {
        let mut rest = self.raw(name).strip_prefix('[').unwrap_or_default();
        std::iter::from_fn(move || {
            rest = rest.trim_start_matches([',', ' ', '\t', '\r', '\n']);
            if matches!(rest, "" | "]") {
                return None;
            }
            let element = <&RawValue>::deserialize(&mut serde_json::Deserializer::from_str(rest)).ok()?.get();
            rest = &rest[element.len()..];
            Some(element)
        })
    }

    pub(super) fn objects(&self, name: &str) -> impl Iterator<Item = Object<'a>> + use<'a> {
        self.list(name).filter_map(Self::parse)
    }

    pub(super) fn texts(&self, name: &str) -> impl Iterator<Item = Cow<'a, str>> + use<'a> {
        self.list(name).map(parse_text).filter(|text| !text.is_empty())
    }
}

/// A valid JSON string without its NULs. Half of a surrogate pair becomes replacement characters.
fn parse_text(json: &str) -> Cow<'_, str> {
    let inner = json.strip_prefix('"').and_then(|rest| rest.strip_suffix('"')).unwrap_or_default();
    if !inner.contains('\\') {
        return inner.into();
    }
    serde_json::Deserializer::from_str(json).deserialize_bytes(TextVisitor).unwrap_or_default().into()
}

struct TextVisitor;

impl Visitor<'_> for TextVisitor {
    type Value = String;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a string")
    }

    fn visit_bytes<E: Error>(self, bytes: &[u8]) -> Result<String, E> {
        Ok(String::from_utf8_lossy(bytes).replace('\0', ""))
    }
}

impl<'a> Deserialize<'a> for Object<'a> {
    fn deserialize<D: Deserializer<'a>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(Self::default())
    }
}

impl<'a> Visitor<'a> for Object<'a> {
    type Value = Self;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("an object")
    }

    fn visit_map<M: MapAccess<'a>>(mut self, mut map: M) -> Result<Self, M::Error> {
        while let Some((key, value)) = map.next_entry::<&RawValue, &RawValue>()? {
            if self.0.len() == ARCHIVE_FIELDS_MAX {
                return Err(Error::custom("too many fields"));
            }
            self.0.push(Field { name: parse_text(key.get()), json: value.get(), is_read: Cell::new(false) });
        }
        Ok(self)
    }
}
