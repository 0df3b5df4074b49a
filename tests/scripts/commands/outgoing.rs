//! What programs write, what they are told, and what they are asked.

use holdfast::core::chat::outgoing;
use holdfast::core::command::{
    Command, CreateWebhook, DeliveryNote, NoteDeliveries, SetBotToken, SetOutgoing, SetSlash, UpdateAddressRules,
    UpdateWebhook,
};
use holdfast::core::ids::WebhookId;
use holdfast::core::keys::Key;
use holdfast::core::rows::{AddressRules, Delivery, OutgoingSpec, Secret, SlashSpec};
use holdfast::core::view::ViewExt;

use super::{Line, Made, ids};
use crate::scripts::world::World;

fn secret(line: &Line) -> Option<Secret> {
    line.text("secret").map(|text| Secret::text(&text))
}

/// `outgoing ci hall,den hears=1,4 words=deploy secret=x`: makes it; `outgoing-set ci ..` changes it. `slash deploy secret=x`, `slash-set` likewise.
/// `addresses ci.example,10.0.0.0/8`. `delivered ci 12 0 answer=500 since=1000`: how far it has come.
pub(super) fn command(world: &mut World, line: &Line) -> Made<(Command, Option<String>)> {
    let (what, name) = (line.word(0)?, line.word(1)?.to_owned());
    let own = Some(format!("@{name}"));
    let is_new = !what.ends_with("-set");
    let known = |world: &World| if is_new { Ok(0) } else { world.names.id('@', &name) };
    let url = line.text("url").unwrap_or_else(|| "https://ci.example/hidden".to_owned());
    Ok(match what {
        "outgoing" | "outgoing-set" => {
            let channels = ids(world, '#', line.words.get(2).map(String::as_str))?;
            let hears = line.option("hears").unwrap_or("1").split(',').filter_map(|one| one.parse().ok()).collect();
            let words =
                line.option("words").into_iter().flat_map(|words| words.split(',')).map(str::to_owned).collect();
            let spec = OutgoingSpec { name: name.to_uppercase(), url, channels, hears, words, calls: 0 };
            let command = SetOutgoing {
                webhook: known(world)?,
                spec: line.words.get(2).map(|_| spec),
                secret: secret(line),
                off: line.flag("off")?,
                from: line.number("from")?,
                end: line.flag("end")?.unwrap_or_default(),
            };
            (Command::SetOutgoing(command), own.filter(|_| is_new))
        }
        "slash" | "slash-set" => {
            let spec = |name: &String| SlashSpec {
                name: name.clone(),
                description: "Does it".to_owned(),
                url,
                hint: String::new(),
            };
            let spec = if is_new { Some(spec(&name)) } else { line.words.get(2).map(spec) };
            spec.iter().for_each(|spec| world.names.hash_of(&spec.name));
            let end = line.flag("end")?.unwrap_or_default();
            let command = SetSlash { command: known(world)?, spec, secret: secret(line), end };
            (Command::SetSlash(command), own.filter(|_| is_new))
        }
        "addresses" => {
            let version = line.number("v")?.unwrap_or(outgoing::rules(&world.view).unwrap().version);
            let allowed = name.split(',').map(str::to_owned).collect();
            let rules = AddressRules { version, allowed, ca_pem: String::new() };
            (Command::UpdateAddressRules(UpdateAddressRules { rules: Some(rules) }), None)
        }
        _ => {
            let webhook = world.names.id('@', &name)?;
            let now = world.view.row::<Delivery>(Key::Delivery(WebhookId(webhook))).unwrap().unwrap_or_default();
            let delivery = Delivery {
                index: line.number("index")?.unwrap_or(now.index),
                place: line.number("place")?.unwrap_or_default(),
                turn: line.number("turn")?.unwrap_or(now.turn),
                answer: line.text("answer").unwrap_or_else(|| "200".to_owned()),
                answered_ms: world.now_ms,
                failing_since_ms: if line.option("answer").is_some() { world.now_ms } else { 0 },
            };
            let gives_up = line.flag("up")?.unwrap_or_default();
            let notes = vec![DeliveryNote { webhook, delivery: Some(delivery), gives_up }];
            let forget_below = line.number("forget")?.unwrap_or_default();
            (Command::NoteDeliveries(NoteDeliveries { notes, forget_below }), None)
        }
    })
}

/// `bot builder token=t1 channels=hall,lobby`; `bot builder token=none`.
pub(super) fn bot(world: &mut World, line: &Line) -> Made<Command> {
    let token = line.option("token").ok_or("a bot needs a token")?;
    let token_hash = if token == "none" { bytes::Bytes::new() } else { world.names.bytes_of(token) };
    let (user, channels) = (world.names.id('@', line.word(1)?)?, ids(world, '#', line.option("channels"))?);
    Ok(Command::SetBotToken(SetBotToken { user, token_hash, channels }))
}

/// `webhook alarms hall token=t1`; `webhook-set alarms name=Alarms token=t2`, `webhook-set alarms token=none`. It acts by its name.
pub(super) fn webhook(world: &mut World, line: &Line) -> Made<(Command, Option<String>)> {
    let name = line.word(1)?;
    let mut token = |name: &str| if name == "none" { bytes::Bytes::new() } else { world.names.bytes_of(name) };
    let token_hash = line.option("token").map(&mut token);
    if line.word(0)? == "webhook" {
        let channel = world.names.id('#', line.word(2)?)?;
        let command = CreateWebhook { channel, name: name.to_uppercase(), token_hash: token_hash.unwrap_or_default() };
        return Ok((Command::CreateWebhook(command), Some(format!("@{name}"))));
    }
    let command = UpdateWebhook { webhook: world.names.id('@', name)?, name: line.text("name"), token_hash };
    Ok((Command::UpdateWebhook(command), None))
}
