//! Faults that other replicated systems have had, each as a short history.

use holdfast::core::command::{self as c, Actor, Command};
use holdfast::core::keys::Key;
use holdfast::core::refusal::RefusalCode;
use holdfast::core::rows::{MemberRole, Role};
use holdfast::core::sites::commands::{Action, Resolve};
use holdfast::core::sites::name::{Kind, Name};
use holdfast::core::sites::pack::Room;
use holdfast::core::sites::packet::Fact;
use holdfast::core::sites::{Cell, Stamp, Version, conflicts, journal};

use super::agreement;
use super::world::{EVERYTHING, Site, by, message, public_channel, settle};
use crate::replay::crowd::new_user;

const MESH: [(usize, usize); 3] = [(0, 1), (0, 2), (1, 2)];
const DAY_MS: u64 = 86_400_000;

/// Three sites that agree, Mia, and a channel of hers.
pub(super) fn three(last_is_branch: bool) -> ([Site; 3], u64, u64) {
    three_under(c::RULES, last_is_branch)
}

/// The same, where the first has these rules.
pub(super) fn three_under(rules: u32, last_is_branch: bool) -> ([Site; 3], u64, u64) {
    let mut first = Site::founded_under(rules);
    first.init();
    while first.own().indexing {
        first.ok(Actor::system(), Action::Index(100));
    }
    let (second, third) = (first.invite(false), first.invite(last_is_branch));
    let (mia, general) = (first.user_id("mia"), first.channel_id("general"));
    first.zone("all", 0b111, &[mia, general]);
    let mut sites = [first, second, third];
    pass(&mut sites, 1_000);
    settle(&mut sites, &MESH);
    (sites, mia, general)
}

pub(super) fn pass(sites: &mut [Site], ms: u64) {
    sites.iter_mut().for_each(|site| site.node.now_ms += ms);
}

pub(super) fn converge(sites: &mut [Site; 3]) {
    settle(sites, &MESH);
    MESH.iter().for_each(|&(one, other)| agreement::agree(&sites[one], &sites[other], false));
}

pub(super) fn open_conflicts(site: &Site) -> Vec<conflicts::Conflict> {
    conflicts::list(&site.node.view, &site.own(), 100).unwrap()
}

#[test]
fn ten_thousand_sends_with_a_stopped_clock_all_arrive() {
    let (mut sites, mia, general) = three(false);
    (0..10_000).for_each(|number| drop(sites[0].ok(by(mia), message(general, number, &number.to_string()))));
    settle(&mut sites, &[(0, 1)]);
    assert!(sites[1].texts(general).into_iter().eq((0..10_000).map(|number| number.to_string())));
}

#[test]
fn only_a_message_behind_a_newer_one_is_late() {
    let (mut sites, mia, general) = three(false);
    sites[0].ok(by(mia), message(general, 1, "yesterday"));
    pass(&mut sites, DAY_MS);
    sites[1].ok(by(mia), message(general, 2, "today"));
    pass(&mut sites, DAY_MS);
    settle(&mut sites, &[(0, 1)]);
    settle(&mut sites, &[(0, 2)]);
    let late = |site: &Site| Vec::from_iter(site.messages(general).iter().map(|row| row.late_ms > 0));
    assert_eq!(sites.each_ref().map(late), [[false, false], [false, true], [false, false]]);
}

#[test]
fn a_removal_overtakes_a_backlog() {
    let (mut sites, mia, general) = three(false);
    (0..200).for_each(|number| drop(sites[0].ok(by(mia), message(general, number, "backlog"))));
    sites[0].admin(sites[0].update_user(mia, |update| update.disabled = Some(true)));
    let first = sites[0].pack(1, 1_000);
    sites[1].receive(0, &first);
    assert!(sites[1].user(mia).unwrap().disabled && sites[1].texts(general).len() < 20);
}

