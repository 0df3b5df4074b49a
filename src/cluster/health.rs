//! Whether this node serves, stands for election, or needs a snapshot. Nothing here waits for the disk: it may be the disk that hangs.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use bytes::Bytes;
use holdfast_core::cluster::Cluster;
use holdfast_core::failover::{Epoch, Member};
use holdfast_store::node::Consensus as _;
use tokio::time::{Instant, sleep};

use crate::NodeTrouble;
use crate::engine::EngineView;
use crate::limits::{self, ms};
use crate::membership::{majority, voters};
use crate::placement::is_drained;
use crate::service::Shared;
use crate::steward;
use crate::wire::{Append, Position, Rejection, Report};

const REJOIN: &str =
    "run `holdfast cluster invite` on another node, stop this one, and run `holdfast cluster join` here";

#[derive(Default)]
pub(crate) struct Health {
    /// A snapshot is wanted from this node, and must reach this position.
    fill: Option<(Member, Position)>,
    /// The chain hash differs from the majority's.
    has_diverged: bool,
    /// The last record compared, and its chain hash.
    chain: (u64, Bytes),
    /// When this process was first and last rejected as the second with its number.
    duplicate: Option<(Instant, Instant)>,
    /// Why the others refuse this node for good.
    pub(crate) refusal: Option<String>,
    /// Since when this node is named for the backups, and serves.
    pub(crate) backups_since: Option<Instant>,
    pub(crate) exposed_since_ms: Option<u64>,
    pub(crate) connections: u64,
    pub(crate) lacks_media_port: bool,
    /// Of a read replica: see [`Report::path`].
    pub(crate) path: Vec<u32>,
}

impl Shared {
    pub(crate) fn refusal(&self) -> Option<String> {
        self.health.lock().refusal.clone()
    }

    pub(crate) async fn note_rejection(&self, rejection: Rejection) {
        let now = Instant::now();
        let first = {
            let mut health = self.health.lock();
            let lately = health.duplicate.filter(|(_, last)| last.elapsed() < ms(limits::CLUSTER_CURRENT_MS));
            health.duplicate.insert((lately.map_or(now, |(first, _)| first), now)).0
        };
        if rejection.rolled_back {
            self.give_up(format!("its disk was wiped or rolled back, so it has lost what it acknowledged: {REJOIN}"))
                .await;
        } else if first.elapsed() >= ms(limits::CLUSTER_DUPLICATE_MS_MAX) {
            let reason =
                "it is a clone: another node with its number is running. Empty its data directory before it joins";
            self.give_up(reason.to_owned()).await;
        }
    }

    pub(crate) async fn note_removal(&self) {
        self.give_up(format!("it was removed from the cluster: to bring it back, {REJOIN}")).await;
    }

    /// Ends this node's part in the cluster, also after a restart.
    async fn give_up(&self, reason: String) {
        if self.health.lock().refusal.replace(reason.clone()).is_some() {
            return;
        }
        tracing::error!("the cluster refuses this node because {reason}");
        let vote = self.vote.clone();
        if let Err(error) = self.blocking(move || vote.update(|ballot| ballot.refused = reason)).await {
            tracing::error!(%error, "cannot record the refusal");
        }
    }

    pub(crate) fn request_fill(&self, from: Member, position: Position) {
        self.health.lock().fill.get_or_insert((from, position));
    }

    /// Whether this node may take a leader's request. If that contradicts what it has applied, it fetches a snapshot instead, and its own
    /// records are merged as a diverged tail.
    pub(crate) fn may_follow(&self, leader: Member, append: &Append) -> bool {
        if self.is_contradicted_by(append) && !std::mem::replace(&mut self.health.lock().has_diverged, true) {
            tracing::error!(leader, "the leader lacks records that this node has applied: a disk was rolled back");
        }
        let has_diverged = self.health.lock().has_diverged;
        if has_diverged {
            self.request_fill(leader, Position::default());
        }
        !has_diverged
    }

    pub(crate) fn is_filling(&self) -> bool {
        self.health.lock().fill.is_some()
    }

    /// The least that a snapshot must hold to replace this node's log: all that the node may have acknowledged.
    pub(crate) fn fill_floor(&self) -> Position {
        let requested = self.health.lock().fill.map(|(_, position)| position);
        requested.max(self.engine.get().map(|engine| engine.last())).unwrap_or_default()
    }

