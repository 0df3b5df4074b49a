//! JSON from outside, read into a tree of bounded depth and size. What exceeds the bounds is skipped while reading, so it takes no memory.

use std::{fmt, io};

use serde::de::{DeserializeSeed, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};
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
