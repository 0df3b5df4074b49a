//! How each command of a tail is done on the active. What the tail's side had allowed is not asked again where it would
//! only lose something: messages, and the users and channels that they need. All else goes by the rules of now.

use super::arrived::Sought;
use super::conflict::{self, Clash};
use super::password_mark;
use crate::access::{is_open, stream};
use crate::audit::{self, Act};
use crate::chat::channels::{self, Joining};
use crate::chat::files;
use crate::chat::groups;
use crate::chat::messages::{self, Origin};
use crate::chat::parts::MessageContent;
use crate::chat::users::{self, Creation};
use crate::chat::{Context, Reply, Ruled, Sent, head, threads};
use crate::chat::{earlier, extras, factors, links, transcripts};
use crate::command::{
    AcceptInvite, Command, CreateChannel, CreateSession, CreateUsers, EditMessage, EnterByDirectory, Envelope,
    FollowThread, NewUser, NotePair, OpenDirect, PairEvent, Salvage, ScheduleMessage, SendMessage, SetPassword,
    UpdateChannel, UpdateUser,
};
use crate::event::{self, Event};
use crate::ids::{ChannelId, InviteId, MessageId, UserId};
use crate::keys::{Key, LookupHash, name_hash};
use crate::limits;
use crate::machine::Machine;
use crate::refusal::{RefusalCode, RuleError};
use crate::retention::commands::{Action, RetentionCommand};
use crate::rows::{self, ChannelKind, ConflictKind, MemberRole, Role, Value};
use crate::view::{View, ViewExt};

/// Does an item.
pub(super) fn run(machine: &mut Machine, ctx: &mut Context<'_>, work: (&Salvage, &Envelope)) -> Ruled<Reply> {
    let (item, envelope) = work;
    let command = envelope.command.as_ref().ok_or(RefusalCode::InvalidCommand)?;
    match command {
        Command::SendMessage(c) => send(machine, ctx, (item, c), None),
        Command::SendTranscript(c) => send(machine, ctx, (item, &c.message), c.salvaged.clone()),
        Command::SendAndCopy(c) => crate::chat::copies::with_copy(ctx, |ctx| send(machine, ctx, (item, c), None)),
        Command::ScheduleMessage(c) => schedule(machine, ctx, (item, c)),
        Command::EditMessage(c) => {
            let change = Change { seq: c.seq, version: c.version, body: Some(&c.body) };
            edit(ctx, ChannelId(c.channel), work, change)
        }
        Command::DeleteMessage(c) => {
            let change = Change { seq: c.seq, version: c.version, body: None };
            edit(ctx, ChannelId(c.channel), work, change)
        }
        Command::CreateUser(new) => create_user(ctx, new, Role::try_from(new.role).unwrap_or(Role::Guest)),
        Command::CreateUsers(c) => create_imported(ctx, c),
        Command::AcceptInvite(c) => accept(ctx, c),
        Command::EnterByDirectory(c) => enter(ctx, c),
        Command::CreateChannel(c) => create_channel(ctx, c),
        Command::OpenDirect(c) => open_direct(ctx, c),
        Command::OpenGroup(c) => groups::open_late(ctx, c),
        Command::AddToGroup(c) => {
            let mut c = c.clone();
            c.channel = alias(ctx, ChannelId(c.channel))?.0;
            groups::additions::add(ctx, &c)
        }
        Command::SetPassword(c) => set_password(machine, ctx, (item, c)),
        Command::CreateSession(c) => create_session(machine, ctx, (item, c)),
        Command::UpdateMembership(c) => {
            let mut c = c.clone();
            c.channel = alias(ctx, ChannelId(c.channel))?.0;
            machine.rule(ctx, &Command::UpdateMembership(c))
        }
        Command::NoteCertificate(c) => {
            let (before, after) = (serde_json::from_str(&c.before).ok(), serde_json::from_str(&c.after).ok());
            ctx.audit(Act { action: "certificate.install", kind: "certificate", target: 0, before, after });
            Ok(Reply::Done)
        }
        Command::NotePair(c) => note_pair(ctx, c),
        Command::Retention(c) => retention(ctx, (**c).clone()),
        Command::VoiceCall(c) => {
            let mut c = c.clone();
            c.channel = alias(ctx, ChannelId(c.channel))?.0;
            crate::voice_calls::run(ctx, &c)
        }
        Command::FollowThread(c) => {
            let thread = alias(ctx, ChannelId(c.thread))?.0;
            machine.rule(ctx, &Command::FollowThread(FollowThread { thread, ..*c }))
        }
        Command::UpdatePair(_) | Command::Salvage(_) | Command::NoteRestore(_) => Ok(Reply::Done),
        other => by_rule(machine, ctx, (item, other.clone())),
    }
}

