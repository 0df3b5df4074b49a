//! Replies that are also sent to the channel.

use holdfast_core::chat::{Reply, threads};
use holdfast_core::command::{Command, SendMessage};
use holdfast_core::ids::ChannelId;
use holdfast_core::rows;
use holdfast_services::actions::Caller;
use holdfast_services::actions::messages::SCHEDULING_LEVEL;

use crate::{ApiError, App};

/// Carries out a `SendMessage`, with a copy in the thread's channel if one is wanted.
pub(super) async fn send(app: &App, caller: Caller, command: Command, wants_copy: bool) -> Result<Reply, ApiError> {
    let reply = match command {
        Command::SendMessage(reply) if wants_copy => reply,
        command => return app.act(caller, command).await,
    };
    let root = threads::root(app.node.projection(), ChannelId(reply.channel))?;
    let Some(root) = root.filter(|_| app.node.level() < SCHEDULING_LEVEL) else {
        return app.act(caller, Command::SendAndCopy(reply)).await;
    };
    // Until a pair has finished its upgrade, the copy is a message of its own, with a client ID that follows from the reply's.
    let copy = SendMessage {
        channel: root.channel_id.0,
        client_id: reply.client_id.iter().map(|byte| !byte).collect(),
        extras: Some(rows::Extras { quote: root.seq, ..reply.extras.clone().unwrap_or_default() }),
        ..reply.clone()
    };
    let sent = app.act(caller, Command::SendMessage(reply)).await?;
    app.act(caller, Command::SendMessage(copy)).await?;
    Ok(sent)
}
