//! Pop-ups, by the Desktop Notifications Specification.

use std::collections::{HashMap, VecDeque};
use std::io::ErrorKind;
use std::sync::mpsc::{self, Receiver, Sender};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread;

use holdfast_companion::app::{Input, Inputs};
use holdfast_companion::icon::Icon;
use holdfast_companion::shell::{Action, Popup};
use zbus::blocking::{Connection, MessageIterator};
use zbus::zvariant::Value;

use crate::CALL_MAX;

const NAME: &str = "org.freedesktop.Notifications";
const PATH: &str = "/org/freedesktop/Notifications";
const ICON_SIZE: u16 = 48;
/// The action of a click on the pop-up itself.
const CLICK: &str = "default";

/// The pop-ups on the screen, by the daemon's ID.
#[derive(Clone, Default)]
struct Shown(Arc<Mutex<HashMap<u32, Popup>>>);

impl Shown {
    fn lock(&self) -> MutexGuard<'_, HashMap<u32, Popup>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn has(&self, key: &str) -> bool {
        self.lock().values().any(|popup| popup.key == key)
    }

    fn take(&self, key: &str) -> Option<u32> {
        self.lock().extract_if(|_, popup| popup.key == key).next().map(|(id, _)| id)
    }

    fn action(&self, id: u32, name: &str) -> Option<Action> {
        let popup = self.lock().get(&id)?.clone();
        if name == CLICK { popup.click } else { Some(popup.buttons.get(name.parse::<usize>().ok()?)?.1.clone()) }
    }
}

pub(crate) fn escape_markup(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;")
}

pub(crate) enum Job {
    Show(Popup),
    Replace(Popup),
    Close(String),
    /// A daemon has started.
    Restore,
    /// Its sender is dropped when the earlier jobs are done.
    Flush(Sender<()>),
}

/// The daemon is called from a thread of its own, so that one that hangs stops neither the menu nor the ringtone.
pub(crate) struct Notifications(Sender<Job>);

impl Drop for Notifications {
    fn drop(&mut self) {
        let (done, wait) = mpsc::channel();
        self.send(Job::Flush(done));
        wait.recv_timeout(CALL_MAX).ok();
    }
}

struct Daemon {
    /// The pop-ups that stay until they are withdrawn.
    prompts: Vec<Popup>,
    /// The others that no daemon has taken.
    missed: Vec<Popup>,
    bus: Connection,
    shown: Shown,
    icon: Vec<u8>,
    has_markup: bool,
}

impl Notifications {
    pub(crate) fn start(bus: Connection, inputs: Inputs) -> zbus::Result<Self> {
        let shown = Shown::default();
        let signals =
            MessageIterator::for_match_rule(&*format!("type='signal',sender='{NAME}',interface='{NAME}'"), &bus, None)?;
        let owners = format!("type='signal',member='NameOwnerChanged',arg0='{NAME}'");
        let owners = MessageIterator::for_match_rule(&*owners, &bus, None)?;
        let (own, forgotten) = (shown.clone(), shown.clone());
        thread::spawn(move || {
            for signal in signals.flatten() {
                match signal.header().member().map(|member| member.as_str()) {
                    Some("ActionInvoked") => {
                        let action = signal
                            .body()
                            .deserialize()
                            .ok()
                            .and_then(|(id, name): (u32, String)| own.action(id, &name));
                        action.into_iter().for_each(|action| inputs.send(Input::Action(action)));
                    }
                    Some("NotificationClosed") => {
                        drop(signal.body().deserialize().map(|(id, _reason): (u32, u32)| own.lock().remove(&id)));
                    }
                    _ => {}
                }
            }
        });
        let (sender, jobs) = mpsc::channel();
        let restarts = sender.clone();
        thread::spawn(move || {
            for (_, old, new) in
                owners.flatten().flat_map(|signal| signal.body().deserialize::<(String, String, String)>())
            {
                if !old.is_empty() {
                    // A new daemon gives the same IDs to other programs' pop-ups.
                    forgotten.lock().clear();
                }
                if !new.is_empty() {
                    drop(restarts.send(Job::Restore));
                }
            }
        });
        let icon = Icon::Connected.pixels(ICON_SIZE).concat();
        thread::spawn(move || {
            Daemon { prompts: Vec::new(), missed: Vec::new(), bus, shown, icon, has_markup: true }.serve(&jobs)
        });
        Ok(Self(sender))
    }