/// A hold or policy applies to the conversation that stands for the one it names.
fn retention(ctx: &mut Context<'_>, mut command: RetentionCommand) -> Ruled<Reply> {
    let targets = match &mut command.action {
        Some(Action::Hold(order)) => order.scope.channels.as_mut_slice(),
        Some(Action::SetPolicy(change)) => std::slice::from_mut(&mut change.target),
        _ => &mut [],
    };
    for target in targets {
        *target = alias(ctx, ChannelId(*target))?.0;
    }
    crate::retention::run(ctx, &command)
}

/// Runs the command's own rule. It puts something on a message wherever that stands here, and a thread that both sides opened is the active's.
fn by_rule(machine: &mut Machine, ctx: &mut Context<'_>, work: (&Salvage, Command)) -> Ruled<Reply> {
    let (item, mut command) = work;
    let Some((channel, seq)) = command.message_put_on() else { return machine.rule(ctx, &command) };
    let found = place(machine, ctx, (item, ChannelId(*channel), *seq))?;
    (*channel, *seq) = (found.0.0, found.1);
    if !matches!(command, Command::OpenThread(_)) {
        return machine.rule(ctx, &command);
    }
    let reply = threads::open_at(ctx, found)?;
    if let Reply::Thread { id, created: false } = &reply {
        ctx.changes.put(Key::ChannelAlias(ChannelId(ctx.id)), rows::Reference { id: id.0 })?;
    }
    Ok(reply)
}

/// Where the message is that an item is about: behind the fork its number is another message's.
fn place(machine: &mut Machine, ctx: &Context<'_>, about: (&Salvage, ChannelId, u64)) -> Ruled<(ChannelId, u64)> {
    let (item, id, seq) = about;
    if seq <= item.seq_at_fork {
        return Ok((alias(ctx, id)?, seq));
    }
    let found = super::admit::locate(&ctx.changes, &mut machine.arrived, (id.0, item.seq_at_fork), &item.seen)?;
    Ok(found.ok_or(RefusalCode::MessageNotFound)?)
}

/// The channel that stands for this one: itself, but for a direct channel or a thread that both sides had opened.
fn alias(ctx: &Context<'_>, id: ChannelId) -> Ruled<ChannelId> {
    Ok(ChannelId(super::alias(&ctx.changes, id.0)?))
}

/// Puts a message at the end of its channel, unless its sender's client has sent it again.
fn send(
    machine: &mut Machine,
    ctx: &mut Context<'_>,
    work: (&Salvage, &SendMessage),
    transcript: Option<rows::Transcript>,
) -> Ruled<Reply> {
    let (item, command) = work;
    let sender = UserId(ctx.actor.user);
    let id = alias(ctx, ChannelId(command.channel))?;
    let stream = stream(&ctx.changes, id)?;
    let beside = beside(machine, ctx, (item, command))?;
    let mut new_head = (*head(&ctx.changes, id)?).clone();
    let ring = machine.sent.ring(&ctx.changes, sender)?;
    let remembered = ring.find(&ctx.changes, &command.client_id)?.map(|sent| (ChannelId(sent.channel), sent.seq));
    let between = (item.seq_at_fork, new_head.last_seq);
    let sought = Sought { channel: id, sender, client_id: &command.client_id, between };
    let arrived = machine.arrived.find(&ctx.changes, &sought)?.map(|seq| (id, seq));
    for place in remembered.into_iter().chain(arrived) {
        if since_fork(ctx, place, (id, item.seq_at_fork))? {
            return sent_again(ctx, place, work);
        }
    }
    new_head.last_seq += 1;
    new_head.last_ms = new_head.last_ms.max(ctx.now_ms);
    let seq = new_head.last_seq;
    let client_id = bytes::Bytes::copy_from_slice(&command.client_id);
    let row = rows::Message {
        id: ctx.id,
        sender: sender.0,
        client_id: client_id.clone(),
        body: command.body.clone(),
        edits: item.edits,
        created_ms: ctx.now_ms,
        edited_ms: item.edited_ms,
        deleted_ms: 0,
        late_ms: ctx.late_ms,
        received_ms: 0,
    };
    files::attach(ctx, (id, seq), &command.files)?;
    transcripts::attach(ctx, (id, seq), transcript)?;
    let files = command.files.iter().map(event::File::from).collect();
    let root = stream.thread.as_deref().map(event::Root::of);
    let mut message = event::Message { files, root, ..event::Message::of(id, seq, &row) };
    if let Some(beside) = beside {
        let kept = extras::attach(ctx, (id, seq), (&stream, &beside))?;
        extras::tell(&ctx.changes, &kept, &mut message)?;
    }
    ctx.events.push(Event::MessageCreated { message });
    ctx.changes.replace(Key::Message(id, seq), None, row);
    ctx.changes.put(Key::ChannelHead(id), new_head)?;
    mark_own_read(ctx, sender, (id, seq))?;
    if let Some(thread) = &stream.thread {
        threads::answered(ctx, (id, thread), sender, seq)?;
    }
    let origin = Origin { sender, client_id, channel: id, seq };
    match remembered {
        None if item.keeps_newer_sends => messages::remember_late(ctx, ring, origin, item.ordinal)?,
        None => messages::remember(ctx, ring, origin)?,
        Some(_) => {}
    }
    Ok(Reply::Sent(Sent { id: MessageId(ctx.id), channel: id, seq, created_ms: ctx.now_ms, duplicate: false }))
}

