//! Turns a growing text into at most five parts a second. A slow reader gets fewer and larger parts, so nothing piles up.

use holdfast_core::assistants::row::AnswerEnd;
use holdfast_services::realtime::{AnswerPart, AnswerState};
use serde::Serialize;
use tokio::sync::watch;
use tokio::time::{Instant, sleep_until, timeout};
use utoipa::ToSchema;

use crate::citations::Citation;
use crate::limits::{KEEP_ALIVE, PART_INTERVAL, PARTS_PER_REPEAT};
use crate::summary::SummaryCoverage;

/// One line of a streamed response.
#[derive(Clone, Default, Serialize, ToSchema)]
pub(crate) struct AiLine {
    pub(crate) state: AnswerState,
    /// `text` replaces everything from this UTF-16 offset on.
    pub(crate) offset: usize,
    /// Plain text; in the last line, the whole checked Markdown.
    pub(crate) text: String,
    /// While a long input is read in pieces: how much of it has been read.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) read_percent: Option<u8>,
    /// Only in the last line.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) result: Option<AiResult>,
}

/// How a streamed response ended.
#[derive(Clone, Serialize, ToSchema)]
pub(crate) struct AiResult {
    pub(crate) end: AnswerEnd,
    /// Why it failed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) code: Option<String>,
    /// The same as a sentence in the user's language.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) detail: Option<&'static str>,
    pub(crate) citations: Vec<Citation>,
    /// Only these URLs may be shown as links.
    pub(crate) links: Vec<String>,
    /// What the model did not read, as Markdown sentences in the user's language.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) omissions: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) covered: Option<SummaryCoverage>,
}

pub(crate) struct Parts {
    whole: watch::Receiver<AiLine>,
    sent: String,
    count: u32,
    earliest: Instant,
}

impl Parts {
    pub(crate) fn new(whole: watch::Receiver<AiLine>) -> Self {
        Self { whole, sent: String::new(), count: 0, earliest: Instant::now() }
    }

    /// `None` once the writer is gone.
    pub(crate) async fn next(&mut self) -> Option<AiLine> {
        if self.count == 0 {
            // A part without text would delay the first token of a quick model.
            drop(timeout(PART_INTERVAL, self.whole.wait_for(|line| !line.text.is_empty())).await);
        } else {
            timeout(KEEP_ALIVE, self.whole.changed()).await.unwrap_or(Ok(())).ok()?;
        }
        sleep_until(self.earliest).await;
        let mut line = self.whole.borrow_and_update().clone();
        (self.count, self.earliest) = (self.count + 1, Instant::now() + PART_INTERVAL);
        let sent = std::mem::replace(&mut self.sent, line.text.clone());
        if line.result.is_none() && !self.count.is_multiple_of(PARTS_PER_REPEAT) && line.text.starts_with(&sent) {
            (line.offset, line.text) = (sent.encode_utf16().count(), line.text.split_off(sent.len()));
        }
        Some(line)
    }
}

/// Adds a part to the text so far. One after a gap is ignored.
pub(crate) fn apply(whole: &mut AnswerPart, part: &AnswerPart) {
    if part.offset == 0 {
        *whole = part.clone();
    } else if part.attempt == whole.attempt && part.offset == whole.text.encode_utf16().count() {
        whole.text.push_str(&part.text);
        (whole.state, whole.read_percent) = (part.state, part.read_percent);
    }
}
