//! Three or four sites as mesh, hub or ring: packets are lost, repeated and reordered, clocks are wrong, journals are trimmed, zones
//! change, and sites are rolled back, restored, cloned, damaged, declared lost and rebuilt.

use std::collections::BTreeSet;

use holdfast::core::command::{self as c, Actor, Command};
use holdfast::core::keys::Key;
use holdfast::core::rows::Value;
use holdfast::core::sites::commands::{Action, Place, Resolve, SetLost, SetZone};
use holdfast::core::sites::name::Kind;
use holdfast::core::sites::pack::Room;
use holdfast::core::sites::packet::Packet;
use holdfast::core::sites::profile::{self, Profile};
use holdfast::core::sites::{bit, conflicts, files, verify};
use holdfast::core::view::{View as _, Write};

use super::agreement;
use super::oracle::{Knowledge, Oracle};
use super::world::{EVERYTHING, Site, by, message, sixteen};
use crate::replay::crowd::{Crowd, new_user};
use crate::replay::{Random, payloads};

const STEPS: usize = 300;

/// Prints a step when only one seed is run.
macro_rules! trace {
    ($($text:tt)+) => {
        if super::seeds().count() == 1 {
            println!($($text)+);
        }
    };
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Mix {
    /// Every command.
    Everything,
    /// Few kinds of changes to few records, so that many are concurrent.
    Contended,
    /// The same, with restores from backups, takeovers and rebuilds.
    Disasters,
}

struct Replica {
    site: Site,
    knows: Knowledge,
    skew_ms: i64,
}

#[derive(Clone)]
struct InFlight {
    from: u32,
    to: u32,
    packet: Packet,
    knows: Knowledge,
}

pub(super) struct Model {
    random: Random,
    mix: Mix,
    now_ms: u64,
    crowd: Crowd,
    /// The sites by number, then perhaps a clone.
    replicas: Vec<Replica>,
    count: u32,
    links: Vec<(u32, u32)>,
    cut: Vec<(u32, u32)>,
    flying: Vec<InFlight>,
    backups: Vec<Replica>,
    has_faults: bool,
    copies: u16,
    users: [u64; 2],
    channels: [u64; 2],
    /// The sites that the second user and the second channel may ever be at.
    allowed: u64,
    last_send: Option<(Actor, Command)>,
    oracle: Oracle,
    given: BTreeSet<&'static str>,
}

impl Model {
    pub(super) fn new(seed: u64, mix: Mix) -> Self {
        let (mut random, site) = (Random(seed), Site::founded());
        let count = 3 + random.below(2) as u32;
        let pairs: Vec<(u32, u32)> = match random.below(3) {
            0 => (0..count).flat_map(|a| (0..a).map(move |b| (a, b))).collect(),
            1 => (1..count).map(|b| (0, b)).collect(),
            _ => (0..count).map(|a| (a, (a + 1) % count)).collect(),
        };
        let mut model = Self {
            mix,
            count,
            now_ms: site.node.now_ms,
            crowd: site.node.crowd.clone(),
            links: pairs.iter().flat_map(|&(a, b)| [(a, b), (b, a)]).collect(),
            cut: Vec::new(),
            flying: Vec::new(),
            backups: Vec::new(),
            has_faults: random.below(2) == 0 || mix == Mix::Disasters,
            copies: 0,
            users: ["mia", "adam"].map(|name| site.user_id(name)),
            channels: ["general", "secret"].map(|name| site.channel_id(name)),
            allowed: (bit(count) - 1) & !bit(1 + random.below(2 * u64::from(count)) as u32),
            last_send: None,
            oracle: Oracle::default(),
            given: BTreeSet::new(),
            replicas: vec![Replica { site, knows: Knowledge::new(), skew_ms: 0 }],
            random,
        };
        model.found();
        model
    }

    /// The first site has a past, and stays in use while it indexes it.
    fn found(&mut self) {
        (0..6).for_each(|_| self.act(0));
        self.replicas[0].site.init();
        while self.replicas[0].site.own().indexing {
            self.run_at(0, Actor::system(), Action::Index(20).into());
            self.act(0);
        }
        let branch = (self.random.below(3) == 0).then_some(self.count - 1);
        for number in 1..self.count {
            let site = self.replicas[0].site.invite(Some(number) == branch);
            self.replicas.push(Replica { site, knows: Knowledge::new(), skew_ms: 0 });
        }
        for (at, (zone, sites)) in [("open", bit(self.count) - 1), ("closed", self.allowed)].into_iter().enumerate() {
            self.replicas[0].site.zone(zone, sites, &[self.channels[at]]);
            let place = Action::Place(Place { zone: zone.into(), ids: vec![self.users[at]] });
            if self.replicas[0].site.run(Actor::operator(), place).outcome.is_ok() {
                self.oracle.confined.insert(self.users[at], sites);
            }
            self.oracle.confined.insert(self.channels[at], sites);
        }
        if self.mix == Mix::Disasters {
            let profile = Profile { annexes: true, archives: true, archives_private: true, ..Profile::default() };
            (0..self.replicas.len()).for_each(|at| {
                self.run_at(at, Actor::system(), profile::action(Kind::SiteProfile, 0, &profile).into())
            });
        }
        trace!("links {:?}, branch {branch:?}, allowed {:b}, channels {:?}", self.links, self.allowed, self.channels);
        self.oracle.branch = branch;
        self.oracle.branch_has_two_links = self.links.iter().filter(|link| Some(link.0) == branch).count() > 1;
        self.oracle.is_causal = branch.is_none() || !self.oracle.branch_has_two_links && !self.has_faults;
        if self.random.below(4) > 0 {
            self.heal();
        }
    }

    pub(super) fn run(mut self) -> BTreeSet<&'static str> {
        (0..STEPS).for_each(|_| self.step());
        self.replicas.truncate(self.count as usize);
        self.heal();
        // A branch returns what a restored site has lost, and what a user did who has left it since, only on an owner's word.
        for (at, branch) in self.links.clone() {
            if self.has_faults && Some(branch) == self.oracle.branch {
                self.replicas[at as usize].site.admin(Action::Recover(branch));
                self.heal();
            }
        }
        for replica in &self.replicas {
            self.oracle.check_end(&replica.site, &replica.knows);
            agreement::is_consistent(&replica.site);
        }
        for &(one, other) in self.links.iter().filter(|link| link.0 < link.1) {
            agreement::agree(
                &self.replicas[one as usize].site,
                &self.replicas[other as usize].site,
                self.oracle.branch_has_two_links,
            );
        }
        if !self.oracle.damaged {
            let at = self.pick(self.replicas.len());
            agreement::replays(&self.replicas[at].site);
        }
        self.given
    }

    fn pick(&mut self, count: usize) -> usize {
        self.random.below(count as u64) as usize
    }

    fn pass(&mut self, ms: u64) {
        self.now_ms += ms;
        for replica in &mut self.replicas {
            replica.site.node.now_ms = self.now_ms.wrapping_add_signed(replica.skew_ms);
        }
    }

    fn step(&mut self) {
        let (ms, at) = (1 + self.random.below(1_000), self.pick(self.replicas.len()));
        self.pass(ms);
        if self.links.iter().all(|link| link.0 != self.replicas[at].site.own().number) {
            return; // destroyed
        }
        if self.mix == Mix::Disasters && self.pick(25) == 0 {
            return self.disaster(at);
        }
        match self.random.below(200) {
            0..70 => self.act(at),
            70..126 => {
                let from = self.replicas[at].site.own().number;
                let targets: Vec<u32> = self.links.iter().filter(|link| link.0 == from).map(|link| link.1).collect();
                let (to, bytes) = (targets[self.pick(targets.len())], [1, 300, EVERYTHING, EVERYTHING][self.pick(4)]);
                let copies = if self.cut.contains(&(from, to)) {
                    0
                } else {
                    [0, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 2][self.pick(12)]
                };
                let sent =
                    self.pack(at, to, Room { control: bytes, chat: if ms.is_multiple_of(16) { 0 } else { bytes } });
                self.flying.extend(std::iter::repeat_n(sent, copies));
            }
            126..189 if !self.flying.is_empty() => {
                let next = if self.pick(6) > 0 { 0 } else { self.pick(self.flying.len()) };
                let sent = self.flying.remove(next);
                let is_receiver = self.replicas[at].site.own().number == sent.to;
                self.deliver(if is_receiver { at } else { sent.to as usize }, &sent);
            }
            189..191 => self.cut = self.links.iter().copied().filter(|_| self.random.below(10) < 3).collect(),
            191..193 => self.replicas[at].skew_ms = [0, -500_000, 1_000_000_000][self.pick(3)],
            193 => {
                let last = self.random.below(self.replicas[at].site.node.index);
                self.run_at(at, Actor::system(), Action::Trim(last).into());
            }
            194.. if self.has_faults => self.fault(at),
            _ => {}
        }
    }

    fn pack(&mut self, at: usize, to: u32, room: Room) -> InFlight {
        let replica = &mut self.replicas[at];
        let packet = replica.site.pack_lanes(to, room);
        let knows = self.oracle.check_packet(to, &packet, &replica.knows);
        InFlight { from: replica.site.own().number, to, packet, knows }
    }

    /// Returns whether the packet was logged.
    fn deliver(&mut self, at: usize, sent: &InFlight) -> bool {
        let Replica { site, knows, .. } = &mut self.replicas[at];
        if site.own().known & bit(sent.from) == 0 {
            return true;
        }
        let Some(applied) = site.receive(sent.from, &sent.packet) else { return false };
        assert!(applied.outcome.is_ok(), "a packet is refused: {:?}", applied.outcome);
        trace!("{at} from {}: {:?} -> {:?}", sent.from, sent.packet, site.peer(sent.from));
        Oracle::learn(site, knows, &sent.packet, &sent.knows);
        self.oracle.check_arrival(site, knows, sent.from, &applied);
        true
    }

    fn heal(&mut self) {
        for sent in std::mem::take(&mut self.flying) {
            self.deliver(sent.to as usize, &sent);
        }
        self.pass(1_000);
        let is_quiet = (0..30).any(|_| {
            let logged = self.links.clone().into_iter().filter(|&(from, to)| {
                let sent = self.pack(from as usize, to, Room::each(EVERYTHING));
                self.deliver(to as usize, &sent)
            });
            logged.count() == 0
        });
        assert!(is_quiet, "the sites never fall quiet");
    }

    fn fault(&mut self, at: usize) {
        // Each copy runs as another node, because copies with one clock and one number would repeat IDs.
        self.copies += 1;
        let number = 2 + self.copies % 14;
        let copy = |of: &Replica| Replica { site: of.site.copy(number), knows: of.knows.clone(), skew_ms: of.skew_ms };
        let kind = self.pick(8);
        trace!("{at} has fault {kind}");
        match kind {
            0..3 => self.backups.push(copy(&self.replicas[at])),
            3..6 if !self.backups.is_empty() => {
                let chosen = self.pick(self.backups.len());
                let old = copy(&self.backups[chosen]);
                let number = old.site.own().number as usize;
                trace!("{number} is restored to {}", old.site.node.index);
                (self.replicas[number], self.oracle.rolled_back) = (old, true);
                if self.mix == Mix::Disasters && kind > 3 {
                    self.pass(1);
                    self.run_at(number, Actor::system(), Command::NoteRestore(c::NoteRestore::default()));
                }
            }
            6 => {
                let clone = copy(&self.replicas[at]);
                self.replicas.truncate(self.count as usize);
                self.replicas.push(clone);
                self.oracle.rolled_back = true;
            }
            7 if !self.oracle.damaged && self.oracle.branch.is_none() => {
                self.oracle.damaged = lose_a_status(&mut self.replicas[at].site)
            }
            _ => {}
        }
    }

    fn disaster(&mut self, at: usize) {
        let (number, other) = (self.replicas[at].site.own().number, self.pick(self.count as usize) as u32);
        let first = self.replicas[0].site.own();
        match self.pick(6) {
            0..2 => {
                let lost = SetLost { site: other, successor: (self.pick(3) > 0).then_some(number) };
                let is_done = self.replicas[at].site.run(Actor::operator(), Action::SetLost(lost)).outcome.is_ok();
                self.given.extend(is_done.then_some("lost"));
            }
            2 if number > 0 && !first.is_branch(number) && first.removed == 0 && !first.catching_up => {
                self.rebuild(number)
            }
            _ => self.fault(at),
        }
    }

    /// Destroys a site with all that has not left it, and replaces it by an empty one.
    fn rebuild(&mut self, old: u32) {
        let new = self.count;
        trace!("{old} is rebuilt as {new}");
        self.replicas.truncate(new as usize);
        self.backups.clear();
        self.flying.retain(|sent| sent.from != old && sent.to != old);
        let site = self.replicas[0].site.invite_in_place_of(false, Some(old));
        self.replicas.push(Replica { site, knows: Knowledge::new(), skew_ms: 0 });
        let renamed = |number| if number == old { new } else { number };
        let to_first = (1..new).filter(|number| Some(*number) != self.oracle.branch).flat_map(|to| [(0, to), (to, 0)]);
        let links: BTreeSet<_> =
            self.links.iter().copied().chain(to_first).map(|(a, b)| (renamed(a), renamed(b))).collect();
        for sites in
            self.oracle.confined.values_mut().chain([&mut self.allowed]).filter(|sites| **sites & bit(old) != 0)
        {
            *sites |= bit(new);
        }
        (self.links, self.count, self.oracle.rolled_back) = (links.into_iter().collect(), new + 1, true);
        self.given.insert("rebuild");
        self.heal();
    }

    fn run_at(&mut self, at: usize, actor: Actor, command: Command) {
        let Replica { site, knows, .. } = &mut self.replicas[at];
        self.given.insert(payloads::name(&command));
        let applied = site.run(actor.clone(), command.clone());
        self.crowd.learn(&applied);
        if applied.outcome.is_ok() {
            trace!("{at} at {}, user {}: {command:?}", site.node.index, actor.user);
            self.oracle.note(site, knows, (&actor, &command), &applied);
        }
        if matches!(command, Command::NoteRestore(_)) {
            site.run(Actor::operator(), Action::Resume(self.mix != Mix::Disasters));
        }
    }

    fn act(&mut self, at: usize) {
        if holdfast::core::sites::own(&self.replicas[at].site.node.view).unwrap().is_some_and(|site| site.catching_up) {
            return;
        }
        for _ in 0..if self.mix == Mix::Everything { 8 } else { 0 } {
            let commands = self.crowd.commands(self.random.step(), &self.replicas[at].site.node.view);
            for envelope in commands.into_iter().take(5) {
                self.run_at(at, envelope.actor.unwrap(), envelope.command.unwrap());
            }
        }
        self.pass(1);
        let (user, channel) = (self.users[self.random.below(2) as usize], self.channels[self.random.below(2) as usize]);
        let order = if self.pick(5) < 3 { self.chat(at, user, channel) } else { self.manage(at, user, channel) };
        order.into_iter().for_each(|(actor, command)| self.run_at(at, actor, command));
    }

    fn chat(&mut self, at: usize, user: u64, mut channel: u64) -> Option<(Actor, Command)> {
        let site = &self.replicas[at].site;
        let thread = site.node.view.get(&Key::ThreadAt(holdfast::core::ids::ChannelId(channel), 1)).unwrap();
        if let (Some(Value::Reference(thread)), 0) = (thread, self.random.below(5)) {
            channel = thread.id;
        }
        let (all, body, back) = (site.messages(channel), format!("text {}", self.now_ms), self.random.below(3) == 0);
        let seq = 1 + self.random.below(all.len().max(1) as u64);
        let row = all.get(seq as usize - 1).cloned().unwrap_or_default();
        let version = row.edits + 1;
        Some(match self.random.below(16) {
            0..6 => self.last_send.insert((by(user), message(channel, self.now_ms, &body))).clone(),
            6 => self.last_send.clone()?,
            7 | 8 => {
                (by(row.sender), Command::EditMessage(c::EditMessage { channel, seq, version, body, calls: None }))
            }
            9 => (by(row.sender), Command::DeleteMessage(c::DeleteMessage { channel, seq, version })),
            10 | 11 => (by(user), Command::React(c::React { channel, seq, emoji: "👍".into(), back })),
            12 => (by(user), Command::OpenThread(c::OpenThread { channel, seq: 1 })),
            13 if back => {
                let messages = vec![c::RestoredMessage { seq, id: row.id, body, content: None }];
                let backup = "20270115T080000Z-00000000000000000300".into();
                (
                    Actor::operator(),
                    Command::RestoreMessages(c::RestoreMessages {
                        channel,
                        messages,
                        backup,
                        as_of_ms: 1,
                        overwrite: true,
                    }),
                )
            }
            _ => (
                by(user),
                Command::MarkRead(c::MarkRead {
                    marks: vec![c::ReadMark { channel, seq: if back { seq } else { u64::MAX } }],
                }),
            ),
        })
    }

    fn manage(&mut self, at: usize, user: u64, channel: u64) -> Option<(Actor, Command)> {
        let (site, unique, dice) = (&self.replicas[at].site, self.now_ms, self.random.next());
        let (view, founder) = (&site.node.view, self.crowd.founder());
        let staying = self.oracle.branch.filter(|_| !self.has_faults).map_or(0, bit);
        // The third user is only ever disabled and enabled, so the other two can keep writing.
        let third = site
            .node
            .view
            .iter()
            .filter_map(|(key, _)| if let Key::User(id) = key { Some(id.0) } else { None })
            .nth(1)?;
        Some(match self.random.below(18) {
            0..3 => (
                Actor::operator(),
                site.update_user(third, |update| update.disabled = site.user(third).map(|row| !row.disabled)),
            ),
            3 => (Actor::operator(), site.update_user(user, |update| update.role = Some(2 + (dice % 3) as i32))),
            4 => (
                Actor::operator(),
                Command::SetPassword(c::SetPassword { user, password_hash: unique.to_string(), ..Default::default() }),
            ),
            5 | 6 => (
                by(user),
                Command::CreateSession(c::CreateSession { user, token_hash: sixteen(unique), ..Default::default() }),
            ),
            7 | 8 => (by(user), Command::SetStatus(c::SetStatus { text: unique.to_string(), ..Default::default() })),
            9 => (Actor::operator(), Command::CreateUser(new_user(format!("anna{}", dice % 2), 2))),
            10 => (founder, site.set_topic(channel, &unique.to_string())),
            11 if dice % 2 == 0 => (founder, Command::RemoveMember(c::RemoveMember { channel, user })),
            11..14 => (founder, Command::PutMember(c::PutMember { channel, user, role: Some((dice >> 1) as i32 & 1) })),
            14 | 15 => (
                Actor::operator(),
                Action::SetZone(SetZone { name: "closed".into(), sites: self.allowed & (dice | dice >> 8 | staying) })
                    .into(),
            ),
            16 => (
                Actor::system(),
                Action::FileArrived(files::page(view, &[0; 32]).unwrap().first()?.hash.clone()).into(),
            ),
            _ => {
                let open = conflicts::list(view, &holdfast::core::sites::own(view).unwrap()?, 9).unwrap().pop()?;
                (
                    Actor::operator(),
                    Action::Resolve(Resolve {
                        scope: open.name.scope,
                        slot: open.slot,
                        digest: open.digest,
                        choice: 0,
                    })
                    .into(),
                )
            }
        })
    }
}

/// Removes a cell as if it had never arrived. Returns whether there was one.
fn lose_a_status(site: &mut Site) -> bool {
    let status = |(key, value): (&Key, &Value)| match value {
        Value::SiteCell(row) if row.name.kind() == Kind::Status => {
            Some([*key, Key::Status(holdfast::core::ids::UserId(row.name.user))])
        }
        _ => None,
    };
    let (own, view) = (site.own(), &mut site.node.view);
    let Some(keys) = view.iter().find_map(status) else { return false };
    view.commit(&keys.map(|key| Write { key, before: view.get(&key).unwrap(), after: None }));
    let (key, correction) = (Key::SiteScope(0), verify::check(view, &own, 0).unwrap().correction);
    let Some(Value::SiteScope(old)) = view.get(&key).unwrap() else { unreachable!() };
    let new = holdfast::core::sites::row::SiteScope { digest: old.digest.wrapping_add(correction), ..(*old).clone() };
    view.commit(&[Write { key, before: Some(Value::SiteScope(old)), after: Some(new.into()) }]);
    true
}
