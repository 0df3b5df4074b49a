//! What an operator sees of the pair: `holdfast status`, the API and the console show this.

use holdfast_base::clock::now_ms;
use holdfast_core::failover::{Contact, Member, NotAutomatic, PairingState, Role, Status, Trouble};
use holdfast_core::keys::Key;
use holdfast_core::rows::PairMemberKind;
use holdfast_core::view::View as _;
use serde::Serialize;
use utoipa::ToSchema;

use super::contacts::LinkState;
use super::copies::PairFiles;
use super::notices::{Told, troubled};
use super::pulse::DISK_HANGS;
use super::quarantine;
use super::service::Group;
use super::settings::PairSettings;
use crate::limits;

/// How the pair stands, in one word: what [`PairStatus::summary`] says in a sentence.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PairCondition {
    /// This node takes no part, as its disk does not answer.
    Stuck,
    /// The state of this node differs from the active's.
    StateDiffers,
    /// This node was removed.
    Removed,
    /// The pair was made anew without this node.
    MadeAnew,
    /// There is no pair.
    Alone,
    /// No node is active.
    NoActive,
    /// The active is silent, and this standby has not taken over.
    NotTakenOver,
    /// This node is active and acknowledges nothing, as it hears nobody.
    Isolated,
    /// This node is active, and its disk does not answer: the other one is to take over.
    StandsAside,
    /// Both nodes have everything; `None`: and whichever is left goes on by itself, else why not.
    Protected(Option<NotAutomatic>),
    /// The active alone holds the latest records; with why the other would not take over now.
    Exposed(Option<NotAutomatic>),
    /// Both nodes have all records, and some files are not on both yet.
    CopyingFiles,
    /// The logs are equal, and a diverged tail is not merged yet; with why the other node would not take over now.
    Merging(Option<NotAutomatic>),
    /// One of the nodes runs on two machines.
    Cloned,
    /// This node belongs to a cluster.
    Cluster(holdfast_cluster::ClusterCondition),
}

/// The pair, as this node sees it.
#[derive(Clone, Debug, Serialize, ToSchema)]
pub struct PairStatus {
    /// The summary in one word, for the rest of the program.
    #[serde(skip)]
    pub condition: PairCondition,
    /// Whether there is a pair at all; a node that is alone says no more than its role and epoch.
    pub paired: bool,
    /// This node's number.
    pub member: u16,
    /// `active`, `standby`, or `candidate` while it asks for votes.
    pub role: &'static str,
    /// The highest epoch that it has seen.
    pub epoch: u64,
    /// The active member, as far as this node knows.
    pub active: Option<u16>,
    /// The pair in one sentence.
    pub summary: String,
    /// Whether every acknowledged record and every file is on both data nodes.
    pub protected: bool,
    /// How far the files are on both data nodes.
    pub files: PairFiles,
    /// If not: since when, Unix milliseconds.
    pub exposed_since_ms: Option<u64>,
    /// If not: from which record on the other node may lack some.
    pub exposed_from: Option<u64>,
    /// Nothing is acknowledged, because neither the other node nor the witness is heard.
    pub isolated: bool,
    /// Whether the other node would take over by itself if the active failed now.
    pub automatic_failover: bool,
    /// If not, why.
    pub automatic_failover_obstacle: Option<String>,
    /// A planned switchover is under way.
    pub switchover: bool,
    /// How many records the standby is behind.
    pub lag_records: u64,
    /// How old the oldest of them is, in seconds.
    pub lag_seconds: u64,
    /// On the active: up to which record the other data node is known to have the log; 0: not known.
    pub standby_index: u64,
    /// Whether this node's disk has room for what the active sends.
    pub has_room: bool,
    /// Whether this node's disk answers. If not, an active lets its standby take over.
    pub disk_answers: bool,
    /// Whether the other data node acknowledges records, as far as it said: not while its disk is full, nor when it stops.
    pub peer_takes_records: bool,
    /// Whether this node's state differs from what the active recorded of its own: an alarm.
    pub state_differs: bool,
    /// Up to where records are known to be committed.
    pub committed_index: u64,
    /// The pairing that was agreed on.
    pub pairing: PairingReport,
    /// The members.
    pub members: Vec<MemberReport>,
    /// The latest happenings, the oldest first.
    pub notices: Vec<Told>,
    /// Records that were on this node only and are kept apart.
    pub quarantine: Vec<QuarantineReport>,
    /// Days for which this node's certificate for the pair, and the pair's CA, are valid. Null without a pair.
    pub certificate_days_left: Option<i64>,
    /// What has to be done about them by a person, when that is soon; null otherwise: a node renews its certificate itself.
    pub certificate_warning: Option<String>,
}

