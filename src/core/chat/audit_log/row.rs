//! The row that says where the audit log is sent.

/// The syslog server.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Syslog {
    /// Counts the changes.
    #[prost(uint64, tag = "1")]
    pub version: u64,
    /// Whether anything is sent.
    #[prost(bool, tag = "2")]
    pub on: bool,
    /// Its name or address, after `tcp://` if it is reached without TLS.
    #[prost(string, tag = "3")]
    pub host: String,
    /// Its port.
    #[prost(uint32, tag = "4")]
    pub port: u32,
    /// The CA certificates that its certificate is verified with; empty: those of the machine.
    #[prost(string, tag = "5")]
    pub ca_pem: String,
}

impl Syslog {
    /// Before the host of a server that is reached without TLS. An earlier version finds no such host, and so never connects.
    pub const UNENCRYPTED_PREFIX: &str = "tcp://";

    /// Whether the server is reached over plain TCP.
    #[must_use]
    pub fn is_unencrypted(&self) -> bool {
        self.host.starts_with(Self::UNENCRYPTED_PREFIX)
    }

    /// The server's name or address.
    #[must_use]
    pub fn host_name(&self) -> &str {
        self.host.strip_prefix(Self::UNENCRYPTED_PREFIX).unwrap_or(&self.host)
    }
}
