//! What a page looks like on 80 columns and 24 rows: a title, paragraphs, numbered choices or a field, a notice, the keys.

use icu_properties::CodePointMapData;
use icu_properties::props::EastAsianWidth;

/// Columns that are written. The last one stays free: some terminals go on to the next row after it.
pub(super) const COLUMNS: usize = 79;
/// Rows of a terminal on a serial line; the text console has one more.
pub(super) const ROWS: usize = 24;
/// Columns of the name before a value.
const FACT_NAME_COLUMNS: usize = 12;

/// A page as its author thinks of it.
#[derive(Clone, Debug, Default)]
pub(crate) struct Page {
    /// What it is about.
    pub(super) title: String,
    /// On the right of the title, such as "3/9".
    pub(super) place: String,
    /// Paragraphs; an empty one is an empty row.
    pub(super) text: Vec<String>,
    /// What can be chosen; numbered from 1.
    pub(super) choices: Vec<String>,
    /// The choices stand in two columns.
    pub(super) is_wide: bool,
    /// What went wrong, or what was done.
    pub(super) notice: String,
    /// The notice is no warning.
    pub(super) is_calm: bool,
}

/// What the person at the keyboard is doing on it.
#[derive(Clone, Debug, Default)]
pub(super) struct Doing {
    /// The choice that Enter takes.
    pub(super) selected: Option<usize>,
    /// What is being typed: what is asked for, the text as it is shown, and the character at which the cursor stands.
    pub(super) typed: Option<(String, String, usize)>,
    /// What the keys do.
    pub(super) keys: String,
}

/// A row of the screen.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Row {
    pub(super) text: String,
    pub(super) is_reversed: bool,
}

/// Columns that a character takes.
pub(super) fn width_of(letter: char) -> usize {
    match CodePointMapData::<EastAsianWidth>::new().get(letter) {
        EastAsianWidth::Wide | EastAsianWidth::Fullwidth => 2,
        _ => 1,
    }
}

/// Columns that a text takes.
pub(super) fn width(text: &str) -> usize {
    text.chars().map(width_of).sum()
}

/// A text in rows of at most `columns`: broken at blanks, or anywhere between Chinese characters and within long words.
pub(super) fn wrapped(text: &str, columns: usize) -> Vec<String> {
    let mut rows = vec![String::new()];
    let mut word = String::new();
    let put = |word: &mut String, rows: &mut Vec<String>| {
        // What is set in stays so.
        let row = rows.last().map_or(0, |row| if row.trim().is_empty() { 0 } else { width(row) });
        if row > 0 && row + width(word.trim_end()) > columns {
            rows.push(String::new());
        }
        for letter in word.drain(..) {
            if rows.last().is_some_and(|row| width(row) + width_of(letter) > columns) && letter != ' ' {
                rows.push(String::new());
            }
            rows.last_mut().into_iter().for_each(|row| row.push(letter));
        }
    };
    let mut letters = text.chars().peekable();
    while let Some(letter) = letters.next() {
        word.push(letter);
        // A closing sign stays with what is before it.
        let next_closes = letters.peek().is_some_and(|next| "，。：；！？、）”》.,:;)".contains(*next));
        if letter == ' ' || width_of(letter) == 2 && !next_closes && !"（“《".contains(letter) {
            put(&mut word, &mut rows);
        }
    }
    put(&mut word, &mut rows);
    rows.into_iter().map(|row| row.trim_end().to_owned()).collect()
}

/// A text of at most `columns`, with a sign that there is more.
pub(super) fn cut(text: &str, columns: usize) -> String {
    if width(text) <= columns {
        return text.to_owned();
    }
    let mut short = String::new();
    let mut used = 0;
    for letter in text.chars() {
        used += width_of(letter);
        if used + 3 > columns {
            break;
        }
        short.push(letter);
    }
    short + "..."
}

/// A text and blanks up to `columns`.
pub(super) fn padded(text: &str, columns: usize) -> String {
    let text = cut(text, columns);
    let blanks = columns.saturating_sub(width(&text));
    text + &" ".repeat(blanks)
}

impl Page {
    /// A page with its title.
    pub(super) fn new(title: &str) -> Self {
        Self { title: title.to_owned(), ..Self::default() }
    }

    /// The same with another paragraph.
    pub(super) fn say(mut self, text: impl Into<String>) -> Self {
        self.text.push(text.into());
        self
    }

    /// The same with another row of a table of names and values.
    pub(super) fn fact(self, name: &str, value: &str) -> Self {
        self.say(format!("{}{}", padded(name, FACT_NAME_COLUMNS), value.trim()))
    }

    /// The same with another choice.
    pub(super) fn choice(mut self, text: impl Into<String>) -> Self {
        self.choices.push(text.into());
        self
    }

