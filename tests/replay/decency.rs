//! What random people do about what others write: reports, people who are kept out for a time, slow mode.

use std::collections::BTreeMap;

use holdfast::core::chat::readers::commands::Action as ReaderAction;
use holdfast::core::command::{
    Actor, AllowReplies, CloseReport, Command, DecideReport, ReportMessage, SetSlowMode, SuspendMember,
};
use holdfast::core::ids::{ChannelId, UserId};
use holdfast::core::keys::Key;
use holdfast::core::rows::{self, MemberRole, Value};
use holdfast::core::view::{Direction, View, ViewExt};
use holdfast::projection::memory_view::MemoryView;

use crate::replay::crowd::{NOBODY, Step};

/// One of them, about this message or this member.
pub(crate) fn command(step: Step, (channel, seq): (u64, u64), (user, view): (u64, &dyn View)) -> Command {
    let reports = view.rows::<rows::Report>(Key::Report(0)..=Key::Report(u64::MAX), Direction::Down, 4).unwrap();
    let closes = step.b % 8 == 4;
    let report = reports.iter().find(|(_, row)| (row.decided_ms > 0) == closes).or(reports.first());
    let report = report.map_or(NOBODY, |(_, row)| row.id);
    match step.b % 8 {
        0 | 1 => {
            let text = if step.c & 64 == 0 { String::new() } else { "look at this".to_owned() };
            Command::ReportMessage(ReportMessage { channel, seq, reason: i32::from(step.c % 5), text })
        }
        2 | 3 => {
            let suspend_seconds = if step.c & 6 == 0 { u64::from(step.c) * 60 } else { 0 };
            Command::DecideReport(DecideReport { report, delete: step.c & 1 == 0, suspend_seconds })
        }
        4 => Command::CloseReport(CloseReport { report }),
        5 if step.c & 8 == 0 => {
            // Often the announcement channel: few others take it.
            let news = view.row::<rows::Reference>(Key::ChannelName(holdfast::core::keys::name_hash("news"))).unwrap();
            let channel = news.filter(|_| step.c & 64 == 0).map_or(channel, |row| row.id);
            Command::AllowReplies(AllowReplies { channel, allowed: step.c & 48 > 0 })
        }
        5 if step.c & 48 == 48 => ReaderAction::RestrictAdding(step.c & 3 > 0).on(channel),
        5 => Command::SetSlowMode(SetSlowMode { channel, seconds: u32::from(step.c % 4) * 60 }),
        _ => {
            // Mostly somebody who is there.
            let seats = Key::Member(ChannelId(channel), UserId(0))..=Key::Member(ChannelId(channel), UserId(u64::MAX));
            let members = view.rows::<rows::Member>(seats, Direction::Down, 4).unwrap();
            let member = members.get(usize::from(step.b / 8 % 5)).map(|(key, _)| match key {
                Key::Member(_, member) => member.0,
                other => panic!("{other:?} is no member"),
            });
            let seconds = u64::from(step.c / 2 % 4) * 600;
            Command::SuspendMember(SuspendMember { channel, user: member.unwrap_or(user), seconds })
        }
    }
}

/// Whoever made a report.
pub(crate) fn reporter(report: u64, view: &dyn View) -> Option<Actor> {
    let row = view.row::<rows::Report>(Key::Report(report)).unwrap()?;
    Some(Actor::user_only(UserId(row.reporter)))
}

/// A member of a message's channel other than its author.
pub(crate) fn reader((stream, seq): (u64, u64), view: &dyn View) -> Option<Actor> {
    let author = view.row::<rows::Message>(Key::Message(ChannelId(stream), seq)).unwrap()?.sender;
    let id = ChannelId(holdfast::core::access::stream(view, ChannelId(stream)).ok()?.channel.id);
    let members = view.scan(Key::Member(id, UserId(0))..=Key::Member(id, UserId(u64::MAX)), Direction::Up, 2).unwrap();
    members.into_iter().find_map(|(key, _)| match key {
        Key::Member(_, user) if user.0 != author => Some(Actor::user_only(user)),
        _ => None,
    })
}

