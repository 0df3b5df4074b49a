//! The words of office files: archives of XML. Each part is read while it unpacks, and only as far as anybody searches.

use std::fs::File;
use std::io::{BufRead, BufReader, Read as _, Seek as _};

use holdfast_base::input::layout::attribute;
use holdfast_base::input::{workbook, xml_character};
use quick_xml::events::{BytesStart, Event};
use zip::ZipArchive;

use super::{Words, whole};
use crate::limits;

/// Takes in the words of an office file; of another archive nothing.
pub(super) fn read(file: &mut File, words: &mut Words) {
    let Ok(archive) = file.try_clone().map(BufReader::new).map(ZipArchive::new) else { return };
    let Ok(mut archive) = archive else { return };
    let mut parts: Vec<(usize, u32, String)> = Vec::new();
    for name in archive.file_names().flatten() {
        if let Some((place, number)) = part(&name) {
            parts.push((place, number, name.into_owned()));
        }
    }
    parts.sort();
    if parts.iter().any(|(_, _, name)| name == WORKBOOK) {
        if let Ok(bytes) = whole(file) {
            sheets(&bytes, words);
        }
        // Too large for a table, but its texts are in one place.
        words.is_partial |= words.text.is_empty();
        parts.retain(|(_, _, name)| name != WORKBOOK && (name != SHARED || words.text.is_empty()));
    }
    for (_, _, name) in parts {
        let Ok(part) = archive.by_name(&name) else {
            words.is_partial = true;
            continue;
        };
        let mut part = part.take(limits::FILE_TEXT_UNPACKED_BYTES_MAX);
        xml(BufReader::new(&mut part), words);
        words.is_partial |= part.limit() == 0;
        words.end();
        if words.is_full() {
            break;
        }
    }
    let _ = file.rewind();
}

const WORKBOOK: &str = "xl/workbook.xml";
const SHARED: &str = "xl/sharedStrings.xml";

/// Where a part with text comes in the order of reading; none for the others.
fn part(name: &str) -> Option<(usize, u32)> {
    const PLACES: &[&str] = &[
        WORKBOOK,
        SHARED,
        "content.xml",
        "word/document",
        "word/header",
        "word/footer",
        "word/footnotes",
        "word/endnotes",
        "word/comments",
        "ppt/slides/slide",
        "ppt/notesSlides/notesSlide",
        "ppt/charts/chart",
        "ppt/diagrams/data",
        "word/charts/chart",
        "word/diagrams/data",
        // Threaded comments are in these too, for older readers.
        "xl/comments",
        "xl/comments/comment",
        "xl/drawings/drawing",
        "xl/charts/chart",
        "xl/diagrams/data",
    ];
    let stem = name.strip_suffix(".xml")?;
    PLACES.iter().enumerate().find_map(|(place, start)| {
        if name == *start {
            return Some((place, 0));
        }
        let number = stem.strip_prefix(start)?;
        let number = if number.is_empty() { 0 } else { number.parse().ok()? };
        Some((place, number))
    })
}

/// Takes in what the cells of a spreadsheet show, a row as a paragraph.
pub(super) fn sheets(bytes: &[u8], words: &mut Words) {
    let Ok(Some(mut sheets)) = workbook::read(bytes) else { return };
    words.is_partial |= sheets.iter().any(|sheet| sheet.is_too_wide);
    sheets.retain(|sheet| !sheet.is_hidden && !sheet.rows.is_empty());
    for sheet in &sheets {
        if sheets.len() > 1 {
            words.say(&format!("# {}", sheet.name));
            words.end();
        }
        for row in &sheet.rows {
            for cell in &row.cells {
                words.say(cell);
                words.end_cells(1);
            }
            words.end();
            if words.is_full() {
                return;
            }
        }
    }
}

/// The further columns that a cell fills, by an attribute that counts all of them.
fn extra_columns(tag: &BytesStart<'_>, name: &str) -> usize {
    let count = attribute(tag, name).and_then(|count| count.parse::<usize>().ok()).unwrap_or(1);
    count.clamp(1, limits::FILE_TEXT_CELL_RUN_MAX) - 1
}

