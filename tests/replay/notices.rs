//! The commands of phones and mail.

use holdfast::core::command::{Actor, Command, Envelope, NoteMail, UpdateMailRules, UpdatePhoneRules};
use holdfast::core::rows::{Mailed, NoticeWishes, PhoneRules, Secret};

use crate::replay::crowd::{SECRET, Step};

/// One of each.
pub(crate) fn samples(user: u64, version: u64) -> Vec<Command> {
    let settings = serde_json::from_str(include_str!("../fixtures/mail.json")).unwrap();
    let wishes = NoticeWishes {
        quiet_from: 1_200,
        quiet_to: 480,
        time_zone: "UTC".into(),
        mail_off: true,
        mail_address: "li@corp".into(),
    };
    vec![
        Command::UpdatePhoneRules(UpdatePhoneRules { rules: PhoneRules { version, on: true, shows: 1, app: None } }),
        Command::UpdateMailRules(UpdateMailRules { version, settings, secret: Some(Secret::text(SECRET)) }),
        Command::SetNoticeWishes(wishes),
        Command::NoteMail(NoteMail {
            user,
            mailed: Mailed { mark: 12, at_ms: 4, address: "li@corp".into(), refusal: "550".into() },
        }),
    ]
}

/// One of them, now and then by the node.
pub(crate) fn command(step: Step, actor: Actor, user: u64) -> Envelope {
    let command = samples(user, u64::from(step.a % 2) + 1).into_iter().nth(usize::from(step.c % 4));
    Envelope { actor: Some(if step.b < 80 { Actor::system() } else { actor }), command }
}
