//! While a server is held at the level of a release, nothing that it does needs a newer format, so that release can open the data.

use std::collections::BTreeSet;

use holdfast::core::command::{Envelope, LEVEL, rules_at};
use holdfast::core::pair;
use holdfast::core::records::FORMAT;
use holdfast::projection::Projection;
use holdfast::projection::snapshot::{SnapshotInfo, read_manifest, write_snapshot};
use prost::Message as _;

use super::node::Node;
use super::{Random, Replica, options};

/// The command level and the state format of each release, and of this version.
pub(super) const RELEASES: [(u32, u32); 5] = [(3, 2), (4, 3), (5, 4), (6, 5), (LEVEL, FORMAT)];
/// These need a second node or site. `merge.rs` and `sites/levels.rs` give them at held levels.
const COVERED_ELSEWHERE: [&str; 3] = ["resolve_conflict", "salvage", "site"];
/// Later seeds take a multiple: some commands need a long history.
const STEPS: u64 = 900;
const BURST_MAX: usize = 16;
const SEEDS_MAX: u64 = 40;

/// Asks the decoder, so a new command is included without being listed.
fn commands_at(level: u32) -> BTreeSet<&'static str> {
    let decode = |tag| {
        let mut field = Vec::new();
        prost::encoding::bytes::encode(tag, &Vec::new(), &mut field);
        Some(Envelope::decode(&field[..]).ok()?.command?.facts())
    };
    (1..1_000).filter_map(decode).filter(|facts| facts.level <= level).map(|facts| facts.name).collect()
}

/// Gives random commands of a level, and takes those that succeed out of `open`.
fn use_at((level, format): (u32, u32), seed: u64, open: &mut BTreeSet<&str>) {
    let (dir, mut node, mut random) = (tempfile::tempdir().unwrap(), Node::default(), Random(seed));
    let mut stored = Replica::new(Projection::open_in_memory(&options(dir.path())).unwrap());
    stored.apply(&node.begin_epoch_with(rules_at(level)));
    let mut founding = node.founding();
    for _ in 0..STEPS * (1 + seed / 4) {
        let founder = founding.next().map(|envelope| vec![node.by_founder(envelope)]);
        for envelope in founder.unwrap_or_else(|| node.step(random.step())).into_iter().take(BURST_MAX) {
            let Some(command) = envelope.command.as_ref().filter(|command| is_given_at(command, level)) else {
                continue;
            };
            let entry = node.command(&envelope);
            let applied = node.apply(&entry);
            stored.apply(&entry);
            let newer = applied.writes.iter().find(|write| write.after.is_some() && write.key.since() > format);
            assert!(newer.is_none(), "at level {level}, {command:?} stores {newer:?}");
            open.retain(|name| applied.outcome.is_err() || *name != command.facts().name);
        }
    }
    stored.projection.checkpoint().unwrap();
    assert!(stored.projection.stored_format().unwrap() <= format, "the state at level {level}, seed {seed}");
    let hold = stored.projection.hold_checkpoints();
    let snapshot = write_snapshot(&hold, dir.path(), SnapshotInfo { site: 0, chain: [0; 32] }, |_| {}).unwrap();
    assert!(read_manifest(&snapshot).unwrap().format <= format, "the snapshot at level {level}, seed {seed}");
}

/// Whether a server at this level would log the command.
pub(super) fn is_given_at(command: &holdfast::core::command::Command, level: u32) -> bool {
    let raises =
        matches!(command, holdfast::core::command::Command::RaiseRules(raise) if raise.rules > rules_at(level));
    pair::allowed(command, level).is_ok() && !raises
}

#[test]
fn no_command_at_a_held_level_raises_a_stored_format() {
    for release in RELEASES {
        let mut open = &commands_at(release.0) - &COVERED_ELSEWHERE.into();
        let is_covered = (0..SEEDS_MAX).any(|seed| {
            use_at(release, seed, &mut open);
            open.is_empty()
        });
        assert!(is_covered, "at level {}, the crowd never succeeds with {open:?}", release.0);
    }
}
