//! A tail that nothing on the active contradicts has the same effect as it had on its own node.

use holdfast::core::command::{
    CreateChannel, DecideReport, OpenDirect, OpenThread, Plan, ReportMessage, SaveDraft, UpdateUser,
};

use super::*;

/// Rows that are keyed by a message's number or a log position, derived from others, or about their own node.
const NOT_COMPARED: &str = "Addition AiUsage Audit Call CallOfAll ChannelHead ChannelMarks ClusterLayout CopiedTo CopyOf Earlier Extras \
    FeedEvent FeedOriginal FeedRow Files Heard LastSent Mailed Pair Pin Reaction Reactions Receipt ReceiptRequest Rollout Rules Saved Sent \
    NewestQuestion SyslogDelivered TailMark ThreadAt Transcript UnreadFrom";
/// Rows that hold such a number, or the time at which they were applied.
const COMPARED_BY_KEY: &str = "BotReach Delivery Factor Feed Following Membership OpenBot OwnFiles PendingPress Press PressResult Question Report Thread";

/// A restore and the rules in force belong to their log, a suspension may be over, and an app grants no rights late.
fn is_mergeable(envelope: &Envelope) -> bool {
    match &envelope.command {
        Some(Command::NoteRestore(_) | Command::RaiseRules(_) | Command::SuspendMember(_) | Command::App(_)) => false,
        Some(Command::DecideReport(c)) => c.suspend_seconds == 0,
        _ => true,
    }
}

/// The state without what depends on message numbers and log positions.
fn comparable(side: &Side) -> BTreeSet<String> {
    let view = &side.node.view;
    crate::replay::indexes::check(view);
    let message = |channel: ChannelId, seq| view.row::<rows::Message>(Key::Message(channel, seq)).unwrap();
    let id = |channel: u64, seq| message(ChannelId(channel), seq).filter(|row| row.deleted_ms == 0).map(|row| row.id);
    let line = |(key, value): (&Key, &Value)| {
        Some(match (key, value) {
            (Key::Message(channel, seq), Value::Message(row)) => {
                let extras = view.row::<rows::Extras>(Key::Extras(*channel, *seq)).unwrap().unwrap_or_default();
                let (quote, source) = (id(channel.0, extras.quote), extras.forwarded.map(|it| id(it.channel, it.seq)));
                let files = view.get(&Key::Files(*channel, *seq)).unwrap();
                format!("Message {channel:?} {} {:?} {quote:?} {source:?} {files:?}", id(channel.0, *seq)?, row.body)
            }
            (_, Value::Planned(row)) if row.seq > 0 => format!("{key:?} {}", id(row.channel, row.seq)?),
            _ if key.is_index() => return None,
            _ => {
                let key = format!("{key:?}");
                let is_listed = |list: &str| list.split(' ').any(|kind| key.split('(').next() == Some(kind));
                if is_listed(NOT_COMPARED) {
                    return None;
                }
                if is_listed(COMPARED_BY_KEY) { key } else { format!("{key} {value:?}") }
            }
        })
    };
    view.iter().filter_map(line).collect()
}

#[test]
fn an_idle_active_ends_as_the_tail_did() {
    let mut random = crate::replay::Random(20_270_101);
    let mut steps = |count: usize| (0..count).map(|_| random.step()).collect::<Vec<_>>();
    for _ in 0..60 {
        let mut old = Side::founded();
        old.live(&steps(80));
        let (mut active, base, view) = (old.fork(2), old.log.len(), old.node.view.clone());
        old.tail = true;
        for step in steps(300) {
            for mut envelope in old.node.step(step).into_iter().filter(is_mergeable).take(5) {
                old.told_apart(&mut envelope);
                old.order(&envelope);
            }
        }
        active.node.now_ms = old.node.now_ms + 1;
        propose(&mut active, &old.plan(&view, base));
        let (wanted, found) = (comparable(&old), comparable(&active));
        let (missing, surplus) = (&wanted - &found, &found - &wanted);
        assert!(wanted == found, "missing: {missing:#?}, surplus: {surplus:#?}");
    }
}