#[test]
fn a_removal_arrives_while_chat_is_held_back_and_the_chat_follows() {
    let (mut sites, mia, general) = three(false);
    let before = sites[1].texts(general).len();
    (0..200).for_each(|number| drop(sites[0].ok(by(mia), message(general, number, "backlog"))));
    sites[0].admin(sites[0].update_user(mia, |update| update.disabled = Some(true)));
    let control = sites[0].pack_lanes(1, Room { control: EVERYTHING, chat: 0 });
    sites[1].receive(0, &control);
    assert_eq!((sites[1].user(mia).unwrap().disabled, sites[1].texts(general).len()), (true, before));
    let rest = sites[0].pack(1, EVERYTHING);
    sites[1].receive(0, &rest);
    assert_eq!(sites[1].texts(general), sites[0].texts(general));
}

#[test]
fn a_branch_changes_no_kind_of_cell_outside_its_zone() {
    let (mut sites, _, _) = three(true);
    let (adam, secret) = (sites[0].user_id("adam"), sites[0].channel_id("secret"));
    sites[0].ok(by(adam), message(secret, 1, "confidential"));
    converge(&mut sites);
    let id = sites[0].messages(secret)[0].id;
    for kind in Kind::ALL {
        let of_channel = Name::new(*kind, secret);
        let names = [
            Name::of_user(*kind, adam),
            Name::global(*kind, secret),
            Name { user: adam, ..of_channel.clone() },
            Name { id, ..of_channel.clone() },
            of_channel,
        ];
        for (name, value) in names.iter().flat_map(|name| [(name, ""), (name, "true")]) {
            let version = Version { stamp: Stamp { ms: 1 << 42, site: 2, hash: 1 }, value: value.into(), user: 0 };
            let cell = Cell { marks: [(adam, 1)].into(), ..Cell::of(version) };
            let mut packet = sites[2].pack(0, EVERYTHING);
            packet.upto.head.index += 1;
            packet.facts.push(Fact { name: name.clone(), cell, begins_fill: false });
            let applied = sites[0].copy(1).receive(2, &packet).unwrap();
            assert!(applied.writes.iter().all(|write| write.key == Key::SitePeer(2)), "{name:?} was accepted");
        }
    }
    let refused = sites[2].run(Actor::operator(), sites[2].update_user(adam, |update| update.disabled = Some(true)));
    assert_eq!(refused.outcome.unwrap_err().code, RefusalCode::NotAtBranch);
}

#[test]
fn an_admin_who_can_sign_in_at_a_branch_is_a_member_elsewhere() {
    let (mut sites, _, _) = three(true);
    let adam = sites[0].user_id("adam");
    sites[0].zone("all", 0b111, &[adam]);
    converge(&mut sites);
    assert_eq!(sites.each_ref().map(|site| site.user(adam).unwrap().role()), [Role::Member, Role::Member, Role::Admin]);
}

#[test]
fn a_year_old_packet_changes_no_role() {
    let (mut sites, mia, _) = three(false);
    sites[0].admin(sites[0].update_user(mia, |update| update.role = Some(Role::Admin.into())));
    let mut old = sites[0].pack(1, EVERYTHING);
    converge(&mut sites);
    sites[1].admin(sites[1].update_user(mia, |update| update.role = Some(Role::Guest.into())));
    pass(&mut sites, 365 * DAY_MS);
    // As the first packet of a fill, it is applied whatever came before.
    (old.after, old.upto.head.hash) = (None, 1);
    let facts = sites[1].peer(0).facts;
    sites[1].receive(0, &old);
    assert!(sites[1].peer(0).facts > facts);
    converge(&mut sites);
    assert!(sites.iter().all(|site| site.user(mia).unwrap().role() == Role::Guest && open_conflicts(site).is_empty()));
}

#[test]
fn leaving_beats_a_promotion_in_every_order() {
    for (leaves, promotes, first_link) in (0..18).map(|case| (case % 3, (case % 3 + 1 + case / 3 % 2) % 3, case / 6)) {
        let (mut sites, user, channel) = three(false);
        let founder = sites[0].node.crowd.founder();
        sites[leaves].ok(by(user), Command::RemoveMember(c::RemoveMember { channel, user }));
        sites[promotes]
            .ok(founder, Command::PutMember(c::PutMember { channel, user, role: Some(MemberRole::Manager.into()) }));
        settle(&mut sites, &[MESH[first_link]]);
        settle(&mut sites, &MESH);
        assert!(sites.iter().all(|site| site.member(channel, user).is_none()));
    }
}

