//! Applies the organisation's sign-in rules to requests: new passwords, failed sign-ins and activity.

use axum::http::StatusCode;
use holdfast_base::clock::now_ms;
use holdfast_core::ids::SessionId;
use holdfast_core::rows::User;
use holdfast_core::security::commands::Action;
use holdfast_core::security::{idle, locks, passwords, rules};
use holdfast_store::node::Node;

use super::ApiError;
use crate::auth::passwords::Passwords;

fn refuse_password(code: &'static str, detail: impl Into<String>) -> ApiError {
    ApiError::new(StatusCode::UNPROCESSABLE_ENTITY, code, "Choose another password.")
        .with_detail(detail)
        .with_field("password")
}

/// Refuses a new password with too few character classes.
pub fn check_complexity(node: &Node, password: &str) -> Result<(), ApiError> {
    let needed = rules::of(node.projection())?.password_classes;
    if passwords::count_classes(password) < needed {
        let detail = format!("the password needs {needed} of these: lower case, upper case, digits, other characters");
        return Err(refuse_password("password_too_simple", detail));
    }
    Ok(())
}

/// Refuses one of the user's last passwords. The caller must have proven the current one, since the result reveals earlier ones.
pub async fn check_history(node: &Node, hasher: &Passwords, user: &User, password: &str) -> Result<(), ApiError> {
    let hashes = passwords::recent_hashes(node.projection(), user)?;
    for hash in hashes {
        if hasher.verify(password.to_owned(), Some(hash)).await?.correct {
            return Err(refuse_password("password_reused", "you have used this password recently"));
        }
    }
    Ok(())
}

/// Counts a wrong password or code. The response does not wait for the log, or its timing would reveal that the account exists.
pub fn count_failure(node: &Node, user: &User) {
    if locks::counts_failure(node.projection(), user, now_ms()).unwrap_or(false) {
        propose_in_background(node, Action::CountFailure(user.id));
    }
}

/// Postpones the idle time-out of a session.
pub fn note_activity(node: &Node, session: SessionId) {
    if idle::is_note_due(node.projection(), session, now_ms()).unwrap_or(false) {
        propose_in_background(node, Action::NoteActivity(session.0));
    }
}

fn propose_in_background(node: &Node, action: Action) {
    let node = node.clone();
    tokio::spawn(async move {
        if let Err(error) = node.propose(&action.by_system()).await {
            tracing::debug!(?error, "cannot log a failed sign-in or a session's activity");
        }
    });
}
