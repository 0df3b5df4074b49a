//! What programs are told and asked, among all the rest.

use std::collections::BTreeSet;

use holdfast::core::command::{Command, DeliveryNote, NoteDeliveries, SetOutgoing, SetSlash, UpdateAddressRules};
use holdfast::core::ids::WebhookId;
use holdfast::core::keys::Key;
use holdfast::core::rows::{self, AddressRules, Delivery, OutgoingSpec, Secret, SlashSpec, Value};
use holdfast::core::view::{View, ViewExt as _};

use crate::replay::crowd::{SECRET, Step};
use crate::replay::node::Node;

/// One command of every kind, every field set.
pub(crate) fn samples(id: u64) -> Vec<Command> {
    let text = |text: &str| text.to_owned();
    let secret = || Some(Secret::text("a secret"));
    let url = || text("https://ci.example/hooks");
    let spec = OutgoingSpec {
        name: text("发布"),
        url: url(),
        channels: vec![id],
        hears: vec![1, 4],
        words: vec![text("部署")],
        calls: id,
    };
    let delivery =
        Delivery { index: 300, place: 1, turn: 2, answer: text("500"), answered_ms: 400, failing_since_ms: 300 };
    let notes = vec![DeliveryNote { webhook: id, delivery: Some(delivery), gives_up: true }];
    let slash = SlashSpec { name: text("部署"), description: text("发布"), hint: text("[主机]"), url: url() };
    let rules = AddressRules { version: 2, allowed: vec![text("ci.example:8443")], ca_pem: text("pem") };
    vec![
        Command::SetOutgoing(SetOutgoing {
            webhook: id,
            spec: Some(spec),
            secret: secret(),
            off: Some(true),
            from: Some(300),
            end: true,
        }),
        Command::NoteDeliveries(NoteDeliveries { notes, forget_below: 200 }),
        Command::SetSlash(SetSlash { command: id, spec: Some(slash), secret: secret(), end: true }),
        Command::UpdateAddressRules(UpdateAddressRules { rules: Some(rules) }),
    ]
}

/// Something that an administrator or the node may say of them.
pub(crate) fn command(step: Step, (channel, program): (u64, u64), view: &dyn View) -> Command {
    let secret = (step.c & 1 == 0).then(|| Secret::text(SECRET));
    let is_new = step.b & 3 == 0;
    let url = format!("https://ci.example/{SECRET}");
    match step.b % 5 {
        0 | 1 => {
            let hears = vec![i32::from(step.c >> 1) % 6];
            let name = format!("hook {}", step.c);
            let spec = OutgoingSpec { name, url, channels: vec![channel], hears, ..OutgoingSpec::default() };
            Command::SetOutgoing(SetOutgoing {
                webhook: if is_new { 0 } else { program },
                spec: (is_new || step.c & 2 == 0).then_some(spec),
                secret,
                off: (step.c & 4 == 0).then_some(step.c & 8 == 0),
                from: (step.c & 48 == 0).then_some(u64::from(step.c)),
                end: step.c & 224 == 224,
            })
        }
        2 => {
            let delivery = view.row::<Delivery>(Key::Delivery(WebhookId(program))).unwrap();
            let delivery = delivery.map(|row| Delivery { index: row.index + 1, place: 0, ..(*row).clone() });
            let notes = vec![DeliveryNote { webhook: program, delivery, gives_up: step.c & 3 == 0 }];
            Command::NoteDeliveries(NoteDeliveries { notes, forget_below: step.c.into() })
        }
        3 => {
            // Few names, so that some are taken.
            let name = format!("do{}", step.c >> 5);
            let spec = SlashSpec { name, url, ..SlashSpec::default() };
            let command = if step.c & 2 == 0 { 0 } else { program };
            Command::SetSlash(SetSlash { command, spec: Some(spec), secret, end: step.c & 28 == 28 })
        }
        _ => {
            let now = holdfast::core::chat::outgoing::rules(view).unwrap();
            let version = now.version + u64::from(step.c.is_multiple_of(8));
            let rules =
                AddressRules { version, allowed: vec![format!("10.0.0.{}", step.c)], ..AddressRules::default() };
            Command::UpdateAddressRules(UpdateAddressRules { rules: Some(rules) })
        }
    }
}

/// Exactly the channels of the webhooks are heard, and each webhook has a mark.
pub(crate) fn agree(node: &Node) {
    let (mut heard, mut wanted, mut marks) = (BTreeSet::new(), BTreeSet::new(), BTreeSet::new());
    for (key, value) in node.view.iter() {
        match (key, value) {
            (Key::Outgoing(id), Value::Outgoing(row)) => {
                heard.extend(row.spec.as_ref().unwrap().channels.iter().copied());
                wanted.insert(*id);
            }
            (Key::Delivery(id), _) => drop(marks.insert(*id)),
            _ => {}
        }
    }
    let hearing = node.view.row::<rows::Hearing>(Key::Hearing).unwrap().unwrap_or_default();
    assert_eq!(hearing.channels, heard.into_iter().collect::<Vec<_>>());
    assert_eq!(marks, wanted);
}
