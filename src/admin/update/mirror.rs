//! A place inside the network where new versions lie: a folder, or an address that serves one. Read with the clients of the backup
//! targets, and only when somebody asks.
//!
//! The newest bundle is named by `manifest.json` (the release list of `self_update`), or else by a file `latest`. A folder needs neither.

use std::io::Read as _;
use std::path::Path;

use holdfast_backup::target::{Patience, Target, TargetError, WebdavSettings};

use super::limits::TEXT_BYTES_MAX;
use super::offer::Upload;
use super::places::Places;
use super::release::Release;
use super::trouble::Trouble;
use self_update::backends::manifest::parse_manifest;

/// Says which bundle is the newest.
const LATEST: &str = "latest";
/// Lists the releases.
const MANIFEST: &str = "manifest.json";
/// Room for some thousand releases.
const MANIFEST_BYTES_MAX: u64 = 1 << 20;
/// How much is read at once.
const PIECE_BYTES: usize = 256 << 10;

fn failed(mirror: &str, why: impl std::fmt::Display) -> Trouble {
    Trouble::new("update_mirror", format!("{mirror} (update.mirror): {why}"))
}

/// Fetches the newest bundle, if it is newer than `own`. Called from a thread that may block, within a runtime.
pub(super) fn look(mirror: &str, ca_file: &str, places: &Places, own: &str) -> Result<(), Trouble> {
    let failed = |why: String| failed(mirror, why);
    let is_folder = mirror.starts_with('/');
    let target = if is_folder {
        Target::directory(Path::new(mirror))
    } else {
        Target::webdav(&WebdavSettings {
            url: mirror.to_owned(),
            ca_pem: read_ca(ca_file).map_err(failed)?,
            patience: Patience::short(),
            ..WebdavSettings::default()
        })
    };
    let target = target.map_err(|error| failed(error.to_string()))?;
    let name = match read_text(&target, MANIFEST, MANIFEST_BYTES_MAX) {
        Ok(Some(manifest)) => newest_listed(&manifest, mirror),
        _ if is_folder => read_name(&target).or_else(|_| newest(Path::new(mirror))),
        _ => read_name(&target),
    };
    let name = name.map_err(failed)?;
    let release = release_of(&name)
        .ok_or_else(|| failed(format!("{name:?} is not the name of a release file for this machine")))?;
    if !release.against(own).is_gt() {
        return Ok(());
    }
    let mut source = target.open(&name).map_err(|error| match error {
        TargetError::NotFound(_) => failed(format!("{name} was not found")),
        other => failed(other.to_string()),
    })?;
    let (mut upload, mut piece) = (Upload::begin(places)?, vec![0; PIECE_BYTES]);
    loop {
        let read = source.read(&mut piece).map_err(|error| failed(error.to_string()))?;
        match piece.get(..read) {
            Some([]) | None => return upload.finish(),
            Some(read) => upload.add(read)?,
        }
    }
}

/// The certificates in `update.mirror_ca_file`.
fn read_ca(path: &str) -> Result<String, String> {
    if path.is_empty() {
        return Ok(String::new());
    }
    let failed = |why: &dyn std::fmt::Display| format!("{path} (update.mirror_ca_file): {why}");
    let mut bytes = Vec::new();
    let file = std::fs::File::open(path).map_err(|error| failed(&error))?;
    file.take(crate::limits::ADDRESS_CA_BYTES_MAX as u64).read_to_end(&mut bytes).map_err(|error| failed(&error))?;
    let pem = holdfast_base::input::text_of(&bytes).ok_or_else(|| failed(&"it is not PEM"))?;
    holdfast_base::tls::trust::check_ca_pem(&pem).map_err(|error| failed(&error))?;
    Ok(pem)
}

/// A text file of the mirror, without the byte order mark that an editor may have added. `None` if it does not exist.
fn read_text(target: &Target, name: &str, bytes_max: u64) -> Result<Option<String>, String> {
    let mut bytes = Vec::new();
    let source = match target.open(name) {
        Err(TargetError::NotFound(_)) => return Ok(None),
        opened => opened.map_err(|error| error.to_string())?,
    };
    source.take(bytes_max).read_to_end(&mut bytes).map_err(|error| error.to_string())?;
    Ok(Some(encoding_rs::UTF_8.decode(&bytes).0.into_owned()))
}

/// The name of the newest bundle for this machine in a manifest. It must be a file of the mirror itself.
fn newest_listed(manifest: &str, mirror: &str) -> Result<String, String> {
    let base = format!("{}/", mirror.trim_end_matches('/'));
    let document: serde_json::Value =
        serde_json::from_str(manifest).map_err(|error| format!("its {MANIFEST} is not valid JSON: {error}"))?;
    if document["schema"] != 1 {
        return Err(format!("its {MANIFEST} must have \"schema\": 1"));
    }
    let releases = parse_manifest(manifest, &format!("{base}{MANIFEST}")).map_err(|_| {
        format!("its {MANIFEST} must have a list \"releases\", each with a \"version\" and \"assets\" with a \"name\" and a \"url\"")
    })?;
    let bundles = releases.iter().flat_map(|release| release.assets());
    let bundles = bundles.filter_map(|asset| Some((release_of(asset.name())?, asset)));
    let (_, asset) = bundles.max_by(|(one, _), (other, _)| one.against(&other.version)).ok_or_else(|| {
        format!("its {MANIFEST} lists no file holdfast-VERSION{} under a version of the form 1.2.3", ending())
    })?;
    if asset.download_url().strip_prefix(&base) != Some(asset.name()) {
        return Err(format!("its {MANIFEST} points outside the mirror: the url of {0} must be \"{0}\"", asset.name()));
    }
    Ok(asset.name().to_owned())
}

