//! The names of entries: their encoding, normal form and safety.

use encoding_rs::{BIG5, EUC_KR, GB18030, SHIFT_JIS, UTF_8};
use icu_normalizer::ComposingNormalizerBorrowed;

use crate::ArchiveError;
use crate::limits::ARCHIVE_PATH_BYTES_MAX;

/// The normal form of a relative path. Refuses one that could leave the archive.
pub(crate) fn normalize(path: &str) -> Result<String, ArchiveError> {
    if path.len() > ARCHIVE_PATH_BYTES_MAX {
        return Err(ArchiveError::too_large(
            format_args!("the path {path:.80}…"),
            ARCHIVE_PATH_BYTES_MAX as u64,
            "bytes",
        ));
    }
    let parts: Vec<&str> = path.split(['/', '\\']).filter(|part| !matches!(*part, "" | ".")).collect();
    let cause = match path.as_bytes() {
        [b'/' | b'\\', ..] | [_, b':', b'/' | b'\\', ..] if !parts.is_empty() => "it is absolute",
        _ if parts.contains(&"..") => "it leaves the archive",
        _ if path.contains('\0') => "it contains a NUL character",
        _ => return Ok(compose(parts.join("/"))),
    };
    Err(ArchiveError::UnsafePath { entry: path.to_owned(), cause })
}

/// Unicode NFC. macOS decomposes file names.
pub(crate) fn compose(name: String) -> String {
    if name.is_ascii() { name } else { ComposingNormalizerBorrowed::new_nfc().normalize(&name).into_owned() }
}

/// The last part of a normalised path.
pub(crate) fn file_name(path: &str) -> &str {
    path.rsplit_once('/').map_or(path, |(_, name)| name)
}

/// The rest of it, with the final slash.
pub(crate) fn folder(path: &str) -> &str {
    &path[..path.len() - file_name(path).len()]
}

pub(super) fn link_error(entry: String) -> ArchiveError {
    ArchiveError::UnsafePath { entry, cause: "it is a link or a special file" }
}

/// Whether a file manager added this file.
pub(super) fn is_system_file(path: &str) -> bool {
    let name = file_name(path);
    matches!(name, ".DS_Store" | "Thumbs.db" | "desktop.ini")
        || name.starts_with("._")
        || path.split('/').any(|part| part == "__MACOSX")
}

/// Whether a name is in the code page of Chinese Windows. Western names can be valid GBK too, but lack pairs of high bytes.
pub(super) fn is_gbk(name: &[u8]) -> bool {
    str::from_utf8(name).is_err()
        && name.windows(2).any(|pair| (0xb0..=0xf7).contains(&pair[0]) && pair[1] >= 0xa1)
        && decode_gbk(name).is_some()
}

pub(super) fn decode_gbk(name: &[u8]) -> Option<String> {
    GB18030.decode_without_bom_handling_and_without_replacement(name).map(Into::into)
}

const CP437_UPPER: &str = "ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜ¢£¥₧ƒáíóúñÑªº¿⌐¬½¼¡«»░▒▓│┤╡╢╖╕╣║╗╝╜╛┐\
                           └┴┬├─┼╞╟╚╔╩╦╠═╬╧╨╤╥╙╘╒╓╫╪┘┌█▄▌▐▀αßΓπΣσµτΦΘΩδ∞φε∩≡±≥≤⌠⌡÷≈°∙·√ⁿ²■\u{a0}";
const CP850_UPPER: &str = "ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜø£Ø×ƒáíóúñÑªº¿®¬½¼¡«»░▒▓│┤ÁÂÀ©╣║╗╝¢¥┐\
                           └┴┬├─┼ãÃ╚╔╩╦╠═╬¤ðÐÊËÈıÍÎÏ┘┌█▄¦Ì▀ÓßÔÒõÕµþÞÚÛÙýÝ¯´\u{ad}±‗¾¶§÷¸°¨·¹³²■\u{a0}";

/// What a name becomes if a zip file stores it without its encoding, or Windows unpacks it under another code page.
pub(crate) fn misread_names(name: &str) -> Vec<String> {
    if name.is_ascii() {
        return Vec::new();
    }
    let in_cp850 = |c: char| {
        if c.is_ascii() { Some(c as u8) } else { Some(128 + CP850_UPPER.chars().position(|one| one == c)? as u8) }
    };
    let encoded = [UTF_8, GB18030, BIG5, SHIFT_JIS, EUC_KR].map(|encoding| encoding.encode(name));
    let complete = encoded.into_iter().filter(|(_, _, has_errors)| !has_errors).map(|(bytes, ..)| bytes.into_owned());
    let mut names = Vec::new();
    for bytes in complete.chain(name.chars().map(in_cp850).collect::<Option<Vec<u8>>>()) {
        for upper in [CP437_UPPER, CP850_UPPER] {
            let decode =
                |byte: &u8| byte.checked_sub(128).and_then(|at| upper.chars().nth(at.into())).unwrap_or((*byte).into());
            names.push(bytes.iter().map(decode).collect());
        }
        // Windows drops or replaces a byte that has no partner.
        let chinese = GB18030.decode_without_bom_handling(&bytes).0;
        names.extend(["", "_", "?", "\u{fffd}"].map(|sign| chinese.replace('\u{fffd}', sign)));
    }
    names.retain(|misread| !misread.is_ascii());
    names
}

/// The folder in which the export starts: the one that contains all JSON files.
pub(super) fn top_folder<'a>(mut names: impl Iterator<Item = &'a str> + Clone) -> Result<&'a str, ArchiveError> {
    let folders = names.clone().filter(|name| name.ends_with(".json") || name.ends_with(".jsonl")).map(folder);
    let shared = folders.reduce(|mut shared, next| {
        while !next.starts_with(shared) {
            shared = folder(shared.trim_end_matches('/'));
        }
        shared
    });
    let is_archive = |name: &&str| [".zip", ".gz", ".tgz", ".tar", ".7z", ".rar"].iter().any(|end| name.ends_with(end));
    match (shared, names.find(is_archive)) {
        (None, Some(name)) => {
            Err(ArchiveError::Unsupported(format!("{name} is an archive inside the archive; extract it and import it")))
        }
        _ => Ok(shared.unwrap_or_default()),
    }
}
