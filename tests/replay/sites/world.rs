//! Sites in memory, and the packets between them.

use std::collections::BTreeMap;

use bytes::Bytes;
use holdfast::core::command::{
    Actor, Command, CreateChannel, Dated, Envelope, PutMember, SendMessage, UpdateChannel, UpdateUser,
};
use holdfast::core::entry::Entry;
use holdfast::core::ids::{ChannelId, UserId};
use holdfast::core::keys::Key;
use holdfast::core::limits::DAY_MS;
use holdfast::core::machine::Applied;
use holdfast::core::rows::{self, Value};
use holdfast::core::sites::commands::{Action, Init, Invite, Place, Receive, SetZone, SiteInfo};
use holdfast::core::sites::pack::Room;
use holdfast::core::sites::packet::Packet;
use holdfast::core::sites::row::{self, SiteKeys};
use holdfast::core::sites::sender::Sender;
use holdfast::core::sites::{self, receive, zones};
use holdfast::core::view::{Direction, ViewExt as _};

use prost::Message as _;

use crate::replay::node::Node;

pub(super) const EVERYTHING: usize = 1 << 30;

pub(super) fn by(user: u64) -> Actor {
    Actor::user_only(UserId(user))
}

pub(super) fn sixteen(number: u64) -> Bytes {
    [[9; 8], number.to_be_bytes()].concat().into()
}

pub(super) fn message(channel: u64, client: u64, body: &str) -> Command {
    Command::SendMessage(SendMessage {
        channel,
        client_id: sixteen(client),
        body: body.into(),
        ..SendMessage::default()
    })
}

#[derive(Default)]
pub(super) struct Site {
    pub(super) node: Node,
    /// The commands that it has applied.
    pub(super) log: Vec<Entry>,
    senders: BTreeMap<u32, Sender>,
}

impl Site {
    pub(super) fn empty() -> Self {
        let mut site = Self::default();
        site.node.begin_epoch();
        site
    }

    /// An organisation without sites. Mia and Adam are in `general` and `secret`.
    pub(super) fn founded() -> Self {
        Self::founded_under(holdfast::core::command::RULES)
    }

    pub(super) fn founded_under(rules: u32) -> Self {
        let mut site = Self::default();
        site.node.begin_epoch_with(rules);
        for envelope in site.node.founding() {
            site.ok(site.node.crowd.founder(), envelope.command.unwrap());
        }
        for (channel, user) in [("general", "mia"), ("general", "adam"), ("secret", "mia"), ("secret", "adam")] {
            let put = PutMember { channel: site.channel_id(channel), user: site.user_id(user), role: None };
            site.ok(site.node.crowd.founder(), Command::PutMember(put));
        }
        site
    }

    /// A copy of its disk that starts as node `number`.
    pub(super) fn copy(&self, number: u16) -> Self {
        Self { node: self.node.fork(number), log: self.log.clone(), senders: BTreeMap::new() }
    }

    pub(super) fn run(&mut self, actor: Actor, command: impl Into<Command>) -> Applied {
        let mut entry = self.node.command(&Envelope { actor: Some(actor), command: Some(command.into()) });
        // As the log does once a clock has been set back.
        if entry.hlc.unix_ms() > self.node.now_ms + DAY_MS {
            let dated = Dated { at_ms: Some(self.node.now_ms) };
            entry.payload = [&entry.payload[..], &dated.encode_to_vec()].concat().into();
        }
        self.log.push(entry.clone());
        self.node.apply(&entry)
    }

    #[track_caller]
    pub(super) fn ok(&mut self, actor: Actor, command: impl Into<Command>) -> Applied {
        let applied = self.run(actor, command);
        assert!(applied.outcome.is_ok(), "{:?}", applied.outcome);
        applied
    }

    #[track_caller]
    pub(super) fn admin(&mut self, command: impl Into<Command>) -> Applied {
        self.ok(Actor::operator(), command)
    }

    pub(super) fn own(&self) -> row::Site {
        sites::own(&self.node.view).unwrap().unwrap()
    }

    pub(super) fn peer(&self, number: u32) -> std::sync::Arc<row::SitePeer> {
        sites::peer(&self.node.view, number).unwrap()
    }

    pub(super) fn holds(&self, scope: u64) -> bool {
        zones::may_hold(&self.node.view, &self.own(), self.own().number, scope).unwrap()
    }

    pub(super) fn init(&mut self) {
        self.admin(Action::Init(Init {
            site: SiteInfo { name: "first".into(), ..SiteInfo::default() },
            keys: SiteKeys::default(),
        }));
    }

    pub(super) fn set_rules(&mut self, rules: u32) {
        self.log.push(self.node.begin_epoch_with(rules));
    }

    pub(super) fn upgrade(&mut self) {
        while sites::upgrade::is_due(&self.node.view, &self.own()).unwrap() {
            self.ok(Actor::system(), Action::Upgrade(()));
        }
    }

    pub(super) fn invite(&mut self, branch: bool) -> Self {
        self.invite_in_place_of(branch, None)
    }

    pub(super) fn invite_in_place_of(&mut self, branch: bool, replaces: Option<u32>) -> Self {
        self.invite_as(&format!("site {}", sites::next_number(&self.own())), branch, replaces)
    }

