//! What people type into the search: words, `"exact phrases"` and filters such as `from:anna`. Signs of full width and quotes of every kind
//! count. Nothing is passed over: what is no filter is text.

/// A filter as it was typed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FilterKey {
    /// Who wrote it.
    From,
    /// Where it is.
    In,
    /// Before the day.
    Before,
    /// After the day.
    After,
    /// On the day.
    On,
    /// What it has beside its text.
    Has,
    /// What it is to whoever asks.
    Is,
}

impl FilterKey {
    fn of(word: &str) -> Option<Self> {
        Some(match word.to_lowercase().as_str() {
            "from" => Self::From,
            "in" => Self::In,
            "before" => Self::Before,
            "after" => Self::After,
            "on" => Self::On,
            "has" => Self::Has,
            "is" => Self::Is,
            _ => return None,
        })
    }
}

/// One piece of what was typed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Piece {
    /// A word.
    Word(String),
    /// Words between quotes.
    Phrase(String),
    /// A filter, its value, and both as they were typed.
    Filter(FilterKey, String, String),
}

/// Takes apart what was typed.
pub(super) fn pieces(typed: &str) -> Vec<Piece> {
    let mut rest = typed.trim_start();
    let mut pieces = Vec::new();
    while let Some(first) = rest.chars().next() {
        let begin = rest;
        if is_quote(first) {
            let (phrase, after) = quoted(rest);
            pieces.push(Piece::Phrase(phrase.to_owned()));
            rest = after.trim_start();
            continue;
        }
        let end = rest.find(|c: char| c.is_whitespace() || is_quote(c)).unwrap_or(rest.len());
        let colon = rest.find([':', '：']).filter(|colon| *colon < end);
        let key = colon.and_then(|colon| Some((FilterKey::of(&text_form(rest.get(..colon)?))?, colon)));
        let Some((key, colon)) = key else {
            let (word, after) = rest.split_at(end);
            pieces.push(Piece::Word(word.to_owned()));
            rest = after.trim_start();
            continue;
        };
        // People put a blank behind a colon.
        let value = rest.get(colon..).unwrap_or_default().trim_start_matches([':', '：']).trim_start();
        let (value, after) = if value.starts_with(is_quote) {
            quoted(value)
        } else {
            value.split_at(value.find(char::is_whitespace).unwrap_or(value.len()))
        };
        let whole = begin.get(..begin.len() - after.len()).unwrap_or(begin);
        pieces.push(Piece::Filter(key, value.trim().to_owned(), whole.trim().to_owned()));
        rest = after.trim_start();
    }
    pieces
}

/// Letters of full width as plain ones.
fn text_form(word: &str) -> String {
    holdfast_base::input::half_width(word)
}

fn is_quote(c: char) -> bool {
    matches!(c, '"' | '＂' | '“' | '”' | '„' | '«' | '»' | '「' | '」' | '『' | '』')
}

/// The text between the quote that it begins with and the next one, and what follows. Whoever has not typed the second one yet means
/// all the rest.
fn quoted(text: &str) -> (&str, &str) {
    let mut all = text.chars();
    all.next();
    let inner = all.as_str();
    let end = inner.find(is_quote).unwrap_or(inner.len());
    let (phrase, after) = inner.split_at(end);
    let mut after = after.chars();
    after.next();
    (phrase, after.as_str())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn word(text: &str) -> Piece {
        Piece::Word(text.to_owned())
    }

    fn filter(key: FilterKey, value: &str, typed: &str) -> Piece {
        Piece::Filter(key, value.to_owned(), typed.to_owned())
    }

    #[test]
    fn words_phrases_and_filters_are_told_apart() {
        assert_eq!(
            pieces(" 部署 \"exact phrase\" from:me IN:“研发 部” before:2026-12-18"),
            [
                word("部署"),
                Piece::Phrase("exact phrase".to_owned()),
                filter(FilterKey::From, "me", "from:me"),
                filter(FilterKey::In, "研发 部", "IN:“研发 部”"),
                filter(FilterKey::Before, "2026-12-18", "before:2026-12-18"),
            ]
        );
        assert_eq!(pieces("ｆｒｏｍ：张伟　部署"), [filter(FilterKey::From, "张伟", "ｆｒｏｍ：张伟"), word("部署")]);
        assert_eq!(pieces("from: 张伟 x"), [filter(FilterKey::From, "张伟", "from: 张伟"), word("x")]);
        assert_eq!(pieces("http://a.b 10:30 note:x"), ["http://a.b", "10:30", "note:x"].map(word));
        assert_eq!(pieces("a\"b c"), [word("a"), Piece::Phrase("b c".to_owned())]);
        assert_eq!(pieces("has:"), [filter(FilterKey::Has, "", "has:")]);
        assert_eq!(pieces(" \u{3000} "), []);
        assert_eq!(pieces("\""), [Piece::Phrase(String::new())]);
    }
}