    fn own_trouble(&self) -> Option<NodeTrouble> {
        let is_damaged = self.health.lock().has_diverged || self.node.log().damage().known().is_some();
        let share = self.host.file_share();
        let troubles = [
            (self.node.waits_for_disk() >= ms(limits::CLUSTER_DISK_HANGS_MS), NodeTrouble::DiskHangs),
            (self.is_filling(), NodeTrouble::Filling),
            (!self.node.accepting(), NodeTrouble::DiskFull),
            (is_damaged, NodeTrouble::LogDamaged),
            (!self.relay.barriers.is_current(), NodeTrouble::Behind),
            (self.lacks_files(self.me, (share.layout, share.missing)), NodeTrouble::FilesMissing),
        ];
        troubles.into_iter().find_map(|(applies, trouble)| applies.then_some(trouble))
    }

    pub(crate) fn trouble_of(&self, member: Member) -> Option<NodeTrouble> {
        if member == self.me {
            return self.own_trouble();
        }
        let peer = self.peers.get(member);
        let counted = (peer.report.layout, peer.report.files_missing);
        peer.trouble().or_else(|| self.lacks_files(member, counted).then_some(NodeTrouble::FilesMissing))
    }

    /// Whether a node that has counted by this version of the layout, and misses so many files, may lack some of its share now.
    fn lacks_files(&self, member: Member, (version, missing): (u64, u64)) -> bool {
        let layout = self.layout();
        layout.replica(member).is_none() && (layout.holder(member).is_none() || version < layout.version || missing > 0)
    }

    pub(crate) fn is_fit(&self, member: Member) -> bool {
        crate::status::is_fit(self.trouble_of(member))
    }

    pub(crate) fn can_serve(&self, members: &Cluster, member: Member) -> bool {
        self.is_fit(member) && !is_drained(members, member)
    }

    /// Whether this node is drained, and another voter can take its clients. Being behind does not count: without a leader all are.
    pub(crate) fn rests(&self, members: &Cluster) -> bool {
        let takes_over = |node: &Member| !is_drained(members, *node) && self.is_sound(*node);
        is_drained(members, self.me) && voters(members).iter().any(takes_over)
    }

    fn is_sound(&self, member: Member) -> bool {
        self.is_fit(member) || self.trouble_of(member) == Some(NodeTrouble::Behind)
    }

    pub(crate) fn report(&self) -> Report {
        let (chain_index, chain) = self.health.lock().chain.clone();
        let (connections, share) = (self.health.lock().connections, self.host.file_share());
        let path = self.health.lock().path.clone();
        let lacks_media_port = self.health.lock().lacks_media_port;
        let applied_epoch = *self.relay.epoch.borrow();
        Report {
            applied_epoch,
            applied: self.relay.published_index(),
            last: Some(self.candidate_end()),
            lost_end: self.lost_end(),
            trouble: self.own_trouble().map(i32::from),
            files_missing: share.missing,
            files_lost: share.lost,
            files_unavailable: share.unavailable,
            unreached: self.others().filter(|node| !self.peers.is_reached(*node)).map(u32::from).collect(),
            is_full: !self.node.accepting(),
            chain_index,
            chain,
            connections,
            path,
            layout: share.layout,
            disk_mib: share.disk_mib,
            files: share.files,
            file_bytes: share.bytes,
            is_replica: self.is_replica,
            lacks_media_port,
        }
    }

    /// Whether the other voters are a majority with sound disks. Being behind does not count against them: without a leader all are.
    ///
    /// Nodes with a damaged log are repaired in turn, by number and the leader last. Those that wait still take records, so they count.
    fn is_dispensable(&self, view: &EngineView) -> bool {
        let voters = voters(&view.members);
        let is_damaged = |node: Member| self.trouble_of(node) == Some(NodeTrouble::LogDamaged);
        let turn = |node: Member| (view.leader == Some(node), node);
        let waits = |node: Member| {
            view.leader.is_some() && is_damaged(self.me) && is_damaged(node) && turn(node) > turn(self.me)
        };
        voters.iter().filter(|node| **node != self.me && (self.is_sound(**node) || waits(**node))).count()
            >= majority(voters.len())
    }

    /// Whether this node should leave the leadership to others.
    fn gives_way(&self, view: &EngineView) -> bool {
        let is_untrusted = self.health.lock().has_diverged || self.refusal().is_some();
        is_untrusted
            || match self.own_trouble() {
                Some(NodeTrouble::DiskHangs | NodeTrouble::Filling) => true,
                Some(NodeTrouble::DiskFull | NodeTrouble::LogDamaged) => self.is_dispensable(view),
                _ => false,
            }
    }

