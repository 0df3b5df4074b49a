//! A simulated cluster under load, and what can be done to it. The rig is outside the hosts and moves their time on.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use holdfast::core::ids::ChannelId;
use holdfast::core::keys::Key;
use holdfast::core::rows::Message;
use holdfast::core::view::{Direction, ViewExt as _};
use holdfast::projection::snapshot::{SnapshotInfo, write_snapshot};
use holdfast::replication::{ClusterCondition, ClusterStatus, SettingsCache};
use holdfast_cluster::{Ballot, VoteFile};
use parking_lot::Mutex;
use tempfile::TempDir;
use turmoil::Sim;

use super::node::{self, Mutant, Order, Running, World, file_of, name};
use crate::sim::clock::{self, NODES};
use crate::sim::invariants::files::stored_at;
use crate::sim::{founding, run, wires};

const TICK: Duration = Duration::from_millis(10);
/// How long anything may take to come true.
const PATIENCE_MS: u64 = 60_000;

pub(crate) struct Rig {
    sim: Sim<'static>,
    pub(crate) world: Arc<World>,
    /// How many nodes have ever been members.
    pub(crate) used: usize,
    /// The members that the cluster should have.
    pub(crate) members: BTreeSet<usize>,
    down: BTreeSet<usize>,
    /// The links that are cut, from and to.
    cuts: BTreeSet<(usize, usize)>,
    /// How far each node's log was shown to the checker.
    checked: [u64; NODES],
    trace: Vec<String>,
    _place: TempDir,
}

impl Rig {
    /// A single server that has become a protected cluster, with clients at work.
    pub(crate) fn start(seed: u64, voters: usize, mutant: Option<Mutant>) -> Self {
        let mut rig = Self::start_alone(seed, mutant);
        (1..voters).for_each(|_| rig.add_node());
        rig.until_protected();
        rig
    }

    /// A cluster of one node, with clients at work.
    pub(crate) fn start_alone(seed: u64, mutant: Option<Mutant>) -> Self {
        eprintln!("seed {seed}");
        clock::reset();
        holdfast_cluster::seed_elections(seed);
        let place = run::scratch();
        let dirs: Vec<_> = (0..NODES).map(|me| place.path().join(name(me))).collect();
        dirs.iter().for_each(|dir| std::fs::create_dir_all(dir.join("pair")).unwrap());
        let organisation = founding::found_cluster(&dirs[0], node::member(0));
        let slots = (0..NODES).map(|_| Mutex::default()).collect();
        let (wires, history, is_loaded) = (wires::Wires::default(), Mutex::default(), Mutex::new(true));
        let world = Arc::new(World { seed, mutant, dirs, organisation, wires, slots, history, is_loaded });
        let mut sim = turmoil::Builder::new()
            .rng_seed(seed)
            .simulation_duration(Duration::from_secs(86_400))
            .tick_duration(TICK)
            .min_message_latency(Duration::from_millis(1))
            .max_message_latency(Duration::from_millis(25))
            .tcp_capacity(4_096)
            .enable_random_order()
            .build();
        for me in 0..NODES {
            let world = world.clone();
            sim.host(name(me), move || node::live(world.clone(), me));
        }
        (1..NODES).for_each(|me| sim.crash(name(me)));
        let (down, cuts, trace) = ((1..NODES).collect(), BTreeSet::new(), Vec::new());
        Self { sim, world, used: 1, members: [0].into(), down, cuts, checked: [0; NODES], trace, _place: place }
    }

    pub(crate) fn note(&mut self, what: impl std::fmt::Display) {
        self.trace.push(format!("{:>7} ms  {what}", clock::elapsed_ms()));
    }

    pub(crate) fn running(&self, me: usize) -> Option<Running> {
        self.world.slots[me].lock().running.clone()
    }

    pub(crate) fn status(&self, me: usize) -> Option<ClusterStatus> {
        let at = self.running(me)?;
        // Outside its runtime, the node would measure its peers' silence by the real clock.
        let _simulated_time = at.runtime.enter();
        at.group.cluster_status()
    }

