//! Audits the exceptions from [`access::may_know`].

use std::collections::HashMap;
use std::time::{Duration, Instant};

use holdfast_core::access::{self, Viewer};
pub use holdfast_core::chat::readers::commands::Disclosure;
use holdfast_core::chat::readers::commands::{self, Action};
use holdfast_core::ids::{ChannelId, SessionId};
use holdfast_core::view::ViewError;
use holdfast_services::actions::Caller;
use parking_lot::Mutex;

use crate::App;
use crate::limits::DISCLOSURE_REPEAT_SECONDS;

/// When each disclosure was last recorded. The console polls its pages.
#[derive(Default)]
pub(crate) struct Recent(Mutex<HashMap<(SessionId, Disclosure, u64), Instant>>);

impl Recent {
    fn is_new(&self, key: (SessionId, Disclosure, u64)) -> bool {
        let mut recorded = self.0.lock();
        let is_recent = |at: &Instant| at.elapsed() < Duration::from_secs(DISCLOSURE_REPEAT_SECONDS);
        if recorded.get(&key).is_some_and(is_recent) {
            return false;
        }
        recorded.retain(|_, at| is_recent(at));
        recorded.insert(key, Instant::now());
        true
    }
}

/// The caller as a viewer.
#[must_use]
pub const fn viewer(caller: Caller) -> Viewer {
    if caller.is_operator() { Viewer::Operator } else { Viewer::User(caller.user()) }
}

/// Records that a caller is shown some conversations, if any of them is hidden otherwise. `target` is what the exception names.
pub fn record(
    app: &App,
    caller: Caller,
    (exception, target): (Disclosure, u64),
    channels: impl IntoIterator<Item = ChannelId>,
) -> Result<(), ViewError> {
    let mut is_hidden = false;
    for id in channels {
        is_hidden = is_hidden || !access::may_know(app.node.projection(), id, viewer(caller))?;
    }
    if !is_hidden || !app.audit_notes.disclosures.is_new((caller.session(), exception, target)) {
        return Ok(());
    }
    if app.node.level() < commands::LEVEL {
        // The record would hold up all others until the update is final.
        tracing::warn!(user = %caller.user(), ?exception, "a private conversation was shown; the audit log takes this after the update");
    } else {
        app.audit_notes.queue(caller.asks(Action::Disclose(exception.into()).on(target)));
    }
    Ok(())
}

/// The same for an exception that names one channel.
pub fn record_channel(app: &App, caller: Caller, exception: Disclosure, id: ChannelId) -> Result<(), ViewError> {
    record(app, caller, (exception, id.0), [id])
}
