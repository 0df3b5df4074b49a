//! What random people say of themselves, and how they arrange their conversations.

use holdfast::core::chat::cards;
use holdfast::core::command::{ArrangeSidebar, Command, FieldText, MarkUnread, SetStatus, UpdateCard, UpdateCardRules};
use holdfast::core::ids::{ChannelId, UserId};
use holdfast::core::keys::Key;
use holdfast::core::rows::{CardRules, NamedField, Section, Sidebar};
use holdfast::core::view::{Direction, View};

use crate::replay::crowd::Step;

/// A card of this person, the fields of all, or what somebody does just now.
pub(crate) fn command(step: Step, user: u64, view: &dyn View) -> Command {
    let text = ["", "Cook", "港务部", "B 204"][usize::from(step.b % 4)].to_owned();
    match (step.a ^ step.b >> 2) & 3 {
        0 => {
            let emoji = if step.a > 128 { "🌴" } else { "" }.to_owned();
            Command::SetStatus(SetStatus { emoji, text, until_ms: u64::from(step.a % 3) * 600_000_000_000 })
        }
        1 => {
            let now = cards::rules(view).unwrap();
            let mut more = now.more.clone();
            more.truncate(usize::from(step.a % 4));
            more.push(NamedField { id: 0, name: text, kept: step.a & 4 > 0 });
            let rules = CardRules { more, kept: vec![i32::from(step.a % 5)], ..(*now).clone() };
            Command::UpdateCardRules(UpdateCardRules { rules: Some(rules) })
        }
        _ => {
            let fields = [u32::from(step.a % 5), 15 + u32::from(step.a % 4)];
            let texts = fields
                .into_iter()
                .take(usize::from(step.a >> 4 & 3))
                .map(|field| FieldText { field, text: text.clone() });
            Command::UpdateCard(UpdateCard { user, texts: texts.collect() })
        }
    }
}

/// A list of conversations, mostly sound; or a conversation that is to be read again.
pub(crate) fn sidebar(step: Step, (user, channels): (u64, &[u64]), view: &dyn View) -> Command {
    if step.c & 4 > 0 {
        // Mostly where somebody is: what is hidden is refused in any case.
        let own = Key::Membership(UserId(user), ChannelId(0))..=Key::Membership(UserId(user), ChannelId(u64::MAX));
        let own = view.scan(own, Direction::Up, 1).unwrap();
        let inside = own.iter().find_map(|(key, _)| if let Key::Membership(_, id) = key { Some(id.0) } else { None });
        let channel = inside.or(channels.first().copied()).unwrap_or(crate::replay::crowd::NOBODY);
        return Command::MarkUnread(MarkUnread { channel, seq: u64::from(step.a % 3) });
    }
    let held = holdfast::core::chat::sidebar::of(view, UserId(user)).unwrap();
    let section = |kind| Section { kind, name: "x".repeat((kind == 0).into()), channels: Vec::new(), folded: false };
    let mut sections: Vec<Section> = (0..i32::from(step.a % 6)).map(section).collect();
    sections.iter_mut().take(1).for_each(|section| section.channels = channels.to_vec());
    let version = held.version + u64::from(step.c.is_multiple_of(8));
    Command::ArrangeSidebar(ArrangeSidebar { sidebar: Some(Sidebar { version, sections }) })
}
