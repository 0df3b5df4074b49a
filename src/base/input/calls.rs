//! Where a text mentions somebody: `@` and a name, as a whole word. Code, quoted lines and addresses mention nobody. The web client has
//! the same rules (`web-ui/src/store/mention.ts`); `tests/fixtures/mentions.json` tests both.

/// Names that call everybody.
pub const ALL: [&str; 4] = ["all", "channel", "所有人", "全体成员"];
/// Names that call whoever is online.
pub const ONLINE: [&str; 3] = ["online", "here", "在线"];

/// What stands behind each `@` that may call somebody, of a text without its code.
pub fn behind_signs(text: &str) -> impl Iterator<Item = &str> {
    let mut next = 0;
    text.split_inclusive(ends_address).flat_map(move |word| {
        let start = next;
        next += word.len();
        let path = address_path(word).unwrap_or(word.len());
        word.match_indices(['@', '＠']).filter_map(move |(at, sign)| {
            let before = word.get(..at)?.chars().next_back();
            let rest = text.get(start + at + sign.len()..)?;
            // Chinese text follows a web address without a space.
            let is_in_address = at > path && !before.is_some_and(is_unspaced);
            let is_email = before.is_some_and(in_word) && may_be_domain(rest);
            (!is_in_address && !is_email).then_some(rest)
        })
    })
}

/// Whether a web address cannot continue past this character.
fn ends_address(c: char) -> bool {
    c.is_whitespace() || matches!(c, ')' | '>' | '"') || !(c.is_ascii() || c.is_alphanumeric() || c == '＠')
}

/// The offset of the first slash of a web address in a word: after a scheme, or after a host such as `example.com`.
fn address_path(word: &str) -> Option<usize> {
    let after_host = word.split_once('/').filter(|(host, _)| {
        let is_top_level = |label: &str| label.len() > 1 && label.bytes().all(|byte| byte.is_ascii_alphabetic());
        let name = host.trim_end_matches(|c: char| c.is_ascii_digit() || c == ':');
        !host.contains(['@', '＠']) && name.rsplit_once('.').is_some_and(|(_, label)| is_top_level(label))
    });
    after_host.map(|(host, _)| host.len()).or_else(|| word.find("://"))
}

/// Whether the text after an `@` may be the domain of an email address. `API@刘洋` is none, `li@公司.cn` is one.
fn may_be_domain(rest: &str) -> bool {
    let after = rest.trim_start_matches(is_unspaced);
    after.len() == rest.len()
        || after.strip_prefix('.').is_some_and(|label| label.starts_with(|c: char| c.is_ascii_alphabetic()))
}

/// Whether the word that begins with the name ends with it.
pub fn ends(name: &str, rest: &str) -> bool {
    let mut after = rest.get(name.len()..).unwrap_or_default().chars();
    let (next, second) = (after.next().unwrap_or(' '), after.next().unwrap_or(' '));
    if name.chars().next_back().is_some_and(is_unspaced) {
        // 在线 begins many other words, such as 在线客服.
        return !(ONLINE.contains(&name) && next.is_alphanumeric());
    }
    !(in_word(next) || matches!(next, '.' | '-') && in_word(second))
}

fn in_word(c: char) -> bool {
    (c.is_alphanumeric() || c == '_') && !is_unspaced(c)
}

/// Names in these scripts are followed by text without a space: Han, Hiragana, Katakana, Thai.
pub fn is_unspaced(c: char) -> bool {
    matches!(c,
        '\u{e01}'..='\u{e5b}' | '\u{2e80}'..='\u{2fd5}' | '\u{3005}' | '\u{3007}' | '\u{3041}'..='\u{309f}'
        | '\u{30a1}'..='\u{30fa}' | '\u{30fd}'..='\u{30ff}' | '\u{31f0}'..='\u{31ff}' | '\u{3400}'..='\u{4dbf}'
        | '\u{4e00}'..='\u{9fff}' | '\u{f900}'..='\u{fad9}' | '\u{ff66}'..='\u{ff9d}' | '\u{20000}'..='\u{323af}')
}

/// A Markdown text without the lines that begin with `>`.
pub fn without_quotes(text: &str) -> String {
    text.split_inclusive('\n').filter(|line| !line.trim_start_matches([' ', '\t']).starts_with('>')).collect()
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
