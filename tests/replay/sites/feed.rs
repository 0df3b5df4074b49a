//! The change feed under random commands, local and from another site.

use std::collections::BTreeSet;

use holdfast::core::chat::readers::row::{Reader, ReaderKind};
use holdfast::core::command::{Actor, Command};
use holdfast::core::event::{Audience, Event};
use holdfast::core::feed::read::{self, Gap};
use holdfast::core::feed::row::{Action, Cursor};
use holdfast::core::feed::{self, samples};
use holdfast::core::keys::Key;
use holdfast::core::machine::Applied;
use holdfast::core::rows::Value;

use super::traps::three;
use super::world::{EVERYTHING, by, message};

fn is_shared(event: &&Event) -> bool {
    let is_of_many = matches!(event.audience(), Audience::Channel(_) | Audience::Everyone);
    is_of_many
        && !matches!(event, Event::ModerationChanged { .. } | Event::CaseUpdated { .. } | Event::PressUpdated { .. })
        || matches!(event, Event::ChannelCreated { .. })
}

/// Without the last events, which only make pages fetch a line about readers. The feed leaves those out.
fn changes(Applied { writes, mut events, .. }: Applied) -> Vec<Event> {
    let mut announced = BTreeSet::new();
    for write in &writes {
        let (Key::ReaderChange(id, _), Some(Value::ReaderChange(new))) = (write.key, &write.after) else { continue };
        let old = if let Some(Value::ReaderChange(old)) = &write.before { old.clone() } else { Default::default() };
        let added = new.added.listed[old.added.listed.len()..].iter().map(Reader::kind);
        let removed = new.removed.listed[old.removed.listed.len()..].iter().map(Reader::kind);
        if added.chain(removed.filter(|kind| *kind != ReaderKind::Account)).any(|kind| kind != ReaderKind::User) {
            announced.insert(id);
        }
    }
    while matches!(events.last(), Some(Event::ChannelUpdated { channel }) if announced.remove(&channel.id)) {
        events.pop();
    }
    events
}

#[test]
fn the_feed_has_each_event_as_it_happened_until_it_expires() {
    for seed in super::seeds() {
        let ((mut sites, mia, general), mut random, mut events) =
            (three(false), crate::replay::Random(seed), Vec::new());
        sites[1].node.crowd = sites[0].node.crowd.clone();
        sites[0].admin(Action::Update(samples::feed().settings));
        let start = Cursor::start(&feed::state(&sites[0].node.view).unwrap());
        events.extend(sites[0].ok(by(mia), message(general, 1, "first")).events);
        for step in 0..400 {
            let commands = sites[step % 2].node.step(random.step()).into_iter().take(3);
            for envelope in
                commands.filter(|one| !matches!(one.command, Some(Command::NoteRestore(_) | Command::Feed(_))))
            {
                // The call settings send a `settings.updated` without a change, which the feed leaves out.
                let is_call = matches!(envelope.command, Some(Command::VoiceCall(_)));
                let is_change = |event: &Event| !(is_call && matches!(event, Event::SettingsUpdated { .. }));
                let applied = sites[step % 2].run(envelope.actor.unwrap(), envelope.command.unwrap());
                events.extend(changes(applied).into_iter().filter(|event| step % 2 == 0 && is_change(event)));
            }
            if step % 20 == 0 {
                let (out, back) = (sites[0].pack(1, EVERYTHING), sites[1].pack(0, EVERYTHING));
                sites[1].receive(0, &out);
                events.extend(sites[0].receive(1, &back).into_iter().flat_map(changes));
            }
        }
        let (site, mut cursor) = (&mut sites[0], start);
        for expected in
            Vec::from_iter(events.iter().filter(is_shared).map(|event| serde_json::to_string(event).unwrap())).chunks(3)
        {
            let page = read::page(&site.node.view, cursor, 3).unwrap();
            assert_eq!(Vec::from_iter(page.records.into_iter().map(|record| record.json)), expected, "seed {seed}");
            cursor = page.cursor.to_string().parse().unwrap();
        }
        assert_eq!(
            feed::expired(
                &site.node.view,
                0,
                read::oldest_ms(&site.node.view, start).unwrap().unwrap() + 7 * 86_400_000
            )
            .unwrap(),
            None
        );
        while let Some(range) = feed::expired(&site.node.view, 0, u64::MAX).unwrap() {
            site.ok(Actor::system(), Action::Trim(range));
        }
        assert_eq!(
            [start, cursor].map(|after| read::page(&site.node.view, after, 1).unwrap().gap),
            [Some(Gap::Expired), None]
        );
        assert!(
            !site
                .node
                .view
                .iter()
                .any(|(key, _)| matches!(key, Key::FeedRow(..) | Key::FeedEvent(..) | Key::FeedOriginal(..)))
        );
    }
}
