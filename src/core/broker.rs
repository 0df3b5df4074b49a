//! The settings of a message broker, for links between sites and for the change feed.

use serde_json::{Value, json};

use crate::rows::Secret;

/// A NATS or Redis server.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Broker {
    /// Its URL, without credentials. The scheme is `redis`, `rediss`, `nats` or `tls`. Commas separate the URLs of the servers of a NATS
    /// cluster, or of Sentinels.
    #[prost(string, tag = "1")]
    pub url: String,
    /// The account; may be empty.
    #[prost(string, tag = "2")]
    pub username: String,
    /// Its password, or a NATS token.
    #[prost(message, required, tag = "3")]
    pub password: Secret,
    /// The CA certificates to trust; empty for those of the machine.
    #[prost(string, tag = "4")]
    pub ca_pem: String,
    /// Absent if all have their defaults, so that release 0.2.0 can read the settings.
    #[prost(message, optional, boxed, tag = "45")]
    pub options: Option<Box<BrokerOptions>>,
}

/// The settings that need command level 6.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct BrokerOptions {
    /// The client certificate and its chain; may be empty.
    #[prost(string, tag = "1")]
    pub client_cert_pem: String,
    /// Its private key.
    #[prost(message, optional, tag = "2")]
    pub client_key_pem: Option<Secret>,
    /// The text of a NATS credentials file.
    #[prost(message, optional, tag = "3")]
    pub credentials: Option<Secret>,
    /// The replicas of a NATS stream; chosen automatically if absent.
    #[prost(uint32, optional, tag = "4")]
    pub replicas: Option<u32>,
    /// The size limit of a NATS stream. If absent, it has one only where the account requires it.
    #[prost(uint64, optional, tag = "5")]
    pub max_bytes: Option<u64>,
    /// The name under which the Sentinels monitor the primary; empty without Sentinel.
    #[prost(string, tag = "6")]
    pub sentinel_master: String,
    /// The account at the Sentinels; may be empty.
    #[prost(string, tag = "7")]
    pub sentinel_username: String,
    /// Its password.
    #[prost(message, optional, tag = "8")]
    pub sentinel_password: Option<Secret>,
}

impl Broker {
    /// Whether it is Redis or Valkey. Otherwise it is NATS.
    #[must_use]
    pub fn is_redis(&self) -> bool {
        self.url.starts_with("redis")
    }

    /// The URL of each server.
    pub fn urls(&self) -> impl Iterator<Item = &str> {
        self.url.split(',')
    }

    /// The options, or their defaults.
    #[must_use]
    pub fn options(&self) -> BrokerOptions {
        self.options.as_deref().cloned().unwrap_or_default()
    }

    /// Whether both lead to the same streams, although servers may have been added or removed.
    pub(crate) fn is_same_as(&self, other: &Self) -> bool {
        self.options().sentinel_master == other.options().sentinel_master
            && self.urls().any(|url| other.urls().any(|known| known == url))
    }

    /// The level of a command that holds these settings.
    pub(crate) fn level(broker: Option<&Self>) -> u32 {
        match broker {
            Some(Self { url, username: _, password: _, ca_pem: _, options })
                if options.is_some() || url.contains(',') =>
            {
                6
            }
            _ => 5,
        }
    }

    pub(crate) fn audited(&self) -> Value {
        let Some(options) = &self.options else { return json!({ "url": self.url, "username": self.username }) };
        json!({
            "url": self.url,
            "username": self.username,
            "has_client_cert": !options.client_cert_pem.is_empty(),
            "has_credentials": options.credentials.is_some(),
            "replicas": options.replicas,
            "max_bytes": options.max_bytes,
            "sentinel_master": options.sentinel_master,
            "sentinel_username": options.sentinel_username,
        })
    }
}
