//! Emoji that Slack and Mattermost write by name, such as `:white_check_mark:`.

use std::collections::HashMap;
use std::sync::LazyLock;

use emojis::{Emoji, SkinTone};

/// Skin tones with Slack's and Mattermost's suffixes. A suffix comes before those that it ends with.
const TONE_SUFFIXES: [(SkinTone, [&str; 2]); 5] = [
    (SkinTone::MediumLight, ["::skin-tone-3", "_medium_light_skin_tone"]),
    (SkinTone::MediumDark, ["::skin-tone-5", "_medium_dark_skin_tone"]),
    (SkinTone::Light, ["::skin-tone-2", "_light_skin_tone"]),
    (SkinTone::Medium, ["::skin-tone-4", "_medium_skin_tone"]),
    (SkinTone::Dark, ["::skin-tone-6", "_dark_skin_tone"]),
];

/// The names of Slack and Mattermost, each followed by its emoji. `npm run generate` writes the table from iamcal's emoji-data (MIT).
const SLACK_NAMES: &str = include_str!("emoji-names.txt");

/// Emoji by their names in Unicode, on GitHub and in Slack. The last of these decides.
static BY_NAME: LazyLock<HashMap<String, &Emoji>> = LazyLock::new(|| {
    let unicode = emojis::iter().map(|emoji| (emoji.name().to_lowercase().replace([' ', '-'], "_"), emoji));
    let github = emojis::iter().flat_map(|emoji| emoji.shortcodes().map(move |name| (name.replace('-', "_"), emoji)));
    let slack =
        SLACK_NAMES.split_whitespace().filter_map(|entry| entry.split_once('=')).chain([("simple_smile", "🙂")]);
    unicode
        .chain(github)
        .chain(slack.filter_map(|(name, emoji)| Some((name.replace('-', "_"), emojis::get(emoji)?))))
        .collect()
});

/// The text with emoji in place of their names. Names inside a URL or before a letter or digit stay, and so do the parts of `08:ab:cd:1f`.
pub(super) fn to_emoji(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for word in text.split_inclusive(char::is_whitespace) {
        let mut rest = word;
        while let Some((before, after)) = rest.split_once(':').filter(|(_, after)| !after.starts_with("//")) {
            out.push_str(before);
            let found = after.split_once(':').filter(|(name, behind)| {
                let is_word = name.len() > 2 && !name.bytes().all(|byte| byte.is_ascii_hexdigit());
                !out.ends_with(|c: char| c == ':' || c.is_ascii_alphanumeric() && !is_word)
                    && !behind.starts_with(|c: char| c.is_ascii_alphanumeric())
            });
            let (replacement, behind) =
                found.and_then(|(name, behind)| Some((emoji(name)?, behind))).unwrap_or((":", after));
            out.push_str(replacement);
            rest = behind;
        }
        out.push_str(rest);
    }
    out
}

fn emoji(name: &str) -> Option<&'static str> {
    const SKIN_TONES: [&str; 5] = ["\u{1f3fb}", "\u{1f3fc}", "\u{1f3fd}", "\u{1f3fe}", "\u{1f3ff}"];
    if let Some(tone) = name.strip_prefix("skin-tone-") {
        return SKIN_TONES.get(tone.parse::<usize>().ok()?.checked_sub(2)?).copied();
    }
    reaction_emoji(name)
}

/// The emoji that Slack or Mattermost calls by this name, which can end in a skin tone. `None` for a custom emoji.
pub fn reaction_emoji(name: &str) -> Option<&'static str> {
    let toned = TONE_SUFFIXES.into_iter().find_map(|(tone, suffixes)| {
        find(suffixes.into_iter().find_map(|suffix| name.strip_suffix(suffix))?)?.with_skin_tone(tone)
    });
    toned.or_else(|| find(name.split("::").next()?)).map(Emoji::as_str)
}

fn find(name: &str) -> Option<&'static Emoji> {
    if let Some(country) = name.strip_prefix("flag-").filter(|country| country.len() == 2) {
        let letters = country.chars().map(|letter| char::from_u32('🇦' as u32 - 'a' as u32 + letter as u32));
        return emojis::get(&letters.collect::<Option<String>>()?);
    }
    BY_NAME.get(&name.replace('-', "_")).copied()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_name_of_the_table_has_an_emoji() {
        let names = Vec::from_iter(SLACK_NAMES.split_whitespace().map(|entry| entry.split_once('=').unwrap().0));
        assert!(names.len() > 1_900);
        assert_eq!(Vec::from_iter(names.into_iter().filter(|name| reaction_emoji(name).is_none())), [""; 0]);
    }
}
