//! The aged directories of `--keep`. Each appears by one rename when it is complete, and is only read afterwards.
//!
//! Must never change or remove anything that exists.

use std::path::{Path, PathBuf};

use super::history::History;
use crate::error::BenchError;
use crate::process::{Launch, Process};
use crate::progress::Progress;
use crate::server::Scratch;

const HISTORY_FILE: &str = "history.json";

/// A folder with a data directory and its history.
pub(super) struct Kept(pub(super) PathBuf);

impl Kept {
    /// The history that an earlier run left here, if the folder exists.
    pub(super) fn read(&self, people: usize) -> Result<Option<History>, BenchError> {
        if self.0.symlink_metadata().is_err() {
            return Ok(None);
        }
        let bytes = std::fs::read(self.0.join(HISTORY_FILE)).unwrap_or_default();
        let why = match serde_json::from_slice::<History>(&bytes) {
            Ok(history) if history.people.len() == people => return Ok(Some(history)),
            Ok(history) => format!("was created with --people {}", history.people.len()),
            Err(_) => "was not created by `holdfast bench years`".to_owned(),
        };
        Err(BenchError::options(format!("{} {why}: choose another folder for --keep", self.0.display())))
    }

    /// Keeps a copy of the data directory of a stopped server.
    pub(super) async fn save(&self, data: &Path, history: &History, progress: &mut Progress) -> Result<(), BenchError> {
        let staging = Scratch::below(self.0.parent().unwrap_or(&self.0))?;
        let (file, json) = (staging.path().join(HISTORY_FILE), serde_json::json!(history).to_string());
        std::fs::write(&file, json).map_err(BenchError::on_path("write", &file))?;
        copy(data, &staging.path().join("data"), progress).await?;
        std::fs::rename(staging.path(), &self.0).map_err(BenchError::on_path("create", &self.0))
    }

    /// Copies its data directory to `data`.
    pub(super) async fn load(&self, data: &Path, progress: &mut Progress) -> Result<(), BenchError> {
        copy(&self.0.join("data/."), data, progress).await
    }
}

/// Uses `cp`, which preserves sparse files and can be interrupted. Syncs the copy, so that writing it back slows no measurement.
async fn copy(from: &Path, to: &Path, progress: &mut Progress) -> Result<(), BenchError> {
    let (args, log) = (vec!["-a".into(), "--".into(), from.into(), to.into()], to.with_file_name("copy.log"));
    let mut process = Process::start(Launch { program: "cp".into(), args, env: Vec::new(), log })?;
    process.wait("copying the data directory", progress).await?;
    let synced = std::fs::File::open(to).and_then(|folder| Ok(rustix::fs::syncfs(folder)?));
    synced.map_err(BenchError::on_path("sync", to))
}
