//! Signatures of what is posted, as "Standard Webhooks" 1.0 has them: libraries of most languages check them.

use data_encoding::BASE64;
use holdfast_core::rows::Secret;
use ring::hmac;

/// What stands before a secret as people see it.
const SECRET_PREFIX: &str = "whsec_";
/// Bytes of a new secret: the specification wants 24 to 64.
const SECRET_BYTES: usize = 32;

/// A new secret, and as it is entered in the program that checks the signatures.
pub fn new_secret() -> Result<(Secret, String), getrandom::Error> {
    let mut bytes = [0_u8; SECRET_BYTES];
    getrandom::fill(&mut bytes)?;
    let secret = Secret { bytes: bytes.to_vec().into() };
    let shown = shown_secret(&secret);
    Ok((secret, shown))
}

fn shown_secret(secret: &Secret) -> String {
    format!("{SECRET_PREFIX}{}", BASE64.encode(&secret.bytes))
}

/// The headers of one post. Each attempt has its own time, so its own signature.
#[derive(Debug, PartialEq, Eq)]
pub struct Signed {
    /// `webhook-id`: the same however often it is posted.
    pub(crate) id: String,
    /// `webhook-timestamp`, in Unix seconds.
    pub(crate) timestamp: String,
    /// `webhook-signature`.
    pub(crate) signature: String,
}

impl Signed {
    /// Signs a body that is posted at `now_seconds`.
    pub fn new(secret: &Secret, (id, now_seconds): (&str, u64), body: &[u8]) -> Self {
        let key = hmac::Key::new(hmac::HMAC_SHA256, &secret.bytes);
        let mut signing = hmac::Context::with_key(&key);
        signing.update(format!("{id}.{now_seconds}.").as_bytes());
        signing.update(body);
        let signature = format!("v1,{}", BASE64.encode(signing.sign().as_ref()));
        Self { id: id.to_owned(), timestamp: now_seconds.to_string(), signature }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_signature_is_the_one_that_the_libraries_expect() {
        // From the tests of the specification's own libraries.
        let bytes = BASE64.decode(b"MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw").unwrap();
        let secret = Secret { bytes: bytes.into() };
        let signed = Signed::new(&secret, ("msg_p5jXN8AQM9LWM0D4loKWxJek", 1_614_265_330), br#"{"test": 2432232314}"#);
        assert_eq!(signed.signature, "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=");
        assert_eq!(shown_secret(&secret), "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw");
        assert_eq!(new_secret().unwrap().0.bytes.len(), SECRET_BYTES);
    }
}
