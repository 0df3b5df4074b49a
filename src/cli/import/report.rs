//! The progress and the report of an import, as text.

use std::collections::BTreeMap;

use holdfast_archive::{Finding, Ledger, Tally};
use holdfast_base::ops::disk::size_text;
use holdfast_transfer::import::{
    AccountMatch, HistoryImportJob, HistoryImportReport, HistoryImportStatus, ImportTask, JobState, MatchDecision,
    MatchReason, Team,
};

use crate::cli::output::{counted, table};

/// Text from an archive must not control the terminal.
fn printable(text: &str) -> String {
    text.replace(char::is_control, "\u{fffd}")
}

fn titled<const N: usize>(head: [&str; N], rows: impl Iterator<Item = [String; N]>) -> String {
    let rows = rows.map(|row| row.map(|cell| printable(&cell)).to_vec());
    let all = Vec::from_iter(std::iter::once(head.map(str::to_owned).to_vec()).chain(rows));
    if all.len() > 1 { format!("\n{}", table(&all)) } else { String::new() }
}

pub(super) fn progress(job: &HistoryImportJob) -> String {
    let left = match job.seconds_left {
        Some(seconds @ 120..) => format!(", about {} left", counted(seconds.div_ceil(60), "minute")),
        Some(seconds) => format!(", about {} left", counted(seconds, "second")),
        None => String::new(),
    };
    format!("{:?}: {} %{left}", job.phase, job.done * 100 / job.total.max(1))
}

pub(super) fn failure(job: &HistoryImportJob) -> String {
    match job.detail.as_ref().zip(job.code.as_ref()) {
        Some((detail, code)) => format!("{} [{code}]", printable(detail)),
        None => "The job was cancelled.".to_owned(),
    }
}

pub(super) fn status(status: &HistoryImportStatus) -> String {
    let upload = status.upload.as_ref().map_or_else(String::new, |upload| {
        format!("Stored archive: {}, {} of {}\n", upload.name, size_text(upload.received), size_text(upload.bytes))
    });
    let job = match &status.job {
        Some(job) if job.state == JobState::Running => return format!("{upload}{}\n", progress(job)),
        Some(HistoryImportJob { report: Some(last), .. }) => report(last),
        Some(job) if job.state == JobState::Done && job.task == ImportTask::Finish && !status.is_open => {
            "The import is finished. To create passwords for the new accounts:\n  holdfast import accounts > accounts.csv\n  \
             holdfast user import accounts.csv --new-passwords > passwords.txt\n".to_owned()
        }
        Some(job) if job.state != JobState::Done => failure(job) + "\n",
        _ => "No import is running here.\n".to_owned(),
    };
    format!("{upload}{job}{}", next_step(status))
}

pub(super) fn next_step(status: &HistoryImportStatus) -> String {
    let count = counted(status.read_only_channels, "conversation");
    match (status.is_open, status.finish_risk) {
        (false, _) => String::new(),
        (true, Some(risk)) => format!("\nRead-only: {count}. {}\n", risk.error().detail()),
        (true, None) => format!("\nRead-only: {count}. After the last export, run `holdfast import finish`.\n"),
    }
}

pub(super) fn report(report: &HistoryImportReport) -> String {
    let added = &report.additions;
    let Ledger { people, channels, messages, other, .. } = &report.ledger;
    let title =
        match (report.is_preview, [people, channels, messages, other].iter().all(|tally| tally.failed.is_empty())) {
            (true, _) => "Preview; nothing was changed",
            (false, true) => "Imported",
            (false, false) => "Imported, except for the FAILED records",
        };
    let zone = if report.zone.is_empty() { String::new() } else { format!(" Zone: {}.", report.zone) };
    let mut text = format!("{title}. Format: {:?}.{zone}\n{}", report.format, ledger(&report.ledger));
    text += &format!(
        "\nNew accounts: {}. Replies: {}. Updated messages: {}. Deleted messages: {}. Reactions: {}. Pins: {}. Files: {}, {}.\n",
        added.accounts,
        added.replies,
        added.updated_messages,
        added.removed_messages,
        added.reactions,
        added.pins,
        added.files,
        size_text(added.file_bytes)
    );
    if report.is_preview {
        let [disk, free, memory] =
            [report.disk_bytes_needed, report.disk_bytes_free, report.memory_bytes_needed].map(size_text);
        text += &format!(
            "Needs about {disk} of disk space on each node ({free} free here), and about {memory} of memory.\n"
        );
    }
    if report.ledger.losses.contains_key("missing_in_export") {
        text += "This export lacks messages of an earlier one. If it has everything, --complete deletes them here.\n";
    }
    text += &teams(&report.closed_teams);
    text += &matches(report);
    text.extend(report.obstacle().map(|obstacle| format!("\nThe import cannot start: {}\n", obstacle.detail())));
    text
}

