//! Asks a virus scanner of this machine, clamd, about a file. It gets the open file itself, so that it needs no right to read our folders
//! and takes files of any length; what it looks into is set there.

use std::collections::VecDeque;
use std::fs::File;
use std::io::{self, IoSlice, Read as _, Write as _};
use std::mem::MaybeUninit;
use std::os::fd::AsFd as _;
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use holdfast_base::clock::now_ms;
use parking_lot::Mutex;
use rustix::net::{SendAncillaryBuffer, SendAncillaryMessage, SendFlags, sendmsg};

use super::FileError;
use crate::limits;

/// What it says of a file.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Verdict {
    /// Nothing was found.
    Clean,
    /// What was found, as the scanner calls it.
    Found(String),
}

/// A file that was refused.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Caught {
    /// When, in Unix milliseconds.
    pub at_ms: u64,
    /// The file's name.
    pub file: String,
    /// The sign-in name of whoever wanted to send it.
    pub sender: String,
    /// What was found in it.
    pub virus: String,
}

/// What administrators should know of the scanner.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Scans {
    /// The latest files that were refused, the oldest first; the log has all.
    pub caught: VecDeque<Caught>,
    /// Why the last file could not be looked at, and so was not taken.
    pub failure: Option<String>,
}

/// The scanner at a socket. Clones share what it has found.
#[derive(Clone, Debug)]
pub(super) struct Scanner {
    socket: PathBuf,
    scans: Arc<Mutex<Scans>>,
}

impl Scanner {
    pub(super) fn new(socket: PathBuf) -> Self {
        Self { socket, scans: Arc::default() }
    }

    pub(super) fn scans(&self) -> Scans {
        self.scans.lock().clone()
    }

    /// Lets a file pass, or says why not.
    pub(super) fn pass(&self, path: &Path, (name, sender): (&str, &str)) -> Result<(), FileError> {
        let looked = File::open(path).and_then(|file| look(&self.socket, &file));
        let mut scans = self.scans.lock();
        scans.failure = looked.as_ref().err().map(ToString::to_string);
        match looked {
            Ok(Verdict::Clean) => Ok(()),
            Ok(Verdict::Found(virus)) => {
                tracing::error!(file = name, sender, virus, "a file with a virus was refused");
                if scans.caught.len() == limits::SCAN_CAUGHT_MAX {
                    scans.caught.pop_front();
                }
                let (file, sender) = (name.to_owned(), sender.to_owned());
                scans.caught.push_back(Caught { at_ms: now_ms(), file, sender, virus: virus.clone() });
                Err(FileError::Infected { name: name.to_owned(), virus })
            }
            Err(error) => {
                let socket = self.socket.display();
                tracing::error!(%error, %socket, "a file could not be looked at for viruses and was refused");
                Err(FileError::NotScanned(error.to_string()))
            }
        }
    }
}

/// Whether somebody answers at the socket.
///
/// # Errors
/// Why not.
pub fn answers(socket: &Path) -> io::Result<()> {
    let mut stream = connect(socket)?;
    stream.set_read_timeout(Some(Duration::from_secs(2)))?;
    stream.write_all(b"zPING\0")?;
    let mut answer = [0; 5];
    stream.read_exact(&mut answer)?;
    if &answer == b"PONG\0" { Ok(()) } else { Err(io::Error::other("it is no clamd")) }
}

fn connect(socket: &Path) -> io::Result<UnixStream> {
    let stream = UnixStream::connect(socket)?;
    let patience = Some(Duration::from_secs(limits::SCAN_SECONDS_MAX));
    stream.set_read_timeout(patience)?;
    stream.set_write_timeout(patience)?;
    Ok(stream)
}

fn look(socket: &Path, file: &File) -> io::Result<Verdict> {
    let mut stream = connect(socket)?;
    stream.write_all(b"zFILDES\0")?;
    let (files, mut space) = ([file.as_fd()], [MaybeUninit::uninit(); rustix::cmsg_space!(ScmRights(1))]);
    let mut along = SendAncillaryBuffer::new(&mut space);
    along.push(SendAncillaryMessage::ScmRights(&files));
    // The file goes along with one byte, which means nothing.
    sendmsg(&stream, &[IoSlice::new(b"\0")], &mut along, SendFlags::NOSIGNAL)?;
    let mut answer = Vec::new();
    stream.take(limits::SCAN_ANSWER_BYTES_MAX).read_to_end(&mut answer)?;
    verdict(&String::from_utf8_lossy(&answer))
}

/// `fd[10]: OK`, `fd[10]: Win.Test.EICAR_HDB-1 FOUND`, or something else that ends with `ERROR`.
fn verdict(answer: &str) -> io::Result<Verdict> {
    let answer = answer.trim_end_matches(['\0', '\n']);
    let said = answer.split_once(": ").map_or(answer, |(_, said)| said);
    match said.strip_suffix(" FOUND") {
        Some(name) => Ok(Verdict::Found(name.to_owned())),
        None if said == "OK" => Ok(Verdict::Clean),
        None if said.is_empty() => Err(io::Error::other("it gave no answer")),
        None => Err(io::Error::other(format!("it says {said:?}"))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_clear_yes_lets_a_file_pass() {
        assert_eq!(verdict("fd[10]: OK\0").unwrap(), Verdict::Clean);
        let found = verdict("fd[10]: Win.Test.EICAR_HDB-1 FOUND\0").unwrap();
        assert_eq!(found, Verdict::Found("Win.Test.EICAR_HDB-1".to_owned()));
        for odd in ["", "\0", "fd[10]: Can't allocate memory ERROR\0", "UNKNOWN COMMAND\0", "fd[10]: NOT OK\0"] {
            assert!(verdict(odd).is_err(), "{odd:?}");
        }
    }
}
