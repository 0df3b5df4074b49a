//! The cache of recent sends is derived from the state: what it evicts changes no result.

use holdfast::core::chat::Reply;
use holdfast::core::command::{Actor, Command, CreateChannel, Envelope, SendMessage};
use holdfast::core::machine::Machine;
use holdfast::limits::{SENT_RING, SENT_RINGS_CACHED};

use super::crowd::new_user;
use super::node::Node;

/// Applies a command, and checks that a machine with an empty cache does the same.
fn apply(node: &mut Node, actor: &Actor, command: Command) -> Reply {
    let entry = node.command(&Envelope { actor: Some(actor.clone()), command: Some(command) });
    let uncached = Machine::default().apply(&entry, &node.view).unwrap();
    let applied = node.apply(&entry);
    assert_eq!(format!("{:?}", applied.writes), format!("{:?}", uncached.writes));
    applied.outcome.unwrap()
}

/// A new member with a channel of its own.
fn sender(node: &mut Node, number: usize) -> (Actor, u64) {
    let (founder, name) = (node.crowd.founder(), format!("sender{number}"));
    let Reply::User(user) = apply(node, &founder, Command::CreateUser(new_user(name.clone(), 2))) else { panic!() };
    let (actor, new) = (Actor::user_only(user.id), CreateChannel { kind: 1, name, ..CreateChannel::default() });
    let Reply::Entry { entry, .. } = apply(node, &actor, Command::CreateChannel(new)) else { panic!() };
    (actor, entry.channel.id.0)
}

/// Sends a message, and returns whether it was recognised as a resend.
fn is_resend(node: &mut Node, (actor, channel): &(Actor, u64), id: u128) -> bool {
    let (client_id, body) = (id.to_be_bytes().to_vec().into(), "hello".to_owned());
    let message = SendMessage { channel: *channel, client_id, body, ..SendMessage::default() };
    let Reply::Sent(sent) = apply(node, actor, Command::SendMessage(message)) else { panic!() };
    sent.duplicate
}

#[test]
fn a_sender_whose_rows_were_evicted_resends_and_goes_round_its_ring() {
    let mut node = Node::default();
    let set_up = node.command(&node.founding().next().unwrap());
    node.apply(&set_up).outcome.unwrap();
    let (first, ring) = (sender(&mut node, 0), u128::from(SENT_RING));
    assert!((1..=ring).all(|id| !is_resend(&mut node, &first, id)));
    for number in 1..=SENT_RINGS_CACHED {
        let other = sender(&mut node, number);
        assert!(!is_resend(&mut node, &other, 1));
    }
    let resends = [1, ring, ring + 1, ring + 1, 2, 1].map(|id| is_resend(&mut node, &first, id));
    assert_eq!(resends, [true, true, false, true, true, false]);
}
