//! Redis and Valkey streams. An entry has one field.

mod sentinel;

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;
use holdfast_base::dial;
use holdfast_core::broker::Broker;
use holdfast_core::rows::Secret;
use redis::aio::MultiplexedConnection;
use redis::{
    AsyncConnectionConfig, Cmd, ErrorKind, FromRedisValue, InfoDict, RedisConnectionInfo, RedisError, RedisResult, cmd,
};
use rustls::pki_types::ServerName;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::task::JoinSet;
use tokio_rustls::TlsConnector;
use url::Url;

use crate::{OPERATION_MAX, Problem, Purpose, Result, handshake_failed, problem, settings, tls, wrong_password};

trait Socket: AsyncRead + AsyncWrite + Send + Unpin {}
impl<T: AsyncRead + AsyncWrite + Send + Unpin> Socket for T {}

/// Free memory that a pipeline needs beyond its own copies: buffers, and what other clients add meanwhile.
const MEMORY_MARGIN_BYTES: usize = 4 << 20;

/// The ID of an entry, and its fields.
type Entry = (String, Vec<(Vec<u8>, Vec<u8>)>);

pub(crate) struct Client {
    connection: MultiplexedConnection,
    /// The connection closes when these end.
    tasks: JoinSet<()>,
    /// With Sentinel: how many replicas the primary had when the connection was opened.
    replicas: Option<usize>,
    /// What would keep the Sentinels from a failover.
    pub(crate) sentinel_warnings: Vec<Problem>,
}

/// The user at a server, and the database to select.
fn account(username: &str, password: Option<&Secret>, database: i64) -> RedisConnectionInfo {
    let mut info = RedisConnectionInfo::default().set_skip_set_lib_name().set_db(database);
    if !username.is_empty() {
        info = info.set_username(username);
    }
    if Secret::is_set(password) {
        info = info.set_password(Secret::as_text(password));
    }
    info
}

pub(crate) struct Stream<'a> {
    client: &'a Client,
    name: String,
    purpose: Purpose,
}

impl From<RedisError> for Problem {
    fn from(error: RedisError) -> Self {
        match error.code() {
            _ if error.kind() == ErrorKind::AuthenticationFailed => wrong_password(),
            Some("NOAUTH" | "WRONGPASS") => wrong_password(),
            Some("NOPERM") => problem("broker_permission", format!("the account lacks a permission: {error}")),
            Some("MOVED" | "CLUSTERDOWN") => problem(
                "broker_unsupported",
                "Redis Cluster is not supported: use one primary, with or without Sentinel",
            ),
            Some("READONLY") => problem("broker_address", "this server is a read-only replica: use the primary"),
            _ if error.to_string().contains("unknown command") => problem(
                "broker_sentinel",
                "this server has no streams: if it is a Sentinel, give the master name; otherwise use Redis 5 or later",
            ),
            None if error.is_unrecoverable_error() || error.is_io_error() || error.is_timeout() => problem(
                "broker_address",
                format!(
                    "the connection has failed: check that this port is Redis, and whether it needs rediss:// ({error})"
                ),
            ),
            _ => problem("broker_failed", format!("the broker has refused a command: {error}")),
        }
    }
}

impl Client {
    pub(crate) async fn connect(broker: &Broker) -> Result<Self> {
        let database = broker.urls().next().and_then(|url| url.split('/').nth(3)?.parse().ok());
        let account = account(&broker.username, Some(&broker.password), database.unwrap_or(0));
        if broker.options().sentinel_master.is_empty() {
            Self::connect_to(broker, &broker.url, &account).await
        } else {
            sentinel::connect(broker, &account).await
        }
    }

    async fn connect_to(broker: &Broker, url: &str, account: &RedisConnectionInfo) -> Result<Self> {
        let sign_in = |tls| Self::sign_in(url, account, settings::uses_tls(broker).then_some(tls));
        tls::attempt(broker, url, sign_in).await.map_err(|error| error.at(url))
    }

    async fn sign_in(url: &str, account: &RedisConnectionInfo, tls: Option<rustls::ClientConfig>) -> Result<Self> {
        let unreachable =
            |error: &dyn std::fmt::Display| problem("broker_address", format!("cannot connect to {url}: {error}"));
        let url = Url::parse(url).map_err(|error| unreachable(&error))?;
        let host = url.host_str().unwrap_or_default().trim_matches(['[', ']']);
        let tcp = dial::connect((host, url.port().unwrap_or_default())).await.map_err(|error| unreachable(&error))?;
        let socket: Box<dyn Socket> = if let Some(tls) = tls {
            let name = ServerName::try_from(host.to_owned()).map_err(|error| unreachable(&error))?;
            let connector = TlsConnector::from(Arc::new(tls));
            Box::new(connector.connect(name, tcp).await.map_err(|error| handshake_failed(&error))?)
        } else {
            Box::new(tcp)
        };
        let config = AsyncConnectionConfig::new().set_response_timeout(Some(OPERATION_MAX));
        let (connection, driver) = MultiplexedConnection::new_with_config(account, socket, config).await?;
        let client =
            Self { connection, tasks: JoinSet::from_iter([driver]), replicas: None, sentinel_warnings: Vec::new() };
        // Without a password nothing has been sent yet.
        match client.query::<()>(&cmd("PING")).await {
            Err(error) if error.code != "broker_permission" => Err(error),
            _ => Ok(client),
        }
    }

