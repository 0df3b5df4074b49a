//! A seeded model of what must be kept, on one server and at two or three sites. Links are cut, sites are restored and rebuilt, history is
//! imported, people leave, and clocks are wrong at birth or jump together.
//!
//! The expectations are computed from raw rows and the true time, without the rules of coverage.

use std::collections::{BTreeMap, BTreeSet};

use holdfast::core::chat::history::commands::{Action as Import, ImportChannel};
use holdfast::core::chat::{Reply, marks};
use holdfast::core::command::{self as c, Actor, Command};
use holdfast::core::compliance::terms::Terms;
use holdfast::core::ids::ChannelId;
use holdfast::core::indexes;
use holdfast::core::keys::Key;
use holdfast::core::limits::DAY_MS;
use holdfast::core::retention::commands::Action;
use holdfast::core::retention::policy::{CHANNELS, DIRECT};
use holdfast::core::retention::row::PreservedKind;
use holdfast::core::retention::{edit_history, holds, jobs};
use holdfast::core::rows::{Channel, ChannelKind, Value};
use holdfast::core::sites::commands::Action as SiteAction;
use holdfast::core::sites::extension::comparison::{self, EvidenceSummary};
use holdfast::core::sites::extension::fills;
use holdfast::core::sites::mutation::{BROKEN, Mutation};
use holdfast::core::view::View;

use super::super::world::{EVERYTHING, Site, by, message};
use super::{change, hold};
use crate::replay::{Random, history};

const CHANNEL_DAYS: u32 = 3;
const GROUP_DAYS: u32 = 30;
/// The period of a channel with an override.
const LONGER_DAYS: u32 = 20;
const WRONG_MS: u64 = 365 * DAY_MS;

const HELD: &str = "a later export lacks a held record";
const DRILLED: &str = "a drill passed although the other site lacks a held record";
const UNEXPIRED: &str = "a message is unrecoverable within its period";

/// One thing that an export shows of a conversation.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Record {
    Text(u64, String),
    Pin(u64),
    Topic(String),
    Person(u64),
}

/// Records, each with its conversation.
type Export = BTreeSet<(u64, Record)>;

/// The live and the preserved records, without the replies of threads.
fn export(site: &Site) -> Export {
    let (mut found, mut channels) = (Export::new(), BTreeMap::new());
    for (key, value) in site.node.view.iter() {
        if let (Key::Message(channel, seq), Value::Message(row)) = (key, value) {
            channels.insert(row.id, channel.0);
            if marks::of_channel(&site.node.view, *channel).unwrap().pins.iter().any(|pin| pin.seq == *seq) {
                found.insert((channel.0, Record::Pin(row.id)));
            }
        }
    }
    for (key, value) in site.node.view.iter() {
        found.extend(match (*key, value) {
            (Key::Message(channel, _), Value::Message(row)) if !row.body.is_empty() => {
                Some((channel.0, Record::Text(row.id, row.body.clone())))
            }
            (Key::Earlier(id, _), Value::Earlier(row)) => Some((channels[&id], Record::Text(id, row.body.clone()))),
            (_, Value::Channel(row)) if !row.topic.is_empty() => Some((row.id, Record::Topic(row.topic.clone()))),
            (Key::Member(channel, user) | Key::HeldMember(channel, user), _) => {
                Some((channel.0, Record::Person(user.0)))
            }
            (Key::Preserved(channel, _), Value::Preserved(row)) => match row.kind() {
                PreservedKind::Version => Some(Record::Text(row.message, row.body.clone())),
                PreservedKind::Pin => Some(Record::Pin(row.message)),
                PreservedKind::Topic => Some(Record::Topic(row.body.clone())),
                _ => None,
            }
            .map(|record| (channel.0, record)),
            _ => None,
        });
    }
    found
}

/// What one site has shown so far.
#[derive(Clone, Default)]
struct Shown {
    /// By active hold.
    held: BTreeMap<u64, Export>,
    /// The messages within their period: conversation and time sent.
    unexpired: BTreeMap<u64, (u64, u64)>,
    /// Conversations, each with someone who has been in it.
    people: BTreeSet<(u64, u64)>,
}

struct Replica {
    site: Site,
    shown: Shown,
    ahead_ms: u64,
    backup: Option<(Site, Shown)>,
}

