//! An import between sites, and in a diverged tail.

use holdfast::core::command::{Actor, Command};
use holdfast::core::event::Event;
use holdfast::core::feed::read;
use holdfast::core::feed::row::Cursor;
use holdfast::core::ids::{ChannelId, UserId};
use holdfast::core::keys::Key;
use holdfast::core::view::{Direction, ViewExt as _};
use holdfast::core::{feed, indexes, merge, rows};

use super::traps::{converge, three, three_under};
use super::world::{Site, by, message};
use crate::replay::{Random, history};

/// Starts an import of one channel with one member.
fn begin(site: &mut Site, user: u64) -> u64 {
    while !indexes::is_complete(&site.node.view).unwrap() {
        site.ok(Actor::system(), crate::replay::indexes::sample());
    }
    site.admin(history::begin());
    site.admin(history::channel("old"));
    let channel = site.channel_id("old");
    site.admin(history::members(channel, user));
    channel
}

#[test]
fn sites_agree_on_history_that_arrives_in_any_packets_and_none_of_it_is_new() {
    for seed in super::seeds() {
        let ((mut sites, mia, _), mut random) = (three(false), Random(seed));
        let (channel, mut events) = (begin(&mut sites[0], mia), Vec::new());
        for run in 0..6 {
            let batch = history::messages(channel, run * 3, mia, if run % 2 == 0 { sites[0].node.now_ms } else { 300 });
            events.extend(sites[0].admin(batch.clone()).events);
            assert_eq!(sites[0].run(Actor::operator(), batch).outcome.unwrap_err().code.as_str(), "stale_version");
            sites[0].admin(history::mark_read(channel, run * 3 + 3, mia));
            if run == 4 {
                sites[0].admin(history::finish(channel));
                sites[0].admin(history::begin());
            }
            for _ in 0..if run == 5 { 100 } else { random.below(3) } {
                let packet = sites[0].pack(1, 1 + random.below(600) as usize);
                events.extend(sites[1].receive(0, &packet).into_iter().flat_map(|applied| applied.events));
            }
        }
        assert!(!events.iter().any(|event| matches!(event, Event::MessageCreated { .. })), "seed {seed}");
        converge(&mut sites);
        for site in &mut sites {
            let (view, user) = (&site.node.view, UserId(mia));
            assert_eq!(
                view.row::<rows::Membership>(Key::Membership(user, ChannelId(channel))).unwrap().unwrap().read_seq,
                18,
                "seed {seed}"
            );
            let followed = view.rows::<rows::Following>(
                Key::Following(user, ChannelId(0))..=Key::Following(user, ChannelId(u64::MAX)),
                Direction::Up,
                99,
            );
            assert_eq!(Vec::from_iter(followed.unwrap().iter().map(|(_, row)| row.read_seq)), [1; 6], "seed {seed}");
            assert!(site.messages(channel).iter().all(|row| row.late_ms == 0));
            site.ok(by(mia), message(channel, 1, "live"));
        }
    }
}

#[test]
fn the_feed_gets_one_event_for_an_imported_channel() {
    let ([mut site, ..], mia, _) = three(false);
    site.admin(feed::row::Action::Update(feed::samples::feed().settings));
    let (start, channel) = (Cursor::start(&feed::state(&site.node.view).unwrap()), begin(&mut site, mia));
    for command in
        [history::messages(channel, 0, mia, 300), history::mark_read(channel, 3, mia), history::finish(channel)]
    {
        site.admin(command);
    }
    let records = read::page(&site.node.view, start, 100).unwrap().records;
    assert!(records.len() == 1 && records[0].json.contains("\"last_seq\":3"));
}

#[test]
fn only_an_admin_of_an_updated_trusted_site_imports() {
    let (mut sites, mia, _) = three(true);
    assert_eq!(sites[0].run(by(mia), history::begin()).outcome.unwrap_err().code.as_str(), "forbidden");
    assert!(sites[2].run(Actor::operator(), history::begin()).outcome.is_err());
    let ([mut held, ..], ..) = three_under(3, false);
    assert_eq!(held.run(Actor::operator(), history::begin()).outcome.unwrap_err().code.as_str(), "upgrade_pending");
}

#[test]
fn the_import_of_a_diverged_tail_is_dropped_and_later_messages_are_kept() {
    let ([mut active, ..], mia, _) = three(false);
    let channel = begin(&mut active, mia);
    let (mut tail, fork) = (active.copy(2), active.copy(2));
    for site in [&mut tail, &mut active] {
        site.admin(history::messages(channel, 0, mia, 300));
        site.admin(history::finish(channel));
    }
    tail.ok(by(mia), message(channel, 1, "live"));
    for item in merge::salvage(&fork.node.view, &tail.log[fork.log.len()..]).unwrap().items {
        active.ok(Actor::system(), Command::Salvage(item));
    }
    assert_eq!(
        Vec::from_iter(active.messages(channel).iter().map(|row| row.body.clone())),
        ["旧消息", "", "旧消息", "live"]
    );
}

#[test]
fn the_separate_history_of_a_channel_is_in_its_zone() {
    use holdfast::core::chat::history::commands::{Action, ImportChannel};
    let (mut sites, _, general) = three(false);
    let site = &mut sites[0];
    site.zone("near", 0b011, &[general]);
    begin(site, site.user_id("mia"));
    let channel =
        rows::Channel { kind: rows::ChannelKind::Public.into(), name: "archive".into(), ..Default::default() };
    let import = ImportChannel { key: 7, channel, continues: vec![general], ..Default::default() };
    site.admin(history::step(Action::Channel(Box::new(import))));
    let archive = site.channel_id("archive");
    converge(&mut sites);
    assert_eq!(sites.each_ref().map(|site| site.channel(archive).is_some()), [true, true, false]);
    sites[0].zone("far", 0b101, &[general]);
    converge(&mut sites);
    assert_eq!(sites.each_ref().map(|site| site.holds(archive)), [true, false, true]);
}
