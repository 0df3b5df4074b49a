//! Puts together what the files of an upload hold, and judges it before anything is written. What is judged is what is stored,
//! and what the next start reads.

use std::sync::Arc;
use std::time::Duration;

use rustls::client::WebPkiServerVerifier;
use rustls::client::danger::ServerCertVerifier;
use rustls::crypto::CryptoProvider;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};
use rustls::sign::CertifiedKey;
use rustls::{CertificateError, Error, RootCertStore};

use super::TlsError;
use super::files::{Found, pem};
use super::info::{issuer_key_identifier, key_identifier, parse, rfc3339, sans};
use crate::limits::TLS_CHAIN_CERTIFICATES_MAX;

/// A key with its certificate and those of the authorities above it, in the order in which they are sent.
pub(super) struct Bundle {
    /// For rustls.
    pub(super) certified: CertifiedKey,
    key: PrivateKeyDer<'static>,
    /// Authorities that were in the files and lead nowhere.
    strangers: usize,
}

impl Bundle {
    /// Finds the key, its certificate, and the way up.
    ///
    /// # Errors
    /// When something is missing or nothing fits.
    pub(super) fn assemble(found: Found, provider: &Arc<CryptoProvider>) -> Result<Bundle, TlsError> {
        let Found { mut certificates, keys } = found;
        if certificates.is_empty() {
            return Err(TlsError::ChainUnreadable("there is no certificate".to_owned()));
        }
        if keys.is_empty() {
            return Err(TlsError::KeyUnreadable("there is no private key".to_owned()));
        }
        let mut usable = false;
        for key in keys {
            let Ok(signing) = provider.key_provider.load_private_key(key.clone_key()) else { continue };
            usable = true;
            let fits = |one: &CertificateDer<'static>| {
                CertifiedKey::new(vec![one.clone()], signing.clone()).keys_match().is_ok()
            };
            let Some(own) = certificates.iter().position(fits) else { continue };
            let leaf = certificates.remove(own);
            let (chain, strangers) = way_up(leaf, certificates)?;
            return Ok(Bundle { certified: CertifiedKey::new(chain, signing), key, strangers });
        }
        if usable {
            Err(TlsError::KeyMismatch)
        } else {
            Err(TlsError::KeyUnreadable("of this kind none is used here".to_owned()))
        }
    }

    /// Checks that a client could accept it at `now_unix_seconds`.
    pub(super) fn judge(&self, now_unix_seconds: i64, provider: &Arc<CryptoProvider>) -> Result<(), TlsError> {
        let chain = &self.certified.cert;
        check_leaf(chain, now_unix_seconds)?;
        if chain.len() > TLS_CHAIN_CERTIFICATES_MAX {
            return Err(TlsError::ChainUnreadable(format!("the chain has {} certificates", chain.len())));
        }
        self.check_end()?;
        let Some((trusted, rest)) = chain.split_last().filter(|(_, rest)| !rest.is_empty()) else { return Ok(()) };
        verify_as_client(trusted, rest, now_unix_seconds, provider)
    }

    /// Authorities that do not lead on from the last certificate are a sign that one in between is missing.
    fn check_end(&self) -> Result<(), TlsError> {
        let chain = &self.certified.cert;
        let Some(last) = chain.last().filter(|_| self.strangers > 0) else { return Ok(()) };
        let last = parse(last)?;
        if last.issuer().as_raw() == last.subject().as_raw() {
            return Ok(());
        }
        let reason = format!("{} was issued by {}, whose certificate is not there", last.subject(), last.issuer());
        Err(TlsError::ChainOrder { position: chain.len() + 1, reason })
    }

    /// The file to keep: certificates as they are sent, then the key.
    pub(super) fn to_pem(&self) -> String {
        let mut text: String = self.certified.cert.iter().map(|one| pem("CERTIFICATE", one)).collect();
        let label = match &self.key {
            PrivateKeyDer::Pkcs1(_) => "RSA PRIVATE KEY",
            PrivateKeyDer::Sec1(_) => "EC PRIVATE KEY",
            _ => "PRIVATE KEY",
        };
        text.push_str(&pem(label, self.key.secret_der()));
        text
    }
}

