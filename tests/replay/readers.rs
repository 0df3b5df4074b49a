//! Whatever changes the members of a private channel leaves a line that says exactly that.

use std::collections::{BTreeMap, BTreeSet};

use holdfast::core::chat::history::is_importing;
use holdfast::core::chat::readers::row::ReaderKind;
use holdfast::core::command::RULES;
use holdfast::core::ids::{ChannelId, UserId};
use holdfast::core::keys::Key;
use holdfast::core::rows::{Channel, ChannelKind, Member, Value};
use holdfast::core::view::{View as _, ViewExt as _};

use super::Random;
use super::node::Node;

/// For each private channel: its members, and those whom its lines have added and not removed.
fn readers(node: &Node) -> BTreeMap<ChannelId, BTreeMap<u64, (i32, i32)>> {
    let mut found = BTreeMap::<_, BTreeMap<_, (i32, i32)>>::new();
    for (key, value) in node.view.iter() {
        match (key, value) {
            (Key::Channel(id), Value::Channel(row))
                if row.kind() == ChannelKind::Private
                    && !row.is_group()
                    && node.view.get(&Key::Case(*id)).unwrap().is_none()
                    && !is_importing(&node.view, *id).unwrap() =>
            {
                found.insert(*id, BTreeMap::new());
            }
            (Key::Member(id, user), _) => drop(found.get_mut(id).map(|users| users.insert(user.0, (1, 0)))),
            (Key::ReaderChange(id, _), Value::ReaderChange(line)) => {
                for (readers, step) in [(&line.added, 1), (&line.removed, -1)] {
                    for reader in readers.listed.iter().filter(|reader| reader.kind() == ReaderKind::User) {
                        found.get_mut(id).into_iter().for_each(|users| users.entry(reader.id).or_default().1 += step);
                    }
                }
            }
            _ => {}
        }
    }
    found
}

#[test]
fn every_change_of_a_private_channels_members_has_its_line() {
    let mut causes = BTreeSet::new();
    for seed in 0..6 {
        let (mut node, mut random) = (Node::default(), Random(seed));
        node.begin_epoch_with(RULES);
        let mut founding = node.founding();
        for _ in 0..1_500 {
            let founder = founding.next().map(|envelope| vec![node.by_founder(envelope)]);
            for envelope in founder.unwrap_or_else(|| node.step(random.step())).into_iter().take(8) {
                let (before, entry) = (readers(&node), node.command(&envelope));
                let name = envelope.command.as_ref().map_or("", |command| command.facts().name);
                let applied = node.apply(&entry);
                // Lines expire with the messages.
                if applied
                    .writes
                    .iter()
                    .any(|write| matches!(write.key, Key::ReaderChange(..)) && write.after.is_none())
                {
                    continue;
                }
                for (id, after) in readers(&node) {
                    let Some(before) = before.get(&id) else { continue };
                    // Who joins in the millisecond of its creation is one of the first members.
                    let created_ms = node.view.row::<Channel>(Key::Channel(id)).unwrap().unwrap().created_ms;
                    let member = |user: &u64| node.view.row::<Member>(Key::Member(id, UserId(*user))).unwrap();
                    let is_later = |user: &&u64| member(user).is_none_or(|row| row.joined_ms != created_ms);
                    for user in before.keys().chain(after.keys()).filter(is_later) {
                        let [old, new] = [before, &after].map(|users| users.get(user).copied().unwrap_or_default());
                        assert_eq!(new.0 - old.0, new.1 - old.1, "seed {seed}: user {user} in {id} after {envelope:?}");
                        causes.extend((new.0 != old.0).then_some(name));
                    }
                }
            }
        }
    }
    assert!(causes.len() >= 4, "members changed only by {causes:?}");
}
