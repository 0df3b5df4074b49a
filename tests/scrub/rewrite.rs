//! The store is replaced while checkpoints change it.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::rows::Message;
use holdfast_core::view::{View as _, Write};
use holdfast_store::projection::{Applied, Options, Projection};

const CHANNELS: u64 = 2_000;

/// Adds, resizes and removes rows throughout the store. Some take several pairs.
fn change(state: &Projection, step: usize) {
    let index = state.applied().index + 1;
    let writes = Vec::from_iter((index % 7..CHANNELS).step_by(step).map(|channel| {
        let (key, mix) = (Key::Message(ChannelId(channel), 1), channel + index * 3);
        let lines = if mix.is_multiple_of(31) { 200 } else { 1 };
        let body = (0..lines).map(|line: u64| blake3::hash(&(line + mix).to_le_bytes()).to_string()).collect();
        let after = (!mix.is_multiple_of(5)).then(|| Message { id: index, body, ..Message::default() }.into());
        Write { key, before: state.get(&key).unwrap(), after }
    }));
    state.commit(Applied { epoch: 1, index }, &writes).unwrap();
    state.checkpoint().unwrap();
}

#[test]
fn a_rewrite_keeps_every_row_and_can_be_abandoned() {
    let dir = tempfile::tempdir().unwrap();
    let options = Options::new(dir.path(), [1; 16], Arc::new(|error| panic!("{error}")));
    let state = Projection::open(&options).unwrap().projection;
    // A row of the current format makes the store group its pairs.
    let after = Some(holdfast_core::scrub::row::Scrub::default().into());
    state.commit(Applied { epoch: 1, index: 1 }, &[Write { key: Key::Scrub, before: None, after }]).unwrap();
    change(&state, 1);
    for pages_max in [3, u64::MAX, u64::MAX] {
        let pages = AtomicU64::new(0);
        let rewritten = state.rewrite(&|| {
            let page = pages.fetch_add(1, Ordering::Relaxed);
            // Later calls may come while checkpoints are held.
            if page < 5 {
                change(&state, 7);
            }
            page < pages_max
        });
        assert_eq!(rewritten.is_ok(), pages_max == u64::MAX, "{rewritten:?}");
        assert!(!dir.path().join("state.rewriting").exists());
        change(&state, 3);
        assert_eq!(state.full_state_hash().unwrap(), state.state_hash());
    }
    let expected = state.state_hash();
    drop(state);
    assert_eq!(Projection::open(&options).unwrap().projection.full_state_hash().unwrap(), expected);
}
