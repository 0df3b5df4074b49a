//! The reference systems that a cluster is compared with: etcd and NATS JetStream, each as three processes on loopback
//! with its default settings. `broker.rs` has those that a single server is compared with.
//!
//! Must never talk to a server that it did not start, nor leave a process or a directory behind.

pub(crate) mod broker;
mod etcd;
pub(crate) mod janus;
pub(crate) mod load;
mod mqtt;
mod nats;
pub(crate) mod pubsub;

use std::fmt::Display;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use tokio::net::TcpStream;

use crate::System;
use crate::comparison::Case;
use crate::error::BenchError;
use crate::limits::{BENCH_REFERENCE_NODES, BENCH_STATUS_MS, BENCH_TAKEOVER_SECONDS_MAX, BENCH_TRY_MS_MAX};
use crate::pair::Place;
use crate::process::{Launch, Process};
use crate::server::Scratch;

/// Which reference system.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Etcd,
    JetStream,
}

impl Kind {
    pub(crate) const ALL: [Self; 2] = [Self::Etcd, Self::JetStream];

    /// Its name in the options.
    pub(crate) const fn system(self) -> System {
        match self {
            Self::Etcd => System::Etcd,
            Self::JetStream => System::JetStream,
        }
    }

    /// Its row in the report.
    pub(crate) const fn case(self) -> Case {
        match self {
            Self::Etcd => Case::Etcd,
            Self::JetStream => Case::JetStream,
        }
    }
}

/// Where programs are looked for. Debian installs `nats-server` in `/usr/sbin`, which is not in a user's `PATH`.
pub(crate) fn search_path() -> Vec<PathBuf> {
    std::env::split_paths(&std::env::var_os("PATH").unwrap_or_default()).chain(["/usr/sbin".into()]).collect()
}

/// Looks for the program of a case. The error says how to get it.
pub(crate) fn find_program(
    case: impl Display,
    (name, package): (&str, &str),
    directories: &[PathBuf],
) -> Result<PathBuf, String> {
    let program = directories.iter().map(|directory| directory.join(name)).find(|path| path.is_file());
    program
        .ok_or_else(|| format!("{case} was not measured: {name} is not in PATH. On Debian: apt-get install {package}"))
}

/// The first line that a program prints with this flag.
async fn first_line(program: &Path, flag: &str) -> Result<String, BenchError> {
    let output = tokio::process::Command::new(program).arg(flag).kill_on_drop(true).output().await;
    let output = output.map_err(BenchError::on_path("run", program))?;
    Ok(String::from_utf8_lossy(&output.stdout).lines().next().unwrap_or_default().to_owned())
}

/// A reference system that is installed.
#[derive(Clone, Debug)]
pub(crate) struct Reference {
    /// Which one.
    pub kind: Kind,
    program: PathBuf,
}

impl Reference {
    /// Looks for its program in `directories`.
    ///
    /// # Errors
    /// It is not installed; the text says how to get it.
    pub(crate) fn find(kind: Kind, directories: &[PathBuf]) -> Result<Self, String> {
        let (name, package) = match kind {
            Kind::Etcd => ("etcd", "etcd-server"),
            Kind::JetStream => ("nats-server", "nats-server"),
        };
        find_program(kind.case(), (name, package), directories).map(|program| Self { kind, program })
    }

    /// The first line of the program's `--version`.
    ///
    /// # Errors
    /// The program cannot be run.
    pub(crate) async fn version(&self) -> Result<String, BenchError> {
        first_line(&self.program, "--version").await
    }

    /// Starts a new cluster and waits until it takes writes.
    ///
    /// # Errors
    /// A node ended, or the cluster did not form in time.
    pub(crate) async fn start(&self) -> Result<ReferenceCluster, BenchError> {
        let scratch = Scratch::new()?;
        let places = Place::free(BENCH_REFERENCE_NODES)?;
        let start = |node: usize| {
            let data = scratch.path().join(node_name(node));
            let mut args: Vec<_> = match self.kind {
                Kind::Etcd => etcd::arguments(node, &places),
                Kind::JetStream => nats::arguments(node, &places),
            }
            .into_iter()
            .map(Into::into)
            .collect();
            let log = data.with_extension("log");
            args.push(data.into_os_string());
            Process::start(Launch { program: self.program.clone(), args, env: Vec::new(), log })
        };
        let processes = (0..places.len()).map(start).collect::<Result<_, _>>()?;
        let addresses = places.iter().map(|place| place.client).collect();
        let mut cluster = ReferenceCluster { kind: self.kind, processes, addresses, _scratch: scratch };
        if self.kind == Kind::JetStream {
            cluster.retry(async |addresses| nats::create_stream(addresses[0], BENCH_REFERENCE_NODES).await).await?;
        }
        cluster.in_sync().await?;
        Ok(cluster)
    }
}

