//! Webhook forms: any body gives a text that fits into a message, or none.

use crate::limits;
use crate::posted::{self, Language};

pub(crate) fn run(body: &[u8]) {
    posted::manners_of(body);
    for content_type in ["application/json", "application/x-www-form-urlencoded"] {
        let text = posted::read(content_type, body, Language::Chinese).text;
        assert!(text.is_none_or(|text| !text.trim().is_empty() && text.len() <= limits::MESSAGE_BYTES_MAX));
    }
}
