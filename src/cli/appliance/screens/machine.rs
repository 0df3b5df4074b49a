//! The machine that the pages configure, and how they pass answers to its steps.

use std::collections::BTreeMap;
use std::ffi::OsStr;
use std::io;
use std::path::Path;

use holdfast_base::ops::durable_file::{remove_durably, write_private};

use super::ask::Ui;
use super::steps::Steps;

/// The machine that the pages are about.
pub(crate) struct Machine<'a> {
    /// Its data directory.
    pub(crate) data: &'a Path,
    /// What only root can do.
    pub(crate) steps: &'a Steps,
    /// A private directory in memory.
    pub(crate) run: &'a Path,
}

/// The `name=value` lines that a step printed.
#[derive(Debug, Default)]
pub(super) struct Values(BTreeMap<String, String>);

impl Values {
    pub(super) fn parse(text: &str) -> Self {
        let pairs = text.lines().filter_map(|line| line.split_once('='));
        Self(pairs.map(|(name, value)| (name.to_owned(), value.trim().to_owned())).collect())
    }

    /// Empty if the step printed none.
    pub(super) fn get(&self, name: &str) -> &str {
        self.0.get(name).map_or("", String::as_str)
    }
}

impl Machine<'_> {
    /// Runs `command`, a step's name and its action, with `answers` in a file that exists only meanwhile. Returns what it printed.
    pub(super) fn run_step(&self, ui: &Ui, command: &str, answers: &str) -> Result<String, String> {
        let (name, action) = command.split_once(' ').map_or((command, None), |(name, action)| (name, Some(action)));
        if !self.steps.has(name) {
            let text = ui.t(
                "This needs a newer operating system. Install the appliance update on the console's Updates page.",
                "此功能需要更新的操作系统。请在控制台的“升级”页面安装一体机更新包。",
            );
            return Err(text.to_owned());
        }
        // The screen and the serial line each run a process.
        let file = self.run.join(format!("answers-{}", std::process::id()));
        let failed = |error: io::Error| format!("{}: {error}", file.display());
        write_private(&file, format!("language={}\n{answers}", ui.language().name()).as_bytes()).map_err(failed)?;
        let arguments: Vec<&Path> = action.map(OsStr::new).map(Path::new).into_iter().chain([file.as_path()]).collect();
        let printed = self.steps.run(name, &arguments);
        remove_durably(&file).map_err(failed)?;
        printed
    }

    /// As [`Self::run_step`], for a step that prints `name=value` lines.
    pub(super) fn values(&self, ui: &Ui, command: &str, answers: &str) -> Result<Values, String> {
        self.run_step(ui, command, answers).map(|printed| Values::parse(&printed))
    }
}
