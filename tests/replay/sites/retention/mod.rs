//! Retention and holds at several sites: a seeded model, and a scenario for each rule that fails when the rule is broken.

mod extensions;
mod keeping;
mod model;
mod scenarios;

use std::cell::RefCell;
use std::collections::BTreeSet;

use holdfast::core::chat::{Reply, Ruled};
use holdfast::core::command::{Actor, Command, NoteRestore};
use holdfast::core::compliance::commands::{Action as Approval, ApprovalRequest};
use holdfast::core::compliance::terms::Terms;
use holdfast::core::keys::Key;
use holdfast::core::retention::commands::{Action, HoldOrder, PolicyChange};
use holdfast::core::retention::row::{Hold, HoldNote, RetentionPeriods};
use holdfast::core::retention::{jobs, manifest};
use holdfast::core::rows::Value;
use holdfast::core::sites;
use holdfast::core::sites::commands::Action as SiteAction;
use holdfast::core::sites::name::Kind;
use holdfast::core::sites::profile::{self, Profile};
use holdfast::core::view::View;

use super::world::{Site, by};
use crate::replay::live::live;

fn change(target: u64, delete_after_days: u32, preserve_days: u32) -> PolicyChange {
    PolicyChange { target, periods: Some(RetentionPeriods { delete_after_days, preserve_days }) }
}

fn hold(id: u64, channels: &[u64], users: &[u64]) -> Action {
    let scope = Hold { channels: channels.to_vec(), users: users.to_vec(), ..Hold::default() };
    Action::Hold(HoldOrder { id, scope, note: HoldNote { name: "Case 12".into(), ..HoldNote::default() } })
}

impl Site {
    fn become_site(&mut self) {
        self.init();
        while self.own().indexing {
            self.ok(Actor::system(), SiteAction::Index(50));
        }
    }

    /// A packet whose receipt also says which files have arrived.
    fn pack_with_files(&mut self, peer: u32, bytes: usize) -> sites::packet::Packet {
        let mut packet = self.pack(peer, bytes);
        packet
            .receipt
            .files
            .push(sites::safe::FileReport::for_peer(&self.node.view, &self.own(), peer).unwrap().into());
        packet
    }

    /// The operator asks and the founder approves. Returns whether that was allowed.
    fn approve(&mut self, terms: Terms) -> bool {
        let request = ApprovalRequest { subject: terms.subject().into(), reason: "Policy".into(), terms: Some(terms) };
        let Ok(Reply::Approval(id)) = self.run(Actor::operator(), Approval::Request(request)).outcome else {
            return false;
        };
        self.run(by(self.user_id("founder")), Approval::Approve(id)).outcome.is_ok()
    }

    /// What a server does every hour: it verifies its clock, and publishes its profile.
    fn tick(&mut self) {
        let retention = sites::retention::report(&self.node.view, self.node.now_ms).unwrap();
        if retention.is_some() {
            self.ok(Actor::system(), Action::Tick(0));
        }
        let Some(own) = sites::own(&self.node.view).unwrap() else { return };
        let extensions = sites::extension::fills::request(&self.node.view, &own).unwrap();
        let current = Profile { annexes: true, retention, extensions, ..Profile::default() };
        if profile::of(&self.node.view, own.number).unwrap() != current {
            self.run(Actor::system(), profile::action(Kind::SiteProfile, 0, &current));
        }
    }

    /// Runs a job without interruption. Returns whether it was allowed.
    fn job(&mut self, job: impl FnOnce(&dyn View, &mut jobs::Submit<'_>) -> Ruled<()>) -> bool {
        let cell = RefCell::new(self);
        job(&live(&cell, |site| &site.node), &mut |action| {
            Ok(cell.borrow_mut().run(Actor::system(), action).outcome.map(drop)?)
        })
        .is_ok()
    }

    /// Replaces the site by a backup, as `holdfast restore` does.
    fn restore(&mut self, mut backup: Self) {
        backup.node.now_ms = self.node.now_ms;
        backup.ok(Actor::system(), Command::NoteRestore(NoteRestore::default()));
        for command in manifest::read(&self.node.view).unwrap().into_commands() {
            backup.ok(Actor::system(), command);
        }
        backup.job(jobs::purge);
        if sites::own(&backup.node.view).unwrap().is_some() {
            backup.admin(SiteAction::Resume(true));
        }
        *self = backup;
    }

    /// The texts that an export of this site would have, with the IDs of their messages.
    fn evidence(&self) -> BTreeSet<(u64, String)> {
        let text = |(key, value): (&Key, &Value)| match (key, value) {
            (_, Value::Message(row)) => Some((row.id, row.body.clone())),
            (Key::Earlier(id, _), Value::Earlier(row)) => Some((*id, row.body.clone())),
            (_, Value::Preserved(row)) => Some((row.message, row.body.clone())),
            _ => None,
        };
        self.node.view.iter().filter_map(text).collect()
    }
}

#[test]
fn sites_agree_and_lose_nothing_unexpired_or_held() {
    let (mut failed, mut totals) = (Vec::new(), [0; 3]);
    // Its runs are longer than those of the other models.
    for seed in super::seeds().take(super::seeds().count().div_ceil(2)) {
        match std::panic::catch_unwind(|| model::run(seed)) {
            Ok(counts) => totals.iter_mut().zip(counts).for_each(|(total, count)| *total += count),
            Err(_) => failed.push(seed),
        }
    }
    assert!(failed.is_empty(), "seeds {failed:?} failed");
    println!("purged, held and erased outside a zone: {totals:?}");
    assert!(super::seeds().count() == 1 || !totals.contains(&0), "{totals:?}");
}