impl PairStatus {
    /// Whether either node can take the other's place. Unlike `protected`, this ignores a quarantine that waits for an admin.
    #[must_use]
    pub const fn is_in_sync(&self) -> bool {
        self.protected || matches!(self.condition, PairCondition::Protected(_))
    }
}

/// What was agreed on who holds everything.
#[derive(Clone, Debug, Serialize, ToSchema)]
pub struct PairingReport {
    /// Counts the changes.
    pub version: u64,
    /// `paired` or `solo`.
    pub state: &'static str,
    /// The active that asked for it.
    pub active: u16,
}

/// One member.
#[derive(Clone, Debug, Serialize, ToSchema)]
pub struct MemberReport {
    /// Its number.
    pub number: u32,
    /// `data` or `witness`.
    pub kind: &'static str,
    /// What people call it.
    pub name: String,
    /// Where clients reach it; empty for a witness.
    pub client_url: String,
    /// Whether it is this node.
    pub this: bool,
    /// When it was last heard, in milliseconds before now; null: never since this node started.
    pub heard_ms_ago: Option<u64>,
    /// How far its clock is ahead of this node's, in milliseconds, as it said when a link was made last; negative: behind.
    pub clock_ahead_ms: Option<i64>,
    /// The links to it.
    pub links: Vec<LinkReport>,
}

/// One link to a member.
#[derive(Clone, Debug, Serialize, ToSchema)]
pub struct LinkReport {
    /// The address.
    pub address: String,
    /// Whether it is up.
    pub up: bool,
    /// For how long it has been so, in milliseconds.
    pub since_ms: u64,
    /// Why it is down.
    pub error: Option<String>,
    /// How long a message took there and back, in milliseconds; null while the link is down or nothing was measured yet.
    pub rtt_ms: Option<u64>,
}

/// One diverged tail.
#[derive(Clone, Debug, Serialize, ToSchema)]
pub struct QuarantineReport {
    /// Its directory.
    pub directory: String,
    /// Its first record's index.
    pub from_index: u64,
    /// How many records it has.
    pub records: u64,
    /// Whether everything in it was proposed to the active again.
    pub salvaged: bool,
    /// While it is being proposed: how many of its records the active has dealt with.
    pub proposed: Option<u64>,
    /// And how many it has to deal with; some records need not be proposed again.
    pub to_propose: Option<u64>,
}

impl Group {
    /// How the pair stands; `None` while the node ends.
    pub async fn status(&self) -> Option<PairStatus> {
        match self.cluster_status() {
            Some(cluster) => Some(self.as_pair(cluster)),
            None => self.pair_status().await,
        }
    }

