//! Who may read, write and manage what. The rules, the routes and the clients all go by this one place.
//!
//! - Public and announcement channels are *open*: everybody but guests may find them. Of all others, nobody learns who is not in
//!   them: what is refused there answers like what does not exist.
//! - Messages are read by members only.
//! - A channel is managed by its managers, and where it is open by admins too.
//! - A private channel whose managers are all shut out is nobody's: admins learn that it is there, and name another manager.
//! - A group, the conversation of several people, has no manager and stays as private as a direct channel.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use super::chat::pictures;
use super::event::{ChannelEntry, May, OwnMember};
use super::ids::{ChannelId, UserId};
use super::keys::Key;
use super::refusal::{RefusalCode, RuleError};
use super::rows::{self, ChannelKind, MemberRole, Role};
use super::view::{Direction, View, ViewError, ViewExt};
use crate::limits;

/// Whether everybody but guests may find channels of this kind. Their names are unique.
#[must_use]
pub const fn is_open(kind: ChannelKind) -> bool {
    matches!(kind, ChannelKind::Public | ChannelKind::Announcement)
}

/// Somebody's place before a channel.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Seat {
    /// What the person may do in the organisation.
    pub role: Role,
    /// What it may do in the channel; `None`: it is not a member.
    pub member: Option<MemberRole>,
    /// The channel's kind.
    pub kind: ChannelKind,
    /// The channel is read-only.
    pub archived: bool,
    /// It is the conversation of several people.
    pub group: bool,
}

type Allowed = Result<(), RefusalCode>;

impl Seat {
    /// The place of a person with this role and membership.
    #[must_use]
    pub fn of(channel: &rows::Channel, role: Role, member: Option<&rows::Member>) -> Self {
        let member = member.map(rows::Member::role);
        Self { role, member, kind: channel.kind(), archived: channel.archived, group: channel.is_group() }
    }

    /// The place that a person has in the state.
    ///
    /// # Errors
    /// A failing state.
    pub fn find(
        view: &(impl View + ?Sized),
        channel: &rows::Channel,
        (user, role): (UserId, Role),
    ) -> Result<Self, ViewError> {
        let member = view.row::<rows::Member>(Key::Member(ChannelId(channel.id), user))?;
        Ok(Self::of(channel, role, member.as_deref()))
    }

    const fn rules(&self) -> bool {
        matches!(self.member, Some(MemberRole::Manager)) || is_open(self.kind) && self.is_admin()
    }

    const fn is_admin(&self) -> bool {
        matches!(self.role, Role::Admin | Role::Owner)
    }

    /// Sees that the channel is there, what it is called and who is in it.
    ///
    /// # Errors
    /// `channel_not_found`.
    pub const fn see(&self) -> Allowed {
        if self.member.is_some() || is_open(self.kind) && !matches!(self.role, Role::Guest) {
            return Ok(());
        }
        Err(RefusalCode::ChannelNotFound)
    }

    /// Reads its messages.
    ///
    /// # Errors
    /// `not_a_member`, or `channel_not_found` where even that would tell too much.
    pub fn read(&self) -> Allowed {
        self.see()?;
        if self.member.is_some() { Ok(()) } else { Err(RefusalCode::NotAMember) }
    }

    /// Changes what it wrote there, and reacts to what others wrote.
    ///
    /// # Errors
    /// As [`Seat::read`], and `channel_archived`.
    pub fn edit(&self) -> Allowed {
        self.read()?;
        if self.archived { Err(RefusalCode::ChannelArchived) } else { Ok(()) }
    }

    /// Sends messages.
    ///
    /// # Errors
    /// As [`Seat::edit`], and `channel_read_only`.
    pub fn write(&self) -> Allowed {
        self.edit()?;
        let announces = matches!(self.member, Some(MemberRole::Manager)) || self.is_admin();
        if matches!(self.kind, ChannelKind::Announcement) && !announces {
            Err(RefusalCode::ChannelReadOnly)
        } else {
            Ok(())
        }
    }

    /// Deletes what others wrote.
    ///
    /// # Errors
    /// As [`Seat::edit`], and `forbidden`.
    pub fn moderate(&self) -> Allowed {
        self.edit()?;
        if self.rules() { Ok(()) } else { Err(RefusalCode::Forbidden) }
    }

