//! The operator's side of the pair: inviting, letting in, removing, switching over, promoting. Every change of the members
//! is a record of the log; nothing here changes a member's mind about votes or acknowledgements.

use std::sync::Arc;
use std::time::Duration;

use holdfast_base::clock::{now_ms, now_seconds};
use holdfast_base::ops::disk::size_text;
use holdfast_cluster::OrderRefusal;
use holdfast_core::command::{Actor, Command, Envelope, LEVEL, NotePair, PairEvent, UpdatePair};
use holdfast_core::failover::{Epoch, Member, Order, Role};
use holdfast_core::pair;
use holdfast_core::refusal::Refusal;
use holdfast_core::rows::{PairMember, PairMemberKind};
use holdfast_store::last_copy::{self, Evidence};
use holdfast_store::node::{Node, ProposeError};
use prost::Message as _;

use super::cluster::founding::JoinMark;
use super::context::{Context, Said};
use super::edit::edit_settings;
use super::invite::{Admitted, Invitation, InviteError, Inviter, Invites, JoinDesk, NewMember};
use super::net::BoxFuture;
use super::notices::troubled;
use super::pki::{self, PairPki};
use super::service::Group;
use super::settings::PairSettings;
use super::wire::{JoinRequest, Refused};
use crate::limits;

/// Why an operator's wish was not fulfilled.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DeskError {
    /// The stable code.
    pub code: &'static str,
    /// What happened and what to do, in one sentence.
    pub text: String,
}

impl DeskError {
    pub(super) fn new(code: &'static str, text: impl Into<String>) -> Self {
        Self { code, text: text.into() }
    }

    /// There is no pair yet.
    #[must_use]
    pub fn no_pair() -> Self {
        Self::new("pair_none", "there is no pair yet: create one with `holdfast pair invite`")
    }

    pub(super) fn failed(error: impl std::fmt::Display) -> Self {
        Self::new("pair_failed", error.to_string())
    }
}

impl std::fmt::Display for DeskError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.text)
    }
}

impl std::error::Error for DeskError {}

/// A refusal of the rules, for people.
pub(super) fn refusal_text(refusal: &Refusal) -> String {
    refusal.code.title().to_owned()
}

impl From<ProposeError> for DeskError {
    fn from(error: ProposeError) -> Self {
        match error {
            ProposeError::Refused(refusal) => Self::new("pair_refused", refusal_text(&refusal)),
            ProposeError::NotActive => Self::new("not_active", "this node is not the active one: ask the other"),
            ProposeError::Busy => Self::new("busy", "the node is busy; try again"),
            ProposeError::DiskFull => Self::new("disk_full", "the disk is nearly full"),
            ProposeError::Stopping => Self::new("shutting_down", "the node is stopping"),
            ProposeError::State(error) => Self::failed(error),
        }
    }
}

/// What the desk works with. Clones share it.
#[derive(Clone)]
pub(super) struct Desk {
    pub(super) context: Arc<Context>,
    pub(super) node: Node,
    pub(super) invites: Arc<Invites>,
}

impl Desk {
    fn pair_dir(&self) -> std::path::PathBuf {
        self.context.place.data.join("pair")
    }

    /// The addresses at which the others reach this node: as configured, else the one that packets leave from.
    fn own_addresses(&self) -> Result<Vec<String>, DeskError> {
        let unknown = "this machine has no network: set pair.addresses in the configuration file to its address";
        let addresses = self.context.peer_port.addresses();
        if addresses.is_empty() { Err(DeskError::new("pair_address", unknown)) } else { Ok(addresses) }
    }

    /// Logs the change even if it leaves the settings as they are, so that it is audited, and refused on a standby.
    async fn edit(&self, actor: &Actor, change: impl Fn(&mut UpdatePair) + Send + Sync) -> Result<(), ProposeError> {
        let always = |update: &mut UpdatePair| {
            change(update);
            true
        };
        edit_settings((&self.context, &self.node), actor, always).await.map(drop)
    }

    /// Makes this node the first member of its pair, if it is in none.
    pub(super) async fn become_member(&self, pki: &PairPki, actor: Actor) -> Result<(), DeskError> {
        let settings = self.context.settings.refresh(&self.node).map_err(DeskError::failed)?;
        let own = self.context.member;
        let me = PairMember {
            number: own.into(),
            kind: PairMemberKind::Data.into(),
            addresses: self.own_addresses()?,
            client_url: self.context.client_url(),
            fingerprint: pki.as_allowed().fingerprint.to_vec().into(),
            name: host_name(),
            level: self.context.level(),
        };
        if settings.member(own).is_some_and(|known| PairMember { name: known.name.clone(), ..me.clone() } == *known) {
            return Ok(());
        }
        let change = |update: &mut UpdatePair| {
            update.members.retain(|member| member.number != u32::from(own));
            update.members.push(me.clone());
        };
        Ok(self.edit(&actor, change).await?)
    }

