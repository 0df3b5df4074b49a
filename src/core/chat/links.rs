//! Accounts that belong to people of a directory. The node asks the directory; the rules see only what it has concluded.
//!
//! - An account hangs on the person's id in the directory, never on a name.
//! - Only a change in the directory changes an account: what people and admins set here stays until then.
//! - The directory undoes only what it did itself. It enables nobody whom an admin disabled, and takes nobody out of a channel who came
//!   in otherwise or manages it.
//! - It makes and unmakes no owner, and one owner stays local.

use std::sync::Arc;

use super::channels::{self, Joining};
use super::users::{self, Creation};
use super::{Context, Reply, Ruled, cards, directories, pictures, sessions, welcome};
use crate::audit::{self, Act};
use crate::command::{EnterByDirectory, LinkAccounts, LinkPurpose, Linking, NewUser, Renaming, SyncDirectory};
use crate::event::Event;
use crate::ids::{ChannelId, SessionId, UserId};
use crate::keys::{Key, name_hash};
use crate::refusal::RefusalCode;
use crate::rows::{self, Directory, FormerNames, Link, MemberRole, Role, Told};
use crate::view::{Direction, View, ViewError, ViewExt as _};

pub(crate) fn key_of(directory: u64, person: &[u8]) -> Key {
    let mut hash = [0; 16];
    blake3::Hasher::new().update(&directory.to_be_bytes()).update(person).finalize_xof().fill(&mut hash);
    Key::Identity(hash)
}

/// The account of somebody of a directory.
pub fn account(view: &(impl View + ?Sized), directory: u64, person: &[u8]) -> Result<Option<UserId>, ViewError> {
    Ok(view.row::<rows::Reference>(key_of(directory, person))?.map(|found| UserId(found.id)))
}

/// Whose an account is; none: it is a local one.
pub fn of(view: &(impl View + ?Sized), user: UserId) -> Result<Option<Arc<Link>>, ViewError> {
    view.row(Key::Link(user))
}

/// The directory of an account.
pub fn directory_of(view: &(impl View + ?Sized), user: UserId) -> Result<Option<Arc<Directory>>, ViewError> {
    of(view, user)?.map_or(Ok(None), |link| view.row(Key::Directory(link.directory)))
}

/// Whether somebody signs in on the page of an OpenID provider.
pub fn is_of_provider(view: &(impl View + ?Sized), user: UserId) -> Result<bool, ViewError> {
    Ok(directory_of(view, user)?.is_some_and(|directory| directory.is_provider()))
}

/// Whether every way to sign in to an LDAP directory's account is a provider that checks a second factor.
pub fn has_factor_at_provider(view: &(impl View + ?Sized), user: UserId) -> Result<bool, ViewError> {
    let Some(link) = of(view, user)? else { return Ok(false) };
    let providers = directories::providers_of(view, link.directory)?;
    Ok(providers.iter().any(|one| one.passwords_off)
        && providers.iter().all(|one| one.checks_second_factor)
        && view.get(&Key::Duty(user))?.is_none())
}

/// The person of a link that reserves an account for whoever first signs in at a provider with an email address. No subject has this form.
#[must_use]
pub fn reservation(address_hash: u64) -> bytes::Bytes {
    format!("{RESERVED}{address_hash:016x}").into()
}

const RESERVED: &str = "mailto:";

impl Link {
    /// Whether it is a [`reservation`].
    #[must_use]
    pub fn is_reservation(&self) -> bool {
        self.person.len() == RESERVED.len() + 16 && self.person.starts_with(RESERVED.as_bytes())
    }
}

/// All accounts of a directory.
pub fn of_directory(view: &(impl View + ?Sized), id: u64) -> Result<Vec<(UserId, Arc<Link>)>, ViewError> {
    let all = view.rows::<Link>(Key::Link(UserId(0))..=Key::Link(UserId(u64::MAX)), Direction::Up, usize::MAX)?;
    let own = all.into_iter().filter_map(|(key, link)| match key {
        Key::Link(user) if link.directory == id => Some((user, link)),
        _ => None,
    });
    Ok(own.collect())
}

/// A role that a directory may give.
pub fn given(role: Role) -> Ruled<Role> {
    if matches!(role, Role::Owner | Role::Bot) { Err(RefusalCode::InvalidCommand.into()) } else { Ok(role) }
}