    /// Pins messages: in a direct channel and in a group all people do.
    ///
    /// # Errors
    /// As [`Seat::moderate`].
    pub fn pin(&self) -> Allowed {
        if self.group || matches!(self.kind, ChannelKind::Direct) { self.edit() } else { self.moderate() }
    }

    /// Names the channel: a group is named by whoever is in it.
    ///
    /// # Errors
    /// As [`Seat::manage`].
    pub fn rename(&self) -> Allowed {
        if self.group { self.see() } else { self.manage() }
    }

    /// Renames and archives the channel, removes members and gives them roles.
    ///
    /// # Errors
    /// `channel_not_found`, `forbidden`.
    pub fn manage(&self) -> Allowed {
        self.see()?;
        if self.rules() { Ok(()) } else { Err(RefusalCode::Forbidden) }
    }

    /// Adds others.
    ///
    /// # Errors
    /// `channel_not_found`, `not_a_member`; what a channel of its kind or an archived one does not take.
    pub fn add(&self) -> Allowed {
        self.see()?;
        if self.member.is_none() && !self.is_admin() {
            return Err(RefusalCode::NotAMember);
        }
        self.join()
    }

    /// Joins by itself, or is there.
    ///
    /// # Errors
    /// `channel_not_found`; what a channel of its kind or an archived one does not take.
    pub fn join(&self) -> Allowed {
        self.see()?;
        match self.kind {
            ChannelKind::Direct => Err(RefusalCode::WrongChannelKind),
            // Whoever came later would read what was not said to it.
            _ if self.group => Err(RefusalCode::WrongChannelKind),
            _ if self.archived => Err(RefusalCode::ChannelArchived),
            _ => Ok(()),
        }
    }
}

impl From<Seat> for May {
    fn from(seat: Seat) -> Self {
        Self {
            read: seat.read().is_ok(),
            write: seat.write().is_ok(),
            moderate: seat.moderate().is_ok(),
            manage: seat.manage().is_ok(),
            add: seat.add().is_ok(),
            join: seat.member.is_none() && seat.join().is_ok(),
        }
    }
}

/// As [`Seat::join`], but an open archive can be joined too.
pub fn may_join(view: &(impl View + ?Sized), channel: &rows::Channel, seat: &Seat) -> Result<Allowed, ViewError> {
    Ok(match seat.join() {
        Err(RefusalCode::ChannelArchived) if super::chat::history::is_open_archive(view, channel)? => Ok(()),
        verdict => verdict,
    })
}

/// A channel as one person sees it, whether it may or not: ask the seat.
///
/// # Errors
/// A failing state.
pub fn entry(
    view: &(impl View + ?Sized),
    channel: &rows::Channel,
    (user, role): (UserId, Role),
) -> Result<(Seat, ChannelEntry), ViewError> {
    let membership = view.row::<rows::Membership>(Key::Membership(user, ChannelId(channel.id)))?;
    entry_with(view, channel, (user, role), membership.as_deref())
}

/// Like [`entry`], for a caller that has read the membership.
///
/// # Errors
/// A failing state.
pub fn entry_with(
    view: &(impl View + ?Sized),
    channel: &rows::Channel,
    (user, role): (UserId, Role),
    membership: Option<&rows::Membership>,
) -> Result<(Seat, ChannelEntry), ViewError> {
    let id = ChannelId(channel.id);
    let member = view.row::<rows::Member>(Key::Member(id, user))?;
    let head = view.row::<rows::ChannelHead>(Key::ChannelHead(id))?.unwrap_or_default();
    let seat = Seat::of(channel, role, member.as_deref());
    let mut own = member.zip(membership).map(|(member, membership)| OwnMember::of(&member, membership));
    let can_join_archive = seat.archived && seat.member.is_none() && may_join(view, channel, &seat)?.is_ok();
    let channel = pictures::shown(view, channel, &head)?;
    let mut may = May::from(seat);
    may.join |= can_join_archive;
    may.add &= may.manage || !channel.only_managers_add;
    // The stored read marks follow only after the last imported message.
    if let Some(own) = own.as_mut().filter(|_| channel.importing) {
        own.read_seq = head.last_seq;
    }
    Ok((
        seat,
        ChannelEntry {
            channel,
            member: own,
            may,
            mention_seqs: Vec::new(),
            deleted_seqs: Vec::new(),
            own_seqs: Vec::new(),
        },
    ))
}

