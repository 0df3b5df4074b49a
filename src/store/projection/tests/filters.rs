//! Key filters exclude most absent rows, and never a stored one.

use std::ops::Range;

use super::*;

fn store(projection: &Projection, numbers: Range<u64>) {
    let write = |number| Write { key: Key::Audit(number), before: None, after: Some(audit("x")) };
    projection.commit(at(numbers.end), &numbers.map(write).collect::<Vec<_>>()).unwrap();
    projection.checkpoint().unwrap();
}

fn excluded(projection: &Projection, numbers: Range<u64>) -> usize {
    numbers.filter(|number| projection.shared.layers.read().filters.excludes(&Key::Audit(*number))).count()
}

#[test]
fn a_filter_follows_checkpoints_and_a_large_one_is_built_only_after_misses() {
    const ABSENT: Range<u64> = 10_000..15_000;
    let dir = tempfile::tempdir().unwrap();
    let projection = open(dir.path());
    projection.shared.build_filters().unwrap();
    assert_eq!(excluded(&projection, ABSENT), 5_000);

    store(&projection, 0..3_000);
    assert_eq!(excluded(&projection, 0..3_000), 0);
    projection.shared.build_filters().unwrap();
    assert_eq!(excluded(&projection, ABSENT), 0, "the full filter is dropped");

    ABSENT.for_each(|number| assert_eq!(projection.get(&Key::Audit(number)).unwrap(), None));
    projection.shared.build_filters().unwrap();
    store(&projection, 3_000..4_000);
    assert!(excluded(&projection, ABSENT) > 4_500);
    assert!((0..4_000).all(|number| projection.get(&Key::Audit(number)).unwrap().is_some()));
}
