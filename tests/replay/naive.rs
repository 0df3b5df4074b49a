//! Conversations in the plainest way: lists of texts, and a number for how far somebody has read. It is told which commands were taken and who is
//! in a channel, both of which `properties.rs` judges, and works out by itself what people have to see: messages, threads, what is unread, who is
//! called, who has confirmed.

use std::collections::{BTreeMap, BTreeSet};

use holdfast::core::access::{Seat, stream};
use holdfast::core::chat::{Reply, calls, extras, habits, threads};
use holdfast::core::command::{Command, Envelope, SendMessage};
use holdfast::core::ids::{ChannelId, UserId};
use holdfast::core::keys::Key;
use holdfast::core::rows::{self, Everybody, Value};
use holdfast::core::view::ViewExt as _;
use holdfast::projection::memory_view::MemoryView;

use crate::replay::node::Node;

/// A channel or a thread, and a number in it.
type Place = (u64, u64);

#[derive(Clone, Debug, Default)]
struct Said {
    id: u64,
    sender: u64,
    /// `None`: deleted.
    text: Option<String>,
    calls: BTreeSet<u64>,
    calls_all: bool,
    /// `None`: nobody is asked to.
    confirmed: Option<BTreeSet<u64>>,
}

#[derive(Default)]
struct Naive {
    said: BTreeMap<u64, Vec<Said>>,
    /// What each thread answers.
    roots: BTreeMap<u64, Place>,
    /// By conversation and person: of members in channels, of followers in threads.
    read: BTreeMap<(u64, u64), u64>,
    /// From a reply to its copy in the channel, and back.
    copies: BTreeMap<Place, Place>,
}

impl Naive {
    fn last(&self, stream: u64) -> u64 {
        self.said.get(&stream).map_or(0, |all| all.len() as u64)
    }

    fn at(&mut self, (stream, seq): Place) -> Option<&mut Said> {
        self.said.get_mut(&stream)?.get_mut(usize::try_from(seq.checked_sub(1)?).ok()?)
    }

    fn update(&mut self, place: Place, body: Option<String>) {
        let said = self.at(place).unwrap();
        said.text = body.or(said.text.take());
    }

    /// `who` gave this command, and it was taken.
    fn take(&mut self, (who, command, reply): (u64, &Command, &Reply), view: &MemoryView) {
        match (command, reply) {
            (Command::SendMessage(c), Reply::Sent(sent)) if !sent.duplicate => self.send((who, sent.id.0), c, view),
            (Command::SendTranscript(c), Reply::Sent(sent)) if !sent.duplicate => {
                let body = extras::whole(view, (sent.channel, sent.seq)).unwrap().unwrap().body;
                self.send((who, sent.id.0), &SendMessage { body, ..c.message.clone() }, view);
            }
            (Command::SendAndCopy(c), Reply::Sent(sent)) if !sent.duplicate => {
                self.send((who, sent.id.0), c, view);
                self.copy((c.channel, sent.seq), view);
            }
            (Command::EditMessage(c), _) => {
                self.at((c.channel, c.seq)).unwrap().text = Some(c.body.clone());
                if let Some(calls) = &c.calls {
                    self.call((who, (c.channel, c.seq)), calls, view);
                }
                self.repeat_edit((c.channel, c.seq));
            }
            (Command::UpdateActions(c), _) => self.update((c.channel, c.seq), c.body.clone()),
            (Command::DeleteMessage(c), _) => self.delete((c.channel, c.seq)),
            (Command::DecideReport(c), _) if c.delete => {
                let report = view.row::<rows::Report>(Key::Report(c.report)).unwrap().unwrap();
                self.delete((report.stream, report.seq));
            }
            (Command::RestoreMessages(c), _) => {
                for old in &c.messages {
                    let said = self.at((c.channel, old.seq)).filter(|said| said.id == old.id);
                    if let Some(said) = said.filter(|said| c.overwrite || said.text.is_none()) {
                        said.text = Some(old.body.clone());
                        self.repeat_edit((c.channel, old.seq));
                    }
                }
            }
            (Command::ConfirmMessage(c), _) => {
                assert!(self.at((c.channel, c.seq)).unwrap().confirmed.is_some());
                for place in self.with_copy((c.channel, c.seq)) {
                    let said = self.at(place).unwrap();
                    let confirmer = (said.sender != who).then_some(who);
                    said.confirmed.iter_mut().for_each(|people| people.extend(confirmer));
                }
            }
            (Command::OpenThread(c), Reply::Thread { id, .. }) if !self.roots.contains_key(&id.0) => {
                self.roots.insert(id.0, (c.channel, c.seq));
                let author = self.at((c.channel, c.seq)).unwrap().sender;
                self.read.insert((id.0, author), 0);
            }
            (Command::FollowThread(c), _) if c.follow => {
                let last = self.last(c.thread);
                self.read.entry((c.thread, who)).or_insert(last);
            }
            (Command::FollowThread(c), _) => drop(self.read.remove(&(c.thread, who))),
            (Command::FollowForKeyword(c), _) => {
                let channel = ChannelId(self.roots[&c.thread].0);
                for user in c
                    .users
                    .iter()
                    .filter(|user| view.row::<rows::Member>(Key::Member(channel, UserId(**user))).unwrap().is_some())
                {
                    self.read.entry((c.thread, *user)).or_insert(c.seq - 1);
                }
            }
            (Command::MarkRead(c), _) => {
                for mark in &c.marks {
                    let seq = mark.seq.min(self.last(mark.channel));
                    self.read.entry((mark.channel, who)).and_modify(|read| *read = seq.max(*read));
                }
            }
            _ => {}
        }
    }

