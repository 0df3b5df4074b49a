//! What people say of themselves.

use holdfast::core::chat::cards;
use holdfast::core::command::{Command, FieldText, SetStatus, UpdateCard, UpdateCardRules};
use holdfast::core::rows::{CardRules, NamedField};

use super::{Line, Made, body, number};
use crate::scripts::world::World;

/// `card mia 1="Harbour master" 3=`: fields by their numbers. `card-rules v=2 kept=3,4 more=16:Office,0:Car:kept`: the whole of it.
/// `status 🌴 "On leave" until=5000`: so many milliseconds from now.
pub(super) fn command(world: &World, line: &Line) -> Made<Command> {
    Ok(match line.word(0)? {
        "card" => {
            let text = |(field, text): &(String, String)| Ok(FieldText { field: number(field)?, text: body(text) });
            let texts = line.options.iter().map(text).collect::<Made<_>>()?;
            Command::UpdateCard(UpdateCard { user: world.names.id('@', line.word(1)?)?, texts })
        }
        "card-rules" => {
            let now = cards::rules(&world.view).unwrap();
            let parts = |name: &str| line.text(name).filter(|list| !list.is_empty()).unwrap_or_default();
            let list = |text: &str| text.split(',').filter(|part| !part.is_empty()).map(str::to_owned).collect();
            let (kept, more): (Vec<String>, Vec<String>) = (list(&parts("kept")), list(&parts("more")));
            let named = |text: &String| {
                let mut parts = text.split(':');
                let (id, name) =
                    (number(parts.next().unwrap_or_default())?, parts.next().unwrap_or_default().to_owned());
                Ok(NamedField { id, name, kept: parts.next().is_some() })
            };
            let rules = CardRules {
                version: line.number("v")?.unwrap_or(now.version),
                kept: kept.iter().map(|field| number(field)).collect::<Made<_>>()?,
                more: more.iter().map(named).collect::<Made<_>>()?,
                last: 0,
            };
            Command::UpdateCardRules(UpdateCardRules { rules: Some(rules) })
        }
        _ => {
            let until = line.number::<u64>("until")?.map_or(0, |ms| world.now_ms + ms);
            let word = |at| line.word(at).unwrap_or_default().to_owned();
            Command::SetStatus(SetStatus { emoji: word(1), text: word(2), until_ms: until })
        }
    })
}
