//! Estimates tokens without the model's tokeniser, and corrects the estimate by what the server reports.

use std::collections::HashMap;

use parking_lot::Mutex;

use crate::prompt::Prompt;

/// The share of the room that is planned with.
const MARGIN: f64 = 0.9;
/// In shorter prompts the chat template distorts the count.
const MEANINGFUL_TOKENS_MIN: usize = 64;

/// Typical of current tokenisers: four letters, one digit or mark, or two thirds of a Chinese character per token.
const fn quarters(c: char) -> usize {
    match c {
        'a'..='z' | 'A'..='Z' | ' ' => 1,
        _ if c.is_ascii() => 4,
        _ => 6,
    }
}

pub(crate) fn estimate(text: &str) -> usize {
    text.chars().map(quarters).sum::<usize>().div_ceil(4)
}

fn fitting_bytes(chars: impl Iterator<Item = char>, tokens: usize) -> usize {
    let take = |left: &mut usize, c: char| {
        *left = left.checked_sub(quarters(c))?;
        Some(c.len_utf8())
    };
    chars.scan(4 * tokens, take).sum()
}

/// A start of the text that takes at most so many tokens. It ends with a line, a sentence or a word if it can.
pub(crate) fn fitting(text: &str, tokens: usize) -> &str {
    let start = &text[..fitting_bytes(text.chars(), tokens)];
    let after = |mark: &&str| Some(start.rfind(mark).filter(|at| *at > start.len() / 2)? + mark.len());
    let end = ["\n", "。", ". ", " "].iter().find_map(after).filter(|_| start.len() < text.len());
    &start[..end.unwrap_or(start.len())]
}

/// An end of the text that takes at most so many tokens. It starts with a word if it can: half a number would mislead.
pub(crate) fn fitting_end(text: &str, tokens: usize) -> &str {
    let end = &text[text.len() - fitting_bytes(text.chars().rev(), tokens)..];
    end.split_once([' ', '\n', '。', '，']).filter(|_| end.len() < text.len()).map_or(end, |(_, rest)| rest)
}

/// Ollama cuts a prompt to its context without an error. That shows as fewer tokens than any tokeniser needs, or as exactly a usual
/// context size. A prompt that happens to have that size is only sent again shorter.
pub(super) fn looks_truncated(prompt: &Prompt, reported: u32, counts_last_turn: bool) -> bool {
    let eighths = |c: char| if c.is_ascii() { 1 } else { 3 };
    let counted = prompt.turns.iter().rev().take(if counts_last_turn { 1 } else { usize::MAX });
    let letters = counted.flat_map(|turn| turn.content.chars()).filter(|c| c.is_alphanumeric());
    let (least, reported) = (letters.map(eighths).sum::<usize>() / 8, reported as usize);
    let is_context_size = reported >= 512 && reported.is_power_of_two() && prompt.tokens() > reported;
    reported > 0 && least > MEANINGFUL_TOKENS_MIN && reported < least || is_context_size
}

/// Real tokens per estimated token, by model.
#[derive(Default)]
pub(crate) struct Calibration(Mutex<HashMap<String, f64>>);

impl Calibration {
    /// The estimated tokens that fit into `room` real ones.
    pub(crate) fn budget(&self, model: &str, room: usize) -> usize {
        (room as f64 * MARGIN / self.0.lock().get(model).unwrap_or(&1.0)) as usize
    }

    pub(crate) fn learn(&self, model: &str, estimated: usize, reported: u32) {
        if estimated > MEANINGFUL_TOKENS_MIN && reported > 0 {
            let mut ratios = self.0.lock();
            let ratio = ratios.entry(model.to_owned()).or_insert(1.0);
            *ratio = ratio.midpoint(f64::from(reported) / estimated as f64).clamp(0.9, 3.0);
        }
    }
}
