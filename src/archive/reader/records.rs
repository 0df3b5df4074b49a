//! Splits a file into JSON records without parsing them, so that one malformed record does not affect the others.

use std::fmt;
use std::io::{BufRead, BufReader, Cursor, Read};

use serde::de::IgnoredAny;

use crate::limits::{ARCHIVE_BUFFER_BYTES, ARCHIVE_RECORD_BYTES_MAX};
use crate::{ArchiveError, Container};

/// How a file holds its records.
#[derive(Clone, Copy)]
pub(super) enum Layout {
    Lines,
    Array,
}

/// The line at which a record starts.
#[derive(Clone, Copy)]
pub(super) struct Location<'a> {
    pub(super) file: &'a str,
    pub(super) line: u64,
}

impl fmt::Display for Location<'_> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}:{}", self.file, self.line)
    }
}

/// Opens a UTF-8 file after its byte order mark.
pub(super) fn open_text(container: &Container, file: &str) -> Result<Box<dyn BufRead>, ArchiveError> {
    let (mut content, mut start) = (container.open_entry(file)?, Vec::new());
    content.by_ref().take(3).read_to_end(&mut start)?;
    match start[..] {
        [0xef, 0xbb, 0xbf] => start.clear(),
        [0xff, 0xfe, ..] | [0xfe, 0xff, ..] | [0, 1..=0x7f, ..] | [1..=0x7f, 0, ..] => {
            return Err(ArchiveError::Unsupported(format!("{file} is encoded as UTF-16; save it as UTF-8")));
        }
        _ => {}
    }
    Ok(Box::new(BufReader::with_capacity(ARCHIVE_BUFFER_BYTES, Cursor::new(start).chain(content))))
}

/// Calls `visit` with each record of a file, including the white space around it. A record can be blank.
pub(super) fn split<'a>(
    container: &Container,
    file: &'a str,
    layout: Layout,
    visit: &mut Visit<'_, 'a>,
) -> Result<(), ArchiveError> {
    let (input, location) = (open_text(container, file)?, Location { file, line: 1 });
    match layout {
        Layout::Lines => split_lines(input, location, visit),
        Layout::Array => split_array(input, location, visit),
    }
}

type Visit<'v, 'a> = dyn FnMut(&[u8], Location<'a>) -> Result<(), ArchiveError> + 'v;

fn check_size(record: &[u8], location: Location<'_>) -> Result<(), ArchiveError> {
    if record.len() >= ARCHIVE_RECORD_BYTES_MAX {
        return Err(ArchiveError::too_large(location, ARCHIVE_RECORD_BYTES_MAX as u64, "bytes per record"));
    }
    Ok(())
}

fn split_lines<'a>(
    mut input: impl BufRead,
    mut location: Location<'a>,
    visit: &mut Visit<'_, 'a>,
) -> Result<(), ArchiveError> {
    let mut line = Vec::new();
    while input.by_ref().take(ARCHIVE_RECORD_BYTES_MAX as u64).read_until(b'\n', &mut line)? > 0 {
        check_size(&line, location)?;
        let record = line.trim_ascii();
        let is_cut = || {
            serde_json::from_slice::<IgnoredAny>(record).is_err_and(|error| error.is_eof() || !record.ends_with(b"}"))
        };
        if input.fill_buf()?.is_empty() && record.starts_with(b"{") && is_cut() {
            return Err(ArchiveError::Truncated(location.to_string()));
        }
        visit(&line, location)?;
        location.line += 1;
        line.clear();
    }
    Ok(())
}

fn split_array<'a>(
    mut input: impl BufRead,
    mut location: Location<'a>,
    visit: &mut Visit<'_, 'a>,
) -> Result<(), ArchiveError> {
    let count_lines = |bytes: &[u8]| bytes.iter().filter(|byte| **byte == b'\n').count() as u64;
    let (mut scanner, mut part, mut previous) = (Scanner::default(), Vec::new(), None);
    loop {
        let delimiter = scanner.read_part(&mut input, &mut part, location)?;
        let (space, record) = part.split_at(part.len() - part.trim_ascii_start().len());
        location.line += count_lines(space);
        match (previous, record.trim_ascii_end(), delimiter) {
            (None, b"", Some(b'[')) => {}
            (Some(b'[' | b','), _, Some(b',' | b']')) => visit(&part, location)?,
            // Go writes an empty list as `null`.
            (Some(b']'), b"", None) | (None, b"null", None) => return Ok(()),
            (Some(b'[' | b','), _, None) | (None, b"", None) => {
                return Err(ArchiveError::Truncated(location.to_string()));
            }
            _ => return Err(ArchiveError::damaged(location, "expected a JSON array")),
        }
        location.line += count_lines(record);
        previous = delimiter;
    }
}

/// Finds the brackets and commas of the outermost value.
#[derive(Default)]
struct Scanner {
    depth: u64,
    in_string: bool,
    is_escaped: bool,
}

impl Scanner {
    /// Replaces `part` with the bytes before the next delimiter, which it returns.
    fn read_part(
        &mut self,
        input: &mut impl BufRead,
        part: &mut Vec<u8>,
        location: Location<'_>,
    ) -> Result<Option<u8>, ArchiveError> {
        part.clear();
        loop {
            let chunk = input.fill_buf()?;
            let end = chunk.iter().position(|byte| self.is_delimiter(*byte));
            let taken = end.map_or(chunk.len(), |end| end + 1);
            part.extend_from_slice(&chunk[..taken]);
            input.consume(taken);
            check_size(part, location)?;
            if end.is_some() || taken == 0 {
                return Ok(end.and_then(|_| part.pop()));
            }
        }
    }

    fn is_delimiter(&mut self, byte: u8) -> bool {
        match byte {
            _ if self.is_escaped => self.is_escaped = false,
            b'"' => self.in_string = !self.in_string,
            _ if self.in_string => self.is_escaped = byte == b'\\',
            b'[' | b'{' => {
                self.depth += 1;
                return self.depth == 1;
            }
            b']' | b'}' => {
                self.depth = self.depth.saturating_sub(1);
                return self.depth == 0;
            }
            b',' => return self.depth == 1,
            _ => {}
        }
        false
    }
}
