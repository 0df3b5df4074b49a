//! The mix of a history: who writes what, and what follows each message. Pure, and the same in every run.

use std::ops::Range;

use super::history::History;
use crate::text::{Picker, write_text};

/// The mix repeats after this many messages, replies included. A post's slot is its place in such a block.
pub(super) const BLOCK: u64 = 100;
/// The replies to the first posts of a block.
const REPLIES: [u64; 4] = [5, 4, 5, 4];
/// The messages of a block that are not replies.
const POSTS: u64 = 82;
const REACTIONS: u64 = 13;
const EDITS: u64 = 4;
const MENTIONS: u64 = 10;
const READ_MARKS: u64 = 20;
/// One message in so many is a file.
pub(super) const FILE_EVERY: u64 = 1_000;
/// Small, so that the number of files is measured and not the disk's speed.
pub(super) const FILE_BYTES: u64 = 4_000;
const BODY_BYTES: usize = 100;

/// A message in a conversation. People and conversations are indexes into the history.
#[derive(Clone, Copy)]
pub(super) struct Post {
    pub(super) number: u64,
    pub(super) conversation: usize,
    pub(super) sender: usize,
    /// The member who is mentioned, reads, reacts or replies.
    pub(super) other: usize,
}

/// The posts among these message numbers. Half go to teams, and half to direct conversations.
pub(super) fn posts(history: &History, numbers: Range<u64>) -> impl Iterator<Item = Post> {
    numbers.filter(|number| number % BLOCK < POSTS).map(|number| {
        if number < BLOCK {
            // The first person has an item in every list, however short the history is.
            let other = number as usize % 2;
            return Post { number, conversation: 0, sender: 1 - other, other };
        }
        let (mut picker, teams) = (Picker::new(!number), history.people.len());
        let conversation = if picker.below(2) == 0 {
            picker.below(teams)
        } else {
            teams + picker.below(history.conversations.len() - teams)
        };
        let members = &history.conversations[conversation].members;
        let sender = picker.below(members.len());
        let other = (sender + 1 + picker.below(members.len() - 1)) % members.len();
        Post { number, conversation, sender: members[sender], other: members[other] }
    })
}

impl Post {
    /// True for `count` evenly spread posts of a block, the first one included.
    const fn is_one_of(self, count: u64) -> bool {
        self.number % BLOCK * count % POSTS < count
    }

    pub(super) const fn is_file(self) -> bool {
        self.number % FILE_EVERY == POSTS - 1
    }

    pub(super) const fn has_reaction(self) -> bool {
        self.is_one_of(REACTIONS)
    }

    pub(super) const fn is_edited(self) -> bool {
        self.is_one_of(EDITS)
    }

    pub(super) const fn is_marked_read(self) -> bool {
        self.is_one_of(READ_MARKS)
    }

    pub(super) fn replies(self) -> u64 {
        REPLIES.get((self.number % BLOCK) as usize).copied().unwrap_or(0)
    }

    /// Its text, which is version 1 when sent and version 2 when edited.
    pub(super) fn body(self, history: &History, version: u64) -> String {
        let text = text(self.number, version);
        if self.is_one_of(MENTIONS) { format!("@{} {text}", history.people[self.other].name) } else { text }
    }

    /// The text of a reply to it.
    pub(super) fn reply_body(self, index: u64) -> String {
        text(!self.number, index)
    }
}

fn text(number: u64, variant: u64) -> String {
    let mut text = String::with_capacity(2 * BODY_BYTES);
    write_text(&mut text, number << 8 | variant, BODY_BYTES);
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_block_has_the_documented_mix() {
        let posts = (0..POSTS).map(|number| Post { number, conversation: 0, sender: 0, other: 1 });
        assert_eq!(POSTS + posts.clone().map(Post::replies).sum::<u64>(), BLOCK);
        for count in [REACTIONS, EDITS, MENTIONS, READ_MARKS] {
            assert_eq!(posts.clone().filter(|post| !post.is_file() && post.is_one_of(count)).count() as u64, count);
        }
    }
}
