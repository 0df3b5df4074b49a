//! The limits on sign-in attempts per account and per address, shared by the nodes of a cluster.

use std::net::IpAddr;

use holdfast_base::clock::now_ms;
use holdfast_base::limits::LOGIN_ACCOUNT_BYTES_MAX;
use holdfast_base::rate_limit::{LoginDecision, LoginLimiter, LoginLimits};

use crate::gossip::{Attempt, Gossip, Message};

/// A [`LoginLimiter`] that tells the other nodes what it counts.
pub struct SignInLimiter {
    limiter: LoginLimiter,
    gossip: Gossip,
}

impl SignInLimiter {
    /// A limiter that has seen nothing.
    #[must_use]
    pub fn new(limits: LoginLimits, gossip: Gossip) -> Self {
        Self { limiter: LoginLimiter::new(limits), gossip }
    }

    /// Whether an attempt would be allowed. Counts nothing.
    pub fn check(&self, account: &str, address: IpAddr) -> LoginDecision {
        let decision = self.limiter.attempt(account, address, now_ms());
        if decision == LoginDecision::Allowed {
            self.limiter.abandoned(account, address, now_ms());
        }
        decision
    }

    /// Counts an attempt, if it is allowed.
    pub fn attempt(&self, account: &str, address: IpAddr) -> LoginDecision {
        let decision = self.limiter.attempt(account, address, now_ms());
        if decision == LoginDecision::Allowed {
            self.tell(account, address, Attempt::Started);
        }
        decision
    }

    /// The attempt was right: the account's count is reset, and the address gets its attempt back.
    pub fn succeeded(&self, account: &str, address: IpAddr) {
        self.apply(account, address, Attempt::Succeeded);
        self.tell(account, address, Attempt::Succeeded);
    }

    /// The attempt could not be checked, and does not count.
    pub fn abandoned(&self, account: &str, address: IpAddr) {
        self.apply(account, address, Attempt::Abandoned);
        self.tell(account, address, Attempt::Abandoned);
    }

    /// Counts a step on this node only, such as one that another node has reported.
    pub fn apply(&self, account: &str, address: IpAddr, attempt: Attempt) {
        match attempt {
            Attempt::Started => {
                self.limiter.attempt(account, address, now_ms());
            }
            Attempt::Succeeded => self.limiter.succeeded(account, address, now_ms()),
            Attempt::Abandoned => self.limiter.abandoned(account, address, now_ms()),
        }
    }

    fn tell(&self, account: &str, address: IpAddr, attempt: Attempt) {
        // The limiter ignores the rest, and a stranger chooses the length.
        let account = &account[..account.floor_char_boundary(LOGIN_ACCOUNT_BYTES_MAX)];
        self.gossip.tell(|| Message::SignIn { account: account.to_owned(), address, attempt });
    }
}
