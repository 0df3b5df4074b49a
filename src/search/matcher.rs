//! Finds all parts of a search in one pass over a text, so that neither their number nor their length multiplies the work.
//!
//! This is the shift-and algorithm (Baeza-Yates and Gonnet). The units of all parts are numbered one after the other, and the state has a
//! bit for each: it is set when the text so far ends with that unit and those before it in its part.

use std::collections::HashMap;
use std::ops::Range;

use super::units::{Part, Units};
use crate::limits::SEARCH_HIGHLIGHTS_MAX;

/// A bit for each unit of each part.
#[derive(Clone)]
struct Bits(Vec<u64>);

impl Bits {
    fn set(&mut self, at: usize) {
        self.0[at / 64] |= 1 << (at % 64);
    }

    fn clear(&mut self, range: Range<usize>) {
        range.for_each(|at| self.0[at / 64] &= !(1 << (at % 64)));
    }
}

/// The parts of a search, prepared for matching.
pub(super) struct Matcher<'a> {
    /// The bits of each part, in order.
    parts: Vec<Range<usize>>,
    /// Where each distinct unit stands.
    positions: HashMap<&'a str, Bits>,
    /// Last units that match as prefixes, with their bits.
    prefixes: Vec<(&'a str, usize)>,
    /// Units that must follow the one before without a gap.
    glued: Bits,
    /// The last unit of each part.
    ends: Bits,
    none: Bits,
}

impl<'a> Matcher<'a> {
    pub(super) fn new(parts: &'a [Part]) -> Self {
        let none = Bits(vec![0; parts.iter().map(|part| part.units().len()).sum::<usize>().div_ceil(64)]);
        let (glued, ends) = (none.clone(), none.clone());
        let mut matcher =
            Self { parts: Vec::new(), positions: HashMap::new(), prefixes: Vec::new(), glued, ends, none };
        for part in parts {
            let (units, first) = (part.units(), matcher.parts.last().map_or(0, |before| before.end));
            for at in 0..units.len() {
                matcher.positions.entry(units.text(at)).or_insert_with(|| matcher.none.clone()).set(first + at);
                matcher.prefixes.extend(part.is_open_at(at).then_some((units.text(at), first + at)));
                if units.is_pair(at) {
                    matcher.glued.set(first + at + 1);
                }
            }
            matcher.ends.set(first + units.len() - 1);
            matcher.parts.push(first..first + units.len());
        }
        matcher
    }

    /// For each part, the first [`SEARCH_HIGHLIGHTS_MAX`] places where the text has it, in code units of UTF-16; places that touch are
    /// one. Blanks and signs between words make no difference.
    pub(super) fn places(&self, text: &Units) -> Vec<Vec<Range<u32>>> {
        let mut places: Vec<Vec<Range<u32>>> = vec![Vec::new(); self.parts.len()];
        let (mut state, mut starts, mut fitting) = (self.none.clone(), self.none.clone(), self.none.clone());
        self.parts.iter().for_each(|bits| starts.set(bits.start));
        for at in 0..text.len() {
            let unit = text.text(at);
            fitting.0.copy_from_slice(&self.positions.get(unit).unwrap_or(&self.none).0);
            self.prefixes.iter().filter(|(prefix, _)| unit.starts_with(prefix)).for_each(|(_, bit)| fitting.set(*bit));
            let needs_glue = if at > 0 && text.is_pair(at - 1) { &self.none } else { &self.glued };
            // A last bit is cleared as soon as it is set, so nothing shifts from one part into the next.
            let mut carry = 0;
            for (index, word) in state.0.iter_mut().enumerate() {
                let shifted = *word << 1 | carry | starts.0[index];
                (*word, carry) = (shifted & fitting.0[index] & !needs_glue.0[index], *word >> 63);
            }
            while let Some(part) = self.completed(&state) {
                let (bits, found) = (&self.parts[part], &mut places[part]);
                state.clear(bits.clone());
                let (place, is_full) = (text.shown(at + 1 - bits.len()..at + 1), found.len() == SEARCH_HIGHLIGHTS_MAX);
                match found.last_mut() {
                    Some(last) if place.start <= last.end => last.end = place.end,
                    _ if is_full => starts.clear(bits.clone()),
                    _ => found.push(place),
                }
            }
        }
        places
    }

    /// A part whose last bit is set.
    fn completed(&self, state: &Bits) -> Option<usize> {
        let ended = state.0.iter().zip(&self.ends.0).map(|(state, ends)| state & ends);
        let (index, word) = ended.enumerate().find(|(_, word)| *word != 0)?;
        Some(self.parts.partition_point(|bits| bits.end <= index * 64 + word.trailing_zeros() as usize))
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    /// The same for one part, by comparing it at every position.
    fn compared(part: &Part, text: &Units) -> Vec<Range<u32>> {
        let (units, mut places, mut at) = (part.units(), Vec::<Range<u32>>::new(), 0);
        while at + units.len() <= text.len() {
            let fits = |step: usize| {
                let (there, sought) = (text.text(at + step), units.text(step));
                (there == sought || part.is_open_at(step) && there.starts_with(sought))
                    && (step == 0 || !units.is_pair(step - 1) || text.is_pair(at + step - 1))
            };
            if !(0..units.len()).all(fits) {
                at += 1;
                continue;
            }
            let place = text.shown(at..at + units.len());
            match places.last_mut() {
                Some(last) if place.start <= last.end => last.end = place.end,
                _ => places.push(place),
            }
            at += units.len();
        }
        places.truncate(SEARCH_HIGHLIGHTS_MAX);
        places
    }

    #[test]
    fn a_part_longer_than_a_word_of_bits_is_found() {
        let parts = [Part::new(&format!("{}了", "的".repeat(200)), true).unwrap()];
        let first = |text: String| Matcher::new(&parts).places(&Units::of(&text))[0].first().cloned();
        assert_eq!(first(format!("{}了了", "的".repeat(1_000))), Some(800..1_001));
        assert_eq!(first(format!("{0}，{0}了", "的".repeat(150))), None);
    }

    proptest! {
        #[test]
        fn one_pass_finds_what_comparing_each_part_finds(
            sought in prop::collection::vec(("[的了a ，]{1,6}", any::<bool>()), 0..40),
            text in "[的了a ，]{0,400}",
        ) {
            let parts: Vec<Part> = sought.iter().filter_map(|(text, open)| Part::new(text, *open)).collect();
            let text = Units::of(&text);
            let expected: Vec<_> = parts.iter().map(|part| compared(part, &text)).collect();
            prop_assert_eq!(Matcher::new(&parts).places(&text), expected);
        }
    }
}
