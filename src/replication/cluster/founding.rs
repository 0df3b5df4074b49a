//! How a node enters or leaves a cluster with its data, or becomes its only voter by a forced recovery. The running process leaves an
//! order, and the next start carries it out before the log is opened; every step can be repeated after a crash.

use std::io;
use std::path::{Path, PathBuf};

use holdfast_base::ops::durable_file::{remove_durably, write_private};
use holdfast_cluster::{Ballot, VoteFile, founding_record};
use holdfast_core::command::{Actor, Command, Envelope, NotePair, PairEvent};
use holdfast_core::entry::{Entry, EntryKind, Origin};
use holdfast_core::failover::{Durable, Epoch, Member};
use holdfast_store::node::applied_on_disk;
use holdfast_store::oplog::{LogError, LogWriter};
use prost::Message as _;
use serde::{Deserialize, Serialize};

use crate::durable::DurableFile;
use crate::pki::PairPki;
use crate::rejoin::{Place, RejoinError, failed, read_json, write_json};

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
    remove_durably(&pair_dir.join(crate::addresses::FILE))?;
    super::split::discard_credentials(pair_dir)?;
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
        super::split::keep_credentials(&dir).map_err(failed)?;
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
    let note = (!departed.is_empty()).then(|| recovery_note(place, &record, departed));
    log.append(&Vec::from_iter(std::iter::once(record).chain(note))).map_err(failed)?;
    (ballot.epoch, ballot.committed, ballot.joining, ballot.refused) = (epoch, false, false, String::new());
    (ballot.replica, ballot.departed) = (false, departed.iter().copied().map(u32::from).collect());
    VoteFile::create(&dir, ballot).and_then(|()| DurableFile::remove(&dir)).map_err(failed)?;
    remove_durably(&converting_path(place)).map_err(failed)
}

/// The audit record of a forced recovery, which follows its founding record.
fn recovery_note(place: &Place, founding: &Entry, departed: &[Member]) -> Entry {
    let note = NotePair {
        what: PairEvent::PromotedByForce.into(),
        member: place.origin.node.into(),
        epoch: founding.epoch,
        index: founding.index,
        text: format!("the cluster was recovered without a majority; removed nodes: {}", crate::number_list(departed)),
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
