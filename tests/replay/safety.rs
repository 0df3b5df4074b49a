//! The commands of level 5: stored files, the checklist of a restore, the audit log.

use bytes::Bytes;
use holdfast::core::command::{
    Actor, AuditEvent, Command, DismissRestoreTask, Envelope, FailedSignIns, FilePlace, NoteAudit, NoteRestore,
    NoteSyslog, RemoveFiles, RestoreMessages, RestoreTask, RestoredContent, RestoredMessage, RestoredReaction,
    RestoredReceipt, RestoredVersion, UpdateSyslog,
};
use holdfast::core::rows::{Extras, File, Pin, Reaction, Syslog};

use crate::replay::crowd::Step;

/// One of each.
pub(crate) fn samples((user, channel): (u64, u64), version: u64) -> Vec<Command> {
    let attempts = vec![FailedSignIns { user, address: "192.0.2.1".into(), count: 3 }];
    let settings = Syslog { version, on: true, host: "siem.corp".into(), port: 6514, ca_pem: "PEM".into() };
    vec![
        Command::RemoveFiles(RemoveFiles {
            places: vec![FilePlace { of: channel, seq: version, hash: Bytes::from(vec![7; 32]) }],
        }),
        Command::DismissRestoreTask(DismissRestoreTask { task: RestoreTask::Phones.into() }),
        Command::NoteAudit(NoteAudit {
            event: AuditEvent::LockedOut.into(),
            node: 1,
            at_ms: 4,
            detail: "a=b".into(),
            count: 5,
            attempts,
        }),
        Command::UpdateSyslog(UpdateSyslog { settings }),
        Command::NoteSyslog(NoteSyslog { version, index: 3 }),
        holdfast::core::feed::row::Action::Update(holdfast::core::feed::samples::feed().settings).into(),
        Command::RaiseRules(holdfast::core::command::RaiseRules { rules: 3 }),
        Command::UpdateCluster(holdfast::core::command::UpdateCluster {
            layout: Some(holdfast::core::rows::ClusterLayout { copies: 2, ..Default::default() }),
            rollout: Some(holdfast::core::rows::Rollout { to: "0.3.0".into(), ..Default::default() }),
        }),
    ]
}

/// Older commands with the fields that came with this level.
pub(crate) fn new_fields(id: u64) -> [(&'static str, Command); 2] {
    let content = RestoredContent {
        files: vec![File { hash: Bytes::from(vec![7; 32]), name: "报告.pdf".into(), bytes: 300, ..File::default() }],
        extras: Some(Extras { quote: 2, receipt: true, confirmed: 1, ..Extras::default() }),
        emoji: vec![Reaction { emoji: "👍".into(), count: 1, slot: 2 }],
        reactions: vec![RestoredReaction { user: id, slots: 4 }],
        receipts: vec![RestoredReceipt { user: id, at_ms: 4 }],
        pin: Some(Pin { seq: 3, user: id, at_ms: 4 }),
        versions: vec![RestoredVersion { version: 1, body: "before".into(), at_ms: 4 }],
        transcript: None,
        votes: Vec::new(),
    };
    let messages = vec![RestoredMessage { seq: 3, id, body: String::new(), content: Some(content) }];
    [
        (
            "with_content",
            Command::RestoreMessages(RestoreMessages { channel: id, messages, ..RestoreMessages::default() }),
        ),
        ("with_new_ca", Command::NoteRestore(NoteRestore { new_ca: true, ..NoteRestore::default() })),
    ]
}

/// One of them, now and then by the node.
pub(crate) fn command(step: Step, actor: Actor, about: (u64, u64)) -> Envelope {
    let samples = samples(about, u64::from(step.a % 2) + 1);
    let command = samples.get(usize::from(step.c) % samples.len()).cloned();
    if step.b >= 128 && matches!(command, Some(Command::RaiseRules(_))) {
        return Envelope { actor: Some(Actor::system()), command: Some(super::indexes::sample()) };
    }
    Envelope { actor: Some(if step.b < 80 { Actor::system() } else { actor }), command }
}
