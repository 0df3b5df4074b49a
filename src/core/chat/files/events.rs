//! Files as clients see them.

use serde::Serialize;
use utoipa::ToSchema;

use crate::rows;

/// A file of a message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct File {
    /// What names it within its message, and the same content everywhere: 64 hex digits.
    pub id: String,
    /// What its sender calls it.
    pub name: String,
    /// Its media type, as found in its content.
    pub media_type: String,
    /// Its length.
    pub bytes: u64,
    /// Of a picture: how wide it is shown, in points. Absent: it is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub width: Option<u32>,
    /// Of a picture: how high it is shown, in points.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub height: Option<u32>,
    /// Of a picture: what stands there until it has arrived, in Base64.
    #[serde(skip_serializing_if = "String::is_empty")]
    #[schema(required = false)]
    pub placeholder: String,
}

impl From<&rows::File> for File {
    fn from(row: &rows::File) -> Self {
        Self {
            id: data_encoding::HEXLOWER.encode(&row.hash),
            name: row.name.clone(),
            media_type: row.media_type.clone(),
            bytes: row.bytes,
            width: (row.width > 0).then_some(row.width),
            height: (row.height > 0).then_some(row.height),
            placeholder: data_encoding::BASE64.encode(&row.placeholder),
        }
    }
}

/// What the organisation allows of files. A limit of 0: there is none.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct FileRules {
    /// For `If-Match`.
    pub version: u64,
    /// Bytes of one file.
    pub file_bytes_max: u64,
    /// Bytes of one person's files.
    pub person_bytes_max: u64,
    /// Bytes of all contents together.
    pub all_bytes_max: u64,
    /// Where and with which camera a picture was taken goes from the originals, too; from previews it always does.
    pub strip_originals: bool,
}

impl From<&rows::FileRules> for FileRules {
    fn from(row: &rows::FileRules) -> Self {
        let rows::FileRules { version, file_bytes_max, person_bytes_max, all_bytes_max, strip_originals } = *row;
        Self { version, file_bytes_max, person_bytes_max, all_bytes_max, strip_originals }
    }
}