/// Whether `user` may know of `other`: guests know only the people they share a channel with.
///
/// # Errors
/// A failing state.
pub fn knows(view: &(impl View + ?Sized), user: &rows::User, other: UserId) -> Result<bool, ViewError> {
    let own = UserId(user.id);
    if user.role() > Role::Guest || own == other {
        return Ok(true);
    }
    let theirs = channels_of(view, other)?;
    for channel in channels_of(view, own)? {
        if theirs.binary_search(&channel).is_ok() && view.get(&Key::Member(channel, other))?.is_some() {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The channels that somebody is in, in order.
pub fn channels_of(view: &(impl View + ?Sized), user: UserId) -> Result<Vec<ChannelId>, ViewError> {
    let all = Key::Membership(user, ChannelId(0))..=Key::Membership(user, ChannelId(u64::MAX));
    let rows = view.scan(all, Direction::Up, usize::MAX)?;
    Ok(rows.into_iter().filter_map(|(key, _)| if let Key::Membership(_, id) = key { Some(id) } else { None }).collect())
}

/// Whom somebody may know of: [`knows`] for many people at once.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Circle {
    /// Everybody.
    All,
    /// Only these: a guest, and whoever shares a channel with it.
    These(BTreeSet<UserId>),
}

impl Circle {
    /// The circle of `user`. A guest's is read from all its channels: do that where nobody waits.
    ///
    /// # Errors
    /// A failing state.
    pub fn of(view: &(impl View + ?Sized), user: &rows::User) -> Result<Self, ViewError> {
        if user.role() > Role::Guest {
            return Ok(Self::All);
        }
        let own = UserId(user.id);
        let mut people = BTreeSet::from([own]);
        for channel in channels_of(view, own)? {
            let members = Key::Member(channel, UserId(0))..=Key::Member(channel, UserId(u64::MAX));
            let members = view.scan(members, Direction::Up, usize::MAX)?;
            people.extend(members.iter().filter_map(|(key, _)| match key {
                Key::Member(_, member) => Some(*member),
                _ => None,
            }));
        }
        Ok(Self::These(people))
    }

    /// Whether it has this person.
    #[must_use]
    pub fn has(&self, person: UserId) -> bool {
        match self {
            Self::All => true,
            Self::These(people) => people.contains(&person),
        }
    }
}

/// The managers of a channel, also those who may not sign in. Reads all its members.
///
/// # Errors
/// A failing state.
pub fn managers(view: &(impl View + ?Sized), channel: ChannelId) -> Result<Vec<UserId>, ViewError> {
    let (mut found, mut first) = (Vec::new(), UserId(0));
    loop {
        let range = Key::Member(channel, first)..=Key::Member(channel, UserId(u64::MAX));
        let page = view.rows::<rows::Member>(range, Direction::Up, limits::PAGE_CHUNK_ROWS)?;
        for (key, row) in &page {
            let Key::Member(_, user) = *key else { continue };
            found.extend((row.role() == MemberRole::Manager).then_some(user));
            first = UserId(user.0.saturating_add(1));
        }
        if page.len() < limits::PAGE_CHUNK_ROWS {
            return Ok(found);
        }
    }
}

/// Whether an app, a help desk or somebody who may sign in manages a channel.
///
/// # Errors
/// A failing state.
pub fn is_managed(view: &(impl View + ?Sized), channel: &rows::Channel) -> Result<bool, ViewError> {
    if creator_manages(view, channel)?
        || super::chat::apps::owner_of(view, channel.id)?.is_some()
        || crate::assistants::cases::get(view, ChannelId(channel.id))?.is_some()
    {
        return Ok(true);
    }
    for manager in managers(view, ChannelId(channel.id))? {
        if signs_in(view, manager)? {
            return Ok(true);
        }
    }
    Ok(false)
}

fn signs_in(view: &(impl View + ?Sized), user: UserId) -> Result<bool, ViewError> {
    Ok(view.row::<rows::User>(Key::User(user))?.is_some_and(|row| !row.disabled))
}

/// Whether whoever made a channel still manages it. Mostly so, and then nobody else has to be looked at.
///
/// # Errors
/// A failing state.
pub fn creator_manages(view: &(impl View + ?Sized), channel: &rows::Channel) -> Result<bool, ViewError> {
    let creator = UserId(channel.creator);
    let seat = view.row::<rows::Member>(Key::Member(ChannelId(channel.id), creator))?;
    Ok(seat.is_some_and(|row| row.role() == MemberRole::Manager) && signs_in(view, creator)?)
}

/// Whether admins may know of a channel that they are not in. Of private ones only those that are left without a manager: one with
/// members, none of whom could change it or let anybody in.
///
/// # Errors
/// A failing state.
pub fn is_known_to_admins(view: &(impl View + ?Sized), channel: &rows::Channel) -> Result<bool, ViewError> {
    if channel.kind() != ChannelKind::Private || channel.is_group() {
        return Ok(is_open(channel.kind()));
    }
    let head = view.row::<rows::ChannelHead>(Key::ChannelHead(ChannelId(channel.id)))?;
    Ok(head.is_some_and(|head| head.members > 0) && !is_managed(view, channel)?)
}

/// Who looks at a page that may name conversations.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Viewer {
    /// Any admin or auditor, or another system: the text is the same for all.
    Staff,
    /// One user.
    User(UserId),
    /// The operator at the machine, who can read the data directory.
    Operator,
}

/// Whether a viewer may learn a conversation's name, people and size. Each exception is a
/// [`Disclosure`](super::chat::readers::commands::Disclosure), and is audited.
///
/// # Errors
/// A failing state.
pub fn may_know(view: &(impl View + ?Sized), id: ChannelId, viewer: Viewer) -> Result<bool, ViewError> {
    let Some(channel) = view.row::<rows::Channel>(Key::Channel(id))? else { return Ok(viewer == Viewer::Operator) };
    Ok(match viewer {
        Viewer::Staff => is_open(channel.kind()),
        Viewer::User(user) => {
            let role = view.row::<rows::User>(Key::User(user))?.map_or(Role::Guest, |row| row.role());
            Seat::find(view, &channel, (user, role))?.see().is_ok()
        }
        Viewer::Operator => true,
    })
}

/// A channel's row, if [`may_know`] allows it.
///
/// # Errors
/// A failing state.
pub fn known_channel(
    view: &(impl View + ?Sized),
    id: ChannelId,
    viewer: Viewer,
) -> Result<Option<Arc<rows::Channel>>, ViewError> {
    if may_know(view, id, viewer)? { view.row(Key::Channel(id)) } else { Ok(None) }
}

/// A channel that exists.
///
/// # Errors
/// `channel_not_found`, or a failing state.
pub fn channel(view: &(impl View + ?Sized), id: ChannelId) -> Result<Arc<rows::Channel>, RuleError> {
    Ok(view.row::<rows::Channel>(Key::Channel(id))?.ok_or(RefusalCode::ChannelNotFound)?)
}

/// Where messages lie: in a channel, or in a thread of it. Who may read and write in a thread is said by its channel.
pub struct Stream {
    /// The channel.
    pub channel: Arc<rows::Channel>,
    /// The thread, when it is one.
    pub thread: Option<Arc<rows::Thread>>,
}

/// The channel or the thread that has this id.
///
/// # Errors
/// `channel_not_found`, or a failing state.
pub fn stream(view: &(impl View + ?Sized), id: ChannelId) -> Result<Stream, RuleError> {
    Ok(find_stream(view, id)?.ok_or(RefusalCode::ChannelNotFound)?)
}

/// Like [`stream`], with `None` for an id that is neither.
///
/// # Errors
/// A failing state.
pub fn find_stream(view: &(impl View + ?Sized), id: ChannelId) -> Result<Option<Stream>, ViewError> {
    if let Some(channel) = view.row::<rows::Channel>(Key::Channel(id))? {
        return Ok(Some(Stream { channel, thread: None }));
    }
    let Some(thread) = view.row::<rows::Thread>(Key::Thread(id))? else { return Ok(None) };
    let channel = view.row::<rows::Channel>(Key::Channel(ChannelId(thread.channel)))?;
    Ok(channel.map(|channel| Stream { channel, thread: Some(thread) }))
}

/// Where somebody may read, each conversation looked at once.
pub struct Readable<'a, V: ?Sized> {
    view: &'a V,
    person: (UserId, Role),
    known: HashMap<ChannelId, Option<Arc<rows::Channel>>>,
}

