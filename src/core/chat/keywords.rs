//! Keyword alerts. Texts are matched outside the log, because the result depends on Unicode tables.

use super::{Context, Reply, Ruled, head, threads};
use crate::access::stream;
use crate::event::Event;
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits::{KEYWORD_CHARS_MAX, KEYWORDS_MAX};
use crate::refusal::{RefusalCode, at_most};
use crate::rows::Following;
use crate::view::{View, ViewExt};

/// The words that notify a user: a row, and the command that sets it. Level 6.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Keywords {
    /// As the user typed them.
    #[prost(string, repeated, tag = "1")]
    pub words: Vec<String>,
}

impl Keywords {
    /// Checks the limits.
    ///
    /// # Errors
    /// Too many words, or one that is too long.
    pub fn check(&self) -> Ruled<()> {
        at_most(self.words.len(), KEYWORDS_MAX, "keywords")?;
        self.words.iter().try_for_each(|word| at_most(word.chars().count(), KEYWORD_CHARS_MAX, "characters"))
    }
}

/// A reply has keywords of users who do not follow its thread. By the system only. Level 6.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct FollowForKeyword {
    /// The thread.
    #[prost(fixed64, tag = "1")]
    pub thread: u64,
    /// The reply.
    #[prost(uint64, tag = "2")]
    pub seq: u64,
    /// The users.
    #[prost(fixed64, repeated, tag = "3")]
    pub users: Vec<u64>,
}

pub(crate) fn set(ctx: &mut Context<'_>, command: &Keywords) -> Ruled<Reply> {
    let user = UserId(ctx.acting_user()?.id);
    ctx.require_fourth_rules()?;
    command.check()?;
    store(ctx, user, command.clone()).map(|()| Reply::Done)
}

pub(crate) fn store(ctx: &mut Context<'_>, user: UserId, new: Keywords) -> Ruled<()> {
    let key = Key::Keywords(user);
    if *ctx.changes.row::<Keywords>(key)?.unwrap_or_default() == new {
        return Ok(());
    }
    ctx.events.push(Event::KeywordsUpdated { user });
    Ok(if new.words.is_empty() { ctx.changes.delete(key) } else { ctx.changes.put(key, new) }?)
}

/// Makes the users quiet followers: only a follower has a read mark, and so anything unread to be notified of.
pub(crate) fn follow(ctx: &mut Context<'_>, command: &FollowForKeyword) -> Ruled<Reply> {
    if !ctx.actor.is_system() {
        return Err(RefusalCode::Forbidden.into());
    }
    let id = ChannelId(command.thread);
    let thread = stream(&ctx.changes, id)?.thread.ok_or(RefusalCode::WrongChannelKind)?;
    if !(1..=head(&ctx.changes, id)?.last_seq).contains(&command.seq) {
        return Err(RefusalCode::MessageNotFound.into());
    }
    for user in command.users.iter().copied().map(UserId) {
        if ctx.changes.get(&Key::Member(ChannelId(thread.channel), user))?.is_some()
            && ctx.changes.get(&Key::Following(user, id))?.is_none()
        {
            threads::follow_as(ctx, (id, user), (None, Following { read_seq: command.seq - 1, quiet: true }))?;
        }
    }
    Ok(Reply::Done)
}