/// Who had read everything has not to read an own message; who had not, has not now.
fn mark_own_read(ctx: &mut Context<'_>, sender: UserId, (id, seq): (ChannelId, u64)) -> Ruled<()> {
    if let Some(own) = ctx.changes.row::<rows::Membership>(Key::Membership(sender, id))?
        && own.read_seq + 1 == seq
    {
        let moved = rows::Membership { read_seq: seq, ..(*own).clone() };
        ctx.changes.replace(Key::Membership(sender, id), Some(Value::Membership(own)), moved);
    }
    Ok(())
}

/// What a late message has beside its text: what it quotes may have another number here, or is not here.
fn beside(machine: &mut Machine, ctx: &Context<'_>, work: (&Salvage, &SendMessage)) -> Ruled<Option<rows::Extras>> {
    let (item, command) = work;
    let Some(extras) = command.extras.clone() else { return Ok(None) };
    if extras.quote == 0 {
        return Ok(Some(extras));
    }
    let quote = match place(machine, ctx, (item, ChannelId(command.channel), extras.quote)) {
        Ok((_, seq)) => seq,
        Err(RuleError::Refused(_)) => 0,
        Err(failure) => return Err(failure),
    };
    Ok(Some(rows::Extras { quote, ..extras }))
}

/// Schedules a message where its conversation and the message that it quotes are on this side.
fn schedule(machine: &mut Machine, ctx: &mut Context<'_>, work: (&Salvage, &ScheduleMessage)) -> Ruled<Reply> {
    let (item, command) = work;
    let content = command.content.clone().unwrap_or_default();
    let message = SendMessage { channel: command.channel, extras: content.extras, ..SendMessage::default() };
    let content = Some(rows::PlanContent { extras: beside(machine, ctx, (item, &message))?, ..content });
    let channel = alias(ctx, ChannelId(command.channel))?.0;
    machine.rule(ctx, &Command::ScheduleMessage(ScheduleMessage { channel, content, ..command.clone() }))
}

/// Whether a message with the client id of an item is that item's, sent again to the active. One that was there before the
/// fork, or is of the tail itself, is another one: its sender's side had forgotten the client id before it came again.
fn since_fork(ctx: &Context<'_>, place: (ChannelId, u64), fork: (ChannelId, u64)) -> Ruled<bool> {
    let row = ctx.changes.row::<rows::Message>(Key::Message(place.0, place.1))?;
    let behind = place.0 != fork.0 || place.1 > fork.1;
    Ok(row.is_some_and(|row| row.id == ctx.id || (row.late_ms == 0 && behind)))
}

