//! The keys of the applied state: a small closed enum whose order is the order of its bytes. [`super::records`] lists them.

use super::ids::{ChannelId, InviteId, SessionId, UserId, WebhookId};

pub use super::records::Key;

/// A 16-byte lookup hash of a name or a token.
pub type LookupHash = [u8; 16];

/// The longest encoded key, in bytes.
pub const KEY_BYTES_MAX: usize = 17;

/// The lookup hash of a name: what is compared is the name in lower case.
#[must_use]
pub fn name_hash(name: &str) -> LookupHash {
    let digest = blake3::hash(name.to_lowercase().as_bytes());
    let mut hash = [0; 16];
    hash.copy_from_slice(digest.as_bytes().split_at(16).0);
    hash
}

/// An encoded key: at most [`KEY_BYTES_MAX`] bytes, on the stack.
#[derive(Clone, Copy)]
pub struct KeyBytes {
    bytes: [u8; KEY_BYTES_MAX],
    len: u8,
}

impl std::ops::Deref for KeyBytes {
    type Target = [u8];
    fn deref(&self) -> &[u8] {
        self.bytes.split_at(usize::from(self.len)).0
    }
}

impl KeyBytes {
    /// The bytes of a kind, without fields yet.
    pub(super) const fn of(kind: u8) -> Self {
        let mut bytes = [0; KEY_BYTES_MAX];
        bytes[0] = kind;
        Self { bytes, len: 1 }
    }

    fn push(&mut self, part: &[u8]) {
        let start = usize::from(self.len);
        if let Some(place) = self.bytes.get_mut(start..start + part.len()) {
            place.copy_from_slice(part);
            self.len += part.len() as u8;
        }
    }
}

/// A field of a key. Its bytes sort as its values do.
pub(super) trait Part: Copy + Sized {
    /// The lowest value.
    const FIRST: Self;
    /// The highest value.
    const LAST: Self;
    /// Appends its bytes.
    fn put(self, bytes: &mut KeyBytes);
    /// Takes it off the front.
    fn take(bytes: &mut &[u8]) -> Option<Self>;
    /// Appends its bits to those of the earlier fields.
    fn rank(self, earlier: u128) -> u128;
}

macro_rules! number_parts {
    ($($type:ty),+) => {$(
        impl Part for $type {
            const FIRST: Self = 0;
            const LAST: Self = Self::MAX;

            fn put(self, bytes: &mut KeyBytes) {
                bytes.push(&self.to_be_bytes());
            }

            fn take(bytes: &mut &[u8]) -> Option<Self> {
                let (part, rest) = bytes.split_first_chunk()?;
                *bytes = rest;
                Some(Self::from_be_bytes(*part))
            }

            fn rank(self, earlier: u128) -> u128 {
                earlier << Self::BITS | u128::from(self)
            }
        }
    )+};
}

macro_rules! id_parts {
    ($($type:ident),+) => {$(
        impl Part for $type {
            const FIRST: Self = Self(0);
            const LAST: Self = Self(u64::MAX);

            fn put(self, bytes: &mut KeyBytes) {
                self.0.put(bytes);
            }

            fn take(bytes: &mut &[u8]) -> Option<Self> {
                u64::take(bytes).map(Self)
            }

            fn rank(self, earlier: u128) -> u128 {
                self.0.rank(earlier)
            }
        }
    )+};
}

number_parts!(u16, u64);
id_parts!(UserId, ChannelId, SessionId, InviteId, WebhookId);

impl Part for LookupHash {
    const FIRST: Self = [0; 16];
    const LAST: Self = [0xff; 16];

    fn put(self, bytes: &mut KeyBytes) {
        bytes.push(&self);
    }

    fn take(bytes: &mut &[u8]) -> Option<Self> {
        let (part, rest) = bytes.split_first_chunk()?;
        *bytes = rest;
        Some(*part)
    }

    /// A hash is the only field of its key.
    fn rank(self, _: u128) -> u128 {
        u128::from_be_bytes(self)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::records::Layout;

    /// A key of any kind: the kind's number with fields that are often small, so that keys share them.
    fn any_key() -> impl Strategy<Value = Key> {
        let field = prop_oneof![0..4u64, any::<u64>()].prop_map(u64::to_be_bytes);
        (any::<prop::sample::Index>(), field.clone(), field).prop_map(|(which, a, b)| {
            let kinds: Vec<u8> = (1..=u8::MAX).filter(|kind| example(*kind, &[0; 16]).is_some()).collect();
            assert_eq!(kinds.len(), Key::KINDS);
            example(kinds[which.index(kinds.len())], &[a, b].concat()).unwrap()
        })
    }

    /// The key of a kind whose fields begin with these bytes.
    fn example(kind: u8, fields: &[u8]) -> Option<Key> {
        (0..=fields.len()).find_map(|len| Key::decode(&[&[kind], &fields[..len]].concat()))
    }

    proptest! {
        #[test]
        fn bytes_round_trip_and_sort_as_the_enum_does(a in any_key(), b in any_key()) {
            prop_assert_eq!(Key::decode(&a.encode()), Some(a));
            prop_assert_eq!(a.cmp(&b), a.encode().cmp(&b.encode()));
            prop_assert_eq!(a.cmp(&b), (a.line(), a.rank()).cmp(&(b.line(), b.rank())));
            prop_assert!(Key::FIRST <= a && a <= Key::LAST);
        }

        #[test]
        fn a_row_is_found_in_its_block(key in any_key()) {
            let (block, slot) = key.block(32);
            prop_assert_eq!(block.in_block(32, slot), Some(key));
            prop_assert_eq!(block.in_block(32, 32), None);
            if key.layout() == Layout::Small || key.layout() == Layout::Long {
                prop_assert_eq!((block, slot), (key, 0));
            }
        }

        #[test]
        fn foreign_bytes_are_refused_without_a_panic(bytes in proptest::collection::vec(any::<u8>(), 0..24)) {
            if let Some(key) = Key::decode(&bytes) {
                prop_assert_eq!(&*key.encode(), &bytes[..]);
            }
        }
    }

    #[test]
    fn names_differ_only_beyond_case() {
        assert_eq!(name_hash("Anna"), name_hash("anna"));
        assert_ne!(name_hash("anna"), name_hash("anne"));
    }
}
