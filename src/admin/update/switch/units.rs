//! The units of the service manager come with each version. One that somebody has changed by hand stays as it is.

use std::fs;
use std::io;
use std::path::Path;

use crate::update::files::{read_text, write_text};
use crate::update::places::Places;

const UNITS: [&str; 3] = ["holdfast.service", "holdfast-update.path", "holdfast-update.service"];

/// Replaces the units of one version by those of another. What does not work is told and changes nothing: the old ones start any version.
pub(super) fn follow(places: &Places, (from, to): (&str, &str)) {
    for name in UNITS {
        let of = |version: &str| places.programs().join(version).join(name);
        if let Err(error) = replace(&places.units().join(name), (&of(from), &of(to))) {
            tracing::warn!(%error, name, "the unit stays as it was");
        }
    }
}

fn replace(installed: &Path, (old, new): (&Path, &Path)) -> io::Result<()> {
    // A link leads to `current` and follows by itself.
    if fs::symlink_metadata(installed).map_or(true, |found| found.is_symlink()) {
        return Ok(());
    }
    match (read_text(installed)?, read_text(old)?, read_text(new)?) {
        (Some(installed_text), Some(old), Some(new)) if installed_text == old && old != new => {
            write_text(installed, &new)
        }
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_unit_that_somebody_changed_stays() {
        let dir = tempfile::tempdir().unwrap();
        let [installed, old, new] = ["installed", "old", "new"].map(|name| dir.path().join(name));
        fs::write(&old, "one").unwrap();
        fs::write(&new, "two").unwrap();
        replace(&installed, (&old, &new)).unwrap();
        assert!(!installed.exists(), "where there was none, none is made");
        for (before, after) in [("one", "two"), ("mine", "mine")] {
            fs::write(&installed, before).unwrap();
            replace(&installed, (&old, &new)).unwrap();
            assert_eq!(fs::read_to_string(&installed).unwrap(), after);
        }
    }
}
