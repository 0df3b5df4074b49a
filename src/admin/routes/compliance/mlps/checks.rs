//! The checklist. A requirement is met only if the server can see that it is.

use holdfast_api::ApiError;
use holdfast_base::clock::now_ms;
use holdfast_base::ops::encryption;
use holdfast_compliance::log_files;
use holdfast_core::chat::{audit_log, directories, factors, users};
use holdfast_core::rows::Role;
use holdfast_core::security::row::SignInRules;
use holdfast_core::security::{admin_requests, duties, networks, rules, unused};
use holdfast_core::view::View;
use serde::Serialize;
use utoipa::ToSchema;

use super::ADMIN_ROLES;
use crate::AdminState;
use crate::limits::MLPS_BACKUP_AGE_MS_MAX;
use crate::overview::{FindingCode, Overview};

/// Whether a requirement is met.
#[derive(Clone, Copy, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum MlpsState {
    /// It is.
    Met,
    /// It is not.
    Unmet,
    /// The server cannot tell.
    Manual,
}

/// One requirement.
#[derive(Serialize, ToSchema)]
pub(crate) struct MlpsCheck {
    /// Its stable name.
    code: &'static str,
    /// Whether it is met.
    state: MlpsState,
    /// What it needs, in English.
    detail: String,
}

fn check(code: &'static str, is_met: bool, detail: impl Into<String>) -> MlpsCheck {
    MlpsCheck { code, state: if is_met { MlpsState::Met } else { MlpsState::Unmet }, detail: detail.into() }
}

fn manual(code: &'static str, detail: &str) -> MlpsCheck {
    MlpsCheck { code, state: MlpsState::Manual, detail: detail.to_owned() }
}

pub(super) fn run(app: &AdminState, overview: &Overview) -> Result<Vec<MlpsCheck>, ApiError> {
    let mut checks = check_rules(app)?;
    checks.extend(check_accounts(app.node.projection())?);
    checks.extend(check_server(app, overview)?);
    Ok(checks)
}

fn check_rules(app: &AdminState) -> Result<Vec<MlpsCheck>, ApiError> {
    let (view, preset) = (app.node.projection(), SignInRules::MLPS);
    let current = rules::of(view)?;
    let tightened = current.tightened(&preset);
    let meets = |field: fn(&SignInRules) -> u32| field(&current) == field(&tightened);
    let shortest_prefix =
        current.admin_networks.iter().filter_map(|text| networks::parse(text)).map(|(_, bits)| bits).min();
    let keeps_logs = meets(|rules| rules.log_days) && log_files::keep(&app.data, current.log_days).is_ok()
        || app.insight.loaded.config.logging.files_max >= preset.log_days as usize;
    Ok(vec![
        check(
            "password_complexity",
            meets(|rules| rules.password_classes),
            format!("Needs {} character classes in new passwords.", preset.password_classes),
        ),
        check(
            "password_age",
            meets(|rules| rules.password_days),
            format!("Needs a maximum password age of {} days.", preset.password_days),
        ),
        check(
            "password_history",
            meets(|rules| rules.password_history),
            format!("Needs the last {} passwords to be refused.", preset.password_history),
        ),
        check(
            "lockout",
            meets(|rules| rules.lock_failures) && meets(|rules| rules.lock_minutes),
            format!("Needs a lock of {} minutes after {} failures.", preset.lock_minutes, preset.lock_failures),
        ),
        check(
            "idle_timeout",
            meets(|rules| rules.idle_minutes),
            format!("Needs an idle time-out of {} minutes.", preset.idle_minutes),
        ),
        check("admin_networks", shortest_prefix > Some(0), "Needs a list of networks for the console and admin API."),
        check(
            "unused_accounts",
            meets(|rules| rules.unused_days) && unused::can_judge(view, now_ms())?,
            format!("Needs disabling after {} days, and recent contact with all other sites.", preset.unused_days),
        ),
        check("log_days", keeps_logs, format!("Needs this node to keep its log files for {} days.", preset.log_days)),
    ])
}

