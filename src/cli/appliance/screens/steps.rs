//! What only root can do, as small programs in one folder: each is called by its name and says on its output what came of it.

use std::collections::VecDeque;
use std::io::{self, BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use super::language::Language;

/// Where they are on an appliance.
const FOLDER: &str = "/usr/lib/holdfast/appliance";
/// Names another folder.
const VARIABLE: &str = "HOLDFAST_APPLIANCE_STEPS";
/// Lines that are kept to say why one failed.
const LAST_LINES: usize = 4;
/// The smallest disk that `write-disk` accepts.
const SYSTEM_DISK_BYTES_MIN: u64 = 8_000_000_000;

/// The steps of this machine.
pub(crate) struct Steps(PathBuf);

impl Steps {
    /// Where the variable says, else where an appliance has them.
    pub(crate) fn found() -> Self {
        Self(std::env::var_os(VARIABLE).map_or_else(|| FOLDER.into(), PathBuf::from))
    }

    /// Whether the system has this step: the program may be newer than the system.
    pub(super) fn has(&self, name: &str) -> bool {
        self.0.join(name).is_file()
    }

    /// Runs one to its end and gives what it printed, or why it failed in its own words.
    pub(super) fn run(&self, name: &str, arguments: &[&Path]) -> Result<String, String> {
        let mut printed = String::new();
        self.follow((name, arguments), &mut |line| {
            printed.push_str(line);
            printed.push('\n');
        })?;
        Ok(printed)
    }

    /// The same with each line as it comes.
    pub(super) fn follow(&self, (name, arguments): (&str, &[&Path]), each: &mut dyn FnMut(&str)) -> Result<(), String> {
        let path = self.0.join(name);
        let failed = |error: io::Error| format!("{}: {error}", path.display());
        let (reader, writer) = io::pipe().map_err(failed)?;
        let mut command = Command::new(&path);
        command.args(arguments).stdin(Stdio::null()).stdout(writer.try_clone().map_err(failed)?).stderr(writer);
        let mut child = command.spawn().map_err(failed)?;
        // It holds the writing end: the lines would never end.
        drop(command);
        let mut last = VecDeque::new();
        for line in BufReader::new(reader).split(b'\n').map_while(Result::ok) {
            let line = String::from_utf8_lossy(&line).trim_end().to_owned();
            each(&line);
            if !line.is_empty() && progress_of(&line).is_none() {
                last.push_back(line);
            }
            if last.len() > LAST_LINES {
                last.pop_front();
            }
        }
        let status = child.wait().map_err(failed)?;
        if status.success() {
            return Ok(());
        }
        let last: Vec<String> = last.into();
        Err(if last.is_empty() { format!("{name}: {status}") } else { last.join("\n") })
    }
}

/// A line `progress 40 Copying the system`: per cent, and what happens.
pub(super) fn progress_of(line: &str) -> Option<(u8, &str)> {
    let rest = line.strip_prefix("progress ")?;
    let (number, text) = rest.split_once(' ').unwrap_or((rest, ""));
    Some((number.trim_end_matches('%').parse::<u8>().ok()?.min(100), text))
}

/// A disk that the system could be written to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Disk {
    /// Its device file.
    pub(super) path: PathBuf,
    /// How large it is, for people.
    pub(super) size: String,
    /// What it calls itself.
    pub(super) model: String,
    /// It can be taken out.
    pub(super) is_removable: bool,
    /// The installation medium is on it.
    pub(super) is_medium: bool,
    /// The system does not fit on it.
    pub(super) is_too_small: bool,
    /// What erasing it would destroy.
    pub(super) contents: Contents,
}

/// What a disk holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Contents {
    /// The step does not say.
    Unknown,
    Empty,
    /// An installed appliance.
    Server,
    /// A backup repository.
    Backups,
    /// Any other partition or file system.
    Data,
}

impl Contents {
    fn of_name(name: &str) -> Self {
        match name {
            "empty" => Self::Empty,
            "server" => Self::Server,
            "backups" => Self::Backups,
            "data" => Self::Data,
            _ => Self::Unknown,
        }
    }

    fn label(self, language: Language) -> &'static str {
        match self {
            Self::Unknown => "",
            Self::Empty => language.t("[empty]  ", "[空]  "),
            Self::Server => language.t("[HOLDFAST SERVER]  ", "[磐信服务器]  "),
            Self::Backups => language.t("[HOLDFAST BACKUPS]  ", "[磐信备份]  "),
            Self::Data => language.t("[other data]  ", "[其他数据]  "),
        }
    }

    /// What to say before it is erased; empty if the general warning is enough.
    pub(super) fn warning(self, language: Language) -> &'static str {
        match self {
            Self::Server => language.t(
                "WARNING: This disk holds a Holdfast server. Its messages and files will be lost.",
                "警告：这块磁盘上有一台磐信服务器，其中的消息和文件都会丢失。",
            ),
            Self::Backups => language.t(
                "WARNING: This disk holds Holdfast backups. They will be lost.",
                "警告：这块磁盘上有磐信的备份，这些备份都会丢失。",
            ),
            Self::Unknown | Self::Empty | Self::Data => "",
        }
    }
}

