//! `pair/vote`: what a node of a cluster must never forget. It is replaced atomically; a damaged one is never guessed at.

use std::io;
use std::path::{Path, PathBuf};

use holdfast_base::ops::durable_file::{remove_durably, sync_dir, write_private};
use parking_lot::Mutex;
use prost::Message as _;

const FILE: &str = "vote";
const FORMAT: u32 = 1;

/// The contents of the file. On disk: protobuf, then its CRC32C.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Ballot {
    #[prost(uint32, tag = "1")]
    format: u32,
    /// The term, and the node that this one has voted for in it.
    #[prost(fixed64, tag = "2")]
    pub epoch: u64,
    /// That node is known to have won.
    #[prost(bool, tag = "3")]
    pub committed: bool,
    /// How often this node has started. Tickets begin with it, and other nodes notice when it falls.
    #[prost(uint64, tag = "4")]
    pub starts: u64,
    /// The node has joined, and has not yet compared its log with the cluster's.
    #[prost(bool, tag = "5")]
    pub joining: bool,
    /// Why the others refuse this node for good; empty: they do not.
    #[prost(string, tag = "6")]
    pub refused: String,
    /// The node is a read replica: it never votes.
    #[prost(bool, tag = "7")]
    pub replica: bool,
    /// The nodes that a forced recovery on this node has given up, with their files.
    #[prost(uint32, repeated, tag = "8")]
    pub departed: Vec<u32>,
}

/// The file, and what it holds.
#[derive(Debug)]
pub struct VoteFile {
    path: PathBuf,
    ballot: Mutex<Ballot>,
    /// Held during a write, so that readers of `ballot` never wait for the disk.
    writing: Mutex<()>,
}

impl VoteFile {
    /// Whether the node with this pair directory belongs to a cluster.
    #[must_use]
    pub fn exists(pair_dir: &Path) -> bool {
        pair_dir.join(FILE).exists()
    }

    /// Reads it; `None`: the node belongs to no cluster.
    ///
    /// # Errors
    /// When it cannot be read, is damaged or is of a newer format.
    pub fn open(pair_dir: &Path) -> io::Result<Option<Self>> {
        let path = pair_dir.join(FILE);
        let bytes = match std::fs::read(&path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            read => read?,
        };
        // The last process may have ended between the rename and its sync.
        sync_dir(pair_dir)?;
        let checked = bytes.split_last_chunk().filter(|(body, sum)| crc32c::crc32c(body) == u32::from_le_bytes(**sum));
        let problem = match checked.and_then(|(body, _)| Ballot::decode(body).ok()) {
            Some(ballot) if ballot.format == FORMAT => {
                return Ok(Some(Self { path, ballot: Mutex::new(ballot), writing: Mutex::new(()) }));
            }
            Some(ballot) if ballot.format > FORMAT => "was written by a newer version of holdfast",
            _ => "is damaged: run `holdfast cluster invite` on another node and `holdfast cluster join` here",
        };
        Err(io::Error::new(io::ErrorKind::InvalidData, format!("{} {problem}", path.display())))
    }

    /// Writes a new one.
    ///
    /// # Errors
    /// When it cannot be written.
    pub fn create(pair_dir: &Path, ballot: Ballot) -> io::Result<()> {
        write(&pair_dir.join(FILE), &Ballot { format: FORMAT, ..ballot })
    }

    /// Removes it, if there is one.
    ///
    /// # Errors
    /// When it cannot be removed.
    pub fn remove(pair_dir: &Path) -> io::Result<()> {
        remove_durably(&pair_dir.join(FILE))
    }

    /// What it holds.
    #[must_use]
    pub fn ballot(&self) -> Ballot {
        self.ballot.lock().clone()
    }

    /// Changes it durably. Blocks.
    ///
    /// # Errors
    /// When it cannot be written; nothing has changed then.
    pub fn update(&self, change: impl FnOnce(&mut Ballot)) -> io::Result<()> {
        let _writing = self.writing.lock();
        let mut ballot = self.ballot();
        change(&mut ballot);
        write(&self.path, &ballot)?;
        *self.ballot.lock() = ballot;
        Ok(())
    }
}

fn write(path: &Path, ballot: &Ballot) -> io::Result<()> {
    let mut bytes = ballot.encode_to_vec();
    bytes.extend(crc32c::crc32c(&bytes).to_le_bytes());
    write_private(path, &bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_vote_survives_and_any_flipped_bit_is_noticed() {
        let dir = tempfile::tempdir().unwrap();
        assert!(VoteFile::open(dir.path()).unwrap().is_none());
        VoteFile::create(dir.path(), Ballot::default()).unwrap();
        let file = VoteFile::open(dir.path()).unwrap().unwrap();
        file.update(|ballot| (ballot.epoch, ballot.starts) = (0x7_0002, 3)).unwrap();
        assert_eq!(VoteFile::open(dir.path()).unwrap().unwrap().ballot(), file.ballot());
        let good = std::fs::read(&file.path).unwrap();
        assert_eq!(good[..13], [8, 1, 17, 2, 0, 7, 0, 0, 0, 0, 0, 32, 3], "format 1 stays readable");
        for bit in 0..good.len() * 8 {
            let mut bytes = good.clone();
            bytes[bit / 8] ^= 1 << (bit % 8);
            std::fs::write(&file.path, bytes).unwrap();
            assert!(VoteFile::open(dir.path()).unwrap_err().to_string().contains("is damaged"));
        }
    }
}
