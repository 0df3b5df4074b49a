//! Who asks, and what of it goes into the log with the command.

use std::net::IpAddr;

use holdfast_core::command::{Actor, Command, Envelope};
use holdfast_core::ids::{SessionId, UserId};

/// Who asks for something, and from where. It is copied, never allocated: a message is sent with it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Caller {
    user: UserId,
    session: SessionId,
    /// None: at the machine itself.
    address: Option<IpAddr>,
}

impl Caller {
    /// The operator at the machine: whoever can open the admin socket in the data directory.
    pub const OPERATOR: Self = Self { user: UserId(0), session: SessionId(0), address: None };

    /// Somebody who is signed in.
    #[must_use]
    pub const fn signed_in(user: UserId, session: SessionId, address: IpAddr) -> Self {
        Self { user, session, address: Some(address) }
    }

    /// A user whose session is only being made.
    #[must_use]
    pub const fn signing_in(user: UserId, address: IpAddr) -> Self {
        Self { user, session: SessionId(0), address: Some(address) }
    }

    /// Somebody who is no user yet.
    #[must_use]
    pub const fn stranger(address: IpAddr) -> Self {
        Self::signing_in(UserId(0), address)
    }

    /// The user; 0 for the operator and for whoever is no user yet.
    #[must_use]
    pub const fn user(&self) -> UserId {
        self.user
    }

    /// The session; 0 when there is none.
    #[must_use]
    pub const fn session(&self) -> SessionId {
        self.session
    }

    /// Whether this is the operator at the machine.
    #[must_use]
    pub const fn is_operator(&self) -> bool {
        self.address.is_none()
    }

    /// A command with what the log keeps of who asked for it. The only place that decides that.
    ///
    /// What happens all day long carries the user alone: session and address would make such a record half as long
    /// again, and no audit trail tells of it. All else carries both, a deletion too: it may be of somebody else's message.
    #[must_use]
    pub fn asks(&self, command: Command) -> Envelope {
        let daily = matches!(
            command,
            Command::SendMessage(_)
                | Command::SendTranscript(_)
                | Command::SendAndCopy(_)
                | Command::EditMessage(_)
                | Command::CastVote(_)
                | Command::MarkRead(_)
                | Command::SaveDraft(_)
                | Command::UpdateMembership(_)
                | Command::NoteBotUse(_)
        );
        let actor = if daily { Actor::user_only(self.user) } else { self.in_full() };
        Envelope { actor: Some(actor), command: Some(command) }
    }

    /// User, session and address, for the parts of the server that write the command themselves.
    #[must_use]
    pub fn in_full(&self) -> Actor {
        match self.address {
            None => Actor::operator(),
            Some(address) => Actor { user: self.user.0, session: self.session.0, address: address.to_string() },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::actions::messages;
    use holdfast_core::ids::ChannelId;

    #[test]
    fn what_the_audit_trail_may_tell_of_carries_session_and_address_and_a_message_does_not() {
        let caller = Caller::signed_in(UserId(5), SessionId(6), IpAddr::from([10, 0, 0, 1]));
        let actor = |command| caller.asks(command).actor.unwrap();
        let sent = messages::send((ChannelId(1), bytes::Bytes::new()), ("x".to_owned(), Vec::new()), None);
        assert_eq!(actor(sent), Actor::user_only(UserId(5)));
        let deleted = messages::delete(ChannelId(1), 1, 1);
        assert_eq!(actor(deleted), Actor { user: 5, session: 6, address: "10.0.0.1".to_owned() });
        let by_operator = Caller::OPERATOR.asks(messages::delete(ChannelId(1), 1, 1));
        assert!(by_operator.actor.unwrap().is_operator() && Caller::OPERATOR.is_operator());
        assert!(!Caller::stranger(IpAddr::from([10, 0, 0, 1])).is_operator());
    }
}
