//! What becomes of the links that other members open to this data node.

use std::sync::Arc;

use holdfast_core::failover::Member;
use holdfast_core::pair;
use holdfast_core::rows::PairMemberKind;
use holdfast_store::node::Node;

use super::context::Context;
use super::control;
use super::files;
use super::jobs;
use super::link::{Link, LinkError, LinkHandler, PeerHello};
use super::net::BoxFuture;
use super::questions;
use super::salvage;
use super::service::Group;
use super::shipper;
use super::snapshot_source;
use super::wire::{Class, Hello, Welcome};

/// Takes the links of the peer port.
pub(super) struct Handler {
    pub(super) context: Arc<Context>,
    pub(super) node: Node,
    /// Lets machines in that want to join.
    pub(super) group: Group,
}

impl Handler {
    /// While a cluster node responds at its own address, a hello under its number may be a clone's.
    fn may_be_clone(&self, member: Member) -> bool {
        self.context.cluster.get().is_some_and(|cluster| cluster.is_reached(member))
    }

    fn note_hello(&self, class: Class, hello: &Hello) {
        match class {
            Class::Join => {}
            _ if self.may_be_clone(hello.member) => self.context.contacts.note_dialled(hello),
            _ => self.context.note_hello(hello),
        }
    }
}

/// Takes the messages of a control link. Those of a clone are dropped; its link stays, which shows that it still runs.
async fn hear(context: &Context, (peer, mut is_noted): (&PeerHello, bool), link: Link) -> Result<(), LinkError> {
    let (process, number) = ((peer.hello.member, peer.hello.started_ms), context.clones.open_link());
    let take = |message| {
        if context.admits(&peer.hello) {
            context.clones.note_message((process, &peer.hello.dialled), number, context.silence_max());
            if !std::mem::replace(&mut is_noted, true) {
                context.note_hello(&peer.hello);
            }
            context.driver.received(peer.hello.member, message);
        }
        true
    };
    control::hear(link, peer.protocol, take).await
}

impl LinkHandler for Handler {
    fn welcome(&self) -> Welcome {
        let hello: Hello = self.context.hello(Class::Control);
        let log = self.node.log();
        let last = log.last_durable_index();
        let settings = self.context.settings.latest();
        // They are for a witness, and those of a large cluster would not fit.
        let settings = (settings.version() > 0 && !self.node.is_clustered()).then(|| settings.encode());
        Welcome { hello, first: if last == 0 { 0 } else { log.first_index() }, last, settings }
    }

    fn admits_unknown(&self, member: Member) -> bool {
        self.node.is_clustered() && u32::from(member) >= pair::next_number(&self.context.settings.latest().0)
    }

    fn serve(&self, peer: PeerHello, link: Link) -> BoxFuture<'static, ()> {
        let (context, node, group) = (self.context.clone(), self.node.clone(), self.group.clone());
        let (member, class) = (peer.hello.member, link.class());
        let is_admitted = class == Class::Join || context.admits(&peer.hello);
        if is_admitted {
            self.note_hello(class, &peer.hello);
        } else if class != Class::Control {
            return Box::pin(async {});
        }
        if class == Class::Join {
            let inviter = self.group.inviter();
            return Box::pin(async move {
                if let Some(inviter) = inviter
                    && let Err(error) = inviter.serve(peer, link).await
                {
                    tracing::warn!(code = error.code(), %error, "a joining link failed");
                }
            });
        }
        Box::pin(async move {
            let served = async {
                match class {
                    Class::Control => hear(&context, (&peer, is_admitted), link).await,
                    // Its log may be of another history, so it proves nothing to a node that joins.
                    Class::Log if context.cluster.get().is_some_and(|it| it.is_joining() || it.is_refused()) => Ok(()),
                    Class::Log => shipper::serve(context.clone(), node, (member, link)).await,
                    Class::Snapshot => snapshot_source::serve(&context, &node, link).await,
                    Class::Blob => files::serve(&context, &node, (member, link)).await,
                    Class::Salvage => salvage::serve(&context, &node, link).await,
                    Class::Jobs => jobs::serve(&context, link).await,
                    Class::Question => questions::serve(&group, member, link).await,
                    Class::Tunnel => super::tunnel::serve(&context, link).await,
                    Class::Cluster => match context.cluster.get() {
                        Some(cluster) => Box::pin(cluster.serve(member, link)).await,
                        None => Box::pin(super::cluster::conversion::serve(&context, member, link)).await,
                    },
                    Class::Join => Ok(()),
                }
            };
            let still_member = async {
                // A member that was removed keeps no link.
                // A witness learns new settings when it dials anew.
                let opened = context.settings.latest().version();
                let is_gone = |settings: &super::PairSettings| match context.cluster.get() {
                    Some(_) => settings.is_retired(member),
                    None => settings.member(member).is_none(),
                };
                let witness = peer.kind == Some(PairMemberKind::Witness);
                let mut look = tokio::time::interval(std::time::Duration::from_millis(crate::limits::MEMBERS_LOOK_MS));
                loop {
                    let settings = context.settings.latest();
                    if is_gone(&settings) || (witness && settings.version() != opened) {
                        return;
                    }
                    look.tick().await;
                }
            };
            let ended = tokio::select! {
                biased;
                () = context.ending.cancelled() => Ok(()),
                () = still_member => Ok(()),
                ended = served => ended,
            };
            match ended {
                Ok(()) | Err(LinkError::Closed) => tracing::debug!(member, %class, "a link ended"),
                Err(error) => tracing::debug!(member, %class, code = error.code(), %error, "a link ended"),
            }
        })
    }
}
