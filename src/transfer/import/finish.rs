//! The end of an import: its conversations open, and its people need passwords.

use holdfast_api::csv::{BYTE_ORDER_MARK, Separator};
use holdfast_core::chat::history::commands::{Action, Finish};
use holdfast_core::chat::history::row::ImportSource;
use holdfast_core::chat::{history, links};
use holdfast_core::ids::UserId;
use holdfast_core::keys::Key;
use holdfast_core::rows::User;
use holdfast_core::view::{Direction, View, ViewExt as _};

use super::limits::BATCH_RECORDS_MAX;
use super::target::Target;
use super::{ImportPhase, Result, members};

pub(super) fn finish(target: &Target) -> Result<()> {
    let all = history::importing(target.view())?;
    target.begin(ImportPhase::Finishing, all.len() as u64);
    for chunk in all.chunks(BATCH_RECORDS_MAX) {
        // A run that was interrupted has not done this.
        for id in chunk {
            members::mark_tail_read(target, *id)?;
        }
        target.log(Action::Finish(Finish { channels: chunk.iter().map(|id| id.0).collect(), is_last: false }))?;
        target.advance(chunk.len() as u64)?;
    }
    target.log(Action::Finish(Finish { channels: Vec::new(), is_last: true }))
}

/// Whether the last run of any source stopped before its end.
pub(super) fn is_incomplete(view: &dyn View) -> Result<bool> {
    let sources =
        view.rows::<ImportSource>(Key::ImportSource(0)..=Key::ImportSource(u64::MAX), Direction::Up, usize::MAX)?;
    Ok(sources.iter().any(|(_, source)| !source.is_complete))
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
