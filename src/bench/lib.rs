//! The load generator behind `holdfast bench`: real clients over real connections, against a server of one's own.
//!
//! It measures, and it checks: every acknowledged message must be stored and delivered exactly once, or the run fails.
//! Everything but the load of `abuse` runs on one thread, as it shares the machine with the server it measures.
//!
//! Must never use anything but the public API, and never report a number that it did not measure.

pub(crate) mod abuse;
pub(crate) mod archive;
pub(crate) mod assistants;
pub(crate) mod audit;
pub mod calls;
pub(crate) mod check;
pub mod client;
mod client_tls;
pub(crate) mod cluster;
pub(crate) mod company;
pub(crate) mod comparison;
pub(crate) mod crew;
pub mod error;
pub(crate) mod finding;
pub(crate) mod follow;
pub mod forward;
pub(crate) mod gaps;
pub(crate) mod growth;
pub mod limits;
pub mod machine;
pub(crate) mod meter;
pub(crate) mod nodes;
pub(crate) mod pace;
pub mod pair;
pub(crate) mod peers;
pub mod people;
pub(crate) mod process;
pub(crate) mod progress;
pub(crate) mod reference;
pub(crate) mod report;
pub(crate) mod retention;
pub(crate) mod scan;
mod scenarios;
pub(crate) mod server;
pub(crate) mod sites;
pub(crate) mod small_disk;
pub mod socket;
pub mod sqlite;
pub(crate) mod station;
pub(crate) mod stats;
pub mod text;
pub(crate) mod transfer;
pub(crate) mod verify;
pub(crate) mod years;

use std::fmt;
use std::path::PathBuf;
use std::str::FromStr;

use serde_json::json;

pub use error::BenchError;
pub use report::BenchReport;
pub use sites::Carrier;
pub use years::Step;

use crate::limits::{
    BENCH_BODY_BYTES_MAX, BENCH_CALL_PARTICIPANTS_MAX, BENCH_CALLS_MAX, BENCH_COMPANY_PEOPLE_MIN,
    BENCH_COMPANY_SECONDS, BENCH_COMPARISON_SECONDS, BENCH_GROW_NODES_BEFORE, BENCH_IMPORT_PEOPLE, BENCH_SECONDS,
    BENCH_YEARS_IDLE_SECONDS, BENCH_YEARS_PEOPLE_MAX, BENCH_YEARS_PEOPLE_MIN,
};

/// What is measured.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scenario {
    /// Pairs of people write to each other.
    Send,
    /// A few write to many.
    Fanout,
    /// Many are connected and nothing happens.
    Idle,
    /// The latest messages of a long channel are asked for.
    History,
    /// The server is killed with much stored and started again.
    Restart,
    /// The active node of a pair fails under load, again and again.
    Failover,
    /// A full backup is made under load, checked, and restored.
    Backup,
    /// People search while others write.
    Search,
    /// A member reads while one account or a stranger sends the most expensive requests.
    Abuse,
    /// Many people are imported while others write.
    Import,
    /// The staff directory of a large organisation is opened and searched.
    Directory,
    /// A cluster grows from three nodes to five under load, and replicas follow one.
    Grow,
    /// A company's day with the requests of the web client, at two sizes.
    Company,
    /// Sends and fan-out beside NATS and mosquitto.
    Peers,
    /// Several sites: local sends, catching up, lag.
    Sites,
    /// Assistants with a scripted model: sources, the first token, stopping, and sends while the model hangs.
    Assistants,
    /// A server with years of history, at two sizes: requests, starts, restores and idling.
    Years,
    /// History is imported and exported while others write, at two sizes.
    Transfer,
    /// History expires and is scrubbed while others write.
    Retention,
    /// Calls: joining, failover, many at once beside Janus, and a slow downlink.
    Calls,
}

/// What is done to the active node of a pair.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Fault {
    /// It is killed (SIGKILL) and started again later.
    #[default]
    Kill,
    /// It is stopped (SIGSTOP) for some seconds and wakes up where it was.
    Pause,
    /// Nothing passes between it and the other members for some seconds.
    Partition,
    /// Its disk fills up and is freed again.
    DiskFull,
    /// Its operator hands over to the other node.
    Switchover,
}