/// Where a reader is in a part.
#[derive(Default)]
struct Place {
    /// How deep it is in something that nobody reads: what was deleted, and drawings that are there a second time.
    unseen: u32,
    /// Whether only `t` elements have text, as in Microsoft's formats. In OpenDocument all within a paragraph is text.
    is_open_document: bool,
    in_text: u32,
    /// Above 1 in a nested table, which stays within its cell.
    row_depth: u32,
    /// Where the text of the current OpenDocument row starts, and how often it is repeated.
    repeated_row: (usize, usize),
    is_spreadsheet: bool,
    /// Where the text of the current OpenDocument cell starts.
    cell_start: usize,
    /// The further columns that the current cell spans or is repeated in.
    extra_columns: usize,
    /// In the names of a chart's series or categories, where `v` elements have text.
    in_labels: bool,
}

fn xml(part: impl BufRead, words: &mut Words) {
    let mut reader = quick_xml::Reader::from_reader(part);
    let (mut buffer, mut place) = (Vec::new(), Place::default());
    loop {
        buffer.clear();
        match reader.read_event_into(&mut buffer) {
            Ok(Event::Start(tag)) => place.begin(&tag, words),
            Ok(Event::Empty(tag)) => {
                place.begin(&tag, words);
                place.end(tag.name().into_inner(), words);
            }
            Ok(Event::End(tag)) => place.end(tag.name().into_inner(), words),
            Ok(Event::Text(text)) if place.is_read() => words.say(&text),
            Ok(Event::CData(text)) if place.is_read() => words.say(&text),
            Ok(Event::GeneralRef(name)) if place.is_read() => {
                words.say(&xml_character(&name).map(String::from).unwrap_or_default());
            }
            Ok(Event::Eof) => return,
            Err(_) => {
                words.is_partial = true;
                return;
            }
            Ok(_) => {}
        }
        if words.is_full() {
            return;
        }
    }
}

/// A name without its prefix: each writer may choose another one.
fn local(name: &str) -> &str {
    name.rsplit_once(':').map_or(name, |(_, local)| local)
}

impl Place {
    const fn is_read(&self) -> bool {
        self.unseen == 0 && self.in_text > 0
    }

    fn begin(&mut self, tag: &BytesStart<'_>, words: &mut Words) {
        let name = tag.name().into_inner();
        self.is_open_document |= name == "office:document-content";
        match (local(name), self.is_open_document) {
            ("tracked-changes", true) | ("Fallback", false) => self.unseen += 1,
            ("p" | "h", true) | ("t", false) => self.in_text += 1,
            ("s" | "tab" | "line-break", true) | ("tab" | "br" | "cr", false) => words.say(" "),
            ("noBreakHyphen", false) if self.unseen == 0 => words.say("-"),
            ("table-row", true) | ("tr", false) => {
                self.row_depth += 1;
                let rows = attribute(tag, "number-rows-repeated").and_then(|rows| rows.parse::<usize>().ok());
                self.repeated_row = (words.text.len(), rows.unwrap_or(1).saturating_sub(1));
            }
            ("spreadsheet", true) => self.is_spreadsheet = true,
            ("table", true) if self.is_spreadsheet => {
                words.say(&format!("# {}", attribute(tag, "name").unwrap_or_default()));
                words.end();
            }
            ("gridSpan" | "table-cell" | "covered-table-cell", _) if self.row_depth > 1 => {}
            ("gridSpan", false) => self.extra_columns = extra_columns(tag, "val"),
            ("table-cell" | "covered-table-cell", true) => {
                (self.cell_start, self.extra_columns) =
                    (words.text.len(), extra_columns(tag, "number-columns-repeated"));
            }
            ("strCache", false) => self.in_labels = true,
            ("v", false) if self.in_labels => self.in_text += 1,
            _ => {}
        }
    }

    fn end_repeated_cell(&mut self, words: &mut Words) {
        let range = self.cell_start..words.text.len();
        for _ in 0..std::mem::take(&mut self.extra_columns) {
            if words.is_full() {
                return;
            }
            let text = words.text[range.clone()].to_owned();
            words.end_cells(1);
            words.say(&text);
        }
        words.end_cells(1);
    }

