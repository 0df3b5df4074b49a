//! One row of each kind.

use super::row::{Approval, ApprovalState, ApprovalSubject, ExportKey};
use crate::keys::Key;
use crate::rows::Secret;
use crate::samples::Sample;

pub(crate) fn rows() -> Vec<Sample> {
    let approval = Approval {
        id: 11,
        subject: ApprovalSubject::Export.into(),
        reason: "审计".to_owned(),
        requester: 8,
        created_ms: 20,
        state: ApprovalState::Used.into(),
        decider: 9,
        decided_ms: 21,
        expires_ms: 300,
        used_for: vec![0xb3; 32].into(),
        terms: None,
    };
    vec![
        ("approval", Key::Approval(11), approval.into()),
        ("export_key", Key::ExportKey, ExportKey { seed: Secret::text("seed") }.into()),
    ]
}
