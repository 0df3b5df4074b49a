//! Traditional Chinese characters as their simplified forms, one by one and whatever stands beside them: so a text and what somebody looks
//! for always become the same.

use std::sync::LazyLock;

/// Pairs of characters, in lines; those that begin with `#` are for people.
const TABLE: &str = include_str!("simplified.txt");

/// The simplified form of a character; itself when it has none.
#[must_use]
pub(super) fn simplified(c: char) -> char {
    /// By the number of the character: every one of every Chinese text is looked up.
    static KNOWN: LazyLock<Vec<Option<char>>> = LazyLock::new(|| {
        let pairs: Vec<char> = TABLE.lines().filter(|line| !line.starts_with('#')).flat_map(str::chars).collect();
        let mut known = Vec::new();
        for [from, to] in pairs.as_chunks::<2>().0 {
            known.resize(known.len().max(*from as usize + 1), None);
            known[*from as usize] = Some(*to);
        }
        known
    });
    KNOWN.get(c as usize).copied().flatten().unwrap_or(c)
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
