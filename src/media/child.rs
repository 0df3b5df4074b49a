//! The process that looks into one file. Whatever a file does to it, nobody else notices: it has little memory and time, no sockets, and
//! comes after everything else on the machine.

use std::fs::File;
use std::io::{self, BufReader, Seek as _, Write as _};
use std::path::Path;

use holdfast_base::ops::durable_file::create_private_file;
use rustix::process::{Resource, Rlimit, Signal, getrlimit, nice, set_parent_process_death_signal, setrlimit};
use serde::{Deserialize, Serialize};

use super::document::{self, Expected, Previewed};
use super::kind::{Kind, kind_named};
use super::picture::{self, Picture, PreviewSize};
use super::text::{self, ole};
use crate::limits;

/// The file with the text, beside those of the previews.
pub(super) const TEXT_FILE: &str = "text";
/// The file with the top of a long image.
pub(super) const TOP_FILE: &str = "top";

/// What was found, as one line of JSON. The files are in the folder that was named.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct Answer {
    /// Width and height of the picture as it is shown.
    pub(super) size: Option<(u32, u32)>,
    pub(super) placeholder: Option<Vec<u8>>,
    pub(super) previews: Vec<Made>,
    pub(super) has_text: bool,
    pub(super) is_partial: bool,
    /// The media type of the top of a long image, if that was written.
    pub(super) top: Option<String>,
    /// The media type of a compound file, by its streams.
    pub(super) media_type: Option<String>,
}

/// A preview that was written.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Made {
    pub(super) size: PreviewSize,
    pub(super) width: u32,
    pub(super) height: u32,
    pub(super) media_type: String,
}

impl PreviewSize {
    /// The name of its file.
    pub(super) const fn file(self) -> &'static str {
        match self {
            Self::Square => "square",
            Self::Small => "small",
            Self::Large => "large",
        }
    }
}

/// Looks into a file of this media type, and writes what it makes of it into the folder. Takes from this whole process what it does not
/// need.
///
/// # Errors
/// When the process cannot be held in bounds, or a file cannot be read or written. A file that is damaged gives an empty answer.
pub fn look(mut file: File, folder: &Path, media_type: &str) -> io::Result<Answer> {
    confine()?;
    let compound = ole::identify(&mut file);
    file.rewind()?;
    let by_streams = compound.and_then(|compound| compound.format).map(ole::Format::media_type);
    let media_type = by_streams.unwrap_or(media_type);
    let kind = kind_named(media_type);
    if kind != Kind::Picture {
        let is_encrypted = compound.is_some_and(|compound| compound.is_encrypted);
        let (found, is_partial) =
            if is_encrypted { (None, false) } else { text::extract(&mut file, kind, media_type)? };
        if let Some(text) = &found {
            write(folder, TEXT_FILE, text.as_bytes())?;
        }
        return Ok(Answer {
            has_text: found.is_some(),
            is_partial,
            media_type: by_streams.map(str::to_owned),
            ..Answer::default()
        });
    }
    match picture::read(&mut BufReader::new(file), media_type) {
        Some(Ok(picture)) => previews(&picture, folder),
        Some(Err(_)) | None => Ok(Answer::default()),
    }
}

/// Makes the preview of a text, document or spreadsheet, within the same bounds as [`look`].
///
/// # Errors
/// When the process cannot be held in bounds.
pub fn preview_document(mut file: File, expected: Expected) -> io::Result<Previewed> {
    confine()?;
    Ok(document::read(&mut file, expected))
}

fn previews(picture: &Picture, folder: &Path) -> io::Result<Answer> {
    let mut answer = Answer { size: Some((picture.width, picture.height)), ..Answer::default() };
    for (size, points) in picture.previews() {
        let (file, media_type) = picture::save(&points, picture.is_exact).map_err(io::Error::other)?;
        write(folder, size.file(), &file)?;
        let (width, height) = points.dimensions();
        answer.previews.push(Made { size, width, height, media_type: media_type.to_owned() });
        if size == PreviewSize::Small {
            answer.placeholder = Some(Picture::placeholder(&points));
        }
    }
    if let Some(top) = &picture.top {
        let (file, media_type) = picture::save(top, picture.is_exact).map_err(io::Error::other)?;
        write(folder, TOP_FILE, &file)?;
        answer.top = Some(media_type.to_owned());
    }
    Ok(answer)
}

fn write(folder: &Path, name: &str, content: &[u8]) -> io::Result<()> {
    create_private_file(&folder.join(name))?.write_all(content)
}

/// Gives up what this process must not have. None of it can be taken back.
fn confine() -> io::Result<()> {
    // The server is gone: so is whoever wanted to know.
    set_parent_process_death_signal(Some(Signal::KILL))?;
    rustix::thread::set_no_new_privs(true)?;
    // Behind chat, and not last of all: somebody waits for it.
    nice(5)?;
    for (resource, most) in [
        (Resource::Data, limits::MEDIA_MEMORY_BYTES_MAX),
        (Resource::Cpu, limits::MEDIA_CPU_SECONDS_MAX),
        (Resource::Fsize, limits::MEDIA_WRITTEN_BYTES_MAX),
        (Resource::Nofile, limits::MEDIA_OPEN_FILES_MAX),
        // A picture of what it held would stay on the disk.
        (Resource::Core, 0),
    ] {
        let most = getrlimit(resource).maximum.map_or(most, |allowed| allowed.min(most));
        setrlimit(resource, Rlimit { current: Some(most), maximum: Some(most) })?;
    }
    // Where memory runs out, this is the process to end. Not every container has the file.
    drop(std::fs::write("/proc/self/oom_score_adj", "1000"));
    Ok(())
}
