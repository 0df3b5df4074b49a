//! Chinese names as one types them with Latin letters: `zhangwei`, `zhangw`, `zw` for 张伟. A character counts with all its readings: 单 is
//! dan, and as a surname shan.

use std::borrow::Cow;
use std::collections::BTreeSet;

use pinyin::ToPinyinMulti as _;

/// Whether these letters, in the form of a search, spell a name from one of its characters on. The last one need not be finished.
#[must_use]
pub(super) fn finds(letters: &str, name: &str) -> bool {
    if letters.is_empty() || !letters.bytes().all(|byte| byte.is_ascii_alphanumeric()) || name.is_ascii() {
        return false;
    }
    // How many of the letters the characters so far may stand for.
    let mut spelled = BTreeSet::new();
    for c in name.chars().filter(|c| !c.is_whitespace()) {
        if !c.is_ascii() {
            spelled.insert(0);
        }
        let mut next = BTreeSet::new();
        for at in &spelled {
            let rest = letters.get(*at..).unwrap_or_default();
            if rest.starts_with(c) {
                next.insert(at + 1);
            }
            for syllable in syllables(c) {
                if syllable.starts_with(rest) {
                    return true;
                }
                let lengths = [syllable.len(), initial_bytes(&syllable), 1];
                let typed = lengths.into_iter().filter_map(|length| syllable.get(..length));
                next.extend(typed.filter(|typed| rest.starts_with(typed)).map(|typed| at + typed.len()));
            }
        }
        if next.contains(&letters.len()) {
            return true;
        }
        spelled = next;
    }
    false
}

/// The length of the initial that can stand for a syllable.
pub(super) fn initial_bytes(syllable: &str) -> usize {
    if matches!(syllable.get(..2), Some("zh" | "ch" | "sh")) { 2 } else { 1 }
}

/// A name in Latin letters, each character by its first reading and with itself behind it, so that equal ones stand together.
#[must_use]
pub(super) fn spelled(name: &str) -> String {
    let mut spelled = String::with_capacity(name.len());
    for c in name.chars() {
        // The space puts li before liu.
        if let Some(syllable) = syllables(c).next() {
            spelled.extend([&syllable, " "]);
        }
        spelled.push(c);
    }
    spelled
}

/// Surnames whose reading is not the character's first one.
const SURNAMES: [(char, &str); 12] = [
    ('曾', "zeng"),
    ('单', "shan"),
    ('解', "xie"),
    ('仇', "qiu"),
    ('区', "ou"),
    ('查', "zha"),
    ('朴', "piao"),
    ('乐', "yue"),
    ('翟', "zhai"),
    ('盖', "ge"),
    ('缪', "miao"),
    ('覃', "qin"),
];

/// The same for a person's name.
#[must_use]
pub(super) fn person_spelled(name: &str) -> String {
    let surname = SURNAMES.iter().find_map(|(c, reading)| Some((c, reading, name.strip_prefix(*c)?)));
    surname.map_or_else(|| spelled(name), |(c, reading, rest)| format!("{reading} {c}{}", spelled(rest)))
}

/// The readings of a character, as they are typed: ü is `v`, or `u`.
pub(super) fn syllables(c: char) -> impl Iterator<Item = Cow<'static, str>> {
    c.to_pinyin_multi()
        .into_iter()
        .flatten()
        .flat_map(|reading| {
            let plain = reading.plain();
            if plain.contains('ü') {
                [Some(Cow::Owned(plain.replace('ü', "v"))), Some(Cow::Owned(plain.replace('ü', "u")))]
            } else {
                [Some(Cow::Borrowed(plain)), None]
            }
        })
        .flatten()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn chinese_names_stand_among_latin_ones_by_their_sound() {
        let mut names = ["zoe", "张伟", "anna", "李雷", "张三", "ben"];
        names.sort_by_key(|name| spelled(name));
        assert_eq!(names, ["anna", "ben", "李雷", "张三", "张伟", "zoe"]);
        let mut people = ["曾小贤", "刘洋", "单雄信", "李娜", "黄磊", "胡军"];
        people.sort_by_key(|name| person_spelled(name));
        assert_eq!(people, ["胡军", "黄磊", "李娜", "刘洋", "单雄信", "曾小贤"]);
    }

    #[test]
    fn names_are_found_by_syllables_and_initials() {
        for (letters, name) in [
            ("zw", "张伟"),
            ("zhangwei", "张伟"),
            ("zhangw", "张伟"),
            ("zhwei", "张伟"),
            ("zhangwe", "张伟"),
            ("wei", "张伟"),
            ("shanxiaoming", "单小明"),
            ("dxm", "单小明"),
            ("zengj", "曾静"),
            ("qiuli", "仇丽"),
            ("xie", "解放"),
            ("lvbu", "吕布"),
            ("lubu", "吕布"),
            ("yfb", "研发部"),
            ("yfb2", "研发部2"),
        ] {
            assert!(finds(letters, name), "{letters} {name}");
        }
        for (letters, name) in
            [("wz", "张伟"), ("zwx", "张伟"), ("", "张伟"), ("zhang", "Zhang"), ("张", "张伟"), ("ab", "田中")]
        {
            assert!(!finds(letters, name), "{letters} {name}");
        }
    }
}
