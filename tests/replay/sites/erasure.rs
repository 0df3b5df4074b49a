//! An erasure meets concurrent edits, late messages, diverged tails and restores.

use holdfast::core::assistants::row::{Assistant, Automatic, Desk, Source};
use holdfast::core::assistants::{cases, commands as ai};
use holdfast::core::chat::Reply;
use holdfast::core::command::{self as c, Actor, Command};
use holdfast::core::compliance::commands::Action;
use holdfast::core::compliance::terms::Terms;
use holdfast::core::erasure::{self, commands::ErasureTerms};
use holdfast::core::ids::UserId;
use holdfast::core::keys::Key;
use holdfast::core::retention::{manifest, scan};
use holdfast::core::sites::name::Kind;
use holdfast::core::sites::profile::{self, Profile};
use holdfast::core::{merge, rows};
use holdfast::limits::ERASURE_BATCH_MAX;

use super::agreement::is_consistent;
use super::traps::{converge, open_conflicts, pass, three};
use super::world::{Site, by, message, sixteen};

impl Site {
    fn erase(&mut self, user: u64) {
        let request = crate::replay::erasure::request(Terms::Erasure(ErasureTerms { user, delete_messages: true }));
        let Ok(Reply::Approval(id)) = self.ok(Actor::operator(), request).outcome else { panic!("no approval") };
        self.ok(self.node.crowd.founder(), Action::Approve(id));
        assert!(erasure::unfinished_since(&self.node.view).unwrap().is_some());
        self.run_erasure();
        assert_eq!(erasure::unfinished_since(&self.node.view).unwrap(), None);
    }

    /// Runs the job to its end, with every step twice.
    pub(super) fn run_erasure(&mut self) {
        for _ in 0..1_000 {
            let Some(step) = erasure::next_step(&self.node.view, self.node.now_ms).unwrap() else { return };
            self.ok(Actor::system(), step.clone());
            self.ok(Actor::system(), step);
        }
        panic!("the erasure job does not end");
    }

    /// The rows that have the marker, outside the audit log and its copies.
    fn marked_rows(&self) -> Vec<Key> {
        let has = |value: &rows::Value, text: &str| memchr::memmem::find(&value.encode(), text.as_bytes()).is_some();
        let all = scan::values(&self.node.view, Key::FIRST..=Key::LAST).map(Result::unwrap);
        let is_audit =
            |key: &Key| matches!(key, Key::Audit(_) | Key::SiteCell(holdfast::core::sites::audit_copies::SCOPE, _));
        all.filter(|(key, value)| has(value, "zqmark") && !is_audit(key)).map(|(key, _)| key).collect()
    }

    /// Puts the marker into a user's name, keywords, status and a new message.
    fn leave_traces(&mut self, user: u64, channel: u64, number: u64) {
        let text = format!("zqmark {number}");
        self.ok(by(user), self.update_user(user, |update| update.display_name = Some(text.clone())));
        self.ok(by(user), Command::SetKeywords(rows::Keywords { words: vec![text.clone()] }));
        self.ok(by(user), Command::SetStatus(c::SetStatus { text: text.clone(), ..Default::default() }));
        self.ok(by(user), message(channel, number, &text));
    }

    fn forward_last(&mut self, channel: u64, client: u64) {
        let sources = vec![rows::Place { channel, seq: self.messages(channel).len() as u64 }];
        let message = c::SendMessage { channel, client_id: sixteen(client), ..Default::default() };
        self.ok(
            self.node.crowd.founder(),
            Command::SendTranscript(c::SendTranscript { message, sources, salvaged: None }),
        );
    }
}

