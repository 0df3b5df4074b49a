//! Asks the other nodes for their status, using only the files of a pair directory. So it works on a stopped or refused node, and with
//! the certificates from before a forced recovery. Must never greet as a Raft member.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use arc_swap::ArcSwap;
use futures_util::future::join_all;
use holdfast_base::clock::now_ms;
use holdfast_core::failover::{Epoch, Member};
use serde::Deserialize;
use tokio::time::timeout;

use crate::addresses::AddressBook;
use crate::contacts::Contacts;
use crate::context::{Identity, allowed};
use crate::desk::DeskError;
use crate::limits::PEER_SURVEY_MS_MAX;
use crate::link::{self, LinkError, Target};
use crate::net::TcpNet;
use crate::pki::{PairPki, PeerTls};
use crate::settings::SettingsCache;
use crate::wire::{Class, Question, QuestionMessage};

/// Every release with clusters answers it.
pub(super) const STATUS_PATH: &str = "/api/v1/admin/cluster";

/// The fields of a node's status that a survey reads.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct PeerStatus {
    pub(super) condition: String,
    pub(super) leader: Option<Member>,
    pub(super) awaits_lost_records: bool,
    pub(super) last_term: u64,
    pub(super) last_index: u64,
    pub(super) nodes: Vec<PeerNode>,
}

#[derive(Clone, Copy, Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct PeerNode {
    pub(super) number: Member,
    pub(super) this: bool,
    pub(super) voter: bool,
    pub(super) applied_index: u64,
}

/// The response of a running node.
#[derive(Clone, Debug)]
pub(super) enum Response {
    /// Empty if the node did not give it, as during its start.
    Status(PeerStatus),
    /// Its cluster has removed the node that asks.
    Removed,
}

impl PeerStatus {
    /// Whether the node is a voter whose cluster has a leader and a majority.
    pub(super) fn has_majority(&self) -> bool {
        let is_voter = self.nodes.iter().any(|node| node.this && node.voter);
        is_voter && self.leader.is_some() && matches!(self.condition.as_str(), "protected" | "exposed")
    }
}

pub(super) struct Survey {
    identity: Identity,
    tls: PeerTls,
    /// Whom to ask.
    pub(super) peers: AddressBook,
}

impl Survey {
    /// `None`: the directory has no certificates. Blocks.
    pub(super) fn open(pair_dir: &Path, contacts: &Contacts) -> Result<Option<Self>, DeskError> {
        let Some(pki) = PairPki::load(pair_dir).map_err(DeskError::failed)? else { return Ok(None) };
        let settings = SettingsCache::open(pair_dir).map_err(DeskError::failed)?.latest();
        let tls = pki.tls(Arc::new(ArcSwap::from_pointee(allowed(&settings)))).map_err(DeskError::failed)?;
        let (member, cluster) = (pki.membership().member, pki.membership().cluster);
        // The leader copies a hello's level and client URL into the settings, so neither may be new.
        let level = settings.member(member).map_or_else(|| settings.level(), |own| own.level);
        let peers =
            settings.peers(member).into_iter().map(|peer| (peer, contacts.addresses(peer, &settings))).collect();
        Ok(Some(Self { identity: Identity { member, cluster, client_url: String::new(), level }, tls, peers }))
    }

    /// Sends a request to all nodes at once, and returns the responses in the order of their numbers.
    pub(super) async fn ask(&self, path: &str) -> Vec<(Member, Response)> {
        let mut requests = Vec::new();
        for (member, addresses) in &self.peers {
            for address in addresses {
                requests.push(self.ask_at(Target { address, member: *member }, path));
            }
        }
        let mut responses: Vec<_> = join_all(requests).await.into_iter().flatten().collect();
        responses.dedup_by_key(|(member, _)| *member);
        responses
    }

    async fn ask_at(&self, target: Target<'_>, path: &str) -> Option<(Member, Response)> {
        let patience = Duration::from_millis(PEER_SURVEY_MS_MAX);
        let hello = self.identity.hello(Class::Question, (Epoch::default(), 0), now_ms());
        let running = Some((target.member, Response::Status(PeerStatus::default())));
        let mut link = match timeout(patience, Box::pin(link::dial(&TcpNet, &self.tls, target, &hello))).await.ok()? {
            Ok((_, link)) => link,
            Err(LinkError::Refused(refused)) if refused.code == LinkError::MemberRetired(hello.member).own_code() => {
                return Some((target.member, Response::Removed));
            }
            Err(LinkError::Refused(_) | LinkError::CertificateReplaced(_)) => return running,
            Err(_) => return None,
        };
        let asking = async {
            link.sender().send(&QuestionMessage::Question(Question::of_node(path.to_owned()))).await?;
            link.receiver().receive::<QuestionMessage>().await
        };
        let Ok(Ok(QuestionMessage::Answer(answer))) = timeout(patience, asking).await else { return running };
        Some((target.member, Response::Status(serde_json::from_slice(&answer.body).unwrap_or_default())))
    }
}
