//! The paths at which the pages find files under their own names.

use crate::limits::DISCOVERY_FILE_NAME_BYTES;

/// Windows cannot create a file with one of these before its first dot.
fn is_device(stem: &str) -> bool {
    let stem = stem.trim_end().to_ascii_uppercase();
    let port = stem.strip_prefix("COM").or(stem.strip_prefix("LPT"));
    ["CON", "PRN", "AUX", "NUL"].contains(&stem.as_str()) || port.is_some_and(|port| port.len() == 1)
}

/// A path that every system can unpack. Its folder depends on the content and the exact name, so no two files meet.
pub(super) fn path(hash: &str, name: &str) -> String {
    let folder = blake3::hash([hash, name].concat().as_bytes()).to_hex();
    let is_unsafe = |c: char| {
        c.is_control() || "<>:\"/\\|?*".contains(c) || matches!(c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
    };
    let safe = name.replace(is_unsafe, "_");
    let safe = safe.trim_end_matches(['.', ' ']);
    let (stem, extension) = safe.split_at(safe.rfind('.').filter(|at| safe.len() - at <= 16).unwrap_or(safe.len()));
    let stem = &stem[..stem.floor_char_boundary(DISCOVERY_FILE_NAME_BYTES - extension.len())];
    let prefix = if stem.is_empty() || is_device(stem.split('.').next().unwrap_or(stem)) { "_" } else { "" };
    // A browser would run the scripts in these when their link is clicked.
    let is_page = [
        ".htm", ".html", ".shtml", ".shtm", ".xht", ".xhtm", ".xhtml", ".mht", ".mhtml", ".svg", ".svgz", ".xml",
        ".xsl", ".xslt",
    ]
    .contains(&extension.to_lowercase().as_str());
    format!("attachments/{}/{prefix}{stem}{extension}{}", &folder[..16], if is_page { ".txt" } else { "" })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_stays_unless_a_system_could_not_unpack_it() {
        let long = format!("{}.pdf", "合".repeat(200));
        for (name, expected) in [
            ("合同 v2.docx", "合同 v2.docx"),
            ("../../a\\b:c?.txt", ".._.._a_b_c_.txt"),
            ("..", "_"),
            ("nul.tar.gz", "_nul.tar.gz"),
            ("end. ", "end"),
            ("page.HTML", "page.HTML.txt"),
            (&long, &format!("{}.pdf", "合".repeat(48))),
        ] {
            assert_eq!(path("b3", name).splitn(3, '/').last(), Some(expected));
        }
        assert_ne!(path("b3", "A.txt").to_lowercase(), path("b3", "a.txt"));
    }
}
