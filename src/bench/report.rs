//! What a benchmark found, for people and for programs.

use std::fmt;

use serde::Serialize;
use serde_json::Value;

use super::abuse::{self, AbusePhase};
use super::archive::BackupFigures;
use super::company::Company;
use super::comparison::Comparison;
use super::crew::Usage;
use super::finding::SearchFigures;
use super::gaps::FailoverFigures;
use super::growth::Growth;
use super::machine::Machine;
use super::peers::{AfterBurst, Peers};
use super::stats::Stats;
use super::verify::Verdict;

/// What only `import` finds. The two latencies are in `send_p99_ms_before` and `send_p99_ms_during`.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct ImportFigures {
    /// Accounts created.
    pub people: u64,
    /// From the upload of the file to the end of the job.
    pub seconds: f64,
    /// The p99 of sends during the import, divided by that before it.
    pub p99_ratio: Option<f64>,
}

/// How long the requests of one screen take together (`directory`).
#[derive(Clone, Debug, Serialize)]
pub struct ScreenFigures {
    /// What the user does.
    pub name: &'static str,
    /// The median.
    pub p50_ms: f64,
    /// The slowest round, the first one included.
    pub max_ms: f64,
}

/// What a benchmark found. `null` in JSON: does not apply, or cannot be known.
#[derive(Clone, Debug, Serialize)]
pub struct BenchReport {
    /// The scenario's name on the command line.
    pub scenario: String,
    /// What was counted per second: acknowledged sends, deliveries, pages, connections opened or messages stored.
    pub rate_per_s: Option<f64>,
    /// What `rate_per_s` counts.
    pub rate_of: &'static str,
    /// The median latency.
    pub p50_ms: Option<f64>,
    /// The latency that 90 % stay below.
    pub p90_ms: Option<f64>,
    /// The latency that 99 % stay below.
    pub p99_ms: Option<f64>,
    /// The highest latency.
    pub max_ms: Option<f64>,
    /// Sends that were acknowledged, over the whole run.
    pub acknowledged: Option<u64>,
    /// Events that arrived at others than their sender, over the whole run.
    pub delivered: Option<u64>,
    /// Acknowledged messages that are not stored or were not delivered; 0 is the promise.
    pub lost: Option<u64>,
    /// Messages stored or delivered more than once; 0 is the promise.
    pub duplicated: Option<u64>,
    /// Everything else that went wrong: refusals, broken connections, wrong texts, wrong order.
    pub errors: u64,
    /// The first errors, in words.
    pub error_details: Vec<String>,
    /// Connections that were closed as too slow and resumed.
    pub resyncs: Option<u64>,
    /// Sends that were refused as busy and made again.
    pub busy: Option<u64>,
    /// Connections that were lost and opened again, to the same node or another.
    pub reconnects: Option<u64>,
    /// Connections that a node could not resume, so that a client would fetch everything again; what was delivered to
    /// them is not judged.
    pub refetches: Option<u64>,
    /// What only `failover` finds.
    #[serde(flatten)]
    pub failover: FailoverFigures,
    /// What only `backup` finds.
    #[serde(flatten)]
    pub backup: BackupFigures,
    /// What only `search` finds.
    #[serde(flatten)]
    pub search: SearchFigures,
    /// What only `--cluster` and `--baseline` find.
    pub comparison: Option<Comparison>,
    /// What only `grow` finds.
    pub growth: Option<Growth>,
    /// What only `company` finds.
    pub company: Option<Company>,
    /// What only `peers` finds.
    pub peers: Option<Peers>,
    /// What only `sites` finds.
    pub sites: Option<super::sites::SiteFigures>,
    /// What only `assistants` finds.
    pub assistants: Option<super::assistants::AssistantFigures>,
    /// What only `years` finds.
    pub years: Option<super::years::Years>,
    /// What only `transfer` finds.
    pub transfer: Option<super::transfer::TransferFigures>,
    /// What only `retention` finds.
    pub retention: Option<super::retention::RetentionFigures>,
    /// What `calls` finds.
    pub calls: Option<super::calls::figures::CallFigures>,
    /// The sends of `send` with their indexing included.
    pub searchable: Option<AfterBurst>,
    /// What only `import` finds.
    pub import: Option<ImportFigures>,
    /// What only `directory` finds.
    pub screens: Option<Vec<ScreenFigures>>,
    /// The phases of `abuse`; the first is the quiet one.
    pub phases: Option<Vec<AbusePhase>>,
    /// The server's resident memory at the end of the measurement.
    pub server_rss_bytes: Option<u64>,
    /// The server's processor time during the measurement.
    pub server_cpu_seconds: Option<f64>,
    /// The load generator's processor time during the measurement.
    pub client_cpu_seconds: Option<f64>,
    /// Connections held open (`idle`).
    pub connections: Option<u64>,
    /// The server's memory per idle connection.
    pub bytes_per_connection: Option<u64>,
    /// To the first 200 of `/readyz`: from the start of the process after kill -9 (`restart`), or from the start of the
    /// restore (`backup`).
    pub ready_ms: Option<f64>,
    /// Messages stored before the measurement.
    pub messages: Option<u64>,
    /// The log on disk, as allocated.
    pub log_bytes: Option<u64>,
    /// The applied state on disk, as allocated.
    pub state_bytes: Option<u64>,
    /// The texts alone.
    pub raw_body_bytes: Option<u64>,
    /// The version of the load generator.
    pub version: &'static str,
    /// What it ran on.
    pub machine: Machine,
    /// What was asked for.
    pub options: Value,
}

