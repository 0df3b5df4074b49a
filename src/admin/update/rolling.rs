//! The rolling update of a cluster. The leader gives out the turns in the log; each node prepares itself, and in its turn updates itself as
//! a single server does. A node trusts no other with the bundle: it checks the signature against its own keys.

use std::collections::BTreeMap;
use std::io::Read as _;

use futures_util::future::join_all;
use holdfast_base::blobs::{BlobHash, BlobStore};
use holdfast_base::clock::now_ms;
use holdfast_core::cluster::{Rollout, RolloutPhase};
use holdfast_core::command::{Actor, Command, UpdateAct, UpdateCluster};
use holdfast_core::keys::Key;
use holdfast_core::view::ViewExt as _;
use holdfast_replication::{Cluster, ClusterNode, NodeTrouble, Question};
use holdfast_store::node::ProposeError;
use tokio::task::spawn_blocking;
use tokio_util::sync::CancellationToken;

use super::desk::{Refused, Updates};
use super::files::{Run, RunState, Step, Wanted, open_plain};
use super::limits::{BUNDLE_BYTES_MAX, ROLLOUT_ANSWER, ROLLOUT_LOOK};
use super::offer::Upload;
use super::release::Release;
use super::rolling_plan::{self, Said, Seen};
use super::trouble::Trouble;
use super::view::Prepared;
use crate::limits::BLOB_CHUNK_BYTES;

fn failed(error: impl std::fmt::Display) -> Trouble {
    Trouble::new("update_failed", error.to_string())
}

/// How far a node has caught up, as the leader last saw it.
#[derive(Default)]
struct CatchUp {
    applied_index: u64,
    files_missing: u64,
    advanced_ms: u64,
}

impl CatchUp {
    fn observe(&mut self, node: &ClusterNode) {
        let has_applied = node.trouble == Some(NodeTrouble::Behind) && node.applied_index > self.applied_index;
        if has_applied || node.files_missing < self.files_missing {
            self.advanced_ms = now_ms();
        }
        (self.applied_index, self.files_missing) = (node.applied_index, node.files_missing);
    }
}

impl Updates {
    /// The latest rolling update of this cluster.
    pub(super) fn rollout(&self) -> Option<Rollout> {
        let node = &self.parts.node;
        // A state that cannot be read stops the node by itself.
        node.projection()
            .row::<Rollout>(Key::Rollout)
            .ok()
            .flatten()
            .filter(|_| node.is_clustered())
            .map(|row| (*row).clone())
    }

    /// The same if it can still be cancelled, rolled back or accepted.
    pub(super) fn open_rollout(&self) -> Option<Rollout> {
        self.rollout()
            .filter(|it| it.phase().is_running() || it.phase() == RolloutPhase::Done && it.to == self.own.version)
    }

    pub(super) async fn write_rollout(&self, rollout: Rollout) -> Result<(), ProposeError> {
        let command = Command::UpdateCluster(UpdateCluster { layout: None, rollout: Some(rollout) });
        self.propose(&Actor::system(), command).await
    }

    /// Whether all nodes are in sync, so that one after the other can restart.
    pub(super) fn cluster_is_ready(cluster: &Cluster) -> Result<String, Trouble> {
        let nodes = cluster.status().nodes;
        let troubled: Vec<String> =
            nodes.iter().filter(|node| node.trouble.is_some()).map(|node| node.number.to_string()).collect();
        if troubled.is_empty() {
            return Ok(format!("all {} nodes are in sync, and are updated one at a time", nodes.len()));
        }
        let text = format!("not all nodes are in sync (node {}): see `holdfast cluster status`", troubled.join(", "));
        Err(Trouble::new("update_pair_not_in_step", text))
    }

