//! Tunnels: plain streams between two data nodes, over which one passes its clients' connections to the other. The server speaks on
//! them, on its own threads: that work must not delay heartbeats.

use holdfast_core::failover::Member;
use tokio::sync::{mpsc, oneshot};

use crate::context::Context;
use crate::limits;
use crate::link::{Link, LinkError};
use crate::net::BoxStream;
use crate::service::Group;
use crate::wire::Class;

/// A tunnel that another node has opened.
pub struct Tunnel {
    /// Its bytes.
    pub stream: BoxStream,
    /// To be held while it is in use. Closes when that node may no longer use it.
    pub permit: oneshot::Sender<()>,
}

/// Hands a link to the server, and keeps its place until it is done with.
pub(super) async fn serve(context: &Context, link: Link) -> Result<(), LinkError> {
    let ((stream, _place), (permit, done)) = (link.into_stream(), oneshot::channel());
    context
        .tunnels
        .get()
        .and_then(|tunnels| tunnels.try_send(Tunnel { stream, permit }).ok())
        .ok_or(LinkError::Closed)?;
    _ = done.await;
    Ok(())
}

impl Group {
    /// The tunnels that other nodes open from now on. Counts once.
    #[must_use]
    pub fn tunnels(&self) -> mpsc::Receiver<Tunnel> {
        let (sender, receiver) = mpsc::channel(limits::PEER_LINKS_PER_MEMBER_MAX);
        drop(self.context.tunnels.set(sender));
        receiver
    }

    /// Opens a tunnel to a data node.
    ///
    /// # Errors
    /// When it does not respond, or runs a version without tunnels.
    pub async fn open_tunnel(&self, member: Member) -> Result<BoxStream, LinkError> {
        Ok(Box::pin(self.context.dial(member, Class::Tunnel)).await?.1.into_stream().0)
    }
}