impl Replica {
    fn new(site: Site, ahead_ms: u64) -> Self {
        Self { site, shown: Shown::default(), ahead_ms, backup: None }
    }
}

struct World {
    random: Random,
    now_ms: u64,
    replicas: Vec<Replica>,
    cut_off: Option<usize>,
    founder: u64,
    users: [u64; 3],
    /// Two channels, and a group of the three users.
    conversations: [u64; 3],
    /// An imported archive, and the conversation whose history it holds.
    archive: Option<(u64, u64)>,
    /// The messages that their senders have deleted.
    deleted: BTreeSet<u64>,
    /// The preserved records that passed drills have covered.
    drilled: usize,
}

impl World {
    fn new(seed: u64) -> Self {
        let mut first = Site::founded();
        let users = ["mia", "adam", "olga"].map(|name| first.user_id(name));
        let opened = first.ok(by(users[0]), Command::OpenGroup(c::OpenGroup { people: users[1..].to_vec() }));
        let Ok(Reply::Entry { entry: group, .. }) = opened.outcome else { panic!("{:?}", opened.outcome) };
        let conversations = [first.channel_id("general"), first.channel_id("secret"), group.channel.id.0];
        while !indexes::is_complete(&first.node.view).unwrap() {
            first.ok(Actor::system(), crate::replay::indexes::sample());
        }
        for (target, days) in [(CHANNELS, CHANNEL_DAYS), (DIRECT, GROUP_DAYS)] {
            assert!(first.approve(Terms::Retention(change(target, days, 0))));
        }
        let mut world = Self {
            random: Random(seed),
            now_ms: first.node.now_ms,
            founder: first.user_id("founder"),
            replicas: vec![Replica::new(first, 0)],
            cut_off: None,
            users,
            conversations,
            archive: None,
            deleted: BTreeSet::new(),
            drilled: 0,
        };
        (0..8).for_each(|_| world.pass(DAY_MS));
        if !seed.is_multiple_of(4) {
            world.replicas[0].site.become_site();
            world.join(None, 0);
            world.settle();
        }
        world
    }

    fn pick(&mut self, count: usize) -> usize {
        self.random.below(count as u64) as usize
    }

    fn has_sites(&self) -> bool {
        self.replicas.len() > 1
    }

    fn pass(&mut self, ms: u64) {
        self.now_ms += ms;
        for replica in &mut self.replicas {
            replica.site.node.now_ms = self.now_ms + replica.ahead_ms;
            replica.site.tick();
        }
    }

    /// Adds a site, or rebuilds one from nothing.
    fn join(&mut self, replaces: Option<usize>, ahead_ms: u64) {
        let old = replaces.map(|at| self.replicas.remove(at).site.own().number);
        let mut site = self.replicas[0].site.invite_in_place_of(false, old);
        site.node.now_ms += ahead_ms;
        self.replicas.push(Replica::new(site, ahead_ms));
        // An older backup would know none of the sites that exist now.
        self.replicas.iter_mut().for_each(|replica| replica.backup = None);
        self.cut_off = None;
        self.deliver(0, self.replicas.len() - 1, EVERYTHING);
    }

    /// Returns whether a packet was logged.
    fn deliver(&mut self, from: usize, to: usize, bytes: usize) -> bool {
        let [sender, receiver] = [from, to].map(|at| self.replicas[at].site.own());
        let is_linked = sender.peers() >> receiver.number & 1 == 1 && receiver.peers() >> sender.number & 1 == 1;
        if !is_linked || self.cut_off.is_some_and(|at| at == from || at == to) {
            return false;
        }
        let packet = self.replicas[from].site.pack_with_files(receiver.number, bytes);
        let applied = self.replicas[to].site.receive(sender.number, &packet);
        self.replicas[to].site.upgrade();
        self.check(to);
        applied.is_some_and(|applied| applied.outcome.is_ok())
    }

    fn exchange(&mut self) -> bool {
        let count = self.replicas.len();
        let links = (0..count * count).map(|link| (link / count, link % count)).filter(|(from, to)| from != to);
        links.filter(|(from, to)| self.deliver(*from, *to, EVERYTHING)).count() > 0
    }