    fn end_row(&mut self, words: &mut Words) {
        self.row_depth = self.row_depth.saturating_sub(1);
        let (start, mut repeats) = std::mem::take(&mut self.repeated_row);
        if self.row_depth > 0 {
            return;
        }
        words.end();
        let row = start..words.text.len();
        while repeats > 0 && !row.is_empty() && !words.is_full() {
            words.text.extend_from_within(row.clone());
            repeats -= 1;
        }
    }

    fn end(&mut self, name: &str, words: &mut Words) {
        match (local(name), self.is_open_document) {
            ("tracked-changes", true) | ("Fallback", false) => self.unseen = self.unseen.saturating_sub(1),
            ("t", false) => self.in_text = self.in_text.saturating_sub(1),
            ("p" | "h", true) => {
                self.in_text = self.in_text.saturating_sub(1);
                if self.row_depth > 0 { words.say(" ") } else { words.end() }
            }
            ("tc" | "table-cell" | "covered-table-cell", _) if self.row_depth > 1 => {}
            ("table-cell" | "covered-table-cell", true) => self.end_repeated_cell(words),
            ("tc", false) => words.end_cells(1 + std::mem::take(&mut self.extra_columns)),
            ("p", false) if self.row_depth > 0 => words.say(" "),
            ("table-row", true) | ("tr", false) => self.end_row(words),
            ("strCache", false) => self.in_labels = false,
            ("v", false) if self.in_labels => {
                self.in_text = self.in_text.saturating_sub(1);
                words.end();
            }
            ("p" | "si" | "comment", false) if self.unseen == 0 => words.end(),
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn text(part: &str) -> String {
        let mut words = Words::default();
        xml(part.as_bytes(), &mut words);
        words.finish().unwrap_or_default()
    }

    #[test]
    fn a_letter_gives_its_paragraphs() {
        let part = "<w:document><w:body><w:p><w:r><w:t>磐信</w:t></w:r><w:r><w:t xml:space=\"preserve\"> &amp; Co</w:t></w:r></w:p>\
            <w:p><w:r><w:delText>gone</w:delText><w:instrText>PAGE</w:instrText><w:t>one</w:t><w:tab/><w:t>two</w:t></w:r></w:p>\
            <w:p><mc:AlternateContent><mc:Choice><w:t>box</w:t></mc:Choice><mc:Fallback><w:p><w:t>box</w:t></w:p></mc:Fallback>\
            </mc:AlternateContent></w:p></w:body></w:document>";
        assert_eq!(text(part), "磐信 & Co\none two\nbox");
    }

    #[test]
    fn an_open_document_gives_its_paragraphs_and_rows() {
        let part = "<office:document-content><text:tracked-changes><text:p>gone</text:p></text:tracked-changes>\
            <text:h>标题</text:h><text:p>a<text:span>b</text:span><text:s/>c</text:p><table:table-row><table:table-cell><text:p>1</text:p>\
            </table:table-cell><table:table-cell><text:p>2</text:p></table:table-cell></table:table-row></office:document-content>";
        assert_eq!(text(part), "标题\nab c\n1\t2");
    }

    #[test]
    fn tables_keep_repeated_rows_sheet_names_and_the_columns_after_a_nested_table() {
        let part = "<office:document-content><spreadsheet><table name=\"R&amp;D\"><table-row number-rows-repeated=\"2\">\
            <table-cell><p>1</p></table-cell></table-row><table-row number-rows-repeated=\"999999\"/></table></spreadsheet>";
        assert_eq!(text(part), "# R&D\n1\n1");
        let cell = |text: &str| format!("<tc><p><t>{text}</t></p></tc>");
        assert_eq!(text(&format!("<tr><tc><tr>{}{}</tr></tc>{}</tr>", cell("a"), cell("b"), cell("c"))), "a b\tc");
    }

    #[test]
    fn slides_come_in_their_order() {
        let mut names = ["ppt/slides/slide10.xml", "ppt/slides/slide2.xml", "ppt/notesSlides/notesSlide1.xml"];
        names.sort_by_key(|name| part(name));
        assert_eq!(names, ["ppt/slides/slide2.xml", "ppt/slides/slide10.xml", "ppt/notesSlides/notesSlide1.xml"]);
        assert_eq!(part("ppt/slides/_rels/slide1.xml.rels"), None);
        assert_eq!(part("word/document.xml"), Some((3, 0)));
    }
}
