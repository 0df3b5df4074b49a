//! Compound files (MS-CFB), the container of Office 97 to 2003 and of encrypted files of later versions. They all begin alike; the
//! names of their streams tell them apart.

use std::fs::File;
use std::io::Read as _;

use holdfast_base::input::layout::{BOUND_SHEET, records};

use crate::limits;

/// The program whose format a compound file has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Format {
    Word,
    Excel,
    PowerPoint,
}

impl Format {
    pub(crate) const ALL: [Self; 3] = [Self::Word, Self::Excel, Self::PowerPoint];

    pub(crate) const fn media_type(self) -> &'static str {
        match self {
            Self::Word => "application/msword",
            Self::Excel => "application/vnd.ms-excel",
            Self::PowerPoint => "application/vnd.ms-powerpoint",
        }
    }
}

/// What a compound file holds.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Identity {
    /// `None` for an encrypted package, a file of Word 95, an email, an installer and the like.
    pub(crate) format: Option<Format>,
    pub(crate) is_encrypted: bool,
}

/// `None`: it is not a compound file, or a damaged one.
pub(crate) fn identify(file: &mut File) -> Option<Identity> {
    /// `FibBase.fEncrypted` (MS-DOC, 2.5.2), the record `FilePass` (MS-XLS, 2.4.117), `CurrentUserAtom.headerToken` (MS-PPT, 2.3.2).
    const WORD_ENCRYPTED: u16 = 0x0100;
    const EXCEL_FILE_PASS: u16 = 0x002f;
    const POWERPOINT_ENCRYPTED: u32 = 0xf3d1_c4df;
    /// The first `FibBase.nFib` of the documented format.
    const WORD_97: u16 = 0x00c0;

    let mut file = Compound::open(file)?;
    let mut head = |name: &str| file.read(name, limits::MEDIA_HEAD_BYTES as u64);
    let (format, is_encrypted) = if let Some(word) = head("WordDocument") {
        ((u16_at(&word, 2)? >= WORD_97).then_some(Format::Word), u16_at(&word, 10)? & WORD_ENCRYPTED != 0)
    } else if let Some(book) = head("Workbook").or_else(|| head("Book")) {
        let mut kinds = records(&book).map(|(kind, _)| kind).take_while(|kind| *kind != BOUND_SHEET);
        (Some(Format::Excel), kinds.any(|kind| kind == EXCEL_FILE_PASS))
    } else if head("PowerPoint Document").is_some() {
        let token = head("Current User").and_then(|user| u32_at(&user, 12));
        (Some(Format::PowerPoint), token == Some(POWERPOINT_ENCRYPTED))
    } else {
        (None, head("EncryptedPackage").is_some())
    };
    Some(Identity { format, is_encrypted })
}

/// An open compound file.
pub(super) struct Compound<'a>(cfb::CompoundFile<&'a mut File>);

impl<'a> Compound<'a> {
    pub(super) fn open(file: &'a mut File) -> Option<Self> {
        cfb::CompoundFile::open(file).ok().map(Self)
    }

    /// A stream, as far as it is read for its text.
    pub(super) fn stream(&mut self, name: &str) -> Option<Vec<u8>> {
        self.read(name, limits::FILE_TEXT_UNPACKED_BYTES_MAX)
    }

    fn read(&mut self, name: &str, bytes_max: u64) -> Option<Vec<u8>> {
        let stream = self.0.open_stream(name).ok()?;
        let mut bytes = Vec::with_capacity(stream.len().min(bytes_max) as usize);
        stream.take(bytes_max).read_to_end(&mut bytes).ok()?;
        Some(bytes)
    }
}

/// The little-endian number at an offset.
pub(crate) fn u16_at(bytes: &[u8], offset: usize) -> Option<u16> {
    bytes.get(offset..)?.first_chunk().copied().map(u16::from_le_bytes)
}

/// The little-endian number at an offset.
pub(super) fn u32_at(bytes: &[u8], offset: usize) -> Option<u32> {
    bytes.get(offset..)?.first_chunk().copied().map(u32::from_le_bytes)
}