impl Fault {
    /// Its name on the command line.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Kill => "kill",
            Self::Pause => "pause",
            Self::Partition => "partition",
            Self::DiskFull => "disk-full",
            Self::Switchover => "switchover",
        }
    }
}

/// A system that a cluster benchmark measures.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "lowercase")]
pub enum System {
    /// This program.
    Holdfast,
    /// etcd, with three members.
    Etcd,
    /// NATS JetStream, with three replicas.
    JetStream,
}

impl Scenario {
    /// All, in the order of the documentation.
    pub const ALL: [Self; 20] = [
        Self::Send,
        Self::Fanout,
        Self::Idle,
        Self::History,
        Self::Restart,
        Self::Failover,
        Self::Backup,
        Self::Search,
        Self::Abuse,
        Self::Import,
        Self::Directory,
        Self::Grow,
        Self::Company,
        Self::Peers,
        Self::Sites,
        Self::Assistants,
        Self::Years,
        Self::Transfer,
        Self::Retention,
        Self::Calls,
    ];

    /// Its name on the command line.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Send => "send",
            Self::Fanout => "fanout",
            Self::Idle => "idle",
            Self::History => "history",
            Self::Restart => "restart",
            Self::Failover => "failover",
            Self::Backup => "backup",
            Self::Search => "search",
            Self::Abuse => "abuse",
            Self::Import => "import",
            Self::Directory => "directory",
            Self::Grow => "grow",
            Self::Company => "company",
            Self::Peers => "peers",
            Self::Sites => "sites",
            Self::Assistants => "assistants",
            Self::Years => "years",
            Self::Transfer => "transfer",
            Self::Retention => "retention",
            Self::Calls => "calls",
        }
    }
}

impl fmt::Display for Scenario {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.name())
    }
}

impl FromStr for Scenario {
    type Err = BenchError;
    fn from_str(text: &str) -> Result<Self, BenchError> {
        Self::ALL.into_iter().find(|scenario| scenario.name() == text).ok_or_else(|| {
            BenchError::options(format!("no scenario {text}; there are {}", Self::ALL.map(Self::name).join(", ")))
        })
    }
}

/// What to measure and how. `None` is the scenario's own default (`limits.rs`).
#[derive(Clone, Debug)]
pub struct BenchOptions {
    /// What is measured.
    pub scenario: Scenario,
    /// How long it is measured.
    pub seconds: Option<u64>,
    /// People or connections that do something.
    pub clients: Option<usize>,
    /// Length of a message's text.
    pub body_bytes: Option<usize>,
    /// Open loop: sends (`send`) or deliveries (`fanout`) per second; otherwise as fast as answers come.
    pub rate: Option<u64>,
    /// A server that runs already; otherwise one is started on a scratch directory.
    pub url: Option<String>,
    /// An administrator's token for it.
    pub token: Option<String>,
    /// The authority whose certificates are believed; otherwise any certificate is, so use it with your own server only.
    pub ca_file: Option<PathBuf>,
    /// Start the server without TLS.
    pub no_tls: bool,
    /// Messages stored beforehand (`history`, `restart`, `backup`, `search`, `grow`, `assistants`).
    pub messages: Option<u64>,
    /// Bytes of files stored beforehand (`backup`, `grow`).
    pub file_bytes: Option<u64>,
    /// SQLite is measured afterwards (`search`).
    pub sqlite: bool,
    /// Phones that listen meanwhile (`send`).
    pub phones: Option<usize>,
    /// Connections (`idle`; `fanout` when `clients` is not given).
    pub connections: Option<usize>,
    /// Channels of the abusive account (`abuse`).
    pub channels: Option<usize>,
    /// People to import (`import`, `directory`), or who are online (`company`).
    pub people: Option<u64>,
    /// Times that the active or the leader fails (`failover`), or that each case is measured (`company`, `search` and comparisons).
    pub rounds: Option<u64>,
    /// How it fails (`failover`).
    pub fault: Fault,
    /// The pair that is started has a witness.
    pub witness: bool,
    /// Start a pair instead of a server (`send`, `company`); `failover` always does.
    pub pair: bool,
    /// Compare a cluster of 3 or 5 nodes with a single server, etcd and JetStream (`send`, `failover`), or start one (`company`).
    pub cluster: Option<usize>,
    /// The systems of that comparison; empty: all.
    pub systems: Vec<System>,
    /// The brokers to measure in place of the direct link (`sites`).
    pub carriers: Vec<Carrier>,
    /// An older program to compare a single server and a pair with (`send`), or a restore (`years`).
    pub baseline: Option<PathBuf>,
    /// The folder in which aged data directories are kept for further runs (`years`).
    pub keep: Option<PathBuf>,
    /// The steps to run (`years`); empty: all.
    pub steps: Vec<Step>,
    /// The parts to run (`calls`); empty: all.
    pub parts: Vec<calls::Part>,
    /// Simultaneous calls, each of `clients` participants (`calls`).
    pub calls: Option<usize>,
    /// The program to start; otherwise this one.
    pub program: Option<PathBuf>,
}

