//! How people arrange their conversations.

use holdfast::core::chat::sidebar;
use holdfast::core::command::{ArrangeSidebar, Command, MarkUnread};
use holdfast::core::ids::UserId;
use holdfast::core::rows::{Section, SectionKind, Sidebar};

use super::{Line, Made, ids, number};
use crate::scripts::world::World;

/// `sidebar favourites::hall own:Ships:hall,den direct:::folded v=2`: kind, name, conversations. `unread hall 3`: from message 3 on.
pub(super) fn command(world: &World, line: &Line, actor: u64) -> Made<Command> {
    if line.word(0)? == "unread" {
        let channel = world.names.id('#', line.word(1)?)?;
        return Ok(Command::MarkUnread(MarkUnread { channel, seq: number(line.word(2)?)? }));
    }
    let section = |text: &String| {
        let mut parts = text.split(':');
        let mut part = || parts.next().unwrap_or_default();
        let kind = match part() {
            "own" => SectionKind::Own.into(),
            "favourites" => SectionKind::Favourites.into(),
            "direct" => SectionKind::Direct.into(),
            "channels" => SectionKind::Channels.into(),
            other => number(other)?,
        };
        let (name, channels) = (part().to_owned(), part());
        let channels = ids(world, '#', Some(channels).filter(|list| !list.is_empty()))?;
        Ok(Section { kind, name, folded: part() == "folded", channels })
    };
    let sections = line.words.iter().skip(1).map(section).collect::<Made<_>>()?;
    let now = sidebar::of(&world.view, UserId(actor)).unwrap().version;
    let sidebar = Sidebar { version: line.number("v")?.unwrap_or(now), sections };
    Ok(Command::ArrangeSidebar(ArrangeSidebar { sidebar: Some(sidebar) }))
}
