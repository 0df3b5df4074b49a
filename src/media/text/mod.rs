//! The text inside files, for search and assistants: a line for each paragraph or table row, and tabs between cells.

mod cmap;
pub(crate) mod decode;
mod doc;
mod font;
mod html;
mod office;
pub(crate) mod ole;
mod page;
mod pdf;
mod ppt;
mod rtf;

use std::fs::File;
use std::io::{self, Read as _, Seek as _};

use encoding_rs::Encoding;

use super::kind::Kind;
use crate::limits;

/// A text while it comes in.
#[derive(Debug, Default)]
pub(super) struct Words {
    text: String,
    /// Whether a blank stands before what comes next.
    is_apart: bool,
    /// Table cells that have ended since the last character.
    ended_cells: usize,
    /// Part of the file was skipped: it is too large, damaged or scanned.
    is_partial: bool,
}

impl Words {
    /// Takes in a piece of a paragraph. Blanks and line ends are one blank.
    fn say(&mut self, piece: &str) {
        for c in piece.chars() {
            if c.is_whitespace() || c.is_control() {
                self.is_apart = true;
            } else if !matches!(c, '\u{ad}' | '\u{200b}' | '\u{feff}') {
                if self.ended_cells > 0 {
                    self.text.extend(std::iter::repeat_n('\t', std::mem::take(&mut self.ended_cells)));
                } else if self.is_apart && !self.text.is_empty() && !self.text.ends_with('\n') {
                    self.text.push(' ');
                }
                self.is_apart = false;
                self.text.push(c);
            }
        }
    }

    /// Ends table cells. Empty ones count, so that each value stays in its column.
    fn end_cells(&mut self, count: usize) {
        self.ended_cells = (self.ended_cells + count).min(limits::FILE_TEXT_CELL_RUN_MAX);
    }

    /// Ends a paragraph.
    fn end(&mut self) {
        self.ended_cells = 0;
        if !self.text.is_empty() && !self.text.ends_with('\n') {
            self.text.push('\n');
        }
        self.is_apart = false;
    }

    /// Whether there is as much as anybody searches.
    const fn is_full(&self) -> bool {
        self.text.len() >= limits::FILE_TEXT_BYTES_MAX
    }

    /// All of it; `None` when there are no words.
    fn finish(mut self) -> Option<String> {
        let end = self.text.floor_char_boundary(limits::FILE_TEXT_BYTES_MAX);
        self.text.truncate(end);
        self.text.truncate(self.text.trim_end().len());
        (!self.text.is_empty()).then_some(self.text)
    }
}

/// A text with one blank between the cells of a row, for previews.
fn without_columns(text: &str) -> String {
    let row = |line: &str| Vec::from_iter(line.split('\t').filter(|cell| !cell.is_empty())).join(" ");
    Vec::from_iter(text.split('\n').map(row)).join("\n")
}

/// The text of a file; none when it has no words, or nothing here that reads it.
pub(super) fn read(file: &mut File, kind: Kind, media_type: &str) -> io::Result<Option<String>> {
    Ok(extract(file, kind, media_type)?.0.as_deref().map(without_columns))
}

/// The text of a file, and whether part of it is missing.
pub(super) fn extract(file: &mut File, kind: Kind, media_type: &str) -> io::Result<(Option<String>, bool)> {
    let mut words = Words::default();
    match (kind, media_type) {
        (Kind::Pdf, _) => pdf::read(whole(file)?, &mut words),
        (Kind::Text, media_type) => {
            let mut bytes = Vec::new();
            file.take(limits::FILE_TEXT_READ_BYTES_MAX).read_to_end(&mut bytes)?;
            words.is_partial = file.metadata()?.len() > limits::FILE_TEXT_READ_BYTES_MAX;
            match (plain(&bytes), media_type) {
                (Some(text), "text/html") => html::read(&text, &mut words),
                (Some(text), _) => lines(&text, &mut words),
                (None, _) => {}
            }
        }
        (Kind::Document, "application/vnd.ms-excel") => office::sheets(&whole(file)?, &mut words),
        (Kind::Document, "application/msword") => unless_unreadable(doc::read(file, &mut words), &mut words)?,
        (Kind::Document, "application/vnd.ms-powerpoint") => {
            unless_unreadable(ppt::read(file, &mut words), &mut words)?
        }
        (Kind::Document, "application/rtf") => rtf::read(&whole(file)?, &mut words),
        (Kind::Document, _) => office::read(file, &mut words),
        _ => {}
    }
    let is_partial = words.is_partial || words.is_full();
    Ok((words.finish(), is_partial))
}

/// Of a damaged file the text before the damage is kept. Without any, it must not pass for an empty document.
fn unless_unreadable(read: Option<()>, words: &mut Words) -> io::Result<()> {
    words.is_partial |= read.is_none();
    if read.is_none() && words.text.is_empty() { Err(io::ErrorKind::InvalidData.into()) } else { Ok(()) }
}

/// The text of an HTML page, a paragraph a line.
pub(super) fn of_html(page: &str) -> Option<String> {
    let mut words = Words::default();
    html::read(page, &mut words);
    words.finish().as_deref().map(without_columns)
}

pub(super) fn whole(file: &mut File) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    file.rewind()?;
    if file.metadata()?.len() <= limits::FILE_TEXT_WHOLE_BYTES_MAX {
        file.read_to_end(&mut bytes)?;
    }
    Ok(bytes)
}

/// A text in whatever encoding it is saved.
pub(super) fn plain(bytes: &[u8]) -> Option<String> {
    match (decode::decode(bytes), declared(bytes)) {
        (Some(found), _) if found.encoding.name().starts_with("UTF-") => Some(found.text),
        (_, Some(encoding)) => Some(encoding.decode(bytes).0.into_owned()),
        (found, None) => found.map(|found| found.text),
    }
}

/// The encoding that a page of the web names at its beginning.
fn declared(bytes: &[u8]) -> Option<&'static Encoding> {
    let head = String::from_utf8_lossy(bytes.get(..1_024).unwrap_or(bytes)).to_ascii_lowercase();
    let (_, rest) = head.split_once("charset=")?;
    let name =
        rest.trim_start_matches(['"', '\'']).split(|c: char| !c.is_ascii_alphanumeric() && !"-_".contains(c)).next()?;
    Encoding::for_label(name.as_bytes())
}

fn lines(text: &str, words: &mut Words) {
    for line in text.lines() {
        words.say(line);
        words.end();
        if words.is_full() {
            break;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn blanks_come_together_and_paragraphs_stay_apart() {
        let mut words = Words::default();
        words.say("\n a \u{3000} b");
        words.say("c\u{ad}d ");
        words.end();
        words.end();
        words.say(" e\tf");
        assert_eq!(words.finish().as_deref(), Some("a bcd\ne f"));
        assert_eq!(Words::default().finish(), None);
    }

    #[test]
    fn no_text_is_longer_than_the_search_takes() {
        let mut words = Words::default();
        lines(&"磐信\n".repeat(limits::FILE_TEXT_BYTES_MAX / 6), &mut words);
        let text = words.finish().unwrap();
        assert!(text.len() <= limits::FILE_TEXT_BYTES_MAX && text.len() > limits::FILE_TEXT_BYTES_MAX - 8);
    }

    #[test]
    fn a_page_says_its_encoding() {
        let page = "<meta charset=\"windows-1251\"><p>Привет";
        let (bytes, ..) = encoding_rs::WINDOWS_1251.encode(page);
        assert_eq!(plain(&bytes).as_deref(), Some(page));
    }
}
