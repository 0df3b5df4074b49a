//! One row of each kind, with every field set.

use super::row::{Newcomer, Reader, ReaderChange, ReaderKind, Readers};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::rows::Reference;
use crate::samples::Sample;

pub(crate) fn rows() -> Vec<Sample> {
    let (channel, user) = (ChannelId(8), UserId(9));
    let readers = |kind: ReaderKind, name: &str| Readers {
        listed: vec![Reader { kind: kind.into(), id: 9, name: name.to_owned() }],
        count: 2,
    };
    let (added, removed) = (readers(ReaderKind::User, ""), readers(ReaderKind::Webhook, "归档"));
    let line = ReaderChange { at_ms: 20, after_seq: 3, actor: 7, added, removed };
    vec![
        ("reader_change", Key::ReaderChange(channel, 1), line.into()),
        ("newcomer", Key::Newcomer(user, channel), Newcomer { at_ms: 20, after_seq: 3, actor: 7 }.into()),
        ("adding_switches", Key::AddingSwitches(channel), Reference { id: 3 }.into()),
    ]
}