#[test]
fn an_edit_adds_one_journal_row_at_each_site() {
    let (mut sites, mia, channel) = three(false);
    sites[0].ok(by(mia), message(channel, 1, "first"));
    converge(&mut sites);
    let rows = |site: &Site| site.node.view.iter().filter(|(key, _)| matches!(key, Key::Journal(..))).count();
    let before = sites.each_ref().map(rows);
    sites[1].ok(
        by(mia),
        Command::EditMessage(c::EditMessage { channel, seq: 1, version: 1, body: "second".into(), calls: None }),
    );
    converge(&mut sites);
    assert_eq!(sites.each_ref().map(rows), before.map(|count| count + 1));
}

#[test]
fn every_site_lists_the_losing_version_and_one_decision_ends_it() {
    let (mut sites, _, general) = three(false);
    let founder = sites[0].node.crowd.founder();
    for (site, topic) in sites.iter_mut().zip(["north", "south"]) {
        site.ok(founder.clone(), site.set_topic(general, topic));
    }
    converge(&mut sites);
    for site in &sites {
        let choices = &open_conflicts(site)[0].choices;
        assert_eq!(
            choices.iter().map(|one| (one.value.as_str().unwrap(), one.in_effect)).collect::<Vec<_>>(),
            [("north", false), ("south", true)]
        );
    }
    let open = open_conflicts(&sites[2]).remove(0);
    sites[2].admin(Action::Resolve(Resolve { scope: general, slot: open.slot, digest: open.digest, choice: 0 }));
    converge(&mut sites);
    assert!(
        sites.iter().all(|site| site.channel(general).unwrap().topic == "north" && open_conflicts(site).is_empty())
    );
}

#[test]
fn equal_names_of_users_and_channels_are_listed() {
    let (mut sites, mia, _) = three(false);
    for site in &mut sites[..2] {
        site.admin(Command::CreateUser(new_user("anna".into(), 2)));
        site.ok(by(mia), public_channel("lunch"));
    }
    let later = [sites[1].user_id("anna"), sites[1].channel_id("lunch")];
    converge(&mut sites);
    for site in &sites {
        assert_eq!(conflicts::name_clashes(&site.node.view, 9).unwrap(), later);
        assert!(site.user(later[0]).unwrap().username.starts_with("anna~"));
    }
}

#[test]
fn a_disk_image_that_writes_past_its_old_head_loses_nothing() {
    let (mut sites, mia, general) = three(false);
    let image = sites[0].copy(1);
    (0..3).for_each(|number| drop(sites[0].ok(by(mia), message(general, number, "before"))));
    converge(&mut sites);
    sites[0] = image;
    pass(&mut sites, 1_000);
    (10..40).for_each(|number| drop(sites[0].ok(by(mia), message(general, number, "after"))));
    converge(&mut sites);
    assert_eq!(sites[0].texts(general).len(), 33);
    assert!(sites[0].peer(1).rewound_ms > 0, "the restore is not noticed");
}

#[test]
fn nothing_deleted_returns_after_an_absence_beyond_the_journal() {
    let (mut sites, user, channel) = three(false);
    sites[2].ok(by(user), message(channel, 1, "regretted"));
    converge(&mut sites);
    sites[0].ok(by(user), Command::DeleteMessage(c::DeleteMessage { channel, seq: 1, version: 1 }));
    sites[0].ok(by(user), Command::RemoveMember(c::RemoveMember { channel, user }));
    settle(&mut sites, &[(0, 1)]);
    pass(&mut sites, 100 * DAY_MS);
    for site in &mut sites {
        site.ok(by(user), public_channel(&format!("new-{}", site.own().number)));
        let last = journal::expired(&site.node.view, &site.own(), site.node.now_ms).unwrap().unwrap();
        site.ok(Actor::system(), Action::Trim(last));
    }
    let filled = sites[0].peer(2).filled;
    converge(&mut sites);
    assert!(sites[0].peer(2).filled > filled);
    assert!(sites.iter().all(|site| site.texts(channel) == [""] && site.member(channel, user).is_none()));
}

