//! A Bloom filter of the characters and character pairs of somebody's names, with those of their pinyin. It rules out nearly everybody
//! whom a search cannot find, a thousand times faster than matching does.

use super::pinyin;

/// A set of characters and pairs of them.
#[derive(Clone, Copy, Default)]
pub(super) struct Signature([u64; 4]);

impl Signature {
    /// Of names as they are compared. Spaces are left out, because a search may leave them out.
    pub(super) fn of_names(names: &[String]) -> Self {
        let mut signature = Self::default();
        for name in names {
            // What the previous character can end with, when it is typed.
            let mut ends: Vec<char> = Vec::new();
            for c in name.chars().filter(|c| !c.is_whitespace()) {
                let before = std::mem::replace(&mut ends, vec![c]);
                signature.add(c.encode_utf8(&mut [0; 4]), &before);
                for syllable in pinyin::syllables(c) {
                    signature.add(&syllable, &before);
                    ends.extend(syllable.chars().take(pinyin::initial_bytes(&syllable)).chain(syllable.chars().last()));
                }
            }
        }
        signature
    }

    /// Of the words of a search, which may stand anywhere in the names.
    pub(super) fn of_words(words: &[String]) -> Self {
        let mut signature = Self::default();
        words.iter().for_each(|word| signature.add(word, &[]));
        signature
    }

    /// False only if the names lack a part of the words.
    pub(super) fn covers(&self, words: &Self) -> bool {
        self.0.iter().zip(words.0).all(|(has, wanted)| has & wanted == wanted)
    }

    /// Adds a text that can follow any of the characters `before`.
    fn add(&mut self, text: &str, before: &[char]) {
        let first = text.chars().take(1).flat_map(|first| before.iter().map(move |end| (*end, first)));
        let pairs = text.chars().zip(text.chars().skip(1));
        for (left, right) in text.chars().map(|c| ('\0', c)).chain(first).chain(pairs) {
            let bit = (u64::from(left) << 21 | u64::from(right)).wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 56;
            self.0[bit as usize / 64] |= 1 << (bit % 64);
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::names::{NameSearch, form};

    fn may_find(typed: &str, names: &[String]) -> bool {
        let words: Vec<String> = form(typed).split_whitespace().map(str::to_owned).collect();
        Signature::of_names(names).covers(&Signature::of_words(&words))
    }

    #[test]
    fn other_people_are_ruled_out() {
        let names = ["w1", "张伟"].map(form);
        assert!(["zw", "zhw", "zhangwei", "张伟", "w1", ""].iter().all(|typed| may_find(typed, &names)));
        assert!(!["liming", "李明", "w2 smith"].iter().any(|typed| may_find(typed, &names)));
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(3_000))]
        #[test]
        fn nobody_who_is_found_is_ruled_out(
            name in "[张伟单吕a2 ]{1,5}",
            parts in prop::collection::vec("z|zh|zhang|zha|w|wei|we|d|dan|sh|shan|l|lv|lu|a|2|张|伟| ", 1..4),
        ) {
            let (names, typed) = ([form(&name)], parts.concat());
            prop_assert!(!NameSearch::new(Some(&typed)).finds_forms(&names) || may_find(&typed, &names));
        }
    }
}
