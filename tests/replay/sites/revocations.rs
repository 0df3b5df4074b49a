//! For every field that grants access: a revocation survives any concurrent edit of another field, and that edit survives too.

use holdfast::core::assistants::commands::{Action as Ai, SaveAssistant};
use holdfast::core::assistants::row::{Assistant, NamedChannel};
use holdfast::core::chat::apps::commands::{Action as AppAction, AppCommand, CreateApp};
use holdfast::core::command::{self as c, Command};
use holdfast::core::rows::{self, Role, Value};
use holdfast::core::sites::commands::{Action, Resolve};

use super::agreement;
use super::traps::{converge, open_conflicts, pass, three};
use super::world::{Site, sixteen};
use crate::replay::crowd::new_user;

macro_rules! first {
    ($site:expr, $kind:ident) => {
        $site
            .node
            .view
            .iter()
            .find_map(|(_, row)| if let Value::$kind(row) = row { Some((**row).clone()) } else { None })
    };
}

fn by_founder(site: &mut Site, command: Command) {
    site.ok(site.node.crowd.founder(), command);
}

fn prepared(commands: impl Fn(&Site) -> Vec<Command>) -> [Site; 3] {
    let (mut sites, ..) = three(false);
    sites[1].node.crowd = sites[0].node.crowd.clone();
    commands(&sites[0]).into_iter().for_each(|command| by_founder(&mut sites[0], command));
    converge(&mut sites);
    sites
}

/// Two separated sites each give a command, the second one later.
fn concurrently(base: &[Site; 3], commands: [Command; 2]) -> [Site; 3] {
    let mut sites = base.each_ref().map(|site| site.copy(2));
    for (at, command) in commands.into_iter().enumerate() {
        pass(&mut sites, 1_000);
        by_founder(&mut sites[at], command);
    }
    converge(&mut sites);
    sites.iter().for_each(agreement::is_consistent);
    sites
}

/// Every ordered pair of edits must give what both give in sequence.
fn all_pairs<T: PartialEq + std::fmt::Debug>(
    base: &[Site; 3],
    read: impl Fn(&Site) -> T,
    save: impl Fn(&Site, T) -> Command,
    edits: &[&dyn Fn(&mut T)],
) {
    let edited = |numbers: &[usize]| {
        let mut record = read(&base[0]);
        numbers.iter().for_each(|number| edits[*number](&mut record));
        record
    };
    for (one, other) in (0..edits.len()).flat_map(|a| (0..edits.len()).map(move |b| (a, b))).filter(|(a, b)| a != b) {
        assert_ne!(edited(&[one]), edited(&[]), "edit {one} changes nothing");
        for site in concurrently(base, [save(&base[0], edited(&[one])), save(&base[1], edited(&[other]))]) {
            assert_eq!(read(&site), edited(&[one, other]), "edits {one} and {other}");
        }
    }
}

fn with_webhook(site: &Site) -> Vec<Command> {
    let channel = site.channel_id("general");
    vec![Command::CreateWebhook(c::CreateWebhook { channel, name: "alerts".into(), token_hash: sixteen(1) })]
}

fn save_webhook(site: &Site, (name, token): (String, bytes::Bytes)) -> Command {
    let old = first!(site, Webhook).unwrap();
    let token_hash = Some(token).filter(|token| *token != old.token_hash);
    Command::UpdateWebhook(c::UpdateWebhook { webhook: old.id, name: Some(name), token_hash })
}

fn webhook(site: &Site) -> (String, bytes::Bytes) {
    first!(site, Webhook).map(|row| (row.name, row.token_hash)).unwrap()
}