/// A running cluster of a reference system. Dropping it kills all nodes, then removes their data.
#[derive(Debug)]
pub(crate) struct ReferenceCluster {
    kind: Kind,
    /// The nodes.
    pub processes: Vec<Process>,
    addresses: Vec<SocketAddr>,
    _scratch: Scratch,
}

impl ReferenceCluster {
    /// Waits until all nodes respond and have caught up, and returns the leader. No load may be running.
    ///
    /// # Errors
    /// That did not happen in time, or a node ended.
    pub(crate) async fn in_sync(&mut self) -> Result<usize, BenchError> {
        match self.kind {
            Kind::Etcd => self.retry(etcd::leader_in_sync).await,
            Kind::JetStream => self.retry(nats::leader_in_sync).await,
        }
    }

    async fn retry<T>(
        &mut self,
        attempt: impl AsyncFn(&[SocketAddr]) -> Result<T, BenchError>,
    ) -> Result<T, BenchError> {
        let deadline = Instant::now() + Duration::from_secs(BENCH_TAKEOVER_SECONDS_MAX);
        loop {
            for (node, process) in self.processes.iter_mut().enumerate() {
                process.check_running(&node_name(node))?;
            }
            let result = in_time(attempt(&self.addresses)).await;
            if result.is_ok() || Instant::now() > deadline {
                return result;
            }
            tokio::time::sleep(Duration::from_millis(BENCH_STATUS_MS)).await;
        }
    }

    /// Opens one connection to each of `nodes`.
    ///
    /// # Errors
    /// A connection failed.
    pub(crate) async fn connect(&self, nodes: impl Iterator<Item = usize>) -> Result<Vec<Client>, BenchError> {
        let mut clients = Vec::new();
        for address in nodes.map(|node| self.addresses[node]) {
            clients.push(match self.kind {
                Kind::Etcd => Client::Etcd(etcd::Client::connect(address).await?),
                Kind::JetStream => Client::JetStream(nats::Client::connect(address).await?),
            });
        }
        Ok(clients)
    }
}

/// One connection, which carries any number of writes at once.
pub(crate) enum Client {
    Etcd(etcd::Client),
    JetStream(nats::Client),
}

impl Client {
    /// Writes `value` and returns the position that the acknowledgement names: etcd's revision, or the stream's sequence
    /// number. Only etcd stores the key.
    async fn write(&self, key: u64, value: String) -> Result<u64, BenchError> {
        match self {
            Self::Etcd(client) => client.put(key, value).await,
            Self::JetStream(client) => client.publish(&value).await,
        }
    }
}

fn node_name(node: usize) -> String {
    format!("n{}", node + 1)
}

async fn connect(address: SocketAddr) -> Result<TcpStream, BenchError> {
    let failed = |error| BenchError::io(format!("connect to {address}"), &error);
    let stream = TcpStream::connect(address).await.map_err(failed)?;
    stream.set_nodelay(true).map_err(failed)?;
    Ok(stream)
}

/// Gives up on a request after [`BENCH_TRY_MS_MAX`]: both systems drop requests silently while they have no leader.
async fn in_time<T>(request: impl Future<Output = Result<T, BenchError>>) -> Result<T, BenchError> {
    let result = tokio::time::timeout(Duration::from_millis(BENCH_TRY_MS_MAX), request).await;
    result.unwrap_or_else(|elapsed| Err(failed("wait for a response", elapsed)))
}

fn failed(op: &str, detail: impl Display) -> BenchError {
    BenchError::Protocol { op: op.to_owned(), detail: detail.to_string() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_missing_program_is_reported_with_its_package() {
        let dir = tempfile::tempdir().unwrap();
        std::fs::write(dir.path().join("nats-server"), "").unwrap();
        let directories = [dir.path().join("empty"), dir.path().to_owned()];
        assert_eq!(Reference::find(Kind::JetStream, &directories).unwrap().program, dir.path().join("nats-server"));
        let missing = Reference::find(Kind::Etcd, &directories).unwrap_err();
        assert_eq!(missing, "etcd was not measured: etcd is not in PATH. On Debian: apt-get install etcd-server");
    }
}
