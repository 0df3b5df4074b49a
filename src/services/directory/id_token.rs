//! Whether an ID token is to be believed (OpenID Connect Core, 3.1.3.7). Pure.

use data_encoding::BASE64URL_NOPAD;
use p521::ecdsa::signature::Verifier as _;
use ring::hmac;
use ring::signature::{self, EcdsaVerificationAlgorithm, RsaParameters, RsaPublicKeyComponents, UnparsedPublicKey};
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
pub(super) fn claims(token: &str, keys: &Keys, expected: &Expected<'_>) -> Result<Value, &'static str> {
    let (signed, signature) = token.rsplit_once('.').unwrap_or_default();
    let (head, body) = signed.split_once('.').ok_or("there is no ID token")?;
    let [head, claims]: [Value; 2] = [head, body].map(|part| serde_json::from_slice(&bytes(part)).unwrap_or_default());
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
            head["crit"].is_null()
                && keys.verify(head["alg"].as_str().unwrap_or_default(), signed.as_bytes(), &bytes(signature)),
            "the ID token has no valid signature by one of the provider's keys",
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

/// A signature algorithm (RFC 7518, 3.1; RFC 8037).
enum Algorithm {
    Hmac(hmac::Algorithm),
    Rsa(&'static RsaParameters),
    Ecdsa(&'static EcdsaVerificationAlgorithm),
    EcdsaP521,
    Ed25519,
}

impl Algorithm {
    fn named(name: &str) -> Option<Self> {
        Some(match name {
            "HS256" => Self::Hmac(hmac::HMAC_SHA256),
            "HS384" => Self::Hmac(hmac::HMAC_SHA384),
            "HS512" => Self::Hmac(hmac::HMAC_SHA512),
            "RS256" => Self::Rsa(&signature::RSA_PKCS1_2048_8192_SHA256),
            "RS384" => Self::Rsa(&signature::RSA_PKCS1_2048_8192_SHA384),
            "RS512" => Self::Rsa(&signature::RSA_PKCS1_2048_8192_SHA512),
            "PS256" => Self::Rsa(&signature::RSA_PSS_2048_8192_SHA256),
            "PS384" => Self::Rsa(&signature::RSA_PSS_2048_8192_SHA384),
            "PS512" => Self::Rsa(&signature::RSA_PSS_2048_8192_SHA512),
            "ES256" => Self::Ecdsa(&signature::ECDSA_P256_SHA256_FIXED),
            "ES384" => Self::Ecdsa(&signature::ECDSA_P384_SHA384_FIXED),
            "ES512" => Self::EcdsaP521,
            "EdDSA" | "Ed25519" => Self::Ed25519,
            _ => return None,
        })
    }
}

/// A key that ID tokens may be signed with.
enum Key {
    Secret(Vec<u8>),
    Rsa(RsaPublicKeyComponents<Vec<u8>>),
    /// An uncompressed point (SEC 1), whose length tells its curve.
    Ec(Vec<u8>),
    Ed25519(Vec<u8>),
}

impl Key {
    /// A published key (RFC 7517), if its type and size are supported.
    fn published(key: &Value) -> Option<Self> {
        let part = |name: &str| bytes(key[name].as_str().unwrap_or_default());
        // Some providers write a sign before a number, and others drop the leading zeros of a coordinate.
        let number = |name: &str| part(name).into_iter().skip_while(|byte| *byte == 0).collect::<Vec<u8>>();
        let point = |size: usize| {
            let padded = |name: &str| Some([vec![0; size.checked_sub(number(name).len())?], number(name)].concat());
            Some(Self::Ec([vec![4], padded("x")?, padded("y")?].concat()))
        };
        match (key["kty"].as_str()?, key["crv"].as_str()) {
            ("RSA", _) if (2_048..=8_192).contains(&(number("n").len() * 8)) => {
                Some(Self::Rsa(RsaPublicKeyComponents { n: number("n"), e: number("e") }))
            }
            ("EC", Some("P-256")) => point(32),
            ("EC", Some("P-384")) => point(48),
            ("EC", Some("P-521")) => point(66),
            ("OKP", Some("Ed25519")) => Some(Self::Ed25519(part("x"))),
            _ => None,
        }
    }

    fn has_signed(&self, algorithm: &Algorithm, signed: &[u8], tag: &[u8]) -> bool {
        match (algorithm, self) {
            (Algorithm::Hmac(hash), Self::Secret(secret)) => {
                hmac::verify(&hmac::Key::new(*hash, secret), signed, tag).is_ok()
            }
            (Algorithm::Rsa(padding), Self::Rsa(key)) => key.verify(padding, signed, tag).is_ok(),
            (Algorithm::Ecdsa(curve), Self::Ec(point)) => {
                UnparsedPublicKey::new(*curve, point).verify(signed, tag).is_ok()
            }
            (Algorithm::EcdsaP521, Self::Ec(point)) => p521::ecdsa::VerifyingKey::from_sec1_bytes(point)
                .and_then(|key| key.verify(signed, &p521::ecdsa::Signature::from_slice(tag)?))
                .is_ok(),
            (Algorithm::Ed25519, Self::Ed25519(key)) => {
                UnparsedPublicKey::new(&signature::ED25519, key).verify(signed, tag).is_ok()
            }
            _ => false,
        }
    }
}

/// The keys with which a provider's ID tokens are verified. There is at least one.
pub(super) struct Keys(Vec<Key>);

impl Keys {
    /// The supported keys of a provider's key set. The client secret is a key only for a provider that publishes none and announces HMAC
    /// (OpenID Connect Core, 10.1). An error says why no ID token could be verified.
    pub(super) fn new(key_set: &Value, announced: &[&str], client_secret: &str) -> Result<Self, String> {
        let algorithms: Vec<_> = announced.iter().copied().filter_map(Algorithm::named).collect();
        if algorithms.is_empty() && !announced.is_empty() {
            return Err(format!("it signs only with {}", announced.join(", ")));
        }
        let published: Vec<_> =
            key_set["keys"].as_array().into_iter().flatten().filter(|key| key["use"] != "enc").collect();
        let mut keys: Vec<_> = published.iter().copied().filter_map(Key::published).collect();
        if published.is_empty() && algorithms.iter().any(|algorithm| matches!(algorithm, Algorithm::Hmac(_))) {
            keys.push(Key::Secret(client_secret.into()));
        }
        if keys.is_empty() {
            Err("it publishes no signing key of a supported type and size".to_owned())
        } else {
            Ok(Self(keys))
        }
    }

    fn verify(&self, algorithm: &str, signed: &[u8], signature: &[u8]) -> bool {
        Algorithm::named(algorithm)
            .is_some_and(|algorithm| self.0.iter().any(|key| key.has_signed(&algorithm, signed, signature)))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn rsa(bits: usize) -> Value {
        json!({"keys": [{"kty": "RSA", "n": BASE64URL_NOPAD.encode(&vec![0xff; bits / 8]), "e": "AQAB"}]})
    }

    #[test]
    fn the_client_secret_is_a_key_only_where_there_is_no_other() {
        let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, b"secret"), b"text");
        let accepts = |key_set, secret| {
            Keys::new(&key_set, &["HS256", "RS256"], secret).unwrap().verify("HS256", b"text", tag.as_ref())
        };
        assert!(accepts(json!({}), "secret"));
        assert!(!accepts(json!({}), "another") && !accepts(rsa(2_048), "secret"));
    }

    #[test]
    fn a_provider_whose_tokens_could_never_be_verified_is_recognised() {
        let error = |key_set, announced: &[&str]| Keys::new(&key_set, announced, "secret").err().unwrap_or_default();
        assert!(error(rsa(2_048), &["ES256K", "none"]).contains("only with ES256K"));
        assert!(error(rsa(1_024), &["RS256"]).contains("no signing key"));
        assert!(error(json!({}), &["RS256"]).contains("no signing key"));
        assert_eq!(error(rsa(2_048), &[]), "");
    }
}
