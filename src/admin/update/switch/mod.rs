//! Root's helper: installs what the server wants, switches, watches, and goes back when the new version does not get ready.
//!
//! It trusts nothing that the server says: signature, version and machine are looked at again on a copy that only root can change.
//! Each step is written down before it is done, so whoever comes after a power cut goes on from there or takes it back. The link
//! `current` always leads to a whole version.

mod journal;
mod meeting;
mod settings;
mod system;
mod systemd;
mod units;
mod versions;
mod watch;

use std::path::{Path, PathBuf};
use std::time::Duration;

use holdfast_base::clock::now_ms;

use super::files::{Run, RunState, State, Step, Wanted, WayBack};
use super::installer::Replaced;
use super::places::{Installed, Places};
use super::trouble::Trouble;
use journal::Journal;
use meeting::Meeting;
use settings::Settings;
use versions::Versions;

/// What the helper needs of whoever runs it.
pub struct Hands<'a> {
    /// What the server on this data says of itself: version and build. `None`: none answers.
    pub answers: &'a dyn Fn(&Path) -> Option<(String, String)>,
    /// Told after each step.
    pub tell: &'a dyn Fn(&Run),
    /// Waits.
    pub pause: &'a dyn Fn(Duration),
}

/// The helper.
pub struct Helper<'a> {
    places: Places,
    meeting: Meeting,
    versions: Versions,
    journal: Journal,
    settings: Settings,
    hands: Hands<'a>,
}

/// Records that `install.sh` replaces a version by this binary's, so that `holdfast update back` can return to it.
///
/// # Errors
/// [`Trouble`] when this is not root, or the record cannot be written.
pub fn record_upgrade(places: &Places, replaced: Replaced) -> Result<(), Trouble> {
    let _versions = Versions::lock(places.programs())?;
    let state = replaced.state(Installed::Managed(places.clone()).release());
    let meeting = Meeting::open(places)?;
    let written = Journal::of(places).write(&state).and_then(|()| meeting.tell(&state));
    written.map_err(|error| Trouble::of_io("the rollback cannot be recorded", &error))
}

impl<'a> Helper<'a> {
    /// Waits until no other helper works, and opens everything.
    ///
    /// # Errors
    /// [`Trouble`] when this is not root, or nothing that could be updated.
    pub fn begin(hands: Hands<'a>) -> Result<Self, Trouble> {
        let Installed::Managed(places) = Installed::of_this_program() else {
            let text = "this binary is not in /opt/holdfast, where install.sh puts it";
            return Err(Trouble::new("update_not_managed", text));
        };
        let versions = Versions::lock(places.programs())?;
        let (journal, settings) = (Journal::of(&places), Settings::load(&places));
        let meeting = Meeting::open(&places)?;
        Ok(Self { places, meeting, versions, journal, settings, hands })
    }

    /// Finishes what was interrupted, or does what is wanted. `None`: there was nothing to do.
    pub fn work(&self) -> Option<Run> {
        let interrupted = self.journal.read().filter(|state| state.run.state == RunState::Running);
        let state = match interrupted {
            // Nothing was switched yet: it begins anew, if it is still wanted.
            Some(state) if state.run.step == Step::Installing => self.wanted().or_else(|| Some(self.taken_back(state))),
            Some(state) => Some(self.go_on(state)),
            None => self.wanted(),
        }?;
        Some(state.run)
    }

    /// Does what the server wants.
    fn wanted(&self) -> Option<State> {
        let wanted = match self.meeting.wanted() {
            Ok(wanted) => wanted?,
            Err(trouble) => {
                tracing::error!(%trouble, "what the server wants cannot be read");
                self.meeting.forget();
                return None;
            }
        };
        // It has its end already: only the last file was not removed.
        if let Some(state) = self.journal.read().filter(|state| state.run.started_ms == wanted.started_ms)
            && state.run.state != RunState::Running
        {
            return Some(self.ended(state));
        }
        let mut state = self.first_state(&wanted);
        self.write(&state);
        match self.prepare(&wanted, &mut state) {
            Ok(()) => Some(self.go_on(state)),
            Err(trouble) => {
                state.run.error = Some(trouble);
                Some(self.taken_back(state))
            }
        }
    }

    fn first_state(&self, wanted: &Wanted) -> State {
        let run = Run {
            state: RunState::Running,
            step: Step::Installing,
            from: self.versions.current().unwrap_or_default(),
            to: wanted.release.version.clone(),
            started_ms: wanted.started_ms,
            ended_ms: None,
            error: None,
            system: None,
        };
        let way_back = self.journal.read().and_then(|state| state.way_back);
        State { run, release: wanted.release.clone(), by: wanted.by, way_back, leaves: None }
    }