/// The message is there, as its first text: an edit that the tail made of it is made here too.
fn sent_again(ctx: &mut Context<'_>, place: (ChannelId, u64), work: (&Salvage, &SendMessage)) -> Ruled<Reply> {
    let ((id, seq), (item, command)) = (place, work);
    let row = ctx.changes.row::<rows::Message>(Key::Message(id, seq))?.ok_or(RefusalCode::MessageNotFound)?;
    let sent = Sent { id: MessageId(row.id), channel: id, seq, created_ms: row.created_ms, duplicate: true };
    if item.edits > 0 && row.body != command.body {
        if row.edits > 0 {
            let clash = Clash::new(ConflictKind::Message, row.id, RefusalCode::StaleVersion).at(id, seq);
            let body = command.body.clone();
            let wanted = EditMessage { channel: id.0, seq, version: row.edits + 1, body, calls: None };
            conflict::put(ctx, clash.with(Some(Command::EditMessage(wanted)), serde_json::from_str(&item.other).ok()))?;
            return Ok(Reply::Sent(sent));
        }
        let new = rows::Message {
            edits: item.edits,
            body: command.body.clone(),
            edited_ms: item.edited_ms,
            ..(*row).clone()
        };
        put_message(ctx, (id, seq), (row, new))?;
    }
    Ok(Reply::Sent(sent))
}

fn put_message(
    ctx: &mut Context<'_>,
    place: (ChannelId, u64),
    change: (std::sync::Arc<rows::Message>, rows::Message),
) -> Ruled<event::Message> {
    let ((id, seq), (before, after)) = (place, change);
    if after.deleted_ms > 0 {
        MessageContent::remove(ctx, place, &before)?;
    } else if after.body != before.body {
        earlier::keep(ctx, &before)?;
    }
    let view = files::message(&ctx.changes, place, &after)?;
    ctx.changes.replace(Key::Message(id, seq), Some(Value::Message(before)), after);
    ctx.events.push(Event::MessageUpdated { message: view.clone() });
    Ok(view)
}

/// A change of a message that was there before the fork; no body: its deletion.
pub(super) struct Change<'a> {
    pub(super) seq: u64,
    pub(super) version: u32,
    pub(super) body: Option<&'a str>,
}

fn edit(ctx: &mut Context<'_>, id: ChannelId, work: (&Salvage, &Envelope), change: Change<'_>) -> Ruled<Reply> {
    let key = Key::Message(id, change.seq);
    // A message that has expired needs no deletion.
    if change.body.is_none() && ctx.changes.get(&key)?.is_none() && crate::retention::state(&ctx.changes)?.is_some() {
        return Ok(Reply::Done);
    }
    let row = ctx.changes.row::<rows::Message>(key)?.ok_or(RefusalCode::MessageNotFound)?;
    let same = match change.body {
        Some(body) => row.deleted_ms == 0 && row.body == body,
        None => row.deleted_ms > 0,
    };
    if same {
        return Ok(Reply::Done);
    }
    if row.edits + 1 != change.version {
        let clash = Clash::new(ConflictKind::Message, row.id, RefusalCode::StaleVersion).at(id, change.seq);
        return conflict::record(ctx, work, clash);
    }
    let (body, wrote) = (change.body, row.clone());
    if let Some(Command::EditMessage(EditMessage { calls: Some(calls), .. })) = &work.1.command {
        extras::call_anew(ctx, ((id, change.seq), &row), calls)?;
    }
    let view = change_text(ctx, id, change, row)?;
    if wrote.sender != ctx.actor.user {
        // Nobody edits what others wrote, but texts may have been put back out of a backup.
        let action = if body.is_none() { "message.delete" } else { "message.restore" };
        let place = (id, view.seq);
        let now = ctx.changes.row::<rows::Message>(key)?;
        let after = now.map(|row| audit::message_without_text(place, &row));
        let before = Some(audit::message_without_text(place, &wrote));
        ctx.audit(Act { action, kind: "message", target: wrote.id, before, after });
    }
    Ok(Reply::Message(view))
}

/// Changes a message's text, whoever asked.
pub(super) fn change_text(
    ctx: &mut Context<'_>,
    id: ChannelId,
    change: Change<'_>,
    row: std::sync::Arc<rows::Message>,
) -> Ruled<event::Message> {
    let mut new = (*row).clone();
    new.edits += 1;
    match change.body {
        Some(body) => {
            body.clone_into(&mut new.body);
            (new.edited_ms, new.deleted_ms) = (ctx.now_ms, 0);
        }
        None => {
            new.body = String::new();
            new.deleted_ms = ctx.now_ms;
        }
    }
    put_message(ctx, (id, change.seq), (row, new))
}

