//! JSON from outside, read into a tree of bounded depth and size. What exceeds the bounds is skipped while reading, so it takes no memory.

use std::borrow::Cow;
use std::{fmt, io};

use serde::Deserialize;
use serde::de::{DeserializeSeed, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};
use serde_json::value::RawValue;
use serde_json::{Map, Value};

use crate::limits::{
    WEBHOOK_JSON_DEPTH_MAX, WEBHOOK_JSON_OBJECT_VALUES, WEBHOOK_JSON_VALUES_MAX, WEBHOOK_JSON_VALUES_RESERVED,
    WEBHOOK_TEXT_BYTES_MAX,
};

/// Reads a document, and says whether a part of it was skipped. `None`: it is not JSON.
pub(super) fn read(text: &str) -> Option<(Value, bool)> {
    let mut budget = Budget { values: WEBHOOK_JSON_VALUES_MAX, skipped: false };
    let mut reader = serde_json::Deserializer::from_str(text);
    let value = Bounded { budget: &mut budget, depth: 0 }.deserialize(&mut reader).ok()?;
    reader.end().ok()?;
    Some((value, budget.skipped))
}

/// An object with the line breaks and tabs in its strings escaped, and other control characters there replaced by spaces. Scripts paste
/// the output of commands between quotes, and Mattermost accepts that.
pub(super) fn with_escaped_controls(text: &str) -> Cow<'_, str> {
    if !text.trim_start().starts_with('{') || !text.trim_end().bytes().any(|byte| byte < b' ') {
        return Cow::Borrowed(text);
    }
    let (mut out, mut in_string, mut is_escaped) = (String::with_capacity(text.len()), false, false);
    for c in text.chars() {
        match c {
            '\n' if in_string => out.push_str("\\n"),
            '\t' if in_string => out.push_str("\\t"),
            '\r' if in_string => {}
            c if in_string && c < ' ' => out.push(' '),
            c => out.push(c),
        }
        in_string ^= c == '"' && !is_escaped;
        is_escaped = in_string && c == '\\' && !is_escaped;
    }
    Cow::Owned(out)
}

/// The JSON of the first `max` items of an object's list `alerts`, and how many items it has. No tree is built, so a list of any length
/// can be read one item at a time.
pub(super) fn alerts(object: &str, max: usize) -> (Vec<&str>, usize) {
    #[derive(Deserialize)]
    struct Group<'a> {
        #[serde(borrow)]
        alerts: &'a RawValue,
    }
    let Ok(Group { alerts }) = serde_json::from_str(object) else { return Default::default() };
    serde_json::Deserializer::from_str(alerts.get()).deserialize_seq(FirstItems { max }).unwrap_or_default()
}

struct FirstItems {
    max: usize,
}

impl<'de> Visitor<'de> for FirstItems {
    type Value = (Vec<&'de str>, usize);

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an array")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut array: A) -> Result<Self::Value, A::Error> {
        let (mut items, mut count) = (Vec::new(), 0);
        while let Some(item) = array.next_element::<&RawValue>()? {
            items.extend((count < self.max).then_some(item.get()));
            count += 1;
        }
        Ok((items, count))
    }
}

/// A string that is not empty, a number or a truth value, as text.
pub(super) fn scalar(value: &Value) -> Option<String> {
    match value {
        Value::String(text) => Some(super::markdown::clipped(text.trim()).to_owned()).filter(|text| !text.is_empty()),
        Value::Number(_) | Value::Bool(_) => Some(value.to_string()),
        _ => None,
    }
}

/// The start of a value with indentation, which alone can make it many times larger.
pub(super) fn pretty(value: &Value) -> String {
    let mut buffer = io::Cursor::new(vec![0; WEBHOOK_TEXT_BYTES_MAX].into_boxed_slice());
    // Fails only when the buffer is full.
    let _ = serde_json::to_writer_pretty(&mut buffer, value);
    let written = buffer.get_ref().get(..buffer.position() as usize).unwrap_or_default();
    String::from_utf8_lossy(written).into_owned()
}

struct Budget {
    /// How many more values may be kept.
    values: usize,
    skipped: bool,
}

/// Reads one value.
struct Bounded<'a> {
    budget: &'a mut Budget,
    /// Arrays and objects around it.
    depth: usize,
}

impl Bounded<'_> {
    /// The reader of the next value inside this one, unless that is too deep or only `reserved` values are left.
    fn inner(&mut self, reserved: usize) -> Option<Bounded<'_>> {
        let has_room = self.depth < WEBHOOK_JSON_DEPTH_MAX && self.budget.values > reserved;
        has_room.then_some(Bounded { budget: self.budget, depth: self.depth + 1 })
    }
}

impl<'de> DeserializeSeed<'de> for Bounded<'_> {
    type Value = Value;

    fn deserialize<D: Deserializer<'de>>(self, reader: D) -> Result<Value, D::Error> {
        self.budget.values = self.budget.values.saturating_sub(1);
        reader.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for Bounded<'_> {
    type Value = Value;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a JSON value")
    }

    fn visit_unit<E>(self) -> Result<Value, E> {
        Ok(Value::Null)
    }

    fn visit_bool<E>(self, value: bool) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_i64<E>(self, value: i64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_u64<E>(self, value: u64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_f64<E>(self, value: f64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_str<E>(self, value: &str) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_seq<A: SeqAccess<'de>>(mut self, mut array: A) -> Result<Value, A::Error> {
        let mut items = Vec::new();
        while let Some(inner) = self.inner(WEBHOOK_JSON_VALUES_RESERVED) {
            let Some(item) = array.next_element_seed(inner)? else { return Ok(items.into()) };
            items.push(item);
        }
        while array.next_element::<IgnoredAny>()?.is_some() {
            self.budget.skipped = true;
        }
        Ok(items.into())
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut object: A) -> Result<Value, A::Error> {
        self.budget.values = self.budget.values.saturating_sub(WEBHOOK_JSON_OBJECT_VALUES);
        let mut fields = Map::new();
        while let Some(inner) = self.inner(0) {
            let Some(name) = object.next_key::<String>()? else { return Ok(fields.into()) };
            fields.insert(name, object.next_value_seed(inner)?);
        }
        while object.next_entry::<IgnoredAny, IgnoredAny>()?.is_some() {
            self.budget.skipped = true;
        }
        Ok(fields.into())
    }
}
