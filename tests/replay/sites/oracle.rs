//! What each site should show, worked out from the writes that it has heard of and not from stamps.

use std::collections::{BTreeMap, BTreeSet};

use holdfast::core::command::{Actor, Command};
use holdfast::core::ids::UserId;
use holdfast::core::keys::Key;
use holdfast::core::machine::Applied;
use holdfast::core::rows::{self, Value};
use holdfast::core::sites::name::{Kind, Name};
use holdfast::core::sites::packet::Packet;
use holdfast::core::sites::{self, bit, cells, conflicts};
use holdfast::core::view::ViewExt as _;

use super::world::Site;

/// The writes of each tracked cell that a site has heard of.
pub(super) type Knowledge = BTreeMap<Name, BTreeSet<usize>>;

struct Written {
    value: String,
    seen: BTreeSet<usize>,
}

/// What the author of a message had seen.
struct Past {
    messages: Vec<u64>,
    disablings: Knowledge,
}

#[derive(Default)]
pub(super) struct Oracle {
    /// The only sites that may ever get a scope.
    pub(super) confined: BTreeMap<u64, u64>,
    pub(super) branch: Option<u32>,
    /// No fact can overtake its cause. That of a branch can, because a branch does not relay.
    pub(super) is_causal: bool,
    pub(super) branch_has_two_links: bool,
    pub(super) rolled_back: bool,
    pub(super) damaged: bool,
    writes: Vec<Written>,
    /// Cells with a write whose value no row has shown, or that a branch sends in part.
    untracked: BTreeSet<Name>,
    pasts: BTreeMap<u64, Past>,
    sign_outs_seen: BTreeMap<u64, BTreeSet<usize>>,
    deleted: BTreeSet<u64>,
    restored: BTreeSet<u64>,
    shown: BTreeSet<(u64, u64)>,
}

/// What the rows show of a tracked cell. The strictest value sorts first.
fn shown(site: &Site, name: &Name) -> Option<String> {
    Some(match name.kind() {
        Kind::Disabled => (!site.user(name.user)?.disabled).to_string(),
        Kind::Role if site.own().branches == 0 => site.user(name.user)?.role.to_string(),
        Kind::Archived => (!site.channel(name.scope)?.archived).to_string(),
        Kind::Member => {
            site.channel(name.scope).map(|_| format!("{:?}", site.member(name.scope, name.user).map(|row| row.role)))?
        }
        Kind::Topic => site.channel(name.scope)?.topic.clone(),
        Kind::SignOut => {
            site.node.view.row::<sites::row::SignOut>(Key::SignOut(UserId(name.user))).unwrap()?.spared.to_string()
        }
        _ => return None,
    })
}

fn read_mark(key: &Key, value: &Value) -> Option<(u64, u64, usize)> {
    match (key, value) {
        (Key::Membership(user, id), Value::Membership(row)) => Some((user.0, id.0, row.read_seq as usize)),
        (Key::Following(user, id), Value::Following(row)) => Some((user.0, id.0, row.read_seq as usize)),
        _ => None,
    }
}

impl Oracle {
    /// Records a local command that was accepted.
    pub(super) fn note(
        &mut self,
        site: &Site,
        knows: &mut Knowledge,
        (actor, command): (&Actor, &Command),
        applied: &Applied,
    ) {
        if let Command::SetStatus(set) = command {
            let now = site.node.view.row::<rows::Status>(Key::Status(UserId(actor.user))).unwrap().unwrap_or_default();
            assert_eq!(now.text, set.text, "a local write has no effect");
        }
        for write in applied.writes.iter().filter(|write| write.before != write.after) {
            if let Some(Value::SiteCell(row)) = &write.after {
                self.note_cell(site, knows, &row.name);
            }
        }
        for write in applied.writes.iter().filter(|_| !matches!(command, Command::Site(_))) {
            match (write.key, &write.before, &write.after) {
                (Key::Message(id, seq), None, Some(Value::Message(row))) => {
                    let disablings = knows.iter().filter(|(name, _)| name.kind() == Kind::Disabled);
                    let disablings = disablings.map(|(name, seen)| (name.clone(), seen.clone())).collect();
                    // The same entry may have written a later message too.
                    let messages = site.messages(id.0)[..seq as usize].iter().map(|row| row.id).collect();
                    self.pasts.insert(row.id, Past { messages, disablings });
                }
                (_, _, Some(Value::Message(row))) if matches!(command, Command::RestoreMessages(_)) => {
                    self.restored.insert(row.id);
                }
                (_, _, Some(Value::Message(row))) if row.deleted_ms > 0 => drop(self.deleted.insert(row.id)),
                (_, None, Some(Value::Session(row))) => {
                    self.sign_outs_seen.insert(
                        row.id,
                        knows.get(&Name::of_user(Kind::SignOut, row.user)).cloned().unwrap_or_default(),
                    );
                }
                (key, _, Some(value)) => {
                    if let Some((user, stream, seq)) = read_mark(&key, value) {
                        self.shown.extend(site.messages(stream)[..seq].iter().map(|row| (user, row.id)));
                    }
                }
                _ => {}
            }
        }
    }

    fn note_cell(&mut self, site: &Site, knows: &mut Knowledge, name: &Name) {
        let Some(value) = shown(site, name).filter(|_| Some(site.own().number) != self.branch) else {
            self.untracked.insert(name.clone());
            return;
        };
        let known = knows.entry(name.clone()).or_default();
        self.writes.push(Written { value, seen: known.clone() });
        known.insert(self.writes.len() - 1);
    }

