//! What a file is, from its first bytes. Its name only tells kinds of text and of office files apart, and never makes a file something
//! that a browser would run or show.

use holdfast_base::input::encodings::named_text_of;
use serde::{Deserialize, Serialize};

/// What people call a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Kind {
    /// A photo, a drawing, a screenshot.
    Picture,
    /// Moving pictures.
    Video,
    /// Sound.
    Audio,
    /// A PDF file.
    Pdf,
    /// Plain text, also source code, tables and pages of the web.
    Text,
    /// What office programs save, and books.
    Document,
    /// Files packed into one.
    Archive,
    /// Anything else.
    Other,
}

/// What a file is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FileType {
    /// What people call it.
    pub kind: Kind,
    /// Its media type, without parameters.
    pub media_type: &'static str,
    /// The encoding of a text, as browsers name it. None where it can be read in several ways.
    pub encoding: Option<&'static str>,
}

/// Bytes of which nothing is known.
const UNKNOWN: &str = "application/octet-stream";

/// What a compound file begins with, and its media type while its program is unknown.
pub(super) const OLE_SIGNATURE: &[u8] = &[0xd0, 0xcf, 0x11, 0xe0, 0xa1, 0xb1, 0x1a, 0xe1];
pub(super) const OLE: &str = "application/x-ole-storage";

/// Says what a file is, from its first [`MEDIA_HEAD_BYTES`](crate::limits::MEDIA_HEAD_BYTES), or all of it when it has less.
#[must_use]
pub fn kind_of(head: &[u8], name: &str) -> FileType {
    let plain = |media_type| FileType { kind: kind_named(media_type), media_type, encoding: None };
    let end = name.rsplit_once('.').map(|(_, end)| end.to_ascii_lowercase()).unwrap_or_default();
    if head.starts_with(b"%PDF-") {
        return plain("application/pdf");
    }
    if head.starts_with(b"{\\rtf") {
        return plain("application/rtf");
    }
    // Only its streams say more, and the child process reads those.
    if head.starts_with(OLE_SIGNATURE) {
        return plain(office_type(&end).unwrap_or(OLE));
    }
    // Before the others: `BM` begins a bitmap, and a letter about cars.
    if let Some((text, encoding)) = text_at(head) {
        return FileType { encoding: Some(encoding), ..plain(text_type(&text, &end)) };
    }
    let Some(found) = infer::get(head) else {
        // Perhaps a text from Russia or Japan: whoever opens it knows.
        let is_text = TEXT_ENDS.contains(&end.as_str()) && !head.iter().any(|byte| is_binary(char::from(*byte)));
        return plain(if is_text { "text/plain" } else { UNKNOWN });
    };
    let media_type = match (found.mime_type(), end.as_str()) {
        ("application/zip", end) => office_type(end).unwrap_or(found.mime_type()),
        ("audio/m4a", _) => "audio/mp4",
        ("audio/opus", _) => "audio/ogg",
        ("audio/x-flac", _) => "audio/flac",
        ("audio/x-wav", _) => "audio/wav",
        (media_type, _) => media_type,
    };
    plain(media_type)
}

/// What people call files of a media type that [`kind_of`] gives.
pub(super) fn kind_named(media_type: &str) -> Kind {
    match media_type.split_once('/').unwrap_or_default() {
        ("image", _) => Kind::Picture,
        ("video", _) => Kind::Video,
        ("audio", _) => Kind::Audio,
        ("text", _) | (_, "json") => Kind::Text,
        (_, "pdf") => Kind::Pdf,
        (_, "rtf" | "msword" | "epub+zip" | "x-mobipocket-ebook") => Kind::Document,
        (_, sub) if sub.starts_with("vnd.oasis.") || sub.starts_with("vnd.openxml") || sub.starts_with("vnd.ms-") => {
            if sub == "vnd.ms-cab-compressed" {
                Kind::Archive
            } else {
                Kind::Document
            }
        }
        (
            _,
            "zip" | "x-tar" | "vnd.rar" | "gzip" | "x-bzip2" | "vnd.bzip3" | "x-7z-compressed" | "x-xz" | "x-compress"
            | "x-lzip" | "zstd" | "x-lz4" | "x-cpio" | "x-unix-archive",
        ) => Kind::Archive,
        _ => Kind::Other,
    }
}

