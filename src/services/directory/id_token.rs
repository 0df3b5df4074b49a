//! Whether an ID token is to be believed (OpenID Connect Core, 3.1.3.7). Pure.

use data_encoding::BASE64URL_NOPAD;
use ring::signature::{self, RsaPublicKeyComponents, UnparsedPublicKey};
use serde_json::Value;

use crate::limits::PROVIDER_CLOCK_SECONDS;

/// What a token has to say.
pub(super) struct Expected<'a> {
    pub(super) issuer: &'a str,
    pub(super) client: &'a str,
    pub(super) nonce: &'a str,
    pub(super) now_seconds: u64,
}

fn bytes(text: &str) -> Vec<u8> {
    BASE64URL_NOPAD.decode(text.trim_end_matches('=').as_bytes()).unwrap_or_default()
}

/// The claims of a token that one of the provider's `keys` has signed, or what is wrong with it.
pub(super) fn claims(token: &str, keys: &Value, expected: &Expected<'_>) -> Result<Value, &'static str> {
    let (signed, signature) = token.rsplit_once('.').unwrap_or_default();
    let (head, body) = signed.split_once('.').ok_or("there is no ID token")?;
    let [head, claims]: [Value; 2] = [head, body].map(|part| serde_json::from_slice(&bytes(part)).unwrap_or_default());
    let mut keys = keys["keys"].as_array().into_iter().flatten().filter(|key| key["use"] != "enc");
    let is_ours = match &claims["aud"] {
        Value::Array(all) => {
            all.iter().any(|one| one == expected.client) && (all.len() == 1 || !claims["azp"].is_null())
        }
        one => one == expected.client,
    };
    let ahead = |claim: &str| Some(claims[claim].as_f64()? - expected.now_seconds as f64);
    let leeway = PROVIDER_CLOCK_SECONDS as f64;
    let has_begun = ["iat", "nbf"].into_iter().filter_map(ahead).all(|seconds| seconds <= leeway);
    let checks = [
        (
            keys.any(|key| has_signed(key, &head, signed.as_bytes(), &bytes(signature))),
            "the ID token has no good signature by RS256, PS256 or ES256",
        ),
        (claims["iss"] == expected.issuer, "the ID token is of another issuer"),
        (
            is_ours && claims.get("azp").is_none_or(|party| party == expected.client),
            "the ID token is for another client",
        ),
        (claims["nonce"] == expected.nonce, "the ID token is of another sign-in"),
        (
            has_begun && ahead("exp") > Some(-leeway),
            "the ID token is of another time: compare the clocks of provider and server",
        ),
        (claims["sub"].as_str().is_some_and(|subject| (1..=255).contains(&subject.len())), "the ID token names nobody"),
    ];
    checks.into_iter().find(|(holds, _)| !holds).map_or(Ok(claims), |(_, why)| Err(why))
}

fn has_signed(key: &Value, head: &Value, signed: &[u8], signature: &[u8]) -> bool {
    let part = |name: &str| bytes(key[name].as_str().unwrap_or_default());
    // Some providers write a sign before the number.
    let number = |name: &str| part(name).into_iter().skip_while(|byte| *byte == 0).collect::<Vec<u8>>();
    let rsa = |way| RsaPublicKeyComponents { n: number("n"), e: number("e") }.verify(way, signed, signature).is_ok();
    match head["alg"].as_str().zip(key["kty"].as_str()).filter(|_| head["crit"].is_null()) {
        Some(("RS256", "RSA")) => rsa(&signature::RSA_PKCS1_2048_8192_SHA256),
        Some(("PS256", "RSA")) => rsa(&signature::RSA_PSS_2048_8192_SHA256),
        Some(("ES256", "EC")) => {
            let point = [vec![4], part("x"), part("y")].concat();
            UnparsedPublicKey::new(&signature::ECDSA_P256_SHA256_FIXED, point).verify(signed, signature).is_ok()
        }
        _ => false,
    }
}
