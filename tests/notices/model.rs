//! A plain model of who is notified of what, written from the manual. It shares no code with the server.

use std::collections::{BTreeMap, BTreeSet};

/// A channel or thread.
pub(super) struct Stream {
    pub(super) id: String,
    /// The index of its channel; its own for a channel.
    pub(super) channel: usize,
    /// The participants of a direct or group conversation; empty for other channels.
    pub(super) participants: Vec<usize>,
    pub(super) messages: Vec<Message>,
}

#[derive(Default)]
pub(super) struct Message {
    /// Unique, and the last word of the text.
    pub(super) label: String,
    pub(super) sender: usize,
    pub(super) mentioned: BTreeSet<usize>,
    pub(super) mentions_all: bool,
    pub(super) quoted: Option<usize>,
    /// Who has yet to confirm it.
    pub(super) asked: BTreeSet<usize>,
    pub(super) deleted: bool,
    pub(super) thread: Option<usize>,
}

/// Keyed by user and stream.
#[derive(Default)]
pub(super) struct Model {
    pub(super) streams: Vec<Stream>,
    /// The notification level of each member of a channel.
    pub(super) levels: BTreeMap<(usize, usize), &'static str>,
    /// Whether a follower of a thread follows it quietly.
    pub(super) following: BTreeMap<(usize, usize), bool>,
    pub(super) read: BTreeMap<(usize, usize), usize>,
    /// Due reminders: whose, and the stream and index of the message.
    pub(super) reminders: Vec<(usize, usize, usize)>,
}

impl Model {
    pub(super) fn is_member(&self, user: usize, stream: usize) -> bool {
        self.levels.contains_key(&(user, self.streams[stream].channel))
    }

    pub(super) fn is_thread(&self, stream: usize) -> bool {
        self.streams[stream].channel != stream
    }

    /// Follows a thread from here on, unless the user follows it already.
    pub(super) fn follow(&mut self, user: usize, thread: usize, read: usize) {
        self.following.entry((user, thread)).or_insert(false);
        self.read.entry((user, thread)).or_insert(read);
    }

    pub(super) fn send(&mut self, stream: usize, message: Message) {
        let (before, sender) = (self.streams[stream].messages.len(), message.sender);
        if self.is_thread(stream) {
            let mut followers: Vec<usize> = message.mentioned.iter().copied().chain([sender]).collect();
            followers.extend(message.quoted.filter(|author| self.is_member(*author, stream)));
            if before == 0 {
                followers.extend(&self.streams[self.streams[stream].channel].participants);
            }
            followers.into_iter().for_each(|user| self.follow(user, stream, before));
        }
        self.read.insert((sender, stream), before + 1);
        self.streams[stream].messages.push(message);
    }

    /// Whether a message waits for a user.
    pub(super) fn waits(&self, user: usize, stream: usize, index: usize) -> bool {
        let Stream { channel, participants, messages, .. } = &self.streams[stream];
        let (message, level) = (&messages[index], self.levels.get(&(user, *channel)).copied());
        if matches!(level, None | Some("muted")) || message.sender == user || message.deleted {
            return false;
        }
        let every = if self.is_thread(stream) {
            self.following.get(&(user, stream)) == Some(&false)
        } else {
            participants.len() == 2 || level == Some("all")
        };
        let personal = message.mentions_all || message.mentioned.contains(&user) || message.quoted == Some(user);
        let unread = self.read.get(&(user, stream)).is_some_and(|read| index >= *read);
        message.asked.contains(&user) || unread && (every || personal)
    }

    /// The labels of what waits for a user, grouped as an email groups them.
    pub(super) fn waiting(&self, user: usize) -> Vec<Vec<String>> {
        let mut groups: Vec<Vec<String>> = Vec::new();
        for (at, stream) in self.streams.iter().enumerate() {
            let waiting = stream.messages.iter().enumerate().filter(|(index, _)| self.waits(user, at, *index));
            groups.push(waiting.map(|(_, message)| message.label.clone()).collect());
        }
        for (_, stream, index) in self.reminders.iter().filter(|(whose, ..)| *whose == user) {
            let message = &self.streams[*stream].messages[*index];
            let is_readable = !message.deleted && self.is_member(user, *stream);
            groups.push(vec![if is_readable { message.label.clone() } else { String::new() }]);
        }
        groups.retain(|group| !group.is_empty());
        groups
    }
}
