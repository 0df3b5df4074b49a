//! The histories of a repository on the command line: their table, `accept-loss` and `confirm-replacement`.

use clap::Args;
use holdfast_backup::service::{HistorySummary, Origin, Relation};
use hyper::Method;
use serde_json::json;

use super::ask;
use crate::cli::output::table;
use crate::cli::restore::time;
use crate::cli::{CliError, Global, Output};

/// `holdfast backup accept-loss`
#[derive(Clone, Debug, Args)]
pub struct AcceptLossArgs {
    /// The target
    target: String,
    /// The history whose records this server lacks, as the alarm names it
    #[arg(long, value_name = "ID", requires = "records", required_unless_present = "vanished")]
    history: Option<String>,
    /// The count of those records
    #[arg(long, value_name = "N", requires = "history")]
    records: Option<u64>,
    /// The count of backups that have vanished from the target
    #[arg(long, value_name = "N", conflicts_with = "history")]
    vanished: Option<u64>,
}

pub(super) fn accept_loss(global: &Global, args: &AcceptLossArgs, output: &Output) -> Result<(), CliError> {
    let body = json!({ "history": args.history, "records": args.records, "vanished": args.vanished });
    let answer = ask(global, Method::POST, (&format!("/targets/{}/losses", args.target), Some(&body)))?;
    let text = match args.history {
        Some(_) => "Accepted. Retention applies to these backups from now on, except while a legal hold exists.",
        None => "Accepted. The alarm has ended.",
    };
    output.show(&answer, text)
}

pub(super) fn confirm_replacement(global: &Global, output: &Output) -> Result<(), CliError> {
    let answer = ask(global, Method::POST, ("/replacement", Some(&json!({}))))?;
    output
        .show(&answer, "This server replaces the original. Restores prefer its backups, and it prunes the original's.")
}

fn notes(history: &HistorySummary) -> String {
    let origin = match history.origin {
        Origin::First => None,
        Origin::Restore => Some("after a restore"),
        Origin::UnconfirmedRestore => Some("after an unconfirmed restore"),
        Origin::Diverged => Some("diverged"),
    };
    let records = history.records_lacking;
    let relation = history.relation.and_then(|relation| match relation {
        Relation::Current => Some("this server's".to_owned()),
        Relation::Past => None,
        Relation::Lost | Relation::RestoredCopy => Some(format!("pinned: this server lacks {records} records")),
        Relation::Unproven => Some(format!("pinned: this server may lack {records} records")),
        Relation::Accepted => Some(format!("{records} records given up")),
        Relation::Held => Some("pinned while a legal hold exists".to_owned()),
        Relation::Foreign => Some("another installation".to_owned()),
    });
    let words = origin.into_iter().chain(history.preferred.then_some("default")).map(str::to_owned);
    Vec::from_iter(words.chain(relation)).join(", ")
}

/// The histories with the times that can be restored, after an empty line. `--to-time` takes each time as it is shown.
pub(crate) fn history_table(histories: &[HistorySummary]) -> String {
    if histories.is_empty() {
        return String::new();
    }
    let mut rows = vec![["HISTORY", "ORGANISATION", "RESTORES FROM", "TO", "NOTES"].map(str::to_owned).to_vec()];
    for history in histories {
        let mut head = Some((history.id.clone(), history.organisation.clone(), notes(history)));
        let times = history.spans.iter().map(|span| [span.from_ms.next_multiple_of(1_000), span.to_ms].map(time));
        for [from, to] in times.chain(history.spans.is_empty().then(|| [time(0), time(0)])) {
            let (id, organisation, notes) = head.take().unwrap_or_default();
            rows.push(vec![id, organisation, from, to, notes]);
        }
    }
    format!("\n{}", table(&rows))
}
