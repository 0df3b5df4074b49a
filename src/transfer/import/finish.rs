//! The end of an import: its conversations open, and its people need passwords.

use axum::http::StatusCode;
use holdfast_api::csv::{BYTE_ORDER_MARK, Separator};
use holdfast_api::{ApiError, App};
use holdfast_core::chat::history::commands::{Action, Finish};
use holdfast_core::chat::history::row::ImportSource;
use holdfast_core::chat::{history, links};
use holdfast_core::ids::UserId;
use holdfast_core::keys::Key;
use holdfast_core::refusal::{RefusalCode, RuleError};
use holdfast_core::rows::User;
use holdfast_core::view::{Direction, View, ViewExt as _};

use super::limits::BATCH_RECORDS_MAX;
use super::target::Target;
use super::{FinishRisk, ImportPhase, Result, members};

pub(super) fn finish(target: &Target) -> Result<()> {
    let all = history::importing(target.view())?;
    let was_interrupted = is_incomplete(target.view())?;
    target.begin(ImportPhase::Finishing, all.len() as u64);
    for chunk in all.chunks(BATCH_RECORDS_MAX) {
        for id in chunk.iter().filter(|_| was_interrupted) {
            members::mark_tail_read(target, *id)?;
        }
        target.log(Action::Finish(Finish { channels: chunk.iter().map(|id| id.0).collect(), is_last: false }))?;
        target.advance(chunk.len() as u64)?;
    }
    target.log(Action::Finish(Finish { channels: Vec::new(), is_last: true }))
}

fn is_incomplete(view: &dyn View) -> Result<bool> {
    let sources =
        view.rows::<ImportSource>(Key::ImportSource(0)..=Key::ImportSource(u64::MAX), Direction::Up, usize::MAX)?;
    Ok(sources.iter().any(|(_, source)| !source.is_complete))
}

/// Why an open import should not be finished now. Blocks.
pub(super) fn risk(app: &App) -> Result<Option<FinishRisk>> {
    let view = app.node.projection();
    if is_incomplete(view)? {
        return Ok(Some(FinishRisk::Incomplete));
    }
    if matches!(history::check_ready(view), Err(RuleError::Refused(refusal)) if refusal.code == RefusalCode::ImportAtOtherSite)
    {
        return Ok(Some(FinishRisk::OpenElsewhere));
    }
    let pair = tokio::runtime::Handle::current().block_on(app.group.status()).filter(|_| !app.node.is_clustered());
    Ok(pair.filter(|pair| pair.paired && pair.exposed_from.is_some()).map(|_| FinishRisk::Unprotected))
}

impl FinishRisk {
    /// The refusal of a finish that is not forced.
    #[must_use]
    pub fn error(self) -> ApiError {
        let (code, title) = match self {
            Self::Incomplete => {
                ("import_incomplete", "The last run of a source did not complete. Repeat it to resume.")
            }
            Self::OpenElsewhere => (
                "import_open_elsewhere",
                "The import belongs to another site, and may still be running. Finish it there.",
            ),
            Self::Unprotected => {
                ("import_unprotected", "The standby is not in sync. Finish when the pair is protected.")
            }
        };
        ApiError::new(StatusCode::CONFLICT, code, title).with_hint("`holdfast import finish --force` finishes anyway")
    }
}

/// The enabled accounts that cannot sign in yet, as a CSV file for the import of users. `unused` adds those with an initial password.
pub fn accounts_without_password(view: &dyn View, unused: bool) -> Result<String> {
    let mut csv = format!("{BYTE_ORDER_MARK}{}", Separator::Comma.line(["username", "name"]));
    for (_, user) in view.rows::<User>(Key::User(UserId(0))..=Key::User(UserId(u64::MAX)), Direction::Up, usize::MAX)? {
        if user.must_change_password
            && (unused || user.password_hash.is_empty())
            && !user.disabled
            && links::of(view, UserId(user.id))?.is_none()
        {
            csv.push_str(&Separator::Comma.line([&user.username, &user.display_name]));
        }
    }
    Ok(csv)
}