    /// As long as this node is the active: keeps what the settings say of the members true, as they change with an upgrade
    /// or another configuration.
    pub(super) async fn keep_settings_true(self) {
        let mut look = tokio::time::interval(Duration::from_millis(limits::PAIR_TRUTH_MS));
        look.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        let mut refused = None;
        loop {
            look.tick().await;
            let settings = self.context.settings.latest();
            if !self.node.leads() || settings.version() == 0 {
                continue;
            }
            let Some(update) = self.true_settings(&settings) else { continue };
            if refused.as_ref() == Some(&update) {
                continue; // the rules said no; they will say it again
            }
            // After another change, the next look decides again.
            let change = |current: &mut UpdatePair| {
                let is_same_version = current.version == update.version;
                current.clone_from(&update);
                is_same_version
            };
            let saved = edit_settings((&self.context, &self.node), &Actor::system(), change).await;
            if let Err(error) = saved.map_err(DeskError::from) {
                tracing::warn!(%error, "cannot save the members' details in the pair's settings");
                refused = Some(update);
            }
        }
    }

    /// The change that makes the settings say what the members say; `None` when they do.
    fn true_settings(&self, settings: &PairSettings) -> Option<UpdatePair> {
        let mut update = settings.to_update();
        // A pair that has become a cluster has no use for its witness.
        update.members.retain(|member| member.kind() == PairMemberKind::Data || !self.node.is_clustered());
        for member in &mut update.members {
            let number = Member::try_from(member.number).ok()?;
            let own = number == self.context.member;
            let said = if own {
                let (level, client_url) = (self.context.level(), self.context.client_url());
                Some(Said {
                    level,
                    client_url,
                    next: self.context.renewal.wanted(),
                    ahead_ms: 0,
                    version: String::new(),
                })
            } else {
                self.context.hello_of(number)
            };
            let Some(Said { level, client_url, next, .. }) = said else { continue };
            member.level = level;
            if let Some(next) = next {
                member.fingerprint = next.to_vec().into();
            }
            if member.kind() == PairMemberKind::Data && pair::is_client_url(&client_url) {
                member.client_url = client_url;
            }
            let addresses = if own {
                self.context.peer_port.corrected(&member.addresses, self.context.contacts.reached_at())
            } else {
                self.context.contacts.moved_to(number, settings)
            };
            if let Some(addresses) = addresses {
                member.addresses = addresses;
            }
        }
        (update.members != settings.0.members).then_some(update)
    }

    pub(super) fn note(&self, what: PairEvent, (member, text): (Member, String)) {
        let note = NotePair { what: what.into(), member: member.into(), text, ..NotePair::default() };
        self.context.notices.write_later(note);
    }

    /// Puts a switchover into the audit trail before it begins: the old active can write nothing afterwards.
    async fn note_switchover(&self, reason: SwitchoverReason) {
        let (what, member) = (PairEvent::Switchover.into(), self.context.member.into());
        let note = NotePair { what, member, text: reason.text().to_owned(), ..NotePair::default() };
        let envelope = Envelope { actor: Some(Actor::system()), command: Some(Command::NotePair(note)) };
        let patience = Duration::from_millis(limits::SWITCHOVER_NOTE_MS_MAX);
        match tokio::time::timeout(patience, self.node.propose(&envelope)).await {
            Ok(Ok(_)) => {}
            Ok(Err(error)) => tracing::warn!(?error, "a switchover could not be recorded in the audit log"),
            Err(_) => tracing::warn!("a switchover was not recorded in the audit log in time"),
        }
    }

    /// The member that a joining machine has been. In a cluster, a copy of a node that still responds must not remove the original.
    fn retired_by(&self, claimed: Option<Member>) -> Option<u32> {
        let is_alive = |member: &Member| {
            *member == self.context.member || self.node.is_clustered() && self.context.is_reached(*member)
        };
        claimed.filter(|member| !is_alive(member)).map(u32::from)
    }

