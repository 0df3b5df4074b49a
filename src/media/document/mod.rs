//! Previews of text files, Word documents and spreadsheets. Must run only in the child process.
//!
//! The content decides the format. The name only says whether a text is a table, and whether an unreadable file is damaged.

mod biff;
mod docx;
mod grid;
mod model;
mod number_format;
mod numbering;
mod plain;
mod workbook;
mod xml;

use std::fs::File;
use std::io::{self, BufReader, Read as _, Seek as _};

use zip::ZipArchive;

pub use model::{
    DocumentPreview, PreviewBlock, PreviewCell, PreviewError, PreviewMerge, PreviewParagraph, PreviewRow, PreviewRun,
    PreviewSheet, PreviewStyle,
};

use crate::kind::{Kind, OLE_SIGNATURE};
use crate::limits;
use crate::text::{self, ole};

/// A preview, or why there is none.
pub type Previewed = Result<DocumentPreview, PreviewError>;

/// What a file's extension promises.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Expected {
    /// Separated values.
    Table,
    /// A file of an office program. Business software also exports HTML and separated values under such names.
    Office,
    /// Nothing in particular.
    Other,
}

impl Expected {
    pub(crate) const ALL: [Self; 3] = [Self::Table, Self::Office, Self::Other];

    pub(crate) fn of_file_name(name: &str) -> Self {
        match name.rsplit_once('.').map(|(_, extension)| extension.to_ascii_lowercase()).as_deref() {
            Some("csv" | "tsv") => Self::Table,
            Some("doc" | "docx" | "xls" | "xlsx" | "ppt" | "pptx" | "odt" | "ods" | "odp") => Self::Office,
            _ => Self::Other,
        }
    }

    /// Its name on the child's command line and in the cache.
    pub(crate) const fn as_str(self) -> &'static str {
        match self {
            Self::Table => "table",
            Self::Office => "office",
            Self::Other => "other",
        }
    }
}

impl std::str::FromStr for Expected {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Self::ALL.into_iter().find(|one| one.as_str() == text).ok_or("expected table, office or other")
    }
}

impl From<io::Error> for PreviewError {
    fn from(error: io::Error) -> Self {
        if error.kind() == io::ErrorKind::OutOfMemory { Self::TooLarge } else { Self::Damaged }
    }
}

/// Makes the preview of a file.
pub(crate) fn read(file: &mut File, expected: Expected) -> Previewed {
    let mut head = Vec::new();
    file.rewind()?;
    file.take(limits::PREVIEW_TEXT_BYTES_MAX as u64 + 1).read_to_end(&mut head)?;
    file.rewind()?;
    if head.starts_with(OLE_SIGNATURE) {
        compound_file(file)
    } else if head.starts_with(b"PK\x03\x04") {
        package(file)
    } else if head.starts_with(b"{\\rtf") {
        paragraphs_of(file, "application/rtf")
    } else if head.starts_with(b"%PDF-") {
        Err(PreviewError::Unsupported)
    } else {
        plain::read(&head, expected)
    }
}

fn compound_file(file: &mut File) -> Previewed {
    let found = ole::identify(file).ok_or(PreviewError::Damaged)?;
    match found.format {
        _ if found.is_encrypted => Err(PreviewError::Encrypted),
        Some(ole::Format::Excel) => workbook::xls(&whole(file)?),
        Some(format) => paragraphs_of(file, format.media_type()),
        None => Err(PreviewError::Unsupported),
    }
}

/// An Office Open XML or OpenDocument file.
fn package(file: &mut File) -> Previewed {
    let mut archive = ZipArchive::new(BufReader::new(file.try_clone()?)).map_err(|_| PreviewError::Damaged)?;
    let has = |name: &str| archive.index_for_name(name).is_some();
    if let Some(main) = docx::main_part(&archive) {
        return docx::read(&mut archive, main);
    }
    if has("xl/workbook.xml") {
        return workbook::xlsx(&whole(file)?);
    }
    if has("ppt/presentation.xml") {
        return paragraphs_of(file, "application/zip");
    }
    if !has("content.xml") {
        return Err(PreviewError::Unsupported);
    }
    let mut part_has = |name: &str, text: &str| {
        let mut head = Vec::new();
        let part = archive.by_name(name).map(|part| part.take(limits::MEDIA_HEAD_BYTES as u64).read_to_end(&mut head));
        part.is_ok() && memchr::memmem::find(&head, text.as_bytes()).is_some()
    };
    if part_has("META-INF/manifest.xml", "encryption-data") {
        Err(PreviewError::Encrypted)
    } else if part_has("mimetype", "spreadsheet") {
        workbook::ods(&whole(file)?)
    } else {
        paragraphs_of(file, "application/zip")
    }
}

fn check_length(file: &File) -> Result<(), PreviewError> {
    if file.metadata()?.len() > limits::FILE_TEXT_WHOLE_BYTES_MAX { Err(PreviewError::TooLarge) } else { Ok(()) }
}

fn whole(file: &mut File) -> Result<Vec<u8>, PreviewError> {
    check_length(file)?;
    Ok(text::whole(file)?)
}

/// The text that search gets of a file, as a document without formatting.
fn paragraphs_of(file: &mut File, media_type: &str) -> Previewed {
    check_length(file)?;
    let text = text::read(file, Kind::Document, media_type)?;
    Ok(paragraphs(&text.unwrap_or_default(), false))
}

/// A document with a paragraph for each line.
fn paragraphs(text: &str, truncated: bool) -> DocumentPreview {
    let (mut budget, mut blocks) = (Budget::default(), Vec::new());
    for line in text.lines() {
        if !budget.take_part() {
            break;
        }
        let runs = vec![PreviewRun { text: budget.take_text(line), styles: Vec::new() }];
        blocks.push(PreviewBlock::Paragraph(PreviewParagraph { runs, ..PreviewParagraph::default() }));
    }
    DocumentPreview::Document { blocks, truncated: truncated || budget.is_exceeded }
}

/// What the preview of a document may still hold.
struct Budget {
    bytes: usize,
    /// Paragraphs, runs and cells.
    parts: usize,
    is_exceeded: bool,
}

impl Default for Budget {
    fn default() -> Self {
        Self { bytes: limits::PREVIEW_TEXT_BYTES_MAX, parts: limits::PREVIEW_PARTS_MAX, is_exceeded: false }
    }
}

impl Budget {
    /// Whether one more paragraph, run or cell fits.
    fn take_part(&mut self) -> bool {
        self.is_exceeded |= self.parts == 0;
        self.parts = self.parts.saturating_sub(1);
        !self.is_exceeded
    }

    /// As much of a text as fits.
    fn take_text(&mut self, text: &str) -> String {
        let end = text.floor_char_boundary(self.bytes);
        self.is_exceeded |= end < text.len();
        self.bytes -= end;
        printable(&text[..end])
    }
}

/// A text without control characters, except tabs and line feeds.
fn printable(text: &str) -> String {
    text.chars().filter(|c| !c.is_control() || matches!(c, '\t' | '\n')).collect()
}
