//! What must survive a cut, a restore or the loss of a site: a branch's messages, audit records, texts for the feed, and sessions.

use holdfast::core::command::{self as c, Actor, Command};
use holdfast::core::feed::{self, row::Cursor};
use holdfast::core::ids::{ChannelId, UserId};
use holdfast::core::keys::Key;
use holdfast::core::refusal::RefusalCode;
use holdfast::core::rows::{self, Value};
use holdfast::core::sites::commands::Action;
use holdfast::core::sites::name::Kind;
use holdfast::core::sites::profile::{self, Profile};
use holdfast::core::sites::{audit_copies, restored};
use holdfast::core::view::{View as _, ViewExt as _};

use super::traps::{converge, pass, three};
use super::world::{Site, by, message, settle, sixteen};

fn sign_in(site: &mut Site, user: u64, token: u64) -> u64 {
    let session = c::CreateSession { user, token_hash: sixteen(token), ..Default::default() };
    let writes = site.ok(by(user), Command::CreateSession(session)).writes;
    writes.iter().find_map(|write| if let Key::Session(id) = write.key { Some(id.0) } else { None }).unwrap()
}

fn has_session(site: &Site, id: u64) -> bool {
    site.node.view.get(&Key::Session(holdfast::core::ids::SessionId(id))).unwrap().is_some()
}

/// As servers do. The first site has a feed.
fn publish_profiles(sites: &mut [Site; 3]) {
    for (number, site) in sites.iter_mut().enumerate() {
        let profile = Profile { annexes: true, archives: number == 0, ..Profile::default() };
        site.ok(Actor::system(), profile::action(Kind::SiteProfile, 0, &profile));
    }
    converge(sites);
}

#[test]
fn a_branch_hands_over_what_it_wrote_before_it_lost_a_channel_or_a_user() {
    for moves_user in [false, true] {
        let (mut sites, mia, general) = three(true);
        sites[2].ok(by(mia), message(general, 1, "before"));
        let session = sign_in(&mut sites[2], mia, 1);
        let mut unaware = sites[2].copy(2);
        sites[0].zone("trusted", 0b11, &[if moves_user { mia } else { general }]);
        converge(&mut sites);
        assert_eq!(
            (sites[1].texts(general), has_session(&sites[0], session)),
            (vec!["before".to_owned()], !moves_user)
        );

        unaware.node.now_ms += 1_000;
        unaware.ok(by(mia), message(general, 2, "after its confirmation"));
        sites[0].receive(2, &unaware.pack(0, 1 << 20));
        assert!(sites[0].texts(general) == ["before"] && sites[0].peer(2).dropped > 0);
    }
}

#[test]
fn messages_that_version_0_2_left_at_a_branch_can_be_recovered() {
    let (mut sites, mia, general) = three(true);
    sites.iter_mut().for_each(|site| site.set_rules(3));
    sites[2].ok(by(mia), message(general, 1, "stranded"));
    sites[0].zone("trusted", 0b11, &[general]);
    settle(&mut sites, &[(0, 2)]);
    assert!(sites[0].texts(general).is_empty());
    sites.iter_mut().for_each(|site| site.set_rules(4));
    sites[0].admin(Action::Recover(2));
    settle(&mut sites, &[(0, 2)]);
    assert_eq!(sites[0].texts(general), ["stranded"]);
}

#[test]
fn audit_records_reach_the_trusted_sites_once_and_within_the_zones() {
    let (mut sites, mia, _) = three(true);
    let secret = sites[0].channel_id("secret");
    sites[0].zone("here", 0b1, &[secret]);
    sites[0].ok(sites[0].node.crowd.founder(), sites[0].set_topic(secret, "merger"));
    sign_in(&mut sites[2], mia, 1);
    sites[1].set_rules(3);
    converge(&mut sites);
    sites[1].set_rules(4);
    publish_profiles(&mut sites);
    sites.iter_mut().for_each(Site::upgrade);
    converge(&mut sites);

    let copies = |at: usize, of: u32| audit_copies::page(&sites[at].node.view, &[of], u64::MAX, 1_000).unwrap();
    for (at, of) in [(1, 0), (0, 1), (0, 2), (1, 2)] {
        let own = sites[of]
            .node
            .view
            .iter()
            .filter_map(|(_, row)| if let Value::Audit(row) = row { Some(row) } else { None });
        let own =
            Vec::from_iter(own.filter(|row| row.action != "site.receive").map(|row| (row.action.clone(), row.actor)));
        assert_eq!(
            Vec::from_iter(copies(at, of as u32).iter().rev().map(|(_, row)| (row.action.clone(), row.actor))),
            own
        );
    }
    assert!(copies(1, 0).iter().all(|(_, row)| !row.after.contains("merger")) && copies(2, 0).is_empty());
}

#[test]
fn a_feed_gets_every_text_through_a_relay_and_no_copy_stays() {
    for from_branch in [false, true] {
        let (mut sites, mia, channel) = three(from_branch);
        sites[0].admin(feed::row::Action::Update(feed::samples::feed().settings));
        publish_profiles(&mut sites);
        let start = Cursor::start(&feed::state(&sites[0].node.view).unwrap());
        let edit = |seq, body: &str| {
            Command::EditMessage(c::EditMessage { channel, seq, version: 1, body: body.into(), calls: None })
        };
        let delete = |seq, version| Command::DeleteMessage(c::DeleteMessage { channel, seq, version });
        sites[2].ok(by(mia), message(channel, 1, "text one"));
        converge(&mut sites);
        sites[0].ok(by(mia), delete(1, 1));
        for command in [edit(1, "text two"), message(channel, 2, "text three"), edit(2, "text four"), delete(2, 2)] {
            sites[2].ok(by(mia), command);
        }
        settle(&mut sites, &[(0, 1), (1, 2)]);

        let records = feed::read::page(&sites[0].node.view, start, 100).unwrap().records;
        for text in ["text one", "text two", "text three", "text four"] {
            assert_eq!(records.iter().filter(|record| record.json.contains(text)).count(), 1, "{text}");
            assert!(
                sites[1..].iter().all(|site| site.node.view.iter().all(|row| !format!("{row:?}").contains(text))),
                "{text}"
            );
        }
    }
}

