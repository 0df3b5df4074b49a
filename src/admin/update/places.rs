//! Where the parts of an installation are. All follows from where the program itself is, below `/` or, in a trial, below another
//! folder: so nothing that a stranger can set leads root's helper elsewhere.

use std::ffi::OsStr;
use std::path::{Path, PathBuf};

use super::bundle::VERSION;
use super::files::{self, ACCEPTED, BUNDLE, STATE, State, WANTED, WayBack};
use super::release::Release;

/// How this program came here.
#[derive(Clone, Debug)]
pub enum Installed {
    /// By the installer or the appliance: `holdfast update` replaces it.
    Managed(Places),
    /// By the system's package manager.
    Package,
    /// Somebody copied it.
    ByHand,
}

/// The places of an installation that can be updated.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Places {
    root: PathBuf,
}

/// Where the versions are, below the root.
const PROGRAMS: &str = "opt/holdfast";

impl Installed {
    /// How the running program came here.
    #[must_use]
    pub fn of_this_program() -> Self {
        std::fs::read_link("/proc/self/exe").map_or(Self::ByHand, |program| Self::of(&program))
    }

    fn of(program: &Path) -> Self {
        let versions = program.parent().filter(|bin| bin.file_name() == Some(OsStr::new("bin")));
        let versions = versions.and_then(Path::parent).and_then(Path::parent);
        if let Some(versions) =
            versions.filter(|folder| folder.ends_with(PROGRAMS) && folder.join("current").is_symlink())
        {
            let root = versions.ancestors().nth(2).unwrap_or(Path::new("/"));
            return Self::Managed(Places { root: root.to_owned() });
        }
        if program.starts_with("/usr/bin") { Self::Package } else { Self::ByHand }
    }

    /// The word for it in the API.
    #[must_use]
    pub(crate) const fn word(&self) -> &'static str {
        match self {
            Self::Managed(_) => "managed",
            Self::Package => "package",
            Self::ByHand => "by_hand",
        }
    }

    /// The version that runs: what the file beside it says, else what it was built as.
    #[must_use]
    pub(super) fn release(&self) -> Release {
        let beside = || {
            let program = std::fs::read_link("/proc/self/exe").ok()?;
            Release::parse(&std::fs::read_to_string(program.parent()?.parent()?.join(VERSION)).ok()?)
        };
        let known = if matches!(self, Self::Managed(_)) { beside() } else { None };
        known.unwrap_or_else(|| Release { version: env!("CARGO_PKG_VERSION").to_owned(), ..Release::default() })
    }
}

impl Places {
    /// One folder a version, and the link `current`.
    pub(super) fn programs(&self) -> PathBuf {
        self.root.join(PROGRAMS)
    }

    /// Who may sign.
    #[must_use]
    pub fn keys(&self) -> PathBuf {
        self.root.join("etc/holdfast/update-keys")
    }

    /// How the helper works here, if somebody changed it.
    pub(super) fn settings(&self) -> PathBuf {
        self.root.join("etc/holdfast/update.conf")
    }

    /// The units of the service manager.
    pub(super) fn units(&self) -> PathBuf {
        self.root.join("etc/systemd/system")
    }

    /// What writes a new system, on the appliance.
    pub(super) fn system_step(&self) -> PathBuf {
        self.root.join("usr/lib/holdfast/appliance/system-update")
    }

    /// The data.
    #[must_use]
    pub(crate) fn data(&self) -> PathBuf {
        super::service::service_data(&self.root)
    }

    /// The folder that no one but root can move, and the way from there to the one where server and helper meet.
    pub(super) fn way_to_meeting(&self) -> (PathBuf, [&'static str; 2]) {
        (self.root.join("var/lib"), ["holdfast", "update"])
    }

    /// Where server and helper meet.
    #[must_use]
    pub fn meeting(&self) -> PathBuf {
        self.root.join("var/lib/holdfast/update")
    }

    /// The bundle that is offered.
    #[must_use]
    pub fn bundle(&self) -> PathBuf {
        self.meeting().join(BUNDLE)
    }

    /// What the helper is to do.
    pub(super) fn wanted(&self) -> PathBuf {
        self.meeting().join(WANTED)
    }

    /// Whether something waits for the helper.
    #[must_use]
    pub fn is_wanted(&self) -> bool {
        self.wanted().exists()
    }

    /// What the helper says of the latest run.
    #[must_use]
    pub fn state(&self) -> Option<State> {
        files::read(&self.meeting().join(STATE)).ok().flatten()
    }

    /// The file that says of which run somebody is content.
    pub(super) fn accepted(&self) -> PathBuf {
        self.meeting().join(ACCEPTED)
    }

    /// Whether somebody is content with what came after a version.
    pub(super) fn is_accepted(&self, way_back: &WayBack) -> bool {
        let accepted = files::read_text(&self.accepted()).ok().flatten();
        accepted.is_some_and(|run| run.trim() == way_back.since_ms.to_string())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn how_a_program_came_here_follows_from_its_place() {
        let dir = tempfile::tempdir().unwrap();
        let versions = dir.path().join(PROGRAMS);
        std::fs::create_dir_all(&versions).unwrap();
        let program = versions.join("0.2.0/bin/holdfast");
        assert!(matches!(Installed::of(&program), Installed::ByHand), "nothing is current there");
        std::os::unix::fs::symlink("0.2.0", versions.join("current")).unwrap();
        let Installed::Managed(places) = Installed::of(&program) else { panic!("it is installed") };
        assert_eq!(places.programs(), versions);
        assert!(matches!(Installed::of(Path::new("/usr/bin/holdfast")), Installed::Package));
        assert!(matches!(Installed::of(Path::new("/srv/holdfast/holdfast")), Installed::ByHand));
    }
}
