//! The codes of a second factor: those of an app (RFC 6238: SHA-1, 6 digits, 30 s), and recovery codes.
//!
//! Clocks in closed networks are wrong. How far the app's is from ours is found at the set-up and follows with each use. A code further
//! off counts as wrong, and the one after it is taken (RFC 4226, 7.4).

use std::collections::HashMap;
use std::collections::VecDeque;

use data_encoding::BASE32_NOPAD;
use holdfast_base::input::half_width;
use holdfast_core::command::UseFactor;
use holdfast_core::rows::{Factor, Secret};
use parking_lot::Mutex;
use ring::hmac;

use super::tries::Tries;
use crate::gossip::{Gossip, Message, TryCounter};
use crate::limits::{FACTOR_CLOCK_STEPS, FACTOR_RECOVERY_CODES, FACTOR_TRIES, FACTOR_TRIES_MINUTES};

/// How long a code of the app lasts.
pub const STEP_SECONDS: u8 = 30;
/// The length that RFC 4226 recommends.
const SECRET_BYTES: usize = 20;

fn step_at(now_ms: u64) -> u64 {
    now_ms / 1_000 / u64::from(STEP_SECONDS)
}

fn code_of(secret: &Secret, step: u64) -> u32 {
    let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, &secret.bytes), &step.to_be_bytes());
    let four = &tag.as_ref()[usize::from(tag.as_ref()[19] & 15)..][..4];
    (four.iter().fold(0, |number, byte| number << 8 | u32::from(*byte)) & 0x7fff_ffff) % 1_000_000
}

/// Letters and digits alone, as they were meant.
fn plain(typed: &str) -> String {
    half_width(typed).chars().filter(char::is_ascii_alphanumeric).collect::<String>().to_ascii_uppercase()
}

/// The step of a code, the nearest to `middle` first.
fn step_of(secret: &Secret, typed: &str, (middle, reach): (u64, u64)) -> Option<u64> {
    let code: u32 = Some(plain(typed)).filter(|digits| digits.len() == 6)?.parse().ok()?;
    (0..=reach).flat_map(|off| [middle + off, middle.saturating_sub(off)]).find(|step| code_of(secret, *step) == code)
}

fn random<const BYTES: usize>() -> Result<String, getrandom::Error> {
    let mut bytes = [0; BYTES];
    getrandom::fill(&mut bytes)?;
    Ok(BASE32_NOPAD.encode(&bytes))
}

/// A secret for an app, in base32.
pub fn new_secret() -> Result<String, getrandom::Error> {
    random::<SECRET_BYTES>()
}

/// Recovery codes of 80 bits each, and their hashes.
pub fn new_recovery_codes() -> Result<(Vec<String>, Vec<Secret>), getrandom::Error> {
    let one = |_| {
        let code = random::<10>()?;
        Ok(([0, 4, 8, 12].map(|at| &code[at..at + 4]).join("-"), recovery_hash(&code)))
    };
    (0..FACTOR_RECOVERY_CODES).map(one).collect()
}

fn recovery_hash(typed: &str) -> Secret {
    // Base32 has none of these digits: they were read for letters.
    let code = plain(typed).replace('0', "O").replace('1', "I").replace('8', "B");
    Secret { bytes: blake3::derive_key("holdfast 2026-12 recovery code", code.as_bytes()).to_vec().into() }
}

/// The factor of an app that has this secret and shows this code, without recovery codes.
pub fn enrol(secret: &str, typed: &str, now_ms: u64) -> Option<Factor> {
    let bytes = BASE32_NOPAD.decode(plain(secret).as_bytes()).ok().filter(|bytes| bytes.len() == SECRET_BYTES)?;
    let (secret, now) = (Secret { bytes: bytes.into() }, step_at(now_ms));
    let step = step_of(&secret, typed, (now, FACTOR_CLOCK_STEPS))?;
    Some(Factor { secret, step, offset_steps: step.wrapping_sub(now) as i32, ..Factor::default() })
}

/// Judges codes, and remembers the wrong ones.
#[derive(Default)]
pub struct Codes {
    tries: Tries,
    gossip: Gossip,
    /// By user: the step of the last code, if that was right but for the clock.
    far: Mutex<HashMap<u64, u64>>,
    /// The latest codes that were taken without the log, by user.
    spent: Mutex<VecDeque<(u64, UseFactor)>>,
}

/// Whether two uses are of the same code.
fn is_same(one: &UseFactor, other: &UseFactor) -> bool {
    (one.step, &one.recovery) == (other.step, &other.recovery)
}

impl Codes {
    /// A judge that shares what it remembers with the other nodes of a cluster.
    #[must_use]
    pub fn new(gossip: &Gossip) -> Self {
        Self { tries: Tries::new(TryCounter::Factor, gossip.clone()), gossip: gossip.clone(), ..Self::default() }
    }

    /// The wrong codes.
    pub const fn tries(&self) -> &Tries {
        &self.tries
    }

