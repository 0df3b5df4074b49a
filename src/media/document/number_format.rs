//! Numbers and dates as a spreadsheet shows them (ECMA-376, part 1, 18.8.30 and 18.8.31).

use calamine::Data;
use ssfmt::{DateSystem, FormatOptions};

const DATE: &str = "yyyy-mm-dd";
const DATE_AND_TIME: &str = "yyyy-mm-dd hh:mm";
const GENERAL: &str = "General";

/// The number format of a cell.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct NumberFormat<'a> {
    pub(super) id: u32,
    /// The code that the file gives this ID, if any.
    pub(super) declared: Option<&'a str>,
}

impl<'a> NumberFormat<'a> {
    /// Where a format depends on the reader's computer, dates are in ISO order and East Asian formats are those of China.
    fn code(self) -> &'a str {
        let is_system_date = |code: &str| ["[$-F800]", "[$-x-sysdate]"].iter().any(|tag| code.starts_with(tag));
        match (self.id, self.declared.filter(|code| !code.eq_ignore_ascii_case(GENERAL))) {
            (14, _) | (30, None) => DATE,
            (22, _) => DATE_AND_TIME,
            (_, Some(code)) if is_system_date(code) => DATE,
            (_, Some(code)) => code,
            (5 | 6 | 41 | 42, None) => "#,##0",
            (7 | 8 | 43 | 44, None) => "#,##0.00",
            (27 | 36 | 50 | 52 | 57, None) => "yyyy\"年\"m\"月\"",
            (28 | 29 | 51 | 53 | 54 | 58, None) => "m\"月\"d\"日\"",
            (31, None) => "yyyy\"年\"m\"月\"d\"日\"",
            (32 | 34 | 55, None) => "h\"时\"mm\"分\"",
            (33 | 35 | 56, None) => "h\"时\"mm\"分\"ss\"秒\"",
            (id, None) => ssfmt::format_code_from_id(id).unwrap_or(GENERAL),
        }
    }
}

/// The text of a cell. `is_1904`: the workbook counts days from 1904.
pub(super) fn format_cell(value: &Data, format: NumberFormat<'_>, is_1904: bool) -> String {
    let (number, fallback) = match value {
        Data::Int(number) => (*number as f64, GENERAL),
        Data::Float(number) => (*number, GENERAL),
        Data::DateTime(at) if at.as_f64().fract() == 0.0 => (at.as_f64(), DATE),
        Data::DateTime(at) => (at.as_f64(), DATE_AND_TIME),
        Data::Bool(value) => return value.to_string().to_uppercase(),
        other => return other.to_string(),
    };
    let date_system = if is_1904 { DateSystem::Date1904 } else { DateSystem::Date1900 };
    let options = FormatOptions { date_system, ..FormatOptions::default() };
    let code = Some(format.code()).filter(|code| *code != GENERAL).unwrap_or(fallback);
    let shown = ssfmt::format(number, &with_known_weekdays(code), &options);
    let shown = shown.or_else(|_| ssfmt::format(number, fallback, &options)).unwrap_or_else(|_| number.to_string());
    // Some formats mark a negative number only by its colour, which a preview does not have.
    let has_lost_sign = number < 0.0 && code.to_ascii_lowercase().contains("[red]") && !shown.contains(['-', '(']);
    if has_lost_sign { format!("-{}", shown.trim()) } else { shown }
}

/// East Asian versions of Excel write the weekday as `aaaa`, which the library would print as it is.
fn with_known_weekdays(code: &str) -> String {
    code.replace("aaaa", "dddd").replace("aaa", "ddd")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(value: f64, id: u32, declared: Option<&str>) -> String {
        format_cell(&Data::Float(value), NumberFormat { id, declared }, false).trim().to_owned()
    }

    #[test]
    fn numbers_follow_their_format() {
        let accounting = "_ \"¥\"* #,##0.00_ ;_ \"¥\"* \\-#,##0.00_ ;_ \"¥\"* \"-\"??_ ;_ @_ ";
        let cases = [
            (12_800.5, "#,##0.00", "12,800.50"),
            (0.125, "0.0%", "12.5%"),
            (42.0, "00000", "00042"),
            (0.1 + 0.2, "General", "0.3"),
            (13_900_004_321.0, "General", "13900004321"),
            (13_900_004_321.0, "000\\-0000\\-0000", "139-0000-4321"),
            (1_234.5, "[$¥-804]#,##0.00", "¥1,234.50"),
            (1_234.5, accounting, "¥1,234.50"),
            (-1_234.5, "#,##0.00_);[Red]\\(#,##0.00\\)", "(1,234.50)"),
            (-1_234.5, "#,##0.00;[Red]#,##0.00", "-1,234.50"),
            (-3.0, "0.00_ ;[Red]\\-0.00\\ ", "-3.00"),
            (3.0, "0\"件\"", "3件"),
            (3.0, "0件", "3件"),
            (20_260_101.0, "@", "20260101"),
            (46_089.0, "yyyy\"年\"m\"月\"d\"日\";@", "2026年3月8日"),
            (46_089.0, "yyyy年m月d日", "2026年3月8日"),
            (46_089.0, "YYYY\\-MM\\-DD", "2026-03-08"),
            (46_089.0, "[$-804]aaaa;@", "Sunday"),
            (46_089.0, "[$-F800]dddd\\,\\ mmmm\\ dd\\,\\ yyyy", "2026-03-08"),
            (1.5, "[h]:mm", "36:00"),
        ];
        let found = cases.map(|(value, code, _)| shown(value, 164, Some(code)));
        assert_eq!(found, cases.map(|(.., expected)| expected));
    }

    #[test]
    fn built_in_formats_need_no_code() {
        let found = [14, 22, 31, 58, 20, 4].map(|id| shown(46_089.395_833_34, id, None));
        assert_eq!(found, ["2026-03-08", "2026-03-08 09:30", "2026年3月8日", "3月8日", "9:30", "46,089.40"]);
        assert_eq!(format_cell(&Data::Float(1.0), NumberFormat { id: 14, declared: None }, true), "1904-01-02");
    }
}