impl<'a, V: View + ?Sized> Readable<'a, V> {
    /// Nothing was looked at yet.
    pub fn new(view: &'a V, person: (UserId, Role)) -> Self {
        Self { view, person, known: HashMap::new() }
    }

    /// The channel that says who may read what lies under this id, when this person may; `None`: it may not, or there is none.
    ///
    /// # Errors
    /// A failing state.
    pub fn channel(&mut self, id: ChannelId) -> Result<Option<Arc<rows::Channel>>, ViewError> {
        if let Some(known) = self.known.get(&id) {
            return Ok(known.clone());
        }
        let found = match stream(self.view, id) {
            Ok(stream) => {
                let seat = Seat::find(self.view, &stream.channel, self.person)?;
                seat.read().is_ok().then_some(stream.channel)
            }
            Err(RuleError::Refused(_)) => None,
            Err(RuleError::View(error)) => return Err(error),
        };
        self.known.insert(id, found.clone());
        Ok(found)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const KINDS: [ChannelKind; 4] =
        [ChannelKind::Direct, ChannelKind::Private, ChannelKind::Public, ChannelKind::Announcement];
    const ROLES: [Role; 6] = [Role::Guest, Role::Bot, Role::Member, Role::Auditor, Role::Admin, Role::Owner];
    const MEMBERS: [Option<MemberRole>; 3] = [None, Some(MemberRole::Member), Some(MemberRole::Manager)];

    fn seats() -> impl Iterator<Item = Seat> {
        let all = KINDS.into_iter().flat_map(|kind| ROLES.into_iter().map(move |role| (kind, role)));
        let all = all.flat_map(|pair| MEMBERS.into_iter().map(move |member| (pair, member)));
        all.flat_map(|((kind, role), member)| {
            [false, true].into_iter().map(move |archived| Seat { role, member, kind, archived, group: false })
        })
    }

    #[test]
    fn nobody_learns_of_a_channel_that_is_not_for_them() {
        for seat in seats().filter(|seat| seat.see().is_err()) {
            assert!(seat.member.is_none());
            let answers =
                [seat.read(), seat.edit(), seat.write(), seat.moderate(), seat.manage(), seat.add(), seat.join()];
            assert!(answers.iter().all(|answer| *answer == Err(RefusalCode::ChannelNotFound)), "{seat:?}");
        }
    }

    #[test]
    fn only_members_read_and_write() {
        for seat in seats() {
            assert_eq!(seat.read().is_ok(), seat.member.is_some(), "{seat:?}");
            assert!(seat.write().is_err() || seat.read().is_ok() && !seat.archived, "{seat:?}");
        }
    }

    #[test]
    fn an_admin_manages_open_channels_and_no_others() {
        for seat in seats().filter(|seat| seat.role >= Role::Admin && seat.member != Some(MemberRole::Manager)) {
            assert_eq!(seat.manage().is_ok(), is_open(seat.kind), "{seat:?}");
        }
    }

    #[test]
    fn announcements_are_read_by_all_and_written_by_few() {
        let seat = |role, member| {
            let kind = ChannelKind::Announcement;
            Seat { role, member: Some(member), kind, archived: false, group: false }
        };
        assert_eq!(seat(Role::Member, MemberRole::Member).write(), Err(RefusalCode::ChannelReadOnly));
        assert_eq!(seat(Role::Guest, MemberRole::Manager).write(), Ok(()));
        assert_eq!(seat(Role::Admin, MemberRole::Member).write(), Ok(()));
    }

    #[test]
    fn a_group_belongs_to_its_people_alike_and_lets_nobody_in() {
        for role in ROLES {
            let seat = |member| Seat { role, member, kind: ChannelKind::Private, archived: false, group: true };
            let (inside, outside) = (seat(Some(MemberRole::Member)), seat(None));
            assert!(inside.write().is_ok() && inside.pin().is_ok() && inside.rename().is_ok());
            assert_eq!(inside.add(), Err(RefusalCode::WrongChannelKind));
            assert_eq!(
                (inside.manage(), inside.moderate()),
                (Err(RefusalCode::Forbidden), Err(RefusalCode::Forbidden))
            );
            let answers = [outside.read(), outside.rename(), outside.add(), outside.join(), outside.manage()];
            assert!(answers.iter().all(|answer| *answer == Err(RefusalCode::ChannelNotFound)));
        }
    }
}