    /// Lets a machine in that held a valid token; with `upstreams`, as a read replica.
    async fn let_in(&self, new: NewMember, upstreams: Option<Vec<Member>>) -> Result<Admitted, DeskError> {
        if let Some(cluster) = self.context.cluster.get() {
            cluster.announce(new.member, upstreams.as_deref()).await?;
        }
        let retired = self.retired_by(new.retired_member);
        let member = PairMember {
            number: new.member.into(),
            kind: new.kind.into(),
            addresses: new.addresses,
            client_url: new.client_url,
            fingerprint: new.fingerprint.to_vec().into(),
            name: new.name.clone(),
            level: new.level,
        };
        let change = |update: &mut UpdatePair| {
            if update.members.iter().any(|other| other.number == member.number) {
                return false;
            }
            update.members.retain(|other| Some(other.number) != retired);
            if new.kind == PairMemberKind::Witness {
                // A new witness takes the place of the old one.
                update.members.retain(|other| other.kind() != PairMemberKind::Witness);
            }
            update.members.push(member.clone());
            true
        };
        if !edit_settings((&self.context, &self.node), &Actor::system(), change).await? {
            return Err(OrderRefusal::NumberTaken.into());
        }
        let settings = self.context.settings.latest();
        let kind = if upstreams.is_some() { "read replica" } else { self.name_of(new.kind) };
        self.note(PairEvent::Joined, (new.member, format!("{} as {kind}, version {}", new.name, new.version)));
        let tls_dir = self.context.place.data.join("tls");
        let web_ca = match new.kind {
            PairMemberKind::Data => Some(web_ca(&tls_dir)?),
            PairMemberKind::Witness => None,
        };
        let mark = JoinMark { cluster: self.node.is_clustered(), replica: upstreams.is_some() };
        Ok(Admitted { settings: [settings.0.encode_to_vec(), mark.encode_to_vec()].concat().into(), web_ca })
    }

    /// What a new member of this kind becomes, for the audit trail.
    fn name_of(&self, kind: PairMemberKind) -> &'static str {
        match kind {
            PairMemberKind::Witness => "witness",
            PairMemberKind::Data if self.node.is_clustered() => "node",
            PairMemberKind::Data => "standby",
        }
    }
}

/// The CA of the HTTPS certificates; made now when a reverse proxy has done without one so far.
fn web_ca(tls_dir: &std::path::Path) -> Result<pki::WebCa, DeskError> {
    if !tls_dir.join("ca.pem").exists() {
        holdfast_base::tls::ensure_ca(tls_dir, now_seconds()).map_err(DeskError::failed)?;
    }
    pki::read_web_ca(tls_dir).map_err(DeskError::failed)
}

impl JoinDesk for Desk {
    fn next_number<'a>(&'a self, request: &'a JoinRequest) -> BoxFuture<'a, Result<Member, Refused>> {
        Box::pin(async move {
            let settings = self.context.settings.refresh(&self.node).map_err(|e| told(&DeskError::failed(e)))?;
            let retired = self.retired_by(request.retired_member);
            let others = settings.0.members.iter().filter(|one| Some(one.number) != retired);
            if others.count() >= holdfast_core::limits::CLUSTER_NODES_MAX {
                return Err(told(&DeskError::cluster_full()));
            }
            let full = request.kind == PairMemberKind::Data
                && !self.node.is_clustered()
                && settings.0.members.iter().any(|member| {
                    member.kind() == PairMemberKind::Data
                        && member.number != u32::from(self.context.member)
                        && Some(member.number) != retired
                });
            if full {
                let text = "there is a standby already: remove it with `holdfast pair leave` on the active node first";
                return Err(told(&DeskError::new("pair_full", text)));
            }
            Ok(Member::try_from(pair::next_number(&settings.0)).unwrap_or(Member::MAX))
        })
    }

    fn admit(&self, new: NewMember) -> BoxFuture<'_, Result<Admitted, Refused>> {
        Box::pin(async move { self.let_in(new, None).await.map_err(|error| told(&error)) })
    }

    fn admit_replica(&self, new: NewMember, upstreams: Vec<Member>) -> BoxFuture<'_, Result<Admitted, Refused>> {
        Box::pin(async move { self.let_in(new, Some(upstreams)).await.map_err(|error| told(&error)) })
    }
}

fn told(error: &DeskError) -> Refused {
    Refused::new(error.code, &error.text, Epoch::default())
}

/// What people call this machine.
#[must_use]
pub fn host_name() -> String {
    let name = holdfast_base::address::host_name();
    if name.is_empty() { "node".to_owned() } else { name }
}

