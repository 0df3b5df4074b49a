//! The results of tests and drills.

use holdfast_brokers::Problem;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// How a check has ended.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum CheckResult {
    Pass,
    Warn,
    Fail,
}

/// One thing that was checked.
#[derive(Clone, PartialEq, Serialize, Deserialize, ToSchema)]
#[schema(as = CheckOutcome)]
pub(crate) struct Check {
    /// A stable code.
    pub(crate) code: String,
    /// The result.
    pub(crate) result: CheckResult,
    /// What was found and what to do, in English.
    pub(crate) detail: String,
    /// How many things are affected.
    pub(crate) count: usize,
    /// The names or codes of the first 20.
    pub(crate) items: Vec<String>,
}

/// The result of a test.
#[derive(Serialize, ToSchema)]
pub(crate) struct Checks {
    /// The verdict, then any warnings.
    pub(crate) items: Vec<Check>,
}

impl Check {
    pub(crate) fn new(code: &str, result: CheckResult, detail: &str) -> Self {
        Self { code: code.to_owned(), result, detail: sentence(detail), count: 0, items: Vec::new() }
    }

    pub(crate) fn about(self, items: impl IntoIterator<Item = impl Into<String>>) -> Self {
        let mut items: Vec<String> = items.into_iter().map(Into::into).collect();
        let count = items.len();
        items.truncate(crate::limits::CHECK_ITEMS_MAX);
        Self { count, items, ..self }
    }
}

impl Checks {
    pub(crate) fn of_broker(tested: Result<Vec<Problem>, Problem>) -> Self {
        let (verdict, warnings) = match tested {
            Ok(warnings) => (Check::new("broker_ok", CheckResult::Pass, "The broker can be used"), warnings),
            Err(error) => (Check::new(error.code, CheckResult::Fail, &error.detail), Vec::new()),
        };
        let warnings = warnings.iter().map(|warning| Check::new(warning.code, CheckResult::Warn, &warning.detail));
        Self { items: [verdict].into_iter().chain(warnings).collect() }
    }
}

/// Words that were written as a part of a line, as a sentence of their own.
pub(crate) fn sentence(text: &str) -> String {
    let text = text.trim().trim_end_matches('.');
    if text.split(' ').next().is_some_and(|word| word.contains("://")) {
        return format!("{text}.");
    }
    let mut letters = text.chars();
    let first = letters.next().into_iter().flat_map(char::to_uppercase);
    first.chain(letters).chain(std::iter::once('.')).collect()
}
