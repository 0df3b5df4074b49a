//! Random people doing random things. A [`Step`] is six numbers that mean something only against the state that they
//! meet, so that most commands are about what exists, many are nonsense, and a failing sequence shrinks to a short one.

use bytes::Bytes;
use holdfast::core::chat::Reply;
use holdfast::core::command::OpenGroup;
use holdfast::core::command::{
    AcceptInvite, Actor, Command, ConfirmMessage, CreateChannel, CreateInvite, CreateSession, CreateUsers,
    CreateWebhook, DeleteMessage, EditMessage, EndPlan, Envelope, FollowThread, MarkRead, NewUser, NoteBackup,
    NoteBotUse, NoteCertificate, NotePair, NoteRestore, NoteUpdate, OpenDirect, OpenThread, PinMessage, Plan,
    PutMember, React, ReadMark, RemoveMember, ResolveConflict, RestoreMessages, RestoredMessage, RevokeInvite,
    RevokeSession, Salvage, SaveDraft, SaveMessage, SendMessage, SetBotToken, SetManager, SetPassword, SetPicture,
    SetUp, TailId, UpdateBackups, UpdateChannel, UpdateChatRules, UpdateFileRules, UpdateMembership, UpdatePair,
    UpdateSettings, UpdateUser, UpdateWebhook, UpdateWelcome,
};
use holdfast::core::ids::{ChannelId, UserId};
use holdfast::core::keys::Key;
use holdfast::core::machine::Applied;
use holdfast::core::rows::{self, BackupPlace, Secret};
use holdfast::core::view::{Direction, View, ViewExt};
use holdfast::{core, limits};

/// An id that nothing has.
pub(crate) const NOBODY: u64 = 77;
/// A secret of a backup target.
pub(crate) const SECRET: &str = "hunter2";
/// What every text begins with that comes out of a backup.
pub(crate) const FROM_A_BACKUP: &str = "out of a backup";
/// How many kinds of steps there are.
const KINDS: u8 = 49;

/// What somebody does.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Step {
    /// Which command.
    pub(crate) what: u8,
    /// Who.
    pub(crate) actor: u8,
    /// What it is about: channel, user, invitation, session.
    pub(crate) a: u8,
    /// Likewise.
    pub(crate) b: u8,
    /// Versions, roles, texts, client ids.
    pub(crate) c: u8,
    /// How much time passes before.
    pub(crate) gap: u8,
}

impl From<[u8; 6]> for Step {
    fn from([what, actor, a, b, c, gap]: [u8; 6]) -> Self {
        Self { what, actor, a, b, c, gap }
    }
}

impl Step {
    /// Milliseconds before it; mostly none, sometimes hours.
    pub(crate) fn gap_ms(self) -> u64 {
        match self.gap {
            0..=127 => 0,
            128..=250 => u64::from(self.gap),
            _ => 3_600_000 * u64::from(self.gap - 250),
        }
    }
}

/// The ids of what was made, as far as an outsider would know them.
#[derive(Clone, Default)]
pub(crate) struct Crowd {
    users: Vec<u64>,
    channels: Vec<u64>,
    sessions: Vec<(u64, u64)>,
    invites: Vec<u64>,
    webhooks: Vec<u64>,
    /// Outgoing webhooks and slash commands.
    programs: Vec<u64>,
    /// Counts what needs to be unique: tokens, client ids of bursts.
    unique: u64,
}

fn pick(list: &[u64], at: u8) -> u64 {
    list.get(usize::from(at) % (list.len() + 1)).copied().unwrap_or(NOBODY)
}

fn sixteen(number: u64) -> Bytes {
    let mut bytes = [7; 16];
    bytes[8..].copy_from_slice(&number.to_be_bytes());
    Bytes::copy_from_slice(&bytes)
}

/// One of the commands that have models of their own.
fn compliance_sample(step: Step, actor: Actor) -> Envelope {
    let (actor, command) = match step.c % 6 {
        0 => (actor, super::compliance::sample()),
        1 => (actor, super::history::begin()),
        2 => (actor, super::retention::sample()),
        3 if step.a & 1 == 1 => (actor, super::payloads::voice_calls::sample()),
        3 => (actor, super::payloads::security::sample()),
        4 => (actor, core::scrub::Action::Start(u64::MAX).into()),
        _ => (Actor::system(), super::erasure::sample()),
    };
    Envelope { actor: Some(actor), command: Some(command) }
}

pub(crate) fn new_user(name: String, role: i32) -> NewUser {
    let display_name = name.to_uppercase();
    NewUser { username: name, display_name, role, password_hash: "hash".to_owned(), ..NewUser::default() }
}

