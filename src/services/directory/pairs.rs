//! Reads a file of pairs: a spreadsheet or text table with a column for the directory's people and one for their accounts.

use axum::http::StatusCode;
use holdfast_base::input::table::{self, Row};
use holdfast_core::refusal::{Refusal, RefusalCode};
use holdfast_core::text::search_form;
use serde::Serialize;
use utoipa::ToSchema;

use crate::actions::ApiError;
use crate::limits::DIRECTORY_PAIRS_MAX;

const PERSON: &str = "person subject directory directoryuser directoryname directoryusername 人员 目录用户 目录用户名 目录服务中的用户名";
const EMAIL: &str = "email emailaddress mail 邮箱 电子邮箱 邮箱地址";
const ACCOUNT: &str = "account holdfast holdfastaccount holdfastusername 账号 帐号 现有账号 现有账号的用户名";
/// In the column of accounts: the person gets a new one. No username has brackets.
const NEW: [&str; 2] = ["(new)", "(新建)"];

/// A person, and the account to link.
pub struct Pair {
    /// Its line in a file; 0 if it is from none.
    pub line: u32,
    /// A name in the directory, the subject at a provider, or an email address.
    pub person: String,
    /// `person` is an email address.
    pub is_email: bool,
    /// The account's username; empty for a new account.
    pub account: String,
}

/// Why a file or one of its rows cannot be used.
#[derive(Serialize, ToSchema)]
pub struct PairProblem {
    /// The line; 0: the whole file.
    pub line: u32,
    /// A code of the import of users that begins with `file_`, or `headings_missing`, `no_pairs`, `too_many_pairs`, `other_sheet`, `row_hidden`, `cell_missing`,
    /// `address_as_subject`, `person_not_found`, `person_twice`, `person_linked`, `user_not_found`, `account_twice`, `account_linked` or `account_not_linkable`.
    pub code: &'static str,
    /// What stands there.
    pub value: String,
}

impl PairProblem {
    pub(super) fn new(line: u32, code: &'static str, value: &str) -> Self {
        Self { line, code, value: value.chars().take(200).collect() }
    }

    /// The problem of a pair that is from no file.
    #[must_use]
    pub fn error(&self) -> ApiError {
        match self.code {
            "user_not_found" => Refusal::from(RefusalCode::UserNotFound).into(),
            "person_not_found" => ApiError::new(
                StatusCode::NOT_FOUND,
                "person_not_found",
                "No directory user has this name, or several do.",
            ),
            _ => ApiError::invalid_body(format!("{} is in two pairs", self.value)),
        }
    }
}

/// The columns of a header row: that of the people, whether it has email addresses, and that of the accounts.
fn columns(row: &Row) -> Option<(usize, bool, usize)> {
    let find = |names: &str| {
        row.cells.iter().position(|cell| {
            let word: String = search_form(cell).chars().filter(|c| c.is_alphanumeric()).collect();
            names.split(' ').any(|name| name == word)
        })
    };
    let (person, is_email) = find(PERSON).map(|at| (at, false)).or_else(|| Some((find(EMAIL)?, true)))?;
    Some((person, is_email, find(ACCOUNT)?))
}

/// The pairs of a file, and its problems. Nothing may be left out unseen, because whoever is gets a second account.
#[must_use]
pub fn read(bytes: &[u8]) -> (Vec<Pair>, Vec<PairProblem>) {
    let refused = |line, code, value: &str| (Vec::new(), vec![PairProblem::new(line, code, value)]);
    let table = match table::read(bytes, |rows| usize::from(rows.iter().any(|row| columns(row).is_some()))) {
        Ok(table) => table,
        Err(error) => return refused(error.line(), error.code(), ""),
    };
    let Some((header, found)) = table.rows.iter().enumerate().find_map(|(at, row)| Some((at, columns(row)?))) else {
        let first = table.rows.first().cloned().unwrap_or_default();
        return refused(first.line, "headings_missing", &first.cells.join(" | "));
    };
    let ((person_at, is_email, account_at), mut pairs, mut problems) = (found, Vec::new(), Vec::new());
    problems.extend(table.other_sheets.iter().map(|name| PairProblem::new(0, "other_sheet", name)));
    for row in table.rows[header + 1..].iter().filter(|row| columns(row) != Some(found)) {
        let [person, account] = [person_at, account_at]
            .map(|at| holdfast_base::input::half_width(row.cell(at)).trim().trim_start_matches('@').to_owned());
        match (person.is_empty(), account.is_empty()) {
            (true, true) => {}
            _ if table.layout.hides_row(row.line) => problems.push(PairProblem::new(row.line, "row_hidden", &person)),
            (false, false) => {
                let account = if NEW.contains(&&*account.to_lowercase()) { String::new() } else { account };
                pairs.push(Pair { line: row.line, person, is_email, account });
            }
            _ => problems.push(PairProblem::new(row.line, "cell_missing", &(person + &account))),
        }
    }
    match pairs.get(DIRECTORY_PAIRS_MAX) {
        Some(beyond) => refused(beyond.line, "too_many_pairs", &DIRECTORY_PAIRS_MAX.to_string()),
        None if pairs.is_empty() && problems.is_empty() => refused(0, "no_pairs", ""),
        None => (pairs, problems),
    }
}
