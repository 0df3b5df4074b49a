//! Whole scheduled messages, and replies that are also sent to the channel.

use std::collections::BTreeMap;

use bytes::Bytes;
use holdfast::core::command::{
    Actor, Command, ConfirmMessage, Envelope, ScheduleMessage, SendMessage, SendPlan, UpdatePlan,
};
use holdfast::core::ids::{ChannelId, UserId};
use holdfast::core::keys::Key;
use holdfast::core::rows::{self, Calls, Extras, File, PlanContent, Value};
use holdfast::core::view::{Direction, View, ViewExt as _};

use crate::replay::crowd::Step;
use crate::replay::node::Node;

fn content(also_to_channel: bool) -> PlanContent {
    let file = File { hash: Bytes::from(vec![7; 32]), name: "报告.pdf".into(), bytes: 300, ..File::default() };
    let extras = Some(Extras { receipt: true, ..Extras::default() });
    PlanContent { files: vec![file], extras, also_to_channel, edits: 0 }
}

fn reply(channel: u64, client_id: Vec<u8>) -> Command {
    let PlanContent { files, extras, .. } = content(true);
    Command::SendAndCopy(SendMessage { channel, client_id: client_id.into(), body: "好的".into(), files, extras })
}

/// One of each.
pub(crate) fn samples(plan: u64, channel: u64) -> Vec<Command> {
    let (at_ms, body, content) = (1_800_000_000_000, "明天见".to_owned(), Some(content(true)));
    let calls = Some(Calls { everybody: 1, ..Calls::default() });
    vec![
        Command::ScheduleMessage(ScheduleMessage { channel, at_ms, body: body.clone(), content: content.clone() }),
        Command::UpdatePlan(UpdatePlan { plan, at_ms: Some(at_ms), version: 2, body, content }),
        Command::SendPlan(SendPlan { plan, channel, due_ms: Some(at_ms), calls }),
        reply(channel, vec![9; 16]),
    ]
}

/// One of the members of a channel, or of a thread's channel.
pub(super) fn member(view: &dyn View, stream: u64, which: u8) -> Option<Actor> {
    let id = ChannelId(holdfast::core::access::stream(view, ChannelId(stream)).ok()?.channel.id);
    let all = view.scan(Key::Member(id, UserId(0))..=Key::Member(id, UserId(u64::MAX)), Direction::Up, 256).unwrap();
    let (Key::Member(_, user), _) = all.get(usize::from(which).checked_rem(all.len())?)? else { return None };
    Some(Actor::user_only(*user))
}

/// One of them, about a plan or a thread that exists if there is one. `unique` is for a client ID.
pub(crate) fn command(step: Step, (actor, channel): (Actor, u64), unique: u64, view: &dyn View) -> Envelope {
    let plans = Key::Planned(UserId(0), 0)..=Key::Planned(UserId(u64::MAX), u64::MAX);
    let plans = view.rows::<rows::Planned>(plans, Direction::Up, 1).unwrap();
    let threads = view.scan(Key::Thread(ChannelId(0))..=Key::Thread(ChannelId(u64::MAX)), Direction::Up, 1).unwrap();
    let thread = threads.first().and_then(|(key, _)| if let Key::Thread(id) = key { Some(id.0) } else { None });
    let (at_ms, body) = (1_800_000_000_000 + u64::from(step.c) * 86_400_000, format!("later {}", step.a));
    // Mostly somebody who may write there.
    let insider = member(view, thread.unwrap_or(channel), step.a).filter(|_| step.b & 192 != 0);
    let actor = insider.unwrap_or(actor);
    let copies = Key::CopyOf(ChannelId(0), 0)..=Key::CopyOf(ChannelId(u64::MAX), u64::MAX);
    if let Some((Key::CopyOf(id, seq), _)) = view.scan(copies, Direction::Down, 1).unwrap().first()
        && step.b & 16 == 0
    {
        let command = Some(Command::ConfirmMessage(ConfirmMessage { channel: id.0, seq: *seq }));
        return Envelope { actor: Some(member(view, id.0, step.a).unwrap_or(actor)), command };
    }
    let (actor, command) = match (step.c % 4, plans.first(), thread) {
        (0, Some((Key::Planned(user, plan), _)), _) => {
            let content = (step.c & 4 == 0).then(|| content(false));
            let update = UpdatePlan { plan: *plan, at_ms: Some(at_ms), version: 1, body, content };
            (Actor::user_only(*user), Command::UpdatePlan(update))
        }
        (1, Some((Key::Planned(user, plan), row)), _) => {
            let send = SendPlan { plan: *plan, channel: row.channel, due_ms: None, calls: None };
            (Actor::user_only(*user), Command::SendPlan(send))
        }
        (2, _, Some(thread)) => (actor, reply(thread, [[9; 8], unique.to_be_bytes()].concat())),
        _ => {
            let thread = thread.filter(|_| step.c & 8 == 0);
            let (channel, content) = (thread.unwrap_or(channel), Some(content(thread.is_some())));
            (actor, Command::ScheduleMessage(ScheduleMessage { channel, at_ms, body, content }))
        }
    };
    Envelope { actor: Some(actor), command: Some(command) }
}

/// The command of an envelope; for a scheduled message, the ordinary send that it amounts to.
pub(crate) fn as_message(envelope: &Envelope, view: &dyn View) -> Command {
    let command = envelope.command.clone().unwrap();
    let (Command::SendPlan(send), Some(actor)) = (&command, &envelope.actor) else { return command };
    let user = UserId(actor.user);
    let body = view.row::<rows::Planned>(Key::Planned(user, send.plan)).unwrap().unwrap_or_default().body.clone();
    let held = view.row::<PlanContent>(Key::PlanContent(user, send.plan)).unwrap().unwrap_or_default();
    let message = SendMessage { channel: send.channel, body, extras: held.extras.clone(), ..SendMessage::default() };
    if held.also_to_channel { Command::SendAndCopy(message) } else { Command::SendMessage(message) }
}

/// Every file of a message or a scheduled message is referred to, and is charged to its sender once.
pub(crate) fn agree(node: &Node) {
    let (mut uses, mut charged) = (BTreeMap::<Bytes, u64>::new(), BTreeMap::<u64, u64>::new());
    for (key, value) in node.view.iter() {
        let (files, payer) = match (*key, value) {
            (Key::PlanContent(user, plan), Value::PlanContent(row)) => {
                assert!(node.view.get(&Key::Planned(user, plan)).unwrap().is_some(), "content without its plan");
                (&row.files, Some(user.0))
            }
            (Key::Files(id, seq), Value::Files(row)) => {
                let sender = node.view.row::<rows::Message>(Key::Message(id, seq)).unwrap().unwrap().sender;
                (&row.files, node.view.get(&Key::CopyOf(id, seq)).unwrap().is_none().then_some(sender))
            }
            _ => continue,
        };
        for file in files {
            *uses.entry(file.hash.clone()).or_default() += 1;
            payer.into_iter().for_each(|user| *charged.entry(user).or_default() += file.bytes);
        }
    }
    for (hash, count) in uses {
        let blob = node.view.row::<rows::Blob>(holdfast::core::chat::files::content_key(&hash)).unwrap();
        assert!(blob.is_some_and(|blob| blob.uses >= count), "a file in use could be purged");
    }
    for (user, bytes) in charged {
        assert_eq!(holdfast::core::chat::files::usage(&node.view, user).unwrap().bytes, bytes, "the quota of {user}");
    }
}
