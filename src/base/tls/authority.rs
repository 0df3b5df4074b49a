//! The own certification authority: made at first start, it issues this node's certificate.

use std::fs;
use std::io;
use std::net::IpAddr;
use std::path::Path;
use std::time::Duration;

use rcgen::{
    BasicConstraints, CertificateParams, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyIdMethod, KeyPair,
    KeyUsagePurpose, PKCS_ECDSA_P256_SHA256, SanType, SerialNumber, date_time_ymd,
};
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;

use super::TlsError;
use super::info::{CertificateInfo, issuer_key_identifier, key_identifier, parse};
use crate::input::text_of;
use crate::limits::{TLS_BACKDATE_HOURS, TLS_CA_DAYS, TLS_NODE_DAYS};
use crate::ops::durable_file::{create_private_dir, remove_durably, write_private};

const CA_FILE: &str = "ca.pem";
const CA_KEY_FILE: &str = "ca-key.pem";
/// An imported CA with its key, until it has replaced both files above.
const IMPORT_FILE: &str = "ca-import.pem";

/// The own CA, loaded.
pub(super) struct Authority {
    pem: String,
    der: CertificateDer<'static>,
    issuer: Issuer<'static, KeyPair>,
}

impl Authority {
    /// Loads the CA of `dir`; `None` before it is created.
    pub(super) fn load(dir: &Path) -> Result<Option<Authority>, TlsError> {
        let (ca_path, key_path) = (dir.join(CA_FILE), dir.join(CA_KEY_FILE));
        let text = |path: &Path| -> Result<Option<String>, TlsError> {
            let bytes = read_optional(path)?;
            Ok(bytes.map(|bytes| text_of(&bytes).unwrap_or_default()))
        };
        match (text(&ca_path)?, text(&key_path)?) {
            (Some(pem), Some(key_pem)) => Authority::from_pem(dir, pem, &key_pem).map(Some),
            (Some(_), None) => {
                Err(TlsError::Authority { path: key_path, reason: "the key of the own CA is missing".to_owned() })
            }
            // The key is written first: alone it is what a killed first start left, and signed nothing.
            (None, _) => Ok(None),
        }
    }

    /// Loads the CA of `dir`, or creates it.
    pub(super) fn load_or_create(dir: &Path, now_unix_seconds: i64) -> Result<Authority, TlsError> {
        Authority::finish_import(dir)?;
        if let Some(authority) = Authority::load(dir)? {
            return Ok(authority);
        }
        let (ca_path, key_path) = (dir.join(CA_FILE), dir.join(CA_KEY_FILE));
        create_private_dir(dir).map_err(TlsError::io("create", dir))?;
        let (pem, key_pem) = make_ca(now_unix_seconds)?;
        write_private(&key_path, key_pem.as_bytes()).map_err(TlsError::io("write", &key_path))?;
        write_private(&ca_path, pem.as_bytes()).map_err(TlsError::io("write", &ca_path))?;
        Authority::from_pem(dir, pem, &key_pem)
    }

    /// The certificate and then the key, as one PEM text.
    pub(super) fn export(&self) -> String {
        format!("{}\n{}", self.pem.trim_end(), self.issuer.key().serialize_pem())
    }

    fn from_export(dir: &Path, exported: &[u8]) -> Result<Authority, TlsError> {
        let text = String::from_utf8_lossy(exported);
        let (pem, key_pem) = text.split_at(text.rfind("-----BEGIN ").unwrap_or(0));
        Authority::from_pem(dir, pem.to_owned(), key_pem)
    }

    /// Replaces the CA of `dir` with an exported one. After a crash, the next start completes it.
    pub(super) fn import(dir: &Path, exported: &[u8]) -> Result<(), TlsError> {
        Authority::from_export(dir, exported)?;
        create_private_dir(dir).map_err(TlsError::io("create", dir))?;
        let path = dir.join(IMPORT_FILE);
        write_private(&path, exported).map_err(TlsError::io("write", &path))?;
        Authority::finish_import(dir)
    }

