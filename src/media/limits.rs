//! The limits of this crate, each with its unit and reason, and the shared ones.

pub use holdfast_limits::*;

// ---- files ----

/// Files that are looked into at once: each takes up to 256 MiB and a core, if nobody else wants it.
pub const MEDIA_AT_ONCE: usize = 2;

// ---- media ----

/// Memory that the process which looks into a file may take for data: a photo of 40 million points takes 150 MB.
pub const MEDIA_MEMORY_BYTES_MAX: u64 = 256 << 20;
/// Processor time that it may take: the largest pictures take some seconds.
pub const MEDIA_CPU_SECONDS_MAX: u64 = 30;
/// How long it may take by the clock: it comes after everything else on the machine.
pub const MEDIA_SECONDS_MAX: u64 = 120;
/// Bytes of any one file that it writes: previews have 20 KB to 2 MB.
pub const MEDIA_WRITTEN_BYTES_MAX: u64 = 16 << 20;
/// Files that it may have open: the one it reads, its answer, and one that it writes.
pub const MEDIA_OPEN_FILES_MAX: u64 = 16;
/// Bytes of its answer, which has some 500.
pub const MEDIA_ANSWER_BYTES_MAX: u64 = 16 << 10;
/// Points of a picture that gets previews: phones take up to 200 million.
pub const PICTURE_POINTS_MAX: u64 = 250_000_000;
/// Bytes of a picture that is unpacked in one piece. PNG files are read row by row and may be larger.
pub const PICTURE_BYTES_MAX: u64 = 150 << 20;
/// Points from which on a JPEG is unpacked at a fraction of its size: whole, it would not fit.
pub const PICTURE_WHOLE_POINTS_MAX: u64 = 24_000_000;
/// Bytes of a JPEG file: it is read whole. Those of 200 million points have 60 MB.
pub const PICTURE_FILE_BYTES_MAX: u64 = 80 << 20;
/// Bytes of a preview with transparency: a larger one is laid on white, where the same picture takes a tenth.
pub const PREVIEW_TRANSPARENT_BYTES_MAX: usize = 1 << 20;
/// Bytes of text that the search gets of a file: a novel.
pub const FILE_TEXT_BYTES_MAX: usize = 1 << 20;
/// Bytes of a plain text that are read for them: twice as many for UTF-16, and blanks come together.
pub const FILE_TEXT_READ_BYTES_MAX: u64 = 4 << 20;
/// Bytes that one part of an office file may unpack to.
pub const FILE_TEXT_UNPACKED_BYTES_MAX: u64 = 64 << 20;
/// Bytes of a PDF, a spreadsheet or an RTF file: these are read whole.
pub const FILE_TEXT_WHOLE_BYTES_MAX: u64 = 96 << 20;
/// How deep drawings within drawings of a PDF are followed.
pub const PDF_FORMS_DEEP_MAX: usize = 6;
/// Drawings of a PDF that are read in all: one may be on every page.
pub const PDF_FORMS_MAX: usize = 20_000;
/// Characters that the fonts of a PDF may name in one table: all of Unicode's planes that are in use.
pub const PDF_CODES_MAX: usize = 200_000;
/// Ranges of code lengths in such a table: each character of a text is compared with all of them.
pub const PDF_CODE_SPACES_MAX: usize = 64;
/// Groups within groups of an RTF file: Word writes about ten.
pub const RTF_GROUPS_DEEP_MAX: usize = 1_000;
/// Fonts of an RTF file whose encoding is remembered: Word lists some hundred.
pub const RTF_FONTS_MAX: usize = 10_000;
/// Bytes of metadata that are read for the one number that is kept of them.
pub const CLEAN_METADATA_BYTES_MAX: u64 = 1 << 20;
/// Bytes of a text from which its encoding is guessed: some thousand characters.
pub const ENCODING_SAMPLE_BYTES: usize = 16 << 10;

// ---- previews of documents ----

/// Bytes that are shown of a text file or of a document's text: about 200 pages.
pub const PREVIEW_TEXT_BYTES_MAX: usize = 512 << 10;
/// Lines of a text file: a phone still lays them out quickly.
pub const PREVIEW_LINES_MAX: usize = 10_000;
/// Runs of text, table rows and cells of a document, for the same reason.
pub const PREVIEW_PARTS_MAX: usize = 20_000;
/// Sheets of a workbook: one for each day of a month, and some more.
pub const PREVIEW_SHEETS_MAX: usize = 40;
/// Rows of a sheet: nobody reads more without sorting and filtering.
pub const PREVIEW_ROWS_MAX: usize = 2_000;
/// Columns of a sheet, A to CV.
pub const PREVIEW_COLUMNS_MAX: usize = 100;
/// Merged cells of a sheet; further ones are shown unmerged.
pub const PREVIEW_MERGES_MAX: usize = 2_000;
/// Bytes of all cells of a workbook.
pub const PREVIEW_WORKBOOK_BYTES_MAX: usize = 2 << 20;
/// Cells of an `.xls` file, empty ones included: it is read whole, at 32 bytes for each.
pub const PREVIEW_XLS_CELLS_MAX: usize = 2_000_000;
/// Bytes of a sheet's name or a list item's marker.
pub const PREVIEW_LABEL_BYTES_MAX: usize = 128;
/// Elements that are read of a document's XML, at about 300 bytes each.
pub const PREVIEW_XML_ELEMENTS_MAX: usize = 300_000;
/// Their depth, which bounds recursion: a table in a text box in a table has about 30 levels.
pub const PREVIEW_XML_DEPTH_MAX: usize = 100;
/// Styles based on styles that are followed; a file may have a cycle.
pub const PREVIEW_STYLE_DEPTH_MAX: usize = 10;
/// Bytes of a preview as JSON. The limits above keep it below this.
pub const PREVIEW_JSON_BYTES_MAX: u64 = 16 << 20;

/// Empty or repeated cells in a row that an extracted text keeps.
pub(crate) const FILE_TEXT_CELL_RUN_MAX: usize = 256;
/// An image of so many square points may be a scanned page. A5 has 250,000.
pub(crate) const PDF_SCAN_AREA_MIN: f32 = 200_000.0;
/// So little text on a scanned page is a page number or the scanner's stamp.
pub(crate) const PDF_STAMP_BYTES_MAX: usize = 48;
