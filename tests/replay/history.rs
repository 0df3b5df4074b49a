//! Sample commands of a history import.

use holdfast::core::chat::history::commands::{
    Action, Begin, Finish, ImportChannel, ImportMembers, ImportMessages, ImportPeople, ImportedContent,
    ImportedMessage, ImportedPerson, ImportedReaction, MarkHistoryRead, NewAccount,
};
use holdfast::core::command::{Command, ImportHistory};
use holdfast::core::rows::{Channel, ChannelKind, Earlier, Pin};

pub(crate) fn step(action: Action) -> Command {
    Command::ImportHistory(Box::new(ImportHistory { zone: String::new(), action: Some(action) }))
}

pub(crate) fn begin() -> Command {
    step(Action::Begin(Begin {
        key: 5,
        file: "导出.zip".into(),
        format: "Slack".into(),
        messages: 3,
        ..Begin::default()
    }))
}

pub(crate) fn channel(name: &str) -> Command {
    let channel =
        Channel { kind: ChannelKind::Public.into(), name: name.into(), created_ms: 300, ..Channel::default() };
    step(Action::Channel(Box::new(ImportChannel { key: 6, channel, ..ImportChannel::default() })))
}

pub(crate) fn members(channel: u64, user: u64) -> Command {
    step(Action::Members(ImportMembers { channel, members: vec![user], ..ImportMembers::default() }))
}

pub(crate) fn mark_read(channel: u64, seq: u64, user: u64) -> Command {
    step(Action::MarkRead(MarkHistoryRead { channel, seq, users: vec![user], is_last: true }))
}

pub(crate) fn finish(channel: u64) -> Command {
    step(Action::Finish(Finish { channels: vec![channel], is_last: true }))
}

/// An edited and pinned message, a placeholder, and a reply to each, one with a copy: three messages in the channel.
pub(crate) fn messages(channel: u64, last_seq: u64, sender: u64, created_ms: u64) -> Command {
    let text = ImportedContent { body: "旧消息".into(), ..ImportedContent::default() };
    let edited = ImportedContent {
        edited_ms: created_ms,
        versions: vec![Earlier { body: "旧".into(), at_ms: 300 }],
        ..text.clone()
    };
    let placeholder = ImportedContent { deleted_ms: created_ms, is_placeholder: true, ..ImportedContent::default() };
    let message = |root, seq, content| ImportedMessage {
        key: root << 32 | seq,
        root,
        seq,
        sender,
        created_ms,
        content: Some(content),
        ..Default::default()
    };
    let reactions = vec![ImportedReaction { emoji: "👍".into(), users: vec![sender], is_removed: false }];
    let messages = vec![
        ImportedMessage {
            reactions,
            pin: Some(Pin { seq: 0, user: sender, at_ms: 300 }),
            ..message(0, last_seq + 1, edited)
        },
        message(0, last_seq + 2, placeholder),
        message(last_seq + 2, 1, text.clone()),
        ImportedMessage { also_to_channel: true, ..message(last_seq + 1, 1, text) },
    ];
    step(Action::Messages(ImportMessages { channel, last_seq, messages }))
}

/// The actions after [`begin`], with their names in the fixture.
pub(crate) fn actions(id: u64) -> [(&'static str, Command); 7] {
    let person = ImportedPerson {
        key: 7,
        new: Some(NewAccount { created_ms: 300, ..NewAccount::default() }),
        ..Default::default()
    };
    [
        ("import_people", step(Action::People(ImportPeople { people: vec![person] }))),
        ("import_channel", channel("研发")),
        ("import_members", members(id, 9)),
        ("import_messages", messages(id, 3, 9, 300)),
        ("import_mark_read", mark_read(id, 6, 9)),
        ("import_complete", step(Action::Complete(5))),
        ("import_finish", finish(id)),
    ]
}

/// The steps of a merge of lost history, with their names in the fixture.
pub(crate) fn merge_steps(id: u64) -> [(&'static str, Command); 4] {
    use holdfast::core::chat::history::merge::commands::*;
    use holdfast::core::rows::{Addition, Calls, Message, User};
    let result = Some(MergeResult { messages: 3, edits: 2, deletions: 1, keep_source: true });
    let users = vec![User { id, username: "wang".into(), ..User::default() }];
    let erased = vec![MergedErasure { user: 7, messages: true, identity: Some(Default::default()) }];
    let channel = Channel { id, name: "研发".into(), ..Channel::default() };
    let at = |seq| MessageRef { id, seq };
    let message = MergedMessage {
        row: Message { id, body: "丢失的消息".into(), ..Message::default() },
        content: holdfast::core::command::RestoredContent { pin: Some(Pin::default()), ..Default::default() },
        addition: Some(Addition::default()),
        quote: Some(at(1)),
        copy_of: Some(at(2)),
    };
    let changes =
        vec![MergedChange { message: at(3), at_ms: 300, body: Some("新".into()), calls: Some(Calls::default()) }];
    let batch =
        MergeMessages { channel: id, root: Some(at(4)), thread: 9, checked_seq: 5, messages: vec![message], changes };
    [
        ("merge_note", Step::Note(MergeNote { source: "/srv/old".into(), signer: "ab".into(), result })),
        ("merge_people", Step::People(MergePeople { users, erased })),
        (
            "merge_conversation",
            Step::Conversation(MergeConversation {
                channel,
                managers: vec![7],
                members: vec![9],
                periods: Some(Default::default()),
                closed_to_ai: true,
                case: Some(Default::default()),
                only_managers_add: true,
                reader_changes: vec![Default::default()],
            }),
        ),
        ("merge_messages", Step::Messages(batch)),
    ]
    .map(|(name, step)| (name, Command::from(step)))
    .map(|(name, command)| {
        assert_eq!(command.facts().level, 7, "{name}");
        (name, command)
    })
}

/// The steps that apply a later export, with their names in the fixture.
pub(crate) fn later_steps(channel: u64) -> [(&'static str, Command); 3] {
    use holdfast::core::chat::history::commands::*;
    let correction = |seq, body: Option<&str>| Correction { key: seq, root: 0, seq, body: body.map(Into::into) };
    let messages = vec![correction(1, Some("新")), correction(2, None)];
    let state =
        MemberState { user: 9, notify: Some(2), is_favourite: Some(true), is_closed: Some(false), read_seq: Some(1) };
    let settings = ImportSettings {
        channel,
        slow_seconds: Some(30),
        members_may_reply: Some(true),
        only_managers_add: true,
        closed_to_ai: true,
        keyword_replies: Some(Default::default()),
    };
    [
        ("import_corrections", Action::Corrections(Corrections { channel, messages })),
        ("import_preferences", Action::Preferences(ImportPreferences { channel, members: vec![state] })),
        ("import_settings", Action::Settings(settings)),
    ]
    .map(|(name, action)| (name, step(action)))
    .map(|(name, command)| {
        assert_eq!(command.facts().level, 7, "{name}");
        (name, command)
    })
}