/// Office files whose first bytes are those of any archive.
fn office_type(end: &str) -> Option<&'static str> {
    Some(match end {
        "docx" => "application/vnd.openxmlformats-officedocument.wordprocessingml.document",
        "xlsx" => "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
        "pptx" => "application/vnd.openxmlformats-officedocument.presentationml.presentation",
        "odt" => "application/vnd.oasis.opendocument.text",
        "ods" => "application/vnd.oasis.opendocument.spreadsheet",
        "odp" => "application/vnd.oasis.opendocument.presentation",
        "doc" => "application/msword",
        "xls" => "application/vnd.ms-excel",
        "ppt" => "application/vnd.ms-powerpoint",
        _ => return None,
    })
}

const SVG: &str = "image/svg+xml";
/// Names of files that are text, whatever their encoding is.
const TEXT_ENDS: &[&str] = &["txt", "csv", "tsv", "log", "md", "srt", "ini", "conf", "json", "xml", "yaml", "yml"];

/// The text at the beginning of a file, and its encoding. The last character may be cut.
pub(super) fn text_at(head: &[u8]) -> Option<(String, &'static str)> {
    let found = (0..4).find_map(|cut| named_text_of(head.get(..head.len().checked_sub(cut)?)?));
    found.filter(|(text, _)| !text.chars().any(is_binary))
}

/// Characters that no text has. Terminals' colours are fine, and so is the sign with which texts of MS-DOS end.
fn is_binary(c: char) -> bool {
    let is_control = c < ' ' && !matches!(c, '\t' | '\n' | '\r' | '\u{b}' | '\u{c}' | '\u{8}' | '\u{1a}' | '\u{1b}');
    is_control || ('\u{e000}'..='\u{f8ff}').contains(&c) || c == '\u{ffff}'
}

/// The media type of a text. What looks like a page of the web is one, whatever its name says, and so is what is named like one.
fn text_type(text: &str, end: &str) -> &'static str {
    let start = text.trim_start();
    let is_markup = start.strip_prefix('<').is_some_and(|rest| rest.starts_with(['!', '?', '/']) || is_letter(rest));
    let has = |tag: &str| memchr::memmem::find(start.as_bytes(), tag.as_bytes()).is_some();
    match end {
        "svg" => SVG,
        "html" | "htm" | "xhtml" | "xht" | "shtml" | "mht" | "mhtml" => "text/html",
        _ if is_markup && has("<svg") && !has("<html") => SVG,
        _ if is_markup && start.starts_with("<?xml") && !has("<html") => "text/xml",
        _ if is_markup => "text/html",
        "xml" | "xsl" | "xslt" => "text/xml",
        "js" | "mjs" | "cjs" => "text/javascript",
        "css" => "text/css",
        "csv" => "text/csv",
        "md" | "markdown" => "text/markdown",
        "json" => "application/json",
        _ => "text/plain",
    }
}

fn is_letter(text: &str) -> bool {
    text.starts_with(|c: char| c.is_ascii_alphabetic())
}

