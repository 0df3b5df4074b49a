//! The options that name a broker, and the output of tests, for `holdfast site` and `holdfast feed`.

use std::path::PathBuf;

use clap::{ArgGroup, Args};
use serde_json::{Value, json};

use super::site::show::{items, joined, text};
use super::{CliError, Output};

#[derive(Clone, Debug, Args)]
#[command(group(ArgGroup::new("broker_url").args(["redis", "nats"])))]
pub(super) struct BrokerArgs {
    /// A Redis or Valkey server: `redis://HOST[:PORT][/DB]`, or rediss:// for TLS; with --sentinel, the Sentinels, separated by commas
    #[arg(long, value_name = "URL")]
    pub(super) redis: Option<String>,
    /// A NATS server with JetStream: `nats://HOST[:PORT]`, or tls:// for TLS; separate the servers of a cluster by commas
    #[arg(long, value_name = "URL")]
    pub(super) nats: Option<String>,
    /// The account at the broker
    #[arg(long, requires = "broker_url")]
    username: Option<String>,
    /// Read its password, or a NATS token, from standard input
    #[arg(long, requires = "broker_url")]
    password_stdin: bool,
    /// The CA certificate of the broker [default: the CAs of this machine]
    #[arg(long, requires = "broker_url", value_name = "FILE")]
    ca: Option<PathBuf>,
    /// The client certificate for the broker, with its chain
    #[arg(long, requires_all = ["broker_url", "client_key"], value_name = "FILE")]
    client_cert: Option<PathBuf>,
    /// Its private key, in PEM and without a passphrase
    #[arg(long, requires = "client_cert", value_name = "FILE")]
    client_key: Option<PathBuf>,
    /// A NATS credentials file (.creds)
    #[arg(long, requires = "broker_url", conflicts_with_all = ["username", "password_stdin"], value_name = "FILE")]
    credentials: Option<PathBuf>,
    /// The replicas of NATS streams; existing streams are only raised [default: 3 in a cluster]
    #[arg(long, requires = "broker_url", value_name = "COUNT")]
    replicas: Option<u32>,
    /// The size limit of each NATS stream; existing limits are only raised [default: none, unless the account requires one]
    #[arg(long, requires = "broker_url", value_name = "MIB")]
    stream_limit: Option<u32>,
    /// Find the Redis primary through Sentinel, by this master name
    #[arg(long, requires = "broker_url", value_name = "MASTER")]
    sentinel: Option<String>,
    /// The account at the Sentinels
    #[arg(long, requires = "sentinel_password_file", value_name = "USERNAME")]
    sentinel_username: Option<String>,
    /// Read the password of the Sentinels from this file
    #[arg(long, requires = "sentinel", value_name = "FILE")]
    sentinel_password_file: Option<PathBuf>,
}

fn read(path: Option<&PathBuf>) -> Result<Option<Vec<u8>>, CliError> {
    let Some(path) = path else { return Ok(None) };
    match std::fs::read(path) {
        Ok(bytes) => Ok(Some(bytes)),
        Err(error) => Err(CliError::failed(format!("cannot read {}: {error}", path.display()))),
    }
}

fn read_pem(path: Option<&PathBuf>) -> Result<Option<String>, CliError> {
    Ok(read(path)?.map(|bytes| super::directory::certificate_text(&bytes)))
}

impl BrokerArgs {
    /// The settings for the API, if a broker is named.
    pub(super) fn settings(&self) -> Result<Option<Value>, CliError> {
        let Some(typed) = self.redis.as_ref().or(self.nats.as_ref()) else { return Ok(None) };
        let scheme = if self.redis.is_some() { "redis" } else { "nats" };
        let url = holdfast_brokers::settings::normalise_urls(typed, scheme, self.sentinel.is_some())
            .map_err(CliError::usage)?;
        if url.starts_with("redis") != self.redis.is_some() {
            return Err(CliError::usage("--redis takes redis:// or rediss://, and --nats takes nats:// or tls://"));
        }
        let sentinel_password =
            read(self.sentinel_password_file.as_ref())?.map(|bytes| super::user::first_line(&mut &bytes[..]));
        let mut settings = json!({
            "url": url,
            "username": self.username,
            "password": super::user::read_password(self.password_stdin)?,
            "ca_pem": read_pem(self.ca.as_ref())?,
            "client_cert_pem": read_pem(self.client_cert.as_ref())?,
            "client_key_pem": read_pem(self.client_key.as_ref())?,
            "credentials": read_pem(self.credentials.as_ref())?,
            "replicas": self.replicas,
            "max_bytes": self.stream_limit.map(|mib| u64::from(mib) << 20),
            "sentinel_master": self.sentinel,
            "sentinel_username": self.sentinel_username,
            "sentinel_password": sentinel_password.transpose()?,
        });
        // An older server refuses fields that it does not know.
        if let Some(fields) = settings.as_object_mut() {
            fields.retain(|_, value| !value.is_null());
        }
        Ok(Some(settings))
    }
}

pub(super) fn describe_checks(checks: &Value) -> String {
    let line = |check: &Value| {
        let affected = match (check["count"].as_u64().unwrap_or(0), joined(&check["items"])) {
            (0, _) => String::new(),
            (count, names) if count == items(&check["items"]).count() as u64 => format!(" ({names})"),
            (count, names) if names.is_empty() => format!(" ({count})"),
            (count, names) => format!(" ({count}: {names}, …)"),
        };
        format!("{} [{}]: {}{affected}", text(&check["result"]), text(&check["code"]), text(&check["detail"]))
    };
    Vec::from_iter(items(checks).map(line)).join("\n")
}

/// Prints the result of a test, and fails if a check has.
pub(super) fn show_checks(answer: &Value, output: &Output) -> Result<(), CliError> {
    output.show(answer, &describe_checks(&answer["items"]))?;
    if items(&answer["items"]).any(|check| check["result"] == "fail") { Err(CliError::Reported) } else { Ok(()) }
}