impl Crowd {
    /// The set-up, one user of each role, one channel of each kind: what most steps need to mean anything.
    pub(crate) fn founding() -> Vec<Command> {
        let owner = Some(new_user("founder".to_owned(), 0));
        let mut commands = vec![Command::SetUp(SetUp { organisation: "Acme".to_owned(), owner, ..SetUp::default() })];
        for (role, name) in ["gus", "bob", "mia", "audrey", "adam", "olga"].into_iter().enumerate() {
            let mut new = new_user(name.to_owned(), role as i32);
            if name == "bob" {
                new.password_hash.clear(); // one that can get a token
            }
            commands.push(Command::CreateUser(new));
        }
        for (kind, name) in [(1, "secret"), (2, "general"), (3, "news")] {
            commands.push(Command::CreateChannel(CreateChannel { kind, name: name.to_owned(), ..Default::default() }));
        }
        commands
    }

    /// Who acts: mostly somebody who may, else any user, the operator, somebody unknown.
    fn actor(&self, step: Step, view: &dyn View) -> Actor {
        let able = if step.gap.is_multiple_of(4) { Vec::new() } else { self.able(step, view) };
        let known = Actor { user: 0, session: u64::from(step.gap), address: "192.0.2.1".to_owned() };
        if !able.is_empty() {
            return Actor { user: able[usize::from(step.actor) % able.len()], ..known };
        }
        match usize::from(step.actor) % (self.users.len() + 3) {
            at if at < self.users.len() => Actor { user: self.users[at], ..known },
            at if at == self.users.len() => Actor::operator(),
            at if at == self.users.len() + 1 => known,
            _ => Actor::user_only(UserId(NOBODY)),
        }
    }

    /// Who may probably do this: members of the channel, or admins.
    fn able(&self, step: Step, view: &dyn View) -> Vec<u64> {
        let active = |id: &u64| {
            let row = view.row::<rows::User>(Key::User(UserId(*id))).unwrap();
            row.filter(|row| !row.disabled).map(|row| row.role())
        };
        match step.what % KINDS {
            0..=14 | 34..=41 => {
                let channel = ChannelId(pick(&self.channels, step.a));
                let channel = core::access::stream(view, channel).map_or(channel, |found| ChannelId(found.channel.id));
                let member = |id: &&u64| view.get(&Key::Member(channel, UserId(**id))).unwrap().is_some();
                self.users.iter().filter(member).filter(|id| active(id).is_some()).copied().collect()
            }
            15..=29 | 42..=48 => {
                self.users.iter().filter(|id| active(id) >= Some(rows::Role::Admin)).copied().collect()
            }
            _ => self.users.iter().filter(|id| active(id).is_some()).copied().collect(),
        }
    }

    /// The founder, once there is one.
    pub(crate) fn founder(&self) -> Actor {
        Actor::user_only(UserId(self.users.first().copied().unwrap_or_default()))
    }

    /// The commands of a step.
    pub(crate) fn commands(&mut self, step: Step, view: &dyn View) -> Vec<Envelope> {
        // What is left of a byte when each kind has had its share. Mostly by admins.
        if step.what >= u8::MAX / KINDS * KINDS {
            let about = (pick(&self.users, step.a), pick(&self.channels, step.a));
            let actor = self.actor(Step { what: 15, ..step }, view);
            return vec![match step.what {
                u8::MAX if step.c >= 128 => super::safety::command(step, actor, about),
                u8::MAX => super::notices::command(step, actor, about.0),
                _ => super::sign_in::command(step, actor, about, view),
            }];
        }
        let actor = self.actor(step, view);
        let commands = match step.what % KINDS {
            0 => return self.burst(step, view),
            13 | 14 if step.b & 12 == 12 => {
                self.unique += 1;
                return vec![super::scheduled::command(step, (actor, pick(&self.channels, step.a)), self.unique, view)];
            }
            5 | 6 if step.b & 12 == 12 => {
                return super::polls::commands(
                    step,
                    (actor, pick(&self.channels, step.a)),
                    sixteen(self.fresh()),
                    view,
                );
            }
            7 | 8 if step.b & 12 == 12 => {
                let about = (actor, pick(&self.channels, step.a), self.bob());
                return super::buttons::commands(step, about, sixteen(self.fresh()), view);
            }
            43..=45 if step.c & 7 == 7 => {
                let about = (pick(&self.users, step.b), pick(&self.channels, step.a));
                return super::assistants::commands(step, actor, about, sixteen(self.fresh()), view);
            }
            1..=14 => vec![self.message(step, view)],
            16 | 17 if step.c & 7 >= 6 => super::apps::commands(step, (self.bob(), sixteen(self.fresh())), view),
            18 | 19 if step.gap % 8 == 3 => vec![super::user_groups::random(step, pick(&self.users, step.a), view)],
            18..=20 if step.gap % 8 == 5 => return vec![compliance_sample(step, actor)],
            15..=24 => vec![self.people(step, view)],
            25..=29 => vec![self.invitation(step)],
            30..=42 => vec![self.channel(step, view)],
            _ => vec![self.server(step, view)],
        };
        // Now and then a webhook says it.
        let posted = matches!(commands.as_slice(), [Command::SendMessage(_)]) && step.gap.is_multiple_of(8);
        let writers = if step.c & 1 == 0 { &self.webhooks } else { &self.programs };
        let actor = if posted { Actor::user_only(UserId(pick(writers, step.actor))) } else { actor };
        let is_bot = matches!(commands.as_slice(), [Command::NoteBotUse(_)]);
        let actor = if is_bot { Actor::user_only(UserId(self.bob())) } else { actor };
        // Only the node itself notes a restore.
        let restored = matches!(commands.as_slice(), [Command::NoteRestore(_)]) && step.b & 1 == 0
            || matches!(commands.as_slice(), [Command::NoteDeliveries(_)]) && step.a & 2 == 0;
        let planner = match commands.as_slice() {
            // What somebody has put off is nobody else's, but now and then somebody tries.
            [Command::EndPlan(c)] if step.a & 3 > 0 => Self::planner(c.plan, view),
            [Command::AddToGroup(c)] if step.a & 3 > 0 => super::forwarding::group_member(c.channel, view),
            [Command::ReportMessage(c)] if step.a & 3 > 0 => super::decency::reader((c.channel, c.seq), view),
            [Command::ConfirmMessage(c)] if step.a & 3 > 0 => super::decency::reader((c.channel, c.seq), view),
            [Command::DecideReport(c)] if step.a & 3 > 0 => super::decency::decider(c.report, view),
            [Command::CloseReport(c)] if step.a & 3 > 0 => super::decency::reporter(c.report, view),
            [Command::AllowReplies(c)] if step.a & 3 > 0 => super::decency::manager(c.channel, view),
            [Command::Readers(c)] if step.a & 3 > 0 => super::decency::manager(c.target, view),
            [Command::SuspendMember(c)] if step.a & 3 > 0 => super::decency::manager(c.channel, view),
            _ => None,
        };
        let actor = if restored { Actor::system() } else { planner.unwrap_or(actor) };
        commands.into_iter().map(|command| Envelope { actor: Some(actor.clone()), command: Some(command) }).collect()
    }

