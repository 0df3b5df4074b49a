//! Connects str0m to ring, `aes`, `ctr` and `dimpl`. No algorithm is implemented here.

mod dtls;
mod srtp;
#[cfg(test)]
mod tests;

use ring::{digest, hmac};
use str0m_proto::crypto::{CryptoProvider, Sha1HmacProvider, Sha1Provider, Sha256Provider};

#[derive(Debug)]
pub(crate) struct Libraries;

pub(crate) const PROVIDER: CryptoProvider = CryptoProvider {
    srtp_provider: &Libraries,
    sha1_hmac_provider: &Libraries,
    sha1_provider: &Libraries,
    sha256_provider: &Libraries,
    dtls_provider: &Libraries,
};

fn array<const N: usize>(hash: impl AsRef<[u8]>) -> [u8; N] {
    hash.as_ref().try_into().expect("a hash has the length of its algorithm")
}

impl Sha1HmacProvider for Libraries {
    fn sha1_hmac(&self, key: &[u8], payloads: &[&[u8]]) -> [u8; 20] {
        let mut context = hmac::Context::with_key(&hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, key));
        payloads.iter().for_each(|payload| context.update(payload));
        array(context.sign())
    }
}

impl Sha1Provider for Libraries {
    fn sha1(&self, data: &[u8]) -> [u8; 20] {
        array(digest::digest(&digest::SHA1_FOR_LEGACY_USE_ONLY, data))
    }
}

impl Sha256Provider for Libraries {
    fn sha256(&self, data: &[u8]) -> [u8; 32] {
        array(digest::digest(&digest::SHA256, data))
    }
}
