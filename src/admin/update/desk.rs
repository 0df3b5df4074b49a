//! The server's part in updates: takes bundles, checks, makes a backup, holds the level of the rules, and writes down what root's
//! helper is to do. Must never change the program itself, nor ask for anything while a check says no.

use std::sync::Arc;
use std::time::{Duration, Instant};

use holdfast_backup::service::BackupService;
use holdfast_base::blobs::BlobStore;
use holdfast_base::clock::now_ms;
use holdfast_base::ops::disk::free_bytes;
use holdfast_base::ops::durable_file::{create_private_dir, write_private};
use holdfast_core::cluster::{Rollout, RolloutPhase};
use holdfast_core::command::{Actor, Command, Envelope, LEVEL, UpdateAct, rules_at};
use holdfast_core::machine::rules_in_force;
use holdfast_core::refusal::RefusalCode;
use holdfast_replication::{Group, level_held};
use holdfast_store::node::{Node, ProposeError};
use parking_lot::Mutex;
use tokio::task::spawn_blocking;

use super::bundle::Bundle;
use super::files::{self, Run, RunState, State, Step, Wanted, WayBack};
use super::limits::{HELPER_SECONDS_MAX, LOOK, ROOM_BYTES_MIN, RULES_WAIT};
use super::offer::{Offer, Upload};
use super::places::{Installed, Places};
use super::release::Release;
use super::trail::{Peer, Trail};
use super::trouble::Trouble;
use super::view::{Checked, Offered, Prepared, UpdateView};
use super::{hold, mirror};

/// What updates work with.
pub struct UpdateParts {
    /// The node.
    pub node: Node,
    /// The pair.
    pub group: Group,
    /// The backups.
    pub backups: BackupService,
    /// Where new versions are looked for; empty: nowhere.
    pub mirror: String,
    /// A PEM file with certificates to trust for the mirror; empty: none.
    pub mirror_ca_file: String,
    /// The level of commands that the configuration allows; 0: any.
    pub level_max: u32,
    /// The data directory.
    pub data: std::path::PathBuf,
}

/// What somebody wants.
#[derive(Clone, Debug, Default)]
pub(crate) struct Wish {
    /// Which version: it must be the one that waits.
    pub(crate) version: String,
    /// Also when it is older than the one that runs.
    pub(crate) allow_downgrade: bool,
    /// Without a backup before.
    pub(crate) without_backup: bool,
}

/// Why nothing is done: the update has a problem, or the node does not take what belongs to it.
#[derive(Debug)]
pub enum Refused {
    /// The update has a problem.
    Trouble(Trouble),
    /// The node refuses a change.
    Node(ProposeError),
}

impl From<Trouble> for Refused {
    fn from(trouble: Trouble) -> Self {
        Self::Trouble(trouble)
    }
}

impl From<ProposeError> for Refused {
    fn from(error: ProposeError) -> Self {
        Self::Node(error)
    }
}

/// Updates of this server. Clones share it.
#[derive(Clone)]
pub struct Updates(Arc<Inner>);

/// What the handles share.
pub struct Inner {
    pub(super) parts: UpdateParts,
    pub(super) installed: Installed,
    pub(super) own: Release,
    pub(super) offer: Offer,
    /// The run until the helper has it.
    pub(super) run: Mutex<Option<Run>>,
    pub(super) prepared: Mutex<Option<Prepared>>,
    /// What the other data node runs.
    pub(super) peer: Mutex<Option<Peer>>,
    pub(super) trail: Trail,
}

impl std::ops::Deref for Updates {
    type Target = Inner;
    fn deref(&self) -> &Inner {
        &self.0
    }
}

/// How the pair stands, as far as an update has to know.
struct PairNow {
    other: Option<u16>,
    protected: bool,
    summary: String,
}

impl Updates {
    /// The update service of a node.
    pub fn new(parts: UpdateParts) -> Self {
        let installed = Installed::of_this_program();
        let own = installed.release();
        Self(Arc::new(Inner {
            parts,
            installed,
            own,
            offer: Offer::default(),
            run: Mutex::default(),
            prepared: Mutex::default(),
            peer: Mutex::default(),
            trail: Trail::default(),
        }))
    }

