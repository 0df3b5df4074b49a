//! The keys of a message's `data` that clients show as a call or a poll.

use serde_json::Value;

use crate::chat::polls::Poll;
use crate::voice_calls::CallRecord;

/// The reserved keys in `data` that the server does not read as a call or a poll, so that its rules do not apply to them.
#[must_use]
pub fn imitations(data: &str, parsed: &Value) -> Vec<&'static str> {
    let is_call: fn(&str) -> bool = |data| CallRecord::from_data(data).is_some();
    let keys = [("holdfast.call", is_call), ("holdfast.poll", |data| Poll::from_data(data).is_some())];
    keys.into_iter().filter(|(key, is_real)| parsed.get(key).is_some() && !is_real(data)).map(|(key, _)| key).collect()
}

/// `data` as clients get it. An older version may have stored imitations, which are left out.
pub(super) fn shown(data: &str) -> Option<Box<Value>> {
    let mut parsed: Box<Value> = serde_json::from_str(data).ok()?;
    for key in imitations(data, &parsed) {
        parsed.as_object_mut()?.remove(key);
    }
    Some(parsed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stored_imitation_is_not_shown() {
        let call = r#""holdfast.call":{"joined":["1"],"declined":[],"ended":true}"#;
        let poll = r#""holdfast.poll":{"kind":"single","options":["a","b"]}"#;
        let keys = |data: String| Vec::from_iter(shown(&data).unwrap().as_object().unwrap().keys().cloned());
        assert_eq!(keys(format!("{{{call}}}")), ["holdfast.call"]);
        assert_eq!(keys(format!("{{{poll}}}")), ["holdfast.poll"]);
        assert_eq!(keys(format!(r#"{{"a":1,{call},{poll}}}"#)), ["a"]);
        assert!(keys(r#"{"holdfast.call":{"joined":["1"],"declined":[]}}"#.to_owned()).is_empty());
    }
}
