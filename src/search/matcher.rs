//! Finds all parts of a search in one pass over a text, so that neither their number nor their length multiplies the work.
//!
//! This is the shift-and algorithm (Baeza-Yates and Gonnet). The bytes of all patterns are numbered one after the other, and the state has
//! a bit for each: it is set when the folded text so far ends with that byte and those before it in its pattern.

use std::ops::Range;

use super::part::{Gaps, Part, Pattern, distinct_patterns};
use super::units::{Gap, Units};
use crate::limits::SEARCH_HIGHLIGHTS_MAX;

/// A bit for each byte of each pattern.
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
pub(super) struct Matcher {
    /// The patterns of each part, by their place in `patterns`.
    parts: Vec<Vec<usize>>,
    /// The bits of each pattern, in order.
    patterns: Vec<Range<usize>>,
    /// For each byte, where the patterns have it, if anywhere.
    bytes: Vec<Option<Bits>>,
    /// For each byte, the gaps after which it can start a pattern. Most of a text is passed over by this alone.
    openers: Vec<Gaps>,
    /// For each byte, whether it can be the second of a pattern. The first byte of a Chinese character says little.
    seconds: [bool; 256],
    /// Some pattern can start within a unit. Otherwise, the first byte of a unit decides.
    opens_inside: bool,
    /// For each gap, the bytes that may follow it.
    follows: Vec<Bits>,
    /// For each gap, the last bytes that may come before it.
    ends: Vec<Bits>,
    none: Bits,
}

impl Matcher {
    pub(super) fn new(parts: &[Part]) -> Self {
        let patterns = distinct_patterns(parts);
        let none = Bits(vec![0; patterns.iter().map(|pattern| pattern.steps.len()).sum::<usize>().div_ceil(64)]);
        let number = |pattern: &Pattern| patterns.iter().position(|other| *other == pattern);
        let mut matcher = Self {
            parts: parts.iter().map(|part| part.patterns().filter_map(number).collect()).collect(),
            patterns: Vec::new(),
            bytes: vec![None; 256],
            openers: vec![Gaps::default(); 256],
            seconds: [patterns.iter().any(|pattern| pattern.steps.len() == 1); 256],
            opens_inside: patterns.iter().any(|pattern| pattern.steps[0].before.has(Gap::Inside)),
            follows: vec![none.clone(); Gap::ALL.len()],
            ends: vec![none.clone(); Gap::ALL.len()],
            none,
        };
        for pattern in patterns {
            matcher.add(pattern);
        }
        matcher
    }

    fn add(&mut self, pattern: &Pattern) {
        let first = self.patterns.last().map_or(0, |before| before.end);
        let bits = first..first + pattern.steps.len();
        for (bit, step) in bits.clone().zip(&pattern.steps) {
            let byte = usize::from(step.byte);
            self.bytes[byte].get_or_insert_with(|| self.none.clone()).set(bit);
            self.seconds[byte] |= bit == first + 1;
            for gap in Gap::ALL.into_iter().filter(|gap| step.before.has(*gap)) {
                self.follows[gap as usize].set(bit);
                if bit == first {
                    self.openers[byte] = self.openers[byte].with(gap);
                }
            }
        }
        for gap in Gap::ALL.into_iter().filter(|gap| pattern.after.has(*gap)) {
            self.ends[gap as usize].set(bits.end - 1);
        }
        self.patterns.push(bits);
    }