    async fn query<T: FromRedisValue>(&self, command: &Cmd) -> Result<T> {
        Ok(command.query_async(&mut self.connection.clone()).await?)
    }

    pub(crate) fn open(&self, name: &str, purpose: Purpose) -> Stream<'_> {
        Stream { client: self, name: name.to_owned(), purpose }
    }

    /// `CONFIG GET` takes several patterns only since Redis 7.
    async fn settings(&self) -> Result<BTreeMap<String, String>> {
        let mut all = BTreeMap::new();
        for pattern in ["append*", "maxmemory*"] {
            all.append(&mut self.query(cmd("CONFIG").arg("GET").arg(pattern)).await?);
        }
        Ok(all)
    }
}

impl Stream<'_> {
    pub(crate) async fn append(&self, messages: &[Bytes], acknowledged: &mut usize) -> Result<()> {
        let (replicas, mut stored) = (self.replicas_needed().await?, 0);
        let added = self.add(messages, &mut stored).await;
        if stored > 0 {
            self.client.wait_for(replicas).await?;
            *acknowledged += stored;
        }
        added
    }

    /// At its memory limit, Redis may refuse one command of a pipeline and accept the next. So messages are pipelined only if they certainly fit.
    /// A transaction is no alternative: with the default user turned off, Redis 7.0 drops transactions when it loads its append-only file.
    async fn add(&self, messages: &[Bytes], stored: &mut usize) -> Result<()> {
        let needed = messages.iter().map(|message| message.len() * 4).sum::<usize>() + MEMORY_MARGIN_BYTES;
        let fits = messages.len() < 2 || self.free_memory().await.is_none_or(|free| free >= needed);
        let field = if self.purpose == Purpose::Feed { "event" } else { "packet" };
        for part in messages.chunks(if fits { messages.len().max(1) } else { 1 }) {
            let (mut pipeline, mut connection) = (redis::pipe(), self.client.connection.clone());
            for message in part {
                pipeline.cmd("XADD").arg(&self.name).arg("*").arg(field).arg(&message[..]);
            }
            for answer in pipeline.ignore_errors().query_async::<Vec<RedisResult<String>>>(&mut connection).await? {
                answer?;
                *stored += 1;
            }
        }
        Ok(())
    }

    /// The bytes until `maxmemory`; 0 if the account may only read that there is a limit. `None`: no limit is known.
    async fn free_memory(&self) -> Option<usize> {
        let Ok(info) = self.client.query::<InfoDict>(cmd("INFO").arg("memory")).await else {
            let (_, limit): (String, usize) =
                self.client.query(cmd("CONFIG").arg("GET").arg("maxmemory")).await.ok()?;
            return (limit > 0).then_some(0);
        };
        let limit = info.get::<usize>("maxmemory").filter(|limit| *limit > 0)?;
        Some(limit.saturating_sub(info.get("used_memory").unwrap_or(limit)))
    }

    pub(crate) async fn count(&self) -> Result<usize> {
        self.client.query(cmd("XLEN").arg(&self.name)).await
    }

    async fn oldest(&self, count: usize) -> Result<Vec<Entry>> {
        self.client.query(cmd("XRANGE").arg(&self.name).arg("-").arg("+").arg("COUNT").arg(count)).await
    }

    pub(crate) async fn take(&self, count: usize) -> Result<Vec<Bytes>> {
        let (ids, fields): (Vec<_>, Vec<_>) = self.oldest(count).await?.into_iter().unzip();
        if !ids.is_empty() {
            self.client.query::<()>(cmd("XDEL").arg(&self.name).arg(ids)).await?;
        }
        Ok(fields.into_iter().flatten().map(|(_, value)| value.into()).collect())
    }

    pub(crate) async fn inspect(&self) -> Result<Vec<Problem>> {
        self.count().await?;
        self.client.wait_for(self.replicas_needed().await?).await?;
        if self.purpose == Purpose::Receive {
            self.oldest(1).await?;
            self.client.query::<()>(cmd("XDEL").arg(&self.name).arg("0-1")).await?;
        } else {
            // The ID 0-0 is always refused, but only after the permissions and the memory limit have been checked.
            let refused = self.client.query::<()>(cmd("XADD").arg(&self.name).arg("0-0").arg("test").arg("")).await;
            refused.or_else(|error| if error.detail.contains("0-0") { Ok(()) } else { Err(error) })?;
        }
        let Ok(settings) = self.client.settings().await else {
            let detail =
                "the account may not run CONFIG GET: check appendonly, appendfsync and maxmemory-policy yourself";
            return Ok(vec![problem("broker_settings_unknown", detail)]);
        };
        let (setting, mut warnings) = (|name| settings.get(name).map_or("", String::as_str), Vec::new());
        if self.purpose == Purpose::Feed && (setting("appendonly"), setting("appendfsync")) != ("yes", "always") {
            let detail =
                "a crash of the broker loses acknowledged events: set `appendonly yes` and `appendfsync always`";
            warnings.push(problem("broker_not_durable", detail));
        }
        if setting("maxmemory-policy").starts_with("allkeys") {
            let detail = "the broker deletes whole streams when its memory is full: set `maxmemory-policy noeviction`";
            warnings.push(problem("broker_evicts", detail));
        }
        Ok(warnings)
    }
}