    /// Offers the checked bundle to the other nodes, and begins.
    pub(super) async fn begin_rollout(
        &self,
        actor: &Actor,
        wanted: Wanted,
        (backup, blobs): (bool, &BlobStore),
    ) -> Result<(), Refused> {
        let (path, blobs) = (self.places()?.bundle(), blobs.clone());
        let stored =
            spawn_blocking(move || blobs.put(open_plain(&path).map_err(failed)?, BUNDLE_BYTES_MAX).map_err(failed));
        let bundle = stored.await.map_err(failed)??.hash.0.to_vec().into();
        let run = self.run_of(&wanted);
        self.write_down((actor, UpdateAct::Begin), &run).await?;
        let version = self.rollout().filter(|last| !last.phase().is_running()).map_or(0, |last| last.version);
        let (Run { from, to, started_ms, .. }, allow_downgrade) = (run, wanted.allow_downgrade);
        Ok(self
            .write_rollout(Rollout {
                version,
                started_ms,
                from,
                to,
                bundle,
                allow_downgrade,
                backup,
                ..Rollout::default()
            })
            .await?)
    }

    /// Cancels a rolling update, or rolls a finished one back.
    pub(super) async fn roll_back(&self, actor: &Actor, rollout: Rollout) -> Result<(), Refused> {
        if rollout.phase() == RolloutPhase::Done {
            self.check_cluster_rollback().await?;
        }
        let release = Release { version: rollout.from.clone(), ..Release::default() };
        let run = Run { from: rollout.to.clone(), ..self.run_of(&self.wanted((actor, true), (release, true))) };
        self.write_down((actor, UpdateAct::Back), &run).await?;
        // The leader may have taken a step meanwhile.
        let mut rollout = self.rollout().unwrap_or(rollout);
        if rollout.phase() == RolloutPhase::Done {
            rollout.set_phase(RolloutPhase::RollingBack);
        }
        Ok(self.write_rollout(Rollout { cancelled: true, ..rollout }).await?)
    }

    /// Does this node's part of rolling updates until the server stops. Returns at once outside a cluster.
    pub async fn keep_rolling(self, blobs: BlobStore, stopping: CancellationToken) {
        let Some(cluster) = self.parts.group.cluster() else { return };
        let leading = async {
            let mut catch_ups = BTreeMap::new();
            loop {
                tokio::time::sleep(ROLLOUT_LOOK).await;
                if let Some(rollout) = self.rollout().filter(|it| it.phase().is_running() && self.parts.node.leads()) {
                    self.lead(cluster, &rollout, &mut catch_ups).await;
                }
            }
        };
        let following = async {
            loop {
                tokio::time::sleep(ROLLOUT_LOOK).await;
                // A node that is catching up passes through turns that are long over.
                if let Some(rollout) = self.rollout().filter(|_| cluster.is_current()) {
                    self.take_part(cluster, &rollout, &blobs).await;
                }
            }
        };
        tokio::select! {
            () = stopping.cancelled() => {}
            () = leading => {}
            () = following => {}
        }
    }

    async fn lead(&self, cluster: &Cluster, rollout: &Rollout, catch_ups: &mut BTreeMap<u16, CatchUp>) {
        let status = cluster.status();
        for node in &status.nodes {
            // A new leader has not seen the progress so far, so its wait begins now.
            let unseen = || CatchUp { advanced_ms: now_ms(), ..CatchUp::default() };
            catch_ups.entry(node.number).or_insert_with(unseen).observe(node);
        }
        let progress_ms = |node: u16| {
            let caught_up_ms = catch_ups.get(&node).map(|catch_up| catch_up.advanced_ms);
            caught_up_ms.max(self.parts.group.start_progress_ms(node)).unwrap_or(0)
        };
        let is_alone = status.nodes.iter().filter(|node| node.voter).count() == 1;
        let see = async |node: &ClusterNode| Seen {
            number: node.number.into(),
            is_leader: node.this,
            is_voter: node.voter,
            is_ready: node.trouble.is_none(),
            may_stop: !node.voter || is_alone || status.tolerated_for_writes > 0 || !cluster.is_fit(node.number),
            progress_ms: progress_ms(node.number),
            said: self.said_by(node).await,
        };
        let nodes = join_all(status.nodes.iter().map(see)).await;
        let Some(next) = rolling_plan::next(rollout, &nodes, now_ms()) else { return };
        tracing::info!(phase = ?next.phase(), node = next.turn, to = next.to, error = next.error, "the rolling update goes on");
        if let Err(error) = self.write_rollout(next).await {
            tracing::debug!(?error, "the next step of the rolling update was not logged");
        }
    }

