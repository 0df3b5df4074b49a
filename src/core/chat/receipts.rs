//! Who is asked to confirm a message. Lists, counts and notifications all use this one rule.
//!
//! A request asks the members of the message's channel, also for a reply in a thread, except:
//!
//! - its sender,
//! - bots and disabled accounts, which cannot confirm,
//! - members who joined after it was sent.

use super::extras;
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::rows::{self, Role};
use crate::view::{Direction, View, ViewError, ViewExt};

/// A message that asks for confirmation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Request {
    /// The channel whose members are asked; for a reply, the channel of its thread.
    pub channel: ChannelId,
    /// How many users have confirmed, including those who have left since.
    pub confirmed: u32,
    message: u64,
    sender: UserId,
    created_ms: u64,
}

impl Request {
    /// The request of the message at this place in a channel or thread. `None`: it has none, was deleted or does not exist.
    ///
    /// # Errors
    /// A failing state.
    pub fn of(view: &(impl View + ?Sized), (id, seq): (ChannelId, u64)) -> Result<Option<Self>, ViewError> {
        let Some(extras) = extras::of_message(view, (id, seq))?.filter(|row| row.receipt) else { return Ok(None) };
        let Some(message) = view.row::<rows::Message>(Key::Message(id, seq))? else { return Ok(None) };
        let thread = view.row::<rows::Thread>(Key::Thread(id))?;
        Ok(Some(Self {
            channel: thread.map_or(id, |row| ChannelId(row.channel)),
            confirmed: extras.confirmed,
            message: message.id,
            sender: UserId(message.sender),
            created_ms: message.created_ms,
        }))
    }

    /// Whether it asks this user, who may have confirmed already.
    ///
    /// # Errors
    /// A failing state.
    pub fn asks(&self, view: &(impl View + ?Sized), user: UserId) -> Result<bool, ViewError> {
        let member = view.row::<rows::Member>(Key::Member(self.channel, user))?;
        if user == self.sender || member.is_none_or(|row| row.joined_ms > self.created_ms) {
            return Ok(false);
        }
        Ok(view.row::<rows::User>(Key::User(user))?.is_some_and(|row| !row.disabled && row.role() != Role::Bot))
    }

    /// When this user confirmed, in Unix milliseconds.
    ///
    /// # Errors
    /// A failing state.
    pub fn confirmed_ms(&self, view: &(impl View + ?Sized), user: UserId) -> Result<Option<u64>, ViewError> {
        Ok(view.row::<rows::Confirmed>(Key::Confirmed(self.message, user))?.map(|row| row.at_ms))
    }

    /// How many users have confirmed whom it does not ask, such as those who have left the channel since.
    ///
    /// # Errors
    /// A failing state.
    pub fn confirmed_unasked(&self, view: &(impl View + ?Sized)) -> Result<u32, ViewError> {
        let range = Key::Confirmed(self.message, UserId(0))..=Key::Confirmed(self.message, UserId(u64::MAX));
        let mut count = 0;
        for (key, _) in view.scan(range, Direction::Up, usize::MAX)? {
            let Key::Confirmed(_, user) = key else { continue };
            count += u32::from(!self.asks(view, user)?);
        }
        Ok(count)
    }

    /// Whether it asks this user and the user has not confirmed yet.
    ///
    /// # Errors
    /// A failing state.
    pub fn awaits(&self, view: &(impl View + ?Sized), user: UserId) -> Result<bool, ViewError> {
        Ok(self.confirmed_ms(view, user)?.is_none() && self.asks(view, user)?)
    }
}