impl BenchOptions {
    /// The scenario with its defaults, on a server that is started for it.
    #[must_use]
    pub const fn new(scenario: Scenario) -> Self {
        Self {
            scenario,
            seconds: None,
            clients: None,
            body_bytes: None,
            rate: None,
            url: None,
            token: None,
            ca_file: None,
            no_tls: false,
            messages: None,
            file_bytes: None,
            sqlite: false,
            phones: None,
            connections: None,
            channels: None,
            people: None,
            rounds: None,
            fault: Fault::Kill,
            witness: true,
            pair: false,
            cluster: None,
            systems: Vec::new(),
            carriers: Vec::new(),
            baseline: None,
            keep: None,
            steps: Vec::new(),
            parts: Vec::new(),
            calls: None,
            program: None,
        }
    }

    fn check(&self) -> Result<(), BenchError> {
        let wrong = |detail: &str| Err(BenchError::options(detail));
        if self.seconds == Some(0) || self.rate == Some(0) || self.messages == Some(0) {
            return wrong("--seconds, --rate and --messages must be at least 1");
        }
        if self.clients.is_some_and(|count| count < 2 && self.scenario != Scenario::History) || self.clients == Some(0)
        {
            return wrong("--clients must be at least 2");
        }
        if self.connections == Some(0) {
            return wrong("--connections must be at least 1");
        }
        // A time of 16 digits and a space must fit where one is carried.
        if self.body_bytes.is_some_and(|bytes| !(17..=BENCH_BODY_BYTES_MAX).contains(&bytes)) {
            return Err(BenchError::options(format!("--body-bytes must be from 17 to {BENCH_BODY_BYTES_MAX}")));
        }
        let paced = [
            Scenario::Send,
            Scenario::Fanout,
            Scenario::Failover,
            Scenario::Backup,
            Scenario::Search,
            Scenario::Abuse,
            Scenario::Import,
            Scenario::Grow,
            Scenario::Transfer,
            Scenario::Retention,
            Scenario::Calls,
        ];
        if self.rate.is_some() && !paced.contains(&self.scenario) {
            return wrong(
                "--rate is for the scenarios send, fanout, failover, backup, search, abuse, import, grow, transfer, retention and calls",
            );
        }
        if self.channels.is_some_and(|count| count == 0 || self.scenario != Scenario::Abuse) {
            return wrong("--channels is for the scenario abuse, and must be at least 1");
        }
        if self.scenario == Scenario::Abuse && self.url.is_some() {
            return wrong("abuse floods the server, so it only works on one that it starts itself: leave out --url");
        }
        if self.phones.is_some() && self.scenario != Scenario::Send {
            return wrong("--phones is for the scenario send");
        }
        if self.sqlite && self.scenario != Scenario::Search {
            return wrong("--sqlite is for the scenario search");
        }
        if self.file_bytes.is_some() && !matches!(self.scenario, Scenario::Backup | Scenario::Grow) {
            return wrong("--file-bytes is for the scenarios backup and grow");
        }
        self.check_own_server()?;
        self.check_comparison()?;
        self.check_pair()?;
        self.check_import()?;
        self.check_years()?;
        self.check_calls()?;
        if self.url.is_some() && self.no_tls {
            return wrong("--no-tls is for the server that is started; with --url the URL says it");
        }
        if self.url.is_some() != self.token.is_some() {
            return wrong("--url and --token (an administrator's token) belong together");
        }
        Ok(())
    }

