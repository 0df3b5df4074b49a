//! The members of Mattermost's channels, with each one's own state.

use std::collections::HashSet;

use super::fields;
use crate::Ledger;
use crate::model::{Member, Notify};
use crate::reader::json::Object;

/// A member from an entry in a user's `channels`, or in the `participants` of a direct channel.
pub(super) fn read(ledger: &mut Ledger, person: String, seat: &Object<'_>) -> Member {
    let props = seat.object("notify_props");
    let notify = match (&*props.text("mark_unread"), &*props.text("desktop")) {
        ("mention", _) | (_, "none") => Some(Notify::Muted),
        (_, "mention") => Some(Notify::Mentions),
        (_, "all") => Some(Notify::All),
        _ => None,
    };
    let unread_from_ms = seat.has("last_viewed_at").then(|| seat.number("last_viewed_at").saturating_add(1));
    let member = Member { person, notify, favourite: seat.flag("favorite"), unread_from_ms, ..Member::default() };
    fields::NOTIFY.report(ledger, &props);
    fields::SEAT.report(ledger, seat);
    member
}

/// Gives the members of a direct channel the state that its line has. Older servers do not write `shown_by`.
pub(super) fn read_direct(ledger: &mut Ledger, channel: &Object<'_>, members: &mut [Member]) {
    for seat in channel.objects("participants") {
        let person = seat.text("username").to_lowercase();
        if let Ok(at) = members.binary_search_by(|member| member.person.cmp(&person)) {
            members[at] = read(ledger, person, &seat);
        }
    }
    let [favourite_of, shown_by] = ["favorited_by", "shown_by"]
        .map(|list| channel.texts(list).map(|name| name.to_lowercase()).collect::<HashSet<_>>());
    for member in members {
        member.favourite = favourite_of.contains(&member.person);
        member.closed = channel.has("shown_by") && !shown_by.contains(&member.person);
    }
}
