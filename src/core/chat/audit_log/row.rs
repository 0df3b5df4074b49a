//! The row that says where the audit log is sent. Shapes only.

/// The syslog server.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Syslog {
    /// Counts the changes.
    #[prost(uint64, tag = "1")]
    pub version: u64,
    /// Whether anything is sent.
    #[prost(bool, tag = "2")]
    pub on: bool,
    /// Its name or address.
    #[prost(string, tag = "3")]
    pub host: String,
    /// Its TLS port.
    #[prost(uint32, tag = "4")]
    pub port: u32,
    /// The CA certificates that its certificate is verified with; empty: those of the machine.
    #[prost(string, tag = "5")]
    pub ca_pem: String,
}
