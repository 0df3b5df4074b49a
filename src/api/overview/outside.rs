//! What follows for the overview from how the company's directories and its mail server are.

use super::finding::{Finding, FindingCode};
use crate::api::App;
use crate::core::chat::directories;
use crate::core::view::ViewError;
use crate::directory::{Cause, DirectoryState};
use crate::notices::mail;

/// The findings of all directories.
pub(in crate::api) fn of_directories(app: &App) -> Result<Vec<Finding>, ViewError> {
    let mut all = Vec::new();
    for directory in directories::all(app.node.projection())? {
        let DirectoryState { trouble, standby_trouble, held, moved, waiting, .. } = app.directories.state(directory.id);
        let name = &directory.settings.name;
        let mut found = |code, text: String, since_ms| all.push(Finding::new(code, text).about([name]).since(since_ms));
        if let Some(trouble) = trouble {
            let is_refused = trouble.code == Cause::AccountRefused;
            let code = if is_refused { FindingCode::DirectoryAccountRefused } else { FindingCode::DirectoryFailing };
            let text =
                format!("This machine cannot use the directory {name}; who is signed in stays so. {}", trouble.detail);
            found(code, text, Some(trouble.since_ms));
        } else if let Some(trouble) = standby_trouble {
            let text = format!(
                "After a failover the people of {name} could not sign in: the standby cannot use it. {}",
                trouble.detail
            );
            found(FindingCode::DirectoryStandby, text, Some(trouble.since_ms));
        }
        if !held.is_empty() {
            let text = format!(
                "{} people are missing in {name} at once, so none of them is disabled. Confirm it if they have left.",
                held.len()
            );
            found(FindingCode::DirectoryHeld, text, None);
        }
        if moved.len() + waiting.len() > 0 {
            let (waiting, moved) = (waiting.len(), moved.len());
            let text = format!(
                "People of {name} cannot sign in: {waiting} whose name another account has, {moved} outside the base."
            );
            found(FindingCode::DirectoryPeople, text, None);
        }
    }
    Ok(all)
}

/// The findings of mail.
pub(super) fn of_mail(app: &App) -> Result<Vec<Finding>, ViewError> {
    let failing = app.mailer.trouble().map(|trouble| {
        let text =
            format!("The mail server does not take mails ({}). They are sent when it does again.", trouble.detail);
        Finding::new(FindingCode::MailFailing, text).since(Some(trouble.since_ms))
    });
    let (_, refused) = mail::outcomes(app.node.projection())?;
    let refused = (!refused.is_empty()).then(|| {
        let text = "The mail server has refused the mails to some people. Its answers are on the page of the mail.";
        Finding::new(FindingCode::MailRefused, text).about(refused.into_iter().map(|one| one.username))
    });
    Ok(failing.into_iter().chain(refused).collect())
}
