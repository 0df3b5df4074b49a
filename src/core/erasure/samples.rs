//! One row of each kind.

use super::progress::{ErasureProgress, ErasureScan, FormerIdentity};
use super::row::Erased;
use crate::ids::UserId;
use crate::keys::Key;
use crate::rows::Reference;
use crate::samples::Sample;

pub(crate) fn rows() -> Vec<Sample> {
    let identity =
        Some(FormerIdentity { username: "anna".to_owned(), display_name: "安娜".to_owned(), channels: vec![5] });
    let progress = ErasureProgress { round: 2, deletes_messages: true, finished_ms: 30, identity };
    vec![
        ("erasure_scan", Key::ErasureScan, ErasureScan { rounds: 2, after: vec![1].into(), wanted: 3 }.into()),
        ("erased", Key::Erased(UserId(8)), Erased { at_ms: 20, messages: true }.into()),
        ("erasure_progress", Key::ErasureProgress(UserId(8)), progress.into()),
        ("erasure_task", Key::ErasureTask(5, 7), Reference { id: 5 }.into()),
    ]
}