/// An admin who may decide a report.
pub(crate) fn decider(report: u64, view: &dyn View) -> Option<Actor> {
    let author = view.row::<rows::Report>(Key::Report(report)).unwrap()?.author;
    let users = view.rows::<rows::User>(Key::User(UserId(0))..=Key::User(UserId(u64::MAX)), Direction::Up, 50).unwrap();
    let (_, admin) =
        users.iter().find(|(_, row)| row.role() >= rows::Role::Admin && !row.disabled && row.id != author)?;
    Some(Actor::user_only(UserId(admin.id)))
}

/// Whoever looks after a channel.
pub(crate) fn manager(channel: u64, view: &dyn View) -> Option<Actor> {
    let seats = Key::Member(ChannelId(channel), UserId(0))..=Key::Member(ChannelId(channel), UserId(u64::MAX));
    let members = view.rows::<rows::Member>(seats, Direction::Up, 50).unwrap();
    members.into_iter().find_map(|(key, row)| match key {
        Key::Member(_, user) if row.role() == MemberRole::Manager => Some(Actor::user_only(user)),
        _ => None,
    })
}

/// The references that lead to reports, and to channels from which somebody is kept out.
pub(crate) fn expect(view: &MemoryView, expected: &mut BTreeMap<Key, u64>) {
    for (key, value) in view.iter() {
        match (key, value) {
            (Key::Report(id), Value::Report(row)) => {
                let own = Key::OwnReport(UserId(row.reporter), *id);
                if row.decided_ms == 0 {
                    expected.insert(Key::OpenReport(*id), row.channel);
                } else {
                    assert!(row.body.is_empty(), "the text of a reported message is kept after the decision");
                }
                if row.decided_ms == 0 || view.get(&own).unwrap().is_some() {
                    expected.insert(own, row.message);
                }
                assert_ne!(row.author, row.reporter);
                assert_ne!(row.author, row.decider, "somebody decided about its own message");
            }
            (Key::LastRestore, rows::Value::Reference(row)) => drop(expected.insert(*key, row.id)),
            (Key::GroupsRevision | Key::OwnDepartment(_), Value::Reference(row)) => drop(expected.insert(*key, row.id)),
            (Key::GroupMember(group, user), Value::Reference(row)) => {
                assert!(view.get(&Key::UserGroup(*group)).unwrap().is_some(), "a member of a deleted group");
                expected.insert(*key, if row.id == user.0 { user.0 } else { *group });
            }
            (Key::OpenBot(id) | Key::BotReach(id), rows::Value::Reference(row)) => {
                assert!(view.get(&Key::Bot(*id)).unwrap().is_some());
                expected.insert(*key, row.id);
            }
            (Key::AddingSwitches(_) | Key::ChosenPassword(_), Value::Reference(row)) => {
                expected.insert(*key, row.id);
            }
            (Key::Newcomer(user, channel), _) => assert!(view.get(&Key::Member(*channel, *user)).unwrap().is_some()),
            (Key::RepliesAllowed(id), _) => {
                let channel = view.row::<rows::Channel>(Key::Channel(*id)).unwrap().unwrap();
                assert_eq!(channel.kind(), rows::ChannelKind::Announcement);
                expected.insert(*key, id.0);
            }
            (Key::Suspension(channel, user), _) => {
                expected.insert(Key::SuspendedFrom(*user, *channel), channel.0);
                assert!(view.get(&Key::Member(*channel, *user)).unwrap().is_none(), "kept out, and yet a member");
            }
            _ => {}
        }
    }
}

/// Who was shut out of a channel knows that it is there.
pub(crate) fn was_inside(view: &dyn View, channel: u64, user: u64) -> bool {
    view.get(&Key::Suspension(ChannelId(channel), UserId(user))).unwrap().is_some()
}