fn user(ctx: &Context<'_>, id: UserId) -> Ruled<Arc<rows::User>> {
    Ok(ctx.changes.row(Key::User(id))?.ok_or(RefusalCode::UserNotFound)?)
}

fn require_node(ctx: &Context<'_>) -> Ruled<()> {
    if ctx.actor.is_system() { Ok(()) } else { Err(RefusalCode::Forbidden.into()) }
}

/// The account that a first sign-in makes.
pub(crate) fn newcomer(told: &Told) -> NewUser {
    NewUser { username: told.username.clone(), display_name: told.display_name.clone(), ..NewUser::default() }
}

/// Makes somebody's account, or finds it: two first sign-ins at once give one.
pub(crate) fn enter(ctx: &mut Context<'_>, command: &EnterByDirectory) -> Ruled<Reply> {
    require_node(ctx)?;
    directories::one(&ctx.changes, command.directory)?;
    if let Some(found) = account(&ctx.changes, command.directory, &command.person)? {
        return Ok(Reply::User(pictures::user(&ctx.changes, &*user(ctx, found)?)?));
    }
    let made = users::create(ctx, Creation { new: &newcomer(&command.told), role: given(command.told.role())? })?;
    take_in(ctx, &made, command)
}

/// Gives a new account to its person.
pub(crate) fn take_in(ctx: &mut Context<'_>, made: &rows::User, command: &EnterByDirectory) -> Ruled<Reply> {
    let (EnterByDirectory { directory, person, told }, id) = (command.clone(), UserId(made.id));
    welcome::join(ctx, made)?;
    cards::follow_directory(ctx, id, &Told::default(), &told)?;
    let joined = follow_channels(ctx, id, (&Link::default(), &told))?;
    ctx.changes.put(key_of(directory, &person), rows::Reference { id: made.id })?;
    ctx.changes
        .put(Key::Link(id), Link { directory, person, version: 1, told, shut_out: false, joined, former: None })?;
    let after = Some(audit::user(made));
    ctx.audit(Act { action: "directory.enter", kind: "user", target: made.id, before: None, after });
    Ok(Reply::User(pictures::user(&ctx.changes, made)?))
}

/// Makes accounts follow their directory. Whose link has changed since it was asked is left for the next time.
pub(crate) fn sync(ctx: &mut Context<'_>, command: &SyncDirectory) -> Ruled<Reply> {
    require_node(ctx)?;
    let mut changed = Vec::new();
    for new in &command.people {
        let id = UserId(new.user);
        let link =
            of(&ctx.changes, id)?.filter(|link| (link.directory, link.version) == (command.directory, new.version));
        let Some(link) = link else { continue };
        let (row, shut_out) = follow(ctx, id, (&link, &new.told))?;
        cards::follow_directory(ctx, id, &link.told, &new.told)?;
        let joined = follow_channels(ctx, id, (&link, &new.told))?;
        changed.push((row, joined.clone()));
        let link = Link { version: link.version + 1, told: new.told.clone(), shut_out, joined, ..(*link).clone() };
        ctx.changes.put(Key::Link(id), link)?;
    }
    if !changed.is_empty() {
        let after = Some(audit::synced(&changed));
        ctx.audit(Act { action: "directory.sync", kind: "directory", target: command.directory, before: None, after });
    }
    Ok(Reply::Done)
}

/// Changes an account where the directory says something new. Gives it, and whether it is the directory that keeps it disabled.
fn follow(ctx: &mut Context<'_>, id: UserId, (link, told): (&Link, &Told)) -> Ruled<(rows::User, bool)> {
    let (old, was) = (user(ctx, id)?, &link.told);
    let mut new = (*old).clone();
    let name = Key::Username(name_hash(&told.username));
    if told.username != was.username && ctx.changes.get(&name)?.is_none() {
        ctx.changes.delete(Key::Username(name_hash(&old.username)))?;
        ctx.changes.put(name, rows::Reference { id: id.0 })?;
        new.username.clone_from(&told.username);
    }
    if told.display_name != was.display_name {
        new.display_name.clone_from(&told.display_name);
    }
    if told.role != was.role && old.role() != Role::Owner {
        new.set_role(given(told.role())?);
    }
    let shut_out = told.out && (link.shut_out || !old.disabled);
    new.disabled = told.out || old.disabled && !link.shut_out;
    if new.disabled && !old.disabled {
        sessions::end_all(ctx, id, SessionId(0))?;
    }
    if new != *old {
        store(ctx, new.clone())?;
    }
    Ok((new, shut_out))
}