/// A name with a number behind it, so that it is free: `anna2`, `general 2`.
pub(crate) fn free_name(
    view: &impl View,
    (name, chars_max): (&str, usize),
    key: impl Fn(&str) -> Key,
) -> Ruled<String> {
    let mut number = 2_u64;
    loop {
        let suffix = number.to_string();
        let stem: String = name.chars().take(chars_max.saturating_sub(suffix.chars().count())).collect();
        let candidate = format!("{stem}{suffix}");
        if view.get(&key(&candidate))?.is_none() {
            return Ok(candidate);
        }
        number += 1;
    }
}

/// Makes a user under the original id. One whose name was taken meanwhile gets a number behind it; one whose maker may not
/// make it any more is made without rights, and an admin decides.
fn create_user(ctx: &mut Context<'_>, new: &NewUser, role: Role) -> Ruled<Reply> {
    let acting = ctx.acting_role();
    let rights = acting.is_ok_and(|acting| acting >= Role::Admin && users::require_owner_for(acting, &[role]).is_ok());
    let (user, clash) = make_user(ctx, new, rights.then_some(role).ok_or(role))?;
    let after = Some(audit::user(&user));
    ctx.audit(Act { action: "user.create", kind: "user", target: ctx.id, before: None, after });
    clash.map_or(Ok(()), |clash| conflict::put(ctx, clash))?;
    Ok(Reply::User(event::User::of(&user, None)))
}

/// Makes somebody of an import: each has an item of its own. The channels are joined as those of an invitation are.
fn create_imported(ctx: &mut Context<'_>, command: &CreateUsers) -> Ruled<Reply> {
    let [new] = &command.people[..] else { return Err(RefusalCode::InvalidCommand.into()) };
    if command.repeatable
        && let Some(taken) = ctx.changes.row::<rows::Reference>(Key::Username(name_hash(&new.username)))?
        && let Some(user) = ctx.changes.row::<rows::User>(Key::User(UserId(taken.id)))?
        && user.display_name == new.display_name
    {
        return Ok(Reply::Done);
    }
    let reply = create_user(ctx, new, Role::try_from(new.role).unwrap_or(Role::Guest))?;
    if let Some(details) = command.details.first() {
        crate::chat::imports::put_details(ctx, UserId(ctx.id), details)?;
    }
    if matches!(&reply, Reply::User(user) if !user.disabled) {
        let invite = rows::Invite { creator: ctx.actor.user, channels: command.channels.clone(), ..Default::default() };
        crate::chat::invites::join_all(ctx, &invite, UserId(ctx.id))?;
    }
    Ok(reply)
}

/// Makes a user with a role (`Ok`) or without rights although it should have one (`Err`), and tells what an admin must decide.
fn make_user(ctx: &mut Context<'_>, new: &NewUser, rights: Result<Role, Role>) -> Ruled<(rows::User, Option<Clash>)> {
    let id = UserId(ctx.id);
    if ctx.changes.get(&Key::User(id))?.is_some() {
        return Err(RefusalCode::InvalidCommand.into());
    }
    let mut named = new.clone();
    let taken = ctx.changes.get(&Key::Username(name_hash(&new.username)))?.is_some();
    if taken {
        let name = (new.username.as_str(), limits::USERNAME_CHARS_MAX);
        named.username = free_name(&ctx.changes, name, |name| Key::Username(name_hash(name)))?;
    }
    let user = users::create(ctx, Creation { new: &named, role: rights.unwrap_or(Role::Guest) })?;
    let wanted = |role: Role| {
        let username = new.username.clone();
        Some(audit::user(&rows::User { username, role: role.into(), disabled: false, ..user.clone() }))
    };
    let Err(role) = rights else {
        let clash = Clash::new(ConflictKind::User, id.0, RefusalCode::UsernameTaken);
        let other = wanted(user.role());
        return Ok((user, taken.then(|| clash.with(None, other))));
    };
    let other = wanted(role);
    let disabled = rows::User { disabled: true, ..user };
    ctx.changes.put(Key::User(id), disabled.clone())?;
    ctx.events.retain(|event| !matches!(event, Event::UserCreated { .. }));
    ctx.events.push(Event::UserCreated { user: event::User::of(&disabled, None) });
    let rise = UpdateUser { user: id.0, role: Some(role.into()), disabled: Some(false), ..UpdateUser::default() };
    let clash = Clash::new(ConflictKind::User, id.0, RefusalCode::Forbidden);
    Ok((disabled, Some(clash.with(Some(Command::UpdateUser(rise)), other))))
}

