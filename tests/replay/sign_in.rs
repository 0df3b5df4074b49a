//! Directories and second factors: their commands, and what holds of them whoever gives them.

use std::collections::BTreeMap;

use holdfast::core::chat::directories;
use holdfast::core::command::{
    Actor, Command, EnterByDirectory, Envelope, LinkAccounts, Linking, Retold, SetDirectory, SetFactor, SyncDirectory,
    UpdateFactorRules, UseFactor,
};
use holdfast::core::ids::UserId;
use holdfast::core::keys::Key;
use holdfast::core::rows::{DirectorySettings, Factor, FactorRules, GroupRule, Link, Role, Secret, Told, Value};
use holdfast::core::view::{View, ViewExt};

use crate::replay::crowd::{NOBODY, SECRET, Step};
use crate::replay::node::Node;

/// One of each, with every field set.
pub(crate) fn samples(id: u64) -> Vec<Command> {
    let settings = serde_json::from_str(include_str!("../fixtures/directory.json")).unwrap();
    let told = Told {
        username: "li".into(),
        display_name: "李".into(),
        role: 3,
        channels: vec![id],
        out: true,
        mail: "li@corp".into(),
        ..Told::default()
    };
    let secret = || Secret::text(SECRET);
    let factor =
        Factor { secret: secret(), step: 300, offset_steps: -2, recovery: vec![secret()], created_ms: 4, index: 5 };
    vec![
        Command::SetDirectory(Box::new(SetDirectory {
            directory: id,
            version: 2,
            settings,
            secret: Some(secret()),
            by_sync: false,
        })),
        Command::EnterByDirectory(EnterByDirectory { directory: id, person: "7".into(), told: told.clone() }),
        Command::SyncDirectory(SyncDirectory { directory: id, people: vec![Retold { user: id, version: 2, told }] }),
        Command::LinkAccounts(LinkAccounts {
            directory: id,
            accounts: vec![Linking { user: id, person: "7".into() }],
            ..Default::default()
        }),
        Command::SetFactor(SetFactor { user: id, factor: Some(factor) }),
        Command::UseFactor(UseFactor { step: 300, offset_steps: -2, recovery: Some(secret()) }),
        Command::UpdateFactorRules(UpdateFactorRules { rules: FactorRules { version: 2, roles: vec![4, 5] } }),
    ]
}

/// What somebody, or mostly the node where it is the node's to say, does about a user and a channel.
pub(crate) fn command(step: Step, actor: Actor, (user, channel): (u64, u64), view: &dyn View) -> Envelope {
    let (directory, version) = directories::all(view).unwrap().first().map_or((0, 0), |one| (one.id, one.version));
    let (person, role) = (bytes::Bytes::from(vec![step.b % 4]), i32::from(step.b % 6));
    let channels = if step.b & 8 == 0 { vec![channel] } else { Vec::new() };
    let told =
        Told { username: format!("staff{}", step.a % 5), display_name: "S".into(), role, channels, ..Told::default() };
    let command = match step.c % 8 {
        kind if kind == 0 || directory == 0 => {
            let groups = vec![GroupRule { group: "ops".into(), role: Some(role), channel_ids: told.channels }];
            let settings = (step.a > 30).then(|| DirectorySettings { groups, ..DirectorySettings::default() });
            Command::SetDirectory(Box::new(SetDirectory {
                by_sync: false,
                directory,
                version,
                settings,
                secret: Some(Secret::text(SECRET)),
            }))
        }
        1 => Command::EnterByDirectory(EnterByDirectory { directory, person, told }),
        2 | 3 => {
            let user = view
                .row::<holdfast::core::rows::Reference>(identity(directory, &person))
                .unwrap()
                .map_or(NOBODY, |found| found.id);
            let version = view.row::<Link>(Key::Link(UserId(user))).unwrap().map_or(0, |link| link.version);
            let people = vec![Retold { user, version, told: Told { out: step.a & 8 == 0, ..told } }];
            Command::SyncDirectory(SyncDirectory { directory, people })
        }
        4 => Command::LinkAccounts(LinkAccounts {
            directory,
            accounts: vec![Linking { user, person: person.slice(usize::from(step.a < 60)..) }],
            ..Default::default()
        }),
        5 => {
            let factor = (step.a > 60).then(|| Factor { secret: Secret::text(SECRET), ..Factor::default() });
            Command::SetFactor(SetFactor { user: if step.b > 60 { actor.user } else { user }, factor })
        }
        6 => Command::UseFactor(UseFactor { step: step.a.into(), ..UseFactor::default() }),
        _ => Command::UpdateFactorRules(UpdateFactorRules {
            rules: FactorRules { version: u64::from(step.a % 3), roles: vec![role] },
        }),
    };
    Envelope {
        actor: Some(if is_of_node(&command) && step.actor > 30 { Actor::system() } else { actor }),
        command: Some(command),
    }
}

/// Whether it is the node's to say.
pub(crate) const fn is_of_node(command: &Command) -> bool {
    matches!(command, Command::EnterByDirectory(_) | Command::SyncDirectory(_))
}

fn identity(directory: u64, person: &[u8]) -> Key {
    Key::Identity(*blake3::hash(&[&directory.to_be_bytes(), person].concat()).as_bytes().first_chunk().unwrap())
}

/// Each link is found by its person and has a directory, its account has no password, and an owner has none.
pub(crate) fn expect(node: &Node, expected: &mut BTreeMap<Key, u64>) {
    let mut has_local_owner = None;
    for (_, value) in node.view.iter() {
        let Value::User(user) = value else { continue };
        let link = node.view.row::<Link>(Key::Link(UserId(user.id))).unwrap();
        *has_local_owner.get_or_insert(false) |= link.is_none() && user.role() == Role::Owner && !user.disabled;
        if let Some(link) = link {
            assert!(user.password_hash.is_empty() && node.view.get(&Key::Directory(link.directory)).unwrap().is_some());
            assert_eq!(
                expected.insert(identity(link.directory, &link.person), user.id),
                None,
                "somebody has two accounts"
            );
        }
    }
    assert_ne!(has_local_owner, Some(false));
}
