//! Sends messages when their time has come, and reminds people.

use std::time::Duration;

use holdfast_api::App;
use holdfast_base::clock::now_ms;
use holdfast_core::chat::planned::due;
use holdfast_core::chat::planned::scheduled::client_id;
use holdfast_core::command::{Actor, Command, EndPlan, Envelope, SendPlan};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::refusal::Refusal;
use holdfast_core::rows;
use holdfast_core::sites::restored;
use holdfast_core::view::ViewExt as _;
use holdfast_services::actions::mentions::Text;
use holdfast_services::actions::messages::{SCHEDULING_LEVEL, calling, calls, send};
use holdfast_store::node::ProposeError;

use crate::limits;

/// Looks every second for what is due.
pub(super) async fn keep(app: App) {
    let mut second = tokio::time::interval(Duration::from_secs(1));
    second.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    let (started, started_ms) = (tokio::time::Instant::now(), now_ms());
    loop {
        second.tick().await;
        let may_be_stale = started.elapsed() < limits::PLANNED_SITES_WAIT && has_unheard_sites(&app, started_ms);
        if app.node.leads() && !may_be_stale {
            do_due(&app).await;
        }
    }
}

/// While this site was down, a plan may have been cancelled at another.
fn has_unheard_sites(app: &App, since_ms: u64) -> bool {
    let view = app.node.projection();
    let site = holdfast_core::sites::own(view).ok().flatten();
    site.is_some_and(|site| restored::unheard_sites(view, &site, since_ms).is_ok_and(|sites| !sites.is_empty()))
}

/// Does what is due; what a failover interrupts the other node does.
async fn do_due(app: &App) {
    // A state that cannot be read stops the node by itself.
    // A plan may have been cancelled or sent at another site.
    if restored::is_catching_up(app.node.projection()).unwrap_or(true) {
        return;
    }
    let Ok(found) = due(app.node.projection(), now_ms(), limits::PLANNED_DONE_AT_ONCE) else { return };
    for (user, plan, row) in found {
        let is_atomic = app.node.level() >= SCHEDULING_LEVEL;
        let (due, refused) = if row.seq > 0 {
            (true, String::new())
        } else {
            match ask(app, user, message(app, (user, plan), &row, is_atomic)).await {
                Ok(()) if is_atomic => continue,
                Ok(()) => (false, String::new()),
                Err(Some(refusal)) => (true, refusal.code.as_str().to_owned()),
                // Busy, or not active any more: it is looked at again.
                Err(None) => return,
            }
        };
        // Its author may have rescheduled or edited it since the list was read.
        let current = app.node.projection().row::<rows::Planned>(Key::Planned(user, plan));
        if due && !current.is_ok_and(|current| current.as_ref() == Some(&row)) {
            continue;
        }
        if let Err(None) = ask(app, user, Command::EndPlan(EndPlan { plan, due, refused })).await {
            return;
        }
    }
}

/// The command that sends a plan's message. Until a pair has finished its upgrade it is an ordinary send, which leaves the plan.
fn message(app: &App, (user, plan): (UserId, u64), row: &rows::Planned, is_atomic: bool) -> Command {
    let text = Text { channel: ChannelId(row.channel), writer: Some(user), body: &row.body, chosen: &[] };
    let calls = calls(&app.names, &app.node, text);
    if is_atomic {
        return Command::SendPlan(SendPlan { plan, channel: row.channel, due_ms: Some(row.at_ms), calls });
    }
    send((ChannelId(row.channel), client_id(plan)), (row.body.clone(), Vec::new()), calling(calls))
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