impl BenchReport {
    /// Nothing found yet.
    #[must_use]
    pub fn new(scenario: String, machine: Machine, options: Value) -> Self {
        Self {
            scenario,
            rate_per_s: None,
            rate_of: "",
            p50_ms: None,
            p90_ms: None,
            p99_ms: None,
            max_ms: None,
            acknowledged: None,
            delivered: None,
            lost: None,
            duplicated: None,
            errors: 0,
            error_details: Vec::new(),
            resyncs: None,
            busy: None,
            reconnects: None,
            refetches: None,
            failover: FailoverFigures::default(),
            backup: BackupFigures::default(),
            search: SearchFigures::default(),
            comparison: None,
            growth: None,
            company: None,
            peers: None,
            sites: None,
            assistants: None,
            years: None,
            transfer: None,
            retention: None,
            calls: None,
            searchable: None,
            import: None,
            screens: None,
            phases: None,
            server_rss_bytes: None,
            server_cpu_seconds: None,
            client_cpu_seconds: None,
            connections: None,
            bytes_per_connection: None,
            ready_ms: None,
            messages: None,
            log_bytes: None,
            state_bytes: None,
            raw_body_bytes: None,
            version: env!("CARGO_PKG_VERSION"),
            machine,
            options,
        }
    }

    /// True when no acknowledged message is missing or duplicated and nothing else went wrong.
    #[must_use]
    pub fn passed(&self) -> bool {
        self.lost.unwrap_or(0) == 0 && self.duplicated.unwrap_or(0) == 0 && self.errors == 0
    }

    /// The report as one JSON object.
    #[must_use]
    pub fn to_json(&self) -> Value {
        serde_json::to_value(self).unwrap_or_default()
    }

    /// Takes over what was counted.
    pub fn count(&mut self, stats: &Stats) {
        if let Some([p50, p90, p99, max]) = stats.latencies_ms() {
            (self.p50_ms, self.p90_ms) = (Some(p50), Some(p90));
            (self.p99_ms, self.max_ms) = (Some(p99), Some(max));
        }
        let (errors, details) = stats.faults();
        self.errors += errors;
        self.error_details.extend(details);
    }

    /// Takes over what only senders and receivers of messages count.
    pub fn count_messages(&mut self, stats: &Stats) {
        self.acknowledged = Some(stats.acknowledged.get());
        self.delivered = Some(stats.delivered.get());
        self.resyncs = Some(stats.resyncs.get());
        self.busy = Some(stats.busy.get());
        self.reconnects = Some(stats.reconnects.get());
        self.refetches = Some(stats.refetches.get());
    }

