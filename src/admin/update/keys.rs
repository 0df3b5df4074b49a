//! Who may sign a bundle. A list has one key a line: a name and the public key in Base64. The private key is a file of its own, which
//! `zipsign` reads as well.

use std::fs::File;
use std::io::{BufReader, ErrorKind, Read as _, Seek, Write as _};
use std::os::unix::fs::{MetadataExt as _, OpenOptionsExt as _};
use std::path::Path;

use data_encoding::BASE64;
use holdfast_base::http::error_chain;
use holdfast_base::ops::check::Check;
use holdfast_base::ops::durable_file::{FILE_MODE, sync_dir};
use self_update::zipsign_api::{KEYPAIR_LENGTH, PUBLIC_KEY_LENGTH, SigningKey, VerifyingKey, sign as signing, verify};

use super::limits::{KEYS_MAX, TEXT_BYTES_MAX};
use super::trouble::Trouble;

/// What a signature is bound to: the kind of file and not its name, because browsers save a second copy as `bundle (1)`.
const CONTEXT: &[u8] = b"holdfast-bundle-1";

/// The name of the check in `holdfast doctor`.
const CHECK: &str = "update_keys";

/// The keys that may sign. Never empty.
pub(super) struct Keys(Vec<(String, VerifyingKey)>);

impl Keys {
    /// Reads a list; `None`: there is no usable key in it, or something that is none.
    pub(super) fn parse(text: &str) -> Option<Self> {
        let lines = text.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with('#'));
        let keys: Option<Vec<_>> = lines.map(key_of).collect();
        keys.filter(|keys| (1..=KEYS_MAX).contains(&keys.len())).map(Self)
    }

    /// Reads the list of this machine.
    pub(super) fn load(path: &Path) -> Result<Self, Trouble> {
        Self::read(path).map_err(|problem| {
            Trouble::new("update_keys_missing", format!("{}. {}", problem.found, problem.advice.trim_end_matches('.')))
        })
    }

    fn read(path: &Path) -> Result<Self, Check> {
        let mut text = String::new();
        match File::open(path).and_then(|file| file.take(TEXT_BYTES_MAX).read_to_string(&mut text)) {
            Err(error) if error.kind() == ErrorKind::PermissionDenied => Err(unreadable(path)),
            _ => Self::parse(&text).ok_or_else(|| {
                let found = format!("{} has no valid key, so every update is refused", path.display());
                let advice = "Copy update-keys from a signed release that you trust to that path, or install such a release once \
                              with: sh install.sh --upgrade --allow-unsigned";
                Check::warn(CHECK, found, advice)
            }),
        }
    }

    /// Who has signed `file`.
    pub(super) fn signer_of(&self, file: &mut File) -> Result<String, Trouble> {
        let keys: Vec<VerifyingKey> = self.0.iter().map(|(_, key)| *key).collect();
        let found = verify::verify_tar(&mut BufReader::new(file), &keys, Some(CONTEXT));
        let by = found.map_err(|error| {
            // With a cause: there is no signature to look at. Without: it fits none of the keys.
            let text = if std::error::Error::source(&error).is_some() {
                "the file has no signature: the copy is incomplete, or it is not a signed Holdfast release. Copy it again".to_owned()
            } else {
                let names: Vec<&str> = self.0.iter().map(|(name, _)| name.as_str()).collect();
                format!(
                    "the file is not signed by a key that this server trusts ({}): it was modified, or comes from another source. Get \
                     it again from your supplier",
                    names.join(", ")
                )
            };
            Trouble::new("update_signature", text)
        })?;
        self.0.get(by).map(|(name, _)| name.clone()).ok_or_else(|| Trouble::new("update_signature", "no such key"))
    }
}

fn unreadable(path: &Path) -> Check {
    let (file, dir) = (path.display(), path.parent().unwrap_or(path).display());
    let found = format!("the service cannot read {file}, so every update is refused");
    Check::warn(CHECK, found, format!("Run: chmod 0755 {dir} && chmod 0644 {file}"))
}

/// Whether the server can verify updates with the key list at `path`.
#[must_use]
pub fn check_keys(path: &Path) -> Check {
    // Root can read anything, so the modes are checked too. A group other than root's may be the service's.
    let is_closed =
        |path: &Path, bit: u32| path.metadata().is_ok_and(|found| found.gid() == 0 && found.mode() & bit == 0);
    match Keys::read(path) {
        Err(problem) => problem,
        Ok(_) if is_closed(path, 0o004) || path.parent().is_some_and(|dir| is_closed(dir, 0o001)) => unreadable(path),
        Ok(Keys(keys)) => {
            let names: Vec<&str> = keys.iter().map(|(name, _)| name.as_str()).collect();
            Check::ok(CHECK, format!("updates must be signed by: {}", names.join(", ")))
        }
    }
}

