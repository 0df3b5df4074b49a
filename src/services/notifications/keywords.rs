//! Matches messages against users' keywords, and makes users follow the threads in which theirs appear.

use std::sync::{Arc, OnceLock};

use holdfast_base::clock::now_ms;
use holdfast_base::ops::tasks::forward_panic;
use holdfast_core::command::{Actor, Command, Envelope, FollowForKeyword};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::text::search_form;
use holdfast_core::view::{Direction, View, ViewError, ViewExt as _};
use holdfast_store::node::Node;

use super::rule::{Stream, Subscription};
use crate::limits::{NOTICE_AGE_MS_MAX, PAGE_CHUNK_ROWS};
use crate::realtime::{Change, Hub};

/// A user's keywords.
#[derive(Clone)]
pub(super) struct Matcher {
    row: Arc<rows::Keywords>,
    /// In search form. Most conversations have nothing unread, and never need it.
    words: OnceLock<Vec<String>>,
}

/// A letter or digit of a script that separates words by spaces. Thai and the scripts after it mostly do not.
fn is_word_part(c: char) -> bool {
    c.is_alphanumeric() && c < '\u{e00}'
}

fn joins(left: &str, right: &str) -> bool {
    left.ends_with(is_word_part) && right.starts_with(is_word_part)
}

impl Matcher {
    const fn new(row: Arc<rows::Keywords>) -> Self {
        Self { row, words: OnceLock::new() }
    }

    /// `None`: the user has no keywords.
    pub(super) fn of(view: &dyn View, user: UserId) -> Result<Option<Self>, ViewError> {
        Ok(view.row::<rows::Keywords>(Key::Keywords(user))?.map(Self::new))
    }

    /// Whether a text in search form has a keyword, other than inside a longer word.
    pub(super) fn matches(&self, text: &str) -> bool {
        let is_whole = |(at, word): (usize, &str)| !joins(&text[..at], word) && !joins(word, &text[at + word.len()..]);
        let words = self.words.get_or_init(|| self.row.words.iter().map(|word| search_form(word)).collect());
        words.iter().any(|word| !word.is_empty() && text.match_indices(word.as_str()).any(is_whole))
    }

    /// The messages with a keyword among the newest of a range.
    pub(super) fn find(
        &self,
        view: &dyn View,
        id: ChannelId,
        (first, last): (u64, u64),
    ) -> Result<Vec<u64>, ViewError> {
        if first > last {
            return Ok(Vec::new());
        }
        let range = Key::Message(id, first)..=Key::Message(id, last);
        let rows = view.rows::<rows::Message>(range, Direction::Down, PAGE_CHUNK_ROWS)?;
        Ok(rows
            .iter()
            .filter(|(_, row)| self.matches(&search_form(&row.body)))
            .map(|(key, _)| key.rank() as u64)
            .collect())
    }
}

/// The users to check for a channel: its members or those with keywords, whichever are fewer.
fn candidates(view: &dyn View, channel: ChannelId) -> Result<Vec<UserId>, ViewError> {
    let members = view.row::<rows::ChannelHead>(Key::ChannelHead(channel))?.map_or(0, |head| head.members as usize);
    let (first, last) = (UserId(0), UserId(u64::MAX));
    let mut rows = view.scan(Key::Keywords(first)..=Key::Keywords(last), Direction::Up, members + 1)?;
    if rows.len() > members {
        rows = view.scan(Key::Member(channel, first)..=Key::Member(channel, last), Direction::Up, usize::MAX)?;
    }
    Ok(rows.iter().map(|(key, _)| UserId(key.rank() as u64)).collect())
}

fn new_followers(view: &dyn View, change: Change) -> Result<Option<FollowForKeyword>, ViewError> {
    let Change::Message { id, seq } = change else { return Ok(None) };
    // The history that a new site receives is no news.
    let reply =
        view.row::<rows::Message>(Key::Message(id, seq))?.filter(|row| row.created_ms + NOTICE_AGE_MS_MAX > now_ms());
    let Some((stream, reply)) = Stream::find(view, id)?.zip(reply) else { return Ok(None) };
    let (text, mut users) = (std::cell::LazyCell::new(|| search_form(&reply.body)), Vec::new());
    for user in candidates(view, stream.channel_id())?.into_iter().filter(|user| user.0 != reply.sender) {
        let own = Subscription::of(view, user, &stream)?.filter(|own| own.read_seq == u64::MAX);
        users.extend(own.and_then(|own| own.keywords).filter(|keywords| keywords.matches(&text)).map(|_| user.0));
    }
    Ok((!users.is_empty()).then_some(FollowForKeyword { thread: id.0, seq, users }))
}

/// Checks new replies on the leading node, until the task is dropped.
pub async fn watch_replies(node: Node, hub: Hub) {
    loop {
        let (replies, state) = (hub.next_replies().await, node.projection().clone());
        if !node.leads() {
            continue;
        }
        // A state that cannot be read stops the node by itself.
        let work =
            move || replies.into_iter().filter_map(|reply| new_followers(&state, reply).ok()?).collect::<Vec<_>>();
        for command in forward_panic(tokio::task::spawn_blocking(work).await).unwrap_or_default() {
            let envelope = Envelope { actor: Some(Actor::system()), command: Some(Command::FollowForKeyword(command)) };
            if let Err(error) = node.propose(&envelope).await {
                tracing::warn!(?error, "a keyword alert in a thread was not delivered");
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_keyword_matches_whole_words_and_any_part_of_chinese_text() {
        let words = ["DB", "故障", "C++", "café menu", "\u{200b}"].map(String::from).into();
        let matcher = Matcher::new(Arc::new(rows::Keywords { words }));
        for text in ["the db is down", "ＤＢ挂了", "主DB。", "feedback on **DB**", "有故障吗", "c++20", "Cafe\nmenu"]
        {
            assert!(matcher.matches(&search_form(text)), "{text}");
        }
        for text in ["feedback", "db2", "故 障", "abc++", ""] {
            assert!(!matcher.matches(&search_form(text)), "{text}");
        }
    }
}