    /// The places, where this program can be replaced.
    pub(super) fn places(&self) -> Result<&Places, Trouble> {
        let text = match &self.installed {
            Installed::Managed(places) => return Ok(places),
            Installed::Package => {
                "Holdfast was installed from a package: install the new package with the package manager (apt install ./FILE.deb, dnf install \
                 ./FILE.rpm)"
            }
            Installed::ByHand => {
                "Holdfast was installed manually: stop the server, replace the binary and start it again, or run install.sh once \
                 to enable updates and rollback"
            }
        };
        Err(Trouble::new("update_not_managed", text))
    }

    /// How updates stand.
    pub(crate) async fn view(&self) -> UpdateView {
        let pair = self.pair_now().await;
        let (updates, asked) = (self.clone(), self.clone());
        // A new bundle is read whole.
        let view = spawn_blocking(move || updates.look_at(&pair)).await;
        view.unwrap_or_else(|_| asked.view_without_offer(None))
    }

    fn look_at(&self, pair: &PairNow) -> UpdateView {
        let bundle = self.places().and_then(|places| self.offer.look(places)).ok();
        let offered = bundle.map(|bundle| Offered::new(&bundle, &self.own.version, self.checked(&bundle, pair)));
        self.view_without_offer(offered)
    }

    pub(super) fn view_without_offer(&self, offered: Option<Offered>) -> UpdateView {
        let state = self.state();
        let before = state.as_ref().and_then(|state| self.way_back(state));
        // After a rollback the pair is held at this version's own level, which holds nothing back.
        let held = self.parts.group.settings().to_update().level_held;
        let holds = self.parts.node.serves() && held.is_some_and(|held| held < LEVEL);
        UpdateView {
            version: self.own.version.clone(),
            build: self.own.build.clone(),
            installed: self.installed.word(),
            mirror: self.parts.mirror.clone(),
            offered,
            run: self.latest(state.as_ref()),
            accepted: before.is_none() && !holds && !self.has_hold_file(),
            before: before.map(|before| before.version.clone()),
            rollout: self.rollout().map(Into::into),
            prepared: self.prepared.lock().clone(),
        }
    }

    fn has_hold_file(&self) -> bool {
        hold::held_level(&self.parts.data).is_some_and(|held| self.parts.node.level() <= held)
    }

    /// Whether this node's update is complete, and holds features back until it is accepted.
    pub(crate) fn awaits_acceptance(&self) -> bool {
        let can_roll_back =
            || self.has_hold_file() || self.state().is_some_and(|state| self.way_back(&state).is_some());
        self.parts.node.level() < LEVEL && can_roll_back() && self.is_free().is_ok()
    }

    /// Holds the level of a pair whose updated node has taken over: the other is then updated as a standby, which cannot.
    pub(super) async fn keep_level_held(&self) {
        let (node, group) = (&self.parts.node, &self.parts.group);
        let (settings, level) = (group.settings(), node.level());
        if settings.version() == 0 || !node.serves() {
            return;
        }
        if settings.level() == LEVEL && hold::held_level(&self.parts.data).is_some() {
            // It was accepted at another node.
            drop(hold::release(&self.parts.data));
        } else if settings.to_update().level_held.is_none()
            && settings.level() < LEVEL
            && self.awaits_acceptance()
            && let Err(error) = group.edit(&Actor::system(), |update| update.level_held = Some(level)).await
        {
            tracing::warn!(?error, "cannot hold the command level for a rollback");
        }
    }

    /// What the helper says.
    pub(super) fn state(&self) -> Option<State> {
        self.places().ok()?.state()
    }

