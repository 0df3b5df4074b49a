//! The load generator's TLS settings, which follow a browser's.

use std::path::Path;
use std::sync::{Arc, OnceLock};

use rustls::NamedGroup;
use rustls::client::{ClientSessionStore, Resumption, Tls12ClientSessionValue, Tls13ClientSessionValue};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use tokio_rustls::TlsConnector;

use super::client::Trust;
use super::error::BenchError;

/// The connectors for one server.
#[derive(Clone)]
pub(crate) struct Connectors {
    /// Resumes the sessions of its earlier connections.
    pub(crate) shared: TlsConnector,
    /// Always makes a full handshake.
    pub(crate) without_tickets: TlsConnector,
}

impl Connectors {
    pub(crate) fn new(trust: &Trust) -> Result<Self, BenchError> {
        let shared = tls_config(trust)?;
        let mut without_tickets = shared.clone();
        without_tickets.resumption = Resumption::store(Arc::new(GroupOnly::default()));
        Ok(Self { shared: Arc::new(shared).into(), without_tickets: Arc::new(without_tickets).into() })
    }
}

/// Keeps the server's key exchange group, and no ticket. Otherwise a server without the first group would ask for a second hello
/// each time, which a browser avoids by sending two shares.
#[derive(Debug, Default)]
struct GroupOnly(OnceLock<NamedGroup>);

impl ClientSessionStore for GroupOnly {
    fn set_kx_hint(&self, _: ServerName<'static>, group: NamedGroup) {
        self.0.get_or_init(|| group);
    }

    fn kx_hint(&self, _: &ServerName<'_>) -> Option<NamedGroup> {
        self.0.get().copied()
    }

    fn set_tls12_session(&self, _: ServerName<'static>, _: Tls12ClientSessionValue) {}

    fn tls12_session(&self, _: &ServerName<'_>) -> Option<Tls12ClientSessionValue> {
        None
    }

    fn remove_tls12_session(&self, _: &ServerName<'static>) {}

    fn insert_tls13_ticket(&self, _: ServerName<'static>, _: Tls13ClientSessionValue) {}

    fn take_tls13_ticket(&self, _: &ServerName<'static>) -> Option<Tls13ClientSessionValue> {
        None
    }
}

fn tls_config(trust: &Trust) -> Result<rustls::ClientConfig, BenchError> {
    let mut provider = holdfast_base::tls::browser_provider();
    // Chromium's first choice. The library's own is AES-256 with SHA-384, whose handshake costs more.
    provider.cipher_suites.sort_by_key(|suite| suite.suite() != rustls::CipherSuite::TLS13_AES_128_GCM_SHA256);
    let provider = Arc::new(provider);
    let builder = rustls::ClientConfig::builder_with_provider(provider.clone())
        .with_safe_default_protocol_versions()
        .map_err(|error| BenchError::options(error.to_string()))?;
    Ok(match trust {
        Trust::CaFile(path) => builder.with_root_certificates(read_roots(path)?).with_no_client_auth(),
        Trust::AnyCertificate => builder
            .dangerous()
            .with_custom_certificate_verifier(Arc::new(BelieveAnyone(provider)))
            .with_no_client_auth(),
    })
}

fn read_roots(path: &Path) -> Result<rustls::RootCertStore, BenchError> {
    let wrong = |why: String| BenchError::options(format!("CA file {}: {why}", path.display()));
    let mut roots = rustls::RootCertStore::empty();
    for certificate in CertificateDer::pem_file_iter(path).map_err(|error| wrong(error.to_string()))? {
        let certificate = certificate.map_err(|error| wrong(error.to_string()))?;
        roots.add(certificate).map_err(|error| wrong(error.to_string()))?;
    }
    if roots.is_empty() { Err(wrong("no certificate in it".to_owned())) } else { Ok(roots) }
}

/// Believes any certificate; still checks that the peer holds its key. Only for one's own server.
#[derive(Debug)]
struct BelieveAnyone(Arc<rustls::crypto::CryptoProvider>);

impl rustls::client::danger::ServerCertVerifier for BelieveAnyone {
    fn verify_server_cert(
        &self,
        _end_entity: &CertificateDer<'_>,
        _intermediates: &[CertificateDer<'_>],
        _server_name: &ServerName<'_>,
        _ocsp_response: &[u8],
        _now: UnixTime,
    ) -> Result<rustls::client::danger::ServerCertVerified, rustls::Error> {
        Ok(rustls::client::danger::ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &rustls::DigitallySignedStruct,
    ) -> Result<rustls::client::danger::HandshakeSignatureValid, rustls::Error> {
        let algorithms = &self.0.signature_verification_algorithms;
        rustls::crypto::verify_tls12_signature(message, certificate, signature, algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &rustls::DigitallySignedStruct,
    ) -> Result<rustls::client::danger::HandshakeSignatureValid, rustls::Error> {
        let algorithms = &self.0.signature_verification_algorithms;
        rustls::crypto::verify_tls13_signature(message, certificate, signature, algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<rustls::SignatureScheme> {
        self.0.signature_verification_algorithms.supported_schemes()
    }
}
