//! The numbers and bullets of Word's lists (ECMA-376, part 1, 17.9). They are not in the text: a reader has to count them.

use std::collections::{HashMap, HashSet};

use super::xml::Element;
use crate::limits;

/// Word's lists have nine levels.
const LEVELS: usize = 9;

/// The lists of a document, and how far each has been counted.
pub(super) struct Numbering<'a> {
    lists: HashMap<&'a str, &'a Element>,
    definitions: HashMap<&'a str, &'a Element>,
    /// By definition: lists that share one continue each other.
    counters: HashMap<&'a str, [Option<u32>; LEVELS]>,
    /// The levels of lists that have had an item.
    begun: HashSet<(&'a str, usize)>,
}

impl<'a> Numbering<'a> {
    /// From the root of `numbering.xml`.
    pub(super) fn new(root: &'a Element) -> Self {
        let by_id = |name: &'a str, id: &str| {
            root.children_named(name).filter_map(|element| Some((element.attribute(id)?, element))).collect()
        };
        Self {
            lists: by_id("num", "numId"),
            definitions: by_id("abstractNum", "abstractNumId"),
            counters: HashMap::new(),
            begun: HashSet::new(),
        }
    }

    /// Counts the next item of a list and gives its marker.
    pub(super) fn next_marker(&mut self, list_id: &'a str, depth: usize) -> Option<String> {
        let list = *self.lists.get(list_id)?;
        let definition_id = list.value(&["abstractNumId"])?;
        let definition = *self.definitions.get(definition_id)?;
        let at_depth = |parent: &'a Element, name: &'a str, depth: usize| {
            parent
                .children_named(name)
                .find(|level| level.attribute("ilvl").and_then(|n| n.parse().ok()) == Some(depth))
        };
        let level = |depth: usize| {
            let own = at_depth(list, "lvlOverride", depth).and_then(|changed| changed.find(&["lvl"]));
            own.or_else(|| at_depth(definition, "lvl", depth))
        };
        let start = |depth: usize| level(depth).and_then(|level| level.number(&["start"])).unwrap_or(1);
        let restart = at_depth(list, "lvlOverride", depth).and_then(|changed| changed.number(&["startOverride"]));
        let restart = restart.filter(|_| self.begun.insert((list_id, depth)));

        let counters = self.counters.entry(definition_id).or_default();
        let (counter, deeper) = counters.get_mut(depth..)?.split_first_mut()?;
        *counter = restart.or(counter.map(|count| count.saturating_add(1))).or(Some(start(depth)));
        deeper.fill(None);

        let own = level(depth)?;
        if own.value(&["numFmt"]) == Some("bullet") {
            return Some("•".to_owned());
        }
        let pattern = own.value(&["lvlText"])?;
        let mut marker = pattern[..pattern.floor_char_boundary(limits::PREVIEW_LABEL_BYTES_MAX)].to_owned();
        for (outer, counter) in counters.iter().enumerate() {
            let format = level(outer).and_then(|level| level.value(&["numFmt"]));
            let format = format.filter(|_| own.find(&["isLgl"]).is_none()).unwrap_or("decimal");
            marker = marker.replace(&format!("%{}", outer + 1), &numeral(counter.unwrap_or(start(outer)), format));
        }
        Some(marker).filter(|marker| !marker.is_empty())
    }
}

/// A number in a format of 17.18.59. Unknown formats and numbers beyond a format's range are decimal.
fn numeral(number: u32, format: &str) -> String {
    let nth = |first: char| char::from_u32(u32::from(first) + number - 1).map(String::from).unwrap_or_default();
    match (format, number) {
        ("none", _) => String::new(),
        ("lowerLetter", 1..=26) => nth('a'),
        ("upperLetter", 1..=26) => nth('A'),
        ("lowerRoman", 1..=3_999) => roman(number).to_lowercase(),
        ("upperRoman", 1..=3_999) => roman(number),
        ("decimalZero", _) => format!("{number:02}"),
        ("decimalEnclosedCircle" | "decimalEnclosedCircleChinese", 1..=20) => nth('①'),
        ("chineseCounting" | "chineseCountingThousand" | "japaneseCounting" | "taiwaneseCountingThousand", 1..=99) => {
            chinese(number as usize)
        }
        _ => number.to_string(),
    }
}

fn roman(mut number: u32) -> String {
    let values = [1_000, 900, 500, 400, 100, 90, 50, 40, 10, 9, 5, 4, 1];
    let signs = ["M", "CM", "D", "CD", "C", "XC", "L", "XL", "X", "IX", "V", "IV", "I"];
    let mut text = String::new();
    for (value, sign) in values.into_iter().zip(signs) {
        text.push_str(&sign.repeat((number / value) as usize));
        number %= value;
    }
    text
}

/// For 1 to 99.
fn chinese(number: usize) -> String {
    const DIGITS: [&str; 10] = ["", "一", "二", "三", "四", "五", "六", "七", "八", "九"];
    match (number / 10, DIGITS[number % 10]) {
        (0, ones) => ones.to_owned(),
        (1, ones) => format!("十{ones}"),
        (tens, ones) => format!("{}十{ones}", DIGITS[tens]),
    }
}

#[cfg(test)]
mod tests {
    use super::super::xml;
    use super::*;

    #[test]
    fn numerals_have_their_formats() {
        assert_eq!([3, 10, 12, 40, 100].map(|n| numeral(n, "chineseCounting")), ["三", "十", "十二", "四十", "100"]);
        assert_eq!([4, 49, 0].map(|n| numeral(n, "lowerRoman")), ["iv", "xlix", "0"]);
        assert_eq!(["upperLetter", "decimalEnclosedCircle"].map(|format| numeral(2, format)), ["B", "②"]);
    }

    #[test]
    fn levels_restart_and_lists_continue_unless_they_override_the_start() {
        let tree = xml::parse(
            r#"<numbering><abstractNum abstractNumId="7">
            <lvl ilvl="0"><start val="1"/><numFmt val="chineseCounting"/><lvlText val="第%1条"/></lvl>
            <lvl ilvl="1"><start val="1"/><numFmt val="decimal"/><isLgl/><lvlText val="%1.%2"/></lvl></abstractNum>
            <num numId="1"><abstractNumId val="7"/></num><num numId="2"><abstractNumId val="7"/></num>
            <num numId="3"><abstractNumId val="7"/><lvlOverride ilvl="0"><startOverride val="1"/></lvlOverride></num>
            </numbering>"#
                .as_bytes(),
        );
        let mut numbering = Numbering::new(&tree.root);
        let items = [("1", 0), ("1", 1), ("1", 1), ("2", 0), ("2", 1), ("3", 0), ("3", 0), ("0", 0), ("1", 9)];
        let markers = items.map(|(list, depth)| numbering.next_marker(list, depth).unwrap_or_default());
        assert_eq!(markers, ["第一条", "1.1", "1.2", "第二条", "2.1", "第一条", "第二条", "", ""]);
    }
}
