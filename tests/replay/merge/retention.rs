//! Retention in a diverged tail.

use holdfast::core::command::{CreateChannel, RULES, RaiseRules};
use holdfast::core::compliance::commands::{Action as Approval, ApprovalRequest};
use holdfast::core::compliance::terms::Terms;
use holdfast::core::limits::DAY_MS;
use holdfast::core::retention::commands::{Action, Expire, ExpiredMessage, HoldOrder, PolicyChange, RaiseFloor};
use holdfast::core::retention::row::{Floor, Hold, HoldNote, RetentionPeriods};
use holdfast::core::retention::{holds, scan};

use super::*;

fn order(side: &mut Side, actor: Actor, command: impl Into<Command>) -> u64 {
    side.order(&Envelope { actor: Some(actor), command: Some(command.into()) }).outcome.unwrap();
    side.log.last().unwrap().id()
}

#[test]
fn the_hold_and_the_evidence_of_a_tail_are_kept_and_its_purge_is_dropped() {
    let mut active = Side::founded();
    order(&mut active, Actor::system(), Command::RaiseRules(RaiseRules { rules: RULES }));
    let channel =
        active.by_founder(Command::CreateChannel(CreateChannel { kind: 2, name: "hall".into(), ..Default::default() }));
    active.say(channel, "shared");
    let (base, fork) = (active.log.len(), active.node.view.clone());
    let mut tail = active.fork(2);
    order(&mut tail, Actor::system(), Command::RaiseRules(RaiseRules { rules: RULES }));
    let (scope, note) =
        (Hold { channels: vec![channel], ..Hold::default() }, HoldNote { name: "12".into(), ..HoldNote::default() });
    tail.by_founder(Action::Hold(HoldOrder { id: 0, scope, note }).into());
    for (version, body) in [(1, "second"), (2, "third")] {
        tail.by_founder(Command::EditMessage(EditMessage { channel, seq: 1, version, body: body.into(), calls: None }));
    }
    tail.say(channel, "taken back");
    tail.by_founder(Command::DeleteMessage(DeleteMessage { channel, seq: 2, version: 1 }));
    tail.say(channel, "only there");

    let periods = Some(RetentionPeriods { delete_after_days: 1, preserve_days: 0 });
    let terms = Terms::Retention(PolicyChange { target: channel, periods });
    let request = ApprovalRequest { subject: terms.subject().into(), reason: "x".into(), terms: Some(terms) };
    let id = order(&mut tail, Actor::operator(), Approval::Request(request));
    tail.by_founder(Approval::Approve(id).into());
    tail.node.now_ms += 8 * DAY_MS;
    tail.by_founder(Action::Run(true).into());
    let floor = Floor { marks: [(0, id)].into(), before_ms: tail.node.now_ms - DAY_MS };
    order(&mut tail, Actor::system(), Action::RaiseFloor(RaiseFloor { channel, floor }));
    let rows = |side: &Side| State::of(&side.node).messages[&channel].clone();
    let messages =
        rows(&tail).iter().map(|(seq, row)| ExpiredMessage { stream: channel, seq: *seq, id: row.id }).collect();
    order(&mut tail, Actor::system(), Action::Expire(Expire { messages }));
    assert!(rows(&tail).values().all(|row| row.is_stub()));

    active.node.now_ms = tail.node.now_ms + 1;
    propose(&mut active, &tail.plan(&fork, base));
    assert_eq!(Vec::from_iter(rows(&active).values().map(|row| &row.body)), ["third", "only there"]);
    assert_eq!(holds::active(&active.node.view).unwrap().len(), 1);
    let preserved: BTreeSet<String> =
        scan::preserved(&active.node.view).map(|found| found.unwrap().1.body.clone()).collect();
    assert_eq!(Vec::from_iter(preserved), ["second", "shared", "taken back"]);
}
