//! How a node enters or leaves a cluster with its data, or becomes its only voter by a forced recovery. The running process leaves an
//! order, and the next start carries it out before the log is opened; every step can be repeated after a crash.

use std::io;
use std::net::{TcpStream, ToSocketAddrs as _};
use std::path::{Path, PathBuf};
use std::time::Duration;

use holdfast_base::ops::durable_file::{remove_durably, write_private};
use holdfast_cluster::limits::CLUSTER_SILENT_MS;
use holdfast_cluster::{Ballot, VoteFile, founding_record};
use holdfast_core::command::{Actor, Command, Envelope, NotePair, PairEvent};
use holdfast_core::entry::{Entry, EntryKind, Origin};
use holdfast_core::failover::{Durable, Epoch, Member};
use holdfast_store::node::applied_on_disk;
use holdfast_store::oplog::{self, LogError, LogWriter};
use prost::Message as _;
use serde::{Deserialize, Serialize};

use crate::desk::DeskError;
use crate::durable::DurableFile;
use crate::pki::PairPki;
use crate::rejoin::{Place, RejoinError, failed, read_json, write_json};
use crate::settings::SettingsCache;

const CONVERTING: &str = "converting";

/// What the next start does.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "snake_case")]
pub(crate) enum Order {
    /// This node becomes the only voter. After a forced recovery, `departed` are the other nodes.
    Found { departed: Vec<Member> },
    /// This standby becomes a learner of the cluster that its active node founds.
    Learn,
    /// The last node of a cluster becomes a single server.
    Dissolve,
}

/// What the inviting node appends to the settings that it gives a new member.
#[derive(Clone, Copy, PartialEq, prost::Message)]
pub(crate) struct JoinMark {
    /// It joins a cluster.
    #[prost(bool, tag = "15")]
    pub(crate) cluster: bool,
    /// It is a read replica there.
    #[prost(bool, tag = "16")]
    pub(crate) replica: bool,
}

fn pair_dir(place: &Place) -> PathBuf {
    place.data.join("pair")
}

fn order_path(place: &Place) -> PathBuf {
    pair_dir(place).join("found.json")
}

/// Whether the node with this data directory belongs to a cluster.
#[must_use]
pub fn is_cluster_node(data: &Path) -> bool {
    VoteFile::exists(&data.join("pair"))
}

/// Gives a node that has just joined its empty memory of votes, for a pair or for a cluster.
pub(crate) fn begin_membership(pair_dir: &Path) -> io::Result<()> {
    remove_durably(&pair_dir.join(CONVERTING))?;
    // Under its new number it has acknowledged nothing.
    holdfast_store::node::forget_watermark(pair_dir)?;
    let pki = PairPki::load(pair_dir).map_err(io::Error::other)?;
    let mark = pki.as_ref().and_then(PairPki::settings_at_joining).and_then(|bytes| JoinMark::decode(bytes).ok());
    if let Some(mark) = mark.filter(|mark| mark.cluster) {
        begin_learning(pair_dir, mark.replica)
    } else {
        DurableFile::begin(pair_dir)?;
        VoteFile::remove(pair_dir)
    }
}

fn begin_learning(pair_dir: &Path, replica: bool) -> io::Result<()> {
    let mut ballot = Ballot::default();
    (ballot.joining, ballot.replica) = (true, replica);
    VoteFile::create(pair_dir, ballot)?;
    DurableFile::remove(pair_dir)
}

/// Exists from when a standby has become a learner until it has heard of the cluster's leader.
pub(super) fn converting_path(place: &Place) -> PathBuf {
    pair_dir(place).join(CONVERTING)
}

/// Leaves the order for the next start.
pub(crate) fn order(place: &Place, order: &Order) -> io::Result<()> {
    write_json(&order_path(place), order)
}

