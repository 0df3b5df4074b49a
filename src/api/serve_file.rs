//! Contents on their way to browsers: whole, in parts, or not at all when the browser has them. Whatever somebody has uploaded, it never
//! runs as a page of this origin.

use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt as _;
use std::sync::Arc;

use axum::body::{Body, Bytes};
use axum::http::{HeaderMap, HeaderName, HeaderValue, StatusCode, header};
use axum::response::{IntoResponse as _, Response};
use futures_util::{StreamExt as _, stream};
use holdfast_base::blobs::{BlobError, BlobHash, BlobStore};
use holdfast_media::derived::Preview;
use holdfast_media::may_show_inline;

use super::ApiError;
use crate::limits;

/// A content that somebody wants.
pub struct Served<'a> {
    /// Identifies the content.
    pub hash: BlobHash,
    /// The file name.
    pub name: &'a str,
    /// The media type.
    pub media_type: &'a str,
    /// To be saved, not shown.
    pub download: bool,
}

impl Served<'_> {
    fn tag(&self) -> String {
        format!("\"{}\"", self.hash)
    }
}

/// Answers with it.
pub(crate) async fn serve(blobs: &BlobStore, served: &Served<'_>, headers: &HeaderMap) -> Result<Response, ApiError> {
    let tag = served.tag();
    let known = headers.get(header::IF_NONE_MATCH).is_some_and(|value| value.as_bytes() == tag.as_bytes());
    if known {
        return Ok(with_headers(StatusCode::NOT_MODIFIED.into_response(), served, &tag));
    }
    let (store, hash) = (blobs.clone(), served.hash);
    let opened = tokio::task::spawn_blocking(move || store.open_checked(&hash)).await.map_err(ApiError::internal)?;
    let (file, length) = opened.map_err(failed)?;
    Ok(serve_range(served, length, headers, |first, count| stream_of(file, (first, count))))
}

/// Answers with a content of `length` bytes, or with the requested range. `read` gets the first byte and the number of bytes.
pub fn serve_range(
    served: &Served<'_>,
    length: u64,
    headers: &HeaderMap,
    read: impl FnOnce(u64, u64) -> Body,
) -> Response {
    let tag = served.tag();
    // A part of another content than the browser has would not fit.
    let same = headers.get(header::IF_RANGE).is_none_or(|value| value.as_bytes() == tag.as_bytes());
    let range = headers.get(header::RANGE).filter(|_| same).and_then(|value| value.to_str().ok());
    let (status, first, count) = match range.map(|range| part_of(range, length)) {
        None | Some(Part::Whole) => (StatusCode::OK, 0, length),
        Some(Part::Of(first, last)) => (StatusCode::PARTIAL_CONTENT, first, last - first + 1),
        Some(Part::Beyond) => {
            let title = "The requested range is outside the file.";
            let mut response =
                ApiError::new(StatusCode::RANGE_NOT_SATISFIABLE, "range_not_satisfiable", title).into_response();
            put(&mut response, header::CONTENT_RANGE, &format!("bytes */{length}"));
            return response;
        }
    };
    let mut response = (status, read(first, count)).into_response();
    put(&mut response, header::CONTENT_LENGTH, &count.to_string());
    if status == StatusCode::PARTIAL_CONTENT {
        put(&mut response, header::CONTENT_RANGE, &format!("bytes {first}-{}/{length}", first + count - 1));
    }
    with_headers(response, served, &tag)
}

/// The response for a content that cannot be read.
pub(crate) fn failed(error: BlobError) -> ApiError {
    match error {
        BlobError::NotFound(_) | BlobError::Damaged { .. } => {
            let title = "This file's content is currently unavailable on this server.";
            ApiError::new(StatusCode::SERVICE_UNAVAILABLE, "file_not_here", title).with_retry(10)
        }
        other => ApiError::internal(other),
    }
}

fn put(response: &mut Response, name: HeaderName, value: &str) {
    if let Ok(value) = HeaderValue::from_str(value) {
        response.headers_mut().insert(name, value);
    }
}

/// What of a content a `Range` asks for.
#[derive(Debug, PartialEq, Eq)]
enum Part {
    /// All of it: several parts at once, other units and nonsense count as no range (RFC 9110, 14.2).
    Whole,
    /// From one byte to another.
    Of(u64, u64),
    /// Nothing that there is.
    Beyond,
}

