//! Asking people: one of some choices, or a text that is checked while it is typed. Esc goes back, everywhere.

use std::io;
use std::time::Duration;

use super::language::Language;
use super::page::{Doing, Page};
use super::terminal::{Key, Terminal};
use crate::cli::CliError;

/// How often a page that shows what happens is made anew.
pub(super) const REFRESH: Duration = Duration::from_secs(5);
/// Where nothing changes by itself.
const LONG: Duration = Duration::from_secs(60);
/// The longest text that is asked for is an invitation to a pair.
const TYPED_MAX: usize = 8_192;

/// Why a question has no answer.
#[derive(Debug)]
pub(crate) enum Stop {
    /// Back to where one came from.
    Back,
    /// The person left.
    Leave,
    /// The screen cannot be written any more.
    Broken(io::Error),
}

impl From<io::Error> for Stop {
    fn from(error: io::Error) -> Self {
        Self::Broken(error)
    }
}

impl From<Stop> for CliError {
    fn from(stop: Stop) -> Self {
        match stop {
            Stop::Back | Stop::Leave => Self::Failed("left before the end".to_owned()),
            Stop::Broken(error) => Self::failed(format!("the screen cannot be written: {error}")),
        }
    }
}

/// An answer, or why there is none.
pub(crate) type Asked<T> = Result<T, Stop>;

/// For a menu that is shown again when the person goes back from one of its pages.
pub(super) fn stay(asked: Asked<()>) -> Asked<()> {
    match asked {
        Err(Stop::Back) => Ok(()),
        other => other,
    }
}

/// Checks a text that is typed: what it will mean, or what is wrong with it.
pub(super) type Check<'a> = &'a dyn Fn(&str) -> Result<String, String>;

/// A text that is asked for.
pub(super) struct Field<'a> {
    /// What it is.
    pub(super) label: &'a str,
    /// What stands there at first, and what was typed in the end.
    pub(super) text: &'a mut String,
    /// Shown as stars.
    pub(super) is_secret: bool,
    /// What makes it good.
    pub(super) check: Check<'a>,
}

/// The screen and the person in front of it.
pub(crate) struct Ui {
    pub(super) terminal: Terminal,
    wanted: Language,
}

impl Ui {
    /// Speaks `wanted` where the screen can.
    pub(crate) fn new(terminal: Terminal, wanted: Language) -> Self {
        Self { terminal, wanted }
    }

    /// The language of the pages.
    pub(super) fn language(&self) -> Language {
        if self.terminal.has_chinese() { self.wanted } else { Language::English }
    }

    /// The language that was asked for, which this screen may not be able to show.
    pub(super) fn wanted(&self) -> Language {
        self.wanted
    }

    /// Speaks another language from now on.
    pub(super) fn speak(&mut self, wanted: Language) {
        self.wanted = wanted;
    }