    async fn said_by(&self, node: &ClusterNode) -> Option<Said> {
        if node.this {
            let view = self.view_without_offer(None);
            return Some(Said { version: view.version, run: view.run, prepared: view.prepared });
        }
        let asking = self.parts.group.ask(node.number, Question::of_node("/api/v1/admin/update".to_owned()));
        serde_json::from_slice(&tokio::time::timeout(ROLLOUT_ANSWER, asking).await.ok()?.ok()?.body).ok()
    }

    async fn take_part(&self, cluster: &Cluster, rollout: &Rollout, blobs: &BlobStore) {
        let me = self.parts.group.member();
        let is_prepared = self.prepared.lock().as_ref().is_some_and(|it| it.rollout_ms == rollout.started_ms);
        let has_begun = || self.latest(self.state().as_ref()).is_some_and(|run| run.started_ms == rollout.turn_ms);
        let backs_up = rollout.backup && cluster.backup_node() == Some(me);
        match rollout.phase() {
            RolloutPhase::Preparing if !is_prepared && (!backs_up || cluster.makes_backups()) => {
                let preparing = async {
                    self.fetch_bundle(rollout, blobs).await?;
                    if backs_up { self.back_up().await } else { Ok(()) }
                };
                let error = preparing.await.err();
                *self.prepared.lock() = Some(Prepared { rollout_ms: rollout.started_ms, error });
            }
            RolloutPhase::Updating | RolloutPhase::RollingBack if rollout.turn == u32::from(me) && !has_begun() => {
                if let Err(trouble) = self.take_turn(rollout, blobs).await {
                    let (from, to, started_ms) = (self.own.version.clone(), rollout.to.clone(), rollout.turn_ms);
                    let (state, step, ended_ms, error) =
                        (RunState::Failed, Step::Checking, Some(now_ms()), Some(trouble));
                    *self.run.lock() = Some(Run { state, step, from, to, started_ms, ended_ms, error, system: None });
                }
            }
            RolloutPhase::Accepted if rollout.to == self.own.version && rollout.begun.contains(&me.into()) => {
                if let Err(trouble) = self.close_way_back() {
                    tracing::debug!(%trouble, "the accepted update is not recorded on this node yet");
                }
            }
            _ => {}
        }
    }

    async fn take_turn(&self, rollout: &Rollout, blobs: &BlobStore) -> Result<(), Trouble> {
        let back = rollout.phase() == RolloutPhase::RollingBack;
        // A node that has joined since the start has no bundle yet.
        let release = if back { self.release_before()? } else { self.fetch_bundle(rollout, blobs).await? };
        let wanted = self.wanted((&Actor::system(), back), (release, back || rollout.allow_downgrade));
        let wanted = Wanted { started_ms: rollout.turn_ms, ..wanted };
        self.claim(&wanted)?;
        self.launch(wanted, false);
        Ok(())
    }

    /// Makes the bundle this node's pending update, and checks it.
    async fn fetch_bundle(&self, rollout: &Rollout, blobs: &BlobStore) -> Result<Release, Trouble> {
        let (updates, rollout, blobs) = (self.clone(), rollout.clone(), blobs.clone());
        let fetching = move || {
            let places = updates.places()?;
            let hash = BlobHash(rollout.bundle.as_ref().try_into().map_err(failed)?);
            let is_here = open_plain(&places.bundle()).is_ok_and(|file| {
                blake3::Hasher::new().update_reader(file).is_ok_and(|read| read.finalize() == hash.0)
            });
            if !is_here {
                let gone = |_| {
                    Trouble::new("update_not_offered", "no node that responds has the release file: upload it again")
                };
                let store = blobs.borrow(&hash).map_err(gone)?;
                let (mut source, mut upload) = (store.copy(&hash).map_err(gone)?, Upload::begin(places)?);
                let mut piece = vec![0; BLOB_CHUNK_BYTES];
                while let count @ 1.. = source.read(&mut piece).map_err(failed)? {
                    upload.add(&piece[..count])?;
                }
                upload.finish()?;
            }
            let bundle = updates.offer.look(places)?;
            updates.room(&bundle)?;
            match updates.order(&bundle.release) {
                Err(trouble) if trouble.code == "update_older" && !rollout.allow_downgrade => Err(trouble),
                _ => Ok(bundle.release),
            }
        };
        spawn_blocking(fetching).await.map_err(failed)?
    }
}
