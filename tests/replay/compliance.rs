//! Two-person approvals: deadlines, single use, and who counts as a second person.

use holdfast::core::chat::Reply;
use holdfast::core::command::{
    Actor, Command, CreateUsers, Envelope, LinkAccounts, Linking, NewUser, SetDirectory, SetFactor, SetPassword,
    UpdateUser,
};
use holdfast::core::compliance::commands::{Action, ApprovalRequest, ExportNote, ExportScope};
use holdfast::core::compliance::row::ExportKey;
use holdfast::core::compliance::{approvals, independence};
use holdfast::core::ids::UserId;
use holdfast::core::keys::Key;
use holdfast::core::refusal::RefusalCode::{self, ApprovalClosed, ApprovalRequired, ApproverNotIndependent, Forbidden};
use holdfast::core::rows::{self, Role, Secret};
use holdfast::core::view::ViewExt as _;
use holdfast::limits::{APPROVAL_MS, APPROVALS_PER_ADMIN_MAX, APPROVER_INDEPENDENCE_MS, PAGE_CHUNK_ROWS};

use super::node::Node;

const OPERATOR: u64 = 0;

pub(crate) fn sample() -> Command {
    let key = Some(ExportKey { seed: Secret::text("seed") });
    Action::StartExport(ExportNote { scope: ExportScope::Public.into(), key, ..ExportNote::default() }).into()
}