#[test]
fn a_message_that_the_tail_deleted_keeps_its_replies_and_its_report() {
    let mut old = Side::founded();
    let (mut active, base, view) = (old.fork(2), old.log.len(), old.node.view.clone());
    let founder = old.node.crowd.founder().user;
    let user = *State::of(&old.node).users.keys().find(|user| **user != founder).unwrap();
    let (kind, name) = (rows::ChannelKind::Private.into(), "plans".into());
    let channel =
        old.by_founder(Command::CreateChannel(CreateChannel { kind, name, topic: String::new(), members: vec![user] }));
    let rude = SendMessage { channel, client_id: vec![1; 16].into(), body: "rude".into(), ..Default::default() };
    old.order(&Envelope { actor: Some(Actor { user, ..Actor::default() }), command: Some(Command::SendMessage(rude)) });
    let thread = old.by_founder(Command::OpenThread(OpenThread { channel, seq: 1 }));
    old.say(thread, "reply");
    let report =
        old.by_founder(Command::ReportMessage(ReportMessage { channel, seq: 1, reason: 1, text: String::new() }));
    old.by_founder(Command::DecideReport(DecideReport { report, delete: true, suspend_seconds: 3_600 }));
    propose(&mut active, &old.plan(&view, base));
    assert_eq!(comparable(&active), comparable(&old));
    assert!(!active.log.iter().any(|entry| entry.payload.windows(4).any(|text| text == b"rude")));
}

#[test]
fn a_user_group_and_a_rule_that_names_it_are_merged() {
    use crate::replay::user_groups::command;
    use holdfast::core::chat::user_groups::commands::{Action, GroupChange, SetRule};
    let mut old = Side::founded();
    let (mut active, base, view) = (old.fork(2), old.log.len(), old.node.view.clone());
    let (kind, name) = (rows::ChannelKind::Private.into(), "duty".to_owned());
    let change =
        GroupChange { name: Some(name.clone()), add: vec![old.node.crowd.founder().user], ..Default::default() };
    let group = old.by_founder(command(0, Action::Create(change)));
    let channel = old.by_founder(Command::CreateChannel(CreateChannel { kind, name, ..Default::default() }));
    old.by_founder(command(channel, Action::SetRule(SetRule { groups: vec![group], ..Default::default() })));
    propose(&mut active, &old.plan(&view, base));
    assert_eq!(comparable(&active), comparable(&old));
    assert!(active.node.view.iter().any(|(key, _)| *key == Key::MemberRule(ChannelId(channel))));
}

#[test]
fn reminders_and_drafts_follow_their_conversation_and_ended_sessions_stay_ended() {
    let mut old = Side::founded();
    let founder = old.node.crowd.founder().user;
    let sessions = |side: &Side| -> Vec<u64> {
        side.node
            .view
            .iter()
            .filter_map(|(_, row)| if let Value::Session(row) = row { Some(row.user) } else { None })
            .collect()
    };
    let user = *State::of(&old.node).users.keys().find(|user| **user != founder).unwrap();
    let session =
        holdfast::core::command::CreateSession { user, token_hash: vec![77; 16].into(), ..Default::default() };
    old.order(&Envelope { actor: Some(Actor::system()), command: Some(Command::CreateSession(session)) })
        .outcome
        .unwrap();
    let (mut active, base, view) = (old.fork(2), old.log.len(), old.node.view.clone());
    let [channel, kept] = [&mut old, &mut active].map(|side| side.by_founder(Command::OpenDirect(OpenDirect { user })));
    active.say(kept, "first here");
    active.by_founder(Command::UpdateUser(UpdateUser {
        user,
        version: 1,
        display_name: Some("New".into()),
        ..Default::default()
    }));
    old.say(channel, "first there");
    let plan =
        old.by_founder(Command::Plan(Plan { channel, seq: 1, at_ms: old.node.now_ms + 600_000, ..Plan::default() }));
    old.by_founder(Command::SaveDraft(SaveDraft { channel, body: "draft".into(), seen_ms: None }));
    for (version, disabled) in [(1, Some(true)), (2, Some(false))] {
        old.by_founder(Command::UpdateUser(UpdateUser { user, version, disabled, ..Default::default() }));
    }

    propose(&mut active, &old.plan(&view, base));
    let founder = holdfast::core::ids::UserId(founder);
    let reminder = active.node.view.row::<rows::Planned>(Key::Planned(founder, plan)).unwrap().unwrap();
    assert_eq!((reminder.channel, reminder.seq), (kept, 2));
    assert!(active.node.view.get(&Key::Draft(founder, ChannelId(kept))).unwrap().is_some());
    assert!(!sessions(&active).contains(&user));
}
