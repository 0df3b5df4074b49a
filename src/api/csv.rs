//! CSV files that spreadsheet programs open as text.

use serde::Deserialize;

/// Tells Excel that a file is UTF-8.
pub const BYTE_ORDER_MARK: char = '\u{feff}';

/// What stands between the cells of a CSV.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Separator {
    /// As most programs expect.
    #[default]
    Comma,
    /// As Excel expects in most of Europe.
    Semicolon,
}

impl Separator {
    /// One line, with its line break. A cell that would be read as a formula gets a leading apostrophe.
    pub fn line(self, cells: impl IntoIterator<Item = impl AsRef<str>>) -> String {
        let mut line = String::new();
        for (at, cell) in cells.into_iter().enumerate() {
            let cell = cell.as_ref();
            line.extend((at > 0).then_some(if self == Self::Comma { ',' } else { ';' }));
            line.push('"');
            let is_formula = cell.trim_start().starts_with(['=', '+', '-', '@', '＝', '＋', '－', '＠']);
            line.extend(is_formula.then_some('\''));
            line.push_str(&cell.replace('"', "\"\""));
            line.push('"');
        }
        line.push_str("\r\n");
        line
    }
}
