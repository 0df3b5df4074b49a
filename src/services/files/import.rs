//! The files of a history import. They take the path of uploads: the virus scanner, previews and copies on other nodes.

use std::io::Read;

use holdfast_core::ids::UserId;
use holdfast_core::rows;

use super::{FileError, Files, Upload, Wish, uploads};
use crate::limits::FILE_PIECE_BYTES;

/// Owns the uploads of imports, so that no user can send them and no personal quota applies.
const OWNER: UserId = UserId(u64::MAX);

impl Files {
    /// The name under which a file is stored.
    #[must_use]
    pub fn stored_name(name: &str) -> String {
        uploads::plain_name(name)
    }

    /// Copies a file to the disk. Blocks.
    pub fn stage_import(&self, file: Wish, content: &mut dyn Read) -> Result<Upload, FileError> {
        let id = self.uploads()?.begin((OWNER, file), |_| Ok(()))?.id;
        self.write_import(&id, content).inspect_err(|_| drop(self.uploads.remove((OWNER, &id))))
    }

    fn write_import(&self, id: &str, content: &mut dyn Read) -> Result<Upload, FileError> {
        let (mut writer, node) = (self.uploads.writer((OWNER, id), 0)?, self.node.clone());
        writer.has_room = Box::new(move || node.accepting());
        let mut piece = vec![0; FILE_PIECE_BYTES];
        loop {
            match content.read(&mut piece)? {
                0 => return writer.finish(),
                count => writer.write(&piece[..count])?,
            }
        }
    }

    /// Scans a staged file and copies it to the other nodes. Its content is kept until [`Files::release_import`].
    pub async fn complete_import(&self, upload: Upload) -> Result<rows::File, FileError> {
        let Upload { file, name, .. } = self.complete(upload).await?;
        file.map(|file| file.row()).ok_or(FileError::NotComplete(name))
    }

    /// Removes the upload record of a file that a logged message refers to. Blocks.
    pub fn release_import(&self, id: &str) -> Result<(), FileError> {
        self.uploads.remove((OWNER, id)).map(|()| self.group.announce_upload(id))
    }
}
