//! `holdfast bench`: the arguments of the load generator, and its report.

use std::path::PathBuf;

use clap::{Args, ValueEnum};
use holdfast_bench::calls::Part;
use holdfast_bench::{BenchOptions, Step};

use super::{CliError, Output};

/// What to measure.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Scenario {
    /// Estimate how many users this machine supports, and what limits it (takes two minutes)
    People,
    /// Durable sends: pairs of clients, each send waits for its acknowledgement
    Send,
    /// Message delivery from a few senders to channels full of online members
    Fanout,
    /// Server memory per idle connection
    Idle,
    /// Repeated reads of the latest 50 messages of a long channel
    History,
    /// Time from kill -9 to ready with many messages stored
    Restart,
    /// Failover time when the active node of a pair, or the leader of a cluster, fails under load
    Failover,
    /// A full backup under load, verified and restored: its speed and its effect on senders
    Backup,
    /// Search under write load: query latency and indexing delay
    Search,
    /// The effect on another member when one account or an anonymous client sends the most expensive requests
    Abuse,
    /// An import of many people under load: its duration and its effect on senders
    Import,
    /// The staff directory of a large organisation: how long it takes to open and to search
    Directory,
    /// A cluster grows from three nodes to five under load: what clients notice, the files that move, and the lag of replicas
    Grow,
    /// A company's day with the web client's requests: start, work, an announcement and a failover; the cost per person at two sizes
    Company,
    /// Sends and fan-out beside NATS and mosquitto (Debian packages nats-server and mosquitto), as ratios
    Peers,
    /// Several sites: the highest sustained send rate, the lag on a long line, memory, catching up and a first fill
    Sites,
    /// Assistants with a scripted model: finding sources, the first token, stopping, and sends while the model hangs
    Assistants,
    /// A server with years of history, at two sizes: requests, idling, starts, sends, a snapshot, a restore and the fill of a standby
    Years,
    /// An import of Mattermost history and an export, under load and at two sizes: their duration, memory and effect on senders
    Transfer,
    /// Expire and scrub a history while others write
    Retention,
    /// Calls: joining, failover, a slow downlink, and many calls at once beside Janus (Debian package janus)
    Calls,
}

/// What is done to the active node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Fault {
    /// kill -9; restarted after the failover
    Kill,
    /// SIGSTOP for 8 s
    Pause,
    /// Network partition from the other members for 8 s
    Partition,
    /// Full disk for 8 s (uses a RAM disk; needs root)
    DiskFull,
    /// A planned switchover; in a cluster, a leadership transfer
    Switchover,
}

/// A system that a cluster benchmark measures.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum System {
    /// This program
    Holdfast,
    /// etcd with three members (Debian package etcd-server)
    Etcd,
    /// NATS JetStream with three replicas (Debian package nats-server)
    Jetstream,
}

/// Yes or no.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Choice {
    /// Yes
    Yes,
    /// No
    No,
}

/// `holdfast bench`
#[derive(Clone, Debug, PartialEq, Args)]
#[command(after_help = "\
Without --url, starts a temporary server on loopback in a scratch directory,
with TLS unless --no-tls is given. The load generator runs on the same machine,
so it competes with the server for CPU.

Examples:
  holdfast bench people
  holdfast bench company --people 10000 --pair yes
  holdfast bench peers                          beside NATS and mosquitto
  holdfast bench send --clients 200 --seconds 20
  holdfast bench send --rate 5000 --no-tls      open loop, at a fixed load
  holdfast bench fanout --clients 1000 --no-tls --json
  holdfast bench idle --connections 10000
  holdfast bench history --messages 1000000
  holdfast bench restart --messages 10000000
  holdfast bench send --pair yes                against a pair with a witness
  holdfast bench failover --rounds 100 --json
  holdfast bench failover --fault partition --witness no
  holdfast bench send --cluster 3               beside etcd and JetStream
  holdfast bench send --baseline ./holdfast-old
  holdfast bench failover --cluster 3 --systems holdfast,etcd
  holdfast bench grow --messages 2000000 --file-bytes 2000000000
  holdfast bench backup --messages 10000000 --file-bytes 10000000000
  holdfast bench search --messages 10000000
  holdfast bench years --messages 10000000 --keep ./aged
  holdfast bench calls --parts load,janus       beside Janus
  holdfast bench abuse --seconds 5
  holdfast bench import --seconds 60
  holdfast bench transfer --messages 1000000
  holdfast bench send --url https://10.0.0.5:8443 --token hf_...")]