    /// The version to which one can still go back: nobody was content yet, and nothing was written that it would not understand.
    fn way_back<'a>(&self, state: &'a State) -> Option<&'a WayBack> {
        let places = self.places().ok()?;
        let level = self.parts.node.level();
        state.way_back.as_ref().filter(|back| !places.is_accepted(back) && (back.level == 0 || level <= back.level))
    }

    /// The latest run: of the helper, or one that it does not have yet.
    pub(super) fn latest(&self, state: Option<&State>) -> Option<Run> {
        let own = self.run.lock().clone();
        let helper = state.map(|state| state.run.clone());
        [own, helper].into_iter().flatten().max_by_key(|run| run.started_ms)
    }

    /// Begins to take a bundle in.
    pub(crate) fn upload(&self) -> Result<Upload, Trouble> {
        let places = self.places()?;
        self.is_free()?;
        Upload::begin(places)
    }

    /// Forgets the bundle that waits.
    pub(crate) fn forget(&self) -> Result<(), Trouble> {
        let places = self.places()?;
        self.is_free()?;
        files::remove(&places.bundle()).map_err(|error| Trouble::of_io("the bundle cannot be removed", &error))
    }

    /// Looks for a newer version where the configuration says.
    pub(crate) async fn look(&self) -> Result<(), Trouble> {
        let (places, mirror) = (self.places()?.clone(), self.parts.mirror.clone());
        self.is_free()?;
        if mirror.is_empty() {
            let text = "no mirror is configured: set update.mirror to a directory or a URL in your network, or upload a release \
                        file";
            return Err(Trouble::new("update_mirror", text));
        }
        let (own, ca_file) = (self.own.version.clone(), self.parts.mirror_ca_file.clone());
        let looked = spawn_blocking(move || mirror::look(&mirror, &ca_file, &places, &own)).await;
        looked.unwrap_or_else(|error| Err(Trouble::new("update_failed", error.to_string())))
    }

    fn is_free(&self) -> Result<(), Trouble> {
        let own = self.latest(self.state().as_ref()).filter(|run| run.state == RunState::Running).map(|run| run.to);
        let Some(to) = own.or_else(|| self.rollout().filter(|it| it.phase().is_running()).map(|it| it.to)) else {
            return Ok(());
        };
        Err(Trouble::new("update_running", format!("the update to {to} is in progress: wait until it finishes")))
    }

    async fn pair_now(&self) -> PairNow {
        let status = self.parts.group.status().await;
        PairNow {
            other: self.parts.group.other_data(),
            protected: status.as_ref().is_some_and(holdfast_replication::PairStatus::is_in_sync),
            summary: status.map(|status| status.summary).unwrap_or_default(),
        }
    }

    /// Looks at everything that has to be in order.
    fn checked(&self, bundle: &Bundle, pair: &PairNow) -> Checked {
        vec![
            ("signature", Ok(format!("signed by {}", bundle.signed_by))),
            ("room", self.room(bundle)),
            ("version", self.order(&bundle.release)),
            ("backup", self.backup(pair)),
            ("pair", self.turn(&bundle.release, pair)),
        ]
    }

    pub(super) fn room(&self, bundle: &Bundle) -> Result<String, Trouble> {
        let folder = self.places()?.programs();
        let free = free_bytes(&folder).map_err(|error| Trouble::of_io("the free space is not known", &error))?;
        let (needed, mib) = (bundle.unpacked + bundle.bytes + ROOM_BYTES_MIN, |bytes: u64| bytes >> 20);
        if free >= needed {
            return Ok(format!("{} MiB are free, {} are needed", mib(free), mib(needed)));
        }
        let text =
            format!("{} needs {} MiB, and {} are free: free some space", folder.display(), mib(needed), mib(free));
        Err(Trouble::new("update_no_room", text))
    }

    pub(super) fn order(&self, release: &Release) -> Result<String, Trouble> {
        let (own, new) = (&self.own.version, &release.version);
        match release.against(own) {
            std::cmp::Ordering::Greater => Ok(format!("{new} is newer than {own}")),
            std::cmp::Ordering::Equal => Err(Trouble::new("update_same", format!("version {own} is already running"))),
            std::cmp::Ordering::Less => {
                let text = format!(
                    "{new} is older than {own}: it may be unable to read newer data. Allow a downgrade to install it anyway"
                );
                Err(Trouble::new("update_older", text))
            }
        }
    }

    fn targets(&self) -> Vec<String> {
        let settings = self.parts.backups.settings().map(|settings| settings.targets).unwrap_or_default();
        settings.into_iter().filter(|target| target.enabled).map(|target| target.name).collect()
    }

    fn backup(&self, pair: &PairNow) -> Result<String, Trouble> {
        if pair.other.is_some() && !self.parts.node.serves() {
            return Ok("not needed: the active node has all data".to_owned());
        }
        match self.targets().as_slice() {
            [] => {
                let text = "there is no backup target: add one, or update without a backup";
                Err(Trouble::new("update_no_backup", text))
            }
            targets => Ok(format!("a backup runs first: {}", targets.join(", "))),
        }
    }

    /// On a pair the standby comes first.
    fn turn(&self, release: &Release, pair: &PairNow) -> Result<String, Trouble> {
        if let Some(cluster) = self.parts.group.cluster() {
            return Self::cluster_is_ready(cluster);
        }
        let Some(other) = pair.other else { return Ok("this is a single server".to_owned()) };
        if !self.parts.node.serves() {
            return Ok("this is the standby, which is updated first".to_owned());
        }
        if !pair.protected {
            let text = format!(
                "the standby is not in sync and could not take over ({}): wait until the pair is protected",
                pair.summary
            );
            return Err(Trouble::new("update_pair_not_in_step", text));
        }
        match self.peer.lock().as_ref().filter(|peer| peer.member == other) {
            Some(peer) if release.against(&peer.version).is_le() => {
                Ok(format!("the standby runs {} and takes over", peer.version))
            }
            known => {
                let runs = known.map_or_else(|| "an unknown version".to_owned(), |peer| peer.version.clone());
                let text = format!("the standby (node {other}) runs {runs}: update it first, then this node");
                Err(Trouble::new("update_standby_first", text))
            }
        }
    }

    /// Begins to install the version that waits. Everything that can be refused is refused here.
    pub(crate) async fn begin(&self, actor: Actor, wish: Wish, blobs: &BlobStore) -> Result<(), Refused> {
        self.places()?;
        self.is_free()?;
        self.ask_peer().await;
        let (updates, pair) = (self.clone(), self.pair_now().await);
        let looked = spawn_blocking(move || {
            let bundle = updates.offer.look(updates.places()?)?;
            let checked = updates.checked(&bundle, &pair);
            Ok::<_, Trouble>((bundle, checked))
        });
        let (bundle, checked) = looked.await.map_err(|error| Trouble::new("update_failed", error.to_string()))??;
        if bundle.release.version != wish.version {
            let text = format!("the pending version is {}, not {:?}", bundle.release.version, wish.version);
            return Err(Trouble::new("update_not_offered", text).into());
        }
        let without = wish.without_backup;
        let may_pass = |trouble: &Trouble| match trouble.code.as_str() {
            "update_older" => wish.allow_downgrade,
            "update_no_backup" => without,
            _ => false,
        };
        if let Some(trouble) =
            checked.into_iter().filter_map(|(_, found)| found.err()).find(|trouble| !may_pass(trouble))
        {
            return Err(trouble.into());
        }
        let wanted = self.wanted((&actor, false), (bundle.release, wish.allow_downgrade));
        if self.parts.node.is_clustered() {
            return self.begin_rollout(&actor, wanted, (!without, blobs)).await;
        }
        self.start((actor, UpdateAct::Begin), wanted, !without).await
    }

    /// Begins to go back to the version before.
    pub(crate) async fn back(&self, actor: Actor) -> Result<(), Refused> {
        self.places()?;
        if let Some(rollout) = self.open_rollout() {
            return self.roll_back(&actor, rollout).await;
        }
        self.is_free()?;
        let wanted = self.wanted((&actor, true), (self.release_before()?, true));
        self.start((actor, UpdateAct::Back), wanted, false).await
    }

    /// The version to which this node can go back.
    pub(super) fn release_before(&self) -> Result<Release, Trouble> {
        let state = self.state();
        let before = state.as_ref().and_then(|state| self.way_back(state)).ok_or_else(Trouble::no_way_back)?;
        Ok(Release { version: before.version.clone(), ..Release::default() })
    }

    pub(super) fn wanted(&self, (actor, back): (&Actor, bool), (release, allow_downgrade): (Release, bool)) -> Wanted {
        Wanted {
            started_ms: now_ms(),
            back,
            release,
            allow_downgrade,
            by: actor.user,
            level: self.parts.node.level(),
            // The members of a pair agree on what they hold.
            holds_level: self.parts.group.settings().version() == 0,
        }
    }

    /// A run at its beginning.
    pub(super) fn run_of(&self, wanted: &Wanted) -> Run {
        Run {
            state: RunState::Running,
            step: Step::Checking,
            from: self.own.version.clone(),
            to: wanted.release.version.clone(),
            started_ms: wanted.started_ms,
            ended_ms: None,
            error: None,
            system: None,
        }
    }

    /// Makes it this node's run, unless another is under way.
    pub(super) fn claim(&self, wanted: &Wanted) -> Result<Run, Trouble> {
        let mut own = self.run.lock();
        if own.as_ref().is_some_and(|run| run.state == RunState::Running) {
            return Err(Trouble::new("update_running", "another update has just begun"));
        }
        Ok(own.insert(self.run_of(wanted)).clone())
    }

    async fn start(&self, (actor, what): (Actor, UpdateAct), wanted: Wanted, backup: bool) -> Result<(), Refused> {
        let run = self.claim(&wanted)?;
        if let Err(error) = self.write_down((&actor, what), &run).await {
            *self.run.lock() = None;
            return Err(error.into());
        }
        self.launch(wanted, backup);
        Ok(())
    }

    /// Carries out the run that was claimed, in the background.
    pub(super) fn launch(&self, wanted: Wanted, backup: bool) {
        let updates = self.clone();
        tokio::spawn(async move {
            if let Err(trouble) = updates.carry_out(wanted, backup).await {
                tracing::error!(%trouble, "the update was not begun; nothing was changed");
                updates.change(|run| {
                    (run.state, run.ended_ms, run.error) = (RunState::Failed, Some(now_ms()), Some(trouble));
                });
                let failed = updates.run.lock().clone();
                if let Some(run) = failed
                    && updates.parts.node.serves()
                    && let Err(error) = updates.note_if_possible(&Actor::system(), UpdateAct::Failed, &run).await
                {
                    tracing::warn!(?error, "the audit trail does not tell of this");
                }
            }
        });
    }

    /// The active writes into the audit trail what begins, and lets the pair hold the level of its rules, so that the way back stays
    /// open.
    pub(super) async fn write_down(&self, (actor, what): (&Actor, UpdateAct), run: &Run) -> Result<(), ProposeError> {
        if !self.parts.node.serves() {
            tracing::info!(act = what.action(), from = run.from, to = run.to, "an update of this standby begins");
            return Ok(());
        }
        let (group, level) = (&self.parts.group, self.parts.node.level());
        // The files only know the latest run: the end of the one before must be in the trail by now.
        if let Some(state) = self.state() {
            self.tell(group.member(), &state.run).await;
        }
        let settings = group.settings();
        if what == UpdateAct::Begin && settings.version() > 0 && settings.to_update().level_held.is_none() {
            group.edit(actor, |update| update.level_held = Some(level)).await?;
        }
        // The standby is back at the old level and keeps the pair there. Version 0.1.0 would report a leftover hold as a problem.
        let other = group.other_data().and_then(|other| settings.member(other));
        let is_spare = settings.to_update().level_held.zip(other).is_some_and(|(held, other)| other.level <= held);
        if what == UpdateAct::Back && is_spare {
            group.edit(actor, |update| update.level_held = None).await?;
        }
        self.note_if_possible(actor, what, run).await
    }

    /// A member of the pair may be too old for the act: then this node's own log tells of it.
    async fn note_if_possible(&self, actor: &Actor, what: UpdateAct, run: &Run) -> Result<(), ProposeError> {
        match self.note(actor, (what, self.parts.group.member()), run).await {
            Err(ProposeError::Refused(refusal)) if refusal.code == RefusalCode::UpgradePending => {
                tracing::warn!(
                    act = what.action(),
                    from = run.from,
                    to = run.to,
                    "a member of the pair is too old for this act"
                );
                Ok(())
            }
            noted => noted,
        }
    }

    pub(super) async fn propose(&self, actor: &Actor, command: Command) -> Result<(), ProposeError> {
        let envelope = Envelope { actor: Some(actor.clone()), command: Some(command) };
        self.parts.node.propose(&envelope).await?.outcome.map(drop).map_err(ProposeError::Refused)
    }

    fn change(&self, change: impl FnOnce(&mut Run)) {
        if let Some(run) = &mut *self.run.lock() {
            change(run);
        }
    }

    /// Makes the backup, says what is wanted, and waits until the helper has taken it over.
    async fn carry_out(&self, wanted: Wanted, backup: bool) -> Result<(), Trouble> {
        let places = self.places()?;
        if backup && self.parts.node.serves() {
            self.change(|run| run.step = Step::BackingUp);
            self.back_up().await?;
        }
        self.change(|run| run.step = Step::Installing);
        let text = serde_json::to_vec(&wanted).map_err(|error| Trouble::new("update_failed", error.to_string()))?;
        let written = create_private_dir(&places.meeting()).and_then(|()| write_private(&places.wanted(), &text));
        written.map_err(|error| Trouble::of_io("the update request cannot be written", &error))?;
        for _ in 0..HELPER_SECONDS_MAX * 1_000 / LOOK.as_millis() as u64 {
            if places.state().is_some_and(|state| state.run.started_ms == wanted.started_ms) {
                // From now on the helper says how it stands.
                *self.run.lock() = None;
                return Ok(());
            }
            tokio::time::sleep(LOOK).await;
        }
        drop(files::remove(&places.wanted()));
        let text = "the update service did not start; nothing was changed. Check it on the server: systemctl status \
                    holdfast-update.path holdfast-update.service";
        Err(Trouble::new("update_helper_silent", text))
    }

    /// Makes a backup on every target that is in use.
    pub(super) async fn back_up(&self) -> Result<(), Trouble> {
        use holdfast_backup::service::{JobKind, JobState};
        let failed = |target: &str, why: String| {
            Trouble::new(
                "update_backup_failed",
                format!("the backup on {target} before the update failed: {why}; nothing was changed"),
            )
        };
        for target in self.targets() {
            let begun = self.parts.backups.start(JobKind::Backup { full: false }, (&target, "update"), Vec::new());
            let id = begun.map_err(|error| failed(&target, error.to_string()))?.id;
            loop {
                let job = self.parts.backups.job(id).map_err(|error| failed(&target, error.to_string()))?;
                match job.state {
                    JobState::Waiting | JobState::Running => tokio::time::sleep(super::limits::BACKUP_LOOK).await,
                    JobState::Done => break,
                    JobState::Cancelled => return Err(failed(&target, "somebody stopped it".to_owned())),
                    JobState::Failed => {
                        return Err(failed(&target, job.outcome.map(|outcome| outcome.text).unwrap_or_default()));
                    }
                }
            }
        }
        Ok(())
    }

    /// Somebody is content with the version that runs: the way back closes, and the rules may use all that it knows.
    pub(crate) async fn accept(&self, actor: Actor) -> Result<(), Refused> {
        if hold::held_level(&self.parts.data).is_none() && self.parts.group.settings().version() == 0 {
            self.places()?;
        }
        self.is_free()?;
        hold::release(&self.parts.data).map_err(|error| Trouble::of_io("the hold cannot be removed", &error))?;
        let state = self.state();
        let back = state.as_ref().and_then(|state| self.way_back(state));
        let (node, group) = (&self.parts.node, &self.parts.group);
        let (settings, is_active) = (group.settings(), node.serves());
        if let Some(rollout) = self.open_rollout() {
            self.write_rollout(Rollout { phase: RolloutPhase::Accepted.into(), ..rollout }).await?;
        }
        if is_active && settings.to_update().level_held.is_some() {
            group.edit(&actor, |update| update.level_held = None).await?;
        }
        if let (Some(state), Some(back)) = (&state, back) {
            if is_active {
                let run =
                    Run { from: back.version.clone(), to: self.own.version.clone(), error: None, ..state.run.clone() };
                self.note_if_possible(&actor, UpdateAct::Accept, &run).await?;
            }
            self.close_way_back()?;
        }
        let own_level = level_held(self.parts.level_max);
        group.set_own_level(own_level);
        if settings.version() == 0 {
            node.set_level(own_level);
            self.wait_for_rules(own_level).await;
        } else if is_active {
            self.wait_for_rules(group.settings().level().min(own_level)).await;
        }
        Ok(())
    }

    /// New features are refused until a background task has raised the rules to those of `level`. It keeps trying after a timeout.
    async fn wait_for_rules(&self, level: u32) {
        let deadline = Instant::now() + RULES_WAIT;
        let is_pending = || rules_in_force(self.parts.node.projection()).is_ok_and(|rules| rules < rules_at(level));
        while is_pending() && Instant::now() < deadline {
            tokio::time::sleep(LOOK).await;
        }
    }

    /// Records on this node that the running version is accepted.
    pub(super) fn close_way_back(&self) -> Result<(), Trouble> {
        let places = self.places()?;
        let Some(back) = self.state().and_then(|state| state.way_back).filter(|back| !places.is_accepted(back)) else {
            return Ok(());
        };
        let written = write_private(&places.accepted(), back.since_ms.to_string().as_bytes());
        written.map_err(|error| Trouble::of_io("it cannot be written down", &error))
    }

    /// How long is waited between two looks at what became of updates.
    pub(super) const fn pause() -> Duration {
        super::limits::TRAIL
    }
}
