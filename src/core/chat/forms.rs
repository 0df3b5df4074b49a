//! The form of names and texts: pure checks that the API makes before it builds a command, so that the log holds only
//! what is well-formed. Each gives the stable code that the client translates.

use crate::limits;
use crate::text;

/// What is wrong with a text: a stable code and, in English, what would be right.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FormError {
    /// The stable code.
    pub code: &'static str,
    /// What is expected.
    pub expected: &'static str,
}

/// A sign-in name in its stored form: see [`text::sign_in_name`].
///
/// # Errors
/// `invalid_username` unless it has 1 to 64 letters (of any script, with their marks), digits, `.`, `_`, `-` and begins with a letter
/// or digit.
pub fn username(text: &str) -> Result<String, FormError> {
    let name = text::sign_in_name(text);
    if name.chars().count() <= limits::USERNAME_CHARS_MAX && text::is_sign_in_name(&name) {
        return Ok(name);
    }
    Err(FormError {
        code: "invalid_username",
        expected: "1 to 64 letters, digits, dots, underscores or hyphens, beginning with a letter or digit",
    })
}

/// A line of text for people, as [`text::line`] makes it, without control characters.
fn line(text: &str, chars: std::ops::RangeInclusive<usize>) -> Option<String> {
    plain_line(text, 0..=usize::MAX)?;
    plain_line(&text::line(text), chars)
}

/// A trimmed line of text without control characters. One of the rules asks it, so what it gives never changes.
fn plain_line(text: &str, chars: std::ops::RangeInclusive<usize>) -> Option<String> {
    let text = text.trim();
    let shown = text.is_empty() || text.chars().any(|c| !is_invisible(c));
    let fits = chars.contains(&text.chars().count()) && !text.chars().any(is_unsafe) && shown;
    fits.then(|| text.to_owned())
}

/// Characters that show nothing. Some belong into names (joiners in emoji and in several scripts), but a name must not
/// consist of them.
fn is_invisible(c: char) -> bool {
    let marks = matches!(c, '\u{ad}' | '\u{61c}' | '\u{180e}' | '\u{200b}'..='\u{200f}' | '\u{2060}'..='\u{206f}');
    let fillers = matches!(c, '\u{115f}' | '\u{1160}' | '\u{2800}' | '\u{3164}' | '\u{feff}' | '\u{ffa0}');
    c.is_whitespace() || marks || fillers || matches!(c, '\u{fe00}'..='\u{fe0f}' | '\u{e0000}'..='\u{e0fff}')
}

