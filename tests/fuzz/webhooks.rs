//! Webhook forms: any body gives a text that fits into a message, or none.

use crate::limits;
use crate::incoming_webhooks::{self, Language};

pub(crate) fn run(body: &[u8]) {
    incoming_webhooks::manners_of(body);
    for content_type in ["application/json", "application/x-www-form-urlencoded"] {
        let text = incoming_webhooks::read(content_type, body, Language::Chinese).text;
        assert!(text.is_none_or(|text| !text.trim().is_empty() && text.len() <= limits::MESSAGE_BYTES_MAX));
    }
}