    fn planner(plan: u64, view: &dyn View) -> Option<Actor> {
        let all = view.scan(Key::Planned(UserId(0), 0)..=Key::Planned(UserId(u64::MAX), u64::MAX), Direction::Up, 500);
        let whose = |(key, _): &(Key, _)| match key {
            Key::Planned(user, id) if *id == plan => Some(Actor::user_only(*user)),
            _ => None,
        };
        all.unwrap().iter().find_map(whose)
    }

    /// Learns from an outcome what there is.
    pub(crate) fn learn(&mut self, applied: &Applied) {
        match &applied.outcome {
            Ok(Reply::User(user)) if !self.users.contains(&user.id.0) => self.users.push(user.id.0),
            Ok(Reply::People(people)) => self.users.extend(people.iter().map(|user| user.id.0)),
            Ok(Reply::Session(session)) => self.sessions.push((session.user_id.0, session.id.0)),
            Ok(Reply::Program(id)) if !self.programs.contains(&id.0) => self.programs.push(id.0),
            Ok(Reply::Webhook(made)) if !self.webhooks.contains(&made.id.0) => self.webhooks.push(made.id.0),
            Ok(Reply::Invite(invite)) if !self.invites.contains(&invite.id.0) => self.invites.push(invite.id.0),
            Ok(Reply::Entry { entry, created: true }) => self.channels.push(entry.channel.id.0),
            Ok(Reply::Channel(made)) if !self.channels.contains(&made.id.0) => self.channels.push(made.id.0),
            // Whatever is tried on a channel is tried on a thread, too.
            Ok(Reply::Thread { id, created: true }) => self.channels.push(id.0),
            _ => {}
        }
    }

    /// The bot of the founding.
    fn bob(&self) -> u64 {
        self.users.get(2).copied().unwrap_or(NOBODY)
    }

    fn fresh(&mut self) -> u64 {
        self.unique += 1;
        self.unique
    }

    /// Many messages of one sender: enough to go round its ring of latest sends.
    fn burst(&mut self, step: Step, view: &dyn View) -> Vec<Envelope> {
        let (actor, channel) = (self.actor(step, view), pick(&self.channels, step.a));
        let mut one = || {
            let client_id = sixteen(1_000 + self.fresh());
            let send = SendMessage {
                channel,
                client_id,
                body: format!("burst {}", self.unique),
                files: Vec::new(),
                extras: None,
            };
            Envelope { actor: Some(actor.clone()), command: Some(Command::SendMessage(send)) }
        };
        (0..=step.c).map(|_| one()).collect()
    }

    fn body(step: Step) -> String {
        match step.b % 32 {
            0 => " ".to_owned(),
            1 => "x".repeat(limits::MESSAGE_BYTES_MAX + 1),
            2 => "永".repeat(1_000),
            other => format!("message {other} of {}", step.c),
        }
    }