    async fn pair_status(&self) -> Option<PairStatus> {
        let status = self.status_with_tail().await?;
        let context = &self.context;
        let settings = context.settings.latest();
        let now = now_ms();
        let (lag_records, lag_seconds) = self.lag(&status, now);
        let quarantine = self.quarantine();
        let seconds = (now / 1_000) as i64;
        let validity = context.renewal.validity();
        let ends = validity
            .and_then(|validity| validity.warning(seconds))
            .or_else(|| context.tls.get()?.witness_warning(seconds));
        // Before the files, of which a merge adds more.
        let is_merging = self.peer_may_have_tail(&status) || self.has_tail();
        let (files, files_since_ms) = self.files_of(&status);
        let (is_cloned, has_unmerged) = (!self.cloned_nodes().is_empty(), self.has_unmerged());
        let condition = match self.condition(&status, &settings) {
            PairCondition::Protected(_) if is_cloned => PairCondition::Cloned,
            PairCondition::Protected(why) if is_merging => PairCondition::Merging(why),
            PairCondition::Protected(why @ Some(NotAutomatic::PeerSilent)) if !files.is_complete() => {
                PairCondition::Exposed(why)
            }
            PairCondition::Protected(_) if !files.is_complete() => PairCondition::CopyingFiles,
            condition => condition,
        };
        let standing = summary(condition, &status, &settings) + not_filled(&status);
        Some(PairStatus {
            condition,
            paired: settings.version() > 0,
            member: status.me,
            role: role(status.role),
            epoch: status.epoch.number(),
            active: status.active,
            summary: match condition {
                PairCondition::Stuck => STUCK.to_owned(),
                PairCondition::StateDiffers => STATE_DIFFERS.to_owned(),
                PairCondition::Removed => REMOVED.to_owned(),
                PairCondition::MadeAnew => MADE_ANEW.to_owned(),
                _ => {
                    with_unmerged(with_files(standing, &files), has_unmerged)
                        + context.unproven.since_ms(&status).map_or("", |_| UNPROVEN)
                        + &self.wrong_clock(&settings)
                        + &salvaging(&quarantine)
                        + &ends.as_ref().map_or_else(String::new, |ends| format!("; {ends}"))
                }
            },
            protected: status.protected && files.is_complete() && !is_merging && !is_cloned && !has_unmerged,
            files,
            exposed_since_ms: status.exposed_ms.map(|ms| now.saturating_sub(ms)).or(files_since_ms),
            exposed_from: status.exposed_from,
            isolated: status.isolated,
            automatic_failover: status.not_automatic.is_none(),
            automatic_failover_obstacle: status.not_automatic.map(obstacle),
            switchover: status.switchover,
            lag_records,
            lag_seconds,
            standby_index: if status.role == Role::Active { status.matched } else { 0 },
            has_room: context.lag.has_room(),
            peer_takes_records: !status.peer_trouble.is_some_and(Trouble::is_away),
            disk_answers: self.disk_answers(),
            state_differs: self.node.state_mismatches() > 0,
            committed_index: self.node.committed_index(),
            pairing: pairing(&status),
            members: self.members(&settings, &status),
            notices: context.notices.latest(),
            quarantine,
            certificate_days_left: validity.map(|validity| validity.days_left(seconds)),
            certificate_warning: ends,
        })
    }

    /// Whether this node is active while a machine of another pair answers at the other data node's address.
    #[must_use]
    pub fn is_active_beside_strangers(&self) -> bool {
        let is_replaced = |peer| {
            let links = self.context.contacts.list(&self.settings());
            let stranger = crate::link::LinkError::CaUnknown.to_string();
            !self.context.is_reached(peer)
                && links.iter().any(|link| link.member == peer && link.error.as_ref() == Some(&stranger))
        };
        !self.node.is_clustered()
            && self.node.role() == holdfast_store::node::Role::Active
            && self.other_data().is_some_and(is_replaced)
    }

    fn has_unmerged(&self) -> bool {
        self.other_data().is_some() && !(self.unmerged().is_empty() && self.peers_with_unmerged().is_empty())
    }

    /// What is to be said first.
    fn condition(&self, status: &Status, settings: &PairSettings) -> PairCondition {
        let (context, paired) = (&self.context, settings.version() > 0);
        if context.pulse.is_stuck() {
            PairCondition::Stuck
        } else if self.node.state_mismatches() > 0 {
            PairCondition::StateDiffers
        } else if paired && (settings.member(status.me).is_none() || context.contacts.says_retired()) {
            PairCondition::Removed
        } else if status.active.is_none() && context.contacts.meets_strangers() {
            PairCondition::MadeAnew
        } else {
            // The last node of a dissolved cluster has lost no standby.
            let was_cluster = || matches!(self.node.projection().get(&Key::Cluster), Ok(Some(_)));
            condition(status, paired && !(settings.others(status.me) == (None, None) && was_cluster()))
        }
    }