/// Why an active hands over as planned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SwitchoverReason {
    /// An operator said so.
    Ordered,
    /// The server was told to stop.
    Stopping,
    /// The active's disk is full, and the standby's is not.
    DiskFull,
}

impl SwitchoverReason {
    /// For the audit trail.
    const fn text(self) -> &'static str {
        match self {
            Self::Ordered => "by an operator's order",
            Self::Stopping => "the active server stops",
            Self::DiskFull => "the disk of the active is full",
        }
    }
}

/// What `promote --force` would mean, told before it is done.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, utoipa::ToSchema)]
pub struct ForceReport {
    /// Records that the other node is known to have acknowledged and this one lacks.
    pub records_lost: u64,
    /// Files that messages refer to and this node lacks.
    pub files_lost: u64,
    /// The nodes have not compared all files, so this node may lack more.
    pub files_unchecked: bool,
    /// When the other node was last heard, in milliseconds before now; null: never since this node started.
    pub peer_heard_ms_ago: Option<u64>,
    /// Whether this node is active already, so that nothing would be lost and little changed.
    pub active: bool,
    /// The same in one sentence.
    pub text: String,
}

impl Group {
    /// Ends the hold that this node was started with, also for a pair or cluster that it founds later.
    pub fn set_own_level(&self, level: u32) {
        self.context.accepted_level.get_or_init(|| level);
    }

    /// Makes an invitation for a standby or a witness, and opens the peer port if it is not open yet.
    ///
    /// # Errors
    /// [`DeskError`] with what to do.
    pub async fn invite(&self, kind: PairMemberKind, actor: Actor) -> Result<Invitation, DeskError> {
        let invitation = self.create_invitation(kind, &actor).await?;
        self.audit_order(actor, PairEvent::Invited, (0, self.desk.name_of(kind).to_owned()));
        Ok(invitation)
    }

    /// The same without the audit record.
    pub(crate) async fn create_invitation(&self, kind: PairMemberKind, actor: &Actor) -> Result<Invitation, DeskError> {
        let desk = &self.desk;
        self.check_invitation(kind)?;
        if self.node.role() != holdfast_store::node::Role::Active {
            return Err(ProposeError::NotActive.into());
        }
        let (dir, cluster, member) = (desk.pair_dir(), self.context.identity.cluster, self.context.member);
        let pki = PairPki::load_or_create(&dir, cluster, member, now_seconds()).map_err(DeskError::failed)?;
        desk.become_member(&pki, actor.clone()).await?;
        if self.context.tls.get().is_none() {
            let allowed = super::context::allowed(&self.context.settings.latest());
            let tls = pki.tls(Arc::new(arc_swap::ArcSwap::from_pointee(allowed))).map_err(DeskError::failed)?;
            let port = |e| {
                DeskError::new(
                    "pair_port",
                    format!("the peer port {} cannot be opened: {e}", desk.context.peer_port.listen()),
                )
            };
            self.enable(tls).await.map_err(port)?;
            self.context.renewal.look_again();
        }
        desk.invites.invite(&pki, desk.own_addresses()?, (kind, now_ms())).map_err(|error| match error {
            InviteError::TooMany => DeskError::new("pair_refused", error.to_string()),
            _ => DeskError::failed(error),
        })
    }

    /// Removes a member for ever: its number never comes back. `None` removes the other data node.
    ///
    /// # Errors
    /// [`DeskError`] with what to do; also when the member holds the last copy of a file.
    pub async fn remove(&self, member: Option<Member>, actor: Actor) -> Result<Member, DeskError> {
        let other = self.other_data();
        if let Some(other) = other.filter(|other| member.is_none_or(|member| member == *other)) {
            self.refuse_to_drop_files(other).await?;
            self.refuse_to_drop_unmerged(&[other]).await?;
            self.refuse_to_drop_records().await?;
        }
        self.remove_by_force(member, actor).await
    }

    /// Refuses while the other data node may hold the only copy of a file.
    async fn refuse_to_drop_files(&self, other: Member) -> Result<(), DeskError> {
        if self.node.role() != holdfast_store::node::Role::Active {
            return Err(ProposeError::NotActive.into());
        }
        let missing = self.last_copies_there().await.map_err(DeskError::failed)?;
        if last_copy::guard("the other node", Evidence::Compared { without_copy: missing.len() as u64 }).is_ok() {
            return Ok(());
        }
        let (count, size) = (missing.len(), size_text(missing.iter().map(|content| content.bytes).sum()));
        let only = format!("{count} files ({size}) are only on the other data node");
        if self.context.is_reached(other) && self.node.accepting() {
            return Err(DeskError::new("pair_files_pending", format!("{only} and are being copied here")));
        }
        let text = format!(
            "{only}, and cannot be copied now: start it and wait until `holdfast status` says protected; if it is lost for good, \
             `holdfast pair leave --force` removes it without these files"
        );
        Err(DeskError::new("pair_last_copy", text))
    }

