//! Sign-in rules over time, and duties, at several sites.

use holdfast::core::chat::Reply;
use holdfast::core::command::{
    Actor, Command, CreateSession, LinkAccounts, Linking, NewUser, RevokeSession, SetDirectory, SetPassword,
};
use holdfast::core::event::Event;
use holdfast::core::ids::{SessionId, UserId};
use holdfast::core::refusal::RefusalCode;
use holdfast::core::rows::{DirectorySettings, Role, Secret};
use holdfast::core::security::commands::{Action, AssignDuty, Candidates};
use holdfast::core::security::row::{Duty, SignInRules};
use holdfast::core::security::{duties, idle, locks, passwords, rules, unused};
use holdfast::core::sites::name::Kind;
use holdfast::core::sites::profile::{self, Profile};

use super::traps::{converge, pass, three};
use super::world::{Site, by, message, sixteen};

const MINUTE_MS: u64 = 60_000;
const DAY_MS: u64 = 86_400_000;

/// Three sites with the preset's rules, which are refused while one site is too old; Mia, and a channel of hers.
fn with_rules(last_is_branch: bool) -> ([Site; 3], u64, u64) {
    let (mut sites, mia, general) = three(last_is_branch);
    let update = Action::UpdateRules(SignInRules { version: 1, unused_days: 30, ..SignInRules::MLPS });
    for annexes in [false, true] {
        let published = Profile { annexes, addresses: vec!["https://second.example".into()], ..Profile::default() };
        sites[1].ok(Actor::system(), profile::action(Kind::SiteProfile, 0, &published));
        converge(&mut sites);
        let refusal = sites[0].run(Actor::operator(), update.clone()).outcome.err().map(|refusal| refusal.code);
        assert_eq!(refusal, (!annexes).then_some(RefusalCode::SiteTooOld));
    }
    converge(&mut sites);
    (sites, mia, general)
}

fn create(site: &mut Site, name: &str, role: Role) -> u64 {
    let new = NewUser { username: name.into(), role: role.into(), password_hash: "hash".into(), ..NewUser::default() };
    site.admin(Command::CreateUser(new));
    site.user_id(name)
}

fn sign_in(site: &mut Site, user: u64) -> SessionId {
    let new =
        CreateSession { user, token_hash: sixteen(site.node.now_ms + site.node.index), ..CreateSession::default() };
    let Ok(Reply::Session(session)) = site.ok(by(user), Command::CreateSession(new)).outcome else {
        panic!("no session")
    };
    session.id
}

#[test]
fn sessions_locks_and_passwords_end_on_time() {
    let (mut sites, mia, _) = with_rules(true);
    let bot = create(&mut sites[0], "robot", Role::Bot);
    let [busy, quiet, _] = [mia, mia, bot].map(|user| sign_in(&mut sites[0], user));
    converge(&mut sites);
    let fail = |site: &mut Site, times| {
        (0..times).for_each(|_| drop(site.ok(Actor::system(), Action::CountFailure(mia))));
        locks::locked_until(&site.node.view, UserId(mia), site.node.now_ms).unwrap().is_some()
    };
    assert!(!fail(&mut sites[2], 4));
    sign_in(&mut sites[2], mia);
    assert_eq!([4, 1].map(|times| fail(&mut sites[2], times)), [false, true]);
    pass(&mut sites, 29 * MINUTE_MS);
    assert!(fail(&mut sites[2], 1));
    sites[0].ok(Actor::system(), Action::NoteActivity(busy.0));
    pass(&mut sites, 2 * MINUTE_MS);
    assert!(!fail(&mut sites[2], 1), "failures during a lock do not extend it");

    sites[0].ok(Actor::system(), Action::NoteActivity(quiet.0));
    let found = |site: &Site| idle::find(&site.node.view, site.node.now_ms).unwrap();
    assert_eq!((found(&sites[0]), found(&sites[1])), (vec![quiet.0], vec![]));
    let ended = sites[0].ok(Actor::system(), Action::EndIdle(Candidates { ids: vec![busy.0, quiet.0] }));
    assert_eq!(ended.events, [Event::SessionEnded { user: UserId(mia), session: quiet }]);

    let is_expired = |site: &Site, user| {
        passwords::is_expired(&site.node.view, &site.user(user).unwrap(), site.node.now_ms).unwrap()
    };
    pass(&mut sites, 89 * DAY_MS);
    assert!(!is_expired(&sites[1], mia));
    pass(&mut sites, DAY_MS);
    assert_eq!([mia, bot].map(|user| is_expired(&sites[1], user)), [true, false]);
    sites[2].ok(
        by(mia),
        Command::SetPassword(SetPassword { user: mia, password_hash: "new".into(), ..SetPassword::default() }),
    );
    converge(&mut sites);
    assert!(!is_expired(&sites[1], mia));
}

