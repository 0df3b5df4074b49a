//! The invitation file: a new site's number and keys, encrypted with a generated passphrase. It is text, so it survives being pasted.

use age::DecryptError;
use age::scrypt::{Identity, Recipient};
use age::secrecy::SecretString;
use data_encoding::{BASE64, HEXUPPER};
use holdfast_base::clock::now_ms;
use holdfast_base::input::half_width;
use holdfast_core::limits::DAY_MS;
use holdfast_core::rows::Secret;
use holdfast_core::sites::commands::Join;
use holdfast_core::text::is_ignorable;
use holdfast_services::actions::ApiError;
use hyper::StatusCode;
use prost::Message as _;

use crate::Result;

const PREFIX: &str = "holdfast-site-1:";
/// The cost of scrypt as a power of two. The passphrase has 96 random bits, so it need not be high.
const WORK_FACTOR: u8 = 12;

/// An invitation for a new site.
pub struct Invitation {
    /// The content of the file.
    pub text: String,
    /// Six groups of four hexadecimal digits.
    pub passphrase: String,
}

/// Fields that follow those of [`Join`] in the file, and stay out of the log. Version 0.2.0 skips them.
#[derive(Clone, PartialEq, Eq, prost::Message)]
struct Extension {
    #[prost(message, optional, tag = "40")]
    ca: Option<Secret>,
    /// When it was made. Version 0.3 leaves it out.
    #[prost(uint64, tag = "41")]
    created_ms: u64,
}

fn secret(passphrase: &str) -> SecretString {
    half_width(passphrase).to_uppercase().chars().filter(char::is_ascii_alphanumeric).collect::<String>().into()
}

/// Encrypts an invitation with a new passphrase.
pub fn seal(join: &Join) -> Result<Invitation> {
    seal_with_ca(join, None)
}

/// Like [`seal`], and includes the built-in CA with its key.
pub fn seal_with_ca(join: &Join, ca: Option<Secret>) -> Result<Invitation> {
    let plain = [join.encode_to_vec(), Extension { ca, created_ms: now_ms() }.encode_to_vec()].concat();
    let mut random = [0; 12];
    getrandom::fill(&mut random).map_err(ApiError::internal)?;
    let passphrase = random.chunks(2).map(|group| HEXUPPER.encode(group)).collect::<Vec<_>>().join("-");
    let mut recipient = Recipient::new(secret(&passphrase));
    recipient.set_work_factor(WORK_FACTOR);
    let encrypted = age::encrypt(&recipient, &plain).map_err(ApiError::internal)?;
    Ok(Invitation { text: format!("{PREFIX}{}\n", BASE64.encode(&encrypted)), passphrase })
}

/// Decrypts an invitation. White space, and the case and width of the passphrase, do not matter.
pub fn open(text: &str, passphrase: &str) -> Result<Join> {
    open_with_ca(text, passphrase).map(|(join, _)| join)
}

/// Like [`open`], and also returns the CA, if the invitation has one.
pub fn open_with_ca(text: &str, passphrase: &str) -> Result<(Join, Option<Secret>)> {
    let invalid = |code, title| ApiError::new(StatusCode::UNPROCESSABLE_ENTITY, code, title);
    let damaged = || invalid("site_invitation_invalid", "This is not a complete site invitation.");
    let text: String = text.chars().filter(|c| !c.is_whitespace() && !is_ignorable(*c)).collect();
    let encrypted =
        text.strip_prefix(PREFIX).and_then(|rest| BASE64.decode(rest.as_bytes()).ok()).ok_or_else(damaged)?;
    let mut identity = Identity::new(secret(passphrase));
    identity.set_max_work_factor(WORK_FACTOR);
    match age::decrypt(&identity, &encrypted) {
        Ok(plain) => match (Join::decode(&plain[..]), Extension::decode(&plain[..])) {
            // Its messages would look old, and expire early at every site.
            (Ok(_), Ok(extension)) if extension.created_ms > now_ms() + DAY_MS => Err(invalid(
                "site_clock_behind",
                "This machine's date is before that of the invitation. Correct the clock, here or at the inviting site.",
            )),
            (Ok(join), Ok(extension)) => Ok((join, extension.ca)),
            _ => Err(damaged()),
        },
        Err(DecryptError::DecryptionFailed) => {
            Err(invalid("site_passphrase_wrong", "The passphrase does not fit this invitation."))
        }
        Err(_) => Err(damaged()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_invitation_opens_as_people_paste_and_type_it() {
        let join = Join { number: 3, ..Join::default() };
        let Invitation { text, passphrase } = seal(&join).unwrap();
        let pasted = format!("\u{feff} {}\r\n{}", &text[..40], &text[40..]);
        assert_eq!(open(&pasted, &passphrase.to_lowercase().replace('-', "\u{3000}")).unwrap(), join);
        assert_eq!(open(&text, "0000").unwrap_err().code(), "site_passphrase_wrong");
        assert_eq!(open(&text[..text.len() - 9], &passphrase).unwrap_err().code(), "site_invitation_invalid");
    }
}