/// What the file `latest` says.
fn read_name(target: &Target) -> Result<String, String> {
    let text = read_text(target, LATEST, TEXT_BYTES_MAX)?.ok_or("it has neither manifest.json nor a file `latest`")?;
    let name = text.trim();
    let is_name = !name.is_empty() && !name.contains(['/', '\n']) && name != "..";
    if is_name {
        Ok(name.to_owned())
    } else {
        Err("its file `latest` must contain only the name of a release file".to_owned())
    }
}

/// The bundle of the highest version in a folder.
fn newest(folder: &Path) -> Result<String, String> {
    let files = std::fs::read_dir(folder).map_err(|error| error.to_string())?;
    let names = files.filter_map(|file| file.ok()?.file_name().into_string().ok());
    let mut best: Option<(Release, String)> = None;
    for (release, name) in names.filter_map(|name| Some((release_of(&name)?, name))) {
        if best.as_ref().is_none_or(|(best, _)| release.against(&best.version).is_gt()) {
            best = Some((release, name));
        }
    }
    best.map(|(_, name)| name).ok_or_else(|| format!("there is no file holdfast-VERSION{} in it", ending()))
}

fn ending() -> String {
    format!("-linux-{}.tar.gz", std::env::consts::ARCH)
}

/// Which version a file says it is, by its name.
fn release_of(name: &str) -> Option<Release> {
    let version = name.strip_prefix("holdfast-")?.strip_suffix(&ending())?;
    Release::parse(&format!("version={version}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_newest_version_is_found_by_number() {
        let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build().unwrap();
        let _entered = runtime.enter();
        let dir = tempfile::tempdir().unwrap();
        let target = Target::directory(dir.path()).unwrap();
        assert!(newest(dir.path()).unwrap_err().contains("-linux-"));
        for version in ["0.9.0", "0.10.0", "0.2.0"] {
            std::fs::write(dir.path().join(format!("holdfast-{version}{}", ending())), "").unwrap();
        }
        std::fs::write(dir.path().join("notes.txt"), "").unwrap();
        assert_eq!(newest(dir.path()).unwrap(), format!("holdfast-0.10.0{}", ending()));
        assert!(read_name(&target).unwrap_err().contains("neither"));
        std::fs::write(dir.path().join(LATEST), "holdfast-0.2.0.tar.gz\r\n").unwrap();
        assert_eq!(read_name(&target).unwrap(), "holdfast-0.2.0.tar.gz");
        std::fs::write(dir.path().join(LATEST), "../secret").unwrap();
        assert!(read_name(&target).is_err());
    }

    #[test]
    fn the_ca_file_is_read_or_refused_by_name() {
        let dir = tempfile::tempdir().unwrap();
        holdfast_base::tls::ensure_ca(dir.path(), 0).unwrap();
        let read = |name: &str| read_ca(dir.path().join(name).to_str().unwrap());
        assert!(read("ca.pem").unwrap().contains("BEGIN CERTIFICATE"));
        assert_eq!(read_ca(""), Ok(String::new()));
        for wrong in ["ca-key.pem", "missing.pem"] {
            assert!(read(wrong).unwrap_err().contains("update.mirror_ca_file"), "{wrong}");
        }
    }

    #[test]
    fn a_manifest_names_the_newest_bundle_of_the_mirror_itself() {
        let mirror = "https://files.example.lan/holdfast";
        let name = |version: &str| format!("holdfast-{version}{}", ending());
        let listed = |prefix: &str| {
            let releases = ["0.9.0", "0.10.0", "nightly"].map(|version| {
                let names = [format!("{}.sha256", name(version)), name(version)];
                let assets = names.map(|name| serde_json::json!({ "name": name, "url": format!("{prefix}{name}") }));
                serde_json::json!({ "version": version, "assets": assets })
            });
            newest_listed(&serde_json::json!({ "schema": 1, "releases": releases }).to_string(), mirror)
        };
        assert_eq!(listed("").unwrap(), name("0.10.0"));
        assert_eq!(listed("https://files.example.lan/holdfast/").unwrap(), name("0.10.0"));
        for outside in ["https://store.example.lan/", "../", "https://files.example.lan/holdfast-2/"] {
            assert!(listed(outside).unwrap_err().contains("outside the mirror"), "{outside}");
        }
        assert!(newest_listed(r#"{"schema": 1, "releases": []}"#, mirror).unwrap_err().contains("lists no file"));
        for (manifest, cause) in [
            ("<html>", "not valid JSON"),
            (r#"{"schema": 2}"#, "\"schema\": 1"),
            (r#"{"schema": 1, "releases": [{}]}"#, "\"version\""),
        ] {
            assert!(newest_listed(manifest, mirror).unwrap_err().contains(cause), "{manifest}");
        }
    }
}