    pub(crate) fn step(&mut self) {
        if let Err(error) = self.sim.step() {
            self.world.history.lock().violations.push(format!("a node failed: {error}"));
        }
        clock::set(self.sim.elapsed());
        for me in 0..self.used {
            self.check_log(me);
            if std::mem::take(&mut self.world.slots[me].lock().restarts) {
                self.note(format_args!("node {} restarts with a snapshot", me + 1));
                self.crash(me);
                self.restart(me);
            }
        }
    }

    fn check_log(&mut self, me: usize) {
        let Some(Running { node, .. }) = self.running(me) else { return };
        let (from, applied) = (self.checked[me].max(node.log().first_index() - 1), node.applied_index());
        self.checked[me] = applied.max(from);
        let Some(Ok(mut entries)) = (from < applied).then(|| node.log().read_from(from + 1)) else { return };
        while let Some(entry) = entries.next().and_then(Result::ok).filter(|entry| entry.index <= applied) {
            self.world.history.lock().applied(&entry, entries.chain_hash());
        }
    }

    pub(crate) fn run_for(&mut self, ms: u64) {
        let end = clock::elapsed_ms() + ms;
        while clock::elapsed_ms() < end {
            self.step();
        }
    }

    /// Runs until `found` gives something, for at most `ms`.
    pub(crate) fn within<T>(&mut self, ms: u64, mut found: impl FnMut(&mut Self) -> Option<T>) -> Option<T> {
        let end = clock::elapsed_ms() + ms;
        while clock::elapsed_ms() < end {
            if let Some(found) = found(self) {
                return Some(found);
            }
            self.step();
        }
        None
    }

    pub(crate) fn until<T>(&mut self, what: &str, found: impl FnMut(&mut Self) -> Option<T>) -> T {
        self.within(PATIENCE_MS, found).unwrap_or_else(|| panic!("never: {what}\n{}", self.describe()))
    }

    fn describe(&self) -> String {
        let states = (0..self.used).filter_map(|me| Some(format!("node {}: {:?}", me + 1, self.status(me)?)));
        let violations = self.world.history.lock().violations.iter().take(10).cloned().collect::<Vec<_>>();
        format!("seed {}\n{}", self.world.seed, [self.trace.clone(), states.collect(), violations].concat().join("\n"))
    }

    fn is_protected(&self) -> bool {
        let is_complete = |status: ClusterStatus| {
            let numbers = status.nodes.iter().map(|one| if one.voter { usize::from(one.number) - 1 } else { NODES });
            status.condition == ClusterCondition::Protected
                && !status.changing
                && numbers.eq(self.members.iter().copied())
        };
        self.members.iter().all(|me| self.status(*me).is_some_and(is_complete))
    }

    pub(crate) fn until_protected(&mut self) {
        self.until("protected", |rig| rig.is_protected().then_some(()));
    }

    pub(crate) fn leader_now(&self) -> Option<usize> {
        (0..self.used).find(|me| self.running(*me).is_some_and(|at| at.node.leads()))
    }

    pub(crate) fn leader(&mut self) -> usize {
        self.until("a leader", |rig| rig.leader_now())
    }

    /// The members except these.
    pub(crate) fn others(&self, except: &[usize]) -> Vec<usize> {
        self.members.iter().copied().filter(|me| !except.contains(me)).collect()
    }

    pub(crate) fn acknowledged_by(&self, nodes: &[usize]) -> u64 {
        nodes.iter().map(|me| self.world.slots[*me].lock().acknowledged).sum()
    }

    pub(crate) fn order(&self, at: usize, order: Order) {
        if let Some(at) = self.running(at) {
            _ = at.orders.send(order);
        }
    }

