//! The one rule that joins a person to an existing account, for imports, directories and sign-in.
//!
//! It weighs every email address that the server knows of an account: those of imports, of its directory, and the one for notifications.
//! A user can enter any address as the last, so that one proves nothing once the account is in use.

use std::collections::HashMap;
use std::sync::Arc;

use holdfast_core::chat::history::row::ImportedAccount;
use holdfast_core::ids::UserId;
use holdfast_core::keys::Key;
use holdfast_core::rows::{Link, NoticeWishes, User};
use holdfast_core::view::{Direction, View, ViewError, ViewExt as _};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Identifies an email address; 0: there is none. Imports store it, so it must never change.
#[must_use]
pub fn address_hash(email: &str) -> u64 {
    let address = email.trim().to_lowercase();
    if address.is_empty() {
        return 0;
    }
    let mut hasher = blake3::Hasher::new();
    hasher.update(&[0; 8]).update(&(address.len() as u32).to_be_bytes()).update(address.as_bytes());
    hasher.finalize().as_bytes().first_chunk().copied().map_or(0, u64::from_be_bytes)
}

/// Why a match needs a decision of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[schema(as = MatchDoubt)]
pub enum Doubt {
    /// The usernames agree, but the email addresses do not.
    DifferentEmail,
    /// Several people or accounts have the email address.
    SharedEmail,
    /// Only the email address agrees, and the account's user has entered it.
    UnverifiedEmail,
    /// Only the username agrees.
    UsernameOnly,
    /// The account is disabled.
    Disabled,
    /// The account is an admin's or an owner's.
    Privileged,
}

/// The account that is most likely a person's.
#[derive(Clone)]
pub struct Match {
    /// The account.
    pub account: Arc<User>,
    /// It has the person's username.
    pub by_name: bool,
    /// It has the person's email address.
    pub by_email: bool,
    /// An import, a directory or an admin gave it that address, so the person gets no second account.
    pub is_attested: bool,
    /// `None` if nothing speaks against it.
    pub doubt: Option<Doubt>,
}

/// The email addresses of all accounts.
#[derive(Default)]
pub struct Addresses {
    /// The accounts with an address, each with whether it is attested.
    holders: HashMap<u64, Vec<(u64, bool)>>,
    of_account: HashMap<u64, Vec<u64>>,
}

impl Addresses {
    /// Reads a row or two for each account.
    pub fn read(view: &dyn View) -> Result<Self, ViewError> {
        let (mut all, first, last) = (Self::default(), UserId(0), UserId(u64::MAX));
        for (_, row) in view.rows::<ImportedAccount>(
            Key::ImportedAccount(0)..=Key::ImportedAccount(u64::MAX),
            Direction::Up,
            usize::MAX,
        )? {
            all.add(row.user, row.email_hash, true);
        }
        for (key, row) in view.rows::<Link>(Key::Link(first)..=Key::Link(last), Direction::Up, usize::MAX)? {
            all.add(key.rank() as u64, address_hash(&row.told.mail), true);
        }
        for (key, row) in
            view.rows::<NoticeWishes>(Key::NoticeWishes(first)..=Key::NoticeWishes(last), Direction::Up, usize::MAX)?
        {
            let (id, address) = (key.rank() as u64, address_hash(&row.mail_address));
            if address != 0 && !all.of(id).contains(&address) {
                // Beside another address, it may be that of an earlier export.
                let is_unused = view.row::<User>(Key::User(UserId(id)))?.is_some_and(|user| user.must_change_password);
                all.add(id, address, is_unused && all.of(id).is_empty());
            }
        }
        Ok(all)
    }

    fn add(&mut self, account: u64, address: u64, is_attested: bool) {
        if address != 0 && !self.of(account).contains(&address) {
            self.of_account.entry(account).or_default().push(address);
            self.holders.entry(address).or_default().push((account, is_attested));
        }
    }

    /// The addresses of an account, the imported ones first.
    #[must_use]
    pub fn of(&self, account: u64) -> &[u64] {
        self.of_account.get(&account).map_or(&[], Vec::as_slice)
    }

    /// Each address, in no order.
    pub fn all(&self) -> impl Iterator<Item = u64> {
        self.holders.keys().copied()
    }

    /// The account for a person with this address and, in `namesake`, this username. Only available accounts count.
    pub fn find(
        &self,
        view: &dyn View,
        (address, namesake): (u64, Option<Arc<User>>),
        is_available: &dyn Fn(&User) -> Result<bool, ViewError>,
    ) -> Result<Option<Match>, ViewError> {
        let namesake = match namesake {
            Some(user) if is_available(&user)? => Some(user),
            _ => None,
        };
        // The best holder, and whether another is as good. Thousands of accounts can share a mailbox, so two of each kind are enough.
        let holders = self.holders.get(&address).map_or(&[][..], Vec::as_slice);
        let mut best = Vec::new();
        for is_attested in [true, false] {
            for (id, _) in holders.iter().filter(|one| one.1 == is_attested) {
                let Some(user) = view.row::<User>(Key::User(UserId(*id)))? else { continue };
                best.extend(is_available(&user)?.then_some((user, is_attested)));
                if best.len() == 2 {
                    break;
                }
            }
            if !best.is_empty() {
                break;
            }
        }
        let is_attested = best.first().is_some_and(|(_, is_attested)| *is_attested);
        let has_address = |user: &User| holders.contains(&(user.id, is_attested));
        let (account, by_name, by_email, doubt) = match (namesake, &best[..]) {
            (Some(user), _) if has_address(&user) => (user, true, true, None),
            (Some(user), [_, ..]) if !is_attested && self.of(user.id).is_empty() => {
                (user, true, false, Some(Doubt::SharedEmail))
            }
            (_, [(user, _)]) => (Arc::clone(user), false, true, (!is_attested).then_some(Doubt::UnverifiedEmail)),
            (_, [(user, _), ..]) => (Arc::clone(user), false, true, Some(Doubt::SharedEmail)),
            (Some(user), []) => {
                let differs = address != 0 && !self.of(user.id).is_empty();
                (user, true, false, differs.then_some(Doubt::DifferentEmail))
            }
            (None, []) => return Ok(None),
        };
        let doubt = doubt.or(account.disabled.then_some(Doubt::Disabled));
        Ok(Some(Match { account, by_name, by_email, is_attested: is_attested && by_email, doubt }))
    }
}