fn part_of(range: &str, length: u64) -> Part {
    let asked = range.strip_prefix("bytes=").filter(|rest| !rest.contains(',')).and_then(|rest| rest.split_once('-'));
    let Some((first, last)) = asked.map(|(first, last)| (first.trim(), last.trim())) else { return Part::Whole };
    let number = |text: &str| text.parse::<u64>().ok().filter(|_| text.bytes().all(|byte| byte.is_ascii_digit()));
    match (number(first), number(last)) {
        (Some(first), _) if first >= length => Part::Beyond,
        (Some(first), Some(last)) if last >= first => Part::Of(first, last.min(length - 1)),
        (Some(first), None) if last.is_empty() => Part::Of(first, length - 1),
        (None, Some(0)) if first.is_empty() => Part::Beyond,
        (None, Some(count)) if first.is_empty() && length > 0 => Part::Of(length.saturating_sub(count), length - 1),
        (None, Some(_)) if first.is_empty() => Part::Beyond,
        _ => Part::Whole,
    }
}

/// Answers with a preview: small, so it is read at once.
pub(crate) async fn serve_preview((path, media_type): &Preview, hash: &BlobHash) -> Result<Response, ApiError> {
    let content = tokio::fs::read(path).await.map_err(ApiError::internal)?;
    let served = Served { hash: *hash, name: "preview", media_type, download: false };
    let tag = path.file_name().map(|name| format!("\"{}\"", name.to_string_lossy())).unwrap_or_default();
    Ok(with_headers(content.into_response(), &served, &tag))
}

/// Reads ahead by a few pieces, on threads that may wait for the disk. None of them waits for the reader: a film that is paused stays open for
/// hours.
fn stream_of(file: File, (first, count): (u64, u64)) -> Body {
    let (file, end) = (Arc::new(file), first + count);
    let pieces = (first..end).step_by(limits::FILE_PIECE_BYTES).map(move |at| {
        let file = Arc::clone(&file);
        tokio::task::spawn_blocking(move || {
            let mut piece = vec![0; (end - at).min(limits::FILE_PIECE_BYTES as u64) as usize];
            file.read_exact_at(&mut piece, at).map(|()| Bytes::from(piece))
        })
    });
    let pieces = stream::iter(pieces).buffered(limits::FILE_READ_AHEAD);
    Body::from_stream(pieces.map(|read| read.map_err(io::Error::other).flatten()))
}

fn with_headers(mut response: Response, served: &Served<'_>, tag: &str) -> Response {
    let shown = may_show_inline(served.media_type) && !served.download;
    let kind = match served.media_type {
        // Of which encoding it is, the browser finds out.
        _ if !may_show_inline(served.media_type) => "application/octet-stream",
        media_type => media_type,
    };
    let ascii: String =
        served.name.chars().map(|c| if matches!(c, ' '..='~') && c != '"' && c != '\\' { c } else { '_' }).collect();
    let way = if shown { "inline" } else { "attachment" };
    put(&mut response, header::CONTENT_TYPE, kind);
    put(&mut response, header::CONTENT_DISPOSITION, &disposition(way, &ascii, served.name));
    put(&mut response, header::ACCEPT_RANGES, "bytes");
    put(&mut response, header::ETAG, tag);
    // The address names the content, so it never changes. Proxies must not keep it, and `file_access` says when browsers may.
    put(&mut response, header::CACHE_CONTROL, "private, max-age=31536000, immutable");
    put(
        &mut response,
        header::CONTENT_SECURITY_POLICY,
        "default-src 'none'; style-src 'unsafe-inline'; media-src 'self'; frame-ancestors 'self'",
    );
    put(&mut response, HeaderName::from_static("cross-origin-resource-policy"), "cross-origin");
    response
}

/// How a browser treats an answer, and under which name it saves it: as it is (RFC 8187), and in ASCII for old programs (RFC 6266).
pub fn disposition(way: &str, ascii: &str, name: &str) -> String {
    let mut escaped = String::with_capacity(name.len() * 3);
    for byte in name.bytes() {
        match byte {
            b'a'..=b'z' | b'A'..=b'Z' | b'0'..=b'9' | b'-' | b'.' | b'_' => escaped.push(char::from(byte)),
            _ => escaped.push_str(&format!("%{byte:02X}")),
        }
    }
    format!("{way}; filename=\"{ascii}\"; filename*=UTF-8''{escaped}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ranges_are_read_as_browsers_write_them() {
        for (range, part) in [
            ("bytes=0-", Part::Of(0, 99)),
            ("bytes=10-19", Part::Of(10, 19)),
            ("bytes=90-500", Part::Of(90, 99)),
            ("bytes=-5", Part::Of(95, 99)),
            ("bytes=-500", Part::Of(0, 99)),
            ("bytes=100-", Part::Beyond),
            ("bytes=-0", Part::Beyond),
            ("bytes=20-10", Part::Whole),
            ("bytes=0-1,5-6", Part::Whole),
            ("lines=1-2", Part::Whole),
            ("bytes=+1-2", Part::Whole),
        ] {
            assert_eq!(part_of(range, 100), part, "{range}");
        }
        assert_eq!((part_of("bytes=0-", 0), part_of("bytes=-1", 0)), (Part::Beyond, Part::Beyond));
    }
}