    /// What is said of a member whose clock differs: its messages would carry the wrong time, and certificates may end early.
    fn wrong_clock(&self, settings: &PairSettings) -> String {
        let wrong = settings.0.members.iter().find_map(|member| {
            let ahead_ms = self.context.hello_of(Member::try_from(member.number).ok()?)?.ahead_ms;
            is_wrong(ahead_ms).then_some((member, ahead_ms / 1_000))
        });
        wrong.map_or_else(String::new, |(member, seconds)| {
            let (name, way) = (&member.name, if seconds < 0 { "behind" } else { "ahead" });
            format!("; the clock of {name} ({}) is {} s {way}: set it right", member.number, seconds.unsigned_abs())
        })
    }

    /// Whether this node's disk answers.
    #[must_use]
    pub fn disk_answers(&self) -> bool {
        !self.context.pulse.disk_hangs() && !self.cluster().is_some_and(holdfast_cluster::Cluster::disk_hangs)
    }

    /// Why this node is not active to its clients, when it is neither a standby nor about to be active: a stable code.
    #[must_use]
    pub fn hindrance(&self) -> Option<&'static str> {
        if self.cluster().is_some() {
            return (!self.disk_answers()).then_some(DISK_HANGS);
        }
        let status = self.driver().latest()?;
        if status.stands_aside || self.context.pulse.is_stuck() {
            return Some(DISK_HANGS);
        }
        status.isolated.then_some("isolated")
    }

    /// How far the standby is behind: seen from the active by its acks, on the standby by what is applied.
    fn lag(&self, status: &Status, now: u64) -> (u64, u64) {
        let (end, have) = if status.role == Role::Active {
            (status.log.index, if status.peer.is_some() { status.matched } else { status.log.index })
        } else {
            (self.context.lag.latest().last, self.node.applied_index())
        };
        let records = end.saturating_sub(have);
        let seconds = if records == 0 { 0 } else { self.context.lag.seconds_behind(have, now) };
        (records, seconds)
    }

    fn members(&self, settings: &PairSettings, status: &Status) -> Vec<MemberReport> {
        let links = self.context.contacts.list(settings);
        let heard = |number: u32| {
            let contacts = [status.peer, status.witness];
            let found = contacts.iter().flatten().find(|contact: &&Contact| u32::from(contact.member) == number);
            found.and_then(|contact| contact.heard_ms_ago)
        };
        let said = |number: u32| self.context.hello_of(Member::try_from(number).ok()?);
        let report = |member: &holdfast_core::rows::PairMember| MemberReport {
            number: member.number,
            kind: match member.kind() {
                PairMemberKind::Data => "data",
                PairMemberKind::Witness => "witness",
            },
            name: member.name.clone(),
            client_url: member.client_url.clone(),
            this: member.number == u32::from(status.me),
            heard_ms_ago: heard(member.number),
            clock_ahead_ms: said(member.number).map(|said| said.ahead_ms),
            links: links.iter().filter(|link| u32::from(link.member) == member.number).map(LinkReport::from).collect(),
        };
        settings.0.members.iter().map(report).collect()
    }

    pub(super) fn quarantine(&self) -> Vec<QuarantineReport> {
        let tails = quarantine::tails(&self.context.place.data).unwrap_or_default();
        let report = |tail: quarantine::Tail| {
            let salvaged = tail.is_salvaged();
            let progress = self.context.salvage.of(&tail.dir).filter(|_| !salvaged);
            QuarantineReport {
                directory: tail.dir.display().to_string(),
                from_index: tail.fork,
                records: tail.records,
                salvaged,
                proposed: progress.map(|it| it.done),
                to_propose: progress.map(|it| it.records),
            }
        };
        tails.into_iter().map(report).collect()
    }
}

/// Whether a clock that is so far ahead, or behind, is told.
const fn is_wrong(ahead_ms: i64) -> bool {
    ahead_ms.unsigned_abs() > limits::MEMBER_CLOCK_WARN_MS
}

impl MemberReport {
    /// Whether its clock and this node's differ so much that somebody should set one of them right.
    #[must_use]
    pub fn has_wrong_clock(&self) -> bool {
        self.clock_ahead_ms.is_some_and(is_wrong)
    }
}

