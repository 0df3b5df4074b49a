//! Pages of lists: an opaque cursor, a bounded page.

use std::ops::{ControlFlow, RangeInclusive};

use axum::http::header::CONTENT_TYPE;
use axum::response::{IntoResponse as _, Response};
use holdfast_core::keys::Key;
use holdfast_core::rows::TypedRow;
use holdfast_core::view::{Direction, ViewError, ViewExt};
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::ApiError;
use crate::limits;

/// Which page of a list.
#[derive(Debug, Default, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct PageParams {
    /// How many items, 1 to 200; 50 if absent.
    pub limit: Option<usize>,
    /// Where the page before ended: its `next_cursor`.
    pub cursor: Option<String>,
}

/// One page of a list.
#[derive(Debug, Serialize, ToSchema)]
pub struct Page<T> {
    /// The items.
    pub items: Vec<T>,
    /// Where the next page begins; null at the end.
    pub next_cursor: Option<String>,
}

/// A whole list.
#[derive(Debug, Serialize, ToSchema)]
pub struct List<T> {
    /// The items.
    pub items: Vec<T>,
}

/// Responds with a page of messages or another long value. `axum::Json` writes through `BufMut`, which is slower than a `Vec`.
pub(crate) fn json(value: &impl Serialize) -> Result<Response, ApiError> {
    let body = serde_json::to_vec(value).map_err(ApiError::internal)?;
    Ok(([(CONTENT_TYPE, "application/json")], body).into_response())
}

/// How many items a page may have.
///
/// # Errors
/// `invalid_query` outside 1 to [`limits::PAGE_ITEMS_MAX`].
pub fn limit(asked: Option<usize>) -> Result<usize, ApiError> {
    match asked {
        None => Ok(limits::PAGE_ITEMS_DEFAULT),
        Some(count) if (1..=limits::PAGE_ITEMS_MAX).contains(&count) => Ok(count),
        Some(_) => Err(ApiError::invalid_query(format!("limit must be 1 to {}", limits::PAGE_ITEMS_MAX))),
    }
}

/// The id after which a page begins; 0 for the first page.
///
/// # Errors
/// `invalid_query` when the cursor is not one of ours.
pub fn cursor(text: Option<&str>) -> Result<u64, ApiError> {
    text.map_or(Ok(0), |text| {
        text.parse().map_err(|_| ApiError::invalid_query("cursor is not one that this server gave".to_owned()))
    })
}

/// The id before which a page of a list begins that has the latest first; above all ids for the first page.
///
/// # Errors
/// `invalid_query` when the cursor is not one of ours.
pub(crate) fn cursor_down(text: Option<&str>) -> Result<u64, ApiError> {
    if text.is_none() { Ok(u64::MAX) } else { cursor(text) }
}

/// Collects a page from chunks of rows, filtering, and stops after a bounded number of rows even when few match.
pub struct Collector<T> {
    items: Vec<T>,
    limit: usize,
    seen: usize,
}

impl<T> Collector<T> {
    /// An empty page of at most `limit` items.
    pub const fn new(limit: usize) -> Self {
        Self { items: Vec::new(), limit, seen: 0 }
    }

    /// Looks at one row. Returns false when the page is full or enough was looked at.
    pub fn offer(&mut self, item: Option<T>) -> bool {
        self.seen += 1;
        self.items.extend(item);
        self.items.len() < self.limit && self.seen < limits::PAGE_ROWS_SCANNED_MAX
    }

    /// The page; `last` is the key where looking stopped, `None` when the list ended.
    pub fn page(self, last: Option<u64>) -> Page<T> {
        Page { items: self.items, next_cursor: last.map(|id| id.to_string()) }
    }
}

/// What a look at a row gives: an item or none, and whether looking goes on.
pub(crate) type Looked<T> = Result<ControlFlow<Option<T>, Option<T>>, ViewError>;

/// A page of what `look` makes of rows that are numbered by id, in their order. `keys` gives the range of those from an id on.
pub fn walk<R: TypedRow, T>(
    view: &impl ViewExt,
    keys: impl Fn(u64) -> RangeInclusive<Key>,
    (mut after, mut collector): (u64, Collector<T>),
    mut look: impl FnMut(u64, &R) -> Looked<T>,
) -> Result<Page<T>, ViewError> {
    loop {
        // Chunks grow while few rows match.
        let chunk = (collector.limit + collector.seen + 1).min(limits::PAGE_CHUNK_ROWS);
        let rows = view.rows::<R>(keys(after.saturating_add(1)), Direction::Up, chunk)?;
        let more = rows.len() == chunk;
        for (key, row) in rows {
            after = id_of(&key);
            let goes_on = match look(after, &row)? {
                ControlFlow::Continue(item) => collector.offer(item),
                ControlFlow::Break(item) => {
                    collector.offer(item);
                    false
                }
            };
            if !goes_on {
                return Ok(collector.page(Some(after)));
            }
        }
        if !more {
            return Ok(collector.page(None));
        }
    }
}

/// The number by which a row stands among its like.
const fn id_of(key: &Key) -> u64 {
    match key {
        Key::User(id) | Key::Member(_, id) | Key::Reactor(_, id) => id.0,
        Key::Channel(id) => id.0,
        Key::Webhook(id) => id.0,
        Key::ThreadAt(_, seq) => *seq,
        _ => 0,
    }
}
