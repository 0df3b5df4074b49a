//! Copies files from the archive into the file store.

use std::path::Path;

use holdfast_api::ApiError;
use holdfast_archive::{Container, model};
use holdfast_core::rows;
use holdfast_services::files::{Files, Wish};

use super::Result;
use super::run::Pass;
use super::target::{Target, refused};

/// The archive's files, and the uploads that no logged command refers to yet.
pub(super) struct FileStore {
    container: Container,
    bytes_max: u64,
    pub(super) pending: Vec<String>,
}

impl FileStore {
    pub(super) fn open(target: &Target, path: &Path) -> Result<Self> {
        let bytes_max = holdfast_core::chat::files::rules(target.view())?.file_bytes_max;
        Ok(Self { container: Container::open(path).map_err(refused)?, bytes_max, pending: Vec::new() })
    }

    /// Call this after each logged command. The uploads of a failed one expire by themselves.
    pub(super) fn release(&mut self, target: &Target) -> Result<()> {
        self.pending.drain(..).try_for_each(|id| Ok(target.app.files.release_import(&id)?))
    }
}

impl Pass<'_> {
    /// Stores a file, or reports why it is lost.
    pub(super) fn store_file(
        &mut self,
        file: &model::File,
        location: &dyn std::fmt::Display,
    ) -> Result<Option<rows::File>> {
        let stored = match &file.path {
            None => Err("file_missing"),
            Some(_) if (1..file.bytes).contains(&self.files.bytes_max) => Err("file_too_large"),
            Some(_) if self.target.is_dry => {
                Ok(rows::File { name: Files::stored_name(&file.name), ..Default::default() })
            }
            Some(path) => match self.upload(file, path) {
                Err(error) if error.code() == "file_infected" => Err("file_infected"),
                uploaded => Ok(uploaded?),
            },
        };
        match stored {
            Ok(_) => {
                self.additions.files += 1;
                self.additions.file_bytes += file.bytes;
            }
            Err(rule) => self.ledger.lose(rule, format_args!("{location}: {}", Files::stored_name(&file.name))),
        }
        Ok(stored.ok())
    }

    /// Stores the picture of a person or channel.
    pub(super) fn store_picture(&mut self, file: Option<&model::File>, owner: &str) -> Result<Option<rows::File>> {
        let Some(file) = file else { return Ok(None) };
        let stored = self.store_file(file, &owner)?;
        if !self.target.is_dry && stored.as_ref().is_some_and(|picture| picture.width == 0) {
            self.ledger.lose("invalid_picture", owner);
            return Ok(None);
        }
        Ok(stored)
    }

    fn upload(&mut self, file: &model::File, path: &str) -> Result<rows::File> {
        let files = &self.target.app.files;
        let mut content = self.files.container.read(path).map_err(refused)?;
        let upload = files.stage_import(Wish { name: file.name.clone(), bytes: file.bytes }, &mut content)?;
        let id = upload.id.clone();
        let row = self.target.runtime.block_on(files.complete_import(upload)).map_err(ApiError::from)?;
        self.files.pending.push(id);
        Ok(row)
    }
}