/// Becomes a user by an invitation. It counts although the active's side used the invitation up meanwhile; one that was
/// taken back makes a user without rights.
fn accept(ctx: &mut Context<'_>, command: &AcceptInvite) -> Ruled<Reply> {
    let hash: LookupHash = command.token_hash.as_ref().try_into().map_err(|_| RefusalCode::InvalidCommand)?;
    let new = command.user.as_ref().ok_or(RefusalCode::InvalidCommand)?;
    let reference = ctx.changes.row::<rows::Reference>(Key::InviteToken(hash))?;
    let invite = match reference {
        Some(reference) => ctx.changes.row::<rows::Invite>(Key::Invite(InviteId(reference.id)))?,
        None => None,
    };
    let role = invite.as_ref().map_or(Role::Guest, |invite| invite.role());
    let refused = crate::chat::invites::valid(&ctx.changes, hash, ctx.now_ms).err();
    let rights = match refused {
        None => true,
        Some(crate::refusal::RuleError::Refused(refusal)) => refusal.code == RefusalCode::InviteUsedUp,
        Some(error) => return Err(error),
    };
    let (user, clash) = make_user(ctx, new, rights.then_some(role).ok_or(role))?;
    if let Some(invite) = invite.filter(|_| rights) {
        let uses = (invite.uses + 1).min(invite.uses_max);
        ctx.changes.put(Key::Invite(InviteId(invite.id)), rows::Invite { uses, ..(*invite).clone() })?;
        crate::chat::invites::join_all(ctx, &invite, UserId(user.id))?;
        crate::chat::welcome::join(ctx, &user)?;
    }
    let after = Some(audit::user(&user));
    ctx.audit(Act { action: "invite.accept", kind: "user", target: user.id, before: None, after });
    clash.map_or(Ok(()), |clash| conflict::put(ctx, clash))?;
    Ok(Reply::User(event::User::of(&user, None)))
}

/// A first sign-in with a directory. Who has got an account on both sides keeps the active's; the other one is made for its messages,
/// without rights.
fn enter(ctx: &mut Context<'_>, command: &EnterByDirectory) -> Ruled<Reply> {
    let is_first = ctx.changes.get(&Key::Directory(command.directory))?.is_some()
        && links::account(&ctx.changes, command.directory, &command.person)?.is_none();
    let role = links::given(command.told.role())?;
    let (user, clash) = make_user(ctx, &links::newcomer(&command.told), is_first.then_some(role).ok_or(role))?;
    if is_first {
        links::take_in(ctx, &user, command)?;
    }
    clash.map_or(Ok(()), |clash| conflict::put(ctx, clash))?;
    Ok(Reply::User(event::User::of(&user, None)))
}

/// Makes a channel under the original id, with those of its members who are still there. A taken name gets a number.
fn create_channel(ctx: &mut Context<'_>, command: &CreateChannel) -> Ruled<Reply> {
    let id = ChannelId(ctx.id);
    let mut row = rows::Channel {
        id: ctx.id,
        kind: command.kind,
        name: command.name.clone(),
        topic: command.topic.clone(),
        creator: ctx.actor.user,
        created_ms: ctx.now_ms,
        archived: false,
        version: 1,
        direct: Vec::new(),
    };
    let taken = is_open(row.kind()) && ctx.changes.get(&Key::ChannelName(name_hash(&row.name)))?.is_some();
    if taken {
        let name = (format!("{} ", row.name), limits::CHANNEL_NAME_CHARS_MAX);
        row.name = free_name(&ctx.changes, (&name.0, name.1), |name| Key::ChannelName(name_hash(name)))?;
    }
    channels::claim_name(ctx, &row)?;
    ctx.changes.put(Key::Channel(id), row.clone())?;
    ctx.changes.put(Key::ChannelHead(id), rows::ChannelHead::default())?;
    let people = std::iter::once((ctx.actor.user, MemberRole::Manager))
        .chain(command.members.iter().map(|user| (*user, MemberRole::Member)));
    for (user, role) in people {
        let user = UserId(user);
        let there = ctx.changes.row::<rows::User>(Key::User(user))?;
        if there.is_some_and(|user| !user.disabled) && !channels::is_member(ctx, id, user)? {
            channels::join(ctx, Joining { channel: &row, user, role })?;
        }
    }
    let head = head(&ctx.changes, id)?;
    let after = Some(audit::channel(&row, &head));
    ctx.audit(Act { action: "channel.create", kind: "channel", target: id.0, before: None, after });
    if taken {
        let wanted = UpdateChannel { channel: id.0, name: Some(command.name.clone()), ..UpdateChannel::default() };
        let other = Some(audit::channel(&rows::Channel { name: command.name.clone(), ..row.clone() }, &head));
        let clash = Clash::new(ConflictKind::Channel, id.0, RefusalCode::ChannelNameTaken).in_channel(id);
        conflict::put(ctx, clash.with(Some(Command::UpdateChannel(wanted)), other))?;
    }
    Ok(Reply::Channel(event::Channel::of(&row, &head, None)))
}

