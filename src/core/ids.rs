//! Identifiers and the hybrid logical clock they come from. Pure: the wall clock arrives as an input.
//!
//! An id is 64 bits, time-ordered and unique across nodes: 41 bits of milliseconds since 2024-01-01, 10 bits of node,
//! 12 bits of counter. The id of whatever an entry creates *is* that entry's id, so it is never stored a second time.

use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// Milliseconds from the Unix epoch to 2024-01-01T00:00:00Z, the zero of every id.
pub const ID_EPOCH_MS: u64 = 1_704_067_200_000;
/// The last millisecond that an id has bits for, in 2093.
const ID_LAST_MS: u64 = ID_EPOCH_MS + (1 << (63 - COUNTER_BITS - NODE_BITS)) - 1;

/// Bits of an id that hold the per-millisecond counter.
const COUNTER_BITS: u32 = 12;
/// Bits of an id that hold the node.
const NODE_BITS: u32 = 10;

macro_rules! id_type {
    ($(#[$doc:meta])* $name:ident) => {
        $(#[$doc])*
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
        pub struct $name(pub u64);

        impl std::fmt::Display for $name {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                write!(f, "{}", self.0)
            }
        }

        impl std::fmt::Debug for $name {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                write!(f, concat!(stringify!($name), "({})"), self.0)
            }
        }

        impl std::str::FromStr for $name {
            type Err = std::num::ParseIntError;
            fn from_str(text: &str) -> Result<Self, Self::Err> {
                text.parse().map($name)
            }
        }

        impl Serialize for $name {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serializer.serialize_str(itoa::Buffer::new().format(self.0))
            }
        }

        impl<'de> Deserialize<'de> for $name {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                deserializer.deserialize_str(IdVisitor).map($name)
            }
        }
    };
}

/// Reads an id from its JSON form, a string of decimal digits (JavaScript's numbers cannot hold 64 bits).
struct IdVisitor;

impl serde::de::Visitor<'_> for IdVisitor {
    type Value = u64;

    fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("an id: a string of decimal digits")
    }

    fn visit_str<E: serde::de::Error>(self, text: &str) -> Result<u64, E> {
        text.parse().map_err(|_| E::invalid_value(serde::de::Unexpected::Str(text), &self))
    }
}

id_type!(
    /// A person or a bot.
    UserId
);
id_type!(
    /// A conversation.
    ChannelId
);
id_type!(
    /// One message, across all channels.
    MessageId
);
id_type!(
    /// One signed-in device.
    SessionId
);
id_type!(
    /// One invitation link.
    InviteId
);
id_type!(
    /// One webhook. Its messages have it as their sender.
    WebhookId
);
id_type!(
    /// One of the company's directories.
    DirectoryId
);
id_type!(
    /// A user group.
    UserGroupId
);

/// A hybrid logical clock reading: 48 bits of Unix milliseconds, 16 bits of counter. Readings of one node only grow.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Hlc(pub u64);

impl Hlc {
    /// The highest counter a reading may hold: ids have 12 bits for it, so the clock runs ahead by 1 ms beyond that.
    const COUNTER_MAX: u64 = (1 << COUNTER_BITS) - 1;

    /// The reading's wall-clock part, in Unix milliseconds.
    #[must_use]
    pub const fn unix_ms(self) -> u64 {
        self.0 >> 16
    }

    /// The next reading of a clock that last read `self`, when the wall clock says `now_ms`. Always greater than `self`,
    /// also when the wall clock was set back. A wall clock that says a time no id can hold (an empty battery, a wrong
    /// century) counts as the nearest one that does, so that ids differ whatever it says.
    #[must_use]
    pub const fn next(self, now_ms: u64) -> Self {
        let now_ms = if now_ms < ID_EPOCH_MS { ID_EPOCH_MS } else { now_ms };
        let now_ms = if now_ms > ID_LAST_MS { ID_LAST_MS } else { now_ms };
        if now_ms > self.unix_ms() {
            return Self(now_ms << 16);
        }
        let counter = self.0 & 0xffff;
        if counter < Self::COUNTER_MAX { Self(self.0 + 1) } else { Self((self.unix_ms() + 1) << 16) }
    }

    /// The last of the next `count` readings. An entry that makes several records has all of them for itself, so that each gets an id
    /// of its own: see [`earlier_id`].
    #[must_use]
    pub const fn next_of(self, now_ms: u64, count: u64) -> Self {
        let first = self.next(now_ms);
        Self::numbered(first.number() + count.saturating_sub(1))
    }