    fn finish_import(dir: &Path) -> Result<(), TlsError> {
        let import = dir.join(IMPORT_FILE);
        let Some(exported) = read_optional(&import)? else { return Ok(()) };
        let authority = Authority::from_export(dir, &exported)?;
        for (file, text) in [(CA_KEY_FILE, authority.issuer.key().serialize_pem()), (CA_FILE, authority.pem)] {
            let path = dir.join(file);
            write_private(&path, text.as_bytes()).map_err(TlsError::io("write", &path))?;
        }
        remove_durably(&import).map_err(TlsError::io("remove", &import))
    }

    /// Replaces the CA certificate with one that is valid from now. Name, key and key identifier stay, so every node certificate
    /// verifies against both the old and the new one.
    pub(super) fn renew(&mut self, dir: &Path, now_unix_seconds: i64) -> Result<(), TlsError> {
        let old = parse(&self.der)?;
        let name = old.subject().iter_common_name().find_map(|name| name.as_str().ok()).unwrap_or_default();
        let mut params = ca_params(name, now_unix_seconds)?;
        if let Some(identifier) = key_identifier(&old) {
            params.key_identifier_method = KeyIdMethod::PreSpecified(identifier.to_vec());
        }
        let new = params.self_signed(self.issuer.key()).map_err(issue_error)?;
        if parse(new.der())?.subject().as_raw() != old.subject().as_raw() {
            return Err(issue_error("ca.pem was not created by this server; renew it where it was issued"));
        }
        let (path, pem) = (dir.join(CA_FILE), new.pem());
        write_private(&path, pem.as_bytes()).map_err(TlsError::io("write", &path))?;
        (self.pem, self.der) = (pem, new.der().clone());
        Ok(())
    }

    /// Takes a certificate for the same name and key if it lasts longer and is valid now. Returns whether it did.
    pub(super) fn adopt(&mut self, dir: &Path, pem: &str, now_unix_seconds: i64) -> Result<bool, TlsError> {
        let Ok(other) = Authority::from_pem(dir, pem.to_owned(), &self.issuer.key().serialize_pem()) else {
            return Ok(false);
        };
        let (old, new) = (parse(&self.der)?, parse(&other.der)?);
        let is_renewal = new.subject().as_raw() == old.subject().as_raw()
            && new.validity().not_after > old.validity().not_after
            && new.validity().not_before.timestamp() <= now_unix_seconds;
        if is_renewal {
            let path = dir.join(CA_FILE);
            write_private(&path, pem.as_bytes()).map_err(TlsError::io("write", &path))?;
            *self = other;
        }
        Ok(is_renewal)
    }

    /// The CA certificate's name and validity.
    pub(super) fn info(&self) -> Result<CertificateInfo, TlsError> {
        CertificateInfo::read(&self.der, true)
    }

    fn from_pem(dir: &Path, pem: String, key_pem: &str) -> Result<Authority, TlsError> {
        let damaged = |file: &str, reason: String| TlsError::Authority { path: dir.join(file), reason };
        // What a parser says of a key may hold a part of it.
        let no_key = |_| damaged(CA_KEY_FILE, "there is no private key in it that can be read".to_owned());
        let key = KeyPair::from_pem(key_pem).map_err(no_key)?;
        let no_certificate = |_| damaged(CA_FILE, "there is no certificate in it that can be read".to_owned());
        let der = CertificateDer::from_pem_slice(pem.as_bytes()).map_err(no_certificate)?;
        let certificate = parse(&der).map_err(|error| damaged(CA_FILE, error.to_string()))?;
        if certificate.public_key().subject_public_key.data.as_ref() != key.public_key_raw() {
            return Err(damaged(CA_KEY_FILE, "the key does not belong to ca.pem".to_owned()));
        }
        let issuer = Issuer::from_ca_cert_der(&der, key).map_err(|error| damaged(CA_FILE, error.to_string()))?;
        Ok(Authority { pem, der, issuer })
    }

