//! Buttons: their samples, their random commands, and what must hold of a bot's queue.

use std::collections::BTreeSet;

use bytes::Bytes;
use holdfast::core::chat::buttons::{self, MessageActions};
use holdfast::core::command::{
    Actor, Command, Completion, Envelope, PressButton, PutMember, SendMessage, SetBotReach, UpdateActions,
};
use holdfast::core::ids::{ChannelId, UserId};
use holdfast::core::keys::Key;
use holdfast::core::rows::{self, PressInput, PressState, Value};
use holdfast::core::view::{Direction, View, ViewExt as _};
use holdfast::projection::memory_view::MemoryView;

use super::crowd::Step;
use super::scheduled::member;

pub(crate) fn samples(id: u64) -> Vec<Command> {
    let input =
        PressInput { button: "ok".into(), values: [("days".into(), "2".into())].into(), revision: 3, concurrent: true };
    vec![
        Command::PressButton(PressButton { channel: id, seq: 300, id, input }),
        complete((id, 300), id, Some("批准")),
        Command::SetBotReach(SetBotReach { user: id, anyone: true }),
    ]
}

pub(crate) fn offer(channel: u64, client_id: Bytes) -> Command {
    let data = r#"{"holdfast.actions":{"buttons":[{"id":"ok","label":"OK"}]}}"#.to_owned();
    let extras = Some(rows::Extras { data, ..rows::Extras::default() });
    Command::SendMessage(SendMessage { channel, client_id, body: "approve?".into(), extras, files: Vec::new() })
}

pub(crate) fn message(view: &dyn View, (channel, seq): (u64, u64)) -> rows::Message {
    (*view.row::<rows::Message>(Key::Message(ChannelId(channel), seq)).unwrap().unwrap()).clone()
}

pub(crate) fn press(view: &dyn View, (channel, seq): (u64, u64), id: u64) -> Command {
    let revision = buttons::revision(view, (ChannelId(channel), seq), &message(view, (channel, seq))).unwrap();
    let input = PressInput { button: "ok".into(), revision, ..PressInput::default() };
    Command::PressButton(PressButton { channel, seq, id, input })
}

/// With a text, it also removes the buttons.
pub(crate) fn complete((channel, seq): (u64, u64), press: u64, body: Option<&str>) -> Command {
    let completion = Some(Completion { press, state: PressState::Done.into(), notice: "好".into() });
    let data = body.map(|_| r#"{"holdfast.actions":{"buttons":[]}}"#.to_owned());
    Command::UpdateActions(Box::new(UpdateActions {
        channel,
        seq,
        body: body.map(Into::into),
        calls: None,
        data,
        completion,
    }))
}

/// A bot's pending presses in order, with their IDs.
pub(crate) fn queue(view: &dyn View, bot: u64) -> Vec<(u64, rows::Press)> {
    let range = Key::QueuedPress(UserId(bot), 0)..=Key::QueuedPress(UserId(bot), u64::MAX);
    let read = |row: &rows::QueuedPress| view.row::<rows::Press>(Key::Press(row.message, row.press)).unwrap().unwrap();
    let queued = view.rows::<rows::QueuedPress>(range, Direction::Up, usize::MAX).unwrap();
    queued.iter().map(|(_, row)| (row.press, (*read(row)).clone())).collect()
}

pub(crate) fn commands(
    step: Step,
    (actor, channel, bot): (Actor, u64, u64),
    client_id: Bytes,
    view: &dyn View,
) -> Vec<Envelope> {
    let extras = view.rows::<rows::Extras>(
        Key::Extras(ChannelId(0), 0)..=Key::Extras(ChannelId(u64::MAX), 0),
        Direction::Up,
        500,
    );
    let open = extras.unwrap().into_iter().find_map(|(key, row)| match key {
        Key::Extras(id, seq) => MessageActions::from_data(&row.data)?.button("ok").map(|_| (id.0, seq)),
        _ => None,
    });
    let by_bot = Actor::user_only(UserId(bot));
    let commands = match (open, queue(view, bot).first()) {
        _ if step.c.is_multiple_of(8) => {
            vec![(actor, Command::SetBotReach(SetBotReach { user: bot, anyone: step.a & 1 == 0 }))]
        }
        (_, Some((id, row))) if step.c & 1 == 1 => {
            vec![(by_bot, complete((row.channel, row.seq), *id, (step.a & 3 == 0).then_some("approved")))]
        }
        (Some(place), _) => {
            let user = member(view, place.0, step.a).filter(|_| step.a & 7 != 0).unwrap_or(actor);
            vec![(user.clone(), press(view, place, buttons::press_id(UserId(user.user), &client_id)))]
        }
        (None, _) => vec![
            (actor, Command::PutMember(PutMember { channel, user: bot, role: None })),
            (by_bot, offer(channel, client_id)),
        ],
    };
    commands.into_iter().map(|(actor, command)| Envelope { actor: Some(actor), command: Some(command) }).collect()
}

/// Exactly the presses without a result are queued, and a deleted message leaves no row.
pub(crate) fn check(view: &MemoryView) {
    let mut expected = BTreeSet::new();
    for (key, value) in view.iter() {
        let (Key::Press(of, id), Value::Press(press)) = (*key, value) else { continue };
        let message = message(view, (press.channel, press.seq));
        assert_eq!((message.id, message.deleted_ms), (of, 0));
        expected.insert(Key::LastPress(of, UserId(press.user)));
        if view.get(&Key::PressResult(of, id)).unwrap().is_none() {
            expected.extend([Key::PendingPress(of, id), Key::QueuedPress(UserId(message.sender), press.order)]);
        }
    }
    let stored = view.iter().map(|(key, _)| *key);
    let stored = stored.filter(|key| matches!(key, Key::LastPress(..) | Key::PendingPress(..) | Key::QueuedPress(..)));
    assert_eq!(stored.collect::<BTreeSet<_>>(), expected);
}