pub struct BenchArgs {
    /// What to measure
    #[arg(value_enum)]
    pub scenario: Scenario,
    /// Seconds to measure, after a warm-up [default: 10; company, and idling in years: 60; peers, sites, assistants, and send with --cluster or --baseline: 5]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..=3600))]
    pub seconds: Option<u64>,
    /// Clients: senders (send and assistants, default 200; failover, backup, import and grow, 100; transfer and retention, 20), members online (fanout, 1000), readers (history, 16), searchers (search, 20), abusive connections (abuse, 16), participants of each call (calls, 10)
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=100_000))]
    pub clients: Option<u32>,
    /// Size of each message body in bytes [default: 200; restart, backup, search and grow: 150]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=65_536))]
    pub body_bytes: Option<u32>,
    /// Open loop: total sends (send, failover, backup, search, import, grow, transfer, retention, calls), deliveries (fanout) or pages (abuse) per second [default: as fast as responses arrive; backup, search, import and grow: 2000; abuse, transfer, retention and calls: 200; failover --cluster: 1000]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=10_000_000))]
    pub rate: Option<u32>,
    /// A running server to benchmark [default: start one]
    #[arg(long, value_name = "URL")]
    pub url: Option<String>,
    /// An admin token for that server, used to create the test users
    #[arg(long, value_name = "TOKEN", requires = "url", env = "HOLDFAST_BENCH_TOKEN", hide_env_values = true)]
    pub token: Option<String>,
    /// Start the server with plain HTTP
    #[arg(long, conflicts_with = "url")]
    pub no_tls: bool,
    /// Messages stored before measuring [default: history, backup, grow, sites, transfer, retention and years 1000000, restart 10000000, search and assistants 100000]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..=1_000_000_000))]
    pub messages: Option<u64>,
    /// Bytes of files stored before measuring (backup, grow) [default: 1000000000]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(0..=100_000_000_000_000))]
    pub file_bytes: Option<u64>,
    /// Also measure SQLite's trigram index for comparison; needs sqlite3 (search)
    #[arg(long)]
    pub sqlite: bool,
    /// Phones subscribed to notifications during the run, the senders' first (send)
    #[arg(long, value_name = "N")]
    pub phones: Option<u16>,
    /// Connections held open (idle) [default: 10000]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1_000_000))]
    pub connections: Option<u32>,
    /// Channels of the abusive account (abuse) [default: 4900]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=5_000))]
    pub channels: Option<u16>,
    /// People to import (import, directory), who are online (company; at least 100), or who write the history (years) [default: 10000; company: 1000; years: 50]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..=250_000))]
    pub people: Option<u64>,
    /// Number of times the active node or leader fails (failover), or each case is measured (company, search, peers, sites, assistants, years, calls; send with --cluster or --baseline) [default: 10; years: 20; peers and calls: 5; sites, assistants and send: 3; company and search: 1]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..=100_000))]
    pub rounds: Option<u64>,
    /// How the active node fails (failover) [default: kill]
    #[arg(long, value_enum)]
    pub fault: Option<Fault>,
    /// Whether the pair has a witness (failover, --pair yes) [default: yes]
    #[arg(long, value_enum)]
    pub witness: Option<Choice>,
    /// Start a pair instead of a single server (send, company) [default: no]
    #[arg(long, value_enum, conflicts_with = "url")]
    pub pair: Option<Choice>,
    /// Compare a cluster of 3 or 5 nodes with a single server, etcd and NATS JetStream (send, failover), or run on one (company)
    #[arg(long, value_name = "N")]
    pub cluster: Option<usize>,
    /// The systems to measure with --cluster, separated by commas [default: all]
    #[arg(long, value_enum, value_name = "LIST", value_delimiter = ',')]
    pub systems: Vec<System>,
    /// Measure these brokers against the direct link, and the cost of the change feed (sites; Debian packages redis-server, nats-server)
    #[arg(long, value_delimiter = ',', value_parser = ["redis", "nats"])]
    pub carrier: Vec<String>,
    /// Compare a single server and a pair with those of an older holdfast binary (send; company: a failover; sites: a single server; years: a restore)
    #[arg(long, value_name = "PROGRAM")]
    pub baseline: Option<PathBuf>,
    /// Keep the aged data directories in this folder, and use those that are already there (years)
    #[arg(long, value_name = "FOLDER")]
    pub keep: Option<PathBuf>,
    /// The steps to run, separated by commas (years) [default: all]
    #[arg(long, value_name = "LIST", value_delimiter = ',', value_parser = Step::ALL.map(|(name, _)| name))]
    pub steps: Vec<String>,
    /// The parts to run, separated by commas (calls) [default: all]
    #[arg(long, value_name = "LIST", value_delimiter = ',', value_parser = Part::ALL.map(|(name, _)| name))]
    pub parts: Vec<String>,
    /// Simultaneous calls under load (calls) [default: 20]
    #[arg(long, value_name = "N")]
    pub calls: Option<usize>,
    /// Print one JSON object instead of text
    #[arg(long)]
    pub json: bool,
}

