//! Members that run and cannot do their part: a disk that is full, hangs or rots, a witness that cannot write. What the machines
//! of a company do far more often than to die; and what its administrator does when the status asks for it.

use std::fs::File;
use std::os::unix::fs::FileExt as _;
use std::path::{Path, PathBuf};

use holdfast::core::failover::{Order, Role};
use holdfast::oplog::SegmentInfo;
use holdfast::projection::snapshot::{SnapshotInfo, write_snapshot};

use crate::sim::clock;
use crate::sim::faults;
use crate::sim::world::{Running, World};
use crate::support::random::Random;

/// How often the administrator looks at the status.
pub(crate) const ADVICE_MS: u64 = 1_000;
/// How often a node reads its log through: a week would be longer than a run.
pub(crate) const READ_LOG_MS: u64 = 2_000;
/// How many records a log has before it may rot.
const RECORDS_MIN: u64 = 60;

/// What keeps a member from its part.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Trouble {
    /// The disk of a data node takes no more records.
    Full(usize),
    /// It does not answer.
    Hangs(usize),
    /// A record of its log cannot be read any more.
    Rots(usize),
    /// The witness cannot write its state, so it cannot vote.
    Mute,
}

impl Trouble {
    /// Whose it is (0 to 2).
    pub(crate) fn member(self) -> usize {
        match self {
            Self::Full(node) | Self::Hangs(node) | Self::Rots(node) => node,
            Self::Mute => 2,
        }
    }
}

/// What is wrong at present.
#[derive(Debug, Default)]
pub(crate) struct Standing {
    /// Each with the simulated millisecond since when.
    pub(crate) all: Vec<(Trouble, u64)>,
    /// How long the log of each data node was when it was last read through.
    read: [u64; 2],
}

impl Standing {
    /// Whether this is wrong now.
    pub(crate) fn has(&self, trouble: Trouble) -> bool {
        self.all.iter().any(|(one, _)| *one == trouble)
    }

    /// It is wrong from now on, or no more.
    pub(crate) fn set(&mut self, trouble: Trouble, is_so: bool) {
        match (is_so, self.has(trouble)) {
            (true, false) => self.all.push((trouble, clock::elapsed_ms())),
            (false, true) => self.all.retain(|(one, _)| *one != trouble),
            _ => {}
        }
    }
}

/// What goes wrong next; nothing when that would be too much at once.
pub(crate) fn draw(world: &World, random: &mut Random) -> Option<Trouble> {
    let node = random.pick(&[0, 1]);
    let trouble = match random.next() % 100 {
        0..=29 => Trouble::Full(node),
        30..=64 => Trouble::Hangs(node),
        65..=84 => Trouble::Rots(node),
        _ => Trouble::Mute,
    };
    let possible = match trouble {
        Trouble::Rots(node) => may_rot(world, node),
        _ => !world.troubles.lock().has(trouble),
    };
    possible.then_some(trouble)
}

/// Two damaged logs are more than a pair can mend by itself.
fn may_rot(world: &World, node: usize) -> bool {
    let whole = |node: usize| {
        world.running(node).is_some_and(|one| {
            let read = one.node.log().read_through(&mut |_| true);
            read.is_ok() && one.node.log().damage().known().is_none()
        })
    };
    let long = world.running(node).is_some_and(|one| one.node.applied_index() > RECORDS_MIN);
    whole(0) && whole(1) && long
}

/// It begins.
pub(crate) fn begin(world: &World, trouble: Trouble) {
    match trouble {
        Trouble::Full(_) => {}
        Trouble::Hangs(node) => clock::disk_hangs(node, true),
        // Known when the log is read: then it is told, and stands until the log is whole again.
        Trouble::Rots(node) => return rot(world, node),
        // What the state is written to first cannot be made.
        Trouble::Mute => std::fs::create_dir(in_the_way(world)).unwrap(),
    }
    world.troubles.lock().set(trouble, true);
}

/// It ends. A log that rotted stays so until the node has mended it.
pub(crate) fn end(world: &World, trouble: Trouble) {
    match trouble {
        Trouble::Full(_) => {}
        Trouble::Hangs(node) => {
            clock::disk_hangs(node, false);
            if let Some(running) = world.running(node) {
                running.node.commit(0); // what waited goes on
            }
        }
        Trouble::Rots(_) => return,
        Trouble::Mute => std::fs::remove_dir(in_the_way(world)).unwrap(),
    }
    world.troubles.lock().set(trouble, false);
}

fn in_the_way(world: &World) -> PathBuf {
    world.dirs[2].join("pair/durable.bin.tmp")
}

/// One bit changes on the disk, in a record that is older than the last write: there a restart takes damage for a torn write, and a disk that
/// has forgotten what it had said was durable is more than anybody can promise to survive. Before that the node makes a snapshot, as it does every few hours: its state is in memory here, so
/// that it could not start again otherwise.
fn rot(world: &World, node: usize) {
    let Some(Running { node: one, .. }) = world.running(node) else { return };
    one.projection().checkpoint().unwrap();
    let hold = one.projection().hold_checkpoints();
    let index = hold.stored().index;
    let Ok(at) = one.log().position_at(index) else { return };
    let info = SnapshotInfo { site: 0, chain: at.chain };
    write_snapshot(&hold, &world.dirs[node].join("snapshots"), info, |_| {}).unwrap();
    let old = index.min(world.troubles.lock().read[node]);
    let segments = one.log().segments();
    // What is a third into a segment is old when two thirds of its records are.
    let long = |segment: &&SegmentInfo| {
        let records = segment.last.saturating_sub(segment.first);
        records >= RECORDS_MIN / 2 && old.saturating_sub(segment.first) * 3 >= records * 2
    };
    let Some(segment) = segments.iter().rfind(long) else { return };
    flip(world, (node, &segment.path), segment.bytes / 3);
}

fn flip(world: &World, (node, path): (usize, &Path), offset: u64) {
    let file = File::options().read(true).write(true).open(path).unwrap();
    let mut byte = [0];
    file.read_exact_at(&mut byte, offset).unwrap();
    file.write_all_at(&[byte[0] ^ 0x10], offset).unwrap();
    world.note(format_args!("a bit of node{}'s log changes at byte {offset}", node + 1));
}

/// What a node does beside its part in the pair: it looks whether its disk has room, and reads its log through.
pub(crate) fn look_after(world: &World, me: usize, running: &Running) {
    running.node.set_accepting(!world.troubles.lock().has(Trouble::Full(me)));
    if clock::elapsed_ms() % READ_LOG_MS < 50 {
        if let Err(error) = running.node.log().read_through(&mut |_| true) {
            world.note(format_args!("node{} cannot read its log: {error}", me + 1));
        }
        world.troubles.lock().read[me] = running.node.log().last_durable_index();
    }
    let damaged = running.node.log().damage().known().is_some();
    world.troubles.lock().set(Trouble::Rots(me), damaged);
}

/// The status of an active with a damaged log asks for a switchover as soon as the pair is protected.
pub(crate) fn follow_advice(world: &World) {
    for node in 0..2 {
        let Some(running) = world.running(node) else { continue };
        let Some(status) = running.status else { continue };
        let asks = running.node.log().damage().known().is_some();
        if asks && status.role == Role::Active && status.protected && !status.switchover {
            world.note(format_args!("Switchover at node{}, whose log is damaged", node + 1));
            faults::give(&running, Order::Switchover);
        }
    }
}