    pub(crate) fn send(&self, job: Job) {
        drop(self.0.send(job));
    }
}

impl Daemon {
    fn serve(mut self, jobs: &Receiver<Job>) {
        let mut queue = VecDeque::new();
        while let Some(job) = queue.pop_front().or_else(|| jobs.recv().ok()) {
            if matches!(job, Job::Show(_) | Job::Replace(_) | Job::Restore) {
                self.wait_until_ready();
            }
            queue.extend(jobs.try_iter());
            // Meanwhile the message may have been read, or the screen locked.
            let is_withdrawn = matches!(&job, Job::Show(popup) | Job::Replace(popup)
                if queue.iter().any(|later| matches!(later, Job::Close(key) if *key == popup.key)));
            if !is_withdrawn {
                // Without a daemon, the icon and the menu still show what waits.
                drop(self.run(job));
            }
        }
    }

    /// Waits for a daemon that hangs, and learns whether it reads markup.
    fn wait_until_ready(&mut self) {
        let reply = loop {
            match self.bus.call_method(Some(NAME), PATH, Some(NAME), "GetCapabilities", &()) {
                Err(zbus::Error::InputOutput(error)) if error.kind() == ErrorKind::TimedOut => {}
                reply => break reply,
            }
        };
        let capabilities = reply.and_then(|reply| reply.body().deserialize::<Vec<String>>());
        self.has_markup = capabilities.ok().is_none_or(|all| all.iter().any(|name| name == "body-markup"));
    }

    fn run(&mut self, job: Job) -> zbus::Result<()> {
        match job {
            Job::Show(popup) => {
                self.prompts.extend((!popup.buttons.is_empty()).then(|| popup.clone()));
                self.missed.retain(|missed| missed.key != popup.key);
                if self.show(&popup).is_err() && popup.buttons.is_empty() {
                    self.missed.push(popup);
                }
            }
            Job::Replace(popup) if self.shown.has(&popup.key) => self.show(&popup)?,
            Job::Replace(popup) => {
                if let Some(missed) = self.missed.iter_mut().find(|missed| missed.key == popup.key) {
                    *missed = popup;
                }
            }
            Job::Close(key) => {
                self.prompts.retain(|popup| popup.key != key);
                self.missed.retain(|popup| popup.key != key);
                if let Some(id) = self.shown.take(&key) {
                    self.bus.call_method(Some(NAME), PATH, Some(NAME), "CloseNotification", &id)?;
                }
            }
            Job::Restore => {
                for popup in std::mem::take(&mut self.missed) {
                    self.run(Job::Show(popup))?;
                }
                self.prompts
                    .iter()
                    .filter(|popup| !self.shown.has(&popup.key))
                    .try_for_each(|popup| self.show(popup))?;
            }
            Job::Flush(done) => drop(done),
        }
        Ok(())
    }

    fn show(&self, popup: &Popup) -> zbus::Result<()> {
        let body = if self.has_markup { escape_markup(&popup.text) } else { popup.text.clone() };
        let buttons = popup.buttons.iter().enumerate().flat_map(|(at, (label, _))| [at.to_string(), label.clone()]);
        let actions = Vec::from_iter(popup.click.iter().flat_map(|_| [CLICK.to_owned(), String::new()]).chain(buttons));
        let (stays, size) = (!popup.buttons.is_empty(), i32::from(ICON_SIZE));
        let hints = HashMap::from([
            ("desktop-entry", Value::from("holdfast-desktop")),
            ("image-data", Value::from((size, size, size * 4, true, 8, 4, self.icon.clone()))),
            ("suppress-sound", Value::from(true)),
            ("urgency", Value::from(if stays { 2_u8 } else { 1 })),
        ]);
        let (replaces, expires_ms) = (self.shown.take(&popup.key).unwrap_or(0), if stays { 0 } else { -1 });
        let arguments = ("Holdfast", replaces, "", &popup.title, body, actions, hints, expires_ms);
        let id = self.bus.call_method(Some(NAME), PATH, Some(NAME), "Notify", &arguments)?.body().deserialize()?;
        self.shown.lock().insert(id, popup.clone());
        Ok(())
    }
}
