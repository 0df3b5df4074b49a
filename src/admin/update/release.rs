//! Which version a program or a bundle is, from the file `VERSION` beside it: `version=`, `build=`, `released=`, one a line.

use std::cmp::Ordering;

use self_update::version::cmp_versions;
use serde::{Deserialize, Serialize};

/// A version as it was released.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Release {
    /// The number, such as `0.2.0`.
    pub(crate) version: String,
    /// What it was built from; empty: nobody said.
    pub(crate) build: String,
    /// The day; empty: nobody said.
    pub(crate) released: String,
}

impl Release {
    /// Reads the file's text. Lines of later versions are passed over; a number must be there, because a folder is called after it.
    pub(super) fn parse(text: &str) -> Option<Self> {
        let mut release = Self::default();
        for (name, value) in text.lines().filter_map(|line| line.trim().split_once('=')) {
            let plain = value.len() <= 64 && value.chars().all(|c| c.is_ascii_alphanumeric() || "-.+:".contains(c));
            let field = match name {
                "version" => &mut release.version,
                "build" => &mut release.build,
                "released" => &mut release.released,
                _ => continue,
            };
            plain.then(|| value.clone_into(field))?;
        }
        is_version(&release.version).then_some(release)
    }

    /// Whether this version comes after, before or is `version`.
    pub(crate) fn against(&self, version: &str) -> Ordering {
        // Build metadata does not make a version newer.
        let (this, other) = (without_metadata(&self.version), without_metadata(version));
        cmp_versions(this, other).unwrap_or_else(|_| is_version(this).cmp(&is_version(other)))
    }
}

fn is_version(text: &str) -> bool {
    cmp_versions(text, text).is_ok()
}

fn without_metadata(version: &str) -> &str {
    version.split_once('+').map_or(version, |(version, _)| version)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_file_is_read_as_people_and_programs_write_it() {
        let release = Release::parse("version=0.2.0\r\nbuild=0123456789ab\nreleased=2026-12-20\nlater=1\n").unwrap();
        assert_eq!((release.version.as_str(), release.build.as_str()), ("0.2.0", "0123456789ab"));
        for wrong in ["", "build=1", "version=", "version=..", "version=../1.0.0", "version=1.0.0/x", "version=1"] {
            assert_eq!(Release::parse(wrong), None, "{wrong}");
        }
    }

    #[test]
    fn versions_are_ordered_as_numbers() {
        let release = |version: &str| Release { version: version.to_owned(), ..Release::default() };
        assert_eq!(release("0.10.0").against("0.9.0"), Ordering::Greater);
        assert_eq!(release("0.2.0-rc.1").against("0.2.0"), Ordering::Less);
        assert_eq!(release("0.2.0").against("0.2.0"), Ordering::Equal);
    }
}
