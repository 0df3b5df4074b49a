//! One row of every kind of the feed, for the tests of stored bytes.

use super::row::{Cursor, Feed, FeedEvent, FeedRow, FeedSettings, Item, Push};
use crate::broker::Broker;
use crate::ids::ChannelId;
use crate::keys::Key;
use crate::rows::Secret;
use crate::samples::Sample;

pub(crate) fn broker() -> Broker {
    Broker {
        url: "tls://mq:4222".into(),
        username: "bj".into(),
        password: Secret::text("pw"),
        ca_pem: "PEM".into(),
        options: None,
    }
}

/// A feed with every field set.
#[must_use]
pub fn feed() -> Feed {
    Feed {
        settings: FeedSettings {
            version: 1,
            on: true,
            private: true,
            keep_days: 7,
            broker: Some(broker()),
            stream: "chat".into(),
        },
        token_hash: vec![7; 16].into(),
        trimmed: 5,
        private_since: 6,
        push: Push { version: 2, cursor: Cursor { index: 300, entry: 11, next: 1 }, error: "refused".into() },
    }
}

pub(crate) fn rows() -> Vec<Sample> {
    let items = vec![Item { channel: 8, seq: 3, stored: true, private: true }];
    vec![
        ("feed", Key::Feed, feed().into()),
        ("feed_row", Key::FeedRow(0, 300), FeedRow { entry: 11, at_ms: 4, items }.into()),
        ("feed_event", Key::FeedEvent(300, 1), FeedEvent { json: "{}".into() }.into()),
        ("feed_original", Key::FeedOriginal(ChannelId(8), 3), FeedEvent { json: "{}".into() }.into()),
    ]
}
