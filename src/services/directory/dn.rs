//! Distinguished names (RFC 4514) and filters (RFC 4515). Pure.

use data_encoding::HEXLOWER_PERMISSIVE;

/// The parts of a name in lower case, without needless blanks, and with one way to escape.
fn parts(dn: &str) -> Vec<String> {
    let (mut bytes, mut rest) = (Vec::with_capacity(dn.len()), dn.as_bytes());
    while let Some((&byte, behind)) = rest.split_first() {
        rest = behind;
        if byte != b'\\' || rest.is_empty() {
            bytes.push(byte);
            continue;
        }
        let hex = rest.get(..2).and_then(|two| HEXLOWER_PERMISSIVE.decode(two).ok());
        let (meant, length) = hex.map_or((rest[0], 1), |one| (one[0], 2));
        rest = &rest[length..];
        if meant.is_ascii() && !meant.is_ascii_alphanumeric() {
            bytes.extend(format!("\\{meant:02x}").bytes());
        } else {
            bytes.push(meant);
        }
    }
    let part = |part: &str| part.splitn(2, '=').map(str::trim).collect::<Vec<_>>().join("=");
    String::from_utf8_lossy(&bytes).to_lowercase().split(',').map(part).collect()
}

/// A name as it is compared.
pub(super) fn form(dn: &str) -> String {
    if dn.contains([' ', '\\']) { parts(dn).join(",") } else { dn.to_lowercase() }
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
        assert_eq!(form("cn=a\\"), "cn=a\\");
        assert_eq!(["OU=People, DC=Corp,DC=test", "ou=a,o=Corp,c=cn"].map(root), ["dc=corp,dc=test", "o=corp,c=cn"]);
        assert_eq!(domains("ou=a,dc=Corp,dc=test"), ["corp", "corp.test"]);
        assert_eq!(equal("uid", b"*)"), r"(uid=\2a\29)");
    }
}
