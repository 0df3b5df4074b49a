//! The shared parts of a data node, as a cluster asks for them.

use std::sync::{Arc, Weak};

use bytes::Bytes;
use holdfast_cluster::{ClusterSeed, FileShare, Host, Listed};
use holdfast_core::command::{Actor, NotePair, PairEvent, UpdatePair};
use holdfast_core::failover::{Epoch, Member};
use holdfast_core::rows::PairMemberKind;
use holdfast_store::node::{Execution, Node, ProposeError};

use super::files::OtherNodes;
use super::share::ClusterFiles;
use crate::bootstrap::{self, blocking};
use crate::context::Context;
use crate::edit::edit_settings;
use crate::link::{Link, LinkError};
use crate::net::BoxFuture;
use crate::settings::{PairSettings, SettingsCache};
use crate::wire::Class;

pub(crate) struct ClusterHost {
    /// The context owns the cluster.
    context: Weak<Context>,
    node: Node,
    settings: Arc<SettingsCache>,
    files: Arc<ClusterFiles>,
    execution: Execution,
}

impl ClusterHost {
    /// Gives the context its cluster, if the node belongs to one.
    pub(crate) fn attach(context: &Arc<Context>, node: &Node, seed: Option<ClusterSeed>) {
        let Some(seed) = seed else { return };
        let (settings, files) = (context.settings.clone(), context.cluster_files.clone());
        let execution = context.place.execution;
        let host = Self { context: Arc::downgrade(context), node: node.clone(), settings, files, execution };
        let others = OtherNodes { context: Arc::downgrade(context), runtime: tokio::runtime::Handle::current() };
        context.blobs.set_remote(Box::new(others));
        context.cluster.get_or_init(|| seed.with_node(node.clone(), Arc::new(host)));
    }
}

/// Removes a member from the settings for good.
pub(super) async fn retire(context: &Arc<Context>, node: &Node, member: Member) -> Result<(), ProposeError> {
    let change =
        |update: &mut UpdatePair| update.members.extract_if(.., |one| one.number == u32::from(member)).count() > 0;
    if edit_settings((context, node), &Actor::system(), change).await? {
        let note = NotePair { what: PairEvent::Left.into(), member: member.into(), ..NotePair::default() };
        context.notices.write_later(note);
    }
    Ok(())
}

impl Host for ClusterHost {
    fn dial(&self, member: Member) -> BoxFuture<'_, Result<Link, LinkError>> {
        Box::pin(
            async move { Ok(self.context.upgrade().ok_or(LinkError::Closed)?.dial(member, Class::Cluster).await?.1) },
        )
    }

    fn members(&self) -> Vec<Listed> {
        let context = self.context.upgrade();
        let version = |number: Member| match &context {
            Some(context) if context.member == number => Some(env!("CARGO_PKG_VERSION").to_owned()),
            context => Some(context.as_ref()?.hello_of(number)?.version),
        };
        let settings = self.settings.latest();
        let listed =
            settings.0.members.iter().filter(|member| member.kind() == PairMemberKind::Data).filter_map(|member| {
                let (number, name, client_url) =
                    (Member::try_from(member.number).ok()?, member.name.clone(), member.client_url.clone());
                Some(Listed { number, name, client_url, version: version(number).unwrap_or_default() })
            });
        listed.collect()
    }

    fn is_retired(&self, member: Member) -> bool {
        self.settings.latest().is_retired(member)
    }

    fn retire(&self, member: Member) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let Some(context) = self.context.upgrade() else { return };
            if let Err(error) = retire(&context, &self.node, member).await {
                tracing::debug!(member, ?error, "a node could not be removed from the settings yet");
            }
        })
    }

    fn settings(&self) -> Bytes {
        self.settings.latest().encode()
    }

    fn learn_settings(&self, settings: Bytes) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let newer =
                PairSettings::decode(&settings).ok().filter(|told| told.version() > self.settings.latest().version());
            let (Some(newer), Some(context), cache) = (newer, self.context.upgrade(), self.settings.clone()) else {
                return;
            };
            if let Err(error) = blocking(&context, move || cache.advance(newer)).await {
                tracing::warn!(%error, "cannot store the members of the cluster");
            }
        })
    }

    fn fill(&self, from: Member) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            match self.context.upgrade() {
                Some(context) if bootstrap::has_room(&context, &self.node) => {
                    bootstrap::fetch(&context, &self.node, (from, Epoch::default())).await;
                }
                _ => tracing::debug!("this node needs a snapshot, but its disk has no room for one"),
            }
        })
    }

    fn file_share(&self) -> FileShare {
        self.files.share()
    }

    fn close_sessions(&self) {
        if let Some(context) = self.context.upgrade() {
            context.close_sessions();
        }
    }

    fn now_ms(&self) -> u64 {
        self.execution.now_ms()
    }
}
