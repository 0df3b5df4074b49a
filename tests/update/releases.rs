//! Releases as somebody would make them: a folder in a signed archive. The program in them is the one under test, or one that does not
//! start.

use std::fs::{self, File};
use std::io::Write as _;
use std::path::{Path, PathBuf};

use flate2::Compression;
use flate2::write::GzEncoder;

use crate::support::{Command, unique};

/// A release that is to be made.
pub(crate) struct Release<'a> {
    /// What it calls itself.
    pub(crate) version: &'a str,
    /// The program in it.
    pub(crate) program: &'a Path,
    /// Who may sign the next one.
    pub(crate) keys: &'a str,
    /// The kernel of the system that comes with it, for the appliance.
    pub(crate) system: Option<&'a str>,
}

impl Release<'_> {
    /// The files of it, with their modes.
    fn files(&self) -> Vec<(&'static str, u32, Vec<u8>)> {
        let version = format!("version={}\nbuild=0123456789ab\nreleased=2026-12-20\n", self.version);
        let mut files = vec![
            ("VERSION", 0o644, version.into_bytes()),
            ("update-keys", 0o644, self.keys.as_bytes().to_vec()),
            ("manual/README.md", 0o644, b"# Holdfast\n".to_vec()),
            ("bin/holdfast", 0o755, fs::read(self.program).unwrap()),
        ];
        files.extend(self.system.map(|kernel| ("system/vmlinuz", 0o644, kernel.as_bytes().to_vec())));
        files
    }

    /// Puts it into a folder, as the installer does.
    pub(crate) fn lay(&self, folder: &Path) {
        for (name, mode, bytes) in self.files() {
            let path = folder.join(name);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(&path, bytes).unwrap();
            fs::set_permissions(&path, std::os::unix::fs::PermissionsExt::from_mode(mode)).unwrap();
        }
    }

    /// Makes the archive, signed with these keys.
    pub(crate) async fn pack(&self, path: &Path, keys: &[&Path]) -> PathBuf {
        let packed = GzEncoder::new(File::create(path).unwrap(), Compression::fast());
        let mut archive = tar::Builder::new(packed);
        for (name, mode, bytes) in self.files() {
            let mut header = tar::Header::new_gnu();
            header.set_size(bytes.len() as u64);
            header.set_mode(mode);
            let name = format!("holdfast-{}/{name}", self.version);
            archive.append_data(&mut header, name, &bytes[..]).unwrap();
        }
        archive.into_inner().unwrap().finish().unwrap().flush().unwrap();
        let mut command = Command::new(&["update", "sign", path.to_str().unwrap()]);
        for key in keys {
            command = command.argument("--key").argument(key.to_str().unwrap());
        }
        command.run().await.expect(0);
        path.to_owned()
    }
}

/// The program under test without what only a debugger reads: a fraction of its size. Made once for all tests. `HOLDFAST_PROGRAM` names another one.
pub(crate) fn small_program() -> PathBuf {
    if let Ok(program) = std::env::var("HOLDFAST_PROGRAM") {
        return program.into();
    }
    let program = Path::new(env!("CARGO_BIN_EXE_holdfast"));
    let small = Path::new(env!("CARGO_TARGET_TMPDIR")).join("holdfast-small");
    let changed = |path: &Path| fs::metadata(path).and_then(|found| found.modified()).ok();
    if changed(&small) <= changed(program) {
        // Tests run at the same time, as threads and as processes.
        let own = small.with_file_name(unique("holdfast-small"));
        let stripped = std::process::Command::new("strip").arg("-o").arg(&own).arg(program).status().unwrap();
        assert!(stripped.success(), "strip is part of binutils");
        fs::rename(own, &small).unwrap();
    }
    small
}