    /// The rows of the screen, and where the cursor stands.
    pub(super) fn rows(&self, doing: &Doing) -> (Vec<Row>, Option<(usize, usize)>) {
        let plain = |text: String| Row { text, is_reversed: false };
        let below = self.below(doing);
        let mut rows = vec![self.head(), Row::default()];
        let room = ROWS.saturating_sub(below.0.len() + 4);
        let mut text: Vec<String> =
            self.text.iter().flat_map(|text| wrapped(text, COLUMNS - 2)).map(|row| format!(" {row}")).collect();
        if text.len() > room {
            text.truncate(room.saturating_sub(1));
            text.push(" ...".to_owned());
        }
        rows.extend(text.into_iter().map(plain));
        rows.push(Row::default());
        let cursor = below.1.map(|(row, column)| (row + rows.len(), column));
        rows.extend(below.0);
        rows.resize(ROWS - 1, Row::default());
        rows.push(plain(format!(" {}", cut(&doing.keys, COLUMNS - 1))));
        (rows, cursor)
    }

    fn head(&self) -> Row {
        let title = padded(&format!(" {}", self.title), COLUMNS.saturating_sub(width(&self.place) + 1));
        Row { text: format!("{title}{} ", self.place), is_reversed: true }
    }

    /// The choices, the field and the notice.
    fn below(&self, doing: &Doing) -> (Vec<Row>, Option<(usize, usize)>) {
        let mut rows = self.choice_rows(doing.selected);
        let mut cursor = None;
        if let Some((label, typed, at)) = &doing.typed {
            rows.extend(
                wrapped(label, COLUMNS - 2)
                    .into_iter()
                    .map(|text| Row { text: format!(" {text}"), is_reversed: false }),
            );
            let before: usize = typed.chars().take(*at).map(width_of).sum();
            let per_row = COLUMNS - 4;
            cursor = Some((rows.len() + before / per_row, 3 + before % per_row));
            let letters: Vec<char> = typed.chars().collect();
            let mut parts: Vec<String> = letters.chunks(per_row).map(|part| part.iter().collect()).collect();
            if letters.len().is_multiple_of(per_row) {
                parts.push(String::new());
            }
            let mark = |number: usize| if number == 0 { " > " } else { "   " };
            rows.extend(
                parts
                    .iter()
                    .enumerate()
                    .map(|(number, part)| Row { text: format!("{}{part}", mark(number)), is_reversed: false }),
            );
        }
        if !self.notice.is_empty() {
            rows.push(Row::default());
            let notice = self.notice.lines().flat_map(|line| wrapped(line, COLUMNS - 4));
            let mark = |number: usize| if self.is_calm || number > 0 { ' ' } else { '!' };
            let row =
                |(number, text): (usize, String)| Row { text: format!(" {} {text}", mark(number)), is_reversed: false };
            rows.extend(notice.take(8).enumerate().map(row));
        }
        (rows, cursor)
    }

    fn choice_rows(&self, selected: Option<usize>) -> Vec<Row> {
        let mark = |number: usize| if selected == Some(number) { '>' } else { ' ' };
        let cell = |number: usize, text: &String| format!("{}{:>2}  {text}", mark(number), number + 1);
        let cells: Vec<String> = self.choices.iter().enumerate().map(|(number, text)| cell(number, text)).collect();
        let plain = |text: String| Row { text, is_reversed: false };
        if !self.is_wide {
            let chosen = |number: usize| selected == Some(number);
            let row = |(number, text): (usize, String)| Row { text: cut(&text, COLUMNS), is_reversed: chosen(number) };
            return cells.into_iter().enumerate().map(row).collect();
        }
        let (left, right) = cells.split_at(cells.len().div_ceil(2));
        let empty = String::new();
        let pairs = left.iter().zip(right.iter().chain(std::iter::repeat(&empty)));
        pairs.map(|(left, right)| plain(format!("{}{}", padded(left, COLUMNS / 2), cut(right, COLUMNS / 2)))).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn texts_are_broken_where_people_break_them() {
        assert_eq!(wrapped("one two three", 8), ["one two", "three"]);
        assert_eq!(wrapped("磁盘上的数据。好", 6), ["磁盘上", "的数", "据。好"]);
        assert_eq!(wrapped("abcdefgh", 3), ["abc", "def", "gh"]);
        assert_eq!(wrapped("", 3), [""]);
        assert_eq!(
            (width("a磐"), cut("磁盘上的数据", 9), padded("磐", 4)),
            (3, "磁盘上...".to_owned(), "磐  ".to_owned())
        );
    }

    #[test]
    fn a_page_fits_the_screen_whatever_is_on_it() {
        let mut page = Page::new("标题 title").say("很长的一段话。".repeat(400));
        page.notice = "! ".repeat(2_000);
        page.choices = vec!["choice ".repeat(30); 7];
        for is_wide in [false, true] {
            page.is_wide = is_wide;
            let typed = Some(("label".to_owned(), "x".repeat(200), 200));
            let (rows, cursor) = page.rows(&Doing { selected: Some(2), typed, keys: "Enter".to_owned() });
            assert_eq!(rows.len(), ROWS);
            assert!(rows.iter().all(|row| width(&row.text) <= COLUMNS), "{rows:#?}");
            let (row, column) = cursor.unwrap();
            assert_eq!((column, width(&rows[row].text)), (53, 53), "the cursor stands behind what was typed");
        }
    }
}
