//! The units of the service manager come with each version. One that somebody has changed by hand stays as it is.

use std::fs;
use std::io;
use std::path::Path;

use crate::update::files::{read_text, write_text};
use crate::update::places::Places;

const UNITS: [&str; 3] = ["holdfast.service", "holdfast-update.path", "holdfast-update.service"];

/// Replaces the units of one version by those of another. What does not work is told and changes nothing: the old ones start any version.
pub(super) fn follow(places: &Places, (from, to): (&str, &str)) {
    if has_faulty_units(to) {
        return;
    }
    for name in UNITS {
        let of = |version: &str| places.programs().join(version).join(name);
        if let Err(error) = replace(&places.units().join(name), (&of(from), &of(to))) {
            tracing::warn!(%error, name, "the unit stays as it was");
        }
    }
}

/// The units before 0.4.0 do not start on RHEL 8 and older systems. Later ones also run those versions, so a rollback keeps them.
fn has_faulty_units(version: &str) -> bool {
    ["0.1.", "0.2.", "0.3."].iter().any(|series| version.starts_with(series))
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
    fn only_the_units_before_0_4_are_faulty() {
        assert!(["0.1.0", "0.2.0", "0.3.0", "0.3.1"].into_iter().all(has_faulty_units));
        assert!(!["0.4.0", "0.10.0", "0.30.0", "1.0.3"].into_iter().any(has_faulty_units));
    }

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
