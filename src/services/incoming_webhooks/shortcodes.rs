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

/// Frequent names that neither GitHub nor Unicode has.
const ALIASES: [(&str, &str); 12] = [
    ("simple_smile", "🙂"),
    ("hugging_face", "🤗"),
    ("face_palm", "🤦"),
    ("the_horns", "🤘"),
    ("spock_hand", "🖖"),
    ("white_frowning_face", "☹️"),
    ("face_with_cowboy_hat", "🤠"),
    ("smiling_face_with_3_hearts", "🥰"),
    ("i_love_you_hand_sign", "🤟"),
    ("first_place_medal", "🥇"),
    ("second_place_medal", "🥈"),
    ("third_place_medal", "🥉"),
];

/// Emoji by their Unicode names and by [`ALIASES`].
static BY_NAME: LazyLock<HashMap<String, &Emoji>> = LazyLock::new(|| {
    let aliases = ALIASES.into_iter().filter_map(|(name, emoji)| Some((name.to_owned(), emojis::get(emoji)?)));
    emojis::iter().map(|emoji| (emoji.name().to_lowercase().replace([' ', '-'], "_"), emoji)).chain(aliases).collect()
});

/// The text with emoji in place of their names. Names inside a URL or beside a letter or digit stay, as in `08:ab:cd:1f`.
pub(super) fn to_emoji(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for word in text.split_inclusive(char::is_whitespace) {
        let mut rest = word;
        while let Some((before, after)) = rest.split_once(':').filter(|(_, after)| !after.starts_with("//")) {
            out.push_str(before);
            let is_attached = |c: char| c.is_ascii_alphanumeric() || c == ':';
            let found = after.split_once(':').filter(|(_, behind)| {
                !out.ends_with(is_attached) && !behind.starts_with(|c: char| c.is_ascii_alphanumeric())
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

/// The library has GitHub's names. Slack's differ in these ways.
fn find(name: &str) -> Option<&'static Emoji> {
    if let Some(country) = name.strip_prefix("flag-").filter(|country| country.len() == 2) {
        let letters = country.chars().map(|letter| char::from_u32('🇦' as u32 - 'a' as u32 + letter as u32));
        return emojis::get(&letters.collect::<Option<String>>()?);
    }
    let names = [Some(name), name.strip_prefix("large_"), name.strip_suffix("_face")];
    names
        .into_iter()
        .flatten()
        .find_map(emojis::get_by_shortcode)
        .or_else(|| BY_NAME.get(&name.replace("female-", "woman_").replace("male-", "man_").replace('-', "_")).copied())
}