    fn send(&mut self, (sender, id): (u64, u64), command: &SendMessage, view: &MemoryView) {
        let (stream, beside) = (command.channel, command.extras.clone().unwrap_or_default());
        let text = match beside.forwarded {
            Some(from) => self.at((from.channel, from.seq)).unwrap().text.clone(),
            None => Some(command.body.clone()),
        };
        let confirmed = beside.receipt.then(BTreeSet::new);
        self.said.entry(stream).or_default().push(Said { id, sender, text, confirmed, ..Said::default() });
        let seq = self.last(stream);
        self.call((sender, (stream, seq)), &beside.calls.unwrap_or_default(), view);
        if let Some(author) = self.at((stream, beside.quote)).map(|quoted| quoted.sender)
            && self.roots.get(&stream).is_some_and(|root| self.read.contains_key(&(root.0, author)))
            && holdfast::core::machine::rules_in_force(view).unwrap() >= 3
        {
            self.read.entry((stream, author)).or_insert(seq - 1);
        }
        if let Some((channel, _)) = self.roots.get(&stream).filter(|_| seq == 1)
            && holdfast::core::machine::rules_in_force(view).unwrap() >= 3
        {
            for user in &view.row::<rows::Channel>(Key::Channel(ChannelId(*channel))).unwrap().unwrap().direct {
                self.read.entry((stream, *user)).or_insert(0);
            }
        }
        if self.roots.contains_key(&stream) || self.read.contains_key(&(stream, sender)) {
            self.read.insert((stream, sender), seq);
        }
    }

    fn call(&mut self, (who, (stream, seq)): (u64, Place), calls: &rows::Calls, view: &MemoryView) {
        let named: BTreeSet<u64> = calls.people.iter().map(|one| one.user).collect();
        let all = calls.everybody() == Everybody::All;
        if self.at((stream, seq)).is_some_and(|said| said.calls == named && said.calls_all == all) {
            return;
        }
        let channel = self.roots.get(&stream).map_or(stream, |root| root.0);
        let called: BTreeSet<u64> =
            named.into_iter().filter(|user| self.read.contains_key(&(channel, *user))).collect();
        for user in called.iter().filter(|user| **user != who) {
            self.read.entry((stream, *user)).or_insert(seq - 1);
        }
        let said = self.at((stream, seq)).unwrap();
        (said.calls, said.calls_all) = (called, all && may_call_all(view, who, channel));
    }

    fn delete(&mut self, place: Place) {
        for place in self.with_copy(place) {
            let said = self.at(place).unwrap();
            *said = Said { id: said.id, sender: said.sender, ..Said::default() };
        }
    }

