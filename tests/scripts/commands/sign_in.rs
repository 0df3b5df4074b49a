//! Directories and second factors.

use holdfast::core::command::{
    Command, EnterByDirectory, LinkAccounts, Linking, Retold, SetDirectory, SetFactor, SyncDirectory,
    UpdateFactorRules, UseFactor,
};
use holdfast::core::ids::UserId;
use holdfast::core::keys::Key;
use holdfast::core::rows::{Directory, DirectorySettings, Factor, FactorRules, GroupRule, Link, Role, Secret, Told};
use holdfast::core::view::ViewExt;

use super::{Line, Made, ids, number};
use crate::scripts::world::World;

/// All of one directory: `directory corp role=admin channels=hall url=a secret=x end=true`; `enter li person=7`, `told li out=true`,
/// both with `name`, `role` and `channels`; `link mia person=8`. `factor mia secret=x`, `code 5`, `code 0 recovery=r`, `demand 1 role=admin`.
pub(super) fn command(world: &World, line: &Line) -> Made<(Command, Option<String>)> {
    let (what, name) = (line.word(0)?, line.word(1)?);
    let (directory, user) = (world.names.id('@', "corp").unwrap_or(0), world.names.id('@', name).unwrap_or(0));
    let role = serde_json::from_value::<Role>(line.option("role").unwrap_or("member").into()).unwrap().into();
    let (username, channels) =
        (line.option("name").unwrap_or(name).to_owned(), ids(world, '#', line.option("channels"))?);
    let told = Told {
        display_name: username.to_uppercase(),
        username,
        role,
        channels,
        out: line.flag("out")? == Some(true),
        ..Told::default()
    };
    let (person, secret) = (line.text("person").unwrap_or_default().into(), line.option("secret").map(Secret::text));
    let command = match what {
        "directory" => {
            let groups = vec![GroupRule { group: "ops".into(), role: Some(role), channel_ids: told.channels }];
            let settings =
                DirectorySettings { groups, urls: Vec::from_iter(line.text("url")), ..DirectorySettings::default() };
            let version = world.view.row::<Directory>(Key::Directory(directory)).unwrap().map_or(0, |row| row.version);
            let settings = line.option("end").is_none().then_some(settings);
            let by_sync = line.flag("sync")? == Some(true);
            Command::SetDirectory(Box::new(SetDirectory { directory, version, settings, secret, by_sync }))
        }
        "enter" => Command::EnterByDirectory(EnterByDirectory { directory, person, told }),
        "told" => {
            let version =
                line.number("v")?.unwrap_or(world.view.row::<Link>(Key::Link(UserId(user))).unwrap().unwrap().version);
            Command::SyncDirectory(SyncDirectory { directory, people: vec![Retold { user, version, told }] })
        }
        "link" => Command::LinkAccounts(LinkAccounts {
            directory,
            accounts: vec![Linking { user, person }],
            ..Default::default()
        }),
        "factor" => {
            let factor = secret.map(|secret| Factor { secret, recovery: vec![Secret::text("r")], ..Factor::default() });
            Command::SetFactor(SetFactor { user, factor })
        }
        "code" => Command::UseFactor(UseFactor {
            step: number(name)?,
            offset_steps: 0,
            recovery: line.option("recovery").map(Secret::text),
        }),
        _ => Command::UpdateFactorRules(UpdateFactorRules {
            rules: FactorRules { version: number(name)?, roles: vec![role] },
        }),
    };
    Ok((command, (user == 0 && matches!(what, "directory" | "enter")).then(|| format!("@{name}"))))
}
