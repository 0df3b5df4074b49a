//! Tails that the active has in part: copies of a tail, a log that is submitted again, and records after a gap.

use holdfast::core::command::{CreateChannel, OpenThread};

use super::*;

/// The text of each message that is not deleted, by ID.
fn texts(side: &Side) -> BTreeMap<u64, String> {
    let all = written(side, &State::default()).into_iter().filter(|message| message.row.deleted_ms == 0);
    all.map(|message| (message.row.id, message.row.body)).collect()
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 24, max_shrink_iters: 0, ..ProptestConfig::default() })]

    #[test]
    fn a_shorter_and_a_longer_copy_of_a_tail_give_what_the_longer_gives(
        common in steps(50), here in steps(30), shared in steps(50), rest in steps(50), has_election in any::<bool>()
    ) {
        let mut old = Side::founded();
        old.live(&common);
        let (base, fork_view) = (old.log.len(), old.node.view.clone());
        let mut active = old.fork(2);
        active.live(&here);
        old.tail = true;
        old.live(&shared);
        let shorter = old.plan(&fork_view, base);
        if has_election {
            old = Side { name: b'e', ..old.fork(3) };
        }
        old.live(&rest);
        let longer = old.plan(&fork_view, base);
        active.node.now_ms = active.node.now_ms.max(old.node.now_ms) + 1;

        let [alone, after, before] = [vec![&longer], vec![&shorter, &longer], vec![&longer, &shorter]].map(|plans| {
            let mut merged = active.fork(2);
            plans.into_iter().for_each(|plan| propose(&mut merged, plan));
            State::of(&merged.node).check(&merged.node);
            // A message that one copy deleted and the other restored stays in its backup.
            let mut texts = texts(&merged);
            texts.retain(|_, text| !text.contains(FROM_A_BACKUP));
            (texts, State::of(&merged.node).joined)
        });
        prop_assert_eq!(&after, &alone);
        prop_assert_eq!(&before, &alone);
    }

    #[test]
    fn records_that_the_active_has_create_nothing_again(history in steps(120)) {
        let mut side = Side::founded();
        let (base, view) = (side.log.len(), side.node.view.clone());
        side.live(&history);
        let (before, plan) = (texts(&side), side.plan(&view, base));
        propose(&mut side, &plan);
        State::of(&side.node).check(&side.node);
        prop_assert_eq!(texts(&side), before);
    }
}

#[test]
fn after_a_gap_no_change_hits_another_message() {
    let mut old = Side::founded();
    let (mut active, channel) = (old.fork(2), *State::of(&old.node).channels.first_key_value().unwrap().0);
    let (base, view, actor) = (old.log.len(), old.node.view.clone(), Some(old.node.crowd.founder()));
    let send = |number: u8, body: &str| {
        Command::SendMessage(SendMessage {
            channel,
            client_id: vec![number; 16].into(),
            body: body.into(),
            ..SendMessage::default()
        })
    };
    for command in
        [send(1, "in the gap"), send(2, "kept"), Command::DeleteMessage(DeleteMessage { channel, seq: 1, version: 1 })]
    {
        old.order(&Envelope { actor: actor.clone(), command: Some(command) }).outcome.unwrap();
    }
    let mut order = |command| old.order(&Envelope { actor: actor.clone(), command: Some(command) }).outcome.unwrap();
    let Reply::Thread { id, .. } = order(Command::OpenThread(OpenThread { channel, seq: 2 })) else {
        panic!("no thread")
    };
    for (channel, number, body, quote) in [(channel, 3, "a quote", 2), (id.0, 4, "a reply", 0)] {
        let Command::SendMessage(plain) = send(number, body) else { unreachable!() };
        let extras = (quote > 0).then(|| rows::Extras { quote, ..rows::Extras::default() });
        order(Command::SendMessage(SendMessage { channel, extras, ..plain }));
    }
    let plan = merge::plan(&view, old.log[base].index, &old.log[base + 1..]).unwrap();
    assert_eq!(Vec::from_iter(plan.dropped.iter().map(|dropped| dropped.why)), [merge::AMBIGUOUS; 2]);
    propose(&mut active, &plan);
    assert_eq!(Vec::from_iter(texts(&active).into_values()), ["kept", "a quote", "a reply"]);
}

#[test]
fn after_gaps_a_message_returns_or_is_reported() {
    let mut old = Side::founded();
    let (mut active, base, view) = (old.fork(2), old.log.len(), old.node.view.clone());
    let channels = ["lost", "between the gaps", "lost too"].map(|name| {
        let kind = rows::ChannelKind::Public.into();
        old.by_founder(Command::CreateChannel(CreateChannel { kind, name: name.into(), ..Default::default() }))
    });
    old.say(channels[0], "without its channel");
    old.say(channels[1], "kept");
    let readable = [1, 3, 4].map(|offset| old.log[base + offset].clone());
    let plan = merge::plan(&view, old.log[base].index, &readable).unwrap();
    assert_eq!(plan.dropped, [merge::Dropped { index: readable[1].index, why: merge::AMBIGUOUS }]);
    propose(&mut active, &plan);
    assert_eq!(Vec::from_iter(texts(&active).into_values()), ["kept"]);
}
