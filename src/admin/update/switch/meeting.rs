//! The folder where server and helper meet, as root has to treat it: it belongs to somebody else, who could replace any part of the
//! way to it. So each part is opened without following links, and files are reached through the open folder.

use std::fs::File;
use std::io;
use std::os::fd::{AsRawFd as _, OwnedFd};
use std::path::PathBuf;

use rustix::fs::{CWD, Mode, OFlags, openat};

use crate::update::files::{self, BUNDLE, STATE, State, WANTED, Wanted};
use crate::update::places::Places;
use crate::update::trouble::Trouble;

/// The open folder.
pub(super) struct Meeting(OwnedFd);

impl Meeting {
    pub(super) fn open(places: &Places) -> Result<Self, Trouble> {
        let (above, names) = places.way_to_meeting();
        let flags = OFlags::DIRECTORY | OFlags::CLOEXEC | OFlags::RDONLY;
        let opened = openat(CWD, &above, flags, Mode::empty()).and_then(|mut folder| {
            for name in names {
                folder = openat(&folder, name, flags | OFlags::NOFOLLOW, Mode::empty())?;
            }
            Ok(folder)
        });
        let text = format!("{} cannot be opened", places.meeting().display());
        opened.map(Self).map_err(|error| Trouble::of_io(&text, &error.into()))
    }

    /// A file in it, by the way that nobody can bend.
    fn path(&self, name: &str) -> PathBuf {
        PathBuf::from(format!("/proc/self/fd/{}/{name}", self.0.as_raw_fd()))
    }

    pub(super) fn wanted(&self) -> Result<Option<Wanted>, Trouble> {
        files::read(&self.path(WANTED)).map_err(|error| Trouble::of_io("what is wanted cannot be read", &error))
    }

    pub(super) fn bundle(&self) -> Result<File, Trouble> {
        files::open_plain(&self.path(BUNDLE)).map_err(|error| Trouble::of_io("the bundle cannot be read", &error))
    }

    pub(super) fn tell(&self, state: &State) -> io::Result<()> {
        files::write(&self.path(STATE), state)
    }

    /// Nothing is wanted any more. What is wanted goes last: until then a helper that is started again finds it.
    pub(super) fn forget(&self) {
        for name in [BUNDLE, WANTED] {
            if let Err(error) = files::remove(&self.path(name)) {
                tracing::warn!(%error, name, "a file of the update cannot be removed");
            }
        }
    }
}