    /// Tells the node and the engine what this node may do now.
    fn update_standing(&self, view: &EngineView) {
        let gives_way = self.gives_way(view);
        // The state has all that a damaged log has lost.
        let has_sound_state = self.own_trouble() == Some(NodeTrouble::LogDamaged) && !self.health.lock().has_diverged;
        let is_able = self.relay.barriers.is_current() && (!gives_way || has_sound_state) && self.refusal().is_none();
        // A drained node still stands for election, and then hands over: it may be the only one with every committed record.
        let serves = is_able && !self.rests(&view.members);
        let leads = serves && view.has_majority && *self.relay.epoch.borrow() == view.epoch;
        let served = self.node.serves();
        let may_stand = !gives_way && self.may_vote_for(Some(self.log_end()));
        self.engine.get().inspect(|engine| engine.set_may_stand(may_stand));
        self.node.set_standing(serves, leads, view.epoch);
        if served != serves {
            tracing::info!("this node {}", if serves { "serves" } else { "has stopped serving" });
        }
        if served && !serves {
            self.host.close_sessions();
        }
        self.relay.expire(!serves);
        let voters = voters(&view.members);
        let is_full = |node: &&Member| {
            if **node == self.me { !self.node.accepting() } else { self.peers.get(**node).report.is_full }
        };
        self.relay.has_room.store(voters.iter().filter(is_full).count() < majority(voters.len()), Ordering::Relaxed);
        let is_named = view.members.seat(self.me).is_some_and(|seat| seat.backups);
        let mut health = self.health.lock();
        health.backups_since = (serves && is_named).then(|| health.backups_since.unwrap_or_else(Instant::now));
    }
}

/// Keeps this node's standing true. Returns why the engine has stopped.
pub(crate) async fn supervise(shared: &Shared) -> String {
    let mut leader = None;
    loop {
        let view = shared.view();
        if let Some(failure) = view.failure {
            return failure;
        }
        if std::mem::replace(&mut leader, view.leader) != view.leader {
            tracing::info!(leader, term = Epoch(view.epoch).number(), "the leader has changed");
        }
        shared.update_standing(&view);
        shared.note_exposure(&view);
        sleep(ms(limits::CLUSTER_HEALTH_MS)).await;
    }
}

/// Hands over, and replaces the log, when this node's disk calls for it. Runs until it is dropped.
pub(crate) async fn repair(shared: Arc<Shared>) {
    let mut purged_for_damage = 0;
    loop {
        sleep(ms(limits::CLUSTER_HEALTH_MS)).await;
        let view = shared.view();
        if shared.host.is_retired(shared.me) {
            shared.note_removal().await;
        }
        let is_damaged = shared.own_trouble() == Some(NodeTrouble::LogDamaged);
        match (shared.next_hop(view.leader), shared.engine.get()) {
            (Some(leader), Some(engine)) if leader == shared.me => {
                let should_leave = shared.gives_way(&view) || shared.rests(&view.members);
                let has_left = should_leave && steward::transfer(&shared, engine, None).await.is_ok();
                // Followers that lack the damaged records get a snapshot instead.
                let damaged_upto = shared.node.log().whole_from().min(shared.relay.published_index());
                if is_damaged && !has_left && damaged_upto > purged_for_damage && engine.purge(damaged_upto).await {
                    purged_for_damage = damaged_upto;
                }
            }
            (Some(source), _) if is_damaged && shared.gives_way(&view) => {
                shared.request_fill(source, Position::default())
            }
            _ => {}
        }
        let fill = shared.health.lock().fill;
        if let Some((from, _)) = fill {
            shared.host.fill(from).await;
            shared.health.lock().fill = None;
            sleep(ms(limits::CLUSTER_CALL_MS_MAX)).await;
        }
    }
}

/// Compares the chain hash with the other voters', until it is dropped.
pub(crate) async fn compare_chains(shared: Arc<Shared>) {
    loop {
        sleep(ms(limits::CLUSTER_COMPARE_MS)).await;
        let (applied, voters, log) =
            (shared.relay.published_index(), voters(&shared.view().members), shared.node.log().clone());
        let peers = voters.iter().map(|node| shared.peers.get(*node)).filter(|peer| peer.is_reached());
        let reports: Vec<Report> =
            peers.map(|peer| peer.report).filter(|report| (1..=applied).contains(&report.chain_index)).collect();
        let compare = move || {
            let differs =
                |report: &&Report| log.chain_hash_at(report.chain_index).is_ok_and(|own| own[..] != report.chain[..]);
            (log.chain_hash_at(applied).ok(), reports.iter().filter(differs).count())
        };
        let (own, differing) = shared.blocking(compare).await;
        let mut health = shared.health.lock();
        if let Some(own) = own {
            health.chain = (applied, Bytes::copy_from_slice(&own));
        }
        if differing >= majority(voters.len()) && !std::mem::replace(&mut health.has_diverged, true) {
            tracing::error!(
                index = applied,
                "this node's log differs from the majority's; it stops serving and is filled again"
            );
        }
    }
}
