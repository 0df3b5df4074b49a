//! Numbers and dates in the cells of a spreadsheet, as people see them there. A cell keeps `42` and how it looks: a personnel number is
//! `0042` on the screen, and that is what its owner types.

/// A sign of a format code: one that stands for a part of the value, or a text of its own.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Sign {
    Part(char),
    Text(char),
}

/// The signs of a format code for usual values; those for negative ones and for texts follow behind a semicolon.
fn signs(code: &str) -> Vec<Sign> {
    let (mut found, mut rest) = (Vec::new(), code.chars());
    while let Some(c) = rest.next() {
        match c {
            ';' => break,
            '"' => found.extend(rest.by_ref().take_while(|c| *c != '"').map(Sign::Text)),
            '\\' => found.extend(rest.next().map(Sign::Text)),
            // Room as wide as the next character, or filled with it.
            '_' | '*' => drop(rest.next()),
            // A colour, a language.
            '[' => drop(rest.by_ref().find(|c| *c == ']')),
            '-' | ' ' | '/' | '(' | ')' => found.push(Sign::Text(c)),
            c if !c.is_ascii() => found.push(Sign::Text(c)),
            c => found.push(Sign::Part(c)),
        }
    }
    found
}

/// A number as it looks with this format code. What groups or rounds digits is left out: nobody signs in with an amount.
pub(super) fn number(value: f64, code: &str) -> String {
    let whole = value.fract() == 0.0 && value.abs() < 1e15;
    if !whole {
        return general(value);
    }
    let digits = format!("{:.0}", value.abs());
    let sign = if value < 0.0 { "-" } else { "" };
    format!("{sign}{}", laid_out(&digits, &signs(code)).unwrap_or(digits))
}

/// Digits in the places of a format code, from the right; the first place takes all that are left.
fn laid_out(digits: &str, signs: &[Sign]) -> Option<String> {
    let is_place = |sign: &Sign| matches!(sign, Sign::Part('0' | '#' | '?'));
    let known = signs.iter().all(|sign| is_place(sign) || matches!(sign, Sign::Text(c) if *c != '/'));
    let first = signs.iter().position(is_place).filter(|_| known)?;
    let (mut shown, mut digits) = (Vec::new(), digits.chars().rev());
    for (at, sign) in signs.iter().enumerate().rev() {
        match sign {
            Sign::Text(c) => shown.push(*c),
            Sign::Part(place) => shown.extend(digits.next().or((*place == '0').then_some('0'))),
        }
        if at == first {
            shown.extend(digits.by_ref());
        }
    }
    Some(shown.into_iter().rev().collect())
}

/// A number without a format: at most fifteen digits, as no spreadsheet keeps more.
fn general(value: f64) -> String {
    if value.abs() >= 1e15 {
        return format!("{value:.5E}").replace('E', "E+");
    }
    format!("{value:.14e}").parse::<f64>().unwrap_or(value).to_string()
}

/// `36:00`, `09:30:15`.
pub(super) fn duration(days: f64) -> String {
    let (seconds, sign) = ((days.abs() * 86_400.0).round() as u64, if days < 0.0 { "-" } else { "" });
    let text = format!("{sign}{:02}:{:02}", seconds / 3_600, seconds / 60 % 60);
    if seconds.is_multiple_of(60) { text } else { format!("{text}:{:02}", seconds % 60) }
}

/// A moment in a cell.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Moment {
    pub(super) year: u16,
    pub(super) month: u8,
    pub(super) day: u8,
    pub(super) hour: u8,
    pub(super) minute: u8,
    pub(super) second: u8,
}

/// A date as it looks with this format code, if that says it in full; else as `2026-12-18`. What the computer decides (`12/18/26`
/// here, `18.12.26` there) is not in the file.
pub(super) fn date(at: Moment, code: &str) -> String {
    written(at, &signs(code)).unwrap_or_else(|| standard(at))
}

fn written(at: Moment, signs: &[Sign]) -> Option<String> {
    let (mut shown, mut rest, mut parts) = (String::new(), signs, String::new());
    while let Some(sign) = rest.first() {
        let same = rest.iter().take_while(|other| *other == sign).count();
        match (sign, same) {
            (Sign::Text(c), _) => {
                shown.push(*c);
                rest = rest.get(1..)?;
                continue;
            }
            (Sign::Part('y' | 'Y'), 4) => shown.push_str(&at.year.to_string()),
            (Sign::Part('m' | 'M'), 1) => shown.push_str(&at.month.to_string()),
            (Sign::Part('m' | 'M'), 2) => shown.push_str(&format!("{:02}", at.month)),
            (Sign::Part('d' | 'D'), 1) => shown.push_str(&at.day.to_string()),
            (Sign::Part('d' | 'D'), 2) => shown.push_str(&format!("{:02}", at.day)),
            // Behind a date some programs write `@`, or a dot as a sign of its own.
            (Sign::Part('.'), 1) => shown.push('.'),
            _ => return None,
        }
        parts.extend(match sign {
            Sign::Part(c) if c.is_ascii_alphabetic() => Some(c.to_ascii_lowercase()),
            _ => None,
        });
        rest = rest.get(same..)?;
    }
    let mut each: Vec<char> = parts.chars().collect();
    each.sort_unstable();
    (each == ['d', 'm', 'y']).then_some(shown)
}

/// `2026-12-18`, `2026-12-18 09:30`.
fn standard(at: Moment) -> String {
    let Moment { year, month, day, hour, minute, second } = at;
    let date = format!("{year:04}-{month:02}-{day:02}");
    match (hour, minute, second) {
        (0, 0, 0) => date,
        (_, _, 0) => format!("{date} {hour:02}:{minute:02}"),
        _ => format!("{date} {hour:02}:{minute:02}:{second:02}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_look_as_in_the_spreadsheet() {
        for (value, code, shown) in [
            (1001.0, "General", "1001"),
            (42.0, "00000", "00042"),
            (42.0, "\"E\"0000", "E0042"),
            (123_456.0, "00-00", "1234-56"),
            (7.0, "#", "7"),
            (13_800_138_000.0, "General", "13800138000"),
            (1_234.0, "#,##0.00", "1234"),
            (20_260_101.0, "@", "20260101"),
            (-5.0, "General", "-5"),
            (0.1 + 0.2, "General", "0.3"),
            (1.10101e17, "General", "1.10101E+17"),
            (0.0, "000", "000"),
        ] {
            assert_eq!(number(value, code), shown, "{value} as {code}");
        }
    }

    #[test]
    fn dates_look_as_in_the_spreadsheet_where_it_says_how() {
        let at = Moment { year: 2026, month: 3, day: 8, ..Moment::default() };
        for (code, shown) in [
            ("yyyy-mm-dd", "2026-03-08"),
            ("yyyy/m/d;@", "2026/3/8"),
            ("[$-804]yyyy\"年\"m\"月\"d\"日\"", "2026年3月8日"),
            ("dd\\.mm\\.yyyy", "08.03.2026"),
            ("dd.mm.yyyy", "08.03.2026"),
            ("mm-dd-yy", "2026-03-08"),
            ("d-mmm", "2026-03-08"),
            ("General", "2026-03-08"),
        ] {
            assert_eq!(date(at, code), shown, "{code}");
        }
        assert_eq!(date(Moment { hour: 9, minute: 30, ..at }, "yyyy-mm-dd h:mm"), "2026-03-08 09:30");
    }
}
