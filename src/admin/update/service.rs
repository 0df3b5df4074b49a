//! Finds the data directory of the installed service. The systemd unit is the authority, because administrators change it with
//! drop-ins. Reads only files that root writes, and works while the service is stopped.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

/// Where systemd looks for the unit and its drop-ins, highest priority first.
const UNIT_DIRS: [&str; 4] =
    ["etc/systemd/system", "run/systemd/system", "usr/lib/systemd/system", "lib/systemd/system"];
/// Written by `install.sh --data`, for machines without systemd.
const NOTE: &str = "etc/holdfast/data-directory";
const DEFAULT: &str = "var/lib/holdfast/data";

/// Belongs to the service's user, also when the data directory is missing.
pub const SERVICE_HOME: &str = "/var/lib/holdfast";

/// The data directory of the service that is installed below `root`, which is `/` outside tests.
#[must_use]
pub fn service_data(root: &Path) -> PathBuf {
    let noted = || fs::read_to_string(root.join(NOTE)).ok().map(|text| PathBuf::from(text.trim()));
    let found = data_in_unit(&unit_text(root)).or_else(noted);
    found.filter(|path| path.is_absolute()).unwrap_or_else(|| root.join(DEFAULT))
}

/// The unit, followed by its drop-ins in the order in which systemd applies them.
fn unit_text(root: &Path) -> String {
    let dirs = UNIT_DIRS.map(|dir| root.join(dir));
    let unit = dirs.iter().map(|dir| dir.join("holdfast.service")).find(|unit| unit.exists());
    let mut drop_ins = BTreeMap::new();
    for entry in dirs.iter().filter_map(|dir| fs::read_dir(dir.join("holdfast.service.d")).ok()).flatten().flatten() {
        if entry.path().extension().is_some_and(|extension| extension == "conf") {
            drop_ins.entry(entry.file_name()).or_insert_with(|| entry.path());
        }
    }
    let files = unit.into_iter().chain(drop_ins.into_values());
    files.filter_map(|file| fs::read_to_string(file).ok()).collect::<Vec<_>>().join("\n")
}

/// `--data` of the last `ExecStart=`, else the last `HOLDFAST_DATA` in `Environment=`.
fn data_in_unit(text: &str) -> Option<PathBuf> {
    let text = text.replace("\\\n", " ");
    let values = |name: &'static str| {
        let settings = text.lines().filter_map(|line| line.split_once('='));
        settings.filter(move |(key, _)| key.trim() == name).map(|(_, value)| words(value))
    };
    let command = values("ExecStart").next_back()?;
    let flag = command.iter().enumerate().find_map(|(at, word)| match word.strip_prefix("--data")? {
        "" => command.get(at + 1).map(PathBuf::from),
        rest => rest.strip_prefix('=').map(PathBuf::from),
    });
    let variable = |word: String| word.strip_prefix("HOLDFAST_DATA=").map(PathBuf::from);
    flag.or_else(|| values("Environment").flatten().filter_map(variable).next_back())
}

/// Splits at white space outside quotes, and removes the quotes.
fn words(value: &str) -> Vec<String> {
    let (mut words, mut word, mut quote) = (Vec::new(), String::new(), None);
    for letter in value.chars() {
        match quote {
            Some(open) if letter == open => quote = None,
            None if letter == '"' || letter == '\'' => quote = Some(letter),
            None if letter.is_whitespace() => words.push(std::mem::take(&mut word)),
            _ => word.push(letter),
        }
    }
    words.push(word);
    words.retain(|word| !word.is_empty());
    words
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_way_to_name_the_directory_is_understood() {
        for (text, data) in [
            ("ExecStart=/bin/h serve --data /srv/chat", Some("/srv/chat")),
            ("ExecStart = /bin/h --data=/srv/chat serve", Some("/srv/chat")),
            ("ExecStart=/bin/h serve \\\n  --data \"/srv/team chat\" --no-tls", Some("/srv/team chat")),
            (
                "ExecStart=/bin/h --data /a\nExecStart=\nExecStart=/bin/h --data /b\n#ExecStart=/bin/h --data /c",
                Some("/b"),
            ),
            ("Environment=A=1 \"HOLDFAST_DATA=/e\"\nExecStart=/bin/h serve", Some("/e")),
            ("Environment=HOLDFAST_DATA=/e\nExecStart=/bin/h serve --data /a", Some("/a")),
            ("ExecStart=/bin/h serve", None),
        ] {
            assert_eq!(data_in_unit(text), data.map(PathBuf::from), "{text}");
        }
    }

    #[test]
    fn the_last_drop_in_wins_over_the_unit_and_the_note() {
        let root = tempfile::tempdir().unwrap();
        assert_eq!(service_data(root.path()), root.path().join(DEFAULT));
        for (file, text, data) in [
            (NOTE, "/noted\n", "/noted"),
            ("usr/lib/systemd/system/holdfast.service", "ExecStart=/bin/h --data /unit", "/unit"),
            ("etc/systemd/system/holdfast.service.d/override.conf", "ExecStart=/bin/h --data /own", "/own"),
            ("etc/systemd/system/holdfast.service.d/30-install.conf", "ExecStart=/bin/h --data /early", "/own"),
            ("etc/systemd/system/holdfast.service.d/override.conf.old", "ExecStart=/bin/h --data /old", "/own"),
        ] {
            let file = root.path().join(file);
            fs::create_dir_all(file.parent().unwrap()).unwrap();
            fs::write(&file, text).unwrap();
            assert_eq!(service_data(root.path()), Path::new(data), "{}", file.display());
        }
    }
}