const fn pairing(status: &Status) -> PairingReport {
    let state = match status.pairing.state {
        PairingState::Paired { .. } => "paired",
        PairingState::Solo { .. } => "solo",
    };
    PairingReport { version: status.pairing.version, state, active: status.pairing.active }
}

const fn role(role: Role) -> &'static str {
    match role {
        Role::Active => "active",
        Role::Standby => "standby",
        Role::Candidate => "candidate",
    }
}

/// Why nobody would take over by itself, for people.
fn obstacle(why: NotAutomatic) -> String {
    let told = match why {
        NotAutomatic::NoStandby => "there is no other data node",
        NotAutomatic::PeerSilent => "the other data node is not heard",
        NotAutomatic::Exposed => "the other data node does not have everything yet",
        NotAutomatic::WitnessSilent => "the witness is not heard, so there would be no second vote",
        NotAutomatic::WitnessUninformed => "the witness is new and does not know yet who holds everything",
        NotAutomatic::Peer(trouble) => return format!("the other data node cannot do its part: {}", troubled(trouble)),
        NotAutomatic::Witness(trouble) => return format!("the witness cannot vote: {}", troubled(trouble)),
        NotAutomatic::Own(trouble) => return format!("this node cannot do its part: {}", troubled(trouble)),
        NotAutomatic::SwitchedOff => "automatic promotion is switched off",
        NotAutomatic::NoActive => "no node is active",
    };
    told.to_owned()
}

/// What is added after a promotion without proof.
const UNPROVEN: &str = "; the other node may have earlier records that this one lacks";

/// What a node shows whose part in the pair does not move.
const STUCK: &str = "this node does not take part: its disk does not answer, and the others go on without it; look at the \
                     disk, and start the node again if it stays so";

/// What to do when the states of the two nodes differ.
const STATE_DIFFERS: &str = "the state of this node differs from the active's: stop it, delete state/ in its data directory, start \
                             it again; the state is rebuilt from the log";

/// What a node shows that is in the pair no more.
const REMOVED: &str = "this node was removed from the pair and takes no part any more: to bring it back run `holdfast pair \
                       invite` on the active node, stop this one, and run `holdfast pair join` here";

/// What a node shows whose pair is gone: the others were restored from a backup, or made a pair without it.
const MADE_ANEW: &str = "no node is active, and at the address of another member there is a machine of another pair: if the \
                         pair was made anew without this node, as after a restore, run `holdfast pair invite` on its active \
                         node, stop this one, and run `holdfast pair join` here; what only this node has is then proposed \
                         again, unless you empty its data directory before";

/// How a pair stands that this node takes part in.
fn condition(status: &Status, paired: bool) -> PairCondition {
    if !paired {
        PairCondition::Alone
    } else if status.active.is_none() {
        PairCondition::NoActive
    } else if status.role != Role::Active && status.not_automatic == Some(NotAutomatic::PeerSilent) {
        PairCondition::NotTakenOver
    } else if status.isolated {
        PairCondition::Isolated
    } else if status.stands_aside {
        PairCondition::StandsAside
    } else if status.protected {
        PairCondition::Protected(status.not_automatic)
    } else {
        PairCondition::Exposed(status.not_automatic)
    }
}