    /// The CA certificate in PEM form: what clients import.
    pub(super) fn pem(&self) -> &str {
        &self.pem
    }

    /// SHA-256 of the CA certificate in hex with colons.
    pub(super) fn fingerprint(&self) -> String {
        super::info::fingerprint(&self.der)
    }

    /// Whether this CA issued `certificate`: the issuer's name and key identifier are the CA's.
    pub(super) fn issued(&self, certificate: &CertificateDer<'_>) -> bool {
        let (Ok(ca), Ok(certificate)) = (parse(&self.der), parse(certificate)) else { return false };
        certificate.issuer().as_raw() == ca.subject().as_raw()
            && key_identifier(&ca).is_some_and(|ours| issuer_key_identifier(&certificate) == Some(ours))
    }

    /// A new key and certificate for `names`, as one PEM text: certificate, then key.
    pub(super) fn issue(&self, names: &[String], now_unix_seconds: i64) -> Result<String, TlsError> {
        let mut params = CertificateParams::default();
        for name in names {
            params.subject_alt_names.push(match name.parse::<IpAddr>() {
                Ok(address) => SanType::IpAddress(address),
                Err(_) => SanType::DnsName(name.as_str().try_into().map_err(issue_error)?),
            });
        }
        params.distinguished_name.remove(DnType::CommonName);
        params.distinguished_name.push(DnType::CommonName, "Holdfast node");
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        // Both: on a pair the nodes are each other's clients.
        params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth];
        params.use_authority_key_identifier_extension = true;
        set_validity(&mut params, now_unix_seconds, TLS_NODE_DAYS)?;
        let key = KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256).map_err(issue_error)?;
        let certificate = params.signed_by(&key, &self.issuer).map_err(issue_error)?;
        Ok(format!("{}{}", certificate.pem(), key.serialize_pem()))
    }
}

fn make_ca(now_unix_seconds: i64) -> Result<(String, String), TlsError> {
    let mut short_id = [0_u8; 4];
    getrandom::fill(&mut short_id).map_err(issue_error)?;
    // The id tells two installations apart in a client's list of authorities.
    let name = format!("Holdfast CA {}", data_encoding::HEXLOWER.encode(&short_id));
    let key = KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256).map_err(issue_error)?;
    let certificate = ca_params(&name, now_unix_seconds)?.self_signed(&key).map_err(issue_error)?;
    Ok((certificate.pem(), key.serialize_pem()))
}

fn ca_params(name: &str, now_unix_seconds: i64) -> Result<CertificateParams, TlsError> {
    let mut params = CertificateParams::default();
    params.distinguished_name.remove(DnType::CommonName);
    params.distinguished_name.push(DnType::CommonName, name);
    // No intermediate below it: it signs nodes, nothing else.
    params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
    set_validity(&mut params, now_unix_seconds, TLS_CA_DAYS)?;
    Ok(params)
}

fn set_validity(params: &mut CertificateParams, now_unix_seconds: i64, days: u64) -> Result<(), TlsError> {
    let backdated = u64::try_from(now_unix_seconds).map_err(issue_error)?.saturating_sub(TLS_BACKDATE_HOURS * 3600);
    params.not_before = date_time_ymd(1970, 1, 1) + Duration::from_secs(backdated);
    params.not_after = params.not_before + Duration::from_secs(days * 24 * 3600);
    let mut serial = [0_u8; 16];
    getrandom::fill(&mut serial).map_err(issue_error)?;
    // Positive and never zero (RFC 5280, 4.1.2.2).
    serial[0] = serial[0] & 0x7f | 0x40;
    params.serial_number = Some(SerialNumber::from_slice(&serial));
    Ok(())
}

fn issue_error(reason: impl std::fmt::Display) -> TlsError {
    TlsError::Issue(reason.to_string())
}

pub(super) fn read_optional(path: &Path) -> Result<Option<Vec<u8>>, TlsError> {
    match fs::read(path) {
        Ok(bytes) => Ok(Some(bytes)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(source) => Err(TlsError::io("read", path)(source)),
    }
}