    /// Returns the knowledge that travels with a packet.
    pub(super) fn check_packet(&self, to: u32, packet: &Packet, knows: &Knowledge) -> Knowledge {
        assert!(packet.facts.len() < 5_000, "facts multiply");
        for fact in &packet.facts {
            assert!(
                self.confined.get(&fact.name.scope).is_none_or(|sites| sites & bit(to) != 0),
                "a fact left its zone"
            );
        }
        packet.facts.iter().filter_map(|fact| Some((fact.name.clone(), knows.get(&fact.name)?.clone()))).collect()
    }

    pub(super) fn learn(site: &Site, knows: &mut Knowledge, packet: &Packet, sent: &Knowledge) {
        for (fact, writes) in packet.facts.iter().filter_map(|fact| Some((fact, sent.get(&fact.name)?))) {
            let held = cells::get(&site.node.view, &fact.name).unwrap();
            if held.join(&fact.cell, fact.name.kind().merge()) == held {
                knows.entry(fact.name.clone()).or_default().extend(writes);
            }
        }
    }

    pub(super) fn check_arrival(&self, site: &Site, knows: &Knowledge, from: u32, applied: &Applied) {
        let is_causal = self.is_causal;
        assert!(!is_causal || site.peer(from).dropped == 0, "an honest branch is refused");
        assert!(self.damaged || !is_causal || site.peer(from).differing.is_empty(), "digests differ without damage");
        for write in &applied.writes {
            match (write.key, &write.before, &write.after) {
                (Key::Message(id, seq), None, Some(Value::Message(row))) if is_causal => {
                    let (past, here) = (&self.pasts[&row.id], site.messages(id.0));
                    let missing = past.messages.iter().find(|id| here[..seq as usize].iter().all(|row| row.id != **id));
                    assert_eq!(missing, None, "the answer {} came first in {id}", row.id);
                    let has = |(name, seen): (&Name, &BTreeSet<usize>)| {
                        knows.get(name).is_some_and(|known| seen.is_subset(known))
                    };
                    assert!(past.disablings.iter().all(has), "a text overtook a removal");
                }
                (_, Some(Value::Message(old)), Some(Value::Message(new))) => {
                    assert!(
                        old.deleted_ms == 0 || new.deleted_ms > 0 || self.restored.contains(&new.id),
                        "a deleted text is back"
                    );
                }
                (_, _, Some(Value::SiteCell(row))) => {
                    let is_administrative = matches!(
                        row.name.kind(),
                        Kind::Role | Kind::Disabled | Kind::Setting | Kind::Zone | Kind::Account
                    );
                    let is_of_branch = row.cell.versions.iter().any(|version| Some(version.stamp.site) == self.branch);
                    assert!(!(is_administrative && is_of_branch), "a branch has changed {:?}", row.name);
                    self.check_cell(site, knows, &row.name);
                }
                _ => {}
            }
        }
    }

    fn check_cell(&self, site: &Site, knows: &Knowledge, name: &Name) {
        let Some((known, value)) = knows.get(name).zip(shown(site, name)).filter(|_| !self.untracked.contains(name))
        else {
            return;
        };
        let standing = known.iter().filter(|write| known.iter().all(|other| !self.writes[*other].seen.contains(write)));
        let values: BTreeSet<&String> = standing.map(|write| &self.writes[*write].value).collect();
        match name.kind() {
            Kind::SignOut => return,
            Kind::Topic => assert!(values.contains(&value), "a replaced topic is shown"),
            _ => assert_eq!(Some(&&value), values.first(), "a restriction that nobody lifted does not hold: {name:?}"),
        }
        if name.kind() == Kind::Topic && self.confined.contains_key(&name.scope) {
            let is_listed = conflicts::list(&site.node.view, &site.own(), usize::MAX)
                .unwrap()
                .iter()
                .any(|open| open.name == *name);
            assert_eq!(is_listed, values.len() > 1, "a conflict is hidden or made up");
        }
    }

    pub(super) fn check_end(&self, site: &Site, knows: &Knowledge) {
        knows.keys().for_each(|name| self.check_cell(site, knows, name));
        let mut sends: BTreeMap<_, Vec<&rows::Message>> = BTreeMap::new();
        for (key, value) in site.node.view.iter() {
            match (key, value) {
                (_, Value::Session(row)) if !row.is_phone() => {
                    let name = Name::of_user(Kind::SignOut, row.user);
                    let known =
                        knows.get(&name).filter(|_| !self.untracked.contains(&name)).cloned().unwrap_or_default();
                    let mut unseen = known.difference(&self.sign_outs_seen[&row.id]);
                    assert!(
                        unseen.all(|write| self.writes[*write].value == row.id.to_string()),
                        "a session outlived a sign-out"
                    );
                }
                (Key::Message(id, _), Value::Message(row))
                    if row.client_id.starts_with(&[9; 8]) && site.channel(id.0).is_some() =>
                {
                    sends.entry(&row.client_id).or_default().push(row);
                }
                _ => {}
            }
            if let Some((user, stream, seq)) = read_mark(key, value).filter(|_| !self.rolled_back && self.is_causal) {
                let was_shown =
                    |row: &std::sync::Arc<rows::Message>| row.sender == user || self.shown.contains(&(user, row.id));
                assert!(site.messages(stream)[..seq].iter().all(was_shown), "a message is read that was never shown");
            }
        }
        for copies in sends.values().filter(|copies| copies.iter().all(|row| !self.deleted.contains(&row.id))) {
            let shown = copies.iter().filter(|row| row.deleted_ms == 0).count();
            // Two copies of one site may each have sent it, and a branch hides no duplicate.
            assert!(
                shown == 1 || shown > 1 && (self.rolled_back || self.branch.is_some()),
                "a message is not there exactly once: {copies:?}"
            );
        }
    }
}