/// Whether a server may let browsers show files of this type in place. All others are only for download: a page or an SVG would act in
/// the name of whoever opens it.
///
/// The answer needs `X-Content-Type-Options: nosniff`, and the type that [`kind_of`] found.
#[must_use]
pub fn may_show_inline(media_type: &str) -> bool {
    let harmless = |c: char| c.is_ascii_alphanumeric() || "-.+".contains(c);
    match media_type.split_once('/') {
        Some(("image", sub)) => matches!(sub, "jpeg" | "png" | "gif" | "webp" | "avif" | "bmp"),
        Some(("audio" | "video", sub)) => !sub.is_empty() && sub.chars().all(harmless),
        _ => matches!(media_type, "application/pdf" | "text/plain"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(head: &[u8], name: &str) -> (Kind, &'static str) {
        let found = kind_of(head, name);
        (found.kind, found.media_type)
    }

    #[test]
    fn the_bytes_count_and_not_the_name() {
        let png = b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR";
        assert_eq!(found(png, "report.pdf"), (Kind::Picture, "image/png"));
        assert_eq!(found(b"%PDF-1.7\n%\xe2\xe3", "cat.png"), (Kind::Pdf, "application/pdf"));
        assert_eq!(found(b"<script>alert(1)</script>", "cat.png"), (Kind::Text, "text/html"));
        assert_eq!(found(b"\xef\xbb\xbf \n<!doctype HTML>", "a.txt"), (Kind::Text, "text/html"));
        assert_eq!(found(b"<?xml version=\"1.0\"?><svg onload=\"x\"/>", "a.txt"), (Kind::Picture, "image/svg+xml"));
        assert_eq!(found(b"hello", "a.html"), (Kind::Text, "text/html"));
        assert_eq!(found(b"GIF89a\x01\0\x01\0", "a.html"), (Kind::Picture, "image/gif"));
        assert_eq!(found(b"MZ\x90\0\x03\0\0\0", "a.txt").0, Kind::Other);
        assert_eq!(found(&[0, 1, 2, 3], ""), (Kind::Other, "application/octet-stream"));
    }

    #[test]
    fn texts_are_texts() {
        assert_eq!(found("BMW 汽车\n".as_bytes(), "cars"), (Kind::Text, "text/plain"));
        assert_eq!(found(b"ID3 is a tag\n", "notes"), (Kind::Text, "text/plain"));
        assert_eq!(found(b"i <3 you", "a"), (Kind::Text, "text/plain"));
        assert_eq!(found(b"a,b\n", "LIST.CSV"), (Kind::Text, "text/csv"));
        assert_eq!(found(b"\x1b[31mred\x1b[0m", "build.log"), (Kind::Text, "text/plain"));
        assert_eq!(found(b"", "empty.txt"), (Kind::Text, "text/plain"));
        let (russian, ..) = encoding_rs::WINDOWS_1251.encode("Привет, мир! Это письмо.");
        assert_eq!(kind_of(&russian, "a.txt").encoding, None);
        assert_eq!(found(&russian, "a.txt"), (Kind::Text, "text/plain"));
        assert_eq!(found(&russian, "a.bin").0, Kind::Other);
    }

    #[test]
    fn encodings_are_named_also_where_a_character_is_cut() {
        let text = "磐信是一个团队聊天工具，不需要互联网。\n".repeat(3);
        let wide = |order: fn(u16) -> [u8; 2]| text.encode_utf16().flat_map(order).collect::<Vec<u8>>();
        let gb = encoding_rs::GB18030.encode(&text).0.into_owned();
        let saved = [
            ("UTF-8", text.clone().into_bytes()),
            ("gb18030", gb),
            ("UTF-16LE", [vec![0xff, 0xfe], wide(u16::to_le_bytes)].concat()),
            ("UTF-16BE", [vec![0xfe, 0xff], wide(u16::to_be_bytes)].concat()),
        ];
        for (name, bytes) in saved {
            for cut in 0..4 {
                let found = kind_of(&bytes[..bytes.len() - cut], "a.txt");
                assert_eq!((found.kind, found.encoding), (Kind::Text, Some(name)), "{cut} bytes less");
            }
        }
    }

    #[test]
    fn only_what_no_browser_runs_is_shown_in_place() {
        for fine in [
            "image/png",
            "image/jpeg",
            "image/gif",
            "image/webp",
            "application/pdf",
            "text/plain",
            "video/mp4",
            "audio/mpeg",
        ] {
            assert!(may_show_inline(fine), "{fine}");
        }
        for never in [
            "image/svg+xml",
            "text/html",
            "text/xml",
            "text/javascript",
            "text/css",
            "application/json",
            "application/zip",
            "application/octet-stream",
            "IMAGE/SVG+XML",
            "image/png, text/html",
            "audio/x\r\nSet-Cookie: a",
            "",
            "video/",
        ] {
            assert!(!may_show_inline(never), "{never}");
        }
    }
}