    fn check_own_server(&self) -> Result<(), BenchError> {
        let why = match self.scenario {
            Scenario::Backup | Scenario::Search => "stops the server, so it only works on one",
            Scenario::Restart | Scenario::Company | Scenario::Years | Scenario::Calls => {
                "kills the server, so it only works on one"
            }
            Scenario::Failover => "breaks the nodes of a pair",
            Scenario::Grow => "adds nodes to a cluster",
            Scenario::Transfer | Scenario::Retention => "fills a server with history, so it only works on one",
            Scenario::Peers | Scenario::Sites | Scenario::Assistants => {
                "compares a fresh server in every round, so it only works on one"
            }
            _ => return Ok(()),
        };
        let detail = format!("{} {why} that it starts itself: leave out --url", self.scenario);
        if self.url.is_some() { Err(BenchError::options(detail)) } else { Ok(()) }
    }

    fn check_import(&self) -> Result<(), BenchError> {
        match self.scenario {
            Scenario::Import | Scenario::Directory if self.url.is_some() => Err(BenchError::options(format!(
                "{} creates thousands of accounts, so it only works on a server that it starts itself: leave out --url",
                self.scenario.name()
            ))),
            Scenario::Import | Scenario::Directory if self.people > Some(BENCH_IMPORT_PEOPLE) => {
                Err(BenchError::options(format!("one import takes at most {BENCH_IMPORT_PEOPLE} --people")))
            }
            Scenario::Company if self.people.is_some_and(|people| people < BENCH_COMPANY_PEOPLE_MIN) => {
                Err(BenchError::options(format!("company needs at least {BENCH_COMPANY_PEOPLE_MIN} --people")))
            }
            Scenario::Company if self.clients.is_some() => {
                Err(BenchError::options("company takes --people, not --clients"))
            }
            Scenario::Import | Scenario::Directory | Scenario::Company | Scenario::Years => Ok(()),
            _ if self.people.is_some() => {
                Err(BenchError::options("--people is for the scenarios import, directory, company and years"))
            }
            _ => Ok(()),
        }
    }

    fn check_years(&self) -> Result<(), BenchError> {
        let wrong = |detail: &str| Err(BenchError::options(detail));
        if self.scenario != Scenario::Years {
            let is_unused = self.keep.is_none() && self.steps.is_empty();
            return if is_unused { Ok(()) } else { wrong("--keep and --steps are for the scenario years") };
        }
        if self.people.is_some_and(|people| !(BENCH_YEARS_PEOPLE_MIN..=BENCH_YEARS_PEOPLE_MAX).contains(&people)) {
            return wrong(&format!("years needs {BENCH_YEARS_PEOPLE_MIN} to {BENCH_YEARS_PEOPLE_MAX} --people"));
        }
        if self.clients.is_some() || self.body_bytes.is_some() {
            return wrong("years has a fixed mix: leave out --clients and --body-bytes");
        }
        if self.baseline.is_some() && !self.has_step(Step::Restore) {
            return wrong("--baseline compares restores: add restore to --steps");
        }
        Ok(())
    }

    fn check_calls(&self) -> Result<(), BenchError> {
        if self.scenario != Scenario::Calls {
            let is_unused = self.calls.is_none() && self.parts.is_empty();
            return if is_unused {
                Ok(())
            } else {
                Err(BenchError::options("--calls and --parts are for the scenario calls"))
            };
        }
        if self.calls.is_some_and(|calls| !(1..=BENCH_CALLS_MAX).contains(&calls))
            || self.clients > Some(BENCH_CALL_PARTICIPANTS_MAX)
        {
            return Err(BenchError::options(format!(
                "calls takes 1 to {BENCH_CALLS_MAX} --calls of at most {BENCH_CALL_PARTICIPANTS_MAX} --clients"
            )));
        }
        Ok(())
    }

