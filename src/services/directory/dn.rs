//! Distinguished names (RFC 4514) and filters (RFC 4515). Pure.

use data_encoding::HEXLOWER_PERMISSIVE;
use icu_normalizer::ComposingNormalizerBorrowed;

/// The RDNs of a name, each as its `type=value` pairs without escapes or quotes.
fn parse(dn: &str) -> Vec<Vec<String>> {
    let (mut rdns, mut pairs, mut pair) = (Vec::new(), Vec::new(), Vec::new());
    let (mut rest, mut is_quoted) = (dn.as_bytes(), false);
    let finish = |pair: &mut Vec<u8>| String::from_utf8_lossy(&std::mem::take(pair)).into_owned();
    while let Some((&byte, behind)) = rest.split_first() {
        rest = behind;
        match byte {
            b'\\' if !rest.is_empty() => {
                let hex = rest.get(..2).and_then(|two| HEXLOWER_PERMISSIVE.decode(two).ok());
                let (meant, length) = hex.map_or((rest[0], 1), |one| (one[0], 2));
                pair.push(meant);
                rest = &rest[length..];
            }
            b'"' if is_quoted || pair.trim_ascii_end().ends_with(b"=") => is_quoted = !is_quoted,
            b'+' | b',' if !is_quoted => {
                pairs.push(finish(&mut pair));
                rdns.extend((byte == b',').then(|| std::mem::take(&mut pairs)));
            }
            _ => pair.push(byte),
        }
    }
    pairs.push(finish(&mut pair));
    rdns.push(pairs);
    rdns
}

/// An RDN in lower case, with single spaces, one way to escape, and its pairs in order (RFC 4517, 4.2.15; RFC 4518, 2.6.1).
fn canonical(pairs: impl IntoIterator<Item = impl AsRef<str>>) -> String {
    let side = |text: &str| {
        let mut escaped = String::with_capacity(text.len());
        for c in text.split_whitespace().collect::<Vec<_>>().join(" ").to_lowercase().chars() {
            if matches!(c, ',' | '+' | '"' | '\\' | '<' | '>' | ';' | '#' | '\0') {
                escaped.push_str(&format!("\\{:02x}", u32::from(c)));
            } else {
                escaped.push(c);
            }
        }
        escaped
    };
    let mut pairs: Vec<String> =
        pairs.into_iter().map(|pair| pair.as_ref().splitn(2, '=').map(side).collect::<Vec<_>>().join("=")).collect();
    pairs.sort();
    pairs.join("+")
}

fn parts(dn: &str) -> Vec<String> {
    parse(dn).into_iter().map(canonical).collect()
}

/// A name as it is compared. Never sent to a server: not all of them normalise Unicode.
pub(super) fn form(dn: &str) -> String {
    if dn.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"=,.-_".contains(&byte)) {
        return dn.to_ascii_lowercase();
    }
    let nfkc = ComposingNormalizerBorrowed::new_nfkc();
    let rdns: Vec<_> = parse(dn).iter().map(|pairs| canonical(pairs.iter().map(|pair| nfkc.normalize(pair)))).collect();
    rdns.join(",")
}

/// Whether an entry is named by this value of an attribute: `uid=zoe,ou=people` is by `zoe`.
pub(super) fn is_named_by(dn: &str, attribute: &str, value: &str) -> bool {
    let wanted = canonical([format!("{attribute}={value}")]);
    parse(dn).into_iter().take(1).flatten().any(|pair| canonical([pair]) == wanted)
}

/// The top of the tree that a name is in: its `dc` parts, or else what begins with its organisation.
pub(super) fn root(dn: &str) -> String {
    let parts = parts(dn);
    let first = ["dc=", "o="].iter().find_map(|kind| parts.iter().position(|part| part.starts_with(kind)));
    parts[first.unwrap_or(0)..].join(",")
}

/// The domain of a name, short and whole: `corp` and `corp.example`.
pub(super) fn domains(dn: &str) -> Vec<String> {
    let parts = parts(dn);
    let labels: Vec<&str> = parts.iter().filter_map(|part| part.strip_prefix("dc=")).collect();
    labels.first().map_or_else(Vec::new, |first| vec![(*first).to_owned(), labels.join(".")])
}

/// The filter for entries that have exactly this value, whatever is in it.
pub(super) fn equal(attribute: &str, value: &[u8]) -> String {
    format!("({attribute}={})", value.iter().map(|byte| format!("\\{byte:02x}")).collect::<String>())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spellings_of_a_name_are_one_and_other_names_are_not() {
        assert_eq!(form(r"CN=Wei\, Zhang , OU = 研发,DC=Corp"), form(r"cn=wei\2C zhang,ou=\E7\A0\94\E5\8F\91,dc=corp"));
        assert_ne!(form(r"cn=a\,ou=b,dc=corp"), form("cn=a,ou=b,dc=corp"));
        assert_ne!(form(r"cn=a\+uid=b,dc=corp"), form("cn=a+uid=b,dc=corp"));
        assert_eq!(form("cn=a\\"), r"cn=a\5c");
        for [one, other] in [
            ["cn=Wei  Zhang", "cn=Wei Zhang"],
            [r"cn=Desk \#1", "cn=Desk #1"],
            [r"cn=a\2eb\20", "cn=a.b"],
            [r"cn=a\=b", "cn=a=b"],
            ["uid=zoe + cn=Zoe", "cn=zoe+uid=zoe"],
            [r#"cn="Li, Anna",ou=a"#, r"cn=Li\, Anna,ou=a"],
            ["cn=Zoe\u{308}\u{3000}Ｌｉ", "cn=Zoë Li"],
        ] {
            assert_eq!(form(one), form(other));
        }
        assert_eq!(root(r"ou=a,o=公司（北京）\, Ltd"), r"o=公司（北京）\2c ltd");
        assert_eq!(["OU=People, DC=Corp,DC=test", "ou=a,o=Corp,c=cn"].map(root), ["dc=corp,dc=test", "o=corp,c=cn"]);
        assert_eq!(domains("ou=a,dc=Corp,dc=test"), ["corp", "corp.test"]);
        assert_eq!(equal("uid", b"*)"), r"(uid=\2a\29)");
    }
}
