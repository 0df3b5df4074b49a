//! New peer addresses: those that an admin assigns while the members are stopped, and those at which a cluster's leader finds a node.
//! An address only says where to dial. The certificate decides who is there.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use holdfast_cluster::limits::{CLUSTER_PAUSE_MS, CLUSTER_SILENT_MS};
use holdfast_core::command::{Actor, NotePair, PairEvent, UpdatePair};
use holdfast_core::failover::Member;
use holdfast_core::pair::is_address;
use holdfast_store::node::Node;
use serde::{Deserialize, Serialize};
use tokio::time::{sleep, timeout};

use crate::context::Context;
use crate::desk::DeskError;
use crate::edit::edit_settings;
use crate::limits::{PAIR_ADDRESSES_MAX, PAIR_TRUTH_MS};
use crate::rejoin::{read_json, write_json};
use crate::settings::{PairSettings, SettingsCache};
use crate::wire::Class;

pub(crate) const FILE: &str = "addresses.json";

/// Peer addresses by member.
pub type AddressBook = BTreeMap<Member, Vec<String>>;

/// The addresses that an admin has assigned on this machine.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Assigned(BTreeMap<Member, Assignment>);

#[derive(Debug, Serialize, Deserialize)]
struct Assignment {
    /// What the shared settings said at the time. The assignment lapses when they change.
    replaces: Vec<String>,
    addresses: Vec<String>,
}

impl Assigned {
    /// An unreadable file counts as empty, so that the command can write it again.
    pub(crate) fn read(pair_dir: &Path) -> Self {
        let read = read_json(&pair_dir.join(FILE));
        read.inspect_err(|error| tracing::warn!(%error, "ignoring the assigned addresses"))
            .ok()
            .flatten()
            .unwrap_or_default()
    }

    pub(crate) fn of(&self, member: Member, settings: &PairSettings) -> Option<Vec<String>> {
        let current = self.0.get(&member).filter(|assignment| assignment.replaces == settings.addresses(member));
        current.map(|assignment| assignment.addresses.clone())
    }
}

/// Where the member with this data directory expects each member. Changes nothing.
///
/// # Errors
/// [`DeskError`]: it belongs to no pair or cluster, or its settings cannot be read.
pub fn peer_addresses(data: &Path) -> Result<AddressBook, DeskError> {
    let (settings, assigned) = (read_settings(data)?, Assigned::read(&data.join("pair")));
    let numbers = settings.0.members.iter().map(|member| member.number as Member);
    Ok(numbers.map(|node| (node, assigned.of(node, &settings).unwrap_or_else(|| settings.addresses(node)))).collect())
}

/// Tells a stopped member where other members are from now on. The caller holds the lock of `data`.
///
/// # Errors
/// [`DeskError`]: a number or an address is wrong, or the file cannot be written. Nothing has changed then.
pub fn assign_addresses(data: &Path, new: &AddressBook) -> Result<(), DeskError> {
    let (settings, dir) = (read_settings(data)?, data.join("pair"));
    let (mut assigned, mut all) = (Assigned::read(&dir), peer_addresses(data)?);
    all.extend(new.clone());
    let invalid = |text: String| Err(DeskError::new("pair_address", text));
    for (member, addresses) in new {
        if settings.member(*member).is_none() {
            return Err(DeskError::new("pair_member_not_found", format!("there is no node {member}")));
        }
        if !(1..=PAIR_ADDRESSES_MAX).contains(&addresses.len()) {
            return invalid(format!("a node has 1 to {PAIR_ADDRESSES_MAX} addresses"));
        }
        for address in addresses {
            let is_wildcard = address.parse::<std::net::SocketAddr>().is_ok_and(|it| it.ip().is_unspecified());
            if !is_address(address) || is_wildcard {
                return invalid(format!("{address:?} is not the host and peer port of a node, such as 10.0.0.12:8444"));
            }
            if all.values().flatten().filter(|other| *other == address).count() > 1 {
                return invalid(format!("{address} would be used twice"));
            }
        }
        assigned.0.insert(*member, Assignment { replaces: settings.addresses(*member), addresses: addresses.clone() });
    }
    write_json(&dir.join(FILE), &assigned).map_err(DeskError::failed)
}

fn read_settings(data: &Path) -> Result<Arc<PairSettings>, DeskError> {
    let settings = SettingsCache::open(&data.join("pair")).map_err(DeskError::failed)?.latest();
    let none = || DeskError::new("pair_none", format!("{} belongs to no pair or cluster", data.display()));
    Some(settings).filter(|settings| settings.version() > 0).ok_or_else(none)
}

/// While this node leads a cluster: logs the addresses of nodes that have moved. A pair learns them from its control links.
pub(crate) async fn record_moves(context: Arc<Context>, node: Node) {
    loop {
        sleep(Duration::from_millis(CLUSTER_PAUSE_MS)).await;
        let settings = context.settings.latest();
        let mut moved = context.peers();
        moved.retain(|member| {
            node.leads() && context.is_reached(*member) && context.contacts.was_found_elsewhere(*member, &settings)
        });
        if join_all(moved.iter().map(|member| record_move(&context, &node, *member))).await.contains(&false) {
            sleep(Duration::from_millis(PAIR_TRUTH_MS)).await;
        }
    }
}

/// Replaces a node's addresses if none of them works and another does. Returns whether it did.
async fn record_move(context: &Arc<Context>, node: &Node, member: Member) -> bool {
    let settings = context.settings.latest();
    let try_address = |address: String| async move {
        let dialling = Box::pin(context.dial_at(member, &address, Class::Control));
        let works = matches!(timeout(Duration::from_millis(CLUSTER_SILENT_MS), dialling).await, Ok(Ok(_)));
        works.then_some(address)
    };
    let tried = join_all(context.contacts.addresses(member, &settings).into_iter().map(try_address)).await;
    let working: Vec<String> = tried.into_iter().flatten().take(PAIR_ADDRESSES_MAX).collect();
    if let Some(known) = working.iter().find(|address| settings.addresses(member).contains(address)) {
        context.contacts.found(member, known);
        return false;
    }
    let Some(first) = working.first() else { return false };
    let change = |update: &mut UpdatePair| {
        let listed = update.members.iter_mut().find(|one| one.number == u32::from(member));
        listed.map(|one| one.addresses.clone_from(&working)).is_some()
    };
    let is_saved = matches!(edit_settings((context, node), &Actor::system(), change).await, Ok(true));
    if is_saved {
        let (what, text) = (PairEvent::ClusterChanged.into(), format!("node {member} has moved to {first}"));
        tracing::info!("{text}");
        context.notices.write_later(NotePair { what, member: member.into(), text, ..NotePair::default() });
    }
    is_saved
}
