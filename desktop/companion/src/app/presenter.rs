//! Brings the desktop in line with the state, and changes nothing that is already right.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant, UNIX_EPOCH};

use crate::events::Notification;
use crate::icon::Icon;
use crate::shell::{Popup, Shell, Tray};
use crate::store::Switch;
use crate::view::{Connection, State};

const BLINK: Duration = Duration::from_millis(600);
/// How long the icon blinks after something personal has arrived.
const BLINK_FOR: Duration = Duration::from_secs(60);
/// Several messages at once make one sound.
const CHIME_PAUSE: Duration = Duration::from_millis(1_500);
/// With news in more conversations at once, one summary is shown.
const POPUPS_MAX: usize = 5;
/// So it is for older messages: after sleep, or when a conversation is unmuted.
const NEWS_AGE_MAX: Duration = Duration::from_secs(120);

#[derive(Default)]
pub(super) struct Presenter {
    tray: Tray,
    /// The key of each message's pop-up, and the notification as it was shown.
    messages: BTreeMap<String, Notification>,
    /// The IDs that the summary stands for.
    summarised: Vec<String>,
    prompts: Vec<Popup>,
    is_ringing: bool,
    hid_text: bool,
    /// False at the start and while all is quiet: what piles up then gets a summary.
    is_live: bool,
    chimed: Option<Instant>,
    blinking_since: Option<Instant>,
}

impl Presenter {
    /// Returns when it has to be called again at the latest.
    pub(super) fn present(&mut self, state: &mut State, shell: &mut impl Shell) -> Option<Instant> {
        let now = Instant::now();
        state.inbox.rings.retain(|_, (_, end)| now < *end);
        let next_drop = state.inbox.drop_unconfirmed();
        self.withdraw_outdated(state, shell);
        if state.is_quiet() || state.connection == Connection::Unpaired {
            self.is_live = false;
        } else if !state.inbox.is_listing() {
            self.announce(state, shell);
        }
        self.prompt(state, shell);
        let mut tray = state.tray();
        let blinks = tray.icon == Icon::Attention && !state.is_locked;
        self.blinking_since.take_if(|since| since.elapsed() > BLINK_FOR);
        let phase = self
            .blinking_since
            .filter(|_| blinks)
            .map(|since| (since, (since.elapsed().div_duration_f32(BLINK)) as u32));
        if phase.is_some_and(|(_, phase)| phase % 2 == 1) {
            tray.icon = Icon::Connected;
        }
        if tray != self.tray {
            shell.show(&tray);
            self.tray = tray;
        }
        let next_blink = phase.map(|(since, phase)| since + BLINK * (phase + 1));
        state.inbox.rings.values().map(|(_, end)| *end).chain(next_blink).chain(next_drop).min()
    }

    fn withdraw_outdated(&mut self, state: &State, shell: &mut impl Shell) {
        let must_hide = !std::mem::replace(&mut self.hid_text, state.hides_text()) && state.hides_text();
        self.messages.retain(|key, shown| {
            if !must_hide && state.inbox.get(&shown.id).is_some_and(|now| now.text == shown.text) {
                return true;
            }
            // After an edit or a deletion, the conversation may still wait.
            let next = state.inbox.newest_announced(&shown.conversation).filter(|_| !must_hide);
            match next {
                Some(next) => shell.replace(&state.message(next)),
                None => shell.withdraw(key),
            }
            next.inspect(|next| shown.clone_from(next)).is_some()
        });
        if !self.summarised.is_empty() && self.summarised.iter().all(|id| state.inbox.get(id).is_none()) {
            self.summarised.clear();
            shell.withdraw(&state.summary(&[]).key);
        }
    }

    fn announce(&mut self, state: &mut State, shell: &mut impl Shell) {
        let fresh = state.inbox.take_fresh();
        let was_live = std::mem::replace(&mut self.is_live, true);
        if fresh.is_empty() {
            return;
        }
        let conversations = BTreeSet::from_iter(fresh.iter().map(|item| &item.conversation)).len();
        let is_old = UNIX_EPOCH.elapsed().unwrap_or_default() > Duration::from_millis(fresh[0].at_ms) + NEWS_AGE_MAX;
        if conversations > POPUPS_MAX || (is_old || !was_live) && fresh.len() > 1 {
            shell.notify(&state.summary(&fresh));
            self.summarised = fresh.iter().map(|item| item.id.clone()).collect();
        } else {
            for item in &fresh {
                let popup = state.message(item);
                shell.notify(&popup);
                self.messages.insert(popup.key, item.clone());
            }
        }
        if fresh.iter().any(|item| item.personal) {
            self.blinking_since = Some(Instant::now());
        }
        if state.settings.is_on(Switch::Sound)
            && self.chimed.is_none_or(|at| at.elapsed() > CHIME_PAUSE)
            && !self.is_ringing
        {
            self.chimed = Some(Instant::now());
            shell.chime();
        }
    }

    fn prompt(&mut self, state: &State, shell: &mut impl Shell) {
        let prompts = state.prompts();
        self.prompts.iter().filter(|old| !prompts.contains(old)).for_each(|old| shell.withdraw(&old.key));
        prompts.iter().filter(|new| !self.prompts.contains(new)).for_each(|new| shell.notify(new));
        self.prompts = prompts;
        let rings = !state.inbox.rings.is_empty() && !state.is_quiet();
        if std::mem::replace(&mut self.is_ringing, rings) != rings {
            shell.set_ringing(rings);
        }
    }
}
