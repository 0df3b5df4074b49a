//! What a disaster drill does with each kind of record that stays at its site. `fields.rs` has to choose for every such kind.

use std::collections::{BTreeMap, BTreeSet};

use super::fields::{Sharing, sharing};
use crate::keys::Key;

/// The functions that a site uses, by code, each with the names of its parts. Every site can read it, so it has no address or secret.
pub type Inventory = BTreeMap<String, BTreeSet<String>>;

/// A function that each site sets up for itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Function {
    /// Email notifications.
    Email,
    /// Phone notifications.
    Phones,
    /// Backups.
    Backups,
    /// The change feed.
    Feed,
    /// The export of the audit log.
    Syslog,
    /// Outgoing webhooks.
    OutgoingWebhooks,
    /// Slash commands.
    SlashCommands,
    /// Model servers and the MCP endpoint.
    Ai,
    /// Voice and video calls.
    Calls,
}

/// How a drill compares a kind of local record.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Drill {
    /// It configures a function. The target needs whatever this site uses of it.
    Compares(Function),
    /// It describes the links, which must connect the other sites without this one.
    Links,
    /// It describes the site's own servers. The target has its own, and reports their alarms.
    Alarms,
    /// It is progress or history, which the target does not need in order to work.
    NotNeeded,
}

impl Function {
    /// Those that any kind of record names.
    #[must_use]
    pub fn all() -> BTreeSet<Self> {
        let named =
            |key| if let Sharing::Local(Drill::Compares(function)) = sharing(key) { Some(function) } else { None };
        Key::every_kind().filter_map(named).collect()
    }
}