#[test]
fn a_webhook_url_stays_replaced_or_ended() {
    let base = prepared(with_webhook);
    for token in [sixteen(2), bytes::Bytes::new()] {
        all_pairs(&base, webhook, save_webhook, &[&|it| it.0 = "renamed".into(), &|it| it.1 = token.clone()]);
    }
    let renames = [("one", 2), ("two", 1)].map(|(name, token)| save_webhook(&base[0], (name.into(), sixteen(token))));
    let mut sites = concurrently(&base, renames);
    let [open] = &open_conflicts(&sites[2])[..] else { panic!("one conflict") };
    assert_eq!(Vec::from_iter(open.choices.iter().map(|choice| &choice.value)), ["one", "two"]);
    sites[2].admin(Action::Resolve(Resolve {
        scope: open.name.scope,
        slot: open.slot,
        digest: open.digest,
        choice: 0,
    }));
    converge(&mut sites);
    assert_eq!((webhook(&sites[1]), open_conflicts(&sites[1]).len()), (("one".into(), sixteen(2)), 0));
}

#[test]
fn a_site_under_the_released_rules_can_revoke_and_catches_up_when_upgraded() {
    let mut base = prepared(with_webhook);
    base[2].set_rules(3);
    let edits =
        [("alerts", 2), ("renamed", 1)].map(|(name, token)| save_webhook(&base[0], (name.into(), sixteen(token))));
    for (at, edit) in edits.into_iter().enumerate() {
        pass(&mut base, 1_000);
        by_founder(&mut base[at], edit);
    }
    super::world::settle(&mut base, &[(0, 2), (1, 2)]);
    base[2].set_rules(4);
    base[2].upgrade();
    converge(&mut base);
    assert_eq!((webhook(&base[2]), open_conflicts(&base[2]).len()), (("renamed".into(), sixteen(2)), 0));

    base[1].set_rules(3);
    for (at, name) in [(1, "renamed"), (0, "again")] {
        let edit = save_webhook(&base[at], (name.into(), sixteen(3)));
        by_founder(&mut base[at], edit);
        converge(&mut base);
        assert_eq!(webhook(&base[2]), (name.into(), sixteen(3)));
    }
}

fn save_assistant(site: &Site, wanted: Assistant) -> Command {
    let assistant = Assistant { version: first!(site, Assistant).map_or(0, |row| row.version), ..wanted };
    Ai::Save(SaveAssistant { assistant, username: "helper".into(), display_name: "Helper".into(), disabled: false })
        .into()
}

#[test]
fn an_assistant_keeps_its_restrictions() {
    let base = prepared(|site| {
        let knowledge =
            ["general", "secret"].map(|name| NamedChannel { channel: site.channel_id(name), sponsor: 0 }).into();
        vec![save_assistant(site, Assistant { knowledge, guests: true, ..Assistant::default() })]
    });
    let read = |site: &Site| Assistant { version: 0, ..first!(site, Assistant).unwrap() };
    let (mia, secret) = (base[0].user_id("mia"), base[0].channel_id("secret"));
    all_pairs(
        &base,
        read,
        save_assistant,
        &[
            &|it| it.knowledge.retain(|one| one.channel != secret),
            &|it| it.knowledge.retain(|one| one.channel == secret),
            &|it| it.guests = false,
            &|it| it.users = vec![mia],
            &|it| it.instructions = "Be brief.".into(),
            &|it| it.model = "small".into(),
        ],
    );
}

#[test]
fn an_app_keeps_its_restrictions() {
    let command = |app, action| Command::App(AppCommand { app, action: Some(action), ..AppCommand::default() });
    let base = prepared(|_| {
        let origins = vec!["https://a.example".into(), "https://b.example".into()];
        let settings = rows::AppSettings { name: "Portal".into(), origins, role: Role::Member.into() };
        vec![command(0, AppAction::Create(CreateApp { settings, salt: [7; 32].to_vec().into(), key_hash: sixteen(1) }))]
    });
    let save = |site: &Site, settings| command(first!(site, App).unwrap().id, AppAction::Update(settings));
    all_pairs(
        &base,
        |site| first!(site, App).unwrap().settings,
        save,
        &[
            &|it| it.origins.retain(|origin| origin.contains("//a")),
            &|it| it.origins.retain(|origin| origin.contains("//b")),
            &|it| it.role = Role::Guest.into(),
            &|it| it.name = "Shop".into(),
        ],
    );
}