    /// Repeats an order at the leader until it has worked.
    pub(crate) fn insist<T>(&mut self, order: &Order, worked: impl Fn(&Running) -> Option<T>) -> T {
        self.note(format_args!("{order:?}"));
        self.until("the order has worked", |rig| {
            let leader = rig.leader();
            rig.order(leader, order.clone());
            rig.within(1_000, |rig| worked(&rig.running(leader)?))
        })
    }

    /// Lets a new machine join, as `cluster join` does.
    pub(crate) fn add_node(&mut self) {
        let new = self.used;
        let admitted = |at: &Running| Some(at.group.settings()).filter(|known| known.member(new as u16 + 1).is_some());
        let settings = self.insist(&Order::Admit(new), admitted);
        let (dir, mut ballot) = (self.world.dirs[new].join("pair"), Ballot::default());
        ballot.joining = true;
        VoteFile::create(&dir, ballot).unwrap();
        SettingsCache::open(&dir).unwrap().put((*settings).clone()).unwrap();
        self.used += 1;
        self.members.insert(new);
        self.restart(new);
    }

    /// Kills a node. What its disk has not taken is lost.
    pub(crate) fn crash(&mut self, me: usize) {
        self.world.slots[me].lock().running = None;
        self.sim.crash(name(me));
        self.down.insert(me);
        clock::disk_hangs(me, false);
        (0..self.used).filter(|other| *other != me).for_each(|other| self.reset_link(me, other));
    }

    pub(crate) fn restart(&mut self, me: usize) {
        if self.down.remove(&me) {
            self.checked[me] = self.checked[me].saturating_sub(50);
            self.sim.bounce(name(me));
        }
    }

    /// What `from` sends to `to` is lost.
    pub(crate) fn cut(&mut self, from: usize, to: usize) {
        self.cuts.insert((from, to));
        self.sim.partition_oneway(name(from), name(to));
    }

    pub(crate) fn separate(&mut self, these: &[usize], those: &[usize]) {
        for (a, b) in these.iter().flat_map(|a| those.iter().map(move |b| (*a, *b))).filter(|(a, b)| a != b) {
            self.cut(a, b);
            self.cut(b, a);
        }
    }

    pub(crate) fn isolate(&mut self, these: &[usize]) {
        self.separate(these, &self.others(these));
    }

    pub(crate) fn repair_network(&mut self) {
        for (from, to) in std::mem::take(&mut self.cuts) {
            self.sim.repair_oneway(name(from), name(to));
            self.reset_link(from, to);
        }
    }

    /// Breaks the connections between two nodes, with whatever is on its way.
    pub(crate) fn reset_link(&self, a: usize, b: usize) {
        self.world.wires.break_all(wires::host(&name(a)), wires::host(&name(b)));
    }

    /// Nothing gets to or from the node, or to its disk, for so long; then all of it arrives.
    pub(crate) fn pause(&mut self, me: usize, ms: u64) {
        let linked = |other: &usize| !self.cuts.contains(&(me, *other)) && !self.cuts.contains(&(*other, me));
        let others: Vec<usize> = self.others(&[me]).into_iter().filter(linked).collect();
        others.iter().for_each(|other| self.sim.hold(name(me), name(*other)));
        clock::disk_hangs(me, true);
        self.run_for(ms);
        others.iter().for_each(|other| self.sim.release(name(me), name(*other)));
        self.release_disk(me);
    }

    pub(crate) fn release_disk(&self, me: usize) {
        clock::disk_hangs(me, false);
        if let Some(at) = self.running(me) {
            at.node.commit(0); // has the node do the work that waited
        }
    }

    /// Writes a snapshot of a node's state, and gives its index.
    pub(crate) fn snapshot(&self, me: usize) -> Option<u64> {
        let node = self.running(me)?.node;
        node.projection().checkpoint().unwrap();
        let hold = node.projection().hold_checkpoints();
        let index = hold.stored().index;
        let info = SnapshotInfo { site: 0, chain: node.log().chain_hash_at(index).ok()? };
        write_snapshot(&hold, &self.world.dirs[me].join("snapshots"), info, |_| {}).unwrap();
        Some(index)
    }

