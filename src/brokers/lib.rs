//! Streams on NATS JetStream, Redis or Valkey, behind one interface. A client buffers nothing and does not reconnect: after any error
//! the caller drops it and starts again from its own position, so an absent broker costs no memory.

mod nats;
mod redis;
pub mod settings;
mod tls;

use std::time::Duration;

use bytes::Bytes;
use futures_util::FutureExt as _;
use holdfast_core::broker::Broker;

/// The time for connecting and signing in.
const CONNECT_MAX: Duration = Duration::from_secs(5);
/// The time for one operation, which may move a few megabytes over a slow line.
const OPERATION_MAX: Duration = Duration::from_secs(45);

/// A failure, or a warning about an unsafe setting.
#[derive(Clone, Debug, thiserror::Error)]
#[error("{detail}")]
pub struct Problem {
    /// A stable code that begins with `broker_`.
    pub code: &'static str,
    /// The cause, and what to do.
    pub detail: String,
}

impl Problem {
    /// Names the server, if the detail does not.
    fn at(self, url: &str) -> Self {
        if self.detail.contains(url) { self } else { problem(self.code, format!("{self} ({url})")) }
    }
}

type Result<T> = std::result::Result<T, Problem>;

fn problem(code: &'static str, detail: impl std::fmt::Display) -> Problem {
    Problem { code, detail: format!("{:.400}", detail.to_string()) }
}

fn handshake_failed(error: &std::io::Error) -> Problem {
    use holdfast_base::tls::trust::{FailureKind, HandshakeFailure};
    let failure = HandshakeFailure::of(error);
    problem(if failure.kind == FailureKind::Certificate { "broker_certificate" } else { "broker_address" }, failure)
}

fn wrong_password() -> Problem {
    problem("broker_password", "the broker has refused the sign-in: check the username and the password")
}

/// Why none of several servers can be used. A refusal says more than a server that is down.
fn main_cause(errors: Vec<Problem>) -> Problem {
    let refusal = errors.iter().find(|error| error.code != "broker_address").cloned();
    refusal.unwrap_or_else(|| problem("broker_address", joined(&errors)))
}

/// The warning for those of several servers that cannot be used.
fn servers_down(errors: &[Problem]) -> Option<Problem> {
    (!errors.is_empty())
        .then(|| problem("broker_server_down", format!("not every server can be used: {}", joined(errors))))
}

fn joined(errors: &[Problem]) -> String {
    Vec::from_iter(errors.iter().map(|error| error.detail.as_str())).join("; ")
}

/// What a stream is used for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    /// Packets for another site.
    Send,
    /// Packets from another site. They are removed as they are read.
    Receive,
    /// CloudEvents for other systems.
    Feed,
}

/// A connection to a broker.
pub struct Client(Connection);

enum Connection {
    Nats(Box<nats::Client>),
    Redis(redis::Client),
}

/// An open stream.
pub struct Stream<'a>(Opened<'a>);

enum Opened<'a> {
    Nats(Box<nats::Stream<'a>>),
    Redis(redis::Stream<'a>),
}

impl Client {
    /// Connects and signs in.
    pub async fn connect(broker: &Broker) -> Result<Self> {
        Ok(Self(if broker.is_redis() {
            Connection::Redis(redis::Client::connect(broker).boxed().await?)
        } else {
            Connection::Nats(Box::new(nats::Client::connect(broker).boxed().await?))
        }))
    }

    /// Opens a stream, and creates it if it is missing. A NATS stream is raised to the replicas and the size limit that are set.
    pub async fn open(&self, name: &str, purpose: Purpose) -> Result<Stream<'_>> {
        Ok(Stream(match &self.0 {
            Connection::Nats(client) => {
                let stream = client.open(name, purpose).boxed().await?;
                stream.grow().boxed().await?;
                Opened::Nats(Box::new(stream))
            }
            Connection::Redis(client) => Opened::Redis(client.open(name, purpose)),
        }))
    }
}

impl Stream<'_> {
    /// Appends messages in order, and waits until the broker has acknowledged all.
    pub async fn append(&self, messages: Vec<Bytes>) -> Result<()> {
        self.append_counting(&messages, &mut 0).await
    }

    /// The same, and adds to `acknowledged` how many of the first messages the broker has stored, also after an error.
    pub async fn append_counting(&self, messages: &[Bytes], acknowledged: &mut usize) -> Result<()> {
        match &self.0 {
            Opened::Nats(stream) => Box::pin(stream.append(messages, acknowledged)).await,
            Opened::Redis(stream) => Box::pin(stream.append(messages, acknowledged)).await,
        }
    }

    /// How many messages it holds.
    pub async fn count(&self) -> Result<usize> {
        match &self.0 {
            Opened::Nats(stream) => Box::pin(stream.count()).await,
            Opened::Redis(stream) => stream.count().await,
        }
    }

    /// Removes and returns the oldest messages, without waiting for any.
    pub async fn take(&self, count: usize) -> Result<Vec<Bytes>> {
        match &self.0 {
            Opened::Nats(stream) => Box::pin(stream.take(count)).await,
            Opened::Redis(stream) => stream.take(count).await,
        }
    }
}

/// Tries the permissions for some streams and a message size, without adding a message. Returns the warnings.
pub async fn test(broker: &Broker, streams: &[(String, Purpose)], message_bytes: usize) -> Result<Vec<Problem>> {
    let (client, mut warnings) = (Client::connect(broker).await?, Vec::<Problem>::new());
    if !settings::uses_tls(broker) {
        let detail = "the connection is not encrypted: turn on TLS at the broker, and use rediss:// or tls://";
        warnings.push(problem("broker_no_tls", detail));
    }
    let options = broker.options();
    if broker.password.bytes.is_empty() && options.credentials.is_none() && options.client_key_pem.is_none() {
        let detail = "the broker asks for no password, so anyone who can reach it can read and delete the streams";
        warnings.push(problem("broker_no_password", detail));
    }
    for (name, purpose) in streams {
        let mut found = match &client.0 {
            Connection::Nats(client) => {
                client.open(name, *purpose).boxed().await?.inspect(message_bytes).boxed().await?
            }
            Connection::Redis(client) => client.open(name, *purpose).inspect().await?,
        };
        found.retain(|new| warnings.iter().all(|old| old.code != new.code));
        warnings.append(&mut found);
    }
    warnings.extend(match (&client.0, streams.first()) {
        (Connection::Nats(client), Some((name, _))) => client.inspect_servers(broker, name).boxed().await?,
        (Connection::Nats(_), None) => Vec::new(),
        (Connection::Redis(client), _) => client.sentinel_warnings.clone(),
    });
    Ok(warnings)
}