    fn has_step(&self, step: Step) -> bool {
        self.steps.is_empty() || self.steps.contains(&step)
    }

    fn check_pair(&self) -> Result<(), BenchError> {
        let wrong = |detail: &str| Err(BenchError::options(detail));
        let failover = self.scenario == Scenario::Failover;
        let has_rounds = self.is_comparison()
            || matches!(self.scenario, Scenario::Company | Scenario::Search | Scenario::Years | Scenario::Calls);
        if !failover && (self.rounds.is_some() && !has_rounds || self.fault != Fault::Kill) {
            return wrong(
                "--rounds and --fault are for the scenario failover; --rounds also for company, search, years, peers, sites, assistants and calls, and for send with --cluster or --baseline",
            );
        }
        if self.rounds == Some(0) {
            return wrong("--rounds must be at least 1");
        }
        if self.pair && !matches!(self.scenario, Scenario::Send | Scenario::Company) {
            return wrong("--pair is for the scenarios send and company; failover always starts a pair");
        }
        if self.pair && self.url.is_some() {
            return wrong("--pair starts a pair of its own: leave out --url");
        }
        if !self.witness && !self.needs_pair() {
            return wrong("--witness is for a pair: failover, or send or company with --pair yes");
        }
        Ok(())
    }

    fn check_comparison(&self) -> Result<(), BenchError> {
        let wrong = |detail: &str| Err(BenchError::options(detail));
        if !self.systems.is_empty() && (self.cluster.is_none() || !self.is_comparison()) {
            return wrong("--systems needs --cluster, with the scenario send or failover");
        }
        if !self.carriers.is_empty() && self.scenario != Scenario::Sites {
            return wrong("--carrier is for the scenario sites");
        }
        if self.cluster.is_none() && self.baseline.is_none() {
            return Ok(());
        }
        if self.cluster.is_some_and(|nodes| nodes != 3 && nodes != 5) {
            return wrong("--cluster must be 3 or 5");
        }
        if let Some(baseline) = &self.baseline {
            if !matches!(self.scenario, Scenario::Send | Scenario::Company | Scenario::Sites | Scenario::Years) {
                return wrong("--baseline is for the scenario send, and for company, sites and years");
            }
            if !baseline.is_file() {
                return wrong(&format!("--baseline {}: no such file", baseline.display()));
            }
        }
        if self.cluster.is_some() && !matches!(self.scenario, Scenario::Send | Scenario::Failover | Scenario::Company) {
            return wrong("--cluster is for the scenarios company, send and failover");
        }
        let takes_pair = self.scenario == Scenario::Company && self.cluster.is_none();
        if self.url.is_some() || !takes_pair && (self.pair || !self.witness) || self.phones.is_some() {
            return wrong("--cluster and --baseline cannot be combined with --url, --pair, --witness or --phones");
        }
        match self.fault {
            Fault::Kill => Ok(()),
            Fault::Switchover if self.measures(System::Holdfast) => Ok(()),
            Fault::Switchover => wrong("--fault switchover measures only Holdfast: add it to --systems"),
            _ => wrong("with --cluster, --fault is kill or switchover"),
        }
    }

    /// Whether several cases are measured in turn.
    const fn is_comparison(&self) -> bool {
        match self.scenario {
            Scenario::Peers | Scenario::Sites | Scenario::Assistants => true,
            Scenario::Company | Scenario::Years | Scenario::Calls => false,
            _ => self.cluster.is_some() || self.baseline.is_some(),
        }
    }

    /// Whether a cluster of `system` is measured.
    fn measures(&self, system: System) -> bool {
        self.cluster.is_some() && (self.systems.is_empty() || self.systems.contains(&system))
    }

    /// The nodes of the cluster that is started for it, if one is.
    fn cluster_nodes(&self) -> Option<usize> {
        self.cluster.or((self.scenario == Scenario::Grow).then_some(BENCH_GROW_NODES_BEFORE))
    }