    /// Something went wrong.
    pub(crate) fn add_error(&mut self, detail: String) {
        self.errors += 1;
        self.error_details.push(detail);
    }

    /// Adds the counts and errors of one part of a comparison; `name` is put before each error.
    pub(crate) fn add_part(&mut self, name: &str, part: Self) {
        let add = |total: &mut Option<u64>, count: Option<u64>| {
            *total = count.map(|count| count + total.unwrap_or(0)).or(*total);
        };
        add(&mut self.acknowledged, part.acknowledged);
        add(&mut self.lost, part.lost);
        add(&mut self.duplicated, part.duplicated);
        self.errors += part.errors;
        self.error_details.extend(part.error_details.iter().map(|detail| format!("{name}: {detail}")));
    }

    /// Writes the tables that only one scenario has.
    fn write_tables(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.searchable.iter().try_for_each(|searchable| writeln!(f, "{searchable}"))?;
        self.phases.iter().try_for_each(|phases| abuse::write_table(f, phases))?;
        self.comparison.iter().try_for_each(|comparison| write!(f, "{comparison}"))?;
        self.growth.iter().try_for_each(|growth| write!(f, "{growth}"))?;
        self.company.iter().try_for_each(|company| write!(f, "{company}"))?;
        self.sites.iter().try_for_each(|sites| write!(f, "{sites}"))?;
        self.assistants.iter().try_for_each(|assistants| write!(f, "{assistants}"))?;
        self.years.iter().try_for_each(|years| write!(f, "{years}"))?;
        self.transfer.iter().try_for_each(|transfer| write!(f, "{transfer}"))?;
        self.retention.iter().try_for_each(|retention| write!(f, "{retention}"))?;
        self.calls.iter().try_for_each(|calls| write!(f, "{calls}"))?;
        self.peers.iter().try_for_each(|peers| write!(f, "{peers}"))
    }

    /// Takes over what the sides used.
    pub fn used(&mut self, usage: Usage) {
        self.server_rss_bytes = usage.server_rss_bytes;
        self.server_cpu_seconds = usage.server_cpu_seconds;
        self.client_cpu_seconds = usage.client_cpu_seconds;
    }

    /// Takes over what a check found.
    pub fn judge(&mut self, verdict: Verdict) {
        self.lost = Some(self.lost.unwrap_or(0) + verdict.lost);
        self.duplicated = Some(self.duplicated.unwrap_or(0) + verdict.duplicated);
        if verdict.wrong > 0 {
            self.errors += verdict.wrong;
            self.error_details.push(format!("{} messages are wrong in text, number or order", verdict.wrong));
        }
    }
}

