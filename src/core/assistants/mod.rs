//! The rules of assistants, help desks and automatic replies. `src/assistants/DESIGN.md` has the design.

pub mod accounts;
mod answers;
pub mod cases;
pub mod closed_cases;
pub mod commands;
pub(crate) mod events;
mod post;
pub mod questions;
pub mod replies;
pub mod row;
#[cfg(any(test, feature = "test-support"))]
pub mod samples;
pub mod scope;
pub mod settings;
pub mod usage;

use crate::chat::messages::SentRings;
use crate::chat::{Context, Reply, Ruled};
use crate::refusal::{RefusalCode, RuleError};
use crate::sites::Read;
use commands::{Action, AssistantCommand};

pub(crate) fn run(ctx: &mut Context<'_>, rings: &mut SentRings, command: &AssistantCommand) -> Ruled<Reply> {
    match command.action.as_ref().ok_or(RefusalCode::InvalidCommand)? {
        Action::Answer(_) | Action::Dismiss(_) | Action::RecordUse(_) if !ctx.actor.is_system() => {
            return Err(RefusalCode::Forbidden.into());
        }
        Action::UpdateSettings(new) => settings::update(ctx, new)?,
        Action::Save(save) => return accounts::save(ctx, save),
        Action::AllowAi(allow) => settings::allow_ai(ctx, *allow)?,
        Action::SetKeywords(set) => replies::set_keywords(ctx, set)?,
        Action::SetAway(text) => replies::set_away(ctx, text)?,
        Action::Answer(answer) => answers::apply(ctx, rings, answer)?,
        Action::Dismiss(dismiss) => dismiss.questions.iter().try_for_each(|id| questions::remove(ctx, *id))?,
        Action::RecordUse(used) => usage::record(ctx, used)?,
        Action::OpenCase(desk) => cases::open(ctx, rings, *desk)?,
        Action::UpdateCase(update) => cases::update(ctx, rings, *update)?,
        Action::AssignCase(assign) => cases::assign(ctx, rings, *assign)?,
        Action::ReadCases(read) => closed_cases::audit_read(ctx, *read)?,
    }
    Ok(Reply::Done)
}

/// Turns a refusal into `None`.
fn permitted<T>(result: Ruled<T>) -> Read<Option<T>> {
    match result {
        Ok(value) => Ok(Some(value)),
        Err(RuleError::Refused(_)) => Ok(None),
        Err(RuleError::View(error)) => Err(error),
    }
}

fn require(condition: bool, code: RefusalCode) -> Ruled<()> {
    if condition { Ok(()) } else { Err(code.into()) }
}