/// Opens a direct channel under the original id; where the active's side has opened one too, that one stands for it.
fn open_direct(ctx: &mut Context<'_>, command: &OpenDirect) -> Ruled<Reply> {
    let (own, other) = (UserId(ctx.actor.user), UserId(command.user));
    let (low, high) = if own <= other { (own, other) } else { (other, own) };
    let pair = Key::DirectPair(low, high);
    if let Some(found) = ctx.changes.row::<rows::Reference>(pair)? {
        ctx.changes.put(Key::ChannelAlias(ChannelId(ctx.id)), rows::Reference { id: found.id })?;
        return Ok(Reply::Done);
    }
    let mut direct = vec![low.0, high.0];
    direct.dedup();
    for user in &direct {
        if ctx.changes.get(&Key::User(UserId(*user)))?.is_none() {
            return Err(RefusalCode::UserNotFound.into());
        }
    }
    let row = rows::Channel {
        id: ctx.id,
        kind: ChannelKind::Direct.into(),
        creator: own.0,
        created_ms: ctx.now_ms,
        version: 1,
        direct: direct.clone(),
        ..rows::Channel::default()
    };
    ctx.changes.put(pair, rows::Reference { id: ctx.id })?;
    ctx.changes.put(Key::Channel(ChannelId(ctx.id)), row.clone())?;
    for user in direct {
        channels::join(ctx, Joining { channel: &row, user: UserId(user), role: MemberRole::Member })?;
    }
    Ok(Reply::Done)
}

/// Whether a user's password is the one that an item is based on.
fn same_password(ctx: &Context<'_>, user: u64, item: &Salvage) -> Ruled<bool> {
    let row = ctx.changes.row::<rows::User>(Key::User(UserId(user)))?.ok_or(RefusalCode::UserNotFound)?;
    Ok(password_mark(&row.password_hash) == item.seen)
}

/// Sets a password, unless the active's side set another one.
fn set_password(machine: &mut Machine, ctx: &mut Context<'_>, work: (&Salvage, &SetPassword)) -> Ruled<Reply> {
    let (item, command) = work;
    if !same_password(ctx, command.user, item)? {
        return Err(RefusalCode::StaleVersion.into());
    }
    machine.rule(ctx, &Command::SetPassword(command.clone()))
}

/// Signs a device in that was signed in on the other side, unless the password that it used is no longer valid.
fn create_session(machine: &mut Machine, ctx: &mut Context<'_>, work: (&Salvage, &CreateSession)) -> Ruled<Reply> {
    let (item, command) = work;
    let factor = factors::of(&ctx.changes, UserId(command.user))?;
    // A second factor that the other side did not know was not asked for there.
    if !same_password(ctx, command.user, item)?
        || factor.is_some_and(|factor| factor.index >= item.tail.unwrap_or_default().fork)
    {
        return Ok(Reply::Done);
    }
    machine.rule(ctx, &Command::CreateSession(command.clone()))
}

/// What happened to the pair on the other side belongs into the audit trail too.
fn note_pair(ctx: &mut Context<'_>, command: &NotePair) -> Ruled<Reply> {
    let what = PairEvent::try_from(command.what).map_err(|_| RefusalCode::InvalidCommand)?;
    ctx.audit(crate::pair::noted(command, what));
    Ok(Reply::Done)
}
