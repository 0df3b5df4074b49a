//! What keeps a large store small: groups of pairs, and garbage collection.

use std::ops::Bound::{Excluded, Included, Unbounded};

use holdfast_core::view::Direction;
use proptest::prelude::*;

use super::*;
use crate::projection::sled_store::SledStore;
use crate::projection::store::{Batch, MemoryStore, Store};

fn grouping(dir: &Path) -> SledStore {
    let store = SledStore::open(dir).unwrap();
    store.set_format(groups::FORMAT_MIN);
    store
}

fn stored_key(channel: u64, seq: u64) -> Vec<u8> {
    Key::Reactions(ChannelId(channel), seq).encode().to_vec()
}

fn any_key() -> impl Strategy<Value = Vec<u8>> {
    let unit = prop_oneof![
        20 => (1..4_u64, 0..300_u64).prop_map(|(channel, seq)| stored_key(channel, seq)),
        4 => prop_oneof![0..50_u64, Just(u64::MAX)].prop_map(|index| Key::Audit(index).encode().to_vec()),
        2 => (0..9_u16).prop_map(|slot| Key::Sent(UserId(1), slot).encode().to_vec()),
        1 => Just(Key::Pair.encode().to_vec()),
    ];
    let part = prop_oneof![30 => Just(vec![]), 1 => Just(vec![0, 1]), 1 => Just(vec![1, 0])];
    (unit, part).prop_map(|(unit, part)| [unit, part].concat())
}

fn any_batch() -> impl Strategy<Value = Batch> {
    let length = prop_oneof![20 => 0..150_usize, 2 => 990..1_010_usize, 1 => Just(4_000)];
    let value = (any::<u8>(), length).prop_map(|(byte, length)| vec![byte; length]);
    prop::collection::btree_map(any_key(), prop::option::weighted(0.7, value), 1..300)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(24))]

    #[test]
    fn groups_read_like_single_pairs_also_on_top_of_an_older_layout(
        rounds in prop::collection::vec((any_batch(), any_key(), any_key(), 1..90_usize), 2..10),
        plain_rounds in 0..3_usize,
    ) {
        let dir = tempfile::tempdir().unwrap();
        let (store, twin) = (SledStore::open(dir.path()).unwrap(), MemoryStore::default());
        for (round, (batch, from, to, limit)) in rounds.into_iter().enumerate() {
            store.set_format(groups::FORMAT_MIN - u32::from(round < plain_rounds));
            store.apply(batch.clone()).unwrap();
            twin.apply(batch.clone()).unwrap();
            for key in batch.keys().chain([&from, &to]) {
                prop_assert_eq!(store.get(key).unwrap(), twin.get(key).unwrap());
            }
            let scans = [((Included(from.clone()), Included(to.clone())), limit), ((Excluded(to), Excluded(from)), 999)];
            for (range, limit) in scans.into_iter().chain([((Unbounded, Unbounded), usize::MAX)]) {
                for direction in [Direction::Up, Direction::Down] {
                    prop_assert!(store.scan(range.clone(), direction, limit) == twin.scan(range.clone(), direction, limit));
                }
            }
        }
    }
}

#[test]
fn readers_see_each_unchanged_pair_once_while_its_group_is_split() {
    let dir = tempfile::tempdir().unwrap();
    let store = grouping(dir.path());
    let round = |seq: u64| {
        Batch::from_iter((0..400).map(|channel| (stored_key(channel, seq), Some(vec![7; 1 + 150 * seq as usize]))))
    };
    store.apply(round(0)).unwrap();
    std::thread::scope(|scope| {
        let writer = scope.spawn(|| (1..7).rev().for_each(|seq| store.apply(round(seq)).unwrap()));
        for direction in [Direction::Up, Direction::Down].into_iter().cycle() {
            let pairs = store.scan((Unbounded, Unbounded), direction, usize::MAX).unwrap();
            assert_eq!(pairs.iter().filter(|(_, value)| value.len() == 1).count(), 400);
            assert!((0..400).step_by(37).all(|channel| store.get(&stored_key(channel, 0)).unwrap() == Some(vec![7])));
            if writer.is_finished() {
                break;
            }
        }
    });
}

#[test]
fn appended_rows_share_entries_only_once_older_versions_refuse_the_state() {
    let entries = |first: Key| {
        let dir = tempfile::tempdir().unwrap();
        let projection = open(dir.path());
        projection.commit(at(1), &[put(&projection, first, holdfast_core::rows::Reference { id: 1 }.into())]).unwrap();
        for index in 2..42 {
            projection.commit(at(index), &[put(&projection, Key::Audit(index), audit(""))]).unwrap();
            projection.checkpoint().unwrap();
        }
        assert_eq!(projection.full_state_hash().unwrap(), projection.state_hash());
        drop(projection);
        SledStore::open(&dir.path().join("state")).unwrap().db().unwrap().scan_prefix([Key::Audit(0).kind()]).count()
    };
    assert_eq!([Key::LastRestore, Key::GroupsRevision].map(entries), [40, 1]);
}

#[test]
fn garbage_is_collected_as_fast_as_it_is_made() {
    const ROUNDS: u64 = 300;
    const CHANNELS: u64 = 120;
    const VALUE_BYTES: u64 = 200;
    let dir = tempfile::tempdir().unwrap();
    let store = grouping(dir.path());
    for seq in 0..ROUNDS {
        // Busy and quiet channels, so that each segment keeps a few live pages.
        let busy = (0..CHANNELS).map(|channel| {
            stored_key(if channel < 10 { 1_000 + (seq * 37 + channel * 300) % 3_000 } else { channel }, seq)
        });
        store.apply(busy.map(|key| (key, Some(vec![7; VALUE_BYTES as usize]))).collect()).unwrap();
    }
    store.sync().unwrap();
    let (file, live) = (store.bytes_on_disk().unwrap(), ROUNDS * CHANNELS * VALUE_BYTES);
    assert!(file < 4 * live, "{file} bytes for {live}");
}
