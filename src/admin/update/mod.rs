//! Updates of the program itself: signed bundles, who may have them, the switch to another version and the way back.
//!
//! Two parts that do not trust each other. The server ([`Updates`]) runs without rights: it takes a bundle, checks it, makes a backup,
//! looks at the pair and writes down what is wanted. The helper ([`switch`]) is root's: it checks everything again, installs,
//! restarts, watches and goes back. They meet in a folder of the server ([`files`]).
//!
//! Must never change anything before all checks have passed, nor leave a machine without a version that starts.

mod bundle;
mod desk;
mod files;
mod hold;
mod installer;
mod keys;
pub(crate) mod limits;
mod mirror;
mod offer;
mod places;
mod preflight;
mod release;
mod rolling;
mod rolling_plan;
mod service;
pub mod switch;
mod trail;
mod trouble;
mod view;

pub(crate) use desk::{Refused, Wish};
pub use desk::{UpdateParts, Updates};
pub use files::Run;
use files::RunState;
pub use hold::hold_for;
pub use installer::{Replaced, Verified, verify};
pub use keys::{check_keys, make_key, sign};
pub use places::{Installed, Places};
pub use service::SERVICE_HOME;
pub use service::service_data;
pub(crate) use trouble::Trouble;
pub(crate) use view::UpdateView;

/// The level of commands that a server starts with: less while the version before could still come back and would not understand more.
#[must_use]
pub fn level_max(configured: u32, data: &std::path::Path) -> u32 {
    // The settings of a pair hold its level.
    let held = hold::held_level(data).filter(|_| !data.join("pair/pair.toml").exists());
    let configured = held.map_or(configured, |held| held.min(holdfast_replication::level_held(configured)));
    let installed = Installed::of_this_program();
    let Installed::Managed(places) = &installed else { return configured };
    let (Some(state), own) = (places.state(), installed.release().version) else { return configured };
    // While it is being watched, the version before is only going to be the way back.
    let leaves = state.leaves.filter(|_| state.run.state == RunState::Running);
    let held = [leaves, state.way_back].into_iter().flatten();
    let held = held.filter(|back| back.holds_level && back.version != own && !places.is_accepted(back));
    held.map(|back| back.level).chain([configured]).filter(|level| *level > 0).min().unwrap_or(0)
}