    /// Waits a moment for the files to be on both nodes, and refuses if they are not.
    pub(super) async fn require_files_on_both(&self) -> Result<(), DeskError> {
        let until = tokio::time::Instant::now() + Duration::from_millis(limits::FILE_COMPARE_WAIT_MS);
        loop {
            let status = self.driver().status().await.ok_or_else(stopping)?;
            let (files, _) = self.files_of(&status);
            if files.is_complete() {
                return Ok(());
            }
            if !status.peer.is_some_and(|peer| self.context.is_reached(peer.member)) {
                let text = format!("the standby does not answer and may lack files: {}", files.progress());
                return Err(DeskError::new("pair_exposed", text));
            }
            if tokio::time::Instant::now() >= until {
                return Err(DeskError::new("pair_files_pending", files.progress()));
            }
            tokio::time::sleep(Duration::from_millis(limits::SWITCHOVER_LOOK_MS)).await;
        }
    }

    /// As [`remove`](Self::remove), also when files are lost with the member.
    ///
    /// # Errors
    /// [`DeskError`] with what to do.
    pub async fn remove_by_force(&self, member: Option<Member>, actor: Actor) -> Result<Member, DeskError> {
        self.require_pair()?;
        let settings = self.context.settings.refresh(&self.node).map_err(DeskError::failed)?;
        let own = self.context.member;
        let Some(member) = member.or(settings.others(own).0) else {
            return Err(DeskError::new("pair_no_peer", "there is no other data node"));
        };
        if member == own {
            let text = "the active node cannot leave: switch over first, then remove this node from the new active";
            return Err(DeskError::new("pair_active_stays", text));
        }
        if settings.member(member).is_none() {
            return Err(DeskError::new("pair_member_not_found", format!("there is no member {member}")));
        }
        self.edit(&actor, |update| update.members.retain(|one| one.number != u32::from(member))).await?;
        self.audit_order(actor, PairEvent::Left, (member, String::new()));
        Ok(member)
    }

    /// Hands over to the standby as planned, and waits until it is active or it is clear that it will not be. The reason
    /// is in the audit trail.
    ///
    /// # Errors
    /// [`DeskError`] with why not.
    pub async fn switchover(&self, reason: SwitchoverReason) -> Result<Member, DeskError> {
        self.require_pair()?;
        let before = self.driver().status().await.ok_or_else(stopping)?;
        let refuse = |code, text: &str| Err(DeskError::new(code, text));
        let Some(peer) = before.peer else { return refuse("pair_no_peer", "there is no other data node") };
        if before.role != Role::Active {
            return refuse("not_active", "this node is not the active one: ask the other");
        }
        if !before.protected {
            let text = "the standby does not have everything yet: wait until `holdfast status` says protected";
            return refuse("pair_exposed", text);
        }
        if let Some(trouble) = before.peer_trouble.filter(|trouble| !trouble.may_be_active()) {
            let text = format!("the standby takes nothing over now: {}", troubled(trouble));
            return refuse("pair_standby_away", &text);
        }
        self.require_files_on_both().await?;
        self.desk.note_switchover(reason).await;
        self.driver().order(Order::Switchover).await;
        let until = tokio::time::Instant::now() + Duration::from_millis(limits::SWITCHOVER_WAIT_MS_MAX);
        while tokio::time::Instant::now() < until {
            let status = self.driver().status().await.ok_or_else(stopping)?;
            if status.active == Some(peer.member) {
                return Ok(peer.member);
            }
            if status.role == Role::Active && !status.switchover {
                return refuse(
                    "pair_switchover_failed",
                    "the standby did not take over in time; this node is still the active one",
                );
            }
            tokio::time::sleep(Duration::from_millis(limits::SWITCHOVER_LOOK_MS)).await;
        }
        refuse("pair_switchover_unknown", "the outcome is not known yet: check `holdfast status` on both nodes")
    }