#[test]
fn a_directory_keeps_its_restrictions() {
    let save = |site: &Site, settings| {
        let old = first!(site, Directory).unwrap_or_default();
        let (directory, version, secret) = (old.id, old.version, Some(rows::Secret::text("secret")));
        Command::SetDirectory(Box::new(c::SetDirectory {
            directory,
            version,
            settings: Some(settings),
            secret,
            ..Default::default()
        }))
    };
    let base = prepared(|site| {
        let channel_ids = vec![site.channel_id("general")];
        let groups = vec![rows::GroupRule { group: "ops".into(), role: Some(Role::Admin.into()), channel_ids }];
        vec![save(site, rows::DirectorySettings { groups, ..Default::default() })]
    });
    all_pairs(
        &base,
        |site| first!(site, Directory).unwrap().settings,
        save,
        &[
            &|it| it.groups[0].role = None,
            &|it| it.groups[0].channel_ids.clear(),
            &|it| it.sign_in_group = "staff".into(),
            &|it| it.base = "ou=staff".into(),
            &|it| it.people_filter = "(employee=yes)".into(),
            &|it| it.disabled_filter = "(left=yes)".into(),
            &|it| it.name = "Corporate".into(),
        ],
    );
}

#[test]
fn email_does_not_return_to_an_old_address() {
    let save = |_: &Site, wishes| Command::SetNoticeWishes(wishes);
    let base = prepared(|site| {
        vec![save(site, rows::NoticeWishes { mail_address: "old@example.org".into(), ..Default::default() })]
    });
    all_pairs(
        &base,
        |site| first!(site, NoticeWishes).unwrap(),
        save,
        &[&|it| it.mail_address = "new@example.org".into(), &|it| it.mail_off = true, &|it| it.quiet_to = 420],
    );
}

#[test]
fn an_account_keeps_its_restrictions() {
    let base = prepared(|_| vec![Command::CreateUser(new_user("deputy".into(), Role::Admin.into()))]);
    let user = base[0].user_id("deputy");
    let save = |site: &Site, (role, disabled, name)| {
        site.update_user(user, |it| (it.role, it.disabled, it.display_name) = (Some(role), Some(disabled), Some(name)))
    };
    let read = |site: &Site| site.user(user).map(|row| (row.role, row.disabled, row.display_name.clone())).unwrap();
    all_pairs(&base, read, save, &[&|it| it.0 = Role::Guest.into(), &|it| it.1 = true, &|it| it.2 = "Former".into()]);
}

#[test]
fn a_closed_bot_stays_closed_when_it_gets_a_token() {
    use holdfast::core::view::View as _;
    let mut sites = prepared(|_| {
        vec![Command::CreateUser(c::NewUser {
            password_hash: String::new(),
            ..new_user("monitor".into(), Role::Bot.into())
        })]
    });
    let user = sites[0].user_id("monitor");
    let token =
        |number| Command::SetBotToken(c::SetBotToken { user, token_hash: sixteen(number), channels: Vec::new() });
    by_founder(&mut sites[0], token(1));
    by_founder(&mut sites[0], Command::OpenBot(c::OpenBot { user, open: true }));
    converge(&mut sites);
    by_founder(&mut sites[0], Command::OpenBot(c::OpenBot { user, open: false }));
    pass(&mut sites, 1_000);
    sites[1].admin(token(2));
    converge(&mut sites);
    let key = holdfast::core::keys::Key::OpenBot(holdfast::core::ids::UserId(user));
    assert!(sites.iter().all(|site| site.node.view.get(&key).unwrap().is_none()));
}