/// The other actions, with their names in the fixture.
pub(crate) fn actions(id: u64) -> [(&'static str, Command); 6] {
    [
        ("approval_request", request().into()),
        ("approval_approve", Action::Approve(id).into()),
        ("approval_reject", Action::Reject(id).into()),
        ("approval_withdraw", Action::Withdraw(id).into()),
        ("export_finish", Action::FinishExport(export(id, 1)).into()),
        ("export_download", Action::DownloadExport(export(id, 1)).into()),
    ]
}

fn request() -> Action {
    Action::Request(ApprovalRequest { subject: 0, reason: "审计".to_owned(), terms: None })
}

fn export(approval: u64, hash: u8) -> ExportNote {
    ExportNote { scope: ExportScope::Everything.into(), approval, manifest_hash: vec![hash; 32].into(), key: None }
}

struct Company(Node);

impl Company {
    /// With three owners whom the operator has created.
    fn new() -> (Self, [u64; 3]) {
        let mut node = Node::default();
        node.begin_epoch();
        for envelope in node.founding() {
            let entry = node.command(&node.by_founder(envelope));
            node.apply(&entry);
        }
        let mut company = Self(node);
        let owners = [(); 3].map(|()| company.create_owner(OPERATOR));
        (company, owners)
    }

    fn run(&mut self, user: u64, command: impl Into<Command>) -> Result<Reply, RefusalCode> {
        let actor = if user == OPERATOR { Actor::operator() } else { Actor::user_only(UserId(user)) };
        self.0.now_ms += 1;
        let entry = self.0.command(&Envelope { actor: Some(actor), command: Some(command.into()) });
        self.0.apply(&entry).outcome.map_err(|refusal| refusal.code)
    }

    fn new_owner(&self) -> NewUser {
        NewUser {
            username: format!("owner{}", self.0.index),
            role: Role::Owner.into(),
            password_hash: "hash".into(),
            ..NewUser::default()
        }
    }

    fn create_owner(&mut self, by: u64) -> u64 {
        let Ok(Reply::User(user)) = self.run(by, Command::CreateUser(self.new_owner())) else { panic!("refused") };
        user.id.0
    }

    fn set_role(&mut self, by: u64, user: u64, role: Role) {
        let version = self.0.view.row::<rows::User>(Key::User(UserId(user))).unwrap().unwrap().version;
        self.run(
            by,
            Command::UpdateUser(UpdateUser { user, version, role: Some(role.into()), ..UpdateUser::default() }),
        )
        .unwrap();
    }

    fn set_password(&mut self, by: u64, user: u64) {
        self.run(by, Command::SetPassword(SetPassword { user, password_hash: "new".into(), ..SetPassword::default() }))
            .unwrap();
    }

    fn reset_factor(&mut self, by: u64, user: u64) {
        for (actor, factor) in [(user, Some(rows::Factor::default())), (by, None)] {
            self.run(actor, Command::SetFactor(SetFactor { user, factor })).unwrap();
        }
    }

    fn link_to_directory(&mut self, configured_by: u64, linked_by: u64, user: u64) {
        let new = SetDirectory {
            settings: Some(rows::DirectorySettings::default()),
            secret: Some(Secret::text("x")),
            ..SetDirectory::default()
        };
        let Ok(Reply::Directory(id)) = self.run(configured_by, Command::SetDirectory(new.into())) else {
            panic!("refused")
        };
        let accounts = vec![Linking { user, person: "person".into() }];
        self.run(linked_by, Command::LinkAccounts(LinkAccounts { directory: id.0, accounts, ..Default::default() }))
            .unwrap();
    }

    fn request(&mut self, by: u64) -> u64 {
        let Ok(Reply::Approval(id)) = self.run(by, request()) else { panic!("refused") };
        id
    }

    /// Also checks that it does not matter who asks.
    fn are_independent(&mut self, one: u64, other: u64) -> bool {
        let [forwards, backwards] = [(one, other), (other, one)].map(|(requester, approver)| {
            let id = self.request(requester);
            independence::require(&self.0.view, &approvals::find(&self.0.view, id).unwrap(), UserId(approver)).is_ok()
        });
        assert_eq!(forwards, backwards);
        forwards
    }
}

#[test]
fn an_approval_allows_one_export_in_time_while_both_are_admins() {
    let (mut company, [ann, bob, cai]) = Company::new();
    let [undecided, rejected, withdrawn, unused, used] = [(); 5].map(|()| company.request(ann));
    assert_eq!(company.run(ann, Action::Approve(used)), Err(ApproverNotIndependent));
    assert_eq!(company.run(OPERATOR, Action::Approve(used)), Err(Forbidden));
    assert_eq!(company.run(cai, Action::Withdraw(used)), Err(Forbidden));
    for action in [withdrawn, unused, used]
        .map(Action::Approve)
        .into_iter()
        .chain([Action::Reject(rejected), Action::Withdraw(withdrawn)])
    {
        company.run(bob, action).unwrap();
    }
    for id in [rejected, withdrawn] {
        assert_eq!(company.run(cai, Action::Approve(id)), Err(ApprovalClosed));
        assert_eq!(company.run(ann, Action::StartExport(export(id, 0))), Err(ApprovalClosed));
        assert_eq!(company.run(ann, Action::FinishExport(export(id, 1))), Err(ApprovalClosed));
    }
    for _attempt in 0..2 {
        company.run(ann, Action::StartExport(export(used, 0))).unwrap();
    }
    company.0.now_ms += APPROVAL_MS;
    assert_eq!(company.run(bob, Action::Approve(undecided)), Err(ApprovalClosed));
    assert_eq!(company.run(ann, Action::StartExport(export(unused, 0))), Err(ApprovalClosed));
    company.run(ann, Action::FinishExport(export(used, 1))).unwrap();
    assert_eq!(company.run(ann, Action::FinishExport(export(used, 2))), Err(ApprovalClosed));
    company.run(ann, Action::DownloadExport(export(used, 1))).unwrap();
    company.set_role(cai, bob, Role::Auditor);
    assert_eq!(company.run(ann, Action::DownloadExport(export(used, 1))), Err(ApprovalRequired));

    for _ in 0..APPROVALS_PER_ADMIN_MAX {
        company.request(ann);
    }
    assert_eq!(company.run(ann, request()), Err(RefusalCode::TooManyApprovals));
}

#[test]
fn control_of_the_other_account_counts_for_a_week() {
    let ways: [fn(&mut Company, u64, u64); 5] = [
        Company::set_password,
        Company::reset_factor,
        |company, by, user| company.set_role(by, user, Role::Admin),
        |company, by, user| company.link_to_directory(by, OPERATOR, user),
        |company, by, user| company.link_to_directory(OPERATOR, by, user),
    ];
    for take_control in ways {
        let (mut company, [ann, bob, cai]) = Company::new();
        company.set_role(ann, bob, Role::Owner);
        assert!(company.are_independent(ann, bob), "an edit that keeps the role does not count");
        take_control(&mut company, ann, bob);
        company.0.now_ms += APPROVER_INDEPENDENCE_MS - 60_000;
        assert!(!company.are_independent(ann, bob) && company.are_independent(cai, bob));
        company.0.now_ms += 60_000;
        assert!(company.are_independent(ann, bob));
    }
}

#[test]
fn further_accounts_and_audit_records_do_not_hide_control() {
    let (mut company, [ann, bob, _]) = Company::new();
    let created = company.create_owner(ann);
    let indirect = company.create_owner(created);
    let import = CreateUsers { people: vec![company.new_owner()], ..CreateUsers::default() };
    let Ok(Reply::People(people)) = company.run(ann, Command::CreateUsers(import)) else { panic!("refused") };
    for _ in 0..PAGE_CHUNK_ROWS {
        company.set_password(indirect, indirect);
    }
    for (one, other) in [(ann, created), (ann, indirect), (people[0].id.0, indirect)] {
        assert!(!company.are_independent(one, other) && company.are_independent(bob, other));
    }
}