impl fmt::Display for BenchReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut line = |name: &str, value: Option<String>| match value {
            Some(value) => writeln!(f, "{name:<24}{value:>16}"),
            None => Ok(()),
        };
        line("scenario", Some(self.scenario.clone()))?;
        line(&format!("{}/s", self.rate_of), self.rate_per_s.map(|rate| format!("{rate:.0}")))?;
        for (name, value) in
            [("p50 ms", self.p50_ms), ("p90 ms", self.p90_ms), ("p99 ms", self.p99_ms), ("max ms", self.max_ms)]
        {
            line(name, value.map(|ms| format!("{ms:.2}")))?;
        }
        for (name, value) in self.failover.lines().into_iter().chain(self.backup.lines()).chain(self.search.lines()) {
            line(name, Some(value))?;
        }
        if let Some(import) = self.import {
            line("p99 during / before", import.p99_ratio.map(|ratio| format!("{ratio:.2}")))?;
            line("people imported", Some(import.people.to_string()))?;
            line("import seconds", Some(format!("{:.1}", import.seconds)))?;
        }
        for ScreenFigures { name, p50_ms, max_ms } in self.screens.iter().flatten() {
            line(name, Some(format!("p50 {p50_ms:.1} ms, max {max_ms:.1} ms")))?;
        }
        line("ready ms", self.ready_ms.map(|ms| format!("{ms:.0}")))?;
        for (name, value) in [
            ("messages stored", self.messages),
            ("connections", self.connections),
            ("bytes per connection", self.bytes_per_connection),
            ("acknowledged", self.acknowledged),
            ("delivered", self.delivered),
            ("lost", self.lost),
            ("duplicated", self.duplicated),
            ("errors", Some(self.errors)),
            ("resyncs", self.resyncs.filter(|count| *count > 0)),
            ("busy", self.busy.filter(|count| *count > 0)),
            ("reconnects", self.reconnects.filter(|count| *count > 0)),
            ("refetches", self.refetches.filter(|count| *count > 0)),
        ] {
            line(name, value.map(|count| count.to_string()))?;
        }
        for (name, value) in [
            ("server memory MB", self.server_rss_bytes),
            ("log MB", self.log_bytes),
            ("state MB", self.state_bytes),
            ("texts MB", self.raw_body_bytes),
        ] {
            line(name, value.map(|bytes| format!("{:.1}", bytes as f64 / 1e6)))?;
        }
        for (name, value) in [("server CPU s", self.server_cpu_seconds), ("client CPU s", self.client_cpu_seconds)] {
            line(name, value.map(|seconds| format!("{seconds:.1}")))?;
        }
        self.write_tables(f)?;
        for detail in &self.error_details {
            writeln!(f, "error: {detail}")?;
        }
        let machine = &self.machine;
        write!(
            f,
            "holdfast {}, {} cores, {}, Linux {}",
            self.version, machine.cores, machine.cpu_model, machine.kernel
        )?;
        match &machine.scratch_fs {
            Some(fs) => writeln!(f, ", {fs}"),
            None => writeln!(f),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn report() -> BenchReport {
        BenchReport::new("send".to_owned(), Machine::here(None), Value::Null)
    }

    #[test]
    fn any_lost_duplicated_or_wrong_message_fails_the_run() {
        assert!(report().passed());
        for verdict in [
            Verdict { lost: 1, ..Verdict::default() },
            Verdict { duplicated: 1, ..Verdict::default() },
            Verdict { wrong: 1, ..Verdict::default() },
        ] {
            let mut report = report();
            report.judge(Verdict::default());
            assert!(report.passed());
            report.judge(verdict);
            assert!(!report.passed(), "{verdict:?}");
        }
        let mut report = report();
        let stats = Stats::new(super::super::stats::Latency::Answer);
        stats.fault("the server closed it");
        report.count(&stats);
        assert!(!report.passed());
        assert!(report.to_string().contains("error: the server closed it"));
    }

    #[test]
    fn a_loss_or_an_error_in_one_part_fails_the_comparison() {
        let (mut whole, mut lossy, mut broken) = (report(), report(), report());
        lossy.judge(Verdict { lost: 2, ..Verdict::default() });
        broken.add_error("it ended".to_owned());
        whole.add_part("at the leader", lossy);
        assert!(!whole.passed());
        whole.add_part("pair", broken);
        assert_eq!((whole.lost, whole.errors, whole.error_details), (Some(2), 1, vec!["pair: it ended".to_owned()]));
    }

    #[test]
    fn what_does_not_apply_is_null_in_json() {
        let json = report().to_json();
        for name in [
            "scenario",
            "rate_per_s",
            "p50_ms",
            "p90_ms",
            "p99_ms",
            "max_ms",
            "acknowledged",
            "delivered",
            "lost",
            "duplicated",
            "errors",
            "server_rss_bytes",
            "server_cpu_seconds",
            "client_cpu_seconds",
            "bytes_per_connection",
            "ready_ms",
            "log_bytes",
            "state_bytes",
            "raw_body_bytes",
            "machine",
            "version",
            "options",
        ] {
            assert!(json.get(name).is_some(), "{name} is missing");
        }
        assert!(json["ready_ms"].is_null());
    }
}