    /// The work that a server starts by itself between its daily runs.
    fn work(&mut self, at: usize) {
        let site = &mut self.replicas[at].site;
        let now_ms = site.node.now_ms;
        site.job(|view, submit| edit_history::collect(view, now_ms, submit));
        site.job(jobs::purge);
        self.check(at);
    }

    fn settle(&mut self) {
        for _ in 0..3 {
            assert!((0..30).any(|_| !self.exchange()), "the sites never fall quiet");
            self.pass(1);
            (0..self.replicas.len()).for_each(|at| self.work(at));
        }
    }

    fn step(&mut self) {
        let (ms, at, other) =
            (self.random.below(DAY_MS / 2), self.pick(self.replicas.len()), self.pick(self.replicas.len()));
        self.pass(ms);
        let is_right = self.replicas[at].ahead_ms == 0;
        match self.pick(100) {
            0..10 => drop(self.replicas[at].site.job(jobs::run)),
            10..14 => self.work(at),
            14..19 => self.manage(at),
            // An admin confirms only a right date.
            19..24 if is_right => drop(self.replicas[at].site.run(Actor::operator(), Action::Run(true))),
            24..27 if self.has_sites() => self.cut_off = self.cut_off.is_none().then_some(at),
            27 if self.pick(3) == 0 => self.replicas.iter_mut().for_each(|replica| replica.ahead_ms = WRONG_MS),
            28..34 => self.replicas.iter_mut().for_each(|replica| replica.ahead_ms = 0),
            34 if self.has_sites() && self.replicas[0].ahead_ms == 0 => {
                let ahead_ms = self.random.below(2) * WRONG_MS;
                self.join((self.replicas.len() > 2).then_some(1 + other % 2), ahead_ms);
            }
            35..37 if is_right => self.back_up_or_restore(at),
            37..39 if self.archive.is_none() && self.replicas[0].ahead_ms == 0 => self.import(),
            39..43 if at != other => drop(self.drill(at, other)),
            43..63 if at != other => {
                let bytes = [1, 300, EVERYTHING][self.pick(3)];
                self.deliver(at, other, bytes);
            }
            63..70 if self.has_sites() => drop(self.exchange()),
            _ => self.chat(at),
        }
        (0..self.replicas.len()).for_each(|at| self.check(at));
    }

    fn manage(&mut self, at: usize) {
        let (channel, user, dice) = (self.conversations[self.pick(3)], self.users[self.pick(3)], self.pick(8));
        let (longer, site) = (change(self.conversations[dice % 2], LONGER_DAYS, 0), &mut self.replicas[at].site);
        let active = holds::active(&site.node.view).unwrap().first().map(|(id, _)| *id);
        match (dice, active) {
            (0..2, _) => drop(site.run(Actor::operator(), Action::SetPolicy(longer))),
            (2..5, Some(id)) => drop(site.approve(Terms::HoldRelease(id))),
            (2..4, None) => drop(site.run(Actor::operator(), hold(0, &[channel], &[]))),
            (_, None) => drop(site.run(Actor::operator(), hold(0, &[], &[user]))),
            _ => {}
        }
    }

    fn chat(&mut self, at: usize) {
        let (channel, user, dice) = (self.conversations[self.pick(3)], self.users[self.pick(3)], self.pick(1 << 20));
        let (site, body) = (&mut self.replicas[at].site, format!("text {}", self.now_ms));
        let messages = (1..200).filter_map(|seq| match site.node.view.get(&Key::Message(ChannelId(channel), seq)) {
            Ok(Some(Value::Message(row))) if !row.body.is_empty() => Some((seq, row)),
            _ => None,
        });
        let messages = Vec::from_iter(messages);
        let (seq, row) = messages.get(dice / 16 % messages.len().max(1)).cloned().unwrap_or_default();
        let (version, founder) = (row.edits + 1, self.founder);
        let (user, command) = match dice % 16 {
            0..7 => (user, message(channel, self.now_ms, &body)),
            7 | 8 => (row.sender, Command::EditMessage(c::EditMessage { channel, seq, version, body, calls: None })),
            9 => (row.sender, Command::DeleteMessage(c::DeleteMessage { channel, seq, version })),
            10 | 11 => (user, Command::PinMessage(c::PinMessage { channel, seq, back: dice / 1_024 % 3 == 0 })),
            12 => (founder, site.set_topic(channel, &body)),
            13 => (founder, Command::PutMember(c::PutMember { channel, user, role: None })),
            _ => (user, Command::RemoveMember(c::RemoveMember { channel, user })),
        };
        let is_deletion = matches!(command, Command::DeleteMessage(_));
        if site.run(by(user), command).outcome.is_ok() && is_deletion {
            self.deleted.insert(row.id);
        }
    }