    /// Few different contents, so that many are sent again.
    fn files(step: Step) -> Vec<rows::File> {
        let file = |at: u8| rows::File {
            hash: vec![step.a.wrapping_add(at) % 4; 32].into(),
            name: format!("{at}.pdf"),
            bytes: u64::from(step.a.wrapping_add(at) % 4) * 1_000,
            ..rows::File::default()
        };
        (0..step.c % 3).map(file).collect()
    }

    fn message(&self, step: Step, view: &dyn View) -> Command {
        let channel = pick(&self.channels, step.a);
        let head = view.row::<rows::ChannelHead>(Key::ChannelHead(ChannelId(channel))).unwrap().unwrap_or_default();
        let seq = u64::from(step.b) % (head.last_seq + 2);
        let message = view.row::<rows::Message>(Key::Message(ChannelId(channel), seq)).unwrap();
        let version = message.map_or(1, |row| row.edits + 1) + u32::from(step.c.is_multiple_of(8));
        match step.what % KINDS {
            8 if step.b & 1 == 0 => super::forwarding::transcript(step, channel, pick(&self.channels, step.gap)),
            1..=8 => {
                // Few different ones, so that many are sent again.
                let client_id = if step.c == 255 { Bytes::from_static(b"short") } else { sixteen(step.c.into()) };
                let files = if step.b % 4 == 1 { Self::files(step) } else { Vec::new() };
                let extras = (step.b % 4 == 3).then(|| self.extras(step, seq));
                let forwards = extras.as_ref().is_some_and(|extras| extras.forwarded.is_some());
                let body = if forwards && step.c > 9 { String::new() } else { Self::body(step) };
                Command::SendMessage(SendMessage { channel, client_id, body, files, extras })
            }
            9 | 10 => Command::EditMessage(EditMessage {
                channel,
                seq,
                version,
                body: Self::body(step),
                calls: (step.c & 3 == 1).then(|| self.calls(step)),
            }),
            12 if step.c & 1 == 0 => super::decency::command(step, (channel, seq), (pick(&self.users, step.c), view)),
            11 | 12 => Command::DeleteMessage(DeleteMessage { channel, seq, version }),
            13 if step.b & 3 == 0 => Command::OpenThread(OpenThread { channel, seq }),
            13 if step.b & 3 == 1 => {
                let is_thread = |id: &&u64| view.get(&Key::Thread(ChannelId(**id))).unwrap().is_some();
                let newest = self.channels.iter().rev().find(is_thread).filter(|_| step.a & 1 == 0);
                Command::FollowThread(FollowThread {
                    thread: newest.copied().unwrap_or(channel),
                    follow: step.c & 4 == 0,
                    quiet: step.c & 8 == 0,
                })
            }
            13 => {
                // Mostly a message that asks for it.
                let asks = Key::Extras(ChannelId(channel), 1)..=Key::Extras(ChannelId(channel), u64::MAX);
                let asks = view.rows::<rows::Extras>(asks, Direction::Up, 50).unwrap();
                let asked = asks.iter().find(|(_, row)| row.receipt).map(|(key, _)| *key);
                match asked {
                    Some(Key::Extras(_, seq)) if step.b & 4 > 0 => {
                        Command::ConfirmMessage(ConfirmMessage { channel, seq })
                    }
                    _ => Self::mark(step, (channel, seq)),
                }
            }
            14 if step.b & 1 == 0 => self.put_off(step, (channel, seq), view),
            _ => {
                let mark = |at: u8| ReadMark { channel: pick(&self.channels, step.a ^ at), seq: seq + u64::from(at) };
                Command::MarkRead(MarkRead { marks: (0..step.c % 5).map(mark).collect() })
            }
        }
    }

    /// Writes a draft, plans something, or ends a plan.
    fn put_off(&self, step: Step, (channel, seq): (u64, u64), view: &dyn View) -> Command {
        if step.b & 2 == 0 {
            let body = if step.c & 1 == 0 { String::new() } else { Self::body(step) };
            // Half of the devices go on from what is there, some from what is not there any more.
            let user = UserId(self.actor(step, view).user);
            let held = view.row::<rows::Draft>(Key::Draft(user, ChannelId(channel))).unwrap();
            let seen_ms = (step.c & 2 == 0).then(|| held.map_or(0, |row| row.at_ms));
            return Command::SaveDraft(SaveDraft { channel, body, seen_ms });
        }
        let all = Key::DueAt(0, 0)..=Key::DueAt(u64::MAX, u64::MAX);
        let first = view.scan(all, Direction::Up, 1).unwrap().first().map(|(key, _)| *key);
        if let (Some(Key::DueAt(_, plan)), true) = (first, step.c & 2 == 0) {
            return Command::EndPlan(EndPlan { plan, due: step.c & 4 == 0, refused: String::new() });
        }
        let at_ms = 1_800_000_000_000 + u64::from(step.c) * 86_400_000 / 8;
        Command::Plan(Plan { channel, seq: if step.c & 8 == 0 { 0 } else { seq }, body: Self::body(step), at_ms })
    }