    fn with_copy(&self, place: Place) -> Vec<Place> {
        self.copies.get(&place).copied().into_iter().chain([place]).collect()
    }

    fn copy(&mut self, reply: Place, view: &MemoryView) {
        let channel = self.roots[&reply.0].0;
        let place = (channel, self.last(channel) + 1);
        let id = view.row::<rows::Message>(Key::Message(ChannelId(channel), place.1)).unwrap().unwrap().id;
        let said = Said { id, ..self.at(reply).unwrap().clone() };
        self.read.insert((channel, said.sender), place.1);
        self.said.entry(channel).or_default().push(said);
        self.copies.extend([(reply, place), (place, reply)]);
    }

    fn repeat_edit(&mut self, place: Place) {
        let edited = self.at(place).unwrap().clone();
        let other = self.copies.get(&place).copied().and_then(|other| self.at(other));
        if let Some(other) = other.filter(|other| other.text.is_some() && other.text != edited.text) {
            (other.text, other.calls, other.calls_all) = (edited.text, edited.calls, edited.calls_all);
        }
    }

    /// Gives a command to the node and to this.
    fn order(&mut self, node: &mut Node, envelope: &Envelope) {
        let command = super::scheduled::as_message(envelope, &node.view);
        let sender = envelope.actor.as_ref().map_or(0, |actor| actor.user);
        let mut unread = self.read.clone();
        let is_scheduled = matches!(envelope.command, Some(Command::SendPlan(_)));
        unread.retain(|(stream, user), read| is_scheduled && *user == sender && *read < self.last(*stream));
        let entry = node.command(envelope);
        let applied = node.apply(&entry);
        let Ok(reply) = &applied.outcome else { return };
        let who = envelope.actor.as_ref().map_or(0, |actor| actor.user);
        self.take((who, &command, reply), &node.view);
        self.read.extend(unread);
        for write in &applied.writes {
            let Key::Member(channel, user) = write.key else { continue };
            match (&write.before, &write.after) {
                (None, Some(_)) => self.read.insert((channel.0, user.0), self.last(channel.0)),
                (_, None) => self.read.remove(&(channel.0, user.0)),
                _ => None,
            };
        }
        for write in &applied.writes {
            let Key::Addition(channel, seq) = write.key else { continue };
            let notice = extras::whole(&node.view, (channel, seq)).unwrap().unwrap();
            let said = Said { id: notice.id.0, sender: who, text: Some(notice.body), ..Said::default() };
            self.said.entry(channel.0).or_default().push(said);
            self.read.entry((channel.0, who)).and_modify(|read| *read += u64::from(*read + 1 == seq));
        }
        for write in &applied.writes {
            self.automatic(write, matches!(command, Command::Assistant(_)), &node.view);
        }
    }

    /// Questions open threads, and automatic messages are appended.
    fn automatic(&mut self, write: &holdfast::core::view::Write, is_automatic: bool, view: &MemoryView) {
        match (write.key, &write.before, &write.after) {
            (_, None, Some(Value::Question(asked))) if asked.reply_stream != asked.stream => {
                self.roots.insert(asked.reply_stream, (asked.stream, asked.seq));
            }
            (Key::Following(user, thread), None, _) if is_automatic => drop(self.read.insert((thread.0, user.0), 0)),
            (Key::Message(id, seq), None, Some(Value::Message(row))) if is_automatic => {
                let calls_all = extras::whole(view, (id, seq)).unwrap().unwrap().everybody.is_some();
                let said =
                    Said { id: row.id, sender: row.sender, text: Some(row.body.clone()), calls_all, ..Said::default() };
                self.said.entry(id.0).or_default().push(said);
                let is_channel = !self.roots.contains_key(&id.0);
                self.read
                    .entry((id.0, row.sender))
                    .and_modify(|read| *read += u64::from(is_channel && *read + 1 == seq));
            }
            _ => {}
        }
    }