#[test]
fn an_account_is_not_unused_because_of_a_clock_a_silent_site_or_work_elsewhere() {
    let (mut sites, mia, general) = with_rules(true);
    let [absent, bot, owner] = [("absent", Role::Member), ("robot", Role::Bot), ("spare", Role::Owner)]
        .map(|(name, role)| create(&mut sites[0], name, role));
    let mut disabled_after = |steps: u64, step_days: u64, is_linked: bool| {
        for _ in 0..steps {
            pass(&mut sites, step_days * DAY_MS);
            let (session, client) = (sign_in(&mut sites[2], mia), sites[1].node.now_ms);
            sites[2].ok(by(mia), Command::RevokeSession(RevokeSession::new(UserId(mia), session)));
            sites[1].ok(by(mia), message(general, client, "traffic"));
            if is_linked {
                converge(&mut sites);
            }
            let ids = unused::find(&sites[0].node.view, sites[0].node.now_ms).unwrap();
            sites[0].ok(Actor::system(), Action::DisableUnused(Candidates { ids }));
        }
        Vec::from_iter([mia, absent, bot, owner].into_iter().filter(|id| sites[0].user(*id).unwrap().disabled))
    };
    assert!(disabled_after(1, 3_650, true).is_empty(), "the clock jumps");
    assert!(disabled_after(20, 2, false).is_empty(), "the other sites are silent");
    assert!(disabled_after(15, 2, true).is_empty(), "the period starts again");
    assert_eq!(disabled_after(2, 2, true), [absent]);
}

#[test]
fn concurrent_assignments_leave_one_duty_and_every_site_protects_its_holder() {
    let (mut sites, ..) = with_rules(false);
    let assign = |user, duty: Duty| Action::AssignDuty(AssignDuty { user, duty: Some(duty.into()) });
    for duty in [Duty::System, Duty::Security, Duty::Audit] {
        let user = create(&mut sites[0], duty.name(), if duty == Duty::Audit { Role::Auditor } else { Role::Admin });
        sites[0].admin(assign(user, duty));
    }
    sites[0].admin(Action::SetSeparation(true));
    let (user, owner) = (create(&mut sites[0], "both", Role::Admin), create(&mut sites[0], "spare", Role::Owner));
    converge(&mut sites);
    sites[0].admin(assign(user, Duty::System));
    pass(&mut sites, 1_000);
    sites[1].admin(assign(user, Duty::Compliance));
    converge(&mut sites);
    assert!(sites.iter().all(|site| duties::of(&site.node.view, UserId(user)).unwrap() == Some(Duty::Compliance)));

    let new = SetDirectory {
        settings: Some(DirectorySettings::default()),
        secret: Some(Secret::text("x")),
        ..SetDirectory::default()
    };
    let Ok(Reply::Directory(id)) = sites[2].admin(Command::SetDirectory(new.into())).outcome else {
        panic!("no directory")
    };
    let link = LinkAccounts {
        directory: id.0,
        accounts: vec![Linking { user, person: "person".into() }],
        ..Default::default()
    };
    assert_eq!(
        sites[2].run(by(owner), Command::LinkAccounts(link)).outcome.unwrap_err().code,
        RefusalCode::DutyHolderProtected
    );
}

#[test]
fn concurrent_sign_in_rules_merge_to_the_stricter_value_of_each() {
    let (mut sites, ..) = with_rules(false);
    let old = (*rules::of(&sites[0].node.view).unwrap()).clone();
    sites[0].admin(Action::UpdateRules(SignInRules { idle_minutes: 10, lock_failures: 10, ..old.clone() }));
    pass(&mut sites, MINUTE_MS);
    sites[1].admin(Action::UpdateRules(SignInRules { idle_minutes: 60, lock_failures: 3, ..old }));
    converge(&mut sites);
    for site in &sites {
        let rules = rules::of(&site.node.view).unwrap();
        assert_eq!((rules.idle_minutes, rules.lock_failures), (10, 3));
        let conflicts = super::traps::open_conflicts(site);
        assert_eq!(Vec::from_iter(conflicts[0].choices.iter().map(|one| one.in_effect)), [false, false, true]);
    }
}
