//! The members of imported conversations, and their read marks.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_archive::model::{Channel, PersonKind};
use holdfast_core::access::is_open;
use holdfast_core::chat::history::commands::{Action, ImportMembers, MarkHistoryRead};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::rows::{self, ChannelKind, Role};
use holdfast_core::view::{Direction, View as _, ViewExt as _};

use super::Result;
use super::channels::Destination;
use super::limits::BATCH_RECORDS_MAX;
use super::run::Pass;
use super::target::Target;

fn current(target: &Target, id: ChannelId) -> Result<BTreeSet<u64>> {
    let all = target.view().scan(
        Key::Member(id, UserId(0))..=Key::Member(id, UserId(u64::MAX)),
        Direction::Up,
        usize::MAX,
    )?;
    Ok(all.iter().map(|(key, _)| key.rank() as u64).collect())
}

/// Those of some users for whom a condition holds.
fn filter(
    target: &Target,
    users: impl IntoIterator<Item = u64>,
    holds: impl Fn(&rows::User) -> bool,
) -> Result<Vec<u64>> {
    let mut found = Vec::new();
    for id in users {
        found.extend(target.view().row::<rows::User>(Key::User(UserId(id)))?.filter(|user| holds(user)).map(|_| id));
    }
    Ok(found)
}

/// Guests and bots read a public channel only as its members.
fn is_outsider(user: &rows::User) -> bool {
    user.role() < Role::Member
}

pub(super) fn has_outsiders(target: &Target, id: ChannelId) -> Result<bool> {
    Ok(!filter(target, current(target, id)?, is_outsider)?.is_empty())
}

/// Whether other people can read a channel in the source than its conversation here.
pub(super) fn readers_differ(pass: &Pass<'_>, source: &Channel, row: &rows::Channel) -> Result<bool> {
    let Some(listed) = &source.members else { return Ok(false) };
    let wanted = BTreeSet::from_iter(listed.iter().filter_map(|member| pass.account(&member.person)));
    let differing = &wanted ^ &current(pass.target, ChannelId(row.id))?;
    if !is_open(row.kind()) || differing.is_empty() {
        return Ok(!differing.is_empty());
    }
    let mut outsiders = pass.archive.people.iter().filter(|person| person.kind != PersonKind::Member);
    Ok(outsiders.any(|person| pass.account(&person.id).is_some_and(|account| differing.contains(&account))))
}

/// Gives a conversation the members of the source, before any new message arrives. False if users who cannot read it in the source stay in it.
pub(super) fn update(pass: &mut Pass<'_>, source: &Channel, destination: &Destination) -> Result<bool> {
    let (target, row) = (pass.target, &destination.row);
    let Some(listed) = source.members.as_ref().filter(|_| row.kind() != ChannelKind::Direct) else { return Ok(true) };
    let wanted =
        BTreeMap::from_iter(listed.iter().filter_map(|member| Some((pass.account(&member.person)?, member.manager))));
    let present = current(target, ChannelId(row.id))?;
    let unlisted = present.iter().copied().filter(|user| !wanted.contains_key(user));
    let removed = filter(target, unlisted, |user| !is_open(row.kind()) || is_outsider(user))?;
    let added =
        Vec::from_iter(wanted.keys().copied().filter(|user| !present.contains(user) && !row.direct.contains(user)));
    // An older archive still decides the members of a channel that no other archive has had.
    let is_first = holdfast_core::chat::head(target.view(), ChannelId(row.id))?.last_seq == 0;
    let may_change = destination.is_importing && (pass.is_newest || is_first);
    if !may_change && !removed.is_empty() || (!may_change || row.is_group()) && !added.is_empty() {
        pass.ledger.lose("members_not_updated", &source.id);
    }
    if !may_change {
        return Ok(removed.is_empty());
    }
    // Admins would learn of a private channel without an active manager.
    let mut heir = None;
    if row.kind() == ChannelKind::Private && !added.is_empty() {
        let staff = filter(target, wanted.keys().copied(), |user| !user.disabled && !is_outsider(user))?;
        heir = staff.iter().copied().min_by_key(|user| (!wanted[user], *user != row.creator, *user));
    }
    for chunk in added.chunks(BATCH_RECORDS_MAX).filter(|_| !row.is_group()) {
        let (managers, members) = chunk.iter().partition(|user| wanted[*user] || heir == Some(**user));
        target.log(Action::Members(ImportMembers { channel: row.id, managers, members, removed: Vec::new() }))?;
    }
    if !removed.is_empty() {
        pass.ledger.lose("members_removed", format_args!("{}: {}", source.id, removed.len()));
    }
    remove(target, row.id, &removed).map(|()| true)
}

fn remove(target: &Target, channel: u64, users: &[u64]) -> Result<()> {
    let command =
        |chunk: &[u64]| Action::Members(ImportMembers { channel, removed: chunk.to_vec(), ..Default::default() });
    users.chunks(BATCH_RECORDS_MAX).try_for_each(|chunk| target.log(command(chunk)))
}

pub(super) fn remove_all(target: &Target, channel: u64) -> Result<()> {
    remove(target, channel, &Vec::from_iter(current(target, ChannelId(channel))?))
}

fn read_marks(target: &Target, id: ChannelId) -> Result<BTreeMap<u64, u64>> {
    let mut marks = BTreeMap::new();
    for user in current(target, id)? {
        marks.extend(
            target.view().row::<rows::Membership>(Key::Membership(UserId(user), id))?.map(|own| (user, own.read_seq)),
        );
    }
    Ok(marks)
}

/// Marks the imported messages at the end of a conversation as read. A message that another site sent meanwhile stays unread.
pub(super) fn mark_tail_read(target: &Target, id: ChannelId) -> Result<()> {
    let last = holdfast_core::chat::head(target.view(), id)?.last_seq;
    let (lowest, mut first) = (read_marks(target, id)?.into_values().min().unwrap_or(last), last);
    while first > lowest
        && target.view().row::<rows::Message>(Key::Message(id, first))?.is_some_and(|row| row.is_imported())
    {
        first -= 1;
    }
    mark_read(target, id, first..last, &BTreeSet::new())
}

/// Moves the read marks in a range to its end, except for the users in `unread`.
pub(super) fn mark_read(
    target: &Target,
    id: ChannelId,
    imported: std::ops::Range<u64>,
    unread: &BTreeSet<u64>,
) -> Result<()> {
    if target.is_dry || imported.is_empty() {
        return Ok(());
    }
    let behind = Vec::from_iter(
        read_marks(target, id)?
            .into_iter()
            .filter(|(user, seq)| imported.contains(seq) && !unread.contains(user))
            .map(|(user, _)| user),
    );
    let mut chunks = behind.chunks(BATCH_RECORDS_MAX).peekable();
    while let Some(chunk) = chunks.next() {
        let (users, is_last) = (chunk.to_vec(), chunks.peek().is_none());
        target.log(Action::MarkRead(MarkHistoryRead { channel: id.0, seq: imported.end, users, is_last }))?;
    }
    Ok(())
}