    /// Imports ten-day-old history of a conversation into an archive beside it.
    fn import(&mut self) {
        let (continued, created_ms) = (self.conversations[self.pick(3)], self.now_ms - 10 * DAY_MS);
        let site = &mut self.replicas[0].site;
        if site.run(Actor::operator(), history::begin()).outcome.is_err() {
            return;
        }
        let channel = Channel { kind: ChannelKind::Public.into(), name: "archive".into(), ..Channel::default() };
        let import = ImportChannel { key: 6, channel, continues: vec![continued], ..ImportChannel::default() };
        site.admin(history::step(Import::Channel(Box::new(import))));
        let archive = site.channel_id("archive");
        site.admin(history::messages(archive, 0, self.users[0], created_ms));
        site.admin(history::finish(archive));
        self.archive = Some((archive, continued));
    }

    fn back_up_or_restore(&mut self, at: usize) {
        let (number, replica) = (2 + self.pick(14) as u16, &mut self.replicas[at]);
        match replica.backup.take() {
            None => replica.backup = Some((replica.site.copy(number), replica.shown.clone())),
            Some((site, mut shown)) => {
                // What has expired or was released since then does not return.
                shown.unexpired.retain(|id, _| replica.shown.unexpired.contains_key(id));
                shown.held.retain(|id, _| replica.shown.held.contains_key(id));
                replica.site.restore(site);
                replica.shown = shown;
            }
        }
    }

    /// Whether a drill passes. Its answer follows all that was sent before it.
    fn drill(&mut self, from: usize, to: usize) -> bool {
        self.work(from);
        if !comparison::is_settled(&self.replicas[from].site.node.view).unwrap() {
            return false;
        }
        let (at_ms, here) = (self.now_ms, self.replicas[from].shown.held.clone());
        let summary = |world: &Self, at: usize, peer: usize| {
            let (site, peer) = (&world.replicas[at].site, world.replicas[peer].site.own().number);
            EvidenceSummary::read(&site.node.view, &site.own(), peer, at_ms).unwrap()
        };
        let before = summary(self, from, to);
        for (from, to) in [(from, to), (to, from)].repeat(3) {
            self.deliver(from, to, EVERYTHING);
        }
        let [site, target] = [from, to].map(|at| &self.replicas[at].site);
        let (own, number) = (site.own(), target.own().number);
        let is_passed = self.replicas[from].ahead_ms == self.replicas[to].ahead_ms
            && own.peers() >> number & 1 == 1
            && site.peer(number).acked.is_some_and(|acked| acked.covers(own.head.index))
            && fills::is_confirmed(&site.node.view, &own, number).unwrap()
            && !holdfast::core::sites::restored::is_catching_up(&target.node.view).unwrap()
            && comparison::is_settled(&site.node.view).unwrap()
            && summary(self, to, from).includes(&before, &summary(self, from, to));
        if is_passed {
            let there = export(target);
            let held = here.iter().filter(|(id, _)| self.replicas[from].shown.held.contains_key(id));
            if let Some(lost) = held.flat_map(|(_, records)| records).find(|record| !there.contains(record)) {
                panic!("{DRILLED}: {lost:?}");
            }
            self.drilled += site.node.view.iter().filter(|(key, _)| matches!(key, Key::Preserved(..))).count();
        }
        is_passed
    }

    /// A conversation, or the one whose history it holds.
    fn source(&self, channel: u64) -> u64 {
        self.archive.filter(|(archive, _)| *archive == channel).map_or(channel, |(_, continued)| continued)
    }

    fn period_ms(&self, site: &Site, channel: u64) -> u64 {
        let days = match self.source(channel) {
            group if group == self.conversations[2] => GROUP_DAYS,
            channel if site.node.view.get(&Key::Policy(channel)).unwrap().is_some() => LONGER_DAYS,
            _ => CHANNEL_DAYS,
        };
        u64::from(days) * DAY_MS
    }

