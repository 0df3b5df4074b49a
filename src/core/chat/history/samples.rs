//! One row of each kind, for the pinned bytes.

use super::row::{ImportSource, ImportedAccount, ImportedChannel, Importing};
use crate::ids::ChannelId;
use crate::keys::Key;
use crate::rows::{Reference, Value};

pub(crate) fn rows() -> Vec<(&'static str, Key, Value)> {
    let account = ImportedAccount {
        user: 9,
        is_created: true,
        is_placeholder: true,
        email_hash: 7,
        role: 2,
        disabled: true,
        ..Default::default()
    };
    vec![
        ("import_site", Key::ImportSite, Reference { id: 1 }.into()),
        ("importing", Key::Importing(ChannelId(8)), Importing { stays_archived: true, since_ms: 300 }.into()),
        (
            "import_source",
            Key::ImportSource(5),
            ImportSource { zone: "华东".into(), newest_ms: 300, is_complete: true, public_teams: Vec::new() }.into(),
        ),
        ("imported_account", Key::ImportedAccount(5), account.into()),
        (
            "imported_channel",
            Key::ImportedChannel(5),
            ImportedChannel { channel: 8, is_separate: true, source: 0 }.into(),
        ),
    ]
}
