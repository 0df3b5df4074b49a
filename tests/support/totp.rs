//! An authenticator app (RFC 6238). `tests/directory` checks the server against oathtool; this one needs no program.

use serde_json::json;

use super::Person;

/// The app of one person who has set up two-factor authentication.
pub(crate) struct App {
    secret: Vec<u8>,
    pub(crate) recovery_codes: Vec<String>,
}

impl App {
    pub(crate) async fn enrol(person: &Person) -> Self {
        let secret = person.api.post("/me/second-factor/secret", json!({})).await.expect(200)["secret"]
            .as_str()
            .unwrap()
            .to_owned();
        let app =
            Self { secret: data_encoding::BASE32_NOPAD.decode(secret.as_bytes()).unwrap(), recovery_codes: Vec::new() };
        let made =
            person.api.put("/me/second-factor", json!({"secret": secret, "code": app.code(0)})).await.expect(200);
        Self { recovery_codes: serde_json::from_value(made["recovery_codes"].clone()).unwrap(), ..app }
    }

    /// The code after the one that is shown now, which the enrolment has used up.
    pub(crate) fn next_code(&self) -> String {
        self.code(1)
    }

    fn code(&self, steps_ahead: u64) -> String {
        let step = holdfast::node::now_ms() / 30_000 + steps_ahead;
        let key = ring::hmac::Key::new(ring::hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, &self.secret);
        let tag = ring::hmac::sign(&key, &step.to_be_bytes());
        let four = &tag.as_ref()[usize::from(tag.as_ref()[19] & 15)..][..4];
        format!("{:06}", (u32::from_be_bytes(four.try_into().unwrap()) & 0x7fff_ffff) % 1_000_000)
    }
}
