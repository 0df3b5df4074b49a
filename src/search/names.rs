//! A search for people and channels by parts of their names.
//!
//! What was typed is found wherever it stands in a name, without regard to case, accents, width and traditional forms. Several words are
//! found in any order, and words that one writes together or apart (`田中太郎`, `田中 太郎`) either way. Chinese names are found by
//! their pinyin, too.

use std::collections::BTreeSet;

use holdfast_core::text;

use super::pinyin;
use super::signature::Signature;
use super::simplified::simplified;

/// What is looked for.
pub struct NameSearch {
    words: Vec<String>,
    /// The words without repetitions.
    distinct: BTreeSet<String>,
    together: String,
    signature: Signature,
}

/// The names of a person or channel, prepared to be searched often.
#[derive(Default)]
pub(super) struct Names {
    signature: Signature,
    pub(super) forms: Box<[String]>,
}

impl Names {
    pub(super) fn new(names: &[&str]) -> Self {
        let forms: Box<[String]> = names.iter().map(|name| form(name)).collect();
        Self { signature: Signature::of_names(&forms), forms }
    }
}

/// A name, or what was typed for it, as it is compared.
pub(super) fn form(text: &str) -> String {
    let form = text::search_form(text);
    if form.is_ascii() { form } else { form.chars().map(simplified).collect() }
}

/// What names are sorted by: Latin ones by their letters, Chinese ones among them by their pinyin.
pub fn name_order(name: &str) -> String {
    pinyin::spelled(&form(name))
}

/// The same for people, whose surnames may have readings of their own.
pub fn person_order(name: &str) -> String {
    pinyin::person_spelled(&form(name))
}

impl NameSearch {
    /// A search for what somebody typed. Nothing typed finds everything.
    pub fn new(typed: Option<&str>) -> Self {
        let words: Vec<String> = form(typed.unwrap_or_default()).split_whitespace().map(str::to_owned).collect();
        let signature = Signature::of_words(&words);
        Self { together: words.concat(), distinct: words.iter().cloned().collect(), words, signature }
    }

    /// Whether there is nothing to look for.
    pub(super) fn is_empty(&self) -> bool {
        self.words.is_empty()
    }

    /// Whether it finds whoever has these names.
    pub fn finds(&self, names: &[&str]) -> bool {
        self.words.is_empty() || self.finds_forms(&names.iter().map(|name| form(name)).collect::<Vec<_>>())
    }

    /// The same for prepared names.
    pub(super) fn finds_names(&self, names: &Names) -> bool {
        self.is_empty() || names.signature.covers(&self.signature) && self.finds_forms(&names.forms)
    }

    /// The same for names as they are compared.
    pub(super) fn finds_forms(&self, names: &[String]) -> bool {
        self.distinct.iter().all(|word| names.iter().any(|name| name.contains(word.as_str())))
            || names.iter().any(|name| self.begins_a_word_of(name) || pinyin::finds(&self.together, name))
    }

    /// Whether one of the names is exactly what was typed.
    pub(super) fn is_one_of(&self, names: &[&str]) -> bool {
        names.iter().any(|name| self.is_whole(&form(name)))
    }

    fn is_whole(&self, name: &str) -> bool {
        name.split_whitespace().eq(&self.words)
    }

    /// How well it fits names as they are compared: a whole name comes first, then one that begins so.
    pub(super) fn distance(&self, names: &[String]) -> u8 {
        let begins = |name: &String| name.split_whitespace().collect::<String>().starts_with(&self.together);
        match (names.iter().any(|name| self.is_whole(name)), names.iter().any(begins)) {
            (true, _) => 0,
            (_, true) => 1,
            _ => 2,
        }
    }

    /// Whether the name without blanks has it, from the beginning of one of its words on.
    fn begins_a_word_of(&self, name: &str) -> bool {
        let begins = |at: usize| {
            let letters = name.bytes().skip(at).filter(|byte| *byte != b' ');
            letters.take(self.together.len()).eq(self.together.bytes())
        };
        begins(0) || name.bytes().enumerate().any(|(at, byte)| byte == b' ' && begins(at))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn people_are_found_as_one_types_them() {
        let finds = |typed: &str, names: &[&str]| NameSearch::new(Some(typed)).finds(names);
        assert!(finds("nunez", &["jn", "José Núñez"]) && finds("NÚÑEZ", &["jn", "José Nunez"]));
        assert!(finds("田中太郎", &["tt", "田中 太郎"]) && finds("田中 太郎", &["tt", "田中太郎"]));
        assert!(finds("太郎", &["tt", "田中\u{3000}太郎"]));
        assert!(finds("wei zhang", &["zw", "Zhang Wei"]) && finds("zhangwei", &["zw", "Zhang Wei"]));
        assert!(finds("ｚｈａｎｇ", &["zhang.wei", "张伟"]) && finds("zhang 伟", &["zhang.wei", "张伟"]));
        assert!(finds("hang.w", &["zhang.wei", "张伟"]), "any part of a name");
        assert!(finds("阿凡提买买提", &["a", "阿凡提·买买提"]));
        assert!(finds("", &["a", "b"]) && finds("  ", &["a", "b"]));
        assert!(!finds("ab", &["t", "Tina Brown"]), "letters of two words are no word");
        assert!(!finds("wei li", &["zw", "Zhang Wei"]));
        assert!(finds("張偉", &["zhang.wei", "张伟"]) && finds("张伟", &["zhang.wei", "張偉"]));
        assert!(
            finds("zhangwei", &["w1", "张伟"]) && finds("zhang wei", &["w1", "张伟"]) && !finds("li", &["w1", "张伟"])
        );
    }

    #[test]
    fn whole_names_come_first() {
        let distance = |typed: &str| NameSearch::new(Some(typed)).distance(&["lin.xiaoyu", "林晓雨"].map(form));
        assert_eq!(["林曉雨", "林晓", "晓雨"].map(distance), [0, 1, 2]);
    }
}
