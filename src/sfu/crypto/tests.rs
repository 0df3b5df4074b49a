//! The provider against the test vectors of the RFCs.

use super::PROVIDER;

fn hex(text: &str) -> Vec<u8> {
    data_encoding::HEXLOWER_PERMISSIVE.decode(text.as_bytes()).unwrap()
}

fn fixed<const N: usize>(text: &str) -> [u8; N] {
    hex(text).try_into().unwrap()
}

#[test]
fn hashes_match_rfc_2202_and_rfc_6234() {
    let mac = PROVIDER.sha1_hmac_provider.sha1_hmac(b"Jefe", &[b"what do ya ", b"want for nothing?"]);
    assert_eq!(mac, fixed("effcdf6ae5eb2fa2d27416d5f184df9c259a7c79"));
    assert_eq!(PROVIDER.sha1_provider.sha1(b"abc"), fixed("a9993e364706816aba3e25717850c26c9cd0d89d"));
    let expected = fixed("ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
    assert_eq!(PROVIDER.sha256_provider.sha256(b"abc"), expected);
}

#[test]
fn counter_mode_matches_rfc_3711_b2() {
    let (key, iv) = (fixed("2B7E151628AED2A6ABF7158809CF4F3C"), fixed("F0F1F2F3F4F5F6F7F8F9FAFBFCFD0000"));
    let (mut cipher, mut stream, mut plain) =
        (PROVIDER.srtp_provider.aes_128_cm_sha1_80().create_cipher(key, true), [0; 32], [1; 32]);
    cipher.encrypt(&iv, &[0; 32], &mut stream).unwrap();
    assert_eq!(stream, fixed("E03EAD0935C95E80E166B16DD92B4EB4D23513162B02D0F72A43A2FE4A5F97AB"));
    cipher.decrypt(&iv, &stream, &mut plain).unwrap();
    assert_eq!(plain, [0; 32]);
}

#[test]
fn key_derivation_matches_rfc_3711_b3_and_rfc_6188() {
    let (provider, mut derived) = (PROVIDER.srtp_provider, [0; 32]);
    let key = hex("E1F97A0D3E018BE0D64FA32C06DE4139");
    provider.srtp_aes_128_ecb_round(&key, &hex("0EC675AD498AFEEBB6960B3AABE60000"), &mut derived);
    assert_eq!(derived[..16], hex("C61E7A93744F39EE10734AFE3FF7A087"));
    let key = hex("f0f04914b513f2763a1b1fa130f10e2998f6f6e43e4309d1e622a0e332b9f1b6");
    provider.srtp_aes_256_ecb_round(&key, &hex("3b04803de51ee7c96423ab5b78d20000"), &mut derived);
    assert_eq!(derived[..16], hex("5ba1064e30ec51613cad926c5a28ef73"));
}

#[test]
fn gcm_matches_rfc_7714_and_refuses_a_changed_packet() {
    let (iv, header) = (fixed("51753c6580c2726f20718414"), hex("8040f17b8041f8d35501a0b2"));
    let text = b"Gallia est omnis divisa in partes tres";
    macro_rules! check {
        ($factory:ident, $ciphertext:literal, $tag:literal) => {
            let mut cipher = PROVIDER.srtp_provider.$factory().create_cipher(std::array::from_fn(|at| at as u8), true);
            let (mut sealed, mut plain) = ([0; 54], [0; 38]);
            cipher.encrypt(&iv, &header, text, &mut sealed).unwrap();
            assert_eq!(sealed, fixed(concat!($ciphertext, $tag)));
            assert_eq!(cipher.decrypt(&iv, &[&header[..5], &header[5..]], &sealed, &mut plain).unwrap(), 38);
            assert_eq!(&plain, text);
            assert!(cipher.decrypt(&iv, &[&header[1..]], &sealed, &mut plain).is_err());
            assert!(cipher.decrypt(&iv, &[&header], &sealed[..15], &mut plain).is_err());
            sealed[0] ^= 1;
            assert!(cipher.decrypt(&iv, &[&header], &sealed, &mut plain).is_err());
        };
    }
    check!(
        aead_aes_128_gcm,
        "f24de3a3fb34de6cacba861c9d7e4bcabe633bd50d294e6f42a5f47a51c7d19b36de3adf8833",
        "899d7f27beb16a9152cf765ee4390cce"
    );
    check!(
        aead_aes_256_gcm,
        "32b1de78a822fe12ef9f78fa332e33aab18012389a58e2f3b50b2a0276ffae0f1ba63799b87b",
        "7aa3db36dfffd6b0f9bb7878d7a76c13"
    );
}
