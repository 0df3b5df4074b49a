//! One row of each kind.

use super::row::{
    EarlyExpiry, Eviction, Floor, Hold, HoldNote, Lineage, Origin, Policy, Preserved, PreservedKind, Removal, Removals,
    RetentionPeriods, RetentionState, Schedule, Trimmed,
};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::rows::{Extras, File, PressInput, Reference, Transcript};
use crate::samples::Sample;

fn preserved() -> Preserved {
    let file = |name: &str| vec![File { hash: vec![0xb3; 32].into(), name: name.to_owned(), ..File::default() }];
    Preserved {
        kind: PreservedKind::Press.into(),
        message: 31,
        root: 30,
        author: 8,
        created_ms: 20,
        written_ms: 21,
        body: "同意".to_owned(),
        files: file("A.txt"),
        absent_files: file("B.txt"),
        extras: Some(Extras { quote: 29, ..Extras::default() }),
        transcript: Some(Transcript::default()),
        choices: 5,
        press: Some(PressInput { button: "yes".to_owned(), ..PressInput::default() }),
        removal: Removal::Expired.into(),
        removed_by: 9,
        removed_ms: 22,
        is_early: false,
        active_ms: 0,
    }
}

pub(crate) fn rows() -> Vec<Sample> {
    let (channel, reference) = (ChannelId(7), |id| Reference { id }.into());
    let periods = |days| Some(RetentionPeriods { delete_after_days: days, preserve_days: 400 });
    let schedules = vec![Schedule { earlier: periods(90), periods: periods(30), from_ms: 300 }];
    let hold = Hold { channels: vec![7], users: vec![8], from_ms: 1, until_ms: 2, changed_ms: 20, released: true };
    let note = HoldNote { name: "案件".to_owned(), reason: "Subpoena".to_owned(), officer: 9, placed_ms: 19 };
    let state = RetentionState {
        verified_ms: 20,
        restored: true,
        restored_ms: 0,
        run_ms: 19,
        purge_index: 3,
        purged: 4,
        preserved: 5,
        requested_ms: 18,
    };
    let removals =
        Removals { messages: 3, oldest_ms: 18, newest_ms: 19, discarded: 2, periods: periods(30).unwrap_or_default() };
    vec![
        ("lineage", Key::Lineage(channel), Lineage { origin: Origin::Group.into(), continues: vec![6] }.into()),
        ("early_expiry", Key::EarlyExpiry(channel), EarlyExpiry { records: 3, newest_ms: 19 }.into()),
        ("removals", Key::Removals(1), removals.into()),
        ("evidence_due", Key::EvidenceDue(7), reference(3)),
        (
            "extension_fill",
            Key::ExtensionFill(2),
            crate::sites::row::ExtensionFill { request: 9, row: 3, has_gaps: true }.into(),
        ),
        ("retention_policy", Key::Policy(1), Policy { schedules, changed_ms: 20 }.into()),
        ("hold", Key::Hold(11), hold.into()),
        ("hold_note", Key::HoldNote(11), note.into()),
        ("hold_seen", Key::HoldSeen(11), reference(21)),
        ("held_member", Key::HeldMember(channel, UserId(8)), reference(22)),
        ("preserved", Key::Preserved(channel, 31), preserved().into()),
        ("floor", Key::Floor(channel), Floor { marks: [(0, 31)].into(), before_ms: 21 }.into()),
        ("purge_due", Key::PurgeDue(7), reference(3)),
        ("trimmed", Key::Trimmed(channel), Trimmed { seq: 4, root: 30, reply_seq: 2 }.into()),
        ("retention_state", Key::RetentionState, state.into()),
        ("last_removal", Key::LastRemoval, reference(22)),
        ("eviction", Key::Eviction(7), Eviction { since_ms: 20, sites: 3, started: true }.into()),
    ]
}
