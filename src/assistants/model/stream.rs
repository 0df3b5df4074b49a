//! Reads a streamed completion, and separates the answer from the reasoning. Pieces may end anywhere, also within a character or a tag.

use holdfast_core::assistants::row::AnswerEnd;
use serde::Serialize;
use serde_json::Value;
use utoipa::ToSchema;

use super::errors;
use crate::failure::Failure;
use crate::limits::STREAM_BYTES_MAX;
use crate::sanitise::markdown::Markdown;

const OPEN: &str = "<think>";
const CLOSE: &str = "</think>";
/// The tags around reasoning at the start of an answer.
const TAGS: [(&str, &str); 7] = [
    (OPEN, CLOSE),
    ("<thinking>", "</thinking>"),
    ("<thought>", "</thought>"),
    ("<seed:think>", "</seed:think>"),
    ("[THINK]", "[/THINK]"),
    ("◁think▷", "◁/think▷"),
    ("<|channel|>analysis", "<|channel|>final<|message|>"),
];

/// How a server sends a model's reasoning.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum ReasoningForm {
    Field,
    Tags,
    /// The chat template has the opening tag.
    ClosingTag,
}

#[derive(Default)]
pub(crate) struct Completion {
    line: Vec<u8>,
    /// The content after the reasoning, or the reasoning while that lasts.
    content: String,
    /// The content is reasoning until a closing tag.
    starts_in_reasoning: bool,
    /// The answer is about the tags, so later ones are text too.
    quotes_tags: bool,
    has_events: bool,
    /// What is not an event: an error with status 200, or a web page.
    other_lines: String,
    pub(crate) reasoning: Option<ReasoningForm>,
    /// Deltas with content or reasoning.
    pub(crate) pieces: u32,
    pub(crate) end: Option<AnswerEnd>,
    pub(crate) is_done: bool,
    /// 0: not reported.
    pub(crate) prompt_tokens: u32,
    reported_tokens: Option<u32>,
}

impl Completion {
    pub(crate) fn new(starts_in_reasoning: bool) -> Self {
        Self { starts_in_reasoning, ..Self::default() }
    }

    pub(crate) fn feed(&mut self, bytes: &[u8]) -> Result<(), Failure> {
        for part in bytes.split_inclusive(|byte| *byte == b'\n') {
            self.line.extend_from_slice(part);
            if self.line.len() > STREAM_BYTES_MAX {
                return Err(Failure::new("model_protocol"));
            }
            if part.ends_with(b"\n") && !self.is_done {
                let line = std::mem::take(&mut self.line);
                self.read_line(String::from_utf8_lossy(&line).trim())?;
            }
        }
        Ok(())
    }

    fn read_line(&mut self, line: &str) -> Result<(), Failure> {
        let Some(data) = line.strip_prefix("data:").map(str::trim) else {
            if !line.starts_with(':') && self.other_lines.len() < STREAM_BYTES_MAX {
                self.other_lines.push_str(line);
            }
            return Ok(());
        };
        (self.has_events, self.is_done) = (true, data == "[DONE]");
        if self.is_done || data.is_empty() {
            return Ok(());
        }
        let event: Value = serde_json::from_str(data).map_err(|_| Failure::new("model_protocol"))?;
        if !event["error"].is_null() || event["object"] == "error" {
            return Err(errors::classify(200, &event));
        }
        let count = |name: &str| event["usage"][name].as_u64().and_then(|tokens| u32::try_from(tokens).ok());
        self.prompt_tokens = count("prompt_tokens").unwrap_or(self.prompt_tokens);
        self.reported_tokens = count("completion_tokens").or(self.reported_tokens);
        let choice = &event["choices"][0];
        let delta = |name: &str| choice["delta"][name].as_str().filter(|text| !text.is_empty());
        if delta("reasoning_content").or(delta("reasoning")).is_some() {
            (self.reasoning, self.pieces) = (Some(ReasoningForm::Field), self.pieces + 1);
        }
        delta("content").inspect(|text| self.push(text));
        match choice["finish_reason"].as_str() {
            None | Some("") => {}
            Some("length" | "content_filter") => self.end = Some(AnswerEnd::Cut),
            Some("abort" | "error") => return Err(Failure::new("model_broken")),
            Some(_) => self.end = Some(AnswerEnd::Done),
        }
        Ok(())
    }

