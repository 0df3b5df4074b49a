//! Traditional Chinese characters as their simplified forms, one by one and whatever stands beside them: so a text and what somebody looks
//! for always become the same.

use std::sync::LazyLock;

/// Pairs of characters, in lines; those that begin with `#` are for people.
const TABLE: &str = include_str!("simplified.txt");

/// The table, indexed by code point: every character of every Chinese text is looked up.
struct Forms {
    /// A bit for each character that has a simplified form. Most have none, and these bits stay in the processor's cache.
    is_traditional: Vec<u64>,
    simplified: Vec<char>,
}

static FORMS: LazyLock<Forms> = LazyLock::new(|| {
    let pairs: Vec<char> = TABLE.lines().filter(|line| !line.starts_with('#')).flat_map(str::chars).collect();
    let pairs = pairs.as_chunks::<2>().0.iter().map(|[from, to]| (*from as usize, *to));
    let end = pairs.clone().map(|(from, _)| from + 1).max().unwrap_or(0);
    let mut forms = Forms { is_traditional: vec![0; end.div_ceil(64)], simplified: vec!['\0'; end] };
    for (from, to) in pairs {
        forms.is_traditional[from / 64] |= 1 << (from % 64);
        forms.simplified[from] = to;
    }
    forms
});

/// The simplified form of a character; itself when it has none.
#[must_use]
#[inline]
pub(super) fn simplified(c: char) -> char {
    let (forms, at) = (&*FORMS, c as usize);
    if forms.is_traditional.get(at / 64).is_some_and(|bits| bits >> (at % 64) & 1 == 1) {
        forms.simplified[at]
    } else {
        c
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn characters_become_simplified_and_stay_so() {
        assert_eq!("檢查後臺為什麼".chars().map(simplified).collect::<String>(), "检查后台为什么");
        assert_eq!("检查 abc テスト".chars().map(simplified).collect::<String>(), "检查 abc テスト");
        let all = TABLE.lines().filter(|line| !line.starts_with('#')).flat_map(str::chars);
        assert_eq!(all.clone().count() % 2, 0);
        assert!(all.map(simplified).all(|c| simplified(c) == c));
    }
}