    fn messages_agree(&self, view: &MemoryView) {
        let stored = view.iter().filter(|(key, _)| matches!(key, Key::Message(..))).count();
        assert_eq!(stored, self.said.values().map(Vec::len).sum::<usize>());
        for (stream, all) in &self.said {
            for (seq, said) in (1..).zip(all) {
                let shown = extras::whole(view, (ChannelId(*stream), seq)).unwrap();
                assert_eq!(shown.as_ref().map(|shown| &shown.body), said.text.as_ref(), "{said:?}");
                let Some(shown) = shown else { continue };
                assert_eq!((shown.id.0, shown.sender_id.0), (said.id, said.sender));
                assert_eq!(shown.mentions.iter().map(|one| one.user_id.0).collect::<BTreeSet<_>>(), said.calls);
                let confirmed = shown.receipt.map(|receipt| receipt.confirmed as usize);
                assert_eq!(confirmed, said.confirmed.as_ref().map(BTreeSet::len), "{said:?}");
                for user in said.confirmed.iter().flatten() {
                    assert!(view.row::<rows::Confirmed>(Key::Confirmed(said.id, UserId(*user))).unwrap().is_some());
                }
            }
        }
        for (thread, (channel, seq)) in &self.roots {
            let shown = threads::of_message(view, (ChannelId(*channel), *seq)).unwrap().unwrap();
            assert_eq!((shown.id.0, shown.last_seq), (*thread, self.last(*thread)));
            let latest = self.said.get(thread).and_then(|all| all.last()).map(|said| said.sender);
            assert_eq!(shown.people.first().map(|user| user.0), latest);
        }
    }

    fn unread_and_mentions_agree(&self, view: &MemoryView) {
        let marks = view.iter().filter_map(|(key, value)| match (key, value) {
            (Key::Membership(user, id), Value::Membership(row)) => Some(((id.0, user.0), row.read_seq)),
            (Key::Following(user, id), Value::Following(row)) => Some(((id.0, user.0), row.read_seq)),
            _ => None,
        });
        assert_eq!(marks.collect::<BTreeMap<_, _>>(), self.read);
        for (&(stream, user), &read) in &self.read {
            let all = (1..).zip(self.said.get(&stream).into_iter().flatten());
            let called = all.filter(|(_, said)| said.calls_all || said.calls.contains(&user));
            let mut called: Vec<u64> = called.map(|(seq, _)| seq).collect();
            let listed = calls::of_user(view, UserId(user), u64::MAX).unwrap();
            let listed = listed.iter().rev().filter(|(_, place)| place.channel == stream);
            assert_eq!(listed.map(|(_, place)| place.seq).collect::<Vec<_>>(), called, "the mentions of {user}");
            called.retain(|seq| *seq > read);
            let counted = calls::between(view, (ChannelId(stream), UserId(user)), (read + 1, self.last(stream)));
            assert_eq!(counted.unwrap(), called, "the unread mentions of {user} in {stream}");
        }
    }
}

fn may_call_all(view: &MemoryView, who: u64, channel: u64) -> bool {
    let Some(user) = view.row::<rows::User>(Key::User(UserId(who))).unwrap() else { return true };
    let seat = Seat::find(view, &stream(view, ChannelId(channel)).unwrap().channel, (UserId(who), user.role()));
    !habits::rules(view).unwrap().everybody_by_managers || seat.unwrap().moderate().is_ok()
}

#[test]
fn a_naive_model_agrees_with_what_random_people_see() {
    let mut random = crate::replay::Random(20_261_225);
    let (mut replies, mut called, mut confirmed) = (0, 0, 0);
    for _ in 0..30 {
        let (mut node, mut naive) = (Node::default(), Naive::default());
        node.begin_epoch();
        for envelope in node.founding() {
            let envelope = node.by_founder(envelope);
            naive.order(&mut node, &envelope);
        }
        for number in 1..=900 {
            for envelope in node.step(random.step()) {
                naive.order(&mut node, &envelope);
            }
            if number % 100 == 0 {
                naive.messages_agree(&node.view);
                naive.unread_and_mentions_agree(&node.view);
            }
        }
        replies += naive.roots.keys().map(|thread| naive.last(*thread)).sum::<u64>();
        for said in naive.said.values().flatten() {
            called += said.calls.len();
            confirmed += said.confirmed.as_ref().map_or(0, BTreeSet::len);
        }
    }
    assert!(replies > 10 && called > 10 && confirmed > 10, "too little to tell: {replies}, {called}, {confirmed}");
}
