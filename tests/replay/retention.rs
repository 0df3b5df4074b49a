//! The samples of the retention command. `sites/retention/` tests its rules.

use holdfast::core::command::{Command, FilePlace};
use holdfast::core::compliance::commands::{Action as Approval, ApprovalRequest};
use holdfast::core::compliance::terms::Terms;
use holdfast::core::retention::commands::{
    Action, Continuation, Evidence, Expire, ExpiredMessage, Finish, HoldOrder, Keys, PolicyChange, RaiseFloor,
};
use holdfast::core::retention::manifest::{Manifest, ManifestEntry};
use holdfast::core::retention::row::{Floor, Hold, HoldNote, RetentionPeriods};

pub(crate) fn sample() -> Command {
    Action::Run(true).into()
}

/// The other actions, with their names in the fixture.
pub(crate) fn actions(id: u64) -> [(&'static str, Command); 19] {
    let change =
        PolicyChange { target: id, periods: Some(RetentionPeriods { delete_after_days: 90, preserve_days: 400 }) };
    let (scope, note) =
        (Hold { users: vec![id], ..Hold::default() }, HoldNote { name: "案件".into(), ..HoldNote::default() });
    let (keys, floor) = (Keys { keys: vec![vec![1].into()] }, Floor { marks: [(0, id)].into(), before_ms: 20 });
    let entry = ManifestEntry { key: vec![1].into(), value: vec![2].into(), cells: vec![Default::default()] };
    let request = |terms: Terms| {
        Approval::Request(ApprovalRequest {
            subject: terms.subject().into(),
            reason: "审计".into(),
            terms: Some(terms),
        })
        .into()
    };
    [
        ("retention_request", request(Terms::Retention(change))),
        ("retention_release", request(Terms::HoldRelease(id))),
        ("retention_policy", Action::SetPolicy(change).into()),
        ("retention_hold", Action::Hold(HoldOrder { id, scope, note }).into()),
        ("retention_tick", Action::Tick(20).into()),
        ("retention_floor", Action::RaiseFloor(RaiseFloor { channel: id, floor }).into()),
        (
            "retention_expire",
            Action::Expire(Expire { messages: vec![ExpiredMessage { stream: id, seq: 3, id }] }).into(),
        ),
        ("retention_sweep", Action::Sweep(keys.clone()).into()),
        ("retention_trim", Action::Trim(keys.clone()).into()),
        ("retention_finish", Action::Finish(Finish { scope: id, index: 4 }).into()),
        ("retention_discard", Action::Discard(keys).into()),
        (
            "retention_preserve",
            Action::Preserve(Evidence { channel: id, rows: vec![Default::default()], held_members: Vec::new() }).into(),
        ),
        ("retention_write_off", Action::WriteOff(FilePlace { of: id, seq: 3, hash: vec![0xb3; 32].into() }).into()),
        ("retention_evict", Action::Evict(id).into()),
        ("retention_reinstate", Action::Reinstate(Manifest { entries: vec![entry], ..Manifest::default() }).into()),
        ("retention_report", Action::Report(id).into()),
        ("retention_collected", Action::Collected(Finish { scope: id, index: 4 }).into()),
        ("retention_continue", Action::Continue(Continuation { archive: id, channel: id }).into()),
        ("retention_acknowledge", Action::Acknowledge(()).into()),
    ]
}
