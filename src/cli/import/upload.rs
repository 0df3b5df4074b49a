//! Sends an archive to the server, which may not be allowed to read it where it is. A folder is sent as a zip file.

use std::fs::File;
use std::io::{self, BufWriter, Write};
use std::path::Path;

use holdfast_archive::Container;
use holdfast_base::ops::disk::size_text;
use holdfast_transfer::import::{HistoryUpload, HistoryUploadCreate};
use hyper::Method;
use zip::write::SimpleFileOptions;

use super::{IMPORT, parse, status};
use crate::cli::admin_client::AdminClient;
use crate::cli::output::{CliError, Progress};

/// Uploads what the server lacks of an archive, and returns the upload's ID.
pub(super) fn upload(client: &AdminClient, path: &Path) -> Result<String, CliError> {
    let failed = |error: &dyn std::fmt::Display| CliError::failed(format!("{}: {error}", path.display()));
    path.metadata().map_err(|error| failed(&error))?;
    let mut container = Container::open(path).map_err(|error| failed(&format_args!("{error} [{}]", error.code())))?;
    status(client)?;
    let (mut hasher, mut progress) = (blake3::Hasher::new(), Progress::new());
    let hash = Sink(|bytes: &[u8]| {
        progress.say(&format!("Checking the archive: {}", size_text(hasher.update(bytes).count())));
        Ok(bytes.len())
    });
    write(path, &mut container, BufWriter::with_capacity(1 << 20, hash)).map_err(|error| failed(&error))?;
    let name = path.file_name().unwrap_or(path.as_os_str()).to_string_lossy().into_owned();
    let request = serde_json::json!(HistoryUploadCreate {
        name,
        bytes: hasher.count(),
        fingerprint: hasher.finalize().to_string()
    });
    let upload: HistoryUpload =
        parse(client.request_blocking(Method::POST, &format!("{IMPORT}/upload"), Some(&request))?)?;
    let mut offset = 0;
    let send = Sink(|bytes: &[u8]| {
        let present = upload.received.saturating_sub(offset);
        let part = &bytes[..bytes.len().min(if present > 0 { present } else { upload.part_bytes_max } as usize)];
        if present == 0 {
            let path = format!("{IMPORT}/upload/parts?upload={}&offset={offset}", upload.id);
            client.post_bytes_blocking(&path, part.to_vec().into()).map_err(io::Error::other)?;
        }
        offset += part.len() as u64;
        progress.say(&format!("Uploading: {} of {}", size_text(offset), size_text(upload.bytes)));
        Ok(part.len())
    });
    if upload.received < upload.bytes {
        write(path, &mut container, BufWriter::with_capacity(upload.part_bytes_max as usize, send))
            .map_err(|error| failed(&error))?;
    }
    Ok(upload.id)
}

/// Writes the archive as one file, with the same bytes each time.
fn write(path: &Path, container: &mut Container, mut out: impl Write) -> io::Result<()> {
    let has_files_beside =
        path.extension().is_some_and(|extension| extension == "jsonl") && container.names().count() > 1;
    if path.is_dir() || has_files_beside {
        let mut zip = zip::ZipWriter::new_stream(&mut out);
        let options = SimpleFileOptions::DEFAULT.compression_method(zip::CompressionMethod::Stored).large_file(true);
        for name in Vec::from_iter(container.names().map(str::to_owned)) {
            zip.start_file(&name, options)?;
            io::copy(&mut container.read(&name).map_err(io::Error::other)?, &mut zip)?;
        }
        zip.finish()?;
    } else {
        io::copy(&mut File::open(path)?, &mut out)?;
    }
    out.flush()
}

/// A function as a writer.
struct Sink<F>(F);

impl<F: FnMut(&[u8]) -> io::Result<usize>> Write for Sink<F> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        (self.0)(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
