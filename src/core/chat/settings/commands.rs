//! The command that records a certificate change.

/// Note that the node uses another certificate.
#[derive(Clone, PartialEq, prost::Message)]
pub struct NoteCertificate {
    /// The certificate before, as JSON without secrets.
    #[prost(string, tag = "1")]
    pub before: String,
    /// The certificate now, likewise.
    #[prost(string, tag = "2")]
    pub after: String,
}