fn key_of(line: &str) -> Option<(String, VerifyingKey)> {
    let mut words = line.split_whitespace();
    let (name, key, end) = (words.next()?, words.next()?, words.next());
    let key: [u8; PUBLIC_KEY_LENGTH] = BASE64.decode(key.as_bytes()).ok()?.try_into().ok()?;
    let key = VerifyingKey::from_bytes(&key).ok()?;
    (end.is_none() && name.len() <= 64).then(|| (name.to_owned(), key))
}

/// Makes a key for whoever makes releases: the private one into a new file, the line for `update-keys` back.
pub fn make_key(name: &str, file: &Path) -> Result<String, String> {
    if name.is_empty()
        || name.len() > 64
        || name.starts_with('#')
        || name.chars().any(|c| c.is_whitespace() || c.is_control())
    {
        return Err("a key's name is one word of at most 64 bytes".to_owned());
    }
    let mut seed = [0; 32];
    getrandom::fill(&mut seed).map_err(|error| error.to_string())?;
    let key = SigningKey::from_bytes(&seed);
    let pair: [u8; KEYPAIR_LENGTH] = key.to_keypair_bytes();
    let written = std::fs::OpenOptions::new().write(true).create_new(true).mode(FILE_MODE).open(file);
    let written = written.and_then(|mut out| out.write_all(&pair).and_then(|()| out.sync_all()));
    written.map_err(|error| format!("cannot write {}: {error}", file.display()))?;
    Ok(format!("{name} {}", BASE64.encode(key.verifying_key().as_bytes())))
}

/// Signs a bundle in place with all of `keys`. What was signed before must be built anew.
pub fn sign(file: &Path, keys: &[std::path::PathBuf]) -> Result<(), String> {
    let keys = signing::read_signing_keys(keys.iter().map(File::open)).map_err(|error| error_chain(&error))?;
    let wrong = |error: std::io::Error| format!("{}: {error}", file.display());
    let mut input = File::open(file).map_err(wrong)?;
    let public: Vec<VerifyingKey> = keys.iter().map(SigningKey::verifying_key).collect();
    let signed = verify::verify_tar(&mut input, &public, Some(CONTEXT));
    if signed.as_ref().map_or_else(|error| std::error::Error::source(error).is_none(), |_| true) {
        return Err(format!("{} is already signed: sign an unsigned copy, with all keys at once", file.display()));
    }
    super::bundle::check_layout(&mut input).map_err(|_| {
        format!("{} is not a release archive: a .tar.gz with one directory that holds bin/holdfast", file.display())
    })?;
    input.rewind().map_err(wrong)?;
    let mut name = file.as_os_str().to_owned();
    name.push(".signed");
    let beside = Path::new(&name);
    let mut output = File::create(beside).map_err(wrong)?;
    signing::copy_and_sign_tar(&mut input, &mut output, &keys, Some(CONTEXT)).map_err(|error| error_chain(&error))?;
    output.sync_all().and_then(|()| std::fs::rename(beside, file)).map_err(wrong)?;
    let folder = file.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."));
    sync_dir(folder).map_err(wrong)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_release_archive_is_signed() {
        let dir = tempfile::tempdir().unwrap();
        let (key, file) = (dir.path().join("key"), dir.path().join("notes.txt"));
        make_key("release", &key).unwrap();
        std::fs::write(&file, "notes").unwrap();
        assert!(sign(&file, &[key]).unwrap_err().contains("not a release archive"));
        assert_eq!(std::fs::read_to_string(&file).unwrap(), "notes");
    }

    #[test]
    fn a_missing_or_empty_list_is_a_warning_with_the_remedy() {
        let dir = tempfile::tempdir().unwrap();
        let list = dir.path().join("update-keys");
        assert!(check_keys(&list).advice.contains("--allow-unsigned"));
        std::fs::write(&list, "").unwrap();
        assert!(check_keys(&list).found.contains("has no valid key"));
        assert!(Keys::load(&list).is_err_and(|trouble| trouble.text.contains("--allow-unsigned")));
    }

    #[test]
    fn a_list_without_a_usable_key_is_none() {
        let dir = tempfile::tempdir().unwrap();
        let line = make_key("release-2026", &dir.path().join("a")).unwrap();
        assert!(make_key("again", &dir.path().join("a")).is_err(), "a key is never overwritten");
        assert!(make_key("two words", &dir.path().join("b")).is_err());
        assert!(Keys::parse(&format!("# who may sign\r\n{line}\r\n\n")).is_some());
        for wrong in ["", "# nobody\n", "name", "name AAAA", &format!("{line} more"), &format!("{line}\nrubbish")] {
            assert!(Keys::parse(wrong).is_none(), "{wrong}");
        }
    }
}
