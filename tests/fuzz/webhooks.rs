//! Webhook forms: any body gives a text that fits into a message, or none.

use crate::limits;
use crate::incoming_webhooks::{self, Language};

pub(crate) fn run(body: &[u8]) {
    incoming_webhooks::manners_of(body);
    for content_type in ["application/json", "application/x-www-form-urlencoded", "multipart/form-data; boundary=b"] {
        let mut posted = incoming_webhooks::read(content_type, body, Language::Chinese);
        posted.note_other_channel("alerts", Language::Chinese);
        assert!(posted.text.iter().chain(&posted.more).all(|text| !text.trim().is_empty() && text.len() <= limits::MESSAGE_BYTES_MAX));
    }
}
