//! What reads files where a browser cannot send the bearer token. Each key is derived from a session, so that every node and site can
//! verify it, and ends with that session. None can be computed from another.

use data_encoding::HEXLOWER;
use holdfast_core::ids::SessionId;
use holdfast_core::rows::Session;
use holdfast_core::security::row::TicketRules;
use holdfast_core::security::tickets;
use holdfast_core::view::View;

use super::{AuthError, Identity, signed_in};
use crate::limits::{CLOCK_SKEW_OF_TICKETS_MS, OBJECT_TICKET_MS, RESUME_KEY_MS};

/// What a key opens.
#[derive(Clone, Copy, Debug)]
pub enum Scope<'a> {
    /// All files of the user, from a cookie.
    Cookie,
    /// One path, from an address.
    Object(&'a str),
    /// Parts of one path, from a cookie.
    Resume(&'a str),
}

/// The first letter of an object ticket. A session ticket begins with a hexadecimal digit.
pub const OBJECT_PREFIX: char = 'o';

impl Scope<'_> {
    const fn lifetime_ms(self) -> Option<u64> {
        match self {
            Self::Cookie => None,
            Self::Object(_) => Some(OBJECT_TICKET_MS),
            Self::Resume(_) => Some(RESUME_KEY_MS),
        }
    }

    /// Changing a context would end the keys that are in use.
    fn seal(self, session: &Session, expires_ms: u64) -> blake3::Hash {
        let (context, path) = match self {
            Self::Cookie => ("holdfast 2027-01 file cookie", ""),
            Self::Object(path) => ("holdfast 2027-01 object ticket", path),
            Self::Resume(path) => ("holdfast 2027-01 resumed download", path),
        };
        let key = blake3::derive_key(context, &session.token_hash);
        blake3::keyed_hash(&key, &[&expires_ms.to_be_bytes(), path.as_bytes()].concat())
    }

    /// A new key, and when it expires in Unix milliseconds.
    #[must_use]
    pub fn issue(self, session: &Session, now_ms: u64) -> (String, u64) {
        let expires_ms = self.lifetime_ms().map_or(u64::MAX, |ms| now_ms + ms);
        let key = format!("{OBJECT_PREFIX}{:x}-{expires_ms:x}-{}", session.id, self.seal(session, expires_ms));
        (key, expires_ms.min(session.expires_ms))
    }

    /// Finds the session of a key.
    ///
    /// # Errors
    /// `Unauthenticated` also for an expired key, and for one of another scope.
    pub fn verify(self, view: &impl View, key: &str, now_ms: u64) -> Result<Identity, AuthError> {
        let (start, seal) = key.rsplit_once('-').ok_or(AuthError::Unauthenticated)?;
        let numbers = start.strip_prefix(OBJECT_PREFIX).and_then(|rest| rest.split_once('-'));
        let (id, expires_ms) = numbers.and_then(|(id, ms)| hex(id).zip(hex(ms))).ok_or(AuthError::Unauthenticated)?;
        // A node whose clock is ahead must not issue a lasting key.
        let latest_ms = self.lifetime_ms().map_or(u64::MAX, |ms| now_ms + ms + CLOCK_SKEW_OF_TICKETS_MS);
        if !(now_ms + 1..=latest_ms).contains(&expires_ms) {
            return Err(AuthError::Unauthenticated);
        }
        sealed_by(view, (id, seal), now_ms, |session| self.seal(session, expires_ms))
    }
}

fn hex(text: &str) -> Option<u64> {
    u64::from_str_radix(text, 16).ok()
}

fn sealed_by(
    view: &impl View,
    (id, seal): (u64, &str),
    now_ms: u64,
    expected: impl FnOnce(&Session) -> blake3::Hash,
) -> Result<Identity, AuthError> {
    let seal = HEXLOWER.decode(seal.as_bytes()).ok().and_then(|bytes| blake3::Hash::from_slice(&bytes).ok());
    let seal = seal.ok_or(AuthError::Unauthenticated)?;
    let identity = signed_in(view, SessionId(id), now_ms)?;
    // Hashes compare in constant time.
    if seal == expected(&identity.session) { Ok(identity) } else { Err(AuthError::Unauthenticated) }
}

fn session_seal(session: &Session, rules: TicketRules) -> blake3::Hash {
    let ended = rules.ended_ms.to_be_bytes();
    let material = [&session.token_hash[..], if rules.ended_ms == 0 { &[] } else { &ended }].concat();
    blake3::derive_key("holdfast 2026-12 file ticket", &material).into()
}

/// The session ticket, which reads all files of the user from an address.
#[must_use]
pub fn session_ticket(session: &Session, rules: TicketRules) -> String {
    format!("{:x}-{}", session.id, session_seal(session, rules))
}

/// The session ticket as long as no admin has ended them.
#[must_use]
pub fn ticket(session: &Session) -> String {
    session_ticket(session, TicketRules::default())
}

/// Finds the session of a session ticket.
///
/// # Errors
/// [`AuthError`].
pub fn by_ticket(view: &impl View, ticket: &str, now_ms: u64) -> Result<Identity, AuthError> {
    let rules = tickets::rules(view)?;
    let parts = ticket.split_once('-').and_then(|(id, seal)| Some((hex(id)?, seal))).filter(|_| rules.are_allowed());
    sealed_by(view, parts.ok_or(AuthError::Unauthenticated)?, now_ms, |session| session_seal(session, rules))
}
