//! Changing the sign-in rules, and their preset.

use std::sync::Arc;

use serde_json::json;

use super::row::{SignInPeriods, SignInRules};
use super::{duties, networks};
use crate::audit::Act;
use crate::chat::{Context, Ruled};
use crate::compliance::require_sites_ready;
use crate::keys::Key;
use crate::limits;
use crate::refusal::RefusalCode;
use crate::sites::Read;
use crate::view::{View, ViewExt};

impl SignInRules {
    /// The stricter value of each rule. Of two lists of networks, those in both apply, or else the `later` list.
    #[must_use]
    pub(crate) fn stricter(self, later: Self) -> Self {
        let lower = |one: u32, other: u32| if one == 0 || other == 0 { one.max(other) } else { one.min(other) };
        let mut networks = self.admin_networks.clone();
        networks.retain(|network| later.admin_networks.is_empty() || later.admin_networks.contains(network));
        Self {
            version: self.version.max(later.version),
            password_classes: self.password_classes.max(later.password_classes),
            password_days: lower(self.password_days, later.password_days),
            password_history: self.password_history.max(later.password_history),
            lock_failures: lower(self.lock_failures, later.lock_failures),
            lock_minutes: self.lock_minutes.max(later.lock_minutes),
            idle_minutes: lower(self.idle_minutes, later.idle_minutes),
            unused_days: lower(self.unused_days, later.unused_days),
            log_days: self.log_days.max(later.log_days),
            admin_networks: if networks.is_empty() { later.admin_networks } else { networks },
        }
    }

    /// The preset for MLPS 2.0 level 3.
    pub const MLPS: Self = Self {
        version: 0,
        password_classes: 3,
        password_days: 90,
        password_history: 5,
        lock_failures: 5,
        lock_minutes: 30,
        idle_minutes: 30,
        unused_days: 90,
        log_days: 190,
        admin_networks: Vec::new(),
    };

    /// These rules, with each number at least as strict as that of `other`.
    #[must_use]
    pub fn tightened(&self, other: &Self) -> Self {
        let lower = |one: u32, other: u32| if one == 0 || other == 0 { one.max(other) } else { one.min(other) };
        Self {
            version: self.version,
            password_classes: self.password_classes.max(other.password_classes),
            password_days: lower(self.password_days, other.password_days),
            password_history: self.password_history.max(other.password_history),
            lock_failures: lower(self.lock_failures, other.lock_failures),
            lock_minutes: self.lock_minutes.max(other.lock_minutes),
            idle_minutes: lower(self.idle_minutes, other.idle_minutes),
            unused_days: lower(self.unused_days, other.unused_days),
            log_days: self.log_days.max(other.log_days),
            admin_networks: self.admin_networks.clone(),
        }
    }

    /// Checks the values.
    ///
    /// # Errors
    /// The first invalid field, and the reason.
    pub fn check(&self) -> Result<(), (&'static str, String)> {
        for (field, value, range) in [
            ("password_classes", self.password_classes, limits::PASSWORD_CLASSES),
            ("password_days", self.password_days, limits::SIGN_IN_RULE_DAYS),
            ("password_history", self.password_history, limits::PASSWORD_HISTORY),
            ("lock_failures", self.lock_failures, limits::LOCK_FAILURES),
            ("lock_minutes", self.lock_minutes, limits::SIGN_IN_RULE_MINUTES),
            ("idle_minutes", self.idle_minutes, limits::SIGN_IN_RULE_MINUTES),
            ("unused_days", self.unused_days, limits::UNUSED_DAYS),
            ("log_days", self.log_days, limits::SIGN_IN_RULE_DAYS),
        ] {
            if value != 0 && !range.contains(&value) {
                return Err((
                    field,
                    format!("{field} must be from {} to {}, or 0 for off", range.start(), range.end()),
                ));
            }
        }
        if (self.lock_failures == 0) != (self.lock_minutes == 0) {
            return Err(("lock_minutes", "set both lock_failures and lock_minutes, or neither".to_owned()));
        }
        let most = limits::ADMIN_NETWORKS_MAX;
        if self.admin_networks.len() > most || self.admin_networks.iter().any(|text| networks::parse(text).is_none()) {
            let reason = format!("admin_networks takes up to {most} addresses or networks, such as 10.0.0.0/8");
            return Err(("admin_networks", reason));
        }
        Ok(())
    }
}

/// The rules in force.
pub fn of(view: &dyn View) -> Read<Arc<SignInRules>> {
    Ok(view.row(Key::SignInRules)?.unwrap_or_else(|| Arc::new(SignInRules { version: 1, ..SignInRules::default() })))
}

pub(super) fn periods(view: &dyn View) -> Read<SignInPeriods> {
    Ok(view.row::<SignInPeriods>(Key::SignInPeriods)?.map(|row| *row).unwrap_or_default())
}

pub(super) fn update(ctx: &mut Context<'_>, new: &SignInRules) -> Ruled<()> {
    duties::require_policy_rights(ctx)?;
    let old = of(&ctx.changes)?;
    if old.version != new.version {
        return Err(RefusalCode::StaleVersion.into());
    }
    new.check().map_err(|_| RefusalCode::InvalidCommand)?;
    if !networks::admits_actor(new, ctx.actor) {
        return Err(RefusalCode::WouldLockOut.into());
    }
    // Relaxing a rule must work while a site is too old.
    if old.tightened(new) != *old || !new.admin_networks.is_empty() && new.admin_networks != old.admin_networks {
        require_sites_ready(&ctx.changes)?;
    }
    ctx.changes.put(Key::SignInRules, SignInRules { version: old.version + 1, ..new.clone() })?;
    let [before, after] = [&*old, new].map(|rules| Some(json!(rules)));
    ctx.audit(Act { action: "sign_in.rules", kind: "settings", target: 0, before, after });
    Ok(())
}

/// Records when each timed rule came into force at this site.
pub(super) fn start_periods(ctx: &mut Context<'_>, rules: &SignInRules) -> Read<()> {
    let (old, now_ms) = (periods(&ctx.changes)?, ctx.now_ms);
    let start = |setting: u32, since_ms: u64| match (setting, since_ms) {
        (0, _) => 0,
        (_, 0) => now_ms,
        _ => since_ms,
    };
    let new = SignInPeriods {
        passwords_ms: start(rules.password_days, old.passwords_ms),
        idle_ms: start(rules.idle_minutes, old.idle_ms),
        unused_ms: start(rules.unused_days, old.unused_ms),
        checked_ms: start(rules.unused_days, old.checked_ms),
    };
    ctx.changes.put(Key::SignInPeriods, new)
}