    /// Notes the time step of a code that was right but for the clock.
    pub fn note_skewed(&self, user: u64, step: u64) {
        self.far.lock().insert(user, step);
    }

    /// Notes a code that is taken although its use cannot be logged now. Returns false if it was taken before.
    pub fn spend(&self, user: u64, used: &UseFactor) -> bool {
        let mut spent = self.spent.lock();
        if spent.iter().any(|(by, before)| *by == user && is_same(before, used)) {
            return false;
        }
        spent.truncate(crate::limits::AUDIT_NOTES_WAITING_MAX);
        spent.push_front((user, used.clone()));
        true
    }

    /// Whether a code was taken by [`spend`](Self::spend).
    pub fn is_spent(&self, user: u64, used: &UseFactor) -> bool {
        self.spent.lock().iter().any(|(by, before)| *by == user && is_same(before, used))
    }
    /// What uses a code up; none: it is wrong, or used. The error: after how many seconds the user may try again.
    pub fn judge(&self, (user, factor): (u64, &Factor), typed: &str, now_ms: u64) -> Result<Option<UseFactor>, u64> {
        let hash = recovery_hash(typed);
        // Nobody guesses one of these, so whoever has used up the tries cannot keep its owner out.
        if factor.recovery.contains(&hash) {
            return Ok(Some(UseFactor { recovery: Some(hash), ..UseFactor::default() }));
        }
        let whose = [user.to_be_bytes(), factor.created_ms.to_be_bytes()].concat();
        self.tries.take(&whose, (FACTOR_TRIES, FACTOR_TRIES_MINUTES), now_ms)?;
        let (now, before) = (step_at(now_ms), self.far.lock().remove(&user));
        let expected = now.saturating_add_signed(factor.offset_steps.into());
        let within =
            |reach| [expected, now].into_iter().find_map(|middle| step_of(&factor.secret, typed, (middle, reach)));
        let near = within(1);
        let Some(step) = near.or_else(|| within(FACTOR_CLOCK_STEPS)).filter(|step| *step > factor.step) else {
            return Ok(None);
        };
        if near.is_none() && !before.is_some_and(|before| (before + 1..=before + 3).contains(&step)) {
            self.note_skewed(user, step);
            self.gossip.tell(|| Message::SkewedCode { user, step });
            return Ok(None);
        }
        self.tries.forget(&whose);
        Ok(Some(UseFactor { step, offset_steps: step.wrapping_sub(now) as i32, recovery: None }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: u64 = 60_000_000;

    fn secret() -> Secret {
        Secret::text("12345678901234567890")
    }

    fn shown(step: u64) -> String {
        format!("{:06}", code_of(&secret(), step))
    }

    #[test]
    fn the_vectors_of_rfc_6238_hold() {
        let at = |seconds: u64| shown(step_at(seconds * 1_000));
        assert_eq!(
            [59, 1_111_111_109, 1_234_567_890, 20_000_000_000].map(at),
            ["287082", "081804", "005924", "353130"]
        );
        assert_eq!(step_of(&secret(), " ２８７　０８２\n", (1, 0)), Some(1));
    }

    #[test]
    fn a_wrong_clock_is_measured_and_one_that_jumps_costs_a_second_code() {
        let enrolled = |step| enrol(&BASE32_NOPAD.encode(&secret().bytes), &shown(step), NOW * 30_000);
        assert_eq!([NOW - 20, NOW + 21].map(|step| enrolled(step).map(|made| made.offset_steps)), [Some(-20), None]);
        let (codes, factor, later) = (Codes::default(), enrolled(NOW + 10).unwrap(), NOW + 1_000);
        let offset =
            |step| codes.judge((1, &factor), &shown(step), later * 30_000).unwrap().map(|used| used.offset_steps);
        assert_eq!([later + 11, later].map(offset), [Some(11), Some(0)], "as before, or our clock was put right");
        assert_eq!([later - 8, later - 8, later - 7].map(offset), [None, None, Some(-7)]);
        assert_eq!(codes.judge((1, &factor), &shown(NOW + 10), NOW * 30_000), Ok(None), "it was used");
    }

    #[test]
    fn guessing_ends_soon_and_a_recovery_code_still_works() {
        let (texts, recovery) = new_recovery_codes().unwrap();
        let (codes, factor) = (Codes::default(), Factor { secret: secret(), recovery, ..Factor::default() });
        let judge = |typed: &str| codes.judge((1, &factor), typed, NOW * 30_000);
        (0..FACTOR_TRIES).for_each(|_| assert_eq!(judge("000000"), Ok(None)));
        assert_eq!(judge(&shown(NOW)), Err(1_800));
        let used = judge(&texts[3].replace('-', " ").replace('O', "0").to_lowercase()).unwrap().unwrap();
        assert_eq!(used.recovery.as_ref(), Some(&factor.recovery[3]));
    }
}
