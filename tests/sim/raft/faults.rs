//! Random faults. They pile up, also beyond a minority, until everything is healed; only those that lose data wait for a protected
//! cluster, since no cluster survives the loss of a majority's disks.

use std::collections::BTreeMap;
use std::os::unix::fs::FileExt as _;

use holdfast::core::cluster::Leaving;

use super::node::{Order, Running};
use super::rig::Rig;
use crate::sim::clock::{self, NODES};
use crate::support::random::Random;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Fault {
    Kill,
    KillAll,
    Pause,
    Isolate,
    OneWayCut,
    PartialCut,
    ResetLinks,
    DropUnsynced,
    HungDisk,
    ClockJump,
    Transfer,
    Trim,
    DamagedLog,
    Replace,
    Resize,
}

const ALL: [Fault; 15] = {
    use Fault::*;
    [
        Kill,
        KillAll,
        Pause,
        Isolate,
        OneWayCut,
        PartialCut,
        ResetLinks,
        DropUnsynced,
        HungDisk,
        ClockJump,
        Transfer,
        Trim,
        DamagedLog,
        Replace,
        Resize,
    ]
};

/// Causes so many faults, and counts them by kind.
pub(crate) fn run(rig: &mut Rig, count: u64) -> BTreeMap<Fault, u64> {
    let (mut random, mut kinds) = (Random::new(rig.world.seed, rig.members.len() as u64), BTreeMap::new());
    for _ in 0..count {
        let fault = match random.pick(&ALL) {
            Fault::Replace | Fault::Resize if rig.used + 2 > NODES => Fault::Kill,
            fault => fault,
        };
        let any = random.pick(&rig.others(&[]));
        let victim = rig.leader_now().filter(|leader| rig.members.contains(leader) && random.chance(60)).unwrap_or(any);
        rig.note(format_args!("{fault:?} at node {}", victim + 1));
        cause(rig, fault, victim, &mut random);
        *kinds.entry(fault).or_default() += 1;
        rig.run_for(random.skewed(20, 3_000));
        if random.chance(60) {
            rig.note("everything is healed");
            rig.heal();
            rig.run_for(random.skewed(20, 2_000));
        }
    }
    kinds
}

fn cause(rig: &mut Rig, fault: Fault, victim: usize, random: &mut Random) {
    let others = rig.others(&[victim]);
    match fault {
        Fault::Kill => rig.crash(victim),
        Fault::KillAll => rig.others(&[]).into_iter().for_each(|me| rig.crash(me)),
        Fault::Pause => rig.pause(victim, random.between(200, 3_500)),
        Fault::Isolate => rig.isolate(&[victim, random.pick(&others)][..random.between(1, 3) as usize]),
        Fault::OneWayCut if random.chance(50) => others.iter().for_each(|other| rig.cut(victim, *other)),
        Fault::OneWayCut => others.iter().for_each(|other| rig.cut(*other, victim)),
        Fault::PartialCut => rig.separate(&[victim], &others[..random.between(1, others.len() as u64) as usize]),
        Fault::ResetLinks => (0..10).for_each(|_| {
            rig.reset_link(victim, random.pick(&others));
            rig.run_for(random.between(10, 200));
        }),
        Fault::DropUnsynced => {
            let victims = if random.chance(30) { rig.others(&[]) } else { vec![victim] };
            victims.iter().for_each(|me| clock::disk_hangs(*me, true));
            rig.run_for(random.between(50, 1_000));
            victims.iter().for_each(|me| rig.crash(*me));
            victims.iter().for_each(|me| rig.restart(*me));
        }
        Fault::HungDisk => clock::disk_hangs(victim, true),
        Fault::ClockJump => clock::wrong_by(victim, random.between(0, 7_200_000) as i64 - 3_600_000),
        Fault::Transfer => rig.order(victim, Order::Transfer),
        Fault::Trim => trim(rig),
        Fault::DamagedLog => damage_log(rig, victim),
        Fault::Replace => replace(rig, victim, random.chance(50)),
        Fault::Resize => resize(rig),
    }
}

/// Every node that runs trims its log, whatever the others lack.
pub(crate) fn trim(rig: &Rig) {
    for me in rig.others(&[]) {
        if let Some(index) = rig.snapshot(me) {
            rig.order(me, Order::Trim(index));
        }
    }
}

fn recover(rig: &mut Rig) {
    rig.heal();
    rig.until_protected();
}

/// Flips a bit in the oldest record of a node, and has the node find it.
pub(crate) fn damage_log(rig: &mut Rig, victim: usize) {
    recover(rig);
    let has_old_records = |at: &Running| at.node.applied_index() > at.node.log().first_index() + 20;
    let log = rig.until("the log has records", |rig| rig.running(victim).filter(has_old_records)).node.log().clone();
    rig.snapshot(victim);
    let file = std::fs::OpenOptions::new().read(true).write(true).open(&log.segments()[0].path).unwrap();
    let (mut byte, in_first_frame) = ([0], 170);
    file.read_exact_at(&mut byte, in_first_frame).unwrap();
    file.write_all_at(&[byte[0] ^ 4], in_first_frame).unwrap();
    log.examine(0).unwrap();
    assert!(log.damage().known().is_some());
}

fn mark(rig: &mut Rig, nodes: &[usize], leaving: Leaving) {
    let is_marked = |at: &Running| {
        let listed = at.group.cluster_status()?.nodes;
        listed.iter().all(|one| one.leaving || !nodes.contains(&(usize::from(one.number) - 1))).then_some(())
    };
    rig.insist(&Order::Mark(nodes.to_vec(), leaving), is_marked);
}

/// Begins to replace a node, which may be lost for good. The next faults meet the change on its way.
pub(crate) fn replace(rig: &mut Rig, victim: usize, is_lost: bool) {
    recover(rig);
    if is_lost {
        rig.crash(victim);
    }
    mark(rig, &[victim], Leaving::Replaced);
    rig.add_node();
    rig.members.remove(&victim);
}

/// Begins to go from three voters to five, or back.
fn resize(rig: &mut Rig) {
    recover(rig);
    if rig.members.len() == 3 {
        (0..2).for_each(|_| rig.add_node());
    } else {
        let leaving = rig.others(&[])[..2].to_vec();
        mark(rig, &leaving, Leaving::Removed);
        rig.members.retain(|me| !leaving.contains(me));
    }
}