    /// For each part, where the text has it, in code units of UTF-16: the first [`SEARCH_HIGHLIGHTS_MAX`] places of each of its
    /// patterns. A place covers whole units, and places of one pattern that touch are one.
    pub(super) fn places(&self, text: &Units) -> Vec<Vec<Range<u32>>> {
        let mut places: Vec<Vec<Range<u32>>> = vec![Vec::new(); self.patterns.len()];
        let (mut state, mut starts, mut is_idle) = (self.none.clone(), self.none.clone(), true);
        self.patterns.iter().for_each(|bits| starts.set(bits.start));
        let (units, folded) = (text.all(), text.text(text.all()).as_bytes());
        for (index, unit) in units.iter().enumerate() {
            let (first, end) = (unit.folded.start as usize, unit.folded.end as usize);
            if is_idle && !self.opens_inside && !self.may_open(folded, first, unit.gap) {
                continue;
            }
            for (at, byte) in (first..end).zip(&folded[first..end]) {
                let (byte, before) = (usize::from(*byte), if at == first { unit.gap } else { Gap::Inside });
                if is_idle && !self.may_open(folded, at, before) {
                    continue;
                }
                let (fitting, follows) =
                    (&self.bytes[byte].as_ref().unwrap_or(&self.none).0, &self.follows[before as usize].0);
                let (mut carry, mut any) = (0, 0);
                for (index, word) in state.0.iter_mut().enumerate() {
                    let shifted = *word << 1 | carry | starts.0[index];
                    (*word, carry) = (shifted & fitting[index] & follows[index], *word >> 63);
                    any |= *word;
                }
                is_idle = any == 0;
                let next = || units.get(index + 1).map_or(Gap::Apart, |next| next.gap);
                let after = if at + 1 < end { Gap::Inside } else { next() };
                while let Some(pattern) = self.completed(&state, after) {
                    let (bits, found) = (&self.patterns[pattern], &mut places[pattern]);
                    state.clear(bits.clone());
                    let place = text.shown(at + 1 - bits.len()..at + 1);
                    let is_full = found.len() == SEARCH_HIGHLIGHTS_MAX;
                    match found.last_mut() {
                        Some(last) if place.start <= last.end => last.end = place.end,
                        _ if is_full => starts.clear(bits.clone()),
                        _ => found.push(place),
                    }
                }
            }
        }
        self.parts.iter().map(|own| own.iter().flat_map(|pattern| places[*pattern].clone()).collect()).collect()
    }

    /// Whether a pattern may start at this byte, judged by it and the next one.
    fn may_open(&self, folded: &[u8], at: usize, before: Gap) -> bool {
        let second = folded.get(at + 1).copied().unwrap_or(0);
        self.openers[usize::from(folded[at])].has(before) & self.seconds[usize::from(second)]
    }

    /// A pattern whose last bit is set, and that may end before this gap.
    fn completed(&self, state: &Bits, after: Gap) -> Option<usize> {
        let ended = state.0.iter().zip(&self.ends[after as usize].0).map(|(state, ends)| state & ends);
        let (index, word) = ended.enumerate().find(|(_, word)| *word != 0)?;
        Some(self.patterns.partition_point(|bits| bits.end <= index * 64 + word.trailing_zeros() as usize))
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::super::part::Fit;
    use super::*;

    /// The same for one pattern, by comparing it at every position.
    fn compared(pattern: &Pattern, text: &Units) -> Vec<Range<u32>> {
        let folded = text.text(text.all()).as_bytes();
        let mut gaps = vec![Gap::Inside; folded.len()];
        text.all().iter().for_each(|unit| gaps[unit.folded.start as usize] = unit.gap);
        gaps.push(Gap::Apart);
        let (length, mut places, mut at) = (pattern.steps.len(), Vec::<Range<u32>>::new(), 0);
        while at + length <= folded.len() {
            let fits =
                pattern.steps.iter().zip(at..).all(|(step, at)| step.byte == folded[at] && step.before.has(gaps[at]));
            if !fits || !pattern.after.has(gaps[at + length]) {
                at += 1;
                continue;
            }
            let place = text.shown(at..at + length);
            match places.last_mut() {
                Some(last) if place.start <= last.end => last.end = place.end,
                _ => places.push(place),
            }
            at += length;
        }
        places.truncate(SEARCH_HIGHLIGHTS_MAX);
        places
    }

    #[test]
    fn a_part_longer_than_a_word_of_bits_is_found() {
        let parts = [Part::new(&format!("{}了", "的".repeat(200)), Fit::Partial).unwrap()];
        let first = |text: String| Matcher::new(&parts).places(&Units::of(&text))[0].first().cloned();
        assert_eq!(first(format!("{}了了", "的".repeat(1_000))), Some(800..1_001));
        assert_eq!(first(format!("{0}，{0}了", "的".repeat(150))), None);
    }

    proptest! {
        #[test]
        fn one_pass_finds_what_comparing_each_pattern_finds(
            sought in prop::collection::vec(("([的了aA ，]|1{1,3}){1,4}", prop::sample::select(vec![Fit::Whole, Fit::Partial])), 0..40),
            text in "([的了aA ，]|1{1,3}){0,300}",
        ) {
            let parts: Vec<Part> = sought.iter().filter_map(|(text, fit)| Part::new(text, *fit)).collect();
            let text = Units::of(&text);
            let each = |part: &Part| part.patterns().flat_map(|pattern| compared(pattern, &text)).collect::<Vec<_>>();
            prop_assert_eq!(Matcher::new(&parts).places(&text), parts.iter().map(each).collect::<Vec<_>>());
        }
    }
}
