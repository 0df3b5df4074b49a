//! Emoji that Slack and Mattermost write by name, such as `:white_check_mark:`.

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

/// The library has GitHub's names. Slack's differ in these ways.
fn emoji(name: &str) -> Option<&'static str> {
    const SKIN_TONES: [&str; 5] = ["\u{1f3fb}", "\u{1f3fc}", "\u{1f3fd}", "\u{1f3fe}", "\u{1f3ff}"];
    if let Some(tone) = name.strip_prefix("skin-tone-") {
        return SKIN_TONES.get(tone.parse::<usize>().ok()?.checked_sub(2)?).copied();
    }
    let names = [Some(name), name.strip_prefix("large_"), name.strip_suffix("_face")];
    names.into_iter().flatten().find_map(emojis::get_by_shortcode).map(emojis::Emoji::as_str)
}