    fn push(&mut self, text: &str) {
        let mut from = self.content.floor_char_boundary(self.content.len().saturating_sub(self.closing_tag().len()));
        self.pieces += 1;
        self.content.push_str(text);
        while !self.quotes_tags
            && let Some(at) = self.content[from..].find(self.closing_tag()).map(|at| from + at)
        {
            self.quotes_tags = !self.ends_reasoning(at);
            if !self.quotes_tags {
                let form = if self.is_in_tags() { ReasoningForm::Tags } else { ReasoningForm::ClosingTag };
                self.reasoning.get_or_insert(form);
                self.content.drain(..at + self.closing_tag().len());
                from = 0;
            }
        }
        if self.is_in_tags() {
            self.reasoning = Some(ReasoningForm::Tags);
        }
        if self.content.len() > STREAM_BYTES_MAX {
            self.cut();
        }
    }

    /// Whether the closing tag at this byte ends reasoning. An unexpected one does, unless it is in code or within a sentence.
    fn ends_reasoning(&self, at: usize) -> bool {
        let before = &self.content[..at];
        let is_quoted = || {
            before.contains(OPEN)
                || before.ends_with([' ', '`', '"', '\'', '“'])
                || Markdown::parse(&format!("{before}x`")).is_code(at)
        };
        self.is_in_tags()
            || before.trim().is_empty()
            || self.reasoning.is_none() && (self.starts_in_reasoning || !is_quoted())
    }

    /// A text that ends by itself without the expected closing tag was the answer.
    fn awaits_closing_tag(&self) -> bool {
        self.starts_in_reasoning && self.reasoning.is_none() && self.end != Some(AnswerEnd::Done)
    }

    fn open_tags(&self) -> Option<(&'static str, &'static str)> {
        let content = self.content.trim_start();
        TAGS.into_iter().find(|(open, _)| content.starts_with(open))
    }

    fn closing_tag(&self) -> &'static str {
        self.open_tags().map_or(CLOSE, |(_, close)| close)
    }

    fn is_in_tags(&self) -> bool {
        self.open_tags().is_some()
    }

    pub(super) fn cut(&mut self) {
        (self.end, self.is_done) = (Some(AnswerEnd::Cut), true);
    }

    /// The stream has ended. Without a finish reason that is a failure.
    pub(crate) fn finish(&mut self) -> Result<(), Failure> {
        // An unfinished last line is part of the break.
        drop(self.feed(b"\n"));
        if self.has_events || self.other_lines.is_empty() {
            return self.end.map(drop).ok_or_else(|| Failure::new("model_broken"));
        }
        let body = serde_json::from_str(&self.other_lines).unwrap_or_default();
        Err(errors::message(&body).map_or_else(|| Failure::new("model_protocol"), |_| errors::classify(200, &body)))
    }

    /// The answer so far, without reasoning or the start of a tag.
    pub(crate) fn text(&self) -> &str {
        let text = match self.reasoning {
            _ if self.is_in_tags() || self.awaits_closing_tag() => "",
            _ if self.end.is_none() && TAGS.iter().any(|(open, _)| open.starts_with(self.content.trim_start())) => "",
            Some(_) => self.content.trim_start_matches(['\r', '\n']),
            None => &self.content,
        };
        let starts_tag =
            |at: &usize| self.end.is_none() && [OPEN, CLOSE].iter().any(|tag| tag.starts_with(&text[*at..]));
        let text = &text[..text.rfind('<').filter(starts_tag).unwrap_or(text.len())];
        if text.trim().is_empty() { "" } else { text }
    }

    pub(crate) fn require_text(&self) -> Result<&str, Failure> {
        let code =
            if self.reasoning.is_some() || self.awaits_closing_tag() { "model_reasoning_only" } else { "model_empty" };
        Some(self.text()).filter(|text| !text.is_empty()).ok_or_else(|| Failure::new(code))
    }

    pub(crate) fn completion_tokens(&self) -> u32 {
        self.reported_tokens.unwrap_or(self.pieces)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reasoning_is_dropped_wherever_the_pieces_end() {
        for (content, form) in
            [("<think>嗯</think>\n你好 <", ReasoningForm::Tags), ("嗯</think>你好 <", ReasoningForm::ClosingTag)]
        {
            let event =
                |c: char| format!("data: {}\r\n\r\n", serde_json::json!({"choices": [{"delta": {"content": c}}]}));
            let stream =
                content.chars().map(event).collect::<String>() + r#"data:{"choices":[{"finish_reason":"stop"}]}"#;
            let mut completion = Completion::default();
            for byte in stream.bytes() {
                completion.feed(&[byte]).unwrap();
                assert!(!completion.text().contains('<'));
            }
            completion.finish().unwrap();
            assert_eq!((completion.text(), completion.reasoning), ("你好 <", Some(form)));
        }
    }
}
