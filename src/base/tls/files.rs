//! Reads certificates and private keys out of the files that administrators have: PEM, DER, PKCS#12, in any encoding and order.
//! Must never put a piece of what it reads into an error: it may be of the key.

use p12_keystore::Pkcs12Archive;
use pkcs8::EncryptedPrivateKeyInfoRef;
use pkcs8::pkcs5::pbes2::Kdf;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use x509_parser::prelude::{FromDer as _, X509Certificate};

use super::TlsError;
use crate::input::text_of;
use crate::limits::{TLS_FILE_CERTIFICATES_MAX, TLS_KEY_ROUNDS_MAX, TLS_PEM_BYTES_MAX};

const BEGIN: &str = "-----BEGIN ";
const END: &str = "-----END ";
const DASHES: &str = "-----";

/// What the files of one upload hold, each thing once, in the order in which it was found.
#[derive(Default)]
pub(super) struct Found {
    /// Certificates, the server's own and those of authorities.
    pub(super) certificates: Vec<CertificateDer<'static>>,
    /// Private keys, not encrypted any more.
    pub(super) keys: Vec<PrivateKeyDer<'static>>,
}

impl Found {
    /// Reads files. `password` is for an encrypted key or a PKCS#12 file.
    ///
    /// # Errors
    /// What cannot be read, without any of it.
    pub(super) fn read(files: &[&[u8]], password: Option<&str>) -> Result<Found, TlsError> {
        let mut found = Found::default();
        for file in files {
            if file.len() > TLS_PEM_BYTES_MAX {
                return Err(TlsError::TooLarge);
            }
            found.read_file(file, password)?;
            if found.certificates.len() > TLS_FILE_CERTIFICATES_MAX {
                return Err(unreadable(&format!("there are more than {TLS_FILE_CERTIFICATES_MAX} certificates")));
            }
        }
        Ok(found)
    }

    fn read_file(&mut self, bytes: &[u8], password: Option<&str>) -> Result<(), TlsError> {
        match text_of(bytes) {
            Some(text) if text.trim().is_empty() => Ok(()),
            Some(text) if text.contains(BEGIN) => self.read_pem(&text, password),
            Some(text) => {
                // A binary file that travels as text, or a certificate copied without its first and last line.
                let der = base64(&text).ok_or_else(|| unreadable("there is a text that is neither PEM nor Base64"))?;
                self.read_der(&der, password)
            }
            None => self.read_der(bytes, password),
        }
    }

    fn read_pem(&mut self, text: &str, password: Option<&str>) -> Result<(), TlsError> {
        // A line's end that became two letters on its way through a form or a variable.
        let text = text.replace("\\r", "").replace("\\n", "\n");
        for block in text.split(BEGIN).skip(1) {
            let (label, rest) = block.split_once(DASHES).unwrap_or((block, ""));
            let label = label.trim();
            let secret = label.ends_with("PRIVATE KEY");
            let broken = |what: &str| match secret {
                true => TlsError::KeyUnreadable(format!("the private key {what}")),
                false => unreadable(&format!("a certificate {what}")),
            };
            match label {
                "CERTIFICATE REQUEST" | "NEW CERTIFICATE REQUEST" => {
                    return Err(unreadable(
                        "this is a request for a certificate; upload what the authority made of it",
                    ));
                }
                "OPENSSH PRIVATE KEY" => return Err(TlsError::KeyUnreadable("this is a key for SSH".to_owned())),
                "CERTIFICATE" | "X509 CERTIFICATE" | "TRUSTED CERTIFICATE" | "PKCS7" | "PKCS12" => {}
                _ if secret => {}
                _ => continue, // parameters, public keys, lists of what was revoked
            }
            let (body, _) = rest.split_once(END).ok_or_else(|| broken("is cut off: its last line is missing"))?;
            if body.contains("Proc-Type") {
                return Err(TlsError::KeyEncryptedOldForm);
            }
            if label == "ENCRYPTED PRIVATE KEY" && password.is_none() {
                return Err(TlsError::KeyEncrypted);
            }
            let der = base64(body).ok_or_else(|| broken("is damaged: it is no Base64"))?;
            match label {
                _ if secret => self.add_key(&der, password)?,
                "PKCS7" | "PKCS12" => self.read_der(&der, password)?,
                _ => self.add_certificate(&der)?,
            }
        }
        Ok(())
    }

