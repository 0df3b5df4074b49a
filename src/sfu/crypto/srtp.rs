//! The ciphers of SRTP: AES in counter mode (RFC 3711) and AES-GCM (RFC 7714).

use aes::cipher::{BlockCipherEncrypt, KeyInit, KeyIvInit as _, StreamCipher as _};
use ring::aead::{AES_128_GCM, AES_256_GCM, Aad, LessSafeKey, Nonce, Tag, UnboundKey};
use str0m_proto::crypto::{
    AeadAes128GcmCipher, AeadAes256GcmCipher, Aes128CmSha1_80Cipher, CryptoError, SrtpProvider, SupportedAeadAes128Gcm,
    SupportedAeadAes256Gcm, SupportedAes128CmSha1_80,
};

use super::Libraries;

impl SrtpProvider for Libraries {
    fn aes_128_cm_sha1_80(&self) -> &'static dyn SupportedAes128CmSha1_80 {
        &Self
    }

    fn aead_aes_128_gcm(&self) -> &'static dyn SupportedAeadAes128Gcm {
        &Self
    }

    fn aead_aes_256_gcm(&self) -> &'static dyn SupportedAeadAes256Gcm {
        &Self
    }

    fn srtp_aes_128_ecb_round(&self, key: &[u8], input: &[u8], output: &mut [u8]) {
        encrypt_block::<aes::Aes128>(key, input, output);
    }

    fn srtp_aes_256_ecb_round(&self, key: &[u8], input: &[u8], output: &mut [u8]) {
        encrypt_block::<aes::Aes256>(key, input, output);
    }
}

/// One step of the key derivation, which reads only the first block of `output`.
fn encrypt_block<C: KeyInit + BlockCipherEncrypt>(key: &[u8], input: &[u8], output: &mut [u8]) {
    let mut block = aes::cipher::Block::<C>::try_from(input).expect("str0m passes one block");
    C::new_from_slice(key).expect("str0m chooses the cipher by the key's length").encrypt_block(&mut block);
    output[..block.len()].copy_from_slice(&block);
}

fn failure() -> CryptoError {
    CryptoError::Other("the packet is too short or not authentic".to_owned())
}

/// Copies `input` to the start of `output`, for ciphers that work in place.
fn copy<'a>(input: &[u8], output: &'a mut [u8]) -> Result<&'a mut [u8], CryptoError> {
    let start = output.get_mut(..input.len()).ok_or_else(failure)?;
    start.copy_from_slice(input);
    Ok(start)
}

struct CounterMode([u8; 16]);

impl std::fmt::Debug for CounterMode {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        out.write_str("CounterMode")
    }
}

impl SupportedAes128CmSha1_80 for Libraries {
    fn create_cipher(&self, key: [u8; 16], _encrypt: bool) -> Box<dyn Aes128CmSha1_80Cipher> {
        Box::new(CounterMode(key))
    }
}

impl Aes128CmSha1_80Cipher for CounterMode {
    fn encrypt(&mut self, iv: &[u8; 16], input: &[u8], output: &mut [u8]) -> Result<(), CryptoError> {
        ctr::Ctr128BE::<aes::Aes128>::new(&self.0.into(), iv.into()).apply_keystream(copy(input, output)?);
        Ok(())
    }

    fn decrypt(&mut self, iv: &[u8; 16], input: &[u8], output: &mut [u8]) -> Result<(), CryptoError> {
        self.encrypt(iv, input, output)
    }
}

#[derive(Debug)]
struct Gcm(LessSafeKey);

/// str0m has one pair of traits for each key length.
macro_rules! gcm {
    ($factory:ident, $cipher:ident, $algorithm:ident, $key_bytes:literal) => {
        impl $factory for Libraries {
            fn create_cipher(&self, key: [u8; $key_bytes], _encrypt: bool) -> Box<dyn $cipher> {
                let key = UnboundKey::new(&$algorithm, &key).expect("the key has the algorithm's length");
                Box::new(Gcm(LessSafeKey::new(key)))
            }
        }

        impl $cipher for Gcm {
            fn encrypt(
                &mut self,
                iv: &[u8; 12],
                aad: &[u8],
                input: &[u8],
                output: &mut [u8],
            ) -> Result<(), CryptoError> {
                let nonce = Nonce::assume_unique_for_key(*iv);
                let tag = self.0.seal_in_place_separate_tag(nonce, Aad::from(aad), copy(input, output)?);
                copy(tag.map_err(|_| failure())?.as_ref(), &mut output[input.len()..]).map(drop)
            }

            fn decrypt(
                &mut self,
                iv: &[u8; 12],
                aads: &[&[u8]],
                input: &[u8],
                output: &mut [u8],
            ) -> Result<usize, CryptoError> {
                let (text, tag) = input.split_last_chunk::<16>().ok_or_else(failure)?;
                let (nonce, aad) = (Nonce::assume_unique_for_key(*iv), Aad::from(aads.concat()));
                let opened = self.0.open_in_place_separate_tag(nonce, aad, Tag::from(*tag), copy(text, output)?, 0..);
                opened.map(|plain| plain.len()).map_err(|_| failure())
            }
        }
    };
}

gcm!(SupportedAeadAes128Gcm, AeadAes128GcmCipher, AES_128_GCM, 16);
gcm!(SupportedAeadAes256Gcm, AeadAes256GcmCipher, AES_256_GCM, 32);
