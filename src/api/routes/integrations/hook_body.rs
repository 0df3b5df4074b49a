//! The body of a post to a webhook, read in steps: each step is allowed by what the bytes before it show.

use axum::body::Body;
use bytes::Bytes;
use holdfast_core::ids::UserId;
use http_body_util::BodyExt as _;
use parking_lot::Mutex;

use crate::limits;

/// A body while it arrives.
pub(super) struct PostBody {
    rest: Body,
    bytes: Vec<u8>,
    is_complete: bool,
    is_broken: bool,
}

impl PostBody {
    pub(super) const fn new(body: Body) -> Self {
        Self { rest: body, bytes: Vec::new(), is_complete: false, is_broken: false }
    }

    /// Reads on until the end, or until there are more than `bytes_max` bytes. Returns whether the body is complete.
    pub(super) async fn read_to(&mut self, bytes_max: usize) -> bool {
        while self.bytes.len() <= bytes_max
            && let Some(chunk) = self.next_chunk().await
        {
            self.bytes.extend_from_slice(&chunk);
        }
        self.is_complete
    }

    /// The same without keeping anything.
    pub(super) async fn discard(mut self, bytes_max: usize) -> bool {
        let mut bytes = self.take().len();
        while bytes <= bytes_max
            && let Some(chunk) = self.next_chunk().await
        {
            bytes += chunk.len();
        }
        self.is_complete
    }

    async fn next_chunk(&mut self) -> Option<Bytes> {
        if self.is_complete || self.is_broken {
            return None;
        }
        let frame = self.rest.frame().await;
        (self.is_complete, self.is_broken) = (frame.is_none(), matches!(frame, Some(Err(_))));
        Some(frame?.ok()?.into_data().unwrap_or_default())
    }

    pub(super) const fn is_complete(&self) -> bool {
        self.is_complete
    }

    pub(super) const fn bytes_read(&self) -> usize {
        self.bytes.len()
    }

    /// The bytes that are searched for the kind of a post.
    pub(super) fn start(&self) -> &[u8] {
        self.bytes.get(..limits::WEBHOOK_SNIFF_BYTES_MAX).unwrap_or(&self.bytes)
    }

    /// What was read.
    pub(super) fn take(&mut self) -> Bytes {
        std::mem::take(&mut self.bytes).into()
    }
}

/// The webhooks that have a [`LargePost`].
static LARGE_POSTS: Mutex<Vec<UserId>> = Mutex::new(Vec::new());

/// The permission to hold a body above [`limits::WEBHOOK_BODY_BYTES_MAX`] in memory, until it is dropped.
pub(super) struct LargePost(UserId);

impl LargePost {
    /// `None`: this webhook has one already, or too many others do.
    pub(super) fn admit(webhook: UserId) -> Option<Self> {
        let mut webhooks = LARGE_POSTS.lock();
        (webhooks.len() < limits::ALERT_LARGE_POSTS_MAX && !webhooks.contains(&webhook)).then(|| {
            webhooks.push(webhook);
            Self(webhook)
        })
    }
}

impl Drop for LargePost {
    fn drop(&mut self) {
        LARGE_POSTS.lock().retain(|webhook| *webhook != self.0);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_webhook_cannot_take_all_places_for_large_posts() {
        let first = LargePost::admit(UserId(1)).unwrap();
        assert!(LargePost::admit(UserId(1)).is_none());
        let _second = LargePost::admit(UserId(2)).unwrap();
        assert!(LargePost::admit(UserId(3)).is_none());
        drop(first);
        assert!(LargePost::admit(UserId(3)).is_some());
    }
}
