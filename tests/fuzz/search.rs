//! The search language, dates in filters, and matching. The first line of an input is the query, the rest a message.

#[path = "../../src/search/language.rs"]
mod language;
#[path = "../../src/search/matcher.rs"]
mod matcher;
#[path = "../../src/search/part.rs"]
mod part;
#[path = "../../src/search/query.rs"]
mod query;
#[path = "../../src/search/simplified.rs"]
mod simplified;
#[path = "../../src/search/terms.rs"]
mod terms;
#[path = "../../src/search/units.rs"]
mod units;

use matcher::Matcher;
use part::{Fit, Part};
use query::Query;
use units::Units;

use crate::input::{calls, day};

pub(crate) fn run(input: &[u8]) {
    let input = String::from_utf8_lossy(input);
    let (typed, message) = input.split_once('\n').unwrap_or((&input, &input));
    let (units, length) = (Units::of(message), message.encode_utf16().count());
    let _ = query::check_limits(typed);
    let Query { parts, filters, .. } = Query::new(typed);
    for filter in filters {
        let _ = day::days(&filter.value, jiff::civil::date(2026, 12, 18));
    }
    for (part, places) in parts.iter().zip(Matcher::new(&parts).places(&units)) {
        let alone = Matcher::new(std::slice::from_ref(part));
        assert!(part.patterns().all(|pattern| !pattern.terms.is_empty()), "the index needs a term");
        assert_eq!(alone.places(&units)[0], places, "parts do not affect each other");
        assert!(places.iter().all(|place| place.start < place.end && place.end as usize <= length));
    }
    if let Some(whole) = Part::new(typed, Fit::Whole) {
        assert!(!Matcher::new(&[whole]).places(&Units::of(typed))[0].is_empty(), "a text contains itself");
    }
    assert!(terms::indexed(&units).lines().all(|term| !term.is_empty()));
    calls::behind_signs(&calls::without_code(message)).for_each(drop);
}
