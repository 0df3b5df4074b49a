//! Keeps the addresses that a model wrote inert in notifications. Mail programs and phones link them even in code, and without a scheme.

use holdfast_core::assistants::row::AutomaticKind;
use holdfast_core::chat::extras;
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::{View, ViewError, ViewExt as _};

/// `line` is the text of the message at `place`. It stays unchanged unless that is an AI answer, or forwards one.
pub(super) fn defang(view: &dyn View, place: (ChannelId, u64), line: String) -> Result<String, ViewError> {
    let Some(extras) = extras::of_message(view, place)? else { return Ok(line) };
    if let Some(mark) = extras.automatic.as_ref().filter(|mark| mark.kind() == AutomaticKind::Ai) {
        return Ok(defang_except(&line, &mark.links));
    }
    let transcript = view.row::<rows::Transcript>(Key::Transcript(place.0, place.1))?;
    let has_answer = transcript.is_some_and(|row| row.entries.iter().any(|entry| entry.ai));
    Ok(if has_answer { defang_except(&line, &[]) } else { line })
}

fn defang_except(line: &str, links: &[String]) -> String {
    let mut text = String::new();
    for word in line.split_inclusive([' ', '，', '。', '：']) {
        if links.iter().any(|link| link == word.trim_end_matches([' ', '，', '。', '：', '.', ','])) {
            text.push_str(word);
            continue;
        }
        let is_numeric_host = word.contains('/') && word.matches('.').count() >= 3;
        for (index, label) in word.replace("://", "[://]").split('.').enumerate() {
            let is_domain = label.bytes().take_while(u8::is_ascii_alphabetic).count() >= 2;
            if index > 0 {
                text.push_str(if is_domain || is_numeric_host { "[.]" } else { "." });
            }
            text.push_str(label);
        }
    }
    text
}
