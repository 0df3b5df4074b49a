//! Certificates for tests: right ones, and wrong in every way.

use bytes::Bytes;
use holdfast_core::failover::Member;
use holdfast_core::rows::PairMemberKind;
use rustls::pki_types::CertificateDer;

use super::super::tls::Shown;
use super::super::{
    Allowed, JoinKey, JoinedFiles, Membership, PairCa, PairPki, PeerCertificates, PeerTls, SharedAllowed,
};
use crate::wire::JoinAnswer;

pub(crate) const CLUSTER: [u8; 16] = [7; 16];
pub(crate) const YEAR_SECONDS: i64 = 365 * 24 * 3600;

pub(crate) fn now_seconds() -> i64 {
    jiff::Timestamp::now().as_second()
}

/// A pair's CA and who is allowed.
pub(crate) struct Issuing {
    pub(crate) ca: PairCa,
    pub(crate) allowed: SharedAllowed,
    dir: tempfile::TempDir,
}

impl Issuing {
    pub(crate) fn new() -> Self {
        let ca = PairCa::make(now_seconds()).unwrap();
        Self { ca, allowed: SharedAllowed::default(), dir: tempfile::tempdir().unwrap() }
    }

    /// A member as it is after joining, on disk and allowed.
    pub(crate) fn member(&self, member: Member, kind: PairMemberKind) -> PairPki {
        let key = JoinKey::make().unwrap();
        let leaf = self.ca.sign(&key.request().unwrap(), (&CLUSTER, member), now_seconds()).unwrap();
        let (ca, ca_key) = (Bytes::from(self.ca.certificate().to_vec()), Bytes::from(self.ca.key_der()));
        let answer = JoinAnswer {
            member,
            chain: vec![leaf.to_vec().into()],
            ca: ca.clone(),
            ca_key: Some(ca_key.clone()),
            cluster: CLUSTER,
            settings: Bytes::from_static(b"settings"),
            web_ca: Some(ca),
            web_ca_key: Some(ca_key),
        };
        let membership = Membership { cluster: CLUSTER, member, kind };
        let joined = JoinedFiles { key: &key, answer: &answer, membership };
        let pki = PairPki::store_joined(&self.dir_of(member), &joined).unwrap();
        self.allow(member, &pki);
        pki
    }

    /// The pair directory of a member.
    pub(crate) fn dir_of(&self, member: Member) -> std::path::PathBuf {
        self.dir.path().join(format!("pair-{member}"))
    }

    pub(crate) fn allow(&self, member: Member, pki: &PairPki) {
        self.change(|allowed| {
            allowed.members.insert(member, pki.as_allowed());
        });
    }

    pub(crate) fn change(&self, change: impl Fn(&mut Allowed)) {
        self.allowed.rcu(|allowed| {
            let mut allowed = (**allowed).clone();
            change(&mut allowed);
            allowed
        });
    }

    /// TLS of a member as it should be.
    pub(crate) fn tls(&self, member: Member, kind: PairMemberKind) -> PeerTls {
        self.member(member, kind).tls(self.allowed.clone()).unwrap()
    }

    /// TLS that trusts this CA, and shows a certificate that `issuer` made at some time for some cluster.
    pub(crate) fn odd_tls(
        &self,
        issuer: &PairCa,
        (cluster, member): (&[u8; 16], Member),
        issued_seconds: i64,
    ) -> PeerTls {
        let key = JoinKey::make().unwrap();
        let leaf = issuer.sign(&key.request().unwrap(), (cluster, member), issued_seconds).unwrap();
        self.showing(leaf, &key)
    }

    fn showing(&self, leaf: CertificateDer<'static>, key: &JoinKey) -> PeerTls {
        let shown = Shown { chain: vec![leaf, self.ca.certificate().clone()], key: key.der() };
        PeerTls::Certificates(PeerCertificates::new(self.ca.certificate(), shown, self.allowed.clone()).unwrap().into())
    }
}