    /// A binary file: whatever it turns out to be.
    fn read_der(&mut self, der: &[u8], password: Option<&str>) -> Result<(), TlsError> {
        // The object identifiers of data and of signed data, as their bytes stand in such files (RFC 7292; RFC 5652).
        let begins_with = |oid: &[u8]| der.windows(oid.len()).take(24).any(|bytes| bytes == oid);
        if begins_with(&[0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 0x01, 0x07, 0x01]) {
            self.read_pkcs12(der, password)
        } else if begins_with(&[0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 0x01, 0x07, 0x02]) {
            Err(unreadable("this is a .p7b file; export the certificate as PEM (Base64) or as .pfx instead"))
        } else if X509Certificate::from_der(der).is_ok() {
            self.add_certificate(der)
        } else if PrivateKeyDer::try_from(der).is_ok() || EncryptedPrivateKeyInfoRef::try_from(der).is_ok() {
            self.add_key(der, password)
        } else {
            Err(unreadable("there is a file that is neither PEM, DER nor PKCS#12"))
        }
    }

    fn read_pkcs12(&mut self, der: &[u8], password: Option<&str>) -> Result<(), TlsError> {
        use p12_keystore::error::Error;
        let archive = Pkcs12Archive::from_pkcs12(der, password.unwrap_or_default()).map_err(|error| match error {
            Error::MacError(_) if password.is_none() => TlsError::KeyEncrypted,
            Error::MacError(_) | Error::UnpadError => TlsError::PasswordWrong,
            Error::UnsupportedEncryptionScheme | Error::UnsupportedMacAlgorithm => {
                unreadable("the .pfx file is encrypted in a way that is not known here; export it with AES256-SHA256")
            }
            _ => unreadable("the .pfx file is damaged"),
        })?;
        for certificate in &archive.certs {
            self.add_certificate(certificate.cert.as_der())?;
        }
        for key in &archive.keys {
            self.add_key(key.key.as_der(), None)?;
        }
        Ok(())
    }

    fn add_certificate(&mut self, der: &[u8]) -> Result<(), TlsError> {
        let (rest, _) = X509Certificate::from_der(der).map_err(|_| unreadable("a certificate is damaged"))?;
        // Behind a "trusted" certificate OpenSSL writes what it may be used for.
        let certificate = CertificateDer::from(der[..der.len() - rest.len()].to_vec());
        if !self.certificates.contains(&certificate) {
            self.certificates.push(certificate);
        }
        Ok(())
    }

    fn add_key(&mut self, der: &[u8], password: Option<&str>) -> Result<(), TlsError> {
        let key = match EncryptedPrivateKeyInfoRef::try_from(der) {
            Ok(encrypted) => decrypt(&encrypted, password)?,
            Err(_) => der.to_vec(),
        };
        let key = PrivateKeyDer::try_from(key);
        let key = key.map_err(|_| TlsError::KeyUnreadable("the private key is damaged".to_owned()))?;
        if !self.keys.iter().any(|known| known.secret_der() == key.secret_der()) {
            self.keys.push(key);
        }
        Ok(())
    }
}

fn decrypt(encrypted: &EncryptedPrivateKeyInfoRef<'_>, password: Option<&str>) -> Result<Vec<u8>, TlsError> {
    let password = password.ok_or(TlsError::KeyEncrypted)?;
    let unknown = || TlsError::KeyUnreadable("it is encrypted in a way that is not known here".to_owned());
    let rounds = match &encrypted.encryption_algorithm.pbes2().ok_or_else(unknown)?.kdf {
        Kdf::Pbkdf2(kdf) => u64::from(kdf.iteration_count),
        Kdf::Scrypt(kdf) => kdf.cost_parameter.saturating_mul(u64::from(kdf.block_size)),
        _ => return Err(unknown()),
    };
    if rounds > TLS_KEY_ROUNDS_MAX {
        return Err(unknown());
    }
    // A wrong password gives nonsense, which may be noticed here or when the key is read.
    let plain = encrypted.decrypt(password).map_err(|_| TlsError::PasswordWrong)?;
    Ok(plain.as_bytes().to_vec())
}

fn unreadable(reason: &str) -> TlsError {
    TlsError::ChainUnreadable(reason.to_owned())
}

/// The bytes of a Base64 text, whatever blanks and line ends are in it; `None` when it is none, or holds nothing.
fn base64(text: &str) -> Option<Vec<u8>> {
    let signs: Vec<u8> = text.bytes().filter(|byte| !byte.is_ascii_whitespace()).collect();
    let der = data_encoding::BASE64.decode(&signs).ok()?;
    (!der.is_empty()).then_some(der)
}

/// One PEM block (RFC 7468).
pub(super) fn pem(label: &str, der: &[u8]) -> String {
    let mut text = format!("{BEGIN}{label}{DASHES}\n");
    for line in data_encoding::BASE64.encode(der).as_bytes().chunks(64) {
        text.push_str(&String::from_utf8_lossy(line));
        text.push('\n');
    }
    text.push_str(&format!("{END}{label}{DASHES}\n"));
    text
}
