//! Updates of the program in the audit trail: what was begun, what came of it, that somebody is content. The node that is active
//! writes it, also of the other one.

pub(crate) mod commands;

use super::audit::Act;
use super::chat::{Context, Reply, Ruled};
use super::command::{NoteUpdate, UpdateAct};
use super::refusal::RefusalCode;
use crate::limits;

/// Notes it.
pub(crate) fn note(ctx: &mut Context<'_>, command: &NoteUpdate) -> Ruled<Reply> {
    if !ctx.actor.is_system() {
        ctx.require_admin()?;
    }
    let what = UpdateAct::try_from(command.what).map_err(|_| RefusalCode::InvalidCommand)?;
    let texts = [&command.from, &command.to, &command.text];
    if texts.iter().any(|text| text.len() > limits::PAIR_NOTE_BYTES_MAX || text.chars().any(char::is_control)) {
        return Err(RefusalCode::InvalidCommand.into());
    }
    let after = serde_json::json!({
        "member": command.member, "run": command.run, "from": command.from, "to": command.to, "text": command.text,
    });
    ctx.audit(Act {
        action: what.action(),
        kind: "update",
        target: command.member.into(),
        before: None,
        after: Some(after),
    });
    Ok(Reply::Done)
}
