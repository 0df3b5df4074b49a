//! The message brokers that a single server is compared with: NATS and mosquitto, each as one process on loopback.

use std::ffi::OsString;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use super::mqtt::Mqtt;
use super::pubsub::Protocol;
use super::{connect, find_program, first_line, nats, search_path};
use crate::comparison::Case;
use crate::error::BenchError;
use crate::limits::{BENCH_CONNECT_SECONDS_MAX, BENCH_STATUS_MS};
use crate::pair::Place;
use crate::process::{Launch, Process};
use crate::server::Scratch;

/// A broker that is installed.
pub(crate) struct Broker {
    /// [`Case::NatsCore`] or [`Case::Mosquitto`].
    pub case: Case,
    program: PathBuf,
}

/// A running broker. Dropping it kills the process, then removes its data.
pub(crate) struct Running {
    pub process: Process,
    pub address: SocketAddr,
    pub protocol: &'static dyn Protocol,
    _scratch: Scratch,
}

impl Broker {
    /// Each broker, or how to get it.
    pub(crate) fn find_all() -> [Result<Self, String>; 2] {
        [(Case::NatsCore, "nats-server"), (Case::Mosquitto, "mosquitto")]
            .map(|(case, name)| find_program(case, (name, name), &search_path()).map(|program| Self { case, program }))
    }

    /// Its name and version, as it prints them.
    pub(crate) async fn version(&self) -> Result<String, BenchError> {
        first_line(&self.program, if self.case == Case::NatsCore { "--version" } else { "--help" }).await
    }

    /// Starts it on fresh data, and waits until it takes messages.
    pub(crate) async fn start(&self) -> Result<Running, BenchError> {
        let (scratch, address) = (Scratch::new()?, Place::free(1)?[0].client);
        let (args, protocol): (_, &dyn Protocol) = if self.case == Case::NatsCore {
            let flags = [format!("--addr={}", address.ip()), format!("--port={}", address.port())];
            let storage = ["--jetstream".into(), "--store_dir".into(), scratch.path().into()];
            (flags.into_iter().map(Into::into).chain(storage).collect(), &nats::Core)
        } else {
            (configure_mosquitto(scratch.path(), address)?, &Mqtt)
        };
        let log = scratch.path().join("broker.log");
        let mut process = Process::start(Launch { program: self.program.clone(), args, env: Vec::new(), log })?;
        let deadline = Instant::now() + Duration::from_secs(BENCH_CONNECT_SECONDS_MAX);
        while let Err(error) = connect(address).await {
            process.check_running(&self.case.to_string())?;
            if Instant::now() > deadline {
                return Err(error);
            }
            tokio::time::sleep(Duration::from_millis(BENCH_STATUS_MS)).await;
        }
        if self.case == Case::NatsCore {
            super::in_time(nats::create_stream(address, 1)).await?;
        }
        Ok(Running { process, address, protocol, _scratch: scratch })
    }
}

/// Writes its configuration, and returns its arguments. The limits of its queues are lifted: it would drop messages at them.
fn configure_mosquitto(folder: &Path, address: SocketAddr) -> Result<Vec<OsString>, BenchError> {
    let path = folder.join("mosquitto.conf");
    let settings = format!(
        "listener {} {}\nallow_anonymous true\nuser root\npersistence true\npersistence_location {}/\n\
         max_inflight_messages 0\nmax_queued_messages 0\nset_tcp_nodelay true\nlog_type error\n",
        address.port(),
        address.ip(),
        folder.display()
    );
    std::fs::write(&path, settings).map_err(BenchError::on_path("write", &path))?;
    Ok(vec!["--config-file".into(), path.into()])
}
