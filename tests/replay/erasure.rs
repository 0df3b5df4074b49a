//! Samples of the command `erasure`.

use holdfast::core::command::Command;
use holdfast::core::compliance::commands as compliance;
use holdfast::core::compliance::discovery::DiscoveryTerms;
use holdfast::core::compliance::terms::Terms;
use holdfast::core::erasure::commands::{Action, AppOrder, Appearance, ClearMessages, Conclude, ErasureTerms};
use holdfast::core::erasure::progress::ErasureScan;
use holdfast::core::rows::Place;

const TERMS: ErasureTerms = ErasureTerms { user: 8, delete_messages: true };

pub(crate) fn sample() -> Command {
    Action::ClearAccount(TERMS).into()
}

pub(crate) fn request(terms: Terms) -> Command {
    let request = compliance::ApprovalRequest {
        subject: terms.subject().into(),
        reason: "Request".to_owned(),
        terms: Some(terms),
    };
    compliance::Action::Request(request).into()
}

/// The other actions and the requests, with their names in the fixture.
pub(crate) fn actions() -> [(&'static str, Command); 5] {
    let batch = ClearMessages {
        places: vec![Place { channel: 5, seq: 7 }],
        appearances: vec![Appearance { user: 8, channel: 5 }],
        scan: Some(ErasureScan { rounds: 1, after: vec![1].into(), wanted: 2 }),
        reached: vec![18].into(),
    };
    let (words, recipient) = (vec!["并购".to_owned()], "age1".to_owned());
    let discovery =
        DiscoveryTerms { users: vec![8], channels: vec![5], from_ms: Some(1), until_ms: Some(2), words, recipient };
    [
        ("erasure_order", Action::Order(AppOrder { key_hash: vec![7; 16].into(), terms: TERMS }).into()),
        ("erasure_clear_messages", Action::ClearMessages(batch).into()),
        ("erasure_conclude", Action::Conclude(Conclude { users: vec![8] }).into()),
        ("approval_request_erasure", request(Terms::Erasure(TERMS))),
        ("approval_request_discovery", request(Terms::Discovery(discovery))),
    ]
}
