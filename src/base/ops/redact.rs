//! Takes secrets out of texts that are shown or passed on: lines of the log, the bundle for whoever helps. Must never let a secret
//! of a known kind through; that a harmless word goes with them now and then is no loss.

use std::borrow::Cow;
use std::ops::Range;

use serde_json::Value;

/// What stands in the place of a secret.
pub(crate) const REMOVED: &str = "[removed]";

/// What secrets that have a form of their own begin with: sessions, invitations, the set-up link, invitations into the pair, keys
/// of backups, password hashes, tokens in a header.
const FORMS: [&str; 8] = ["hf_", "hfi_", "hfs_", "holdfast-pair-", "AGE-SECRET-KEY-", "$argon2", "Bearer ", "bearer "];

/// How the names end of settings, fields and arguments that hold a secret.
const NAMES: [&str; 13] = [
    "password",
    "passwd",
    "passphrase",
    "secret",
    "token",
    "private_key",
    "secret_key",
    "access_key",
    "api_key",
    "signing_key",
    "authorization",
    "credentials",
    "cookie",
];

/// A text without the secrets in it.
pub(crate) fn text(text: &str) -> Cow<'_, str> {
    let mut found = Vec::new();
    keys(text, &mut found);
    formed(text, &mut found);
    logins(text, &mut found);
    named(text, &mut found);
    arguments(text, &mut found);
    if found.is_empty() {
        return Cow::Borrowed(text);
    }
    found.sort_unstable_by_key(|range| (range.start, range.end));
    let (mut clean, mut done) = (String::with_capacity(text.len()), 0);
    for range in found {
        if range.start >= done {
            clean.push_str(&text[done..range.start]);
            clean.push_str(REMOVED);
        }
        done = done.max(range.end);
    }
    clean.push_str(&text[done..]);
    Cow::Owned(clean)
}

/// The same for every text in a JSON value; of members whose name says that they are secret nothing is left.
pub(crate) fn json(value: &mut Value) {
    match value {
        Value::String(string) => {
            let clean = match text(string) {
                Cow::Owned(clean) => Some(clean),
                Cow::Borrowed(_) => None,
            };
            if let Some(clean) = clean {
                *string = clean;
            }
        }
        Value::Array(items) => items.iter_mut().for_each(json),
        Value::Object(members) => {
            for (name, member) in members {
                match member {
                    Value::String(secret) if is_secret(name) && !secret.is_empty() => REMOVED.clone_into(secret),
                    member => json(member),
                }
            }
        }
        Value::Null | Value::Bool(_) | Value::Number(_) => {}
    }
}

/// Whether something of this name holds a secret.
pub(crate) fn is_secret(name: &str) -> bool {
    let same = |(letter, wanted): (u8, u8)| letter.to_ascii_lowercase() == wanted || (letter == b'-' && wanted == b'_');
    NAMES.iter().any(|secret| {
        let start = name.len().checked_sub(secret.len());
        start.is_some_and(|start| name.as_bytes()[start..].iter().copied().zip(secret.bytes()).all(same))
    })
}

/// Private keys in PEM, also where their line breaks are written as `\n`.
fn keys(text: &str, found: &mut Vec<Range<usize>>) {
    const BEGIN: &str = "-----BEGIN ";
    const END: &str = "-----END ";
    let mut from = 0;
    while let Some(at) = text[from..].find(BEGIN).map(|at| from + at) {
        from = at + BEGIN.len();
        let rest = &text[from..];
        if !rest[..rest.find("-----").unwrap_or(rest.len())].contains("PRIVATE KEY") {
            continue;
        }
        let last_line = rest.find(END).map(|end| end + END.len());
        // Of one that was cut everything goes.
        let end = last_line.and_then(|name| Some(name + rest[name..].find("-----")? + 5)).unwrap_or(rest.len());
        from += end;
        found.push(at..from);
    }
}

/// Secrets that are known by what they begin with; that much of them stays, so that it can be seen what it was.
fn formed(text: &str, found: &mut Vec<Range<usize>>) {
    for form in FORMS {
        for (at, _) in text.match_indices(form) {
            let start = at + form.len();
            let end = start + word(&text[start..], |letter| !is_of_secret(letter));
            // In the middle of a word it is something else.
            if end > start && !text[..at].ends_with(is_of_name) {
                found.push(start..end);
            }
        }
    }
}

/// Names and passwords in addresses: `https://name:password@host`.
fn logins(text: &str, found: &mut Vec<Range<usize>>) {
    for (at, mark) in text.match_indices("://") {
        let start = at + mark.len();
        let place = &text[start..];
        let place = &place[..word(place, |letter| letter.is_whitespace() || "/?#\"'<>".contains(letter))];
        if let Some(login) = place.rfind('@').filter(|login| *login > 0) {
            found.push(start..start + login);
        }
    }
}

/// What stands behind a name that says that it is secret: `password=x`, `"token": "x"`.
fn named(text: &str, found: &mut Vec<Range<usize>>) {
    for (at, mark) in text.match_indices(['=', ':']) {
        if !is_secret(text[..at].trim_end_matches([' ', '"', '\'', '\\'])) {
            continue;
        }
        let start = at + mark.len();
        let value = value(&text[start..]);
        let said = &text[start + value.start..start + value.end];
        // `auth::token::hash` is a place in a program.
        if !["", "null", "true", "false"].contains(&said) && !said.starts_with(':') {
            found.push(start + value.start..start + value.end);
        }
    }
}