    /// What `promote --force` would lose.
    ///
    /// # Errors
    /// [`DeskError`] when the node stops.
    pub async fn force_report(&self) -> Result<ForceReport, DeskError> {
        self.require_pair()?;
        let status = self.driver().status().await.ok_or_else(stopping)?;
        if status.log.index == 0 && self.node.applied_index() == 0 {
            let text = "this node was never filled and has no data, so it cannot become active: start the other node, or restore a \
                        backup if that is lost";
            return Err(DeskError::new("pair_not_filled", text));
        }
        // Until the other node is heard, it is taken to have the records that this one has lost.
        let lost_end = self.node.lost_end().filter(|_| status.peer_log.index == 0);
        let peer_end = lost_end.map_or(status.peer_log.index, |lost| lost.index);
        let known = status.peer_commit.max(self.context.lag.latest().last).max(peer_end);
        let records_lost = known.saturating_sub(status.log.index);
        let peer_heard_ms_ago = status.peer.and_then(|peer| peer.heard_ms_ago);
        let active = status.role == Role::Active;
        let contact = match peer_heard_ms_ago {
            Some(ms) => format!("it last responded {} minutes ago", ms / 60_000),
            None => "it has not responded since this node started, so how much it has acknowledged since is not known"
                .to_owned(),
        };
        let mut text = if active {
            "this node is already active; with --force, it acknowledges writes alone until the other node is back"
                .to_owned()
        } else {
            format!(
                "the other node is known to have {records_lost} records that this one lacks, and {contact}; what it \
                 acknowledged and this node lacks is proposed again when it comes back, and lost if it never does"
            )
        };
        let (missing, files_unchecked) = self.known_last_copies_there().await.map_err(DeskError::failed)?;
        let files_lost = missing.len() as u64;
        if files_lost > 0 {
            text.push_str(&format!(
                "; {files_lost} files are only on the other node and cannot be opened until it is back"
            ));
        }
        if files_unchecked {
            text.push_str("; the nodes have not compared all files, so this one may lack more");
        }
        if let Some(notice) = self.log_notice() {
            text.push_str(&format!("; {notice}"));
        }
        Ok(ForceReport { records_lost, files_lost, files_unchecked, peer_heard_ms_ago, active, text })
    }

    /// Makes this node active by the operator's word, and waits until it is.
    ///
    /// # Errors
    /// [`DeskError`] when it does not become active in time.
    pub async fn promote_by_force(&self) -> Result<(), DeskError> {
        self.require_pair()?;
        self.driver().order(Order::ForcePromote).await;
        let mut role = self.node.watch_role();
        let active = role.wait_for(|role| *role == holdfast_store::node::Role::Active);
        let patience = Duration::from_millis(limits::SWITCHOVER_WAIT_MS_MAX);
        match tokio::time::timeout(patience, active).await {
            Ok(Ok(_)) => Ok(()),
            _ => Err(DeskError::new("pair_not_promoted", "this node did not become active: check `holdfast status`")),
        }
    }

    /// The command that changes what the members agree on, from how it is now.
    #[must_use]
    pub fn change(&self, change: impl FnOnce(&mut UpdatePair)) -> UpdatePair {
        let mut update = self.settings().to_update();
        change(&mut update);
        update
    }

    /// Changes what the members agree on, whatever its version is, and waits until that is committed.
    ///
    /// # Errors
    /// A refusal, or a node that takes no writes.
    pub async fn edit(
        &self,
        actor: &Actor,
        change: impl Fn(&mut UpdatePair) + Send + Sync,
    ) -> Result<(), ProposeError> {
        self.desk.edit(actor, change).await
    }

    /// What the members agree on, as this node knows it.
    #[must_use]
    pub fn settings(&self) -> Arc<PairSettings> {
        // The cache is as good as the state; only a failing disk makes a difference, and that is told elsewhere.
        self.context.settings.refresh(&self.node).unwrap_or_else(|_| self.context.settings.latest())
    }

    /// What takes the links of joining machines.
    pub(super) fn inviter(&self) -> Option<Inviter> {
        let pki = PairPki::load(&self.desk.pair_dir()).ok()??;
        Some(Inviter::new(Arc::new(pki), self.desk.invites.clone(), Arc::new(self.desk.clone())))
    }
}

fn stopping() -> DeskError {
    DeskError::new("shutting_down", "the node is stopping")
}

/// The level of this build, or the one it is held at.
#[must_use]
pub fn level_held(level_max: u32) -> u32 {
    if level_max == 0 { LEVEL } else { LEVEL.min(level_max) }
}