    pub(crate) fn heal(&mut self) {
        self.repair_network();
        for me in self.others(&[]) {
            self.release_disk(me);
            self.restart(me);
        }
    }

    /// Heals everything, lets the cluster come to rest, and gives what the checker has found.
    pub(crate) fn conclude(&mut self) -> Vec<String> {
        self.heal();
        self.check_leader_completeness();
        let (members, before) = (self.others(&[]), self.world.history.lock().acknowledged.len());
        let is_broken = |rig: &Self| !rig.world.history.lock().violations.is_empty();
        self.until("writing goes on", |rig| {
            (is_broken(rig) || rig.world.history.lock().acknowledged.len() > before + 10).then_some(())
        });
        *self.world.is_loaded.lock() = false;
        self.run_for(1_000);
        let hashes = |rig: &Self| -> Vec<_> {
            members.iter().map(|me| Some(rig.running(*me)?.node.projection().state_hash())).collect()
        };
        self.until("all nodes agree", |rig| {
            (is_broken(rig) || (rig.is_protected() && hashes(rig).windows(2).all(|two| two[0] == two[1]))).then_some(())
        });
        self.run_for(1_000);
        for at in members.iter().filter_map(|me| Some((*me, self.running(*me)?))).collect::<Vec<_>>() {
            self.check_contents(at);
        }
        self.world.history.lock().violations.clone()
    }

    /// No log that ends in a later term than an applied record may end before it. Followers refuse such a leader, so it shows nowhere else.
    fn check_leader_completeness(&self) {
        let nodes: Vec<_> = self.others(&[]).into_iter().filter_map(|me| self.running(me)).collect();
        for (one, other) in nodes.iter().flat_map(|one| nodes.iter().map(move |other| (one, other))) {
            let (applied, end) = (one.node.projection().applied(), other.node.log().last_position());
            if end.epoch > applied.epoch && end.index <= applied.index {
                self.world
                    .history
                    .lock()
                    .violations
                    .push(format!("the logs fork: a later term lacks record {}", applied.index));
            }
        }
    }

    fn check_contents(&self, (me, at): (usize, Running)) {
        let channel = ChannelId(self.world.organisation.channel);
        let all = Key::Message(channel, 0)..=Key::Message(channel, u64::MAX);
        let rows = at.node.projection().rows::<Message>(all, Direction::Up, usize::MAX).unwrap();
        let messages: BTreeMap<u64, String> = (1..).zip(rows.iter().map(|(_, row)| row.body.clone())).collect();
        let mut history = self.world.history.lock();
        history.conclude(&messages);
        history.require(at.node.state_mismatches() == 0, || {
            format!("the state of node {} differs from its recorded hash", me + 1)
        });
        let layout = at.group.cluster().unwrap().layout();
        history.require(layout.copies >= 2, || format!("files have {} copies", layout.copies));
        for send in history.files.clone() {
            let (blob, content) = file_of(send);
            if !layout.holders_of(&blob.hash.0).contains(&(me as u16 + 1)) {
                continue;
            }
            let stored = std::fs::read_to_string(stored_at(&self.world.dirs[me], &blob.hash));
            history.require(stored.is_ok_and(|stored| stored == content), || {
                format!("lost: the file of send {send} on node {}", me + 1)
            });
        }
    }

    /// Concludes, fails on any violation, and says what was checked.
    pub(crate) fn assert_sound(mut self) -> String {
        assert!(self.conclude().is_empty(), "{}", self.describe());
        let history = self.world.history.lock();
        let (sends, files, seconds) = (history.acknowledged.len(), history.files.len(), clock::elapsed_ms() / 1_000);
        format!("{sends} sends, {files} files and {} reads in {seconds} s", history.reads)
    }
}

impl Drop for Rig {
    fn drop(&mut self) {
        self.world.slots.iter().for_each(|slot| slot.lock().running = None);
    }
}
