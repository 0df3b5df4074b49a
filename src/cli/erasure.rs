//! The erasure commands of `holdfast retention`.

use clap::Subcommand;
use holdfast_compliance::erasure::report::RemainderKind;
use hyper::Method;
use serde_json::{Value, json};

use super::admin_client::AdminClient;
use super::retention::{approval_hint, date, items, text};
use super::{CliError, Output};

const ERASURES: &str = "/api/v1/admin/erasures";

#[derive(Clone, Debug, Subcommand)]
pub(super) enum ErasureCommand {
    /// Request the erasure of a person; once approved, it cannot be undone
    Erase {
        /// The username or ID
        user: String,
        /// Also delete their messages and files
        #[arg(long)]
        delete_messages: bool,
        /// Why; shown to the approver and kept in the audit log
        #[arg(long)]
        reason: String,
    },
    /// List the latest erasures, and what stays of each
    Erasures,
}

pub(super) fn run(client: &AdminClient, command: &ErasureCommand, output: &Output) -> Result<(), CliError> {
    match command {
        ErasureCommand::Erase { user, delete_messages, reason } => {
            let body = json!({ "user_id": user, "delete_messages": delete_messages, "reason": reason });
            let approval = client.request_blocking(Method::POST, ERASURES, Some(&body))?;
            let (name, hint) = (text(&approval["terms"]["erasure"]["name"]), approval_hint(&approval));
            let verb = if *delete_messages { "deletes" } else { "keeps" };
            output
                .show(&approval, &format!("This erases {name} and {verb} their messages. It cannot be undone.\n{hint}"))
        }
        ErasureCommand::Erasures => {
            let list = client.request_blocking(Method::GET, ERASURES, None)?;
            let all: Vec<String> = items(&list["items"]).iter().map(describe).collect();
            output.show(&list, &if all.is_empty() { "Nobody has been erased.".to_owned() } else { all.join("\n\n") })
        }
    }
}

fn describe(erasure: &Value) -> String {
    let (id, state) = (text(&erasure["user_id"]), text(&erasure["state"]));
    let former = erasure["former_name"].as_str().map(|name| format!(", formerly {name}")).unwrap_or_default();
    let mut lines = vec![format!("User {id}{former}, ordered {}: {state}. What stays:", date(&erasure["erased_ms"]))];
    for one in items(&erasure["remains"]) {
        let what = serde_json::from_value(one["kind"].clone()).map_or(text(&one["kind"]), explain);
        lines.push(if one["until_ms"].is_null() {
            format!("  {what}")
        } else {
            format!("  {what}, until {}", date(&one["until_ms"]))
        });
    }
    lines.join("\n")
}

const fn explain<'a>(kind: RemainderKind) -> &'a str {
    match kind {
        RemainderKind::Messages => "their messages, until they expire",
        RemainderKind::LegalHold => "their names and held versions, until 7 days after the hold's release",
        RemainderKind::Preserved => "their names and preserved versions",
        RemainderKind::TypedNames => "names that other people typed, until those messages go",
        RemainderKind::Answers => "votes, confirmations, button forms, pins and reports, until their messages go",
        RemainderKind::AuditLog => {
            "in the audit log: names, profile fields that an admin entered, devices and network addresses"
        }
        RemainderKind::ChangeFeed => "events in the change feed",
        RemainderKind::DisksAndBackups => {
            "old bytes on disks and in backups, until the dates in `holdfast retention scrub --status`"
        }
        RemainderKind::OtherSites => "copies at other sites, until the order has reached them",
        RemainderKind::External => "email, phones, webhooks, directories and earlier exports",
        RemainderKind::Memberships => "the account's ID, its memberships, and the hashes by which an import skips it",
    }
}
