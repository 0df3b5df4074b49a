//! Sends messages when their time has come, and reminds people.

use std::time::Duration;

use bytes::Bytes;
use holdfast_api::App;
use holdfast_base::clock::now_ms;
use holdfast_core::chat::planned::due;
use holdfast_core::command::{Actor, Command, EndPlan, Envelope};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::refusal::Refusal;
use holdfast_core::rows;
use holdfast_services::actions::mentions::Text;
use holdfast_services::actions::messages::{calling, calls, send};
use holdfast_store::node::{ProposeError, Role};

use crate::limits;

/// Looks every second for what is due.
pub(super) async fn keep(app: App) {
    let mut second = tokio::time::interval(Duration::from_secs(1));
    second.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    loop {
        second.tick().await;
        if app.node.role() == Role::Active {
            do_due(&app).await;
        }
    }
}

/// Does what is due; what a failover interrupts the other node does.
async fn do_due(app: &App) {
    // A state that cannot be read stops the node by itself.
    let Ok(found) = due(app.node.projection(), now_ms(), limits::PLANNED_DONE_AT_ONCE) else { return };
    for (user, plan, row) in found {
        let (due, refused) = if row.seq > 0 {
            (true, String::new())
        } else {
            match ask(app, user, message(app, user, plan, &row)).await {
                Ok(()) => (false, String::new()),
                Err(Some(refusal)) => (true, refusal.code.as_str().to_owned()),
                // Busy, or not active any more: it is looked at again.
                Err(None) => return,
            }
        };
        if let Err(None) = ask(app, user, Command::EndPlan(EndPlan { plan, due, refused })).await {
            return;
        }
    }
}

/// The message, under a client id that follows from the plan: sent twice it is one.
fn message(app: &App, user: UserId, plan: u64, row: &rows::Planned) -> Command {
    let client_id = Bytes::from([&plan.to_be_bytes()[..], b"planned!"].concat());
    let text = Text { channel: ChannelId(row.channel), writer: Some(user), body: &row.body, chosen: &[] };
    let extras = calling(calls(&app.names, &app.node, text));
    send((ChannelId(row.channel), client_id), (row.body.clone(), Vec::new()), extras)
}

/// Asks for something in somebody's name. The error: why it was refused; none when it may go through later.
async fn ask(app: &App, user: UserId, command: Command) -> Result<(), Option<Refusal>> {
    let envelope = Envelope { actor: Some(Actor::user_only(user)), command: Some(command) };
    match app.node.propose(&envelope).await {
        Ok(answer) => answer.outcome.map(drop).map_err(Some),
        Err(ProposeError::Refused(refusal)) => Err(Some(refusal)),
        Err(_) => Err(None),
    }
}