#[test]
fn the_facts_of_a_site_that_is_removed_in_mid_flight_stop() {
    let (mut sites, mia, general) = three(false);
    sites[2].ok(by(mia), message(general, 1, "passed on"));
    let first = sites[2].pack(1, EVERYTHING);
    sites[1].receive(2, &first);
    sites[2].ok(by(mia), message(general, 2, "too late"));
    let second = sites[2].pack(1, EVERYTHING);
    sites[0].admin(Action::Remove(2));
    settle(&mut sites, &[(0, 1)]);
    assert_eq!(sites[1].receive(2, &second).unwrap().outcome.unwrap_err().code, RefusalCode::SiteRemoved);
    assert!(sites[..2].iter().all(|site| site.texts(general) == ["passed on"]));
}

#[test]
fn disabling_holds_after_a_restore_with_the_clock_set_back() {
    let (mut sites, mia, _) = three(false);
    let image = sites[0].copy(1);
    for disabled in [true, false] {
        pass(&mut sites, DAY_MS);
        sites[0].admin(sites[0].update_user(mia, |update| update.disabled = Some(disabled)));
    }
    converge(&mut sites);
    sites[0] = image;
    sites[0].admin(sites[0].update_user(mia, |update| update.disabled = Some(true)));
    converge(&mut sites);
    assert!(sites.iter().all(|site| site.user(mia).unwrap().disabled));
}

#[test]
fn two_owners_who_disable_each_other_raise_no_owner() {
    let (mut sites, _, _) = three(false);
    let owners = ["founder", "olga"].map(|name| sites[0].user_id(name));
    for (at, site) in sites[..2].iter_mut().enumerate() {
        site.ok(by(owners[at]), site.update_user(owners[1 - at], |update| update.disabled = Some(true)));
    }
    converge(&mut sites);
    assert!(sites.iter().all(|site| site.own().no_owner));
    sites[2].admin(sites[2].update_user(owners[0], |update| update.disabled = Some(false)));
    converge(&mut sites);
    assert!(sites.iter().all(|site| !site.own().no_owner));
}

#[test]
fn a_restored_hub_goes_on_with_its_branch_and_takes_back_what_it_lost_only_on_request() {
    let (mut sites, mia, channel) = three(true);
    let image = sites[0].copy(2);
    sites[0].ok(by(mia), message(channel, 1, "lost at the hub"));
    settle(&mut sites, &[(0, 2)]);
    sites[0] = image;
    sites[2].ok(by(mia), Command::React(c::React { channel, seq: 1, emoji: "👍".into(), back: false }));
    sites[2].ok(by(mia), message(channel, 2, "from the branch"));
    settle(&mut sites, &[(0, 2)]);
    assert_eq!(sites[0].texts(channel), ["from the branch"]);
    assert_eq!(sites[0].peer(2).unrepaired, [channel]);
    sites[0].admin(Action::Recover(2));
    converge(&mut sites);
    assert_eq!(sites[0].texts(channel), ["from the branch", "lost at the hub"]);
    assert!(sites[0].peer(2).unrepaired.is_empty() && sites[0].peer(2).recovery == 0);
}

#[test]
fn exactly_one_site_has_the_timer_of_a_scheduled_message() {
    let (mut sites, mia, channel) = three(false);
    let at_ms = sites[2].node.now_ms + DAY_MS;
    sites[2].ok(by(mia), Command::Plan(c::Plan { channel, seq: 0, body: "later".into(), at_ms }));
    let timers = |sites: &mut [Site; 3]| {
        settle(sites, &MESH);
        sites.each_ref().map(|site| site.node.view.iter().any(|(key, _)| matches!(key, Key::DueAt(..))))
    };
    assert_eq!(timers(&mut sites), [false, false, true]);
    sites[0].zone("second", 0b010, &[channel]);
    assert_eq!(timers(&mut sites), [false, true, false]);
    sites[0].zone("all", 0b111, &[channel]);
    assert_eq!(timers(&mut sites), [false, false, true]);
    for (site, successor, expected) in [(2, Some(1), 1), (1, Some(0), 0), (2, None, 2), (1, None, 2)] {
        sites[0].admin(Action::SetLost(holdfast::core::sites::commands::SetLost { site, successor }));
        assert_eq!(timers(&mut sites), [0, 1, 2].map(|number| number == expected));
    }
    sites[1].admin(Action::Remove(2));
    assert_eq!(timers(&mut sites)[..2], [true, false]);
}

