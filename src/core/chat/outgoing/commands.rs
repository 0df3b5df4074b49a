//! What admins and the node say of outgoing webhooks and slash commands.

use crate::command::Late;
use crate::command::facts::{Facts, facts, highest, moot};
use crate::refusal::RefusalCode;
use crate::rows::{AddressRules, ConflictKind, OutgoingSpec, Secret, SlashSpec};

/// Make an outgoing webhook, change it, or end it; what is absent stays. Level 4.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SetOutgoing {
    /// Which; 0: a new one.
    #[prost(fixed64, tag = "1")]
    pub webhook: u64,
    /// What it hears, and where that goes.
    #[prost(message, optional, tag = "2")]
    pub spec: Option<OutgoingSpec>,
    /// What its posts are signed with from now on.
    #[prost(message, optional, tag = "3")]
    pub secret: Option<Secret>,
    /// Whether nothing is posted.
    #[prost(bool, optional, tag = "4")]
    pub off: Option<bool>,
    /// It goes on behind this record of the log.
    #[prost(uint64, optional, tag = "5")]
    pub from: Option<u64>,
    /// It ends.
    #[prost(bool, tag = "6")]
    pub end: bool,
}

/// How far an outgoing webhook has come.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct DeliveryNote {
    /// Which.
    #[prost(fixed64, tag = "1")]
    pub webhook: u64,
    /// How it is now.
    #[prost(message, optional, tag = "2")]
    pub delivery: Option<crate::rows::Delivery>,
    /// Nobody has taken its posts for days: it is switched off.
    #[prost(bool, tag = "3")]
    pub gives_up: bool,
}

/// Note how far outgoing webhooks have come, and forget events that all have. Only the node itself does. Level 4.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct NoteDeliveries {
    /// Those that have moved.
    #[prost(message, repeated, tag = "1")]
    pub notes: Vec<DeliveryNote>,
    /// Events of records before this one are forgotten, as far as a record may write.
    #[prost(uint64, tag = "2")]
    pub forget_below: u64,
}

/// Make a slash command, change it, or end it; what is absent stays. Level 4.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SetSlash {
    /// Which; 0: a new one.
    #[prost(fixed64, tag = "1")]
    pub command: u64,
    /// What it is called, and who answers it.
    #[prost(message, optional, tag = "2")]
    pub spec: Option<SlashSpec>,
    /// What its posts are signed with from now on.
    #[prost(message, optional, tag = "3")]
    pub secret: Option<Secret>,
    /// It ends.
    #[prost(bool, tag = "4")]
    pub end: bool,
}

/// Change where outgoing webhooks and slash commands may lead. Level 4.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct UpdateAddressRules {
    /// How it is to be, with the version that the editor saw.
    #[prost(message, optional, tag = "1")]
    pub rules: Option<AddressRules>,
}

/// What is known of [`SetOutgoing`]. One that goes on posting what somebody ended must not stay without anybody knowing.
pub(crate) fn set_outgoing(command: &SetOutgoing) -> Facts {
    let SetOutgoing { webhook, spec, secret, off: _, from: _, end: _ } = command;
    let shape = |shape: &OutgoingSpec| {
        let OutgoingSpec { name: _, url: _, channels: _, hears: _, words: _, calls: _ } = shape;
        4
    };
    let late = match webhook {
        0 => Late::Gone,
        id => moot(ConflictKind::Other, *id, RefusalCode::WebhookNotFound),
    };
    facts("set_outgoing", 4.max(highest(spec, shape)).max(highest(secret, a_secret)), late)
}

/// What is known of [`NoteDeliveries`]: the other side's posts are no matter of this one.
pub(crate) fn note_deliveries(NoteDeliveries { notes, forget_below: _ }: &NoteDeliveries) -> Facts {
    let note = |DeliveryNote { webhook: _, delivery, gives_up: _ }: &DeliveryNote| {
        highest(delivery, |shape: &crate::rows::Delivery| {
            let crate::rows::Delivery { index: _, place: _, turn: _, answer: _, answered_ms: _, failing_since_ms: _ } =
                shape;
            4
        })
    };
    facts("note_deliveries", 4.max(highest(notes, note)), Late::Gone)
}

/// What is known of [`SetSlash`].
pub(crate) fn set_slash(SetSlash { command, spec, secret, end: _ }: &SetSlash) -> Facts {
    let shape = |SlashSpec { name: _, description: _, hint: _, url: _ }: &SlashSpec| 4;
    let late = match command {
        0 => Late::Gone,
        id => moot(ConflictKind::Other, *id, RefusalCode::CommandNotFound),
    };
    facts("set_slash", 4.max(highest(spec, shape)).max(highest(secret, a_secret)), late)
}

/// What is known of [`UpdateAddressRules`].
pub(crate) fn update_address_rules(UpdateAddressRules { rules }: &UpdateAddressRules) -> Facts {
    let shape = |AddressRules { version: _, allowed: _, ca_pem: _ }: &AddressRules| 4;
    let why = "where webhooks and commands may lead is what the active says";
    facts("update_address_rules", 4.max(highest(rules, shape)), Late::Overruled(why))
}

const fn a_secret(Secret { bytes: _ }: &Secret) -> u32 {
    4
}