impl Scenario {
    const fn measured(self) -> holdfast_bench::Scenario {
        match self {
            // It makes four of the others.
            Self::People | Self::Send => holdfast_bench::Scenario::Send,
            Self::Fanout => holdfast_bench::Scenario::Fanout,
            Self::Idle => holdfast_bench::Scenario::Idle,
            Self::History => holdfast_bench::Scenario::History,
            Self::Restart => holdfast_bench::Scenario::Restart,
            Self::Failover => holdfast_bench::Scenario::Failover,
            Self::Backup => holdfast_bench::Scenario::Backup,
            Self::Search => holdfast_bench::Scenario::Search,
            Self::Abuse => holdfast_bench::Scenario::Abuse,
            Self::Import => holdfast_bench::Scenario::Import,
            Self::Directory => holdfast_bench::Scenario::Directory,
            Self::Grow => holdfast_bench::Scenario::Grow,
            Self::Company => holdfast_bench::Scenario::Company,
            Self::Peers => holdfast_bench::Scenario::Peers,
            Self::Sites => holdfast_bench::Scenario::Sites,
            Self::Assistants => holdfast_bench::Scenario::Assistants,
            Self::Years => holdfast_bench::Scenario::Years,
            Self::Transfer => holdfast_bench::Scenario::Transfer,
            Self::Retention => holdfast_bench::Scenario::Retention,
            Self::Calls => holdfast_bench::Scenario::Calls,
        }
    }
}

impl Fault {
    const fn done(self) -> holdfast_bench::Fault {
        match self {
            Self::Kill => holdfast_bench::Fault::Kill,
            Self::Pause => holdfast_bench::Fault::Pause,
            Self::Partition => holdfast_bench::Fault::Partition,
            Self::DiskFull => holdfast_bench::Fault::DiskFull,
            Self::Switchover => holdfast_bench::Fault::Switchover,
        }
    }
}

impl System {
    const fn measured(self) -> holdfast_bench::System {
        match self {
            Self::Holdfast => holdfast_bench::System::Holdfast,
            Self::Etcd => holdfast_bench::System::Etcd,
            Self::Jetstream => holdfast_bench::System::JetStream,
        }
    }
}

/// The values whose names were given.
fn select<T: Copy>(all: &[(&str, T)], names: &[String]) -> Vec<T> {
    all.iter().filter(|(name, _)| names.iter().any(|given| given == name)).map(|(_, value)| *value).collect()
}

