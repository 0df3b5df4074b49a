//! The Ed25519 signature of a manifest.

use data_encoding::HEXLOWER;
use ring::signature::{ED25519, Ed25519KeyPair, KeyPair as _, UnparsedPublicKey};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The Ed25519 signature of the bytes of `manifest.json`.
#[derive(Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct Signature {
    /// The public key, in hex.
    public_key: String,
    /// The signature, in hex.
    signature: String,
}

impl Signature {
    /// The key's fingerprint, if the signature is valid.
    pub(super) fn check(&self, manifest: &[u8]) -> Option<String> {
        let key = HEXLOWER.decode(self.public_key.as_bytes()).ok()?;
        let signature = HEXLOWER.decode(self.signature.as_bytes()).ok()?;
        UnparsedPublicKey::new(&ED25519, &key).verify(manifest, &signature).ok()?;
        Some(blake3::hash(&key).to_string())
    }
}

/// The key that signs exports.
pub struct SigningKey(Ed25519KeyPair);

impl SigningKey {
    /// `None` unless the seed has 32 bytes.
    #[must_use]
    pub fn from_seed(seed: &[u8]) -> Option<Self> {
        Ed25519KeyPair::from_seed_unchecked(seed).ok().map(Self)
    }

    /// The BLAKE3 of the public key, in hex.
    #[must_use]
    pub fn fingerprint(&self) -> String {
        blake3::hash(self.0.public_key().as_ref()).to_string()
    }

    pub(super) fn sign(&self, manifest: &[u8]) -> Signature {
        Signature {
            public_key: HEXLOWER.encode(self.0.public_key().as_ref()),
            signature: HEXLOWER.encode(self.0.sign(manifest).as_ref()),
        }
    }
}