    fn check(&mut self, at: usize) {
        let mut shown = std::mem::take(&mut self.replicas[at].shown);
        let site = &self.replicas[at].site;
        let (records, active) = (export(site), holds::active(&site.node.view).unwrap());
        for (key, value) in site.node.view.iter() {
            match (key, value) {
                (Key::Member(channel, user), _) => drop(shown.people.insert((channel.0, user.0))),
                (Key::Message(channel, _), Value::Message(row))
                    if !row.body.is_empty() && self.conversations.contains(&self.source(channel.0)) =>
                {
                    shown.unexpired.entry(row.id).or_insert((channel.0, row.created_ms.min(self.now_ms)));
                }
                _ => {}
            }
        }
        shown.unexpired.retain(|id, (channel, sent_ms)| {
            !self.deleted.contains(id) && *sent_ms + self.period_ms(site, *channel) > self.now_ms
        });
        for (id, (channel, _)) in &shown.unexpired {
            let next = records.range((*channel, Record::Text(*id, String::new()))..).next();
            assert!(matches!(next, Some((_, Record::Text(found, _))) if found == id), "{UNEXPIRED}: {id} at {at}");
        }
        shown.held.retain(|id, _| active.iter().any(|(other, _)| other == id));
        for (id, hold) in active {
            let is_held = |channel: u64| {
                hold.channels.contains(&channel)
                    || hold.users.iter().any(|user| shown.people.contains(&(channel, *user)))
            };
            let held = shown.held.entry(id).or_default();
            if let Some(lost) = held.difference(&records).next() {
                panic!("{HELD}: {lost:?} at {at}");
            }
            held.extend(records.iter().filter(|(channel, _)| is_held(self.source(*channel))).cloned());
        }
        self.replicas[at].shown = shown;
    }

    /// Once links and clocks are right again, every drill passes.
    fn heal(&mut self) {
        self.cut_off = None;
        self.replicas.iter_mut().for_each(|replica| replica.ahead_ms = 0);
        self.settle();
        for replica in &mut self.replicas {
            replica.site.admin(Action::Run(true));
        }
        self.settle();
        for at in 1..self.replicas.len() {
            for (from, to) in [(0, at), (at, 0)] {
                if !self.drill(from, to) {
                    // A drill that finds a difference starts this.
                    self.replicas[from].site.ok(Actor::system(), SiteAction::RefillExtensions(()));
                    self.settle();
                    assert!(self.drill(from, to), "a drill from {from} to {to} never passes");
                }
            }
        }
    }
}

/// The number of preserved records that passed drills have covered, or the broken property.
fn run(seed: u64, broken: Option<Mutation>) -> Result<usize, String> {
    BROKEN.set(broken);
    let run = || {
        let mut world = World::new(seed);
        (0..400).for_each(|_| world.step());
        world.heal();
        world.drilled
    };
    std::panic::catch_unwind(run)
        .map_err(|panic| panic.downcast::<String>().map_or_else(|_| String::new(), |text| *text))
}

#[test]
fn nothing_held_or_unexpired_is_destroyed() {
    let outcomes = super::super::seeds().map(|seed| (seed, run(seed, None)));
    let (passed, failed): (Vec<_>, Vec<_>) = outcomes.partition(|(_, outcome)| outcome.is_ok());
    assert!(failed.is_empty(), "{failed:#?}");
    assert!(passed.len() == 1 || passed.iter().any(|(_, drilled)| *drilled != Ok(0)));
}

#[test]
fn each_property_finds_its_faults() {
    for (mutation, property) in [
        (Mutation::PresentShape, HELD),
        (Mutation::OnlyTexts, HELD),
        (Mutation::LocalEvidence, DRILLED),
        (Mutation::PresentShape, UNEXPIRED),
        (Mutation::AnyWitness, UNEXPIRED),
        (Mutation::ObeyFloor, UNEXPIRED),
    ] {
        let found = (0..60).find(|seed| run(*seed, Some(mutation)).is_err_and(|text| text.starts_with(property)));
        println!("{mutation:?}: \"{property}\" with seed {found:?}");
        assert!(found.is_some(), "{mutation:?} goes unnoticed");
    }
}
