//! The key exchange X25519MLKEM768 (draft-ietf-tls-ecdhe-mlkem), which ring lacks. Current browsers send a share for it in their first
//! message. Without it rustls asks them for P-384, which costs a round trip and ten times the CPU time.
//!
//! Both shares and the secret are the ML-KEM part followed by the X25519 part.

use ml_kem::ml_kem_768::{DecapsulationKey, EncapsulationKey};
use ml_kem::{Decapsulate as _, KeyExport as _};
use rustls::crypto::ring::kx_group::X25519;
use rustls::crypto::{ActiveKeyExchange, CompletedKeyExchange, GetRandomFailed, SharedSecret, SupportedKxGroup};
use rustls::ffdhe_groups::FfdheGroup;
use rustls::{Error, NamedGroup, PeerMisbehaved, ProtocolVersion};

const X25519_BYTES: usize = 32;
const INVALID_SHARE: Error = Error::PeerMisbehaved(PeerMisbehaved::InvalidKeyShare);

#[derive(Debug)]
pub(super) struct X25519MlKem768;

fn random<const N: usize>() -> Result<[u8; N], GetRandomFailed> {
    let mut bytes = [0; N];
    getrandom::fill(&mut bytes).map_err(|_| GetRandomFailed)?;
    Ok(bytes)
}

impl SupportedKxGroup for X25519MlKem768 {
    fn start(&self) -> Result<Box<dyn ActiveKeyExchange>, Error> {
        let (key, classical) = (DecapsulationKey::from_seed(random()?.into()), X25519.start()?);
        let share = [&key.encapsulation_key().to_bytes()[..], classical.pub_key()].concat();
        Ok(Box::new(Offer { key, classical, share }))
    }

    fn start_and_complete(&self, client_share: &[u8]) -> Result<CompletedKeyExchange, Error> {
        let (key, point) = client_share.split_last_chunk::<X25519_BYTES>().ok_or(INVALID_SHARE)?;
        // `new` makes the modulus check of FIPS 203, 7.2.
        let key = EncapsulationKey::new(key.try_into().map_err(|_| INVALID_SHARE)?).map_err(|_| INVALID_SHARE)?;
        let (ciphertext, secret) = key.encapsulate_deterministic(&random()?.into());
        let classical = X25519.start_and_complete(point)?;
        Ok(CompletedKeyExchange {
            group: self.name(),
            pub_key: [&ciphertext[..], &classical.pub_key].concat(),
            secret: [&secret[..], classical.secret.secret_bytes()].concat().into(),
        })
    }

    fn ffdhe_group(&self) -> Option<FfdheGroup<'static>> {
        None
    }

    fn name(&self) -> NamedGroup {
        NamedGroup::X25519MLKEM768
    }

    fn usable_for_version(&self, version: ProtocolVersion) -> bool {
        version == ProtocolVersion::TLSv1_3
    }
}

/// A client's side of the exchange.
struct Offer {
    key: DecapsulationKey,
    classical: Box<dyn ActiveKeyExchange>,
    share: Vec<u8>,
}

impl ActiveKeyExchange for Offer {
    fn complete(self: Box<Self>, server_share: &[u8]) -> Result<SharedSecret, Error> {
        let (ciphertext, point) = server_share.split_last_chunk::<X25519_BYTES>().ok_or(INVALID_SHARE)?;
        let secret = self.key.decapsulate(ciphertext.try_into().map_err(|_| INVALID_SHARE)?);
        Ok([&secret[..], self.classical.complete(point)?.secret_bytes()].concat().into())
    }

    fn pub_key(&self) -> &[u8] {
        &self.share
    }

    fn ffdhe_group(&self) -> Option<FfdheGroup<'static>> {
        None
    }

    fn group(&self) -> NamedGroup {
        NamedGroup::X25519MLKEM768
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_sides_agree_and_malformed_shares_are_refused() {
        let offer = X25519MlKem768.start().unwrap();
        let (share, answer) = (offer.pub_key().to_vec(), X25519MlKem768.start_and_complete(offer.pub_key()).unwrap());
        assert_eq!((share.len(), answer.pub_key.len(), answer.secret.secret_bytes().len()), (1_216, 1_120, 64));
        assert_eq!(offer.complete(&answer.pub_key).unwrap().secret_bytes(), answer.secret.secret_bytes());
        assert_ne!(X25519MlKem768.start_and_complete(&share).unwrap().pub_key[..1_088], answer.pub_key[..1_088]);

        let (key, point) = share.split_at(1_184);
        let (unreduced, zero_point) = ([&[0xff; 1_184], point].concat(), [key, &[0; 32]].concat());
        for wrong in [&[][..], &share[1..], &[&share[..], &[0]].concat(), &unreduced, &zero_point] {
            assert!(X25519MlKem768.start_and_complete(wrong).is_err(), "{} bytes", wrong.len());
        }
        assert!(X25519MlKem768.start().unwrap().complete(&answer.pub_key[1..]).is_err());
    }
}
