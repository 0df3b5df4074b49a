//! The validity periods of the certificates that the settings name.
//!
//! A data node has the CA's key, so the end of its certificate protects nothing. While the settings name that very certificate it is
//! accepted at any time, and nodes that were off past their renewal can meet and renew. A witness's certificate does expire.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use holdfast_core::failover::Member;
use holdfast_core::rows::PairMemberKind;
use parking_lot::Mutex;
use rustls::client::danger::HandshakeSignatureValid;
use rustls::pki_types::{CertificateDer, UnixTime};
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::{DigitallySignedStruct, DistinguishedName, Error, SignatureScheme};

use super::allowed::SharedAllowed;
use super::identity::{Fingerprint, fingerprint, valid_until};

#[derive(Debug)]
pub(super) struct Pinned {
    pub(super) allowed: SharedAllowed,
    /// The last certificate that each member has shown, and its end in Unix seconds.
    seen: Mutex<BTreeMap<Member, (Fingerprint, i64)>>,
}

impl Pinned {
    pub(super) fn new(allowed: SharedAllowed) -> Self {
        Self { allowed, seen: Mutex::default() }
    }

    /// The time at which a peer's certificate has to be valid. Also notes its end.
    pub(super) fn verification_time(&self, leaf: &CertificateDer<'_>, now: UnixTime) -> UnixTime {
        let (allowed, shown) = (self.allowed.load(), fingerprint(leaf));
        let Some((number, member)) = allowed.members.iter().find(|(_, member)| member.fingerprint == shown) else {
            return now;
        };
        let Some(until) = valid_until(leaf) else { return now };
        self.seen.lock().insert(*number, (shown, until));
        let end = u64::try_from(until).ok().filter(|_| member.kind == PairMemberKind::Data);
        end.map_or(now, |end| UnixTime::since_unix_epoch(Duration::from_secs(end)))
    }

    /// When the current witness's certificate ends, in Unix seconds, once it has shown it.
    pub(super) fn witness_until(&self) -> Option<i64> {
        let allowed = self.allowed.load();
        let (number, witness) = allowed.members.iter().find(|(_, member)| member.kind == PairMemberKind::Witness)?;
        self.seen.lock().get(number).filter(|(shown, _)| *shown == witness.fingerprint).map(|(_, until)| *until)
    }
}

/// Verifies clients at [`Pinned::verification_time`].
#[derive(Debug)]
pub(super) struct PinnedClients {
    pub(super) pinned: Arc<Pinned>,
    pub(super) inner: Arc<dyn ClientCertVerifier>,
}

impl ClientCertVerifier for PinnedClients {
    fn client_auth_mandatory(&self) -> bool {
        self.inner.client_auth_mandatory()
    }

    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        self.inner.root_hint_subjects()
    }

    fn verify_client_cert(
        &self,
        leaf: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<ClientCertVerified, Error> {
        self.inner.verify_client_cert(leaf, intermediates, self.pinned.verification_time(leaf, now))
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        cert: &CertificateDer<'_>,
        dss: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.inner.verify_tls12_signature(message, cert, dss)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        cert: &CertificateDer<'_>,
        dss: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.inner.verify_tls13_signature(message, cert, dss)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.inner.supported_verify_schemes()
    }
}

#[cfg(test)]
mod tests {
    use super::super::{Allowed, AllowedMember, PairPki};
    use super::*;

    #[test]
    fn only_a_data_node_that_the_settings_name_outlives_its_certificate() {
        let dir = tempfile::tempdir().unwrap();
        let pki = PairPki::load_or_create(dir.path(), [7; 16], 1, 1_000_000_000).unwrap();
        let (own, until, now) = (pki.as_allowed(), pki.validity().certificate_until, UnixTime::now());
        for (member, time, witness_until) in [
            (own, until as u64, None),
            (AllowedMember { fingerprint: [0; 32], ..own }, now.as_secs(), None),
            (AllowedMember { kind: PairMemberKind::Witness, ..own }, now.as_secs(), Some(until)),
        ] {
            let pinned = Pinned::new(SharedAllowed::default());
            pinned.allowed.store(Arc::new(Allowed { members: [(1, member)].into(), ..Allowed::default() }));
            assert_eq!(pinned.verification_time(&pki.certificate, now).as_secs(), time);
            assert_eq!(pinned.witness_until(), witness_until);
        }
    }
}