    /// The reading that many before this one.
    #[must_use]
    pub const fn earlier(self, steps: u64) -> Self {
        Self::numbered(self.number().wrapping_sub(steps))
    }

    /// Readings without the gap between the counter's end and the next millisecond.
    const fn number(self) -> u64 {
        (self.unix_ms() << COUNTER_BITS) | (self.0 & Self::COUNTER_MAX)
    }

    const fn numbered(number: u64) -> Self {
        Self(((number >> COUNTER_BITS) << 16) | (number & Self::COUNTER_MAX))
    }

    /// The id of what the entry with this reading, written by `node`, creates.
    #[must_use]
    pub const fn id(self, node: u16) -> u64 {
        let ms = self.unix_ms().saturating_sub(ID_EPOCH_MS);
        (ms << (COUNTER_BITS + NODE_BITS))
            | (((node as u64) & ((1 << NODE_BITS) - 1)) << COUNTER_BITS)
            | (self.0 & Self::COUNTER_MAX)
    }
}

/// The id that belongs to the reading that many before the one of `id`, of the same node. An entry that makes several records has the
/// readings before its own for them: [`Hlc::next_of`].
#[must_use]
pub const fn earlier_id(id: u64, steps: u64) -> u64 {
    const NODE: u64 = ((1 << NODE_BITS) - 1) << COUNTER_BITS;
    let reading = (id >> (COUNTER_BITS + NODE_BITS) << COUNTER_BITS) | (id & Hlc::COUNTER_MAX);
    let earlier = reading.wrapping_sub(steps);
    (earlier >> COUNTER_BITS << (COUNTER_BITS + NODE_BITS)) | (id & NODE) | (earlier & Hlc::COUNTER_MAX)
}

/// The lowest id of a millisecond.
#[must_use]
pub const fn first_id_at(unix_ms: u64) -> u64 {
    Hlc(0).next(unix_ms).id(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_entry_that_makes_many_has_an_id_for_each_and_shares_none() {
        let mut clock = Hlc::default().next(ID_EPOCH_MS + 5);
        let mut last_id = clock.id(3);
        for count in [1, 3, 4_000, 9_000, 1, 1_000] {
            let entry = clock.next_of(ID_EPOCH_MS + 5, count);
            assert!(entry > clock);
            for steps in (0..count).rev() {
                let id = earlier_id(entry.id(3), steps);
                assert_eq!(id, entry.earlier(steps).id(3));
                assert!(id > last_id, "ids are unique and ordered");
                last_id = id;
            }
            assert_eq!(last_id, entry.id(3), "the last one has the entry's own");
            clock = entry;
        }
        assert_eq!(Hlc::default().next_of(ID_EPOCH_MS, 1), Hlc::default().next(ID_EPOCH_MS));
    }

    #[test]
    fn clock_only_grows_even_when_the_wall_clock_is_set_back() {
        let mut clock = Hlc::default();
        let mut last_id = 0;
        for now_ms in [ID_EPOCH_MS + 5, ID_EPOCH_MS + 5, ID_EPOCH_MS + 1, ID_EPOCH_MS, ID_EPOCH_MS + 6] {
            for _ in 0..5_000 {
                let next = clock.next(now_ms);
                assert!(next > clock);
                assert!(next.id(3) > last_id, "ids are unique and ordered");
                last_id = next.id(3);
                clock = next;
            }
        }
    }

    #[test]
    fn ids_differ_and_grow_whatever_the_wall_clock_says() {
        const YEAR_MS: u64 = 31_557_600_000;
        let (mut clock, mut last_id) = (Hlc::default(), 0);
        for now_ms in [0, 1, 45 * YEAR_MS, ID_EPOCH_MS - 1, 0, ID_LAST_MS, 400 * YEAR_MS, u64::MAX, 0] {
            for _ in 0..5_000 {
                clock = clock.next(now_ms);
                let id = clock.id(1);
                assert!(id > last_id, "at {now_ms}: {id} after {last_id}");
                last_id = id;
            }
        }
    }

    #[test]
    fn ids_travel_as_strings() {
        let id = UserId(u64::MAX);
        assert_eq!(serde_json::to_string(&id).unwrap(), "\"18446744073709551615\"");
        assert_eq!(serde_json::from_str::<UserId>("\"7\"").unwrap(), UserId(7));
        for number in [0, 9, 10, 1_234_567_890, u64::MAX - 1] {
            assert_eq!(serde_json::to_string(&UserId(number)).unwrap(), format!("\"{number}\""));
        }
        assert!(serde_json::from_str::<UserId>("7").is_err());
        assert!(serde_json::from_str::<UserId>("\"-1\"").is_err());
    }
}