/// Carries out the order, if there is one, and returns what the operator should know.
pub(crate) fn settle(place: &Place) -> Result<Option<String>, RejoinError> {
    let Some(order) = read_json::<Order>(&order_path(place))? else { return Ok(None) };
    match &order {
        Order::Found { departed } => found(place, departed)?,
        Order::Learn => {
            write_private(&converting_path(place), b"")
                .and_then(|()| begin_learning(&pair_dir(place), false))
                .map_err(failed)?;
        }
        Order::Dissolve => dissolve(place)?,
    }
    remove_durably(&order_path(place)).map_err(failed)?;
    let told = "the cluster was recovered by force on this node, and its other nodes were removed: see `holdfast cluster status`";
    Ok(matches!(order, Order::Found { departed } if !departed.is_empty()).then(|| told.to_owned()))
}

/// The server's epochs go on above the cluster's terms.
fn dissolve(place: &Place) -> Result<(), RejoinError> {
    let dir = pair_dir(place);
    let Some(vote) = VoteFile::open(&dir).map_err(failed)? else { return Ok(()) };
    let state = Durable { epoch: Epoch(vote.ballot().epoch), was_active: true, ..Durable::default() };
    DurableFile::at(&dir).and_then(|file| file.save(&state)).and_then(|()| VoteFile::remove(&dir)).map_err(failed)
}

/// Everything in the log counts as committed from then on.
fn found(place: &Place, departed: &[Member]) -> Result<(), RejoinError> {
    let (dir, me) = (pair_dir(place), place.origin.node);
    if !departed.is_empty() {
        // The next invitation makes a new CA, so no node of the old cluster can ever reach this one.
        PairPki::discard(&dir).map_err(failed)?;
    }
    let mut log = match LogWriter::open(place.log_options()) {
        Err(LogError::Corrupt { .. }) => {
            LogWriter::open_behind_damage(place.log_options(), applied_on_disk(&place.data, place.cluster))
        }
        opened => opened,
    }
    .map_err(failed)?
    .0;
    // A damaged vote must not keep a recovery from happening: the log's epoch is enough then.
    let mut ballot = VoteFile::open(&dir).ok().flatten().map(|file| file.ballot()).unwrap_or_default();
    let end = log.position();
    let epoch = Epoch(ballot.epoch.max(end.epoch)).next(me).0;
    let payload = founding_record(me, departed).encode_to_vec().into();
    let (hlc, origin) = (end.hlc.next(place.execution.now_ms()), Origin::default());
    let record = Entry { index: end.index + 1, epoch, hlc, origin, kind: EntryKind::Members, payload, erased: false };
    let note = (!departed.is_empty()).then(|| recovery_note(place, &record));
    log.append(&Vec::from_iter(std::iter::once(record).chain(note))).map_err(failed)?;
    (ballot.epoch, ballot.committed, ballot.joining, ballot.refused) = (epoch, false, false, String::new());
    (ballot.replica, ballot.departed) = (false, departed.iter().copied().map(u32::from).collect());
    VoteFile::create(&dir, ballot).and_then(|()| DurableFile::remove(&dir)).map_err(failed)?;
    remove_durably(&converting_path(place)).map_err(failed)
}

/// The audit record of a forced recovery, which follows its founding record.
fn recovery_note(place: &Place, founding: &Entry) -> Entry {
    let note = NotePair {
        what: PairEvent::PromotedByForce.into(),
        member: place.origin.node.into(),
        epoch: founding.epoch,
        index: founding.index,
        text: "the cluster was recovered without a majority".to_owned(),
        ..NotePair::default()
    };
    let envelope = Envelope { actor: Some(Actor::system()), command: Some(Command::NotePair(note)) };
    Entry {
        index: founding.index + 1,
        epoch: founding.epoch,
        hlc: founding.hlc.next(place.execution.now_ms()),
        origin: place.origin,
        kind: EntryKind::Command,
        payload: envelope.encode_to_vec().into(),
        erased: false,
    }
}

