//! TLS of the listening port: the own CA, the node certificate, uploaded certificates, reload without restart.
//!
//! Files, all mode 0600 in `<data>/tls/`: `ca.pem` and `ca-key.pem` (made once), `node.pem` (certificate and key that the own CA
//! issued, made anew when due), `installed.pem` (an uploaded chain and key; it wins while it is there, also when somebody put
//! it there by hand, in whatever form). A certificate and its
//! key share one file, so that a crash can never leave a pair that does not match. Must never write an upload before it is
//! known to work, nor log a key.

mod authority;
mod error;
mod files;
mod handshake;
mod hybrid;
mod info;
mod install;
mod server;
pub mod trust;

pub use error::TlsError;
pub use info::{CertificateInfo, expiry_dates};
pub use server::{ServerTls, TlsOptions, Upload, read_ca, read_served};

/// The cryptography of every TLS connection.
#[must_use]
#[expect(deprecated, reason = "the provider with post-quantum key exchange needs AWS-LC, a second C library")]
pub fn provider() -> rustls::crypto::CryptoProvider {
    rustls::crypto::ring::default_provider()
}

/// The same for the client port, with a post-quantum key exchange. The groups are in Chromium's order.
#[must_use]
pub fn browser_provider() -> rustls::crypto::CryptoProvider {
    use rustls::crypto::ring::kx_group::{SECP256R1, SECP384R1, X25519};
    rustls::crypto::CryptoProvider {
        kx_groups: vec![&hybrid::X25519MlKem768, X25519, SECP256R1, SECP384R1],
        ..provider()
    }
}

/// Makes the own CA in `dir` if there is none: the second node of a pair needs it even where neither does TLS itself.
///
/// # Errors
/// [`TlsError`] when it cannot be made or is damaged.
pub fn ensure_ca(dir: &std::path::Path, now_unix_seconds: i64) -> Result<(), TlsError> {
    authority::Authority::load_or_create(dir, now_unix_seconds).map(|_| ())
}

/// The built-in CA of `dir` with its private key, as PEM. It is created if there is none.
///
/// # Errors
/// [`TlsError`] when it cannot be made or is damaged.
pub fn export_ca(dir: &std::path::Path, now_unix_seconds: i64) -> Result<String, TlsError> {
    authority::Authority::load_or_create(dir, now_unix_seconds).map(|authority| authority.export())
}

/// Replaces the built-in CA of `dir` with one from [`export_ca`]. It is used from the next [`ServerTls::reload`].
///
/// # Errors
/// [`TlsError`] when it is damaged or cannot be written.
pub fn import_ca(dir: &std::path::Path, exported: &[u8]) -> Result<(), TlsError> {
    authority::Authority::import(dir, exported)
}