#[test]
fn a_restored_site_changes_nothing_shared_before_it_has_caught_up() {
    let (mut sites, mia, channel) = three(false);
    let [kept, ended] = [1, 2].map(|token| sign_in(&mut sites[0], mia, token));
    let at_ms = sites[0].node.now_ms + 60_000;
    sites[0].ok(by(mia), Command::Plan(c::Plan { channel, seq: 0, body: "later".into(), at_ms }));
    converge(&mut sites);
    sites[1].ok(by(mia), Command::RevokeSession(c::RevokeSession { user: mia, session: ended }));
    pass(&mut sites, 120_000);
    let restore = sites[0].ok(Actor::system(), Command::NoteRestore(c::NoteRestore::default()));
    assert!(
        restore
            .writes
            .iter()
            .all(|write| !matches!(write.key, Key::SiteCell(scope, _) if scope != audit_copies::SCOPE))
    );
    assert_eq!(
        sites[0].run(by(mia), message(channel, 1, "stale")).outcome.unwrap_err().code,
        RefusalCode::SiteCatchingUp
    );
    assert!(restored::is_suspended(&sites[0].node.view, ended).unwrap());

    let mut alone = sites[0].copy(2);
    alone.admin(Action::Resume(true));
    assert!(holdfast::core::chat::planned::due(&alone.node.view, u64::MAX, 9).unwrap().is_empty());
    super::agreement::is_consistent(&alone);

    sites[0].admin(Action::Resume(false));
    converge(&mut sites);
    assert!(sites.iter().all(|site| has_session(site, kept) && !has_session(site, ended)));
    assert!(!restored::is_suspended(&sites[0].node.view, kept).unwrap());
}

#[test]
fn a_rollback_marks_no_unseen_message_as_read() {
    let (mut sites, mia, channel) = three(false);
    let (adam, snapshot) = (sites[0].user_id("adam"), sites[0].copy(2));
    sites[0].ok(by(adam), message(channel, 1, "unseen"));
    converge(&mut sites);
    sites[0] = snapshot;
    pass(&mut sites, 1_000);
    sites[0].ok(by(adam), message(channel, 2, "seen"));
    for (seq, expected) in [(1, [1, 0, 0]), (2, [2; 3])] {
        sites[0].ok(by(mia), Command::MarkRead(c::MarkRead { marks: vec![c::ReadMark { channel, seq }] }));
        converge(&mut sites);
        let key = Key::Membership(UserId(mia), ChannelId(channel));
        assert_eq!(
            sites.each_ref().map(|site| site.node.view.row::<rows::Membership>(key).unwrap().unwrap().read_seq),
            expected
        );
    }
}

#[test]
fn a_restored_site_waits_for_every_linked_site_and_ends_what_only_it_knows() {
    use holdfast::core::sites::commands::{SetLink, SetLost};
    use holdfast::core::sites::takeover;
    let (mut sites, mia, channel) = three(false);
    for site in [1, 2] {
        sites[0].admin(Action::SetLink(SetLink { site, link: Some(Default::default()) }));
    }
    sites[0].zone("here", 0b1, &[mia, channel]);
    let (session, at_ms) = (sign_in(&mut sites[0], mia, 1), sites[0].node.now_ms + 60_000);
    sites[0].ok(by(mia), Command::Plan(c::Plan { channel, seq: 0, body: "later".into(), at_ms }));
    converge(&mut sites);
    pass(&mut sites, 120_000);
    sites[0].ok(Actor::system(), Command::NoteRestore(c::NoteRestore::default()));
    assert!(!has_session(&sites[0], session));
    assert!(holdfast::core::chat::planned::due(&sites[0].node.view, u64::MAX, 9).unwrap().is_empty());
    sites[0].admin(Action::Resume(false));
    for (peer, is_waiting) in [(2, true), (1, false)] {
        let packet = sites[peer].pack(0, 1 << 20);
        sites[0].receive(peer as u32, &packet);
        assert_eq!(sites[0].own().catching_up, is_waiting);
    }
    for (site, successor) in [(0, Some(1)), (1, Some(2))] {
        sites[2].admin(Action::SetLost(SetLost { site, successor }));
    }
    assert_eq!(takeover::heir(&sites[2].node.view, &sites[2].own(), 0).unwrap(), Some(2));
}

#[test]
fn a_rebuilt_site_gets_no_copy_that_was_hidden_before() {
    let (mut sites, mia, general) = three(false);
    let secret = sites[0].channel_id("secret");
    for (client, channel) in [(1, secret), (2, general)] {
        sites[0].ok(by(mia), message(channel, client, "text"));
    }
    sites[0].zone("there", 0b10, &[mia, secret]);
    converge(&mut sites);
    sites[1] = sites[0].invite_as("site 1", false, Some(1));
    sites[0].zone("later", 0b1000, &[general]);
    settle(&mut sites, &[(0, 1)]);
    assert!(sites[1].holds(secret) && sites[1].texts(secret).is_empty());
    assert_eq!((&*sites[1].user(mia).unwrap().password_hash, sites[1].texts(general)), ("", vec!["text".to_owned()]));
}
