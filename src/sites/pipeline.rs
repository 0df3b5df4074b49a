//! Applies the packets of one connection. In a backlog, the next ones are written to the log while one is being applied.

use std::collections::VecDeque;

use holdfast_core::command::{Actor, Envelope};
use holdfast_core::sites::commands::{Action, Receive};
use holdfast_core::sites::packet::{Packet, Position};
use holdfast_core::sites::receive::Fit;
use holdfast_store::node::{Answer, ProposeError, ReplyTo};
use tokio::sync::oneshot;

use crate::limits::PIPELINE_PACKETS;
use crate::{Result, Sites, failed};

#[derive(Default)]
pub(crate) struct Pipeline {
    pending: VecDeque<oneshot::Receiver<std::result::Result<Answer, ProposeError>>>,
    /// The end of the last packet, if that was new.
    upto: Option<Position>,
}

impl Pipeline {
    async fn wait_until(&mut self, pending_max: usize) -> Result<()> {
        while self.pending.len() > pending_max
            && let Some(answer) = self.pending.pop_front()
        {
            answer.await.map_err(failed)??.outcome?;
        }
        Ok(())
    }

    /// A packet that continues the last one needs no check before the log, because its rule checks it anyway.
    pub(crate) async fn apply(&mut self, sites: &Sites, site: u32, mut packet: Packet) -> Result<()> {
        holdfast_core::sites::extension::drop_unusable(sites.view(), &mut packet)?;
        let is_empty = packet.facts.is_empty() && packet.extensions.is_empty();
        let (upto, continues) = (packet.upto, self.upto.take().is_some_and(|last| packet.after == Some(last)));
        if !continues || upto.covers(upto.head.index) || is_empty || !packet.digests.is_empty() {
            self.wait_until(0).await?;
            self.upto = (sites.apply(site, packet).await? == Fit::Next).then_some(upto);
            return Ok(());
        }
        self.wait_until(PIPELINE_PACKETS - 1).await?;
        let (command, (reply, answer)) = (Action::Receive(Box::new(Receive { site, packet })), oneshot::channel());
        let envelope = Envelope { actor: Some(Actor::system()), command: Some(command.into()) };
        match sites.node.propose_into(&envelope, ReplyTo::Task(reply)) {
            Ok(()) => self.pending.push_back(answer),
            Err(_) => sites.propose_envelope(&envelope).await?,
        }
        self.upto = Some(upto);
        Ok(())
    }
}