/// Arguments of programs: `--password x`.
fn arguments(text: &str, found: &mut Vec<Range<usize>>) {
    for (at, mark) in text.match_indices("--") {
        let name = &text[at + mark.len()..];
        let name = &name[..word(name, |letter| !is_of_name(letter) && letter != '-')];
        let start = at + mark.len() + name.len();
        if is_secret(name) && text[start..].starts_with(' ') {
            let value = value(&text[start..]);
            found.push(start + value.start..start + value.end);
        }
    }
}

/// Where in a text the value is that it begins with, behind blanks and inside of quotes.
fn value(text: &str) -> Range<usize> {
    let inside = text.trim_start_matches([' ', '\\']);
    let quote = inside.chars().next().filter(|letter| ['"', '\''].contains(letter));
    let inside = if quote.is_some() { &inside[1..] } else { inside };
    // The name of the scheme of an authorisation is no secret, what follows it is.
    let inside =
        ["Basic ", "Digest ", "Bearer "].iter().find_map(|scheme| inside.strip_prefix(scheme)).unwrap_or(inside);
    let length = match quote {
        // A quoted text within a quoted text.
        Some(quote) if text.trim_start().starts_with('\\') => word(inside, |letter| letter == quote),
        Some(quote) => quoted(inside, quote),
        None => word(inside, |letter| letter.is_whitespace() || ",;&)}]\"'".contains(letter)),
    };
    let start = text.len() - inside.len();
    start..start + length
}

/// How long a text is up to the first letter that ends it.
fn word(text: &str, ends: impl Fn(char) -> bool) -> usize {
    text.find(ends).unwrap_or(text.len())
}

/// The same up to the quote that ends it; one behind a backslash belongs to it.
fn quoted(text: &str, quote: char) -> usize {
    let mut escaped = false;
    let end = text.find(|letter| {
        let ends = letter == quote && !escaped;
        escaped = letter == '\\' && !escaped;
        ends
    });
    end.unwrap_or(text.len())
}

fn is_of_name(letter: char) -> bool {
    letter.is_alphanumeric() || letter == '_'
}

/// Letters of tokens, keys and hashes.
fn is_of_secret(letter: char) -> bool {
    letter.is_ascii_alphanumeric() || "_-.~+/=$,".contains(letter)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use serde_json::json;

    use super::*;
    use crate::tokens::{TokenKind, new_token};

    #[test]
    fn every_kind_of_secret_goes_and_what_it_was_stays() {
        for kind in [TokenKind::Session, TokenKind::Invitation, TokenKind::Setup] {
            let token = new_token(kind).unwrap();
            let link = format!("open https://chat.lan/invite#{token} today");
            assert_eq!(text(&link), format!("open https://chat.lan/invite#{}{REMOVED} today", kind.prefix()));
        }
        for (secret, clean) in [
            ("authorization: Bearer abc.DEF-1 end", "authorization: Bearer [removed] end"),
            ("Authorization: Basic bGlsZWk6eA==", "Authorization: Basic [removed]"),
            ("join holdfast-pair-1.CAES_x-y.0123456789abc now", "join holdfast-pair-[removed] now"),
            ("AGE-SECRET-KEY-1QQQQ", "AGE-SECRET-KEY-[removed]"),
            ("$argon2id$v=19$m=19456,t=2,p=1$c2FsdA$aGFzaA", "$argon2[removed]"),
            ("PUT https://lilei:hunter2@dav.lan/x failed", "PUT https://[removed]@dav.lan/x failed"),
            ("mount --password hunter2 --user lilei", "mount --password [removed] --user lilei"),
            ("curl --api-key=abc x", "curl --api-key=[removed] x"),
            (
                r#"{"secret_access_key": "a b\" c", "region": "x"}"#,
                r#"{"secret_access_key": "[removed]", "region": "x"}"#,
            ),
            (r#"body {\"token\":\"abc\",\"page\":2}"#, r#"body {\"token\":\"[removed]",\"page\":2}"#),
            ("GET /x?token=abc&page=2", "GET /x?token=[removed]&page=2"),
            ("password = 'two words' user=lilei", "password = '[removed]' user=lilei"),
        ] {
            assert_eq!(text(secret), clean);
        }
        let key = "key -----BEGIN PRIVATE KEY-----\nMIGH\nAgEA\n-----END PRIVATE KEY----- and more";
        assert_eq!(text(key), "key [removed] and more");
        assert_eq!(text(&key[..50]), "key [removed]", "a half one");
    }

    #[test]
    fn what_is_no_secret_stays() {
        for harmless in [
            "the field xhf_mode of a module",
            "auth.password_chars_min = 12",
            "holdfast::auth::tokens: read",
            "auth::token::hash failed",
            "password: null",
            "https://chat.lan/a@b",
            "-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----",
            "令牌已过期",
        ] {
            assert!(matches!(text(harmless), Cow::Borrowed(_)), "{harmless}: {}", text(harmless));
        }
    }

    #[test]
    fn json_loses_its_secrets_at_any_depth() {
        let mut value = json!({
            "targets": [{ "password": "hunter2", "secret_set": true, "url": "https://a:b@c.lan" }], "token": "", "key": "listen",
        });
        json(&mut value);
        let clean = json!({
            "targets": [{ "password": REMOVED, "secret_set": true, "url": "https://[removed]@c.lan" }], "token": "", "key": "listen",
        });
        assert_eq!(value, clean);
    }

    proptest! {
        #[test]
        fn any_text_is_read_without_panic(odd in ".{0,60}", between in "(hf_|://|@|--token |password|=|:|\"|-----BEGIN PRIVATE KEY|磐){0,8}") {
            let mixed = format!("{odd}{between}{odd}");
            let clean = text(&mixed).into_owned();
            prop_assert!(!mixed.contains("-----BEGIN PRIVATE KEY") || clean.contains(REMOVED), "{clean}");
        }
    }
}