pub(crate) fn store(ctx: &mut Context<'_>, mut row: rows::User) -> Ruled<()> {
    row.version += 1;
    ctx.events.push(Event::UserUpdated { user: pictures::user(&ctx.changes, &row)? });
    Ok(ctx.changes.put(Key::User(UserId(row.id)), row)?)
}

/// Takes somebody into the channels that are new, and out of those that are gone. Gives where the directory has put the person.
fn follow_channels(ctx: &mut Context<'_>, user: UserId, (link, told): (&Link, &Told)) -> Ruled<Vec<u64>> {
    let (mut joined, gone): (Vec<u64>, Vec<u64>) = link.joined.iter().partition(|id| told.channels.contains(id));
    for id in gone.into_iter().map(ChannelId) {
        let member = ctx.changes.row::<rows::Member>(Key::Member(id, user))?;
        if let Some(member) = member.filter(|member| member.role() != MemberRole::Manager)
            && let Some(channel) = ctx.changes.row::<rows::Channel>(Key::Channel(id))?
        {
            channels::take_out(ctx, &channel, (user, &member))?;
        }
    }
    for id in told.channels.iter().filter(|id| !link.told.channels.contains(id)).copied().map(ChannelId) {
        let Some(channel) = ctx.changes.row::<rows::Channel>(Key::Channel(id))? else { continue };
        let suspension = ctx.changes.row::<rows::Suspension>(Key::Suspension(id, user))?;
        let is_closed = channel.archived || suspension.is_some_and(|row| row.until_ms > ctx.now_ms);
        if !is_closed && channel.direct.is_empty() && !channels::is_member(ctx, id, user)? {
            channels::join(ctx, Joining { channel: &channel, user, role: MemberRole::Member })?;
            joined.push(id.0);
        }
    }
    Ok(joined)
}

/// An admin has said whether an account is disabled: the directory does not undo that. Whom it still keeps out, it disables again.
pub(super) fn overrule(ctx: &mut Context<'_>, user: UserId) -> Ruled<()> {
    if let Some(link) = of(&ctx.changes, user)? {
        let told = Told { out: false, ..link.told.clone() };
        ctx.changes
            .put(Key::Link(user), Link { version: link.version + 1, told, shut_out: false, ..(*link).clone() })?;
    }
    Ok(())
}

/// Makes an account a local one. Gives whose it was.
pub(crate) fn forget(ctx: &mut Context<'_>, user: UserId) -> Ruled<Option<Arc<Link>>> {
    let link = of(&ctx.changes, user)?;
    if let Some(link) = &link {
        ctx.changes.delete(key_of(link.directory, &link.person))?;
        ctx.changes.delete(Key::Link(user))?;
    }
    Ok(link)
}

/// Ends the reservations for an address, at every provider.
pub(crate) fn end_reservations(ctx: &mut Context<'_>, providers: &[u64], address_hash: u64) -> Ruled<()> {
    for provider in providers {
        if let Some(id) = account(&ctx.changes, *provider, &reservation(address_hash))? {
            forget(ctx, id)?;
            let row = rows::User { must_change_password: true, ..(*user(ctx, id)?).clone() };
            store(ctx, row)?;
        }
    }
    Ok(())
}

