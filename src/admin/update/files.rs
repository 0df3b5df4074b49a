//! What the server and root's helper tell each other, as files in a folder of the server: what is wanted, how it stands, that somebody is
//! content. Later versions may add fields; none may lose its meaning, because the other side may be an older program.

use std::fs::{self, File, OpenOptions};
use std::io::{self, Read as _, Write as _};
use std::os::unix::fs::{OpenOptionsExt as _, PermissionsExt as _};
use std::path::Path;

use holdfast_base::ops::durable_file::sync_dir;
use rustix::fs::OFlags;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::limits::TEXT_BYTES_MAX;
use super::release::Release;
use super::trouble::Trouble;

/// The bundle that is offered.
pub(crate) const BUNDLE: &str = "bundle.tar.gz";
/// What is wanted; its presence starts the helper.
pub(super) const WANTED: &str = "wanted.json";
/// How it stands; the helper writes it.
pub(super) const STATE: &str = "state.json";
/// Of which run somebody is content.
pub(super) const ACCEPTED: &str = "accepted";

/// What the helper is to do.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Wanted {
    /// When it was asked for, in Unix milliseconds: the number of the run.
    pub(super) started_ms: u64,
    /// Go back to the version before, instead of installing the bundle.
    #[serde(default)]
    pub(super) back: bool,
    /// Which version: the bundle must be of it.
    pub(super) release: Release,
    /// Also when it is older than the one that runs.
    #[serde(default)]
    pub(super) allow_downgrade: bool,
    /// The user who asked; 0: the operator at the machine.
    #[serde(default)]
    pub(super) by: u64,
    /// The level of commands of the version that runs.
    #[serde(default)]
    pub(super) level: u32,
    /// Start with no higher level until somebody is content: this server has no pair that would hold it.
    #[serde(default)]
    pub(super) holds_level: bool,
}

/// How a run stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[schema(as = UpdateRunState)]
pub enum RunState {
    /// It is under way.
    Running,
    /// The version that was wanted runs.
    Done,
    /// It was not done; the version before runs as if nothing had been.
    Failed,
    /// The new version did not get ready, and the one before runs again.
    WentBack,
}

/// Where a run is, or was when it ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[schema(as = UpdateStep)]
pub enum Step {
    /// The bundle and the pair are looked at.
    Checking,
    /// A backup is made.
    BackingUp,
    /// The new version is unpacked beside the one that runs.
    Installing,
    /// The server stops and starts as the new version.
    Switching,
    /// The new version has to get ready and stay so.
    Watching,
    /// The version before is started again.
    GoingBack,
}

/// What became of a new system for the appliance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[schema(as = UpdateSystemPart)]
pub(crate) enum SystemPart {
    /// It lies ready, and is tried when the machine starts the next time.
    Waits,
    /// It was not written; the machine keeps the one that runs.
    Failed,
}

/// One update, from the first check to its end.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = UpdateRun)]
pub struct Run {
    /// How it stands.
    pub state: RunState,
    /// Where it is, or was when it ended.
    pub step: Step,
    /// The version that ran when it began.
    pub from: String,
    /// The version that is wanted.
    pub to: String,
    /// When it began, in Unix milliseconds.
    pub started_ms: u64,
    /// When it ended.
    pub(crate) ended_ms: Option<u64>,
    /// Why it failed or went back.
    pub error: Option<Trouble>,
    /// The system around the program, if one came with the version and this is the appliance.
    #[serde(default)]
    pub(crate) system: Option<SystemPart>,
}

/// The version before, as long as one can go back to it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WayBack {
    /// The run that replaced it.
    pub(super) since_ms: u64,
    /// Its number.
    pub(crate) version: String,
    /// The level of commands that it understands.
    #[serde(default)]
    pub(super) level: u32,
    /// Whether the server itself keeps to that level.
    #[serde(default)]
    pub(super) holds_level: bool,
}

/// What the helper knows. It keeps a copy of its own, which nobody else can write.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct State {
    /// The latest run.
    pub run: Run,
    /// The version that is being switched to.
    pub(super) release: Release,
    /// Who asked.
    #[serde(default)]
    pub(super) by: u64,
    /// To which version one can go back.
    #[serde(default)]
    pub way_back: Option<WayBack>,
    /// To which one can when this run is done.
    #[serde(default)]
    pub(super) leaves: Option<WayBack>,
}

/// Reads a small file that somebody else may have written: no link is followed, and nothing but a file is read.
pub(super) fn read<T: DeserializeOwned>(path: &Path) -> io::Result<Option<T>> {
    let Some(text) = read_text(path)? else { return Ok(None) };
    serde_json::from_str(&text).map(Some).map_err(io::Error::other)
}

/// The same as text.
pub(super) fn read_text(path: &Path) -> io::Result<Option<String>> {
    let file = match open_plain(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
        file => file?,
    };
    let mut text = String::new();
    file.take(TEXT_BYTES_MAX).read_to_string(&mut text)?;
    Ok(Some(text))
}

/// Opens a plain file, never a link, a device or a pipe.
pub(super) fn open_plain(path: &Path) -> io::Result<File> {
    let flags = (OFlags::NOFOLLOW | OFlags::NONBLOCK).bits().cast_signed();
    let file = OpenOptions::new().read(true).custom_flags(flags).open(path)?;
    if file.metadata()?.is_file() { Ok(file) } else { Err(io::Error::other("it is no file")) }
}

/// Writes a small file that everybody may read: whole or not at all, also after a power cut.
pub(super) fn write<T: Serialize>(path: &Path, value: &T) -> io::Result<()> {
    write_text(path, &serde_json::to_string_pretty(value).map_err(io::Error::other)?)
}

/// The same with a text.
pub(super) fn write_text(path: &Path, text: &str) -> io::Result<()> {
    let folder = path.parent().ok_or_else(|| io::Error::other("a path without a folder"))?;
    let mut name = path.file_name().unwrap_or_default().to_owned();
    name.push(".new");
    let beside = folder.join(name);
    // A leftover of a crash, or a link that somebody has laid there.
    remove(&beside)?;
    let mut file = OpenOptions::new().write(true).create_new(true).mode(0o644).open(&beside)?;
    // Whatever the umask is: the server has to read it.
    file.set_permissions(fs::Permissions::from_mode(0o644))?;
    file.write_all(text.as_bytes())?;
    file.sync_all()?;
    fs::rename(&beside, path)?;
    sync_dir(folder)
}

/// Removes a file; fine when it is not there.
pub(super) fn remove(path: &Path) -> io::Result<()> {
    match fs::remove_file(path) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
        _ => Ok(()),
    }
}
