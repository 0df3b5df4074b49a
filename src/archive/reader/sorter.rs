//! An external merge sort of rows. A row is a list of byte strings, each after its length.
//!
//! Rows are compared as bytes: field by field, shorter fields first. Numbers are big-endian.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::collections::binary_heap::PeekMut;
use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, BufWriter, Read, Write};
use std::ops::Range;
use std::os::unix::fs::{FileExt, OpenOptionsExt};
use std::path::Path;
use std::sync::Arc;

use crate::ArchiveError;
use crate::limits::ARCHIVE_BUFFER_BYTES;

/// The first `N` fields of a row.
pub(super) fn fields<const N: usize>(mut row: &[u8]) -> [&[u8]; N] {
    std::array::from_fn(|_| {
        let split = row
            .split_first_chunk()
            .and_then(|(length, rest)| rest.split_at_checked(u32::from_be_bytes(*length) as usize));
        let (field, rest) = split.unwrap_or_default();
        row = rest;
        field
    })
}

/// A temporary file of rows. It has no name, so it disappears with its last reader, also after a crash.
#[derive(Debug)]
pub(super) struct RowFile {
    writer: BufWriter<Arc<File>>,
    pub(super) bytes: u64,
}

impl RowFile {
    pub(super) fn create(scratch: &Path) -> io::Result<Self> {
        let path = scratch.join("sorted-messages");
        let file = File::options().read(true).write(true).create(true).truncate(true).mode(0o600).open(&path)?;
        fs::remove_file(path)?;
        Ok(Self { writer: BufWriter::with_capacity(ARCHIVE_BUFFER_BYTES, Arc::new(file)), bytes: 0 })
    }

    pub(super) fn append(&mut self, row: &[u8]) -> io::Result<()> {
        let length = (row.len() as u32).to_be_bytes();
        self.bytes += (length.len() + row.len()) as u64;
        self.writer.write_all(&length)?;
        self.writer.write_all(row)
    }

    pub(super) fn flush(&mut self) -> io::Result<()> {
        self.writer.flush()
    }

    /// Reads the flushed rows in a range of bytes.
    pub(super) fn open(&self, range: Range<u64>, buffer_bytes: usize) -> RowReader {
        let capacity = buffer_bytes.min((range.end - range.start) as usize);
        RowReader(BufReader::with_capacity(capacity, Section { file: Arc::clone(self.writer.get_ref()), range }))
    }
}

#[derive(Debug)]
struct Section {
    file: Arc<File>,
    range: Range<u64>,
}

impl Read for Section {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = buffer.len().min((self.range.end - self.range.start) as usize);
        let offset = self.range.start;
        self.range.start += count as u64;
        self.file.read_exact_at(&mut buffer[..count], offset).map(|()| count)
    }
}

#[derive(Debug)]
pub(super) struct RowReader(BufReader<Section>);

impl RowReader {
    pub(super) fn next_row(&mut self) -> io::Result<Option<Vec<u8>>> {
        if self.0.fill_buf()?.is_empty() {
            return Ok(None);
        }
        let mut length = [0; 4];
        self.0.read_exact(&mut length)?;
        let mut row = vec![0; u32::from_be_bytes(length) as usize];
        self.0.read_exact(&mut row)?;
        Ok(Some(row))
    }
}

pub(super) struct Sorter {
    memory_bytes: usize,
    buffer: Vec<u8>,
    /// The rows in `buffer`.
    rows: Vec<Range<usize>>,
    file: RowFile,
    /// The sorted parts of `file`.
    runs: Vec<Range<u64>>,
}

impl Sorter {
    pub(super) fn new(scratch: &Path, memory_bytes: usize) -> io::Result<Self> {
        Ok(Self {
            memory_bytes,
            buffer: Vec::new(),
            rows: Vec::new(),
            file: RowFile::create(scratch)?,
            runs: Vec::new(),
        })
    }

    pub(super) fn push(&mut self, fields: &[&[u8]]) -> Result<(), ArchiveError> {
        let start = self.buffer.len();
        for field in fields {
            self.buffer.extend_from_slice(&(field.len() as u32).to_be_bytes());
            self.buffer.extend_from_slice(field);
        }
        self.rows.push(start..self.buffer.len());
        if self.buffer.len() + size_of_val(self.rows.as_slice()) >= self.memory_bytes {
            self.write_run()?;
        }
        Ok(())
    }

    fn write_run(&mut self) -> io::Result<()> {
        self.rows.sort_unstable_by_key(|row| &self.buffer[row.clone()]);
        let start = self.file.bytes;
        self.rows.drain(..).try_for_each(|row| self.file.append(&self.buffer[row]))?;
        self.runs.push(start..self.file.bytes);
        self.buffer.clear();
        self.file.flush()
    }

    /// Calls `visit` with each row, in order.
    pub(super) fn drain(
        mut self,
        mut visit: impl FnMut(&[u8]) -> Result<(), ArchiveError>,
    ) -> Result<(), ArchiveError> {
        self.write_run()?;
        drop((self.buffer, self.rows));
        let buffer_bytes = (self.memory_bytes / self.runs.len()).clamp(1, ARCHIVE_BUFFER_BYTES);
        let mut runs: Vec<_> = self.runs.into_iter().map(|run| self.file.open(run, buffer_bytes)).collect();
        let mut heads = BinaryHeap::new();
        for (index, run) in runs.iter_mut().enumerate() {
            heads.extend(run.next_row()?.map(|row| Reverse((row, index))));
        }
        while let Some(mut head) = heads.peek_mut() {
            let Reverse((row, index)) = &mut *head;
            visit(row)?;
            match runs[*index].next_row()? {
                Some(next) => *row = next,
                None => drop(PeekMut::pop(head)),
            }
        }
        Ok(())
    }
}
