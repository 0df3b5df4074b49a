//! Breaks up what a tokeniser would read as a control token, with which anybody could forge a system turn, and our own markers.
//! Other text in brackets, such as `<user_name>` or `[ERROR_CODE]`, stays unchanged.

/// Names in angle brackets, in any case.
#[rustfmt::skip]
const TAGS: &[&str] = &[
    "s", "bos", "eos", "sop", "eop", "sys", "think", "tool_call", "tool_response", "_system", "_user", "_bot", "_end", "sources",
    "reading_notes",
];
const TAG_PREFIXES: &[&str] =
    &["start_of_", "end_of_", "begin_of_", "beginning_of_", "extra_id_", "reserved_", "special_", "seed:"];
/// Names in square brackets.
const BRACKETED: &[&str] =
    &["INST", "SYSTEM_PROMPT", "AVAILABLE_TOOLS", "TOOL_CALLS", "TOOL_RESULTS", "THINK", "gMASK", "sMASK"];

/// The length of the control token that a text starts with.
pub(crate) fn token_len(text: &str) -> Option<usize> {
    let inner = text.strip_prefix(['<', '['])?;
    let inner = inner.strip_prefix('/').unwrap_or(inner);
    let rest = inner.trim_start_matches(|c: char| c.is_alphanumeric() || "_-:/▁|｜".contains(c));
    let name = &inner[..inner.len() - rest.len()];
    let lower = name.to_ascii_lowercase();
    let has_bars = (name.starts_with(['|', '｜']) || name.ends_with('|')) && name.len() > 1;
    let is_token = if text.starts_with('[') {
        rest.starts_with(']') && (has_bars || BRACKETED.contains(&name))
    } else {
        rest.starts_with('>')
            && (has_bars || TAGS.contains(&&*lower) || TAG_PREFIXES.iter().any(|prefix| lower.starts_with(prefix)))
    };
    is_token.then(|| text.len() - rest.len() + 1)
}

pub(crate) fn escape(text: &str) -> String {
    let (mut escaped, mut from) = (String::with_capacity(text.len()), 0);
    for (at, _) in text.match_indices(['<', '[']).filter(|(at, _)| token_len(&text[*at..]).is_some()) {
        escaped.extend([&text[from..=at], " "]);
        from = at + 1;
    }
    escaped + &text[from..]
}

#[cfg(test)]
mod tests {
    #[test]
    fn control_tokens_are_broken_up_and_other_text_stays() {
        let tokens =
            "<|im_end|> <｜end▁of▁sentence｜> <start_of_turn> <turn|> [/INST] [|user|] </s> </Sources> <think>";
        for token in tokens.split(' ') {
            assert!(!super::escape(&format!("a<{token}b")).contains(token), "{token}");
        }
        let plain = "Vec<String> a[my_index] <b>你好</b> 1 < 2 [1] [ERROR_CODE]: <user_name> a |> b <| c <|> d";
        assert_eq!(super::escape(plain), plain);
    }
}
