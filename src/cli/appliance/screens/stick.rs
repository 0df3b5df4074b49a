//! A USB stick: the step `stick mount` gives the folder in which it lies, `stick release` makes all durable and lets it go.

use std::fs::File;
use std::io::Read as _;
use std::path::{Path, PathBuf};

use holdfast_base::input::text_of;

use super::language::Language;
use super::steps::Steps;

/// The longest text file that is looked into.
const TEXT_BYTES_MAX: u64 = 64 * 1024;

/// A stick that is in use. It may be taken out when this is dropped.
pub(super) struct Stick<'a> {
    steps: &'a Steps,
    folder: PathBuf,
}

impl<'a> Stick<'a> {
    /// Takes the stick that is plugged in, or says why there is none.
    pub(super) fn open(steps: &'a Steps, language: Language) -> Result<Self, String> {
        let printed = steps.run("stick", &[Path::new("mount"), Path::new(language.name())])?;
        let folder = printed.lines().rfind(|line| !line.is_empty()).map(PathBuf::from);
        let folder =
            folder.filter(|folder| folder.is_dir()).ok_or_else(|| format!("stick mount: {}", printed.trim()))?;
        Ok(Self { steps, folder })
    }

    /// Where its files are.
    pub(super) fn folder(&self) -> &Path {
        &self.folder
    }

    /// The first text on it, in a file of any name in its top folder, that holds `wanted`; from there on.
    pub(super) fn text_with(&self, wanted: &str) -> Option<String> {
        let entries = std::fs::read_dir(&self.folder).ok()?;
        let mut files: Vec<PathBuf> =
            entries.flatten().map(|entry| entry.path()).filter(|path| path.is_file()).collect();
        files.sort();
        files.iter().find_map(|path| {
            let mut bytes = Vec::new();
            File::open(path).ok()?.take(TEXT_BYTES_MAX).read_to_end(&mut bytes).ok()?;
            let text = text_of(&bytes)?;
            text.find(wanted).map(|at| text[at..].to_owned())
        })
    }

    /// Ends its use: what was written is on it when this succeeds.
    pub(super) fn release(self) -> Result<(), String> {
        self.steps.run("stick", &[Path::new("release")]).map(drop)
    }
}