    /// Some people, and now and then everybody.
    fn calls(&self, step: Step) -> rows::Calls {
        let called = |at: u8| rows::Called { user: pick(&self.users, step.a ^ at), name: format!("name {at}") };
        let mut people: Vec<_> = (0..step.c >> 4 & 3).map(called).collect();
        people.dedup_by_key(|one| one.user);
        rows::Calls { people, everybody: i32::from(step.c % 3), departments: Vec::new() }
    }

    /// Quotes, calls, forwards and asks.
    fn extras(&self, step: Step, seq: u64) -> rows::Extras {
        let channel = pick(&self.channels, step.gap);
        let from = rows::Forwarded { channel, seq: 1 + u64::from(step.c % 4), ..rows::Forwarded::default() };
        rows::Extras {
            automatic: None,
            data: if step.a & 7 == 0 { r#"{"n":1}"#.to_owned() } else { String::new() },
            quote: if step.c & 1 == 0 { seq } else { 0 },
            forwarded: (step.c & 6 == 2).then_some(from),
            calls: (step.c & 8 == 0).then(|| self.calls(step)),
            receipt: step.c & 48 != 0,
            confirmed: u32::from(step.c == 254),
        }
    }

    /// Puts something on a message, or takes it off.
    fn mark(step: Step, (channel, seq): (u64, u64)) -> Command {
        let back = step.c & 4 > 0;
        match step.c % 4 {
            0 => Command::PinMessage(PinMessage { channel, seq, back }),
            1 | 2 if step.b & 4 == 0 => Command::ConfirmMessage(ConfirmMessage { channel, seq }),
            1 => Command::SaveMessage(SaveMessage { channel, seq, back }),
            _ => {
                let emoji = ["👍", "❤", "❤️", "🎉", "👍🏽", "two 🎉"][usize::from(step.c >> 3) % 6].to_owned();
                Command::React(React { channel, seq, emoji, back })
            }
        }
    }

    fn people(&mut self, step: Step, view: &dyn View) -> Command {
        let user = pick(&self.users, step.a);
        let role = i32::from(step.b % 8) - 1; // two of them no roles
        match step.what % KINDS {
            15 if step.c & 1 == 0 => Self::pair(step, view),
            15 => {
                let owner = (step.b > 20).then(|| new_user("founder".to_owned(), 0));
                Command::SetUp(SetUp { organisation: "Again".to_owned(), owner, ..SetUp::default() })
            }
            16 if step.c & 3 == 0 => {
                // Now and then nobody, or somebody who is there.
                let people = (0..step.c >> 2 & 3).map(|at| new_user(format!("u{}", (step.a ^ at) % 64), role));
                let channels = (0..step.a % 3).map(|at| pick(&self.channels, step.b ^ at)).collect();
                Command::CreateUsers(CreateUsers {
                    people: people.collect(),
                    channels,
                    file: "staff.csv".to_owned(),
                    ..CreateUsers::default()
                })
            }
            16 if step.c & 7 == 1 => {
                let bot = NewUser { password_hash: String::new(), ..new_user(format!("u{}", step.c % 64), 1) };
                Command::CreateUser(bot)
            }
            17 if step.c & 3 == 1 => {
                let token_hash = if step.b < 32 { Bytes::new() } else { sixteen(self.fresh()) };
                let channels = (0..step.b % 3).map(|at| pick(&self.channels, step.c ^ at)).collect();
                let user = if step.c & 4 == 0 { self.bob() } else { user };
                Command::SetBotToken(SetBotToken { user, token_hash, channels })
            }
            17 if step.c & 7 == 3 => Command::NoteBotUse(NoteBotUse {}),
            16 | 17 => Command::CreateUser(new_user(format!("u{}", step.c % 64), role)),
            18..=20 => {
                let row = view.row::<rows::User>(Key::User(UserId(user))).unwrap();
                Command::UpdateUser(UpdateUser {
                    user,
                    version: row.map_or(1, |row| row.version) + u64::from(step.c.is_multiple_of(8)),
                    display_name: (step.c & 1 == 0).then(|| format!("name {}", step.c)),
                    role: (step.c & 2 == 0).then_some(role),
                    locale: None,
                    disabled: (step.c & 12 == 0).then_some(step.b & 48 == 0),
                })
            }
            21 => {
                let session = self.session(step);
                let keep_session = session.1;
                Command::SetPassword(SetPassword {
                    user,
                    password_hash: "new".to_owned(),
                    keep_session,
                    must_change: true,
                })
            }
            22 | 23 => {
                // Now and then a token that is in use, or none at all.
                let token = if step.c < 8 { u64::from(step.c) } else { self.fresh() };
                let token_hash = if step.c == 255 { Bytes::new() } else { sixteen(token) };
                Command::CreateSession(CreateSession {
                    user,
                    token_hash,
                    device: "device".to_owned(),
                    phone: step.c > 240,
                })
            }
            _ => {
                let (owner, session) = self.session(step);
                Command::RevokeSession(RevokeSession { user: if step.c < 32 { user } else { owner }, session })
            }
        }
    }

    /// A change of the pair: members with neighbouring numbers, mostly sensible.
    fn pair(step: Step, view: &dyn View) -> Command {
        if step.c & 2 == 0 {
            let (what, text) = (i32::from(step.b % 16), Self::body(step));
            return Command::NotePair(NotePair { what, member: step.a.into(), text, ..NotePair::default() });
        }
        let row = view.row::<rows::Pair>(Key::Pair).unwrap();
        let next = row.as_deref().map_or(1, holdfast::core::pair::next_number);
        let member = |number: u32| rows::PairMember {
            number,
            kind: i32::from(step.b & 1 == 0 && number == next),
            addresses: vec![format!("192.0.2.{number}:8444")],
            client_url: if step.b & 1 == 0 && number == next { String::new() } else { "https://a".to_owned() },
            fingerprint: Bytes::copy_from_slice(blake3::hash(&number.to_le_bytes()).as_bytes()),
            name: format!("node {number}"),
            level: 1 + u32::from(step.c >> 6),
        };
        Command::UpdatePair(UpdatePair {
            version: row.as_deref().map_or(0, |row| row.version) + u64::from(step.c.is_multiple_of(8)),
            members: (next.saturating_sub(u32::from(step.a % 3)).max(1)..=next).map(member).collect(),
            ..UpdatePair::default()
        })
    }

    fn session(&self, step: Step) -> (u64, u64) {
        let at = usize::from(step.b) % (self.sessions.len() + 1);
        self.sessions.get(at).copied().unwrap_or((NOBODY, NOBODY))
    }

    fn invitation(&self, step: Step) -> Command {
        match step.what % KINDS {
            25 | 26 => Command::CreateInvite(CreateInvite {
                token_hash: sixteen(u64::from(step.a % 8)),
                role: i32::from(step.b % 8) - 1,
                // Often one of them twice.
                channels: (0..step.c % 4).map(|at| pick(&self.channels, step.b.wrapping_add(at / 2))).collect(),
                expires_in_seconds: if step.c > 128 { u64::MAX } else { u64::from(step.c) * 1_000 },
                uses_max: u32::from(step.c % 8),
            }),
            27 => Command::RevokeInvite(RevokeInvite { invite: pick(&self.invites, step.a) }),
            _ => {
                let user = (step.b > 8).then(|| new_user(format!("u{}", step.c % 64), 5));
                Command::AcceptInvite(AcceptInvite { token_hash: sixteen(u64::from(step.a % 8)), user })
            }
        }
    }

    fn channel(&self, step: Step, view: &dyn View) -> Command {
        let (channel, user) = (pick(&self.channels, step.a), pick(&self.users, step.b));
        match step.what % KINDS {
            30 | 31 => Command::CreateChannel(CreateChannel {
                kind: i32::from(step.a % 6) - 1,
                name: format!("{}{}", if step.b & 1 == 0 { "Name" } else { "nAME" }, step.c % 16),
                topic: String::new(),
                members: (0..step.c % 4).map(|at| pick(&self.users, step.b.rotate_left(at.into()))).collect(),
            }),
            33 if step.c & 1 == 0 => {
                let people = (0..2 + step.c % 3).map(|at| pick(&self.users, step.b.wrapping_add(at))).collect();
                Command::OpenGroup(OpenGroup { people })
            }
            33 if step.c & 2 == 0 => super::forwarding::addition(step, channel, user, view),
            32 | 33 => Command::OpenDirect(OpenDirect { user }),
            34 | 35 => {
                let row = view.row::<rows::Channel>(Key::Channel(ChannelId(channel))).unwrap();
                Command::UpdateChannel(UpdateChannel {
                    channel,
                    version: row.map_or(1, |row| row.version) + u64::from(step.c.is_multiple_of(8)),
                    name: (step.c & 1 == 0).then(|| format!("NAME{}", step.b % 16)),
                    topic: (step.c & 2 == 0).then(|| format!("topic {}", step.b)),
                    archived: (step.c & 12 == 0).then_some(step.b & 3 == 0),
                })
            }
            36..=39 => {
                let role = (step.c & 1 == 0).then(|| i32::from(step.c >> 1) % 3);
                // Often oneself: joining.
                let user = if step.c & 4 == 0 { self.actor(step, view).user } else { user };
                Command::PutMember(PutMember { channel, user, role })
            }
            40 => {
                let user = if step.c & 4 == 0 { self.actor(step, view).user } else { user };
                Command::RemoveMember(RemoveMember { channel, user })
            }
            41 if step.c & 48 == 0 => self.webhook(step, channel),
            41 => Command::UpdateMembership(UpdateMembership { channel, notify: i32::from(step.c % 5) - 1 }),
            _ => {
                let row = view.row::<rows::Settings>(Key::Settings).unwrap().unwrap_or_default();
                Command::UpdateSettings(UpdateSettings {
                    version: row.version + u64::from(step.c.is_multiple_of(8)),
                    session_days: (step.c & 1 == 0).then_some(step.b.into()),
                    edit_window_seconds: (step.c & 2 == 0).then_some(u64::from(step.b) * 60),
                    ..UpdateSettings::default()
                })
            }
        }
    }

    /// Few different tokens, so that some are in use.
    fn webhook(&self, step: Step, channel: u64) -> Command {
        let token = (!step.b.is_multiple_of(8)).then(|| sixteen(u64::from(step.b >> 3)));
        if step.c & 1 == 0 {
            let token_hash = token.unwrap_or_default();
            return Command::CreateWebhook(CreateWebhook { channel, name: format!("hook {}", step.b), token_hash });
        }
        let name = (step.c & 2 == 0).then(|| format!("hook {}", step.c));
        let token_hash = if step.c & 4 == 0 { token } else { Some(Bytes::new()) };
        Command::UpdateWebhook(UpdateWebhook { webhook: pick(&self.webhooks, step.a), name, token_hash })
    }

    /// What concerns the server itself: its backups, what came out of one, its certificate, what a fork has left.
    fn server(&self, step: Step, view: &dyn View) -> Command {
        let backup = || "20270115T080000Z-00000000000000000300".to_owned();
        match step.what % KINDS {
            43 if step.c & 3 == 0 => self.manager(step, view),
            43 if step.c & 3 == 1 => super::cards::command(step, pick(&self.users, step.a), view),
            43 if step.c & 3 == 2 => self.sidebar(step, view),
            43 => Self::backups(step, view),
            48 if step.a & 1 == 0 => {
                super::outgoing::command(step, (pick(&self.channels, step.a), pick(&self.programs, step.c)), view)
            }
            44 if step.c & 1 == 0 => {
                let target = if step.a > 8 { "disk" } else { "No name" }.to_owned();
                Command::NoteBackup(NoteBackup { what: i32::from(step.b % 9), target, text: backup() })
            }
            44 if step.c & 2 == 0 && step.b & 1 == 0 => {
                let now = holdfast::core::chat::habits::rules(view).unwrap();
                let rules = rows::ChatRules { everybody_by_managers: step.c & 8 == 0, ..now };
                Command::UpdateChatRules(UpdateChatRules { rules: Some(rules) })
            }
            44 if step.c & 2 == 0 => {
                let row = view.row::<rows::Welcome>(Key::Welcome).unwrap();
                let version = row.map_or(1, |row| row.version) + u64::from(step.c.is_multiple_of(8));
                let channels = (0..step.b % 3).map(|at| pick(&self.channels, step.a ^ at)).collect();
                let welcome =
                    rows::Welcome { version, contact: Self::body(step), channels, ..rows::Welcome::default() };
                Command::UpdateWelcome(UpdateWelcome { welcome: Some(welcome) })
            }
            44 if step.b % 8 == 1 => {
                let now = holdfast::core::chat::files::rules(view).unwrap();
                let rules = rows::FileRules { person_bytes_max: u64::from(step.c) * 100, ..now };
                Command::UpdateFileRules(UpdateFileRules { rules: Some(rules) })
            }
            44 if step.b % 8 == 3 => {
                let mut file = Self::files(step).pop();
                file.iter_mut().for_each(|file| (file.width, file.height) = (9, 9));
                let is_channel = step.b & 16 > 0;
                let of = pick(if is_channel { &self.channels } else { &self.users }, step.a);
                Command::SetPicture(SetPicture { of, is_channel, file })
            }
            44 if step.b & 1 == 0 => Command::NoteUpdate(NoteUpdate {
                what: i32::from(step.b % 9),
                member: 1,
                run: 1_800_000_000_000,
                text: Self::body(step),
                ..NoteUpdate::default()
            }),
            44 => Command::NoteCertificate(NoteCertificate { before: "{}".to_owned(), after: Self::body(step) }),
            45 | 46 => {
                let channel = pick(&self.channels, step.a);
                let messages = (0..step.c % 4).map(|at| Self::old_text(step, (channel, at), view)).collect();
                let (as_of_ms, overwrite) = (1_800_000_000_000, step.c & 4 == 0);
                Command::RestoreMessages(RestoreMessages { channel, as_of_ms, backup: backup(), overwrite, messages })
            }
            47 if step.c & 1 == 0 => Command::NoteRestore(NoteRestore {
                new_ca: false,
                backup: backup(),
                index: 300,
                at_ms: 1_800_000_000_000,
                by: None,
            }),
            // Of a tail that nobody has: nobody but the node itself may, whatever is in it.
            47 => Command::Salvage(Salvage {
                tail: Some(TailId { node: 2, epoch: 65_538, fork: step.a.into() }),
                ordinal: 1,
                ..Salvage::default()
            }),
            _ => Self::decision(step, view),
        }
    }

    /// Sections with some channels, perhaps one twice; or a channel that somebody wants to read again.
    fn sidebar(&self, step: Step, view: &dyn View) -> Command {
        let (channels, user) =
            ((0..step.b & 3).map(|at| pick(&self.channels, step.a ^ at)), self.actor(step, view).user);
        super::cards::sidebar(step, (user, &channels.collect::<Vec<_>>()), view)
    }

    /// A manager for a channel that may have one: mostly somebody who is in it.
    fn manager(&self, step: Step, view: &dyn View) -> Command {
        let channel = pick(&self.channels, step.a);
        let seats = Key::Member(ChannelId(channel), UserId(0))..=Key::Member(ChannelId(channel), UserId(u64::MAX));
        let seats = view.scan(seats, Direction::Up, 16).unwrap();
        let members = seats.iter().filter_map(|(key, _)| match key {
            Key::Member(_, user) => Some(user.0),
            _ => None,
        });
        Command::SetManager(SetManager { channel, user: pick(&members.collect::<Vec<_>>(), step.b) })
    }

    /// A message as a backup might have it: mostly one that is there, now and then one of another history.
    fn old_text(step: Step, (channel, at): (u64, u8), view: &dyn View) -> RestoredMessage {
        let id = ChannelId(channel);
        let head = view.row::<rows::ChannelHead>(Key::ChannelHead(id)).unwrap().unwrap_or_default();
        let seq = (u64::from(step.b) + u64::from(at)) % (head.last_seq + 2);
        let message = view.row::<rows::Message>(Key::Message(id, seq)).unwrap();
        let body = format!("{FROM_A_BACKUP}: {seq} of {}", step.c);
        RestoredMessage { content: None, seq, id: message.map_or(NOBODY, |row| row.id), body }
    }

    /// Settings of the backups, with and without the secret that a target has already.
    fn backups(step: Step, view: &dyn View) -> Command {
        let row = view.row::<rows::Backups>(Key::Backups).unwrap();
        let secret = (step.b & 1 == 0).then(|| Secret::text(SECRET));
        let place = match step.b % 3 {
            0 => BackupPlace::Directory(rows::DirectoryPlace { path: "/mnt/disk".to_owned() }),
            1 => BackupPlace::S3(rows::S3Place {
                endpoint: format!("https://s{}.example", step.a % 2),
                bucket: "chat".to_owned(),
                secret,
                ..rows::S3Place::default()
            }),
            _ => BackupPlace::Webdav(rows::WebdavPlace {
                url: "https://dav.example/b".to_owned(),
                user: format!("u{}", step.a % 2),
                password: secret,
                ..rows::WebdavPlace::default()
            }),
        };
        let target = |place: &BackupPlace| rows::BackupTarget {
            name: "disk".to_owned(),
            place: Some(place.clone()),
            ..rows::BackupTarget::default()
        };
        let settings = rows::Backups {
            // Now and then none, or one twice.
            targets: (0..if step.c > 16 { 1 } else { step.c % 3 }).map(|_| target(&place)).collect(),
            continuous: step.c & 8 == 0,
            signing_key: Some(Secret::text(SECRET)),
            ..core::backups::defaults()
        };
        let version = row.map_or(1, |row| row.version) + u64::from(step.c.is_multiple_of(8));
        Command::UpdateBackups(UpdateBackups { version, settings: Some(settings) })
    }

    /// A decision of a conflict, if there is one: only forks leave any.
    fn decision(step: Step, view: &dyn View) -> Command {
        let open = view.rows::<rows::Reference>(Key::OpenConflict(0)..=Key::OpenConflict(u64::MAX), Direction::Up, 16);
        let open: Vec<u64> = open.unwrap().into_iter().map(|(_, row)| row.id).collect();
        let conflict = pick(&open, step.a);
        let row = view.row::<rows::Conflict>(Key::Conflict(conflict)).unwrap();
        let shown = row.as_deref().map(|row| core::merge::view_of(view, row, None).unwrap());
        Command::ResolveConflict(ResolveConflict {
            conflict,
            version: row.map_or(1, |row| row.version) + u64::from(step.c.is_multiple_of(8)),
            record_version: shown.map_or(0, |shown| shown.record_version),
            decision: i32::from(step.b % 5),
            user: Some(UpdateUser { display_name: Some("Merged".to_owned()), ..UpdateUser::default() }),
            channel: Some(UpdateChannel { topic: Some("merged".to_owned()), ..UpdateChannel::default() }),
            settings: Some(UpdateSettings { session_days: Some(9), ..UpdateSettings::default() }),
        })
    }
}