/// Gives accounts to people of a directory, or takes them back. Their passwords are gone.
pub(crate) fn link(ctx: &mut Context<'_>, command: &LinkAccounts) -> Ruled<Reply> {
    let is_first_sign_in = command.purpose() == LinkPurpose::FirstSignIn;
    let acting = if is_first_sign_in { require_node(ctx).map(|()| Role::Owner)? } else { ctx.require_admin()? };
    let directory = directories::one(&ctx.changes, command.directory)?.id;
    command.renamed.iter().try_for_each(|renaming| rename(ctx, acting, renaming))?;
    if command.accounts.is_empty() && !command.renamed.is_empty() {
        return Ok(Reply::Done);
    }
    let mut names = Vec::new();
    for Linking { user: id, person } in &command.accounts {
        let row = user(ctx, UserId(*id))?;
        users::require_owner_for(acting, &[row.role()])?;
        names.push(row.username.clone());
        let before = forget(ctx, UserId(*id))?;
        if is_first_sign_in && !before.as_ref().is_some_and(|link| link.is_reservation()) {
            return Err(RefusalCode::PersonLinked.into());
        }
        if person.is_empty() {
            if let Some(link) = before.filter(|_| command.purpose() == LinkPurpose::Undo) {
                undo(ctx, &row, &link)?;
            }
            continue;
        }
        super::apps::require_unmanaged(ctx, *id)?;
        crate::assistants::accounts::require_ordinary(ctx, *id)?;
        if row.role() == Role::Bot {
            return Err(RefusalCode::Forbidden.into());
        }
        if row.role() == Role::Owner && !users::another_owner(ctx, *id)? {
            return Err(RefusalCode::LastOwner.into());
        }
        if account(&ctx.changes, directory, person)?.is_some() {
            return Err(RefusalCode::PersonLinked.into());
        }
        let told = Told { role: Role::Member.into(), ..Told::default() };
        let before = before.map_or(Link { told, ..Link::default() }, Arc::unwrap_or_clone);
        let (username, display_name) = (row.username.clone(), row.display_name.clone());
        let former = FormerNames { username, display_name, until_ms: ctx.now_ms };
        let former = crate::machine::has_fifth_rules(&ctx.changes)?.then_some(former);
        let link = Link { directory, person: person.clone(), version: before.version + 1, former, ..before };
        ctx.changes.put(key_of(directory, person), rows::Reference { id: *id })?;
        ctx.changes.put(Key::Link(UserId(*id)), link)?;
        store(ctx, rows::User { password_hash: String::new(), must_change_password: false, ..(*row).clone() })?;
        // Who signed in as the one whose account it was must not get the rights of the one whose it is.
        sessions::end_all(ctx, UserId(*id), SessionId(ctx.actor.session))?;
    }
    let is_back = command.accounts.iter().all(|one| one.person.is_empty());
    let action = if is_back { "directory.unlink" } else { "directory.link" };
    let ids = || command.accounts.iter().map(|one| one.user.to_string()).collect();
    let ids = crate::machine::has_fifth_rules(&ctx.changes)?.then(ids);
    let after = audit::with_field(serde_json::json!({ "usernames": names }), "user_ids", ids);
    ctx.audit(Act { action, kind: "directory", target: directory, before: None, after: Some(after) });
    Ok(Reply::Done)
}

fn rename(ctx: &mut Context<'_>, acting: Role, Renaming { user: id, username }: &Renaming) -> Ruled<()> {
    let (old, key) = (user(ctx, UserId(*id))?, Key::Username(name_hash(username)));
    users::require_owner_for(acting, &[old.role()])?;
    if ctx.changes.get(&key)?.is_some() {
        return Err(RefusalCode::UsernameTaken.into());
    }
    ctx.changes.delete(Key::Username(name_hash(&old.username)))?;
    ctx.changes.put(key, rows::Reference { id: *id })?;
    let new = rows::User { username: username.clone(), ..(*old).clone() };
    let (before, after) = (Some(audit::user(&old)), Some(audit::user(&new)));
    ctx.audit(Act { action: "user.update", kind: "user", target: *id, before, after });
    store(ctx, new)
}

/// Leaves the wrong person no way to the account or its notifications, and the right one none of the wrong person's rights.
fn undo(ctx: &mut Context<'_>, row: &rows::User, link: &Link) -> Ruled<()> {
    let (id, nothing) = (UserId(row.id), Told::default());
    sessions::end_all(ctx, id, SessionId(0))?;
    cards::follow_directory(ctx, id, &link.told, &nothing)?;
    follow_channels(ctx, id, (link, &nothing))?;
    if ctx.changes.get(&Key::Factor(id))?.is_some() {
        ctx.changes.delete(Key::Factor(id))?;
    }
    if let Some(wishes) = ctx.changes.row::<rows::NoticeWishes>(Key::NoticeWishes(id))? {
        ctx.changes
            .put(Key::NoticeWishes(id), rows::NoticeWishes { mail_address: String::new(), ..(*wishes).clone() })?;
    }
    let mut new = rows::User { disabled: row.disabled && !link.shut_out, must_change_password: true, ..row.clone() };
    if let Some(former) = &link.former {
        new.display_name.clone_from(&former.display_name);
    }
    super::webhooks::end_since(ctx, id, link.former.as_ref().map_or(0, |former| former.until_ms))?;
    if row.role() == link.told.role() {
        new.set_role(row.role().min(Role::Member));
    }
    store(ctx, new)
}
