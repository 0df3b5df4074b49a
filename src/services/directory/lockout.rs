//! How many wrong passwords may be forwarded to Active Directory without locking the account.
//!
//! `badPwdCount` is not replicated: only the PDC emulator has the domain's total. So the count of the controller that answers can forbid
//! an attempt, but never allow one that our own count forbids.

use holdfast_core::rows::DirectorySettings;

use super::ldap::unix_ms;
use super::warning::{Warning, WarningCode};
use super::wire::{Entry, Search, Wire};
use super::{Cause, Trouble, dn};

/// Windows counts time in tenths of microseconds.
const TICKS_PER_MS: u64 = 10_000;
/// The longest time for which our own count is kept, as for the setting. A domain's window may be endless.
const WINDOW_MINUTES_MAX: u64 = 1_440;

/// The lockout policy that applies to a person, and what one controller has counted. All zero: none, or unknown.
#[derive(Clone, Copy, Default)]
pub(super) struct Lockout {
    threshold: u64,
    window_ms: u64,
    wrong: u64,
    last_wrong_ms: u64,
}

async fn entry_at(wire: &mut Wire, base: &str, attributes: &[&str]) -> Result<Option<Entry>, Trouble> {
    match wire.all(Search { base, filter: None, attributes }).await {
        Err(trouble) if trouble.code == Cause::BaseMissing => Ok(None),
        found => Ok(found?.pop()),
    }
}

impl Lockout {
    pub(super) async fn read(wire: &mut Wire, person_dn: &str) -> Result<Self, Trouble> {
        let domain = entry_at(wire, &dn::root(person_dn), &["lockoutThreshold", "lockOutObservationWindow"]).await?;
        let person = entry_at(wire, person_dn, &["badPwdCount", "badPasswordTime", "msDS-ResultantPSO"]).await?;
        // A policy of the person's own is not for service accounts to read.
        let known = domain.zip(person).filter(|(_, person)| person.bytes("msDS-ResultantPSO").is_empty());
        let amount = |entry: &Entry, attribute| entry.number(attribute).map_or(0, i64::unsigned_abs);
        Ok(known.map_or_else(Self::default, |(domain, person)| Self {
            threshold: amount(&domain, "lockoutThreshold"),
            window_ms: amount(&domain, "lockOutObservationWindow") / TICKS_PER_MS,
            wrong: amount(&person, "badPwdCount"),
            last_wrong_ms: u64::try_from(unix_ms(person.number("badPasswordTime").unwrap_or(0))).unwrap_or(0),
        }))
    }

    /// How many wrong passwords may be forwarded within how many minutes; or the seconds to wait, if the next one could lock the account.
    pub(super) fn allowance(self, settings: &DirectorySettings, now_ms: u64) -> Result<(u32, u32), u64> {
        if self.threshold == 0 {
            return Ok((settings.tries, settings.tries_minutes));
        }
        let left_ms = (self.last_wrong_ms + self.window_ms).saturating_sub(now_ms);
        if self.wrong > 0 && self.wrong + 1 >= self.threshold && left_ms > 0 {
            return Err(left_ms.div_ceil(1_000));
        }
        let tries = (self.threshold - 1).max(1).min(settings.tries.into());
        let minutes = self.window_ms.div_ceil(60_000).min(WINDOW_MINUTES_MAX).max(settings.tries_minutes.into());
        Ok((tries as u32, minutes as u32))
    }
}

/// The warning that the controller which answers does not know of wrong passwords entered at others. `None` also if it does not say.
pub(super) async fn partial_count(wire: &mut Wire, root: &str) -> Option<Warning> {
    let domain = entry_at(wire, root, &["lockoutThreshold", "fSMORoleOwner"]).await.ok()??;
    let controller = entry_at(wire, "", &["dsServiceName"]).await.ok()??;
    other_than_pdc(&domain, &controller)
}

fn other_than_pdc(domain: &Entry, controller: &Entry) -> Option<Warning> {
    let (pdc, own) = (domain.text("fSMORoleOwner"), controller.text("dsServiceName"));
    // `CN=NTDS Settings,CN=DC1,CN=Servers,…`
    let name = pdc.split(',').nth(1)?.split_once('=')?.1;
    (domain.number("lockoutThreshold")? > 0 && !own.is_empty() && dn::form(pdc) != dn::form(own)).then(|| {
        WarningCode::LockoutCount.with(format!(
            "This domain controller does not count wrong passwords entered at others, so a wrong password in Holdfast could be the \
             one that locks an account. Enter the PDC emulator, {name}, as the first server."
        ))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_stricter_of_the_domain_and_the_settings_applies() {
        let settings = DirectorySettings { tries: 3, tries_minutes: 30, ..DirectorySettings::default() };
        let at = |threshold, wrong, now_ms| {
            Lockout { threshold, window_ms: 3_600_000, wrong, last_wrong_ms: 0 }.allowance(&settings, now_ms)
        };
        assert_eq!(at(0, 9, 0), Ok((3, 30)), "a domain that never locks");
        assert_eq!([10, 3, 1].map(|threshold| at(threshold, 0, 0)), [Ok((3, 60)), Ok((2, 60)), Ok((1, 60))]);
        assert_eq!([at(10, 8, 0), at(10, 9, 0), at(10, 9, 3_600_000)], [Ok((3, 60)), Err(3_600), Ok((3, 60))]);
    }

    #[test]
    fn only_another_controller_of_a_domain_that_locks_gets_a_warning() {
        let warning = |threshold: &str, own: &str| {
            let server = |name| format!("CN=NTDS Settings,CN={name},CN=Servers").into_bytes();
            let values = [
                ("lockoutthreshold", threshold.into()),
                ("fsmoroleowner", server("DC1")),
                ("dsservicename", server(own)),
            ];
            let entry =
                Entry { dn: String::new(), values: values.map(|(name, value)| (name.to_owned(), vec![value])).into() };
            other_than_pdc(&entry, &entry).map(|warning| warning.detail)
        };
        assert!(warning("5", "DC2").unwrap().contains("emulator, DC1,"));
        assert_eq!([warning("5", "dc1"), warning("0", "DC2")], [None, None]);
    }
}