impl Disk {
    /// Reads a line: name, size in bytes, model, `removable` or nothing, contents; between them tabs.
    pub(super) fn of_line(line: &str) -> Option<Self> {
        let mut fields = line.split('\t').map(str::trim);
        let name = fields.next().filter(|name| !name.is_empty())?;
        let path = Path::new("/dev").join(name);
        let size = fields.next().unwrap_or_default();
        let is_too_small = size.parse().is_ok_and(|bytes: u64| bytes < SYSTEM_DISK_BYTES_MIN);
        let size = size.parse().map_or_else(|_| size.to_owned(), |bytes: u64| size_of(bytes));
        let model = fields.next().unwrap_or_default().to_owned();
        let is_removable = matches!(fields.next(), Some("removable" | "1" | "yes" | "true"));
        let is_medium = is_medium(&path);
        let contents = Contents::of_name(fields.next().unwrap_or_default());
        Some(Self { path, size, model, is_removable, is_medium, is_too_small, contents })
    }

    /// Its short name, which people type to confirm.
    pub(super) fn name(&self) -> String {
        self.path.file_name().unwrap_or_default().to_string_lossy().into_owned()
    }

    /// It in a line.
    pub(super) fn line(&self, language: Language) -> String {
        let removable = if self.is_removable { language.t("  (removable)", "（可移动）") } else { "" };
        format!("{}  {}  {}{}{removable}", self.name(), self.size, self.contents.label(language), self.model)
    }
}

/// A size as it is printed on disks.
pub(super) fn size_of(bytes: u64) -> String {
    match bytes {
        10_000_000_000.. => format!("{} GB", bytes / 1_000_000_000),
        1_000_000_000.. => format!("{:.1} GB", bytes as f64 / 1e9),
        _ => format!("{} MB", bytes.div_ceil(1_000_000)),
    }
}

/// Whether a disk begins like our ISO, which names itself where every ISO does.
fn is_medium(disk: &Path) -> bool {
    use std::os::unix::fs::FileExt as _;
    let mut volume = [0; 72];
    let read = std::fs::File::open(disk).and_then(|file| file.read_exact_at(&mut volume, 32_768));
    read.is_ok() && volume.starts_with(b"\x01CD001") && volume[40..].starts_with(b"HOLDFAST")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_disk_is_read_from_its_line() {
        let disk = Disk::of_line("sda\t480103981056\tSAMSUNG MZ7LH480\t").unwrap();
        assert_eq!(disk.line(Language::English), "sda  480 GB  SAMSUNG MZ7LH480");
        assert_eq!(disk.path, Path::new("/dev/sda"));
        let stick = Disk::of_line("/dev/sdb\t8 GiB\tStick\tremovable").unwrap();
        assert_eq!(stick.line(Language::Chinese), "sdb  8 GiB  Stick（可移动）");
        assert_eq!(Disk::of_line(""), None);
        assert_eq!(progress_of("progress 40 Copying the system"), Some((40, "Copying the system")));
        assert_eq!(progress_of("progress 100%"), Some((100, "")));
        assert_eq!(progress_of("mke2fs: done"), None);
    }

    #[test]
    fn the_installation_medium_is_known() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("disk");
        let mut bytes = vec![0; 40_000];
        std::fs::write(&path, &bytes).unwrap();
        assert!(!is_medium(&path));
        bytes[32_768..32_774].copy_from_slice(b"\x01CD001");
        bytes[32_808..32_816].copy_from_slice(b"HOLDFAST");
        std::fs::write(&path, &bytes).unwrap();
        assert!(is_medium(&path));
    }

    #[test]
    fn a_step_that_fails_says_why() {
        use std::os::unix::fs::PermissionsExt as _;
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("step");
        std::fs::write(&path, "#!/bin/sh\necho progress 3 half\necho \"no room on $1\" >&2\nexit 1\n").unwrap();
        std::fs::set_permissions(&path, std::fs::Permissions::from_mode(0o755)).unwrap();
        let steps = Steps(dir.path().to_owned());
        assert_eq!(steps.run("step", &[Path::new("sda")]), Err("no room on sda".to_owned()));
        assert!(steps.run("missing", &[]).unwrap_err().contains("missing"));
    }
}