fn ledger(ledger: &Ledger) -> String {
    let tallies = [
        ("people", &ledger.people),
        ("channels", &ledger.channels),
        ("messages", &ledger.messages),
        ("other", &ledger.other),
    ];
    let sum = |findings: &BTreeMap<String, Finding>| findings.values().map(|one| one.count).sum::<u64>().to_string();
    let counts = |(name, tally): &(&str, &Tally)| {
        [
            (*name).to_owned(),
            tally.input.to_string(),
            tally.imported.to_string(),
            sum(&tally.skipped),
            sum(&tally.failed),
        ]
    };
    let groups = tallies.iter().flat_map(|(name, tally)| {
        [(format!("{name} skipped"), &tally.skipped), (format!("{name} FAILED"), &tally.failed)]
    });
    let findings = groups.chain([("lost or changed".to_owned(), &ledger.losses)]).flat_map(|(group, findings)| {
        findings.iter().map(move |(rule, one)| {
            [group.clone(), rule.clone(), one.count.to_string(), one.examples[..one.examples.len().min(2)].join("; ")]
        })
    });
    let findings = titled(["RESULT", "RULE", "COUNT", "EXAMPLES"], findings);
    let note = if findings.is_empty() {
        ""
    } else {
        "MOVING.md in the manual explains the rules; --json has more examples.\n"
    };
    let fields = [("dropped", &ledger.dropped_fields), ("unknown", &ledger.unknown_fields)].into_iter().flat_map(
        |(kind, all)| all.iter().map(move |(name, count)| [name.clone(), kind.to_owned(), count.to_string()]),
    );
    let fields = titled(["FIELD", "NOT IMPORTED", "RECORDS"], fields);
    titled(["RECORDS", "INPUT", "IMPORTED", "SKIPPED", "FAILED"], tallies.iter().map(counts))
        + &findings
        + note
        + &fields
}

fn teams(teams: &[Team]) -> String {
    let row = |team: &Team| {
        [
            team.id.clone(),
            team.name.clone(),
            team.channels.to_string(),
            if team.is_public { "public" } else { "private" }.to_owned(),
        ]
    };
    let hint = "With --public-team TEAM, everyone but guests can read that team's public channels.\n";
    titled(["CLOSED TEAM", "NAME", "PUBLIC CHANNELS", "BECOME"], teams.iter().map(row))
        + if teams.iter().all(|team| team.is_public) { "" } else { hint }
}

fn matches(report: &HistoryImportReport) -> String {
    let decision = |decision: MatchDecision| format!("{decision:?}").to_lowercase();
    let account = |one: &AccountMatch| {
        let kind = match one.reason {
            MatchReason::Username => "username",
            MatchReason::Email => "email",
            MatchReason::DifferentEmail => "different-email",
            MatchReason::Messages => "messages",
            MatchReason::Deactivated => "deactivated",
            MatchReason::SharedEmail => "shared-email",
            MatchReason::Manual => "manual",
        };
        [
            one.person.clone(),
            format!(
                "{} {}{}",
                one.display_name,
                one.email,
                if one.was_guest { " (a guest there, but not here)" } else { "" }
            ),
            one.account_username.clone(),
            format!("{} {}", one.account_display_name, one.account_email),
            kind.to_owned(),
            decision(one.decision),
        ]
    };
    let mut text = titled(
        ["PERSON", "IN THE ARCHIVE", "ACCOUNT", "HERE", "KIND", "DECISION"],
        report.account_matches.iter().map(account),
    );
    if report.account_matches.iter().any(|one| one.decision == MatchDecision::Undecided) {
        text += "A matched account gets that person's private conversations.\n\
                 Decide with --accept KIND, --match PERSON=ACCOUNT or --new-account PERSON.\n";
    }
    let channels = report
        .channel_matches
        .iter()
        .map(|one| [one.channel.clone(), one.name.clone(), one.existing_name.clone(), decision(one.decision)]);
    text += &titled(["CHANNEL", "NAME", "IMPORTED BEFORE AS", "DECISION"], channels);
    if report.channel_matches.iter().any(|one| one.decision == MatchDecision::Undecided) {
        text += "Decide with --same-channel CHANNEL or --new-channel CHANNEL.\n";
    }
    text
}