fn summary(condition: PairCondition, status: &Status, settings: &PairSettings) -> String {
    let name = |member: Member| {
        settings.member(member).map_or_else(|| format!("member {member}"), |found| format!("{} ({member})", found.name))
    };
    let active = status.active.map(name).unwrap_or_default();
    match condition {
        PairCondition::Alone => "this node is alone: `holdfast pair invite` adds a standby".to_owned(),
        PairCondition::NoActive => {
            "no node is active as far as this one knows: nothing can be sent until one is".to_owned()
        }
        PairCondition::NotTakenOver => {
            format!("{active} is silent, and this node has not taken over: the notices say why")
        }
        PairCondition::Isolated => format!(
            "{active} is isolated: it acknowledges nothing until another member is heard; if both others are off for good, \
             `holdfast promote --force` on it lets it go on alone"
        ),
        PairCondition::StandsAside => {
            format!("the disk of {active} does not answer: the other node is to take over; look at the disk")
        }
        PairCondition::Protected(None) => {
            format!("protected: {active} is active, the other node takes over by itself")
        }
        PairCondition::Protected(Some(why)) => format!(
            "not protected: both nodes have everything, but {}, so nobody would take over by itself; {active} is active",
            obstacle(why)
        ),
        PairCondition::Exposed(_) => {
            let since = status.exposed_ms.map(|ms| format!(" for {} s", ms / 1_000)).unwrap_or_default();
            format!("exposed{since}: {active} is active and alone holds the latest records")
        }
        PairCondition::CopyingFiles => {
            format!("exposed: {active} is active, and both nodes have all messages but not yet all files")
        }
        PairCondition::Merging(_) => {
            format!("exposed: {active} is active, and records that only one node has are not merged yet")
        }
        PairCondition::Cloned => {
            format!("not protected: two machines run as the same node, so stop the copy; {active} is active")
        }
        // They have sentences of their own.
        PairCondition::Stuck
        | PairCondition::StateDiffers
        | PairCondition::Removed
        | PairCondition::MadeAnew
        | PairCondition::Cluster(_) => String::new(),
    }
}

/// What is said of a new standby until its first snapshot is in place.
fn not_filled(status: &Status) -> &'static str {
    let is_peer_heard = status.peer.is_some_and(|peer| peer.heard_ms_ago.is_some());
    match (status.log.index, status.peer_log.index) {
        (0, _) => "; this node has no messages until it is filled (progress: `holdfast jobs`)",
        (_, 0) if is_peer_heard => "; the other node has no messages until it is filled",
        _ => "",
    }
}

/// Adds the files that are not on both nodes to a summary.
fn with_files(mut summary: String, files: &PairFiles) -> String {
    if !files.is_complete() {
        summary += &format!("; {}", files.progress());
    }
    let not = if summary.starts_with("protected") { "not " } else { "" };
    if files.lost == 0 { summary } else { format!("{not}{summary}; files that neither node has: {}", files.lost) }
}

fn with_unmerged(summary: String, has_unmerged: bool) -> String {
    let not = if summary.starts_with("protected") { "not " } else { "" };
    if has_unmerged {
        format!("{not}{summary}; only one node has the unmerged records in its quarantine")
    } else {
        summary
    }
}

/// What is said of a tail that is being proposed again.
fn salvaging(quarantine: &[QuarantineReport]) -> String {
    let under_way = quarantine.iter().find_map(|tail| Some((tail.proposed?, tail.to_propose?)));
    under_way.map_or_else(String::new, |(done, all)| {
        format!("; {done} of {all} records that only this node had are proposed to the active again")
    })
}

impl From<&LinkState> for LinkReport {
    fn from(link: &LinkState) -> Self {
        let (address, error) = (link.address.clone(), link.error.clone());
        Self { address, up: link.up, since_ms: link.since_ms, error, rtt_ms: link.rtt_ms }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::notices::wait;
    use holdfast_core::failover::WaitingFor;

    const MANUALS: [&str; 2] = [include_str!("../../docs/PAIR.md"), include_str!("../../docs/PAIR.zh-CN.md")];

    #[test]
    fn the_manuals_say_what_to_do_about_every_reason() {
        let obstacles = [
            NotAutomatic::PeerSilent,
            NotAutomatic::Exposed,
            NotAutomatic::WitnessSilent,
            NotAutomatic::WitnessUninformed,
            NotAutomatic::SwitchedOff,
        ];
        let waits = [
            WaitingFor::TheOther,
            WaitingFor::AVote,
            WaitingFor::Records,
            WaitingFor::Reference,
            WaitingFor::PeerAlive,
            WaitingFor::TheOperator,
            WaitingFor::TheWitness,
            WaitingFor::AWholeLog,
        ];
        let reasons = Trouble::ALL.map(|trouble| troubled(trouble).to_owned()).into_iter();
        for reason in reasons.chain(obstacles.map(obstacle)).chain(waits.map(|why| wait(why).to_owned())) {
            for manual in MANUALS {
                assert!(manual.contains(&format!("| `{reason}` |")), "{reason}");
            }
        }
    }
}
