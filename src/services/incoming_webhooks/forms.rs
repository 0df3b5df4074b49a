//! The fields of a form: `application/x-www-form-urlencoded`, or `multipart/form-data` (RFC 7578).

use holdfast_base::input::encodings::any_text_of;
use memchr::memmem;

use super::Fields;
use crate::limits::WEBHOOK_FORM_FIELDS_MAX;

/// The fields of a URL-encoded form. `curl -d` calls any text a form, so there are none unless it has a field that Slack's clients
/// send, or begins with the name of a field.
pub(super) fn urlencoded(body: &str) -> Fields {
    let mut fields = Fields::new();
    for (name, value) in url::form_urlencoded::parse(body.as_bytes()).take(WEBHOOK_FORM_FIELDS_MAX) {
        fields.entry(name).or_insert(value.into_owned().into());
    }
    let is_name = |name: &str| name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"_-".contains(&byte));
    let is_form = body.split_once('=').is_some_and(|(first, _)| is_name(first));
    if is_form || fields.contains_key("payload") || fields.contains_key("text") { fields } else { Fields::new() }
}

/// The text fields of a multipart form. Files are left out, except one that is sent as `text` or `payload`.
pub(super) fn multipart(content_type: &str, body: &[u8]) -> Fields {
    let mut fields = Fields::new();
    let Some(boundary) = parameter(content_type, "boundary") else { return fields };
    let delimiter = format!("--{boundary}");
    let starts: Vec<usize> = memmem::find_iter(body, &delimiter)
        .filter(|at| *at == 0 || body[at - 1] == b'\n')
        .take(WEBHOOK_FORM_FIELDS_MAX + 1)
        .collect();
    for part in starts.windows(2).map(|pair| &body[pair[0] + delimiter.len()..pair[1]]) {
        let Some(end) = memmem::find(part, b"\r\n\r\n") else { continue };
        let headers = String::from_utf8_lossy(&part[..end]);
        let disposition = headers.lines().find(|line| line.to_ascii_lowercase().starts_with("content-disposition:"));
        let Some((line, name)) = disposition.and_then(|line| Some((line, parameter(line, "name")?))) else { continue };
        if parameter(line, "filename").is_none() || matches!(name, "text" | "payload") {
            let text = any_text_of(&part[end + 4..]).unwrap_or_default();
            fields.entry(name).or_insert(text.trim_end().into());
        }
    }
    fields
}

/// A parameter of a header, such as `name` of `form-data; name="text"`.
fn parameter<'a>(header: &'a str, name: &str) -> Option<&'a str> {
    let mut all = header.split(';').filter_map(|parameter| parameter.split_once('='));
    all.find(|(found, _)| found.trim().eq_ignore_ascii_case(name)).map(|(_, value)| value.trim().trim_matches('"'))
}
