//! Drafts, scheduled messages, reminders, and replies that are also sent to the channel.

use holdfast::core::command::{Command, EndPlan, Plan, SaveDraft, ScheduleMessage, SendPlan, UpdatePlan};
use holdfast::core::rows::PlanContent;

use super::mentions::calls;
use super::{Line, Made, body, extras, files};
use crate::scripts::world::{START_MS, World};

/// - `draft hall "text"`; with `seen=9000` it goes on from the draft of t+9000ms (0: there was none).
/// - `plan later hall "text" in=3600000`, with the options of `send` and `also=true`; `plan later hall 3` for a reminder.
/// - `plan-set later in=5000` reschedules; `plan-set later "text" v=1` edits, with the options of `plan`.
/// - `send-plan later hall`; with `due=9000` it is the timer's, for t+9000ms.
/// - `end-plan later due=true`.
pub(super) fn command(world: &World, line: &Line) -> Made<(Command, Option<String>)> {
    let name = line.word(1)?;
    let command = match line.word(0)? {
        "plan" => return Ok((plan(world, line)?, Some(format!("%{name}")))),
        "draft" => {
            let seen_ms = line.number::<u64>("seen")?.map(|ms| if ms == 0 { 0 } else { START_MS + ms });
            Command::SaveDraft(SaveDraft { channel: world.names.id('#', name)?, body: body(line.word(2)?), seen_ms })
        }
        "plan-set" => Command::UpdatePlan(UpdatePlan {
            plan: world.names.id('%', name)?,
            at_ms: line.number::<u64>("in")?.map(|ms| world.now_ms + ms),
            version: line.number("v")?.unwrap_or(1),
            body: line.word(2).map(body).unwrap_or_default(),
            content: line.word(2).ok().map(|_| content(world, line)).transpose()?,
        }),
        "send-plan" => Command::SendPlan(SendPlan {
            plan: world.names.id('%', name)?,
            channel: world.names.id('#', line.word(2)?)?,
            due_ms: line.number::<u64>("due")?.map(|ms| START_MS + ms),
            calls: calls(world, line)?,
        }),
        _ => {
            let (due, refused) = (line.flag("due")?.unwrap_or_default(), line.text("refused").unwrap_or_default());
            Command::EndPlan(EndPlan { plan: world.names.id('%', name)?, due, refused })
        }
    };
    Ok((command, None))
}

fn content(world: &World, line: &Line) -> Made<PlanContent> {
    let also_to_channel = line.flag("also")?.unwrap_or_default();
    Ok(PlanContent { files: files(line)?, extras: extras(world, line)?, also_to_channel, edits: 0 })
}

fn plan(world: &World, line: &Line) -> Made<Command> {
    let (channel, what) = (world.names.id('#', line.word(2)?)?, line.word(3)?);
    let seq = what.parse().unwrap_or_default();
    let text = if seq > 0 { String::new() } else { body(what) };
    let at_ms = (world.now_ms + line.number::<u64>("in")?.unwrap_or(3_600_000))
        .saturating_sub(line.number("ago")?.unwrap_or(0));
    let content = content(world, line)?;
    if content == PlanContent::default() {
        return Ok(Command::Plan(Plan { channel, seq, body: text, at_ms }));
    }
    Ok(Command::ScheduleMessage(ScheduleMessage { channel, at_ms, body: text, content: Some(content) }))
}

/// `send-both` is written like `send`.
pub(super) fn send_and_copy(send: Command) -> Command {
    match send {
        Command::SendMessage(reply) => Command::SendAndCopy(reply),
        other => other,
    }
}
