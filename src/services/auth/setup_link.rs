//! The one-time set-up token: whoever opens the printed link becomes the first owner.
//!
//! It lives in `<data>/setup-link.txt` (mode 0600) until it is used, because `holdfast init --link` prints it again. Reading
//! that file needs the rights of the server's user, who owns everything anyway. Must never be logged, and must never outlive
//! the set-up.
//!
//! The setup code is a short form of the token, for typing from a screen. It is derived from the token, so it is not stored. Wrong
//! tries of either lock the setup for a few minutes. The lock applies to the addresses that sent one, so a stranger cannot keep the admin out.

use std::collections::HashSet;
use std::fs::{self, File, OpenOptions};
use std::io;
use std::net::IpAddr;
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::UNIX_EPOCH;

use holdfast_base::clock::now_ms;
use holdfast_base::ops::durable_file::{FILE_MODE, create_private_dir, remove_durably, write_private};
use holdfast_base::tokens::{TokenError, TokenKind, check_token_form, hashes_equal, new_token, token_hash};
use holdfast_core::text::search_form;
use parking_lot::Mutex;
use rustix::fs::{FlockOperation, flock};
use serde::{Deserialize, Serialize};

use crate::limits::{SETUP_CODE_CHARS, SETUP_GUESSERS_MAX, SETUP_LOCK_SECONDS, SETUP_WRONG_TRIES_MAX};

/// The file, seen from the data directory.
const LINK_FILE: &str = "setup-link.txt";
/// Held while the file is read and replaced: the server and `holdfast init --link` are two processes.
const GUARD_FILE: &str = "run/setup-link.lock";
/// The characters of a setup code. Left out as look-alikes: 0 O Q, 1 I L, 2 Z, 5 S, 8 B, G (6), U V.
const CODE_ALPHABET: &[u8] = b"34679ACDEFHJKMNPRTWXY";
/// Characters between the dashes of a printed code.
const CODE_GROUP_CHARS: usize = 4;

