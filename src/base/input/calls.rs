//! Where a text calls somebody: `@` and a name, as a whole word. In code it calls nobody. The web client judges in the same way
//! (`web-ui/src/store/mention.ts`).

/// Names that call everybody.
pub const ALL: [&str; 2] = ["all", "所有人"];
/// Names that call whoever is online.
pub const ONLINE: [&str; 3] = ["online", "here", "在线"];

/// What stands behind each `@` that may call somebody, of a text without its code.
pub fn behind_signs(text: &str) -> impl Iterator<Item = &str> {
    text.match_indices(['@', '＠']).filter_map(|(at, sign)| {
        // An address of mail has a word before the sign.
        let before = text.get(..at).unwrap_or_default().chars().next_back();
        let rest = text.get(at + sign.len()..).unwrap_or_default();
        (!before.is_some_and(in_word)).then_some(rest)
    })
}

/// Whether the word that begins with the name ends with it.
pub fn ends(name: &str, rest: &str) -> bool {
    if name.chars().next_back().is_some_and(is_unspaced) {
        return true;
    }
    let mut after = rest.get(name.len()..).unwrap_or_default().chars();
    let (next, second) = (after.next().unwrap_or(' '), after.next().unwrap_or(' '));
    !(in_word(next) || matches!(next, '.' | '-') && in_word(second))
}

fn in_word(c: char) -> bool {
    (c.is_alphanumeric() || c == '_') && !is_unspaced(c)
}

/// Names in these scripts are followed by text without a space: Han, Hiragana, Katakana, Thai.
fn is_unspaced(c: char) -> bool {
    matches!(c,
        '\u{e01}'..='\u{e5b}' | '\u{2e80}'..='\u{2fd5}' | '\u{3005}' | '\u{3007}' | '\u{3041}'..='\u{309f}'
        | '\u{30a1}'..='\u{30fa}' | '\u{30fd}'..='\u{30ff}' | '\u{31f0}'..='\u{31ff}' | '\u{3400}'..='\u{4dbf}'
        | '\u{4e00}'..='\u{9fff}' | '\u{f900}'..='\u{fad9}' | '\u{ff66}'..='\u{ff9d}' | '\u{20000}'..='\u{323af}')
}

/// A Markdown text without its code, in which `@` calls nobody.
pub fn without_code(text: &str) -> String {
    let (mut plain, mut rest) = (String::with_capacity(text.len()), text);
    while let Some(at) = rest.find('`') {
        let (before, code) = rest.split_at(at);
        plain.push_str(before);
        let is_block = code.starts_with("```");
        let ticks = if is_block { "```" } else { "`" };
        let inner = code.get(ticks.len()..).unwrap_or_default();
        rest = match (inner.find(ticks), is_block) {
            (Some(end), true) => inner.get(end + ticks.len()..).unwrap_or_default(),
            (None, true) => "",
            (Some(end), false) if !inner.get(..end).is_some_and(|code| code.contains('\n')) => {
                inner.get(end + ticks.len()..).unwrap_or_default()
            }
            _ => {
                plain.push('`');
                rest = inner;
                continue;
            }
        };
        plain.push(' ');
    }
    plain + rest
}