    /// A pair is started for it.
    #[must_use]
    pub fn needs_pair(&self) -> bool {
        self.pair || self.scenario == Scenario::Failover && self.cluster.is_none()
    }

    /// The program to start.
    fn program(&self) -> Result<PathBuf, BenchError> {
        match &self.program {
            Some(program) => Ok(program.clone()),
            None => std::env::current_exe().map_err(|error| BenchError::io("find this program's file", &error)),
        }
    }

    fn seconds(&self) -> u64 {
        self.seconds.unwrap_or(match self.scenario {
            Scenario::Company => BENCH_COMPANY_SECONDS,
            Scenario::Years => BENCH_YEARS_IDLE_SECONDS,
            _ if self.is_comparison() => BENCH_COMPARISON_SECONDS,
            _ => BENCH_SECONDS,
        })
    }

    /// The options as the report shows them: without the token.
    fn to_json(&self) -> serde_json::Value {
        json!({
            "scenario": self.scenario.name(), "seconds": self.seconds(), "clients": self.clients,
            "body_bytes": self.body_bytes, "rate": self.rate, "url": self.url, "no_tls": self.no_tls,
            "messages": self.messages, "file_bytes": self.file_bytes, "connections": self.connections, "pair": self.needs_pair(),
            "channels": self.channels, "people": self.people, "rounds": self.rounds, "fault": self.fault.name(), "witness": self.needs_pair() && self.witness,
            "parts": self.parts, "calls": self.calls, "steps": self.steps, "keep": self.keep.as_ref().map(|path| path.to_string_lossy()),
            "cluster": self.cluster, "systems": self.systems, "carriers": self.carriers, "baseline": self.baseline.as_ref().map(|path| path.to_string_lossy()),
        })
    }
}

/// Measures. Blocks until it is done; may be called from anywhere, as it has a thread and a runtime of its own. Ctrl-C
/// ends it and cleans up.
///
/// # Errors
/// It could not be run. That messages were lost is not such an error: see [`BenchReport::passed`].
pub fn run(options: BenchOptions) -> Result<BenchReport, BenchError> {
    run_until(options, None)
}

/// [`run`] for tests: a plain [`Scenario::Send`] goes on until the sender of `end` is used or dropped, not for a fixed time.
///
/// # Errors
/// It could not be run.
#[doc(hidden)]
pub fn run_until(
    options: BenchOptions,
    end: Option<tokio::sync::oneshot::Receiver<()>>,
) -> Result<BenchReport, BenchError> {
    options.check()?;
    let thread = std::thread::Builder::new().name("bench".to_owned()).spawn(move || {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
        let runtime = runtime.map_err(|error| BenchError::io("start the runtime", &error))?;
        let local = tokio::task::LocalSet::new();
        local.block_on(&runtime, async {
            tokio::select! {
                report = scenarios::run(&options, end) => report,
                () = interrupted() => Err(BenchError::Interrupted),
            }
        })
    });
    let thread = thread.map_err(|error| BenchError::io("start a thread", &error))?;
    thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
}

