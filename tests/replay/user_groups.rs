//! Commands for user groups and membership rules.

use holdfast::core::chat::user_groups::commands::{
    Action, GroupChange, GroupCommand, Match, MemberChanges, Reconcile, SetRule,
};
use holdfast::core::chat::user_groups::row::GroupLink;
use holdfast::core::command::Command;
use holdfast::core::view::View;

use super::crowd::Step;

pub(super) fn command(target: u64, action: Action) -> Command {
    Command::UserGroup(Box::new(GroupCommand { target, action: Some(action) }))
}

/// Every action, with every field set.
pub(super) fn samples(id: u64) -> [Command; 6] {
    let link = Some(Box::new(GroupLink { directory: 5, dn: "cn=ops".into(), key: "key".into(), synced: true }));
    let change = GroupChange {
        name: Some("on-call".into()),
        description: Some("值班".into()),
        link,
        add: vec![1],
        remove: vec![2],
    };
    let changes = MemberChanges { admit: vec![Match { user: 1, source: 7 }], remove: vec![2], release: vec![3] };
    let actions = [
        Action::Create(change.clone()),
        Action::Update(change.clone()),
        Action::Sync(change),
        Action::Delete(()),
        Action::SetRule(SetRule { departments: vec!["财务部".into()], groups: vec![7], changes: changes.clone() }),
        Action::Reconcile(Reconcile { rule: 9, changes }),
    ];
    actions.map(|action| command(id, action))
}

/// A new group, or a change of the newest one.
pub(super) fn random(step: Step, user: u64, view: &dyn View) -> Command {
    let newest = holdfast::core::chat::user_groups::all(view).unwrap().last().map(|(id, _)| *id);
    let named = GroupChange { name: Some(format!("group{}", step.c % 4)), ..GroupChange::default() };
    match (newest, step.b % 8) {
        (None, _) | (_, 0 | 1) => command(0, Action::Create(named)),
        (Some(id), 2) => command(id, Action::Delete(())),
        (Some(id), 3) => command(id, Action::Update(GroupChange { remove: vec![user], ..named })),
        (Some(id), _) => command(id, Action::Update(GroupChange { add: vec![user], ..GroupChange::default() })),
    }
}