#[test]
fn nothing_returns_from_sites_that_were_cut_off() {
    let (mut sites, mia, channel) = three(true);
    for site in &mut sites {
        site.ok(
            Actor::system(),
            profile::action(Kind::SiteProfile, 0, &Profile { annexes: true, ..Profile::default() }),
        );
    }
    for client in 0..=ERASURE_BATCH_MAX as u64 {
        sites[0].ok(by(mia), message(channel, 100 + client, "zqmark"));
    }
    sites[0].leave_traces(mia, channel, 1);
    sites[0].forward_last(channel, 2);
    converge(&mut sites);
    assert!(sites.iter().all(|site| !site.marked_rows().is_empty()));
    let before = sites[0].messages(channel);
    sites[0].erase(mia);
    let (seq, forward) = (before.len() as u64, before.last().unwrap());
    let messages = vec![c::RestoredMessage { seq, id: forward.id, body: forward.body.clone(), content: None }];
    sites[0].admin(Command::RestoreMessages(c::RestoreMessages {
        channel,
        messages,
        overwrite: true,
        ..Default::default()
    }));
    assert_eq!(sites[0].marked_rows(), []);
    pass(&mut sites, 1_000);
    sites[1].leave_traces(mia, channel, 3);
    sites[1].forward_last(channel, 4);
    sites[2].leave_traces(mia, channel, 5);
    for _ in 0..3 {
        converge(&mut sites);
        assert!(
            sites
                .iter()
                .all(|site| site.user(mia).is_some_and(|user| user.disabled && !user.display_name.contains("zq")))
        );
        sites.iter_mut().for_each(Site::run_erasure);
    }
    for site in &sites {
        assert_eq!(site.marked_rows(), []);
        assert!(open_conflicts(site).is_empty());
        is_consistent(site);
    }
}

#[test]
fn an_erasure_wins_on_either_side_of_a_fork_and_after_a_restore() {
    let mut fork = Site::founded();
    let (mia, channel) = (fork.user_id("mia"), fork.channel_id("general"));
    fork.leave_traces(mia, channel, 3);
    let (mut erased, mut edited) = (fork.copy(1), fork.copy(2));
    erased.erase(mia);
    edited.leave_traces(mia, channel, 1);
    edited.forward_last(channel, 2);
    for (mut active, tail) in [(erased.copy(1), &edited), (edited.copy(2), &erased)] {
        active.node.now_ms += 60_000;
        for item in merge::salvage(&fork.node.view, &tail.log[fork.log.len()..]).unwrap().items {
            active.ok(Actor::system(), Command::Salvage(item));
        }
        active.run_erasure();
        assert_eq!(active.marked_rows(), []);
        assert!(!merge::has_open_conflicts(&active.node.view).unwrap());
    }
    for command in manifest::read(&erased.node.view).unwrap().into_commands() {
        fork.ok(Actor::system(), command);
    }
    fork.run_erasure();
    // The name stays for e-discovery until an admin has confirmed the restored holds.
    assert!(matches!(fork.marked_rows()[..], [Key::ErasureProgress(_)]));
}

#[test]
fn a_help_desk_loses_its_visitors_name_and_the_answers_that_repeat_them() {
    let mut site = Site::founded();
    let (owner, mia) = (site.node.crowd.founder(), site.user_id("mia"));
    site.leave_traces(mia, site.channel_id("general"), 1);
    let staff =
        c::CreateChannel { kind: rows::ChannelKind::Private.into(), name: "staff".into(), ..Default::default() };
    let Ok(Reply::Entry { entry, .. }) = site.ok(owner.clone(), Command::CreateChannel(staff)).outcome else {
        panic!("no channel")
    };
    let assistant =
        Assistant { desk: Some(Desk { staff_channel: entry.channel.id.0, ..Desk::default() }), ..Assistant::default() };
    site.ok(
        owner,
        ai::Action::Save(ai::SaveAssistant {
            assistant,
            username: "desk".into(),
            display_name: "Desk".into(),
            disabled: false,
        }),
    );
    site.ok(by(mia), ai::Action::OpenCase(site.user_id("desk")));
    let case = cases::channel_id(site.user_id("desk"), UserId(mia));
    site.ok(by(mia), message(case.0, 2, "zqmark?"));
    let asked = site.messages(case.0).remove(0);
    let automatic =
        Automatic { question: asked.id, sources: vec![Source::of(case, 1, &asked)], ..Automatic::default() };
    site.ok(
        Actor::system(),
        ai::Action::Answer(ai::Answer { stream: case.0, body: "zqmark!".into(), automatic, ..Default::default() }),
    );
    assert!([Key::Channel(case), Key::Message(case, 2)].iter().all(|key| site.marked_rows().contains(key)));
    site.erase(mia);
    assert_eq!(site.marked_rows(), []);
}