/// Waits for Ctrl-C or SIGTERM: whatever was started is ended then.
async fn interrupted() {
    use tokio::signal::unix::{SignalKind, signal};
    let terminated = async {
        match signal(SignalKind::terminate()) {
            Ok(mut signal) => drop(signal.recv().await),
            Err(_) => std::future::pending().await,
        }
    };
    tokio::select! {
        _ = tokio::signal::ctrl_c() => {}
        () = terminated => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn scenarios_have_names_that_lead_back() {
        for scenario in Scenario::ALL {
            assert_eq!(scenario.to_string().parse::<Scenario>().unwrap(), scenario);
        }
        assert_eq!("soak".parse::<Scenario>().unwrap_err().code(), "bench_options");
    }

    #[test]
    fn what_makes_no_sense_is_refused_before_anything_starts() {
        let refused = |change: fn(&mut BenchOptions)| {
            let mut options = BenchOptions::new(Scenario::Restart);
            change(&mut options);
            run(options).unwrap_err().to_string()
        };
        assert!(refused(|options| options.seconds = Some(0)).contains("--seconds"));
        assert!(refused(|options| options.rate = Some(5)).contains("--rate"));
        assert!(refused(|options| options.body_bytes = Some(3)).contains("--body-bytes"));
        assert!(refused(|options| options.clients = Some(1)).contains("--clients"));
        assert!(refused(|options| options.url = Some("http://127.0.0.1:1".to_owned())).contains("restart"));
        assert!(refused(|options| options.rounds = Some(3)).contains("--rounds"));
        assert!(refused(|options| options.fault = Fault::Pause).contains("--fault"));
        assert!(refused(|options| options.pair = true).contains("--pair"));
        assert!(refused(|options| options.witness = false).contains("--witness"));
        assert!(refused(|options| options.file_bytes = Some(1)).contains("--file-bytes"));
        let of = |scenario, change: fn(&mut BenchOptions)| {
            let mut options = BenchOptions::new(scenario);
            change(&mut options);
            run(options).unwrap_err().to_string()
        };
        assert!(of(Scenario::Failover, |options| options.rounds = Some(0)).contains("--rounds"));
        assert!(of(Scenario::Company, |options| options.clients = Some(6)).contains("not --clients"));
        assert!(of(Scenario::Company, |options| options.people = Some(99)).contains("at least 100"));
        assert!(of(Scenario::Send, |options| options.steps = vec![Step::Idle]).contains("years"));
        assert!(of(Scenario::Send, |options| options.calls = Some(2)).contains("scenario calls"));
        assert!(of(Scenario::Calls, |options| options.calls = Some(0)).contains("--calls"));
        assert!(of(Scenario::Years, |options| options.people = Some(2)).contains("--people"));
        assert!(of(Scenario::Import, |options| options.people = Some(10_001)).contains("at most 10000"));
        for scenario in Scenario::ALL.into_iter().skip_while(|scenario| *scenario != Scenario::Restart) {
            assert!(of(scenario, |options| options.url = Some("http://127.0.0.1:1".to_owned())).contains("--url"));
        }
        assert!(
            refused(|options| {
                options.scenario = Scenario::Send;
                options.url = Some("http://127.0.0.1:1".to_owned());
            })
            .contains("--token")
        );
    }

    #[test]
    fn impossible_comparisons_are_refused() {
        let refused = |scenario, change: fn(&mut BenchOptions)| {
            let mut options = BenchOptions { cluster: Some(3), ..BenchOptions::new(scenario) };
            assert!(options.check().is_ok() || scenario == Scenario::Idle);
            change(&mut options);
            options.check().unwrap_err().to_string()
        };
        assert!(refused(Scenario::Send, |options| options.cluster = Some(4)).contains("3 or 5"));
        assert!(refused(Scenario::Idle, |_| ()).contains("send and failover"));
        assert!(refused(Scenario::Send, |options| options.pair = true).contains("--pair"));
        assert!(refused(Scenario::Send, |options| options.baseline = Some("/".into())).contains("no such file"));
        assert!(refused(Scenario::Failover, |options| options.baseline = Some("/bin/sh".into())).contains("send"));
        assert!(refused(Scenario::Failover, |options| options.fault = Fault::Pause).contains("kill or switchover"));
        let only_etcd =
            |options: &mut BenchOptions| (options.fault, options.systems) = (Fault::Switchover, vec![System::Etcd]);
        assert!(refused(Scenario::Failover, only_etcd).contains("only Holdfast"));
        let no_cluster = |options: &mut BenchOptions| (options.cluster, options.systems) = (None, vec![System::Etcd]);
        assert!(refused(Scenario::Send, no_cluster).contains("needs --cluster"));
    }

    #[test]
    fn the_token_is_not_in_the_report() {
        let mut options = BenchOptions::new(Scenario::Send);
        options.token = Some("hf_secret".to_owned());
        assert!(!options.to_json().to_string().contains("secret"));
    }

    #[test]
    fn a_program_that_ends_at_once_is_told_with_its_output() {
        let mut options = BenchOptions::new(Scenario::Send);
        options.program = Some("/bin/false".into());
        let error = run(options).unwrap_err();
        assert_eq!(error.code(), "bench_server", "{error}");
    }
}