/// Control characters, and the marks that reverse the direction of the text around them (names made to deceive).
fn is_unsafe(c: char) -> bool {
    c.is_control() || matches!(c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// The name others see.
///
/// # Errors
/// `invalid_display_name` unless it has 1 to 80 characters on one line.
pub fn display_name(text: &str) -> Result<String, FormError> {
    line(text, 1..=limits::DISPLAY_NAME_CHARS_MAX)
        .ok_or(FormError { code: "invalid_display_name", expected: "1 to 80 characters on one line" })
}

/// What people call a member of the pair.
///
/// # Errors
/// `invalid_node_name` unless it has 1 to 80 characters on one line.
pub fn node_name(text: &str) -> Result<String, FormError> {
    plain_line(text, 1..=limits::PAIR_NAME_CHARS_MAX)
        .ok_or(FormError { code: "invalid_node_name", expected: "1 to 80 characters on one line" })
}

/// A channel's name. Full-width letters and digits become ASCII, so that two channels cannot differ only in width.
///
/// # Errors
/// `invalid_channel_name` unless it has 1 to 80 characters on one line.
pub fn channel_name(text: &str) -> Result<String, FormError> {
    let narrow = |c: char| match c {
        '０'..='９' | 'Ａ'..='Ｚ' | 'ａ'..='ｚ' => char::from_u32(u32::from(c) - 0xfee0).unwrap_or(c),
        _ => c,
    };
    line(&text.chars().map(narrow).collect::<String>(), 1..=limits::CHANNEL_NAME_CHARS_MAX)
        .ok_or(FormError { code: "invalid_channel_name", expected: "1 to 80 characters on one line" })
}

/// What somebody says about a message that it reports.
///
/// # Errors
/// `invalid_report_text` above 1,000 characters.
pub fn report_text(text: &str) -> Result<String, FormError> {
    let text = text.trim();
    let fits = text.chars().count() <= limits::REPORT_TEXT_CHARS_MAX;
    let refused = FormError { code: "invalid_report_text", expected: "at most 1,000 characters" };
    if fits { Ok(text.to_owned()) } else { Err(refused) }
}

/// A channel's topic.
///
/// # Errors
/// `invalid_topic` unless it has at most 250 characters on one line.
pub fn topic(text: &str) -> Result<String, FormError> {
    line(text, 0..=limits::TOPIC_CHARS_MAX)
        .ok_or(FormError { code: "invalid_topic", expected: "at most 250 characters on one line" })
}

/// What a card says in a field, or the name of a field.
///
/// # Errors
/// `invalid_card` unless it has at most so many characters on one line.
pub fn card(text: &str, chars_max: usize) -> Result<String, FormError> {
    let expected = "at most 120 characters on one line, and 1 to 40 for the name of a field";
    line(text, 0..=chars_max).ok_or(FormError { code: "invalid_card", expected })
}

/// The name of a section in somebody's list of conversations; empty for those that have none.
///
/// # Errors
/// `invalid_section` unless it has at most 40 characters on one line.
pub fn section(text: &str) -> Result<String, FormError> {
    line(text, 0..=limits::SECTION_NAME_CHARS_MAX)
        .ok_or(FormError { code: "invalid_section", expected: "at most 40 characters on one line" })
}

/// An option of a poll.
///
/// # Errors
/// `invalid_option` unless it has 1 to 60 characters on one line.
pub fn poll_option(text: &str) -> Result<String, FormError> {
    line(text, 1..=limits::POLL_OPTION_CHARS_MAX)
        .ok_or(FormError { code: "invalid_option", expected: "1 to 60 characters on one line" })
}

/// A note in a sign-up list.
///
/// # Errors
/// `invalid_note` unless it has at most 200 characters on one line.
pub fn poll_note(text: &str) -> Result<String, FormError> {
    line(&text.replace('\t', " "), 0..=limits::POLL_NOTE_CHARS_MAX)
        .ok_or(FormError { code: "invalid_note", expected: "at most 200 characters on one line" })
}

/// What somebody says of what it does just now.
///
/// # Errors
/// `invalid_status` unless it has at most 80 characters on one line.
pub fn status(text: &str) -> Result<String, FormError> {
    line(text, 0..=limits::STATUS_CHARS_MAX)
        .ok_or(FormError { code: "invalid_status", expected: "at most 80 characters on one line" })
}

/// An organisation's name.
///
/// # Errors
/// `invalid_organisation` unless it has 1 to 120 characters on one line.
pub fn organisation(text: &str) -> Result<String, FormError> {
    line(text, 1..=limits::ORGANISATION_CHARS_MAX)
        .ok_or(FormError { code: "invalid_organisation", expected: "1 to 120 characters on one line" })
}

/// A language the product speaks; empty: no choice.
///
/// # Errors
/// `invalid_locale` for any other.
pub fn locale(text: &str) -> Result<String, FormError> {
    if matches!(text, "" | "en" | "zh-CN") {
        return Ok(text.to_owned());
    }
    Err(FormError { code: "invalid_locale", expected: "en, zh-CN or empty" })
}

/// The name of a time zone in the IANA form. Whether it exists is the API's affair: the rules have no database of zones.
///
/// # Errors
/// `invalid_time_zone` unless it looks like `UTC` or `Area/City`.
pub fn time_zone(text: &str) -> Result<String, FormError> {
    let form = |c: char| c.is_ascii_alphanumeric() || matches!(c, '/' | '_' | '-' | '+');
    if (1..=limits::TIME_ZONE_CHARS_MAX).contains(&text.len()) && text.chars().all(form) {
        return Ok(text.to_owned());
    }
    Err(FormError { code: "invalid_time_zone", expected: "an IANA name such as UTC or Asia/Shanghai" })
}

/// What a device calls itself: cut to size, made safe, never refused.
#[must_use]
pub fn device(text: &str) -> String {
    text.trim().chars().filter(|c| !is_unsafe(*c)).take(limits::DEVICE_CHARS_MAX).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_of_any_script_are_welcome_and_lower_cased() {
        assert_eq!(username(" Anna.B ").unwrap(), "anna.b");
        assert_eq!(username("王小明").unwrap(), "王小明");
        assert_eq!(username("Ｗang１").unwrap(), "wang1");
        assert_eq!(username("王").unwrap(), "王");
        for bad in ["", ".anna", "an na", "anna\u{0}", "a/b", &"x".repeat(65)] {
            assert_eq!(username(bad).unwrap_err().code, "invalid_username", "{bad:?}");
        }
    }

    #[test]
    fn texts_that_deceive_are_refused() {
        assert!(display_name("admin\u{202e}nimda").is_err());
        assert!(display_name("two\nlines").is_err());
        assert!(display_name("   ").is_err());
        for nothing in ["\u{200b}", "\u{2800}\u{3164}", "\u{200d} \u{fe0f}", "\u{feff}"] {
            assert!(display_name(nothing).is_err() && channel_name(nothing).is_err(), "{nothing:?} shows nothing");
        }
        assert!(display_name("👩\u{200d}💻").is_ok() && display_name("می\u{200c}خواهم").is_ok());
        assert_eq!(display_name(" 王 ").unwrap(), "王");
        assert_eq!(display_name("Jose\u{301}\u{a0} Núñez").unwrap(), "José Núñez");
        assert_eq!(channel_name("general\u{200b}").unwrap(), "general", "no second channel that looks the same");
        assert!(topic("").is_ok());
        assert!(channel_name("").is_err());
    }

    #[test]
    fn locales_and_zones() {
        assert!(locale("zh-CN").is_ok() && locale("").is_ok() && locale("fr").is_err());
        assert!(time_zone("Asia/Shanghai").is_ok() && time_zone("../etc").is_err() && time_zone("").is_err());
        assert_eq!(device("  Firefox\u{7} on Linux "), "Firefox on Linux");
        assert_eq!(device(&"x".repeat(500)).len(), limits::DEVICE_CHARS_MAX);
    }

    #[test]
    fn channel_names_do_not_differ_by_width() {
        assert_eq!(channel_name("Ｑ４　ｐｌａｎ（研发）").unwrap(), "Q4 plan（研发）");
    }
}