    pub(super) fn invite_as(&mut self, name: &str, branch: bool, replaces: Option<u32>) -> Self {
        let number = sites::next_number(&self.own());
        let site = SiteInfo { number, name: name.into(), branch, ..SiteInfo::default() };
        self.admin(Action::Invite(Invite { site, replaces, ..Invite::default() }));
        let mut new = Self::empty();
        new.node.now_ms = self.node.now_ms;
        new.admin(Action::Join(sites::invitation(&self.node.view, &self.own(), number, SiteKeys::default()).unwrap()));
        new
    }

    pub(super) fn zone(&mut self, name: &str, sites: u64, ids: &[u64]) {
        self.admin(Action::SetZone(SetZone { name: name.into(), sites }));
        self.admin(Action::Place(Place { zone: name.into(), ids: ids.to_vec() }));
    }

    pub(super) fn pack(&mut self, peer: u32, bytes: usize) -> Packet {
        self.pack_lanes(peer, Room::each(bytes))
    }

    pub(super) fn pack_lanes(&mut self, peer: u32, room: Room) -> Packet {
        let random = self.node.now_ms.wrapping_mul(0x9e37_79b9_7f4a_7c15) ^ self.node.index << 20;
        let sender = self.senders.entry(peer).or_insert_with(|| Sender::new(&self.node.view, peer, random).unwrap());
        sender.rewind_if_stuck(&self.node.view).unwrap();
        sender.next(&self.node.view, room, true).unwrap().unwrap_or_else(|| {
            self.ok(Actor::system(), Action::Fill(peer));
            self.pack_lanes(peer, room)
        })
    }

    /// Logs a packet if a server would.
    pub(super) fn receive(&mut self, site: u32, packet: &Packet) -> Option<Applied> {
        let packet = &mut packet.clone();
        sites::extension::drop_unusable(&self.node.view, packet).unwrap();
        receive::drop_equal_digests(&self.node.view, site, packet).unwrap();
        let matters = receive::matters(&self.node.view, &self.own(), site, packet, self.node.now_ms).unwrap();
        matters.then(|| self.run(Actor::system(), Action::Receive(Box::new(Receive { site, packet: packet.clone() }))))
    }

    pub(super) fn user_id(&self, name: &str) -> u64 {
        let named = |(_, value): (_, &Value)| {
            if let Value::User(row) = value { (row.username == name).then_some(row.id) } else { None }
        };
        self.node.view.iter().find_map(named).unwrap()
    }

    pub(super) fn channel_id(&self, name: &str) -> u64 {
        let named = |(_, value): (_, &Value)| {
            if let Value::Channel(row) = value { (row.name == name).then_some(row.id) } else { None }
        };
        self.node.view.iter().find_map(named).unwrap()
    }

    pub(super) fn user(&self, id: u64) -> Option<std::sync::Arc<rows::User>> {
        self.node.view.row(Key::User(UserId(id))).unwrap()
    }

    pub(super) fn channel(&self, id: u64) -> Option<std::sync::Arc<rows::Channel>> {
        self.node.view.row(Key::Channel(ChannelId(id))).unwrap()
    }

    pub(super) fn member(&self, channel: u64, user: u64) -> Option<std::sync::Arc<rows::Member>> {
        self.node.view.row(Key::Member(ChannelId(channel), UserId(user))).unwrap()
    }

    pub(super) fn messages(&self, stream: u64) -> Vec<std::sync::Arc<rows::Message>> {
        let range = Key::Message(ChannelId(stream), 0)..=Key::Message(ChannelId(stream), u64::MAX);
        self.node.view.rows(range, Direction::Up, usize::MAX).unwrap().into_iter().map(|(_, row)| row).collect()
    }

    pub(super) fn texts(&self, stream: u64) -> Vec<String> {
        self.messages(stream).iter().map(|row| row.body.clone()).collect()
    }

    pub(super) fn update_user(&self, user: u64, change: impl FnOnce(&mut UpdateUser)) -> Command {
        let mut update =
            UpdateUser { user, version: self.user(user).map_or(1, |row| row.version), ..UpdateUser::default() };
        change(&mut update);
        Command::UpdateUser(update)
    }

    pub(super) fn set_topic(&self, channel: u64, topic: &str) -> Command {
        let version = self.channel(channel).map_or(1, |row| row.version);
        Command::UpdateChannel(UpdateChannel {
            channel,
            version,
            topic: Some(topic.into()),
            ..UpdateChannel::default()
        })
    }
}

pub(super) fn public_channel(name: &str) -> Command {
    Command::CreateChannel(CreateChannel { kind: 2, name: name.into(), ..CreateChannel::default() })
}

/// Exchanges packets on these links, in both directions, until none is logged any more.
pub(super) fn settle(sites: &mut [Site], links: &[(usize, usize)]) {
    for _ in 0..30 {
        let mut is_quiet = true;
        for (from, to) in links.iter().flat_map(|&(one, other)| [(one, other), (other, one)]) {
            let (sender, receiver) = (sites[from].own().number, sites[to].own().number);
            let packet = sites[from].pack(receiver, 128 << 10);
            is_quiet &= sites[to].receive(sender, &packet).is_none_or(|applied| applied.outcome.is_err());
        }
        if is_quiet {
            return;
        }
    }
    panic!("the sites never fall quiet");
}
