//! The search language, dates in filters, and matching. The first line of an input is the query, the rest a message.

#[path = "../../src/search/language.rs"]
mod language;
#[path = "../../src/search/matcher.rs"]
mod matcher;
#[path = "../../src/search/query.rs"]
mod query;
#[path = "../../src/search/simplified.rs"]
mod simplified;
#[path = "../../src/search/units.rs"]
mod units;

use matcher::Matcher;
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
        assert!(!part.terms().is_empty(), "the index needs a term");
        assert!(!alone.places(part.units())[0].is_empty(), "a text contains itself");
        assert_eq!(alone.places(&units)[0], places, "parts do not affect each other");
        assert!(places.iter().all(|place| place.start < place.end && place.end as usize <= length));
    }
    calls::behind_signs(&calls::without_code(message)).for_each(drop);
}