fn check_accounts(view: &dyn View) -> Result<Vec<MlpsCheck>, ApiError> {
    let (required, users, mut checks) = (factors::rules(view)?, users::all(view)?, Vec::new());
    for (code, roles, who) in [
        ("second_factor_admins", ADMIN_ROLES.as_slice(), "owners, admins and auditors"),
        ("second_factor_users", [Role::Guest, Role::Member].as_slice(), "members and guests"),
    ] {
        let mut missing = 0;
        for user in users.iter().filter(|user| !user.disabled && roles.contains(&user.role())) {
            missing += usize::from(factors::is_needed(view, user)?);
        }
        checks.push(if roles.iter().all(|role| required.roles.contains(&i32::from(*role))) {
            check(code, missing == 0, format!("Two-factor authentication is required of {who}; not set up: {missing}."))
        } else {
            check(code, false, format!("Needs two-factor authentication to be required of {who}."))
        });
    }
    if !directories::all(view)?.is_empty() {
        let detail = "Check the directory's own password and lock-out policy, and an OpenID provider's second factor.";
        checks.push(manual("directory_policy", detail));
    }
    let is_separated = duties::is_separated(view)? && duties::vacant(view)?.is_empty();
    checks.push(check("separation", is_separated, "Needs separation on, and holders for system, security and audit."));
    let has_approvers = is_separated && admin_requests::have_approvers(view, now_ms())?;
    checks.push(check("second_person", has_approvers, "Needs an independent approver for each holder of a duty."));
    Ok(checks)
}

fn check_server(app: &AdminState, overview: &Overview) -> Result<Vec<MlpsCheck>, ApiError> {
    use FindingCode as Code;
    let has_none = |codes: &[Code]| !overview.findings.iter().any(|finding| codes.contains(&finding.code));
    let config = &app.insight.loaded.config;
    let has_backup = overview.last_backup_ms().is_some_and(|at_ms| now_ms().abs_diff(at_ms) <= MLPS_BACKUP_AGE_MS_MAX)
        && has_none(&[Code::BackupDamaged, Code::BackupFailing, Code::BackupsPaused, Code::BackupsOnDataDisk]);
    let syslog = audit_log::syslog(app.node.projection())?;
    let has_syslog = syslog.on && has_none(&[Code::SyslogFailing]);
    let has_tls = app.tls.is_some() && has_none(&[Code::CertificateExpired, Code::CaCertificateExpired]);
    let is_encrypted = encryption::of_path(&app.data).is_on() && encryption::leaks().is_empty();
    let has_scanner = config.files.virus_scanner.is_some() && has_none(&[Code::FilesNotScanned]);
    Ok(vec![
        if has_syslog && !app.node.leads() {
            manual("syslog", "Check on the leading node, which sends the audit log.")
        } else if has_syslog && syslog.is_unencrypted() {
            manual("syslog", "The audit log is sent without TLS. Check that the network path protects it.")
        } else {
            check("syslog", has_syslog, "Needs a syslog server that takes the audit log.")
        },
        if config.server.behind_proxy {
            manual("tls", "Check TLS at the reverse proxy, and between it and the server.")
        } else {
            check("tls", has_tls, "Needs TLS with a valid certificate.")
        },
        check("disk_encryption", is_encrypted, "Needs LUKS or fscrypt on this node, also for swap and core dumps."),
        check("virus_scanner", has_scanner, "Needs files.virus_scanner on this node, with no failed scans."),
        check("backups", has_backup, "Needs working backups outside the data disk, the last one within two days."),
        check("redundancy", overview.protected, "Needs a pair or a cluster that is in sync."),
        check(
            "commercial_cryptography",
            false,
            "Holdfast has no SM2, SM3 or SM4. They need a gateway or other products.",
        ),
    ])
}