/// Runs it. Exit code 1 when an acknowledged message is missing or came twice, or something failed.
pub fn run(args: &BenchArgs, output: &Output) -> Result<(), CliError> {
    let options = BenchOptions {
        seconds: args.seconds,
        clients: args.clients.map(|count| count as usize),
        body_bytes: args.body_bytes.map(|bytes| bytes as usize),
        rate: args.rate.map(u64::from),
        url: args.url.clone(),
        token: args.token.clone(),
        no_tls: args.no_tls,
        messages: args.messages,
        file_bytes: args.file_bytes,
        sqlite: args.sqlite,
        phones: args.phones.map(usize::from),
        connections: args.connections.map(|count| count as usize),
        channels: args.channels.map(usize::from),
        people: args.people,
        rounds: args.rounds,
        fault: args.fault.map_or(holdfast_bench::Fault::Kill, Fault::done),
        witness: args.witness != Some(Choice::No),
        pair: args.pair == Some(Choice::Yes),
        cluster: args.cluster,
        systems: args.systems.iter().map(|system| system.measured()).collect(),
        carriers: holdfast_bench::Carrier::ALL
            .into_iter()
            .filter(|one| args.carrier.iter().any(|name| name == one.name()))
            .collect(),
        // A bare file name would be looked up in PATH.
        baseline: args.baseline.as_ref().map(std::path::absolute).transpose().map_err(CliError::failed)?,
        keep: args.keep.clone(),
        steps: select(&Step::ALL, &args.steps),
        parts: select(&Part::ALL, &args.parts),
        calls: args.calls,
        ..BenchOptions::new(args.scenario.measured())
    };
    if args.scenario == Scenario::People {
        let report = holdfast_bench::people::run(&options).map_err(CliError::failed)?;
        return output.show(&serde_json::to_value(&report).unwrap_or_default(), &report.to_string());
    }
    let report = holdfast_bench::run(options).map_err(CliError::failed)?;
    output.show(&report.to_json(), &report.to_string())?;
    if report.passed() { Ok(()) } else { Err(CliError::Reported) }
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;

    #[derive(Parser)]
    struct Alone {
        #[command(flatten)]
        bench: BenchArgs,
    }

    fn parse(line: &str) -> Result<BenchArgs, clap::Error> {
        Alone::try_parse_from(line.split(' ')).map(|alone| alone.bench)
    }

    #[test]
    fn defaults_are_as_documented() {
        let expected = BenchArgs {
            scenario: Scenario::Send,
            seconds: None,
            clients: None,
            body_bytes: None,
            rate: None,
            url: None,
            token: None,
            no_tls: false,
            messages: None,
            file_bytes: None,
            sqlite: false,
            phones: None,
            connections: None,
            channels: None,
            people: None,
            rounds: None,
            fault: None,
            witness: None,
            pair: None,
            cluster: None,
            systems: Vec::new(),
            carrier: Vec::new(),
            baseline: None,
            keep: None,
            steps: Vec::new(),
            parts: Vec::new(),
            calls: None,
            json: false,
        };
        assert_eq!(parse("bench send").unwrap(), expected);
    }

    #[test]
    fn the_global_json_flag_is_the_same_flag() {
        #[derive(Parser)]
        struct Whole {
            #[command(flatten)]
            global: super::super::Global,
            #[command(subcommand)]
            command: Command,
        }
        #[derive(clap::Subcommand)]
        enum Command {
            Bench(BenchArgs),
        }
        for (line, expected) in [("x bench send --json", true), ("x --json bench send", true), ("x bench send", false)]
        {
            let whole = Whole::try_parse_from(line.split(' ')).unwrap();
            let Command::Bench(bench) = whole.command;
            assert_eq!((whole.global.json, bench.json), (expected, expected), "{line}");
        }
    }

    #[test]
    fn flags_are_bounded_and_fit_together() {
        let args = parse("bench idle --connections 5000 --rate 100 --json --url https://x --token hf_x").unwrap();
        assert_eq!((args.connections, args.rate, args.json), (Some(5000), Some(100), true));
        let args = parse("bench failover --rounds 3 --fault disk-full --witness no --clients 10").unwrap();
        assert_eq!((args.rounds, args.fault, args.witness), (Some(3), Some(Fault::DiskFull), Some(Choice::No)));
        let args = parse("bench send --cluster 5 --systems holdfast,jetstream").unwrap();
        assert_eq!((args.cluster, args.systems), (Some(5), vec![System::Holdfast, System::Jetstream]));
        let args = parse("bench backup --messages 10000000 --file-bytes 0 --rate 500").unwrap();
        assert_eq!((args.scenario.measured(), args.file_bytes), (holdfast_bench::Scenario::Backup, Some(0)));
        for (name, fault) in [
            ("kill", holdfast_bench::Fault::Kill),
            ("pause", holdfast_bench::Fault::Pause),
            ("partition", holdfast_bench::Fault::Partition),
            ("disk-full", holdfast_bench::Fault::DiskFull),
            ("switchover", holdfast_bench::Fault::Switchover),
        ] {
            let args = parse(&format!("bench failover --fault {name}")).unwrap();
            assert_eq!((args.fault.unwrap().done(), fault.name()), (fault, name));
        }
        for line in [
            "bench failover --rounds 0",
            "bench failover --fault flood",
            "bench failover --witness maybe",
            "bench",
            "bench juggle",
            "bench send --seconds 0",
            "bench send --clients -1",
            "bench send --token hf_x",
            "bench send --url https://x --no-tls",
        ] {
            assert_eq!(parse(line).unwrap_err().exit_code(), 2, "{line}");
        }
    }
}
