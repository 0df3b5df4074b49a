//! Random commands of assistants, help desks and automatic replies, and what they may write.

use std::collections::BTreeMap;

use bytes::Bytes;
use holdfast::projection::memory_view::MemoryView;

use holdfast::core::assistants::commands::{self as c, Action};
use holdfast::core::assistants::questions::{self, Lane};
use holdfast::core::assistants::row::{
    AiSettings, Assistant, Automatic, CaseState, Desk, KeywordReplies, KeywordRule, NamedChannel, Question, Source,
};
use holdfast::core::assistants::{accounts, cases, settings};
use holdfast::core::chat::sponsors;
use holdfast::core::command::{Actor, Command, Envelope, SendMessage, SetStatus};
use holdfast::core::ids::{ChannelId, UserId};
use holdfast::core::keys::Key;
use holdfast::core::rows::{Role, Value};
use holdfast::core::view::{View, ViewExt as _, Write};

use super::crowd::Step;

fn by(actor: &Actor, command: impl Into<Command>) -> Envelope {
    Envelope { actor: Some(actor.clone()), command: Some(command.into()) }
}

fn answer(step: Step, question: &Question, view: &dyn View) -> Action {
    if step.a < 32 {
        return Action::Dismiss(c::Dismiss { questions: vec![question.id] });
    }
    let asked = question.message(view).unwrap().filter(|_| step.a & 3 == 0);
    let sources = Vec::from_iter(asked.map(|row| Source::of(ChannelId(question.stream), question.seq, &row)));
    Action::Answer(c::Answer {
        stream: question.reply_stream,
        body: "an answer".into(),
        automatic: Automatic { kind: i32::from(step.b & 2), question: question.id, sources, ..Automatic::default() },
        usage: Some(c::AiUse { user: question.asker, channel: question.channel, ..c::AiUse::default() }),
        rule: 0,
        pause_seconds: u32::from(step.a & 4),
        hand_over: step.b & 8 == 0,
        offer: if step.b & 24 == 24 { "a person?".into() } else { String::new() },
    })
}

/// Answers to the open questions, a change of settings, and a visit to a desk.
pub(super) fn commands(
    step: Step,
    admin: Actor,
    (user, channel): (u64, u64),
    client_id: Bytes,
    view: &dyn View,
) -> Vec<Envelope> {
    let open = [Lane::Rules, Lane::Model].map(|lane| questions::open(view, lane, 2).unwrap()).concat();
    let mut all: Vec<_> = open.iter().map(|question| by(&Actor::system(), answer(step, question, view))).collect();
    let (visitor, knowledge) = (Actor::user_only(UserId(user)), vec![NamedChannel { channel, sponsor: 0 }]);
    let old =
        accounts::all(view).unwrap().into_iter().map(|(row, _)| row).find(|row| row.desk.is_some()).unwrap_or_default();
    let save = |assistant| {
        Action::Save(c::SaveAssistant {
            assistant,
            username: format!("ai{}", step.a),
            display_name: "AI".into(),
            disabled: step.b < 16,
        })
    };
    let desk = Some(Desk { staff_channel: channel, greeting: "hello".into(), ..Desk::default() });
    all.push(by(&admin, save(Assistant { desk, guests: true, ..(*old).clone() })));
    let version =
        view.row::<KeywordReplies>(Key::KeywordReplies(ChannelId(channel))).unwrap().map_or(1, |row| row.version);
    match step.c / 8 % 5 {
        0 => all.push(by(&admin, save(Assistant { knowledge, ..Assistant::default() }))),
        1 => all.push(by(
            &admin,
            Action::UpdateSettings(AiSettings { embedded: knowledge, ..(*settings::get(view).unwrap()).clone() }),
        )),
        2 => all.push(by(&admin, Action::AllowAi(c::AllowAi { channel, allowed: step.b & 1 == 0 }))),
        3 => all.push(by(
            &admin,
            Action::SetKeywords(c::SetKeywords { channel, version, rules: vec![KeywordRule::default()] }),
        )),
        _ => all.extend([
            by(&visitor, Command::SetStatus(SetStatus { text: "away".into(), ..SetStatus::default() })),
            by(&visitor, Action::SetAway("back soon".into())),
        ]),
    }
    if old.id > 0 {
        let channel = cases::channel_id(old.id, UserId(user)).0;
        let act = |action: u8| Action::UpdateCase(c::UpdateCase { channel, action: i32::from(action % 4) });
        let question = Command::SendMessage(SendMessage {
            channel,
            client_id,
            body: "a question".into(),
            ..SendMessage::default()
        });
        all.extend([
            by(&visitor, Action::OpenCase(old.id)),
            by(&visitor, question),
            by(&visitor, act(step.a)),
            by(&admin, act(step.actor)),
        ]);
        if step.b & 4 == 0 {
            all.push(by(&admin, Action::AssignCase(c::AssignCase { channel, assignee: admin.user })));
            all.push(by(&admin, Action::ReadCases(c::ReadCases { desk: old.id, visitor: user, message: 0 })));
        }
    }
    all
}

/// Only admins change settings, every message is marked as automatic, and only cases get members.
pub(super) fn check_writes(actor: &Actor, writes: &[Write], before: &dyn View) {
    let written = |key: Key| writes.iter().find(|write| write.key == key).and_then(|write| write.after.as_ref());
    let is_admin = sponsors::is_admin(before, actor.user).unwrap() && !actor.is_system();
    for write in writes {
        let is_allowed = match (write.key, &write.after) {
            (Key::AiSettings | Key::Assistant(_), _) => is_admin,
            (_, Some(Value::User(user))) => is_admin && user.role() == Role::Bot && user.password_hash.is_empty(),
            (Key::Message(id, seq), _) => {
                write.before.is_none()
                    && matches!(written(Key::Extras(id, seq)), Some(Value::Extras(row)) if row.automatic.is_some())
            }
            (Key::Channel(id) | Key::Member(id, _), _) => {
                written(Key::Case(id)).is_some() || cases::get(before, id).unwrap().is_some()
            }
            (Key::Question(..), after) => after.is_none(),
            (Key::AwayReply(user), _) => user.0 == actor.user,
            _ => true,
        };
        assert!(is_allowed, "{actor:?} wrote {:?}", write.key);
    }
}

/// The index rows of cases, and the marks.
pub(super) fn expect(view: &MemoryView, expected: &mut BTreeMap<Key, u64>) {
    for (key, value) in view.iter() {
        expected.extend(match (*key, value) {
            (Key::Case(id), Value::Case(case)) if matches!(case.state(), CaseState::Waiting | CaseState::Assigned) => {
                Some((Key::QueuedCase(case.desk, id), id.0))
            }
            (Key::ClosedToAi(id), _) => Some((*key, id.0)),
            (Key::NewestQuestion, Value::Reference(row)) => Some((*key, row.id)),
            _ => None,
        });
    }
}
