//! What a preview of a document consists of: plain text in a fixed structure. It has no markup, addresses or scripts.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// A read-only view of a file's content. Every string is plain text.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum DocumentPreview {
    /// Plain text, source code or a log.
    Text {
        /// The text; lines end with a line feed.
        text: String,
        /// The encoding in which the file was read, by its WHATWG name.
        encoding: String,
        /// The file has more than this.
        truncated: bool,
    },
    /// A word processor's document, or the text of a presentation.
    Document {
        /// Its paragraphs and tables in order.
        blocks: Vec<PreviewBlock>,
        /// The file has more than this.
        truncated: bool,
    },
    /// A spreadsheet or a CSV file.
    Workbook {
        /// Its visible sheets in order.
        sheets: Vec<PreviewSheet>,
        /// The file has more sheets than these.
        truncated: bool,
    },
}

/// A part of a document.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum PreviewBlock {
    /// A paragraph, heading or list item.
    Paragraph(PreviewParagraph),
    /// The rows of a table.
    Table(Vec<Vec<PreviewCell>>),
}

/// A paragraph, heading or list item.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct PreviewParagraph {
    /// Its text.
    pub runs: Vec<PreviewRun>,
    /// The level of a heading, from 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub heading: Option<u8>,
    /// The number or bullet of a list item, such as `2.1` or `•`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub marker: Option<String>,
    /// The depth of a list item, from 0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub depth: Option<u8>,
    /// It is centred.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub centred: bool,
}

/// A piece of a paragraph with one style.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct PreviewRun {
    /// Its text, with tabs and line feeds.
    pub text: String,
    /// How it looks.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub styles: Vec<PreviewStyle>,
}

/// A style of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum PreviewStyle {
    /// Bold.
    Bold,
    /// Italic.
    Italic,
    /// Underlined.
    Underline,
    /// Struck through.
    Strike,
    /// Superscript.
    Superscript,
    /// Subscript.
    Subscript,
    /// The run has no text: it stands for an image, chart or object that the preview leaves out.
    Image,
}

/// A cell of a document's table.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct PreviewCell {
    /// Its paragraphs, including those of nested tables.
    pub paragraphs: Vec<PreviewParagraph>,
    /// How many columns it spans.
    pub columns: u32,
    /// How many rows it spans.
    pub rows: u32,
}

/// A sheet without its hidden rows and columns and its empty rows.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct PreviewSheet {
    /// Its name; empty for a CSV file.
    pub name: String,
    /// The letters of its columns.
    pub columns: Vec<String>,
    /// Its rows.
    pub rows: Vec<PreviewRow>,
    /// Its merged cells.
    pub merges: Vec<PreviewMerge>,
    /// The sheet has more than this.
    pub truncated: bool,
}

/// A row of a sheet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct PreviewRow {
    /// Its number in the spreadsheet, from 1.
    pub number: u32,
    /// Its cells, formatted as in the spreadsheet. Empty cells at the end are left out.
    pub cells: Vec<String>,
}

/// A merged cell, by indexes into the `rows` and `columns` of its sheet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct PreviewMerge {
    /// Its first row.
    pub row: usize,
    /// Its first column.
    pub column: usize,
    /// How many rows it spans.
    pub rows: usize,
    /// How many columns it spans.
    pub columns: usize,
}

/// Why a file has no preview.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[serde(rename_all = "snake_case")]
pub enum PreviewError {
    /// It needs a password.
    #[error("it is protected by a password")]
    Encrypted,
    /// It cannot be parsed.
    #[error("it is damaged")]
    Damaged,
    /// It needs more time or memory than a preview may take.
    #[error("it is too large or too complex")]
    TooLarge,
    /// It is not of a supported format.
    #[error("its format is not supported")]
    Unsupported,
}

impl PreviewError {
    /// The stable code that clients see.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::Encrypted => "preview_encrypted",
            Self::Damaged => "preview_damaged",
            Self::TooLarge => "preview_too_large",
            Self::Unsupported => "preview_unsupported",
        }
    }
}