    /// Everything that can go wrong without harm: nothing of what runs is changed here.
    fn prepare(&self, wanted: &Wanted, state: &mut State) -> Result<(), Trouble> {
        if wanted.back {
            let before =
                state.way_back.as_ref().map(|back| back.version.clone()).filter(|before| self.versions.has(before));
            let before = before.ok_or_else(Trouble::no_way_back)?;
            state.release = self.versions.release(&before)?;
            state.run.to = before;
        } else {
            let mut file = self.versions.copy(self.meeting.bundle()?)?;
            state.release = self.versions.install(&mut file, wanted, &self.places.keys())?;
            state.leaves = Some(WayBack {
                since_ms: wanted.started_ms,
                version: state.run.from.clone(),
                level: wanted.level,
                holds_level: wanted.holds_level,
            });
        }
        super::preflight::check_config(&self.places, &self.data(), &state.release.version)?;
        // What starts after a power cut must be a program that is known to start.
        self.versions.point("proven", &state.run.from)
    }

    /// Nothing was switched: the version that ran runs on.
    fn taken_back(&self, mut state: State) -> State {
        self.versions.clear();
        state.run.state = RunState::Failed;
        state.run.error.get_or_insert_with(|| Trouble::new("update_failed", "it was interrupted; nothing was changed"));
        self.ended(state)
    }

    /// Carries out the steps from the one that stands in the state.
    fn go_on(&self, mut state: State) -> State {
        if state.run.step == Step::Installing {
            state.run.step = Step::Switching;
        }
        if state.run.step != Step::GoingBack {
            let problem = self.switch(&mut state);
            let Some(problem) = problem else {
                state.run.state = RunState::Done;
                return self.done(state);
            };
            state.run.error = Some(problem);
            state.run.step = Step::GoingBack;
        }
        self.go_back(state)
    }

    /// Switches to the new version; says why it does not do.
    fn switch(&self, state: &mut State) -> Option<Trouble> {
        self.write(state);
        let (from, to) = (state.run.from.clone(), state.run.to.clone());
        if let Err(trouble) = self.versions.point("current", &to) {
            return Some(trouble);
        }
        units::follow(&self.places, (&from, &to));
        // After a power cut the service manager has started it already.
        let starts = state.run.step == Step::Watching && self.is_being_started();
        if !starts && !self.runs(&state.release) {
            self.settings.restart();
        }
        state.run.step = Step::Watching;
        self.write(state);
        self.watch(&state.release).err().map(|why| {
            let text =
                format!("version {to} did not become ready: {why}. See the service's log: journalctl -u holdfast");
            Trouble::new("update_not_ready", text)
        })
    }

    fn go_back(&self, mut state: State) -> State {
        self.write(&state);
        let (from, to) = (state.run.from.clone(), state.run.to.clone());
        let release = self.versions.release(&from).unwrap_or_default();
        let pointed = self.versions.point("current", &from);
        units::follow(&self.places, (&to, &from));
        if !self.runs(&release) {
            self.settings.restart();
        }
        state.run.state = RunState::WentBack;
        if let Err(why) = pointed.map_err(|trouble| trouble.text).and_then(|()| self.watch(&release)) {
            state.run.state = RunState::Failed;
            let before = state.run.error.take().map(|trouble| trouble.text).unwrap_or_default();
            let text = format!("{before}. Version {from} was started again and did not become ready either: {why}");
            state.run.error = Some(Trouble::new("update_not_ready", text));
        } else {
            self.keep(&from, &state);
        }
        self.ended(state)
    }

    /// The new version runs: who may sign the next one is what it says, and of the others only the one before stays.
    fn done(&self, mut state: State) -> State {
        state.way_back = state.leaves.take();
        state.run.system = system::hand_over(&self.places, &state.run.to);
        if state.way_back.is_some()
            && let Err(trouble) = self.versions.take_keys(&state.run.to, &self.places.keys())
        {
            tracing::warn!(%trouble, "the list of keys that may sign stays as it was");
        }
        if let Err(trouble) = self.versions.point("proven", &state.run.to) {
            tracing::warn!(%trouble, "the helper stays the one of the version before");
        } else {
            self.keep(&state.run.to, &state);
        }
        self.ended(state)
    }

    /// Of the versions only the one that runs stays, and the one to which one can go back.
    fn keep(&self, runs: &str, state: &State) {
        let before = state.way_back.as_ref().map(|back| back.version.as_str());
        self.versions.keep(&[Some(runs), before].into_iter().flatten().collect::<Vec<_>>());
    }

    fn ended(&self, mut state: State) -> State {
        state.run.ended_ms.get_or_insert_with(now_ms);
        // First, as it may be what filled the disk.
        self.versions.clear();
        self.write(&state);
        self.meeting.forget();
        state
    }

    /// Writes down how it stands, for whoever comes after a power cut, then for the server. What cannot be written must not keep anything
    /// from going back.
    fn write(&self, state: &State) {
        for written in [self.journal.write(state), self.meeting.tell(state)] {
            if let Err(error) = written {
                tracing::warn!(%error, "how the update stands cannot be written down");
            }
        }
        (self.hands.tell)(&state.run);
    }

    fn data(&self) -> PathBuf {
        self.settings.data.clone().unwrap_or_else(|| self.places.data())
    }
}