/// Why the set-up link cannot be used or printed.
#[derive(Debug, thiserror::Error)]
pub enum SetupError {
    /// The set-up was completed: the token is gone for good.
    #[error("the set-up was already completed; sign in, or reset a password with `holdfast user passwd`")]
    AlreadyDone,
    /// The token is not the right one.
    #[error(
        "the setup code or link is not correct ({tries_left} tries left); compare it with the one that the server shows"
    )]
    Wrong {
        /// Wrong tries left before the link locks.
        tries_left: u32,
    },
    /// Too many wrong tries.
    #[error(
        "setup is locked after {SETUP_WRONG_TRIES_MAX} wrong tries; try again in {} minutes, or get a new code from the \
         appliance's screen or with `holdfast init --link`",
        SETUP_LOCK_SECONDS / 60
    )]
    Locked,
    /// The file was damaged.
    #[error("{} cannot be read: {reason}; remove it and run `holdfast init --link`", path.display())]
    Damaged {
        /// The file.
        path: PathBuf,
        /// What is wrong with it.
        reason: String,
    },
    /// No token could be made.
    #[error(transparent)]
    Token(#[from] TokenError),
    /// The system refused.
    #[error("cannot use {}: {source}; check that this user owns the data directory", path.display())]
    Io {
        /// The file.
        path: PathBuf,
        /// What the system said.
        source: io::Error,
    },
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Stored {
    token: String,
    wrong_tries: u32,
}

/// The set-up link of one data directory. Every call reads the file, so a fresh link printed by another process counts at
/// once; it is asked only until the first owner exists. It locks and syncs files: call it from blocking threads.
#[derive(Clone, Debug)]
pub struct SetupLink {
    data: PathBuf,
    /// The addresses that sent a wrong try since the count was last zero.
    guessers: Arc<Mutex<HashSet<IpAddr>>>,
}

impl SetupLink {
    /// The set-up link of `data`, whether there is one or not. Touches nothing.
    pub fn at(data: &Path) -> SetupLink {
        SetupLink { data: data.to_owned(), guessers: Arc::default() }
    }

    /// Makes a token if there is none. Call it at a start without an owner, and only then: it would reopen the set-up.
    pub fn create_or_load(data: &Path) -> Result<SetupLink, SetupError> {
        let link = SetupLink::at(data);
        let _guard = link.guard()?;
        match link.read() {
            Ok(_) => {}
            Err(SetupError::AlreadyDone) => link.write(&fresh()?)?,
            Err(error) => return Err(error),
        }
        Ok(link)
    }

    /// Whether the set-up waits to be done.
    pub fn is_open(&self) -> bool {
        self.path().exists()
    }

    /// Whether too many wrong tries have locked the link.
    pub fn is_locked(&self) -> bool {
        self.read().is_ok_and(|stored| stored.wrong_tries >= SETUP_WRONG_TRIES_MAX)
    }

    /// The token to print. After too many wrong tries this makes a fresh one, which unlocks the link.
    pub fn print_token(&self) -> Result<String, SetupError> {
        let _guard = self.guard()?;
        let stored = self.read()?;
        if stored.wrong_tries < SETUP_WRONG_TRIES_MAX {
            return Ok(stored.token);
        }
        let fresh = fresh()?;
        self.write(&fresh)?;
        Ok(fresh.token)
    }

    /// Judges a token or code from an unknown address. A wrong one is counted, durably; a right one changes nothing (see
    /// [`consume`](Self::consume)).
    pub fn check(&self, token: &str) -> Result<(), SetupError> {
        self.judge(token, None)
    }

    /// As [`check`](Self::check), but a lock does not apply to a client that has not sent a wrong try.
    pub fn check_from(&self, token: &str, client: IpAddr) -> Result<(), SetupError> {
        self.judge(token, Some(client))
    }

    fn judge(&self, token: &str, client: Option<IpAddr>) -> Result<(), SetupError> {
        let _guard = self.guard()?;
        let mut stored = self.read()?;
        let mut guessers = self.guessers.lock();
        if stored.wrong_tries == 0 {
            guessers.clear();
        }
        let is_locked = stored.wrong_tries >= SETUP_WRONG_TRIES_MAX;
        let is_exempt = client.is_some_and(|client| guessers.len() < SETUP_GUESSERS_MAX && !guessers.contains(&client));
        if is_locked && !is_exempt {
            return Err(SetupError::Locked);
        }
        if is_token_or_code(token, &stored.token) {
            return Ok(());
        }
        guessers.extend(client);
        if is_locked {
            return Err(SetupError::Locked);
        }
        stored.wrong_tries += 1;
        self.write(&stored)?;
        match SETUP_WRONG_TRIES_MAX - stored.wrong_tries {
            0 => Err(SetupError::Locked),
            tries_left => Err(SetupError::Wrong { tries_left }),
        }
    }

    /// Ends the set-up: removes the file, durably. Call it once the first owner is committed, and at every start that finds
    /// an owner (a crash between the two must not leave the link open). Fine when it is gone already.
    pub fn consume(&self) -> Result<(), SetupError> {
        let _guard = self.guard()?;
        remove_durably(&self.path()).map_err(|source| self.io_error(source))
    }

    /// The link for `public_url`: the token sits behind `#`, which browsers never send and proxies never log.
    pub fn url(public_url: &str, token: &str) -> String {
        format!("{}/setup#{token}", public_url.trim_end_matches('/'))
    }

    /// The setup code of `token`, as it is shown: `7KMC-X4TA-9HWD`.
    pub fn code(token: &str) -> String {
        let (mut rest, base) = (u128::from_be_bytes(token_hash(token)), CODE_ALPHABET.len() as u128);
        let mut code = String::new();
        for place in 0..SETUP_CODE_CHARS {
            if place > 0 && place % CODE_GROUP_CHARS == 0 {
                code.push('-');
            }
            code.push(CODE_ALPHABET[(rest % base) as usize].into());
            rest /= base;
        }
        code
    }

    fn path(&self) -> PathBuf {
        self.data.join(LINK_FILE)
    }

    fn guard(&self) -> Result<File, SetupError> {
        let path = self.data.join(GUARD_FILE);
        let lock = || -> io::Result<File> {
            create_private_dir(&self.data.join("run"))?;
            let file = OpenOptions::new().write(true).create(true).truncate(false).mode(FILE_MODE).open(&path)?;
            flock(&file, FlockOperation::LockExclusive)?;
            Ok(file)
        };
        lock().map_err(|source| SetupError::Io { path: path.clone(), source })
    }

    fn read(&self) -> Result<Stored, SetupError> {
        let text = match fs::read_to_string(self.path()) {
            Ok(text) => text,
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Err(SetupError::AlreadyDone),
            Err(source) => return Err(self.io_error(source)),
        };
        let damaged = |reason: String| SetupError::Damaged { path: self.path(), reason };
        let stored: Stored = toml::from_str(&text).map_err(|error| damaged(error.message().to_owned()))?;
        check_token_form(TokenKind::Setup, &stored.token).map_err(|error| damaged(error.to_string()))?;
        let is_over = stored.wrong_tries >= SETUP_WRONG_TRIES_MAX && self.has_lock_expired();
        Ok(if is_over { Stored { wrong_tries: 0, ..stored } } else { stored })
    }

    /// A lock starts with the last write of the file. A clock that is set back does not prolong it.
    fn has_lock_expired(&self) -> bool {
        let written = fs::metadata(self.path()).and_then(|file| file.modified()).ok();
        let written = written.and_then(|time| time.duration_since(UNIX_EPOCH).ok());
        written.is_some_and(|written| written.as_secs().abs_diff(now_ms() / 1_000) >= SETUP_LOCK_SECONDS)
    }

    fn write(&self, stored: &Stored) -> Result<(), SetupError> {
        let body = toml::to_string(stored)
            .map_err(|error| SetupError::Damaged { path: self.path(), reason: error.to_string() })?;
        let text = format!("# The one-time set-up token. Print the link with: holdfast init --link\n{body}");
        write_private(&self.path(), text.as_bytes()).map_err(|source| self.io_error(source))
    }

    fn io_error(&self, source: io::Error) -> SetupError {
        SetupError::Io { path: self.path(), source }
    }
}

/// Whether `given` is the token or its setup code. In a code, case, blanks, dashes and full-width forms do not matter.
fn is_token_or_code(given: &str, token: &str) -> bool {
    let same = |left: &str, right: &str| hashes_equal(&token_hash(left), &token_hash(right));
    same(given, token) | same(&plain_code(given), &plain_code(&SetupLink::code(token)))
}

fn plain_code(text: &str) -> String {
    search_form(text).chars().filter(|c| c.is_alphanumeric()).collect()
}

fn fresh() -> Result<Stored, SetupError> {
    Ok(Stored { token: new_token(TokenKind::Setup)?, wrong_tries: 0 })
}

#[cfg(test)]
mod tests {
    use super::*;
    use holdfast_base::ops::durable_file::mode_of;

    fn open() -> (tempfile::TempDir, SetupLink) {
        let dir = tempfile::tempdir().unwrap();
        let link = SetupLink::create_or_load(dir.path()).unwrap();
        (dir, link)
    }

    #[test]
    fn the_link_is_private_and_stays_the_same_until_it_is_used() {
        let (dir, link) = open();
        let token = link.print_token().unwrap();
        assert_eq!(mode_of(&link.path()).unwrap(), FILE_MODE);
        let again = SetupLink::create_or_load(dir.path()).unwrap();
        assert_eq!(again.print_token().unwrap(), token);
        again.check(&token).unwrap();
        again.check(&token).unwrap();
        assert!(link.is_open());
        again.consume().unwrap();
        assert!(!link.is_open());
        assert!(matches!(link.check(&token), Err(SetupError::AlreadyDone)));
        assert!(matches!(link.print_token(), Err(SetupError::AlreadyDone)));
        link.consume().unwrap();
    }

    #[test]
    fn wrong_tries_lock_until_it_is_printed_again() {
        let (dir, link) = open();
        let token = link.print_token().unwrap();
        for left in (1..SETUP_WRONG_TRIES_MAX).rev() {
            let wrong = if left % 2 == 0 { "nonsense".to_owned() } else { new_token(TokenKind::Setup).unwrap() };
            assert!(matches!(link.check(&wrong), Err(SetupError::Wrong { tries_left }) if tries_left == left));
        }
        assert_eq!(link.print_token().unwrap(), token, "printing before the lock gives the same link");
        assert!(matches!(link.check("x"), Err(SetupError::Locked)));
        let restarted = SetupLink::create_or_load(dir.path()).unwrap();
        let error = restarted.check(&token).unwrap_err();
        assert!(matches!(error, SetupError::Locked), "a restart does not unlock it");
        assert!(error.to_string().contains("holdfast init --link"));
        let fresh = SetupLink::at(dir.path()).print_token().unwrap();
        assert_ne!(fresh, token);
        assert!(matches!(restarted.check(&token), Err(SetupError::Wrong { .. })), "the old link is dead");
        restarted.check(&fresh).unwrap();
    }

    #[test]
    fn the_code_is_accepted_however_it_is_typed() {
        let (_dir, link) = open();
        let code = SetupLink::code(&link.print_token().unwrap());
        assert_eq!(code.split('-').map(str::len).collect::<Vec<_>>(), [4, 4, 4]);
        assert!(!code.contains(|c| "0OQ1IL2Z5S8BGUV".contains(c)), "{code}");
        let full_width: String = code.chars().map(|c| char::from_u32(u32::from(c) + 0xFEE0).unwrap()).collect();
        for typed in [code.to_lowercase(), code.replace('-', ""), format!(" {} ", code.replace('-', " ")), full_width] {
            link.check(&typed).unwrap();
        }
        let other = SetupLink::code(&new_token(TokenKind::Setup).unwrap());
        for wrong in ["", "---", &code[..13], &format!("{code}A"), &other] {
            assert!(matches!(link.check(wrong), Err(SetupError::Wrong { .. })), "{wrong}");
        }
    }

    fn address(number: usize) -> IpAddr {
        std::net::Ipv4Addr::from(0x7F00_0001 + u32::try_from(number).unwrap()).into()
    }

    #[test]
    fn a_lock_ends_by_itself_and_tries_during_it_do_not_prolong_it() {
        let (_dir, link) = open();
        let token = link.print_token().unwrap();
        let lock_since = |seconds: u64| {
            let time = UNIX_EPOCH + std::time::Duration::from_secs(seconds);
            File::open(link.path()).unwrap().set_modified(time).unwrap();
            time
        };
        let now = now_ms() / 1_000;
        // The second: the clock was set back by a day.
        for expired in [now - SETUP_LOCK_SECONDS, now + 86_400] {
            while !link.is_locked() {
                link.check_from("wrong", address(0)).unwrap_err();
            }
            let since = lock_since(now - 1);
            assert!(matches!(link.check_from(&token, address(0)), Err(SetupError::Locked)));
            assert!(matches!(link.check_from("wrong", address(1)), Err(SetupError::Locked)));
            assert_eq!(fs::metadata(link.path()).unwrap().modified().unwrap(), since);
            lock_since(expired);
            link.check_from(&token, address(0)).unwrap();
            assert_eq!(link.print_token().unwrap(), token, "the code on the screen is still the right one");
        }
    }

    #[test]
    fn a_stranger_cannot_lock_the_admin_out_and_more_addresses_give_few_more_guesses() {
        let (_dir, link) = open();
        let code = SetupLink::code(&link.print_token().unwrap());
        while !link.is_locked() {
            link.check_from("wrong", address(0)).unwrap_err();
        }
        let admin = address(SETUP_GUESSERS_MAX);
        link.check_from(&code, admin).unwrap();
        for guesser in (1..SETUP_GUESSERS_MAX).map(address) {
            link.check_from("wrong", guesser).unwrap_err();
            assert!(matches!(link.check_from(&code, guesser), Err(SetupError::Locked)), "one try each");
        }
        assert!(matches!(link.check_from(&code, admin), Err(SetupError::Locked)));
    }

    #[test]
    fn parallel_guesses_are_all_counted() {
        let (_dir, link) = open();
        std::thread::scope(|scope| {
            for _ in 0..SETUP_WRONG_TRIES_MAX {
                scope.spawn(|| link.check("wrong").unwrap_err());
            }
        });
        assert!(matches!(link.check("wrong"), Err(SetupError::Locked)));
    }

    #[test]
    fn a_damaged_file_is_named() {
        let (dir, link) = open();
        for text in ["", "token = \"hfs_short\"\nwrong_tries = 0\n", "\u{0}\u{1}"] {
            fs::write(link.path(), text).unwrap();
            let error = link.check("x").unwrap_err();
            assert!(matches!(error, SetupError::Damaged { .. }), "{error}");
            assert!(SetupLink::create_or_load(dir.path()).is_err(), "never silently replaced");
        }
    }

    #[test]
    fn the_url_keeps_the_token_off_the_wire() {
        assert_eq!(SetupLink::url("https://chat.example.lan/", "hfs_x"), "https://chat.example.lan/setup#hfs_x");
    }
}
