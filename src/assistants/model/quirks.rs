//! Learns how a model differs from the usual, with one fixed question before its first use on this node.
//!
//! Reasoning without an opening tag looks like an answer until it ends, so that form must be known before any text is shown.

use std::collections::HashMap;

use holdfast_core::assistants::row::AnswerEnd;
use parking_lot::Mutex;

use super::stream::{Completion, ReasoningForm};
use super::{Client, Progress, errors, tokens};
use crate::failure::Failure;
use crate::limits::PROBE_TOKENS;
use crate::prompt::Prompt;

/// It has more tokens than the question has characters.
const PROBE_SYSTEM: &str = "You are an assistant in a team chat. This is a test of the connection to you, so answer the question in \
    one short sentence, and do not add an explanation.";
const PROBE_QUESTION: &str = "What is 2 plus 3?";

#[derive(Clone, Copy, Default)]
pub(super) struct Quirks {
    /// The chat template opens the reasoning, as DeepSeek-R1's does.
    pub(super) starts_in_reasoning: bool,
    /// As with Gemma 2.
    pub(super) lacks_system_role: bool,
    /// The reported prompt tokens are those of the last turn, as with RAGFlow.
    pub(super) counts_last_turn: bool,
}

/// By [`Client::identity`].
#[derive(Default)]
pub(crate) struct KnownQuirks(Mutex<HashMap<String, Quirks>>);

impl KnownQuirks {
    pub(crate) fn clear(&self) {
        self.0.lock().clear();
    }
}

impl Client {
    /// Streams an answer, and calls `progress` whenever it has grown.
    pub(crate) async fn complete(
        &self,
        prompt: &Prompt,
        max_tokens: usize,
        progress: Progress<'_>,
    ) -> Result<Completion, Failure> {
        let known = self.quirks.0.lock().get(&self.identity()).copied();
        let mut quirks = match known {
            Some(quirks) => quirks,
            None => self.probe().await?,
        };
        let result = self.stream_adapting(prompt, max_tokens, &mut quirks, progress).await;
        let may_be_replaced = match &result {
            Ok(completion) if completion.reasoning == Some(ReasoningForm::ClosingTag) => {
                quirks.starts_in_reasoning = true;
                false
            }
            Ok(completion) => quirks.starts_in_reasoning && !completion.text().is_empty(),
            Err(failure) => matches!(&*failure.code, "model_unreachable" | "model_loading" | "model_broken"),
        };
        if may_be_replaced {
            self.quirks.0.lock().remove(&self.identity());
        } else if let Some(known) = self.quirks.0.lock().get_mut(&self.identity()) {
            known.starts_in_reasoning |= quirks.starts_in_reasoning;
            known.lacks_system_role |= quirks.lacks_system_role;
        }
        let completion = result?;
        if tokens::looks_truncated(prompt, completion.prompt_tokens, quirks.counts_last_turn) {
            let cause = format!("It read {} tokens.", completion.prompt_tokens);
            return Err(Failure::new("model_truncated").because(&cause));
        }
        Ok(completion)
    }

    async fn probe(&self) -> Result<Quirks, Failure> {
        let (prompt, mut quirks) = (Prompt::plain(PROBE_SYSTEM, PROBE_QUESTION), Quirks::default());
        let (mut client, mut extra) = (self.clone(), self.extra());
        // The probe has to see the natural end of an answer.
        extra.remove("ignore_eos");
        client.server.extra = serde_json::Value::Object(extra).to_string();
        let max_tokens = PROBE_TOKENS.min(self.server.context_tokens as usize / 2);
        let completion = client.stream_adapting(&prompt, max_tokens, &mut quirks, &mut |_| {}).await?;
        quirks.starts_in_reasoning = match completion.reasoning {
            Some(form) => form == ReasoningForm::ClosingTag,
            None => completion.end == Some(AnswerEnd::Cut),
        };
        quirks.counts_last_turn = (1..=PROBE_QUESTION.len()).contains(&(completion.prompt_tokens as usize));
        self.quirks.0.lock().insert(self.identity(), quirks);
        Ok(quirks)
    }

    /// Repeats the request without a system turn if the model refuses that.
    async fn stream_adapting(
        &self,
        prompt: &Prompt,
        max_tokens: usize,
        quirks: &mut Quirks,
        progress: Progress<'_>,
    ) -> Result<Completion, Failure> {
        loop {
            match self.stream(prompt, max_tokens, *quirks, progress).await {
                Err(failure) if !quirks.lacks_system_role && errors::refuses_system_role(&failure) => {
                    quirks.lacks_system_role = true;
                }
                result => return result,
            }
        }
    }
}
