//! Both sides have written, so each `seq` of the tail is another message's on the active.

use holdfast::core::command::target::Target;
use holdfast::core::command::{CreateChannel, FilePlace, RULES, RaiseRules, RemoveFiles, SetBotToken};
use holdfast::limits::SENT_RING;

use super::*;
use crate::replay::{buttons, payloads, polls};

/// The side that gets a tail, the one that is merged, and an empty channel of both with a bot in it.
fn split() -> (Side, Side, u64, u64) {
    let mut old = Side::founded();
    let raise =
        Envelope { actor: Some(Actor::system()), command: Some(Command::RaiseRules(RaiseRules { rules: RULES })) };
    old.order(&raise).outcome.unwrap();
    let bot = *State::of(&old.node).users.iter().find(|(_, user)| user.username == "bob").unwrap().0;
    let (kind, members) = (rows::ChannelKind::Public.into(), vec![bot]);
    let channel = old.by_founder(Command::CreateChannel(CreateChannel {
        kind,
        name: "shifted".into(),
        members,
        ..Default::default()
    }));
    old.by_founder(Command::SetBotToken(SetBotToken {
        user: bot,
        token_hash: vec![9; 16].into(),
        channels: Vec::new(),
    }));
    let mut active = old.fork(2);
    active.order(&raise).outcome.unwrap();
    (active, old, channel, bot)
}

/// Whether the debug output of a command shows a message's number.
fn has_seq(command: &Command) -> bool {
    [" seq: ", " quote: "].iter().any(|field| format!("{command:?}").contains(field))
}

#[test]
fn every_sample_with_a_seq_says_what_it_names() {
    for mut sample in payloads::samples().into_iter().filter(has_seq) {
        let is_send = matches!(sample, Command::SendMessage(_) | Command::SendAndCopy(_) | Command::SendTranscript(_));
        let name = payloads::name(&sample);
        assert!(is_send || !matches!(sample.target(), Target::None | Target::Conversation(_)), "{name}");
    }
}

/// Sends a message that the command can act on, and returns who may give the command.
fn prepare(side: &mut Side, command: &Command, (channel, bot): (u64, u64)) -> Actor {
    let (founder, bot) = (side.node.crowd.founder(), Actor { user: bot, ..Actor::default() });
    let client_id = bytes::Bytes::from(vec![side.name; 16]);
    let extras = Some(rows::Extras { receipt: true, ..rows::Extras::default() });
    let plain = SendMessage { channel, client_id: client_id.clone(), body: "hi".into(), extras, ..Default::default() };
    let (sender, message, actor) = match command {
        Command::CastVote(_) | Command::ClosePoll(_) => (&founder, polls::create(channel, client_id), &founder),
        Command::PressButton(_) => (&bot, buttons::offer(channel, client_id), &founder),
        Command::UpdateActions(_) => (&bot, buttons::offer(channel, client_id), &bot),
        Command::EditMessage(_) | Command::DeleteMessage(_) => (&founder, Command::SendMessage(plain), &founder),
        _ => (&bot, Command::SendMessage(plain), &founder),
    };
    side.order(&Envelope { actor: Some(sender.clone()), command: Some(message) }).outcome.unwrap();
    actor.clone()
}

/// Gives the sample's other fields values that its rule accepts.
fn make_valid(side: &Side, sample: &mut Command) {
    match sample {
        Command::EditMessage(EditMessage { version, .. }) | Command::DeleteMessage(DeleteMessage { version, .. }) => {
            *version = 1;
        }
        Command::React(c) => c.back = false,
        Command::PinMessage(c) => c.back = false,
        Command::SaveMessage(c) => c.back = false,
        Command::CastVote(c) => c.note.clear(),
        Command::Plan(c) => (c.at_ms, c.body) = (side.node.now_ms + 3_600_000, String::new()),
        Command::UpdateActions(c) => c.completion = None,
        Command::PressButton(c) => *sample = buttons::press(&side.node.view, (c.channel, c.seq), c.id),
        _ => {}
    }
}

/// Every row that names the first message of the channel, by its place or its ID.
fn rows_of_first(side: &Side, channel: u64) -> Vec<String> {
    let names = [
        format!("{:?}, 1)", ChannelId(channel)),
        format!("channel: {channel}, seq: 1,"),
        format!("channel: {channel}, seq: 1 "),
        buttons::message(&side.node.view, (channel, 1)).id.to_string(),
    ];
    let rows = side.node.view.iter().map(|row| format!("{row:?}"));
    rows.filter(|row| names.iter().any(|name| row.contains(name))).collect()
}

#[test]
fn no_sample_hits_the_message_that_has_its_number_on_the_active() {
    let mut problems = Vec::new();
    for mut sample in payloads::samples() {
        let name = payloads::name(&sample);
        let (Target::PutOn(id, seq) | Target::Message(id, seq)) = sample.target() else { continue };
        let (mut active, mut old, channel, bot) = split();
        (*id, *seq) = (channel, 1);
        let (base, view) = (old.log.len(), old.node.view.clone());
        prepare(&mut active, &sample, (channel, bot));
        let actor = prepare(&mut old, &sample, (channel, bot));
        make_valid(&old, &mut sample);
        let applied = old.order(&Envelope { actor: Some(actor), command: Some(sample) });
        let before = rows_of_first(&active, channel);
        propose(&mut active, &old.plan(&view, base));
        if applied.outcome.is_err() || rows_of_first(&active, channel) != before {
            problems.push((name, applied.outcome.err()));
        }
    }
    assert!(problems.is_empty(), "refused in the tail, or applied to the wrong message: {problems:?}");
}

#[test]
fn the_removal_of_a_file_spares_the_message_that_has_its_number_on_the_active() {
    let (mut active, mut old, channel, _) = split();
    let (base, view) = (old.log.len(), old.node.view.clone());
    let file = rows::File { hash: vec![7; 32].into(), name: "plan.pdf".into(), bytes: 9, ..rows::File::default() };
    for side in [&mut active, &mut old] {
        let (client_id, files) = (vec![side.name; 16].into(), vec![file.clone()]);
        side.by_founder(Command::SendMessage(SendMessage {
            channel,
            client_id,
            body: "hi".into(),
            files,
            ..Default::default()
        }));
    }
    old.by_founder(Command::RemoveFiles(RemoveFiles {
        places: vec![FilePlace { of: channel, seq: 1, hash: file.hash }],
    }));
    let before = rows_of_first(&active, channel);
    propose(&mut active, &old.plan(&view, base));
    assert_eq!((rows_of_first(&active, channel), State::of(&active.node).heads[&channel].last_seq), (before, 2));
    assert_eq!(active.node.view.iter().filter(|(key, _)| matches!(key, Key::Files(..))).count(), 1);
}

#[test]
fn a_long_tail_does_not_make_the_active_forget_a_newer_send() {
    let (mut active, mut old, channel, _) = split();
    let (base, view) = (old.log.len(), old.node.view.clone());
    let count = usize::from(SENT_RING) * 2;
    (0..count).for_each(|number| old.say(channel, &format!("late {number}")));
    active.node.now_ms = old.node.now_ms + 1_000;
    active.say(channel, "no answer");
    propose(&mut active, &old.plan(&view, base));
    active.say(channel, "no answer");
    (count - 3..count).for_each(|number| active.say(channel, &format!("late {number}")));
    assert_eq!(State::of(&active.node).heads[&channel].last_seq, count as u64 + 1);
}