/// A site that is a pair without a witness splits. Part of the losing node's tail has reached another site.
#[test]
fn a_diverged_tail_reaches_the_other_sites_once() {
    for seed in super::seeds() {
        let ((mut sites, mia, general), mut random) = (three(false), crate::replay::Random(seed));
        sites[1].node.crowd = sites[0].node.crowd.clone();
        let (fork, winner) = (sites[1].copy(1), sites[1].copy(2));
        for part in 0..2 {
            sites[1].run(by(mia), message(general, part, "in the tail"));
            for _ in 0..60 {
                let commands = sites[1].node.step(random.step()).into_iter().take(3);
                for envelope in commands.filter(|one| !matches!(one.command, Some(Command::NoteRestore(_)))) {
                    sites[1].run(envelope.actor.unwrap(), envelope.command.unwrap());
                }
            }
            settle(&mut sites, &MESH[..usize::from(part == 0)]);
        }
        let loser = std::mem::replace(&mut sites[1], winner);
        sites[1].node.now_ms = loser.node.now_ms + 1;
        settle(&mut sites, &MESH[..seed as usize % 2]);
        for item in holdfast::core::merge::salvage(&fork.node.view, &loser.log[fork.log.len()..]).unwrap().items {
            sites[1].run(Actor::system(), Command::Salvage(item));
        }
        println!("seed {seed}");
        converge(&mut sites);
        sites.iter().for_each(agreement::is_consistent);
        for sent in loser.messages(general).iter().filter(|row| row.body == "in the tail") {
            assert_eq!(
                sites[2].messages(general).iter().filter(|row| row.id == sent.id && row.body == sent.body).count(),
                1
            );
        }
    }
}

#[test]
fn verify_finds_damaged_rows_and_a_repair_restores_them() {
    use holdfast::core::ids::ChannelId;
    use holdfast::core::sites::{commands::Repair, verify};
    use holdfast::core::view::{View as _, Write};
    let (mut sites, mia, scope) = three(false);
    sites[0].ok(by(mia), message(scope, 1, "kept"));
    converge(&mut sites);
    let (key, site) = (Key::Channel(ChannelId(scope)), &mut sites[1]);
    let damaged = holdfast::core::rows::Channel { topic: "damage".into(), ..(*site.channel(scope).unwrap()).clone() };
    site.node.view.commit(&[Write { key, before: site.node.view.get(&key).unwrap(), after: Some(damaged.into()) }]);
    let verdict = verify::check(&site.node.view, &site.own(), scope).unwrap();
    assert!(!verdict.wrong.is_empty());
    site.ok(Actor::system(), Action::Repair(Repair { scope, correction: verdict.correction }));
    converge(&mut sites);
    agreement::is_consistent(&sites[1]);
}

#[test]
fn what_was_done_after_a_takeover_stands_when_the_site_returns() {
    let (mut sites, mia, channel) = three(false);
    let (client_id, first) = (holdfast::core::chat::planned::scheduled::client_id(7), sites[1].texts(channel).len());
    let scheduled =
        Command::SendMessage(c::SendMessage { channel, client_id, body: "due".into(), ..Default::default() });
    for at in [0, 1] {
        sites[at].ok(by(mia), message(channel, 1, "meet at 3"));
        sites[at].ok(by(mia), message(channel, 2, "a secret"));
        pass(&mut sites, 12_000);
    }
    sites[1].ok(by(mia), scheduled.clone());
    let seq = first as u64 + 1;
    sites[1].ok(
        by(mia),
        Command::EditMessage(c::EditMessage { channel, seq, version: 1, body: "meet at 5".into(), calls: None }),
    );
    sites[1].ok(by(mia), Command::DeleteMessage(c::DeleteMessage { channel, seq: seq + 1, version: 1 }));
    pass(&mut sites, DAY_MS);
    sites[0].ok(by(mia), scheduled);
    converge(&mut sites);
    assert_eq!(sites[1].texts(channel)[first..], ["meet at 5", "", "due", "", "", ""]);
}