    /// The text in the language of the pages.
    pub(super) fn t(&self, english: &'static str, chinese: &'static str) -> &'static str {
        self.language().t(english, chinese)
    }

    /// Shows a page on which nothing can be done.
    pub(super) fn show(&mut self, page: &Page) -> Asked<()> {
        self.draw(page, &Doing::default())
    }

    fn draw(&mut self, page: &Page, doing: &Doing) -> Asked<()> {
        let (rows, cursor) = page.rows(doing);
        Ok(self.terminal.draw(&rows, cursor)?)
    }

    /// One of the page's choices, by its place. `first` is selected at the beginning.
    pub(super) fn choose(&mut self, page: &Page, first: usize) -> Asked<usize> {
        let mut selected = first;
        loop {
            if let Some(chosen) = self.choose_within(page, &mut selected, LONG)? {
                return Ok(chosen);
            }
        }
    }

    /// The same on a page that is made anew now and then: none when it is time for that.
    pub(super) fn choose_within(&mut self, page: &Page, selected: &mut usize, time: Duration) -> Asked<Option<usize>> {
        let last = page.choices.len().saturating_sub(1);
        let mut digits = String::new();
        loop {
            let keys = self.t(
                "Number or arrows: choose   Enter: go on   Esc: back",
                "数字或方向键：选择   回车：继续   Esc：返回",
            );
            let doing = Doing { selected: Some(*selected), typed: None, keys: keys.to_owned() };
            self.draw(page, &doing)?;
            let Some(key) = self.terminal.key(time) else { return Ok(None) };
            if !matches!(key, Key::Letter(_)) {
                digits.clear();
            }
            match key {
                Key::Enter => return Ok(Some(*selected)),
                Key::Escape => return Err(Stop::Back),
                Key::Leave => return Err(Stop::Leave),
                Key::Up | Key::Left => *selected = if *selected == 0 { last } else { *selected - 1 },
                Key::Down | Key::Right => *selected = if *selected == last { 0 } else { *selected + 1 },
                Key::Home => *selected = 0,
                Key::End => *selected = last,
                Key::Letter(letter) if letter.is_ascii_digit() => {
                    digits.push(letter);
                    // 12 is the twelfth; where there are only nine, 1 and then 2 is the second.
                    let fits = |text: &str| text.parse().ok().filter(|number| (1..=last + 1).contains(number));
                    if fits(&digits).is_none() {
                        digits = letter.to_string();
                    }
                    *selected = fits(&digits).map_or(*selected, |number: usize| number - 1);
                }
                Key::Repaint => self.terminal.repaint(),
                _ => {}
            }
        }
    }

    /// Asks for a text until it is good. What was typed stays in the field, also when the person goes back.
    pub(super) fn ask(&mut self, page: &Page, field: &mut Field<'_>) -> Asked<()> {
        let mut page = page.clone();
        let mut at = field.text.chars().count();
        let keys = self.t("Enter: go on   Esc: back   Ctrl-U: clear", "回车：继续   Esc：返回   Ctrl-U：清空");
        let mut has_failed = false;
        loop {
            let checked = (field.check)(field.text);
            let said = match &checked {
                Ok(meaning) if meaning == field.text => String::new(),
                Ok(meaning) => meaning.clone(),
                Err(_) if field.text.is_empty() && !has_failed => String::new(),
                Err(wrong) => wrong.clone(),
            };
            (page.notice, page.is_calm) = (said, checked.is_ok() || !has_failed);
            let shown = if field.is_secret { "*".repeat(field.text.chars().count()) } else { field.text.clone() };
            let doing =
                Doing { selected: None, typed: Some((field.label.to_owned(), shown, at)), keys: keys.to_owned() };
            self.draw(&page, &doing)?;
            let Some(key) = self.terminal.key(LONG) else { continue };
            match key {
                Key::Enter if checked.is_ok() => return Ok(()),
                Key::Enter => has_failed = true,
                Key::Escape => return Err(Stop::Back),
                Key::Leave => return Err(Stop::Leave),
                Key::Repaint => self.terminal.repaint(),
                key => edit(field.text, &mut at, key),
            }
        }
    }

    /// Asks for a text, starting from `initial`, and returns what `check` makes of it.
    pub(super) fn ask_value(&mut self, page: &Page, label: &str, initial: &str, check: Check<'_>) -> Asked<String> {
        let mut text = initial.to_owned();
        self.ask(page, &mut Field { label, text: &mut text, is_secret: false, check })?;
        Ok(check(&text).unwrap_or_default())
    }

    /// Has `word` typed before something is erased. `label` has `{}` in its place.
    pub(super) fn confirm_word(&mut self, page: &Page, label: &str, word: &str) -> Asked<()> {
        let refused = self.t(
            "That is not {}: nothing was changed. Esc: change an answer.",
            "输入的不是 {}，未作任何更改。按 Esc 可以修改之前的回答。",
        );
        let check = |text: &str| if text.trim() == word { Ok(String::new()) } else { Err(refused.replace("{}", word)) };
        self.ask_value(page, &label.replace("{}", word), "", &check).map(drop)
    }

    /// Shows that work is under way.
    pub(super) fn show_busy(&mut self, title: &str) -> Asked<()> {
        self.show(&Page::new(title).say(self.t("Please wait ...", "请稍候……")))
    }

    /// Shows the result of something and waits for Enter.
    pub(super) fn tell_result(&mut self, mut page: Page, result: Result<String, String>) -> Asked<()> {
        match result {
            Ok(text) => page = page.say(text),
            Err(error) => page.notice = error,
        }
        self.tell(page)
    }

    /// A page that waits for Enter.
    pub(super) fn tell(&mut self, page: Page) -> Asked<()> {
        let page = if page.choices.is_empty() { page.choice(self.t("Go on", "继续")) } else { page };
        match self.choose(&page, 0) {
            Err(Stop::Back) | Ok(_) => Ok(()),
            Err(stop) => Err(stop),
        }
    }
}

/// What a key does to a text in which the cursor stands before the character `at`.
fn edit(text: &mut String, at: &mut usize, key: Key) {
    let mut letters: Vec<char> = text.chars().collect();
    *at = (*at).min(letters.len());
    match key {
        Key::Letter(letter) if letters.len() < TYPED_MAX => {
            letters.insert(*at, letter);
            *at += 1;
        }
        Key::Backspace if *at > 0 => {
            *at -= 1;
            letters.remove(*at);
        }
        Key::Delete if *at < letters.len() => drop(letters.remove(*at)),
        Key::Left => *at = at.saturating_sub(1),
        Key::Right => *at = (*at + 1).min(letters.len()),
        Key::Home | Key::Up => *at = 0,
        Key::End | Key::Down => *at = letters.len(),
        Key::Clear => {
            letters.clear();
            *at = 0;
        }
        _ => {}
    }
    *text = letters.into_iter().collect();
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_is_mended_where_it_is_wrong() {
        let (mut text, mut at) = ("192.168.1.1".to_owned(), 11);
        for key in [Key::Home, Key::Right, Key::Delete, Key::Letter('8'), Key::End, Key::Backspace, Key::Letter('7')] {
            edit(&mut text, &mut at, key);
        }
        assert_eq!((text.as_str(), at), ("182.168.1.7", 11));
        edit(&mut text, &mut at, Key::Clear);
        edit(&mut text, &mut at, Key::Backspace);
        assert_eq!((text.as_str(), at), ("", 0));
    }
}
