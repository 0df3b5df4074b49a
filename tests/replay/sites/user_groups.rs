//! User groups between sites: old rules relay them, removals win, and a branch verifies no department.

use holdfast::core::chat::user_groups::commands::{Action, GroupChange};
use holdfast::core::chat::user_groups::{all, member_rules::verified_department, members};
use holdfast::core::command::{Actor, Command, FieldText, RaiseRules, UpdateCard};
use holdfast::core::ids::UserId;
use holdfast::core::rows::CardField;

use super::traps::{converge, open_conflicts, pass, three, three_under};
use super::world::{Site, settle};
use crate::replay::user_groups::command;

fn named(name: &str) -> GroupChange {
    GroupChange { name: Some(name.into()), ..GroupChange::default() }
}

fn create(site: &mut Site, add: Vec<u64>) -> u64 {
    site.admin(command(0, Action::Create(GroupChange { add, ..named("duty") })));
    all(&site.node.view).unwrap()[0].0
}

#[test]
fn a_site_with_old_rules_relays_a_group_and_shows_it_after_its_update() {
    let (mut sites, mia, _) = three_under(3, false);
    let update = |site: &mut Site| {
        site.ok(Actor::system(), Command::RaiseRules(RaiseRules { rules: 4 }));
        site.upgrade();
    };
    update(&mut sites[1]);
    update(&mut sites[2]);
    let id = create(&mut sites[1], vec![mia]);
    settle(&mut sites, &[(0, 1), (0, 2)]);
    assert_eq!(sites[0].node.view.iter().find(|(key, _)| key.since() > 4), None);
    assert_eq!(members(&sites[2].node.view, id).unwrap().len(), 1);
    update(&mut sites[0]);
    converge(&mut sites);
    assert_eq!(members(&sites[0].node.view, id).unwrap().len(), 1);
}

#[test]
fn a_removal_beats_a_later_addition_and_a_deletion_a_later_rename() {
    let (mut sites, mia, _) = three(false);
    let id = create(&mut sites[0], Vec::new());
    converge(&mut sites);
    let change = |add, remove| command(id, Action::Update(GroupChange { add, remove, ..GroupChange::default() }));
    sites[0].admin(change(vec![mia], vec![]));
    sites[0].admin(change(vec![], vec![mia]));
    pass(&mut sites, 1_000);
    sites[1].admin(change(vec![mia], vec![]));
    converge(&mut sites);
    assert!(sites.iter().all(|site| members(&site.node.view, id).unwrap().is_empty()));
    sites[0].admin(command(id, Action::Delete(())));
    pass(&mut sites, 1_000);
    sites[1].admin(command(id, Action::Update(named("renamed"))));
    converge(&mut sites);
    assert!(sites.iter().all(|site| all(&site.node.view).unwrap().is_empty() && open_conflicts(site).is_empty()));
}

#[test]
fn a_department_is_verified_only_by_somebody_else_at_a_trusted_site() {
    let (mut sites, mia, _) = three(true);
    let own = Actor::user_only(UserId(mia));
    let edits = [(2, own.clone(), false), (1, Actor::operator(), true), (1, own, false), (2, Actor::operator(), false)];
    for (step, (at, actor, is_verified)) in edits.into_iter().enumerate() {
        let texts = vec![FieldText { field: CardField::Department as u32, text: format!("Finance {step}") }];
        sites[at].ok(actor, Command::UpdateCard(UpdateCard { user: mia, texts }));
        converge(&mut sites);
        assert_eq!(verified_department(&sites[0].node.view, UserId(mia)).unwrap().is_some(), is_verified, "{step}");
    }
}
