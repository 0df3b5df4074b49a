//! Days as people write them: `2026-12-18`, `2026/12/18`, `20261218`, `2026年12月18日`, `12月18日`, a month or a year, today and yesterday.

use std::ops::Range;

use jiff::ToSpan as _;
use jiff::civil::Date;

use super::half_width;

/// What is expected, for errors.
const FORM: &str = "write it as 2026-12-18, or as a month: 2026-12";

/// The days that a text means: the first, and the one after the last. `today` is the day where it was written.
///
/// # Errors
/// A sentence that says what to write.
pub fn days(text: &str, today: Date) -> Result<Range<Date>, String> {
    let plain = half_width(text).trim().to_lowercase();
    let ago = match plain.as_str() {
        "today" | "今天" | "今日" => Some(0),
        "yesterday" | "昨天" | "昨日" => Some(1),
        "前天" | "一昨日" => Some(2),
        _ => None,
    };
    if let Some(ago) = ago {
        return one(today.checked_sub(ago.days()).map_err(|_| FORM.to_owned())?);
    }
    if let Some((month, day)) = plain.strip_suffix(['日', '号', '號']).and_then(|rest| rest.split_once('月'))
        && !month.contains('年')
    {
        return one(latest(number(month)?, number(day)?, today)?);
    }
    let signs = plain.replace(['年', '月', '/', '.'], "-");
    let parts: Vec<&str> = signs.trim_end_matches(['-', '日', '号', '號']).split('-').collect();
    match parts[..] {
        [all] if all.len() == 8 && all.is_ascii() => {
            let (year, rest) = all.split_at(4);
            let (month, day) = rest.split_at(2);
            one(day_of((number(year)?, number(month)?, number(day)?), text)?)
        }
        [year] if year.len() == 4 => {
            let first = day_of((number(year)?, 1, 1), text)?;
            Ok(first..first.checked_add(1.year()).map_err(|_| FORM.to_owned())?)
        }
        [year, month] if year.len() == 4 => {
            let first = day_of((number(year)?, number(month)?, 1), text)?;
            Ok(first..first.checked_add(1.month()).map_err(|_| FORM.to_owned())?)
        }
        [year, month, day] if year.len() == 4 => one(day_of((number(year)?, number(month)?, number(day)?), text)?),
        [_, _] | [_, _, _] => Err(format!("the year comes first, with four digits: {FORM}")),
        _ => Err(FORM.to_owned()),
    }
}

fn one(day: Date) -> Result<Range<Date>, String> {
    Ok(day..day.tomorrow().map_err(|_| FORM.to_owned())?)
}

fn number(text: &str) -> Result<i16, String> {
    let digits = text.trim();
    if digits.is_empty() || !digits.bytes().all(|byte| byte.is_ascii_digit()) {
        return Err(FORM.to_owned());
    }
    digits.parse().map_err(|_| FORM.to_owned())
}

fn day_of((year, month, day): (i16, i16, i16), text: &str) -> Result<Date, String> {
    let small = |number| i8::try_from(number).unwrap_or(0);
    Date::new(year, small(month), small(day)).map_err(|_| format!("there is no such day: {text}"))
}

/// The latest such day that is not to come.
fn latest(month: i16, day: i16, today: Date) -> Result<Date, String> {
    let years = (0..8).map(|ago| today.year() - ago);
    let days = years.filter_map(|year| Date::new(year, i8::try_from(month).ok()?, i8::try_from(day).ok()?).ok());
    days.into_iter().find(|day| *day <= today).ok_or_else(|| format!("there is no such day: {month}月{day}日"))
}

#[cfg(test)]
mod tests {
    use jiff::civil::date;

    use super::*;

    #[test]
    fn days_are_read_however_they_are_written() {
        let today = date(2026, 12, 20);
        let read = |text: &str| days(text, today).map(|days| format!("{}..{}", days.start, days.end));
        for text in [
            "2026-12-18",
            "2026/12/18",
            "2026.12.18",
            "20261218",
            "２０２６－１２－１８",
            "2026年12月18日",
            "12月18日",
            "12月18号",
            "前天",
            " 2026-12-18 ",
        ] {
            assert_eq!(read(text).as_deref(), Ok("2026-12-18..2026-12-19"), "{text}");
        }
        assert_eq!(read("12月21日").as_deref(), Ok("2025-12-21..2025-12-22"), "the year before");
        assert_eq!(read("2月29日").as_deref(), Ok("2024-02-29..2024-03-01"));
        assert_eq!(read("2026-2").as_deref(), Ok("2026-02-01..2026-03-01"));
        assert_eq!(read("2026年2月").as_deref(), Ok("2026-02-01..2026-03-01"));
        assert_eq!(read("2025").as_deref(), Ok("2025-01-01..2026-01-01"));
        assert_eq!(read("yesterday").as_deref(), Ok("2026-12-19..2026-12-20"));
        assert_eq!(read("今天").as_deref(), Ok("2026-12-20..2026-12-21"));
    }

    #[test]
    fn what_is_no_day_is_refused() {
        let read = |text: &str| days(text, date(2026, 12, 20)).unwrap_err();
        assert!(read("18/12/2026").contains("year comes first") && read("12-18").contains("year comes first"));
        assert!(read("2026-02-30").contains("no such day") && read("13月1日").contains("no such day"));
        for text in ["", "soon", "2026-x-1", "2026-12-18-1", "99999", "1日", "-", "二月"] {
            assert!(read(text).contains("2026-12"), "{text}: {}", read(text));
        }
    }
}
