//! Reading a file of a WebDAV server as one answer, from its beginning to its end: a server need not give parts of it. Must never
//! give fewer bytes than the file has without an error.

use std::io::{self, Read};
use std::sync::Arc;

use bytes::Bytes;
use hyper::StatusCode;
use hyper::body::Incoming;
use hyper::header::{CONTENT_LENGTH, CONTENT_RANGE, HeaderValue, RANGE};

use super::{Small, Webdav};
use crate::TargetError;
use crate::fault::Fault;
use crate::limits::BACKUP_RETRY_FIRST_MS;

/// A file that is read.
pub(in super::super) struct WebdavRead {
    place: Arc<Webdav>,
    path: String,
    body: Option<Incoming>,
    /// The whole file's, if the server says it.
    length: Option<u64>,
    /// Bytes that were given away or are in the piece.
    offset: u64,
    piece: Bytes,
    is_at_end: bool,
    /// How often it may still be opened again without anything new.
    left: usize,
}

impl WebdavRead {
    /// Opens a file from its beginning.
    pub(in super::super) fn open(place: &Arc<Webdav>, path: &str) -> Result<Self, TargetError> {
        let (place, path) = (Arc::clone(place), path.to_owned());
        let left = place.patience.retries;
        let mut read =
            Self { place, path, body: None, length: None, offset: 0, piece: Bytes::new(), is_at_end: false, left };
        match read.place.clone().runtime.block_on(read.begin()) {
            Ok(()) => Ok(read),
            Err(Fault::Refused { status: 404 | 410, .. }) => Err(TargetError::NotFound(read.path)),
            Err(fault) => Err(fault.into_target("read", &read.path)),
        }
    }

    /// Asks for what is not here yet.
    async fn begin(&mut self) -> Result<(), Fault> {
        let place = Arc::clone(&self.place);
        let request = || {
            let mut request = place.request("GET", &self.path, Small::new());
            if self.offset > 0
                && let Ok(range) = HeaderValue::from_str(&format!("bytes={}-", self.offset))
            {
                request.headers_mut().insert(RANGE, range);
            }
            request
        };
        let response = place.until_it_passes(async || place.once(request()).await).await?;
        let header = |name| response.headers().get(name).and_then(|value: &HeaderValue| value.to_str().ok());
        let from = match response.status() {
            StatusCode::PARTIAL_CONTENT => header(CONTENT_RANGE).and_then(first_of),
            _ => {
                self.length = header(CONTENT_LENGTH).and_then(|length| length.parse().ok()).or(self.length);
                Some(0)
            }
        };
        let Some(from) = from.filter(|from| *from <= self.offset) else {
            return Err(place.odd("it gives another part of a file than it was asked for".to_owned()));
        };
        let (mut body, mut skip) = (response.into_body(), self.offset - from);
        // It knows of no parts: what came already comes again.
        while skip > 0 {
            let Some(mut piece) = place.client.piece_of(&mut body).await? else {
                return Err(place.odd("a file became shorter while it was read".to_owned()));
            };
            let again = piece.split_to(usize::try_from(skip).map_or(piece.len(), |skip| skip.min(piece.len())));
            skip -= again.len() as u64;
            self.offset += piece.len() as u64;
            self.piece = piece;
        }
        self.body = Some(body);
        Ok(())
    }

    /// The next bytes; on a connection that broke, from there on on another.
    async fn next(&mut self) -> Result<(), Fault> {
        let place = Arc::clone(&self.place);
        let mut pause = BACKUP_RETRY_FIRST_MS;
        loop {
            let next = match &mut self.body {
                Some(body) => place.client.piece_of(body).await,
                None => match self.begin().await {
                    Ok(()) if !self.piece.is_empty() => return Ok(()),
                    Ok(()) => continue,
                    Err(fault) => Err(fault),
                },
            };
            let fault = match next {
                Ok(Some(piece)) => {
                    self.offset += piece.len() as u64;
                    self.piece = piece;
                    self.left = place.patience.retries;
                    return Ok(());
                }
                Ok(None) if self.length.is_none_or(|length| self.offset >= length) => {
                    self.is_at_end = true;
                    return Ok(());
                }
                Ok(None) => {
                    let cause = format!("{} ended after {} bytes", self.path, self.offset);
                    Fault::Broken { place: place.client.place(), cause }
                }
                Err(fault) => fault,
            };
            if !fault.is_passing() || self.left == 0 {
                return Err(fault);
            }
            self.left -= 1;
            self.body = None;
            if !place.patience.pause(pause).await {
                return Err(fault);
            }
            pause *= 2;
        }
    }
}

/// Where a part begins, by its `Content-Range`.
fn first_of(range: &str) -> Option<u64> {
    range.trim().strip_prefix("bytes ")?.split('-').next()?.trim().parse().ok()
}

impl Read for WebdavRead {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while self.piece.is_empty() && !self.is_at_end {
            let runtime = self.place.runtime.clone();
            let read = runtime.block_on(self.next());
            read.map_err(|fault| io::Error::other(fault.into_target("read", &self.path)))?;
        }
        let count = self.piece.len().min(buffer.len());
        buffer[..count].copy_from_slice(&self.piece.split_to(count));
        Ok(count)
    }
}