/// The certificate and the authorities above it, each behind the one that it issued; and how many are left over.
fn way_up(
    leaf: CertificateDer<'static>,
    mut others: Vec<CertificateDer<'static>>,
) -> Result<(Vec<CertificateDer<'static>>, usize), TlsError> {
    let mut chain = vec![leaf];
    loop {
        let next = {
            let last = parse(&chain[chain.len() - 1])?;
            if last.issuer().as_raw() == last.subject().as_raw() {
                return Ok((chain, others.len()));
            }
            let wanted = issuer_key_identifier(&last);
            let mut named = Vec::new();
            for (at, other) in others.iter().enumerate() {
                let other = parse(other)?;
                if other.subject().as_raw() == last.issuer().as_raw() {
                    // An authority that changed its key kept its name.
                    let same_key = wanted.is_some() && key_identifier(&other) == wanted;
                    named.push((!same_key, at));
                }
            }
            named.into_iter().min().map(|(_, at)| at)
        };
        match next {
            Some(next) => chain.push(others.remove(next)),
            None => return Ok((chain, others.len())),
        }
    }
}

fn check_leaf(chain: &[CertificateDer<'static>], now_unix_seconds: i64) -> Result<(), TlsError> {
    let Some(leaf) = chain.first() else { return Err(TlsError::ChainUnreadable("there is no certificate".to_owned())) };
    let leaf = parse(leaf)?;
    let validity = leaf.validity();
    if validity.not_after.timestamp() <= now_unix_seconds {
        return Err(TlsError::Expired { not_after: rfc3339(validity.not_after.timestamp()) });
    }
    if validity.not_before.timestamp() > now_unix_seconds {
        return Err(TlsError::NotYetValid { not_before: rfc3339(validity.not_before.timestamp()) });
    }
    if chain.len() > 1 && leaf.is_ca() {
        return Err(TlsError::ChainOrder { position: 1, reason: "it is the certificate of an authority".to_owned() });
    }
    let usage = leaf.extended_key_usage().map_err(|error| TlsError::ChainUnreadable(error.to_string()))?;
    if usage.is_some_and(|usage| !usage.value.server_auth && !usage.value.any) {
        return Err(TlsError::NotForServers);
    }
    if sans(&leaf)?.is_empty() { Err(TlsError::NoNames) } else { Ok(()) }
}

fn verify_as_client(
    trusted: &CertificateDer<'static>,
    rest: &[CertificateDer<'static>],
    now_unix_seconds: i64,
    provider: &Arc<CryptoProvider>,
) -> Result<(), TlsError> {
    let refused = |reason: String| TlsError::ChainOrder { position: rest.len() + 1, reason };
    let mut roots = RootCertStore::empty();
    roots.add(trusted.clone()).map_err(|error| refused(error.to_string()))?;
    let verifier = WebPkiServerVerifier::builder_with_provider(Arc::new(roots), Arc::clone(provider))
        .build()
        .map_err(|error| refused(error.to_string()))?;
    let Some((leaf, intermediates)) = rest.split_first() else { return Ok(()) };
    // A name that is surely in the certificate: the chain is judged here, not the name. A wildcard stands for any label.
    let name = sans(&parse(leaf)?)?.first().map(|name| name.replace('*', "any")).unwrap_or_default();
    let name = ServerName::try_from(name).map_err(|error| TlsError::ChainUnreadable(error.to_string()))?;
    let now = UnixTime::since_unix_epoch(Duration::from_secs(u64::try_from(now_unix_seconds).unwrap_or(0)));
    match verifier.verify_server_cert(leaf, intermediates, &name, &[], now) {
        Ok(_) | Err(Error::InvalidCertificate(CertificateError::NotValidForName)) => Ok(()),
        Err(error) => Err(refused(error.to_string())),
    }
}