/// What a forced recovery on this node would mean.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, utoipa::ToSchema)]
pub struct RecoveryReport {
    /// The last record in this node's log. Recover on the surviving node where it is highest.
    pub last_index: u64,
    /// Its time, in Unix milliseconds. What the others acknowledged later is lost unless they return.
    pub last_record_ms: u64,
    /// Records that another node is known to have applied and this one lacks.
    pub records_known_lost: u64,
    /// Files that this node lacks; null: not known.
    pub files_missing: Option<u64>,
    /// The nodes that are removed from the cluster.
    pub removed: Vec<Member>,
    /// The same in words.
    pub text: String,
}

impl RecoveryReport {
    pub(crate) fn new(
        end: oplog::LogPosition,
        removed: Vec<Member>,
        known_index: u64,
        files_missing: Option<u64>,
    ) -> Self {
        let (last_record_ms, records_known_lost) = (end.hlc.unix_ms(), known_index.saturating_sub(end.index));
        let time = jiff::Timestamp::from_second((last_record_ms / 1_000) as i64).unwrap_or_default();
        let nodes = removed.iter().map(Member::to_string).collect::<Vec<_>>().join(", ");
        let mut text = format!(
            "this node becomes the only voter and the other nodes ({nodes}) are removed. Its log ends at record {} ({time}); whatever \
             the others acknowledged after that is lost, unless they join again with their data",
            end.index
        );
        if records_known_lost > 0 {
            text += &format!("; at least {records_known_lost} such records exist");
        }
        match files_missing {
            Some(0) => {}
            Some(count) => {
                text += &format!(
                    "; {count} files are not on this node, and must come from a backup or a node that joins again"
                )
            }
            None => text += "; so are files that only they have",
        }
        Self { last_index: end.index, last_record_ms, records_known_lost, files_missing, removed, text }
    }
}

/// What a forced recovery of this stopped node would mean. Changes nothing.
///
/// # Errors
/// [`DeskError`]: it belongs to no cluster, has no data, cannot be read, or has a majority when it is started.
pub fn recovery_report(place: &Place) -> Result<RecoveryReport, DeskError> {
    if !is_cluster_node(&place.data) {
        return Err(DeskError::no_cluster());
    }
    let settings = SettingsCache::open(&pair_dir(place)).map_err(DeskError::failed)?.latest();
    let end = oplog::read_last_position(&place.data.join("log")).map_err(DeskError::failed)?;
    let peers = settings.peers(place.origin.node);
    let running = peers.iter().filter_map(|peer| settings.member(*peer)).filter(|peer| is_listening(&peer.addresses));
    if !peers.is_empty() && 2 * (running.count() + 1) > peers.len() + 1 {
        let text =
            "with this node, the nodes that are running are a majority, so nothing needs to be forced: start this node";
        return Err(DeskError::new("cluster_has_majority", text));
    }
    checked(RecoveryReport::new(end, peers, 0, None))
}

/// Whether one of a node's peer addresses accepts a connection. Blocks.
fn is_listening(addresses: &[String]) -> bool {
    let mut resolved = addresses.iter().filter_map(|address| address.to_socket_addrs().ok()).flatten();
    resolved.any(|address| TcpStream::connect_timeout(&address, Duration::from_millis(CLUSTER_SILENT_MS)).is_ok())
}

pub(crate) fn checked(report: RecoveryReport) -> Result<RecoveryReport, DeskError> {
    if report.removed.is_empty() {
        return Err(DeskError::new(
            "cluster_has_majority",
            "this node is the only one of its cluster: there is nothing to recover",
        ));
    }
    if report.last_index == 0 {
        return Err(DeskError::new(
            "cluster_node_not_ready",
            "this node has not received the cluster's data: recover on another one",
        ));
    }
    Ok(report)
}

/// Has the next start of this stopped node make it the only voter.
///
/// # Errors
/// As [`recovery_report`].
pub fn order_recovery(place: &Place) -> Result<RecoveryReport, DeskError> {
    let report = recovery_report(place)?;
    order(place, &Order::Found { departed: report.removed.clone() }).map_err(DeskError::failed)?;
    Ok(report)
}
